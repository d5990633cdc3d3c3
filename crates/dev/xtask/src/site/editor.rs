//! `editor.js`: the editor of "Write your own", from `web/js/editor` and its npm packages.

use std::fs;
use std::path::Path;

use super::parts::run;
use crate::project::Project;

/// Writes it into a site. Without the packages, as in a plain `trunk serve`, it is empty, and the page has a plain text box.
///
/// # Errors
/// If it can't be put together or written.
pub fn write(project: &Project, dist: &Path) -> Result<(), String> {
    let file = dist.join("editor.js");
    let has_packages = project.npm().join("node_modules/@codemirror").is_dir();
    if !has_packages || project.find_program(&["node"]).is_none() {
        return fs::write(&file, "").map_err(|error| format!("{}: {error}", file.display()));
    }
    let mut command = project.command("esbuild");
    command
        .args(["--bundle", "--minify", "--log-level=error"])
        // The `main` of jsonc-parser loads its other files in a way that no bundler can follow.
        .arg("--main-fields=module,main")
        .arg(format!("--outfile={}", file.display()))
        .arg("web/js/editor/editor.js");
    run(command)
}
