//! Checks causal memory (Ahamad et al., "Causal memory", 1995), given the write that each operation read from.
//!
//! Each session needs its own order of all writes and its operations, which contains "happened before" and explains its results.
//!
//! A session's order puts each write as late as it can: just before the first of its operations that needs the write. That
//! operation is the write's *deadline*. If a read saw one write, the others to that key whose deadline has passed come before
//! that write, and so does their past. This moves only deadlines before the read. So one pass from the last read to the first
//! finds them all.
//! A *node* is an operation's index in the graph, and a *chain* is the sequence of a session's nodes. `Pasts` has the vector clocks
//! of "happened before". `sources` has the write that each node read from. `Steps` is the remaining budget of work.

use crate::check::causal::Source;
use crate::check::graph::{Graph, Pasts};
use crate::{Operation, Steps};

/// Returns a node near a contradiction if some session has no such order, and also if the budget runs out. `edges` lead from
/// each write to its readers.
pub(super) fn contradiction(
    graph: &Graph,
    sources: &[Option<Source>],
    pasts: &Pasts,
    edges: &[(usize, usize)],
    steps: &mut Steps,
) -> Option<usize> {
    // A read *chooses* if it saw one write although a concurrent write to the key also happened before the read. Only sessions
    // with such reads need an order of their own. For the others, "happened before" is enough.
    let mut choosing_reads = Vec::new();
    for (node, source) in sources.iter().enumerate() {
        let Some(source) = source else { continue };
        let mut has_chosen = false;
        // Of each chain, the last write to the key that happened before the read.
        for write in graph.last_writes(
            pasts,
            graph.end_of_transaction(node),
            graph.nodes[node].key.0,
        ) {
            steps.spend(1);
            match *source {
                Source::Initial => return Some(node),
                Source::Of(seen) if seen == write || graph.is_before(pasts, write, seen) => {}
                Source::Of(seen) if graph.is_before(pasts, seen, write) => return Some(node),
                Source::Of(_) => has_chosen = true,
            }
        }
        if has_chosen {
            choosing_reads.push((graph.chain(node), node));
        }
    }
    // What a session does after its last choice moves no deadline.
    choosing_reads.sort_unstable();
    let by_chain = choosing_reads.chunk_by(|(a, _), (b, _)| a == b);
    for (_, last) in by_chain.filter_map(|reads| reads.last()) {
        if !steps.spend(4 * graph.nodes.len() as u64) {
            return Some(*last);
        }
        let view = SessionView {
            graph,
            sources,
            deadlines: vec![usize::MAX; graph.nodes.len()],
            constraints: Vec::new(),
            last_constraint: vec![None; graph.nodes.len()],
        };
        if let Some(node) = view.contradiction(graph.end_of_transaction(*last), pasts, edges, steps)
        {
            return Some(node);
        }
    }
    None
}

/// The order of one session.
struct SessionView<'a> {
    graph: &'a Graph,
    sources: &'a [Option<Source>],
    /// For each node, its deadline: the first node of the session that it must not come after.
    deadlines: Vec<usize>,
    constraints: Vec<Constraint>,
    /// For each write, the last entry of `constraints` that puts another write before it: the head of a linked list.
    last_constraint: Vec<Option<usize>>,
}

/// An ordering constraint: the session must see the write `first` before the write `second`.
struct Constraint {
    first: usize,
    second: usize,
    /// The previous entry with the same `second`.
    previous: Option<usize>,
}

impl SessionView<'_> {
    /// Returns a node near a contradiction, if the session's operations up to `last` have no order.
    fn contradiction(
        mut self,
        last: usize,
        pasts: &Pasts,
        edges: &[(usize, usize)],
        steps: &mut Steps,
    ) -> Option<usize> {
        let graph = self.graph;
        let session_nodes = std::iter::successors(Some(last), |node| graph.before(*node));
        let session_nodes =
            session_nodes.take_while(|node| graph.chain(*node) == graph.chain(last));
        let session_nodes: Vec<usize> = session_nodes.collect();
        for node in session_nodes.iter().rev() {
            self.tighten_deadline(*node, graph.end_of_transaction(*node), steps);
        }
        for reader in session_nodes {
            let Some(source) = self.sources[reader] else {
                continue;
            };
            let now = graph.end_of_transaction(reader);
            let is_due = |write: usize| write != reader && self.deadlines[write] <= now;
            let Operation { key, .. } = graph.nodes[reader];
            let due: Vec<usize> = graph.last_writes_that(key.0, is_due).collect();
            if !steps.spend(1 + 2 * due.len() as u64) {
                return Some(reader);
            }
            for write in due {
                match source {
                    Source::Initial => return Some(reader),
                    Source::Of(seen) if seen == write || graph.is_before(pasts, write, seen) => {}
                    Source::Of(seen) => self.add_constraint(write, seen, steps),
                }
            }
        }
        let constraints = self
            .constraints
            .iter()
            .map(|constraint| (constraint.first, constraint.second));
        let edges: Vec<(usize, usize)> = constraints.chain(edges.iter().copied()).collect();
        graph.node_on_cycle(&edges)
    }

    fn add_constraint(&mut self, first: usize, second: usize, steps: &mut Steps) {
        let previous = self.last_constraint[second].replace(self.constraints.len());
        self.constraints.push(Constraint {
            first,
            second,
            previous,
        });
        self.tighten_deadline(first, self.deadlines[second], steps);
    }

    /// Gives a node, and all that must come before it, this deadline or an earlier one.
    fn tighten_deadline(&mut self, node: usize, deadline: usize, steps: &mut Steps) {
        let mut stack = vec![node];
        while let Some(node) = stack.pop() {
            steps.spend(1);
            if self.deadlines[node] <= deadline {
                continue;
            }
            self.deadlines[node] = deadline;
            stack.extend(self.graph.before(node));
            if let Some(Source::Of(write)) = self.sources[node] {
                stack.push(write);
            }
            let constraints = std::iter::successors(self.last_constraint[node], |entry| {
                self.constraints[*entry].previous
            });
            stack.extend(constraints.map(|entry| self.constraints[entry].first));
        }
    }
}
