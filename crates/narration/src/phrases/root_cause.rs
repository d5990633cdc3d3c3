//! Explains the root cause of a violation or a failed request: the faults that it depends on, and what the trace shows
//! about each. The analysis itself is in `replication::root_cause`, which calls such a fault a *culprit*.
//! It finds culprits by running the scenario again without some faults. A culprit is *redundant* if it is one of several of which
//! any one is enough.

use replication::measure::outage::failure::Failure;
use replication::primitives::ids::{NodeId, Place, WriteId};
use replication::promise::Violation;
use replication::root_cause::{Culprit, Dependence, Fault, RootCause};
use replication::run::Run;
use replication::scenario::{Intervention, Target};
use replication::trace::{Action, Kind, MessageKind, Record};
use run_index::{Message, Moment};
use text::language::sentences;
use text::{tr, trn};

use super::{events, failure};
use crate::index::NarrationIndex;
use crate::quantity::{listed, timestamp};
use crate::wording::Wording;

/// A [`RootCause`] as text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RootCauseText {
    /// Some sentences, or none. For a violation, they name any reads that returned an unacknowledged write. For a failed request,
    /// they say what stopped it. The last one says how that depends on the faults.
    pub summary: String,
    /// One text for each culprit.
    pub culprits: Vec<String>,
}

/// Explains the root cause of a violation.
pub fn explain_root_cause(
    run: &dyn Run,
    index: &NarrationIndex,
    violation: &Violation,
    cause: &RootCause,
) -> RootCauseText {
    let incident = Incident {
        moment: &Moment::new(run, index),
        violation: Some(violation),
        past: &run.records()[..=violation.at.index()],
    };
    incident.describe(incident.describe_unacked_reads(), cause)
}

/// Explains a request that failed or stalled, and its root cause.
pub fn explain_failure(
    run: &dyn Run,
    index: &NarrationIndex,
    failure: &Failure,
    cause: &RootCause,
) -> RootCauseText {
    let incident = Incident {
        moment: &Moment::new(run, index),
        violation: None,
        past: &run.records()[..=failure.last.index()],
    };
    incident.describe(vec![failure::describe(incident.moment, failure)], cause)
}

/// A violation or a failed request, with the trace that led to it.
struct Incident<'a> {
    moment: &'a Moment<'a>,
    /// `None` for a request that failed.
    violation: Option<&'a Violation>,
    /// The records up to and including the incident.
    past: &'a [Record],
}

