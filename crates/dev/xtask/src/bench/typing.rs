//! The time from a key press in "Write your own" to the new picture.

use super::Row;
use super::page::{report, rows_of};
use crate::project::Project;

/// The rows of `web/bench/typing.mjs`.
///
/// # Errors
/// If the script fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let rows = [
        ("key to picture, text form, p50", "text", "p50_ms", "ms"),
        ("key to picture, text form, p95", "text", "p95_ms", "ms"),
        ("key to picture, JSON, p95", "json", "p95_ms", "ms"),
    ];
    rows_of(&report(project, "web/bench/typing.mjs")?, &rows)
}
