//! Ubuntu has its browsers as snaps.
//!
//! Its packages `firefox` and `chromium-browser` have only a script that starts the snap, and the snap may be missing. A snap
//! has a `/tmp` of its own, so it can't see a profile or a file that the tests put there.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::shell;

/// The folder with the snaps' programs.
const PROGRAMS: &str = "/snap/bin/";

/// A larger file is no script that only starts a snap.
const SCRIPT_BYTES_MAX: u64 = 64_000;

/// Whether a program is a snap, or a script that starts one.
pub fn is_snap(program: &Path) -> bool {
    let is_small = fs::metadata(program).is_ok_and(|file| file.len() <= SCRIPT_BYTES_MAX);
    program.starts_with(PROGRAMS)
        || is_small && fs::read_to_string(program).is_ok_and(|script| script.contains(PROGRAMS))
}

/// The first of these programs that is no snap. Without one, it is the first snap that answers `--version`.
pub fn best_of(programs: impl Iterator<Item = PathBuf>) -> Option<PathBuf> {
    let (snaps, others): (Vec<_>, Vec<_>) = programs.partition(|program| is_snap(program));
    let answers = |snap: &PathBuf| shell::ask(Command::new(snap).arg("--version")).is_some();
    let installed = snaps.into_iter().filter(answers);
    others.into_iter().chain(installed).next()
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_snap_comes_last_and_a_script_without_its_snap_does_not_count() {
        let root = std::env::temp_dir().join(format!("replicascope-snap-{}", std::process::id()));
        fs::create_dir_all(&root).unwrap();
        let [stub, snap, plain] = [
            ("stub", "echo '/snap/bin/firefox is missing' >&2; exit 1"),
            ("snap", "echo '/snap/bin/firefox 140.0'"),
            ("plain", "echo 'Mozilla Firefox 140.0'"),
        ]
        .map(|(name, script)| {
            let file = root.join(name);
            // If this process wrote it, a child of another test could still have it open. Then it could not be run.
            let write = r#"printf '#!/bin/sh\n%s\n' "$1" > "$0" && chmod +x "$0""#;
            shell::ask(
                Command::new("sh")
                    .args(["-c", write])
                    .arg(&file)
                    .arg(script),
            )
            .unwrap();
            file
        });
        let best = |programs: &[&PathBuf]| best_of(programs.iter().copied().cloned());
        assert_eq!(best(&[&stub]), None);
        assert_eq!(best(&[&stub, &snap]).as_ref(), Some(&snap));
        assert_eq!(best(&[&stub, &snap, &plain]).as_ref(), Some(&plain));
        assert!(is_snap(Path::new("/snap/bin/chromium")));
        fs::remove_dir_all(&root).unwrap();
    }
}
