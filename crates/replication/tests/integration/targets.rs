//! A program that uses the core gets all of it from the start, on any target.
//!
//! The first test shows that for this machine. The second shows that wasm gets the same code.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use replication::primitives::late::Late;
use replication::promise::{Promise, State};
use replication::run;
use replication::scenario::Scenario;
use serde_json::json;

#[test]
fn nothing_has_to_arrive_first() {
    static LATE: Late<u8> = Late::new();
    assert_eq!(LATE.get(|| LATE.set(7)), Some(&7));

    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "One write, one read", "protocol": { "kind": "leaderless" },
        "clients": [{ "name": "Alice", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }],
    }));
    let scenario = Arc::new(scenario.unwrap());
    let mut run = run::open(scenario.clone(), 1);
    run.seek(scenario.limits.time);
    assert_eq!(run.verdict(Promise::ReadYourWrites).state, State::Kept);
}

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
            assert_eq!(found, None, "{}: use a `Late`", path.display());
        }
    }
}
