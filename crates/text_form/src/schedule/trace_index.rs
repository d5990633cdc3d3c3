//! An index over the trace of a run: which event made which write, and which message carries it to which replica.

use std::ops::RangeInclusive;

use replication::primitives::ids::{NodeId, OpId, Place, WriteId};
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::Delivery;
use replication::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};

use crate::resolve::{MessageId, Program, UNSCHEDULED_MS};

pub(crate) struct TraceIndex<'a> {
    pub records: &'a [Record],
    pub messages: Vec<SentMessage>,
    /// Each write, with the index of its event.
    writes: Vec<(WriteId, usize)>,
}

/// A message that was sent in the run.
pub(crate) struct SentMessage {
    pub seq: Seq,
    pub at: SimTime,
    pub arrives: Option<SimTime>,
    pub id: MessageId,
    /// If the message replicates a write: the index of the write's event, and the receiving replica. A hint counts
    /// as replication, but a repair does not.
    pub replicated_write: Option<(usize, NodeId)>,
}

impl SentMessage {
    /// Whether it is held back for an event that is not scheduled yet, or is queued behind a message that is.
    pub fn is_held_back(&self) -> bool {
        self.arrives.is_some_and(|at| at.0 >= UNSCHEDULED_MS * 1000)
    }
}

impl<'a> TraceIndex<'a> {
    pub fn of(program: &Program, run: &'a dyn Run) -> Self {
        let (records, names) = (run.records(), &run.scenario().names);
        let name_of = |endpoint| names.place(endpoint).to_owned();
        let mut trace = TraceIndex {
            records,
            messages: Vec::new(),
            writes: Vec::new(),
        };
        let mut deliveries = Delivery::of_each_sent(records).peekable();
        for record in records {
            match (
                record.kind,
                deliveries.next_if(|(seq, _)| *seq == record.seq),
            ) {
                (
                    Kind::Invoked {
                        op,
                        action: Action::Write { write, .. },
                    },
                    _,
                ) => {
                    let event = (0..program.events.len()).find(|event| {
                        program
                            .operation(*event)
                            .is_some_and(|operation| operation.op == op)
                    });
                    trace.writes.extend(event.map(|event| (write, event)));
                }
                (
                    Kind::Sent {
                        message,
                        carries,
                        arrives,
                        from,
                        to,
                        ..
                    },
                    Some((_, delivery)),
                ) => {
                    let replicates = matches!(
                        message,
                        MessageKind::Store
                            | MessageKind::Append
                            | MessageKind::Replicate
                            | MessageKind::Hint
                    );
                    let replicated_write =
                        match (carries.write.and_then(|write| trace.event_of(write)), to) {
                            (Some(event), Place::Node(replica)) if replicates && from != to => {
                                Some((event, replica))
                            }
                            _ => None,
                        };
                    let (from, to) = (name_of(delivery.from), name_of(delivery.to));
                    let id = MessageId {
                        kind: message,
                        from,
                        to,
                        number: delivery.number,
                    };
                    trace.messages.push(SentMessage {
                        seq: record.seq,
                        at: record.at,
                        arrives,
                        id,
                        replicated_write,
                    });
                }
                _ => {}
            }
        }
        trace
    }

    pub fn event_of(&self, write: WriteId) -> Option<usize> {
        self.writes
            .iter()
            .find(|(id, _)| *id == write)
            .map(|(_, event)| *event)
    }

    /// The messages that bring the write of an event to a replica.
    pub fn messages_carrying(
        &self,
        write: usize,
        replica: NodeId,
    ) -> impl Iterator<Item = &SentMessage> {
        self.messages
            .iter()
            .filter(move |message| message.replicated_write == Some((write, replica)))
    }

    /// When the write of an event first left for another replica.
    pub fn first_sent_at(&self, event: usize) -> Option<SimTime> {
        let carries_write = |message: &&SentMessage| {
            message
                .replicated_write
                .is_some_and(|(write, _)| write == event)
        };
        self.messages
            .iter()
            .find(carries_write)
            .map(|message| message.at)
    }

    /// When the write of an event first came to a replica, in whichever way.
    pub fn reached_at(&self, event: usize, replica: NodeId) -> Option<SimTime> {
        let is_this_write = |node, write: Option<WriteId>| {
            node == replica && write.and_then(|write| self.event_of(write)) == Some(event)
        };
        let found = self.records.iter().find(|record| match record.kind {
            Kind::Appended { node, write, .. } => is_this_write(node, write),
            Kind::Stored { node, write, .. } | Kind::HintKept { node, write, .. } => {
                is_this_write(node, Some(write))
            }
            Kind::Delivered => record.cause.is_some_and(|sent| {
                self.messages_carrying(event, replica)
                    .any(|message| message.seq == sent)
            }),
            _ => false,
        });
        found.map(|record| record.at)
    }

