//! Whoever follows a piece of advice gets what was tried: a fix changes only what it names, and its real setting is news.

use std::sync::Arc;

use replication::fixes::{Fix, RealSystem, Support, candidates_for, trial};
use replication::promise::{PromiseId, State};
use replication::scenario::Scenario;
use replication::scenario::presets::presets;
use serde_json::{Value as Json, json};

use super::{assert_none, shipped, small, small_ones};

/// Each fix that one of the promises offers, once.
fn offered(scenario: &Scenario, promises: &[PromiseId]) -> Vec<Fix> {
    let mut all = Vec::from_iter(promises.iter().flat_map(|it| candidates_for(scenario, *it)));
    all.sort_by(|one, other| one.id.cmp(&other.id));
    all.dedup_by(|one, other| one.id == other.id);
    all
}

/// The plain values and the lists inside some JSON, by pointer.
fn leaves(json: &Json, pointer: &str, all: &mut Vec<(String, Json)>) {
    match json.as_object() {
        Some(fields) => fields
            .iter()
            .for_each(|(name, it)| leaves(it, &format!("{pointer}/{name}"), all)),
        None => all.push((pointer.to_owned(), json.clone())),
    }
}

/// Applies each fix as its user would: one value after another, and all else stays. Returns the number of fixes.
fn examine(
    name: &str,
    scenario: &Scenario,
    promises: &[PromiseId],
    wrong: &mut Vec<String>,
) -> usize {
    let fixes = offered(scenario, promises);
    for fix in &fixes {
        let mut named = Vec::new();
        fix.changes
            .iter()
            .for_each(|(pointer, value)| leaves(value, pointer, &mut named));
        let followed = scenario.with_throughout(&named).map(Arc::new);
        let tried = Arc::new(fix.applied_to(scenario).expect("it fits"));
        // The same document gives the same runs.
        let is_same = |it: &Arc<Scenario>| it.document == tried.document;
        if !followed.as_ref().is_ok_and(is_same) {
            wrong.push(format!("{name}: {} changes more than it names", fix.id));
        }
    }
    fixes.len()
}

/// A write and two reads in a real system, whose first node is cut off for a while.
fn in_system(preset: &str) -> Scenario {
    let mut document = json!({
        "version": 1, "title": "T", "preset": preset, "limits": { "time_ms": 600_000 },
        "network": { "replication_lag_ms": 200 },
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }, { "read": ["x"] }] }],
    });
    let first = Scenario::from_document(document.clone())
        .expect("valid")
        .names
        .nodes[0]
        .clone();
    document["script"] = json!([{ "at_ms": 5000, "cut": first }, { "at_ms": 9000, "heal": "all" }]);
    Scenario::from_document(document).expect("valid")
}

#[test]
#[ignore = "slow"]
fn a_fix_changes_only_what_it_names() {
    let (mut wrong, mut fixes) = (Vec::new(), 0);
    let all = Vec::from_iter(PromiseId::all());
    for (name, scenario) in shipped() {
        fixes += examine(&name, &scenario, &all, &mut wrong);
    }
    for preset in presets() {
        fixes += examine(&preset.id, &in_system(&preset.id), &all, &mut wrong);
    }
    for number in small_ones() {
        let (scenario, one) = (small::scenario(number).0, all[number as usize % all.len()]);
        fixes += examine(&format!("number {number}"), &scenario, &[one], &mut wrong);
    }
    assert_none(&wrong);
    assert!(trials::exceeds(fixes, 4_000), "{fixes}");
}

#[test]
fn a_real_setting_has_one_verdict_and_is_not_in_force_already() {
    let (mut wrong, mut compared) = (Vec::new(), 0);
    for preset in presets() {
        let scenario = in_system(&preset.id)
            .with("/reads/policy", json!("any"))
            .expect("valid");
        let system = RealSystem::named(&scenario, &preset.id);
        let mut advice: Vec<(String, String, bool)> = Vec::new();
        for fix in offered(&scenario, &Vec::from_iter(scenario.promises()))
            .into_iter()
            .map(|fix| system.as_it_does(fix))
        {
            let mut settings = system
                .says_of(&fix)
                .into_iter()
                .filter(|it| it.support == Support::Setting);
            let Some(how) = settings
                .find_map(|it| it.how)
                .filter(|how| !how.starts_with("only with"))
            else {
                continue;
            };
            let changed = fix.applied_to(&scenario).expect("it fits");
            let changed = Arc::new(
                changed
                    .with("/limits/time_ms", json!(4_000))
                    .expect("valid"),
            );
            let breaks = |seed| {
                trial(&changed, seed)
                    .standing(PromiseId::ReadYourWrites)
                    .state
                    == State::Broken
            };
            let is_broken = (0..20).any(breaks);
            for (_, other, was_broken) in advice.iter().filter(|(same, ..)| *same == how) {
                compared += 1;
                if *was_broken != is_broken {
                    wrong.push(format!(
                        "{}: {other} and {} are both “{how}”",
                        preset.id, fix.id
                    ));
                }
            }
            if how == "always so" {
                wrong.push(format!("{}: {} is in force already", preset.id, fix.id));
            }
            advice.push((how, fix.id, is_broken));
        }
    }
    assert_none(&wrong);
    assert!(compared > 3, "{compared}");
}
