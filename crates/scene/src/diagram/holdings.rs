//! What each copy holds over time, as its records say.

use replication::facts::grown;
use replication::primitives::ids::{Change, KeyId, KeySet, NodeId, Value, Version, WriteId};
use replication::scenario::Conflicts;
use replication::trace::Kind;

use super::axis::Window;
use crate::query::moment::Moment;

/// What a copy holds from a moment on.
pub(super) struct Holding {
    pub node: NodeId,
    pub from_us: u64,
    /// The write that reads show. With several keys, it is the one that came last.
    pub shown: Option<WriteId>,
    /// The same for its disk, which may be ahead.
    pub stored: Option<WriteId>,
    /// The values that are new on its disk. Empty if it only begins to show them.
    pub words: String,
}

/// The writes that a copy has.
#[derive(Default)]
struct CopyWrites {
    /// By partition.
    logs: Vec<LogWrites>,
    /// Without a log: the writes that nothing has replaced, in the order of their arrival.
    versions: Vec<(KeyId, Version, WriteId)>,
}

/// The writes in a log, and how many of them are on the disk and are shown.
#[derive(Default)]
struct LogWrites {
    entries: Vec<Option<WriteId>>,
    persisted: usize,
    applied: usize,
}

/// What a copy holds of these keys at the beginning of a window, and each change within it.
pub(super) fn holdings(
    now: &Moment<'_>,
    node: NodeId,
    keys: KeySet,
    window: Window,
) -> Vec<Holding> {
    let records = now.run.records();
    let first = records.partition_point(|it| it.at.0 < window.from_us);
    let end = records.partition_point(|it| it.at.0 <= window.to_us);
    let mut copy = CopyWrites::default();
    for record in &records[..first] {
        copy.take(now, node, record.kind);
    }
    let first_values = now.run.scenario().first_options().first_values;
    let mut all: Vec<Holding> = Vec::new();
    let mut values: Vec<(KeyId, Vec<WriteId>)> = Vec::new();
    let mut note = |copy: &CopyWrites, from_us| {
        let before = std::mem::take(&mut values);
        values = keys
            .iter()
            .map(|key| (key, copy.writes(now, key, true)))
            .collect();
        let changed = values.iter().filter(|it| !before.contains(it));
        let said = changed.filter_map(|(key, writes)| {
            let first = first_values
                .get(usize::from(key.0))
                .copied()
                .unwrap_or_default();
            let each: Vec<String> = writes.iter().map(|it| now.made_by(*it)).collect();
            let value = match each.is_empty() {
                true if first == Value::Absent && before.is_empty() => return None,
                true => now.shown(*key, first),
                false => each.join(" | "),
            };
            Some(now.with_key(*key, &value, keys))
        });
        let words = said.collect::<Vec<String>>().join(", ");
        let [shown, stored] = [false, true].map(|is_disk| copy.last(now, keys, is_disk));
        if all
            .last()
            .is_none_or(|it| (it.shown, it.stored) != (shown, stored))
            || !words.is_empty()
        {
            all.push(Holding {
                node,
                from_us,
                shown,
                stored,
                words,
            });
        }
    };
    note(&copy, window.from_us);
    for at_once in records[first..end].chunk_by(|one, next| one.at == next.at) {
        let changes = at_once.iter().filter(|it| copy.take(now, node, it.kind));
        if changes.count() > 0 {
            note(&copy, at_once[0].at.0);
        }
    }
    all
}

impl CopyWrites {
    /// Takes in a record, and says whether it is about this copy's data.
    fn take(&mut self, now: &Moment<'_>, own: NodeId, kind: Kind) -> bool {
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
            } if node == own && !now.has_logs() => {
                if newest || now.merges(write) {
                    let stays =
                        |other: &Version| now.has_version_vectors() && !version.covers(other);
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

    /// The writes whose values a key has: on the disk, or else for reads.
    fn writes(&self, now: &Moment<'_>, key: KeyId, is_disk: bool) -> Vec<WriteId> {
        let log = self
            .logs
            .get(usize::from(now.structure.partition_of(key).0));
        let Some(log) = log else {
            let its = self.versions.iter().filter(|(of, ..)| *of == key);
            return its.map(|(.., write)| *write).collect();
        };
        let length = log.applied.max(if is_disk { log.persisted } else { 0 });
        let mut entries = log.entries[..length.min(log.entries.len())]
            .iter()
            .flatten();
        let last = entries.rfind(|write| now.index.write(**write).is_some_and(|it| it.key == key));
        last.copied().into_iter().collect()
    }

    /// The write to any of these keys that came last.
    fn last(&self, now: &Moment<'_>, keys: KeySet, is_disk: bool) -> Option<WriteId> {
        let version = self.versions.iter().rfind(|(key, ..)| keys.contains(*key));
        let of_logs = || {
            keys.iter()
                .flat_map(|key| self.writes(now, key, is_disk))
                .max()
        };
        version.map(|(.., write)| *write).or_else(of_logs)
    }
}

impl LogWrites {
    fn keep(&mut self, length: usize) {
        self.entries.truncate(length);
        (self.persisted, self.applied) = (self.persisted.min(length), self.applied.min(length));
    }
}

impl Moment<'_> {
    /// The value that a write gives a copy. If that depends on the copy, what the write asks for.
    pub(super) fn made_by(&self, write: WriteId) -> String {
        let facts = self.index.write(write);
        let facts = facts.filter(|it| !self.merges(write) && !matches!(it.change, Change::Call(_)));
        let made = facts.and_then(|facts| Some(self.shown(facts.key, facts.value?)));
        made.unwrap_or_else(|| self.requested(write))
    }

    /// Whether each copy merges a write into what it has.
    fn merges(&self, write: WriteId) -> bool {
        let is_change = self
            .index
            .write(write)
            .is_some_and(|it| !matches!(it.change, Change::Set(_)));
        is_change && self.has_many_leaders() && self.structure.conflicts == Conflicts::Merge
    }

    /// A value. It has its key's name if a diagram is about several `keys`.
    pub(super) fn with_key(&self, key: KeyId, value: &str, keys: KeySet) -> String {
        match keys.iter().count() {
            0 | 1 => value.to_owned(),
            _ => self.named(key, value),
        }
    }

    /// "x = 1", or "cart + milk".
    pub(super) fn named(&self, key: KeyId, value: &str) -> String {
        let is_change = value.starts_with('+') || value.starts_with("− ");
        let sign = if is_change { "" } else { "= " };
        format!("{} {sign}{value}", self.names.key(key))
    }
}
