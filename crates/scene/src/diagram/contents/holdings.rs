//! What each replica stores over time, replayed from the trace. A space-time diagram colours and labels the replica's lane with it.
//!
//! A replica may store a write before it *applies* it, and reads see only what is applied. *Siblings* are concurrent values of
//! one key that a replica keeps side by side.

use narration::Wording;
use replication::facts::get_or_grow;
use replication::primitives::ids::{Change, KeyId, KeySet, NodeId, Value, Version, WriteId};
use replication::trace::Kind;
use run_index::{Moment, ReplicaContents};

use crate::appearance::Appearance;
use crate::diagram::axis::Window;

/// What a replica stores from a time until its next holding.
pub(in crate::diagram) struct Holding {
    pub node: NodeId,
    pub from_us: u64,
    /// The stored write. With several keys, it is the one that came last.
    pub write: Option<WriteId>,
    /// The CSS class of an older write's colour, if a read gets that one because the stored write is not visible yet.
    pub older_colour: Option<&'static str>,
    /// The values that have changed. Empty if the stored values only become visible to reads.
    pub text: String,
}

/// What a replica stores for one key.
#[derive(PartialEq)]
struct KeyContents {
    key: KeyId,
    /// One write or several siblings, each with the merged value that it stands for on this replica, if it has one.
    writes: Vec<(WriteId, Option<Value>)>,
}

/// The value that each write results in, by write ID. With many leaders, this has to be computed,
/// because the trace has only the change that a write makes.
pub(super) struct WrittenValues(Vec<Option<Value>>);

/// Returns what a replica stores for `keys` at the start of a window, and after each change within it. Values name their keys if
/// there are several `diagram_keys`.
pub(super) fn holdings(
    moment: &Moment<'_>,
    node: NodeId,
    keys: KeySet,
    diagram_keys: KeySet,
    window: Window,
    written: &WrittenValues,
) -> Vec<Holding> {
    let records = moment.run.records();
    let start = records.partition_point(|record| record.at.0 < window.from_us);
    let end = records.partition_point(|record| record.at.0 <= window.to_us);
    let mut replica = ReplicaContents::default();
    for record in &records[..start] {
        replica.replay(moment, node, record.kind);
    }
    let mut previous: Vec<KeyContents> = Vec::new();
    // Returns the holding from a time on. Its text has only the values that differ from those of the previous call.
    let mut next_holding = |replica: &ReplicaContents, from_us| {
        let current = Vec::from_iter(
            keys.iter()
                .map(|key| KeyContents::new(moment, replica, key)),
        );
        let changed = (current.iter()).filter(|contents| !previous.contains(contents));
        let texts = Vec::from_iter(changed.filter_map(|contents| {
            let is_lane_start = previous.is_empty();
            let value = contents.text(moment, written, is_lane_start)?;
            Some(moment.with_key_if_several(contents.key, &value, diagram_keys))
        }));
        previous = current;
        Holding {
            node,
            from_us,
            write: replica.newest_write(moment, keys),
            older_colour: None,
            text: texts.join(", "),
        }
    };
    let mut holdings = vec![next_holding(&replica, window.from_us)];
    for simultaneous in records[start..end].chunk_by(|a, b| a.at == b.at) {
        let mut is_touched = false;
        for record in simultaneous {
            is_touched |= replica.replay(moment, node, record.kind);
        }
        if is_touched {
            let next = next_holding(&replica, simultaneous[0].at.0);
            let was_hidden = (holdings.last()).is_some_and(|last| last.older_colour.is_some());
            let becomes_visible = was_hidden && replica.is_fully_applied();
            let has_new_value = !next.text.is_empty();
            if becomes_visible || has_new_value {
                holdings.push(next);
            }
        }
        // If this replica serves a read with a value (`held`) of none of its stored writes, those are not visible yet.
        for record in simultaneous {
            if let Kind::Served {
                node: server,
                key,
                held,
                ..
            } = record.kind
                && server == node
                && keys.contains(key)
                && let stored = replica.writes(moment, key)
                && !stored.is_empty()
                && held.write.is_none_or(|write| !stored.contains(&write))
                && let Some(last) = holdings.last_mut()
            {
                last.older_colour = Some(moment.hue_class(held.write));
            }
        }
    }
    holdings
}

impl KeyContents {
    fn new(moment: &Moment<'_>, replica: &ReplicaContents, key: KeyId) -> Self {
        let merged = |write: WriteId| {
            replica
                .merged_values
                .get(write.0 as usize)
                .copied()
                .flatten()
        };
        let writes = replica.writes(moment, key).into_iter();
        let writes = writes.map(|write| (write, merged(write))).collect();
        KeyContents { key, writes }
    }

    /// Returns the values, separated by "|". A key that is absent gets no text at the start of a lane.
    fn text(
        &self,
        moment: &Moment<'_>,
        written: &WrittenValues,
        is_lane_start: bool,
    ) -> Option<String> {
        if self.writes.is_empty() {
            let initial = initial_value(moment, self.key);
            let is_omitted = initial == Value::Absent && is_lane_start;
            return (!is_omitted).then(|| moment.value_label(self.key, initial));
        }
        let labels = self.writes.iter().map(|(write, merged)| match merged {
            Some(value) => moment.value_label(self.key, *value),
            None => written.label(moment, *write),
        });
        Some(Vec::from_iter(labels).join(" | "))
    }
}

