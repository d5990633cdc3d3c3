//! How long a text takes to read.

use text::language::is_square;

/// How many words a second are read by somebody who learned English later.
const WORDS_PER_S: f64 = 3.0;
/// How long it takes to read a Chinese character, in milliseconds.
const SQUARE_MS: f64 = 200.0;

/// How long it takes to read a text, in milliseconds.
pub fn reading_ms(text: &str) -> f64 {
    let squares = text.chars().filter(|it| is_square(*it)).count();
    text.split_whitespace().count() as f64 / WORDS_PER_S * 1000.0 + squares as f64 * SQUARE_MS
}
