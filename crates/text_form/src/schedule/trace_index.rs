//! An index over the trace of a run: which event made which write, and which message carries it to which replica.
//!
//! The trace is the list of [`Record`]s that the simulator produces. An event is a step of the text, identified by its index.

use std::ops::RangeInclusive;

use replication::primitives::ids::{NodeId, OpId, Place, WriteId};
use replication::primitives::time::SimTime;
use replication::protocol::write_wait::LeaderState;
use replication::run::Run;
use replication::scenario::Delivery;
use replication::trace::{Action, Carries, Kind, MessageKind, Outcome, Record, Seq};

use crate::cause::ObstacleKind;
use crate::resolve::{MessageId, Program, UNSCHEDULED_MS};

pub(crate) struct TraceIndex<'a> {
    pub records: &'a [Record],
    pub messages: Vec<SentMessage>,
    /// Each write, with the index of its event.
    writes: Vec<(WriteId, usize)>,
}

/// A message that was sent in the run.
pub(crate) struct SentMessage {
    /// The position of the `Sent` record in the trace.
    pub seq: Seq,
    /// When the message was sent.
    pub at: SimTime,
    pub arrives: Option<SimTime>,
    pub from: Place,
    pub to: Place,
    /// The operation and the write that the message is about, if any.
    pub carries: Carries,
    pub id: MessageId,
    /// If the message replicates a write: the index of the write's event, and the receiving replica. Hinted handoff counts
    /// as replication, but a repair does not.
    pub replicated_write: Option<(usize, NodeId)>,
}

impl SentMessage {
    /// Whether the message is held back for an event that is not scheduled yet, or is queued behind a message that is.
    pub fn is_held_back(&self) -> bool {
        self.arrives.is_some_and(|at| at.0 >= UNSCHEDULED_MS * 1000)
    }
}

