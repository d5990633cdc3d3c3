//! Which packages of others we ship, according to Cargo and to npm's lock file.

use std::collections::BTreeSet;
use std::fmt;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use super::read;
use crate::project::Project;
use crate::{shell, tools};

/// The manifests of the page and of the command, each with the platforms that it is built for.
pub const PROGRAMS: [(&str, &[&str]); 2] = [
    ("web/Cargo.toml", &[tools::WASM.name]),
    (
        "crates/cli/Cargo.toml",
        &[
            "aarch64-apple-darwin",
            "aarch64-pc-windows-msvc",
            "aarch64-unknown-linux-gnu",
            "x86_64-apple-darwin",
            "x86_64-pc-windows-msvc",
            "x86_64-unknown-linux-gnu",
        ],
    ),
];

/// A package of others that is in something that we ship.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Shipped {
    /// Where it comes from.
    pub registry: Registry,
    /// Its name there.
    pub name: String,
    /// Its exact version.
    pub version: String,
    /// Its licence, as an expression of SPDX. It is empty if the package names none.
    pub licence: String,
}

/// Where packages come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Registry {
    /// crates.io.
    Crates,
    /// npm.
    Npm,
}

impl fmt::Display for Shipped {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let mark = match self.registry {
            Registry::Crates => "",
            Registry::Npm => " (npm)",
        };
        write!(out, "{} {}{mark}", self.name, self.version)
    }
}

/// All of them. Cargo fetches the crates that this machine does not have yet.
///
/// # Errors
/// If Cargo fails, or a list can't be read.
pub fn all(project: &Project) -> Result<BTreeSet<Shipped>, String> {
    let mut all: BTreeSet<Shipped> = npm(project)?.into_iter().map(|(_, it)| it).collect();
    for (manifest, targets) in PROGRAMS {
        let mut command = project.command("cargo");
        command.args([
            "tree",
            "--locked",
            "--all-features",
            "--manifest-path",
            manifest,
        ]);
        command.args(targets.iter().flat_map(|target| ["--target", target]));
        // Macros only run in the compiler.
        command.args(["--edges", "normal,no-proc-macro", "--color", "never"]);
        command.args(["--prefix", "none", "--format", "{p}|{l}|"]);
        all.extend(in_tree(&answer(command)?, project.root())?);
    }
    Ok(all)
}

/// Those from npm, each after its folder below that of the lock file.
///
/// # Errors
/// If the lock file can't be read.
pub fn npm(project: &Project) -> Result<Vec<(String, Shipped)>, String> {
    let lock = tools::npm_lock(project);
    in_lock(&read(&lock)?).ok_or(format!("{} has another form than expected", lock.display()))
}

/// The standard output of a program.
///
/// # Errors
/// If it fails: the command, and its complaint.
pub fn answer(mut command: Command) -> Result<String, String> {
    let typed = shell::line(&command);
    let output = command
        .output()
        .map_err(|error| format!("{typed}: {error}"))?;
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    } else {
        Err(format!(
            "{typed} failed:\n{}",
            String::from_utf8_lossy(&output.stderr)
        ))
    }
}

// A line is `NAME vVERSION|LICENCE|`. Our own crates have their folder in brackets after the version.
fn in_tree(tree: &str, root: &Path) -> Result<Vec<Shipped>, String> {
    let own = format!(" ({}", root.display());
    let package = |line: &str| {
        let (name, rest) = line.split_once(" v")?;
        let (version, rest) = rest.split_once('|')?;
        Some(Shipped {
            registry: Registry::Crates,
            name: name.to_owned(),
            version: version.split(' ').next()?.to_owned(),
            licence: rest.split_once('|')?.0.to_owned(),
        })
    };
    tree.lines()
        .filter(|line| !line.is_empty() && !line.contains(&own))
        .map(|line| {
            package(line).ok_or(format!("cargo tree has another form than expected: {line}"))
        })
        .collect()
}

fn in_lock(lock: &str) -> Option<Vec<(String, Shipped)>> {
    let lock: Value = serde_json::from_str(lock).ok()?;
    let packages = lock["packages"].as_object()?.iter();
    packages
        .filter(|(folder, entry)| !folder.is_empty() && entry["dev"] != true)
        .map(|(folder, entry)| {
            let package = Shipped {
                registry: Registry::Npm,
                name: folder.rsplit("node_modules/").next()?.to_owned(),
                version: entry["version"].as_str()?.to_owned(),
                licence: entry["license"].as_str().unwrap_or_default().to_owned(),
            };
            Some((folder.clone(), package))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn said(it: &Shipped) -> String {
        format!("{it}: {}", it.licence)
    }

    #[test]
    fn our_own_crates_are_left_out() {
        let tree = "web v0.1.0 (/tree/web)|MIT OR Apache-2.0|\nslab v0.4.12|MIT| (*)\n\nfork v1.0.0 (/elsewhere)||\n";
        let found = in_tree(tree, Path::new("/tree")).unwrap();
        assert_eq!(
            found.iter().map(said).collect::<Vec<_>>(),
            ["slab 0.4.12: MIT", "fork 1.0.0: "]
        );
    }

    #[test]
    fn npm_packages_for_development_are_left_out() {
        let lock = r#"{"packages": {
            "": {"name": "ours"},
            "node_modules/tool": {"version": "1.0.0", "dev": true, "license": "GPL-3.0-only"},
            "node_modules/a/node_modules/@scope/b": {"version": "2.0.0", "license": "MIT"}
        }}"#;
        let found: Vec<String> = in_lock(lock)
            .unwrap()
            .iter()
            .map(|(_, it)| said(it))
            .collect();
        assert_eq!(found, ["@scope/b 2.0.0 (npm): MIT"]);
    }
}
