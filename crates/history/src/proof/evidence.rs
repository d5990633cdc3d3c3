//! Shrinks a violation to the few operations that prove it.
//!
//! A part of a history proves something about the whole only if it is *closed*: for each operation that saw a value,
//! it has all writes that may have written it. Then an order that explains the whole also explains the part. So if no
//! order explains the part, none explains the whole.
//! A *proof* is such a part. A *step* is a unit of work. An operation's `begins` and `ends` are its times, and it has no `ends`
//! if it never returned. A *swap* is a successful compare-and-swap (`cas`), and `NoSwap` a failed one.

use std::cell::Cell;

use crate::{Action, Operation, ValueId};

/// How many steps the whole search for evidence may take.
pub(crate) const STEPS: u64 = 30_000_000;
/// How many of these steps one attempt may take.
pub(crate) const STEPS_PER_ATTEMPT: u64 = 2_000_000;

/// If a proof has at most this many operations, the search tries to leave out each one.
const TRIED_MAX: usize = 200;

/// An index of the writes, which closes a part of a history: it adds the writes that the part may have seen.
pub(crate) struct Closure {
    /// The key, value and index of each operation that may have written, sorted.
    writers: Vec<(u32, ValueId, usize)>,
    /// If real time counts, a write that was certainly overwritten before a read began isn't what it saw.
    real_time: bool,
}

impl Closure {
    /// For the operations on one key, in real time.
    pub(crate) fn with_real_time(operations: &[Operation]) -> Self {
        Self::new(operations, true)
    }

    /// For operations on all keys, without real time.
    pub(crate) fn without_real_time(operations: &[Operation]) -> Self {
        Self::new(operations, false)
    }

    fn new(operations: &[Operation], real_time: bool) -> Self {
        let written = operations
            .iter()
            .enumerate()
            .filter_map(|(index, operation)| Some((operation.key.0, operation.wrote()?, index)));
        let mut writers: Vec<_> = written.collect();
        writers.sort_unstable();
        Self { writers, real_time }
    }

    /// Whether an operation, together with everything that it may have seen, has at most `max` operations.
    pub(crate) fn is_few(&self, operations: &[Operation], index: usize, max: usize) -> bool {
        self.close_up_to(operations, &[index], max).len() <= max
    }

    /// Returns the sorted indices of `subset` and everything that it may have seen.
    fn close(&self, operations: &[Operation], subset: &[usize]) -> Vec<usize> {
        self.close_up_to(operations, subset, usize::MAX)
    }

    /// Like [`Self::close`], but may stop early once there are more than `max`.
    fn close_up_to(&self, operations: &[Operation], subset: &[usize], max: usize) -> Vec<usize> {
        let mut is_included = vec![false; operations.len()];
        let mut stack: Vec<usize> = Vec::new();
        for index in subset {
            if !is_included[*index] {
                is_included[*index] = true;
                stack.push(*index);
            }
        }
        let overwritings = self.overwritings(operations, &stack);
        let mut count = stack.len();
        while let Some(index) = stack.pop()
            && count <= max
        {
            let reader = &operations[index];
            let mut add = |writers: &[(u32, ValueId, usize)], excluded: Option<ValueId>| {
                for (_, value, writer) in writers {
                    if Some(*value) != excluded
                        && !is_included[*writer]
                        && self.may_see(reader, &operations[*writer], &overwritings)
                    {
                        is_included[*writer] = true;
                        stack.push(*writer);
                        count += 1;
                    }
                }
            };
            match reader.action {
                Action::Write(_) => {}
                Action::Read(value) | Action::Swap(value, _) => {
                    add(self.writers_of_value(reader.key.0, value), None);
                }
                // A failed `cas` may have seen any value but the one that it expected.
                Action::NoSwap(value) => add(self.writers_of_key(reader.key.0), Some(value)),
            }
        }
        (0..operations.len())
            .filter(|index| is_included[*index])
            .collect()
    }

    fn writers_of_key(&self, key: u32) -> &[(u32, ValueId, usize)] {
        let from = self.writers.partition_point(|(other, ..)| *other < key);
        let to = self.writers.partition_point(|(other, ..)| *other <= key);
        &self.writers[from..to]
    }

    fn writers_of_value(&self, key: u32, value: ValueId) -> &[(u32, ValueId, usize)] {
        let from = self
            .writers
            .partition_point(|&(k, v, _)| (k, v) < (key, value));
        let to = self
            .writers
            .partition_point(|&(k, v, _)| (k, v) <= (key, value));
        &self.writers[from..to]
    }

    /// A sorted pair `(time, latest beginning)` for each write of `subset` that returned at that time. The second is the maximum
    /// over the writes that had returned by then. Any write that ended before that beginning is overwritten at that time.
    fn overwritings(&self, operations: &[Operation], subset: &[usize]) -> Vec<(u32, u32)> {
        let selected = subset.iter().map(|index| &operations[*index]);
        let ended = selected.filter(|operation| operation.wrote().is_some());
        let mut ended: Vec<(u32, u32)> = ended
            .filter_map(|operation| Some((operation.ends?, operation.begins)))
            .collect();
        ended.sort_unstable();
        let mut latest = 0;
        for (_, begins) in &mut ended {
            latest = latest.max(*begins);
            *begins = latest;
        }
        ended
    }

