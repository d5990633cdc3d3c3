//! Errors and repairs for files with bytes that are not UTF-8.

use super::error::{ParseError, error_at};

/// The replacement for a byte that is not UTF-8: the ASCII character DEL.
pub(super) const NO_TEXT: u8 = 0x7f;

/// The error for a text that is not UTF-8. `offset` is the first wrong byte.
pub(super) fn not_utf_8(bytes: &[u8], offset: usize) -> ParseError {
    wrong_byte(bytes, offset, "only UTF-8. Save the file as UTF-8")
}

/// The error for a text with a zero byte, which is at `offset`.
pub(super) fn two_encodings(bytes: &[u8], offset: usize) -> ParseError {
    let allowed = "only UTF-8, without zero bytes. This part looks like UTF-16, as `>>` of PowerShell adds it. Write all lines in one encoding";
    wrong_byte(bytes, offset, allowed)
}

/// The error that gives the line and the character at which the byte at `offset` is. `allowed` says what may be there instead.
fn wrong_byte(bytes: &[u8], offset: usize, allowed: &str) -> ParseError {
    let before = &bytes[..offset];
    let line = before.iter().filter(|byte| **byte == b'\n').count() + 1;
    let last_newline = before.iter().rposition(|byte| *byte == b'\n');
    let line_so_far =
        String::from_utf8_lossy(&before[last_newline.map_or(0, |offset| offset + 1)..]);
    let value = format!("character {}", line_so_far.chars().count() + 1);
    error_at(line, "the line", value, allowed)
}

/// Replaces each byte that is not UTF-8 with [`NO_TEXT`]. A log has such bytes if a program that it quotes wrote them.
pub(super) fn mend(mut bytes: &mut [u8]) {
    while let Err(error) = std::str::from_utf8(bytes) {
        let wrong = error.valid_up_to();
        bytes[wrong] = NO_TEXT;
        bytes = &mut bytes[wrong + 1..];
    }
}
