//! `offline.js`: the site's version and files for `web/js/page/offline.js`, which keeps them for visits without a network.

use std::fs;
use std::hash::{DefaultHasher, Hasher};
use std::path::Path;

use serde_json::json;

use super::one_file;
use crate::project::Project;
use crate::{shell, site};

/// Its name in the site.
pub const NAME: &str = "offline.js";

/// Writes it into a finished site. Its first line has a hash of all files that are kept, because browsers take a
/// new service worker only if its text has changed.
///
/// # Errors
/// If the site can't be read, or the script can't be written.
pub fn write(project: &Project, dist: &Path) -> Result<(), String> {
    let files = site::files_of(dist)?;
    // The pictures of the manual and the catalogues are kept only when a visitor has used them. The translated
    // lessons are all kept, because an English one leads to them at once.
    let kept: Vec<&String> = files
        .iter()
        .filter(|name| *name != one_file::NAME && !name.starts_with("pictures/"))
        .filter(|name| !name.starts_with("languages/"))
        .collect();
    let mut hasher = DefaultHasher::new();
    for name in &kept {
        let content = fs::read(dist.join(name)).map_err(|error| format!("{name}: {error}"))?;
        hasher.write(name.as_bytes());
        hasher.write(&content);
    }
    let version = format!("{:016x}", hasher.finish());
    let mut command = project.command("esbuild");
    command
        .args(["--bundle", "--minify", "--log-level=error"])
        .arg(format!("--banner:js=// Version {version}"))
        .arg(format!("--define:globalThis.SITE_FILES={}", json!(kept)))
        .arg(format!("--outfile={}", dist.join(NAME).display()))
        .arg(project.root().join("web/js/page/offline.js"));
    let finished = shell::run(command, |_| {});
    if finished.ok {
        Ok(())
    } else {
        Err(finished.output)
    }
}