impl Incident<'_> {
    /// `summary` has the sentences that come first.
    fn describe(&self, mut summary: Vec<String>, cause: &RootCause) -> RootCauseText {
        let untested = cause.untested;
        if untested > 0 {
            summary.push(trn!(
                untested,
                "{untested} fault could not be tested.",
                "{untested} faults could not be tested."
            ));
        }
        summary.push(self.describe_dependence(cause));
        let describe_culprit = |culprit: &Culprit| match culprit.record {
            Some(seq) => self.describe_fault(&self.past[seq.index()]),
            None => self.describe_preempted(culprit),
        };
        RootCauseText {
            summary: sentences(&summary),
            culprits: Vec::from_iter(cause.culprits.iter().map(describe_culprit)),
        }
    }

    fn describe_dependence(&self, cause: &RootCause) -> String {
        // The culprits that are each necessary. They are listed before the redundant ones.
        let count = cause
            .culprits
            .iter()
            .filter(|culprit| !culprit.is_redundant)
            .count();
        let sentence = match cause.dependence {
            Dependence::NoFaults => "",
            Dependence::Unknown => tr!("No fault was found that causes it."),
            Dependence::Independent if self.violation.is_some() => {
                tr!("The promise also breaks without the faults.")
            }
            Dependence::Independent => tr!("This also happens without the faults."),
            Dependence::Each if count < cause.culprits.len() => {
                return trn!(
                    count,
                    "It needs the first of these faults, and any one of the others:",
                    "It needs the first {count} of these faults, and any one of the others:"
                );
            }
            Dependence::Each if count == 1 => tr!("Without this fault, it does not happen:"),
            Dependence::Each => {
                tr!("It needs each of these faults. If one is left out, it does not happen:")
            }
            Dependence::Together => {
                tr!("Any one of these faults is enough. If all are left out, it does not happen:")
            }
        };
        sentence.to_owned()
    }

    /// Describes a fault that has no effect in this run, because another one came first.
    fn describe_preempted(&self, culprit: &Culprit) -> String {
        let mut script = self.moment.run.scenario().script.iter();
        let scripted = script.find(|scripted| Fault::Script(scripted.entry) == culprit.fault);
        let event = match scripted.map(|scripted| &scripted.intervention) {
            Some(Intervention::Crash {
                node: Target::Leader,
                ..
            }) => tr!("The leader would crash, if the other fault had not come first.").to_owned(),
            Some(Intervention::Crash {
                node: Target::Node(node),
                ..
            }) => tr!(
                "{who} would crash, if the other fault had not come first.",
                who = self.moment.names.node(*node)
            ),
            _ => tr!("One more fault would strike, if the other had not come first.").to_owned(),
        };
        let time = timestamp(culprit.at.0);
        tr!(context: "a moment, and what happens then", "At {time}: {event}")
    }

    /// The records that prove the violation.
    fn evidence(&self) -> impl Iterator<Item = &Record> {
        let evidence = self
            .violation
            .iter()
            .flat_map(|violation| &violation.evidence);
        evidence.filter_map(|seq| self.past.get(seq.index()))
    }

    /// A write by its value, as the picture shows it, and by its number, which the violation's own sentence uses.
    fn write_label(&self, write: WriteId) -> String {
        let (value, number) = (
            self.moment.request_in_sentence(write),
            self.moment.write_number(write),
        );
        format!("{value} ({number})")
    }

    /// A sentence for each write that a read of the evidence returned before its acknowledgement.
    fn describe_unacked_reads(&self) -> Vec<String> {
        let (run, mut described, mut parts) = (self.moment.run, Vec::new(), Vec::new());
        for read in self.evidence() {
            let Kind::Saw { op, held, .. } = read.kind else {
                continue;
            };
            let Some(write) = held.write.filter(|write| !described.contains(write)) else {
                continue;
            };
            described.push(write);
            let acknowledged = run
                .records()
                .iter()
                .find(|record| matches!(record.kind, Kind::Acknowledged { write: acked, .. } if acked == write));
            if acknowledged.is_some_and(|ack| ack.seq < read.seq) {
                continue;
            }
            let (who, number) = (self.moment.names.client(op.client), self.write_label(write));
            parts.push(if acknowledged.is_none() && run.ended().is_some() {
                tr!("{who} saw {number}, which was never acknowledged: nobody heard “done”.")
            } else {
                tr!("{who} saw {number} when it was not yet acknowledged.")
            });
            let replicas = self.moment.structure.replicas();
            let mut holders =
                replicas.filter(|node| self.last_stored(*node, write, read).is_some());
            if let (Some(only), None) = (holders.next(), holders.next()) {
                let who = self.moment.names.node(only);
                parts.push(if run.scenario().settings.flush_us.is_some() {
                    tr!("Only {who} had {number}.")
                } else {
                    tr!("Only {who} had stored {number}.")
                });
            }
        }
        parts
    }

    fn last_stored(&self, node: NodeId, write: WriteId, before: &Record) -> Option<&Record> {
        let mut earlier = self.past[..before.seq.index()].iter();
        earlier.rfind(|record| stores(record, node, write))
    }

    /// Says which of the violation's writes a replica had when it crashed or paused. A crash loses those that were not flushed.
    fn describe_stored_writes(&self, node: NodeId, stop: &Record) -> Vec<String> {
        let later = self.moment.run.records()[stop.seq.index()..].iter();
        let effects = later
            .take_while(|record| record.at == stop.at)
            .filter(|record| record.cause == Some(stop.seq));
        let last_flush = effects.clone().find_map(|record| match record.kind {
            Kind::Restored { as_of, .. } => Some(as_of),
            _ => None,
        });
        let (mut on_disk, mut in_memory) = (Vec::new(), Vec::new());
        for write in self.affected_writes() {
            let Some(stored) = self.last_stored(node, write, stop) else {
                continue;
            };
            let is_lost = last_flush.is_some_and(|flush| flush <= stored.at)
                && !effects.clone().any(|record| stores(record, node, write));
            let list = if is_lost {
                &mut in_memory
            } else {
                &mut on_disk
            };
            list.push(self.write_label(write));
        }
        let (who, mut parts) = (self.moment.names.node(node), Vec::new());
        if !on_disk.is_empty() {
            parts.push(tr!("{who} had stored {writes}.", writes = listed(&on_disk)));
        }
        if !in_memory.is_empty() {
            parts.push(tr!(
                "{who} had {writes} only in memory.",
                writes = listed(&in_memory)
            ));
        }
        parts
    }

    /// Describes a fault and its time. If it stops a replica, also what that replica had stored, and what it does later.
    fn describe_fault(&self, record: &Record) -> String {
        let moment = self.moment;
        let event = match (record.kind, record.cause) {
            (Kind::Sent { .. }, _) => self.describe_message_fault(record, record),
            (Kind::Dropped | Kind::Delayed { .. }, Some(sent)) => {
                self.describe_message_fault(&self.past[sent.index()], record)
            }
            _ => events::describe(moment, record.seq),
        };
        let (time, event) = (timestamp(record.at.0), event.unwrap_or_default());
        let mut parts = vec![tr!(context: "a moment, and what happens then", "At {time}: {event}")];
        if let Kind::Crashed { node, .. } | Kind::Paused { node } = record.kind {
            parts.extend(self.describe_stored_writes(node, record));
            parts.extend(self.describe_aftermath(node, record));
        }
        sentences(&parts)
    }

    fn describe_message_fault(&self, sending: &Record, fault: &Record) -> Option<String> {
        let (moment, sent) = (self.moment, Message::sent_in(sending)?);
        let (message, from, to) = (
            events::describe_message(moment, &sent),
            moment.place_name(sent.from),
            moment.place_name(sent.to),
        );
        Some(match fault.kind {
            Kind::Sent { arrives: None, .. } | Kind::Dropped => {
                tr!("{message} from {from} to {to} is lost.")
            }
            _ => tr!("{message} from {from} to {to} is held up."),
        })
    }

    fn affected_writes(&self) -> Vec<WriteId> {
        if let Some(violation) = self
            .violation
            .filter(|violation| !violation.writes.is_empty())
        {
            return violation.writes.clone();
        }
        Vec::from_iter(self.evidence().filter_map(|record| match record.kind {
            Kind::Invoked {
                action: Action::Write { write, .. },
                ..
            } => Some(write),
            _ => None,
        }))
    }

    /// Describes the part that a stopped replica plays in the next change of leader, and how it comes back.
    fn describe_aftermath(&self, node: NodeId, stop: &Record) -> Vec<String> {
        let (who, later) = (self.moment.names.node(node), &self.past[stop.seq.index()..]);
        let comeback = later.iter().find(|record| {
            matches!(record.kind, Kind::Restarted { node: returned } | Kind::Resumed { node: returned } if returned == node)
        });
        let promotion = self.evidence().find_map(|record| match record.kind {
            Kind::Promoted { node: leader, .. } if leader != node && record.seq > stop.seq => {
                Some((leader, record.seq))
            }
            _ => None,
        });
        let mut parts = Vec::new();
        if let Some((leader, promoted)) = promotion
            && comeback.is_none_or(|comeback| comeback.seq > promoted)
        {
            let leader = self.moment.names.node(leader);
            parts.push(match stop.kind {
                Kind::Paused { .. } => tr!("{who} is still paused when {leader} becomes leader."),
                _ => tr!("{who} is still down when {leader} becomes leader."),
            });
        }
        let Some(comeback) = comeback else {
            return parts;
        };
        let (time, after_comeback) = (timestamp(comeback.at.0), &self.past[comeback.seq.index()..]);
        let is_promoted_at_once = |record: &Record| {
            matches!(record.kind, Kind::Promoted { node: leader, .. } if leader == node)
                && record.at == comeback.at
        };
        parts.push(match comeback.kind {
            Kind::Resumed { .. } => tr!("{who} goes on at {time}, and does not notice the pause."),
            _ if after_comeback.iter().any(is_promoted_at_once) => {
                tr!("{who} starts again at {time}, as the leader.")
            }
            _ => tr!("{who} starts again at {time}."),
        });
        if let Some((leader, promoted)) = promotion {
            let before = after_comeback
                .iter()
                .take_while(|record| record.seq < promoted);
            let vote = (MessageKind::Vote, Place::Node(node), Place::Node(leader));
            if (before.filter_map(Message::sent_in))
                .any(|sent| (sent.kind, sent.from, sent.to) == vote)
            {
                let leader = self.moment.names.node(leader);
                parts.push(tr!("Then {who} votes for {leader}."));
            }
        }
        parts
    }
}

/// Whether a record puts a write on a replica's disk, or into the disk's cache.
fn stores(record: &Record, replica: NodeId, wanted: WriteId) -> bool {
    matches!(record.kind, Kind::Persisted { node, write: Some(write), .. } | Kind::Stored { node, write, .. }
        if (node, write) == (replica, wanted))
}
