//! A crash loses more or less depending on where replication lag occurs. How much readers miss depends on how
//! long the lag is.

use std::collections::BTreeMap;
use std::sync::Arc;

use replication::measure::{Metrics, measure};
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::{Kind, Record};
use serde_json::{Value as Json, json};

fn scenario(document: Json) -> Arc<Scenario> {
    Arc::new(Scenario::from_document(document).expect("valid"))
}

fn whole_run(scenario: &Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(SimTime(u64::MAX));
    run
}

fn measured(run: &dyn Run) -> Metrics {
    measure(run.records(), run.violations(), run.now())
}

/// Eleven clients write 33 times a second. Their asynchronous leader dies, and a failover manager promotes
/// the better of two followers.
fn dying_leader(lag_ms: u64, split: Json, timeout_ms: u64) -> Arc<Scenario> {
    let client = |i| {
        json!({ "name": format!("client {i}"),
            "random": { "writes_per_s": 3, "reads_per_s": 0, "keys": ["a"] } })
    };
    let clients: Vec<Json> = (0..11).map(client).collect();
    scenario(json!({
        "version": 1, "title": "A leader dies",
        "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": "async" },
            "promotion": "reachable", "failure_timeout_ms": timeout_ms },
        "network": { "replication_lag_ms": lag_ms, "jitter": 1, "lag_split": split, "client_ms": 1 },
        "clients": clients,
        "script": [ { "at_ms": 7000, "crash": "leader" } ],
        "limits": { "time_ms": 7000 + timeout_ms + 500 },
    }))
}

/// How many acknowledged writes are lost: the median of 100 seeds.
fn lost(lag_ms: u64, split: &Json, timeout_ms: u64) -> u32 {
    let scenario = dying_leader(lag_ms, split.clone(), timeout_ms);
    let lost = |seed| measured(whole_run(&scenario, seed).as_ref()).acked_writes_lost;
    let mut lost: Vec<u32> = (0..100).map(lost).collect();
    lost.sort_unstable();
    lost[50]
}

#[test]
#[ignore = "slow"]
fn a_crash_loses_what_was_not_sent_and_nothing_else_whenever_the_failover_comes() {
    let unsent = json!({ "unsent": 1 });
    let unapplied = json!({ "unapplied": 1 });
    // The lag, where it occurs, and how many writes are lost: 33 for each second that writes wait to be sent.
    let table = [
        (40, &unsent, 1..=3),
        (1_000, &unsent, 25..=41),
        (5_000, &unsent, 130..=200),
        (40, &unapplied, 0..=0),
        (1_000, &unapplied, 0..=0),
        (5_000, &unapplied, 0..=0),
        // Half of the lag is at each end.
        (5_000, &Json::Null, 65..=100),
    ];
    for (lag_ms, split, expected) in table {
        for timeout_ms in test_support::sweep([400, 3_000, 30_000]) {
            let lost = lost(lag_ms, split, timeout_ms);
            assert!(
                expected.contains(&lost),
                "{lost} lost at {lag_ms} ms, {split}, failover after {timeout_ms} ms"
            );
        }
    }
}

#[test]
fn a_leader_goes_on_sending_while_the_wire_is_slow() {
    let scenario = dying_leader(5, json!({ "on_wire": 1 }), 10_000);
    let mut document = scenario.document.clone();
    let script = document["script"].as_array_mut().expect("a script");
    // This is much longer than the time after which a message is sent again.
    let spike = json!({ "at_ms": 3_000, "set": { "/network/replication_lag_ms": 5_000 } });
    script.insert(0, spike);
    let scenario = self::scenario(document);
    for seed in 0..20 {
        let lost = measured(whole_run(&scenario, seed).as_ref()).acked_writes_lost;
        assert!(lost <= 1, "seed {seed}: {lost} writes lost");
    }
}

