//! Checks how often the 95 % intervals of surveys contain the truth, for every kind of interval that is shown.
//!
//! Each case makes many small surveys of one scenario. All of their runs together stand for the truth.

use std::collections::BTreeMap;
use std::sync::Arc;

use replication::scenario::Scenario;
use replication::survey::{Asked, Estimate, LatencyKind, Period, Survey, Surveyor};
use serde_json::json;

const SURVEYS: u64 = 200;

/// Every estimate of a survey, by name.
fn estimates(survey: &Survey) -> BTreeMap<String, Estimate> {
    let mut all = BTreeMap::new();
    let mut add = |name: String, estimate: Option<Estimate>| {
        all.extend(estimate.map(|estimate| (name, estimate)))
    };
    for region in Survey::regions_of(&[survey]) {
        for timed in [
            LatencyKind::Writes,
            LatencyKind::Reads,
            LatencyKind::WritesAfterFault,
            LatencyKind::ReadsAfterFault,
        ] {
            let latency = survey.latency(timed, region);
            for share in [0.5, 0.99, 0.999] {
                add(
                    format!("latency {timed:?} {region:?} {share}"),
                    latency.quantile(share),
                );
            }
        }
    }
    add("outage 0.5".into(), survey.longest_outage_us.quantile(0.5));
    for period in [Period::Whole, Period::Usual, Period::AfterFault] {
        let seen = survey.stale_reads_in(period);
        add(format!("share {period:?} stale"), seen.stale.estimate());
        add(format!("share {period:?} own"), seen.missed_own.estimate());
        add(format!("share {period:?} old"), seen.old[0].estimate());
        for us in [10_000, 50_000, 150_000] {
            add(
                format!("curve {period:?} {us}"),
                seen.any_reads.at(us).map(|point| point.share),
            );
        }
    }
    for (name, share) in [
        ("failed", &survey.failed_writes),
        ("dropped", &survey.dropped),
        ("lost", &survey.lost_writes.some),
        ("outage", &survey.outage_us.some),
    ] {
        add(format!("share {name}"), share.estimate());
    }
    for stats in &survey.promises {
        add(format!("share {:?}", stats.promise), stats.runs.estimate());
    }
    all
}

/// Checks all intervals of surveys with so many seeds. Returns how many of them had an upper end, by name.
fn check(scenario: Scenario, asked: Asked, seeds: u64) -> BTreeMap<String, u64> {
    let mut all = Survey::new(&scenario, asked.clone());
    let mut surveyor = Surveyor::new(&Arc::new(scenario), asked);
    let mut found = Vec::new();
    for number in 0..SURVEYS {
        surveyor.add(number * seeds..(number + 1) * seeds);
        let survey = surveyor.take();
        all.merge(&survey).expect("other seeds of one scenario");
        found.push(estimates(&survey));
    }
    let (mut bounded, mut too_narrow) = (BTreeMap::new(), Vec::new());
    for (name, truth) in estimates(&all) {
        let intervals = || found.iter().filter_map(|estimates| estimates.get(&name));
        let missed = intervals()
            .filter(|one| !(one.low..=one.high).contains(&truth.value))
            .count();
        let closed = intervals().filter(|one| one.high.is_finite()).count();
        eprintln!("{name}: missed {missed}, closed {closed}");
        // 10 misses are expected. By chance, more than 21 happen less than once in a thousand times.
        if missed > 21 {
            too_narrow.push(format!("{name}: {missed} of {SURVEYS} miss the truth"));
        }
        bounded.insert(name, closed as u64);
    }
    assert_eq!(too_narrow, [""; 0]);
    bounded
}

fn latencies() -> Asked {
    Asked {
        latencies: true,
        ..Asked::staleness()
    }
}

fn double_transfer() -> Scenario {
    Scenario::from_bytes(include_bytes!(
        "../../../../../scenarios/double-transfer.json"
    ))
    .expect("valid")
}

#[test]
fn with_very_few_runs() {
    check(double_transfer(), Asked::all(), 5);
}

#[test]
#[ignore = "slow"]
fn with_few_operations_in_each_run() {
    let bounded = check(double_transfer(), Asked::all(), 100);
    assert_eq!(bounded["latency Reads None 0.5"], SURVEYS);
    assert_eq!(bounded["latency Reads None 0.99"], 0);
}

#[test]
#[ignore = "a figure from all of its runs: a sample would not do"]
fn weekly_with_the_usual_number_of_seeds() {
    let bounded = check(double_transfer(), latencies(), 1000);
    assert!(bounded["latency Reads None 0.99"] > SURVEYS * 9 / 10);
    assert_eq!(bounded["latency Reads None 0.999"], 0);
}

fn busy(name: &str, region: &str) -> serde_json::Value {
    json!({ "name": name, "region": region, "random": { "keys": ["x"], "writes_per_s": 8, "reads_per_s": 12 } })
}

#[test]
#[ignore = "a figure from all of its runs: a sample would not do"]
fn weekly_with_many_operations_that_share_slow_spells_and_a_failover() {
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "T", "regions": [{ "name": "East", "nodes": 2 }, { "name": "West" }],
        "protocol": { "kind": "single_leader" }, "reads": { "policy": "any" },
        "network": { "jitter": 4, "client_timeout_ms": 400 },
        "clients": [busy("Ann", "East"), busy("Bob", "West")],
        "script": [{ "at_ms": 1000, "crash": "leader" }], "limits": { "time_ms": 2500 },
    }));
    check(scenario.expect("valid"), Asked::all(), 60);
}

#[test]
#[ignore = "a figure from all of its runs: a sample would not do"]
fn weekly_with_conflicts() {
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "T", "regions": [{ "name": "East" }, { "name": "West" }],
        "protocol": { "kind": "multi_leader" },
        "clients": [busy("Ann", "East"), busy("Bob", "West")], "limits": { "time_ms": 2000 },
    }));
    check(scenario.expect("valid"), Asked::all(), 60);
}
