//! Whoever follows a piece of advice gets what was tried: a fix changes only what it names, and its real setting is news.

use std::iter::repeat;
use std::sync::Arc;

use replication::fixes::{Fix, RealSystem, Support, candidates, trial};
use replication::promise::{Promise, State};
use replication::protocol::write_wait::write_quorum;
use replication::scenario::presets::presets;
use replication::scenario::{Ack, ProtocolKind, Scenario};
use serde_json::{Value as Json, json};

use super::{assert_none, shipped, small, small_ones};

/// Each fix that one of the promises offers, once.
fn offered(scenario: &Scenario, promises: &[Promise]) -> Vec<Fix> {
    let mut all = Vec::from_iter(promises.iter().flat_map(|it| candidates(scenario, *it)));
    all.sort_by(|one, other| one.id.cmp(&other.id));
    all.dedup_by(|one, other| one.id == other.id);
    all
}

/// The plain values, the lists and the clients' requests inside some JSON, by pointer.
fn leaves(json: &Json, pointer: &str, all: &mut Vec<(String, Json)>) {
    let is_request = pointer.starts_with("/clients/") || pointer.starts_with("/script/");
    match json.as_object().filter(|_| !is_request) {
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
    promises: &[Promise],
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
    let all = Vec::from_iter(Promise::all());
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
    assert!(test_support::exceeds(fixes, 4_000), "{fixes}");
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
            .map(|fix| system.adapt_fix(fix))
        {
            let mut settings = system
                .support_for(&fix)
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
            let breaks =
                |seed| trial(&changed, seed).of(Promise::ReadYourWrites).state == State::Broken;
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

type Measure = fn(&Scenario) -> u64;

/// What a real setting means, by the words before its value, and what a scenario has in its place.
#[rustfmt::skip]
const MEANINGS: &[(&str, Measure)] = &[
    ("ANY ", followers), ("WAIT ", followers), ("wait_for_replica_count = ", followers), ("synchronous_node_count: ", followers),
    ("TO_COMMIT = ", |it| least_copies(it) - 1), ("min.insync.replicas=", least_copies),
    ("w=", w), ("W = ", w), ("write with the consistency level ", w), ("write and read with the consistency level ", w),
    ("r=", r), ("R = ", r), ("read with the consistency level ", r),
    ("ttl: ", |it| timeout_ms(it) / 1000), ("CrossSubnetThreshold = ", |it| timeout_ms(it) / 1000), ("LeaseTimeout = ", timeout_ms),
    ("down-after-milliseconds ", timeout_ms), ("electionTimeoutMillis: ", timeout_ms), ("--election-timeout=", timeout_ms),
    ("session.timeout.ms=", timeout_ms),
];

fn w(scenario: &Scenario) -> u64 {
    write_quorum(scenario).into()
}

fn r(scenario: &Scenario) -> u64 {
    scenario.settings.r.into()
}

fn followers(scenario: &Scenario) -> u64 {
    w(scenario) - 1
}

fn least_copies(scenario: &Scenario) -> u64 {
    match scenario.settings.ack {
        Ack::InSync { min, .. } => min.into(),
        _ => w(scenario),
    }
}

fn timeout_ms(scenario: &Scenario) -> u64 {
    scenario.settings.failure_timeout_us / 1000
}

/// The number that a setting's text begins with, among `n` copies.
fn value_in(text: &str, n: u64) -> Option<u64> {
    match text.split(|it: char| !it.is_alphanumeric()).next()? {
        "ONE" => Some(1),
        "TWO" => Some(2),
        "THREE" => Some(3),
        "QUORUM" | "quorum" | "majority" => Some(n / 2 + 1),
        "ALL" => Some(n),
        number => number.parse().ok(),
    }
}

/// A preset with `n` copies. Without a leader, it also comes with each size of its quorums.
fn resized(preset: &str, n: u64) -> Vec<Scenario> {
    let scenario = in_system(preset);
    let nodes = match scenario.structure.kind {
        ProtocolKind::MultiLeader => (
            "/regions",
            json!([{ "name": "node-1" }, { "name": "more", "nodes": n - 1 }]),
        ),
        _ => ("/protocol/nodes", json!(n)),
    };
    if scenario.structure.kind != ProtocolKind::Leaderless {
        return vec![scenario.with_all([nodes]).expect(preset)];
    }
    let with_quorums = |size: u64| {
        // A sloppy quorum needs a node without a copy.
        let sizes = [("nodes", n + 1), ("copies", n), ("w", size), ("r", size)];
        let sizes = sizes.map(|(name, size)| (format!("/protocol/{name}"), json!(size)));
        scenario.with_throughout(&sizes).expect(preset)
    };
    (1..=n).map(with_quorums).collect()
}

#[test]
#[ignore = "slow"]
fn a_real_setting_names_the_value_that_is_tested() {
    let (mut wrong, mut compared) = (Vec::new(), [0; MEANINGS.len()]);
    for preset in presets() {
        for (n, scenario) in (2..=7).flat_map(|n| repeat(n).zip(resized(&preset.id, n))) {
            let system = RealSystem::named(&scenario, &preset.id);
            let scenario = scenario
                .with("/protocol/ack/mode", json!("async"))
                .unwrap_or(scenario);
            for fix in offered(&scenario, &Vec::from_iter(scenario.promises())) {
                let fix = system.adapt_fix(fix);
                let tested = fix.applied_to(&scenario).expect("it fits");
                let said = system.support_for(&fix).pop().and_then(|it| it.how);
                let how = said.unwrap_or_default();
                for ((words, actual), count) in MEANINGS.iter().zip(&mut compared) {
                    let named = how.split_once(words).and_then(|it| value_in(it.1, n));
                    *count += u32::from(named.is_some());
                    if named.is_some_and(|named| named != actual(&tested)) {
                        let (id, actual) = (&preset.id, actual(&tested));
                        wrong.push(format!("{id} with {n}: “{how}” runs with {actual}"));
                    }
                }
            }
        }
    }
    assert_none(&wrong);
    for ((words, _), count) in MEANINGS.iter().zip(compared) {
        assert!(count > 0, "no setting has “{words}”");
    }
}
