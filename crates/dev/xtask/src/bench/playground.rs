//! What the playground costs: the time from a slider's move to the new picture, the map, the load of live traffic, and the memory
//! after an hour.

use super::Row;
use super::page::{report, rows_of};
use crate::project::Project;

/// The rows of `web/bench/sliders.mjs`.
///
/// # Errors
/// If the script fails.
pub fn sliders(project: &Project) -> Result<Vec<Row>, String> {
    let mut rows = vec![
        ("slider to picture, 5 copies, p50", "slider", "p50_ms", "ms"),
        ("slider to picture, 5 copies, p95", "slider", "p95_ms", "ms"),
        ("the same, 6 times slower, p95", "slower", "p95_ms", "ms"),
        ("the same in live traffic, p95", "live", "p95_ms", "ms"),
        (
            "live traffic: slider to first rates",
            "rates",
            "first_ms",
            "ms",
        ),
        ("the same, to all 40 runs", "rates", "all_ms", "ms"),
        ("All modes: first new cell", "table", "first_ms", "ms"),
        ("All modes: all cells", "table", "all_ms", "ms"),
        ("in Spanish, p50", "languages", "es", "times as long"),
        ("in Chinese, p50", "languages", "zh", "times as long"),
        (
            "while the map computes, p50",
            "map",
            "p50_ratio",
            "times as long",
        ),
        (
            "while the map computes, p95",
            "map",
            "p95_ratio",
            "times as long",
        ),
        ("the map, 5 copies: first fields", "map", "first_ms", "ms"),
        ("the map, 5 copies: all fields", "map", "all_ms", "ms"),
    ];
    if std::env::var_os("BEFORE_SITE").is_some() {
        rows.extend([
            (
                "6 times slower, against BEFORE_SITE, p50",
                "before",
                "p50_ratio",
                "times as long",
            ),
            ("the same, p95", "before", "p95_ratio", "times as long"),
            (
                "the same, both in live traffic, p50",
                "before",
                "live_p50_ratio",
                "times as long",
            ),
            (
                "the same, both in live traffic, p95",
                "before",
                "live_p95_ratio",
                "times as long",
            ),
        ]);
    }
    rows_of(&report(project, "web/bench/sliders.mjs")?, &rows)
}

/// The rows of `web/bench/traffic.mjs`.
///
/// # Errors
/// If the script fails.
pub fn traffic(project: &Project) -> Result<Vec<Row>, String> {
    let mut rows = vec![
        ("Async: main thread busy", "usual", "busy_percent", "%"),
        ("Leaderless, 5 copies", "quorums", "busy_percent", "%"),
    ];
    if std::env::var_os("BEFORE_SITE").is_some() {
        rows.extend([
            (
                "Async, against BEFORE_SITE",
                "usual",
                "ratio",
                "times as busy",
            ),
            ("Leaderless, the same", "quorums", "ratio", "times as busy"),
        ]);
    }
    rows_of(&report(project, "web/bench/traffic.mjs")?, &rows)
}

/// The rows of `web/bench/hour.mjs`.
///
/// # Errors
/// If the script fails.
pub fn hour(project: &Project) -> Result<Vec<Row>, String> {
    let rows = [
        ("an hour: the last round’s seed", "hour", "seed", ""),
        ("an hour: WebAssembly memory", "hour", "wasm_mib", "MiB"),
        ("the same: grown", "hour", "wasm_grown_mib", "MiB"),
        ("the script heap grown", "hour", "heap_grown_mib", "MiB"),
        ("DOM nodes grown", "hour", "nodes_grown", ""),
    ];
    rows_of(&report(project, "web/bench/hour.mjs")?, &rows)
}
