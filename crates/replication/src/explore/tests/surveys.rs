//! Checks that search and survey agree: if the search proves that something can't happen, it never happens in
//! many runs of the ordinary engine.

use std::sync::Arc;

use serde_json::json;

use super::{leaderless, one_leader, search, shortest};
use crate::explore::{Bounds, FaultBounds};
use crate::promise::Promise;
use crate::scenario::Scenario;
use crate::survey::{Asked, Surveyor};

/// How many runs test a promise, and how many break it. What can happen does so soon. What can't is looked for in many
/// more runs.
fn surveyed(scenario: &Scenario, promise: Promise, can_happen: bool) -> (u64, u64) {
    let asked = Asked {
        promises: vec![promise],
        ..Asked::staleness()
    };
    let mut surveyor = Surveyor::new(&Arc::new(scenario.clone()), asked);
    let more = test_support::sweep(1..100).filter(|_| !can_happen);
    for thousand in std::iter::once(0).chain(more) {
        surveyor.add(thousand * 1_000..(thousand + 1) * 1_000);
    }
    let runs = &surveyor.survey().promises[0].runs;
    (runs.tests, runs.hits)
}

#[test]
fn quorums_that_write_back_are_linearizable_in_every_run_too() {
    // Very different delays, so that many messages overtake others.
    let wild = [
        (
            "/network",
            json!({ "replication_lag_ms": 30, "peer_ms": 10, "jitter": 40 }),
        ),
        ("/clients/1/does/0/wait_ms", json!(20)),
    ];
    for (repair, can_happen) in [("off", true), ("write_back", false)] {
        let scenario = leaderless(2, 2, repair);
        let answer = search(&scenario, Promise::Linearizable, Bounds::default());
        assert_eq!(shortest(&answer).is_some(), can_happen);
        let timed = scenario.with_all(wild.clone()).unwrap();
        let (tests, hits) = surveyed(&timed, Promise::Linearizable, can_happen);
        assert!(tests > 100, "{tests}");
        assert_eq!(hits > 0, can_happen, "{repair}: {hits} of {tests}");
    }
}

#[test]
fn a_majority_loses_nothing_in_any_run_either() {
    let clients = json!([{ "name": "Alice", "does": [{ "write": { "x": 1 } }] }]);
    let faults = FaultBounds {
        elections: 1,
        ..FaultBounds::default()
    };
    let crash = [
        (
            "/network",
            json!({ "replication_lag_ms": 40, "jitter": 10 }),
        ),
        ("/script", json!([{ "at_ms": 30, "crash": "leader" }])),
        ("/limits", json!({ "time_ms": 3_000 })),
    ];
    for (ack, can_happen) in [("async", true), ("quorum", false)] {
        let scenario = one_leader(ack, clients.clone());
        let bounds = Bounds {
            faults,
            ..Bounds::default()
        };
        let answer = search(&scenario, Promise::NoAckedWriteLost, bounds);
        assert_eq!(shortest(&answer).is_some(), can_happen);
        let timed = scenario.with_all(crash.clone()).unwrap();
        let (tests, hits) = surveyed(&timed, Promise::NoAckedWriteLost, can_happen);
        assert!(tests > 0);
        assert_eq!(hits > 0, can_happen, "{ack}: {hits} of {tests}");
    }
}
