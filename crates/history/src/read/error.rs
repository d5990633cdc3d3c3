//! The error that all readers return, and the helpers that build it.

use std::fmt::{self, Write as _};

use text::number::grouped;

use crate::json::quoted;

/// Why a file is not a history. It prints as one line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// The line, from 1; `None` if it is about the whole file.
    pub line: Option<usize>,
    /// The field, or what else it is about.
    pub field: String,
    /// What is there.
    pub value: String,
    /// What may be there.
    pub allowed: String,
}

/// A marker in [`ParseError::value`]: a field is missing. `Display` words this case and the next three in ways of their own.
pub(super) const NOTHING: &str = "nothing";
/// A marker in [`ParseError::value`]: a table lacks a column.
pub(super) const NO_COLUMN: &str = "no column";
/// A marker in [`ParseError::value`]: the file is a scenario for the simulation.
pub(super) const SCENARIO: &str = "a scenario";
/// A marker in [`ParseError::field`]: Jepsen has tested something that is not judged.
pub(super) const WORKLOAD: &str = "the workload";
/// The warning for a file with several operations (*entries*) on one line. Reports then number the entries instead of the lines.
pub(super) const ENTRY_NUMBERS_WARNING: &str =
    "Several entries share a line. So each line number here is the number of an entry.";
impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let line = self.line.map(|line| format!("line {line}: "));
        let (field, value, allowed) = (&self.field, &self.value, &self.allowed);
        let what = match value.as_str() {
            NOTHING => format!("{field} is missing: {allowed}"),
            NO_COLUMN => format!("the column {field} is missing. {allowed}"),
            SCENARIO => format!("the file is {SCENARIO}, and not {allowed}"),
            value if field == WORKLOAD => {
                format!("this workload is not supported: {value}. Replicascope judges {allowed}")
            }
            value => format!("{field}: {value} is not allowed: {allowed}"),
        };
        // The message stays on one line, even if a column name has line breaks.
        for character in line.iter().chain([&what]).flat_map(|text| text.chars()) {
            if text::escape::is_hidden(character) {
                write!(f, "{}", character.escape_default())?
            } else {
                f.write_char(character)?
            }
        }
        Ok(())
    }
}

impl std::error::Error for ParseError {}

/// A name for a message: in quotes, unless it is short and plain.
pub(super) fn shown(name: &str) -> String {
    let is_plain = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'_' | b'-');
    if !name.is_empty() && name.len() <= 40 && name.bytes().all(is_plain) {
        name.to_owned()
    } else {
        quoted(name)
    }
}

/// Fails if `count` exceeds `max`.
#[inline]
pub(super) fn check_limit(
    line: Option<usize>,
    field: &str,
    count: usize,
    max: usize,
    unit: &str,
) -> Result<(), ParseError> {
    if count <= max {
        return Ok(());
    }
    Err(ParseError {
        line,
        field: field.to_owned(),
        value: format!("{} {unit}", grouped(count as u64)),
        allowed: format!("at most {} {unit}", grouped(max as u64)),
    })
}

/// An error that says what a field of a line has, and what is allowed there.
pub(super) fn error_at(line: usize, field: &str, value: String, allowed: &str) -> ParseError {
    ParseError {
        line: Some(line),
        field: field.to_owned(),
        value,
        allowed: allowed.to_owned(),
    }
}
