//! A graph of versions, and its circles.
//!
//! An edge says that one version is not newer than another. Extra nodes stand for many versions, such as all that a session
//! knew, which keeps the edges few.

use std::collections::VecDeque;

use crate::Steps;
use crate::check::lists::Lists;

/// The node to which an edge leads, and what requires it.
type Edge = (u32, Option<u32>);

/// The nodes of a path without the first, each with what requires the edge to it.
type Way = [(usize, Option<usize>)];

/// The graph. Its first nodes are the versions.
pub(super) struct Graph {
    versions: usize,
    /// How many nodes there are.
    nodes: usize,
    /// Each edge, after the node from which it leads.
    edges: Vec<(u32, Edge)>,
}

impl Graph {
    /// So many versions, without edges.
    pub(super) fn new(versions: usize) -> Self {
        Graph {
            versions,
            nodes: versions,
            edges: Vec::new(),
        }
    }

    /// How many edges there are.
    pub(super) fn edge_count(&self) -> usize {
        self.edges.len()
    }

    /// Takes all edges out.
    pub(super) fn take_edges(&mut self) -> Vec<(u32, Edge)> {
        std::mem::take(&mut self.edges)
    }

    /// Puts them back.
    pub(super) fn add_edges(&mut self, edges: Vec<(u32, Edge)>) {
        self.edges.extend(edges);
    }

    /// Adds an extra node.
    pub(super) fn node(&mut self) -> usize {
        self.nodes += 1;
        self.nodes - 1
    }

    /// Adds an edge, unless it leads from a version to itself.
    pub(super) fn edge(&mut self, from: usize, to: usize, by: Option<usize>) {
        if from != to {
            self.edges
                .push((from as u32, (to as u32, by.map(|by| by as u32))));
        }
    }

    /// The operations of a short circle through at least two versions, if there is one. `shown` gives those of a path.
    ///
    /// A circle through only one version proves nothing. It appears if a session sees the same version again: then
    /// the version leads to the session's past, and that leads back to the version.
    pub(super) fn circle(
        &self,
        steps: &mut Steps,
        shown: &dyn Fn(&Way) -> Vec<usize>,
    ) -> Option<Vec<usize>> {
        let edges = self.by_node(self.edges.len());
        let component = self.components(&edges);
        let versions = self.versions;
        let mut best: Option<Vec<usize>> = None;
        let starts = self.in_circles(&component);
        // A few starts are enough to find a short circle.
        for start in starts.into_iter().take(16) {
            let there = self.way(
                start,
                |node| node < versions && node != start,
                &component,
                &edges,
                steps,
            );
            let Some((other, there)) = there else { break };
            let Some((_, back)) = self.way(other, |node| node == start, &component, &edges, steps)
            else {
                break;
            };
            let mut by = shown(&[there, back].concat());
            by.sort_unstable();
            by.dedup();
            if best.as_ref().is_none_or(|best| by.len() < best.len()) {
                best = Some(by);
            }
        }
        best
    }

    /// Whether there is such a circle.
    pub(super) fn has_circle(&self) -> bool {
        self.has_circle_in_first(self.edges.len())
    }

    /// Whether the first `count` edges alone make one.
    pub(super) fn has_circle_in_first(&self, count: usize) -> bool {
        let component = self.components(&self.by_node(count));
        !self.in_circles(&component).is_empty()
    }

    /// The first `count` edges, by the node from which they lead.
    fn by_node(&self, count: usize) -> Lists<Edge> {
        let edges = self.edges[..count].iter();
        Lists::of(
            self.nodes,
            edges.map(|(from, edge)| (*from as usize, *edge)),
        )
    }

    /// The versions that share a circle with another one.
    fn in_circles(&self, component: &[usize]) -> Vec<usize> {
        let versions = 0..self.versions;
        let mut sizes = vec![0; self.nodes];
        versions
            .clone()
            .for_each(|version| sizes[component[version]] += 1);
        versions
            .filter(|version| sizes[component[*version]] > 1)
            .collect()
    }

    /// A shortest path within a component to a node that `is_there` accepts.
    fn way(
        &self,
        from: usize,
        is_there: impl Fn(usize) -> bool,
        component: &[usize],
        edges: &Lists<Edge>,
        steps: &mut Steps,
    ) -> Option<(usize, Box<Way>)> {
        let mut came: Vec<Option<(usize, usize)>> = vec![None; self.nodes];
        let mut queue = VecDeque::from([from]);
        while let Some(node) = queue.pop_front() {
            if node != from && is_there(node) {
                return Some((node, Self::back(edges, &came, from, node)));
            }
            for (number, (to, _)) in edges.get(node).iter().enumerate() {
                let to = *to as usize;
                if !steps.take(1) {
                    return None;
                }
                if component[to] == component[from] && to != from && came[to].is_none() {
                    came[to] = Some((node, number));
                    queue.push_back(to);
                }
            }
        }
        None
    }

    /// The path that the search has come.
    fn back(
        edges: &Lists<Edge>,
        came: &[Option<(usize, usize)>],
        from: usize,
        to: usize,
    ) -> Box<Way> {
        let mut way = Vec::new();
        let mut node = to;
        while node != from
            && let Some((before, number)) = came[node]
        {
            way.push((node, edges.get(before)[number].1.map(|by| by as usize)));
            node = before;
        }
        way.into()
    }

    /// By node, the number of its strongly connected component, after Tarjan.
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
