//! A write that a replica should have had, and how to tell from trace records whether a disk or a message has it.
//!
//! A version *covers* another if it equals or supersedes it. A *tombstone* marks a deletion, and a *hint* is a write that a node
//! keeps for another replica.

use crate::primitives::ids::{KeyId, NodeId, Position, Version, WriteId};
use crate::trace::{Carries, Kind, MessageKind, Record};

/// A write that a replica should have had.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MissingWrite {
    pub write: WriteId,
    pub key: KeyId,
    pub version: Version,
}

impl MissingWrite {
    /// Whether the replica's disk holds the write, or one that supersedes it, after a record that concerns
    /// the replica. `None` if the record does not tell. Hints do not count.
    pub(crate) fn is_held_after(self, record: &Record) -> Option<bool> {
        match record.kind {
            Kind::Persisted { position, .. } if self.is_at(position) => Some(true),
            Kind::Discarded { position, .. } if self.is_at(position) => Some(false),
            Kind::Stored {
                key,
                version,
                newest: true,
                ..
            } if key == self.key => {
                if version.covers(&self.version) {
                    Some(true)
                } else if self.version.covers(&version) {
                    // An older version has become the replica's newest.
                    Some(false)
                } else {
                    // The two are concurrent, and both can stay.
                    None
                }
            }
            Kind::TombstoneGone { key, version, .. } if key == self.key => {
                version.covers(&self.version).then_some(false)
            }
            Kind::Crashed {
                disk_lost: true, ..
            }
            | Kind::Restored { .. } => Some(false),
            _ => None,
        }
    }

    /// Whether conflict resolution can prefer an older write to this one. It can if the last to arrive wins, and with hashed
    /// revisions, where an edit wins over a deletion.
    pub(super) fn can_lose_to_older(self) -> bool {
        self.version.wins_by_arrival() || self.version.revision_hash().is_some()
    }

    /// Whether the write is the log entry at this position.
    pub(super) fn is_at(self, position: Position) -> bool {
        self.version == Version::Log(position)
    }

    /// Whether a message carries the write; `None` if the record does not tell.
    pub(super) fn is_carried_by(self, message: MessageKind, carries: Carries) -> Option<bool> {
        // A record names only the last write of its message.
        let is_last = carries.write == Some(self.write);
        match self.version {
            Version::Log(position) => Some(match (message, carries.from, carries.upto) {
                (MessageKind::Append, from, Some(upto)) if carries.entries > 0 => {
                    let first_index = from.map_or(upto.index, |from| from.index);
                    // A later leader may reuse an index for another entry. So the entry must not be from a later epoch (term) than
                    // the batch's end, and if it is at the end, the epochs must match.
                    (first_index..=upto.index).contains(&position.index)
                        && position.epoch <= upto.epoch
                        && (position.index < upto.index || position == upto)
                }
                (MessageKind::Snapshot, _, Some(upto)) => position <= upto,
                _ => is_last,
            }),
            // If the message has several writes and this is not the last, the record does not tell.
            _ => (is_last || carries.entries <= 1).then_some(is_last),
        }
    }
}

/// The leader or coordinator that took a write from its client, if the version names it.
pub(crate) fn origin(version: Version) -> Option<NodeId> {
    match version {
        Version::Log(_) => None,
        Version::Stamp { coordinator, .. } => Some(coordinator),
        Version::Revision { node, .. } => Some(node),
        Version::Dotted { dot, .. } => Some(dot.node),
    }
}
