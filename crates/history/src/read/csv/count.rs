//! The [census](crate::read::census) of a table.

use text::confusables::is_blank;

use super::{ABOVE_MAX, COLUMNS_MAX, cleaned, columns};
use crate::read::census::Census;
use crate::read::scan::newlines;
use crate::read::{ParseError, is_comment, limit};

/// Refuses a table that exceeds a limit, or whose first rows are wrong.
pub(super) fn count(text: &str, separator: char) -> Result<(), ParseError> {
    let mut rows = Rows {
        text,
        separator: separator as u8,
        at: 0,
        line: 1,
        cells: Vec::new(),
    };
    let mut first = rows.clone();
    let mut left = 5 * ABOVE_MAX;
    while left > 0 && first.next()?.is_some() {
        let is_text = separator == '|' && first.cells.len() < 2;
        left -= usize::from(!is_text && first.cells.iter().any(|cell| !bare(cell).is_empty()));
    }
    let (top, _) = cleaned(&text[..first.at], separator)?;
    let Some((header, names)) = top.first() else {
        return Ok(());
    };
    let columns = columns(*header, names)?;
    let place = |name| columns.iter().position(|one| *one == Some(name));
    let [op, session, key] = ["op", "session", "key"].map(place);
    let mut census = Census::default();
    // Sessions may have names such as #1, but then all of them have.
    let (mut are_names, mut of_names) = (true, Ok(Census::default()));
    while let Some(line) = rows.next()? {
        let cell = |place: Option<usize>| Some(bare(rows.cells.get(place?)?));
        let is_operation = cell(op).is_some_and(|op| op.starts_with(char::is_alphabetic));
        if line <= *header || !is_operation {
            continue;
        }
        let add = |census: &mut Census| {
            census.operation(line)?;
            cell(session).map_or(Ok(()), |name| census.session(line, name))?;
            cell(key).map_or(Ok(()), |name| census.key(line, &[name]))
        };
        if !is_comment(rows.cells[0].trim_start()) {
            are_names = false;
            add(&mut census)?;
        } else if are_names {
            of_names = of_names.and_then(|mut census| add(&mut census).map(|()| census));
        }
    }
    if are_names {
        of_names.map(drop)
    } else {
        Ok(())
    }
}

/// A cell without blanks, quotes and the marks of Markdown around it.
fn bare(cell: &str) -> &str {
    let is_plain = |byte: Option<&u8>| byte.is_some_and(u8::is_ascii_alphanumeric);
    if is_plain(cell.as_bytes().first()) && is_plain(cell.as_bytes().last()) {
        cell
    } else {
        cell.trim_matches(|it| matches!(it, '"' | '*' | '`') || is_blank(it))
    }
}

/// The rows of a table, one at a time, with their cells as the file has them.
#[derive(Clone)]
struct Rows<'a> {
    text: &'a str,
    separator: u8,
    at: usize,
    line: usize,
    cells: Vec<&'a str>,
}

impl Rows<'_> {
    /// Reads the next row into `cells`, and returns its line.
    fn next(&mut self) -> Result<Option<usize>, ParseError> {
        let (bytes, line) = (self.text.as_bytes(), self.line);
        if self.at == bytes.len() {
            return Ok(None);
        }
        self.cells.clear();
        let (mut begin, mut is_quoted) = (self.at, false);
        loop {
            let rest = &bytes[self.at..];
            let is_mark = |byte: &u8| *byte == self.separator || matches!(byte, b'"' | b'\n');
            let at = self.at + rest.iter().position(is_mark).unwrap_or(rest.len());
            self.at = bytes.len().min(at + 1);
            let cell = &self.text[begin..at];
            match bytes.get(at) {
                Some(b'"') if is_quoted || cell.trim_start().is_empty() => {
                    is_quoted = true;
                    self.close_quote();
                    continue;
                }
                Some(b'"') => continue,
                Some(b'|') if cell.ends_with('\\') => continue,
                // The frame of Markdown is no cell.
                Some(b'|') if self.cells.is_empty() && is_frame(&self.text[..at]) => {}
                _ => self.cells.push(cell),
            }
            (begin, is_quoted) = (self.at, false);
            limit(
                Some(line),
                "the line",
                self.cells.len(),
                COLUMNS_MAX,
                "cells",
            )?;
            if bytes.get(at) != Some(&self.separator) {
                self.line += 1;
                return Ok(Some(line));
            }
        }
    }

    fn close_quote(&mut self) {
        let rest = &self.text[self.at..];
        let end = rest.bytes().position(|byte| matches!(byte, b'"' | b'\n'));
        let length = match end {
            Some(end) if rest.as_bytes()[end] == b'"' => end + 1,
            _ => {
                let length = rest.find('"').map_or(rest.len(), |end| end + 1);
                self.line += newlines(&rest[..length]);
                length
            }
        };
        self.at += length;
    }
}

/// Whether a bar after this text is the first sign of its line.
fn is_frame(before: &str) -> bool {
    let before = before.trim_end_matches([' ', '\t']);
    before.is_empty() || before.ends_with('\n')
}
