//! Sequential consistency: whether one order of all operations, on all keys, explains their results and
//! keeps each session's own order. Real time does not count.
//!
//! This problem is NP-hard. So first [`forced`] finds all pairs of operations whose order is certain. If they form a
//! circle, no order exists. Then [`replay`] replays the sessions side by side. It respects these pairs and a budget.
//!
//! Before all that, a [`guess`] or a [`walk`] often finds an order at little cost.
//!
//! The same search can also respect real time. Then it decides what is linearizable, if the clock is too
//! coarse for simpler methods.

use crate::check::sequential::forced::Forced;
use crate::check::sequential::lanes::Lanes;
use crate::check::sequential::replay::Pace;
use crate::check::{Decided, parts};
use crate::proof::evidence;
use crate::{Action, History, KeyId, Operation, Steps, ValueId, Verdict};

pub(crate) use forced::without_causes;
pub(crate) use guess::{guessed_order, has_unique_values};
pub(crate) use installed::went_back;
pub(crate) use overwritten::{never_written, overwritten};

mod cells;
mod forced;
mod guess;
mod installed;
mod lanes;
mod overwritten;
mod replay;
#[cfg(test)]
mod tests;
mod walk;

/// How many steps a short search has for each operation.
const SHORT_STEPS: u64 = 200;
/// The walk after a short search gives up if the steps that are left, divided by this, bring no progress.
const PATIENCE_DIVISOR: u64 = 2;
/// The [`forced`] orders get the steps of a search divided by this. The replay needs the others.
const FORCED_DIVISOR: u64 = 4;

/// Judges the operations of a part, with the initial values of its keys.
type OfPart<'a, T> = dyn Fn(&[Operation], &[ValueId], &mut Steps) -> T + 'a;

/// Judges all operations.
pub(crate) fn judge(history: &History, steps: &mut Steps) -> Decided {
    let operations = &history.operations;
    if let Some(surplus) = surplus(operations, &history.initial) {
        let initial = history.initial[surplus.key.0 as usize];
        return Verdict::No(surplus.lines(operations, initial)).into();
    }
    by_parts(
        history,
        steps,
        &|operations, initial, steps| match find(operations, initial, steps) {
            Found::Yes(order) => Decided::by(order),
            Found::Unknown => Verdict::Unknown.into(),
            Found::No(some) => {
                let mut steps = Steps::new(evidence::STEPS);
                let mut proves = |some: &[Operation]| find(some, initial, &mut steps).is_no();
                Verdict::No(evidence::of_sessions(operations, &some, &mut proves)).into()
            }
        },
    )
}

/// An order of the lines, if a short [`walk`] finds one.
pub(crate) fn walked_order(history: &History, steps: u64) -> Option<Vec<u32>> {
    if surplus(&history.operations, &history.initial).is_some() {
        return None;
    }
    of_all_parts(history, steps, &|operations, initial, steps| {
        walk::order(operations, initial, short(operations), steps)
    })
}

/// The same by a short search, or by a walk with all the steps.
pub(crate) fn short_order(history: &History, steps: u64) -> Option<Vec<u32>> {
    of_all_parts(history, steps, &|operations, initial, steps| {
        steps.take(short(operations)).then_some(())?;
        match find(operations, initial, &mut Steps::new(short(operations))) {
            Found::Yes(order) => Some(order),
            Found::No(_) => None,
            Found::Unknown => {
                walk::order(operations, initial, steps.left() / PATIENCE_DIVISOR, steps)
            }
        }
    })
}

/// The steps of a short search.
fn short(operations: &[Operation]) -> u64 {
    SHORT_STEPS * (operations.len() as u64 + 10)
}

/// An order of the lines, if each part has one.
fn of_all_parts(
    history: &History,
    steps: u64,
    order: &OfPart<'_, Option<Vec<u32>>>,
) -> Option<Vec<u32>> {
    let decided = by_parts(
        history,
        &mut Steps::new(steps),
        &|operations, initial, steps| {
            // A `no` ends the search. Its lines are never shown.
            order(operations, initial, steps).map_or(Verdict::No(Vec::new()).into(), Decided::by)
        },
    );
    (decided.verdict == Verdict::Yes).then_some(decided.order)
}

/// Judges each part alone. Their orders follow each other.
fn by_parts(history: &History, steps: &mut Steps, judge: &OfPart<'_, Decided>) -> Decided {
    let mut order = Vec::new();
    let verdict = parts::judge(history, steps, |operations, initial, steps| {
        let decided = judge(operations, initial, steps);
        order.extend(decided.order);
        decided.verdict
    });
    match verdict {
        Verdict::Yes => Decided::by(order),
        _ => verdict.into(),
    }
}

/// The result for some operations.
pub(crate) enum Found {
    /// The operations of these lines explain them in this order.
    Yes(Vec<u32>),
    /// No order does. These operations are enough to prove it.
    No(Vec<Operation>),
    /// The budget is too small.
    Unknown,
}

