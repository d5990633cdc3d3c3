//! Causal memory and causal convergence. Neither implies the other: see Bouajjani, Enea, Guerraoui and Hamza, "On verifying
//! causal consistency" (2017).
//!
//! If it is known which write each operation saw, "happened before" consists of session order and these pairs. All reads of a
//! transaction have the same past. [`memory`] judges causal memory by that. The history converges unless one of these is true:
//! - Something happened before itself.
//! - An operation saw a write, or the initial value, although another write had overwritten it, and that one happened
//!   before the operation.
//! - "Happened before" and "was overwritten by" form a circle. Of two writes that happened before an operation, the
//!   one that it saw is the later one.
//!
//! If an operation may have seen one of several writes, the search tries each. It begins with operations that have
//! only one possible write. A `cas` sees and writes at once. If its outcome is unknown, what it saw matters only if
//! something saw what it wrote. A failed `cas` saw any other value.
//!
//! Most choices have nothing to do with a contradiction, and trying them all again would take for ever. So the search begins anew
//! from time to time, with the operations that led to most contradictions (Boussemart et al., "Boosting systematic search by
//! weighting constraints", 2004).

use crate::check::graph::{Graph, Pasts};
use crate::check::parts;
use crate::check::sequential::without_causes;
use crate::proof::evidence;
use crate::{Action, History, Operation, Steps, ValueId, Verdict};

mod memory;
#[cfg(test)]
mod tests;

/// How many words the vectors of pasts may take.
const WORDS_MAX: usize = 64 << 20;

/// After how many contradictions the search first begins anew.
const FIRST_PATIENCE: usize = 8;

/// Who has to agree on the order of concurrent writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Model {
    /// Each session with itself.
    Memory,
    /// All sessions.
    Convergence,
}

/// Judges all operations.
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
    let Some(mut search) = Search::of(operations, initial, model) else {
        return Verdict::Unknown;
    };
    if search.is_kept(steps) {
        return Verdict::Yes;
    }
    if steps.is_spent() {
        return Verdict::Unknown;
    }
    let suspect = search.suspect.map(|node| search.graph.nodes[node].order());
    drop(search);
    let some = match (model, suspect) {
        (Model::Memory, Some(_)) => None,
        _ => without_causes(operations, initial, &mut Steps::new(evidence::STEPS)),
    };
    match (some, suspect) {
        (None, Some(suspect)) => {
            let place = operations.partition_point(|one| one.order() < suspect);
            Verdict::No(evidence::near(
                operations,
                place,
                &mut proves(initial, model),
            ))
        }
        (some, _) => proof(
            operations,
            initial,
            model,
            some.as_deref().unwrap_or(operations),
        ),
    }
}

/// One pass over a history. It may find operations that no causal order explains.
pub(crate) type Suspects = fn(&[Operation], &[ValueId]) -> Option<Vec<Operation>>;

/// The verdict "no" for both models, if one pass over the history shows it.
pub(crate) fn is_plainly_no(
    History {
        operations,
        initial,
        ..
    }: &History,
    suspects: Suspects,
) -> Option<Verdict> {
    let some = suspects(operations, initial)?;
    let mut proves = [Model::Memory, Model::Convergence].map(|model| proves(initial, model));
    let lines = evidence::of_sessions(operations, &some, &mut |some| {
        Some(proves[0](some)? && proves[1](some)?)
    });
    Some(Verdict::No(lines))
}

/// The verdict on operations that break a model. `some` of them are enough to prove it, or nearly enough.
fn proof(
    operations: &[Operation],
    initial: &[ValueId],
    model: Model,
    some: &[Operation],
) -> Verdict {
    Verdict::No(evidence::of_sessions(
        operations,
        some,
        &mut proves(initial, model),
    ))
}

/// Says whether some operations break a model, until the budget for evidence is spent.
fn proves(initial: &[ValueId], model: Model) -> impl FnMut(&[Operation]) -> Option<bool> {
    let mut steps = Steps::new(evidence::STEPS);
    move |some| is_kept(some, initial, model, &mut steps).map(|is_kept| !is_kept)
}