impl<'a> TraceIndex<'a> {
    pub fn new(program: &Program, run: &'a dyn Run) -> Self {
        let (records, names) = (run.records(), &run.scenario().names);
        let name_of = |endpoint| names.place(endpoint).to_owned();
        let mut trace = TraceIndex {
            records,
            messages: Vec::new(),
            writes: Vec::new(),
        };
        // Yields an item for each `Sent` record, with the message's `number`: 2 for the second of its kind on its link.
        let mut deliveries = Delivery::of_each_sent(records).peekable();
        for record in records {
            let delivery = deliveries.next_if(|(seq, _)| *seq == record.seq);
            match record.kind {
                Kind::Invoked {
                    op,
                    action: Action::Write { write, .. },
                } => {
                    let event = (0..program.events.len()).find(|event| {
                        let operation = program.operation(*event);
                        operation.is_some_and(|operation| operation.op == op)
                    });
                    trace.writes.extend(event.map(|event| (write, event)));
                }
                Kind::Sent {
                    message,
                    carries,
                    arrives,
                    from,
                    to,
                    ..
                } if let Some((_, delivery)) = delivery => {
                    use MessageKind::{Append, Hint, Replicate, Store};
                    let replicates =
                        matches!(message, Store | Append | Replicate | Hint) && from != to;
                    let event = carries.write.and_then(|write| trace.event_of(write));
                    let replicated_write = match to {
                        Place::Node(replica) if replicates => event.zip(Some(replica)),
                        _ => None,
                    };
                    let id = MessageId {
                        kind: message,
                        from: name_of(from),
                        to: name_of(to),
                        number: delivery.number,
                    };
                    trace.messages.push(SentMessage {
                        seq: record.seq,
                        at: record.at,
                        arrives,
                        from,
                        to,
                        carries,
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
        let found = self.writes.iter().find(|(id, _)| *id == write);
        found.map(|(_, event)| *event)
    }

    pub fn write_of(&self, event: usize) -> Option<WriteId> {
        let found = self.writes.iter().find(|(_, index)| *index == event);
        found.map(|(write, _)| *write)
    }

    /// The records up to and including a moment.
    pub fn records_until(&self, at: SimTime) -> &'a [Record] {
        &self.records[..self.records.partition_point(|record| record.at <= at)]
    }

    /// The messages that serve an operation or replicate its write, and all that these cause.
    pub fn messages_of(&self, operation: OpId) -> Vec<&SentMessage> {
        // For each record, whether it belongs to the operation. A record inherits that from its cause, which is an earlier record.
        let mut is_caused = vec![false; self.records.len()];
        let mut own_write = None;
        for record in self.records {
            is_caused[record.seq.index()] = match record.kind {
                Kind::Invoked { op, action } => {
                    if let Action::Write { write, .. } = action
                        && op == operation
                    {
                        own_write = Some(write);
                    }
                    op == operation
                }
                Kind::Sent {
                    carries: Carries { op: Some(op), .. },
                    ..
                } if op == operation => true,
                // A message that replicates a write belongs to the operation of that write, whatever has caused it.
                Kind::Sent {
                    carries, message, ..
                } if message.brings_data() && carries.write.is_some() => carries.write == own_write,
                _ => record.cause.is_some_and(|cause| is_caused[cause.index()]),
            };
        }
        let messages = self.messages.iter();
        Vec::from_iter(messages.filter(|message| is_caused[message.seq.index()]))
    }

    /// The messages that bring the write of an event to a replica.
    fn messages_carrying(
        &self,
        write: usize,
        replica: NodeId,
    ) -> impl Iterator<Item = &SentMessage> {
        self.messages
            .iter()
            .filter(move |message| message.replicated_write == Some((write, replica)))
    }

    /// The first message that brings the write of an event to a replica.
    pub fn first_carrier(&self, write: usize, replica: NodeId) -> Option<&SentMessage> {
        self.messages_carrying(write, replica).next()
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

    pub fn has_reached(&self, event: usize, replica: NodeId, deadline: SimTime) -> bool {
        matches!(self.reached_at(event, replica), Some(at) if at <= deadline)
    }

    /// How an operation ended, and the record of that.
    pub fn end_of(&self, operation: OpId) -> Option<(Outcome, &'a Record)> {
        self.records.iter().find_map(|record| match record.kind {
            Kind::Ended { op, outcome } if op == operation => Some((outcome, record)),
            _ => None,
        })
    }

    /// The current leader, if an operation was sent to another replica after a failover, and was lost or refused.
    pub fn missed_leader(&self, operation: OpId) -> Option<NodeId> {
        let invoked = self
            .records
            .iter()
            .find(|record| matches!(record.kind, Kind::Invoked { op, .. } if op == operation))?;
        let leader = self.successor_at(invoked.at)?;
        let request = self.records[invoked.seq.index()..]
            .iter()
            .find_map(|record| match record.kind {
                Kind::Sent { from, to, .. } if from == Place::Client(operation.client) => {
                    Some((record.seq, to))
                }
                _ => None,
            });
        let (sent, to) = request?;
        let is_refused = matches!(self.end_of(operation), Some((Outcome::Refused, _)));
        let is_missed = matches!(
            self.delivery_record(sent)?.kind,
            Kind::Undelivered | Kind::Lost { cut: true }
        );
        ((is_missed || is_refused) && to != Place::Node(leader)).then_some(leader)
    }

    /// Like [`Self::missed_leader`], unless the client has found that leader by itself.
    pub fn unasked_leader(&self, op: OpId) -> Option<NodeId> {
        let is_asked = |leader: &NodeId| {
            let mut messages = self.messages.iter();
            messages
                .any(|message| message.carries.op == Some(op) && message.to == Place::Node(*leader))
        };
        self.missed_leader(op).filter(|leader| !is_asked(leader))
    }

    /// The reply that has ended an operation.
    pub fn reply_message(&self, ended: &Record) -> Option<&SentMessage> {
        let sent = self.records.get(ended.cause?.index())?.cause?;
        self.messages.iter().find(|message| message.seq == sent)
    }

    /// The messages with a write that arrive after their sender has crashed.
    pub fn delivered_after_crash(&self) -> Vec<MessageId> {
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
                let mut messages = self.messages.iter();
                Some(messages.find(|message| message.seq == sent.seq)?.id.clone())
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

    /// Whether a replica is down or paused at a moment, and which of the two.
    pub fn outage(&self, replica: NodeId, at: SimTime) -> Option<ObstacleKind> {
        let mut outage = None;
        for record in self.records_until(at) {
            outage = match (record.kind, outage) {
                (Kind::Crashed { node, .. }, _) if node == replica => Some(ObstacleKind::Down),
                (Kind::Paused { node }, None) if node == replica => Some(ObstacleKind::Paused),
                (Kind::Restarted { node }, _)
                | (Kind::Resumed { node }, Some(ObstacleKind::Paused))
                    if node == replica =>
                {
                    None
                }
                _ => outage,
            };
        }
        outage
    }

    /// The last record until a moment with which a replica has gained or lost its leadership or its lease.
    pub fn last_role_change(&self, replica: NodeId, at: SimTime) -> Option<Kind> {
        let mut kinds = self.records_until(at).iter().map(|record| record.kind);
        kinds.rfind(|kind| {
            matches!(
                *kind,
                Kind::Promoted { node, .. }
                | Kind::SteppedDown { node, .. }
                | Kind::Crashed { node, .. }
                | Kind::LeaseLost { node, .. }
                | Kind::LeaseRegained { node, .. } if node == replica
            )
        })
    }

    /// What a leader knows of its followers at a moment. `all` is the bit set of replicas that are connected and in sync at first.
    pub fn leader_state(&self, id: NodeId, at: SimTime, all: u16) -> LeaderState {
        let mut state = LeaderState {
            id,
            fallen_back: false,
            connected: all,
            in_sync: all,
        };
        for record in self.records_until(at) {
            match record.kind {
                Kind::InSync { members, .. } => state.in_sync = members,
                Kind::Promoted { node, .. } if node == id => {
                    (state.fallen_back, state.connected) = (false, all)
                }
                Kind::FellBack { node, .. } if node == id => state.fallen_back = true,
                Kind::BackInSync { node, .. } if node == id => state.fallen_back = false,
                Kind::Standby {
                    node,
                    of,
                    connected: true,
                    ..
                } if node == id => state.connected |= of.bit(),
                Kind::Standby { node, of, .. } if node == id => state.connected &= !of.bit(),
                _ => {}
            }
        }
        state
    }

    /// With one leader: the newest one at a moment.
    pub fn leader_at(&self, at: SimTime) -> NodeId {
        self.successor_at(at).unwrap_or(NodeId(0))
    }

    pub fn has_new_leader(&self, during: RangeInclusive<SimTime>) -> bool {
        self.new_leader(during).is_some()
    }

    /// The last replica that has replaced a leader until then.
    pub fn successor_at(&self, until: SimTime) -> Option<NodeId> {
        self.new_leader(SimTime(1)..=until)
    }

    /// The last replica that is promoted in this time.
    pub fn new_leader(&self, during: RangeInclusive<SimTime>) -> Option<NodeId> {
        let mut records = self.records.iter().rev();
        records.find_map(|record| match record.kind {
            Kind::Promoted { node, .. } if during.contains(&record.at) => Some(node),
            _ => None,
        })
    }
}
