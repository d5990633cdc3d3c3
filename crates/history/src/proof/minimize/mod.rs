//! Shortens proofs of violations of the consistency models that ignore real time. A *proof* is a set of lines of the history's
//! file whose operations no order explains.
//!
//! A compare-and-swap (`cas`) *found* a value that an earlier `cas` wrote, which found that of a third, and so on. A proof with all
//! of them would go back to the start. But often it only matters what a `cas` wrote. So a proof may leave out the
//! writer of the value that a `cas` found. Then the `cas` counts as a write, which asks for less: if no order
//! explains this, no order explains the whole.

use crate::{Action, KeyId, Operation, ValueId};

/// The longest proof that is made shorter.
pub(crate) const LINES_MAX: usize = 1_000;

/// A proof that may leave out who wrote what some operations found.
#[derive(Clone)]
pub(crate) struct ShortProof {
    /// The proof's lines, sorted.
    pub(crate) lines: Vec<u32>,
    /// What each of its keys must hold at first, so that the lines prove it alone.
    pub(crate) initial: Vec<(KeyId, ValueId)>,
    /// The operations that found a value which no line of the proof wrote.
    pub(crate) found: Vec<Operation>,
}

/// Whether no order explains some operations, if these keys hold these values at first.
pub(crate) type Proves<'a> = dyn FnMut(&[Operation], &[(KeyId, ValueId)]) -> bool + 'a;

/// Removes what the proof `lines` does not need. `None` if it is too long, or if `proves` confirms no shortened form of it.
pub(crate) fn shorter(
    operations: &[Operation],
    initial: &[ValueId],
    lines: &[u32],
    proves: &mut Proves<'_>,
) -> Option<ShortProof> {
    let all = on_lines(operations, lines);
    if all.len() > LINES_MAX {
        return None;
    }
    // A proof is *standalone* if a file with only its lines and initial values is a violation too. A found value without a writer
    // must then be the key's initial value, and a key has only one. The first pass ignores that. Then the writers that are needed
    // are added back, and the second pass keeps the proof standalone.
    let mut shrink = |all: &[Operation], is_standalone: bool| {
        let writers = writers(operations, all);
        shrink_proof(all, &mut |subset| {
            Candidate::new(initial, &writers, subset).verify(initial, is_standalone, proves)
        })
    };
    let (subset, _) = shrink(&all, false)?;
    let standalone = with_writers(operations, initial, subset);
    let found = shrink(&standalone, true).or_else(|| shrink(&all, true));
    found.map(|(_, found)| found)
}

/// The operations on these lines.
fn on_lines(operations: &[Operation], lines: &[u32]) -> Vec<Operation> {
    let is_included = |operation: &&Operation| lines.binary_search(&operation.line).is_ok();
    operations.iter().filter(is_included).copied().collect()
}

/// Leaves out as many operations as possible, many at a time and then one after the other.
pub(crate) fn shrink_proof(
    all: &[Operation],
    proof: &mut dyn FnMut(&[Operation]) -> Option<ShortProof>,
) -> Option<(Vec<Operation>, ShortProof)> {
    let mut best = proof(all)?;
    let mut kept = on_lines(all, &best.lines);
    let mut chunk = kept.len().div_ceil(2);
    while chunk > 0 {
        let count = kept.len();
        let mut start = 0;
        while start < kept.len() {
            let mut without = kept.clone();
            without.drain(start..(start + chunk).min(kept.len()));
            match proof(&without) {
                Some(found) => {
                    without.retain(|op| found.lines.binary_search(&op.line).is_ok());
                    (kept, best) = (without, found);
                }
                None => start += chunk,
            }
        }
        // The pass with single operations is repeated until it removes none: each removal may make another one possible.
        if chunk > 1 || kept.len() == count {
            chunk /= 2;
        }
    }
    Some((kept, best))
}

/// How many times writers are added to a proof.
const ADD_ROUNDS_MAX: usize = 20;

/// Returns `subset` and the writers that it needs because a key can hold only one value at first.
fn with_writers(
    operations: &[Operation],
    initial: &[ValueId],
    mut subset: Vec<Operation>,
) -> Vec<Operation> {
    for _ in 0..ADD_ROUNDS_MAX {
        let writers = writers(operations, &subset);
        let Some((key, value)) = Candidate::new(initial, &writers, &subset).conflicting_initial()
        else {
            break;
        };
        let mut lines = crate::proof::evidence::lines(&subset);
        let of_value = writers.iter().filter(|&&(k, v, _)| (k, v) == (key, value));
        lines.extend(of_value.map(|(.., line)| *line));
        lines.sort_unstable();
        lines.dedup();
        subset = on_lines(operations, &lines);
    }
    subset
}

