//! Finds a read that goes back in the store's own order of versions (`version_order`), although another order would explain it.
//!
//! The file may say in which order the store installed the writes to a key. Then a read must not return a version
//! that is older, by that order, than a write that its session knew about. A session knows what it wrote, what it
//! read, and everything that happened before those.
//! A *node* is an operation's index in the graph of "happened before". A write's *rank* is its position in the version order.
//! `Steps` is the remaining budget of work.

use crate::check::graph::Graph;
use crate::check::sequential::forced::{Inference, Source, WORDS_MAX};
use crate::proof::evidence;
use crate::{History, Operation, Steps, ValueId};

/// A few lines that prove that a read went back; `None` if none did, or if the steps are spent.
pub(crate) fn went_back(history: &History, steps: &mut Steps) -> Option<Vec<u32>> {
    if history.version_order.iter().all(Option::is_none) {
        return None;
    }
    let subset = find(history, &history.operations, steps)?;
    // Shrinks the operations to the fewest lines in which `find` still succeeds.
    Some(evidence::minimal_lines(
        &history.operations,
        &subset,
        &mut |subset| (!steps.is_spent()).then(|| find(history, subset, steps).is_some()),
    ))
}

/// A read that went back, with the operations that show it.
fn find(history: &History, operations: &[Operation], steps: &mut Steps) -> Option<Vec<Operation>> {
    let graph = Graph::new(operations);
    if graph.size() > WORDS_MAX {
        return None;
    }
    let mut inference = Inference::new(graph);
    // Finds the write that each read saw. This returns a read if nobody wrote its value, which is another kind of violation.
    if inference.resolve_sources(&history.initial).is_some() {
        return None;
    }
    let graph = &inference.graph;
    let ranks = ranks(history, graph);
    // For each write, the one of the highest rank among its session's writes to the key so far.
    let newest = graph.running(|a, b| if ranks[b] > ranks[a] { b } else { a });
    let pairs = inference.pairs();
    // The vector clocks, from the order of each session and the `pairs` of a write and its reader.
    let pasts = graph.pasts(&pairs, steps)?;
    for (reader, source) in inference.sources.iter().enumerate() {
        let (Some(Source::Of(seen)), Some(before)) = (*source, graph.before(reader)) else {
            continue;
        };
        let key = graph.nodes[reader].key;
        // What the session knew: its previous operation if that wrote the key, and the writes that happened before that operation.
        let previous_write =
            (graph.nodes[before].key == key && ranks[before].is_some()).then_some(before);
        let mut known = graph
            .last_writes(&pasts, before, key.0)
            .chain(previous_write);
        let newer = known.find_map(|write| {
            let newest = newest[write];
            (ranks[seen].is_some() && ranks[newest] > ranks[seen]).then_some(newest)
        });
        if let Some(newer) = newer {
            // The chain of operations by which the reader knew of the newer write.
            let path = inference.path(newer, reader, inference.edges.len(), steps);
            let path = path.into_iter().map(|(node, _)| node);
            let mut nodes: Vec<usize> = path.chain([seen]).collect();
            nodes.sort_unstable();
            nodes.dedup();
            return Some(nodes.into_iter().map(|node| graph.nodes[node]).collect());
        }
    }
    None
}

/// For each node, the position of its write in the version order. `None` if it has no position, or if another write may have that
/// position.
fn ranks(history: &History, graph: &Graph) -> Vec<Option<usize>> {
    let mut ranks = vec![None; graph.nodes.len()];
    for (key, order) in (0..).zip(&history.version_order) {
        let mut positions: Vec<(ValueId, usize)> =
            order.iter().flatten().copied().zip(0..).collect();
        positions.sort_unstable();
        for occurrences in positions.chunk_by(|a, b| a.0 == b.0) {
            let mut writers = graph.writers(key, occurrences[0].0);
            // A rank is certain only if the value is in the order once, has exactly one writer, and is not the initial value.
            if let ([(value, position)], Some(writer), None) =
                (occurrences, writers.next(), writers.next())
                && *value != history.initial[key as usize]
            {
                ranks[writer] = Some(*position);
            }
        }
    }
    ranks
}
