//! The sentences that explain a proof of a violation to the reader, such as what was true before its lines.
//!
//! A proof is a set of lines of the file that no order explains. Each function returns the text for one kind of proof.
//! A *swap* is a successful compare-and-swap, and `NoSwap` a failed one. What either *found* is the value that the key held.

use text::confusables::quoted_with_codes;

use crate::check::linearizable::{PROOF_MAX, Proof, StartState};
use crate::check::sequential;
use crate::json::{quoted, text};
use crate::proof::minimize::ShortProof;
use crate::warnings::confusables::looks;
use crate::{Action, History, KeyId, Operation, Scalar, ValueId, Verdict};

/// How many values a sentence may name.
const VALUES_MAX: usize = 4;

/// What a report says about a proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ProofText {
    pub(super) sentences: String,
    /// The initial values, as JSON, with which the proof's lines alone are a violation. `None` if those of the file are right.
    pub(super) initial: Option<String>,
}

impl ProofText {
    /// Appends the sentences of `other`.
    pub(super) fn and(mut self, other: ProofText) -> Self {
        self.sentences += &[" ", &other.sentences].concat();
        self
    }
}

/// For a violation of linearizability: what the key held before the proof's lines, which writers they leave out, and how many
/// lines there are.
pub(super) fn linearizable(history: &History, proof: &Proof) -> Option<ProofText> {
    let plain = |sentences: String| ProofText {
        sentences,
        initial: None,
    };
    let before = proof.before.as_ref();
    let before = before.map(|before| late_start(history, before));
    let any_start = proof.any_start_for.map(|key| {
        let key = key_name(history, key);
        plain(format!(
            "Whatever {key} held before these lines, no order explains them."
        ))
    });
    let found = omitted_writers(history, &proof.found).map(plain);
    let parts = [before, any_start, found, long(&proof.lines)];
    parts.into_iter().flatten().reduce(ProofText::and)
}

/// For an operation that returned a value which nobody wrote: what may be the reason. Often somebody wrote a value that
/// looks the same.
pub(super) fn unwritten(history: &History, operation: &Operation) -> String {
    let line = operation.line;
    let scalar = |value: ValueId| &history.values[value.0 as usize];
    let spelt = |value: ValueId| match scalar(value) {
        Scalar::Text(text) => quoted_with_codes(text),
        other => other.to_string(),
    };
    let alike = operation.saw().and_then(|seen| {
        // `looks` is equal for values that a reader can't tell apart, such as 1 and "1".
        let seen_looks = looks(scalar(seen));
        let is_alike = |value: ValueId| value != seen && looks(scalar(value)) == seen_looks;
        let initial = history.initial[operation.key.0 as usize];
        let mut others = history.operations.iter();
        let written = others.find_map(|other| {
            let value = other.wrote()?;
            (other.key == operation.key && is_alike(value)).then(|| format!("Line {} wrote {}", other.line, spelt(value)))
        });
        let other = written.or_else(|| is_alike(initial).then(|| format!("The initial value is {}", spelt(initial))))?;
        Some(format!(
            "Nobody wrote {}, which line {line} returned. {other}: that counts as another value. If they are one, write it in one way.",
            spelt(seen)
        ))
    });
    alike.unwrap_or_else(|| {
        format!("Nobody wrote the value that line {line} returned. {FIRST_VALUE}")
    })
}

/// For an operation that returned a value which was written only later.
pub(super) fn written_later(operation: &Operation) -> String {
    let line = operation.line;
    format!("No write of the value that line {line} returned had begun by then. {FIRST_VALUE}")
}

const FIRST_VALUE: &str =
    "If it was there from the start, add a write of it before the first operation.";