#[test]
fn what_comes_faster_than_a_stream_can_take_waits_at_the_leader_and_is_lost_with_it() {
    let at_rate = |per_s: Json| {
        let scenario = dying_leader(10, Json::Null, 400);
        let scenario = scenario.with("/network/stream_writes_per_s", per_s);
        let scenario = Arc::new(scenario.expect("valid"));
        measured(whole_run(&scenario, 1).as_ref()).acked_writes_lost
    };
    // There are about 230 writes in 7 s, of which 70 were sent.
    assert!((130..=190).contains(&at_rate(json!(10))));
    assert!(at_rate(json!(100)) <= 3);
    assert!(at_rate(Json::Null) <= 3);
}

/// Alice writes, hears "done", and reads from any of three replicas 50, 200 and 1,000 ms later. Other clients
/// may write at the same time.
fn one_who_looks(others_per_s: u32) -> Arc<Scenario> {
    let mut clients = vec![json!({ "name": "Alice", "does": [
        { "wait_ms": 300, "write": { "a": 1 } },
        { "wait_ms": 50, "read": ["a"] }, { "wait_ms": 140, "read": ["a"] }, { "wait_ms": 790, "read": ["a"] }
    ] })];
    clients.extend((0..others_per_s / 8).map(|i| {
        json!({ "name": format!("other {i}"), "random": { "writes_per_s": 8, "reads_per_s": 0, "keys": ["b"] } })
    }));
    scenario(json!({
        "version": 1, "title": "Own writes",
        "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": "async" } },
        "network": { "replication_lag_ms": 40, "jitter": 10, "client_ms": 5, "client_jitter": 1 },
        "reads": { "policy": "any" },
        "clients": clients,
        "limits": { "time_ms": 1500 },
    }))
}

/// The probability that a log-normal delay is longer than `ms`, with a median of 40 ms and a 99th percentile
/// of 400 ms.
fn longer_than(ms: f64) -> f64 {
    let sigma = libm::log(10.0) / 2.326_347_874;
    0.5 * libm::erfc(libm::log(ms / 40.0) / sigma / std::f64::consts::SQRT_2)
}

#[test]
#[ignore = "a figure from 10,000 runs"]
fn weekly_how_often_ones_own_write_is_missing_is_a_matter_of_lag_and_not_of_load() {
    const SEEDS: u64 = 10_000;
    for others_per_s in test_support::sweep([0, 32]) {
        let scenario = one_who_looks(others_per_s);
        let mut stale = [0u32; 3];
        for seed in 0..SEEDS {
            let run = whole_run(&scenario, seed);
            let alice = seen_by_first_client(run.as_ref());
            assert_eq!(alice.len(), 3, "seed {seed}");
            for (count, has_it) in stale.iter_mut().zip(alice) {
                *count += u32::from(!has_it);
            }
        }
        for (wait_ms, count) in [50.0, 200.0, 1000.0].into_iter().zip(stale) {
            // "Done" and the read request take 5 ms each. The leader's disk takes 1 ms, and so do the
            // follower's disk and applying. Two of the three replicas are followers.
            let expected = 2.0 / 3.0 * longer_than(wait_ms + 10.0 + 1.0 - 2.0);
            let found = f64::from(count) / SEEDS as f64;
            let error = f64::sqrt(expected * (1.0 - expected) / SEEDS as f64);
            assert!(
                (found - expected).abs() <= 3.0 * error,
                "{found} instead of {expected} ± {error} after {wait_ms} ms, with {others_per_s} other writes a second"
            );
        }
    }
}

/// For each answer that the first client got: whether the key had a value.
fn seen_by_first_client(run: &dyn Run) -> Vec<bool> {
    let seen = run.records().iter().filter_map(|record| match record.kind {
        Kind::Saw { op, held, .. } if op.client.0 == 0 => Some(held.write.is_some()),
        _ => None,
    });
    seen.collect()
}

