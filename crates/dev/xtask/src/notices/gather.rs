//! Finds the licence files of the shipped packages. For crates, `cargo-about` does that, and makes the choice that a
//! crate offers.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use serde_json::Value;

use super::licences::{self, Attribution};
use super::shipped::{self, PROGRAMS, Shipped, answer};
use super::{by_hand, read};
use crate::project::Project;
use crate::tools::{Tool, ToolSource};

/// Recognises the licence files of crates.
pub const CARGO_ABOUT: Tool = Tool {
    name: "cargo-about",
    takes: "2 to 5 minutes",
    kind: ToolSource::Crate {
        program: "cargo-about",
        version: "0.9.3",
        arguments: &["--locked", "--features", "cli"],
        or_newer: false,
        c_flags: "",
        conda: false,
    },
};

/// Its settings, apart from the accepted licences.
const SETTINGS: &str = "\
ignore-build-dependencies = true
ignore-dev-dependencies = true
private = { ignore = true }
# Deeper down, it would compare each source file with each licence, and find those of test data.
max-depth = 1
# It also judges the crates that only macros use, although we do not ship them.
base16 = { accepted = [\"CC0-1.0\"] }
";

/// One attribution for each licence file of each shipped package.
///
/// # Errors
/// If a tool fails, or a file is missing or is not the licence that it should be.
pub fn attributions(
    project: &Project,
    shipped: &BTreeSet<Shipped>,
) -> Result<Vec<Attribution>, String> {
    let mut all = of_crates(project, shipped)?;
    for (folder, package) in shipped::npm(project)? {
        let folder = project.npm().join(folder);
        let mut files = ["LICENSE", "LICENSE.md", "LICENSE.txt"]
            .iter()
            .map(|name| folder.join(name));
        let file = files.find(|file| file.is_file());
        let file = file.ok_or(format!(
            "{package}: {} has no file LICENSE",
            folder.display()
        ))?;
        all.push(Attribution::read(
            &package.to_string(),
            &package.licence,
            &read(&file)?,
        )?);
    }
    Ok(all)
}

fn of_crates(project: &Project, shipped: &BTreeSet<Shipped>) -> Result<Vec<Attribution>, String> {
    let [settings, report] = ["about.toml", "about.json"].map(|name| project.logs().join(name));
    fs::create_dir_all(project.logs())
        .and_then(|()| {
            fs::write(
                &settings,
                format!("accepted = {:?}\n{SETTINGS}", licences::names()),
            )
        })
        .map_err(|error| format!("{}: {error}", settings.display()))?;
    // After this, the tool runs without the network. So its answer depends only on the lock file.
    let mut fetch = project.command("cargo");
    fetch.args(["fetch", "--locked"]);
    answer(fetch)?;

    let shipped: BTreeSet<String> = shipped.iter().map(Shipped::to_string).collect();
    let mut all = Vec::new();
    for (manifest, targets) in PROGRAMS {
        println!("reading the licences of the crates of {manifest}, which may take minutes");
        let mut command = project.command(CARGO_ABOUT.name);
        command.args([
            "generate",
            "--frozen",
            "--fail",
            "--all-features",
            "--format",
            "json",
        ]);
        command.args(["--manifest-path", manifest]);
        command.args(targets.iter().flat_map(|target| ["--target", target]));
        command
            .arg("--config")
            .arg(&settings)
            .arg("--output-file")
            .arg(&report);
        answer(command)?;
        let report: Value = serde_json::from_str(&read(&report)?)
            .map_err(|error| format!("cargo-about: {error}"))?;
        all.extend(in_report(&report, &shipped)?);
    }
    Ok(all)
}

fn in_report(report: &Value, shipped: &BTreeSet<String>) -> Result<Vec<Attribution>, String> {
    let mut all = Vec::new();
    for licence in list(&report["licenses"]) {
        for package in list(&licence["used_by"]).map(|it| &it["crate"]) {
            let subject = format!("{} {}", text(&package["name"]), text(&package["version"]));
            // The report also has the crates of macros.
            if !shipped.contains(&subject) {
                continue;
            }
            let mut attribution =
                Attribution::read(&subject, text(&licence["id"]), text(&licence["text"]))?;
            if !by_hand::covers(&subject) {
                let manifest = Path::new(text(&package["manifest_path"]));
                let notice = manifest.with_file_name("NOTICE");
                if notice.is_file() {
                    return Err(format!(
                        "{subject}: read {}, and add what we ship of it to {}",
                        notice.display(),
                        by_hand::PLACE
                    ));
                }
                if attribution.lines.is_empty() {
                    attribution.lines.extend(overlooked(manifest)?);
                }
            }
            if attribution.lines.is_empty() {
                attribution.lines.extend(authors(package));
            }
            all.push(attribution);
        }
    }
    Ok(all)
}

// The copyright lines of all licence files beside a manifest. Some crates have theirs only in the licence that we did
// not choose. And the tool overlooks some files, such as `license-mit` in lower case, and gives a template instead.
fn overlooked(manifest: &Path) -> Result<BTreeSet<String>, String> {
    let folder = manifest.with_file_name("");
    let files = fs::read_dir(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let mut lines = BTreeSet::new();
    for file in files.flatten() {
        let name = file.file_name().to_string_lossy().to_lowercase();
        if name.starts_with("licen") && file.path().is_file() {
            lines.extend(licences::copyright_lines(&read(&file.path())?).map(str::to_owned));
        }
    }
    Ok(lines)
}

// Many crates have no copyright line. Their manifest names their authors instead, or at least their home.
fn authors(package: &Value) -> Option<String> {
    let names = list(&package["authors"]).filter_map(|author| text(author).split('<').next());
    let names: Vec<&str> = names
        .map(str::trim)
        .filter(|name| !name.is_empty())
        .collect();
    if names.is_empty() {
        Some(format!(
            "By the authors of {}",
            package["repository"].as_str()?
        ))
    } else {
        Some(format!("By {}", names.join(", ")))
    }
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    // The lines of a crate with these files, for which the tool has found no licence file.
    fn lines_with(files: &[(&str, &str)]) -> Result<Vec<String>, String> {
        let folder = format!("xtask-notices-{}-{}", std::process::id(), files[0].0);
        let folder = std::env::temp_dir().join(folder);
        fs::create_dir_all(&folder).unwrap();
        for (name, content) in files {
            fs::write(folder.join(name), content).unwrap();
        }
        let report = json!({"licenses": [{
            "id": "MIT",
            "text": "MIT License\n\nCopyright (c) <year> <copyright holders>\n\nPermission is hereby granted",
            "used_by": [
                {"crate": {
                    "name": "a",
                    "version": "1.0.0",
                    "authors": ["Ada <ada@example.org>", "Bob"],
                    "manifest_path": folder.join("Cargo.toml"),
                }},
                {"crate": {"name": "a_macro", "version": "1.0.0"}},
            ],
        }]});
        let found = in_report(&report, &["a 1.0.0".to_owned()].into());
        fs::remove_dir_all(folder).unwrap();
        Ok(found?.into_iter().flat_map(|it| it.lines).collect())
    }

    #[test]
    fn instead_of_a_placeholder_a_crate_gets_its_copyright_line_or_else_its_authors() {
        let overlooked = lines_with(&[("license-mit", "MIT License\n  Copyright (c) Ada\n")]);
        assert_eq!(overlooked.unwrap(), ["Copyright (c) Ada"]);
        assert_eq!(lines_with(&[("README.md", "")]).unwrap(), ["By Ada, Bob"]);
    }

    #[test]
    fn somebody_must_read_a_new_file_of_notices() {
        let why = lines_with(&[("NOTICE", "")]).unwrap_err();
        assert!(why.starts_with("a 1.0.0: read "), "{why}");
    }
}
