//! Finds the JSON objects of a file without parsing them: to check the limits (see [`census`](super::census)), and to split a
//! file whose objects are in an array or spread over several lines.

use text::confusables::is_blank;

use super::builder::is_of_header;
use super::census::Census;
use super::error::ParseError;
use super::scan::{Notation, Scanner, newlines};
use super::{csv, is_comment};

/// Whether a text is an array, or an object that continues after its first line.
pub fn is_spread(text: &str) -> bool {
    let text = text.trim_start();
    let first = text.lines().next().unwrap_or("").trim_end();
    text.starts_with('[') || first == "{" || (first.starts_with('{') && first.ends_with(','))
}

/// Refuses a text of objects that exceeds a limit. The count ends at the first thing that is no object.
pub fn check_limits(text: &str) -> Result<(), ParseError> {
    let mut census = Census::default();
    let mut scanner = Scanner::new(text, Notation::Json);
    // `line` is the line at the byte offset `counted`.
    let (mut line, mut counted, mut is_first) = (1, 0, true);
    // A cache of `meaning`: by position in an object, the last field name seen there, and its meaning.
    let mut names: Vec<(&str, Option<(usize, u8)>)> = Vec::new();
    loop {
        let rest = text[scanner.offset..]
            .trim_start_matches(|c| matches!(c, '[' | ']' | ',') || is_blank(c));
        scanner.offset = text.len() - rest.len();
        if is_comment(rest) {
            scanner.offset += rest.find('\n').unwrap_or(rest.len());
            continue;
        }
        line += newlines(&text[counted..scanner.offset]);
        counted = scanner.offset;
        // The session and the key, each as `(fit, value)` from the field whose name fits best. A fit of 0 means not found.
        let mut found = [(0, ""); 2];
        let (mut index, mut is_operation, mut header_result) = (0, false, Ok(()));
        let object = scanner.fields(|name, value| {
            let name = unquoted(name);
            if is_of_header(name) && value.starts_with('{') {
                // A header such as `"initial": {"x": 0}` names keys too. Names and values alternate.
                let keys = Scanner::inside(value, Notation::Json).into_iter().flatten();
                let mut keys = keys.step_by(2);
                header_result = header_result
                    .clone()
                    .and_then(|()| keys.try_for_each(|key| census.key(line, &[unquoted(key)])));
                return;
            }
            is_operation = true;
            // Most objects have the same fields as the one before.
            if index < FIELDS_MAX && names.get(index).is_none_or(|(known, _)| *known != name) {
                names.resize(names.len().max(index + 1), ("", None));
                names[index] = (name, meaning(name));
            }
            if let Some((_, Some((which, fit)))) = names.get(index)
                && let (best_fit, _) = found[*which]
                && best_fit < *fit
            {
                found[*which] = (*fit, unquoted(value));
            }
            index += 1;
        });
        header_result?;
        let Ok(Some(object)) = object else {
            return Ok(());
        };
        // An empty object is a header if it comes first, and otherwise counts as an operation.
        let is_empty = || !object.contains('"');
        if is_operation || (is_empty() && !is_first) {
            census.operation(line)?;
        }
        is_first = false;
        let [session, key] = found.map(|(fit, name)| (fit > 0).then_some(name));
        session.map_or(Ok(()), |name| census.session(line, name))?;
        key.map_or(Ok(()), |name| census.key(line, &[name]))?;
    }
}

/// In how many fields of an object the count looks for the session and the key.
const FIELDS_MAX: usize = 100;

/// Whether a field has the session (0) or the key (1), and how well its name fits: 3 for the exact name, 2 if only the case
/// differs, and 1 for an alias such as `client`.
fn meaning(name: &str) -> Option<(usize, u8)> {
    let column = match name {
        "session" | "key" => name,
        "op" | "value" | "from" | "to" | "ok" | "invoke" | "return" => return None,
        _ => csv::column(name)?,
    };
    let which = ["session", "key"].iter().position(|name| *name == column)?;
    Some((
        which,
        1 + u8::from(name.eq_ignore_ascii_case(column)) + u8::from(name == column),
    ))
}

fn unquoted(string: &str) -> &str {
    let inner = string
        .strip_prefix('"')
        .and_then(|rest| rest.strip_suffix('"'));
    inner.unwrap_or(string)
}

/// Each object with the line on which it begins. Between objects, only the commas and brackets of an array are
/// allowed.
///
/// # Errors
/// The line and the byte of the first thing that is not allowed.
pub fn objects(text: &str) -> Result<Vec<(usize, &str)>, (usize, usize)> {
    let mut objects = Vec::new();
    let (mut line, mut depth) = (1, 0_usize);
    // The line and the byte offset at which the current object begins.
    let mut begin = (1, 0);
    let (mut is_in_string, mut is_escaped) = (false, false);
    for (offset, next) in text.char_indices() {
        line += usize::from(next == '\n');
        if is_in_string {
            is_in_string = next != '"' || is_escaped;
            is_escaped = next == '\\' && !is_escaped;
            continue;
        }
        match next {
            '"' if depth > 0 => is_in_string = true,
            '{' => {
                if depth == 0 {
                    begin = (line, offset);
                }
                depth += 1;
            }
            '}' if depth > 0 => {
                depth -= 1;
                if depth == 0 {
                    let (first_line, start) = begin;
                    objects.push((first_line, &text[start..=offset]));
                }
            }
            '[' | ']' | ',' => {}
            _ if depth > 0 || is_blank(next) => {}
            _ => return Err((line, offset)),
        }
    }
    match depth {
        0 => Ok(objects),
        _ => Err(begin),
    }
}
