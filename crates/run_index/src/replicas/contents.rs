//! The writes that a copy has, followed record by record. So it is known for past moments, too.

use std::sync::Arc;

use replication::facts::grown;
use replication::primitives::ids::{Change, Held, KeyId, KeySet, NodeId, Value, Version, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::protocol::multi_leader::state::KeyState;
use replication::protocol::multi_leader::wire::{Incarnation, Payload, Update};
use replication::scenario::Conflicts;
use replication::trace::Kind;

use crate::moment::Moment;

/// The writes that a copy has.
#[derive(Default)]
pub struct CopyWrites {
    /// By partition.
    logs: Vec<LogWrites>,
    /// Without a log: the writes that nothing has replaced, in the order of their arrival.
    pub versions: Vec<(KeyId, Version, WriteId)>,
    /// By key.
    merged: Vec<Option<MergedKey>>,
    /// By write: the merged value that it stands for on this copy.
    pub computed: Vec<Option<Value>>,
}

/// A counter or a set. The trace has only its changes, so the protocol's own rule merges them again.
struct MergedKey {
    /// Its first value, without the items that were removed.
    base: Value,
    changes: KeyState,
}

/// The writes in a log, and how many of them are on the disk and are shown.
#[derive(Default)]
struct LogWrites {
    entries: Vec<Option<WriteId>>,
    persisted: usize,
    applied: usize,
}

impl CopyWrites {
    /// Takes in a record, and says whether it is about this copy's data.
    pub fn take(&mut self, moment: &Moment<'_>, own: NodeId, kind: Kind) -> bool {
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
            } if node == own => {
                let log = grown(&mut self.logs, partition.0.into());
                let length = position.index as usize;
                match kind {
                    Kind::Appended { .. } => log.keep(length.saturating_sub(1)),
                    _ => log.persisted = length,
                }
                *grown(&mut log.entries, length.saturating_sub(1)) = write;
            }
            Kind::Applied {
                node,
                partition,
                position,
            } if node == own => {
                grown(&mut self.logs, partition.0.into()).applied = position.index as usize;
            }
            Kind::Discarded {
                node,
                partition,
                position,
                ..
            } if node == own => {
                let length = (position.index as usize).saturating_sub(1);
                grown(&mut self.logs, partition.0.into()).keep(length);
            }
            Kind::Stored {
                node,
                key,
                version,
                write,
                newest,
            } if node == own && !moment.has_logs() => {
                let merged = self.merge(moment, write, version);
                let write = merged.unwrap_or(write);
                if newest || merged.is_some() {
                    let stays =
                        |other: &Version| moment.has_version_vectors() && !version.covers(other);
                    self.versions
                        .retain(|(of, other, _)| *of != key || stays(other));
                    self.versions.push((key, version, write));
                }
            }
            Kind::TombstoneGone { node, write, .. } if node == own => {
                self.versions.retain(|(.., it)| *it != write);
            }
            Kind::Restored { node, .. }
            | Kind::Crashed {
                node,
                disk_lost: true,
            } if node == own => {
                *self = CopyWrites::default();
            }
            Kind::Crashed { node, .. } if node == own => {
                self.logs.iter_mut().for_each(|log| log.keep(log.persisted));
            }
            _ => return false,
        }
        true
    }

    /// If copies merge this write, does so. Returns the write that stands for the result on every copy that has the same writes.
    fn merge(&mut self, moment: &Moment<'_>, write: WriteId, version: Version) -> Option<WriteId> {
        let facts = moment
            .index
            .writes
            .get(write)
            .filter(|_| moment.merges(write))?;
        let Version::Dotted { dot, seen } = version else {
            return None;
        };
        let key = usize::from(facts.key.0);
        let MergedKey { base, changes } = grown(&mut self.merged, key).get_or_insert_with(|| {
            let first_values = &moment.run.scenario().settings.options.first_values;
            MergedKey {
                base: first_values.get(key).copied().unwrap_or_default(),
                changes: KeyState::default(),
            }
        });
        let payload = match facts.change {
            Change::Add(by) => Payload::Add(by),
            Change::Insert(item) => Payload::Insert(item),
            Change::Remove(item) => {
                *base = facts.change.applied_to(*base);
                Payload::Remove(item)
            }
            Change::Set(_) | Change::Call(_) => return None,
        };
        let update = Update {
            // Its place in a stream makes no difference to a merge.
            stream: Incarnation {
                origin: dot.node,
                life: Incarnation::FIRST,
            },
            number: 0,
            key: facts.key,
            op: facts.op,
            dot,
            seen,
            version,
            payload,
            write,
        };
        changes.take(&Arc::new(update), Conflicts::Merge);
        let Held { value, write, .. } = changes.first();
        *grown(&mut self.computed, write?.0 as usize) = Some(match value {
            Value::Number(sum) => Change::Add(sum).applied_to(*base),
            _ => Value::Set(base.items().union(value.items())),
        });
        write
    }

    /// The writes whose values a key has, on the disk or for reads, in order.
    pub fn writes(&self, moment: &Moment<'_>, key: KeyId) -> Vec<WriteId> {
        self.writes_within(moment, key, |log| log.applied.max(log.persisted))
    }

    /// The writes whose values a read of a key returns, in order.
    pub fn shown(&self, moment: &Moment<'_>, key: KeyId) -> Vec<WriteId> {
        self.writes_within(moment, key, |log| log.applied)
    }

    /// From now on, reads show all that is on the disk.
    pub fn show_disk(&mut self) {
        for log in &mut self.logs {
            log.applied = log.persisted;
        }
    }

    /// The writes of a key, if a log counts only up to `length`.
    fn writes_within(
        &self,
        moment: &Moment<'_>,
        key: KeyId,
        length: fn(&LogWrites) -> usize,
    ) -> Vec<WriteId> {
        let Some(log) = self
            .logs
            .get(usize::from(moment.structure.partition_of(key).0))
        else {
            let its = self.versions.iter().filter(|(of, ..)| *of == key);
            let mut writes: Vec<WriteId> = its.map(|(.., write)| *write).collect();
            sort_by_key(&mut writes, |write| (write.0.into(), 0));
            return writes;
        };
        let length = length(log).min(log.entries.len());
        let mut entries = log.entries[..length].iter().flatten();
        let last = entries.rfind(|write| {
            moment
                .index
                .writes
                .get(**write)
                .is_some_and(|it| it.key == key)
        });
        last.copied().into_iter().collect()
    }

    /// The newest write to the one of these keys that has changed last.
    pub fn last(&self, moment: &Moment<'_>, keys: KeySet) -> Option<WriteId> {
        let last = self.versions.iter().rfind(|(key, ..)| keys.contains(*key));
        let keys = keys
            .iter()
            .filter(|key| last.is_none_or(|(it, ..)| it == key));
        keys.flat_map(|key| self.writes(moment, key)).max()
    }

    /// Whether reads show all that is on the disk.
    pub fn shows_all(&self) -> bool {
        self.logs.iter().all(|log| log.applied >= log.persisted)
    }
}

impl LogWrites {
    fn keep(&mut self, length: usize) {
        self.entries.truncate(length);
        (self.persisted, self.applied) = (self.persisted.min(length), self.applied.min(length));
    }
}

impl Moment<'_> {
    /// Whether each copy merges a write into what it has.
    pub fn merges(&self, write: WriteId) -> bool {
        let is_change = self
            .index
            .writes
            .get(write)
            .is_some_and(|it| !matches!(it.change, Change::Set(_)));
        is_change && self.is_multi_leader() && self.structure.conflicts == Conflicts::Merge
    }
}
