//! The messages of multi-leader replication, and the updates that they carry.
//!
//! A *dot* is a leader's id and a counter, and identifies a write. A `Vector` (version vector) holds a counter for each leader.
//! *Merge* is the conflict rule that combines concurrent writes, as CRDTs do. *Causal delivery* holds an update back until the
//! receiver has everything that it depends on.

use std::sync::Arc;

use smallvec::SmallVec;

use crate::primitives::ids::{Dot, ItemId, KeyId, NodeId, OpId, Value, Vector, Version, WriteId};
use crate::primitives::ordered::SortedMap;
use crate::primitives::rng::Topic;
use crate::protocol::single_leader::total_order::{Slot, SlotRequest};
use crate::protocol::{Message, single_leader};
use crate::trace::{Carries, MessageKind};

/// One run of a leader, from its start to its crash. It identifies a *stream* of updates, which are numbered from 1.
///
/// A restarted leader can't know whether its disk is still the same one. If it reused a number, two updates would have the same
/// identity, and some replicas would never get both.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Incarnation {
    /// The leader.
    pub origin: NodeId,
    /// The leader's clock when it started; [`Incarnation::FIRST`] at the start of the run.
    pub started_us: i64,
}

impl Incarnation {
    /// The value for a leader that has never restarted.
    pub const FIRST: i64 = i64::MIN;
}

/// One write, as replicas send and store it.
#[derive(Clone, Debug, PartialEq)]
pub struct Update {
    /// The leader that accepted the write, and its incarnation.
    pub stream: Incarnation,
    /// The sequence number in the stream, from 1, over all keys.
    pub number: u32,
    /// The key.
    pub key: KeyId,
    /// Its counter numbers that leader's writes of this key. With causal delivery it numbers the leader's writes of all keys,
    /// unless `version` is a `Version::Dotted`.
    pub dot: Dot,
    /// The version vector that the writer had seen of the key. With causal delivery: the leader's vector clock before the write.
    pub seen: Vector,
    /// The version of the write.
    pub version: Version,
    /// The change to the key.
    pub payload: Payload,
    /// The client operation that made the write.
    pub op: OpId,
    /// The write's id.
    pub write: WriteId,
}

impl Update {
    /// The causal context: the dots of this key that the writer had seen.
    pub(super) fn context(&self) -> &Vector {
        match &self.version {
            Version::Dotted { seen, .. } => seen,
            _ => &self.seen,
        }
    }
}

/// What an update does to its key.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Payload {
    /// Sets the value.
    Put(Value),
    /// Merge: adds to a counter.
    Add(i64),
    /// Merge: inserts an item.
    Insert(ItemId),
    /// Merge: removes an item. This only cancels insertions that the writer had seen.
    Remove(ItemId),
}

/// Updates that are sent, or persisted, together.
pub type Batch = SmallVec<Arc<Update>, 1>;

/// How many updates of each stream a replica has. These are always the first ones of the stream.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Counts(SortedMap<Incarnation, u32>);

impl Counts {
    /// The count of one stream.
    pub fn get(&self, stream: Incarnation) -> u32 {
        self.0.get(stream).copied().unwrap_or(0)
    }

    /// Whether the counts include this update.
    pub fn has(&self, update: &Update) -> bool {
        self.get(update.stream) >= update.number
    }

    /// Counts an update if it is the next of its stream. Returns whether it was.
    pub(crate) fn accept_next(&mut self, update: &Update) -> bool {
        let count = self.0.or_insert(update.stream, 0);
        let is_next = *count + 1 == update.number;
        if is_next {
            *count += 1;
        }
        is_next
    }

    /// A bug that tests inject: counts an update although an earlier one is missing. Returns whether the update is new.
    pub(crate) fn jump_to(&mut self, update: &Update) -> bool {
        let before = self.get(update.stream);
        self.raise(update.stream, update.number);
        before < update.number
    }

    /// Raises the count of a stream to at least this number.
    pub(crate) fn raise(&mut self, stream: Incarnation, to: u32) {
        let count = self.0.or_insert(stream, 0);
        *count = (*count).max(to);
    }

    /// Raises every count to at least the other's.
    pub(crate) fn join(&mut self, other: &Counts) {
        other
            .0
            .iter()
            .for_each(|(stream, count)| self.raise(stream, *count));
    }

