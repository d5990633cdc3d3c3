//! The shipped scenarios, for tests.

use std::fs;
use std::path::PathBuf;
use std::sync::Arc;

use replication::scenario::{Scenario, ScenarioError};
use serde_json::json;

/// The scenario in the file of this name.
pub fn one(name: &str) -> Arc<Scenario> {
    let path = folder().join(format!("{name}.json"));
    let bytes = fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    Arc::new(Scenario::from_bytes(&bytes).expect("a shipped scenario is valid"))
}

/// All scenarios, with the names of their files.
pub fn all() -> Vec<(String, Arc<Scenario>)> {
    let mut names: Vec<String> = crate::files(folder())
        .iter()
        .filter_map(|path| Some(path.file_stem()?.to_str()?.to_owned()))
        .collect();
    names.sort();
    let read = |name: String| (name.clone(), one(&name));
    names.into_iter().map(read).collect()
}

/// All scenarios without their scripts, which may name replicas that another shape lacks. The page leaves out such a
/// script too.
pub fn all_bare() -> Vec<(String, Scenario)> {
    let bare = |(file, scenario): (String, Arc<Scenario>)| {
        let bare = scenario.with("/script", json!([]));
        (file, bare.expect("a scenario needs no script"))
    };
    all().into_iter().map(bare).collect()
}

/// A shipped scenario may refuse another shape only if its clients use idempotency keys, which need one leader's log.
pub fn check_refusal(file: &str, refused: &ScenarioError) {
    let why = refused.to_string();
    assert!(why.contains("idempotency_key"), "{file}: {why}");
}

fn folder() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../../scenarios")
}
