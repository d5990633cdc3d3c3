//! `cargo xtask swarm`: runs many seeds, each of which gives its own scenario, and compares the runs with theory.

use std::process::{Command, ExitCode};
use std::time::{SystemTime, UNIX_EPOCH};

use crate::project::Project;

/// The seeds that the test command always runs.
pub const TESTED: &str = "0..2000";
/// How many new seeds the test command also runs.
const FRESH: u64 = 1000;

/// Seeds that probably nobody has tried. They are different each second.
pub fn fresh() -> String {
    let since = SystemTime::now().duration_since(UNIX_EPOCH);
    let first = since.map_or(0, |since| since.as_secs()) * FRESH;
    format!("{first}..{}", first + FRESH)
}

/// Runs the swarm over these seeds, or prints the scenario of one.
///
/// # Errors
/// If it can't be started.
pub fn swarm(project: &Project, seeds: &str, document: Option<&str>) -> Result<ExitCode, String> {
    let mut command = command(project);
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

/// The command for the swarm, without its arguments.
pub fn command(project: &Project) -> Command {
    project.checking_cargo("run --quiet --profile native --bin swarm --")
}
