//! Checks causal memory and causal convergence by a backtracking search for the write that each operation read from (its
//! *source*). Neither implies the other: see Bouajjani, Enea, Guerraoui and Hamza, "On verifying causal consistency" (2017).
//!
//! If it is known which write each operation saw, "happened before" consists of session order and these pairs. All reads of a
//! transaction have the same past. [`memory`] judges causal memory by that. The history converges unless one of these is true:
//! - Something happened before itself.
//! - An operation saw a write, or the initial value, although another write had overwritten it, and that one happened
//!   before the operation.
//! - "Happened before" and "was overwritten by" form a cycle. Of two writes that happened before an operation, the
//!   one that it saw is the later one.
//!
//! If an operation may have seen one of several writes, the search tries each. It begins with operations that have
//! only one possible write. A `cas` sees and writes at once. If its outcome is unknown, what it saw matters only if
//! something saw what it wrote. A failed `cas` saw any other value.
//!
//! Most choices have nothing to do with a contradiction, and trying them all again would take for ever. So the search restarts
//! from time to time, with the operations that led to most contradictions (Boussemart et al., "Boosting systematic search by
//! weighting constraints", 2004).
//! A violation comes with a *proof*: a few lines of the file that violate the model on their own. The module `evidence` shrinks
//! proofs. `Steps` is the remaining budget of work. `initial` has the first value of each key.

use crate::check::graph::{Graph, Pasts};
use crate::check::parts;
use crate::check::sequential::causal_cycle;
use crate::proof::evidence;
use crate::{Action, History, Operation, Steps, ValueId, Verdict};

mod memory;
#[cfg(test)]
mod tests;

/// How many 32-bit words the vector clocks may take.
const WORDS_MAX: usize = 64 << 20;

/// After how many contradictions the search first restarts.
const FIRST_RESTART_LIMIT: usize = 8;

/// Who has to agree on the order of concurrent writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Model {
    /// Each session with itself.
    Memory,
    /// All sessions.
    Convergence,
}

/// Judges a history. Its *parts*, which share no session and no key, are judged one by one.
pub(crate) fn judge(history: &History, model: Model, steps: &mut Steps) -> Verdict {
    parts::judge(history, steps, |operations, initial, steps| {
        judge_part(operations, initial, model, steps)
    })
}

fn judge_part(
    operations: &[Operation],
    initial: &[ValueId],
    model: Model,
    steps: &mut Steps,
) -> Verdict {
    let Some(mut search) = Search::new(operations, initial, model) else {
        return Verdict::Unknown;
    };
    if search.is_satisfied(steps) {
        return Verdict::Yes;
    }
    if steps.is_spent() {
        return Verdict::Unknown;
    }
    // The operation near which the search failed. Its sort key finds it again in `operations`.
    let suspect = search
        .suspect
        .map(|node| search.graph.nodes[node].sort_key());
    drop(search);
    // The proof is shrunk from a causal cycle if there is one, and otherwise from the operations around the suspect. For causal
    // memory the suspect comes first, because `causal_cycle` looks for a violation of convergence.
    let subset = match (model, suspect) {
        (Model::Memory, Some(_)) => None,
        _ => causal_cycle(operations, initial, &mut Steps::new(evidence::STEPS)),
    };
    match (subset, suspect) {
        (None, Some(suspect)) => {
            let index = operations.partition_point(|op| op.sort_key() < suspect);
            Verdict::No(evidence::minimal_lines_near(
                operations,
                index,
                &mut violation_test(initial, model),
            ))
        }
        (subset, _) => minimized_no(
            operations,
            initial,
            model,
            subset.as_deref().unwrap_or(operations),
        ),
    }
}

/// A single pass over a history that may find operations which no causal order explains.
pub(crate) type Suspects = fn(&[Operation], &[ValueId]) -> Option<Vec<Operation>>;

/// Returns a `no` that holds for both models, if `suspects` finds a violation.
pub(crate) fn quick_violation(
    History {
        operations,
        initial,
        ..
    }: &History,
    suspects: Suspects,
) -> Option<Verdict> {
    let subset = suspects(operations, initial)?;
    let [mut memory, mut convergence] =
        [Model::Memory, Model::Convergence].map(|model| violation_test(initial, model));
    let lines = evidence::minimal_lines(operations, &subset, &mut |subset| {
        Some(memory(subset)? && convergence(subset)?)
    });
    Some(Verdict::No(lines))
}

/// Returns a `no` with a minimized proof. The operations in `subset` are enough to prove the violation, or nearly enough.
fn minimized_no(
    operations: &[Operation],
    initial: &[ValueId],
    model: Model,
    subset: &[Operation],
) -> Verdict {
    Verdict::No(evidence::minimal_lines(
        operations,
        subset,
        &mut violation_test(initial, model),
    ))
}

/// Returns a test of whether some operations violate the model. The test gives `None` once the budget for evidence is spent.
fn violation_test(initial: &[ValueId], model: Model) -> impl FnMut(&[Operation]) -> Option<bool> {
    let mut steps = Steps::new(evidence::STEPS);
    move |subset| is_satisfied(subset, initial, model, &mut steps).map(|is_satisfied| !is_satisfied)
}

