//! Relations between two runs: if their scenarios mean the same, so do their results.

use std::sync::Arc;

use replication::measure::measure_run;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::survey::{Asked, Surveyor};
use replication::trace::Kind;
use serde_json::{Value as Json, json};

fn finished(document: &Json) -> Box<dyn Run> {
    let scenario = Scenario::from_document(document.clone()).expect("valid");
    let mut run = run::open(Arc::new(scenario), 1);
    run.seek(SimTime(u64::MAX));
    run
}

/// What clients saw.
fn answers(run: &dyn Run) -> Vec<String> {
    let seen = run.records().iter().filter_map(|record| match record.kind {
        Kind::Saw { held, .. } => Some(run.scenario().names.value(held.value)),
        _ => None,
    });
    seen.collect()
}

/// What replicas looked up.
fn lookups(run: &dyn Run) -> Vec<String> {
    let served = run.records().iter().filter_map(|record| match record.kind {
        Kind::Served { held, .. } => Some(run.scenario().names.value(held.value)),
        _ => None,
    });
    served.collect()
}

/// Leaves out convergence, whose monitor compares only what writes have made.
fn broken(run: &dyn Run) -> Vec<Promise> {
    let promises = run.violations().iter().map(|violation| violation.promise);
    promises
        .filter(|promise| *promise != Promise::Convergence)
        .collect()
}

/// How many writes a run loses, and its recovery point in milliseconds. A survey must say the same.
fn losses(document: &Json) -> [u64; 2] {
    let run = finished(document);
    let metrics = measure_run(&*run);
    let mut asked = Asked::staleness();
    asked.losses = true;
    let scenario = Scenario::from_document(document.clone()).expect("valid");
    let mut surveyor = Surveyor::new(&Arc::new(scenario), asked);
    surveyor.add(1..2);
    let survey = surveyor.survey();
    let [writes, us] = [&survey.lost_writes, &survey.lost_us]
        .map(|by_run| by_run.worst.map_or(0, |worst| worst.value));
    let losses = [metrics.acked_writes_lost.into(), metrics.rpo_ms];
    assert_eq!([writes, us.div_ceil(1000)], losses, "{document}");
    losses
}

/// A value is deleted, and read after its tombstones have expired: once as a first value, and once as an early write.
fn deleted(repair: &str, anti_entropy_ms: Option<u32>, script: &Json) -> [Box<dyn Run>; 2] {
    let mut first = json!({
        "version": 1, "title": "Deleted", "script": script, "limits": { "time_ms": 8000 },
        "protocol": {
            "kind": "leaderless", "w": 2, "r": 2, "repair": repair,
            "anti_entropy_ms": anti_entropy_ms, "tombstone_expires_ms": 500,
        },
        "clients": [{ "name": "App", "does": [
            { "wait_ms": 1000, "write": { "item": null } },
            { "wait_ms": 4000, "read": ["item"], "ask": ["B", "C"] },
            { "wait_ms": 500, "read": ["item"], "ask": ["A", "B"] },
        ] }],
    });
    let mut early = first.clone();
    first["start"] = json!({ "item": "there" });
    let writer = json!({ "name": "Early", "does": [{ "write": { "item": "there" } }] });
    early["clients"] = json!([first["clients"][0], writer]);
    [finished(&first), finished(&early)]
}

#[test]
fn a_first_value_comes_back_like_an_early_write() {
    let script = json!([{ "at_ms": 900, "crash": "C" }, { "at_ms": 3000, "restart": "C" }]);
    for repair in ["off", "background", "contacted", "write_back"] {
        for anti_entropy_ms in [None, Some(500)] {
            let [first, early] = deleted(repair, anti_entropy_ms, &script);
            let [first, early] =
                [&*first, &*early].map(|run| (answers(run), lookups(run), broken(run)));
            assert_eq!(first, early, "{repair}, {anti_entropy_ms:?}");
            assert_eq!(first.0[0], "there");
        }
    }
}

#[test]
fn a_lost_disk_does_not_bring_a_deleted_first_value_back() {
    let script = json!([{ "at_ms": 900, "crash": "C", "lose_disk": true }, { "at_ms": 3000, "restart": "C" }]);
    for run in deleted("contacted", Some(500), &script) {
        assert_eq!(answers(&*run), ["nothing"; 2]);
        assert_eq!(broken(&*run), []);
    }
}

