//! From the bytes of a file to its text in UTF-8.

use std::borrow::Cow;

use text::encoding::Wide;

use super::{ParseError, error_at};

/// The byte order mark of UTF-8.
const MARK: &[u8] = b"\xef\xbb\xbf";

/// What stands for a byte that is not UTF-8.
pub(super) const NO_TEXT: u8 = 0x7f;

/// The error for a text that is not UTF-8. `at` is the first wrong byte.
pub(super) fn not_utf_8(bytes: &[u8], at: usize) -> ParseError {
    wrong_byte(bytes, at, "only UTF-8. Save the file as UTF-8")
}

/// The error for a text with a zero byte, which is at `at`.
pub(super) fn two_encodings(bytes: &[u8], at: usize) -> ParseError {
    let allowed = "only UTF-8, without zero bytes. This part looks like UTF-16, as `>>` of PowerShell adds it. Write all lines in one encoding";
    wrong_byte(bytes, at, allowed)
}

fn wrong_byte(bytes: &[u8], at: usize, allowed: &str) -> ParseError {
    let before = &bytes[..at];
    let line = before.iter().filter(|byte| **byte == b'\n').count() + 1;
    let begin = before.iter().rposition(|byte| *byte == b'\n');
    let start = String::from_utf8_lossy(&before[begin.map_or(0, |at| at + 1)..]);
    let value = format!("character {}", start.chars().count() + 1);
    error_at(line, "the line", value, allowed)
}

/// The same text in UTF-8, without a byte order mark and with line feeds between its lines. Some programs save texts
/// as UTF-16 or UTF-32, and some end lines with only a carriage return.
pub(super) fn decoded(bytes: Cow<'_, [u8]>) -> Cow<'_, [u8]> {
    let mut bytes = match (Wide::of(&bytes), bytes) {
        (Some(wide), bytes) => Cow::Owned(wide.transcode(bytes.into_owned())),
        (None, Cow::Borrowed(bytes)) => Cow::Borrowed(bytes.strip_prefix(MARK).unwrap_or(bytes)),
        (None, Cow::Owned(mut bytes)) => {
            bytes.drain(..MARK.len() * usize::from(bytes.starts_with(MARK)));
            Cow::Owned(bytes)
        }
    };
    if !bytes.contains(&b'\n') && bytes.contains(&b'\r') {
        for byte in bytes.to_mut() {
            *byte = if *byte == b'\r' { b'\n' } else { *byte };
        }
    }
    bytes
}

/// Replaces the code fence that chats and Markdown put around a text with blank lines.
pub(super) fn without_fence(mut bytes: Cow<'_, [u8]>) -> Cow<'_, [u8]> {
    let is_fence = |line: &[u8]| line.trim_ascii_start().starts_with(b"```");
    if is_fence(&bytes) {
        let lines = bytes.to_mut().split_mut(|byte| *byte == b'\n');
        lines
            .filter(|line| is_fence(line))
            .for_each(|line| line.fill(b' '));
    }
    bytes
}

/// Replaces each byte that is not UTF-8 with [`NO_TEXT`]. A log has such bytes if a program that it quotes wrote them.
pub(super) fn mend(mut bytes: &mut [u8]) {
    while let Err(error) = std::str::from_utf8(bytes) {
        let wrong = error.valid_up_to();
        bytes[wrong] = NO_TEXT;
        bytes = &mut bytes[wrong + 1..];
    }
}