/// For a proof that begins in the middle of the history: the operation that no order explains (the `misfit`), and the value that
/// the key held when the proof begins.
fn late_start(history: &History, before: &StartState) -> ProofText {
    let key = key_name(history, before.key);
    let line = before.misfit.line;
    let (seen, found) = match before.misfit.action {
        Action::NoSwap(not) => (
            None,
            format!("another value than {}", value_text(history, not)),
        ),
        Action::Read(seen) | Action::Swap(seen, _) | Action::Write(seen) => {
            (Some(seen), value_text(history, seen))
        }
    };
    let why = if seen.is_some_and(|seen| before.possible.contains(&seen)) {
        "but each time another operation had replaced that already".to_owned()
    } else if before.possible.len() > VALUES_MAX {
        "which held other values then".to_owned()
    } else {
        let possible = before.possible.iter();
        let possible: Vec<String> = possible.map(|held| value_text(history, *held)).collect();
        format!("which can only have held {} then", possible.join(" or "))
    };
    let left_by = match before.left_by {
        Some(line) => format!("line {line} had left {key} at"),
        None => format!("{key} was still"),
    };
    let left = value_text(history, before.value);
    let sentences = format!(
        "Line {line} fits nowhere: it found {found} in {key}, {why}. Before these lines, {left_by} {left}."
    );
    let needs_initial = before.value != history.initial[before.key.0 as usize];
    let initial = needs_initial.then(|| initial_json(history, &[(before.key, before.value)]));
    ProofText { sentences, initial }
}

/// The initial values of keys, as JSON.
fn initial_json(history: &History, initial: &[(KeyId, ValueId)]) -> String {
    let held = initial.iter().map(|(key, value)| {
        let held = match &history.values[value.0 as usize] {
            Scalar::Text(held) => text(held),
            other => other.to_string(),
        };
        format!("{}:{held}", text(&history.keys[key.0 as usize]))
    });
    let held: Vec<String> = held.collect();
    format!("{{{}}}", held.join(","))
}

/// Names the value that each of these swaps found. The proof leaves out the writers of those values.
fn omitted_writers(history: &History, found: &[Operation]) -> Option<String> {
    let found = found.iter().filter_map(|op| {
        let Action::Swap(found, _) = op.action else {
            return None;
        };
        let (found, key) = (value_text(history, found), key_name(history, op.key));
        Some(format!("Line {} found {found} in {key}. ", op.line))
    });
    let found: String = found.collect();
    (!found.is_empty()).then(|| format!("{found}It does not matter here which line had left that."))
}

/// For a shortened proof. If it leaves out the writers of values that swaps found, this names those values. Otherwise it says
/// that a read may have seen other writes of its value, if there are any.
pub(super) fn shortened(history: &History, shorter: &ShortProof) -> Option<ProofText> {
    if let Some(sentences) = omitted_writers(history, &shorter.found) {
        return Some(ProofText {
            sentences,
            initial: Some(initial_json(history, &shorter.initial)),
        });
    }
    let is_included = |op: &Operation| shorter.lines.binary_search(&op.line).is_ok();
    let operations = history.operations.iter();
    let seen = operations.clone().filter(|op| is_included(op));
    let seen = seen.filter_map(|op| Some((op.key, op.saw()?)));
    let mut seen: Vec<(KeyId, ValueId)> = seen.collect();
    seen.sort_unstable();
    // A failed swap may have seen any value but one.
    let failed = operations.clone().filter(|op| is_included(op));
    let failed = failed.filter_map(|op| match op.action {
        Action::NoSwap(not) => Some((op.key, not)),
        _ => None,
    });
    let failed: Vec<(KeyId, ValueId)> = failed.collect();
    let mut others = operations.filter(|op| !is_included(op));
    let other = others.find(|op| {
        let of_failed = |value| {
            let mut failed = failed.iter();
            failed.any(|(key, not)| *key == op.key && *not != value)
        };
        let is_seen = |value| seen.binary_search(&(op.key, value)).is_ok() || of_failed(value);
        op.wrote().is_some_and(is_seen)
    })?;
    Some(ProofText {
        sentences: format!(
            "Other lines, such as {}, may have been seen instead. These are the latest that can have been seen, and no other choice explains the whole history.",
            other.line
        ),
        initial: None,
    })
}

