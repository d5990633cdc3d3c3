//! `cargo xtask swarm`: runs many seeds, each of which gives its own scenario, and compares the runs with theory.

use std::process::ExitCode;

use crate::project::Project;

/// The seeds that the test command always runs.
pub const TESTED: &str = "0..2000";
/// How many new seeds the test command also runs.
const FRESH: u64 = 1000;

/// The sources that decide what a seed finds.
pub const SOURCES: [&str; 3] = [
    "crates/replication/src",
    "crates/history/src",
    "crates/dev/swarm/src",
];

/// The new seeds for a checksum of those sources.
pub fn fresh(checksum: u32) -> String {
    let first = u64::from(checksum) * FRESH;
    format!("{first}..{}", first + FRESH)
}

/// Runs the swarm over these seeds, or prints the scenario of one.
///
/// # Errors
/// If it can't be started.
pub fn swarm(project: &Project, seeds: &str, document: Option<&str>) -> Result<ExitCode, String> {
    let mut command = project.command("cargo");
    command.args("run --quiet --bin swarm --".split(' '));
    match document {
        Some(seed) => command.args(["--document", seed]),
        None => command.arg(seeds),
    };
    let status = command.status().map_err(|error| error.to_string())?;
    Ok(if status.success() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}
