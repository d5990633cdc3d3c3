//! Saved scenarios still open, and give the runs that their releases gave.
//!
//! The files in `released/` are frozen. Never change a line there; add lines for a new release.
//! `scenarios-of-version-1.jsonl` has every field of the format, and every word that a field allows.

mod presets;

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, ENGINE};
use replication::scenario::Scenario;
use replication::trace::fingerprint;
use serde_json::Value as Json;

#[test]
fn every_released_scenario_is_read_whole_and_runs_to_its_end() {
    let files = include_str!("scenarios-of-version-1.jsonl");
    for (number, line) in files.lines().enumerate() {
        let number = number + 1;
        let scenario = Scenario::from_bytes(line.as_bytes())
            .unwrap_or_else(|error| panic!("line {number}: {error}"));
        let written: Json = serde_json::from_str(line).expect("JSON");
        assert_eq!(scenario.document, written, "line {number}");
        let seed = scenario.seed;
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        assert!(run.ended().is_some(), "line {number} does not end");
    }
}

/// The scenarios in a file of stories, by name.
fn stories(file: &str) -> impl Iterator<Item = (String, Json)> {
    file.lines().map(|line| {
        let story: Json = serde_json::from_str(line).expect("JSON");
        let name = story["name"].as_str().expect("a name");
        (name.to_owned(), story["scenario"].clone())
    })
}

/// The scenarios of 8ed88b4 whose runs were wrong, with their fingerprints since the correction. The changelog names each
/// correction.
const CORRECTED: (u32, &[&str]) = (
    7,
    &[
        // A disk came on top of measured legs.
        "measured-delays aeeff48245eb8c99 cd2cd9a65e31d24a d0f2e6de693b47f2",
        "line-9 c32539cb62e82340 0261960a3b2a4756 b58a2651b66a00f6",
    ],
);

#[test]
fn scenarios_of_8ed88b4_give_the_runs_that_they_gave() {
    let (engine, corrected) = CORRECTED;
    assert_eq!(engine, ENGINE, "links must know that runs have changed");
    let fields = (1..=43).zip(include_str!("scenarios-of-version-1.jsonl").lines());
    let fields = fields.map(|(number, line)| {
        let document = serde_json::from_str(line).expect("JSON");
        (format!("line-{number}"), document)
    });
    let scenarios = stories(include_str!("scenarios-of-8ed88b4.jsonl")).chain(fields);
    let released = include_str!("fingerprints-of-8ed88b4.txt");
    assert_runs(scenarios.collect(), released, corrected);
}

/// These are the stories and puzzles that are not in 8ed88b4 in the same form.
#[test]
fn scenarios_of_bf5733b5_give_the_runs_that_they_gave() {
    let scenarios = stories(include_str!("scenarios-of-bf5733b5.jsonl"));
    let released = include_str!("fingerprints-of-bf5733b5.txt");
    assert_runs(scenarios.collect(), released, &[]);
}

/// These are the playground, and the stories and puzzles that no earlier release has in the same form.
#[test]
fn scenarios_of_eb24540b_give_the_runs_that_they_gave() {
    let scenarios = stories(include_str!("scenarios-of-eb24540b.jsonl"));
    let released = include_str!("fingerprints-of-eb24540b.txt");
    assert_runs(scenarios.collect(), released, &[]);
}

/// This is the only story that no earlier release has in the same form.
#[test]
fn scenarios_of_1f9b7b2a_give_the_runs_that_they_gave() {
    let scenarios = stories(include_str!("scenarios-of-1f9b7b2a.jsonl"));
    let released = include_str!("fingerprints-of-1f9b7b2a.txt");
    assert_runs(scenarios.collect(), released, &[]);
}

/// These are the scenes of the playground, as files. Its stories and puzzles are those of earlier releases.
#[test]
fn scenarios_of_12d1c424_give_the_runs_that_they_gave() {
    let scenarios = stories(include_str!("scenarios-of-12d1c424.jsonl"));
    let released = include_str!("fingerprints-of-12d1c424.txt");
    assert_runs(scenarios.collect(), released, &[]);
}

/// These are the stories and puzzles that no earlier release has in the same form.
#[test]
fn scenarios_of_ee7c15ca_give_the_runs_that_they_gave() {
    let scenarios = stories(include_str!("scenarios-of-ee7c15ca.jsonl"));
    let released = include_str!("fingerprints-of-ee7c15ca.txt");
    assert_runs(scenarios.collect(), released, &[]);
}

/// These are the stories and puzzles that no earlier release has in the same form.
#[test]
fn scenarios_of_92d97091_give_the_runs_that_they_gave() {
    let scenarios = stories(include_str!("scenarios-of-92d97091.jsonl"));
    let released = include_str!("fingerprints-of-92d97091.txt");
    assert_runs(scenarios.collect(), released, &[]);
}

/// These are the playground's rounds as files, and the stories and puzzles that no earlier release has in the same form.
#[test]
fn scenarios_of_e4e1d5b6_give_the_runs_that_they_gave() {
    let scenarios = stories(include_str!("scenarios-of-e4e1d5b6.jsonl"));
    let released = include_str!("fingerprints-of-e4e1d5b6.txt");
    assert_runs(scenarios.collect(), released, &[]);
}

/// These are the rounds of Leaderless and the exercises that this release corrected.
#[test]
fn scenarios_of_6387b711_give_the_runs_that_they_gave() {
    let scenarios = stories(include_str!("scenarios-of-6387b711.jsonl"));
    let released = include_str!("fingerprints-of-6387b711.txt");
    assert_runs(scenarios.collect(), released, &[]);
}

/// Each line of `released` has a name, and the fingerprints under the scenario's own seed and under the seeds 101 and 102.
fn assert_runs(scenarios: Vec<(String, Json)>, released: &str, corrected: &[&str]) {
    assert_eq!(scenarios.len(), released.lines().count());
    let mut changed = Vec::new();
    for ((name, document), then) in scenarios.into_iter().zip(released.lines()) {
        let scenario = Arc::new(Scenario::from_document(document).expect("it can be read"));
        let fingerprints = [scenario.seed, 101, 102].map(|seed| {
            let mut run = run::open(Arc::clone(&scenario), seed);
            run.seek(SimTime(u64::MAX));
            fingerprint(run.records())
        });
        let now = format!("{name} {}", fingerprints.join(" "));
        if now != then {
            changed.push(now);
        }
    }
    assert_eq!(
        changed, corrected,
        "only a wrong run may change: see CONTRIBUTING.md"
    );
}
