//! Sequential consistency: whether one order of all operations, on all keys, explains their results and
//! keeps each session's own order. Real time does not count.
//!
//! This problem is NP-hard. So first [`forced`] finds all pairs of operations whose order is certain. If they form a
//! circle, no order exists. Then [`replay`] replays the sessions side by side. It respects these pairs and a budget.
//!
//! The same search can also respect real time. Then it decides what is linearizable, if the clock is too
//! coarse for simpler methods.

use crate::check::parts;
use crate::check::sequential::forced::Forced;
use crate::check::sequential::lanes::Lanes;
use crate::check::sequential::replay::Pace;
use crate::proof::evidence;
use crate::{Action, History, KeyId, Operation, Steps, ValueId, Verdict};

pub(crate) use forced::without_causes;
pub(crate) use installed::went_back;
pub(crate) use overwritten::overwritten;

mod forced;
mod installed;
mod lanes;
mod overwritten;
mod replay;
#[cfg(test)]
mod tests;

/// Judges all operations.
pub(crate) fn judge(history: &History, steps: &mut Steps) -> Verdict {
    let operations = &history.operations;
    if let Some(surplus) = surplus(operations, &history.initial) {
        let initial = history.initial[surplus.key.0 as usize];
        return Verdict::No(surplus.lines(operations, initial));
    }
    parts::judge(history, steps, judge_part)
}

fn judge_part(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> Verdict {
    let found = find(operations, initial, steps);
    let some = match found {
        Found::Yes => return Verdict::Yes,
        Found::Unknown => return Verdict::Unknown,
        Found::No(some) => some,
    };
    let mut steps = Steps::new(evidence::STEPS);
    Verdict::No(evidence::of_sessions(
        operations,
        &some,
        &mut |some| match find(some, initial, &mut steps) {
            Found::Unknown => None,
            found => Some(matches!(found, Found::No(_))),
        },
    ))
}

/// The result for some operations.
enum Found {
    /// One order explains them.
    Yes,
    /// No order does. These operations are enough to prove it.
    No(Vec<Operation>),
    /// The budget is too small.
    Unknown,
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
        Found::Yes | Found::Unknown => None,
    }
}

fn find(operations: &[Operation], initial: &[ValueId], steps: &mut Steps) -> Found {
    search(operations, initial, None, steps)
}

/// Whether one order explains all operations and respects real time; `None` if the budget is too small.
///
/// That is the definition of linearizable. So overlapping operations of one session may take effect in
/// either order.
pub(crate) fn is_possible_in_time(
    operations: &[Operation],
    initial: &[ValueId],
    steps: &mut Steps,
) -> Option<bool> {
    let lanes = Lanes::of(operations);
    match search(&lanes.operations, initial, Some(&lanes), steps) {
        Found::Yes => Some(true),
        Found::No(_) => Some(false),
        Found::Unknown => None,
    }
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
    let share = steps.left() / 4;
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
    match replay::is_possible(&graph, &edges, initial, pace, steps) {
        Some(true) => Found::Yes,
        Some(false) => Found::No(operations.to_vec()),
        None => Found::Unknown,
    }
}
