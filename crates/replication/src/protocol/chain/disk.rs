//! The persistent state under chain replication: a replica's log, and the manager's configuration.

use std::sync::Arc;

use super::PARTITION;
use super::config::Config;
use crate::primitives::ids::{Held, KeyId, NodeId, OpId, Position, Value, Version, WriteId};
use crate::primitives::shared::SharedVec;
use crate::primitives::time::LocalTime;
use crate::protocol::Disk;
use crate::scenario::Structure;
use crate::trace::Kind;

/// A write, with the value that the head has computed for it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Entry {
    pub(super) position: Position,
    /// The head's clock when it accepted the write.
    pub(super) at: LocalTime,
    pub(super) op: OpId,
    pub(super) write: WriteId,
    pub(super) key: KeyId,
    pub(super) value: Value,
}

impl Entry {
    /// The value that the key has after this write, with its version.
    pub(super) fn held(&self) -> Held {
        Held {
            version: Some(Version::Log(self.position)),
            value: self.value,
            write: Some(self.write),
        }
    }

    /// The trace record that says that `node` has this entry on disk.
    pub(super) fn persisted(&self, node: NodeId) -> Kind {
        Kind::Persisted {
            node,
            partition: PARTITION,
            position: self.position,
            write: Some(self.write),
        }
    }
}

/// The entry at an index of a log, from 1.
pub(super) fn entry(log: &SharedVec<Entry>, index: u32) -> Option<Entry> {
    let offset = (index as usize).checked_sub(1)?;
    (offset < log.len()).then(|| log[offset])
}

/// The position of the entry at `index`, or the beginning if there is no such entry.
pub(super) fn position(log: &SharedVec<Entry>, index: u32) -> Position {
    entry(log, index).map_or_else(Position::default, |entry| entry.position)
}

/// The disk of a replica or of the manager.
#[derive(Clone, Debug, PartialEq)]
pub struct Store {
    pub(super) log: SharedVec<Entry>,
    /// The manager's last configuration. A replica stores none.
    pub(super) config: Option<Arc<Config>>,
    /// Whether the disk may have lost entries: it was replaced, restored or not flushed, and has got no entry since.
    pub(super) is_suspect: bool,
}

/// A change to a disk.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum StoreChange {
    /// Appends these entries.
    Append(Vec<Entry>),
    /// Truncates the log to this length.
    Truncate(u32),
    /// Stores the manager's new configuration.
    Config(Arc<Config>),
}

impl Disk for Store {
    type Change = StoreChange;

    fn empty(_: &Structure) -> Self {
        Store {
            log: SharedVec::default(),
            config: None,
            is_suspect: false,
        }
    }

    fn replacement(structure: &Structure) -> Self {
        // `restored` marks the disk as suspect.
        Store::empty(structure).restored(None)
    }

    fn apply(&mut self, change: &StoreChange) {
        match change {
            StoreChange::Append(entries) => {
                self.log.extend(entries);
                self.is_suspect = false;
            }
            StoreChange::Truncate(keep) => self.log.truncate(*keep as usize),
            StoreChange::Config(config) => self.config = Some(Arc::clone(config)),
        }
    }

    /// The disk as restored from a backup, without the entries that are newer than `until`.
    fn restored(&self, until: Option<LocalTime>) -> Self {
        let mut copy = self.clone();
        copy.is_suspect = true;
        if let Some(until) = until {
            let last = self.log.iter().rposition(|entry| entry.at <= until);
            copy.log.truncate(last.map_or(0, |last| last + 1));
        }
        copy
    }

    fn contents(&self, node: NodeId) -> Vec<Kind> {
        self.log.iter().map(|entry| entry.persisted(node)).collect()
    }

    fn bytes(&self) -> usize {
        self.log.bytes()
    }
}
