//! What each copy holds over time, as its records say.

use narration::Wording;
use replication::facts::grown;
use replication::primitives::ids::{Change, KeyId, KeySet, NodeId, Value, Version, WriteId};
use replication::trace::Kind;
use run_index::{CopyWrites, Moment};

use super::axis::Window;
use crate::appearance::Appearance;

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

/// What a copy holds of some `keys` at the beginning of a window, and each change within it. `all_keys` are those of the
/// diagram.
pub(super) fn holdings(
    moment: &Moment<'_>,
    node: NodeId,
    (keys, all_keys): (KeySet, KeySet),
    window: Window,
    made: &MadeValues,
) -> Vec<Holding> {
    let records = moment.run.records();
    let first = records.partition_point(|it| it.at.0 < window.from_us);
    let end = records.partition_point(|it| it.at.0 <= window.to_us);
    let mut copy = CopyWrites::default();
    for record in &records[..first] {
        copy.take(moment, node, record.kind);
    }
    let first_values = &moment.run.scenario().settings.options.first_values;
    let mut values = Vec::new();
    let mut holding = |copy: &CopyWrites, from_us| {
        let before = std::mem::take(&mut values);
        let with_value = |write: WriteId| {
            (
                write,
                copy.computed.get(write.0 as usize).copied().flatten(),
            )
        };
        values.extend(keys.iter().map(|key| {
            (
                key,
                Vec::from_iter(copy.writes(moment, key).into_iter().map(with_value)),
            )
        }));
        let changed = values.iter().filter(|it| !before.contains(it));
        let said = changed.filter_map(|(key, writes)| {
            let first = first_values
                .get(usize::from(key.0))
                .copied()
                .unwrap_or_default();
            let each = Vec::from_iter(writes.iter().map(|(write, computed)| match computed {
                Some(value) => moment.value_label(*key, *value),
                None => made.words(moment, *write),
            }));
            let value = match each.is_empty() {
                true if first == Value::Absent && before.is_empty() => return None,
                true => moment.value_label(*key, first),
                false => each.join(" | "),
            };
            Some(moment.with_key_if_several(*key, &value, all_keys))
        });
        let words = said.collect::<Vec<String>>().join(", ");
        Holding {
            node,
            from_us,
            write: copy.last(moment, keys),
            hidden_by: None,
            words,
        }
    };
    let mut all = vec![holding(&copy, window.from_us)];
    for at_once in records[first..end].chunk_by(|one, next| one.at == next.at) {
        let changes = at_once.iter().filter(|it| copy.take(moment, node, it.kind));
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
                && let (writes, Some(last)) = (copy.writes(moment, key), all.last_mut())
                && !writes.is_empty()
                && held.write.is_none_or(|it| !writes.contains(&it))
            {
                last.hidden_by = Some(moment.hue_class(held.write));
            }
        }
    }
    all
}

impl MadeValues {
    /// The values of the writes up to a moment. Each is computed by the leader that stores its write first.
    pub fn until(moment: &Moment<'_>, to_us: u64) -> MadeValues {
        let mut made = MadeValues(Vec::new());
        if !moment.is_multi_leader() {
            return made;
        }
        let first_values = &moment.run.scenario().settings.options.first_values;
        let mut copies: Vec<CopyWrites> = Vec::new();
        for record in moment
            .run
            .records()
            .iter()
            .take_while(|it| it.at.0 <= to_us)
        {
            let (Kind::Stored { node, .. }
            | Kind::Crashed { node, .. }
            | Kind::Restored { node, .. }) = record.kind
            else {
                continue;
            };
            let copy = grown(&mut copies, node.0.into());
            if let Kind::Stored {
                key,
                write,
                version,
                ..
            } = record.kind
                && let (None, Some(facts)) = (made.value(write), moment.index.writes.get(write))
            {
                let before = made
                    .edited_value(copy, key, version)
                    .or(first_values.get(usize::from(key.0)).copied());
                *grown(&mut made.0, write.0 as usize) =
                    Some(facts.change.applied_to(before.unwrap_or_default()));
            }
            copy.take(moment, node, record.kind);
        }
        made
    }

    fn value(&self, write: WriteId) -> Option<Value> {
        self.0.get(write.0 as usize).copied().flatten()
    }

    /// What a leader applies a change to: its first sibling, joined with those that the new version replaces.
    fn edited_value(&self, leader: &CopyWrites, key: KeyId, new: Version) -> Option<Value> {
        let siblings = leader.versions.iter().filter(|(of, ..)| *of == key);
        let first = siblings
            .clone()
            .min_by_key(|(_, version, _)| match version {
                Version::Dotted { dot, .. } => (dot.node.0, dot.counter),
                _ => (0, 0),
            });
        let replaced = siblings.filter(|(_, version, _)| new.covers(version));
        let values = replaced
            .chain(first)
            .filter_map(|(.., write)| self.value(*write));
        values.reduce(|one, other| match (one, other) {
            (Value::Set(one), Value::Set(other)) => Value::Set(one.union(other)),
            _ => one.max(other),
        })
    }

    /// The value that a write gives a copy. If that depends on the copy, what the write asks for.
    pub fn words(&self, moment: &Moment<'_>, write: WriteId) -> String {
        let facts = moment.index.writes.get(write);
        let facts =
            facts.filter(|it| !moment.merges(write) && !matches!(it.change, Change::Call(_)));
        let computed = self.value(write);
        let made =
            facts.and_then(|facts| Some(moment.value_label(facts.key, facts.value.or(computed)?)));
        made.unwrap_or_else(|| moment.request_label(write))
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
                let (window, made) = (
                    Window::new(0, moment.now_us),
                    MadeValues::until(&moment, moment.now_us),
                );
                for node in moment.replicas() {
                    let lane = holdings(&moment, node.id, (keys, keys), window, &made)
                        .pop()
                        .unwrap();
                    let mut held = Vec::from_iter(moment.stored_values(node, key));
                    held.sort_by_key(|held| held.write);
                    let values =
                        Vec::from_iter(held.iter().map(|held| moment.value_label(key, held.value)));
                    assert_eq!(
                        (lane.words, lane.write),
                        (values.join(" | "), held[held.len() - 1].write),
                        "{text}"
                    );
                }
            }
        }
    }
}