#[test]
fn an_acknowledgement_costs_what_the_network_costs_and_not_the_followers_lag() {
    let median_us = |lag_ms: u64| {
        let scenario = scenario(json!({
            "version": 1, "title": "One standby",
            "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": "standbys", "any": 1 } },
            "network": { "replication_lag_ms": lag_ms, "jitter": 1, "peer_ms": 2, "client_ms": 1 },
            "clients": [ { "name": "Alice", "random": { "writes_per_s": 20, "reads_per_s": 0, "keys": ["a"] } } ],
            "limits": { "time_ms": 5000 },
        }));
        let latency = measured(whole_run(&scenario, 1).as_ref()).write_latency_us;
        latency.expect("writes were acknowledged").p50
    };
    // The way to the leader and back takes 1 ms each, the way to the standby and back 2 ms each, and the
    // standby's disk 1 ms.
    assert_eq!(median_us(40), 7_000);
    assert_eq!(median_us(5_000), 7_000);
}

/// Several clients write to an asynchronous or a synchronous leader, which crashes after 60 s.
fn with_spikes(ack: Json, spikes: Json) -> Arc<Scenario> {
    let client = |i| {
        json!({ "name": format!("client {i}"),
            "random": { "writes_per_s": 5, "reads_per_s": 0, "keys": ["a"] } })
    };
    let clients: Vec<Json> = (0..4).map(client).collect();
    scenario(json!({
        "version": 1, "title": "Lag that rises now and then",
        "protocol": { "kind": "single_leader", "nodes": 3, "ack": ack, "failure_timeout_ms": 2000 },
        "network": { "replication_lag_ms": 40, "jitter": 1, "client_ms": 1, "lag_spikes": spikes },
        "clients": clients,
        "script": [ { "at_ms": 60_000, "crash": "leader" } ],
        "limits": { "time_ms": 70_000 },
    }))
}

/// For each write and each follower: how long after the leader had it on disk reads there showed it. Only of the first
/// leader.
fn lags_ms(run: &dyn Run) -> Vec<u64> {
    let (mut persisted, mut lags) = (BTreeMap::new(), Vec::new());
    let mut shown = [0, 0];
    for record in run.records() {
        match record.kind {
            Kind::Persisted { node, position, .. } if node.0 == 0 && position.epoch == 1 => {
                persisted.insert(position.index, record.at);
            }
            Kind::Applied { node, position, .. } if node.0 > 0 && position.epoch == 1 => {
                let shown = &mut shown[usize::from(node.0) - 1];
                let newly = persisted.range(*shown + 1..=position.index);
                lags.extend(newly.map(|(_, at)| record.at.since_us(*at) / 1_000));
                *shown = position.index;
            }
            _ => {}
        }
    }
    lags
}

#[test]
fn now_and_then_the_lag_rises_as_far_as_the_scenario_says() {
    let spikes = json!({ "to_ms": 5000, "every_ms": 20_000 });
    for (split, loses) in [(json!({ "unapplied": 1 }), false), (Json::Null, true)] {
        let scenario = with_spikes(json!({ "mode": "async" }), spikes.clone());
        let scenario = scenario.with("/network/lag_split", split.clone());
        let scenario = Arc::new(scenario.expect("valid"));
        let runs: Vec<_> = (0..20).map(|seed| whole_run(&scenario, seed)).collect();
        let lags: Vec<u64> = runs.iter().flat_map(|run| lags_ms(run.as_ref())).collect();
        let worst = lags.iter().max().expect("some writes");
        assert!((4_900..=5_050).contains(worst), "{worst} ms, {split}");
        // It is high for 5 of 20 s, and less if two spikes overlap.
        let high = lags.iter().filter(|lag| **lag > 60).count() as f64 / lags.len() as f64;
        assert!(
            (0.17..0.26).contains(&high),
            "{high} of all writes, {split}"
        );
        // A crash within a spike loses what the leader has not sent.
        let lost = runs
            .iter()
            .map(|run| measured(run.as_ref()).acked_writes_lost);
        assert_eq!(lost.max() > Some(5), loses, "{split}");
    }
}

