//! The messages of leaderless replication: between coordinators, a key's copies, and the nodes that stand in for copies.
//!
//! A *copy* is one of the nodes that store a key. A *hint* is a write that a stand-in keeps for a copy that is down, its *home*.
//! A `Topic` tells a message apart from others of its kind on its link. `Carries` summarises its payload for the trace.

use crate::primitives::ids::{Held, KeyId, NodeId, OpId, PartitionId, WriteId};
use crate::primitives::rng::Topic;
use crate::protocol::Message;
use crate::protocol::leaderless::siblings::{Siblings, copied};
use crate::trace::{Carries, MessageKind};

/// A message between replicas, or to or from a proxy.
#[derive(Clone, Debug, PartialEq)]
pub struct Envelope(pub(super) Body);

/// W, A, R and S are the four legs of the WARS latency model: write, acknowledgement, read and response.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Body {
    /// Asks a copy to store a write (W).
    Store(Payload),
    /// Acknowledges `Store` (A).
    Stored(Subject),
    /// Asks for the versions of a key (R).
    Fetch(Subject),
    /// Answers `Fetch` (S). If the key has no versions because its tombstone has expired, the second field is that deletion. The
    /// protocol does not act on it.
    Fetched(Payload, Option<Box<Held>>),
    /// Asks a stand-in to keep a write for this replica, which is down.
    Hint(Payload, NodeId),
    /// Acknowledges `Hint`.
    Hinted(Subject, NodeId),
    /// Delivers a hint to its replica, with the number of the attempt.
    Handoff(Payload, u32),
    /// Acknowledges `Handoff`.
    HandedOff(Subject, u32),
    /// Read repair: versions that the receiver lacks, with the number of the attempt.
    Repair(Payload, u32),
    /// Acknowledges `Repair`.
    Repaired(Subject),
    /// Anti-entropy: the round, and the sender's versions of the keys that both replicas store.
    Compare(u32, Vec<(KeyId, Siblings)>),
    /// Answers `Compare` with the versions that its sender lacks.
    Differ(u32, Vec<(KeyId, Siblings)>),
    /// Checks whether the receiver is up.
    Ping(u32),
    /// Answers `Ping`.
    Pong(u32),
}

/// The operation and the key that a message belongs to.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Subject {
    pub op: OpId,
    pub key: KeyId,
    /// The write that is stored or acknowledged.
    pub write: Option<WriteId>,
}

/// Versions that are sent, and the operation that they belong to.
#[derive(Debug, PartialEq)]
pub(super) struct Payload {
    pub subject: Subject,
    pub versions: Siblings,
}

/// A derived `Clone` would copy the versions one by one.
impl Clone for Payload {
    fn clone(&self) -> Self {
        Payload {
            subject: self.subject,
            versions: copied(&self.versions),
        }
    }
}

impl Message for Envelope {
    fn kind(&self) -> MessageKind {
        match self.0 {
            Body::Store(..) => MessageKind::Store,
            Body::Stored(..) => MessageKind::Stored,
            Body::Fetch(..) => MessageKind::Fetch,
            Body::Fetched(..) => MessageKind::Fetched,
            Body::Hint(..) => MessageKind::Hint,
            Body::Hinted(..) => MessageKind::Hinted,
            Body::Handoff(..) => MessageKind::Handoff,
            Body::HandedOff(..) => MessageKind::HandedOff,
            Body::Repair(..) => MessageKind::Repair,
            Body::Repaired(..) => MessageKind::Repaired,
            Body::Compare(..) => MessageKind::Compare,
            Body::Differ(..) => MessageKind::Differ,
            Body::Ping(..) => MessageKind::Ping,
            Body::Pong(..) => MessageKind::Pong,
        }
    }

    fn topic(&self) -> Topic {
        // The log partition has no meaning here, so its field tells apart the messages of one operation.
        let topic_of = |subject: &Subject, discriminator: u8, attempt: u32| Topic {
            partition: PartitionId(discriminator),
            attempt,
            ..Topic::for_op(subject.op)
        };
        let (no_discriminator, first_attempt) = (0, 0);
        match &self.0 {
            Body::Store(Payload { subject, .. }) | Body::Stored(subject) => {
                topic_of(subject, no_discriminator, first_attempt)
            }
            // A read may ask for several keys at once. Each is a message of its own.
            Body::Fetch(subject)
            | Body::Fetched(Payload { subject, .. }, _)
            | Body::Repaired(subject) => topic_of(subject, subject.key.0, first_attempt),
            Body::Repair(Payload { subject, .. }, attempt) => {
                topic_of(subject, subject.key.0, *attempt)
            }
            // One node may stand in for several copies.
            Body::Hint(Payload { subject, .. }, home) | Body::Hinted(subject, home) => {
                topic_of(subject, home.0, first_attempt)
            }
            Body::Handoff(Payload { subject, .. }, attempt) | Body::HandedOff(subject, attempt) => {
                topic_of(subject, no_discriminator, *attempt)
            }
            Body::Compare(number, _)
            | Body::Differ(number, _)
            | Body::Ping(number)
            | Body::Pong(number) => Topic::counted(*number, PartitionId(0)),
        }
    }

    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn carries(&self) -> Carries {
        let summary = |subject: &Subject| Carries {
            op: Some(subject.op),
            key: Some(subject.key),
            write: subject.write,
            ..Carries::default()
        };
        match &self.0 {
            Body::Fetched(Payload { subject, versions }, _)
            | Body::Repair(Payload { subject, versions }, _) => Carries {
                write: latest_write(versions),
                entries: count_if_several(versions.len()),
                ..summary(subject)
            },
            Body::Store(payload) | Body::Hint(payload, _) | Body::Handoff(payload, _) => Carries {
                entries: count_if_several(payload.versions.len()),
                ..summary(&payload.subject)
            },
            Body::Stored(subject)
            | Body::Fetch(subject)
            | Body::Hinted(subject, _)
            | Body::HandedOff(subject, _)
            | Body::Repaired(subject) => summary(subject),
            Body::Compare(_, sets) => Carries {
                entries: count_writes(sets),
                ..Carries::default()
            },
            Body::Differ(_, sets) => Carries {
                write: sets.iter().filter_map(|(_, set)| latest_write(set)).max(),
                entries: count_writes(sets),
                ..Carries::default()
            },
            Body::Ping(_) | Body::Pong(_) => Carries::default(),
        }
    }
}

/// The number of writes in these sets. An initial value is not a write.
fn count_writes(sets: &[(KeyId, Siblings)]) -> u16 {
    sets.iter()
        .flat_map(|(_, set)| set)
        .filter(|held| held.write.is_some())
        .count() as u16
}

fn latest_write(versions: &Siblings) -> Option<WriteId> {
    versions.iter().filter_map(|held| held.write).max()
}

/// How many versions a message carries, or 0 for a single one, which is the usual case.
fn count_if_several(count: usize) -> u16 {
    if count > 1 { count as u16 } else { 0 }
}
