//! What is wrong with a text, and where.

use std::fmt;
use std::ops::Range;

/// A part of one line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Span {
    pub line: usize,
    pub start: usize,
    pub end: usize,
}

impl Span {
    pub fn range(self) -> Range<usize> {
        self.start..self.end
    }

    pub fn to(self, last: Span) -> Span {
        let end = last.end;
        Span { end, ..self }
    }

    pub fn error(self, message: impl AsRef<str>) -> TextError {
        TextError {
            span: self.range(),
            line: self.line.max(1),
            message: text::escape::line(message.as_ref()).into_owned(),
            correction: None,
        }
    }
}

/// Why a text was refused, or what may be wrong with it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextError {
    /// The wrong part, in bytes of the text.
    pub span: Range<usize>,
    /// Its line, from 1.
    pub line: usize,
    /// What is wrong, and what is allowed.
    pub message: String,
    /// If the run gives another result than the line says: the edit that makes the line true.
    pub(crate) correction: Option<(Range<usize>, String)>,
}

impl TextError {
    pub(crate) fn corrected(self, span: Span, text: String) -> Self {
        let correction = Some((span.range(), text));
        Self { correction, ..self }
    }
}

impl fmt::Display for TextError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.message)
    }
}

impl std::error::Error for TextError {}

/// A user's word inside a sentence.
pub(crate) fn quoted(word: &str) -> String {
    format!("“{}”", text::phrase::cut(word, 40))
}
