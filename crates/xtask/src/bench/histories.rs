//! How long it takes to read and judge histories, and how much memory that needs, with the `bench` example of their
//! crate.

use serde_json::Value;

use super::{Row, core};
use crate::project::Project;
use crate::shell;

/// How many operations a history has.
const OPERATIONS: [u32; 4] = [1_000, 10_000, 100_000, 1_000_000];

/// Rows for registers, also with a crowd of sessions, and for locks, with one or a hundred keys. The histories are correct, have one fault, or have a
/// fault in every thousand operations.
///
/// # Errors
/// If the example can't be built, or fails.
pub fn rows(project: &Project) -> Result<Vec<Row>, String> {
    let mut rows = Vec::new();
    for (kind, keys) in [
        ("register", 1),
        ("register", 100),
        ("crowd", 1),
        ("lock", 1),
        ("lock", 100),
    ] {
        for operations in OPERATIONS {
            for (faults, sort) in [
                (0, "correct"),
                (1, "one fault"),
                (operations / 1_000 + 1, "many faults"),
            ] {
                let mut command = project.command("cargo");
                command.args(["run", "--quiet", "--release", "--package", "history"]);
                command.args(["--example", "bench", "--", kind]);
                command.args([operations, keys, faults].map(|number| number.to_string()));
                let finished = shell::run(command, |_| {});
                let line = finished.output.lines().last().filter(|_| finished.ok);
                let figures = line.and_then(|line| serde_json::from_str::<Value>(line).ok());
                let figures = figures.ok_or(finished.output)?;
                let what = format!("{operations} on {keys} {kind}s, {sort}");
                let value = format!("{} ms, {}", figures["ms"], figures["peak_mib"]);
                rows.push(Row::new(&what, value, "MiB"));
            }
        }
    }
    rows.extend(against_others(project)?);
    Ok(rows)
}

/// Rows for hard histories like those of Jepsen, with the `others` example.
fn against_others(project: &Project) -> Result<Vec<Row>, String> {
    let mut command = project.command("cargo");
    command.args(["run", "--quiet", "--release", "--package", "history"]);
    command.args(["--example", "others", "--", "100", "20"]);
    let figures = core::figures(&shell::run(command, |_| {}))?;
    let alone = core::number(&figures["alone_ms"])?;
    let what = "20 hard histories of 100 operations";
    let all = core::number(&figures["all_ms"])?;
    let mut rows = vec![
        Row::new(
            &format!("{what}, linearizable"),
            format!("{alone:.1}"),
            "ms",
        ),
        Row::new(&format!("{what}, all verdicts"), format!("{all:.1}"), "ms"),
    ];
    for (name, field) in [("todc-utils", "todc"), ("Stateright", "stateright")] {
        let (ms, stopped) = (
            core::number(&figures[field]["ms"])?,
            &figures[field]["stopped"],
        );
        let what = format!("the same, {name}, stopped in {stopped}");
        rows.push(Row::new(
            &what,
            format!("{:.0}", ms / alone),
            "times as long",
        ));
    }
    Ok(rows)
}
