//! Detects confusable names: names that differ but look the same, such as "Key" and "key", or Latin and Cyrillic "a".
//!
//! Two names look alike if they have the same *skeleton*: the name without the differences that a reader overlooks.

use crate::escape::quoted;

/// Returns a warning about two of `names` that look alike, if any do. `what` is their plural noun, such as "keys".
///
/// They may differ in blanks, invisible characters, case, the width of letters, the encoding of accents, Greek and
/// Cyrillic letters that look like Latin ones, marks around them such as quotes, or a last full stop. They still count
/// as two names, because a store may have both.
pub fn lookalike_warning(what: &str, names: &[String]) -> Option<String> {
    let has_accents = names.iter().any(|name| name.contains(is_combining_accent));
    let mut by_skeleton =
        Vec::from_iter(names.iter().map(|name| (skeleton(name, has_accents), name)));
    by_skeleton.sort_unstable();
    let [(_, first), (_, second)] = by_skeleton
        .array_windows()
        .find(|[(a, _), (b, _)]| a == b)?;
    Some(format!(
        "{} and {} count as two {what}. If they are one, write the name in one way.",
        quoted_with_codes(first),
        quoted_with_codes(second)
    ))
}

/// What people put around a name, to quote it or to stress it.
const QUOTING_MARKS: [char; 9] = ['`', '*', '_', '"', '\'', '“', '”', '‘', '’'];

/// Greek and Cyrillic letters, and at the same positions the Latin letters that they look like, in lower case.
const LOOKS_LATIN: [&str; 2] = [
    "ΑΒΕΖΗΙΚΜΝΟΡΤΥΧονАВЕКМНОРСТУХІЈЅаеорсухіјѕ",
    "abezhikmnoptyxovabekmhopctyxijsaeopcyxijs",
];

/// The Latin letter that this one looks like, if there is one.
fn latin_lookalike(letter: char) -> Option<char> {
    let [letters, latin] = LOOKS_LATIN;
    let index = letters.chars().position(|other| other == letter)?;
    latin.chars().nth(index)
}

/// A number without the zeros that a spreadsheet drops: `1.0` and `001` are `1`.
fn normalized_number(name: &str) -> Option<&str> {
    let (whole, decimals) = name.split_once('.').unwrap_or((name, "0"));
    let are_digits = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    let trimmed = if name.contains('.') {
        name.trim_end_matches('0').trim_end_matches('.')
    } else {
        name
    };
    // A whole part of only zeros keeps its last one.
    let kept_digits = whole.trim_start_matches('0').len().max(1);
    let leading_zeros_len = whole.len().saturating_sub(kept_digits);
    (are_digits(whole) && are_digits(decimals)).then(|| &trimmed[leading_zeros_len..])
}

/// Normalises a name, so that names that look alike become equal. `has_accents` says whether any of the compared names has
/// a combining accent. If so, each accented letter becomes `´`, whether it is encoded as one character or as two.
pub fn skeleton(name: &str, has_accents: bool) -> String {
    let mut skeleton = String::new();
    let name = name.trim_matches(QUOTING_MARKS);
    let name = normalized_number(name).unwrap_or(name);
    for letter in name.chars().filter(|letter| is_visible(*letter)) {
        match letter {
            _ if is_combining_accent(letter) => {
                // The accent belongs to the letter before it.
                skeleton.pop();
                skeleton.push('´');
            }
            // Latin letters with accents.
            '\u{c0}'..='\u{24f}' if has_accents => skeleton.push('´'),
            // The full-width forms of ASCII, which lie 0xfee0 above the usual ones.
            '\u{ff01}'..='\u{ff5e}' => {
                let narrow = char::from_u32(letter as u32 - 0xfee0);
                skeleton.extend(narrow.unwrap_or(letter).to_lowercase());
            }
            // Greek and Cyrillic.
            '\u{370}'..='\u{4ff}' => {
                skeleton.extend(latin_lookalike(letter).unwrap_or(letter).to_lowercase())
            }
            _ => skeleton.extend(letter.to_lowercase()),
        }
    }
    let length = skeleton.trim_end_matches('.').len();
    skeleton.truncate(length);
    skeleton
}

fn is_combining_accent(letter: char) -> bool {
    matches!(letter, '\u{300}'..='\u{36f}')
}

/// The name in quotes, with the codes of invisible characters.
pub fn quoted_with_codes(name: &str) -> String {
    let mut text = String::new();
    for letter in quoted(name).chars() {
        if letter == ' ' || is_visible(letter) {
            text.push(letter)
        } else {
            text.extend(letter.escape_unicode())
        }
    }
    text
}

fn is_visible(letter: char) -> bool {
    !is_blank(letter) && !letter.is_control()
}

/// Whether a character is a space of any kind, or has no width at all.
#[inline]
pub fn is_blank(letter: char) -> bool {
    letter.is_whitespace()
        || matches!(
            letter,
            '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}'
        )
}
