//! Phase 1: parses each line into a [`Statement`]. Nothing here knows which names exist.
//!
//! The [`lexer`] splits a line into tokens, each with its span. The [`grammar`] is a recursive-descent parser that
//! backtracks: it tries the rules in order, and takes the first that consumes the whole line. Lines are parsed
//! independently, so an editor can still highlight the lines below a syntax error.
//!
//! The lexer does not classify keywords. Most are reserved only in some positions, so that a replica can be called
//! "Leader" and a key "title". The [`combinators`] match them against [`keywords`], and record what was expected at
//! the furthest failure. Syntax errors, highlighting and completion all come from that record, and so can't disagree
//! with the grammar.

mod ast;
mod combinators;
mod errors;
mod grammar;
mod hints;
pub(crate) mod keywords;
mod lexer;
mod print;

use crate::BYTES_MAX;
use crate::diagnostic::{Diagnostic, Span};
pub(crate) use ast::{
    ClientAction, DeliveryOutcome, ExpectedReply, Fault, Ident, IdentList, Level, Link, Operation,
    Reply, Setting, Spanned, Statement, System, SystemLine, Verdict, WriteKind, WriteReference,
};
pub(crate) use combinators::Expected;
pub(crate) use grammar::parse_line;
pub(crate) use hints::with_hint;
pub(crate) use keywords::canonical;
pub(crate) use lexer::{Line, begins_with_a_word, is_digit, is_quoted, lines};
pub(crate) use print::{line_after, print_key, print_name, print_value, print_values};

/// The result of parsing one line, with what an editor needs even if the line has a syntax error.
pub(crate) struct ParsedLine {
    /// `None` for a line that is blank or has only a comment.
    pub statement: Result<Option<Spanned<Statement>>, Diagnostic>,
    pub keywords: Vec<Span>,
    /// The free text after `say`, `title`, `story` or `set`.
    pub prose: Option<Span>,
    pub comment: Option<Span>,
    /// What the grammar would accept at the end of the line, for completion.
    pub expected_next: Vec<Expected>,
}

/// All statements, or the first error.
pub(crate) fn statements(text: &str) -> Result<Vec<Spanned<Statement>>, Diagnostic> {
    let all = lines(text).map(|line| parse_line(line).statement);
    all.filter_map(Result::transpose).collect()
}

/// The lines that end within the size limit of a text.
pub(crate) fn lines_within_limit(text: &str) -> impl Iterator<Item = Line<'_>> {
    lines(text).take_while(|line| line.span.end <= BYTES_MAX)
}

/// The statements of the lines within the size limit that have no syntax error.
pub(crate) fn valid_statements(text: &str) -> impl Iterator<Item = Spanned<Statement>> {
    lines_within_limit(text).filter_map(|line| parse_line(line).statement.ok()?)
}

/// The system lines with their spans. A valid text has exactly one.
pub(crate) fn system_lines(
    statements: &[Spanned<Statement>],
) -> impl Iterator<Item = (&SystemLine, Span)> {
    statements
        .iter()
        .filter_map(|Spanned { value, span }| match value {
            Statement::System(line) => Some((line, *span)),
            _ => None,
        })
}
