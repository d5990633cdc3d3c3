//! Appends to a text or a list.
//!
//! A read shows in which order the appends in its value took effect. So an append that was seen is a swap from one beginning
//! of that value to the next. One that was not seen writes a value that nobody reads. Then the judges of registers decide.
//!
//! If two appends add the same piece, or a value can be put together in several ways, there are several such *readings*. An
//! order for any of them explains the history. This holds only for the promises that ask for one order of everything.

use crate::check::Decided;
use crate::proof::evidence;
use crate::{Action, History, KeyId, Operation, Scalar, Steps, ValueId, Verdict};
use readings::Readings;

mod readings;
#[cfg(test)]
mod tests;

/// The fewest steps that a reading gets for each operation. This limits how many readings are tried.
const STEPS_EACH: u64 = 2_000;

/// Judges a history of registers.
pub(crate) type Registers = fn(&History, &mut Steps) -> Decided;

/// Judges a history with appends.
pub(crate) fn judge(history: &History, steps: u64, registers: Registers) -> Decided {
    let decided = by_readings(history, steps, registers);
    let Verdict::No(lines) = &decided.verdict else {
        return decided;
    };
    // The lines have to prove it as appends, too.
    let part = closed(history, lines).map(|operations| History {
        operations,
        ..history.clone()
    });
    let part = part.filter(|part| {
        by_readings(part, steps, registers)
            .verdict
            .lines()
            .is_some()
    });
    Verdict::No(evidence::lines(
        &part.as_ref().unwrap_or(history).operations,
    ))
    .into()
}

fn by_readings(history: &History, steps: u64, registers: Registers) -> Decided {
    let Some(mut readings) = Readings::of(history, &mut Steps::new(steps)) else {
        return Verdict::Unknown.into();
    };
    let most = steps / STEPS_EACH / history.operations.len().max(1) as u64;
    let tried = readings.count().min(most.max(1));
    let mut proof = (tried == readings.count()).then(Vec::new);
    for number in 0..tried {
        let decided = registers(readings.nth(number), &mut Steps::new(steps / tried));
        match (&decided.verdict, &mut proof) {
            (Verdict::Yes, _) => return decided,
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

/// The operations of these lines, a read that shows each append, and all writes that may be part of what was read. `None` if
/// that takes too long.
fn closed(history: &History, lines: &[u32]) -> Option<Vec<Operation>> {
    let operations = &history.operations;
    let contents: Vec<String> = operations
        .iter()
        .map(|one| content_of(history, one))
        .collect();
    let mut steps = Steps::new(evidence::STEPS);
    let mut shows = |read: usize, write: usize| {
        let (reader, writer) = (&operations[read], &operations[write]);
        steps.take(1)
            && reader.key == writer.key
            && match (reader.action, writer.wrote()) {
                (Action::Write(_), _) | (_, None) => false,
                (Action::Read(_), _) if steps.take(contents[read].len() as u64 / 16) => {
                    if history.unused.form.is_append(writer) {
                        contents[read].contains(&contents[write])
                    } else {
                        contents[read].starts_with(&contents[write])
                    }
                }
                _ => true,
            }
    };
    let is_given = |one: &Operation| lines.binary_search(&one.line).is_ok();
    let mut is_in: Vec<bool> = operations.iter().map(is_given).collect();
    let all = 0..operations.len();
    let is_append = |one: &Operation| is_given(one) && history.unused.form.is_append(one);
    for append in all.clone().filter(|place| is_append(&operations[*place])) {
        if let Some(read) = all.clone().find(|read| shows(*read, append)) {
            is_in[read] = true;
        }
    }
    let is_reader = |place: &usize| is_in[*place] && operations[*place].is_answer();
    for read in Vec::from_iter(all.clone().filter(is_reader)) {
        for write in all.clone().filter(|write| shows(read, *write)) {
            is_in[write] = true;
        }
    }
    let kept = all
        .filter(|place| is_in[*place])
        .map(|place| operations[place]);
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

/// A value as a text that an append makes longer. In a list, each item has a comma after it.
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