/// Whether the history certainly does not converge.
pub(crate) fn is_violated(
    operations: &[Operation],
    initial: &[ValueId],
    steps: &mut Steps,
) -> bool {
    is_satisfied(operations, initial, Model::Convergence, steps) == Some(false)
}

/// Whether the history certainly is not one of a causal memory.
pub(crate) fn violates_memory(
    operations: &[Operation],
    initial: &[ValueId],
    steps: &mut Steps,
) -> bool {
    is_satisfied(operations, initial, Model::Memory, steps) == Some(false)
}

/// Whether the history keeps a model; `None` if the budget is too small.
fn is_satisfied(
    operations: &[Operation],
    initial: &[ValueId],
    model: Model,
    steps: &mut Steps,
) -> Option<bool> {
    let is_satisfied = Search::new(operations, initial, model)?.is_satisfied(steps);
    (is_satisfied || !steps.is_spent()).then_some(is_satisfied)
}

/// Where the value that an operation saw came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Source {
    Initial,
    /// The write of this node.
    Of(usize),
}

/// The result of propagating the assumed sources.
enum Propagation {
    /// The sources contradict each other.
    Conflict,
    /// The sources explain every operation.
    Complete,
    /// This node may have seen one of several writes. The likeliest is the last.
    Open(usize, Vec<Source>),
}

struct Search<'a> {
    graph: Graph,
    initial: &'a [ValueId],
    model: Model,
    /// A node near the last contradiction.
    suspect: Option<usize>,
    /// For each node, what the search assumes that it saw.
    sources: Vec<Option<Source>>,
    /// The nodes whose source is assumed, in order.
    assumed: Vec<usize>,
    /// For each node, in how many contradictions it had a part.
    weights: Vec<u32>,
}

/// A choice that the search made, with what is left to try.
struct Choice {
    /// How many sources were assumed before.
    assumed: usize,
    node: usize,
    untried: Vec<Source>,
}

impl<'a> Search<'a> {
    /// `None` if it would need too much memory.
    fn new(operations: &[Operation], initial: &'a [ValueId], model: Model) -> Option<Self> {
        let graph = Graph::new(operations);
        (graph.size() <= WORDS_MAX).then(|| Search {
            sources: vec![None; graph.nodes.len()],
            weights: vec![0; graph.nodes.len()],
            graph,
            initial,
            model,
            suspect: None,
            assumed: Vec::new(),
        })
    }

    fn is_satisfied(&mut self, steps: &mut Steps) -> bool {
        let mut choices: Vec<Choice> = Vec::new();
        let (mut contradictions, mut restart_limit) = (0, FIRST_RESTART_LIMIT);
        loop {
            let (node, mut untried) = match self.propagate(steps) {
                _ if steps.is_spent() => return false,
                Propagation::Complete => return true,
                Propagation::Open(node, untried) => {
                    if choices.is_empty() && self.try_likeliest(steps) {
                        return true;
                    }
                    (node, untried)
                }
                Propagation::Conflict => {
                    // Goes back to the last choice with something left to try.
                    let tried = choices
                        .iter()
                        .rposition(|choice| !choice.untried.is_empty());
                    let Some(tried) = tried else { return false };
                    self.weights[choices[choices.len() - 1].node] += 1;
                    contradictions += 1;
                    // A restart must not cost more than the contradictions did.
                    if contradictions > restart_limit + choices.len() {
                        (contradictions, restart_limit) = (0, restart_limit + restart_limit / 2);
                        self.retract(choices[0].assumed);
                        choices.clear();
                        continue;
                    }
                    choices.truncate(tried + 1);
                    let Some(choice) = choices.pop() else {
                        return false;
                    };
                    self.retract(choice.assumed);
                    (choice.node, choice.untried)
                }
            };
            let next = untried.pop();
            choices.push(Choice {
                assumed: self.assumed.len(),
                node,
                untried,
            });
            if let Some(next) = next {
                self.assume(node, next);
            }
        }
    }

    fn assume(&mut self, node: usize, source: Source) {
        self.sources[node] = Some(source);
        self.assumed.push(node);
    }

    fn retract(&mut self, assumed: usize) {
        for node in self.assumed.drain(assumed..) {
            self.sources[node] = None;
        }
    }

