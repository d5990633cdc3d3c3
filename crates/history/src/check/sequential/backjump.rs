//! Searches for a sequentially consistent order by conflict-directed backjumping with nogood learning (Dechter, "Enhancement schemes
//! for constraint processing", 1990). It first fixes the write that each operation saw (its *source*). If values repeat, that is a
//! guess, and the search can't prove that there is no order.
//!
//! The search applies the operations in the order of their times. Before each, it applies whatever that one waits for: its
//! predecessor in the session, its source and, for a write, all readers of the value that it replaces. So the only choice is the
//! order of each key's writes. If operations wait for each other, the choices that make them wait are a *nogood*. The search goes
//! back to the last of these choices, and never makes all of them again.
//!
//! It needs no vector clocks, so the number of sessions does not matter. If the history is close to its real-time order, conflicts
//! are local, and the time is linear.
//!
//! A *node* is an operation's index in the graph. A *version* is the node of a write or, for the initial value of key `k`, the number
//! `nodes.len() + k`. An operation of *unknown outcome* never returned, and is applied only if another one saw it.

use std::mem;

use super::Found;
use crate::check::graph::Graph;
use crate::check::lists::Lists;
use crate::{Action, Operation, Steps, ValueId};

/// The position of a node that is not in the order, or not on the stack.
const ABSENT: usize = usize::MAX;
/// How many steps one look at a node costs.
const NODE_STEPS: u64 = 8;
/// How many steps the search gets back for each operation by which it gets further than before.
const EARNED_STEPS: u64 = 2_000;
/// How many nodes, choices and premises all nogoods together may hold.
const LEARNED_MAX: usize = 16 << 20;

/// Searches for an order. It starts with `patience` steps and never has more, but earns steps as it gets on. So a long history
/// gets time in proportion, and a hard part of it does not get all of that time.
pub(crate) fn backjump(operations: &[Operation], initial: &[ValueId], patience: u64) -> Found {
    let Some(mut search) = Search::new(operations, initial) else {
        return Found::Unknown;
    };
    let (mut next, mut furthest, mut learned) = (0, 0, 0);
    let steps = &mut Steps::new(patience);
    while let Some(operation) = search.graph.nodes.get(next) {
        if operation.ends.is_none() {
            next += 1;
            continue;
        }
        match search.apply_with_prerequisites(next, steps) {
            Ok(()) => next += 1,
            Err(nogood) if nogood.choices.is_empty() && search.has_guessed => {
                return Found::Unknown;
            }
            Err(nogood) if nogood.choices.is_empty() => return Found::No(search.proof(&nogood)),
            Err(nogood) => {
                learned += nogood.len();
                next = next.min(search.learn(nogood));
            }
        }
        if steps.is_spent() || learned > LEARNED_MAX {
            return Found::Unknown;
        }
        if next > furthest {
            furthest = next;
            *steps = Steps::new(patience.min(steps.remaining() + EARNED_STEPS));
        }
    }
    let lines = search
        .order
        .iter()
        .map(|(node, _)| search.graph.nodes[*node].line);
    Found::Yes(lines.collect())
}

/// The choice that one write comes before another one to the same key.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Choice {
    first: usize,
    second: usize,
}

/// Why some nodes wait. If they wait only for each other, it is a nogood: no order makes all of its choices.
#[derive(Default)]
struct Reason {
    choices: Vec<Choice>,
    /// The nodes that wait.
    nodes: Vec<usize>,
    /// The indices of the nogoods that it follows from.
    premises: Vec<usize>,
}

impl Reason {
    fn len(&self) -> usize {
        self.choices.len() + self.nodes.len() + self.premises.len()
    }

    fn merge(&mut self, mut other: Reason) {
        if other.len() > self.len() {
            mem::swap(self, &mut other);
        }
        self.choices.append(&mut other.choices);
        self.nodes.append(&mut other.nodes);
        self.premises.append(&mut other.premises);
    }
}

/// A node on the stack of those that wait. Each waits for the one above it.
struct Waiting {
    node: usize,
    /// The nodes that it could wait for instead.
    alternatives: Vec<usize>,
    reason: Reason,
    /// The lowest position on the stack that the alternatives so far have led back to.
    lowest: usize,
}

struct Search {
    graph: Graph,
    /// For each node that has to see a value, its version.
    sources: Vec<Option<usize>>,
    /// Whether some node may have seen another version instead.
    has_guessed: bool,
    /// For each version, the nodes that have to see it. Swaps come last.
    readers: Lists<usize>,
    /// For each version, how many of its first readers are known to be applied.
    readers_done: Vec<usize>,
    /// For each key, its current version.
    held: Vec<usize>,
    /// The nodes that are applied, each with the version that its key held before.
    order: Vec<(usize, usize)>,
    /// For each node, its position in `order`.
    positions: Vec<usize>,
    stack: Vec<Waiting>,
    /// For each node, its position in `stack`.
    depths: Vec<usize>,
    nogoods: Vec<Reason>,
    /// For each write, the indices of the nogoods with a choice in which it comes first.
    watches: Vec<Vec<usize>>,
}

