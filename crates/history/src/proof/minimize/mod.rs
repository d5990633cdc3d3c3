//! Shorter proofs for promises that ignore real time.
//!
//! A `cas` saw what a second operation had left, that one saw what a third one had left, and so on. A proof with all
//! of them would go back to the start. But often it only matters what a `cas` wrote. So a proof may leave out the
//! operation that left what a `cas` found. Then the `cas` counts as a write, which asks for less: if no order
//! explains this, no order explains the whole.

use crate::{Action, KeyId, Operation, ValueId};

/// The longest proof that is made shorter.
pub(crate) const LINES_MAX: usize = 1_000;

/// A proof that may leave out who wrote what some operations found.
#[derive(Clone)]
pub(crate) struct Shorter {
    /// Its lines, in order.
    pub(crate) lines: Vec<u32>,
    /// What each of its keys must hold at first, so that the lines prove it alone.
    pub(crate) initial: Vec<(KeyId, ValueId)>,
    /// The operations that found a value which no line of the proof wrote.
    pub(crate) found: Vec<Operation>,
}

/// Whether no order explains some operations, if these keys hold these values at first.
pub(crate) type Proves<'a> = dyn FnMut(&[Operation], &[(KeyId, ValueId)]) -> bool + 'a;

/// Removes what a proof does not need. `None` if the lines do not prove it in this way.
pub(crate) fn shorter(
    operations: &[Operation],
    initial: &[ValueId],
    lines: &[u32],
    proves: &mut Proves<'_>,
) -> Option<Shorter> {
    let all = of_lines(operations, lines);
    if all.len() > LINES_MAX {
        return None;
    }
    // First, any number of operations may leave out who wrote what they found. That is enough for a proof, but a key
    // can hold only one value at first. So these lines alone may need some of the writers.
    let mut fewest = |all: &[Operation], is_alone: bool| {
        let writers = writers(operations, all);
        fewest(all, &mut |some| {
            Proof::of(initial, &writers, some).shorter(initial, is_alone, proves)
        })
    };
    let (some, _) = fewest(&all, false)?;
    let alone = with_writers(operations, initial, some);
    let found = fewest(&alone, true).or_else(|| fewest(&all, true));
    found.map(|(_, found)| found)
}

/// The operations on these lines.
fn of_lines(operations: &[Operation], lines: &[u32]) -> Vec<Operation> {
    let is_in = |operation: &&Operation| lines.binary_search(&operation.line).is_ok();
    operations.iter().filter(is_in).copied().collect()
}

/// Leaves out as many operations as possible, many at a time and then one after the other.
pub(crate) fn fewest(
    all: &[Operation],
    proof: &mut dyn FnMut(&[Operation]) -> Option<Shorter>,
) -> Option<(Vec<Operation>, Shorter)> {
    let mut best = proof(all)?;
    let mut kept = of_lines(all, &best.lines);
    let mut chunk = kept.len().div_ceil(2);
    while chunk > 0 {
        let count = kept.len();
        let mut at = 0;
        while at < kept.len() {
            let mut without = kept.clone();
            without.drain(at..(at + chunk).min(kept.len()));
            match proof(&without) {
                Some(found) => {
                    without.retain(|one| found.lines.binary_search(&one.line).is_ok());
                    (kept, best) = (without, found);
                }
                None => at += chunk,
            }
        }
        // Without one line, another one may no longer be needed either.
        if chunk > 1 || kept.len() == count {
            chunk /= 2;
        }
    }
    Some((kept, best))
}

/// How many times writers are added to a proof.
const ADDED_MAX: usize = 20;

/// These operations, and the writers that they need because a key can hold only one value at first.
fn with_writers(
    operations: &[Operation],
    initial: &[ValueId],
    mut some: Vec<Operation>,
) -> Vec<Operation> {
    for _ in 0..ADDED_MAX {
        let writers = writers(operations, &some);
        let Some((key, value)) = Proof::of(initial, &writers, &some).second() else {
            break;
        };
        let mut lines = crate::proof::evidence::lines(&some);
        let of_value = writers
            .iter()
            .filter(|(of, other, _)| (*of, *other) == (key, value));
        lines.extend(of_value.map(|(.., line)| *line));
        lines.sort_unstable();
        lines.dedup();
        some = of_lines(operations, &lines);
    }
    some
}

