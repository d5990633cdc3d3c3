//! Reconstructs which writes a replica has by replaying the trace, so that its contents are known for past moments too.
//!
//! In a system with a log, the contents are that log. In other systems, they are the newest versions of each key.

use std::sync::Arc;

use replication::facts::get_or_grow;
use replication::primitives::ids::{Change, Held, KeyId, KeySet, NodeId, Value, Version, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::protocol::multi_leader::state::KeyState;
use replication::protocol::multi_leader::wire::{Incarnation, Payload, Update};
use replication::scenario::Conflicts;
use replication::trace::Kind;

use crate::moment::Moment;
use crate::writes::index::initial_value;

/// The writes that one replica has, after the records so far.
#[derive(Default)]
pub struct ReplicaContents {
    /// By partition.
    logs: Vec<LogWrites>,
    /// Without a log: the writes that nothing has replaced, in the order of their arrival.
    pub versions: Vec<(KeyId, Version, WriteId)>,
    /// By key.
    merged_keys: Vec<Option<MergedKey>>,
    /// A counter or a set merges many writes, so one of them stands for the result in `versions`. This has the merged value on this
    /// replica, at the index of that write's [`WriteId`].
    pub merged_values: Vec<Option<Value>>,
}

/// A counter or a set. The trace has only its changes, so they are merged again with the protocol's own rule.
struct MergedKey {
    /// The key's initial value, without the items that were removed.
    base: Value,
    changes: KeyState,
}

#[derive(Default)]
struct LogWrites {
    /// `None` for a no-op entry.
    entries: Vec<Option<WriteId>>,
    /// How many entries are on disk.
    persisted: usize,
    /// How many entries reads see.
    applied: usize,
}

impl ReplicaContents {
    /// Replays the next record of the trace. Returns whether it concerns the data of `replica`.
    pub fn replay(&mut self, moment: &Moment<'_>, replica: NodeId, kind: Kind) -> bool {
        match kind {
            Kind::Appended {
                node,
                partition,
                position,
                write,
            }
            | Kind::Persisted {
                node,
                partition,
                position,
                write,
            } if node == replica => {
                let log = get_or_grow(&mut self.logs, partition.0.into());
                // Log indexes start at 1, so the index of an entry is the length of the log up to it.
                let length = position.index as usize;
                match kind {
                    // A new entry replaces any entries from its index on.
                    Kind::Appended { .. } => log.truncate(length.saturating_sub(1)),
                    _ => log.persisted = length,
                }
                *get_or_grow(&mut log.entries, length.saturating_sub(1)) = write;
            }
            Kind::Applied {
                node,
                partition,
                position,
            } if node == replica => {
                get_or_grow(&mut self.logs, partition.0.into()).applied = position.index as usize;
            }
            Kind::Discarded {
                node,
                partition,
                position,
                ..
            } if node == replica => {
                let length = (position.index as usize).saturating_sub(1);
                get_or_grow(&mut self.logs, partition.0.into()).truncate(length);
            }
            Kind::Stored {
                node,
                key,
                version,
                write,
                newest,
            } if node == replica && !moment.has_logs() => {
                let merged_write = self.merge(moment, write, version);
                if newest || merged_write.is_some() {
                    // With version vectors, an old version stays as a sibling unless the new one supersedes ("covers") it.
                    let is_sibling =
                        |old: &Version| moment.has_version_vectors() && !version.covers(old);
                    (self.versions).retain(|(old_key, old, _)| *old_key != key || is_sibling(old));
                    (self.versions).push((key, version, merged_write.unwrap_or(write)));
                }
            }
            Kind::TombstoneGone { node, write, .. } if node == replica => {
                self.versions.retain(|(.., stored)| *stored != write);
            }
            Kind::Restored { node, .. }
            | Kind::Crashed {
                node,
                disk_lost: true,
            } if node == replica => {
                *self = ReplicaContents::default();
            }
            // A crash loses the entries that were not on disk.
            Kind::Crashed { node, .. } if node == replica => {
                self.logs
                    .iter_mut()
                    .for_each(|log| log.truncate(log.persisted));
            }
            _ => return false,
        }
        true
    }

    /// Merges a write into its counter or set. Returns the write that represents the result, which is the same on all replicas
    /// that have the same writes. `None` if the write is not of a kind that merges.
    fn merge(&mut self, moment: &Moment<'_>, write: WriteId, version: Version) -> Option<WriteId> {
        if !moment.is_mergeable(write) {
            return None;
        }
        let info = moment.index.writes.get(write)?;
        let Version::Dotted { dot, seen } = version else {
            return None;
        };
        let merged_key = get_or_grow(&mut self.merged_keys, info.key.0.into());
        let MergedKey { base, changes } = merged_key.get_or_insert_with(|| MergedKey {
            base: initial_value(moment.run.scenario(), info.key),
            changes: KeyState::default(),
        });
        let payload = match info.change {
            Change::Add(by) => Payload::Add(by),
            Change::Insert(item) => Payload::Insert(item),
            Change::Remove(item) => {
                *base = info.change.applied_to(*base);
                Payload::Remove(item)
            }
            Change::Set(_) | Change::Call(_) => return None,
        };
        let update = Update {
            // The update's position in its stream makes no difference to a merge.
            stream: Incarnation {
                origin: dot.node,
                started_us: Incarnation::FIRST,
            },
            number: 0,
            key: info.key,
            op: info.op,
            dot,
            seen,
            version,
            payload,
            write,
        };
        changes.apply(&Arc::new(update), Conflicts::Merge);
        let Held { value, write, .. } = changes.first();
        *get_or_grow(&mut self.merged_values, write?.0 as usize) = Some(match value {
            Value::Number(sum) => Change::Add(sum).applied_to(*base),
            _ => Value::Set(base.items().union(value.items())),
        });
        write
    }

    /// The writes that make up the newest value of a key, whether persisted or applied, in order.
    pub fn writes(&self, moment: &Moment<'_>, key: KeyId) -> Vec<WriteId> {
        self.writes_within(moment, key, |log| log.applied.max(log.persisted))
    }

    /// The writes whose values a read of a key returns, in order.
    pub(crate) fn visible_writes(&self, moment: &Moment<'_>, key: KeyId) -> Vec<WriteId> {
        self.writes_within(moment, key, |log| log.applied)
    }

    /// Makes all persisted entries visible to reads.
    pub(crate) fn apply_persisted(&mut self) {
        for log in &mut self.logs {
            log.applied = log.persisted;
        }
    }

    /// The writes that make up a key's value. With a log, that is the key's last write among the first `prefix_length` entries.
    fn writes_within(
        &self,
        moment: &Moment<'_>,
        key: KeyId,
        prefix_length: fn(&LogWrites) -> usize,
    ) -> Vec<WriteId> {
        let partition = moment.structure.partition_of(key);
        let Some(log) = self.logs.get(usize::from(partition.0)) else {
            let siblings = (self.versions.iter()).filter(|(stored_key, ..)| *stored_key == key);
            let mut writes: Vec<WriteId> = siblings.map(|(.., write)| *write).collect();
            sort_by_key(&mut writes, |write| (write.0.into(), 0));
            return writes;
        };
        let length = prefix_length(log).min(log.entries.len());
        let mut writes = log.entries[..length].iter().flatten();
        let last = writes.rfind(|write| moment.index.writes.key_of(**write) == Some(key));
        last.copied().into_iter().collect()
    }

    /// The newest write to any of `keys`. Without a log, only the key that has changed last counts.
    pub fn newest_write(&self, moment: &Moment<'_>, keys: KeySet) -> Option<WriteId> {
        let last_stored = self.versions.iter().rfind(|(key, ..)| keys.contains(*key));
        (keys.iter())
            .filter(|key| last_stored.is_none_or(|(last_key, ..)| last_key == key))
            .flat_map(|key| self.writes(moment, key))
            .max()
    }

    /// Whether reads see all persisted entries.
    pub fn is_fully_applied(&self) -> bool {
        self.logs.iter().all(|log| log.applied >= log.persisted)
    }
}

impl LogWrites {
    fn truncate(&mut self, length: usize) {
        self.entries.truncate(length);
        (self.persisted, self.applied) = (self.persisted.min(length), self.applied.min(length));
    }
}

impl Moment<'_> {
    /// Whether replicas merge a write into their value, as for a counter or a set, instead of overwriting the value.
    pub fn is_mergeable(&self, write: WriteId) -> bool {
        let info = self.index.writes.get(write);
        let is_delta = info.is_some_and(|info| !matches!(info.change, Change::Set(_)));
        is_delta && self.is_multi_leader() && self.structure.conflicts == Conflicts::Merge
    }
}
