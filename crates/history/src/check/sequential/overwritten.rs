//! An operation that saw a value although it knew of a newer one: the usual fault in a long history.
//!
//! One pass finds it, and a proof with few operations. The general searches would find a long circle instead, and have no
//! steps left to make it shorter.

use std::collections::{BTreeMap, VecDeque};

use super::forced::{Following, Source, WORDS_MAX};
use crate::check::graph::Graph;
use crate::check::lists::Lists;
use crate::{Action, Operation, Steps, ValueId};

/// An operation that saw a value which nobody wrote. If that is the initial one, the result also has an earlier write of its
/// session to the key. Unlike [`overwritten`], this costs the same however many sessions there are.
pub(crate) fn never_written(
    operations: &[Operation],
    initial: &[ValueId],
) -> Option<Vec<Operation>> {
    let written = operations
        .iter()
        .filter_map(|one| Some((one.key, one.wrote()?)));
    let mut written: Vec<_> = written.collect();
    written.sort_unstable();
    let mut own_writes = BTreeMap::new();
    operations.iter().find_map(|one| {
        if matches!(one.action, Action::Write(_)) && one.ends.is_some() {
            own_writes.insert((one.session, one.key), one);
        }
        let seen = one
            .saw()
            .filter(|seen| written.binary_search(&(one.key, *seen)).is_err())?;
        if seen == initial[one.key.0 as usize] {
            Some(vec![**own_writes.get(&(one.session, one.key))?, *one])
        } else {
            Some(vec![*one])
        }
    })
}

/// Operations that no causal order explains: one saw a write, although another write to the key had happened after that one
/// and before the operation. It only looks at operations that have no choice in what they saw.
pub(crate) fn overwritten(operations: &[Operation], initial: &[ValueId]) -> Option<Vec<Operation>> {
    let mut following = Following::of(Graph::of(operations));
    if following.graph.size() > WORDS_MAX || following.saw(initial).is_some() {
        return None;
    }
    let seen = following.pairs();
    let Following { graph, sources, .. } = following;
    let pasts = graph.pasts(&seen, &mut Steps::new(u64::MAX))?;
    let nodes = sources.iter().enumerate().find_map(|(reader, source)| {
        let Some(Source::Of(old)) = *source else {
            return None;
        };
        let writes = graph.last_writes(&pasts, reader, graph.nodes[reader].key.0);
        let newer = writes.filter(|new| *new != old && graph.is_before(&pasts, old, *new));
        // Within one session, no other operation has to show the order.
        let session = |node: usize| graph.nodes[node].session;
        let new = newer.min_by_key(|new| [old, reader].map(|it| session(it) != session(*new)))?;
        Some([old, new, reader])
    })?;
    drop(pasts);
    let ways = nodes
        .windows(2)
        .flat_map(|two| way(&graph, &seen, two[0], two[1]));
    Some(ways.map(|node| graph.nodes[node]).collect())
}

/// The nodes that show that `from` happened before `to`: these two, and as few writes with their readers as possible.
fn way(graph: &Graph, seen: &[(usize, usize)], from: usize, to: usize) -> Vec<usize> {
    let writers = Lists::of(
        graph.nodes.len(),
        seen.iter().map(|(write, reader)| (*reader, *write)),
    );
    // By node: the next one on the way, and whether that one read it.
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
    let (mut way, mut node) = (vec![from, to], from);
    while let Some((later, is_read)) = next[node].filter(|_| node != to) {
        if is_read {
            way.extend([node, later]);
        }
        node = later;
    }
    way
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
