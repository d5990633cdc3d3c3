//! How long the page can't answer while it works on the largest files.

use super::Row;
use super::page::{report, rows_of};
use crate::project::Project;

/// The rows of `web/bench/large-files.mjs`.
///
/// # Errors
/// If the script fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let rows = [
        ("longest task: open a scenario", "opened", "ms", "ms"),
        ("longest task: run it", "run", "ms", "ms"),
        ("longest task: edit it again", "edited", "ms", "ms"),
        ("longest task: save its records", "saved", "ms", "ms"),
        ("longest task: judge a history", "judged", "ms", "ms"),
    ];
    rows_of(&report(project, "web/bench/large-files.mjs")?, &rows)
}
