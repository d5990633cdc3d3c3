//! A proof that holds whatever the key held before it.
//!
//! A write of unknown outcome may take effect long after it was invoked. So a key may be able to hold several values at
//! every moment, and no proof can begin with one of them. But often the last operations fit none.

use crate::check::linearizable::{Found, Proof, find};
use crate::check::possible::Possible;
use crate::proof::evidence;
use crate::proof::minimize::{Shorter, fewest};
use crate::{Action, Operation, Steps, ValueId};

/// How many operations the shortest stretch has at least.
const FIRST: usize = 8;
/// How many operations a stretch may have at most.
const MOST: usize = 512;

/// A few lines that no order explains. `order` has the operations that may be the reason, the last one first. If the
/// proof needs all of them, it knows what the key held at first.
pub(super) fn proof(operations: &[Operation], order: &[usize], initial: ValueId) -> Option<Proof> {
    let mut steps = Steps::new(evidence::STEPS);
    let most = order.len().min(MOST);
    let mut fits_nothing = |some: &[Operation], count: usize| {
        if count == order.len() {
            matches!(find(some, initial, &mut steps), Found::No(_))
        } else {
            fits_nothing(some, &mut steps)
        }
    };
    let (mut few, mut count) = (0, FIRST.min(most));
    while !fits_nothing(&last(operations, order, count), count) {
        if count == most {
            return None;
        }
        (few, count) = (count, (count * 2).min(most));
    }
    while count - few > 1 {
        let middle = usize::midpoint(few, count);
        if fits_nothing(&last(operations, order, middle), middle) {
            count = middle
        } else {
            few = middle
        }
    }
    let some = last(operations, order, count);
    let possible = Possible::of(&some);
    let found = fewest(&some, &mut |some| {
        let (left, found) = possible.asked(some);
        fits_nothing(&left, count).then(|| Shorter {
            lines: evidence::lines(&left),
            initial: Vec::new(),
            found,
        })
    });
    found.map(|(_, proof)| Proof {
        lines: proof.lines,
        before: None,
        whatever: operations
            .first()
            .filter(|_| count < order.len())
            .map(|one| one.key),
        found: proof.found,
    })
}

/// What may take effect since the moment when the first of the last `count` operations returned. If an operation may
/// have taken effect before, its outcome counts as unknown. It also does if it may have seen an operation that is not in
/// `order`, because that one began later than all of these.
fn last(operations: &[Operation], order: &[usize], count: usize) -> Vec<Operation> {
    let returns = order[..count].iter();
    let since = returns.filter_map(|place| operations[*place].ends).min();
    let since = if count == order.len() {
        0
    } else {
        since.unwrap_or(u32::MAX)
    };
    let mut is_in = vec![false; operations.len()];
    order.iter().for_each(|place| is_in[*place] = true);
    let others = operations.iter().zip(&is_in);
    let others = others.filter_map(|(one, is_in)| (!is_in).then_some(one.begins));
    let until = others.min().unwrap_or(u32::MAX);
    let some = operations.iter().zip(&is_in);
    let some = some.filter_map(|(one, is_in)| is_in.then_some(one));
    let some = some.filter(|one| one.ends.is_none_or(|ends| ends >= since));
    let some = some.map(|one| Operation {
        ends: one.ends.filter(|ends| one.begins >= since && *ends < until),
        ..*one
    });
    let says_something = |one: &Operation| one.ends.is_some() || one.wrote().is_some();
    some.filter(says_something).collect()
}

/// Whether certainly no order explains the operations, whatever the key held before them.
fn fits_nothing(operations: &[Operation], steps: &mut Steps) -> bool {
    // The last one stands for all values that no operation saw.
    let mut values = vec![ValueId(u32::MAX)];
    values.extend(operations.iter().filter_map(|one| match one.action {
        Action::Read(value) | Action::Swap(value, _) => Some(value),
        Action::Write(_) | Action::NoSwap(_) => None,
    }));
    values.sort_unstable();
    values.dedup();
    let mut values = values.into_iter();
    values.all(|value| matches!(find(operations, value, steps), Found::No(_)))
}
