//! `cargo xtask corpus COMMIT`: builds a release, and records what people can make with it.
//! `crates/dev/test_support/corpus/README.md` has the format.

use std::env::consts::EXE_SUFFIX;
use std::process::{Command, ExitCode};

use crate::project::Project;
use crate::tools::{self, CHROMIUM, NODE, NPM};
use crate::{install, shell};

/// Writes `crates/dev/test_support/corpus/COMMIT.jsonl`. The builds of the release stay in `target/releases`, for the next time.
///
/// # Errors
/// If there is no such commit, or it can't be built or driven.
pub fn record(project: &Project, commit: &str) -> Result<ExitCode, String> {
    let mut git = project.command("git");
    git.args([
        "rev-parse",
        "--verify",
        "--short=8",
        "--end-of-options",
        &format!("{commit}^{{commit}}"),
    ]);
    let commit = shell::ask(&mut git)
        .ok_or_else(|| format!("'{commit}' is no commit of this repository"))?;
    install::require(project, &[&NODE, &NPM, &CHROMIUM])?;

    let tree = project.target().join("releases").join(&commit);
    let in_tree = |program: &str, arguments: &[&str]| {
        run(project
            .command(program)
            .args(arguments)
            .current_dir(&tree)
            .env_remove("CARGO_TARGET_DIR"))
    };
    if !tree.exists() {
        run(project
            .command("git")
            .args(["clone", "--quiet", "."])
            .arg(&tree))?;
    }
    in_tree("git", &["checkout", "--quiet", "--detach", &commit])?;
    let (cli, site) = (
        tree.join(format!("target/debug/replicascope{EXE_SUFFIX}")),
        tree.join("dist"),
    );
    if !cli.exists() {
        in_tree("cargo", &["build", "--locked", "--bin", "replicascope"])?;
    }
    if !site.join("index.html").exists() {
        in_tree("cargo", &["xtask", "dist"])?;
    }

    let mut node = project.command("node");
    node.arg("web/tools/corpus/record.mjs")
        .arg(&tree)
        .arg(cli)
        .arg(format!("crates/dev/test_support/corpus/{commit}.jsonl"));
    run(node.envs(tools::browser(project).map(|browser| ("CHROMIUM", browser))))?;
    Ok(ExitCode::SUCCESS)
}

fn run(command: &mut Command) -> Result<(), String> {
    match command.status() {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(format!("{}: {status}", shell::line(command))),
        Err(error) => Err(format!("{}: {error}", shell::line(command))),
    }
}
