//! Locks, groups and stalled followers: what `crates/dev/conformance` does not already hold against real servers.

use std::sync::Arc;

use replication::measure::{Metrics, measure_run};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::Kind;
use serde_json::{Value as Json, json};

fn ran(mut document: Json, seed: u64) -> Box<dyn Run> {
    (document["version"], document["title"]) = (json!(1), json!("T"));
    let mut run = run::open(
        Arc::new(Scenario::from_document(document).expect("valid")),
        seed,
    );
    run.seek(SimTime(u64::MAX));
    run
}

/// A client writes twice a second for 100 s.
fn busy(preset: &str, script: &[Json]) -> Box<dyn Run> {
    let clients = json!([{ "name": "App", "random": { "writes_per_s": 2, "keys": ["x"] } }]);
    ran(
        json!({ "preset": preset, "clients": clients, "script": script, "limits": { "time_ms": 100_000 } }),
        1,
    )
}

fn metrics(preset: &str, script: &[Json]) -> Metrics {
    measure_run(busy(preset, script).as_ref())
}

fn each(at_ms: u64, action: &str, nodes: [&str; 3]) -> Vec<Json> {
    nodes
        .map(|node| json!({ "at_ms": at_ms, action: node }))
        .into()
}

#[test]
fn patroni_needs_most_of_its_store_and_leads_again_soon_after_that_is_back() {
    let store = ["manager", "manager 2", "manager 3"];
    let down = each(5_000, "crash", store);
    assert_eq!(metrics("patroni", &down[..1]).rto_ms, 0);
    assert_eq!(metrics("patroni", &down[..2]).rto_ms, 80_000);
    let back = metrics("patroni", &[down, each(45_000, "restart", store)].concat());
    assert!((25_000..36_000).contains(&back.rto_ms), "{back:?}");
}

#[test]
fn patroni_steps_down_after_loop_wait_and_retry_timeout_however_long_its_ttl_is() {
    let outage_s = |preset: &str, protocol: Json| {
        let store = ["manager", "manager 2", "manager 3"];
        let script = [each(5_000, "pause", store), each(65_000, "resume", store)].concat();
        let document = json!({
            "preset": preset, "protocol": protocol, "script": script, "limits": { "time_ms": 80_000 },
            "clients": [{ "name": "App", "does": [{ "wait_ms": 75_000, "write": { "x": 1 } }] }],
        });
        measure_run(ran(document, 1).as_ref()).rto_ms / 1000
    };
    let ttl = json!({ "failure_timeout_ms": 120_000 });
    // The last renewal is at 0 s, so it steps down at 20 s. It leads again within one loop after 65 s.
    assert!((45..=55).contains(&outage_s("patroni", ttl.clone())));
    assert_eq!(outage_s("patroni@5", ttl), 0);
    let patient = json!({ "failure_timeout_ms": 150_000, "lock_retry_ms": 70_000 });
    assert_eq!(outage_s("patroni", patient), 0);
}

#[test]
fn restarted_members_stay_offline_unless_their_group_has_a_majority_without_them() {
    let restarts = |nodes: [&str; 2], second_ms: u64| {
        Vec::from_iter(
            nodes
                .into_iter()
                .zip([5_000, second_ms])
                .flat_map(|(node, at_ms)| {
                    [
                        json!({ "at_ms": at_ms, "crash": node }),
                        json!({ "at_ms": at_ms + 500, "restart": node }),
                    ]
                }),
        )
    };
    let (group, secondaries) = ("mysql-group-replication", ["F1", "F2"]);
    for (preset, nodes) in [
        (group, secondaries),
        ("mysql-multi-primary", ["node-2", "node-3"]),
    ] {
        let together = metrics(preset, &restarts(nodes, 5_000));
        assert_eq!(together.rto_ms / 1000, 95, "{preset}");
        let in_turn = metrics(preset, &restarts(nodes, 30_000));
        assert!(in_turn.rto_ms < 5_000, "{preset}: {in_turn:?}");
    }
    let mut script = restarts(secondaries, 5_000);
    assert!(metrics("mysql-group-replication@5", &script).rto_ms < 5_000);
    script.push(json!({ "at_ms": 50_000, "promote": "F1", "forced": true }));
    assert_eq!(metrics(group, &script).rto_ms / 1000, 45);
}

