//! The messages between coordinators, copies, and the nodes that stand in for copies.

use crate::primitives::ids::{Held, KeyId, NodeId, OpId, PartitionId, WriteId};
use crate::primitives::rng::Topic;
use crate::protocol::Message;
use crate::protocol::leaderless::store::{Siblings, copied};
use crate::trace::{Carries, MessageKind};

/// A message between replicas, or to or from a proxy.
#[derive(Clone, Debug, PartialEq)]
pub struct Envelope(pub(super) Leg);

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Leg {
    /// Please store this (W).
    Store(Sent),
    /// It is on my disk (A).
    Stored(About),
    /// What have you got (R)?
    Fetch(About),
    /// This (S). If I have nothing: the deletion that I have forgotten, only for observers.
    Fetched(Sent, Option<Box<Held>>),
    /// Please keep this for a replica that is down.
    Hint(Sent, NodeId),
    /// It is on my disk.
    Hinted(About, NodeId),
    /// This is yours. The number counts how often it was sent.
    Handoff(Sent, u32),
    /// It is on my disk.
    HandedOff(About, u32),
    /// You lack this. The number counts how often it was sent.
    Repair(Sent, u32),
    /// It is on my disk.
    Repaired(About),
    /// This is what I have of the keys that both of us store.
    Compare(u32, Vec<(KeyId, Siblings)>),
    /// And this is what you lack.
    Differ(u32, Vec<(KeyId, Siblings)>),
    /// Are you there?
    Ping(u32),
    /// I am.
    Pong(u32),
}

/// What a message is about.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct About {
    pub op: OpId,
    pub key: KeyId,
    /// The write that it asks for, or answers for.
    pub write: Option<WriteId>,
}

/// Versions that are sent, and the operation that they belong to.
#[derive(Debug, PartialEq)]
pub(super) struct Sent {
    pub about: About,
    pub versions: Siblings,
}

/// A derived one would copy the versions one by one.
impl Clone for Sent {
    fn clone(&self) -> Self {
        Sent {
            about: self.about,
            versions: copied(&self.versions),
        }
    }
}

impl Message for Envelope {
    fn kind(&self) -> MessageKind {
        match self.0 {
            Leg::Store(..) => MessageKind::Store,
            Leg::Stored(..) => MessageKind::Stored,
            Leg::Fetch(..) => MessageKind::Fetch,
            Leg::Fetched(..) => MessageKind::Fetched,
            Leg::Hint(..) => MessageKind::Hint,
            Leg::Hinted(..) => MessageKind::Hinted,
            Leg::Handoff(..) => MessageKind::Handoff,
            Leg::HandedOff(..) => MessageKind::HandedOff,
            Leg::Repair(..) => MessageKind::Repair,
            Leg::Repaired(..) => MessageKind::Repaired,
            Leg::Compare(..) => MessageKind::Compare,
            Leg::Differ(..) => MessageKind::Differ,
            Leg::Ping(..) => MessageKind::Ping,
            Leg::Pong(..) => MessageKind::Pong,
        }
    }

    fn topic(&self) -> Topic {
        let of = |about: &About, part: u8, attempt: u32| Topic {
            partition: PartitionId(part),
            attempt,
            ..Topic::of(about.op)
        };
        match &self.0 {
            Leg::Store(Sent { about, .. }) | Leg::Stored(about) => of(about, 0, 0),
            // A read may ask for several keys at once. Each is a message of its own.
            Leg::Fetch(about) | Leg::Fetched(Sent { about, .. }, _) | Leg::Repaired(about) => {
                of(about, about.key.0, 0)
            }
            Leg::Repair(Sent { about, .. }, attempt) => of(about, about.key.0, *attempt),
            // One node may stand in for several copies.
            Leg::Hint(Sent { about, .. }, home) | Leg::Hinted(about, home) => of(about, home.0, 0),
            Leg::Handoff(Sent { about, .. }, attempt) | Leg::HandedOff(about, attempt) => {
                of(about, 0, *attempt)
            }
            Leg::Compare(number, _)
            | Leg::Differ(number, _)
            | Leg::Ping(number)
            | Leg::Pong(number) => Topic::counted(*number, PartitionId(0)),
        }
    }

    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn carries(&self) -> Carries {
        let of = |about: &About| Carries {
            op: Some(about.op),
            key: Some(about.key),
            write: about.write,
            ..Carries::default()
        };
        match &self.0 {
            Leg::Fetched(Sent { about, versions }, _)
            | Leg::Repair(Sent { about, versions }, _) => Carries {
                write: latest(versions),
                entries: beyond_one(versions.len()),
                ..of(about)
            },
            Leg::Store(sent) | Leg::Hint(sent, _) | Leg::Handoff(sent, _) => Carries {
                entries: beyond_one(sent.versions.len()),
                ..of(&sent.about)
            },
            Leg::Stored(about)
            | Leg::Fetch(about)
            | Leg::Hinted(about, _)
            | Leg::HandedOff(about, _)
            | Leg::Repaired(about) => of(about),
            Leg::Compare(_, sets) => Carries {
                entries: count(sets),
                ..Carries::default()
            },
            Leg::Differ(_, sets) => Carries {
                write: sets.iter().filter_map(|(_, set)| latest(set)).max(),
                entries: count(sets),
                ..Carries::default()
            },
            Leg::Ping(_) | Leg::Pong(_) => Carries::default(),
        }
    }
}

/// How many writes these are. A first value is none.
fn count(sets: &[(KeyId, Siblings)]) -> u16 {
    sets.iter()
        .flat_map(|(_, set)| set)
        .filter(|held| held.write.is_some())
        .count() as u16
}

fn latest(versions: &Siblings) -> Option<WriteId> {
    versions.iter().filter_map(|held| held.write).max()
}

/// How many versions a message carries, or 0 for a single one, which is the usual case.
fn beyond_one(count: usize) -> u16 {
    if count > 1 { count as u16 } else { 0 }
}