impl Search {
    /// `None` if an operation saw a value that nobody wrote.
    fn new(operations: &[Operation], initial: &[ValueId]) -> Option<Self> {
        let graph = Graph::new(operations);
        let (nodes, count) = (&graph.nodes, graph.nodes.len());
        let (mut sources, mut has_guessed) = (vec![None; count], false);
        let mut happened = Vec::from_iter((0..count).filter(|node| nodes[*node].ends.is_some()));
        while let Some(node) = happened.pop() {
            let (operation, key) = (&nodes[node], nodes[node].key.0 as usize);
            if matches!(operation.action, Action::Write(_)) || sources[node].is_some() {
                continue;
            }
            let first = operation
                .action
                .can_observe(initial[key])
                .then_some(count + key);
            let mut writes = graph.seen_by(node).peekable();
            let early = writes.next_if(|write| {
                operation
                    .ends
                    .is_none_or(|ends| nodes[*write].begins <= ends)
            });
            let mut versions = early.into_iter().chain(first).chain(writes);
            let likeliest = versions.next()?;
            has_guessed = has_guessed || versions.next().is_some();
            sources[node] = Some(likeliest);
            // A swap that was seen has happened, even if its outcome is unknown.
            happened.extend((likeliest < count).then_some(likeliest));
        }
        let reads = |is_swap: bool| {
            let of_kind = (0..count).filter(move |node| nodes[*node].wrote().is_some() == is_swap);
            of_kind.filter_map(|node| Some((sources[node]?, node)))
        };
        let versions = count + initial.len();
        Some(Search {
            readers: Lists::new(versions, reads(false).chain(reads(true))),
            readers_done: vec![0; versions],
            held: (count..versions).collect(),
            order: Vec::new(),
            positions: vec![ABSENT; count],
            stack: Vec::new(),
            depths: vec![ABSENT; count],
            nogoods: Vec::new(),
            watches: vec![Vec::new(); count],
            sources,
            has_guessed,
            graph,
        })
    }

    /// Applies a node after all that it waits for, unless the steps run out. The error is a nogood.
    fn apply_with_prerequisites(&mut self, node: usize, steps: &mut Steps) -> Result<(), Reason> {
        self.push(node);
        while let Some(&Waiting { node, .. }) = self.stack.last()
            && steps.spend(NODE_STEPS)
        {
            match self.obstacle(node, steps) {
                Some((alternatives, reason)) => {
                    self.stack[self.depths[node]] = Waiting {
                        node,
                        alternatives,
                        reason,
                        lowest: ABSENT,
                    };
                    self.push_alternative()?;
                }
                None => {
                    self.apply(node);
                    self.pop();
                }
            }
        }
        Ok(())
    }

    /// If a node can't be next: some nodes of which one has to come before it, and why.
    fn obstacle(&mut self, node: usize, steps: &mut Steps) -> Option<(Vec<usize>, Reason)> {
        let positions = &self.positions;
        let is_missing = |node: &usize| positions.get(*node) == Some(&ABSENT);
        if !is_missing(&node) {
            return None;
        }
        let mut reason = Reason::default();
        let certain = [self.sources[node], self.graph.before(node)];
        if let Some(missing) = certain.into_iter().flatten().find(is_missing) {
            return Some((vec![missing], reason));
        }
        let operation = &self.graph.nodes[node];
        operation.wrote()?;

        let position = |other: usize| {
            if other == node {
                self.order.len()
            } else {
                positions[other]
            }
        };
        for &index in &self.watches[node] {
            let choices = self.nogoods[index].choices.iter();
            steps.spend(choices.len() as u64);
            let is_made = |choice: &Choice| position(choice.first) < position(choice.second);
            if choices.clone().all(is_made) {
                let (own, others): (Vec<Choice>, _) =
                    choices.partition(|choice| choice.first == node);
                (reason.choices, reason.premises) = (others, vec![index]);
                return Some((own.iter().map(|choice| choice.second).collect(), reason));
            }
        }

        let held = self.held[operation.key.0 as usize];
        let (readers, done) = (self.readers.get(held), &mut self.readers_done[held]);
        *done += readers[*done..]
            .iter()
            .take_while(|reader| !is_missing(reader))
            .count();
        let mut rest = readers[*done..].iter().copied();
        let reader = rest.find(|reader| *reader != node && is_missing(reader))?;
        // That an initial value comes first is no choice.
        if held < positions.len() {
            let (first, second) = (held, node);
            reason.choices.push(Choice { first, second });
        }
        Some((vec![reader], reason))
    }

