//! The product's version. Its source is the workspace's `Cargo.toml`, and files that can't read that get a copy.

use std::fs;

use crate::project::Project;

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// A file that repeats the version, and what stands before each copy in it.
const COPIES: [(&str, &str); 4] = [
    ("web/package/README.md", "replicascope-"),
    ("package.json", "\"version\": \""),
    ("docs/hosting.md", "replicascope-"),
    ("docs/reference/platforms.md", "replicascope-"),
];

/// Writes the version into the files that repeat it.
///
/// # Errors
/// If one can't be read or written.
pub fn copy(project: &Project) -> Result<(), String> {
    for (name, before) in COPIES {
        let file = project.root().join(name);
        fs::read_to_string(&file)
            .and_then(|text| fs::write(&file, with_version(&text, before)))
            .map_err(|error| format!("{name}: {error}"))?;
    }
    Ok(())
}

fn with_version(text: &str, before: &str) -> String {
    let mut pieces = text.split(before);
    let mut changed = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let end = piece.find(|it: char| !it.is_ascii_digit() && it != '.');
        let old = piece[..end.unwrap_or(piece.len())].trim_end_matches('.');
        let new = if old.is_empty() { "" } else { VERSION };
        changed.extend([before, new, &piece[old.len()..]]);
    }
    changed
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(name: &str) -> String {
        fs::read_to_string(Project::find().root().join(name)).unwrap()
    }

    #[test]
    fn only_a_version_is_replaced() {
        let changed = with_version("a-0.1.10.tgz and a-kit.zip", "a-");
        assert_eq!(changed, format!("a-{VERSION}.tgz and a-kit.zip"));
    }

    #[test]
    fn each_copy_is_the_workspaces_version() {
        for (name, before) in COPIES {
            let text = read(name);
            let is_current = text.contains(VERSION) && with_version(&text, before) == text;
            assert!(is_current, "{name} needs {VERSION}: run `cargo xtask fix`");
        }
    }

    #[test]
    fn the_changelog_has_a_section_for_it() {
        let heading = format!("## {VERSION}");
        assert!(read("CHANGELOG.md").lines().any(|line| line == heading));
    }
}
