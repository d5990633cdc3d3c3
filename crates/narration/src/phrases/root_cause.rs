//! The root cause of a violation or a failed request in words: the faults that it needs, and what the trace shows about them.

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

/// A [`RootCause`] in words.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RootCauseWords {
    /// The reads that returned an unacknowledged write, or what stopped the request. Then how that depends on faults. It may be empty.
    pub summary: String,
    /// One text for each culprit.
    pub culprits: Vec<String>,
}

/// The words for the root cause of a violation.
pub fn root_cause_words(
    run: &dyn Run,
    index: &NarrationIndex,
    violation: &Violation,
    cause: &RootCause,
) -> RootCauseWords {
    let case = Case {
        moment: &Moment::new(run, index),
        violation: Some(violation),
        past: &run.records()[..=violation.at.index()],
    };
    case.words(case.unacknowledged_reads(), cause)
}

/// The words for a request that failed or stalled, and for its root cause.
pub fn failure_cause_words(
    run: &dyn Run,
    index: &NarrationIndex,
    failure: &Failure,
    cause: &RootCause,
) -> RootCauseWords {
    let case = Case {
        moment: &Moment::new(run, index),
        violation: None,
        past: &run.records()[..=failure.last.index()],
    };
    case.words(vec![failure::words(case.moment, failure)], cause)
}

struct Case<'a> {
    moment: &'a Moment<'a>,
    /// `None` for a request that failed.
    violation: Option<&'a Violation>,
    /// The records up to the harm.
    past: &'a [Record],
}