/// The operations that wrote a value which these saw: key, value and line, in order.
fn writers(operations: &[Operation], subset: &[Operation]) -> Vec<(KeyId, ValueId, u32)> {
    let seen = subset
        .iter()
        .filter_map(|op| Some((op.key, op.expected()?)));
    let mut seen: Vec<_> = seen.collect();
    seen.sort_unstable();
    let written = operations.iter();
    let written = written.filter_map(|op| Some((op.key, op.wrote()?, op.line)));
    let mut writers: Vec<_> = written
        .filter(|(key, value, _)| seen.binary_search(&(*key, *value)).is_ok())
        .collect();
    writers.sort_unstable();
    writers
}

/// A set of operations that may be a proof.
#[derive(Default)]
struct Candidate {
    /// The operations. What one of them found counts only if all that may have written it are here.
    kept: Vec<Operation>,
    /// What keys must hold at first.
    initial: Vec<(KeyId, ValueId)>,
    /// The operations that found a value which no line of the proof wrote.
    found: Vec<Operation>,
}

impl Candidate {
    fn new(initial: &[ValueId], writers: &[(KeyId, ValueId, u32)], subset: &[Operation]) -> Self {
        let lines = crate::proof::evidence::lines(subset);
        let mut proof = Candidate::default();
        for op in subset {
            let mut op = *op;
            if let Some(value) = op.expected() {
                let is_initial = initial[op.key.0 as usize] == value;
                let from = writers.partition_point(|(k, v, _)| (*k, *v) < (op.key, value));
                let of_value = writers[from..].iter();
                let of_value = of_value.take_while(|(k, v, _)| (*k, *v) == (op.key, value));
                let mut others = of_value.filter(|(.., line)| *line != op.line).peekable();
                let has_source = is_initial || others.peek().is_some();
                // The operation stays as it is if all writers of its value are in the subset. If not, a `cas` becomes a plain
                // write, and a read is dropped.
                if has_source && others.all(|(.., line)| lines.binary_search(line).is_ok()) {
                    if is_initial {
                        proof.initial.push((op.key, value));
                    }
                } else if let Action::Swap(_, to) = op.action {
                    proof.initial.push((op.key, value));
                    proof.found.push(op);
                    op.action = Action::Write(to);
                } else {
                    continue;
                }
            } else if matches!(op.action, Action::NoSwap(_)) {
                continue;
            }
            proof.kept.push(op);
        }
        proof
    }

    /// A value that a key would have to hold at first, although it has to hold another one. Only a value that an operation
    /// found is returned.
    fn conflicting_initial(&self) -> Option<(KeyId, ValueId)> {
        let mut held: Vec<(KeyId, ValueId)> = Vec::new();
        let of_found = |(key, value): &(KeyId, ValueId)| {
            let mut others = self.found.iter();
            others.any(|op| op.key == *key && op.expected() == Some(*value))
        };
        // What an operation saw of the true first value comes before what others found.
        let (later, first): (Vec<_>, Vec<_>) = self.initial.iter().copied().partition(of_found);
        for (key, value) in first.into_iter().chain(later) {
            match held.iter().find(|(held_key, _)| *held_key == key) {
                Some((_, other)) if *other != value => return Some((key, value)),
                Some(_) => {}
                None => held.push((key, value)),
            }
        }
        None
    }

    /// The proof, if it is one. `is_standalone` says that its lines must prove it without any others.
    fn verify(
        mut self,
        initial: &[ValueId],
        is_standalone: bool,
        proves: &mut Proves<'_>,
    ) -> Option<ShortProof> {
        if is_standalone && self.conflicting_initial().is_some() {
            return None;
        }
        self.initial.sort_unstable();
        self.initial.dedup();
        let first = if is_standalone {
            self.initial.as_slice()
        } else {
            &[]
        };
        if !proves(&self.kept, first) {
            return None;
        }
        for op in &self.kept {
            let is_known = |(key, _): &(KeyId, ValueId)| *key == op.key;
            if !self.initial.iter().any(is_known) {
                self.initial.push((op.key, initial[op.key.0 as usize]));
            }
        }
        Some(ShortProof {
            lines: crate::proof::evidence::lines(&self.kept),
            initial: self.initial,
            found: self.found,
        })
    }
}

#[cfg(test)]
mod tests;
