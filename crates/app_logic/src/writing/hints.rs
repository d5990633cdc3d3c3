//! What the editor in `web/js/editor` is told about a text, as JSON. Browsers count in units of UTF-16, not in bytes.

use serde_json::{Value as Json, json};
use text_form::TokenKind;

use super::{Problem, is_text_form};

/// The colours of a text, and the words that fit at the cursor. This is `null` for JSON, which the editor knows itself.
pub fn hints(text: &str, cursor: Option<usize>) -> Json {
    if !is_text_form(text) && !text.trim().is_empty() {
        return Json::Null;
    }
    let units = Units::of(text);
    let tokens = text_form::tokens(text).into_iter().map(|(span, kind)| {
        let kind = match kind {
            TokenKind::Keyword => "keyword",
            TokenKind::Prose => "prose",
            TokenKind::Comment => "comment",
        };
        json!({ "from": units.at(span.start), "to": units.at(span.end), "kind": kind })
    });
    let (from, words) = cursor.map_or((0, Vec::new()), |at| text_form::completions(text, at));
    json!({ "tokens": tokens.collect::<Json>(), "from": units.at(from), "words": words })
}

/// The problems of a text, in the form of CodeMirror's diagnostics.
pub fn diagnostics(text: &str, problems: &[Problem]) -> Json {
    let units = Units::of(if problems.is_empty() { "" } else { text });
    let diagnostic = |problem: &Problem| {
        json!({
            "from": units.at(problem.span.start),
            "to": units.at(problem.span.end),
            "severity": if problem.is_error { "error" } else { "warning" },
            "message": problem.message,
        })
    };
    problems.iter().map(diagnostic).collect()
}

/// The byte at which a browser's cursor stands.
pub fn byte_at(text: &str, unit: usize) -> usize {
    Units::of(text).0.get(unit).copied().unwrap_or(text.len())
}

/// For each unit of a text, the byte at which its character begins.
struct Units(Vec<usize>);

impl Units {
    fn of(text: &str) -> Self {
        let each = |(byte, letter): (usize, char)| std::iter::repeat_n(byte, letter.len_utf16());
        Units(text.char_indices().flat_map(each).collect())
    }

    fn at(&self, byte: usize) -> usize {
        self.0.partition_point(|start| *start < byte)
    }
}
