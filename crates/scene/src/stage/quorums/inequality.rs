//! The quorum inequality at the cursor, such as W + R > N: which quorums have to overlap, whether they do, and what that means.
//!
//! The *cursor* is the playback position in a simulated run. N is the number of replicas, and W and R are the sizes of the write
//! and read quorums. A *rival* is an earlier write to the same key, which is shown instead of a read. In the texts, a "copy" is a
//! replica.

use replication::primitives::ids::{KeyId, NodeId, OpId, Place};
use replication::scenario::{
    Act, ClientOperation, ClientWorkload, Intervention, Quorum, QuorumScope, Scenario,
};
use replication::trace::{Kind, Outcome};
use run_index::{Moment, RequestProgress};
use text::{tr, trn};

use crate::stage::context::Context;
use crate::stage::context::replica_changes::has_lost_write;

/// A write quorum, the quorum that it has to overlap, and the number of replicas.
#[derive(Clone, Copy)]
pub(super) struct Inequality {
    pub write: QuorumSize,
    pub second: SecondQuorum,
    pub n: u8,
    /// Why the overlap guarantees nothing here, if so.
    pub caveat: Option<&'static str>,
}

/// A W or an R.
#[derive(Clone, Copy)]
pub(super) struct QuorumSize {
    pub replicas: u8,
    /// Whether a request has chosen another size than the settings.
    pub is_override: bool,
}

/// What a write quorum has to overlap.
#[derive(Clone, Copy)]
pub(super) enum SecondQuorum {
    Read(QuorumSize),
    /// The quorum of an earlier write.
    Write(QuorumSize),
    /// Nobody reads in this run.
    Absent,
}

/// An [`Inequality`] as text.
pub(super) struct Verdict {
    /// The CSS class of its colour.
    pub tone: &'static str,
    /// "W + R > N".
    pub formula: &'static str,
    /// "at least 1 copy is in both".
    pub meaning: String,
}

impl Inequality {
    /// The inequality of the highlighted requests. The settings stand in for a request that has not begun.
    pub fn at_cursor(context: &Context<'_>) -> Inequality {
        let (moment, quorums) = (context.moment, &context.quorums);
        let settings = moment.run.settings();
        let write_size =
            |request| QuorumSize::new(moment, settings.write_quorum, settings.w, request);
        let second = if quorums.rival.is_some() {
            SecondQuorum::Write(write_size(quorums.rival))
        } else if has_reads(moment.run.scenario()) {
            let size = QuorumSize::new(moment, settings.read_quorum, settings.r, quorums.read);
            SecondQuorum::Read(size)
        } else {
            SecondQuorum::Absent
        };
        let mut inequality = Inequality {
            write: write_size(quorums.last_write),
            second,
            n: moment.structure.copies,
            caveat: None,
        };
        if settings.sloppy {
            inequality.caveat = Some(tr!("no promise: the quorum is sloppy"));
        } else if [settings.write_quorum, settings.read_quorum] != [QuorumScope::All; 2] {
            inequality.caveat = Some(tr!("but quorums count by region"));
        } else if inequality.overlap() > 0 || inequality.write.replicas == inequality.n {
            // The formula holds, but something in this run may still defeat it.
            inequality.caveat = why_overlap_fails(context);
        }
        inequality
    }

    /// How many replicas the second quorum has.
    pub fn second_size(&self) -> u8 {
        match self.second {
            SecondQuorum::Read(size) | SecondQuorum::Write(size) => size.replicas,
            SecondQuorum::Absent => 0,
        }
    }

    /// The minimum number of replicas that are in both quorums.
    pub fn overlap(&self) -> u8 {
        (self.write.replicas + self.second_size()).saturating_sub(self.n)
    }

    /// Whether two writes with the same W are compared, for which textbooks have a shorter formula.
    fn has_equal_writes(&self) -> bool {
        matches!(self.second, SecondQuorum::Write(size) if size.replicas == self.write.replicas)
    }

    pub fn verdict(&self) -> Verdict {
        let (count, missed) = (self.overlap(), self.n - self.write.replicas);
        let (holds, formula_if_holds, formula_if_not) = match self.second {
            SecondQuorum::Read(_) => (count > 0, "W + R > N", "W + R ≤ N"),
            _ if self.has_equal_writes() => (count > 0, "W > N / 2", "W ≤ N / 2"),
            SecondQuorum::Write(_) => (count > 0, "W + W > N", "W + W ≤ N"),
            SecondQuorum::Absent => (missed == 0, "W = N", "W < N"),
        };
        let meaning = match self.second {
            SecondQuorum::Read(_) if !holds => tr!("at worst, no copy is in both").to_owned(),
            SecondQuorum::Read(_) => trn!(
                count,
                "at least {count} copy is in both",
                "at least {count} copies are in both"
            ),
            SecondQuorum::Write(_) if !holds => tr!("at worst, no copy gets both").to_owned(),
            SecondQuorum::Write(_) => trn!(
                count,
                "at least {count} copy gets both",
                "at least {count} copies get both"
            ),
            SecondQuorum::Absent if holds => tr!("“done” waits for every copy").to_owned(),
            SecondQuorum::Absent => trn!(
                missed,
                "{missed} copy can miss a write",
                "{missed} copies can miss a write"
            ),
        };
        let (tone, meaning) = match self.caveat {
            Some(caveat) => ("t-muted", caveat.to_owned()),
            None if holds => ("t-ok", meaning),
            None => ("t-warn", meaning),
        };
        Verdict {
            tone,
            formula: if holds {
                formula_if_holds
            } else {
                formula_if_not
            },
            meaning,
        }
    }

