//! Source spans, and the errors and warnings that point at them.

use std::fmt;
use std::ops::Range;

use crate::cause::Cause;

/// A byte range of the source within one line. Lines are numbered from 1.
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

    /// The span from the start of this one to the end of `last`.
    pub fn to(self, last: Span) -> Span {
        let end = last.end;
        Span { end, ..self }
    }

    pub fn error(self, message: impl AsRef<str>) -> Diagnostic {
        Diagnostic {
            span: self.range(),
            line: self.line.max(1),
            message: text::escape::line(message.as_ref()).into_owned(),
            cause: None,
            correction: None,
        }
    }
}

/// An error or a warning about a text, with its location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// The wrong part, in bytes of the text.
    pub span: Range<usize>,
    /// The line number, from 1.
    pub line: usize,
    /// What is wrong, and what is allowed.
    pub message: String,
    /// Why the run contradicts the line, if the trace shows that. The message describes it too.
    pub cause: Option<Box<Cause>>,
    /// If the run gives another result than the line says: the edit that makes the line true.
    pub(crate) correction: Option<(Range<usize>, String)>,
}

impl Diagnostic {
    pub(crate) fn with_correction(self, span: Span, replacement: String) -> Self {
        let correction = Some((span.range(), replacement));
        Self { correction, ..self }
    }
}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.message)
    }
}

impl std::error::Error for Diagnostic {}

/// Quotes a piece of the source for a message, and shortens it if it is long.
pub(crate) fn quoted(source: &str) -> String {
    format!("“{}”", text::phrase::shorten(source, 40))
}