#[test]
fn the_stall_of_galera_counts_as_an_outage_each_time_that_a_member_goes() {
    let script = [(5_000, "crash"), (20_000, "restart"), (40_000, "pause")]
        .map(|(at_ms, action)| json!({ "at_ms": at_ms, action: "node-3" }));
    let twice = metrics("galera", &script);
    assert!(
        (9_000..13_000).contains(&twice.without_service_ms),
        "{twice:?}"
    );
    assert_eq!(metrics("galera@4", &script).without_service_ms, 0);
}

#[test]
fn galera_stalls_at_any_cut_link_and_then_relays_without_an_election() {
    for (one, other) in [
        ("node-1", "node-2"),
        ("node-1", "node-3"),
        ("node-2", "node-3"),
    ] {
        let writer =
            json!({ "name": "A", "region": one, "random": { "keys": ["x"], "writes_per_s": 10 } });
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "preset": "galera", "clients": [writer],
            "network": { "client_timeout_ms": 20_000 }, "limits": { "time_ms": 15_000 },
            "script": [{ "at_ms": 2_500, "cut": one, "from": other }],
        }));
        let mut run = run::open(Arc::new(scenario.unwrap()), 1);
        run.seek(SimTime(u64::MAX));
        let waited_ms = measure_run(run.as_ref()).writers_waited_ms;
        assert!(
            (2_400..5_000).contains(&waited_ms),
            "{one}, {other}: {waited_ms}"
        );
        let is_upheaval = |kind| {
            matches!(
                kind,
                Kind::Suspected { .. }
                    | Kind::Standby {
                        connected: false,
                        ..
                    }
            )
        };
        assert!(!run.records().iter().any(|record| is_upheaval(record.kind)));
    }
}

#[test]
fn a_group_whose_members_have_all_restarted_waits_for_its_operator() {
    let all = ["L", "F1", "F2"];
    let bootstrap = json!({ "at_ms": 80_000, "promote": "F1", "forced": true });
    let script = [
        each(5_000, "crash", all),
        each(8_000, "restart", all),
        vec![bootstrap],
    ]
    .concat();
    assert_eq!(
        metrics("mysql-group-replication", &script).rto_ms / 1000,
        75
    );
}

#[test]
fn the_winner_of_an_election_in_mongodb_fetches_what_one_secondary_has() {
    let lost = |preset: &str| {
        let document = json!({
            "preset": preset, "protocol": { "nodes": 5 }, "limits": { "time_ms": 40_000 },
            "clients": [{ "name": "Ann", "does": [{ "wait_ms": 1200, "write": { "x": 1 } }] }],
            "script": [{ "at_ms": 1000, "cut": "L", "from": ["F1", "F2", "F3"] }, { "at_ms": 2000, "crash": "L" }],
        });
        (0..50)
            .filter(|seed| {
                ran(document.clone(), *seed)
                    .verdict(Promise::NoAckedWriteLost)
                    .state
                    == State::Broken
            })
            .count()
    };
    assert!(lost("mongodb-w1@4") > 35);
    assert_eq!(lost("mongodb-w1"), 0);
}

#[test]
fn a_follower_that_has_stopped_applying_stays_behind_after_a_restart_until_it_is_repaired() {
    let read = json!({ "wait_ms": 1000, "read": ["x"], "ask": ["F1"] });
    let run = ran(
        json!({
            "protocol": { "kind": "single_leader", "ack": { "mode": "sync" }, "not_applying": ["F1"] },
            "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, read, read, read] }],
            "script": [
                { "at_ms": 1300, "crash": "F1" }, { "at_ms": 1400, "restart": "F1" },
                { "at_ms": 2600, "set": { "/protocol/not_applying": [] } },
            ],
        }),
        1,
    );
    let shown = run.records().iter().filter_map(|record| match record.kind {
        Kind::Saw { held, .. } => Some(held.write.is_some()),
        _ => None,
    });
    assert_eq!(Vec::from_iter(shown), [false, false, true]);
    assert!(
        run.violations()[0]
            .sentence
            .contains("F1 had stopped applying"),
        "{:?}",
        run.violations()
    );
}
