//! `cargo xtask platforms`: follows the recipes of `docs/reference/platforms.md` with the real programs.
//!
//! Of the tests, only `--all` has it, because these programs take minutes to install. `web/e2e/platforms/` does the work.

use std::process::{Command, ExitCode};

use super::dist;
use crate::project::Project;
use crate::tools::{CHROMIUM, HTML_PURIFIER, SANITIZE};
use crate::{install, tools};

/// Packs the downloads, and tries all recipes or those that have `name` in their title.
///
/// # Errors
/// If something is missing, or a recipe fails.
pub fn platforms(project: &Project, builds: bool, name: Option<&str>) -> Result<ExitCode, String> {
    install::require(project, &[&CHROMIUM])?;
    // Only two recipes need these. If one is missing, its recipe fails.
    for missing in install::ensure(project, &[&HTML_PURIFIER, &SANITIZE]) {
        println!("{}: {}", missing.tool, missing.why);
    }
    if builds {
        dist::build(project)?;
    }
    dist::pack(project)?;
    let mut command = playwright(project);
    command.args(name.iter().flat_map(|name| ["--grep", name]));
    let status = command.status().map_err(|error| error.to_string())?;
    if !status.success() {
        return Err("not all recipes work: see above".to_owned());
    }
    println!("see the pictures in target/platforms/pictures/");
    Ok(ExitCode::SUCCESS)
}

/// The command that follows the recipes. It does not go through `npm exec --offline`, because their `npm install` would
/// then be offline too.
pub fn playwright(project: &Project) -> Command {
    let mut command = project.command("node");
    command
        .arg("../node_modules/@playwright/test/cli.js")
        .args(["test", "--config", "platforms"])
        .current_dir(project.browser_tests());
    if let Some(browser) = tools::browser(project) {
        command.env("CHROMIUM", browser);
    }
    command
}