    fn may_see(&self, reader: &Operation, writer: &Operation, overwritings: &[(u32, u32)]) -> bool {
        if !self.real_time {
            return true;
        }
        if reader.ends.is_some_and(|ends| ends < writer.begins) {
            return false;
        }
        let before = overwritings.partition_point(|(ends, _)| *ends < reader.begins);
        // The writer is overwritten if another write began after it had ended, and returned before the reader began.
        match (writer.ends, overwritings[..before].last()) {
            (Some(ends), Some((_, latest_begin))) => ends >= *latest_begin,
            _ => true,
        }
    }
}

/// A small closed part of the operations that still proves the violation. All of them together must prove it.
///
/// `order` has the operations that may be needed, the likeliest first. `proves` says whether some operations prove
/// it, or `None` once its budget is spent. Then the result is the best part so far.
pub(crate) fn smallest(
    operations: &[Operation],
    order: &[usize],
    closure: &Closure,
    proves: &mut dyn FnMut(&[Operation]) -> Option<bool>,
) -> Vec<Operation> {
    let is_spent = Cell::new(false);
    let mut proves = |subset: &[Operation]| {
        let proof = if is_spent.get() { None } else { proves(subset) };
        is_spent.set(proof.is_none());
        proof == Some(true)
    };
    let mut closed_proves = |subset: &[usize]| -> Option<Vec<usize>> {
        let closed = closure.close(operations, subset);
        proves(&select(operations, &closed)).then_some(closed)
    };
    // More operations never weaken a proof. So in the shortest prefix of `order` that proves it, the last
    // operation is needed.
    let mut needed: Vec<usize> = Vec::new();
    let mut end = order.len();
    let mut best = None;
    // Without a budget nothing is a proof any more, and the search would go through all operations one by one.
    while !is_spent.get() {
        if let Some(closed) = closed_proves(&needed) {
            best = Some(closed);
            break;
        }
        let mut attempt = |length: usize| -> bool {
            let subset = [&needed, &order[..length]].concat();
            let closed = closed_proves(&subset);
            let is_proof = closed.is_some();
            best = closed.or(best.take());
            is_proof
        };
        let (mut too_few, mut enough) = (0, 1);
        while enough < end && !attempt(enough) {
            (too_few, enough) = (enough, enough * 2);
        }
        enough = enough.min(end);
        while enough - too_few > 1 {
            let middle = usize::midpoint(too_few, enough);
            if attempt(middle) {
                enough = middle
            } else {
                too_few = middle
            }
        }
        if enough == 0 {
            break;
        }
        needed.push(order[enough - 1]);
        end = enough - 1;
    }
    let Some(mut kept) = best else {
        // The budget was too small even to check all of them.
        return select(operations, &closure.close(operations, order));
    };
    if kept.len() <= TRIED_MAX {
        for index in kept.clone() {
            let without: Vec<usize> = kept
                .iter()
                .copied()
                .filter(|other| *other != index)
                .collect();
            let closed = closure.close(operations, &without);
            if closed.len() < kept.len() && proves(&select(operations, &closed)) {
                kept = closed;
            }
        }
    }
    select(operations, &kept)
}

fn select(operations: &[Operation], indices: &[usize]) -> Vec<Operation> {
    indices.iter().map(|index| operations[*index]).collect()
}

/// The lines of these operations, in order.
pub(crate) fn lines(operations: &[Operation]) -> Vec<u32> {
    let mut lines: Vec<u32> = operations.iter().map(|operation| operation.line).collect();
    lines.sort_unstable();
    // A transaction that reads several keys is one line.
    lines.dedup();
    lines
}

/// The lines of a small part of the operations that proves a violation without real time. `subset` are known to be
/// enough, or nearly enough.
pub(crate) fn minimal_lines(
    operations: &[Operation],
    subset: &[Operation],
    proves: &mut dyn FnMut(&[Operation]) -> Option<bool>,
) -> Vec<u32> {
    let known = lines(subset);
    let is_known = |index: &usize| known.binary_search(&operations[*index].line).is_ok();
    let (mut order, others): (Vec<usize>, Vec<usize>) =
        (0..operations.len()).partition(|index| is_known(index));
    order.extend(others);
    let closure = Closure::without_real_time(operations);
    lines(&smallest(operations, &order, &closure, proves))
}

/// Like [`minimal_lines`], if it is only known that the violation is near the operation at `index`.
pub(crate) fn minimal_lines_near(
    operations: &[Operation],
    index: usize,
    proves: &mut dyn FnMut(&[Operation]) -> Option<bool>,
) -> Vec<u32> {
    let mut order: Vec<usize> = (0..operations.len()).collect();
    order.sort_by_key(|other| other.abs_diff(index));
    let closure = Closure::without_real_time(operations);
    lines(&smallest(operations, &order, &closure, proves))
}