impl Case<'_> {
    /// `summary` has the sentences that come first.
    fn words(&self, mut summary: Vec<String>, cause: &RootCause) -> RootCauseWords {
        let untested = cause.untested;
        if untested > 0 {
            summary.push(trn!(
                untested,
                "{untested} fault could not be tested.",
                "{untested} faults could not be tested."
            ));
        }
        summary.push(self.dependence(cause));
        let describe = |culprit: &Culprit| match culprit.record {
            Some(seq) => self.fault(&self.past[seq.index()]),
            None => self.preempted(culprit),
        };
        RootCauseWords {
            summary: sentences(&summary),
            culprits: Vec::from_iter(cause.culprits.iter().map(describe)),
        }
    }

    fn dependence(&self, cause: &RootCause) -> String {
        let count = cause.culprits.iter().filter(|it| !it.is_redundant).count();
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

    /// A fault that does nothing in this run, because another one came first.
    fn preempted(&self, culprit: &Culprit) -> String {
        let mut script = self.moment.run.scenario().script.iter();
        let scripted = script.find(|scripted| Fault::Script(scripted.entry) == culprit.fault);
        let event = match scripted.map(|scripted| &scripted.does) {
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

    fn evidence(&self) -> impl Iterator<Item = &Record> {
        let evidence = self
            .violation
            .iter()
            .flat_map(|violation| &violation.evidence);
        evidence.filter_map(|seq| self.past.get(seq.index()))
    }

    /// A write by what the stage shows of it, and by its number in the exact account.
    fn named(&self, write: WriteId) -> String {
        let (value, number) = (
            self.moment.request_in_sentence(write),
            self.moment.write_number(write),
        );
        format!("{value} ({number})")
    }

    /// A sentence for each write that a read of the evidence returned before its acknowledgement.
    fn unacknowledged_reads(&self) -> Vec<String> {
        let (run, mut told, mut words) = (self.moment.run, Vec::new(), Vec::new());
        for saw in self.evidence() {
            let Kind::Saw { op, held, .. } = saw.kind else {
                continue;
            };
            let Some(write) = held.write.filter(|write| !told.contains(write)) else {
                continue;
            };
            told.push(write);
            let acknowledged = run
                .records()
                .iter()
                .find(|it| matches!(it.kind, Kind::Acknowledged { write: of, .. } if of == write));
            if acknowledged.is_some_and(|it| it.seq < saw.seq) {
                continue;
            }
            let (who, number) = (self.moment.names.client(op.client), self.named(write));
            words.push(if acknowledged.is_none() && run.ended().is_some() {
                tr!("{who} saw {number}, which was never acknowledged: nobody heard “done”.")
            } else {
                tr!("{who} saw {number} when it was not yet acknowledged.")
            });
            let replicas = self.moment.structure.replicas();
            let mut holders = replicas.filter(|node| self.last_stored(*node, write, saw).is_some());
            if let (Some(only), None) = (holders.next(), holders.next()) {
                let who = self.moment.names.node(only);
                words.push(if run.scenario().settings.flush_us.is_some() {
                    tr!("Only {who} had {number}.")
                } else {
                    tr!("Only {who} had stored {number}.")
                });
            }
        }
        words
    }

    fn last_stored(&self, node: NodeId, write: WriteId, before: &Record) -> Option<&Record> {
        let mut earlier = self.past[..before.seq.index()].iter();
        earlier.rfind(|record| stores(record, node, write))
    }

    /// What a replica had of the violation's writes when it stopped. A crash loses those that were not flushed.
    fn holdings(&self, node: NodeId, stop: &Record) -> Vec<String> {
        let later = self.moment.run.records()[stop.seq.index()..].iter();
        let effects = later
            .take_while(|record| record.at == stop.at)
            .filter(|record| record.cause == Some(stop.seq));
        let last_flush = effects.clone().find_map(|record| match record.kind {
            Kind::Restored { as_of, .. } => Some(as_of),
            _ => None,
        });
        let (mut on_disk, mut in_memory) = (Vec::new(), Vec::new());
        for write in self.writes() {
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
            list.push(self.named(write));
        }
        let (who, mut words) = (self.moment.names.node(node), Vec::new());
        if !on_disk.is_empty() {
            words.push(tr!("{who} had stored {writes}.", writes = listed(&on_disk)));
        }
        if !in_memory.is_empty() {
            words.push(tr!(
                "{who} had {writes} only in memory.",
                writes = listed(&in_memory)
            ));
        }
        words
    }

    /// What happens in the record of a fault, and when. If it stops a replica, also what that had, and what it does later.
    fn fault(&self, record: &Record) -> String {
        let moment = self.moment;
        let event = match (record.kind, record.cause) {
            (Kind::Sent { .. }, _) => self.message(record, record),
            (Kind::Dropped | Kind::Delayed { .. }, Some(sent)) => {
                self.message(&self.past[sent.index()], record)
            }
            _ => events::words(moment, record.seq),
        };
        let (time, event) = (timestamp(record.at.0), event.unwrap_or_default());
        let mut words = vec![tr!(context: "a moment, and what happens then", "At {time}: {event}")];
        if let Kind::Crashed { node, .. } | Kind::Paused { node } = record.kind {
            words.extend(self.holdings(node, record));
            words.extend(self.aftermath(node, record));
        }
        sentences(&words)
    }

    /// What a fault does to a message.
    fn message(&self, sending: &Record, fault: &Record) -> Option<String> {
        let (moment, sent) = (self.moment, Message::of(sending)?);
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

    /// The writes that the violation is about.
    fn writes(&self) -> Vec<WriteId> {
        if let Some(violation) = self.violation.filter(|it| !it.writes.is_empty()) {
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

    /// The part that a stopped replica plays in the next change of leader, and how it comes back.
    fn aftermath(&self, node: NodeId, stop: &Record) -> Vec<String> {
        let (who, later) = (self.moment.names.node(node), &self.past[stop.seq.index()..]);
        let back = later.iter().find(|record| {
            matches!(record.kind, Kind::Restarted { node: it } | Kind::Resumed { node: it } if it == node)
        });
        let promotion = self.evidence().find_map(|record| match record.kind {
            Kind::Promoted { node: leader, .. } if leader != node && record.seq > stop.seq => {
                Some((leader, record.seq))
            }
            _ => None,
        });
        let mut words = Vec::new();
        if let Some((leader, promoted)) = promotion
            && back.is_none_or(|back| back.seq > promoted)
        {
            let leader = self.moment.names.node(leader);
            words.push(match stop.kind {
                Kind::Paused { .. } => tr!("{who} is still paused when {leader} becomes leader."),
                _ => tr!("{who} is still down when {leader} becomes leader."),
            });
        }
        let Some(back) = back else { return words };
        let (time, since) = (timestamp(back.at.0), &self.past[back.seq.index()..]);
        let leads = |it: &Record| {
            matches!(it.kind, Kind::Promoted { node: leader, .. } if leader == node)
                && it.at == back.at
        };
        words.push(match back.kind {
            Kind::Resumed { .. } => tr!("{who} goes on at {time}, and does not notice the pause."),
            _ if since.iter().any(leads) => tr!("{who} starts again at {time}, as the leader."),
            _ => tr!("{who} starts again at {time}."),
        });
        if let Some((leader, promoted)) = promotion {
            let before = since.iter().take_while(|it| it.seq < promoted);
            let vote = (MessageKind::Vote, Place::Node(node), Place::Node(leader));
            if (before.filter_map(Message::of)).any(|it| (it.kind, it.from, it.to) == vote) {
                let leader = self.moment.names.node(leader);
                words.push(tr!("Then {who} votes for {leader}."));
            }
        }
        words
    }
}

/// Whether a record puts a write on a replica's disk, or into the disk's cache.
fn stores(record: &Record, replica: NodeId, wanted: WriteId) -> bool {
    matches!(record.kind, Kind::Persisted { node, write: Some(write), .. } | Kind::Stored { node, write, .. }
        if (node, write) == (replica, wanted))
}
