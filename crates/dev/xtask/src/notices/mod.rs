//! `THIRD-PARTY-NOTICES.txt`: the licences of everything that we ship.
//!
//! `cargo xtask notices` writes it, with a tool that takes minutes. The step `notices` of the tests needs no tool: it
//! only compares the packages that we ship with those in the file, and their licences with the allowed ones.

mod by_hand;
mod gather;
mod layout;
mod licences;
mod shipped;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::ExitCode;

use crate::install;
use crate::project::Project;
use crate::tools::{NODE, NPM};
use shipped::Shipped;

/// The file, at the root. It is committed, because `cargo install --git` must find it.
pub const FILE: &str = "THIRD-PARTY-NOTICES.txt";

/// Writes the file.
///
/// # Errors
/// If a tool fails, or a package has a licence that we can't ship or whose text is not found.
pub fn write(project: &Project) -> Result<ExitCode, String> {
    let shipped = shipped::all(project)?;
    fail_on(refusals(&shipped))?;
    install::require(project, &[&gather::CARGO_ABOUT, &NODE, &NPM])?;
    let mut attributions = gather::attributions(project, &shipped)?;
    by_hand::add(project, &mut attributions)?;
    let own = read(&project.root().join("LICENSE-MIT"))?;
    let text = layout::file(&own, &attributions);
    fail_on(differences(&shipped, &text))?;
    fs::write(project.root().join(FILE), text).map_err(|error| format!("{FILE}: {error}"))?;
    println!("{FILE}: {} packages", shipped.len());
    Ok(ExitCode::SUCCESS)
}

/// Checks that we may ship each package, and that the file names exactly those that we ship.
///
/// # Errors
/// One line for each package of which that is not true.
pub fn check(project: &Project) -> Result<String, String> {
    let text = read(&project.root().join(FILE))?;
    compare(&shipped::all(project)?, &text)
}

fn compare(shipped: &BTreeSet<Shipped>, text: &str) -> Result<String, String> {
    // A new file would not help a package that we may not ship.
    fail_on(refusals(shipped))?;
    fail_on(differences(shipped, text))
        .map_err(|why| format!("{why}\nrun `cargo xtask notices`"))?;
    Ok(format!("{} packages", shipped.len()))
}

fn refusals(shipped: &BTreeSet<Shipped>) -> Vec<String> {
    let refused = shipped.iter().filter(|it| !licences::allow(&it.licence));
    let refusal = |it: &Shipped| {
        format!(
            "{it} has the licence '{}', but we ship only {}. Use another package. If we can meet the terms, add the \
             licence to ALLOWED in crates/dev/xtask/src/notices/licences.rs",
            it.licence,
            licences::names().join(", ")
        )
    };
    refused.map(refusal).collect()
}

fn differences(shipped: &BTreeSet<Shipped>, text: &str) -> Vec<String> {
    let mut listed = layout::packages(text);
    let mut lines = Vec::new();
    for it in shipped {
        if !listed.remove(it.to_string().as_str()) {
            lines.push(format!(
                "we ship {it} ({}), but {FILE} does not name it",
                it.licence
            ));
        }
    }
    lines.extend(
        listed
            .iter()
            .map(|it| format!("{FILE} names {it}, but we do not ship it")),
    );
    lines
}

fn fail_on(lines: Vec<String>) -> Result<(), String> {
    if lines.is_empty() {
        Ok(())
    } else {
        Err(lines.join("\n"))
    }
}

fn read(path: &Path) -> Result<String, String> {
    fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::shipped::Registry::{self, Crates, Npm};
    use super::*;

    const TEXT: &str =
        "- slab 0.4.12\n  Copyright (c) 2019 Carl Lerche\n- crelt 1.0.7 (npm)\n- The fonts\n";

    fn shipping(packages: &[(Registry, &str, &str, &str)]) -> Result<String, String> {
        let packages = packages
            .iter()
            .map(|&(registry, name, version, licence)| Shipped {
                registry,
                name: name.to_owned(),
                version: version.to_owned(),
                licence: licence.to_owned(),
            });
        compare(&packages.collect(), TEXT)
    }

    #[test]
    fn a_file_with_exactly_the_shipped_packages_passes() {
        let verdict = shipping(&[
            (Crates, "slab", "0.4.12", "MIT"),
            (Npm, "crelt", "1.0.7", "MIT"),
        ]);
        assert_eq!(verdict.unwrap(), "2 packages");
    }

    #[test]
    fn a_package_under_the_gpl_fails_although_the_file_names_it() {
        let why = shipping(&[
            (Crates, "slab", "0.4.12", "GPL-3.0-only"),
            (Npm, "crelt", "1.0.7", "GPL-2.0"),
        ])
        .unwrap_err();
        assert!(why.contains("slab 0.4.12 has the licence 'GPL-3.0-only', but we ship only MIT, "));
        assert!(why.contains("crelt 1.0.7 (npm) has the licence 'GPL-2.0'"));
        assert!(why.contains("Use another package"));
    }

    #[test]
    fn a_stale_file_fails_with_each_difference_and_the_remedy() {
        // A crate is not the npm package of the same name.
        let why = shipping(&[
            (Crates, "slab", "0.4.13", "MIT"),
            (Crates, "crelt", "1.0.7", "MIT"),
        ]);
        assert_eq!(
            why.unwrap_err(),
            "we ship crelt 1.0.7 (MIT), but THIRD-PARTY-NOTICES.txt does not name it\n\
             we ship slab 0.4.13 (MIT), but THIRD-PARTY-NOTICES.txt does not name it\n\
             THIRD-PARTY-NOTICES.txt names crelt 1.0.7 (npm), but we do not ship it\n\
             THIRD-PARTY-NOTICES.txt names slab 0.4.12, but we do not ship it\n\
             run `cargo xtask notices`"
        );
    }
}