    /// How an operation ended.
    pub fn end_of(&self, wanted: OpId) -> Option<(Outcome, &'a Record)> {
        self.records.iter().find_map(|record| match record.kind {
            Kind::Ended { op, outcome } if op == wanted => Some((outcome, record)),
            _ => None,
        })
    }

    /// The current leader, if an operation was sent to another replica after a failover, and was lost or refused.
    pub fn missed_leader(&self, wanted: OpId) -> Option<NodeId> {
        let invoked = self
            .records
            .iter()
            .find(|record| matches!(record.kind, Kind::Invoked { op, .. } if op == wanted))?;
        let leader = self.successor(invoked.at)?;
        let request = self.records[invoked.seq.index()..]
            .iter()
            .find_map(|record| match record.kind {
                Kind::Sent { from, to, .. } if from == Place::Client(wanted.client) => {
                    Some((record.seq, to))
                }
                _ => None,
            });
        let (sent, to) = request?;
        let is_refused = matches!(self.end_of(wanted), Some((Outcome::Refused, _)));
        let is_missed = matches!(
            self.delivery_record(sent)?.kind,
            Kind::Undelivered | Kind::Lost { cut: true }
        );
        ((is_missed || is_refused) && to != Place::Node(leader)).then_some(leader)
    }

    /// The reply that has ended an operation.
    pub fn reply_message(&self, ended: &Record) -> Option<&SentMessage> {
        let sent = self.records.get(ended.cause?.index())?.cause?;
        self.messages.iter().find(|message| message.seq == sent)
    }

    /// The messages with a write that arrive after their sender has crashed.
    pub fn posthumous(&self) -> Vec<MessageId> {
        let crashes = Vec::from_iter(self.records.iter().filter_map(|record| match record.kind {
            Kind::Crashed { node, .. } => Some((Place::Node(node), record.seq)),
            _ => None,
        }));
        let deliveries = self
            .records
            .iter()
            .filter(|record| record.kind == Kind::Delivered);
        deliveries
            .filter_map(|delivered| {
                let sent = &self.records[delivered.cause?.index()];
                // Heartbeats are ignored, since one may be in flight by chance and no line causes it.
                let Kind::Sent { from, carries, .. } = sent.kind else {
                    return None;
                };
                carries.write?;
                crashes.iter().find(|(node, crash)| {
                    *node == from && (sent.seq..delivered.seq).contains(crash)
                })?;
                Some(
                    self.messages
                        .iter()
                        .find(|message| message.seq == sent.seq)?
                        .id
                        .clone(),
                )
            })
            .collect()
    }

    /// The record that says whether a message was delivered or lost.
    pub fn delivery_record(&self, sent: Seq) -> Option<&'a Record> {
        self.records[sent.index()..].iter().find(|record| {
            record.cause == Some(sent)
                && matches!(
                    record.kind,
                    Kind::Delivered | Kind::Undelivered | Kind::Lost { .. } | Kind::Dropped
                )
        })
    }

    /// Whether a replica is down or paused at a moment.
    pub fn has_stopped(&self, replica: NodeId, at: SimTime) -> bool {
        let mut earlier = self.records.iter().rev().filter(|record| record.at <= at);
        let last = earlier.find_map(|record| match record.kind {
            Kind::Crashed { node, .. } | Kind::Paused { node } if node == replica => Some(true),
            Kind::Restarted { node } | Kind::Resumed { node } if node == replica => Some(false),
            _ => None,
        });
        last.unwrap_or(false)
    }

    /// With one leader: the newest one at a moment.
    pub fn leader(&self, at: SimTime) -> NodeId {
        self.successor(at).unwrap_or(NodeId(0))
    }

    pub fn has_new_leader(&self, during: RangeInclusive<SimTime>) -> bool {
        self.new_leader(during).is_some()
    }

    /// The last replica that has replaced a leader until then.
    pub fn successor(&self, until: SimTime) -> Option<NodeId> {
        self.new_leader(SimTime(1)..=until)
    }

    /// The last replica that is promoted in this time.
    pub fn new_leader(&self, during: RangeInclusive<SimTime>) -> Option<NodeId> {
        self.records
            .iter()
            .rev()
            .find_map(|record| match record.kind {
                Kind::Promoted { node, .. } if during.contains(&record.at) => Some(node),
                _ => None,
            })
    }
}
