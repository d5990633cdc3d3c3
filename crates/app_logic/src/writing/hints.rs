//! The syntax highlighting, completions and diagnostics for the editor in `web/js/editor`, as JSON.
//!
//! Browsers count offsets in UTF-16 code units, not in bytes.
//! Only the *text form*, the line-based language for scenarios, is highlighted here.

use serde_json::{Value as Json, json};
use text_form::TokenKind;

use super::{Problem, is_text_form};

/// The highlighted tokens of a text, and the completions at the cursor. `null` for JSON, which the editor handles itself.
pub fn hints(text: &str, cursor: Option<usize>) -> Json {
    if !is_text_form(text) && !text.trim().is_empty() {
        return Json::Null;
    }
    let offsets = Utf16Offsets::new(text);
    let tokens = text_form::tokens(text).into_iter().map(|(span, kind)| {
        let kind = match kind {
            TokenKind::Keyword => "keyword",
            TokenKind::Prose => "prose",
            TokenKind::Comment => "comment",
        };
        json!({ "from": offsets.unit_at(span.start), "to": offsets.unit_at(span.end), "kind": kind })
    });
    // `words` are the completions, and `from` is where the text that they replace begins.
    let (from, words) = cursor.map_or((0, Vec::new()), |cursor| {
        text_form::completions(text, cursor)
    });
    json!({ "tokens": tokens.collect::<Json>(), "from": offsets.unit_at(from), "words": words })
}

/// The problems of a text, in the form of CodeMirror's diagnostics.
pub fn diagnostics(text: &str, problems: &[Problem]) -> Json {
    // Without problems no offset is needed, so the text is not scanned.
    let offsets = Utf16Offsets::new(if problems.is_empty() { "" } else { text });
    let diagnostic = |problem: &Problem| {
        json!({
            "from": offsets.unit_at(problem.span.start),
            "to": offsets.unit_at(problem.span.end),
            "severity": if problem.is_error { "error" } else { "warning" },
            "message": problem.message,
        })
    };
    problems.iter().map(diagnostic).collect()
}

/// Converts an offset in UTF-16 code units to bytes.
pub fn byte_at(text: &str, unit: usize) -> usize {
    Utf16Offsets::new(text)
        .0
        .get(unit)
        .copied()
        .unwrap_or(text.len())
}

/// For each UTF-16 code unit of a text, the byte at which its character begins.
struct Utf16Offsets(Vec<usize>);

impl Utf16Offsets {
    fn new(text: &str) -> Self {
        let units_of =
            |(byte, letter): (usize, char)| std::iter::repeat_n(byte, letter.len_utf16());
        Utf16Offsets(text.char_indices().flat_map(units_of).collect())
    }

    fn unit_at(&self, byte: usize) -> usize {
        self.0.partition_point(|start| *start < byte)
    }
}
