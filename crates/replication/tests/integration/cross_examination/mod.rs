//! A run, a survey, the search and the fixes all answer whether a promise can break. These tests hold their answers
//! against each other, over all that is shipped and over small random scenarios.

mod cures;
mod fixes;
mod judges;
mod monitors;
mod search;
mod small;
mod surveys;

use std::fs;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../..");

/// The stories, the puzzles and the known figures, with the names of their files.
fn shipped() -> Vec<(String, Arc<Scenario>)> {
    let mut all = Vec::new();
    // A golden file of the text form has a figure's scenario in its second line.
    for folder in [
        "scenarios",
        "puzzles",
        "figures",
        "crates/text_form/tests/golden",
    ] {
        for path in test_support::files(format!("{ROOT}/{folder}")) {
            let text = fs::read_to_string(&path).expect("a text");
            let json = match path.extension().and_then(|it| it.to_str()) {
                Some("json") => &text,
                Some("txt") => text.lines().nth(1).expect("a scenario"),
                _ => continue,
            };
            let scenario = Scenario::from_bytes(json.as_bytes()).expect("valid");
            let name = path.file_stem().expect("a name").to_string_lossy();
            all.push((name.into_owned(), Arc::new(scenario)));
        }
    }
    all.sort_by(|(one, _), (other, _)| one.cmp(other));
    assert!(all.len() > 100, "{}", all.len());
    all
}

/// The numbers of the small scenarios that this run tries.
fn small_ones() -> impl Iterator<Item = u64> {
    test_support::sweep(0..5_000)
}

fn whole(scenario: &Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(SimTime(u64::MAX));
    run
}

/// Fails with the first few of these, if there are any.
#[track_caller]
fn assert_none(wrong: &[String]) {
    let first = &wrong[..wrong.len().min(12)];
    assert!(
        wrong.is_empty(),
        "{} in all:\n{}",
        wrong.len(),
        first.join("\n")
    );
}
