//! Transactions that read several keys in one step.
//!
//! Such a transaction is several reads on one line. Each of them may be right alone although the store never held all their
//! values together (read skew), or although two transactions saw two writes in opposite orders (a long fork).

use std::collections::BTreeSet;

use crate::check::touching::overlapping;
use crate::check::{Decided, mixed, sequential};
use crate::proof::evidence;
use crate::{Action, History, KeyId, Operation, Steps, ValueId, Verdict};

#[cfg(test)]
mod tests;

/// What it costs to remember a state of the search, in steps.
const STATE_STEPS: u64 = 100;

/// Whether a transaction reads several keys.
pub(crate) fn has_any(operations: &[Operation]) -> bool {
    let mut pairs = operations.windows(2);
    pairs.any(|pair| pair[0].is_one_step_with(&pair[1]))
}

/// Whether one order of all steps explains them and respects real time.
pub(crate) fn linearizable(history: &History, steps: &mut Steps) -> Decided {
    judge(history, true, steps)
}

/// Whether one order of all steps explains them and keeps the order of each session.
pub(crate) fn sequential(history: &History, steps: &mut Steps) -> Decided {
    // If a session reads all keys twice and finds the same versions, they were all there between the two rounds.
    let rounds = |step: &[Operation]| step.repeat(step.len().min(2));
    let all = history.operations.chunk_by(Operation::is_one_step_with);
    let twice = History {
        operations: all.flat_map(rounds).collect(),
        ..history.clone()
    };
    let decided = sequential::judge(&twice, &mut Steps::new(steps.left()));
    match decided.verdict {
        Verdict::No(_) => decided,
        Verdict::Yes if !repeats_a_value(history) => Decided::by(between_rounds(&decided.order)),
        _ => judge(history, false, steps),
    }
}

/// An order of reads in two rounds as one of steps. Each stands where its first round ends.
fn between_rounds(order: &[u32]) -> Vec<u32> {
    let mut places: Vec<(u32, usize)> = order.iter().copied().zip(0..).collect();
    places.sort_unstable();
    let steps = places.chunk_by(|one, next| one.0 == next.0);
    let mut middles: Vec<usize> = steps.map(|step| step[(step.len() - 1) / 2].1).collect();
    middles.sort_unstable();
    middles.into_iter().map(|place| order[place]).collect()
}

/// Whether a key may hold a value, lose it and get it again.
fn repeats_a_value(history: &History) -> bool {
    let written = history.operations.iter();
    let written = written.filter_map(|one| Some((one.key, one.wrote()?)));
    let initial = (0..).map(KeyId).zip(history.initial.iter().copied());
    let mut all: Vec<(KeyId, ValueId)> = written.chain(initial).collect();
    all.sort_unstable();
    all.windows(2).any(|pair| pair[0] == pair[1])
}