#[test]
#[ignore = "slow"]
fn a_crash_loses_much_more_often_if_all_followers_are_late_at_once() {
    let large_losses = |together: bool| {
        let spikes = json!({ "to_ms": 5000, "every_ms": 20_000, "together": together });
        let scenario = with_spikes(json!({ "mode": "async" }), spikes).with_all([
            ("/script/0/at_ms", json!(6000)),
            ("/limits/time_ms", json!(16_000)),
        ]);
        let scenario = Arc::new(scenario.expect("valid"));
        let lost = |seed| measured(whole_run(&scenario, seed).as_ref()).acked_writes_lost;
        (0..300).map(lost).filter(|lost| *lost > 5).count()
    };
    // A follower is far behind for a little less than a quarter of the time. For two that are late independently, that
    // is a twentieth.
    let (together, alone) = (large_losses(true), large_losses(false));
    assert!((48..=90).contains(&together), "{together} of 300");
    assert!((5..=28).contains(&alone), "{alone} of 300");
}

/// How long clients waited for "done" before the leader crashed, in milliseconds.
fn waits_ms(run: &dyn Run) -> Vec<u64> {
    let (mut invoked, mut waits) = (BTreeMap::new(), Vec::new());
    for record in run
        .records()
        .iter()
        .filter(|record| record.at.0 < 60_000_000)
    {
        match record.kind {
            Kind::Invoked { op, .. } => {
                invoked.insert(op, record.at);
            }
            Kind::Ended { op, .. } => waits.push(record.at.since_us(invoked[&op]) / 1_000),
            _ => {}
        }
    }
    waits
}

#[test]
fn done_waits_for_a_spike_only_if_it_needs_a_follower_that_has_not_got_the_write() {
    let spikes = json!({ "to_ms": 5000, "every_ms": 20_000 });
    let places = [
        // Half of the lag is at the leader.
        (Json::Null, 2_200),
        (json!({ "unsent": 1 }), 4_500),
        (json!({ "on_wire": 1 }), 4_500),
        (json!({ "unapplied": 1 }), 0),
    ];
    for (split, late_ms) in &places {
        for mode in ["async", "sync"] {
            let run = |spikes: &Json, seed: u64| {
                let scenario = with_spikes(json!({ "mode": mode }), spikes.clone());
                let scenario = scenario.with("/network/lag_split", split.clone());
                let scenario =
                    scenario.and_then(|it| it.with("/network/client_timeout_ms", json!(9000)));
                whole_run(&Arc::new(scenario.expect("valid")), seed)
            };
            let is_late = mode == "sync" && *late_ms > 0;
            for seed in 0..2 {
                let (calm, spiky) = (run(&Json::Null, seed), run(&spikes, seed));
                let worst = lags_ms(spiky.as_ref()).into_iter().max();
                assert!(
                    worst > Some(4_500),
                    "{mode}, {split}, seed {seed}: {worst:?}"
                );
                let (calm, waits) = (waits_ms(calm.as_ref()), waits_ms(spiky.as_ref()));
                if is_late {
                    let worst = waits.iter().max();
                    assert!(worst > Some(late_ms), "{split}, seed {seed}: {worst:?}");
                } else {
                    assert!(
                        calm == waits,
                        "{mode}, {split}, seed {seed}: clients wait for longer"
                    );
                }
            }
        }
    }
}

#[test]
fn a_spike_does_not_delay_a_failover() {
    let spikes = json!({ "to_ms": 5000, "every_ms": 10_000 });
    for mode in ["async", "sync"] {
        for seed in 0..5 {
            let run = whole_run(&with_spikes(json!({ "mode": mode }), spikes.clone()), seed);
            let is_promoted = |record: &&Record| {
                record.at.0 > 60_000_000 && matches!(record.kind, Kind::Promoted { .. })
            };
            let promoted = run.records().iter().find(is_promoted);
            let at = promoted.expect("a new leader").at;
            // Each replica waits for up to half of the timeout more, and the first one may lack a write.
            assert!(at.0 < 66_000_000, "{mode}, seed {seed}: {at:?}");
        }
    }
}
