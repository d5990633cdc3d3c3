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
    let rows = [
        ("slider to picture, 5 copies, p50", "slider", "p50_ms", "ms"),
        ("slider to picture, 5 copies, p95", "slider", "p95_ms", "ms"),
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
    rows_of(&report(project, "web/bench/sliders.mjs")?, &rows)
}

/// The rows of `web/bench/slow-drags.mjs`.
///
/// # Errors
/// If the script fails.
pub fn slow_drags(project: &Project) -> Result<Vec<Row>, String> {
    let mut rows = Vec::new();
    for (what, case) in [
        ("4 times slower: one payment, p50", "payment"),
        ("4 times slower: live Async, p50", "usual"),
        ("4 times slower: live Leaderless, 5 copies, p50", "quorums"),
    ] {
        rows.extend([
            (what, case, "p50_ms", "ms"),
            ("  p95", case, "p95_ms", "ms"),
        ]);
        if std::env::var_os("BEFORE_SITE").is_some() {
            rows.extend([
                ("  BEFORE_SITE, p50", case, "before_ms", "ms"),
                ("  against that", case, "ratio", "times as long"),
            ]);
        }
    }
    rows_of(&report(project, "web/bench/slow-drags.mjs")?, &rows)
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