fn judge(history: &History, is_timed: bool, steps: &mut Steps) -> Decided {
    let (operations, initial) = (&history.operations, &history.initial);
    if overlapping(operations).is_some() {
        return Verdict::Unknown.into();
    }
    let mut search = Search::of(operations, initial, is_timed);
    match search.is_possible(steps) {
        Some(true) => {
            let order = search.order.iter();
            Decided::by(order.map(|(step, _)| search.first_of(*step).line).collect())
        }
        None => Verdict::Unknown.into(),
        Some(false) => {
            let (stuck, _) = search.furthest;
            let stuck = operations.partition_point(|one| one.begins < stuck);
            let mut steps = Steps::new(evidence::STEPS);
            Verdict::No(evidence::near(operations, stuck, &mut |some| {
                steps.take((some.len() + initial.len() + history.sessions.len()) as u64);
                let is_possible = Search::of(some, initial, is_timed).is_possible(&mut steps);
                is_possible.map(|is_possible| !is_possible)
            }))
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

/// A search for an order of the steps, depth first. It visits no state twice.
struct Search<'a> {
    is_timed: bool,
    steps: Vec<Step<'a>>,
    /// By session, its steps that returned, and how many of them are in the order.
    sessions: Vec<(Vec<usize>, usize)>,
    /// The steps of unknown outcome whose value somebody may have seen.
    unknown: Vec<usize>,
    is_taken: Vec<bool>,
    /// By key, its value.
    held: Vec<ValueId>,
    /// Each key with each value that is mentioned, sorted. For each of them: how many operations that are not yet in the order
    /// saw it, and how many write it.
    values: Vec<(KeyId, ValueId)>,
    left: Vec<(u32, u32)>,
    /// The order so far, each step with the value that its key held before.
    order: Vec<(usize, ValueId)>,
    /// A hash of `is_taken` and `held`.
    state: u128,
    /// When the first waiting step began in the longest order that was found, and the length of that order.
    furthest: (u32, usize),
}

impl<'a> Search<'a> {
    fn of(operations: &'a [Operation], initial: &[ValueId], is_timed: bool) -> Self {
        let mentioned = operations.iter().flat_map(|one| {
            let values = [expected(one), one.wrote()].into_iter().flatten();
            values.map(|value| (one.key, value))
        });
        let mut values: Vec<(KeyId, ValueId)> = mentioned.collect();
        values.sort_unstable();
        values.dedup();
        let mut search = Search {
            is_timed,
            steps: Vec::new(),
            sessions: Vec::new(),
            unknown: Vec::new(),
            is_taken: Vec::new(),
            held: initial.to_vec(),
            left: vec![(0, 0); values.len()],
            values,
            order: Vec::new(),
            state: 0,
            furthest: (0, 0),
        };
        for operations in operations.chunk_by(Operation::is_one_step_with) {
            let (number, session) = (search.steps.len(), operations[0].session.0 as usize);
            if search.sessions.len() <= session {
                search.sessions.resize(session + 1, (Vec::new(), 0));
            }
            let (own, _) = &mut search.sessions[session];
            let after = own.len();
            match operations[0].ends {
                Some(_) => own.push(number),
                None => search.unknown.push(number),
            }
            search.steps.push(Step { operations, after });
            search.is_taken.push(false);
            search.count(number, 1);
        }
        search
    }

    /// `None` if the budget is too small.
    fn is_possible(&mut self, budget: &mut Steps) -> Option<bool> {
        let mut visited = BTreeSet::new();
        // For each choice on the way: how long the order was, and the writes that are left to try.
        let mut choices: Vec<(usize, Vec<usize>)> = Vec::new();
        loop {
            let ready = self.take_reads(budget)?;
            let Some(first) = ready.first() else {
                return Some(true);
            };
            if self.order.len() >= self.furthest.1 {
                self.furthest = (self.first_of(*first).begins, self.order.len());
            }
            if visited.insert(self.state) {
                budget.take(STATE_STEPS + (self.unknown.len() * ready.len()) as u64);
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
                self.go_back(*length);
                self.take(next);
                break;
            }
        }
    }

    /// Takes every read that fits, because it changes nothing. Returns the steps that may come next, in the order of the
    /// history; `None` if the budget is spent.
    fn take_reads(&mut self, budget: &mut Steps) -> Option<Vec<usize>> {
        loop {
            budget
                .take(8 + 2 * self.sessions.len() as u64)
                .then_some(())?;
            let until = self.until();
            let ready = self
                .next()
                .filter(|step| self.first_of(*step).begins <= until);
            let mut ready: Vec<usize> = ready.collect();
            let length = self.order.len();
            for step in &ready {
                if self.first_of(*step).wrote().is_none() && self.fits(*step) {
                    self.take(*step);
                }
            }
            if self.order.len() == length {
                ready.sort_unstable();
                return Some(ready);
            }
        }
    }

    /// The next step of each session.
    fn next(&self) -> impl Iterator<Item = usize> {
        let sessions = self.sessions.iter();
        sessions.filter_map(|(own, taken)| own.get(*taken).copied())
    }

    /// The last moment at which the next step of the order may begin.
    fn until(&self) -> u32 {
        let ends = self.next().filter_map(|step| self.first_of(step).ends);
        ends.min().filter(|_| self.is_timed).unwrap_or(u32::MAX)
    }

    /// The writes that may come next, the likeliest last.
    fn writes(&self, ready: &[usize]) -> Vec<usize> {
        let until = self.until();
        let unknown = self.unknown.iter().copied().filter(|step| {
            let first = self.first_of(*step);
            let (_, taken) = self.sessions[first.session.0 as usize];
            !self.is_taken[*step] && first.begins <= until && self.steps[*step].after <= taken
        });
        let unknown: Vec<usize> = unknown.collect();
        // A write of unknown outcome precedes nothing, so it can wait until a step needs its value.
        let swaps = unknown.iter();
        let swaps = swaps.filter(|step| expected(self.first_of(**step)).is_some());
        let waiting = ready.iter().chain(swaps);
        let waiting: Vec<&Operation> = waiting.flat_map(|it| self.steps[*it].operations).collect();
        let is_needed = |step: &&usize| {
            let write = self.first_of(**step);
            waiting.iter().any(|one| {
                let is_any_other = matches!(one.action, Action::NoSwap(_));
                one.key == write.key && (is_any_other || expected(one) == write.wrote())
            })
        };
        let all = unknown.iter().filter(is_needed).chain(ready.iter().rev());
        let may_write = |step: &usize| self.fits(*step) && self.spares(self.first_of(*step));
        all.copied().filter(may_write).collect()
    }

    /// Whether a step finds what the keys hold.
    fn fits(&self, step: usize) -> bool {
        self.steps[step].operations.iter().all(|one| {
            let held = self.held[one.key.0 as usize];
            match one.action {
                Action::NoSwap(not) => held != not,
                _ => expected(one).is_none_or(|value| value == held),
            }
        })
    }

    /// Whether it is a write that replaces no value which is still to be seen and can't come back.
    fn spares(&self, write: &Operation) -> bool {
        let held = (write.key, self.held[write.key.0 as usize]);
        let place = self.values.binary_search(&held);
        let (readers, writers) = place.map_or((0, 0), |place| self.left[place]);
        write.wrote().is_some() && (writers > 0 || readers <= u32::from(write.saw().is_some()))
    }

    fn take(&mut self, step: usize) {
        let first = *self.first_of(step);
        let held = self.held[first.key.0 as usize];
        self.order.push((step, held));
        self.turn(step, first.wrote().unwrap_or(held));
    }

    fn go_back(&mut self, length: usize) {
        while self.order.len() > length
            && let Some((step, held)) = self.order.pop()
        {
            self.turn(step, held);
        }
    }

    /// Puts a step into the order or takes it out again. Then its key holds this value.
    fn turn(&mut self, step: usize, value: ValueId) {
        let first = *self.first_of(step);
        self.is_taken[step] ^= true;
        let change: i8 = if self.is_taken[step] { 1 } else { -1 };
        self.count(step, -i32::from(change));
        if first.ends.is_some() {
            let (_, taken) = &mut self.sessions[first.session.0 as usize];
            *taken = taken.wrapping_add_signed(change.into());
        }
        let old = std::mem::replace(&mut self.held[first.key.0 as usize], value);
        let key = first.key.0;
        self.state ^= hash(u32::MAX, step as u32) ^ hash(key, old.0) ^ hash(key, value.0);
    }

    /// Adds what a step saw and writes to what is left.
    fn count(&mut self, step: usize, change: i32) {
        for one in self.steps[step].operations {
            let place = |value: Option<ValueId>| self.values.binary_search(&(one.key, value?)).ok();
            if let Some(place) = place(one.saw()) {
                self.left[place].0 = self.left[place].0.wrapping_add_signed(change);
            }
            if let Some(place) = place(one.wrote()) {
                self.left[place].1 = self.left[place].1.wrapping_add_signed(change);
            }
        }
    }

    fn first_of(&self, step: usize) -> &'a Operation {
        &self.steps[step].operations[0]
    }
}

/// The value that an operation has to find.
fn expected(operation: &Operation) -> Option<ValueId> {
    match operation.action {
        Action::Read(value) | Action::Swap(value, _) => Some(value),
        Action::Write(_) | Action::NoSwap(_) => None,
    }
}

/// Two outputs of `SplitMix64`. With 128 bits, no two states of a search get the same hash in practice.
fn hash(high: u32, low: u32) -> u128 {
    let first = mixed(u64::from(high) << 32 | u64::from(low));
    u128::from(first) << 64 | u128::from(mixed(first))
}