/// The operations that wrote a value which these saw: key, value and line, in order.
fn writers(operations: &[Operation], some: &[Operation]) -> Vec<(KeyId, ValueId, u32)> {
    let seen = some.iter().filter_map(|one| Some((one.key, found(one)?)));
    let mut seen: Vec<_> = seen.collect();
    seen.sort_unstable();
    let written = operations.iter();
    let written = written.filter_map(|one| Some((one.key, one.wrote()?, one.line)));
    let mut writers: Vec<_> = written
        .filter(|(key, value, _)| seen.binary_search(&(*key, *value)).is_ok())
        .collect();
    writers.sort_unstable();
    writers
}

/// The value that an operation found, or would have to find.
pub(crate) fn found(operation: &Operation) -> Option<ValueId> {
    match operation.action {
        Action::Read(value) | Action::Swap(value, _) => Some(value),
        Action::Write(_) | Action::NoSwap(_) => None,
    }
}

/// The proof that some operations may give.
#[derive(Default)]
struct Proof {
    /// The operations. What one of them found counts only if all that may have written it are here.
    left: Vec<Operation>,
    /// What keys must hold at first.
    initial: Vec<(KeyId, ValueId)>,
    /// The operations that found a value which no line of the proof wrote.
    found: Vec<Operation>,
}

impl Proof {
    fn of(initial: &[ValueId], writers: &[(KeyId, ValueId, u32)], some: &[Operation]) -> Self {
        let lines = crate::proof::evidence::lines(some);
        let mut proof = Proof::default();
        for one in some {
            let mut one = *one;
            if let Some(value) = found(&one) {
                let first = initial[one.key.0 as usize] == value;
                let from = writers.partition_point(|(key, of, _)| (*key, *of) < (one.key, value));
                let of_value = writers[from..].iter();
                let of_value = of_value.take_while(|(key, of, _)| (*key, *of) == (one.key, value));
                let mut others = of_value.filter(|(.., line)| *line != one.line).peekable();
                let is_known = first || others.peek().is_some();
                if is_known && others.all(|(.., line)| lines.binary_search(line).is_ok()) {
                    if first {
                        proof.initial.push((one.key, value));
                    }
                } else if let Action::Swap(_, to) = one.action {
                    proof.initial.push((one.key, value));
                    proof.found.push(one);
                    one.action = Action::Write(to);
                } else {
                    continue;
                }
            } else if matches!(one.action, Action::NoSwap(_)) {
                continue;
            }
            proof.left.push(one);
        }
        proof
    }

    /// A value that a key would have to hold at first, although it has to hold another one. It is one that an
    /// operation found.
    fn second(&self) -> Option<(KeyId, ValueId)> {
        let mut held: Vec<(KeyId, ValueId)> = Vec::new();
        let of_found = |(key, value): &(KeyId, ValueId)| {
            let mut others = self.found.iter();
            others.any(|one| one.key == *key && found(one) == Some(*value))
        };
        // What an operation saw of the true first value comes before what others found.
        let (later, first): (Vec<_>, Vec<_>) = self.initial.iter().copied().partition(of_found);
        for (key, value) in first.into_iter().chain(later) {
            match held.iter().find(|(of, _)| *of == key) {
                Some((_, other)) if *other != value => return Some((key, value)),
                Some(_) => {}
                None => held.push((key, value)),
            }
        }
        None
    }

    /// The proof, if it is one. `is_alone` says that its lines must prove it without any others.
    fn shorter(
        mut self,
        initial: &[ValueId],
        is_alone: bool,
        proves: &mut Proves<'_>,
    ) -> Option<Shorter> {
        if is_alone && self.second().is_some() {
            return None;
        }
        self.initial.sort_unstable();
        self.initial.dedup();
        let first = if is_alone {
            self.initial.as_slice()
        } else {
            &[]
        };
        if !proves(&self.left, first) {
            return None;
        }
        for one in &self.left {
            let is_known = |(key, _): &(KeyId, ValueId)| *key == one.key;
            if !self.initial.iter().any(is_known) {
                self.initial.push((one.key, initial[one.key.0 as usize]));
            }
        }
        Some(Shorter {
            lines: crate::proof::evidence::lines(&self.left),
            initial: self.initial,
            found: self.found,
        })
    }
}

#[cfg(test)]
mod tests;