impl Found {
    /// Whether no order explains the operations; `None` if that is not known.
    pub(crate) fn is_no(&self) -> Option<bool> {
        (!matches!(self, Found::Unknown)).then_some(matches!(self, Found::No(_)))
    }
}

/// Whether certainly no order explains these operations.
pub(crate) fn is_no(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> bool {
    matches!(find(operations, initial, steps), Found::No(_))
}

/// Operations that no order explains, perhaps with more than are needed.
pub(crate) fn without_order(
    operations: &[Operation],
    initial: &[ValueId],
    steps: &mut Steps,
) -> Option<Vec<Operation>> {
    match find(operations, initial, steps) {
        Found::No(some) => Some(some),
        Found::Yes(_) | Found::Unknown => None,
    }
}

fn find(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> Found {
    search(operations, initial, None, steps)
}

/// Searches for an order that explains all operations and respects real time.
///
/// That is the definition of linearizable. So overlapping operations of one session may take effect in
/// either order.
pub(crate) fn in_time(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> Found {
    let lanes = Lanes::of(operations);
    search(&lanes.operations, initial, Some(&lanes), steps)
}

/// A value that was swapped away more often than it can have been there, so that no order explains it. For example,
/// somebody took a lock while another session held it.
pub(crate) struct Surplus {
    /// The key.
    pub(crate) key: KeyId,
    /// The value.
    pub(crate) value: ValueId,
    /// How often a swap replaced it.
    pub(crate) taken: usize,
    /// How often it can have been there: from the start, and by each write.
    pub(crate) there: usize,
}

/// The first such value.
pub(crate) fn surplus(operations: &[Operation], initial: &[ValueId]) -> Option<Surplus> {
    let mut changes: Vec<((KeyId, ValueId), bool)> = Vec::new();
    for operation in operations {
        if let Action::Swap(from, _) = operation.action
            && operation.ends.is_some()
        {
            changes.push(((operation.key, from), true));
        }
        changes.extend(
            operation
                .wrote()
                .map(|value| ((operation.key, value), false)),
        );
    }
    changes.sort_unstable();
    changes
        .chunk_by(|one, next| one.0 == next.0)
        .find_map(|of_one| {
            let (key, value) = of_one[0].0;
            let at_first = usize::from(initial.get(key.0 as usize) == Some(&value));
            let taken = of_one.iter().filter(|(_, is_taken)| *is_taken).count();
            let there = at_first + of_one.len() - taken;
            (there < taken).then_some(Surplus {
                key,
                value,
                taken,
                there,
            })
        })
}

impl Surplus {
    /// The lines of one or two swaps that prove it. All other operations replaced the value at least as often as they
    /// wrote it. If possible, these swaps are the last operations of their sessions that concern the value, so their
    /// sessions did not put it back.
    pub(crate) fn lines(&self, operations: &[Operation], initial: ValueId) -> Vec<u32> {
        let is_taken = |operation: &Operation| {
            operation.ends.is_some()
                && matches!(operation.action, Action::Swap(from, to) if from == self.value && to != from)
        };
        let concerned = operations.iter().filter(|operation| {
            operation.key == self.key
                && (is_taken(operation) || operation.wrote() == Some(self.value))
        });
        let mut sessions = Vec::new();
        let mut taken = Vec::new();
        for operation in concerned.rev() {
            let is_last = !sessions.contains(&operation.session);
            if is_last {
                sessions.push(operation.session);
            }
            if is_taken(operation) {
                taken.push((!is_last, operation.line));
            }
        }
        taken.sort_by_key(|(is_followed, _)| *is_followed);
        let count = 1 + usize::from(initial == self.value);
        let mut lines: Vec<u32> = taken.iter().take(count).map(|(_, line)| *line).collect();
        lines.sort_unstable();
        lines
    }
}

/// Searches for an order. If there are `lanes`, the order must respect real time.
fn search(
    operations: &[Operation],
    initial: &[ValueId],
    lanes: Option<&Lanes>,
    steps: &mut Steps,
) -> Found {
    if surplus(operations, initial).is_some() {
        return Found::No(operations.to_vec());
    }
    let share = steps.left() / FORCED_DIVISOR;
    let mut of_forced = Steps::new(share);
    let forced = forced::follow(operations, initial, &mut of_forced);
    steps.take(share - of_forced.left());
    let (graph, mut edges) = match forced {
        Forced::Circle(some) => return Found::No(some),
        Forced::Edges(graph, edges) => (graph, edges),
    };
    let pace = match lanes {
        Some(lanes) => {
            edges.extend(lanes.edges(&graph));
            Pace::RealTime
        }
        None => Pace::Any,
    };
    match replay::search(&graph, &edges, initial, pace, steps) {
        Some(Some(order)) => Found::Yes(order),
        Some(None) => Found::No(operations.to_vec()),
        None => Found::Unknown,
    }
}
