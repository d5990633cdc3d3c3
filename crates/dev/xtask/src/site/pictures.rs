//! `cargo xtask pictures` and `animation`: pictures of the built page, and those of the docs.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{fs, io};

use super::dist;
use crate::project::Project;
use crate::{install, tools};

/// Builds the site and takes pictures with `web/tools/pictures.mjs`. They show each scenario, or only those that are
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
    take(project, "web/tools/pictures.mjs", &out, scenarios)
}

/// Makes the pictures of the README and the manual. The command draws the stage and the diagram, and a browser takes those
/// of the page.
///
/// # Errors
/// As [`pictures`].
pub fn animation(project: &Project) -> Result<ExitCode, String> {
    install::require(project, &[&tools::FFMPEG])?;
    let failed = |error: io::Error| error.to_string();
    let manual = fs::read_to_string(project.root().join("docs/scenarios.md")).map_err(failed)?;
    let example = manual
        .split("```")
        .find_map(|block| block.strip_prefix("json"));
    let file = project.target().join("example.json");
    fs::write(&file, example.ok_or("docs/scenarios.md has no example")?).map_err(failed)?;
    for (story, options) in [
        (
            OsStr::new("leader-crash-async"),
            "-o docs/pictures/diagram.png --diagram",
        ),
        (
            file.as_os_str(),
            "-o docs/pictures/scenario.png --size 800x340 --scale 2 --no-words",
        ),
    ] {
        let mut command = project.command("cargo");
        // With `--package`, Cargo would build the core again, with other features.
        command.args(["run", "--quiet", "--bin", "replicascope", "--", "picture"]);
        let status = command.arg(story).args(options.split(' ')).status();
        if !status.map_err(failed)?.success() {
            return Err("the pictures could not be drawn".to_owned());
        }
    }
    let out = project.root().join("docs/pictures");
    take(project, "web/tools/manual.mjs", &out, &[])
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
