//! Recognises the files of the checker Porcupine, and of etcd's robustness tests, which use it.
//!
//! Such files are refused, because only a test's own model in Go says what its inputs and outputs mean. The shapes are those of
//! Porcupine's `model.go` and `visualization.go`, and of etcd's `tests/robustness/report/client.go`.

use super::error::ParseError;
use super::scan::{Notation, Scanner};
use super::{csv, jepsen};

/// How many bytes at the start of a file show its format. A visualization has its script before its data.
const HEAD_BYTES_MAX: usize = 1 << 20;

/// The error that names the format of a file that could not be read; `None` if it has none of these formats.
pub fn refusal(bytes: &[u8]) -> Option<ParseError> {
    let head = String::from_utf8_lossy(&bytes[..bytes.len().min(HEAD_BYTES_MAX)]);
    let head = head.to_ascii_lowercase();
    let fields = first_fields(&head);
    // `has` and `lacks` look at the fields of the first object, and `mentions` at the whole head. `lacks` also knows the aliases
    // of a history's fields. All names are in lower case.
    let has = |names: [&str; 3]| names.iter().all(|name| fields.contains(name));
    let lacks = |column| fields.iter().all(|name| csv::column(name) != Some(column));
    let mentions = |name: &str| head.contains(&format!("\"{name}\":"));
    let has_operations = has(["input", "call", "return"]) && lacks("op");
    // A file that also has the fields of a history, or Jepsen's `f`, is not taken for one of Porcupine.
    let (format, advice) = if has_operations
        && (mentions("leasegrant") || mentions("operationsonsuccess"))
    {
        (
            "a report of etcd’s robustness tests",
            "Convert the operations.json of all clients into one file. Ranges of keys, leases and revisions can’t be judged here",
        )
    } else if has_operations {
        (
            "a list of Porcupine’s operations",
            "Write ClientId as session and Call as invoke. Take op, key and value from Input and Output",
        )
    } else if has(["kind", "value", "id"])
        && lacks("invoke")
        && lacks("return")
        && lacks("key")
        && !fields.contains(&"f")
    {
        (
            "a list of Porcupine’s events",
            "Join the two events of each Id. Their places in the list are invoke and return",
        )
    } else if lacks("op")
        && ["history", "clientid", "description"]
            .into_iter()
            .all(mentions)
    {
        (
            "a visualization of Porcupine",
            "Let your test write its operations in that form",
        )
    } else {
        return None;
    };
    Some(ParseError {
        line: None,
        field: "the file".to_owned(),
        value: format.to_owned(),
        allowed: format!(
            "one JSON object a line, with session, op, key, value, invoke and return. {advice}"
        ),
    })
}

/// The names of the fields of the object with which a text begins.
fn first_fields(text: &str) -> Vec<&str> {
    let object = jepsen::first_object(text).unwrap_or_default();
    let mut names = Vec::new();
    // What was found before an error is enough.
    let _ =
        Scanner::new(object, Notation::Json).fields(|name, _| names.push(name.trim_matches('"')));
    names
}
