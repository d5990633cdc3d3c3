//! Each edition of a preset gives the runs that its release gave to the bare name.
//!
//! A line of `presets-of-COMMIT.txt` has a name, and what that commit gave for each of [`scenarios`].

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::Scenario;
use replication::scenario::presets::Preset;
use replication::trace::fingerprint;
use serde_json::{Value as Json, json};

const SECOND: &str = include_str!("presets-of-8ed88b4.txt");
const THIRD: &str = include_str!("presets-of-bf5733b5.txt");
const FOURTH: &str = include_str!("presets-of-eb24540b.txt");
const FIFTH: &str = include_str!("presets-of-1f9b7b2a.txt");
const SIXTH: &str = include_str!("presets-of-12d1c424.txt");
const SEVENTH: &str = include_str!("presets-of-ee7c15ca.txt");
const EIGHTH: &str = include_str!("presets-of-92d97091.txt");
const NINTH: &str = include_str!("presets-of-e4e1d5b6.txt");
const TENTH: &str = include_str!("presets-of-6387b711.txt");

/// The presets and editions whose runs were wrong, with their fingerprints since the correction. The changelog names each
/// correction. A preset is here only if its correction shows in these scenarios.
const CORRECTED: &str = include_str!("presets-corrected.txt");

/// No fault, a crash, and a crash with a restart after the longest timeouts.
fn scenarios(preset: &Preset) -> [Json; 3] {
    let first = match &*preset.kind {
        "single_leader" => "L",
        "multi_leader" => "node-1",
        _ => "A",
    };
    let client = |name: &str, value: u64| {
        let write = |wait_ms: u64| json!({ "wait_ms": wait_ms, "write": { "x": value } });
        let read = |wait_ms: u64| json!({ "wait_ms": wait_ms, "read": ["x"] });
        json!({ "name": name, "does": [write(100), write(300), read(0), write(3000), read(0), write(65_000), read(9000)] })
    };
    let quiet = json!({
        "version": 1, "title": "T", "preset": preset.id, "network": { "replication_lag_ms": 300 },
        "clients": [client("Ann", 1), client("Bob", 2)],
    });
    let crash = json!({ "at_ms": 1500, "crash": first });
    let (mut crashes, mut returns) = (quiet.clone(), quiet.clone());
    crashes["script"] = json!([crash]);
    returns["script"] = json!([crash, { "at_ms": 70_000, "restart": first }]);
    returns["limits"] = json!({ "time_ms": 90_000 });
    [quiet, crashes, returns]
}

/// The lines of `released` as they are now, if they differ from those and from [`CORRECTED`]. `edition` comes after each name.
fn changed(released: &str, edition: &str) -> Vec<String> {
    let now = |then: &str| {
        let (name, released) = then.split_once(' ').expect("a name");
        let preset = Preset::named(&format!("{name}{edition}")).expect(name);
        let fingerprints = scenarios(&preset).map(|document| {
            let scenario = Scenario::from_document(document).expect(name);
            let seed = scenario.seed;
            let mut run = run::open(Arc::new(scenario), seed);
            run.seek(SimTime(u64::MAX));
            fingerprint(run.records())
        });
        let now = format!("{name}{edition} {}", fingerprints.join(" "));
        let mut corrections = CORRECTED.lines();
        let corrected = corrections.find(|line| line.starts_with(&format!("{name}{edition} ")));
        let expected =
            corrected.map_or_else(|| format!("{name}{edition} {released}"), str::to_owned);
        (now != expected).then_some(now)
    };
    released.lines().filter_map(now).collect()
}

#[test]
fn the_second_edition_gives_the_runs_of_8ed88b4() {
    assert_eq!(changed(SECOND, "@2"), [""; 0]);
}

#[test]
fn the_third_edition_gives_the_runs_of_bf5733b5() {
    assert_eq!(changed(THIRD, "@3"), [""; 0]);
}

#[test]
fn the_fourth_edition_gives_the_runs_of_eb24540b() {
    assert_eq!(changed(FOURTH, "@4"), [""; 0]);
}

#[test]
fn the_fifth_edition_gives_the_runs_of_1f9b7b2a() {
    assert_eq!(changed(FIFTH, "@5"), [""; 0]);
}

#[test]
fn the_sixth_edition_gives_the_runs_of_12d1c424() {
    assert_eq!(changed(SIXTH, "@6"), [""; 0]);
}

#[test]
fn the_seventh_edition_gives_the_runs_of_ee7c15ca() {
    assert_eq!(changed(SEVENTH, "@7"), [""; 0]);
}

#[test]
fn the_eighth_edition_gives_the_runs_of_92d97091() {
    assert_eq!(changed(EIGHTH, "@8"), [""; 0]);
}

#[test]
fn the_ninth_edition_gives_the_runs_of_e4e1d5b6() {
    assert_eq!(changed(NINTH, "@9"), [""; 0]);
}

#[test]
fn a_bare_name_changes_only_to_correct_a_wrong_result() {
    assert_eq!(changed(TENTH, ""), [""; 0], "see CONTRIBUTING.md");
}
