//! The "happened before" graph of a history's operations, with vector clocks.
//!
//! A *chain* is a sequence of operations that happened one after the other: those of one session. An operation of *unknown
//! outcome* never returned (its `ends` is `None`). It comes before nothing in its session, so it is a chain of its own.
//! The *past* of an operation is a vector clock: for each chain, how many of its operations happened before.
//!
//! A *swap* is a successful compare-and-swap (`cas`), and `NoSwap` a failed one. Keys are plain numbers here.

use crate::check::lists::Lists;
use crate::{Action, Operation, Steps, ValueId};

/// The writes of one chain to one key: `(chain, [(position in the chain, node)])`.
type Chain = (usize, Vec<(u32, usize)>);

/// Operations as nodes, with each session's order. Callers pass further edges as `extra_edges`. A node is an index into `nodes`.
pub(crate) struct Graph {
    pub(crate) nodes: Vec<Operation>,
    /// For each node, its chain, and its position in the chain from 1.
    position: Vec<(usize, u32)>,
    chains: usize,
    /// For each node, the previous one in its session.
    before: Vec<Option<usize>>,
    /// All writes as `((key, value), node)`, sorted.
    writers: Vec<((u32, ValueId), usize)>,
    /// For each key, its entries of `writers` in the order of the nodes.
    in_order: Vec<Vec<((u32, ValueId), usize)>>,
    /// For each key, the chains that write to it, each with its writes.
    by_key: Vec<Vec<Chain>>,
}

/// The vector clocks of all nodes: how many operations of each chain happened before each.
pub(crate) struct Pasts {
    chains: usize,
    counts: Vec<u32>,
}

impl Graph {
    /// Builds the graph of the session orders. Leaves out an operation of unknown outcome if
    /// nobody can have seen its write, because it may never have happened.
    pub(crate) fn new(operations: &[Operation]) -> Self {
        let mut seen: Vec<(u32, ValueId)> = Vec::new();
        // A failed `cas` may have seen any write to its key.
        let mut keys_with_failed_cas: Vec<u32> = Vec::new();
        for operation in operations {
            match operation.action {
                Action::Read(value) | Action::Swap(value, _) => seen.push((operation.key.0, value)),
                Action::NoSwap(_) => keys_with_failed_cas.push(operation.key.0),
                Action::Write(_) => {}
            }
        }
        seen.sort_unstable();
        keys_with_failed_cas.sort_unstable();
        let is_node = |operation: &&Operation| {
            let key = operation.key.0;
            let is_seen = |value| seen.binary_search(&(key, value)).is_ok();
            operation.ends.is_some()
                || operation.wrote().is_some_and(is_seen)
                || keys_with_failed_cas.binary_search(&key).is_ok()
        };
        let nodes: Vec<Operation> = operations.iter().filter(is_node).copied().collect();
        let sessions = nodes
            .iter()
            .map(|node| node.session.0 as usize + 1)
            .max()
            .unwrap_or(0);
        let keys = nodes
            .iter()
            .map(|node| node.key.0 as usize + 1)
            .max()
            .unwrap_or(0);
        let mut graph = Graph {
            position: Vec::new(),
            chains: 0,
            before: vec![None; nodes.len()],
            writers: Vec::new(),
            in_order: vec![Vec::new(); keys],
            by_key: vec![Vec::new(); keys],
            nodes,
        };
        // For each session, the chain, position and node of its last operation that returned.
        let mut last: Vec<Option<(usize, u32, usize)>> = vec![None; sessions];
        for (node, operation) in graph.nodes.iter().enumerate() {
            let last = &mut last[operation.session.0 as usize];
            graph.before[node] = last.map(|(_, _, node)| node);
            // An operation that returned continues its session's chain. Any other, and a session's first, begins a new chain.
            let (chain, position) = match *last {
                Some((chain, position, _)) if operation.ends.is_some() => (chain, position + 1),
                _ => {
                    graph.chains += 1;
                    (graph.chains - 1, 1)
                }
            };
            if operation.ends.is_some() {
                *last = Some((chain, position, node));
            }
            graph.position.push((chain, position));
            let Some(value) = operation.wrote() else {
                continue;
            };
            let writer = ((operation.key.0, value), node);
            graph.writers.push(writer);
            graph.in_order[operation.key.0 as usize].push(writer);
            let of_key = &mut graph.by_key[operation.key.0 as usize];
            match of_key.binary_search_by_key(&chain, |(chain, _)| *chain) {
                Ok(found) => {
                    let (_, writes) = &mut of_key[found];
                    writes.push((position, node));
                }
                Err(missing) => of_key.insert(missing, (chain, vec![(position, node)])),
            }
        }
        graph.writers.sort_unstable();
        graph
    }

