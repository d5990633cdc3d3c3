//! Promises that are judged only if the scenario's `watch` names them.

use replication::promise::{Promise, unsurveyed_note};
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

use crate::common::replicascope;

/// Each such promise, with its story, which watches it and expects this verdict.
fn stories(verdict: &str) -> impl Iterator<Item = (Promise, Scenario)> {
    let extra = Promise::all().filter(|promise| !promise.is_standard());
    extra.map(move |promise| {
        let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
        let bytes = std::fs::read(format!("{root}/scenarios/{}.json", promise.story()));
        let story = Scenario::from_bytes(&bytes.expect("shipped")).expect("valid");
        let changes = [
            ("/watch", json!([promise])),
            ("/expect", json!({ verdict: [promise] })),
        ];
        (promise, story.with_all(changes).expect("valid"))
    })
}

#[test]
fn a_run_reports_it_and_compares_it_with_what_is_expected() {
    for (verdict, exit) in [("broken", 0), ("kept", 1)] {
        for (promise, story) in stories(verdict) {
            let text = story.to_text();
            let given = replicascope(&["run", "-", "--json"], text.as_bytes());
            assert_eq!(given.exit, Some(exit), "{given:?}");
            let report: Json = serde_json::from_str(&given.stdout).expect("JSON");
            assert_eq!(report["promises"][promise.name()]["state"], "broken");
            let checked = replicascope(&["check", "-"], text.as_bytes());
            assert_eq!(checked.exit, Some(exit), "{checked:?}");
        }
    }
}

#[test]
fn fixes_tries_what_would_keep_it() {
    let story = include_bytes!("../../../../scenarios/stuck-pool.json");
    let given = replicascope(&["fixes", "-", "--promise", "writes_resume"], story);
    let said = Vec::from_iter(given.stdout.split_whitespace()).join(" ");
    let cure = "holds Connect again after a refusal The promise is kept in 1,000 of 1,000 runs";
    assert!(
        said.contains(cure) && !said.contains("nothing to fix"),
        "{said}"
    );
}

#[test]
fn fixes_judges_the_promise_that_it_is_asked_for() {
    let arguments = [
        "fixes",
        "the-lost-done",
        "--promise",
        "at_most_once",
        "--json",
    ];
    let report: Json = serde_json::from_str(&replicascope(&arguments, b"").stdout).expect("JSON");
    let best = &report["tried"]["at_most_once"][0];
    assert_eq!(best["fix"]["id"], "idempotency_key");
    assert_eq!(best["finding"], "holds");
}

#[test]
fn commands_that_leave_it_out_say_so() {
    for (promise, story) in stories("broken") {
        let note = unsurveyed_note(&story).expect("a note");
        for arguments in [
            &["run", "-", "--seeds", "0..2"][..],
            &["survey", "-", "--seeds", "0..2"],
            &["explore", "-", "--promise", "convergence"],
        ] {
            let given = replicascope(arguments, story.to_text().as_bytes());
            let said = Vec::from_iter(given.stderr.split_whitespace()).join(" ");
            let judges_it = arguments[0] == "explore" && promise.search().is_some();
            assert_eq!(said.contains(&note), !judges_it, "{arguments:?}: {given:?}");
        }
    }
}
