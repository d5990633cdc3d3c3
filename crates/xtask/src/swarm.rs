//! `cargo xtask swarm`: runs many seeds, each of which gives its own scenario, and compares the runs with theory.

use std::fs;
use std::path::Path;
use std::process::ExitCode;

use flate2::Crc;

use crate::project::Project;
use crate::site;

/// The seeds that the test command always runs.
pub const TESTED: &str = "0..2000";
/// How many new seeds the test command also runs.
const FRESH: u64 = 1000;

/// The sources that decide what a seed finds.
const SOURCES: [&str; 3] = [
    "crates/replication/src",
    "crates/history/src",
    "crates/swarm/src",
];

/// Seeds that follow from a checksum of the sources. Each change of the core gets new ones, and each checkout of the
/// same code gets the same.
///
/// # Errors
/// If the sources can't be read.
pub fn fresh(root: &Path) -> Result<String, String> {
    let mut checksum = Crc::new();
    for folder in SOURCES.map(|folder| root.join(folder)) {
        let files = site::files_of(&folder)?;
        for name in files.iter().filter(|name| name.ends_with(".rs")) {
            let mut source =
                fs::read(folder.join(name)).map_err(|error| format!("{name}: {error}"))?;
            // On Windows, git may change the ends of lines.
            source.retain(|byte| *byte != b'\r');
            checksum.update(&source);
        }
    }
    let first = u64::from(checksum.sum()) * FRESH;
    Ok(format!("{first}..{}", first + FRESH))
}

/// Runs the swarm over these seeds, or prints the scenario of one.
///
/// # Errors
/// If it can't be started.
pub fn swarm(project: &Project, seeds: &str, document: Option<&str>) -> Result<ExitCode, String> {
    let mut command = project.command("cargo");
    command.args("run --quiet --profile checked --bin swarm --".split(' '));
    match document {
        Some(seed) => command.args(["--document", seed]),
        None => command.arg(seeds),
    };
    let status = command.status().map_err(|error| error.to_string())?;
    Ok(if status.success() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_seeds_follow_from_the_code_alone() {
        let root = std::env::temp_dir().join(format!("replicascope-seeds-{}", std::process::id()));
        for folder in SOURCES {
            fs::create_dir_all(root.join(folder)).unwrap();
        }
        let seeds_after = |name: &str, text: &str| {
            fs::write(root.join(SOURCES[0]).join(name), text).unwrap();
            fresh(&root).unwrap()
        };
        let seeds = seeds_after("lib.rs", "one\n");
        assert_eq!(seeds_after("lib.rs", "one\r\n"), seeds);
        assert_eq!(seeds_after("lib.rs~", "an editor's copy"), seeds);
        assert_ne!(seeds_after("lib.rs", "two\n"), seeds);
        fs::remove_dir_all(&root).unwrap();
    }
}
