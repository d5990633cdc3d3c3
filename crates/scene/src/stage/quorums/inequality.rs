//! Which quorums have to overlap at the cursor, whether they do, and what that promises.

use replication::primitives::ids::{KeyId, NodeId, OpId, Place};
use replication::scenario::{
    Act, ClientOperation, Does, Intervention, Quorum, QuorumScope, Scenario,
};
use replication::trace::{Kind, Outcome};
use run_index::{Moment, RequestProgress};
use text::{tr, trn};

use crate::stage::Context;
use crate::stage::people::screen;
use crate::stage::replicas::changed::has_lost;

/// A write's quorum, what it is compared with, and the number of copies.
#[derive(Clone, Copy)]
pub(in crate::stage) struct Inequality {
    pub write: QuorumSize,
    pub other: Other,
    pub n: u8,
    /// Why it decides nothing here, if it does not.
    pub caveat: Option<&'static str>,
}

/// A W or an R.
#[derive(Clone, Copy)]
pub(in crate::stage) struct QuorumSize {
    pub copies: u8,
    /// Whether a request has chosen another size than the settings.
    pub is_own: bool,
}

/// What a write's quorum has to overlap.
#[derive(Clone, Copy)]
pub(in crate::stage) enum Other {
    /// The quorum of a read.
    Read(QuorumSize),
    /// The quorum of another write.
    Write(QuorumSize),
    /// Nothing, because nobody reads.
    Nothing,
}

impl Inequality {
    /// W + R > N for the settings.
    pub fn of_settings(moment: &Moment<'_>) -> Inequality {
        let settings = moment.run.settings();
        let caveat = if settings.sloppy {
            Some(tr!("no promise: the quorum is sloppy"))
        } else if [settings.write_quorum, settings.read_quorum] != [QuorumScope::All; 2] {
            Some(tr!("but quorums count by region"))
        } else {
            None
        };
        let size = |scope, usual| QuorumSize {
            copies: Quorum::new(scope, usual, KeyId(0), NodeId(0), moment.structure)
                .need()
                .min(moment.structure.copies),
            is_own: false,
        };
        Inequality {
            write: size(settings.write_quorum, settings.w),
            other: Other::Read(size(settings.read_quorum, settings.r)),
            n: moment.structure.copies,
            caveat,
        }
    }

    /// That of the operations whose quorums are on the stage. The settings stand in for one that has not begun.
    pub fn on_stage(context: &Context<'_>) -> Inequality {
        let Context {
            moment, quorums, ..
        } = context;
        let usual = Inequality::of_settings(moment);
        let other = match usual.other {
            _ if quorums.rival.is_some() => Other::Write(usual.write.of(moment, quorums.rival)),
            Other::Read(size) if has_reads(moment) => Other::Read(size.of(moment, quorums.read)),
            _ => Other::Nothing,
        };
        let mut it = Inequality {
            write: usual.write.of(moment, quorums.last_write),
            other,
            ..usual
        };
        if it.shared() > 0 || it.write.copies == it.n {
            it.caveat = it.caveat.or_else(|| exception(context));
        }
        it
    }

    /// How many copies the second quorum has.
    pub fn other_copies(&self) -> u8 {
        match self.other {
            Other::Read(size) | Other::Write(size) => size.copies,
            Other::Nothing => 0,
        }
    }

    /// How many copies are in both quorums at least.
    pub fn shared(&self) -> u8 {
        (self.write.copies + self.other_copies()).saturating_sub(self.n)
    }

    /// Whether it compares two writes with the same W, for which textbooks have a shorter form.
    fn has_one_w(&self) -> bool {
        matches!(self.other, Other::Write(size) if size.copies == self.write.copies)
    }

    /// The class of its colour, the inequality, and what that means.
    pub fn verdict(&self) -> (&'static str, &'static str, String) {
        let (count, missed) = (self.shared(), self.n - self.write.copies);
        let (tone, sum, meaning) = match self.other {
            Other::Read(_) if count == 0 => (
                "t-warn",
                "W + R ≤ N",
                tr!("at worst, no copy is in both").to_owned(),
            ),
            Other::Read(_) => (
                "t-ok",
                "W + R > N",
                trn!(
                    count,
                    "at least {count} copy is in both",
                    "at least {count} copies are in both"
                ),
            ),
            Other::Write(_) if count == 0 => (
                "t-warn",
                if self.has_one_w() {
                    "W ≤ N / 2"
                } else {
                    "W + W ≤ N"
                },
                tr!("at worst, no copy gets both").to_owned(),
            ),
            Other::Write(_) => (
                "t-ok",
                if self.has_one_w() {
                    "W > N / 2"
                } else {
                    "W + W > N"
                },
                trn!(
                    count,
                    "at least {count} copy gets both",
                    "at least {count} copies get both"
                ),
            ),
            Other::Nothing if missed == 0 => (
                "t-ok",
                "W = N",
                tr!("“done” waits for every copy").to_owned(),
            ),
            Other::Nothing => (
                "t-warn",
                "W < N",
                trn!(
                    missed,
                    "{missed} copy can miss a write",
                    "{missed} copies can miss a write"
                ),
            ),
        };
        match self.caveat {
            Some(caveat) => ("t-muted", sum, caveat.to_owned()),
            None => (tone, sum, meaning),
        }
    }

