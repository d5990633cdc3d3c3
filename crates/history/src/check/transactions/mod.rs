//! Checks histories with read-only transactions, which read several keys atomically.
//!
//! Such a transaction is several reads on one line. Each of them may be right alone although the store never held all their
//! values together (read skew), or although two transactions saw two writes in opposite orders (a long fork).
//!
//! A *step* is a transaction or a single operation. [`Steps`], in contrast, is the budget of the search.
//! An operation that never returned (its `ends` is `None`) has an *unknown outcome*. An order is a list of line numbers of the
//! file.

use std::collections::BTreeSet;

use crate::check::touching::overlapping;
use crate::check::{Decision, sequential, splitmix64};
use crate::proof::evidence;
use crate::{Action, History, KeyId, Operation, Steps, ValueId, Verdict};

#[cfg(test)]
mod tests;

/// What it costs to remember a state of the search, in units of the budget.
const STATE_STEPS: u64 = 100;

/// Whether a transaction reads several keys.
pub(crate) fn has_any(operations: &[Operation]) -> bool {
    operations
        .array_windows()
        .any(|[a, b]| a.is_same_transaction(b))
}

/// Whether one order of all steps explains them and respects real time.
pub(crate) fn linearizable(history: &History, budget: &mut Steps) -> Decision {
    let is_timed = true;
    judge(history, is_timed, budget)
}

/// Whether one order of all steps explains them and keeps the order of each session.
pub(crate) fn sequential(history: &History, budget: &mut Steps) -> Decision {
    // First tries the checker for single operations, with the reads of each transaction repeated: `x y` becomes `x y x y`. If
    // both rounds see the same versions, all of them were there at once, between the rounds. A `yes` only holds if no key gets
    // a value twice, because otherwise equal values may be different versions.
    let rounds = |step: &[Operation]| step.repeat(if step.len() > 1 { 2 } else { 1 });
    let all = history.operations.chunk_by(Operation::is_same_transaction);
    let twice = History {
        operations: all.flat_map(rounds).collect(),
        ..history.clone()
    };
    let decision = sequential::judge(&twice, &mut Steps::new(budget.remaining()));
    match decision.verdict {
        Verdict::No(_) => decision,
        Verdict::Yes if !repeats_a_value(history) => {
            Decision::yes(collapse_rounds(&decision.order))
        }
        _ => {
            let is_timed = false;
            judge(history, is_timed, budget)
        }
    }
}

/// Turns an order in which each transaction has two rounds of reads into an order of steps. Each step goes where its first
/// round ends.
fn collapse_rounds(order: &[u32]) -> Vec<u32> {
    let mut indices: Vec<(u32, usize)> = order.iter().copied().zip(0..).collect();
    indices.sort_unstable();
    // The operations of a step have the same line.
    let steps = indices.chunk_by(|(line, _), (other, _)| line == other);
    let end_of_first_round = |step: &[(u32, usize)]| {
        let (_, index) = step[(step.len() - 1) / 2];
        index
    };
    let mut middles: Vec<usize> = steps.map(end_of_first_round).collect();
    middles.sort_unstable();
    middles.into_iter().map(|index| order[index]).collect()
}

/// Whether a key may hold a value, lose it and get it again.
fn repeats_a_value(history: &History) -> bool {
    let written = history.operations.iter();
    let written = written.filter_map(|op| Some((op.key, op.wrote()?)));
    let initial = (0..).map(KeyId).zip(history.initial.iter().copied());
    let mut all: Vec<(KeyId, ValueId)> = written.chain(initial).collect();
    all.sort_unstable();
    all.array_windows().any(|[a, b]| a == b)
}

/// Searches for an order of the steps, which must respect real time if `is_timed`. Gives up if a session overlaps with itself.
fn judge(history: &History, is_timed: bool, budget: &mut Steps) -> Decision {
    let (operations, initial) = (&history.operations, &history.initial);
    if overlapping(operations).is_some() {
        return Verdict::Unknown.into();
    }
    let mut search = Search::new(operations, initial, is_timed);
    match search.has_order(budget) {
        Some(true) => {
            let order = search.order.iter();
            Decision::yes(order.map(|(step, _)| search.first_of(*step).line).collect())
        }
        None => Verdict::Unknown.into(),
        Some(false) => {
            // The proof is a few lines that have no order either. They are looked for near where the search got stuck.
            let (stuck_at, _) = search.furthest;
            let stuck = operations.partition_point(|op| op.begins < stuck_at);
            let mut budget = Steps::new(evidence::STEPS);
            Verdict::No(evidence::minimal_lines_near(
                operations,
                stuck,
                &mut |subset| {
                    budget.spend((subset.len() + initial.len() + history.sessions.len()) as u64);
                    let has_order = Search::new(subset, initial, is_timed).has_order(&mut budget);
                    has_order.map(|has_order| !has_order)
                },
            ))
            .into()
        }
    }
}

