//! Estimates how long a text takes to read.

use text::language::is_full_width;

/// The reading speed of somebody whose first language is not English.
const WORDS_PER_S: f64 = 3.0;
/// How long it takes to read a Chinese character, in milliseconds.
const CJK_CHAR_MS: f64 = 200.0;

/// How long it takes to read a text, in milliseconds.
pub fn reading_ms(text: &str) -> f64 {
    let cjk_chars = text
        .chars()
        .filter(|character| is_full_width(*character))
        .count();
    text.split_whitespace().count() as f64 / WORDS_PER_S * 1000.0 + cjk_chars as f64 * CJK_CHAR_MS
}
