//! Which operations must come before which others in every order.
//!
//! If an operation can have seen only one write, it comes after that write. Any other write to the key that comes
//! before the operation also comes before the write that it saw. Any that comes after that write also comes after the
//! operation.

use crate::check::graph::{Graph, Pasts};
use crate::check::lists::Lists;
use crate::{Action, Operation, Steps, ValueId};

/// The result of following what was seen.
pub(super) enum Forced {
    /// Something must come before itself. These operations show it, perhaps with more than are needed.
    Circle(Vec<Operation>),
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

/// How many words the vectors of pasts may take.
pub(super) const WORDS_MAX: usize = 64 << 20;

/// How many paths of a circle are explained even if no steps are left.
const WAYS_MIN: usize = 20;

/// What an operation saw.
#[derive(Clone, Copy)]
pub(super) enum Source {
    Initial,
    Of(usize),
}

pub(super) fn follow(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> Forced {
    let graph = Graph::of(operations);
    if graph.size() > WORDS_MAX {
        return Forced::Edges(graph, Vec::new());
    }
    let mut following = Following::of(graph);
    if let Some(node) = following.saw(initial) {
        return Forced::Circle(vec![following.graph.nodes[node]]);
    }
    loop {
        let pairs = following.pairs();
        let Some(pasts) = following.graph.pasts(&pairs, steps) else {
            return Forced::Circle(following.circle(&pairs, steps));
        };
        let known = pairs.len();
        following.add(&pasts, steps);
        if following.edges.len() == known || steps.is_spent() {
            return Forced::Edges(following.graph, pairs);
        }
    }
}

/// Operations that no causal order explains, perhaps with more than are needed. It finds them only if there is no
/// choice in what they saw.
pub(crate) fn without_causes(
    operations: &[Operation],
    initial: &[ValueId],
    steps: &mut Steps,
) -> Option<Vec<Operation>> {
    let mut following = Following::of(Graph::of(operations));
    if following.graph.size() > WORDS_MAX {
        return None;
    }
    if let Some(node) = following.saw(initial) {
        return Some(vec![following.graph.nodes[node]]);
    }
    let pairs = following.pairs();
    if let Some(pasts) = following.graph.pasts(&pairs, steps) {
        following.add_causes(&pasts);
    }
    let pairs = following.pairs();
    match following.graph.order(&pairs) {
        Some(_) => None,
        None => Some(following.circle(&pairs, steps)),
    }
}

pub(super) struct Following {
    pub(super) graph: Graph,
    /// By node, what it saw, if there is only one possibility.
    pub(super) sources: Vec<Option<Source>>,
    pub(super) edges: Vec<Edge>,
    /// How many edges there were when each round began. The edges before the first round lead from a write to an
    /// operation that saw it.
    rounds: Vec<usize>,
}

impl Following {
    pub(super) fn of(graph: Graph) -> Self {
        Following {
            sources: vec![None; graph.nodes.len()],
            edges: Vec::new(),
            rounds: Vec::new(),
            graph,
        }
    }

    /// Adds the edges of causal convergence. If other writes happened before an operation, they come before the write
    /// that it saw. If it saw the initial value, no write may have happened before it.
    fn add_causes(&mut self, pasts: &Pasts) {
        let graph = &self.graph;
        let mut edges: Vec<Edge> = Vec::new();
        for (reader, source) in self.sources.iter().enumerate() {
            let Some(source) = source else { continue };
            for write in graph.last_writes(pasts, reader, graph.nodes[reader].key.0) {
                let (from, to) = match source {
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

    /// Finds what each operation saw, if there is only one possibility. Returns an operation that has none.
    pub(super) fn saw(&mut self, initial: &[ValueId]) -> Option<usize> {
        let nodes = &self.graph.nodes;
        let saw = |node: &usize| nodes[*node].saw().is_some();
        let mut asked: Vec<usize> = (0..nodes.len()).filter(saw).collect();
        let mut is_asked = vec![false; nodes.len()];
        while let Some(node) = asked.pop() {
            let operation = self.graph.nodes[node];
            let (Action::Read(value) | Action::Swap(value, _)) = operation.action else {
                continue;
            };
            match source(&self.graph, node, value, initial) {
                Found::Nothing => return Some(node),
                Found::Several => {}
                Found::One(source) => {
                    self.sources[node] = Some(source);
                    let Source::Of(write) = source else { continue };
                    let reader = node;
                    self.edges.push(Edge {
                        from: write,
                        to: node,
                        reader,
                    });
                    // The write was seen, so it happened. If it is a swap, it saw something, too.
                    if self.graph.nodes[write].ends.is_none()
                        && !std::mem::replace(&mut is_asked[write], true)
                    {
                        asked.push(write);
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
    fn add(&mut self, pasts: &Pasts, steps: &mut Steps) {
        let graph = &self.graph;
        let mut edges: Vec<Edge> = Vec::new();
        for (reader, source) in self.sources.iter().enumerate() {
            let key = graph.nodes[reader].key.0;
            let mut after = |write: usize, edges: &mut Vec<Edge>| {
                steps.take(1);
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

    /// The operations of a circle, and those that its edges depend on. If the steps run out, some of the latter are missing.
    fn circle(&self, pairs: &[(usize, usize)], steps: &mut Steps) -> Vec<Operation> {
        let mut is_in = vec![false; self.graph.nodes.len()];
        // Paths that still have to be explained, each only by edges of earlier rounds.
        let mut ways: Vec<(usize, usize, usize)> = Vec::new();
        let start = self.graph.on_circle(pairs);
        ways.extend(start.map(|node| (node, node, self.edges.len())));
        let mut shown = ways.clone();
        // Each path takes a pass over the whole history.
        while let Some((from, to, upto)) = ways.pop()
            && (!steps.is_spent() || shown.len() - ways.len() <= WAYS_MIN)
        {
            for (node, edge) in self.way(from, to, upto, steps) {
                is_in[node] = true;
                let Some(edge) = edge else { continue };
                let Edge { from, to, reader } = self.edges[edge];
                is_in[from] = true;
                is_in[reader] = true;
                let round = self.rounds.iter().rfind(|round| **round <= edge);
                let Some(round) = round else { continue };
                let seen = self.sources[reader];
                if let Some(Source::Of(seen)) = seen {
                    is_in[seen] = true;
                    let why = if reader == from {
                        (seen, to, *round)
                    } else {
                        (from, reader, *round)
                    };
                    if !shown.contains(&why) {
                        shown.push(why);
                        ways.push(why);
                    }
                }
            }
        }
        let nodes = self.graph.nodes.iter().zip(is_in);
        nodes
            .filter_map(|(node, is_in)| is_in.then_some(*node))
            .collect()
    }

    /// The nodes of a shortest path that uses only the first `upto` edges. Each has the edge that led to it, or
    /// `None` if that was the order of its session.
    pub(super) fn way(
        &self,
        from: usize,
        to: usize,
        upto: usize,
        steps: &mut Steps,
    ) -> Vec<(usize, Option<usize>)> {
        let count = self.graph.nodes.len();
        // These numbers are small types, because a large history has millions of them.
        let own = (0..count).filter_map(|node| {
            let before = self.graph.before(node)?;
            Some((before, (node as u32, None)))
        });
        let edges = self.edges[..upto].iter().zip(0_u32..);
        let edges = edges.map(|(edge, place)| (edge.from, (edge.to as u32, Some(place))));
        let next = Lists::of(count, own.chain(edges));
        steps.take((count + upto) as u64);
        let mut came: Vec<Option<(u32, Option<u32>)>> = vec![None; count];
        let mut queue = vec![from];
        let mut at = 0;
        while at < queue.len() && came[to].is_none() {
            for (node, edge) in next.get(queue[at]) {
                let node = *node as usize;
                if came[node].is_none() {
                    came[node] = Some((queue[at] as u32, *edge));
                    queue.push(node);
                }
            }
            at += 1;
        }
        let mut way = Vec::new();
        let mut node = to;
        while let Some((before, edge)) = came[node] {
            way.push((node, edge.map(|edge| edge as usize)));
            node = before as usize;
            if node == from {
                break;
            }
        }
        way.push((from, None));
        way
    }
}

enum Found {
    Nothing,
    One(Source),
    Several,
}

/// What a node can have seen.
fn source(graph: &Graph, node: usize, value: ValueId, initial: &[ValueId]) -> Found {
    let key = graph.nodes[node].key.0;
    let first = (initial[key as usize] == value).then_some(Source::Initial);
    let writers = graph.writers(key, value).filter(|write| *write != node);
    let mut sources = first.into_iter().chain(writers.map(Source::Of));
    match (sources.next(), sources.next()) {
        (None, _) => Found::Nothing,
        (Some(source), None) => Found::One(source),
        _ => Found::Several,
    }
}