    /// The nodes that write this value, in order.
    pub(crate) fn writers(&self, key: u32, value: ValueId) -> impl Iterator<Item = usize> + '_ {
        let from = self
            .writers
            .partition_point(|(entry, _)| *entry < (key, value));
        let to = self
            .writers
            .partition_point(|(entry, _)| *entry <= (key, value));
        self.writers[from..to].iter().map(|(_, node)| *node)
    }

    /// The writes that an operation may have seen, the likeliest first: the last one that began before the operation
    /// ended.
    pub(crate) fn seen_by(&self, node: usize) -> impl Iterator<Item = usize> + '_ {
        let operation = &self.nodes[node];
        let key = operation.key.0;
        // The candidates in the order of time. A failed `cas` may have seen any write except one of the value that it expected.
        let (writers, excluded) = match operation.action {
            Action::Read(value) | Action::Swap(value, _) => {
                let from = self
                    .writers
                    .partition_point(|(entry, _)| *entry < (key, value));
                let to = self
                    .writers
                    .partition_point(|(entry, _)| *entry <= (key, value));
                (&self.writers[from..to], None)
            }
            Action::NoSwap(value) => (self.in_order[key as usize].as_slice(), Some((key, value))),
            Action::Write(_) => (&[] as &[_], None),
        };
        let is_early = |write: usize| {
            let ends = operation.ends.unwrap_or(u32::MAX);
            self.nodes[write].begins <= ends
        };
        let early_count = writers.partition_point(|(_, write)| is_early(*write));
        // First the writes that began before the operation ended, then the others, each group from the latest to the earliest.
        let likely = writers[..early_count]
            .iter()
            .rev()
            .chain(writers[early_count..].iter().rev());
        let fits = move |&&(entry, write): &&((u32, ValueId), usize)| {
            Some(entry) != excluded && write != node
        };
        likely.filter(fits).map(|(_, write)| *write)
    }

    /// The previous node in the same session.
    pub(crate) fn before(&self, node: usize) -> Option<usize> {
        self.before[node]
    }

    /// The number of a node's chain.
    pub(crate) fn chain(&self, node: usize) -> usize {
        self.position[node].0
    }

    /// The last read of a node's transaction, or the node itself. That read's past is the past of the whole transaction.
    pub(crate) fn end_of_transaction(&self, node: usize) -> usize {
        let rest = &self.nodes[node + 1..];
        let is_same = |other: &Operation| self.nodes[node].is_same_transaction(other);
        if rest.first().is_some_and(is_same) {
            node + rest.partition_point(is_same)
        } else {
            node
        }
    }

    /// A topological order of all nodes that respects the sessions and the edges `extra_edges`. `None` if they form a cycle.
    pub(crate) fn order(&self, extra_edges: &[(usize, usize)]) -> Option<Vec<usize>> {
        let order = self.topological_prefix(extra_edges);
        (order.len() == self.nodes.len()).then_some(order)
    }

    /// A node on a cycle, if these edges make one.
    pub(crate) fn node_on_cycle(&self, extra_edges: &[(usize, usize)]) -> Option<usize> {
        let mut is_unsorted = vec![true; self.nodes.len()];
        for node in self.topological_prefix(extra_edges) {
            is_unsorted[node] = false;
        }
        let before = Lists::new(
            self.nodes.len(),
            extra_edges.iter().map(|(from, to)| (*to, *from)),
        );
        // Each node that is left has one before it that is left too. So going back far enough leads into a cycle.
        let mut node = is_unsorted.iter().position(|is_unsorted| *is_unsorted)?;
        for _ in 0..self.nodes.len() {
            let mut before = self.before[node].iter().chain(before.get(node));
            node = *before.find(|before| is_unsorted[**before])?;
        }
        Some(node)
    }

    /// Sorts topologically (Kahn's algorithm). Nodes on or after a cycle are missing from the result.
    fn topological_prefix(&self, extra_edges: &[(usize, usize)]) -> Vec<usize> {
        let count = self.nodes.len();
        let session_edges = self.before.iter().zip(0..);
        let session_edges = session_edges.filter_map(|(from, to)| Some(((*from)?, to)));
        let edges = session_edges.chain(extra_edges.iter().copied());
        let mut in_degree = vec![0_u32; count];
        for (_, to) in edges.clone() {
            in_degree[to] += 1;
        }
        let after = Lists::new(count, edges);
        let mut order: Vec<usize> = (0..count).filter(|node| in_degree[*node] == 0).collect();
        let mut cursor = 0;
        while cursor < order.len() {
            for next in after.get(order[cursor]) {
                in_degree[*next] -= 1;
                if in_degree[*next] == 0 {
                    order.push(*next);
                }
            }
            cursor += 1;
        }
        order
    }

    /// What happened before each node, if these edges count too. `None` if something happened before itself.
    pub(crate) fn pasts(&self, extra_edges: &[(usize, usize)], steps: &mut Steps) -> Option<Pasts> {
        steps.spend((self.nodes.len() + extra_edges.len()) as u64 * (self.chains as u64 / 4 + 2));
        let mut pasts = self.no_pasts();
        let others = Lists::new(
            self.nodes.len(),
            extra_edges.iter().map(|(from, to)| (*to, *from)),
        );
        for node in self.order(extra_edges)? {
            for before in self.before[node].iter().chain(others.get(node)) {
                self.inherit(&mut pasts, *before, node);
            }
        }
        Some(pasts)
    }

    /// Empty pasts: nothing happened before anything.
    pub(crate) fn no_pasts(&self) -> Pasts {
        Pasts {
            chains: self.chains,
            counts: vec![0; self.nodes.len() * self.chains],
        }
    }

    /// Adds a node, and what happened before it, to the past of another node.
    pub(crate) fn inherit(&self, pasts: &mut Pasts, from: usize, to: usize) {
        for chain in 0..self.chains {
            let count = pasts.counts[from * self.chains + chain];
            let entry = &mut pasts.counts[to * self.chains + chain];
            *entry = (*entry).max(count);
        }
        let (chain, position) = self.position[from];
        let entry = &mut pasts.counts[to * self.chains + chain];
        *entry = (*entry).max(position);
    }

    /// How much memory the pasts take, in words.
    pub(crate) fn size(&self) -> usize {
        self.nodes.len() * self.chains
    }

    /// Whether one node happened before another.
    pub(crate) fn is_before(&self, pasts: &Pasts, earlier: usize, later: usize) -> bool {
        let (chain, position) = self.position[earlier];
        pasts.clock(later)[chain] >= position
    }

    /// For each chain, its last write to a key that happened before a node.
    pub(crate) fn last_writes<'a>(
        &'a self,
        pasts: &'a Pasts,
        node: usize,
        key: u32,
    ) -> impl Iterator<Item = usize> + 'a {
        let past = pasts.clock(node);
        self.by_key[key as usize]
            .iter()
            .filter_map(|(chain, writes)| {
                let end = writes.partition_point(|(position, _)| *position <= past[*chain]);
                end.checked_sub(1).map(|last| writes[last].1)
            })
    }

    /// For each chain, its last write to a key for which `is_true` holds. It must then hold for the chain's earlier writes, too.
    pub(crate) fn last_writes_that(
        &self,
        key: u32,
        is_true: impl Fn(usize) -> bool,
    ) -> impl Iterator<Item = usize> {
        self.by_key[key as usize]
            .iter()
            .filter_map(move |(_, writes)| {
                let end = writes.partition_point(|(_, write)| is_true(*write));
                end.checked_sub(1).map(|last| writes[last].1)
            })
    }

    /// For each write, the latest of its chain's writes to the key up to there. `later` chooses the later one of two.
    pub(crate) fn running(&self, later: impl Fn(usize, usize) -> usize) -> Vec<usize> {
        let mut running: Vec<usize> = (0..self.nodes.len()).collect();
        for (_, writes) in self.by_key.iter().flatten() {
            for &[(_, previous), (_, write)] in writes.array_windows() {
                running[write] = later(running[previous], write);
            }
        }
        running
    }

    /// For each chain, its first write to a key that a node happened before.
    pub(crate) fn first_writes_after<'a>(
        &'a self,
        pasts: &'a Pasts,
        node: usize,
        key: u32,
    ) -> impl Iterator<Item = usize> + 'a {
        self.by_key[key as usize]
            .iter()
            .filter_map(move |(_, writes)| {
                let first =
                    writes.partition_point(|(_, write)| !self.is_before(pasts, node, *write));
                writes.get(first).map(|(_, write)| *write)
            })
    }

    /// For each chain, its first write to a key.
    pub(crate) fn first_writes(&self, key: u32) -> impl Iterator<Item = usize> + '_ {
        self.by_key[key as usize]
            .iter()
            .map(|(_, writes)| writes[0].1)
    }
}

impl Pasts {
    fn clock(&self, node: usize) -> &[u32] {
        &self.counts[node * self.chains..][..self.chains]
    }
}
