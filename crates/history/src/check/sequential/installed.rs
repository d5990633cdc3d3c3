//! Reads that the store's own order of writes contradicts, although another order would explain them.
//!
//! The file may say in which order the store installed the writes to a key. Then a read must not return a version
//! that is older, by that order, than a write that its session knew about. A session knows what it wrote, what it
//! read, and everything that happened before those.

use crate::check::graph::Graph;
use crate::check::sequential::forced::{Following, Source, WORDS_MAX};
use crate::proof::evidence;
use crate::{History, Operation, Steps, ValueId};

/// A few lines that prove that a read went back; `None` if none did, or if the steps are spent.
pub(crate) fn went_back(history: &History, steps: &mut Steps) -> Option<Vec<u32>> {
    if history.version_order.iter().all(Option::is_none) {
        return None;
    }
    let some = find(history, &history.operations, steps)?;
    Some(evidence::of_sessions(
        &history.operations,
        &some,
        &mut |some| (!steps.is_spent()).then(|| find(history, some, steps).is_some()),
    ))
}

/// A read that went back, with the operations that show it.
fn find(history: &History, operations: &[Operation], steps: &mut Steps) -> Option<Vec<Operation>> {
    let graph = Graph::of(operations);
    if graph.size() > WORDS_MAX {
        return None;
    }
    let mut following = Following::of(graph);
    if following.saw(&history.initial).is_some() {
        return None;
    }
    let graph = &following.graph;
    let ranks = ranks(history, graph);
    let newest = graph.running(|one, other| {
        if ranks[other] > ranks[one] {
            other
        } else {
            one
        }
    });
    let pairs = following.pairs();
    let pasts = graph.pasts(&pairs, steps)?;
    for (reader, source) in following.sources.iter().enumerate() {
        let (Some(Source::Of(seen)), Some(before)) = (*source, graph.before(reader)) else {
            continue;
        };
        let key = graph.nodes[reader].key;
        let own = (graph.nodes[before].key == key && ranks[before].is_some()).then_some(before);
        let mut known = graph.last_writes(&pasts, before, key.0).chain(own);
        let newer = known.find_map(|write| {
            let newest = newest[write];
            (ranks[seen].is_some() && ranks[newest] > ranks[seen]).then_some(newest)
        });
        if let Some(newer) = newer {
            let way = following.way(newer, reader, following.edges.len(), steps);
            let way = way.into_iter().map(|(node, _)| node);
            let mut nodes: Vec<usize> = way.chain([seen]).collect();
            nodes.sort_unstable();
            nodes.dedup();
            return Some(nodes.into_iter().map(|node| graph.nodes[node]).collect());
        }
    }
    None
}

/// By node, the place of its write in the version order. `None` if it has no place, or if another write may have that
/// place.
fn ranks(history: &History, graph: &Graph) -> Vec<Option<usize>> {
    let mut ranks = vec![None; graph.nodes.len()];
    for (key, order) in (0..).zip(&history.version_order) {
        let mut places: Vec<(ValueId, usize)> = order.iter().flatten().copied().zip(0..).collect();
        places.sort_unstable();
        for same in places.chunk_by(|one, other| one.0 == other.0) {
            let mut writers = graph.writers(key, same[0].0);
            if let ([(value, place)], Some(writer), None) = (same, writers.next(), writers.next())
                && *value != history.initial[key as usize]
            {
                ranks[writer] = Some(*place);
            }
        }
    }
    ranks
}
