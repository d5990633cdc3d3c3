//! Reads hand-written scenario JSON, with comments, trailing commas and the like, by rewriting it with [`text::lenient_json`].

use text::lenient_json::{SyntaxError, to_strict};

use super::reader::parse_text;
use crate::scenario::error::ScenarioError;

/// Added to a syntax error if the text looks like a recorded history of operations.
const HISTORY_HINT: &str = ". This is a history, not a scenario: `replicascope history` judges it, and so does “Judge a history” on the page";

/// Rewrites a hand-written scenario as strict JSON. Everything stays on its line.
///
/// # Errors
/// The error names the line and the column, and says what to write there.
#[doc(hidden)]
pub fn as_json(text: &str) -> Result<String, ScenarioError> {
    rewrite(text).map_err(|error| ScenarioError::new("", error.to_string()))
}

/// Returns why a hand-written scenario is not valid JSON. `None` if it is valid, or empty.
#[doc(hidden)]
pub fn syntax_error(text: &str) -> Option<SyntaxError> {
    if text.trim().is_empty() {
        return None;
    }
    rewrite(text).and_then(|json| parse_text(&json)).err()
}

fn rewrite(text: &str) -> Result<String, SyntaxError> {
    let is_history = text.contains("\"session\"") && text.contains("\"op\"");
    let error_hint = if is_history { HISTORY_HINT } else { "" };
    to_strict(text, error_hint)
}

#[cfg(test)]
mod tests;
