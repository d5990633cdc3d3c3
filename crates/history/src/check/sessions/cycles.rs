//! A graph of the versions of keys, and the search for a short cycle in it. A cycle proves that a session guarantee is broken.
//!
//! An edge says that one version is not newer than another. Extra nodes stand for many versions, such as all that a session
//! knew, which keeps the edges few.
//! A *version* is a value that a write installed, or an initial value. The nodes `0..versions` are the versions. A *component* is a
//! strongly connected component. `Steps` is the remaining budget of work.

use std::collections::VecDeque;

use crate::Steps;
use crate::check::lists::Lists;

/// An edge's target node, and its *reason*: the caller's number for whatever requires the edge.
type Edge = (u32, Option<u32>);

/// The nodes of a path without the first, each with the reason of the edge to it.
type Path = [(usize, Option<usize>)];

/// A directed graph whose first nodes are the versions.
pub(super) struct Graph {
    versions: usize,
    /// How many nodes there are.
    nodes: usize,
    /// Each edge, with its source node.
    edges: Vec<(u32, Edge)>,
}

impl Graph {
    /// A graph with this many versions and no edges.
    pub(super) fn new(versions: usize) -> Self {
        Graph {
            versions,
            nodes: versions,
            edges: Vec::new(),
        }
    }

    pub(super) fn edge_count(&self) -> usize {
        self.edges.len()
    }

    /// Removes and returns all edges.
    pub(super) fn take_edges(&mut self) -> Vec<(u32, Edge)> {
        std::mem::take(&mut self.edges)
    }

    /// Appends edges that [`Self::take_edges`] returned.
    pub(super) fn add_edges(&mut self, edges: Vec<(u32, Edge)>) {
        self.edges.extend(edges);
    }

    /// Adds an extra node.
    pub(super) fn node(&mut self) -> usize {
        self.nodes += 1;
        self.nodes - 1
    }

    /// Adds an edge, unless it leads from a version to itself.
    pub(super) fn edge(&mut self, from: usize, to: usize, reason: Option<usize>) {
        if from != to {
            self.edges
                .push((from as u32, (to as u32, reason.map(|reason| reason as u32))));
        }
    }

    /// Finds a short cycle through at least two versions, and returns the indices of the operations that prove it. `operations_of`
    /// maps a path to such indices.
    ///
    /// A cycle through only one version proves nothing. It appears if a session sees the same version again: then
    /// the version leads to the session's past, and that leads back to the version.
    pub(super) fn cycle(
        &self,
        steps: &mut Steps,
        operations_of: &dyn Fn(&Path) -> Vec<usize>,
    ) -> Option<Vec<usize>> {
        let edges = self.adjacency(self.edges.len());
        let component = self.components(&edges);
        let versions = self.versions;
        let mut best: Option<Vec<usize>> = None;
        let starts = self.versions_in_cycles(&component);
        // A few starts are enough to find a short cycle. From each, the search goes to the nearest other version and back.
        for start in starts.into_iter().take(16) {
            let outward = self.shortest_path(
                start,
                |node| node < versions && node != start,
                &component,
                &edges,
                steps,
            );
            let Some((other, outward)) = outward else {
                break;
            };
            let Some((_, back)) =
                self.shortest_path(other, |node| node == start, &component, &edges, steps)
            else {
                break;
            };
            let mut operations = operations_of(&[outward, back].concat());
            operations.sort_unstable();
            operations.dedup();
            if best
                .as_ref()
                .is_none_or(|best| operations.len() < best.len())
            {
                best = Some(operations);
            }
        }
        best
    }

    /// Whether a cycle goes through at least two versions.
    pub(super) fn has_cycle(&self) -> bool {
        self.has_cycle_in_first(self.edges.len())
    }

    /// Whether the first `count` edges alone make such a cycle.
    pub(super) fn has_cycle_in_first(&self, count: usize) -> bool {
        let component = self.components(&self.adjacency(count));
        !self.versions_in_cycles(&component).is_empty()
    }

    /// The first `count` edges, as adjacency lists.
    fn adjacency(&self, count: usize) -> Lists<Edge> {
        let edges = self.edges[..count].iter();
        Lists::new(
            self.nodes,
            edges.map(|(from, edge)| (*from as usize, *edge)),
        )
    }

    /// The versions that share a cycle with another one.
    fn versions_in_cycles(&self, component: &[usize]) -> Vec<usize> {
        let versions = 0..self.versions;
        let mut sizes = vec![0; self.nodes];
        versions
            .clone()
            .for_each(|version| sizes[component[version]] += 1);
        versions
            .filter(|version| sizes[component[*version]] > 1)
            .collect()
    }

    /// The nearest node within a component that `is_target` accepts, and the path to it. `None` also if the budget is spent.
    fn shortest_path(
        &self,
        from: usize,
        is_target: impl Fn(usize) -> bool,
        component: &[usize],
        edges: &Lists<Edge>,
        steps: &mut Steps,
    ) -> Option<(usize, Box<Path>)> {
        // For each node that was reached: the node before it, and the index of the edge in that node's list.
        let mut predecessors: Vec<Option<(usize, usize)>> = vec![None; self.nodes];
        let mut queue = VecDeque::from([from]);
        while let Some(node) = queue.pop_front() {
            if node != from && is_target(node) {
                return Some((node, Self::trace_path(edges, &predecessors, from, node)));
            }
            for (number, (to, _)) in edges.get(node).iter().enumerate() {
                let to = *to as usize;
                if !steps.spend(1) {
                    return None;
                }
                if component[to] == component[from] && to != from && predecessors[to].is_none() {
                    predecessors[to] = Some((node, number));
                    queue.push_back(to);
                }
            }
        }
        None
    }

    /// Rebuilds the path from the predecessors that the search recorded.
    fn trace_path(
        edges: &Lists<Edge>,
        predecessors: &[Option<(usize, usize)>],
        from: usize,
        to: usize,
    ) -> Box<Path> {
        let mut path = Vec::new();
        let mut node = to;
        while node != from
            && let Some((before, number)) = predecessors[node]
        {
            path.push((
                node,
                edges.get(before)[number].1.map(|reason| reason as usize),
            ));
            node = before;
        }
        path.into()
    }

    /// For each node, the number of its strongly connected component, after Tarjan.
    fn components(&self, edges: &Lists<Edge>) -> Vec<usize> {
        const NONE: usize = usize::MAX;
        let nodes = self.nodes;
        let (mut number, mut low) = (vec![NONE; nodes], vec![0; nodes]);
        let (mut component, mut count) = (vec![NONE; nodes], 0);
        let (mut stack, mut next) = (Vec::new(), 0);
        let mut path = Vec::new();
        for root in 0..nodes {
            if number[root] != NONE {
                continue;
            }
            path.push((root, 0));
            while let Some((node, edge)) = path.pop() {
                if edge == 0 {
                    (number[node], low[node]) = (next, next);
                    next += 1;
                    stack.push(node);
                }
                if let Some((to, _)) = edges.get(node).get(edge) {
                    let to = *to as usize;
                    path.push((node, edge + 1));
                    if number[to] == NONE {
                        path.push((to, 0));
                    } else if component[to] == NONE {
                        low[node] = low[node].min(number[to]);
                    }
                    continue;
                }
                if low[node] == number[node] {
                    while let Some(member) = stack.pop() {
                        component[member] = count;
                        if member == node {
                            break;
                        }
                    }
                    count += 1;
                }
                if let Some((parent, _)) = path.last() {
                    low[*parent] = low[*parent].min(low[node]);
                }
            }
        }
        component
    }
}
