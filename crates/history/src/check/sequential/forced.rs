//! Infers the edges that every sequentially consistent order must contain, and finds a cycle among them if there is one.
//!
//! If an operation can have seen only one write, it comes after that write. Any other write to the key that comes
//! before the operation also comes before the write that it saw. Any that comes after that write also comes after the
//! operation.
//! A *node* is an operation's index in the graph, and an *edge* says that one node comes before another. The *pasts* are the vector
//! clocks of the nodes. `Steps` is the remaining budget of work.
//! An operation of *unknown outcome* never returned (its `ends` is `None`): it may take effect at any later time, or never.

use crate::check::graph::{Graph, Pasts};
use crate::check::lists::Lists;
use crate::{Action, Operation, Steps, ValueId};

/// The result of the inference.
pub(super) enum Forced {
    /// Something must come before itself. These operations show it, perhaps with more than are needed.
    Cycle(Vec<Operation>),
    /// These edges are certain, in addition to the order of each session.
    Edges(Graph, Vec<(usize, usize)>),
}

/// One node must come before another.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Edge {
    from: usize,
    to: usize,
    /// The node that requires this edge by what it saw.
    reader: usize,
}

/// How many 32-bit words the vector clocks may take.
pub(super) const WORDS_MAX: usize = 64 << 20;

/// An inferred edge follows from a path of earlier edges. So many of these paths are added to a cycle even if no steps are left.
const PATHS_MIN: usize = 20;

/// Where the value that an operation saw came from: the initial value, or the write of a node.
#[derive(Clone, Copy)]
pub(super) enum Source {
    Initial,
    Of(usize),
}

