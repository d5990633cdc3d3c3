//! Checks that saved scenarios still open. The file has scenarios in the format of earlier versions, one a
//! line. Together they contain every field of the format, and every word that a field allows. Never change a
//! line. When a new field is released, add a line with it.

use std::sync::Arc;

use replication::engine::time::SimTime;
use replication::run::{self, ENGINE};
use replication::scenario::Scenario;
use replication::trace::fingerprint;
use serde_json::Value as Json;

#[test]
fn every_released_scenario_is_read_whole_and_runs_to_its_end() {
    let files = include_str!("released/scenarios-of-version-1.jsonl");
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

/// Links and surveys name the version of the simulation, so that nobody takes another run for the same one.
#[test]
fn runs_only_change_with_the_version_of_the_simulation() {
    let files = include_str!("released/scenarios-of-version-1.jsonl");
    let mut records = Vec::new();
    for line in files.lines().take(43) {
        let scenario = Arc::new(Scenario::from_bytes(line.as_bytes()).expect("it can be read"));
        let mut run = run::open(scenario.clone(), scenario.seed);
        run.seek(SimTime(u64::MAX));
        records.extend_from_slice(run.records());
    }
    assert_eq!(
        (ENGINE, fingerprint(&records).as_str()),
        (2, "a1362df61049370f"),
        "if runs are meant to change, raise `ENGINE`, and write both values here"
    );
}
