//! Checks how often a leaderless read after a write misses it. The results are compared with published
//! figures, a formula, and a plain Monte Carlo routine. The published figures are from Bailis et al.,
//! "Probabilistically bounded staleness for practical partial quorums" (VLDB 2012), for one write and one
//! read.

#[path = "../../../examples/survey/monte_carlo.rs"]
mod monte_carlo;

use std::sync::Arc;

use monte_carlo::{Quorum, Random};
use replication::scenario::Scenario;
use replication::survey::{Asked, Estimate, Surveyor};
use serde_json::{Value as Json, json};

/// One write, and a read `wait_ms` after it was acknowledged. As in the paper, the client is at the coordinator.
fn scenario(protocol: &Json, wait_ms: u64) -> Arc<Scenario> {
    let mut protocol = protocol.clone();
    protocol["kind"] = "leaderless".into();
    if protocol["legs"].is_object() {
        protocol["disk_ms"] = 0.into();
    }
    let document = json!({
        "version": 1, "title": "One write, one read", "protocol": protocol,
        "network": { "client_ms": 0 },
        "clients": [ { "name": "Alice", "does": [
            { "write": { "a": 1 } }, { "wait_ms": wait_ms, "read": ["a"] }
        ] } ],
    });
    Arc::new(Scenario::from_document(document).expect("valid"))
}

/// The share of such reads that miss the write.
fn missed(protocol: &Json, wait_ms: u64, seeds: u64) -> Estimate {
    let mut surveyor = Surveyor::new(&scenario(protocol, wait_ms), Asked::staleness());
    surveyor.add(0..seeds);
    let stale = surveyor.survey().stale.estimate();
    stale.expect("each run has a read")
}

/// Whether the truth is within three standard errors. The seeds are fixed, so the answer never changes.
fn is_met(found: Estimate, truth: f64) -> bool {
    let error = (found.high - found.low) / 2.0 / 1.96;
    (found.value - truth).abs() < 3.0 * error
}

#[test]
fn measured_systems_are_as_stale_as_published() {
    let published = [
        ("lnkd_ssd", 0, 97.4),
        ("lnkd_disk", 0, 43.9),
        ("lnkd_disk", 10, 92.5),
        ("ymmr", 0, 89.3),
        ("wan", 0, 33.0),
    ];
    for (legs, wait_ms, expected) in published {
        let protocol = json!({ "nodes": 3, "w": 1, "r": 1, "legs": legs });
        let found = 100.0 - 100.0 * missed(&protocol, wait_ms, 10_000).value;
        assert!(
            (found - expected).abs() < 1.5,
            "{legs} after {wait_ms} ms: {found} % instead of {expected} %"
        );
    }
}

#[test]
fn a_disk_comes_on_top_of_measured_legs_only_if_the_scenario_names_it() {
    let median_us = |mut protocol: Json| {
        (protocol["w"], protocol["legs"]) = (1.into(), "lnkd_ssd".into());
        let mut surveyor = Surveyor::new(&scenario(&protocol, 0), Asked::all());
        surveyor.add(0..500);
        surveyor
            .survey()
            .write_latency
            .all()
            .quantile(0.5)
            .expect("writes")
    };
    // Two legs of about a quarter of a millisecond.
    assert!((470..520).contains(&median_us(json!({}))));
    assert!((5470..5520).contains(&median_us(json!({ "disk_ms": 5, "disk_jitter": 1 }))));
    assert!((1470..1520).contains(&median_us(json!({ "disk_jitter": 1 }))));
}

fn exponential(means_ms: [f64; 4]) -> Json {
    let [w, a, r, s] = means_ms.map(|mean_ms| json!({ "exponential": { "mean_ms": mean_ms } }));
    json!({ "w": w, "a": a, "r": r, "s": s })
}

/// N = 3, R = W = 1, and all four legs exponential with the same mean m. A read that begins t after "done" asks all copies
/// and takes the first response, from copy j.
///
/// It misses the write if the write reaches j later than `done + t + r`, where `r` is how long the request took. Then the
/// "done" came from one of the other two copies. Exponential delays have no memory, so the chance is the product of
/// - `exp(-t / m)`;
/// - `E[exp(-M / m)] = 10/27`, where `M` is the earlier acknowledgement of two copies;
/// - `E[exp(-r / m)] = 193/288`, for the request of the first response of three.
#[test]
fn exponential_delays_give_what_the_formula_says() {
    let protocol = json!({ "nodes": 3, "w": 1, "r": 1, "legs": exponential([20.0; 4]) });
    for wait_ms in test_support::sweep([0, 5, 20, 60]) {
        let truth = 10.0 / 27.0 * 193.0 / 288.0 * libm::exp(-(wait_ms as f64) / 20.0);
        let found = missed(&protocol, wait_ms, 100_000);
        assert!(
            is_met(found, truth),
            "after {wait_ms} ms: {found:?} instead of {truth}"
        );
    }
}

/// The same as [`missed`], but from the plain routine.
fn baseline<const N: usize>(w: usize, r: usize, means_ms: [f64; 4], after_ms: f64) -> f64 {
    const TRIALS: u32 = 2_000_000;
    let (mut random, quorum) = (
        Random(1),
        Quorum::<N> {
            w,
            r,
            means_ms,
            after_ms,
        },
    );
    let stale = (0..TRIALS).filter(|_| quorum.is_stale(&mut random));
    stale.count() as f64 / f64::from(TRIALS)
}

#[test]
#[ignore = "slow"]
fn other_quorums_are_as_stale_as_in_a_plain_monte_carlo_routine() {
    let means_ms = [40.0, 5.0, 10.0, 20.0];
    for (nodes, w, r, truth) in test_support::sweep([
        (3, 2, 1, baseline::<3>(2, 1, means_ms, 15.0)),
        (3, 1, 2, baseline::<3>(1, 2, means_ms, 15.0)),
        (5, 1, 1, baseline::<5>(1, 1, means_ms, 15.0)),
        (5, 2, 3, baseline::<5>(2, 3, means_ms, 15.0)),
    ]) {
        let protocol = json!({ "nodes": nodes, "w": w, "r": r, "legs": exponential(means_ms) });
        let found = missed(&protocol, 15, 50_000);
        assert!(
            is_met(found, truth),
            "N {nodes}, W {w}, R {r}: {found:?} instead of {truth}"
        );
    }
}

#[test]
fn quorums_that_overlap_never_miss_it() {
    let protocol =
        json!({ "nodes": 3, "w": 2, "r": 2, "legs": exponential([40.0, 5.0, 10.0, 20.0]) });
    assert_eq!(missed(&protocol, 0, 20_000).value, 0.0);
}