/// Adds inferred edges in rounds, until there is a cycle, a round adds nothing, or the budget is spent.
pub(super) fn infer(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> Forced {
    let graph = Graph::new(operations);
    if graph.size() > WORDS_MAX {
        return Forced::Edges(graph, Vec::new());
    }
    let mut inference = Inference::new(graph);
    if let Some(node) = inference.resolve_sources(initial) {
        // This operation saw a value that nobody wrote, which is a violation by itself.
        return Forced::Cycle(vec![inference.graph.nodes[node]]);
    }
    loop {
        // The edges as `(from, to)`. There are no vector clocks if they form a cycle.
        let pairs = inference.pairs();
        let Some(pasts) = inference.graph.pasts(&pairs, steps) else {
            return Forced::Cycle(inference.cycle(&pairs, steps));
        };
        let edges_before = pairs.len();
        inference.infer_edges(&pasts, steps);
        if inference.edges.len() == edges_before || steps.is_spent() {
            return Forced::Edges(inference.graph, pairs);
        }
    }
}

/// Returns operations that violate causal convergence, perhaps more than are needed. It only considers reads that can have seen
/// just one write.
pub(crate) fn causal_cycle(
    operations: &[Operation],
    initial: &[ValueId],
    steps: &mut Steps,
) -> Option<Vec<Operation>> {
    let mut inference = Inference::new(Graph::new(operations));
    if inference.graph.size() > WORDS_MAX {
        return None;
    }
    if let Some(node) = inference.resolve_sources(initial) {
        return Some(vec![inference.graph.nodes[node]]);
    }
    let pairs = inference.pairs();
    if let Some(pasts) = inference.graph.pasts(&pairs, steps) {
        inference.add_convergence_edges(&pasts);
    }
    let pairs = inference.pairs();
    match inference.graph.order(&pairs) {
        Some(_) => None,
        None => Some(inference.cycle(&pairs, steps)),
    }
}

/// The graph, and the edges that were inferred so far.
pub(super) struct Inference {
    pub(super) graph: Graph,
    /// For each node, what it saw, if there is only one possibility.
    pub(super) sources: Vec<Option<Source>>,
    pub(super) edges: Vec<Edge>,
    /// How many edges there were when each round began. The edges before the first round lead from a write to an
    /// operation that saw it.
    rounds: Vec<usize>,
}

impl Inference {
    pub(super) fn new(graph: Graph) -> Self {
        Inference {
            sources: vec![None; graph.nodes.len()],
            edges: Vec::new(),
            rounds: Vec::new(),
            graph,
        }
    }

    /// Adds the edges of causal convergence. If other writes happened before an operation, they come before the write
    /// that it saw. If it saw the initial value, no write may have happened before it.
    fn add_convergence_edges(&mut self, pasts: &Pasts) {
        let graph = &self.graph;
        let mut edges: Vec<Edge> = Vec::new();
        for (reader, source) in self.sources.iter().enumerate() {
            let Some(source) = source else { continue };
            for write in graph.last_writes(pasts, reader, graph.nodes[reader].key.0) {
                let (from, to) = match source {
                    // The write happened before the reader, so this edge closes a cycle.
                    Source::Initial => (reader, write),
                    Source::Of(seen) => (write, *seen),
                };
                if from != to {
                    edges.push(Edge { from, to, reader });
                }
            }
        }
        self.rounds.push(self.edges.len());
        self.edges.extend(edges);
    }

    /// Finds the write that each operation saw, if there is only one candidate. Returns an operation that has no candidate.
    pub(super) fn resolve_sources(&mut self, initial: &[ValueId]) -> Option<usize> {
        let nodes = &self.graph.nodes;
        let is_reader = |node: &usize| nodes[*node].saw().is_some();
        let mut stack: Vec<usize> = (0..nodes.len()).filter(is_reader).collect();
        let mut is_queued = vec![false; nodes.len()];
        while let Some(node) = stack.pop() {
            let operation = self.graph.nodes[node];
            let (Action::Read(value) | Action::Swap(value, _)) = operation.action else {
                continue;
            };
            match find_source(&self.graph, node, value, initial) {
                Candidates::Nothing => return Some(node),
                Candidates::Several => {}
                Candidates::One(source) => {
                    self.sources[node] = Some(source);
                    let Source::Of(write) = source else { continue };
                    let reader = node;
                    self.edges.push(Edge {
                        from: write,
                        to: node,
                        reader,
                    });
                    // Even if its outcome is unknown, the write was seen, so it happened. If it is a swap, it saw something, too.
                    if self.graph.nodes[write].ends.is_none() && !is_queued[write] {
                        is_queued[write] = true;
                        stack.push(write);
                    }
                }
            }
        }
        None
    }

    pub(super) fn pairs(&self) -> Vec<(usize, usize)> {
        self.edges.iter().map(|edge| (edge.from, edge.to)).collect()
    }

    /// Adds the edges that follow from what was seen.
    fn infer_edges(&mut self, pasts: &Pasts, steps: &mut Steps) {
        let graph = &self.graph;
        let mut edges: Vec<Edge> = Vec::new();
        for (reader, source) in self.sources.iter().enumerate() {
            let key = graph.nodes[reader].key.0;
            let mut after = |write: usize, edges: &mut Vec<Edge>| {
                steps.spend(1);
                if write != reader && !graph.is_before(pasts, reader, write) {
                    let (from, to) = (reader, write);
                    edges.push(Edge { from, to, reader });
                }
            };
            match *source {
                None => {}
                Some(Source::Initial) => {
                    for write in graph.first_writes(key) {
                        after(write, &mut edges);
                    }
                }
                Some(Source::Of(seen)) => {
                    for write in graph.last_writes(pasts, reader, key) {
                        if write != seen && !graph.is_before(pasts, write, seen) {
                            let (from, to) = (write, seen);
                            edges.push(Edge { from, to, reader });
                        }
                    }
                    for write in graph.first_writes_after(pasts, seen, key) {
                        after(write, &mut edges);
                    }
                }
            }
        }
        edges.sort_unstable();
        edges.dedup_by_key(|edge| (edge.from, edge.to));
        self.rounds.push(self.edges.len());
        self.edges.extend(edges);
    }

    /// The operations of a cycle, and those that its edges depend on. If the steps run out, some of the latter are missing.
    fn cycle(&self, pairs: &[(usize, usize)], steps: &mut Steps) -> Vec<Operation> {
        let mut is_included = vec![false; self.graph.nodes.len()];
        // Paths that still have to be explained, each only by edges of earlier rounds.
        let mut paths: Vec<(usize, usize, usize)> = Vec::new();
        let start = self.graph.node_on_cycle(pairs);
        paths.extend(start.map(|node| (node, node, self.edges.len())));
        let mut requested = paths.clone();
        // Each path takes a pass over the whole history.
        while let Some((from, to, edge_count)) = paths.pop()
            && (!steps.is_spent() || requested.len() - paths.len() <= PATHS_MIN)
        {
            for (node, edge) in self.path(from, to, edge_count, steps) {
                is_included[node] = true;
                let Some(edge) = edge else { continue };
                let Edge { from, to, reader } = self.edges[edge];
                is_included[from] = true;
                is_included[reader] = true;
                let round = self.rounds.iter().rfind(|round| **round <= edge);
                let Some(round) = round else { continue };
                let seen = self.sources[reader];
                if let Some(Source::Of(seen)) = seen {
                    is_included[seen] = true;
                    let premise = if reader == from {
                        (seen, to, *round)
                    } else {
                        (from, reader, *round)
                    };
                    if !requested.contains(&premise) {
                        requested.push(premise);
                        paths.push(premise);
                    }
                }
            }
        }
        let nodes = self.graph.nodes.iter().zip(is_included);
        nodes
            .filter_map(|(node, is_included)| is_included.then_some(*node))
            .collect()
    }

    /// The nodes of a shortest path that uses only the first `upto` edges. Each has the edge that led to it, or
    /// `None` if that was the order of its session.
    pub(super) fn path(
        &self,
        from: usize,
        to: usize,
        edge_count: usize,
        steps: &mut Steps,
    ) -> Vec<(usize, Option<usize>)> {
        let count = self.graph.nodes.len();
        // These numbers are small types, because a large history has millions of them.
        let session_edges = (0..count).filter_map(|node| {
            let before = self.graph.before(node)?;
            Some((before, (node as u32, None)))
        });
        let edges = self.edges[..edge_count].iter().zip(0_u32..);
        let edges = edges.map(|(edge, index)| (edge.from, (edge.to as u32, Some(index))));
        let next = Lists::new(count, session_edges.chain(edges));
        steps.spend((count + edge_count) as u64);
        let mut predecessors: Vec<Option<(u32, Option<u32>)>> = vec![None; count];
        let mut queue = vec![from];
        let mut cursor = 0;
        while cursor < queue.len() && predecessors[to].is_none() {
            for (node, edge) in next.get(queue[cursor]) {
                let node = *node as usize;
                if predecessors[node].is_none() {
                    predecessors[node] = Some((queue[cursor] as u32, *edge));
                    queue.push(node);
                }
            }
            cursor += 1;
        }
        let mut path = Vec::new();
        let mut node = to;
        while let Some((before, edge)) = predecessors[node] {
            path.push((node, edge.map(|edge| edge as usize)));
            node = before as usize;
            if node == from {
                break;
            }
        }
        path.push((from, None));
        path
    }
}

enum Candidates {
    Nothing,
    One(Source),
    Several,
}

/// What a node can have seen.
fn find_source(graph: &Graph, node: usize, value: ValueId, initial: &[ValueId]) -> Candidates {
    let key = graph.nodes[node].key.0;
    let first = (initial[key as usize] == value).then_some(Source::Initial);
    let writers = graph.writers(key, value).filter(|write| *write != node);
    let mut sources = first.into_iter().chain(writers.map(Source::Of));
    match (sources.next(), sources.next()) {
        (None, _) => Candidates::Nothing,
        (Some(source), None) => Candidates::One(source),
        _ => Candidates::Several,
    }
}
