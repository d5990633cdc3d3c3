//! Finds a session that reads a value which it has itself overwritten. That breaks read your writes in any order of the versions.
//!
//! A session has overwritten whatever it had written or read before its last write.
//! An operation's `begins` and `ends` are its times. It has no `ends` if it never returned. `order` is the key's order of
//! versions, if the file gives one.

use std::collections::BTreeMap;

use crate::proof::evidence::lines;
use crate::{History, Operation, ValueId};

/// Returns the line numbers that prove the violation: the stale read, the session's last write before it, and all writes of the
/// stale value. If the session knew that value from an earlier read, that read is included too.
pub(super) fn proof(history: &History) -> Option<Vec<u32>> {
    history
        .by_key()
        .iter()
        .enumerate()
        .find_map(|(key, operations)| {
            let order = history.version_order[key].as_deref().unwrap_or_default();
            proof_for_key(operations, history.initial[key], order)
        })
}

/// The writes of one value.
#[derive(Default)]
struct Writes {
    indices: Vec<usize>,
    /// Whether a version with this value may come from elsewhere than the acknowledged writes of one session.
    has_other_source: bool,
    /// When the last of them ended.
    ended: Option<u32>,
    /// How often the given order has the value.
    count_in_order: usize,
}

fn proof_for_key(
    operations: &[Operation],
    initial: ValueId,
    order: &[ValueId],
) -> Option<Vec<u32>> {
    let mut by_value: BTreeMap<ValueId, Writes> = BTreeMap::new();
    for (index, write) in operations.iter().enumerate() {
        let Some(value) = write.wrote() else { continue };
        let writes = by_value.entry(value).or_default();
        writes.indices.push(index);
        writes.ended = writes.ended.max(write.ends);
        writes.has_other_source |= value == initial
            || write.ends.is_none()
            || operations[writes.indices[0]].session != write.session;
    }
    for value in order {
        by_value
            .entry(*value)
            .and_modify(|writes| writes.count_in_order += 1);
    }
    // By session: its last acknowledged write.
    let mut last_writes: BTreeMap<u32, usize> = BTreeMap::new();
    // By session and value: the session's first read of the value.
    let mut first_reads: BTreeMap<(u32, ValueId), usize> = BTreeMap::new();
    for (index, operation) in operations.iter().enumerate() {
        let seen = operation.saw().map(|value| {
            let first_read = first_reads
                .entry((operation.session.0, value))
                .or_insert(index);
            (value, *first_read)
        });
        // A read after the session's last write has returned. The order must have no versions of the value from unknown writes.
        if let Some((value, first_read)) = seen
            && let Some(writes) = by_value.get(&value)
            && let Some(last) = last_writes.get(&operation.session.0).copied()
            && writes.count_in_order <= writes.indices.len()
            && operations[last].ends <= Some(operation.begins)
        {
            let precedes_last_write =
                |ends: Option<u32>| ends.is_some_and(|end| end <= operations[last].begins);
            // The session itself made all writes of the value, before its last write.
            let had_written = !writes.has_other_source
                && operations[writes.indices[0]].session == operation.session
                && writes.indices.last() < Some(&last)
                && precedes_last_write(writes.ended);
            // Or it had read the value before its last write. The value must have only one source, or else the two reads may
            // have seen different versions.
            let had_read = value != initial
                && matches!(writes.indices[..], [only] if only != last)
                && first_read < last
                && precedes_last_write(operations[first_read].ends);
            if had_written || had_read {
                let indices = writes
                    .indices
                    .iter()
                    .copied()
                    .chain((!had_written).then_some(first_read))
                    .chain([last, index]);
                return Some(lines(&Vec::from_iter(
                    indices.map(|index| operations[index]),
                )));
            }
        }
        if operation.wrote().is_some() && operation.ends.is_some() {
            last_writes.insert(operation.session.0, index);
        }
    }
    None
}
