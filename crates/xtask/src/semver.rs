//! `cargo xtask semver`: compares the public Rust API with those of the releases, by `cargo-semver-checks`.
//!
//! It needs git's history and a large tool, so it is not one of the checks of `cargo xtask test`.

use std::process::ExitCode;

use crate::install;
use crate::project::Project;
use crate::tools::{Tool, ToolSource};

/// The released commits to compare with.
const RELEASES: &[&str] = &[
    "bf5733b5", "eb24540b", "1f9b7b2a", "12d1c424", "ee7c15ca", "92d97091",
];

/// The crates that other programs may use.
const CRATES: [&str; 2] = ["replication", "history"];

const SEMVER_CHECKS: Tool = Tool {
    name: "cargo-semver-checks",
    takes: "5 to 10 minutes",
    kind: ToolSource::Crate {
        program: "cargo-semver-checks",
        version: "0.52.0",
        or_newer: true,
        arguments: &["--locked"],
        c_flags: "",
        conda: false,
    },
};

/// Fails if a program that was written against a release may no longer compile.
///
/// # Errors
/// If the tool can't be installed or started.
pub fn check(project: &Project) -> Result<ExitCode, String> {
    install::require(project, &[&SEMVER_CHECKS])?;
    let mut code = ExitCode::SUCCESS;
    for release in RELEASES {
        println!("comparing with {release}");
        let mut command = project.command(SEMVER_CHECKS.name);
        // With "minor", anything may be added and nothing may break, whatever the version numbers say.
        command.args(["semver-checks", "--release-type", "minor"]);
        command.args(["--baseline-rev", release]);
        for name in CRATES {
            command.args(["--package", name]);
        }
        let status = command.status().map_err(|error| error.to_string())?;
        if !status.success() {
            code = ExitCode::FAILURE;
        }
    }
    Ok(code)
}
