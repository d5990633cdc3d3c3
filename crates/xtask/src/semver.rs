//! `cargo xtask semver`: compares the public Rust API with that of the last release, by `cargo-semver-checks`.
//!
//! It needs git's history and a large tool, so it is not one of the checks of `cargo xtask test`.

use std::process::ExitCode;

use crate::install;
use crate::project::Project;
use crate::tools::{Tool, ToolSource};

/// The last released commit.
const RELEASE: &str = "bf5733b5";

/// The crates that other programs may use.
const CRATES: [&str; 2] = ["replication", "history"];

const SEMVER_CHECKS: Tool = Tool {
    name: "cargo-semver-checks",
    takes: "5 to 10 minutes",
    kind: ToolSource::Crate {
        program: "cargo-semver-checks",
        version: "0.51.0",
        arguments: &["--locked"],
        conda: false,
    },
};

/// Fails if a program that was written against the release may no longer compile.
///
/// # Errors
/// If the tool can't be installed or started.
pub fn check(project: &Project) -> Result<ExitCode, String> {
    install::require(project, &[&SEMVER_CHECKS])?;
    let mut command = project.command(SEMVER_CHECKS.name);
    // With "minor", anything may be added and nothing may break, whatever the version numbers say.
    command.args(["semver-checks", "--release-type", "minor"]);
    command.args(["--baseline-rev", RELEASE]);
    for name in CRATES {
        command.args(["--package", name]);
    }
    let status = command.status().map_err(|error| error.to_string())?;
    Ok(match status.success() {
        true => ExitCode::SUCCESS,
        false => ExitCode::FAILURE,
    })
}