/// For a value that was swapped away too often: how often.
pub(super) fn surplus(history: &History, sequential: &Verdict) -> Option<ProofText> {
    let Verdict::No(lines) = sequential else {
        return None;
    };
    let surplus = sequential::surplus(&history.operations, &history.initial)?;
    let initial = history.initial[surplus.key.0 as usize];
    if surplus.lines(&history.operations, initial) != *lines {
        return None;
    }
    let (key, held) = (
        key_name(history, surplus.key),
        value_text(history, surplus.value),
    );
    let times = |count: usize| match count {
        1 => "once".to_owned(),
        _ => format!("{count} times"),
    };
    let there = match surplus.there {
        0 => "it was never there".to_owned(),
        there => format!("it can have been there only {}", times(there)),
    };
    Some(ProofText {
        sentences: format!(
            "In the whole history, a cas replaced {held} in {key} {}, but {there}. No order can explain that.",
            times(surplus.taken)
        ),
        initial: None,
    })
}

/// For a long proof of a promise without real time: why it needs all its lines, if it does.
pub(super) fn why_long(
    history: &History,
    verdict: &Verdict,
    is_minimal: bool,
) -> Option<ProofText> {
    let Verdict::No(lines) = verdict else {
        return None;
    };
    if lines.len() <= PROOF_MAX {
        return None;
    }
    let operations = history.operations.iter();
    let proof = operations.filter(|operation| lines.binary_search(&operation.line).is_ok());
    let written = proof.filter_map(|operation| Some((operation.key, operation.wrote()?)));
    let mut written: Vec<_> = written.collect();
    written.sort_unstable();
    let count = lines.len();
    let sentences = if !is_minimal {
        format!(
            "The proof has {count} lines. Some of them may not be needed: the search for a shorter proof took too much work."
        )
    } else if written.array_windows().any(|[a, b]| a == b) {
        format!(
            "The proof needs all {count} lines, because several wrote the same value. This promise knows no real time, so each of them may be the one that was seen."
        )
    } else {
        format!(
            "The proof needs all {count} lines: without one of them, some order explains the others."
        )
    };
    Some(ProofText {
        sentences,
        initial: None,
    })
}

/// For a long proof of a promise on single keys: how many lines it has.
pub(super) fn long(lines: &[u32]) -> Option<ProofText> {
    (lines.len() > PROOF_MAX).then(|| ProofText {
        sentences: format!("The proof has {} lines.", lines.len()),
        initial: None,
    })
}

/// For a proof in a file of Jepsen: what its reads returned, because the lines on which they begin don't show that.
pub(super) fn returned(history: &History, lines: &[u32], is_in_time: bool) -> Option<String> {
    let is_read = |op: &&Operation| matches!(op.action, Action::Read(_));
    let reads = history.operations.iter().filter(is_read);
    let reads: Vec<&Operation> = reads.filter(|op| lines.contains(&op.line)).collect();
    let is_nil = |op: &Operation| {
        op.saw()
            .is_some_and(|seen| history.values[seen.0 as usize] == Scalar::Null)
    };
    let found = |op: &Operation| {
        let seen = if is_nil(op) { None } else { op.saw() };
        let seen = seen.map_or("nil".to_owned(), |seen| value_text(history, seen));
        match history.keys.len() {
            1 => seen,
            _ => format!("{seen} for {}", key_name(history, op.key)),
        }
    };
    let steps = reads.chunk_by(|a, b| a.line == b.line);
    let sentences = steps.map(|step| {
        let values: Vec<String> = step.iter().take(VALUES_MAX).map(|op| found(op)).collect();
        let more = if step.len() > VALUES_MAX {
            ", and more"
        } else {
            ""
        };
        format!(
            "The read of line {} returned {}{more}.",
            step[0].line,
            values.join(" and ")
        )
    });
    let knossos = (is_in_time && reads.iter().any(|op| is_nil(op))).then(|| {
        "Here nil means that the key had no value. Knossos accepts a read of nil at any time, so it may pass this history.".to_owned()
    });
    let sentences: Vec<String> = sentences.chain(knossos).collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

fn key_name(history: &History, key: KeyId) -> String {
    quoted(&history.keys[key.0 as usize])
}

fn value_text(history: &History, value: ValueId) -> String {
    history.values[value.0 as usize].to_string()
}
