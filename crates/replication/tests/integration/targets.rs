//! WebAssembly gets the same code as this machine.

use std::fs;
use std::path::Path;

#[test]
fn no_code_depends_on_the_target() {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    for name in [
        "replication",
        "run_index",
        "narration",
        "scene",
        "playback",
        "playground",
        "app_logic",
    ] {
        for path in test_support::files(crates.join(name).join("src")) {
            let source = fs::read_to_string(&path).unwrap();
            let conditions = ["target_family", "target_arch", "target_os"];
            let found = conditions.iter().find(|name| source.contains(*name));
            assert_eq!(found, None, "{}", path.display());
        }
    }
}
