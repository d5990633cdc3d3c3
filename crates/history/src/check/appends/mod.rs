//! Checks histories with appends to a text or a list, by reducing them to histories of plain registers.
//!
//! A read shows in which order the appends in its value took effect. So an append that was seen becomes a compare-and-swap from
//! one prefix of that value to the next. One that was not seen writes a value that nobody reads. Then the register checkers
//! decide.
//!
//! If two appends add the same piece, or a value can be put together in several ways, there are several such *interpretations*.
//! An order for any of them explains the history. This holds only for the promises that ask for one order of everything.
//! A *proof* is a set of lines of the history's file whose operations no order explains. `Verdict::No` has one. `steps` is a
//! budget of work.

use crate::check::Decision;
use crate::proof::evidence;
use crate::{Action, History, KeyId, Operation, Scalar, Steps, ValueId, Verdict};
use interpretations::Interpretations;

mod interpretations;
#[cfg(test)]
mod tests;

/// The fewest budget steps per operation that an interpretation gets. This limits how many interpretations are tried.
const STEPS_PER_OPERATION_MIN: u64 = 2_000;

/// A checker for histories without appends.
pub(crate) type RegisterChecker = fn(&History, &mut Steps) -> Decision;

/// Judges a history with appends.
pub(crate) fn judge(history: &History, steps: u64, check_registers: RegisterChecker) -> Decision {
    let decision = judge_interpretations(history, steps, check_registers);
    let Verdict::No(lines) = &decision.verdict else {
        return decision;
    };
    // These lines prove a violation of the rewritten history. Add what their appends depend on, and check that this part of
    // the original history is a violation too. If it is not, the whole history is the proof.
    let part = close_over_appends(history, lines).map(|operations| History {
        operations,
        ..history.clone()
    });
    let part = part.filter(|part| {
        judge_interpretations(part, steps, check_registers)
            .verdict
            .lines()
            .is_some()
    });
    Verdict::No(evidence::lines(
        &part.as_ref().unwrap_or(history).operations,
    ))
    .into()
}

/// Tries as many interpretations as the budget allows. A `no` needs a `no` for all of them, and joins their proofs.
fn judge_interpretations(
    history: &History,
    steps: u64,
    check_registers: RegisterChecker,
) -> Decision {
    let Some(mut interpretations) = Interpretations::new(history, &mut Steps::new(steps)) else {
        return Verdict::Unknown.into();
    };
    let affordable = steps / STEPS_PER_OPERATION_MIN / history.operations.len().max(1) as u64;
    let tried = interpretations.count().min(affordable.max(1));
    // The lines of all proofs so far. `None` once a `no` is out of reach, because some interpretation is untried or undecided.
    let mut proof = (tried == interpretations.count()).then(Vec::new);
    for number in 0..tried {
        let decision = check_registers(interpretations.nth(number), &mut Steps::new(steps / tried));
        match (&decision.verdict, &mut proof) {
            (Verdict::Yes, _) => return decision,
            (Verdict::No(lines), Some(proof)) => proof.extend(lines),
            _ => proof = None,
        }
    }
    let verdict = proof.map_or(Verdict::Unknown, |mut lines: Vec<u32>| {
        lines.sort_unstable();
        Verdict::No(lines)
    });
    verdict.into()
}

/// Returns the operations of `lines`, a read that observed each append, and all writes that may be part of what was read.
/// `None` if that takes too long.
fn close_over_appends(history: &History, lines: &[u32]) -> Option<Vec<Operation>> {
    let operations = &history.operations;
    let contents: Vec<String> = operations
        .iter()
        .map(|op| content_of(history, op))
        .collect();
    let mut steps = Steps::new(evidence::STEPS);
    // Whether the operation at `read` may have seen the one at `write`. Once the budget is spent, the answer does not matter.
    let mut may_observe = |read: usize, write: usize| {
        let (reader, writer) = (&operations[read], &operations[write]);
        steps.spend(1)
            && reader.key == writer.key
            && match (reader.action, writer.wrote()) {
                (Action::Write(_), _) | (_, None) => false,
                // Comparing the texts costs a step for every 16 bytes.
                (Action::Read(_), _) if steps.spend(contents[read].len() as u64 / 16) => {
                    if history.unused.form.is_append(writer) {
                        contents[read].contains(&contents[write])
                    } else {
                        contents[read].starts_with(&contents[write])
                    }
                }
                // A `cas` may have seen any write.
                _ => true,
            }
    };
    let is_in_proof = |op: &Operation| lines.binary_search(&op.line).is_ok();
    let mut is_included: Vec<bool> = operations.iter().map(is_in_proof).collect();
    let all = 0..operations.len();
    let is_append = |op: &Operation| is_in_proof(op) && history.unused.form.is_append(op);
    // Adds one reader of each append of the proof.
    for append in all.clone().filter(|index| is_append(&operations[*index])) {
        if let Some(read) = all.clone().find(|read| may_observe(*read, append)) {
            is_included[read] = true;
        }
    }
    // Adds all writes that an included reader may have seen.
    let is_reader = |index: &usize| is_included[*index] && operations[*index].is_observation();
    for read in Vec::from_iter(all.clone().filter(is_reader)) {
        for write in all.clone().filter(|write| may_observe(read, *write)) {
            is_included[write] = true;
        }
    }
    let kept = all
        .filter(|index| is_included[*index])
        .map(|index| operations[index]);
    (!steps.is_spent()).then(|| kept.collect())
}

/// What an operation wrote, added or saw, as [`content`].
fn content_of(history: &History, operation: &Operation) -> String {
    let (Action::Write(value)
    | Action::Read(value)
    | Action::Swap(_, value)
    | Action::NoSwap(value)) = operation.action;
    content(history, operation.key, value)
}

/// A value as text, so that an append is a concatenation. In a list, each item has a comma after it.
fn content(history: &History, key: KeyId, value: ValueId) -> String {
    let is_list = history.unused.form.is_list(key);
    match &history.values[value.0 as usize] {
        Scalar::Null => String::new(),
        Scalar::Text(list) if is_list => match list.trim_start_matches('[').strip_suffix(']') {
            None | Some("") => String::new(),
            Some(items) => [items, ","].concat(),
        },
        Scalar::Text(text) => text.clone(),
        other => other.to_string(),
    }
}
