//! Prints names, keys and values as source text that parses back to the same thing.

use serde_json::Value as Json;

use super::{canonical, grammar, keywords, lines};

/// Returns the byte offset and the text to insert for a new line after `line_number`. The new line gets the
/// indentation of that line, and the line ending that the source uses.
pub(crate) fn line_after(text: &str, line_number: usize, new: &str) -> (usize, String) {
    let line_end = if text.contains("\r\n") { "\r\n" } else { "\n" };
    let Some(above) = lines(text).take(line_number).last() else {
        return (0, format!("{new}{line_end}"));
    };
    let indent = &above.text[..above.text.len() - above.text.trim_start().len()];
    (above.span.end, format!("{line_end}{indent}{new}"))
}

/// Puts a name or a string in quotation marks only if it would not parse without them.
fn quote_if_needed(name: &str, parses_unquoted: impl Fn(&str) -> bool) -> String {
    if parses_unquoted(name) {
        name.to_owned()
    } else if name.contains('"') {
        format!("«{name}»")
    } else {
        format!("\"{name}\"")
    }
}

pub(crate) fn print_name(name: &str) -> String {
    quote_if_needed(name, grammar::terms::is_name)
}

pub(crate) fn print_key(key: &str) -> String {
    quote_if_needed(key, grammar::terms::is_text)
}

pub(crate) fn print_value(value: &Json) -> String {
    match value {
        Json::Null => canonical(keywords::NOTHING).to_owned(),
        Json::String(text) => print_key(text),
        Json::Array(items) => format!("{{{}}}", print_values(items)),
        // An object is a formula: `{ "saw": "x", "times": 2, "plus": 1 }` is printed as "x * 2 + 1".
        Json::Object(formula) => {
            let times = formula.get("times").map(|number| format!(" * {number}"));
            let plus = formula.get("plus").map(|number| match number.as_i64() {
                Some(negative @ ..0) => format!(" - {}", negative.unsigned_abs()),
                _ => format!(" + {number}"),
            });
            let terms = [times, plus];
            print_value(&value["saw"]) + &String::from_iter(terms.into_iter().flatten())
        }
        _ => value.to_string(),
    }
}

pub(crate) fn print_values(values: &[Json]) -> String {
    let all: Vec<String> = values.iter().map(print_value).collect();
    all.join(", ")
}
