//! Composes lists and sentences, and changes their capitalisation, in the current language.
//!
//! `tr!` translates a template and fills in its `{placeholders}`. `map_text` changes a text that is already translated.

use super::map_text;
use crate::tr;

/// "A", "A and B", "A, B and C".
pub fn listed<T: AsRef<str>>(items: &[T]) -> String {
    join_list(&as_strs(items), &|most, last| tr!("{most} and {last}"))
}

/// "A", "A or B", "A, B or C".
pub fn listed_with_or<T: AsRef<str>>(items: &[T]) -> String {
    join_list(&as_strs(items), &|most, last| tr!("{most} or {last}"))
}

/// The parts of one sentence, with a template such as `|a, b| tr!("{a}; {b}")` between each two.
pub fn joined<T: AsRef<str>>(parts: &[T], join: &dyn Fn(&str, &str) -> String) -> String {
    fold(&as_strs(parts), join)
}

/// Joins whole sentences with spaces, leaving out empty ones. Each may be in another language.
pub fn sentences<T: AsRef<str>>(texts: &[T]) -> String {
    let mut text = String::new();
    for sentence in as_strs(texts)
        .into_iter()
        .filter(|sentence| !sentence.is_empty())
    {
        // No space follows Chinese punctuation.
        if !text.is_empty() && !text.ends_with(['。', '！', '？']) {
            text.push(' ');
        }
        text += sentence;
    }
    text
}

/// The text with a capital letter at its beginning.
pub fn capitalised(text: &str) -> String {
    map_text(text, &|text| {
        let mut rest = text.chars();
        let first = rest.next().into_iter().flat_map(char::to_uppercase);
        first.chain(rest).collect()
    })
}

/// A sentence without its first capital letter, for use within another one.
pub fn uncapitalised(text: &str) -> String {
    map_text(text, &|text| {
        let mut rest = text.chars();
        let first = rest.next().into_iter().flat_map(char::to_lowercase);
        first.chain(rest).collect()
    })
}

fn as_strs<T: AsRef<str>>(items: &[T]) -> Vec<&str> {
    items.iter().map(AsRef::as_ref).collect()
}

fn join_list(items: &[&str], join_last: &dyn Fn(&str, &str) -> String) -> String {
    let comma = |most: &str, next: &str| tr!(context: "list", "{most}, {next}");
    match items {
        [most @ .., last] if !most.is_empty() => join_last(&fold(most, &comma), last),
        _ => items.concat(),
    }
}

fn fold(parts: &[&str], join: &dyn Fn(&str, &str) -> String) -> String {
    let Some((first, rest)) = parts.split_first() else {
        return String::new();
    };
    let first = (*first).to_owned();
    rest.iter().fold(first, |text, next| join(&text, next))
}

/// Whether a character is Chinese, Japanese, Korean or full-width: as wide as it is high.
pub fn is_full_width(character: char) -> bool {
    matches!(character, '\u{2e80}'..='\u{d7af}' | '\u{f900}'..='\u{faff}' | '\u{ff00}'..='\u{ffef}' | '\u{20000}'..='\u{3ffff}')
}