    /// The streams of one leader.
    pub fn streams_of(&self, origin: NodeId) -> impl Iterator<Item = (Incarnation, u32)> {
        let all = self.0.iter().map(|(stream, count)| (stream, *count));
        all.filter(move |(stream, _)| stream.origin == origin)
    }

    /// The estimated size in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.0.len() * size_of::<(Incarnation, u32)>()
    }
}

/// A message between leaders and followers.
#[derive(Clone, Debug, PartialEq)]
pub struct Envelope {
    /// The sender's incarnation number.
    pub incarnation: i64,
    /// Identifies the message among those of its kind on its link. An answer has the topic of the message that it
    /// answers.
    pub topic: Topic,
    /// The content of a message.
    pub body: Body,
}

/// The content of a message.
#[derive(Clone, Debug, PartialEq)]
pub enum Body {
    /// Updates that the receiver lacks, in order.
    Replicate {
        /// Empty in a resync request.
        updates: Batch,
        /// The nonce of a resync request, which asks what the receiver has after one of the two has restarted.
        nonce: Option<i64>,
    },
    /// Acknowledges what is on the sender's disk.
    Replicated {
        /// The number of updates, by stream.
        counts: Counts,
        /// The nonce of the resync request that this answers.
        nonce: Option<i64>,
        /// The last new write in the message that this answers.
        write: Option<WriteId>,
    },
    /// If conflicting writes are refused: a message between the members' logs.
    Log(Box<single_leader::Envelope>),
    /// Asks the sequencer for a slot in the total order.
    Certify(SlotRequest),
    /// The sequencer's answer.
    Certified(OpId, Slot),
    /// Shows that the direct link works.
    Keepalive,
    /// This message takes a detour through a third member.
    Relayed {
        /// The original sender.
        from: NodeId,
        /// The final receiver.
        to: NodeId,
        /// The message.
        message: Box<Envelope>,
    },
}

impl Envelope {
    /// Wraps a message of the log that gives all writes one order.
    pub(super) fn for_log(envelope: single_leader::Envelope) -> Self {
        Envelope {
            incarnation: Incarnation::FIRST,
            topic: envelope.topic(),
            body: Body::Log(Box::new(envelope)),
        }
    }

    /// Wraps a request for a slot in that order, or its answer.
    pub(super) fn for_slot(op: OpId, attempt: u32, body: Body) -> Self {
        let topic = Topic {
            attempt,
            ..Topic::for_op(op)
        };
        Envelope {
            incarnation: Incarnation::FIRST,
            topic,
            body,
        }
    }
}

impl Message for Envelope {
    fn kind(&self) -> MessageKind {
        match &self.body {
            Body::Replicate { .. } => MessageKind::Replicate,
            Body::Replicated { .. } => MessageKind::Replicated,
            Body::Log(envelope) => envelope.kind(),
            Body::Certify(..) => MessageKind::Certify,
            Body::Certified(..) => MessageKind::Certified,
            Body::Keepalive => MessageKind::Alive,
            Body::Relayed { message, .. } => message.kind(),
        }
    }

    fn topic(&self) -> Topic {
        self.topic
    }

    fn carries(&self) -> Carries {
        match &self.body {
            Body::Replicate { updates, .. } => {
                let only = if updates.len() == 1 {
                    updates.first()
                } else {
                    None
                };
                Carries {
                    op: only.map(|update| update.op),
                    key: only.map(|update| update.key),
                    write: updates.last().map(|update| update.write),
                    entries: updates.len() as u16,
                    ..Carries::default()
                }
            }
            Body::Replicated { write, .. } => Carries {
                write: *write,
                ..Carries::default()
            },
            Body::Log(envelope) => envelope.carries(),
            Body::Keepalive => Carries::default(),
            Body::Relayed { message, .. } => message.carries(),
            Body::Certify(request) => Carries {
                op: Some(request.op),
                key: request.write.map(|(_, key, _)| key),
                write: request.write.map(|(write, ..)| write),
                ..Carries::default()
            },
            Body::Certified(op, slot) => Carries {
                op: Some(*op),
                upto: Some(slot.position),
                ..Carries::default()
            },
        }
    }
}
