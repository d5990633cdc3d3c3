//! Converts the EDN or JSON text of the values and keys in Jepsen's events to scalars and key names.
//!
//! EDN is Clojure's data notation: `:keyword`, `symbol`, `[vector]`, `(list)`, `{map}`, `#{set}`. `Scanner::inside` iterates over
//! the items of such a collection, and returns `None` for any other value.

use crate::json::{self, Json, Scalar};
use crate::read::scan::{Notation, Scanner};

/// How deep lists and maps in a key are compared by what they mean, and not by how they are written.
const DEPTH_MAX: u32 = 32;

/// Whether a value is `nil`, or missing. Some tests, such as Couchbase's, write the keyword `:nil`.
pub(super) fn is_nil(value: &str) -> bool {
    matches!(value, "" | ":nil")
        || value.eq_ignore_ascii_case("nil")
        || value.eq_ignore_ascii_case("null")
}

/// The items of a vector or a list; `None` if the value is neither.
pub(super) fn items(value: &str, notation: Notation) -> Option<Scanner<'_>> {
    value
        .starts_with(['[', '('])
        .then(|| Scanner::inside(value, notation))?
}

/// The items of a vector or a list, if it has exactly `N`.
pub(super) fn exactly<const N: usize>(value: &str, notation: Notation) -> Option<[&str; N]> {
    let mut items = items(value, notation)?;
    let mut all = [""; N];
    for item in &mut all {
        *item = items.next()?;
    }
    items.next().is_none().then_some(all)
}

/// What a register can hold; `None` for a list, a set or a map. A keyword keeps its colon, because it is not the same as a
/// string.
pub(super) fn scalar(value: &str) -> Option<Scalar> {
    if Scanner::inside(value, Notation::Edn).is_some() {
        return None;
    }
    Some(match value {
        _ if is_nil(value) => Scalar::Null,
        "true" => Scalar::Bool(true),
        "false" => Scalar::Bool(false),
        _ if value.starts_with('"') => Scalar::Text(unescaped(value)),
        // EDN marks big integers with `N` and exact decimals with `M`. What is no number is a keyword or a symbol.
        _ => match json::parse(value.trim_end_matches(['N', 'M']).trim_start_matches('+')) {
            Ok(Json::Scalar(number @ Scalar::Number(_))) => number,
            _ => Scalar::Text(value.to_owned()),
        },
    })
}

/// The text of a string in quotes.
fn unescaped(string: &str) -> String {
    let inner = &string[1..string.len() - 1];
    if !inner.contains('\\') {
        return inner.to_owned();
    }
    // UTF-16, because two `\u` escapes may be the halves of one character.
    let mut units: Vec<u16> = Vec::new();
    let mut rest = inner.chars();
    while let Some(next) = rest.next() {
        let escaped = (next == '\\').then(|| rest.next()).flatten();
        if escaped == Some('u')
            && let Some(code) = rest.as_str().get(..4)
            && let Ok(unit) = u16::from_str_radix(code, 16)
        {
            units.push(unit);
            // Skips the four hex digits.
            rest.nth(3);
            continue;
        }
        let character = match escaped {
            Some('n') => '\n',
            Some('t') => '\t',
            Some('r') => '\r',
            Some('b') => '\u{8}',
            Some('f') => '\u{c}',
            other => other.unwrap_or(next),
        };
        units.extend_from_slice(character.encode_utf16(&mut [0; 2]));
    }
    String::from_utf16_lossy(&units)
}

/// The name of a key. Different keys get different names: a string keeps its quotes if it would look like another kind of key.
pub(super) fn name(key: &str, notation: Notation) -> String {
    match scalar(key) {
        Some(Scalar::Text(text)) if key.starts_with('"') && !looks_like_non_string(&text) => text,
        _ => {
            let depth = 0;
            canonical_edn(key, notation, depth)
        }
    }
}

fn looks_like_non_string(text: &str) -> bool {
    let is_word = matches!(text, "nil" | "true" | "false");
    let is_number = matches!(json::parse(text), Ok(Json::Scalar(Scalar::Number(_))));
    is_word || is_number || text.starts_with([':', '[', '{', '#', '"', '\''])
}

/// A value in EDN. Equal values are written in the same way.
fn canonical_edn(value: &str, notation: Notation, depth: u32) -> String {
    let Some(items) = Scanner::inside(value, notation) else {
        return match scalar(value) {
            Some(Scalar::Text(text)) if value.starts_with('"') => json::text(&text),
            _ if value.starts_with(':') => value.to_owned(),
            Some(Scalar::Text(symbol)) => ["'", &symbol].concat(),
            // For Clojure, 1.0 is another key than 1.
            Some(Scalar::Number(_)) if value.contains('.') => value.to_owned(),
            Some(Scalar::Null) | None => "nil".to_owned(),
            Some(other) => other.to_string(),
        };
    };
    if depth == DEPTH_MAX {
        return value.to_owned();
    }
    let mut items: Vec<String> = items
        .map(|item| canonical_edn(item, notation, depth + 1))
        .collect();
    // Sets and maps have no order, so their items are sorted. Vectors and lists keep theirs.
    let (open, close) = match value.as_bytes()[0] {
        b'#' => ("#{", "}"),
        b'{' => {
            items = items.chunks(2).map(|field| field.join(" ")).collect();
            ("{", "}")
        }
        _ => return ["[", &items.join(" "), "]"].concat(),
    };
    items.sort_unstable();
    [open, &items.join(" "), close].concat()
}