#[test]
fn a_write_in_flight_is_lost_only_if_its_message_is() {
    let slow = json!({ "replication_lag_ms": 300, "lag_split": { "on_wire": 1 }, "jitter": 1 });
    for (mut protocol, network) in [
        (json!({ "kind": "single_leader" }), slow.clone()),
        (json!({ "kind": "multi_leader" }), slow),
        (
            json!({ "kind": "leaderless", "w": 1, "r": 1, "coordinator": "node" }),
            json!({}),
        ),
    ] {
        protocol["names"] = json!(["A", "B"]);
        // Before and after the client hears "done".
        for (crash_ms, drops) in [(115, false), (200, false), (200, true)] {
            let document = json!({
                "version": 1, "title": "On its way", "protocol": protocol, "network": network,
                "clients": [
                    { "name": "Alice", "does": [{ "wait_ms": 100, "write": { "photo": "cat" }, "via": "A" }] },
                    { "name": "Bob", "does": [{ "wait_ms": 800, "read": ["photo"], "ask": ["B"] }] },
                ],
                "script": [
                    { "at_ms": 0, "slow": "A", "from": "B", "by_ms": 100 },
                    { "at_ms": crash_ms, "crash": "A", "lose_disk": true, "drops_messages": drops },
                ],
                "limits": { "time_ms": 1500 },
            });
            let seen = if drops { "nothing" } else { "cat" };
            assert_eq!(answers(&*finished(&document)), [seen], "{document}");
            assert_eq!(losses(&document)[0], u64::from(drops), "{document}");
        }
    }
}

#[test]
fn the_recovery_point_of_two_failures_is_that_of_the_worse_one() {
    let cut = |at_ms: u32| json!({ "at_ms": at_ms, "cut": ["leader", "Shop"] });
    for first in [json!({ "at_ms": 1000, "crash": "leader" }), cut(1000)] {
        let mut document = json!({
            "version": 1, "title": "Two failures",
            "protocol": { "kind": "single_leader", "failure_timeout_ms": 300 },
            "network": { "replication_lag_ms": 200, "lag_split": { "unsent": 1 }, "jitter": 1, "client_timeout_ms": 300 },
            "clients": [{ "name": "Shop", "random": { "writes_per_s": 20, "keys": ["order"] } }],
            "script": [first, { "at_ms": 2000, "heal": "all" }, { "at_ms": 2000, "restart": "L" }, cut(5000)],
            "limits": { "time_ms": 4900 },
        });
        let [writes_of_one, _] = losses(&document);
        document["limits"]["time_ms"] = json!(7000);
        let [writes, recovery_point_ms] = losses(&document);
        assert!(0 < writes_of_one && writes_of_one < writes);
        // The second leader is alone for 2 s, and 200 ms of its writes were unsent.
        assert!(
            (1800..=2200).contains(&recovery_point_ms),
            "{recovery_point_ms}"
        );
    }
}

#[test]
fn a_restarted_leader_has_no_more_of_a_lease_than_a_paused_one() {
    let broken_after = |stop: &str, start: &str, fencing: bool| {
        broken(&*finished(&json!({
            "version": 1, "title": "T", "limits": { "time_ms": 9000 },
            "protocol": { "kind": "single_leader", "promotion": "reachable", "replaced_leader": "goes_on", "fencing": fencing },
            "clients": [
                { "name": "App", "does": [{ "wait_ms": 4000, "write": { "a": 1 }, "via": "F1" }] },
                { "name": "Job", "does": [{ "wait_ms": 6001, "write": { "b": 2 }, "via": "L" }] },
            ],
            "script": [{ "at_ms": 500, stop: "L" }, { "at_ms": 510, "promote": "F1", "forced": true }, { "at_ms": 6000, start: "L" }],
        })))
    };
    for fencing in [false, true] {
        let restarted = broken_after("crash", "restart", fencing);
        assert_eq!(restarted, broken_after("pause", "resume", fencing));
        assert_eq!(restarted.is_empty(), fencing);
    }
}

#[test]
fn a_stopped_replica_has_the_backlog_of_a_slow_one() {
    for (backlog, is_safe) in [
        ("instant", true),
        ("served_stale", false),
        ("discarded", false),
    ] {
        let [stopped, slow] = [("not_applying", json!(["F1"])), ("apply_ms", json!(30_000))].map(|(field, value)| {
            let run = finished(&json!({
                "version": 1, "title": "T",
                "protocol": { "kind": "single_leader", "nodes": 2, "promotion": "reachable", "backlog": backlog, field: value },
                "clients": [{ "name": "App", "does": [{ "write": { "x": 1 } }, { "wait_ms": 5000, "read": ["x"], "ask": ["F1"] }] }],
                "script": [{ "at_ms": 1000, "crash": "L" }],
            }));
            (answers(&*run), broken(&*run))
        });
        assert_eq!(stopped, slow, "{backlog}");
        assert_eq!(stopped.1.is_empty(), is_safe, "{backlog}");
    }
}
