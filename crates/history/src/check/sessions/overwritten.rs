//! A session that reads a value which it has itself overwritten. That breaks read your writes in any order of the versions.

use std::collections::BTreeMap;

use crate::proof::evidence::lines;
use crate::{History, Operation, ValueId};

/// The lines of such a read, of the session's last write, and of all writes of the value that was read.
pub(super) fn proof(history: &History) -> Option<Vec<u32>> {
    history
        .by_key()
        .iter()
        .enumerate()
        .find_map(|(key, operations)| {
            let order = history.version_order[key].as_deref().unwrap_or_default();
            of_key(operations, history.initial[key], order)
        })
}

/// The writes of one value.
#[derive(Default)]
struct Writes {
    places: Vec<usize>,
    /// Whether a version with this value may come from elsewhere than the acknowledged writes of one session.
    has_other_source: bool,
    /// When the last of them ended.
    ended: Option<u32>,
    /// How often the given order has the value.
    ordered: usize,
}

fn of_key(operations: &[Operation], initial: ValueId, order: &[ValueId]) -> Option<Vec<u32>> {
    let mut by_value: BTreeMap<ValueId, Writes> = BTreeMap::new();
    for (place, write) in operations.iter().enumerate() {
        let Some(value) = write.wrote() else { continue };
        let writes = by_value.entry(value).or_default();
        writes.places.push(place);
        writes.ended = writes.ended.max(write.ends);
        writes.has_other_source |= value == initial
            || write.ends.is_none()
            || operations[writes.places[0]].session != write.session;
    }
    for value in order {
        by_value
            .entry(*value)
            .and_modify(|writes| writes.ordered += 1);
    }
    // By session: its last acknowledged write.
    let mut last_writes: BTreeMap<u32, usize> = BTreeMap::new();
    for (place, operation) in operations.iter().enumerate() {
        if let Some(writes) = operation.saw().and_then(|value| by_value.get(&value))
            && let Some(last) = last_writes.get(&operation.session.0).copied()
            && !writes.has_other_source
            && writes.ordered <= writes.places.len()
            && operations[writes.places[0]].session == operation.session
            && writes.places.last() < Some(&last)
            && writes.ended <= Some(operations[last].begins)
            && operations[last].ends <= Some(operation.begins)
        {
            let places = writes.places.iter().copied().chain([last, place]);
            return Some(lines(&Vec::from_iter(
                places.map(|place| operations[place]),
            )));
        }
        if operation.wrote().is_some() && operation.ends.is_some() {
            last_writes.insert(operation.session.0, place);
        }
    }
    None
}