/// A transaction, or a single operation.
#[derive(Clone, Copy)]
struct Step<'a> {
    operations: &'a [Operation],
    /// How many steps its session has finished before it.
    after: usize,
}

/// A search for an order of the steps, depth first, which visits no state twice.
struct Search<'a> {
    is_timed: bool,
    steps: Vec<Step<'a>>,
    /// For each session, its steps that returned, and how many of them are in the order.
    sessions: Vec<(Vec<usize>, usize)>,
    /// The steps of unknown outcome whose value somebody may have seen.
    unknown: Vec<usize>,
    is_applied: Vec<bool>,
    /// For each key, its value.
    held: Vec<ValueId>,
    /// All pairs of a key and a value that occur, sorted.
    values: Vec<(KeyId, ValueId)>,
    /// By entry of `values`, how many operations that are not yet in the order saw it, and how many write it.
    left: Vec<(u32, u32)>,
    /// The order so far, each step with the value that its key held before.
    order: Vec<(usize, ValueId)>,
    /// A hash of `is_applied` and `held`.
    state: u128,
    /// For the longest partial order so far: the invocation time of the first step that it lacks, and its length.
    furthest: (u32, usize),
}

impl<'a> Search<'a> {
    fn new(operations: &'a [Operation], initial: &[ValueId], is_timed: bool) -> Self {
        let mentioned = operations.iter().flat_map(|op| {
            let values = [op.expected(), op.wrote()].into_iter().flatten();
            values.map(|value| (op.key, value))
        });
        let mut values: Vec<(KeyId, ValueId)> = mentioned.collect();
        values.sort_unstable();
        values.dedup();
        let mut search = Search {
            is_timed,
            steps: Vec::new(),
            sessions: Vec::new(),
            unknown: Vec::new(),
            is_applied: Vec::new(),
            held: initial.to_vec(),
            left: vec![(0, 0); values.len()],
            values,
            order: Vec::new(),
            state: 0,
            furthest: (0, 0),
        };
        for operations in operations.chunk_by(Operation::is_same_transaction) {
            let (number, session) = (search.steps.len(), operations[0].session.0 as usize);
            if search.sessions.len() <= session {
                search.sessions.resize(session + 1, (Vec::new(), 0));
            }
            let (session_steps, _) = &mut search.sessions[session];
            let after = session_steps.len();
            match operations[0].ends {
                Some(_) => session_steps.push(number),
                None => search.unknown.push(number),
            }
            search.steps.push(Step { operations, after });
            search.is_applied.push(false);
            search.adjust_counts(number, 1);
        }
        search
    }

    /// Whether an order exists; `None` if the budget is too small.
    fn has_order(&mut self, budget: &mut Steps) -> Option<bool> {
        let mut visited = BTreeSet::new();
        // For each choice on the way: how long the order was, and the writes that are left to try.
        let mut choices: Vec<(usize, Vec<usize>)> = Vec::new();
        loop {
            let ready = self.apply_reads(budget)?;
            let Some(first) = ready.first() else {
                return Some(true);
            };
            if self.order.len() >= self.furthest.1 {
                self.furthest = (self.first_of(*first).begins, self.order.len());
            }
            if visited.insert(self.state) {
                budget.spend(STATE_STEPS + (self.unknown.len() * ready.len()) as u64);
                choices.push((self.order.len(), self.writes(&ready)));
            }
            loop {
                let Some((length, left)) = choices.last_mut() else {
                    return Some(false);
                };
                let Some(next) = left.pop() else {
                    choices.pop();
                    continue;
                };
                self.backtrack(*length);
                self.apply(next);
                break;
            }
        }
    }

    /// Takes every read that fits, because it changes nothing. Returns the steps that may come next, in the order of the
    /// history; `None` if the budget is spent.
    fn apply_reads(&mut self, budget: &mut Steps) -> Option<Vec<usize>> {
        loop {
            budget
                .spend(8 + 2 * self.sessions.len() as u64)
                .then_some(())?;
            let deadline = self.deadline();
            let ready = self
                .heads()
                .filter(|step| self.first_of(*step).begins <= deadline);
            let mut ready: Vec<usize> = ready.collect();
            let length = self.order.len();
            for step in &ready {
                if self.first_of(*step).wrote().is_none() && self.fits(*step) {
                    self.apply(*step);
                }
            }
            if self.order.len() == length {
                ready.sort_unstable();
                return Some(ready);
            }
        }
    }

