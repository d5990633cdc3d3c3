//! How soon a puzzle answers a move, and a request for a hint.

use super::Row;
use super::page::{report, rows_of};
use crate::project::Project;

/// The rows of `web/bench/puzzles.mjs`.
///
/// # Errors
/// If the script fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let rows = [
        ("move to new board, p50", "move", "p50_ms", "ms"),
        ("move to new board, p95", "move", "p95_ms", "ms"),
        ("hint as a level opens, slowest", "hint", "first_ms", "ms"),
        ("hint after a move, slowest", "hint", "later_ms", "ms"),
    ];
    rows_of(&report(project, "web/bench/puzzles.mjs")?, &rows)
}
