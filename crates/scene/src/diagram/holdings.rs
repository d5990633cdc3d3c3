//! What each copy holds over time, as its records say.

use replication::facts::grown;
use replication::primitives::ids::{Change, KeyId, KeySet, NodeId, Value, Version, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::scenario::Conflicts;
use replication::trace::Kind;
use text::tr;

use super::axis::Window;
use crate::query::moment::Moment;
use crate::query::values::hue_class;

/// What a copy holds from a moment on.
pub(super) struct Holding {
    pub node: NodeId,
    pub from_us: u64,
    /// The write that it holds. With several keys, it is the one that came last.
    pub write: Option<WriteId>,
    /// The class of the colour of an older write, if a read gets that one because the copy does not show its newest yet.
    pub hidden_by: Option<&'static str>,
    /// The values that are new. Empty if the copy only begins to show them.
    pub words: String,
}

/// The value that each write gives a copy. With many leaders, the trace has only the change that it makes.
pub(super) struct MadeValues(Vec<Option<Value>>);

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

/// What a copy holds of some `keys` at the beginning of a window, and each change within it. `all_keys` are those of the
/// diagram.
pub(super) fn holdings(
    now: &Moment<'_>,
    node: NodeId,
    (keys, all_keys): (KeySet, KeySet),
    window: Window,
    made: &MadeValues,
) -> Vec<Holding> {
    let records = now.run.records();
    let first = records.partition_point(|it| it.at.0 < window.from_us);
    let end = records.partition_point(|it| it.at.0 <= window.to_us);
    let mut copy = CopyWrites::default();
    for record in &records[..first] {
        copy.take(now, node, record.kind);
    }
    let first_values = now.run.scenario().first_options().first_values;
    let mut values: Vec<(KeyId, Vec<WriteId>)> = Vec::new();
    let mut holding = |copy: &CopyWrites, from_us| {
        let before = std::mem::take(&mut values);
        values.extend(keys.iter().map(|key| (key, copy.writes(now, key))));
        let changed = values.iter().filter(|it| !before.contains(it));
        let said = changed.filter_map(|(key, writes)| {
            let first = first_values
                .get(usize::from(key.0))
                .copied()
                .unwrap_or_default();
            let each: Vec<String> = writes.iter().map(|it| made.words(now, *it)).collect();
            let value = match each.is_empty() {
                true if first == Value::Absent && before.is_empty() => return None,
                true => now.shown(*key, first),
                false => each.join(" | "),
            };
            Some(now.with_key(*key, &value, all_keys))
        });
        let words = said.collect::<Vec<String>>().join(", ");
        Holding {
            node,
            from_us,
            write: copy.last(now, keys),
            hidden_by: None,
            words,
        }
    };
    let mut all = vec![holding(&copy, window.from_us)];
    for at_once in records[first..end].chunk_by(|one, next| one.at == next.at) {
        let changes = at_once.iter().filter(|it| copy.take(now, node, it.kind));
        if changes.count() > 0 {
            let next = holding(&copy, at_once[0].at.0);
            let is_shown_now =
                all.last().is_some_and(|it| it.hidden_by.is_some()) && copy.shows_all();
            if is_shown_now || !next.words.is_empty() {
                all.push(next);
            }
        }
        for record in at_once {
            if let Kind::Served {
                node: at,
                key,
                held,
                ..
            } = record.kind
                && at == node
                && keys.contains(key)
                && let (writes, Some(last)) = (copy.writes(now, key), all.last_mut())
                && !writes.is_empty()
                && held
                    .write
                    .is_none_or(|it| !writes.contains(&it) && !now.merges(it))
            {
                last.hidden_by = Some(hue_class(held.write));
            }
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

    /// The writes whose values a key has, on the disk or for reads, in order.
    fn writes(&self, now: &Moment<'_>, key: KeyId) -> Vec<WriteId> {
        let Some(log) = self
            .logs
            .get(usize::from(now.structure.partition_of(key).0))
        else {
            let its = self.versions.iter().filter(|(of, ..)| *of == key);
            let mut writes: Vec<WriteId> = its.map(|(.., write)| *write).collect();
            sort_by_key(&mut writes, |write| (write.0.into(), 0));
            return writes;
        };
        let length = log.applied.max(log.persisted).min(log.entries.len());
        let mut entries = log.entries[..length].iter().flatten();
        let last = entries.rfind(|write| now.index.write(**write).is_some_and(|it| it.key == key));
        last.copied().into_iter().collect()
    }

    /// The newest write to the one of these keys that has changed last.
    fn last(&self, now: &Moment<'_>, keys: KeySet) -> Option<WriteId> {
        let last = self.versions.iter().rfind(|(key, ..)| keys.contains(*key));
        let keys = keys
            .iter()
            .filter(|key| last.is_none_or(|(it, ..)| it == key));
        keys.flat_map(|key| self.writes(now, key)).max()
    }

    /// Whether reads show all that is on the disk.
    fn shows_all(&self) -> bool {
        self.logs.iter().all(|log| log.applied >= log.persisted)
    }
}

impl LogWrites {
    fn keep(&mut self, length: usize) {
        self.entries.truncate(length);
        (self.persisted, self.applied) = (self.persisted.min(length), self.applied.min(length));
    }
}

impl MadeValues {
    /// The values of the writes up to a moment. Each is computed by the leader that stores its write first.
    pub fn until(now: &Moment<'_>, to_us: u64) -> MadeValues {
        let mut made: Vec<Option<Value>> = Vec::new();
        if !now.has_many_leaders() || now.has_version_vectors() {
            return MadeValues(made);
        }
        let first_values = now.run.scenario().first_options().first_values;
        let mut held: Vec<Vec<Option<Value>>> = Vec::new();
        for record in now.run.records().iter().take_while(|it| it.at.0 <= to_us) {
            if let Kind::Stored {
                node,
                key,
                write,
                newest,
                ..
            } = record.kind
                && let Some(facts) = now.index.write(write)
            {
                let held = grown(grown(&mut held, node.0.into()), key.0.into());
                let before = held.or(first_values.get(usize::from(key.0)).copied());
                let value = grown(&mut made, write.0 as usize);
                *value = value.or(Some(facts.change.applied_to(before.unwrap_or_default())));
                *held = if newest { *value } else { *held };
            }
        }
        MadeValues(made)
    }

    /// The value that a write gives a copy. If that depends on the copy, what the write asks for.
    pub fn words(&self, now: &Moment<'_>, write: WriteId) -> String {
        let facts = now.index.write(write);
        let facts = facts.filter(|it| !now.merges(write) && !matches!(it.change, Change::Call(_)));
        let computed = self.0.get(write.0 as usize).copied().flatten();
        let made = facts.and_then(|facts| Some(now.shown(facts.key, facts.value.or(computed)?)));
        made.unwrap_or_else(|| now.asked_by(write))
    }
}

impl Moment<'_> {
    /// What a write asks for. A blank follows the sign of a change, so that it can't be taken for a value: "− $60".
    pub(super) fn asked_by(&self, write: WriteId) -> String {
        let words = self.requested(write);
        match self.index.write(write).map(|facts| facts.change) {
            Some(Change::Add(_)) => words.replacen('+', "+ ", 1).replacen('−', "− ", 1),
            _ => words,
        }
    }

    /// Whether each copy merges a write into what it has.
    pub(super) fn merges(&self, write: WriteId) -> bool {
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
        let is_change = value.starts_with("+ ") || value.starts_with("− ");
        let key = self.names.key(key);
        match is_change {
            true => tr!(context: "a key and its value", "{key} {value}"),
            false => tr!("{key} = {value}"),
        }
    }
}
