//! JSON pointers (RFC 6901): escaping them, and setting or removing the value that one points to.

use std::borrow::Cow;

use serde_json::{Map, Value as Json};

use super::error::{ReadResult, ScenarioError};
use super::limits;

/// Escapes a field's name for use in a pointer.
pub(crate) fn escaped(name: &str) -> Cow<'_, str> {
    if name.contains(['~', '/']) {
        name.replace('~', "~0").replace('/', "~1").into()
    } else {
        name.into()
    }
}

/// Returns the rest of `pointer` after `ancestor`, if it points to the same value or to one inside it.
pub(crate) fn relative_to<'a>(pointer: &'a str, ancestor: &str) -> Option<&'a str> {
    let rest = pointer.strip_prefix(ancestor)?;
    (rest.is_empty() || rest.starts_with('/')).then_some(rest)
}

/// Splits a pointer into its unescaped segments.
fn segments(pointer: &str) -> ReadResult<Vec<String>> {
    let refuse = |why: &str| {
        let start: String = pointer.chars().take(60).collect();
        let message = format!("{start:?} is not allowed: {why}");
        // The pointer itself is wrong, so the error names no field.
        Err(ScenarioError::new("", message))
    };
    if pointer.chars().count() > limits::POINTER_CHARS {
        return refuse("a JSON pointer of at most 200 characters");
    }
    let Some(path) = pointer.strip_prefix('/') else {
        return refuse("a JSON pointer, which starts with a slash, as /reads/policy");
    };
    let segments: Vec<String> = path
        .split('/')
        .map(|segment| segment.replace("~1", "/").replace("~0", "~"))
        .collect();
    if segments.len() > limits::DEPTH {
        return refuse("a JSON pointer as deep as a scenario can be");
    }
    Ok(segments)
}

/// Replaces the value at the pointer, or adds it. Objects on the way that are missing are added too.
///
/// # Errors
/// If the pointer leads nowhere.
pub fn put(document: &mut Json, pointer: &str, value: Json) -> ReadResult<()> {
    let mut current = document;
    for name in segments(pointer)? {
        // A missing field on the way becomes an object.
        if current.is_null() {
            *current = Json::Object(Map::new());
        }
        current = match current {
            Json::Object(fields) => fields.entry(name).or_insert(Json::Null),
            Json::Array(items) => {
                let count = items.len();
                let index = canonical_index(&name).filter(|index| *index < count);
                let Some(index) = index else {
                    let message =
                        format!("{name:?} leads nowhere: the list there has {count} entries");
                    return Err(ScenarioError::new(pointer, message));
                };
                &mut items[index]
            }
            _ => {
                let message = format!("leads nowhere: {name:?} would be inside a plain value");
                return Err(ScenarioError::new(pointer, message));
            }
        };
    }
    *current = value;
    Ok(())
}

/// Removes a field of an object, if it is there.
pub(crate) fn remove(document: &mut Json, pointer: &str) {
    let (parent, _) = pointer.rsplit_once('/').unwrap_or_default();
    let segment = segments(pointer)
        .ok()
        .and_then(|mut segments| segments.pop());
    let fields = document.pointer_mut(parent).and_then(Json::as_object_mut);
    if let (Some(segment), Some(fields)) = (segment, fields) {
        fields.remove(&segment);
    }
}

/// Parses an array index as the RFC defines it: digits without a leading zero.
fn canonical_index(segment: &str) -> Option<usize> {
    let canonical = segment.bytes().all(|byte| byte.is_ascii_digit())
        && (segment == "0" || !segment.starts_with('0'));
    canonical.then(|| segment.parse().ok()).flatten()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn putting_replaces_adds_and_makes_the_objects_around() {
        let mut document = json!({"a": [1, {"b": 2}]});
        put(&mut document, "/a/1/b", json!(3)).unwrap();
        put(&mut document, "/c/d", json!(4)).unwrap();
        put(&mut document, "/e~1f~0", json!(5)).unwrap();
        assert_eq!(
            document,
            json!({"a": [1, {"b": 3}], "c": {"d": 4}, "e/f~": 5})
        );
    }

    #[test]
    fn a_pointer_that_leads_nowhere_is_refused() {
        for (pointer, error) in [
            (
                "/a/2",
                "/a/2: \"2\" leads nowhere: the list there has 2 entries",
            ),
            (
                "/a/00",
                "/a/00: \"00\" leads nowhere: the list there has 2 entries",
            ),
            (
                "/a/-",
                "/a/-: \"-\" leads nowhere: the list there has 2 entries",
            ),
            (
                "/t/x",
                "/t/x: leads nowhere: \"x\" would be inside a plain value",
            ),
            (
                "a",
                "\"a\" is not allowed: a JSON pointer, which starts with a slash, as /reads/policy",
            ),
            (
                "",
                "\"\" is not allowed: a JSON pointer, which starts with a slash, as /reads/policy",
            ),
        ] {
            let mut document = json!({"a": [1, {"b": 2}], "t": "text"});
            let refused = put(&mut document, pointer, json!(3)).unwrap_err();
            assert_eq!(refused.to_string(), error);
        }
    }
}
