//! WebAssembly gets the same code as this machine.

use std::fs;
use std::path::{Path, PathBuf};

#[test]
fn no_code_depends_on_the_target() {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let mut paths = Vec::from(["replication/src", "scene/src", "controls/src"].map(PathBuf::from));
    while let Some(path) = paths.pop() {
        if !crates.join(&path).is_file() {
            let entries = fs::read_dir(crates.join(&path)).unwrap();
            paths.extend(entries.map(|entry| path.join(entry.unwrap().file_name())));
        } else if path.extension().is_some_and(|ending| ending == "rs") {
            let source = fs::read_to_string(crates.join(&path)).unwrap();
            let conditions = ["target_family", "target_arch", "target_os"];
            let found = conditions.iter().find(|name| source.contains(*name));
            assert_eq!(found, None, "{}", path.display());
        }
    }
}
