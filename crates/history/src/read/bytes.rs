//! From the bytes of a file to its text in UTF-8.

use std::borrow::Cow;

use super::{ParseError, trouble};

/// The byte order mark of UTF-8.
const MARK: &[u8] = b"\xef\xbb\xbf";

/// What stands for a byte that is not UTF-8.
pub(super) const NO_TEXT: u8 = 0x7f;

/// A kind of file that is no text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoText {
    /// What it is, as "a ZIP file".
    pub kind: &'static str,
    /// Whether it is packed: there may be a text in it.
    pub is_packed: bool,
}

/// Such kinds, by their first bytes.
const KINDS: [(&[u8], &str, bool); 16] = [
    (b"PK\x03\x04", "a ZIP file", true),
    (b"\x1f\x8b", "a gzip file", true),
    (b"\x28\xb5\x2f\xfd", "a zstd file", true),
    (b"BZh", "a bzip2 file", true),
    (b"\xfd7zXZ", "an xz file", true),
    (b"7z\xbc\xaf", "a 7z file", true),
    (b"Rar!", "a RAR file", true),
    (b"\xd0\xcf\x11\xe0", WORKBOOK, false),
    (b"{\\rtf", "a rich text (RTF)", false),
    (b"%PDF", "a PDF", false),
    (b"\x89PNG", "a picture", false),
    (b"\xff\xd8\xff", "a picture", false),
    (b"GIF8", "a picture", false),
    (b"RIFF", "a picture or a recording", false),
    (b"SQLite format 3", "an SQLite database", false),
    (b"PAR1", "a Parquet file", false),
];

const WORKBOOK: &str = "an Excel workbook or another office document";

/// Names that are near the beginning of a ZIP file if it is an office document.
const OFFICE: [&[u8]; 4] = [b"[Content_Types]", b"mimetype", b"docProps/", b"_rels/"];

/// The kind of a file that is no text; `None` if it may be a text.
pub fn no_text(bytes: &[u8]) -> Option<NoText> {
    let (first, kind, is_packed) = KINDS.iter().find(|(first, ..)| bytes.starts_with(first))?;
    let start = &bytes[..bytes.len().min(100)];
    let has = |name: &&[u8]| start.windows(name.len()).any(|part| part == *name);
    Some(match first.starts_with(b"PK") && OFFICE.iter().any(has) {
        true => NoText {
            kind: WORKBOOK,
            is_packed: false,
        },
        false => NoText {
            kind,
            is_packed: *is_packed,
        },
    })
}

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
    trouble(line, "the line", value, allowed)
}

/// The same text in UTF-8, without a byte order mark and with line feeds between its lines. Some programs save texts
/// as UTF-16 or UTF-32, and some end lines with only a carriage return.
pub(super) fn decoded(bytes: Cow<'_, [u8]>) -> Cow<'_, [u8]> {
    let mut bytes = match (Wide::of(&bytes), bytes) {
        (Some(wide), bytes) => Cow::Owned(wide.to_utf_8(bytes.into_owned())),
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

/// UTF-16 or UTF-32.
#[derive(Clone, Copy)]
struct Wide {
    /// The bytes of one code unit: 2 or 4.
    unit: usize,
    is_little: bool,
    has_mark: bool,
}

impl Wide {
    /// The encoding of a file; `None` if it is neither.
    fn of(bytes: &[u8]) -> Option<Wide> {
        let (unit, is_little, has_mark) = match bytes {
            [0xff, 0xfe, 0, 0, ..] => (4, true, true),
            [0, 0, 0xfe, 0xff, ..] => (4, false, true),
            // Without a mark: a history begins with a plain letter, and the rest of its number is zero.
            [1..=255, 0, 0, 0, ..] => (4, true, false),
            [0, 0, 0, 1..=255, ..] => (4, false, false),
            [0xff, 0xfe, ..] => (2, true, true),
            [0xfe, 0xff, ..] => (2, false, true),
            // Likewise, but here each plain letter has a single zero beside it.
            [1..=255, 0, 1..=255, 0, ..] => (2, true, false),
            [0, 1..=255, 0, 1..=255, ..] => (2, false, false),
            _ => return None,
        };
        Some(Wide {
            unit,
            is_little,
            has_mark,
        })
    }

    /// The text in UTF-8. It is written over the file, so that a large one is not in memory twice.
    fn to_utf_8(self, mut bytes: Vec<u8>) -> Vec<u8> {
        if !self.is_little {
            bytes.chunks_exact_mut(self.unit).for_each(<[u8]>::reverse);
        }
        // From U+0800 on, two bytes of UTF-16 become three. The file moves back by that much, so writing never overtakes reading.
        let room = match self.unit {
            2 => bytes
                .as_chunks::<2>()
                .0
                .iter()
                .filter(|unit| unit[1] >= 8)
                .count(),
            _ => 0,
        };
        let length = bytes.len();
        bytes.reserve_exact(room);
        bytes.resize(length + room, 0);
        bytes.copy_within(..length, room);

        let (mut read, mut written) = (room + self.unit * usize::from(self.has_mark), 0);
        while let Some((character, length)) = self.first_character(&bytes[read..]) {
            read += length;
            written += character.encode_utf8(&mut bytes[written..]).len();
        }
        bytes.truncate(written);
        bytes.shrink_to_fit();
        bytes
    }

    /// The character at the start of a little-endian text, and its length in bytes.
    fn first_character(self, text: &[u8]) -> Option<(char, usize)> {
        let short = |at: usize| Some(u16::from_le_bytes(*text.get(at..)?.first_chunk()?));
        let number = match self.unit {
            2 => short(0)?.into(),
            _ => u32::from_le_bytes(*text.first_chunk()?),
        };
        let pair = || {
            let pair = char::decode_utf16([short(0)?, short(2)?]).next()?.ok();
            pair.filter(|_| self.unit == 2)
        };
        Some(match char::from_u32(number) {
            Some(character) => (character, self.unit),
            None => pair().map_or((char::REPLACEMENT_CHARACTER, self.unit), |it| (it, 4)),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wide_text_comes_out_whole_whether_it_grows_or_shrinks() {
        let long = "東京".repeat(50);
        for text in [
            format!("ab{long}"),
            format!("ab{long}é😀{}", "x".repeat(300)),
            format!("abc😀{long}\u{7ff}\u{800}"),
        ] {
            for marked in [text.clone(), format!("\u{feff}{text}")] {
                let (short, wide) = (|| marked.encode_utf16(), || marked.chars().map(u32::from));
                let files: [Vec<u8>; 4] = [
                    short().flat_map(u16::to_le_bytes).collect(),
                    short().flat_map(u16::to_be_bytes).collect(),
                    wide().flat_map(u32::to_le_bytes).collect(),
                    wide().flat_map(u32::to_be_bytes).collect(),
                ];
                for file in files {
                    assert_eq!(decoded(file.into()), text.as_bytes());
                }
            }
        }
    }

    #[test]
    fn half_a_character_is_replaced_and_half_a_unit_is_left_out() {
        let file = b"\xff\xfe\x00\xd8\x00\xd8a\x00b";
        assert_eq!(decoded(file.into()), "\u{fffd}\u{fffd}a".as_bytes());
    }
}
