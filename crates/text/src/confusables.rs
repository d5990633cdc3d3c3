//! Names that differ but look the same.

use crate::escape::quoted;

/// A sentence about two of these names that look alike. They may differ in blanks, invisible characters, capital
/// letters, the width of letters, the spelling of accents, Greek and Cyrillic letters that look like Latin ones, marks
/// around them such as quotes, or a last full stop. They count as two names, because a store may have both.
pub fn alike(what: &str, names: &[String]) -> Option<String> {
    let has_accents = names.iter().any(|name| name.contains(is_accent));
    let seen = names.iter().map(|name| (skeleton(name, has_accents), name));
    let mut seen: Vec<(String, &String)> = seen.collect();
    seen.sort_unstable();
    let alike = seen.windows(2).find(|pair| pair[0].0 == pair[1].0)?;
    Some(format!(
        "{} and {} count as two {what}. If they are one, write the name in one way.",
        spelt(alike[0].1),
        spelt(alike[1].1)
    ))
}

/// What people put around a name, to quote it or to stress it.
const AROUND: [char; 9] = ['`', '*', '_', '"', '\'', '“', '”', '‘', '’'];

/// Greek and Cyrillic letters, and the Latin letters that they look like.
const LOOKS_LATIN: [&str; 2] = [
    "ΑΒΕΖΗΙΚΜΝΟΡΤΥΧονАВЕКМНОРСТУХІЈЅаеорсухіјѕ",
    "abezhikmnoptyxovabekmhopctyxijsaeopcyxijs",
];

/// The Latin letter that this one looks like, if there is one.
fn latin(letter: char) -> Option<char> {
    let [letters, latin] = LOOKS_LATIN;
    let place = letters.chars().position(|other| other == letter)?;
    latin.chars().nth(place)
}

/// A number without the zeros that a spreadsheet drops: `1.0` and `001` are `1`.
fn number(name: &str) -> Option<&str> {
    let (whole, decimals) = name.split_once('.').unwrap_or((name, "0"));
    let are_digits = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    let short = if name.contains('.') {
        name.trim_end_matches('0').trim_end_matches('.')
    } else {
        name
    };
    let digits = whole.trim_start_matches('0').len().max(1);
    (are_digits(whole) && are_digits(decimals)).then(|| &short[whole.len() - digits..])
}

/// What a reader sees of a name. If some names write accents as separate characters, all letters with an accent count
/// as the same.
pub fn skeleton(name: &str, has_accents: bool) -> String {
    let mut skeleton = String::new();
    let name = name.trim_matches(AROUND);
    let name = number(name).unwrap_or(name);
    for letter in name.chars().filter(|letter| is_seen(*letter)) {
        match letter {
            _ if is_accent(letter) => {
                skeleton.pop();
                skeleton.push('´');
            }
            '\u{c0}'..='\u{24f}' if has_accents => skeleton.push('´'),
            '\u{ff01}'..='\u{ff5e}' => {
                let narrow = char::from_u32(letter as u32 - 0xfee0);
                skeleton.extend(narrow.unwrap_or(letter).to_lowercase());
            }
            '\u{370}'..='\u{4ff}' => {
                skeleton.extend(latin(letter).unwrap_or(letter).to_lowercase())
            }
            _ => skeleton.extend(letter.to_lowercase()),
        }
    }
    let length = skeleton.trim_end_matches('.').len();
    skeleton.truncate(length);
    skeleton
}

/// Whether it is an accent that applies to the letter before it.
fn is_accent(letter: char) -> bool {
    matches!(letter, '\u{300}'..='\u{36f}')
}

/// The name in quotes, with the codes of invisible characters.
pub fn spelt(name: &str) -> String {
    let mut spelt = String::new();
    for letter in quoted(name).chars() {
        if letter == ' ' || is_seen(letter) {
            spelt.push(letter)
        } else {
            spelt.extend(letter.escape_unicode())
        }
    }
    spelt
}

fn is_seen(letter: char) -> bool {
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
