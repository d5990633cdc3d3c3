//! The speed of the core: natively, with the `bench` example of its crate, and in the shipped wasm, with
//! `web/bench/core.mjs`. Both use the same documents and print one line of JSON.

use std::process::Command;

use serde_json::Value;

use super::Row;
use crate::project::Project;
use crate::shell::Finished;
use crate::{shell, tools};

/// Messages a second, and the time to go to a moment, for native code and for wasm.
///
/// # Errors
/// If one of the two fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let native = example(project, "bench");
    let mut wasm = project.command("node");
    wasm.arg("web/bench/core.mjs");
    if let Some(browser) = tools::browser(project) {
        wasm.env("CHROMIUM", browser);
    }
    let native = figures(&shell::run(native, |_| {}))?;
    let wasm = figures(&shell::run(wasm, |_| {}))?;

    let mut rows = Vec::new();
    for (place, figures) in [("native", &native), ("wasm", &wasm)] {
        for (run, what) in [
            ("busy-leader", "one leader"),
            ("busy-leaderless", "leaderless"),
        ] {
            let per_s = number(&figures[run]["messages_per_s"])?;
            let what = format!("{place}, {what}: delivered messages");
            rows.push(Row::new(&what, format!("{per_s:.0}"), "a second"));
        }
        let long = &figures["long-run"];
        let records = number(&long["records"])?;
        let seeks = [("p50", &long["p50_ms"]), ("p99", &long["p99_ms"])];
        for (rank, ms) in seeks {
            let what = format!("{place}: seek {rank} in {records:.0} records");
            rows.push(Row::new(&what, format!("{:.2}", number(ms)?), "ms"));
        }
        let mebibytes = number(&long["checkpoint_bytes"])? / f64::from(1 << 20);
        let what = format!("{place}: its checkpoints, estimated");
        rows.push(Row::new(&what, format!("{mebibytes:.1}"), "MiB"));
    }
    for (run, what) in [
        ("busy-leader", "one leader"),
        ("busy-leaderless", "leaderless"),
    ] {
        let ratio = number(&native[run]["watched_over_alone"])?;
        let what = format!("native, {what}: with all monitors");
        rows.push(Row::new(&what, format!("{ratio:.2}"), "times as long"));
    }
    Ok(rows)
}

/// The command that runs one of the core's measuring examples.
pub fn example(project: &Project, name: &str) -> Command {
    let mut command = project.command("cargo");
    command.args("run --quiet --release --package replication --features bench".split(' '));
    command.args(["--example", name]);
    command
}

/// The figures that a benchmark program prints in its last line.
pub(super) fn figures(finished: &Finished) -> Result<Value, String> {
    let line = finished.output.lines().last().filter(|_| finished.ok);
    line.and_then(|line| serde_json::from_str(line).ok())
        .ok_or_else(|| finished.output.clone())
}

pub(super) fn number(value: &Value) -> Result<f64, String> {
    value.as_f64().ok_or_else(|| format!("no number: {value}"))
}
