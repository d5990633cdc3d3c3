//! Checks sequential consistency: whether one order of all operations, on all keys, explains their results and
//! keeps each session's own order. Real time does not count.
//!
//! This problem is NP-hard. So first [`forced`] finds all pairs of operations whose order is certain. If they form a
//! cycle, no order exists. Then [`replay`] replays the sessions side by side. It respects these pairs and a budget of
//! [`Steps`]. Independent [`parts`] of a history are judged one by one.
//!
//! Before all that, a [`guess`] or a [`walk`] often finds an order at little cost. For a long history, so does
//! [`backjump()`], however many sessions there are.
//!
//! The same search can also respect real time. Then it decides what is linearizable, if the clock is too
//! coarse for simpler methods.
//! An order is a list of the operations' line numbers in the file. A `no` has a *proof*: a few lines that no order explains.
//! `Steps` is the remaining budget of work, and `initial` has the first value of each key.

use crate::check::sequential::forced::Forced;
use crate::check::sequential::lanes::Lanes;
use crate::check::sequential::replay::Timing;
use crate::check::{Decision, parts};
use crate::proof::evidence;
use crate::{Action, History, KeyId, Operation, Steps, ValueId, Verdict};

pub(crate) use backjump::backjump;
pub(crate) use forced::causal_cycle;
pub(crate) use guess::{guessed_order, has_unique_values};
pub(crate) use installed::went_back;
pub(crate) use overwritten::{never_written, overwritten};

mod backjump;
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
/// The patience of the walk after a short search is the remaining steps divided by this. The walk gives up after so many steps
/// without progress.
const PATIENCE_DIVISOR: u64 = 2;
/// The [`forced`] orders get the steps of a search divided by this. The replay needs the others.
const FORCED_DIVISOR: u64 = 4;

/// Judges the operations of a part, with the initial values of its keys.
type PartChecker<'a, T> = dyn Fn(&[Operation], &[ValueId], &mut Steps) -> T + 'a;

/// Judges all operations.
pub(crate) fn judge(history: &History, steps: &mut Steps) -> Decision {
    let operations = &history.operations;
    // A *surplus* is a value that compare-and-swaps replaced more often than it was written, as when a lock is taken twice.
    if let Some(surplus) = surplus(operations, &history.initial) {
        let initial = history.initial[surplus.key.0 as usize];
        return Verdict::No(surplus.lines(operations, initial)).into();
    }
    by_parts(history, steps, &|operations, initial, steps| {
        find(operations, initial, steps).decision(operations, initial)
    })
}

/// Returns an order of the operations' lines, if a short [`walk`] finds one.
pub(crate) fn walked_order(history: &History, steps: u64) -> Option<Vec<u32>> {
    if surplus(&history.operations, &history.initial).is_some() {
        return None;
    }
    order_of_all_parts(history, steps, &|operations, initial, steps| {
        let patience = short_budget(operations);
        walk::order(operations, initial, patience, steps)
    })
}

/// Returns an order of the operations' lines, if a short search finds one, or else a walk with all the steps.
pub(crate) fn short_order(history: &History, steps: u64) -> Option<Vec<u32>> {
    order_of_all_parts(history, steps, &|operations, initial, steps| {
        if !steps.spend(short_budget(operations)) {
            return None;
        }
        match find(
            operations,
            initial,
            &mut Steps::new(short_budget(operations)),
        ) {
            Found::Yes(order) => Some(order),
            Found::No(_) => None,
            Found::Unknown => walk::order(
                operations,
                initial,
                steps.remaining() / PATIENCE_DIVISOR,
                steps,
            ),
        }
    })
}

/// The budget of a short search.
fn short_budget(operations: &[Operation]) -> u64 {
    SHORT_STEPS * (operations.len() as u64 + 10)
}

/// Returns an order of all lines, if `order` finds one for each part.
fn order_of_all_parts(
    history: &History,
    steps: u64,
    order: &PartChecker<'_, Option<Vec<u32>>>,
) -> Option<Vec<u32>> {
    let decision = by_parts(
        history,
        &mut Steps::new(steps),
        &|operations, initial, steps| {
            // If a part has no order, a `no` with an empty proof skips the other parts. That verdict is not returned.
            order(operations, initial, steps).map_or(Verdict::No(Vec::new()).into(), Decision::yes)
        },
    );
    (decision.verdict == Verdict::Yes).then_some(decision.order)
}

/// Judges each part alone. The order of the whole is the concatenation of the parts' orders.
fn by_parts(history: &History, steps: &mut Steps, judge: &PartChecker<'_, Decision>) -> Decision {
    let mut order = Vec::new();
    let verdict = parts::judge(history, steps, |operations, initial, steps| {
        let decision = judge(operations, initial, steps);
        order.extend(decision.order);
        decision.verdict
    });
    match verdict {
        Verdict::Yes => Decision::yes(order),
        _ => verdict.into(),
    }
}

