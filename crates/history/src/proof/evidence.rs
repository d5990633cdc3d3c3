//! The few operations that prove a violation.
//!
//! A part of a history proves something about the whole only if it is *closed*: for each operation that saw a value,
//! it has all writes that may have written it. Then an order that explains the whole also explains the part. So if no
//! order explains the part, none explains the whole.

use std::cell::Cell;

use crate::{Action, Operation, ValueId};

/// How many steps the whole search for evidence may take.
pub(crate) const STEPS: u64 = 30_000_000;
/// How many of these steps one attempt may take.
pub(crate) const STEPS_EACH: u64 = 2_000_000;

/// If a proof has at most this many operations, the search tries to leave out each one.
const TRIED_MAX: usize = 200;

/// Which writes an operation may have seen.
pub(crate) struct Closure {
    /// By key and value, the operations that may have written it.
    writers: Vec<(u32, ValueId, usize)>,
    /// If real time counts, a write that was certainly overwritten before a read began isn't what it saw.
    real_time: bool,
}

impl Closure {
    /// For the operations on one key, in real time.
    pub(crate) fn of_register(operations: &[Operation]) -> Self {
        Self::of(operations, true)
    }

    /// For operations on all keys, without real time.
    pub(crate) fn of_sessions(operations: &[Operation]) -> Self {
        Self::of(operations, false)
    }

    fn of(operations: &[Operation], real_time: bool) -> Self {
        let written = operations
            .iter()
            .enumerate()
            .filter_map(|(place, operation)| Some((operation.key.0, operation.wrote()?, place)));
        let mut writers: Vec<_> = written.collect();
        writers.sort_unstable();
        Self { writers, real_time }
    }

    /// Whether an operation, together with everything that it may have seen, has at most `most` operations.
    pub(crate) fn is_few(&self, operations: &[Operation], one: usize, most: usize) -> bool {
        self.close_upto(operations, &[one], most).len() <= most
    }

    /// These operations and everything that they may have seen, in order.
    fn close(&self, operations: &[Operation], some: &[usize]) -> Vec<usize> {
        self.close_upto(operations, some, usize::MAX)
    }

    /// The same, but it may return only a part if there are more than `most`.
    fn close_upto(&self, operations: &[Operation], some: &[usize], most: usize) -> Vec<usize> {
        let mut is_in = vec![false; operations.len()];
        let mut open: Vec<usize> = Vec::new();
        for place in some {
            if !std::mem::replace(&mut is_in[*place], true) {
                open.push(*place);
            }
        }
        let overwritings = self.overwritings(operations, &open);
        let mut count = open.len();
        while let Some(place) = open.pop()
            && count <= most
        {
            let reader = &operations[place];
            let mut add = |of: &[(u32, ValueId, usize)], but: Option<ValueId>| {
                for (_, value, writer) in of {
                    if Some(*value) != but
                        && !is_in[*writer]
                        && self.may_see(reader, &operations[*writer], &overwritings)
                    {
                        is_in[*writer] = true;
                        open.push(*writer);
                        count += 1;
                    }
                }
            };
            match reader.action {
                Action::Write(_) => {}
                Action::Read(value) | Action::Swap(value, _) => {
                    add(self.of_value(reader.key.0, value), None);
                }
                Action::NoSwap(value) => add(self.of_key(reader.key.0), Some(value)),
            }
        }
        (0..operations.len())
            .filter(|place| is_in[*place])
            .collect()
    }

    fn of_key(&self, key: u32) -> &[(u32, ValueId, usize)] {
        let from = self.writers.partition_point(|(other, ..)| *other < key);
        let to = self.writers.partition_point(|(other, ..)| *other <= key);
        &self.writers[from..to]
    }

    fn of_value(&self, key: u32, value: ValueId) -> &[(u32, ValueId, usize)] {
        let place = |writer: &(u32, ValueId, usize)| (writer.0, writer.1);
        let from = self.writers.partition_point(|w| place(w) < (key, value));
        let to = self.writers.partition_point(|w| place(w) <= (key, value));
        &self.writers[from..to]
    }

