//! Finds and edits byte ranges in a scenario's JSON source, keeping its comments and layout.
//!
//! The *reader* is the parser that makes a `Scenario`. It has accepted the syntax of each text before that is parsed again here,
//! for positions, so the depth of nesting is limited.

use std::ops::Range;

use jsonc_parser::ast::Value;
use jsonc_parser::common::Ranged;
use jsonc_parser::{CollectOptions, ParseOptions, parse_to_ast};
use replication::primitives::ids::{ClientId, OpId};
use replication::primitives::time::SimTime;
use replication::scenario::syntax_error;
use replication::scenario::{Scenario, ScenarioError};
use replication::warning::Warning;

use super::{NamedMoment, Problem};

fn parse(text: &str) -> Option<Value<'_>> {
    let parsed = parse_to_ast(text, &CollectOptions::default(), &ParseOptions::default());
    parsed.ok()?.value
}

/// The entries of the list in a field of an object.
fn list<'a>(object: &'a Value<'a>, field: &str) -> &'a [Value<'a>] {
    let list = object
        .as_object()
        .and_then(|object| object.get_array(field));
    list.map_or(&[], |list| &list.elements)
}

/// Locates the reader's error in the text.
pub fn error(text: &str, error: &ScenarioError) -> Problem {
    let message = error.to_string();
    if !error.pointer.is_empty() {
        let is_error = true;
        return problem(
            text,
            parse(text).as_ref(),
            &error.pointer,
            message,
            is_error,
        );
    }
    // An error without a JSON pointer marks the word at which the syntax fails.
    let start = syntax_error(text).map_or(0, |syntax| syntax.offset_in(text));
    let word = text[start..].split(char::is_whitespace).next();
    Problem {
        span: start..start + word.map_or(0, str::len),
        message,
        is_error: true,
    }
}

/// Locates warnings in the text.
pub fn warnings(text: &str, warnings: &[Warning]) -> Vec<Problem> {
    if warnings.is_empty() {
        return Vec::new();
    }
    let root = parse(text);
    let is_error = false;
    let locate = |warning: &Warning| {
        problem(
            text,
            root.as_ref(),
            &warning.pointer,
            warning.to_string(),
            is_error,
        )
    };
    warnings.iter().map(locate).collect()
}

fn problem(
    text: &str,
    root: Option<&Value>,
    pointer: &str,
    message: String,
    is_error: bool,
) -> Problem {
    let span = root.map_or(0..0, |root| span_of(root, pointer));
    // Of a long list or object, only the first line is marked.
    let first_line = text[span.clone()].lines().next().unwrap_or_default();
    let line = text[..span.start].matches('\n').count() + 1;
    Problem {
        span: span.start..span.start + first_line.len(),
        message: if root.is_some() && !pointer.is_empty() {
            format!("line {line}: {message}")
        } else {
            message
        },
        is_error,
    }
}

/// The span of the field or entry that a JSON pointer names. If that is missing, the span of its closest ancestor.
fn span_of(root: &Value, pointer: &str) -> Range<usize> {
    let (mut value, mut span) = (root, root.range());
    for part in pointer.split('/').skip(1) {
        let name = part.replace("~1", "/").replace("~0", "~");
        let next = match value {
            Value::Object(object) => object.get(&name).map(|field| (&field.value, field.range())),
            Value::Array(list) => (name.parse().ok())
                .and_then(|index: usize| list.elements.get(index))
                .map(|entry| (entry, entry.range())),
            _ => None,
        };
        let Some(next) = next else { break };
        (value, span) = next;
    }
    span.start..span.end
}

/// The span of each client's step and of each timed entry, with the moment of the run that it refers to.
pub fn moments(text: &str, scenario: &Scenario) -> Vec<(Range<usize>, NamedMoment)> {
    let Some(root) = parse(text) else {
        return Vec::new();
    };
    let mut moments = Vec::new();
    for (client, plan) in (0..).map(ClientId).zip(list(&root, "clients")) {
        for (number, step) in (0..).zip(list(plan, "does")) {
            let end = NamedMoment::After(OpId { client, number });
            moments.push((step.start()..step.end(), end));
        }
    }
    for field in ["script", "deliveries", "narration"] {
        for (index, entry) in list(&root, field).iter().enumerate() {
            let parsed = &scenario.document[field][index];
            let from_ms = parsed["at_ms"].as_u64().map(|ms| ms * 1000);
            if let Some(us) = parsed["at_us"].as_u64().or(from_ms) {
                moments.push((entry.start()..entry.end(), NamedMoment::At(SimTime(us))));
            }
        }
    }
    moments
}

/// Returns the text with `entry` in the list `deliveries`, which fixes when messages arrive. It replaces the entry at index
/// `replaced`, or else is added. All other text stays as it is.
pub fn with_delivery(text: &str, replaced: Option<usize>, entry: &str) -> Option<String> {
    let root = parse(text)?;
    let object = root.as_object()?;
    let last = object.properties.last()?;
    let indent = indent_at(text, last.start());
    // A list with only the new entry.
    let alone = format!("[\n{indent}{indent}{entry}\n{indent}]");
    let entries = list(&root, "deliveries");
    let (span, new) = match (object.get("deliveries"), entries.first(), replaced) {
        (_, _, Some(index)) => {
            let old = entries.get(index)?;
            (old.start()..old.end(), entry.to_owned())
        }
        // Insert it before the first entry.
        (Some(field), Some(first), None) => {
            let inside = field.value.start() + 1;
            let new = if text[inside..first.start()].contains('\n') {
                format!("\n{}{entry},", indent_at(text, first.start()))
            } else {
                format!("{entry}, ")
            };
            (inside..inside, new)
        }
        // The list is empty.
        (Some(field), None, None) => (field.value.start()..field.value.end(), alone),
        // There is no list yet, so it becomes the last field.
        (None, _, None) => {
            // A comma or a comment may follow the last field.
            let after = text[last.end()..object.end() - 1].trim_end();
            let has_comma = after.trim_start().starts_with(',');
            let comma = if has_comma { "" } else { "," };
            let new = format!("{comma}{after}\n{indent}\"deliveries\": {alone}");
            (last.end()..last.end() + after.len(), new)
        }
    };
    Some(format!("{}{new}{}", &text[..span.start], &text[span.end..]))
}

/// The spaces at the beginning of the line that has this byte.
fn indent_at(text: &str, at: usize) -> &str {
    let line = text[..at].rsplit('\n').next().unwrap_or_default();
    &line[..line.len() - line.trim_start().len()]
}
