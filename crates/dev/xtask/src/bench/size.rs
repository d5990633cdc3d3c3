//! What the page loads.

use super::Row;
use super::page::{report, rows_of};
use crate::project::Project;
use crate::site;

/// The compressed size of the files that each budget counts, and what a browser really loads.
///
/// # Errors
/// If there is no site, or the script fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let loaded = site::loaded(&project.dist())?;
    let rows = site::BUDGET.map(|(until, what, _)| {
        let (_, gzip) = site::total(&loaded, until);
        Row::new(&format!("{what}, gzip"), gzip, "bytes")
    });
    let visit = [
        ("in a browser, until a slider answers", "visit", "kb", "kB"),
        ("the same: requests", "visit", "requests", ""),
        (
            "at 1.6 Mbit/s, until something moves",
            "visit",
            "moves_ms",
            "ms",
        ),
        (
            "the same, until a slider answers",
            "visit",
            "answers_ms",
            "ms",
        ),
    ];
    let visit = rows_of(&report(project, "web/bench/first-load.mjs")?, &visit)?;
    Ok(rows.into_iter().chain(visit).collect())
}
