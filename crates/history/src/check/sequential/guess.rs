//! Builds a sequentially consistent order without a search, if all written values differ. Takes O(n log n), however many
//! sessions there are.
//!
//! A write and the reads that saw it are a cluster. The clusters of a key are put in the order that the sessions demand,
//! and otherwise in that of their times. With one key, this finds an order if there is one. With several, it is a guess.
//! A cluster's number is the index of its write. The cluster of the initial value of key `k` has the number `operations.len() + k`.
//! An operation that never returned has no `ends`.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::check::lists::Lists;
use crate::{Action, KeyId, Operation, ValueId};

/// Returns the operations' lines in an order that explains them; `None` is inconclusive.
pub(crate) fn guessed_order(operations: &[Operation], initial: &[ValueId]) -> Option<Vec<u32>> {
    let count = operations.len();
    let cluster_of = clusters(operations, initial)?;
    // For each cluster, the earliest return and the latest invocation of its operations.
    let mut zones = vec![(u32::MAX, 0); count + initial.len()];
    for (operation, cluster) in operations.iter().zip(&cluster_of) {
        let (first_end, last_begin) = &mut zones[*cluster];
        *first_end = operation.ends.unwrap_or(u32::MAX).min(*first_end);
        *last_begin = operation.begins.max(*last_begin);
    }
    // Edges between clusters: a session touches the clusters of a key in their order.
    let cluster_edges = group_edges(operations, |op| (op.session.0, op.key.0)).into_iter();
    let cluster_edges = cluster_edges.map(|(from, to)| (cluster_of[from], cluster_of[to]));
    let cluster_edges: Vec<_> = cluster_edges.filter(|(from, to)| from != to).collect();
    let time = |cluster: usize| {
        let (first_end, last_begin) = zones[cluster];
        first_end.min(last_begin)
    };
    // For each cluster, the write that replaces its value.
    let mut next = vec![None; zones.len()];
    // For each key, its last cluster so far: at first that of its initial value.
    let mut last: Vec<usize> = (count..zones.len()).collect();
    for write in topological_order(zones.len(), &cluster_edges, &time)? {
        // The order also has the numbers of reads and of initial values, which replace nothing.
        let is_write = cluster_of.get(write) == Some(&write);
        if is_write {
            let key = operations[write].key.0 as usize;
            next[last[key]] = Some(write);
            last[key] = write;
        }
    }
    // Edges between operations: session order, each write before its reads, and each cluster before the next write.
    const ANY_KEY: u32 = 0;
    let mut edges = group_edges(operations, |op| (op.session.0, ANY_KEY));
    for (index, cluster) in cluster_of.into_iter().enumerate() {
        let is_read_of_a_write = cluster != index && cluster < count;
        if is_read_of_a_write {
            edges.push((cluster, index));
        }
        edges.extend(next[cluster].map(|next| (index, next)));
    }
    let order = topological_order(count, &edges, &|index| operations[index].begins)?;
    Some(order.iter().map(|index| operations[*index].line).collect())
}

/// Whether each read can have seen only one write. With a single key, [`guessed_order`] then finds an order if there is one.
pub(crate) fn has_unique_values(operations: &[Operation], initial: &[ValueId]) -> bool {
    clusters(operations, initial).is_some()
}

/// For each operation, the index of the write of its cluster. The initial values have the indices after all operations. `None`
/// if a value was written twice or never, or if there are swaps.
fn clusters(operations: &[Operation], initial: &[ValueId]) -> Option<Vec<usize>> {
    let written = operations.iter().zip(0..);
    let written = written.filter_map(|(op, index)| Some(((op.key, op.wrote()?), index)));
    let first = (0..).map(KeyId).zip(initial.iter().copied());
    let mut writers: Vec<_> = written.chain(first.zip(operations.len()..)).collect();
    writers.sort_unstable();
    if writers.array_windows().any(|[(a, _), (b, _)]| a == b) {
        return None;
    }
    let cluster = |op: &Operation| {
        let (Action::Write(value) | Action::Read(value)) = op.action else {
            return None;
        };
        let found = writers.binary_search_by_key(&(op.key, value), |(cell, _)| *cell);
        let (_, cluster) = writers[found.ok()?];
        Some(cluster)
    };
    operations.iter().map(cluster).collect()
}

/// An edge to each operation from the last one of its group that returned.
fn group_edges(
    operations: &[Operation],
    group: fn(&Operation) -> (u32, u32),
) -> Vec<(usize, usize)> {
    let mut indices: Vec<_> = operations.iter().map(group).zip(0_usize..).collect();
    indices.sort_unstable();
    let mut edges = Vec::new();
    for members in indices.chunk_by(|a, b| a.0 == b.0) {
        let mut last = None;
        for (_, index) in members {
            edges.extend(last.map(|last| (last, *index)));
            if operations[*index].ends.is_some() {
                last = Some(*index);
            }
        }
    }
    edges
}

/// The nodes in an order that respects the edges, and otherwise the times. `None` if the edges form a cycle.
fn topological_order(
    count: usize,
    edges: &[(usize, usize)],
    time: &dyn Fn(usize) -> u32,
) -> Option<Vec<usize>> {
    let after = Lists::new(count, edges.iter().copied());
    let mut in_degree = vec![0_u32; count];
    edges.iter().for_each(|(_, to)| in_degree[*to] += 1);
    let entry = |node: usize| Reverse((time(node), node));
    let ready = (0..count).filter(|node| in_degree[*node] == 0);
    let mut ready: BinaryHeap<_> = ready.map(entry).collect();
    let mut order = Vec::new();
    while let Some(Reverse((_, node))) = ready.pop() {
        order.push(node);
        for next in after.get(node) {
            in_degree[*next] -= 1;
            if in_degree[*next] == 0 {
                ready.push(entry(*next));
            }
        }
    }
    (order.len() == count).then_some(order)
}

#[cfg(test)]
mod tests {
    use test_support::{exceeds, try_all};

    use super::*;
    use crate::tests::definitions::{Sort, is_sequential, random_history};

    #[test]
    fn where_it_is_enough_it_agrees_with_the_definition() {
        let mut found = [0; 2];
        try_all(30_000, |case, random| {
            let history = random_history(random, Sort::of(case, (1, 7)));
            if history.initial.len() == 1
                && has_unique_values(&history.operations, &history.initial)
            {
                let has_order = guessed_order(&history.operations, &history.initial).is_some();
                assert_eq!(has_order, is_sequential(&history), "{history:?}");
                found[usize::from(has_order)] += 1;
            }
        });
        assert!(found.iter().all(|found| exceeds(*found, 100)), "{found:?}");
    }
}
