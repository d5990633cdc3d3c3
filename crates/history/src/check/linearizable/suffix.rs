//! Proves that a key is not linearizable from a suffix of its operations, whatever the key held before that suffix.
//!
//! A write of unknown outcome may take effect long after it was invoked. So a key may be able to hold several values at
//! every moment, and no proof can begin with one of them. But often the last operations fit none of those values.
//! A *proof* is a set of operations that no order explains. The *suspects* are the operations that began before the check failed.
//! An operation of *unknown outcome* never returned (its `ends` is `None`). `find` checks the linearizability of one key.

use crate::check::linearizable::{Found, Proof, find};
use crate::check::visible::VisibleWrites;
use crate::proof::evidence;
use crate::proof::minimize::{ShortProof, shrink_proof};
use crate::{Action, Operation, Steps, ValueId};

/// The length of the first suffix to try.
const SUFFIX_MIN: usize = 8;
/// The length of the longest suffix to try.
const SUFFIX_MAX: usize = 512;

/// Returns a few lines that no order explains. `suspects` has the indices of the suspect operations, the last one first. If the
/// proof needs all of them, it relies on the initial value.
pub(super) fn proof(
    operations: &[Operation],
    suspects: &[usize],
    initial: ValueId,
) -> Option<Proof> {
    let mut steps = Steps::new(evidence::STEPS);
    let max = suspects.len().min(SUFFIX_MAX);
    // A suffix of all suspects begins at the start, with the initial value. A shorter one must fail for every value.
    let mut is_violation = |subset: &[Operation], count: usize| {
        if count == suspects.len() {
            matches!(find(subset, initial, &mut steps), Found::No(_))
        } else {
            fits_no_initial_value(subset, &mut steps)
        }
    };
    // Finds the shortest suffix that is a violation: by doubling, and then by bisection.
    let (mut too_few, mut count) = (0, SUFFIX_MIN.min(max));
    while !is_violation(&suffix(operations, suspects, count), count) {
        if count == max {
            return None;
        }
        (too_few, count) = (count, (count * 2).min(max));
    }
    while count - too_few > 1 {
        let middle = usize::midpoint(too_few, count);
        if is_violation(&suffix(operations, suspects, middle), middle) {
            count = middle
        } else {
            too_few = middle
        }
    }
    let subset = suffix(operations, suspects, count);
    // Shrinks the suffix. An operation stays only with all writes that it can have seen. Otherwise it is dropped, or, if it
    // is a compare-and-swap, weakened to a plain write.
    let visible = VisibleWrites::new(&subset);
    let shrunk = shrink_proof(&subset, &mut |subset| {
        let (kept, weakened) = visible.self_contained(subset);
        is_violation(&kept, count).then(|| ShortProof {
            lines: evidence::lines(&kept),
            initial: Vec::new(),
            found: weakened,
        })
    });
    shrunk.map(|(_, proof)| Proof {
        lines: proof.lines,
        before: None,
        any_start_for: if count < suspects.len() {
            operations.first().map(|op| op.key)
        } else {
            None
        },
        found: proof.found,
    })
}

/// Returns the suspects that may take effect in a window of time. The window begins at `since`, the earliest return among the
/// latest `count` suspects. It ends at `until`, when the first operation begins that is no suspect.
///
/// An operation that sticks out of the window gets an unknown outcome: it may have taken effect before the window, or have seen
/// an operation after it.
fn suffix(operations: &[Operation], suspects: &[usize], count: usize) -> Vec<Operation> {
    let returns = suspects[..count].iter();
    let since = returns.filter_map(|index| operations[*index].ends).min();
    let since = if count == suspects.len() {
        0
    } else {
        since.unwrap_or(u32::MAX)
    };
    let mut is_suspect = vec![false; operations.len()];
    suspects.iter().for_each(|index| is_suspect[*index] = true);
    let others = operations.iter().zip(&is_suspect);
    let others = others.filter_map(|(op, is_suspect)| (!is_suspect).then_some(op.begins));
    let until = others.min().unwrap_or(u32::MAX);
    let subset = operations.iter().zip(&is_suspect);
    let subset = subset.filter_map(|(op, is_suspect)| is_suspect.then_some(op));
    let subset = subset.filter(|op| op.ends.is_none_or(|ends| ends >= since));
    let subset = subset.map(|op| Operation {
        ends: op.ends.filter(|ends| op.begins >= since && *ends < until),
        ..*op
    });
    let is_informative = |op: &Operation| op.ends.is_some() || op.wrote().is_some();
    subset.filter(is_informative).collect()
}

/// Whether certainly no order explains the operations, whatever the key held before them.
fn fits_no_initial_value(operations: &[Operation], steps: &mut Steps) -> bool {
    // `u32::MAX` stands for all values that no operation saw.
    let mut values = vec![ValueId(u32::MAX)];
    values.extend(operations.iter().filter_map(|op| match op.action {
        Action::Read(value) | Action::Swap(value, _) => Some(value),
        Action::Write(_) | Action::NoSwap(_) => None,
    }));
    values.sort_unstable();
    values.dedup();
    let mut values = values.into_iter();
    values.all(|value| matches!(find(operations, value, steps), Found::No(_)))
}
