//! The error for an invalid scenario: a JSON pointer to the wrong field, and a message that says what is allowed there.

use std::fmt::{self, Write as _};

use text::escape::is_hidden;

/// Why a scenario was refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScenarioError {
    /// The JSON pointer of the field. Empty if the error is about the file as a whole.
    pub pointer: String,
    /// The value, and what is allowed.
    pub message: String,
}

impl ScenarioError {
    pub(crate) fn new(pointer: impl Into<String>, message: impl Into<String>) -> Self {
        Self {
            pointer: pointer.into(),
            message: message.into(),
        }
    }

    /// Appends one more allowed value to the message.
    pub(crate) fn also_allowing(mut self, more: &str) -> Self {
        self.message += &format!(", or {more}");
        self
    }
}

impl fmt::Display for ScenarioError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.pointer.is_empty() { "" } else { ": " };
        // The error stays on one line and shows hidden characters, whatever a file calls its fields.
        for char in [&*self.pointer, separator, &*self.message]
            .into_iter()
            .flat_map(str::chars)
        {
            if char.is_control() || is_hidden(char) {
                write!(f, "{}", char.escape_default())?;
            } else {
                f.write_char(char)?;
            }
        }
        Ok(())
    }
}

impl std::error::Error for ScenarioError {}

/// The result of reading a part of a scenario.
pub(crate) type ReadResult<T> = Result<T, ScenarioError>;