    /// The formula with its numbers: "2 + 2 > 3".
    pub fn numbers(&self) -> String {
        let (w, other, n) = (self.write.replicas, self.second_size(), self.n);
        let sign = if self.overlap() == 0 { '≤' } else { '>' };
        match self.second {
            SecondQuorum::Absent if w == n => format!("{w} = {n}"),
            SecondQuorum::Absent => format!("{w} < {n}"),
            _ if self.has_equal_writes() => format!("{w} {sign} {n} / 2"),
            // The earlier write comes first, as its bar does.
            SecondQuorum::Write(_) => format!("{other} + {w} {sign} {n}"),
            SecondQuorum::Read(_) => format!("{w} + {other} {sign} {n}"),
        }
    }
}

impl QuorumSize {
    /// The size that `request` uses, or else that of the settings. A request from before a change of the settings is ignored.
    fn new(
        moment: &Moment<'_>,
        scope: QuorumScope,
        setting: u8,
        request: Option<RequestProgress>,
    ) -> QuorumSize {
        let n = moment.structure.copies;
        let quorum = Quorum::new(scope, setting, KeyId(0), NodeId(0), moment.structure);
        let default = quorum.need().min(n);
        let change = moment.last_state_change(|kind| matches!(kind, Kind::Changed { .. }));
        let replicas = request
            .filter(|request| change.is_none_or(|change| change.seq < request.invoked))
            .and_then(|request| {
                // The scenario knows the size before the request has reached its coordinator, and after a failure.
                let planned = planned_act(moment.run.scenario(), request.op);
                planned.and_then(|act| act.quorum).or(request.need)
            })
            .map_or(default, |size| size.min(n));
        QuorumSize {
            replicas,
            is_override: replicas != default,
        }
    }
}

/// The scenario's definition of an operation. `None` for a random one.
fn planned_act(scenario: &Scenario, op: OpId) -> Option<&Act> {
    let Some(script_index) = op.number.checked_sub(OpId::SCRIPTED) else {
        return match &scenario.clients[usize::from(op.client.0)].workload {
            ClientWorkload::Steps(steps) => Some(&steps.get(op.number as usize)?.act),
            ClientWorkload::Random { .. } => None,
        };
    };
    let script = scenario.script.iter();
    let mut acts = script.filter_map(|entry| match &entry.intervention {
        Intervention::Do { client, act } if *client == op.client => Some(act),
        _ => None,
    });
    acts.nth(script_index as usize)
}

/// Whether anybody reads in this scenario, or may.
fn has_reads(scenario: &Scenario) -> bool {
    let is_read = |act: &Act| matches!(act.operation, ClientOperation::Read(_));
    let is_planned = scenario
        .clients
        .iter()
        .any(|client| match &client.workload {
            ClientWorkload::Steps(steps) => steps.iter().any(|step| is_read(&step.act)),
            ClientWorkload::Random { .. } => true,
        });
    let mut script = scenario.script.iter();
    is_planned
        || script.any(
            |entry| matches!(&entry.intervention, Intervention::Do { act, .. } if is_read(act)),
        )
}

/// Why the overlap does not protect the highlighted requests, if it does not.
fn why_overlap_fails(context: &Context<'_>) -> Option<&'static str> {
    let (moment, quorums) = (context.moment, &context.quorums);
    let write = quorums.last_write?;
    let is_victim = |request: &RequestProgress| context.violation_of(request).is_some();
    if is_victim(&write) || quorums.rival.as_ref().is_some_and(is_victim) {
        return Some(tr!("but a write is lost"));
    }
    let read = quorums.read?;
    let request = moment.index.requests.get(write.op)?;
    let end_before_read = request.end_within(read.invoked.index());
    if !end_before_read.is_some_and(|end| matches!(end.outcome, Outcome::Written { .. })) {
        return quorums.write.map(|_| tr!("but the write was not “done”"));
    }
    let write_id = write.write()?;
    let replicas = moment.replicas().map(|node| node.id);
    let mut acked = replicas.filter(|node| write.responders.contains(Place::Node(*node)));
    (is_victim(&read) && acked.any(|node| has_lost_write(moment, &write, node, write_id)))
        .then(|| tr!("but a copy has lost the write"))
}
