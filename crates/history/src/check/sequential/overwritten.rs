//! Finds a stale read: an operation that saw a value although it knew of a newer one. This is the usual fault in a long history.
//!
//! One pass finds it, and a proof with few operations. The general searches would find a long cycle instead, and have no
//! steps left to make it shorter.
//! A *proof* is a set of operations that no order explains. A *node* is an operation's index in the graph of "happened before".

use std::collections::{BTreeMap, VecDeque};

use super::forced::{Inference, Source, WORDS_MAX};
use crate::check::graph::Graph;
use crate::check::lists::Lists;
use crate::{Action, Operation, Steps, ValueId};

/// Finds an operation that saw a value which nobody wrote. The initial value counts only if the session had written the key
/// before, and then the result has that write too. Unlike [`overwritten`], this costs the same however many sessions there are.
pub(crate) fn never_written(
    operations: &[Operation],
    initial: &[ValueId],
) -> Option<Vec<Operation>> {
    let written = operations
        .iter()
        .filter_map(|op| Some((op.key, op.wrote()?)));
    let mut written: Vec<_> = written.collect();
    written.sort_unstable();
    let mut own_writes = BTreeMap::new();
    operations.iter().find_map(|op| {
        if matches!(op.action, Action::Write(_)) && op.ends.is_some() {
            own_writes.insert((op.session, op.key), op);
        }
        let seen = op
            .saw()
            .filter(|seen| written.binary_search(&(op.key, *seen)).is_err())?;
        if seen == initial[op.key.0 as usize] {
            let own_write = *own_writes.get(&(op.session, op.key))?;
            Some(vec![*own_write, *op])
        } else {
            Some(vec![*op])
        }
    })
}

/// Finds a `reader` that saw a write `old`, although a write `new` to the key happened after `old` and before the reader. Returns
/// the three with the operations that link them. Only considers readers that can have seen just one write.
pub(crate) fn overwritten(operations: &[Operation], initial: &[ValueId]) -> Option<Vec<Operation>> {
    let mut inference = Inference::new(Graph::new(operations));
    // Gives up if the vector clocks (`pasts`) would be too large, or if `resolve_sources` finds a read that no write explains.
    if inference.graph.size() > WORDS_MAX || inference.resolve_sources(initial).is_some() {
        return None;
    }
    let reads_from = inference.pairs();
    let Inference { graph, sources, .. } = inference;
    let pasts = graph.pasts(&reads_from, &mut Steps::new(u64::MAX))?;
    let nodes = sources.iter().enumerate().find_map(|(reader, source)| {
        let Some(Source::Of(old)) = *source else {
            return None;
        };
        let writes = graph.last_writes(&pasts, reader, graph.nodes[reader].key.0);
        // Most writes are older. That shows in the vector clock of `old`, without fetching one for each of them.
        let writes = writes.filter(|write| !graph.is_before(&pasts, *write, old));
        let newer = writes.filter(|new| *new != old && graph.is_before(&pasts, old, *new));
        // Prefers a write from the session of `old` or of the reader (`false` sorts first): that needs no operations as links.
        let session = |node: usize| graph.nodes[node].session;
        let new =
            newer.min_by_key(|new| [old, reader].map(|node| session(node) != session(*new)))?;
        Some([old, new, reader])
    })?;
    drop(pasts);
    let paths = nodes
        .array_windows()
        .flat_map(|&[from, to]| causal_path(&graph, &reads_from, from, to));
    Some(paths.map(|node| graph.nodes[node]).collect())
}

/// The nodes that show that `from` happened before `to`: these two, and as few writes with their readers as possible.
fn causal_path(graph: &Graph, reads_from: &[(usize, usize)], from: usize, to: usize) -> Vec<usize> {
    let writers = Lists::new(
        graph.nodes.len(),
        reads_from.iter().map(|(write, reader)| (*reader, *write)),
    );
    // A breadth-first search backwards from `to`. By node: the next node on the path to `to`, and whether the step to it is
    // from a write to its reader (`true`) or within a session (`false`).
    let mut next = vec![None; graph.nodes.len()];
    let mut queue = VecDeque::from([(to, (to, false))]);
    while let Some((node, step)) = queue.pop_front()
        && next[from].is_none()
    {
        if next[node].is_none() {
            next[node] = Some(step);
            // Steps within a session cost nothing, so they come first.
            if let Some(before) = graph.before(node) {
                queue.push_front((before, (node, false)));
            }
            queue.extend(writers.get(node).iter().map(|write| (*write, (node, true))));
        }
    }
    let (mut path, mut node) = (vec![from, to], from);
    while node != to
        && let Some((later, is_read)) = next[node]
    {
        if is_read {
            path.extend([node, later]);
        }
        node = later;
    }
    path
}

#[cfg(test)]
mod tests {
    use test_support::{exceeds, try_all};

    use super::*;
    use crate::tests::definitions::{Sort, is_causal, random_history};

    #[test]
    fn what_it_finds_is_not_causal_by_the_definition() {
        let mut found = [0; 2];
        try_all(30_000, |case, random| {
            let history = random_history(random, Sort::of(case, (1, 6)));
            for (pass, found) in [overwritten, never_written].iter().zip(&mut found) {
                if pass(&history.operations, &history.initial).is_some() {
                    *found += 1;
                    assert!(!is_causal(&history), "{history:?}");
                }
            }
        });
        assert!(found.iter().all(|found| exceeds(*found, 20)), "{found:?}");
    }
}
