//! Selects the trace records that each monitor receives, and groups those that a monitor must receive in one call.
//!
//! A *monitor* checks one consistency guarantee. *Siblings* are concurrent values of a key.

use crate::trace::{Kind, MessageKind, Record};

/// A set of categories of records, as bits. Each monitor names the categories that it needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RecordFilter(u8);

impl RecordFilter {
    /// Records that no monitor needs.
    pub const NOTHING: RecordFilter = RecordFilter(0);
    /// What clients do and see.
    pub const CLIENTS: RecordFilter = RecordFilter(1);
    /// What disks hold, and what happens to disks and their replicas.
    pub(crate) const DISKS: RecordFilter = RecordFilter(2);
    /// Acknowledgements of writes.
    pub const ACKS: RecordFilter = RecordFilter(4);
    /// What replicas show to reads.
    pub(crate) const SERVED: RecordFilter = RecordFilter(8);
    /// Conflicts between writes whose writers did not know of each other.
    pub const CONFLICTS: RecordFilter = RecordFilter(16);
    /// The cluster becoming quiescent, and everything that can keep replicas from converging while it lasts.
    pub(crate) const REST: RecordFilter = RecordFilter(32);
    /// The messages that may bring writes to a disk or acknowledge them, and the delivery or loss of any message.
    pub(crate) const MESSAGES: RecordFilter = RecordFilter(64);

    pub const fn union(self, other: RecordFilter) -> RecordFilter {
        RecordFilter(self.0 | other.0)
    }

    pub(super) const fn intersects(self, other: RecordFilter) -> bool {
        self.0 & other.0 != 0
    }

    /// The category of a record.
    pub(super) fn for_kind(kind: &Kind) -> RecordFilter {
        use MessageKind as M;
        match kind {
            Kind::Invoked { .. }
            | Kind::Saw { .. }
            | Kind::Ended { .. }
            | Kind::Recognised { .. } => RecordFilter::CLIENTS,
            Kind::Appended { .. }
            | Kind::Persisted { .. }
            | Kind::Discarded { .. }
            | Kind::Stored { .. }
            | Kind::HintKept { .. }
            | Kind::HintGone { .. }
            | Kind::TombstoneGone { .. }
            | Kind::Promoted { .. }
            | Kind::Crashed { .. }
            | Kind::Restored { .. }
            | Kind::Restarted { .. } => RecordFilter::DISKS,
            Kind::Acknowledged { .. } => RecordFilter::ACKS,
            Kind::Served { .. } => RecordFilter::SERVED,
            Kind::Conflict { .. } => RecordFilter::CONFLICTS,
            Kind::Rested { .. }
            | Kind::Cut { .. }
            | Kind::Healed { .. }
            | Kind::Paused { .. }
            | Kind::Resumed { .. }
            | Kind::Stopped { .. }
            | Kind::Evaluated { .. }
            | Kind::Changed { .. } => RecordFilter::REST,
            // Messages from and to clients, heartbeats and reads bring no write to a disk.
            Kind::Sent {
                message:
                    M::Write
                    | M::Read
                    | M::Done
                    | M::Answer
                    | M::NotLeader
                    | M::TooStale
                    | M::PositionLost
                    | M::Refused
                    | M::Ask
                    | M::Told
                    | M::Heartbeat
                    | M::Fetch
                    | M::Fetched,
                ..
            } => RecordFilter::NOTHING,
            Kind::Sent { .. } | Kind::Delivered | Kind::Undelivered | Kind::Dropped => {
                RecordFilter::MESSAGES
            }
            _ => RecordFilter::NOTHING,
        }
    }
}

/// The length of the group at the start of `records`. A group is a single record, all siblings that a read returned for a
/// key, or the replacement of a disk and its new content.
pub(crate) fn group_len(records: &[Record]) -> usize {
    match records {
        [] => 0,
        [first, rest @ ..] => {
            1 + rest
                .iter()
                .take_while(|other| is_in_group(first, other))
                .count()
        }
    }
}

/// Whether `other` is in the group that begins with `first`, given that all records between them are.
pub(crate) fn is_in_group(first: &Record, other: &Record) -> bool {
    match (first.kind, other.kind) {
        (
            Kind::Saw { op, key, .. },
            Kind::Saw {
                op: other_op,
                key: other_key,
                ..
            },
        ) => (op, key) == (other_op, other_key),
        (
            Kind::Restored { node, .. },
            Kind::Persisted {
                node: other_node, ..
            }
            | Kind::Stored {
                node: other_node, ..
            }
            | Kind::HintKept {
                node: other_node, ..
            }
            | Kind::TombstoneGone {
                node: other_node, ..
            },
        ) => node == other_node && first.at == other.at,
        _ => false,
    }
}