    /// The next step of each session.
    fn heads(&self) -> impl Iterator<Item = usize> {
        let sessions = self.sessions.iter();
        sessions.filter_map(|(session_steps, applied)| session_steps.get(*applied).copied())
    }

    /// The last moment at which the next step of the order may begin.
    fn deadline(&self) -> u32 {
        let ends = self.heads().filter_map(|step| self.first_of(step).ends);
        if self.is_timed {
            ends.min().unwrap_or(u32::MAX)
        } else {
            u32::MAX
        }
    }

    /// The writes that may come next, the likeliest last.
    fn writes(&self, ready: &[usize]) -> Vec<usize> {
        let deadline = self.deadline();
        let unknown = self.unknown.iter().copied().filter(|step| {
            let first = self.first_of(*step);
            let (_, applied) = self.sessions[first.session.0 as usize];
            !self.is_applied[*step]
                && first.begins <= deadline
                && self.steps[*step].after <= applied
        });
        let unknown: Vec<usize> = unknown.collect();
        // A write of unknown outcome precedes nothing, so it can wait until a step needs its value.
        let swaps = unknown.iter();
        let swaps = swaps.filter(|step| self.first_of(**step).expected().is_some());
        let waiting = ready.iter().chain(swaps);
        let waiting: Vec<&Operation> = waiting
            .flat_map(|step| self.steps[*step].operations)
            .collect();
        let is_needed = |step: &&usize| {
            let write = self.first_of(**step);
            waiting.iter().any(|op| {
                let is_any_other = matches!(op.action, Action::NoSwap(_));
                op.key == write.key && (is_any_other || op.expected() == write.wrote())
            })
        };
        let all = unknown.iter().filter(is_needed).chain(ready.iter().rev());
        let may_write =
            |step: &usize| self.fits(*step) && self.is_harmless_write(self.first_of(*step));
        all.copied().filter(may_write).collect()
    }

    /// Whether a step finds what the keys hold.
    fn fits(&self, step: usize) -> bool {
        self.steps[step].operations.iter().all(|op| {
            let held = self.held[op.key.0 as usize];
            match op.action {
                Action::NoSwap(not) => held != not,
                _ => op.expected().is_none_or(|value| value == held),
            }
        })
    }

    /// Whether the operation is a write that replaces no value which is still to be seen and can't come back.
    fn is_harmless_write(&self, write: &Operation) -> bool {
        let held = (write.key, self.held[write.key.0 as usize]);
        let index = self.values.binary_search(&held);
        let (readers, writers) = index.map_or((0, 0), |index| self.left[index]);
        write.wrote().is_some() && (writers > 0 || readers <= u32::from(write.saw().is_some()))
    }

    fn apply(&mut self, step: usize) {
        let first = *self.first_of(step);
        let held = self.held[first.key.0 as usize];
        self.order.push((step, held));
        self.toggle(step, first.wrote().unwrap_or(held));
    }

    fn backtrack(&mut self, length: usize) {
        while self.order.len() > length
            && let Some((step, held)) = self.order.pop()
        {
            self.toggle(step, held);
        }
    }

    /// Puts a step into the order or takes it out again. Then its key holds this value.
    fn toggle(&mut self, step: usize, value: ValueId) {
        let first = *self.first_of(step);
        self.is_applied[step] ^= true;
        let change: i8 = if self.is_applied[step] { 1 } else { -1 };
        self.adjust_counts(step, -i32::from(change));
        if first.ends.is_some() {
            let (_, applied) = &mut self.sessions[first.session.0 as usize];
            *applied = applied.wrapping_add_signed(change.into());
        }
        let old = std::mem::replace(&mut self.held[first.key.0 as usize], value);
        let key = first.key.0;
        self.state ^= hash(u32::MAX, step as u32) ^ hash(key, old.0) ^ hash(key, value.0);
    }

    /// Adds what a step saw and writes to what is left.
    fn adjust_counts(&mut self, step: usize, change: i32) {
        for op in self.steps[step].operations {
            let index = |value: Option<ValueId>| self.values.binary_search(&(op.key, value?)).ok();
            if let Some(index) = index(op.saw()) {
                self.left[index].0 = self.left[index].0.wrapping_add_signed(change);
            }
            if let Some(index) = index(op.wrote()) {
                self.left[index].1 = self.left[index].1.wrapping_add_signed(change);
            }
        }
    }

    fn first_of(&self, step: usize) -> &'a Operation {
        &self.steps[step].operations[0]
    }
}

/// Two outputs of `SplitMix64`. With 128 bits, no two states of a search get the same hash in practice.
fn hash(high: u32, low: u32) -> u128 {
    let first = splitmix64(u64::from(high) << 32 | u64::from(low));
    u128::from(first) << 64 | u128::from(splitmix64(first))
}