    /// For each write among these that returned: when it returned, and the latest beginning of the writes that had
    /// returned by then.
    fn overwritings(&self, operations: &[Operation], some: &[usize]) -> Vec<(u32, u32)> {
        let of_some = some.iter().map(|place| &operations[*place]);
        let ended = of_some.filter(|operation| operation.wrote().is_some());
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
        let latest = before.checked_sub(1).map(|place| overwritings[place].1);
        match (writer.ends, latest) {
            (Some(ends), Some(latest)) => ends >= latest,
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
    let mut proves = |some: &[Operation]| {
        let proof = if is_spent.get() { None } else { proves(some) };
        is_spent.set(proof.is_none());
        proof == Some(true)
    };
    let mut closed_proves = |some: &[usize]| -> Option<Vec<usize>> {
        let closed = closure.close(operations, some);
        proves(&picked(operations, &closed)).then_some(closed)
    };
    // More operations never weaken a proof. So in the shortest beginning of `order` that proves it, the last
    // operation is needed.
    let mut needed: Vec<usize> = Vec::new();
    let mut upto = order.len();
    let mut best = None;
    // Without a budget nothing is a proof any more, and the search would go through all operations one by one.
    while !is_spent.get() {
        if let Some(closed) = closed_proves(&needed) {
            best = Some(closed);
            break;
        }
        let mut attempt = |length: usize| -> bool {
            let some = [&needed, &order[..length]].concat();
            let closed = closed_proves(&some);
            let is_proof = closed.is_some();
            best = closed.or(best.take());
            is_proof
        };
        let (mut too_few, mut enough) = (0, 1);
        while enough < upto && !attempt(enough) {
            (too_few, enough) = (enough, enough * 2);
        }
        enough = enough.min(upto);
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
        upto = enough - 1;
    }
    let Some(mut kept) = best else {
        // The budget was too small even to check all of them.
        return picked(operations, &closure.close(operations, order));
    };
    if kept.len() <= TRIED_MAX {
        for place in kept.clone() {
            let without: Vec<usize> = kept.iter().copied().filter(|k| *k != place).collect();
            let closed = closure.close(operations, &without);
            if closed.len() < kept.len() && proves(&picked(operations, &closed)) {
                kept = closed;
            }
        }
    }
    picked(operations, &kept)
}

fn picked(operations: &[Operation], places: &[usize]) -> Vec<Operation> {
    places.iter().map(|place| operations[*place]).collect()
}

/// The lines of these operations, in order.
pub(crate) fn lines(operations: &[Operation]) -> Vec<u32> {
    let mut lines: Vec<u32> = operations.iter().map(|operation| operation.line).collect();
    lines.sort_unstable();
    // A transaction that reads several keys is one line.
    lines.dedup();
    lines
}

/// The lines of a small part of the operations that proves a violation without real time. `some` are known to be
/// enough, or nearly enough.
pub(crate) fn of_sessions(
    operations: &[Operation],
    some: &[Operation],
    proves: &mut dyn FnMut(&[Operation]) -> Option<bool>,
) -> Vec<u32> {
    let known = lines(some);
    let is_known = |place: &usize| known.binary_search(&operations[*place].line).is_ok();
    let (mut order, others): (Vec<usize>, Vec<usize>) =
        (0..operations.len()).partition(|place| is_known(place));
    order.extend(others);
    let closure = Closure::of_sessions(operations);
    lines(&smallest(operations, &order, &closure, proves))
}

/// The same if it is only known near which operation the violation is.
pub(crate) fn near(
    operations: &[Operation],
    place: usize,
    proves: &mut dyn FnMut(&[Operation]) -> Option<bool>,
) -> Vec<u32> {
    let mut order: Vec<usize> = (0..operations.len()).collect();
    order.sort_by_key(|other| other.abs_diff(place));
    let closure = Closure::of_sessions(operations);
    lines(&smallest(operations, &order, &closure, proves))
}