fn initial_value(moment: &Moment<'_>, key: KeyId) -> Value {
    let values = &moment.run.scenario().settings.options.first_values;
    values.get(usize::from(key.0)).copied().unwrap_or_default()
}

impl WrittenValues {
    /// Computes the values of the writes up to a time, each on the leader that stores it first. Empty unless there are many leaders.
    pub fn until(moment: &Moment<'_>, to_us: u64) -> WrittenValues {
        let mut values = WrittenValues(Vec::new());
        if !moment.is_multi_leader() {
            return values;
        }
        let mut replicas: Vec<ReplicaContents> = Vec::new();
        for record in (moment.run.records().iter()).take_while(|record| record.at.0 <= to_us) {
            let (Kind::Stored { node, .. }
            | Kind::Crashed { node, .. }
            | Kind::Restored { node, .. }) = record.kind
            else {
                continue;
            };
            let replica = get_or_grow(&mut replicas, node.0.into());
            if let Kind::Stored {
                key,
                write: id,
                version,
                ..
            } = record.kind
                && values.get(id).is_none()
                && let Some(write) = moment.index.writes.get(id)
            {
                let base = (values.base_value(replica, key, version))
                    .unwrap_or(initial_value(moment, key));
                *get_or_grow(&mut values.0, id.0 as usize) = Some(write.change.applied_to(base));
            }
            replica.replay(moment, node, record.kind);
        }
        values
    }

    fn get(&self, write: WriteId) -> Option<Value> {
        self.0.get(write.0 as usize).copied().flatten()
    }

    /// Returns what a leader applies a change to: its first sibling, merged with those that the new version replaces.
    fn base_value(&self, leader: &ReplicaContents, key: KeyId, new: Version) -> Option<Value> {
        let siblings = (leader.versions.iter()).filter(|(stored_key, ..)| *stored_key == key);
        let first = (siblings.clone()).min_by_key(|(_, version, _)| match version {
            Version::Dotted { dot, .. } => (dot.node.0, dot.counter),
            _ => (0, 0),
        });
        let replaced = siblings.filter(|(_, version, _)| new.covers(version));
        let values = (replaced.chain(first)).filter_map(|(.., write)| self.get(*write));
        values.reduce(|a, b| match (a, b) {
            (Value::Set(a), Value::Set(b)) => Value::Set(a.union(b)),
            _ => a.max(b),
        })
    }

    /// Returns the label of the value that a write results in. If that depends on the replica, it is what the write asks for.
    pub fn label(&self, moment: &Moment<'_>, id: WriteId) -> String {
        if let Some(write) = moment.index.writes.get(id)
            && !moment.is_mergeable(id)
            && !matches!(write.change, Change::Call(_))
            && let Some(value) = write.value.or(self.get(id))
        {
            moment.value_label(write.key, value)
        } else {
            moment.request_label(id)
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::primitives::time::SimTime;
    use replication::run;

    use super::*;
    use crate::index::SceneIndex;

    #[test]
    fn a_lane_has_the_values_that_the_engine_s_copy_has() {
        let counter =
            "start x = 1000; Ann adds -800 to x at A reaching nobody; Bob adds -500 to x at B";
        let set = "start x = {tea, jam}; Ann adds tea to x at A reaching nobody; Bob removes tea from x at B; \
            Bob removes jam from x at B; Ann reads x from A; Ann adds egg to x at A";
        for (rule, events) in ["merge", "siblings", "lww"]
            .into_iter()
            .flat_map(|rule| [(rule, counter), (rule, set)])
        {
            let text = format!("leaders A, B  {rule}; {events}").replace("; ", "\n");
            let figure = text_form::read(&text).unwrap();
            let (mut run, mut index) = (run::open(Arc::new(figure.scenario), 1), SceneIndex::new());
            for at in figure
                .line_ends
                .iter()
                .map(|(_, at)| *at)
                .chain([SimTime(u64::MAX)])
            {
                run.seek(at);
                index.update(run.as_ref());
                let (moment, key, mut keys) = (
                    Moment::new(run.as_ref(), &index),
                    KeyId(0),
                    KeySet::default(),
                );
                keys.insert(key);
                let (window, written) = (
                    Window::new(0, moment.now_us),
                    WrittenValues::until(&moment, moment.now_us),
                );
                for node in moment.replicas() {
                    let lane = holdings(&moment, node.id, keys, keys, window, &written)
                        .pop()
                        .unwrap();
                    let mut held = Vec::from_iter(moment.stored_values(node, key));
                    held.sort_by_key(|held| held.write);
                    let values =
                        Vec::from_iter(held.iter().map(|held| moment.value_label(key, held.value)));
                    assert_eq!(
                        (lane.text, lane.write),
                        (values.join(" | "), held[held.len() - 1].write),
                        "{text}"
                    );
                }
            }
        }
    }
}