/// The result for some operations.
#[derive(Clone)]
pub(crate) enum Found {
    /// An order that explains the operations, as their lines.
    Yes(Vec<u32>),
    /// No order exists. These operations are enough to prove it.
    No(Vec<Operation>),
    /// The budget is too small.
    Unknown,
}

impl Found {
    /// The result for these operations as a verdict, with a short proof for a `no`.
    pub(crate) fn decision(self, operations: &[Operation], initial: &[ValueId]) -> Decision {
        match self {
            Found::Yes(order) => Decision::yes(order),
            Found::Unknown => Verdict::Unknown.into(),
            Found::No(subset) => {
                let mut steps = Steps::new(evidence::STEPS);
                let mut proves =
                    |subset: &[Operation]| find(subset, initial, &mut steps).is_violated();
                Verdict::No(evidence::minimal_lines(operations, &subset, &mut proves)).into()
            }
        }
    }

    /// Whether no order explains the operations; `None` if that is not known.
    pub(crate) fn is_violated(&self) -> Option<bool> {
        match self {
            Found::Yes(_) => Some(false),
            Found::No(_) => Some(true),
            Found::Unknown => None,
        }
    }
}

/// Whether certainly no order explains these operations.
pub(crate) fn is_violated(
    operations: &[Operation],
    initial: &[ValueId],
    steps: &mut Steps,
) -> bool {
    matches!(find(operations, initial, steps), Found::No(_))
}

/// Operations that no order explains, perhaps with more than are needed.
pub(crate) fn violating_operations(
    operations: &[Operation],
    initial: &[ValueId],
    steps: &mut Steps,
) -> Option<Vec<Operation>> {
    match find(operations, initial, steps) {
        Found::No(subset) => Some(subset),
        Found::Yes(_) | Found::Unknown => None,
    }
}

fn find(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> Found {
    search(operations, initial, None, steps)
}

/// Searches for an order that explains all operations and respects real time.
///
/// Such an order is a linearization. So overlapping operations of one session may take effect in
/// either order.
pub(crate) fn in_time(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> Found {
    let lanes = Lanes::new(operations);
    search(&lanes.operations, initial, Some(&lanes), steps)
}

/// A value that was swapped away more often than it can have been there, so that no order explains it. For example,
/// somebody took a lock while another session held it.
pub(crate) struct Surplus {
    pub(crate) key: KeyId,
    pub(crate) value: ValueId,
    /// How often a swap replaced it.
    pub(crate) taken: usize,
    /// How often it can have been there: from the start, and by each write.
    pub(crate) there: usize,
}

/// Returns the first value that was swapped away too often.
pub(crate) fn surplus(operations: &[Operation], initial: &[ValueId]) -> Option<Surplus> {
    // For each key and value: `true` for a swap that replaced it, `false` for a write of it.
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
    changes.chunk_by(|a, b| a.0 == b.0).find_map(|group| {
        let (key, value) = group[0].0;
        let initially = usize::from(initial.get(key.0 as usize) == Some(&value));
        let taken = group
            .iter()
            .filter(|(_, is_replacement)| *is_replacement)
            .count();
        let there = initially + group.len() - taken;
        (there < taken).then_some(Surplus {
            key,
            value,
            taken,
            there,
        })
    })
}

impl Surplus {
    /// The lines of one or two swaps that prove the violation. All other operations replaced the value at least as often as they
    /// wrote it. If possible, these swaps are the last operations of their sessions that concern the value, so their
    /// sessions did not put it back.
    pub(crate) fn lines(&self, operations: &[Operation], initial: ValueId) -> Vec<u32> {
        let is_replacement = |operation: &Operation| {
            operation.ends.is_some()
                && matches!(operation.action, Action::Swap(from, to) if from == self.value && to != from)
        };
        let concerned = operations.iter().filter(|operation| {
            operation.key == self.key
                && (is_replacement(operation) || operation.wrote() == Some(self.value))
        });
        let mut sessions = Vec::new();
        let mut taken = Vec::new();
        for operation in concerned.rev() {
            let is_last = !sessions.contains(&operation.session);
            if is_last {
                sessions.push(operation.session);
            }
            if is_replacement(operation) {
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
    let share = steps.remaining() / FORCED_DIVISOR;
    let mut forced_steps = Steps::new(share);
    let forced = forced::infer(operations, initial, &mut forced_steps);
    steps.spend(share - forced_steps.remaining());
    let (graph, mut edges) = match forced {
        Forced::Cycle(subset) => return Found::No(subset),
        Forced::Edges(graph, edges) => (graph, edges),
    };
    let timing = match lanes {
        Some(lanes) => {
            edges.extend(lanes.edges(&graph));
            Timing::RealTime
        }
        None => Timing::Any,
    };
    match replay::search(&graph, &edges, initial, timing, steps) {
        Some(Some(order)) => Found::Yes(order),
        Some(None) => Found::No(operations.to_vec()),
        None => Found::Unknown,
    }
}
