//! `cargo xtask pictures` and `animation`: pictures of the built page.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use super::dist;
use crate::project::Project;
use crate::{install, tools};

/// Builds the site and takes pictures with `web/e2e/pictures.mjs`. They show each scenario, or only those that are
/// named, on a desktop and on a phone, by day and by night.
///
/// # Errors
/// If something is missing, the site can't be built or a picture can't be taken.
pub fn pictures(
    project: &Project,
    out: Option<&str>,
    scenarios: &[String],
) -> Result<ExitCode, String> {
    let out = out.map_or_else(|| project.root().join("pictures"), PathBuf::from);
    let out = std::path::absolute(&out).map_err(|error| error.to_string())?;
    take(project, "web/e2e/pictures.mjs", &out, scenarios)
}

/// Builds the site, records the moving picture of the README, and takes the pictures of the manual.
///
/// # Errors
/// As [`pictures`].
pub fn animation(project: &Project) -> Result<ExitCode, String> {
    let out = project.root().join("docs/playground.gif");
    take(project, "web/e2e/animation.mjs", &out, &[])?;
    let out = project.root().join("docs/pictures");
    take(project, "web/e2e/manual.mjs", &out, &[])
}

fn take(project: &Project, script: &str, out: &Path, more: &[String]) -> Result<ExitCode, String> {
    install::require(project, &[&tools::CHROMIUM])?;
    dist::build(project)?;
    println!("taking pictures (some seconds for each story)");
    let mut command = project.command("node");
    command.arg(script).arg(out).args(more);
    if let Some(browser) = tools::browser(project) {
        command.env("CHROMIUM", browser);
    }
    let status = command.status().map_err(|error| error.to_string())?;
    if !status.success() {
        return Err("the pictures could not be taken".to_owned());
    }
    println!("see {}", out.display());
    Ok(ExitCode::SUCCESS)
}
