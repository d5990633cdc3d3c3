//! Tests each setting's declared condition against actual runs.

use std::sync::Arc;

use replication::promise::Promise;
use replication::run;
use replication::scenario::Scenario;
use replication::scenario::fields::{self, Field, FieldForm};
use replication::trace::fingerprint;
use serde_json::{Value as Json, json};

use crate::documentation::documents;

/// Runs are compared for this many events.
const EVENTS: u32 = 20_000;

/// Values that a setting could have, far apart.
fn values(field: &Field, scenario: &Scenario) -> Vec<Json> {
    let names = &scenario.names;
    match (field.form, field.name()) {
        (FieldForm::Flag, _) => vec![json!(false), json!(true)],
        (FieldForm::Choice(names), _) => names.iter().copied().map(Json::from).collect(),
        (FieldForm::Whole(least, most) | FieldForm::Number(least, most), _) => {
            vec![
                json!(least as u64),
                json!(least as u64 + 2),
                json!(most as u64),
            ]
        }
        (FieldForm::Either(_), "w" | "r") => vec![json!(1), json!(3), json!("all")],
        (_, "of" | "upgraded" | "not_applying") => vec![json!([names.nodes.get(1)])],
        (_, "together") => vec![json!([names.keys])],
        (_, "manager_region") => vec![json!(names.regions.last())],
        (_, "homes") => {
            let homes = names
                .keys
                .iter()
                .map(|key| (key, json!(names.regions.last())));
            vec![homes.collect()]
        }
        _ => Vec::new(),
    }
}

/// The scenario with other values of a setting. There are none if the setting counts in it.
fn idle_changes(field: &Field, scenario: &Scenario) -> Vec<Scenario> {
    if field.unmet_need(scenario).is_none() {
        return Vec::new();
    }
    let values = values(field, scenario).into_iter();
    let changed = values.filter_map(|value| scenario.with(field.pointer, value).ok());
    let is_other = |changed: &Scenario| {
        let (before, after) = (&scenario.document, &changed.document);
        field.raw_value(before) != field.raw_value(after)
            && (field.default.is_none() || field.number(before) != field.number(after))
    };
    changed.filter(is_other).collect()
}

/// The records and the verdicts of its run.
fn outcome(scenario: &Scenario) -> String {
    let mut run = run::open(Arc::new(scenario.clone()), scenario.seed);
    run.look_ahead(EVENTS);
    let verdicts = Vec::from_iter(Promise::all().map(|promise| run.foreseen(promise)));
    format!("{} {verdicts:?}", fingerprint(run.records()))
}

fn scenarios() -> Vec<(String, Scenario)> {
    let read = |(source, document)| (source, Scenario::from_document(document).expect("valid"));
    documents().into_iter().map(read).collect()
}

#[test]
fn a_setting_whose_need_is_not_met_leaves_the_run_the_same() {
    for (source, scenario) in test_support::sweep(scenarios()) {
        let before = outcome(&scenario);
        for field in fields::settings() {
            for changed in idle_changes(field, &scenario) {
                let value = field.raw_value(&changed.document);
                let pointer = field.pointer;
                assert_eq!(outcome(&changed), before, "{source}: {pointer} = {value:?}");
            }
        }
    }
}

#[test]
fn that_sweep_tries_each_need_unless_the_reader_refuses_the_setting() {
    let scenarios = scenarios();
    let is_tried = |field: &Field| {
        let mut all = scenarios.iter().map(|(_, scenario)| scenario);
        all.any(|it| field.is_for(it.structure.kind) && !idle_changes(field, it).is_empty())
    };
    let untried = fields::settings().filter(|field| field.need().is_some() && !is_tried(field));
    assert_eq!(
        Vec::from_iter(untried.map(|field| field.pointer)),
        ["/network/distances", "/protocol/last_to_arrive"]
    );
}

#[test]
fn a_need_is_met_by_another_spelling_by_the_script_and_by_own_routing() {
    let plain = Scenario::from_document(json!({
        "version": 1, "title": "T", "protocol": { "kind": "single_leader" },
        "clients": [{ "name": "Ann", "does": [{ "read": ["x"] }] }],
    }));
    let plain = plain.unwrap();
    let (k, wait): (&Field, &Field) = (&fields::ACK_K, &fields::WAIT_MS);
    let set = json!([{ "at_ms": 5, "set": { "/protocol/ack/mode": "semi_sync" } }]);
    let read =
        json!([{ "at_ms": 5, "client": "Ann", "read": ["x"], "read_policy": "session_token" }]);
    for (field, pointer, value) in [
        (k, "/protocol/ack/mode", json!("semi-sync")),
        (k, "/script", set),
        (wait, "/reads/policy", json!("session_token")),
        (wait, "/clients/0/read_policy", json!("session_token")),
        (
            wait,
            "/clients/0/does/0/read_policy",
            json!("session_token"),
        ),
        (wait, "/script", read),
    ] {
        assert!(field.unmet_need(&plain).is_some());
        let changed = plain.with(pointer, value).unwrap();
        assert_eq!(field.unmet_need(&changed), None, "{pointer}");
    }
}