    /// The inequality with its numbers: "2 + 2 > 3".
    pub fn numbers(&self) -> String {
        let (w, other, n) = (self.write.copies, self.other_copies(), self.n);
        let sign = if self.shared() == 0 { '≤' } else { '>' };
        match self.other {
            Other::Nothing if w == n => format!("{w} = {n}"),
            Other::Nothing => format!("{w} < {n}"),
            _ if self.has_one_w() => format!("{w} {sign} {n} / 2"),
            // The earlier write comes first, as its bar does.
            Other::Write(_) => format!("{other} + {w} {sign} {n}"),
            Other::Read(_) => format!("{w} + {other} {sign} {n}"),
        }
    }
}

impl QuorumSize {
    /// That of a request, where `self` is that of the settings. After a change of the settings, only a new request counts.
    fn of(self, moment: &Moment<'_>, request: Option<RequestProgress>) -> QuorumSize {
        let changed = moment.last_state_change(|kind| matches!(kind, Kind::Changed { .. }));
        let request = request.filter(|it| changed.is_none_or(|changed| changed.seq < it.invoked));
        // The scenario knows it before the request has reached its coordinator, and after a failure.
        let own = request.and_then(|it| act(moment.run.scenario(), it.op)?.quorum);
        let copies = own
            .or(request.and_then(|it| it.need))
            .map_or(self.copies, |copies| copies.min(moment.structure.copies));
        QuorumSize {
            copies,
            is_own: copies != self.copies,
        }
    }
}

/// What the scenario says of an operation, unless that is a random one.
fn act(scenario: &Scenario, op: OpId) -> Option<&Act> {
    let Some(number) = op.number.checked_sub(OpId::SCRIPTED) else {
        return match &scenario.clients[usize::from(op.client.0)].does {
            Does::Steps(steps) => Some(&steps.get(op.number as usize)?.act),
            Does::Random { .. } => None,
        };
    };
    let mut acts = scenario
        .script
        .iter()
        .filter_map(|entry| match &entry.does {
            Intervention::Do { client, act } if *client == op.client => Some(act),
            _ => None,
        });
    acts.nth(number as usize)
}

/// Whether anybody reads in this run, or may.
fn has_reads(moment: &Moment<'_>) -> bool {
    let scenario = moment.run.scenario();
    let is_read = |act: &Act| matches!(act.deed, ClientOperation::Read(_));
    let is_planned = scenario.clients.iter().any(|client| match &client.does {
        Does::Steps(steps) => steps.iter().any(|step| is_read(&step.act)),
        Does::Random { .. } => true,
    });
    let mut script = scenario.script.iter();
    is_planned || script.any(|it| matches!(&it.does, Intervention::Do { act, .. } if is_read(act)))
}

/// Why the overlap does not protect the operations on the stage, if it does not.
fn exception(context: &Context<'_>) -> Option<&'static str> {
    let Context {
        moment, quorums, ..
    } = context;
    let write = quorums.last_write?;
    let is_lost = |it: &RequestProgress| screen::harm(context, it).is_some();
    if is_lost(&write) || quorums.rival.as_ref().is_some_and(is_lost) {
        return Some(tr!("but a write is lost"));
    }
    let read = quorums.read?;
    let end = moment
        .index
        .requests
        .get(write.op)?
        .end_within(read.invoked.index());
    if !end.is_some_and(|end| matches!(end.outcome, Outcome::Written { .. })) {
        return quorums.write.map(|_| tr!("but the write was not “done”"));
    }
    let id = write.write()?;
    let mut counted = moment
        .replicas()
        .filter(|it| write.heard.contains(Place::Node(it.id)));
    (screen::harm(context, &read).is_some()
        && counted.any(|it| has_lost(moment, &write, it.id, id)))
    .then(|| tr!("but a copy has lost the write"))
}
