//! Warnings about ignored fields that seem to say that an operation failed, or what it read.
//!
//! Only the field `ok` says whether an operation succeeded, and only `value` says what it read. A file may use other names.

use crate::json::{Fields, Json, Scalar};

/// Names of fields that people use to say that an operation has failed.
pub(super) const FAILURE_FIELDS: [&str; 15] = [
    "success",
    "status",
    "outcome",
    "error",
    "err",
    "exception",
    "failed",
    "failure",
    "state",
    "result",
    "type",
    "code",
    "status_code",
    "http_status",
    "http_code",
];
/// The failure fields that have other meanings too, and report a failure only with one of the words in [`FAILED`].
const AMBIGUOUS_FIELDS: [&str; 4] = ["state", "result", "type", "code"];
const FAILED: [&str; 8] = [
    "fail", "failed", "failure", "error", "timeout", "aborted", "info", "unknown",
];
/// The status codes of HTTP that report a failure. Only fields with "status" or "code" in their names have them.
const HTTP_FAILED: std::ops::Range<u64> = 400..600;
/// The words with which one of the [`FAILURE_FIELDS`] says that the operation has succeeded.
const SUCCEEDED: [&str; 12] = [
    "", "-", "0", "false", "no", "none", "null", "nil", "ok", "success", "done", "true",
];

/// A sentence about a field that may say that an operation has failed, if there is no `ok`.
pub(super) fn failure_warning(line: usize, fields: &Fields) -> Option<String> {
    let (name, value) = fields
        .iter()
        .find(|(name, value)| is_among(name, &FAILURE_FIELDS) && reports_failure(name, value))?;
    let has_ok = fields.iter().any(|(name, _)| name == "ok");
    (!has_ok).then(|| {
        format!("Line {line}: {name} is {value}, which does not count. If the operation has failed, say so in a field with the name ok.")
    })
}

fn is_among(name: &str, names: &[&str]) -> bool {
    names.iter().any(|other| name.eq_ignore_ascii_case(other))
}

/// Whether one of the [`FAILURE_FIELDS`] reports a failure with this value.
fn reports_failure(name: &str, value: &Json) -> bool {
    match value {
        Json::Scalar(Scalar::Text(text)) => {
            let text = text.trim().to_lowercase();
            if is_among(name, &AMBIGUOUS_FIELDS) {
                FAILED.contains(&&*text)
            } else {
                !SUCCEEDED.contains(&&*text)
            }
        }
        Json::Scalar(number @ Scalar::Number(_)) => {
            let name = name.to_lowercase();
            let code = number.to_string().parse();
            (name.contains("status") || name.contains("code"))
                && code.is_ok_and(|code| HTTP_FAILED.contains(&code))
        }
        Json::Scalar(Scalar::Bool(is_true)) => {
            // `failed`, `failure`, `error`, `err` and `exception` report a failure with true. The others, such as `success`,
            // report it with false.
            let names_a_failure = name.starts_with(['f', 'e', 'F', 'E']);
            let says_failed = if names_a_failure { *is_true } else { !*is_true };
            says_failed && !is_among(name, &AMBIGUOUS_FIELDS)
        }
        Json::Object(_) => true,
        _ => false,
    }
}

/// A sentence about a `result` beside a `value` that is null. The result may be what was read.
pub(super) fn result_warning(line: usize, fields: &Fields) -> Option<String> {
    let field = |name: &str| {
        let (_, json) = fields.iter().find(|(other, _)| other == name)?;
        Some(json)
    };
    let is_null = matches!(field("value")?, Json::Scalar(Scalar::Null));
    let result = field("result").filter(|json| matches!(json, Json::Scalar(Scalar::Number(_))))?;
    is_null
        .then(|| format!("Line {line}: value is null, and result is {result}. Only value counts."))
}