    /// Pushes the next node that the top one could wait for. If each leads back into the stack, the same is tried for the nodes
    /// below, until some nodes wait only for each other. The error is their nogood.
    fn push_alternative(&mut self) -> Result<(), Reason> {
        let mut failed: Option<Waiting> = None;
        while let Some(top) = self.stack.last_mut() {
            if let Some(failed) = failed.take() {
                top.reason.merge(failed.reason);
                top.lowest = top.lowest.min(failed.lowest);
            }
            match top.alternatives.pop() {
                Some(next) if self.depths[next] == ABSENT => {
                    self.push(next);
                    break;
                }
                Some(next) => top.lowest = top.lowest.min(self.depths[next]),
                None => {
                    top.reason.nodes.push(top.node);
                    failed = self.pop();
                    if let Some(knot) = failed.take_if(|failed| failed.lowest == self.stack.len()) {
                        return Err(knot.reason);
                    }
                }
            }
        }
        Ok(())
    }

    fn push(&mut self, node: usize) {
        self.depths[node] = self.stack.len();
        self.stack.push(Waiting {
            node,
            alternatives: Vec::new(),
            reason: Reason::default(),
            lowest: ABSENT,
        });
    }

    fn pop(&mut self) -> Option<Waiting> {
        self.stack
            .pop()
            .inspect(|top| self.depths[top.node] = ABSENT)
    }

    fn apply(&mut self, node: usize) {
        if self.positions[node] == ABSENT {
            let operation = &self.graph.nodes[node];
            let held = &mut self.held[operation.key.0 as usize];
            self.positions[node] = self.order.len();
            self.order.push((node, *held));
            if operation.wrote().is_some() {
                *held = node;
            }
        }
    }

    /// Remembers a nogood, and undoes the last of its choices with all that came after it. Returns the lowest node that was undone.
    fn learn(&mut self, mut nogood: Reason) -> usize {
        while self.pop().is_some() {}
        nogood.choices.sort_unstable();
        nogood.choices.dedup();
        let mut last = 0;
        for choices in nogood.choices.chunk_by(|a, b| a.first == b.first) {
            self.watches[choices[0].first].push(self.nogoods.len());
            last = last.max(self.positions[choices[0].first]);
        }
        self.nogoods.push(nogood);
        let mut lowest = ABSENT;
        for (node, held) in self.order.drain(last..).rev() {
            self.positions[node] = ABSENT;
            self.held[self.graph.nodes[node].key.0 as usize] = held;
            if let Some(source) = self.sources[node] {
                self.readers_done[source] = 0;
            }
            lowest = lowest.min(node);
        }
        lowest
    }

    /// The operations that a nogood without choices follows from.
    fn proof(&self, nogood: &Reason) -> Vec<Operation> {
        let mut is_included = vec![false; self.graph.nodes.len()];
        let mut is_visited = vec![false; self.nogoods.len()];
        let mut reasons = vec![nogood];
        while let Some(reason) = reasons.pop() {
            reason
                .nodes
                .iter()
                .for_each(|node| is_included[*node] = true);
            for &premise in &reason.premises {
                if !mem::replace(&mut is_visited[premise], true) {
                    reasons.push(&self.nogoods[premise]);
                }
            }
        }
        let nodes = self.graph.nodes.iter().zip(is_included);
        nodes
            .filter_map(|(node, is_included)| is_included.then_some(*node))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use test_support::{exceeds, try_all};

    use super::*;
    use crate::Consistency;
    use crate::check::sequential::has_unique_values;
    use crate::tests::definitions::{Sort, is_sequential, random_history};
    use crate::tests::orders::replay;

    #[test]
    fn it_agrees_with_the_definition_and_decides_if_all_values_differ() {
        let (mut orders, mut proofs) = (0, 0);
        try_all(30_000, |case, random| {
            let history = random_history(random, Sort::of(case, (1, 8)));
            let (operations, initial) = (&history.operations, &history.initial);
            match backjump(operations, initial, 1_000_000) {
                Found::Yes(order) => {
                    replay(&history, Consistency::Sequential, &order);
                    orders += 1;
                }
                Found::No(_) => {
                    assert!(!is_sequential(&history), "{history:?}");
                    proofs += 1;
                }
                Found::Unknown => assert!(!has_unique_values(operations, initial), "{history:?}"),
            }
        });
        assert!(
            exceeds(orders, 3_000) && exceeds(proofs, 300),
            "{orders} {proofs}"
        );
    }
}