/// Whether the history certainly does not converge.
pub(crate) fn is_no(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> bool {
    is_kept(operations, initial, Model::Convergence, steps) == Some(false)
}

/// Whether the history certainly is not one of a causal memory.
pub(crate) fn is_no_memory(
    operations: &[Operation],
    initial: &[ValueId],
    steps: &mut Steps,
) -> bool {
    is_kept(operations, initial, Model::Memory, steps) == Some(false)
}

/// Whether the history keeps a model; `None` if the budget is too small.
fn is_kept(
    operations: &[Operation],
    initial: &[ValueId],
    model: Model,
    steps: &mut Steps,
) -> Option<bool> {
    let is_kept = Search::of(operations, initial, model)?.is_kept(steps);
    (is_kept || !steps.is_spent()).then_some(is_kept)
}

/// What an operation saw.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Source {
    Initial,
    /// The write of this node.
    Of(usize),
}

/// The result of following what is known.
enum Known {
    /// It leads to a contradiction.
    No,
    /// It explains every operation.
    Yes,
    /// This node may have seen one of several writes. The likeliest is the last.
    Open(usize, Vec<Source>),
}

struct Search<'a> {
    graph: Graph,
    initial: &'a [ValueId],
    model: Model,
    /// A node near the last contradiction.
    suspect: Option<usize>,
    /// By node, what the search assumes that it saw.
    sources: Vec<Option<Source>>,
    /// The nodes whose source is assumed, in order.
    taken: Vec<usize>,
    /// By node, in how many contradictions it had a part.
    weights: Vec<u32>,
}

/// A choice that the search made, with what is left to try.
struct Choice {
    /// How many sources were assumed before.
    taken: usize,
    node: usize,
    left: Vec<Source>,
}

impl<'a> Search<'a> {
    /// `None` if it would need too much memory.
    fn of(operations: &[Operation], initial: &'a [ValueId], model: Model) -> Option<Self> {
        let graph = Graph::of(operations);
        (graph.size() <= WORDS_MAX).then(|| Search {
            sources: vec![None; graph.nodes.len()],
            weights: vec![0; graph.nodes.len()],
            graph,
            initial,
            model,
            suspect: None,
            taken: Vec::new(),
        })
    }

    fn is_kept(&mut self, steps: &mut Steps) -> bool {
        let mut choices: Vec<Choice> = Vec::new();
        let (mut contradictions, mut patience) = (0, FIRST_PATIENCE);
        loop {
            let (node, mut left) = match self.follow(steps) {
                _ if steps.is_spent() => return false,
                Known::Yes => return true,
                Known::Open(node, left) => {
                    if choices.is_empty() && self.guess(steps) {
                        return true;
                    }
                    (node, left)
                }
                Known::No => {
                    // Goes back to the last choice with something left to try.
                    let tried = choices.iter().rposition(|choice| !choice.left.is_empty());
                    let Some(tried) = tried else { return false };
                    self.weights[choices[choices.len() - 1].node] += 1;
                    contradictions += 1;
                    // To begin anew must not cost more than the contradictions did.
                    if contradictions > patience + choices.len() {
                        (contradictions, patience) = (0, patience + patience / 2);
                        self.forget(choices[0].taken);
                        choices.clear();
                        continue;
                    }
                    choices.truncate(tried + 1);
                    let Some(choice) = choices.pop() else {
                        return false;
                    };
                    self.forget(choice.taken);
                    (choice.node, choice.left)
                }
            };
            let next = left.pop();
            choices.push(Choice {
                taken: self.taken.len(),
                node,
                left,
            });
            if let Some(next) = next {
                self.take(node, next);
            }
        }
    }

    fn take(&mut self, node: usize, source: Source) {
        self.sources[node] = Some(source);
        self.taken.push(node);
    }

    fn forget(&mut self, taken: usize) {
        for node in self.taken.drain(taken..) {
            self.sources[node] = None;
        }
    }

