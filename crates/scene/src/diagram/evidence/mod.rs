//! The evidence of a violation: the records that prove it, which write was missed, and which messages should have carried it.
//!
//! `steps` retells the evidence as sentences, with the names from `naming`. `extent` says what its diagram has to include.
//! A *violation* is a breach of a *promise* (a consistency guarantee). The *trace* is the list of a run's event records, and a
//! `Seq` is the index of one.

mod extent;
mod naming;
mod steps;

use replication::primitives::ids::{KeyId, NodeId, OpId, Place, WriteId};
use replication::promise::{Promise, Violation};
use replication::trace::{Action, Kind, Record, Seq};
use run_index::{Message, Moment, Participants};

pub(super) use steps::Step;

/// How many records are searched for the message that carries a write to a replica.
const RECORDS_MAX: usize = 20_000;

pub(super) struct Evidence<'a> {
    pub moment: &'a Moment<'a>,
    pub violation: &'a Violation,
    /// The replicas at fault, and the affected read or write.
    pub participants: Participants,
    /// The records that prove the violation, in order.
    records: Vec<&'a Record>,
    /// The writes that start in those records, in order.
    writes: Vec<StartedWrite>,
    /// The write that is lost, or that a replica should have had.
    missed_write: Option<WriteId>,
}

struct StartedWrite {
    /// The record that started the write.
    seq: Seq,
    id: WriteId,
    key: KeyId,
}

impl<'a> Evidence<'a> {
    pub fn new(moment: &'a Moment<'a>, violation: &'a Violation) -> Self {
        let seqs = violation.evidence.iter();
        let records = Vec::from_iter(seqs.filter_map(|seq| moment.record(*seq)));
        let writes = records.iter().filter_map(|record| match record.kind {
            Kind::Invoked {
                action: Action::Write { write, key, .. },
                ..
            } => Some(StartedWrite {
                seq: record.seq,
                id: write,
                key,
            }),
            _ => None,
        });
        let mut evidence = Evidence {
            moment,
            violation,
            participants: Participants::new(moment.run, Some(violation)),
            writes: writes.collect(),
            records,
            missed_write: None,
        };
        evidence.missed_write = evidence.find_missed_write();
        evidence
    }

    fn find_missed_write(&self) -> Option<WriteId> {
        if self.violation.promise == Promise::NoAckedWriteLost {
            return self.participants.lost_write;
        }
        let (_, action) = self.premature_actions().last()?;
        let mut writes = self.writes.iter();
        // A read has missed the newest write to its key that it did not return. A replica that stores out of order has missed the
        // oldest other write.
        let missed = match action.kind {
            Kind::Served {
                key, held: served, ..
            } => writes.rfind(|write| write.key == key && Some(write.id) != served.write),
            Kind::Persisted { write: stored, .. } => writes.find(|write| Some(write.id) != stored),
            Kind::Stored { write: stored, .. } => writes.find(|write| write.id != stored),
            _ => None,
        };
        missed.map(|write| write.id)
    }

    /// Returns the records in which a replica does something for which it lacks a write, each with that replica: it serves a
    /// read, becomes leader, stores a write out of order, or acknowledges a conflicting one.
    fn premature_actions(&self) -> impl Iterator<Item = (NodeId, &'a Record)> {
        let promise = self.violation.promise;
        let is_about_order = matches!(
            promise,
            Promise::MonotonicWrites | Promise::WritesFollowReads
        );
        self.records.iter().filter_map(move |record| {
            let node = match record.kind {
                Kind::Served { node, .. } | Kind::Promoted { node, .. } => node,
                Kind::Persisted { node, .. } | Kind::Stored { node, .. }
                    if is_about_order && record.seq == self.violation.at =>
                {
                    node
                }
                Kind::Acknowledged { node, .. } if promise == Promise::NoSilentOverwrite => node,
                _ => return None,
            };
            Some((node, *record))
        })
    }

    /// Returns when a replica first needed a write that it lacked.
    pub fn needed_us(&self, replica: Place) -> Option<u64> {
        let mut actions = self.premature_actions();
        let (_, action) = actions.find(|(node, _)| Place::Node(*node) == replica)?;
        Some(action.at.0)
    }

    fn has_record(&self, predicate: impl Fn(&Kind) -> bool) -> bool {
        self.records.iter().any(|record| predicate(&record.kind))
    }

