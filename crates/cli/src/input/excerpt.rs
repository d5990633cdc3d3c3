//! Formats an error in a scenario's file like a compiler: the line and column, the message, and the source line with `^^^` under it.
//!
//! The *reader* is the parser that makes a `Scenario`. JSON is parsed again here to find positions. `EXCERPT` is a marker that
//! becomes a line break when the error is printed.

use std::collections::BTreeSet;
use std::ops::Range;

use jsonc_parser::ast::Value;
use jsonc_parser::common::Ranged;
use replication::scenario::{ScenarioError, syntax_error};
use text_form::Diagnostic;
use textwrap::core::display_width;

use crate::output::{self, EXCERPT};

/// Of a longer line, only the part around the error is shown.
const WIDTH_MAX: usize = 100;

/// Formats an error in a JSON scenario, with its position in `text` if it has one.
pub fn located(error: &ScenarioError, text: &str) -> String {
    let message = error.to_string();
    if !error.pointer.is_empty() {
        return field_span(&error.pointer, text)
            .map(|span| with_excerpt(&message, span, text))
            .unwrap_or(message);
    }
    let Some(syntax) = syntax_error(text) else {
        return message;
    };
    // An error about content may be a repeated field. The reader notices that only after the field's value, which may be lines
    // later, so the field itself is looked for.
    let root = syntax.is_about_content.then(|| parse_json(text)).flatten();
    let offset = syntax.offset_in(text);
    let span = root
        .as_ref()
        .and_then(duplicate_span)
        .unwrap_or(offset..offset);
    let error = ScenarioError {
        pointer: String::new(),
        message: syntax.message,
    };
    with_excerpt(&error.to_string(), span, text)
}

/// Formats an error in a scenario in the text form.
pub fn in_text_form(error: &Diagnostic, text: &str) -> String {
    with_excerpt(&error.message, error.span.clone(), text)
}

fn with_excerpt(message: &str, span: Range<usize>, text: &str) -> String {
    let (above, before) = text[..span.start].split_at(line_start(text, span.start));
    let (line, column) = (above.matches('\n').count() + 1, before.chars().count() + 1);
    let rest = text[span.start..].lines().next().unwrap_or_default();
    let (wrong, after) = rest.split_at(span.len().min(rest.len()));
    let width = output::error_width().map_or(WIDTH_MAX, |width| width.min(WIDTH_MAX));
    let [source, marks] = excerpt(line, [before, wrong, after], width);
    let sentence = output::escape_line(message);
    format!("line {line}, column {column}: {sentence}{EXCERPT}{source}{EXCERPT}{marks}")
}

fn line_start(text: &str, offset: usize) -> usize {
    text[..offset].rfind('\n').map_or(0, |end| end + 1)
}

fn parse_json(text: &str) -> Option<Value<'_>> {
    let parsed = jsonc_parser::parse_to_ast(text, &Default::default(), &Default::default());
    parsed.ok()?.value
}

/// The span of the first duplicate field. Like the reader, it looks at a field's value before its name.
fn duplicate_span(value: &Value) -> Option<Range<usize>> {
    let mut names = BTreeSet::new();
    match value {
        Value::Array(list) => list.elements.iter().find_map(duplicate_span),
        Value::Object(object) => object.properties.iter().find_map(|field| {
            let is_repeated = !names.insert(field.name.as_str());
            duplicate_span(&field.value).or(is_repeated.then_some(field.start()..field.end()))
        }),
        _ => None,
    }
}

/// The span of the field at a JSON pointer. If that is missing, the span of the object or list that should have it.
fn field_span(pointer: &str, text: &str) -> Option<Range<usize>> {
    let root = parse_json(text)?;
    let (mut value, mut span) = (&root, root.range());
    for segment in pointer.split('/').skip(1) {
        let segment = segment.replace("~1", "/").replace("~0", "~");
        let inner = match value {
            Value::Object(object) => (object.properties.iter())
                .find(|field| field.name.as_str() == segment)
                .map(|field| (&field.value, field.range())),
            Value::Array(list) => (segment.parse().ok())
                .and_then(|index: usize| list.elements.get(index))
                .map(|entry| (entry, entry.range())),
            _ => None,
        };
        let Some(inner) = inner else { break };
        (value, span) = inner;
    }
    Some(span.start..span.end)
}

/// The source line and the line of `^`, each at most `width` wide. `parts` are the texts before, in and after the error.
fn excerpt(number: usize, parts: [&str; 3], width: usize) -> [String; 2] {
    let [before, wrong, after] = parts.map(|part| output::escape_line(&part.replace('\t', " ")));
    let number = format!("{number:>4}");
    let available = width.saturating_sub(number.len() + " | ".len());
    let rest = format!("{wrong}{after}");
    // Up to half of the width is reserved for the wrong part and what follows it.
    let half = (available / 2).max(1);
    let reserved = display_width(&rest).clamp(1, half).min(available);
    let width_before = available - reserved;
    let backwards = truncate(before.chars().rev(), width_before);
    let before: String = backwards.chars().rev().collect();
    let indent = display_width(&before);
    let rest = truncate(rest.chars(), available.saturating_sub(indent));
    let marks = "^".repeat(display_width(&wrong).min(display_width(&rest)).max(1));
    let gutter = number.len();
    [
        format!("{number} | {before}{rest}"),
        format!("{:gutter$} | {:indent$}{marks}", "", ""),
    ]
}

/// As many of these characters as fit. An ellipsis stands for the others.
fn truncate(characters: impl Iterator<Item = char>, width: usize) -> String {
    let mut text = String::new();
    let mut remaining = width;
    for character in characters {
        match remaining.checked_sub(display_width(character.encode_utf8(&mut [0; 4]))) {
            Some(rest) => remaining = rest,
            None => {
                // Make room for the ellipsis.
                while display_width(&text) >= width && text.pop().is_some() {}
                return text + "…";
            }
        }
        text.push(character);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pointer_leads_to_its_field_or_to_the_nearest_one_around_it() {
        let text = "{ // \"b\": 0\n a: [1, { 'é/~': 2, b: 3, },], \"b\": 4 }";
        let at = |pointer| &text[field_span(pointer, text).unwrap()];
        assert_eq!(at("/b"), "\"b\": 4");
        assert_eq!(at("/a/0"), "1");
        assert_eq!(at("/a/1/é~1~0"), "'é/~': 2");
        assert_eq!(at("/a/1/missing/b"), "{ 'é/~': 2, b: 3, }");
        assert_eq!(at("/missing"), text);
    }

    #[test]
    fn the_marks_stand_under_the_wrong_part_at_any_width() {
        let long = "東京\t\u{1b}".repeat(40);
        for width in 20..=100 {
            for (before, after) in [("", ""), (&*long, ""), ("", &*long), (&long, &long)] {
                let [source, marks] = excerpt(7, [before, "WRONG", after], width);
                assert!(display_width(&source) <= width, "{width}: {source}");
                let column = source.find("WRONG").map(|at| display_width(&source[..at]));
                assert_eq!(column, marks.find("^^^^^"), "{source}\n{marks}");
                assert!(column.is_some() && !source.contains('\u{1b}'), "{source}");
            }
        }
    }
}
