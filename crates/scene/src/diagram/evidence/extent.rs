//! What the diagram of a violation has to include: a span of time, some lanes, and some messages.
//!
//! The *evidence* of a violation (a broken consistency guarantee) is the trace records that prove it. A `Seq` is the index of a
//! record, and a message is identified by the record that sent it. A *step* is one sentence that explains the violation. A
//! `Place` is a client or a node.

use replication::primitives::ids::{OpId, Place};
use replication::primitives::ordered::sort_by_key;
use replication::trace::{Kind, MessageKind, Seq};
use run_index::{film_start, is_chatter};

use super::Evidence;
use super::steps::StepEvent;
use crate::diagram::axis::Window;

/// How many records after the arrival of a late write are searched for the one in which its replica applies it.
const APPLIED_WITHIN_RECORDS: usize = 200;
/// How many causes of a record are searched for the message that has led to it.
const CAUSES_MAX: usize = 4;
/// How many messages of one operation are drawn. A client may ask again and again.
const MESSAGES_PER_OP_MAX: usize = 12;

impl Evidence<'_> {
    /// Returns the time that the evidence takes, with its operations, and until a replica applies the write that came too late.
    pub fn time_span(&self) -> Window {
        let (moment, records) = (self.moment, self.moment.run.records());
        let mut times_us: Vec<u64> = self.records.iter().map(|record| record.at.0).collect();
        for request in (self.ops().into_iter()).filter_map(|op| moment.index.requests.get(op)) {
            times_us.push(request.start_us);
            times_us.extend(request.end.map(|end| end.at_us));
        }
        // The carriers are the messages that should have brought the missing write to a replica.
        for (seq, _) in self.carriers() {
            let Some((sending, message)) = moment.message(seq) else {
                continue;
            };
            let (_, mut end_us) = moment.delivery(sending, &message);
            if !message.lost {
                let later =
                    records[records.partition_point(|record| record.at.0 < end_us)..].iter();
                let applied = later.take(APPLIED_WITHIN_RECORDS).find(|record| {
                    matches!(record.kind, Kind::Applied { node, .. } | Kind::Stored { node, .. }
                        if Place::Node(node) == message.to)
                });
                end_us = applied.map_or(end_us, |record| record.at.0);
            }
            times_us.extend([sending.at.0, end_us]);
        }
        let first_us = *times_us.iter().min().unwrap_or(&0);
        let last_us = *times_us.iter().max().unwrap_or(&0);
        // A run may begin with a setup, which no picture shows.
        let setup_end_us = film_start(moment.run).0;
        Window::new(first_us.max(setup_end_us).min(last_us), last_us)
    }

    /// Returns the places that the violation is about, and the messages between them, in order.
    pub fn places_and_messages(&self) -> (Vec<Place>, Vec<Seq>) {
        let events = Vec::from_iter(self.steps().into_iter().flat_map(|step| step.events));
        let mut messages = Vec::from_iter(events.iter().filter_map(|event| self.message_of(event)));
        for op in self.ops() {
            messages.extend(self.messages_of_op(op, &messages));
        }
        sort_by_key(&mut messages, |seq| (seq.0.into(), 0));
        messages.dedup();
        (events.iter().map(|event| event.place).collect(), messages)
    }

    /// Returns the message that a step's event is about, or whose arrival has caused it.
    fn message_of(&self, event: &StepEvent) -> Option<Seq> {
        let moment = self.moment;
        let record = moment.record(event.seq)?;
        match record.kind {
            Kind::Sent { .. } => Some(record.seq),
            Kind::Saw { .. }
            | Kind::Ended { .. }
            | Kind::Served { .. }
            | Kind::Persisted { .. }
            | Kind::Stored { .. }
            | Kind::Conflict { .. }
            | Kind::HintKept { .. } => {
                let causes =
                    std::iter::successors(Some(record), |effect| moment.record(effect.cause?));
                let arrival =
                    (causes.take(CAUSES_MAX)).find(|cause| cause.kind == Kind::Delivered)?;
                let (sending, message) = moment.message(arrival.cause?)?;
                // Chatter is constant traffic such as heartbeats. Here, questions about lag always count as that.
                let polls_lag = true;
                let is_relevant = message.to == event.place && !is_chatter(message.kind, polls_lag);
                is_relevant.then_some(sending.seq)
            }
            _ => None,
        }
    }

    /// Returns the messages of an operation that arrive before it ends, the last one first. Those of replicas that play no part
    /// in the evidence, or in the messages that are `chosen` already, are left out.
    fn messages_of_op(&self, op: OpId, chosen: &[Seq]) -> Vec<Seq> {
        let moment = self.moment;
        let Some(request) = moment.index.requests.get(op) else {
            return Vec::new();
        };
        let end = request.end.map_or(self.violation.at, |end| end.seq);
        let mut messages: Vec<_> = (moment.run.records().iter().take(end.index()))
            .skip(request.invoked.index())
            .filter(|record| record.kind == Kind::Delivered)
            .filter_map(|arrival| moment.message(arrival.cause?))
            .filter(|(_, message)| message.carries.op == Some(op))
            .collect();

        let op_write = moment.write_of(op);
        // The replicas that, in the evidence, serve this read, or store or return this write.
        let replicas = self.records.iter().filter_map(|record| match record.kind {
            Kind::Served { node, op: read, .. } if read == op => Some(node),
            Kind::Saw { op: read, from, .. } if read == op => Some(from),
            Kind::Saw { from, held, .. } if op_write.is_some() && held.write == op_write => {
                Some(from)
            }
            Kind::Stored { node, write, .. } if Some(write) == op_write => Some(node),
            _ => None,
        });
        let mut involved = vec![Place::Client(op.client)];
        involved.extend(replicas.map(Place::Node));
        for (sending, message) in &messages {
            let is_request = matches!(message.kind, MessageKind::Write | MessageKind::Read);
            if is_request || chosen.contains(&sending.seq) {
                involved.extend([message.from, message.to]);
            }
        }
        messages.retain(|(_, message)| {
            is_request_or_reply(message.kind)
                && involved.contains(&message.from)
                && involved.contains(&message.to)
        });
        let newest = messages.iter().rev().take(MESSAGES_PER_OP_MAX);
        newest.map(|(sending, _)| sending.seq).collect()
    }
}

fn is_request_or_reply(kind: MessageKind) -> bool {
    matches!(
        kind,
        MessageKind::Write
            | MessageKind::Store
            | MessageKind::Read
            | MessageKind::Fetch
            | MessageKind::Answer
            | MessageKind::Fetched
            | MessageKind::Done
            | MessageKind::Stored
            | MessageKind::NotLeader
    )
}
