//! Warns of names and values whose punctuation suggests a meaning that they lack: `Lima (sync)`, `$100`, `x/2`.

use super::usages::{NameKind, Usage, Usages};
use crate::diagnostic::{Diagnostic, quoted};
use crate::parse::is_digit;

/// The punctuation that ordinary words, sentences and mail addresses have.
const ORDINARY_SIGNS: &str = "-_.':?!@#";
/// Brackets, operators and currency signs that are neither in ASCII nor in the Unicode block of currency symbols.
const NON_ASCII_SIGNS: &str = "（）＋＊／＆％＄￥×÷±≤≥≠¢£¤¥";

fn is_suspicious(character: char) -> bool {
    character.is_ascii_punctuation() && !ORDINARY_SIGNS.contains(character)
        || NON_ASCII_SIGNS.contains(character)
        || ('₠'..='₿').contains(&character)
}

/// Returns a warning if an unquoted name has a suspicious sign, or if a value looks like a formula.
pub(super) fn check(usage: &Usage, usages: &Usages) -> Option<Diagnostic> {
    if usage.is_quoted {
        return None;
    }
    let (name, kind) = (quoted(&usage.text), usage.kind);
    let meaningless = match usage.text.chars().find(|c| is_suspicious(*c)) {
        Some(sign) => format!("“{sign}” means nothing in it"),
        None if kind == NameKind::Value && is_made_of_keys(&usage.text, usages) => {
            "no key is read for it".to_owned()
        }
        None => return None,
    };
    // What the parser takes the word for, and a sentence on what to write instead.
    let (read_as, instead) = match kind {
        NameKind::Replica => (
            "the name of one replica",
            " Settings follow the last name, without brackets.",
        ),
        NameKind::Client => ("the name of one client", ""),
        NameKind::Key => ("the name of one key", ""),
        NameKind::Value => (
            "a text",
            " A number is whole and has only digits. A formula has one key and no division, as in “x * 2 + 1”.",
        ),
    };
    Some(usage.span.error(format!("{name} is {read_as}, and {meaningless}.{instead} If you mean it as it is, put it in quotation marks")))
}

/// Whether a value is like "x", "x-y" or "10-x", where x and y are keys. A hyphen is a minus only between keys and numbers.
fn is_made_of_keys(value: &str, usages: &Usages) -> bool {
    let terms = value.split(['-', '−', '–']);
    let is_number = |term: &str| term.chars().all(|c| is_digit(c) || c == '.');
    let mut words = terms.filter(|term| !is_number(term)).peekable();
    words.peek().is_some() && words.all(|word| usages.is_key(word))
}