    /// Sets every source that can only be one, until all others have a choice or there is a contradiction.
    fn propagate(&mut self, steps: &mut Steps) -> Propagation {
        loop {
            let edges = edges(&self.sources);
            let Some(pasts) = self.graph.pasts(&edges, steps) else {
                return Propagation::Conflict;
            };
            if !self.is_consistent(&pasts, edges, steps) {
                return Propagation::Conflict;
            }
            let mut open: Option<usize> = None;
            let assumed = self.assumed.len();
            for node in self.unresolved() {
                match self.candidates(&pasts, node, 2, steps).as_slice() {
                    [] => {
                        self.suspect = Some(node);
                        self.weights[node] += 1;
                        return Propagation::Conflict;
                    }
                    [only] => self.assume(node, *only),
                    _ if open.is_some_and(|open| self.weights[open] >= self.weights[node]) => {}
                    _ => open = Some(node),
                }
                if steps.is_spent() {
                    return Propagation::Conflict;
                }
            }
            if self.assumed.len() == assumed {
                return open.map_or(Propagation::Complete, |node| {
                    let mut candidates = self.candidates(&pasts, node, usize::MAX, steps);
                    candidates.reverse();
                    Propagation::Open(node, candidates)
                });
            }
        }
    }

    /// The operations that saw something, if it is not known what.
    fn unresolved(&self) -> Vec<usize> {
        let mut is_seen = vec![false; self.sources.len()];
        for source in self.sources.iter().flatten() {
            if let Source::Of(write) = source {
                is_seen[*write] = true;
            }
        }
        let is_unresolved = |node: &usize| {
            let operation = &self.graph.nodes[*node];
            let took_effect = operation.ends.is_some() || is_seen[*node];
            took_effect
                && self.sources[*node].is_none()
                && !matches!(operation.action, Action::Write(_))
        };
        (0..self.sources.len()).filter(is_unresolved).collect()
    }

    /// Whether the assumed sources agree with each other.
    fn is_consistent(
        &mut self,
        pasts: &Pasts,
        mut edges: Vec<(usize, usize)>,
        steps: &mut Steps,
    ) -> bool {
        let graph = &self.graph;
        if self.model == Model::Memory {
            let found = memory::contradiction(graph, &self.sources, pasts, &edges, steps);
            self.suspect = found.or(self.suspect);
            return found.is_none();
        }
        for (node, source) in self.sources.iter().enumerate() {
            let Some(source) = source else { continue };
            for write in graph.last_writes(
                pasts,
                graph.end_of_transaction(node),
                graph.nodes[node].key.0,
            ) {
                steps.spend(1);
                match source {
                    Source::Initial => return false,
                    Source::Of(seen) if *seen == write || graph.is_before(pasts, write, *seen) => {}
                    Source::Of(seen) if graph.is_before(pasts, *seen, write) => return false,
                    Source::Of(seen) => edges.push((write, *seen)),
                }
            }
        }
        graph.order(&edges).is_some()
    }

    /// What a node may have seen, according to the known "happened before". Returns at most `max` sources, the
    /// likeliest first.
    fn candidates(&self, pasts: &Pasts, node: usize, max: usize, steps: &mut Steps) -> Vec<Source> {
        let graph = &self.graph;
        let operation = &graph.nodes[node];
        let key = operation.key.0;
        let last_writes: Vec<usize> = graph.last_writes(pasts, node, key).collect();
        let mut candidates = Vec::new();
        for write in graph.seen_by(node) {
            if candidates.len() == max {
                return candidates;
            }
            steps.spend(1 + last_writes.len() as u64);
            let is_overwritten =
                |last: &usize| *last != write && graph.is_before(pasts, write, *last);
            if !graph.is_before(pasts, node, write) && !last_writes.iter().any(is_overwritten) {
                candidates.push(Source::Of(write));
            }
        }
        if last_writes.is_empty() && operation.action.can_observe(self.initial[key as usize]) {
            candidates.push(Source::Initial);
        }
        candidates
    }

    /// Assumes the likeliest source for each operation, by time, and checks whether these agree.
    fn try_likeliest(&mut self, steps: &mut Steps) -> bool {
        let assumed = self.assumed.len();
        let mut order: Vec<usize> = (0..self.sources.len()).collect();
        order.sort_by_key(|node| {
            let operation = &self.graph.nodes[*node];
            match (operation.wrote(), operation.ends) {
                (None, Some(ends)) => (ends, 1),
                _ => (operation.begins, 0),
            }
        });
        let unresolved = self.unresolved();
        let mut pasts = self.graph.no_pasts();
        for node in order {
            if let Some(before) = self.graph.before(node) {
                self.graph.inherit(&mut pasts, before, node);
            }
            if unresolved.binary_search(&node).is_ok()
                && let Some(source) = self.candidates(&pasts, node, 1, steps).first()
            {
                self.assume(node, *source);
            }
            if let Some(Source::Of(write)) = self.sources[node] {
                self.graph.inherit(&mut pasts, write, node);
            }
            if steps.is_spent() {
                break;
            }
        }
        if matches!(self.propagate(steps), Propagation::Complete) {
            return true;
        }
        self.retract(assumed);
        false
    }
}

/// An edge from each write to each operation that saw it.
fn edges(sources: &[Option<Source>]) -> Vec<(usize, usize)> {
    let seen = sources.iter().zip(0..);
    let edge = |(source, node): (&Option<Source>, usize)| match source {
        Some(Source::Of(write)) => Some((*write, node)),
        _ => None,
    };
    seen.filter_map(edge).collect()
}
