//! A multi-leader replica's persistent state: every update, in the order of arrival, and the resulting state of each key.
//!
//! Nothing is ever trimmed. So a leader that has lost its disk gets everything back, even its own updates.
//!
//! An *incarnation* is one life of a replica, from a start to a crash. The updates that a leader creates in one incarnation are a
//! numbered *stream*. After a restart, a replica asks its peers what they have, in a *resync* request.

use std::sync::Arc;

use crate::primitives::ids::{NodeId, OpId};
use crate::primitives::rng::Topic;
use crate::primitives::time::LocalTime;
use crate::protocol::Disk;
use crate::protocol::multi_leader::state::{KeyState, UpdateEffect};
use crate::protocol::multi_leader::wire::{Batch, Counts, Incarnation, Update};
use crate::protocol::single_leader::{LogChange, Logs};
use crate::scenario::{Conflicts, Structure};
use crate::trace::Kind;

/// A replica's disk. A running replica has a copy in memory.
#[derive(Clone, Debug, PartialEq)]
pub struct Store {
    pub(super) conflicts: Conflicts,
    /// The replica's latest incarnation number.
    pub(super) incarnation: i64,
    /// All updates, in the order of arrival. So an update always comes after those that its writer had seen.
    pub(super) log: Vec<Arc<Update>>,
    /// The number of updates, by stream.
    pub(super) counts: Counts,
    /// The resulting state, by key.
    pub(super) keys: Vec<KeyState>,
    /// Only if conflicting writes are refused (certification): one totally ordered log of all writes. `log` is unused then.
    pub(super) order: Option<Logs>,
}

/// A change to a disk.
#[derive(Clone, Debug, PartialEq)]
pub enum DiskChange {
    /// A change to the totally ordered log, `Store::order`.
    Log(LogChange),
    /// A new incarnation begins.
    Incarnation(i64),
    /// Updates are appended.
    Updates {
        /// Each is the next one of its stream.
        updates: Batch,
        /// The answer to send once they are on disk.
        reply: PendingReply,
    },
}

/// The answer to send once updates are on disk.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum PendingReply {
    /// An acknowledgement to a client.
    ToClient(OpId),
    /// An acknowledgement to the replica that sent the updates.
    ToPeer {
        /// The receiver.
        to: NodeId,
        /// The topic of the message that brought the updates.
        topic: Topic,
        /// The nonce of the resync request in that message, if any.
        nonce: Option<i64>,
    },
}

impl Store {
    /// Appends the next update of a stream, and applies it to its key.
    pub(super) fn append(&mut self, update: &Arc<Update>) -> UpdateEffect {
        self.counts.raise(update.stream, update.number);
        self.log.push(Arc::clone(update));
        self.keys[usize::from(update.key.0)].apply(update, self.conflicts)
    }

    /// What a read would return for each key. Siblings follow each other.
    #[cfg(test)]
    pub(super) fn visible_values(&self) -> Vec<Vec<crate::primitives::ids::Held>> {
        self.keys.iter().map(|key| key.held().to_vec()).collect()
    }
}

impl Disk for Store {
    type Change = DiskChange;

    fn empty(structure: &Structure) -> Self {
        Store {
            conflicts: structure.conflicts,
            incarnation: Incarnation::FIRST,
            log: Vec::new(),
            counts: Counts::default(),
            keys: vec![KeyState::default(); usize::from(structure.keys)],
            order: structure.has_one_log().then(|| Logs::empty(structure)),
        }
    }

    fn apply(&mut self, change: &DiskChange) {
        match change {
            DiskChange::Log(change) => {
                if let Some(order) = &mut self.order {
                    order.apply(change);
                }
            }
            DiskChange::Incarnation(incarnation) => self.incarnation = *incarnation,
            DiskChange::Updates { updates, .. } => updates.iter().for_each(|update| {
                self.append(update);
            }),
        }
    }

    fn restored(&self, until: Option<LocalTime>) -> Self {
        Store {
            order: self.order.as_ref().map(|order| order.restored(until)),
            ..self.clone()
        }
    }

    /// The disk after a crash that loses its write cache. `flushed` is the disk at its last flush.
    fn without_cache(&self, flushed: &Self) -> Self {
        let orders = self.order.as_ref().zip(flushed.order.as_ref());
        Store {
            order: orders.map(|(order, flushed)| order.without_cache(flushed)),
            ..flushed.clone()
        }
    }

    /// Trace records for the writes that make up the current values.
    fn contents(&self, node: NodeId) -> Vec<Kind> {
        if let Some(order) = &self.order {
            return order.contents(node);
        }
        // `contributing_writes` is `None` for a merged value, to which all writes contribute.
        let is_current = |update: &&Arc<Update>| {
            let contributing_writes = self.keys[usize::from(update.key.0)].contributing_writes();
            contributing_writes
                .is_none_or(|writes| writes.iter().any(|write| Arc::ptr_eq(write, update)))
        };
        let stored = |update: &Arc<Update>| Kind::Stored {
            node,
            key: update.key,
            version: update.version,
            write: update.write,
            newest: true,
        };
        self.log.iter().filter(is_current).map(stored).collect()
    }

    fn bytes(&self) -> usize {
        let keys: usize = self.keys.iter().map(KeyState::bytes).sum();
        // All replicas that have an update share its memory, so this estimate counts only a quarter of it.
        self.log.len() * (size_of::<Arc<Update>>() + size_of::<Update>() / 4)
            + self.counts.bytes()
            + keys
            + self.order.as_ref().map_or(0, Logs::bytes)
    }
}
