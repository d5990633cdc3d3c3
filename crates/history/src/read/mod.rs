//! Detects the encoding and the format of a file, and hands it to that format's reader.
//!
//! The readers are [`json_lines`], [`jepsen`], [`csv`] and [`rows`]. All of them feed a [`builder`], which validates the
//! operations.

mod appends;
mod builder;
mod bytes;
mod census;
mod csv;
mod error;
mod failures;
mod form;
mod jepsen;
mod json_lines;
mod numbering;
mod objects;
mod porcupine;
mod record;
mod rows;
mod scan;
mod time;
mod unused;

use std::borrow::Cow;

use text::file::DecodeError;

use crate::History;
use crate::json::quoted;
use builder::HistoryBuilder;
use bytes::{mend, not_utf_8, two_encodings};
pub use error::ParseError;
use error::{SCENARIO, error_at};
pub use unused::Unused;

/// The largest size of a file, in bytes.
pub const FILE_BYTES_MAX: usize = 256_000_000;
/// The largest number of operations.
pub const LINES_MAX: usize = 2_000_000;
/// The largest number of sessions.
pub(crate) const SESSIONS_MAX: usize = 10_000;
/// The largest number of keys, including those that only have an initial value.
pub const KEYS_MAX: usize = 10_000;

/// A user may pass a scenario of the simulator by mistake. Only files smaller than this, in bytes, are checked for that.
const SCENARIO_BYTES_MAX: usize = 4 << 20;

/// Reads the bytes of a file: JSON Lines, a history or a log of Jepsen, a table with a header, or rows such as `P1: W(x)a`.
///
/// # Errors
/// An error that names the line, the field, its value and what is allowed.
pub fn read(bytes: &[u8]) -> Result<History, ParseError> {
    read_bytes(Cow::Borrowed(bytes))
}

/// Like [`read()`], but with less memory for a large file: it never needs a second copy.
///
/// # Errors
/// As [`read()`].
pub fn read_owned(bytes: Vec<u8>) -> Result<History, ParseError> {
    read_bytes(Cow::Owned(bytes))
}

fn read_bytes(bytes: Cow<'_, [u8]>) -> Result<History, ParseError> {
    if bytes.len() > FILE_BYTES_MAX {
        let most = format!("{} MB", FILE_BYTES_MAX / 1_000_000);
        return Err(ParseError {
            line: None,
            field: "the file".to_owned(),
            value: format!("more than {most}"),
            allowed: format!("at most {most}"),
        });
    }
    let mut bytes = text::file::decode_output(bytes).map_err(|why| {
        let (value, allowed) = match why {
            DecodeError::Encoding { .. } => {
                ("another encoding", "only UTF-8. Save the file as UTF-8")
            }
            DecodeError::Binary(format) if format.is_archive => {
                (format.kind, "a text. Unpack it first")
            }
            DecodeError::Binary(format) => (
                format.kind,
                "a text. Open it in the program that made it, and save the operations as CSV",
            ),
        };
        ParseError {
            line: None,
            field: "the file".to_owned(),
            value: value.to_owned(),
            allowed: allowed.to_owned(),
        }
    })?;
    // If the file can't be read, a better error may name its format: a scenario, or a file of the checker Porcupine.
    read_text(&mut bytes).map_err(|error| {
        if bytes.len() < SCENARIO_BYTES_MAX && is_scenario(&bytes) {
            ParseError {
                line: None,
                field: "the file".to_owned(),
                value: SCENARIO.to_owned(),
                allowed:
                    "a history. `replicascope run` runs a scenario, and so does “Write” on the page"
                        .to_owned(),
            }
        } else {
            porcupine::refusal(&bytes).unwrap_or(error)
        }
    })
}

/// Whether a file that is not a history looks like a scenario.
fn is_scenario(bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes);
    let has = |name: &str| text.contains(name);
    text.trim_start().starts_with('{')
        && has("\"protocol\"")
        && has("\"clients\"")
        && !has("\"invoke\"")
}

