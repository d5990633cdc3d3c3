//! `cargo xtask fix`: corrects what a program can correct. `test` corrects nothing.

use std::process::ExitCode;

use crate::project::Project;
use crate::tools::{CLIPPY, RUSTFMT, WASM};
use crate::{install, shell, suite, version};

/// The repairs, in this order. Formatting comes last, because the others write code.
const REPAIRS: &[(&str, &str, &[&str])] = &[
    (
        "lints of the crates",
        "clippy --fix --allow-dirty --allow-staged --allow-no-vcs --workspace --exclude web --all-targets",
        &[],
    ),
    (
        "lints of the page",
        "clippy --fix --allow-dirty --allow-staged --allow-no-vcs --package web --features parts --target wasm32-unknown-unknown",
        &[],
    ),
    (
        "recorded outputs (read the difference before you keep it)",
        "test --tests --no-fail-fast -- --quiet --include-ignored",
        &suite::SKIP_RARE,
    ),
    ("formatting", "fmt --all", &[]),
];

/// Applies every repair, even if an earlier one failed.
///
/// # Errors
/// If a tool is missing and can't be installed, or the version can't be written.
pub fn fix(project: &Project) -> Result<ExitCode, String> {
    install::require(project, &[&RUSTFMT, &CLIPPY, &WASM])?;
    println!(
        "This runs all tests of the crates. After a change of the core, it takes some minutes."
    );
    version::copy(project)?;
    let mut code = ExitCode::SUCCESS;
    for (what, arguments, filters) in REPAIRS {
        println!("{what}");
        let mut command = project.command("cargo");
        // If these variables are set, tests write their recorded output instead of comparing it.
        command.args(arguments.split(' ')).args(*filters);
        command.env("UPDATE", "1").env("UPDATE_EXPECT", "1");
        let finished = shell::run(command, |_| {});
        if !finished.ok {
            println!("{}", finished.output);
            code = ExitCode::FAILURE;
        }
    }
    Ok(code)
}