    /// Sets every source that can only be one, until all others have a choice or there is a contradiction.
    fn follow(&mut self, steps: &mut Steps) -> Known {
        loop {
            let edges = edges(&self.sources);
            let Some(pasts) = self.graph.pasts(&edges, steps) else {
                return Known::No;
            };
            if !self.is_consistent(&pasts, edges, steps) {
                return Known::No;
            }
            let mut open: Option<usize> = None;
            let taken = self.taken.len();
            for node in self.asked() {
                match self.possible(&pasts, node, 2, steps).as_slice() {
                    [] => {
                        self.suspect = Some(node);
                        self.weights[node] += 1;
                        return Known::No;
                    }
                    [only] => self.take(node, *only),
                    _ if open.is_some_and(|open| self.weights[open] >= self.weights[node]) => {}
                    _ => open = Some(node),
                }
                if steps.is_spent() {
                    return Known::No;
                }
            }
            if self.taken.len() == taken {
                return open.map_or(Known::Yes, |node| {
                    let mut possible = self.possible(&pasts, node, usize::MAX, steps);
                    possible.reverse();
                    Known::Open(node, possible)
                });
            }
        }
    }

    /// The operations that saw something, if it is not known what.
    fn asked(&self) -> Vec<usize> {
        let mut is_seen = vec![false; self.sources.len()];
        for source in self.sources.iter().flatten() {
            if let Source::Of(write) = source {
                is_seen[*write] = true;
            }
        }
        let is_asked = |node: &usize| {
            let operation = &self.graph.nodes[*node];
            let may_be = operation.ends.is_some() || is_seen[*node];
            may_be && self.sources[*node].is_none() && !matches!(operation.action, Action::Write(_))
        };
        (0..self.sources.len()).filter(is_asked).collect()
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
            for write in graph.last_writes(pasts, graph.end_of_step(node), graph.nodes[node].key.0)
            {
                steps.take(1);
                match source {
                    Source::Initial => return false,
                    Source::Of(seen) if *seen == write => {}
                    Source::Of(seen) if graph.is_before(pasts, *seen, write) => return false,
                    Source::Of(seen) => edges.push((write, *seen)),
                }
            }
        }
        graph.order(&edges).is_some()
    }

    /// What a node may have seen, according to the known "happened before". It returns at most `most` sources, the
    /// likeliest first.
    fn possible(&self, pasts: &Pasts, node: usize, most: usize, steps: &mut Steps) -> Vec<Source> {
        let graph = &self.graph;
        let operation = &graph.nodes[node];
        let key = operation.key.0;
        let lasts: Vec<usize> = graph.last_writes(pasts, node, key).collect();
        let mut possible = Vec::new();
        for write in graph.seen_by(node) {
            if possible.len() == most {
                return possible;
            }
            steps.take(1 + lasts.len() as u64);
            let is_overwritten =
                |last: &usize| *last != write && graph.is_before(pasts, write, *last);
            if !graph.is_before(pasts, node, write) && !lasts.iter().any(is_overwritten) {
                possible.push(Source::Of(write));
            }
        }
        if lasts.is_empty() && self.shows(operation, self.initial[key as usize]) {
            possible.push(Source::Initial);
        }
        possible
    }

    fn shows(&self, operation: &Operation, value: ValueId) -> bool {
        match operation.action {
            Action::Read(seen) | Action::Swap(seen, _) => seen == value,
            Action::NoSwap(not) => not != value,
            Action::Write(_) => false,
        }
    }

    /// Assumes the likeliest source for each operation, by time, and checks whether these agree.
    fn guess(&mut self, steps: &mut Steps) -> bool {
        let taken = self.taken.len();
        let mut order: Vec<usize> = (0..self.sources.len()).collect();
        order.sort_by_key(|node| {
            let operation = &self.graph.nodes[*node];
            match (operation.wrote(), operation.ends) {
                (None, Some(ends)) => (ends, 1),
                _ => (operation.begins, 0),
            }
        });
        let asked = self.asked();
        let mut pasts = self.graph.no_pasts();
        for node in order {
            if let Some(before) = self.graph.before(node) {
                self.graph.inherit(&mut pasts, before, node);
            }
            if asked.binary_search(&node).is_ok()
                && let Some(source) = self.possible(&pasts, node, 1, steps).first()
            {
                self.take(node, *source);
            }
            if let Some(Source::Of(write)) = self.sources[node] {
                self.graph.inherit(&mut pasts, write, node);
            }
            if steps.is_spent() {
                break;
            }
        }
        if matches!(self.follow(steps), Known::Yes) {
            return true;
        }
        self.forget(taken);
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
