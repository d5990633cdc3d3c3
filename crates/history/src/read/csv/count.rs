//! Checks a table against the size limits before it is parsed (see [`census`](crate::read::census)), without copying its cells.
//!
//! The table is CSV, TSV or Markdown. In Markdown the separator is `|`, and the *frame* is the `|` with which each row begins.

use text::confusables::is_blank;

use super::{ABOVE_MAX, COLUMNS_MAX, cleaned, columns};
use crate::read::census::Census;
use crate::read::error::{ParseError, check_limit};
use crate::read::is_comment;
use crate::read::scan::newlines;

/// Refuses a table that exceeds a limit, or whose first rows are wrong.
pub(super) fn check_limits(text: &str, separator: char) -> Result<(), ParseError> {
    let mut rows = RawRows {
        text,
        separator: separator as u8,
        offset: 0,
        line: 1,
        cells: Vec::new(),
    };
    // Parses only the first rows in full, to find the header. `ABOVE_MAX` lines, such as a title, may be above it.
    let mut head = rows.clone();
    let mut rows_left = 5 * ABOVE_MAX;
    while rows_left > 0 && head.next()?.is_some() {
        let is_markdown_prose = separator == '|' && head.cells.len() < 2;
        let has_content = head.cells.iter().any(|cell| !undecorated(cell).is_empty());
        if has_content && !is_markdown_prose {
            rows_left -= 1;
        }
    }
    // `cleaned` returns the rows from the header on, each with its line.
    let (top, _) = cleaned(&text[..head.offset], separator)?;
    let Some((header_line, names)) = top.first() else {
        return Ok(());
    };
    let columns = columns(*header_line, names)?;
    let position = |name| columns.iter().position(|column| *column == Some(name));
    let [op, session, key] = ["op", "session", "key"].map(position);
    let mut census = Census::default();
    // Rows that look like comments count only if all rows do: then their sessions have names such as #1. So they get a census
    // of their own, whose error is kept until the end.
    let (mut are_all_comments, mut comment_census) = (true, Ok(Census::default()));
    while let Some(line) = rows.next()? {
        let cell = |index: Option<usize>| Some(undecorated(rows.cells.get(index?)?));
        let is_operation = cell(op).is_some_and(|op| op.starts_with(char::is_alphabetic));
        if line <= *header_line || !is_operation {
            continue;
        }
        let add = |census: &mut Census| {
            census.operation(line)?;
            cell(session).map_or(Ok(()), |name| census.session(line, name))?;
            cell(key).map_or(Ok(()), |name| census.key(line, &[name]))
        };
        if !is_comment(rows.cells[0].trim_start()) {
            are_all_comments = false;
            add(&mut census)?;
        } else if are_all_comments {
            comment_census =
                comment_census.and_then(|mut census| add(&mut census).map(|()| census));
        }
    }
    if are_all_comments {
        comment_census.map(drop)
    } else {
        Ok(())
    }
}

/// A cell without blanks, quotes and the marks of Markdown around it.
fn undecorated(cell: &str) -> &str {
    let is_plain = |byte: Option<&u8>| byte.is_some_and(u8::is_ascii_alphanumeric);
    if is_plain(cell.as_bytes().first()) && is_plain(cell.as_bytes().last()) {
        cell
    } else {
        cell.trim_matches(|c| matches!(c, '"' | '*' | '`') || is_blank(c))
    }
}

/// The rows of a table, one at a time, with their cells as the file has them.
#[derive(Clone)]
struct RawRows<'a> {
    text: &'a str,
    separator: u8,
    offset: usize,
    line: usize,
    cells: Vec<&'a str>,
}

impl RawRows<'_> {
    /// Reads the next row into `cells`, and returns its line.
    fn next(&mut self) -> Result<Option<usize>, ParseError> {
        let (bytes, line) = (self.text.as_bytes(), self.line);
        if self.offset == bytes.len() {
            return Ok(None);
        }
        self.cells.clear();
        let (mut begin, mut is_quoted) = (self.offset, false);
        loop {
            let rest = &bytes[self.offset..];
            let is_delimiter = |byte: &u8| *byte == self.separator || matches!(byte, b'"' | b'\n');
            let end = self.offset + rest.iter().position(is_delimiter).unwrap_or(rest.len());
            self.offset = bytes.len().min(end + 1);
            let cell = &self.text[begin..end];
            match bytes.get(end) {
                // A quote at the start of a cell, or a further one in a quoted cell, as in `"a""b"`.
                Some(b'"') if is_quoted || cell.trim_start().is_empty() => {
                    is_quoted = true;
                    self.close_quote();
                    continue;
                }
                Some(b'"') => continue,
                // An escaped `|` is part of the cell.
                Some(b'|') if cell.ends_with('\\') => continue,
                // The frame of Markdown is no cell.
                Some(b'|') if self.cells.is_empty() && is_frame(&self.text[..end]) => {}
                _ => self.cells.push(cell),
            }
            (begin, is_quoted) = (self.offset, false);
            check_limit(
                Some(line),
                "the line",
                self.cells.len(),
                COLUMNS_MAX,
                "cells",
            )?;
            if bytes.get(end) != Some(&self.separator) {
                self.line += 1;
                return Ok(Some(line));
            }
        }
    }

    /// Moves past the closing quote, and counts the line breaks before it.
    fn close_quote(&mut self) {
        let rest = &self.text[self.offset..];
        let end = rest.bytes().position(|byte| matches!(byte, b'"' | b'\n'));
        let length = match end {
            Some(end) if rest.as_bytes()[end] == b'"' => end + 1,
            _ => {
                let length = rest.find('"').map_or(rest.len(), |end| end + 1);
                self.line += newlines(&rest[..length]);
                length
            }
        };
        self.offset += length;
    }
}

/// Whether a `|` after this text is the first character of its line.
fn is_frame(before: &str) -> bool {
    let before = before.trim_end_matches([' ', '\t']);
    before.is_empty() || before.ends_with('\n')
}
