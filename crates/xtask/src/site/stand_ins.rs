//! Puts `crates/parts` in the place of wasm-bindgen and wasm-opt, so that Trunk runs it.

use std::path::PathBuf;
use std::process::Command;
use std::{env, fs};

use super::parts::run;
use crate::project::Project;
use crate::tools::WASM_OPT;

/// A command of Cargo for that crate, such as `build`. The crate has a folder of its own, so that the page's build does
/// not wait for Cargo's lock while the tests are built.
pub fn cargo(project: &Project, verb: &str) -> Command {
    let mut command = project.command("cargo");
    command.args([verb, "--package", "parts", "--target-dir"]);
    command.arg(folder(project));
    command
}

/// Builds the crate, and copies its program to the names of the tools.
///
/// # Errors
/// If it can't be built or copied.
pub fn build(project: &Project) -> Result<(), String> {
    run(cargo(project, "build"))?;
    let program = |name| folder(project).join(format!("{name}{}", env::consts::EXE_SUFFIX));
    for stand_in in ["wasm-bindgen", "wasm-opt"].map(program) {
        // A server may be running the old copy. Then that can be removed, but not written to.
        let _ = fs::remove_file(&stand_in);
        fs::copy(program("debug/parts"), &stand_in)
            .map_err(|error| format!("{}: {error}", stand_in.display()))?;
    }
    Ok(())
}

/// The variables with which a command finds the copies, and they find the real wasm-opt.
pub fn variables(project: &Project) -> [(&'static str, PathBuf); 3] {
    let from_npm = project.npm().join("node_modules/binaryen/bin/wasm-opt");
    [
        ("PATH", project.path_after(&folder(project)).into()),
        ("WASM_OPT", WASM_OPT.program(project).unwrap_or(from_npm)),
        ("WASM_OPT_RESULTS", folder(project).join("shrunk")),
    ]
}

fn folder(project: &Project) -> PathBuf {
    project.target().join("parts")
}
