//! Decodes the bytes of an input file to text: the first step of every parser.
//!
//! It takes UTF-8, and UTF-16 with a byte order mark, as Windows saves it. Other encodings are refused, because a wrong guess
//! would silently garble names. It also takes any line endings, and the code fence that chats and Markdown put around a text.
//! Every line keeps its number.
//!
//! A text can be shorter than its file, so a caller checks its size limit first.

use std::borrow::Cow;

use crate::file_kind::{BinaryFormat, detect_binary};

const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();
/// Old programs end a file with Ctrl-Z.
const END_OF_FILE: u8 = 0x1a;

/// Why a file can't be read as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecodeError {
    /// The file has a binary format.
    Binary(BinaryFormat),
    /// The file is in another encoding, or damaged.
    Encoding {
        /// The first line that shows this, from 1.
        line: usize,
    },
}

impl DecodeError {
    /// The error message. `wanted` says what the caller accepts instead of a binary file.
    pub fn message(self, wanted: &str) -> String {
        match self {
            DecodeError::Binary(BinaryFormat { kind, is_archive }) => {
                let unpack = if is_archive { ". Unpack it first" } else { "" };
                format!("the file is {kind}: {wanted}{unpack}")
            }
            DecodeError::Encoding { line } => {
                format!("line {line}: not UTF-8. Save the file as UTF-8")
            }
        }
    }
}

/// Decodes a file, and normalises its text with [`normalize`].
///
/// # Errors
/// If the file has a binary format, or another encoding.
pub fn to_text(file: &[u8]) -> Result<String, DecodeError> {
    decode(file).map(|text| normalize(&text))
}

/// Decodes a file and drops its byte order mark, without changing anything else.
///
/// # Errors
/// If the file has a binary format, or another encoding.
pub fn decode(file: &[u8]) -> Result<String, DecodeError> {
    let bytes = to_utf8(file.into())?;
    match str::from_utf8(&bytes) {
        Ok(text) => Ok(text.trim_start_matches('\u{feff}').to_owned()),
        Err(error) => Err(wrong_encoding_after(&bytes[..error.valid_up_to()])),
    }
}

/// Normalises line endings to `\n`, and removes a byte order mark, a trailing Ctrl-Z and code fences.
pub fn normalize(text: &str) -> String {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let bytes = strip_wrapping(text.into_bytes().into()).into_owned();
    String::from_utf8(bytes).expect("only whole characters were taken away")
}

