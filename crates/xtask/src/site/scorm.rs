//! The folder `scorm/` of the site: what Share needs to make a SCORM package.

use std::fs;
use std::path::Path;

use serde_json::json;

use super::{one_file, parts};
use crate::project::Project;
use crate::site;

/// The script that makes a package.
pub const SCRIPT: &str = "scorm/save.js";

/// The files that a package of a figure needs besides the simulation.
pub const OF_A_FIGURE: [&str; 4] = [
    "replica-scope.js",
    "scorm/launch.js",
    "scorm/launch.css",
    "THIRD-PARTY-NOTICES.txt",
];

/// Writes the folder into a site that has all its pages.
///
/// # Errors
/// If the site can't be read, or the scripts can't be put together.
pub fn write(project: &Project, dist: &Path) -> Result<(), String> {
    // A page can't list a folder. No page of the site shows a poster.
    let mut files = site::files_of(dist)?;
    files.retain(|name| {
        let others = ["scorm/", "pictures/posters/", one_file::NAME];
        !others.iter().any(|start| name.starts_with(start))
    });
    let mut command = project.command("esbuild");
    command
        .args(["--bundle", "--minify", "--log-level=error"])
        .arg(format!("--outdir={}", dist.join("scorm").display()))
        .args(["save.js", "launch.js", "launch.css"].map(|name| format!("web/js/scorm/{name}")));
    parts::run(command)?;
    let list = dist.join("scorm/site-files.json");
    fs::write(&list, json!(files).to_string())
        .map_err(|error| format!("{}: {error}", list.display()))
}