    /// Whether a write starts in the evidence, before a record.
    fn starts_before(&self, id: WriteId, seq: Seq) -> bool {
        (self.writes.iter()).any(|write| write.id == id && write.seq < seq)
    }

    /// Returns the messages that should have carried a write to a replica, each as the record that sent it, with that write. A
    /// message that was sent only after the replica needed it is not in the evidence, and is looked up in the rest of the trace.
    pub fn carriers(&self) -> Vec<(Seq, WriteId)> {
        let mut carriers = Vec::new();
        for record in &self.records {
            let sending = match record.kind {
                Kind::Sent { .. } => Some(record.seq),
                Kind::Lost { .. } | Kind::Undelivered | Kind::Dropped | Kind::Delayed { .. } => {
                    record.cause
                }
                _ => None,
            };
            if let Some(sending) = sending
                && let Some(write) = self.relevant_write(sending)
                && !carriers.contains(&(sending, write))
            {
                carriers.push((sending, write));
            }
        }
        for (node, action) in self.premature_actions() {
            // A new leader gets no more writes from the old one.
            if !matches!(action.kind, Kind::Promoted { .. })
                && let Some(write) = self.missed_write
                && let Some(sending) = self.first_sending(write, node)
                && sending > action.seq
                && !carriers.contains(&(sending, write))
            {
                carriers.push((sending, write));
            }
        }
        carriers
    }

    /// Returns the write for which a message is in the evidence. The message may carry others too.
    fn relevant_write(&self, sending: Seq) -> Option<WriteId> {
        let (_, message) = self.moment.message(sending)?;
        if !message.kind.brings_data() {
            return None;
        }
        let earlier = self.writes.iter().filter(|write| write.seq < sending);
        let newest_first = earlier.rev().map(|write| write.id);
        // Prefer the missed write, and then newer ones. If the message carries none of them, take the first candidate anyway.
        let mut candidates = self.missed_write.into_iter().chain(newest_first);
        let carried = (candidates.clone()).find(|write| self.carries(&message, *write));
        carried.or(candidates.next())
    }

    /// Whether a message is known to carry a write to a replica: by itself, or in a range of log entries.
    fn carries(&self, message: &Message, write: WriteId) -> bool {
        let (payload, writes) = (message.carries, &self.moment.index.writes);
        let log_entry = || {
            let (partition, from, upto) = (payload.partition?, payload.from?, payload.upto?);
            (from.index..=upto.index)
                .filter_map(|index| writes.first_append_at_index(partition, index, upto.epoch))
                .find(|entry| entry.write == Some(write))
        };
        message.kind.brings_data() && (payload.write == Some(write) || log_entry().is_some())
    }

    /// Returns the first message that carries a write to a replica, unless the replica gets the write in another way before.
    fn first_sending(&self, id: WriteId, to: NodeId) -> Option<Seq> {
        let start = self.writes.iter().find(|write| write.id == id)?.seq;
        let later = self.moment.run.records().iter().skip(start.index());
        let first = later.take(RECORDS_MAX).find(|record| match record.kind {
            Kind::Appended { node, write, .. } => (node, write) == (to, Some(id)),
            Kind::Stored { node, write, .. } => (node, write) == (to, id),
            _ => Message::sent_in(record)
                .is_some_and(|message| message.to == Place::Node(to) && self.carries(&message, id)),
        })?;
        Message::sent_in(first).map(|_| first.seq)
    }

    /// Returns the operations that the evidence mentions, and those that made the writes stored in it, in order.
    pub fn ops(&self) -> Vec<OpId> {
        let op_of = |write: WriteId| Some(self.moment.index.writes.get(write)?.op);
        let mut ops: Vec<OpId> = Vec::new();
        for record in &self.records {
            let op = match record.kind {
                Kind::Invoked { op, .. }
                | Kind::Saw { op, .. }
                | Kind::Served { op, .. }
                | Kind::Ended { op, .. }
                | Kind::Acknowledged { op, .. } => Some(op),
                Kind::Persisted { write, .. } => write.and_then(op_of),
                Kind::Stored { write, .. } => op_of(write),
                _ => None,
            };
            ops.extend(op.filter(|op| !ops.contains(op)));
        }
        ops
    }
}