/// Like [`to_text`], for the output of other programs, which may be large and may quote anything. Bytes that are not UTF-8
/// are kept. Carriage returns end lines only if the file has no line feeds, because progress bars put them within a line.
///
/// # Errors
/// If the file has a binary format, or if it is not even partly UTF-8.
pub fn decode_output(file: Cow<'_, [u8]>) -> Result<Cow<'_, [u8]>, DecodeError> {
    let mut file = to_utf8(file)?;
    if !file.contains(&b'\n') && file.contains(&b'\r') {
        let returns = file.to_mut().iter_mut().filter(|byte| **byte == b'\r');
        returns.for_each(|byte| *byte = b'\n');
    }
    Ok(strip_wrapping(file))
}

/// Converts UTF-16, and leaves other bytes as they are.
fn to_utf8(file: Cow<'_, [u8]>) -> Result<Cow<'_, [u8]>, DecodeError> {
    if let Some(kind) = detect_binary(&file) {
        return Err(DecodeError::Binary(kind));
    }
    let bytes = match &*file {
        [0xff, 0xfe, units @ ..] => String::from_utf16le(units)
            .map_err(|_| damaged_utf16(&String::from_utf16le_lossy(units)))?
            .into_bytes()
            .into(),
        [0xfe, 0xff, units @ ..] => String::from_utf16be(units)
            .map_err(|_| damaged_utf16(&String::from_utf16be_lossy(units)))?
            .into_bytes()
            .into(),
        _ => file,
    };
    // UTF-32, and UTF-16 without a mark, can pass for UTF-8 that is full of zeros.
    let start = &bytes[..bytes.len().min(4)];
    if start.contains(&0) && start.iter().any(|byte| *byte != 0) {
        return Err(wrong_encoding_after(b""));
    }
    Ok(bytes)
}

/// The error for damaged UTF-16. `lossy` is its text with a replacement character for each invalid unit.
fn damaged_utf16(lossy: &str) -> DecodeError {
    let valid = lossy.split(char::REPLACEMENT_CHARACTER).next();
    wrong_encoding_after(valid.unwrap_or_default().as_bytes())
}

/// The error for a file whose first invalid byte follows `valid`. If `valid` is empty, the error names line 1.
fn wrong_encoding_after(valid: &[u8]) -> DecodeError {
    let line = normalize(&String::from_utf8_lossy(valid))
        .matches('\n')
        .count()
        + 1;
    DecodeError::Encoding { line }
}

/// Removes a byte order mark and trailing Ctrl-Zs. If the text begins with a code fence, all fences become blank lines.
fn strip_wrapping(mut text: Cow<'_, [u8]>) -> Cow<'_, [u8]> {
    let start = if text.starts_with(BYTE_ORDER_MARK) {
        BYTE_ORDER_MARK.len()
    } else {
        0
    };
    let last = text.iter().rposition(|byte| *byte != END_OF_FILE);
    let end = last.map_or(0, |index| index + 1);
    match &mut text {
        Cow::Borrowed(bytes) => *bytes = &bytes[start..end],
        Cow::Owned(bytes) => {
            bytes.truncate(end);
            bytes.drain(..start);
        }
    }
    let is_newline = |byte: &u8| *byte == b'\n';
    let first_line = text.trim_ascii_start().split(is_newline).next();
    if first_line.is_some_and(is_fence) {
        let fences = text
            .to_mut()
            .split_mut(is_newline)
            .filter(|line| is_fence(line));
        fences.for_each(|line| line.fill(b' '));
    }
    text
}

/// Whether a line is a Markdown code fence, with at most the name of a language.
fn is_fence(line: &[u8]) -> bool {
    let line = line.trim_ascii();
    let marks = line.iter().take_while(|byte| b"`~".contains(byte)).count();
    let is_name_byte = |byte: &u8| byte.is_ascii_alphanumeric() || b"{}.-_+".contains(byte);
    marks >= 3 && line[marks..].trim_ascii().iter().all(is_name_byte)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_way_to_save_a_text_gives_the_same_lines() {
        let lines = |text: &str| Vec::from_iter(text.lines().map(|line| line.trim().to_owned()));
        for saved in [
            "\nZoë\n東京\n\n",
            "\u{feff}\nZoë\n東京\n\n\u{1a}",
            "```\nZoë\n東京\n```\n",
            "\u{feff}```` json\nZoë\n東京\n````",
            "  ~~~{.csv}\nZoë\n東京\n  ~~~",
        ] {
            for end in ["\n", "\r\n", "\r"] {
                let saved = saved.replace('\n', end);
                let marked = format!("\u{feff}{}", saved.trim_start_matches('\u{feff}'));
                let wide = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
                for file in [saved.clone().into_bytes(), wide] {
                    let expected = ["", "Zoë", "東京", ""];
                    assert_eq!(lines(&to_text(&file).unwrap()), expected, "{saved:?}");
                    for file in [Cow::Borrowed(&*file), Cow::Owned(file.clone())] {
                        let text = decode_output(file).unwrap();
                        let text = str::from_utf8(&text).unwrap();
                        assert_eq!(lines(text), expected, "{saved:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn a_fence_takes_no_content_with_it() {
        for kept in ["```{\"a\": 1}```", "``` Ann writes x\n```", "a\n```\nb"] {
            assert_eq!(normalize(kept), kept);
        }
        assert_eq!(normalize("```\na\n```\nThanks"), "   \na\n   \nThanks");
    }

    #[test]
    fn a_log_keeps_its_odd_bytes_and_the_numbers_of_its_lines() {
        let log = b"1 %\r2 %\r\ncaf\xe9\n";
        assert_eq!(*decode_output(log[..].into()).unwrap(), *log);
    }

    #[test]
    fn a_refusal_names_the_line_or_the_kind() {
        let said = |file: &[u8]| to_text(file).unwrap_err().message("a list");
        let in_line_2 = "line 2: not UTF-8. Save the file as UTF-8";
        assert_eq!(said(b"Ann\r\nZo\xeb\r\n"), in_line_2);
        assert_eq!(said(b"Ann\rZo\xeb\r"), in_line_2);
        assert_eq!(said(b"\xff\xfea\0\n\0\0\xd8"), in_line_2);
        // UTF-16 without a mark, and UTF-32.
        for file in [
            &b"a\0b\0"[..],
            b"\0a\0b",
            b"\xff\xfe\0\0a\0\0\0",
            b"\0\0\xfe\xff\0\0\0a",
        ] {
            assert_eq!(said(file), "line 1: not UTF-8. Save the file as UTF-8");
        }
        assert_eq!(said(b"%PDF"), "the file is a PDF: a list");
        assert_eq!(
            said(b"\x1f\x8b"),
            "the file is a gzip file: a list. Unpack it first"
        );
    }
}
