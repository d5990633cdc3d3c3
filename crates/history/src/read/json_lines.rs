//! Reads a history of JSON objects: one on each line, in an array, or spread over several lines.
//!
//! Reports refer to operations by their line numbers. If several objects share a line, they refer to *entries* instead: the
//! objects, numbered from 1. `error_at(line, field, value, allowed)` builds an error that says what a field has, and what is
//! allowed there.

use text::confusables::is_blank;

use super::builder::HistoryBuilder;
use super::error::{ENTRY_NUMBERS_WARNING, ParseError, check_limit, error_at};
use super::{LINES_MAX, chars_before, is_comment, objects};
use crate::History;
use crate::json::{self, Fields, Json, quoted};

/// Reads all objects into the builder, and returns the history.
pub(super) fn read(text: &str, mut builder: HistoryBuilder) -> Result<History, ParseError> {
    objects::check_limits(text)?;
    if objects::is_spread(text) {
        return read_spread(text, builder);
    }
    let mut is_first = true;
    for (index, text) in text.split('\n').enumerate() {
        let line = index + 1;
        let text = text.trim_matches(is_blank);
        if text.is_empty() || is_comment(text) {
            continue;
        }
        builder.add_line(is_first, line, parse_object(line, text)?)?;
        is_first = false;
    }
    builder.finish()
}

/// Reads objects that are in an array, or spread over several lines. If some share a line, operations are numbered by entry
/// instead.
fn read_spread(text: &str, mut builder: HistoryBuilder) -> Result<History, ParseError> {
    // Each object comes with the line on which it begins.
    let objects = objects::objects(text).map_err(|(line, offset)| {
        error_at(
            line,
            "the line",
            quoted(&text[offset..]),
            "one JSON object after the other",
        )
    })?;
    if let Some(error) = truncation_error(text) {
        return Err(error);
    }
    check_limit(None, "the file", objects.len(), LINES_MAX, "objects")?;
    let numbers_entries = share_a_line(&objects);
    if numbers_entries {
        builder.doubts.push(ENTRY_NUMBERS_WARNING.to_owned());
    }
    for (index, (line, text)) in objects.into_iter().enumerate() {
        let entry = index + 1;
        let number = if numbers_entries { entry } else { line };
        let read = parse_object(number, text)
            .and_then(|fields| builder.add_line(index == 0, number, fields));
        read.map_err(|error| {
            if numbers_entries {
                ParseError {
                    line: Some(line),
                    field: format!("entry {entry}, {}", error.field),
                    ..error
                }
            } else {
                error
            }
        })?;
    }
    builder.finish()
}

/// The texts that a report's numbers refer to: the objects if some share a line, and otherwise the lines.
pub(super) fn entries(text: &str) -> Vec<&str> {
    let objects = objects::is_spread(text)
        .then(|| objects::objects(text).ok())
        .flatten();
    match objects.filter(|objects| share_a_line(objects)) {
        Some(objects) => objects.into_iter().map(|(_, entry)| entry).collect(),
        None => text.lines().collect(),
    }
}

fn share_a_line(objects: &[(usize, &str)]) -> bool {
    objects.array_windows().any(|[(a, _), (b, _)]| a == b)
}

/// The error for an array that has lost its end, and perhaps some entries.
fn truncation_error(text: &str) -> Option<ParseError> {
    let is_closed = |text: &str| {
        text.trim_end_matches(|next| is_blank(next) || ";,".contains(next))
            .ends_with(']')
    };
    let is_cut_off = text.trim_start().starts_with('[') && !is_closed(text);
    is_cut_off.then(|| ParseError {
        line: None,
        field: "the file".to_owned(),
        value: "an array without its end".to_owned(),
        allowed: "a whole file, and this one may have been cut off. If it is whole, add ]"
            .to_owned(),
    })
}

/// The fields of the object on a line.
fn parse_object(line: usize, text: &str) -> Result<Fields, ParseError> {
    let allowed = "one JSON object a line";
    match json::parse(text) {
        Ok(Json::Object(fields)) => Ok(fields),
        Ok(other) => Err(error_at(line, "the line", other.to_string(), allowed)),
        Err(malformed) => {
            let rest = text.get(malformed.at..).unwrap_or("");
            let value = if rest.is_empty() {
                "its end".to_owned()
            } else {
                quoted(rest)
            };
            let field = format!(
                "the line, at character {}",
                chars_before(text, malformed.at) + 1
            );
            Err(error_at(line, &field, value, malformed.allowed))
        }
    }
}