fn read_text(bytes: &mut Cow<'_, [u8]>) -> Result<History, ParseError> {
    let (text, encoding_error) = match std::str::from_utf8(bytes) {
        Ok(text) => (text, None),
        Err(error) => {
            let encoding_error = not_utf_8(bytes, error.valid_up_to());
            // Replaces the wrong bytes.
            mend(bytes.to_mut());
            let text = std::str::from_utf8(bytes).expect("what was not UTF-8 is replaced");
            (text, Some(encoding_error))
        }
    };
    let jepsen_format = jepsen::detect_format(text);
    // Most of a file of Jepsen is ignored, so only such a file may have bytes that are not UTF-8.
    if let (Some(encoding_error), None) = (encoding_error, jepsen_format) {
        return Err(encoding_error);
    }
    // Zero bytes are a sign of lines in UTF-16. In a file of Jepsen they matter only if those lines may be operations, whose
    // keywords begin with a colon.
    if let Some(offset) = text.find('\0')
        && (jepsen_format.is_none() || text[offset..].contains(":\0"))
    {
        return Err(two_encodings(bytes, offset));
    }
    let mut builder = HistoryBuilder::default();
    let Some(jepsen_format) = jepsen_format else {
        return read_other_formats(text, builder);
    };
    jepsen::read(text, jepsen_format, &mut builder)?;
    builder.finish()
}

/// The start of a text, at most `bytes` long.
fn prefix(text: &str, bytes: usize) -> &str {
    &text[..text.floor_char_boundary(bytes)]
}

/// Reads rows, a table or JSON objects.
fn read_other_formats(text: &str, mut builder: HistoryBuilder) -> Result<History, ParseError> {
    if rows::is_rows(text) {
        rows::read(text, &mut builder)?;
        return builder.finish();
    }
    if csv::is_csv(text) {
        return read_table(text, builder);
    }
    if let Some(line) = yaml_first_line(text) {
        let allowed =
            "one JSON object a line, Jepsen’s history.edn or a table. This looks like YAML";
        return Err(error_at(1, "the line", quoted(line), allowed));
    }
    json_lines::read(text, builder)
}

/// The lines of a text that a [report](crate::Report) can name, from the first on. If several entries of an array share a
/// line, its number does not tell which of them is meant. Then these are the entries. For rows as courses write them, they
/// are the operations.
pub fn lines(text: &str) -> Vec<&str> {
    if let Some(format) = jepsen::detect_format(text) {
        return jepsen::entries(text, format).unwrap_or_else(|| text.lines().collect());
    }
    if rows::is_rows(text) {
        return rows::entries(text);
    }
    json_lines::entries(text)
}

/// Whether a line is a comment.
fn is_comment(line: &str) -> bool {
    line.starts_with("//") || line.starts_with('#')
}

/// The first line of a text in YAML; `None` if it is not in YAML.
fn yaml_first_line(text: &str) -> Option<&str> {
    let first = prefix(text.trim_start(), 1000).lines().next()?;
    let is_name = |name: &str| {
        name.chars()
            .all(|next| next.is_alphanumeric() || next == '_')
    };
    let entry = first.strip_prefix("- ").unwrap_or(first).split_once(':');
    (first == "---" || entry.is_some_and(|(name, _)| is_name(name))).then_some(first)
}

/// Reads a table.
fn read_table(text: &str, mut builder: HistoryBuilder) -> Result<History, ParseError> {
    let table = csv::table(text, |line, fields| builder.add_operation(line, fields))?;
    builder.doubts = table.doubts;
    builder.rounded = table.rounded;
    builder.unused.take_names(table.unused);
    builder.finish()
}

/// How many characters the first `bytes` of a text have.
fn chars_before(text: &str, bytes: usize) -> usize {
    text.get(..bytes).unwrap_or(text).chars().count()
}

#[cfg(test)]
mod tests;
