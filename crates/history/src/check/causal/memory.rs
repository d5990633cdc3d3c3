//! Causal memory: each session has an order of its own for all writes and its operations. That order contains
//! "happened before", and explains what the session was told. Ahamad et al., "Causal memory" (1995).
//!
//! A session's order puts each write as late as it can: just before the first of its operations that needs the write. That
//! place is the write's *deadline*. If a read saw one write, the others to that key whose deadline has passed come before
//! that write, and so does their past. This moves only deadlines before the read. So one pass from the last read to the
//! first finds them all.

use crate::check::causal::Source;
use crate::check::graph::{Graph, Pasts};
use crate::{Operation, Steps};

/// A node near a contradiction, if some session has no such order. `edges` lead from each write to those that saw it.
pub(super) fn contradiction(
    graph: &Graph,
    sources: &[Option<Source>],
    pasts: &Pasts,
    edges: &[(usize, usize)],
    steps: &mut Steps,
) -> Option<usize> {
    // "Happened before" is order enough for most sessions. The others have chosen between concurrent writes.
    let mut choosers = Vec::new();
    for (node, source) in sources.iter().enumerate() {
        let Some(source) = source else { continue };
        let mut has_chosen = false;
        for write in graph.last_writes(pasts, graph.end_of_step(node), graph.nodes[node].key.0) {
            steps.take(1);
            match *source {
                Source::Initial => return Some(node),
                Source::Of(seen) if seen == write || graph.is_before(pasts, write, seen) => {}
                Source::Of(seen) if graph.is_before(pasts, seen, write) => return Some(node),
                Source::Of(_) => has_chosen = true,
            }
        }
        choosers.extend(has_chosen.then_some((graph.chain(node), node)));
    }
    // What a session does after its last choice moves no deadline.
    choosers.sort_unstable();
    let lasts = choosers.chunk_by(|one, next| one.0 == next.0);
    for (_, last) in lasts.filter_map(<[_]>::last) {
        if !steps.take(4 * graph.nodes.len() as u64) {
            return Some(*last);
        }
        let view = View {
            graph,
            sources,
            deadlines: vec![usize::MAX; graph.nodes.len()],
            chosen: Vec::new(),
            last_chosen: vec![None; graph.nodes.len()],
        };
        if let Some(node) = view.contradiction(graph.end_of_step(*last), pasts, edges, steps) {
            return Some(node);
        }
    }
    None
}

/// The order of one session.
struct View<'a> {
    graph: &'a Graph,
    sources: &'a [Option<Source>],
    /// By node, the first node of the session that it must not come after.
    deadlines: Vec<usize>,
    chosen: Vec<Chosen>,
    /// By write, the last entry of `chosen` that puts another write before it.
    last_chosen: Vec<Option<usize>>,
}

/// The session has put one write before another.
struct Chosen {
    first: usize,
    second: usize,
    /// The previous entry with the same `second`.
    previous: Option<usize>,
}

impl View<'_> {
    /// The same for the session up to this node.
    fn contradiction(
        mut self,
        last: usize,
        pasts: &Pasts,
        edges: &[(usize, usize)],
        steps: &mut Steps,
    ) -> Option<usize> {
        let graph = self.graph;
        let own = std::iter::successors(Some(last), |node| graph.before(*node));
        let own = own.take_while(|node| graph.chain(*node) == graph.chain(last));
        let own: Vec<usize> = own.collect();
        for node in own.iter().rev() {
            self.hasten(*node, graph.end_of_step(*node), steps);
        }
        for reader in own {
            let Some(source) = self.sources[reader] else {
                continue;
            };
            let now = graph.end_of_step(reader);
            let is_due = |write: usize| write != reader && self.deadlines[write] <= now;
            let Operation { key, .. } = graph.nodes[reader];
            let due: Vec<usize> = graph.last_writes_that(key.0, is_due).collect();
            if !steps.take(1 + 2 * due.len() as u64) {
                return Some(reader);
            }
            for write in due {
                match source {
                    Source::Initial => return Some(reader),
                    Source::Of(seen) if seen == write || graph.is_before(pasts, write, seen) => {}
                    Source::Of(seen) => self.choose(write, seen, steps),
                }
            }
        }
        let chosen = self.chosen.iter().map(|one| (one.first, one.second));
        let edges: Vec<(usize, usize)> = chosen.chain(edges.iter().copied()).collect();
        graph.on_circle(&edges)
    }

    fn choose(&mut self, first: usize, second: usize, steps: &mut Steps) {
        let previous = self.last_chosen[second].replace(self.chosen.len());
        self.chosen.push(Chosen {
            first,
            second,
            previous,
        });
        self.hasten(first, self.deadlines[second], steps);
    }

    /// Gives a node, and all that must come before it, this deadline or an earlier one.
    fn hasten(&mut self, node: usize, deadline: usize, steps: &mut Steps) {
        let mut open = vec![node];
        while let Some(node) = open.pop() {
            steps.take(1);
            if self.deadlines[node] <= deadline {
                continue;
            }
            self.deadlines[node] = deadline;
            open.extend(self.graph.before(node));
            if let Some(Source::Of(write)) = self.sources[node] {
                open.push(write);
            }
            let chosen =
                std::iter::successors(self.last_chosen[node], |entry| self.chosen[*entry].previous);
            open.extend(chosen.map(|entry| self.chosen[entry].first));
        }
    }
}
