//! The folder `scorm/` of the site: what Share needs to make a SCORM package.

use std::collections::BTreeSet;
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

/// The chunks that only the whole page loads. With them, a package would be over Moodle's limit.
const PAGE_ONLY: [&str; 3] = ["authoring", "judge", "surveys"];

/// Writes the folder into a site that has all its pages. The lessons' package gets `figure_styles` in place of the app's sheet.
///
/// # Errors
/// If the site can't be read, or the scripts can't be put together.
pub fn write(project: &Project, dist: &Path, figure_styles: &str) -> Result<(), String> {
    // A page can't list a folder. A package has no room for posters.
    let mut files = site::files_of(dist)?;
    files.retain(|name| {
        let others = ["scorm/", "pictures/posters/", one_file::NAME];
        !others.iter().any(|start| name.starts_with(start))
    });
    let loader = files.iter().find(|name| name.ends_with("/parts.js"));
    let loader = loader.map(|name| {
        fs::read_to_string(dist.join(name)).map_err(|error| format!("{name}: {error}"))
    });
    let spare = page_only_files(&loader.transpose()?.unwrap_or_default());
    let mut command = project.command("esbuild");
    command
        .args(["--bundle", "--minify", "--log-level=error"])
        .arg(format!(
            "--define:globalThis.PAGE_ONLY_WASM={}",
            json!(spare)
        ))
        .arg(format!("--outdir={}", dist.join("scorm").display()))
        .args(["save.js", "launch.js", "launch.css"].map(|name| format!("web/js/scorm/{name}")));
    parts::run(command)?;
    let write = |name: &str, text: &str| {
        fs::write(dist.join(name), text).map_err(|error| format!("{name}: {error}"))
    };
    write("scorm/figures.css", figure_styles)?;
    write("scorm/site-files.json", &json!(files).to_string())
}

/// The files of [`PAGE_ONLY`], with those that they share with no other chunk. The splitter's loader lists each chunk's files.
fn page_only_files(loader: &str) -> Vec<String> {
    let (mut spare, mut needed) = (BTreeSet::new(), BTreeSet::new());
    for export in loader.split("export const __wasm_split_load_").skip(1) {
        let words = export.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
        let files = words
            .map(|word| word.trim_start_matches('_'))
            .filter(|word| word.starts_with("chunk_") || word.starts_with("split_"));
        if PAGE_ONLY.iter().any(|name| export.starts_with(name)) {
            spare.extend(files);
        } else {
            needed.extend(files);
        }
    }
    spare
        .difference(&needed)
        .map(|name| format!("{name}.wasm"))
        .collect()
}
