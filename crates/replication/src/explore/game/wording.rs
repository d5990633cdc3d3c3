//! Describes a puzzle's outlook (whether it can be won) as text for the player.
//!
//! The player wins by breaking a promise (a consistency guarantee). `tr!` translates a text and fills in its placeholders, and `trn!`
//! also picks the singular or the plural by its first argument.

use text::language::{joined, listed};
use text::number::grouped;
use text::{tr, trn};

use super::{Outlook, ValueFormat};
use crate::explore::summary::counted;
use crate::explore::{Got, ReadResult};
use crate::scenario::Scenario;

/// Describes an outlook. `is_tested` tells whether the promise applied in any position.
pub fn outlook_text(outlook: Outlook, is_tested: bool) -> String {
    match outlook {
        Outlook::Open => tr!("The search is not over.").to_owned(),
        Outlook::Wins { moves } => tr!(
            "The best solution has {moves}.",
            moves = counted(moves.into(), "move")
        ),
        Outlook::Never { states } => {
            let positions = counted(states.into(), "position");
            if is_tested {
                tr!("The search tried all {positions}, and none breaks the promise.")
            } else {
                tr!("The search tried all {positions}, and none even tests the promise.")
            }
        }
        Outlook::Stopped { moves, .. } => trn!(
            moves,
            "The search stopped at its limit. It knows only that {count} move can’t break the promise.",
            "The search stopped at its limit. It knows only that {count} moves can’t break the promise.",
            count = grouped(moves.into())
        ),
    }
}

/// A sentence to append, with a leading space, such as " Bob can only read (0, 0) or (1, 1)." Each of `results` is one possible
/// combination of what all the reads return. The text is empty if there are none.
pub fn only_results_text(
    results: &[Vec<ReadResult>],
    scenario: &Scenario,
    format_value: ValueFormat<'_>,
) -> String {
    let Some(first) = results.first() else {
        return String::new();
    };
    let names = &scenario.names;
    let mut readers = Vec::from_iter(first.iter().map(|read| names.client(read.op.client)));
    readers.dedup();
    let value = |read: &ReadResult| {
        let Got::Values(values) = &read.got else {
            return read.text(names);
        };
        // A read returns several values if the key has concurrent versions.
        let texts = values.iter().map(|value| format_value(read.key, *value));
        Vec::from_iter(texts).join(" | ")
    };
    let result = |reads: &Vec<ReadResult>| match &reads[..] {
        [only] => value(only),
        all => format!("({})", Vec::from_iter(all.iter().map(value)).join(", ")),
    };
    let results = Vec::from_iter(results.iter().map(result));
    let results = joined(&results, &|a, b| tr!("{a} or {b}"));
    // The two forms are the same in English, but may differ in a translation.
    let sentence = trn!(
        readers.len(),
        "{who} can only read {results}.",
        "{who} can only read {results}.",
        who = listed(&readers)
    );
    format!(" {sentence}")
}
