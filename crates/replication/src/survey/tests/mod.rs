//! Compares a survey with ordinary runs, merges surveys in any order, and counts how often the intervals
//! cover the truth.

use std::fs;
use std::sync::Arc;

use serde_json::{Value as Json, json};
use test_support::{Random, try_all};

use super::proportion::wilson;
use super::*;
use crate::facts::stranded::recoverable_count;
use crate::measure::measure_run;
use crate::primitives::time::SimTime;
use crate::promise::Causes;
use crate::run;
use crate::trace::{Kind, Record};

mod faults;
pub(super) mod warnings;

/// Every shipped scenario.
fn shipped() -> Vec<Arc<Scenario>> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios");
    let files = test_support::files(folder);
    let read = |path| Arc::new(Scenario::from_bytes(&fs::read(path).unwrap()).unwrap());
    files.iter().map(read).collect()
}

fn surveyed(scenario: &Arc<Scenario>, seeds: std::ops::Range<u64>) -> Survey {
    let mut surveyor = Surveyor::new(scenario, Asked::all());
    surveyor.add(seeds);
    surveyor.take()
}

#[test]
fn it_counts_what_ordinary_runs_give() {
    let scenarios = shipped();
    assert!(scenarios.len() > 20);
    let (mut losses, mut outages, mut stale) = (0, 0, 0);
    for scenario in scenarios {
        for seed in 0..4 {
            let survey = surveyed(&scenario, seed..seed + 1);
            let mut run = run::open(Arc::clone(&scenario), seed);
            run.seek(SimTime(u64::MAX));
            let about = format!("{}, seed {seed}", scenario.title);
            for stats in &survey.promises {
                let verdict = run.verdict(stats.promise);
                let counted = (stats.tested, stats.violations);
                let watched = (verdict.checked.into(), verdict.violations.into());
                assert_eq!(counted, watched, "{about}: {}", stats.promise.name());
            }
            let metrics = measure_run(run.as_ref());
            let read = (survey.stale.hits, survey.stale.tests);
            let expected = (metrics.stale_reads.into(), metrics.reads.into());
            assert_eq!(read, expected, "{about}");
            let missed: u64 = survey
                .any_reads
                .curve()
                .iter()
                .map(|point| point.missed)
                .sum();
            assert_eq!(missed, survey.stale.hits, "{about}");
            let own: u64 = survey
                .own_reads
                .curve()
                .iter()
                .map(|point| point.missed)
                .sum();
            // The curve is about lag, so it follows the store's order. The promise also breaks if a clock makes that order wrong.
            let late = run.violations().iter().filter(|it| {
                it.promise == Promise::ReadYourWrites && !it.causes.intersects(Causes::CLOCK)
            });
            assert_eq!(own, late.count() as u64, "{about}");
            let worst = |of: &PerRun| of.worst.map_or(0, |worst| worst.value);
            // Losses include writes that can come back with a region's leader. One run alone does not call them lost.
            let away = recoverable_count(&scenario, run.records()) as u64;
            let lost_us = match away {
                0 => worst(&survey.lost_us),
                _ => 0,
            };
            let found = (
                worst(&survey.lost_writes) - away,
                lost_us.div_ceil(1000),
                worst(&survey.longest_outage_us).div_ceil(1000),
                worst(&survey.outage_us).div_ceil(1000),
            );
            let expected = (
                metrics.acked_writes_lost.into(),
                metrics.rpo_ms,
                metrics.rto_ms,
                metrics.without_service_ms,
            );
            assert_eq!(found, expected, "{about}");
            let ok = survey.writes.ok + survey.reads.ok;
            assert_eq!(ok, u64::from(metrics.operations.ok), "{about}");
            let pending = survey.writes.pending + survey.reads.pending;
            assert_eq!(pending, u64::from(metrics.operations.pending), "{about}");
            losses += found.0;
            outages += found.2;
            stale += survey.stale.hits;
        }
    }
    assert!(losses > 0 && outages > 0 && stale > 0);
}

#[test]
fn what_the_end_of_the_run_cuts_off_is_not_without_an_answer() {
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "Busy", "protocol": { "kind": "single_leader", "nodes": 2 },
        "network": { "client_ms": 20 },
        "clients": [ { "name": "Ann", "random": { "writes_per_s": 20, "reads_per_s": 20, "keys": ["a"] } } ],
        "limits": { "time_ms": 1000 }
    }));
    let survey = surveyed(&Arc::new(scenario.unwrap()), 0..20);
    assert!(survey.writes.pending > 0);
    assert_eq!(survey.writes.unanswered(), 0);
    let begun = survey.writes.all() - survey.writes.absent_ok;
    assert_eq!(begun, survey.writes.ok);
}

/// A surveyor that has run other seeds before must give the same results as a new one.
#[test]
fn a_run_leaves_nothing_behind() {
    for scenario in shipped() {
        let mut surveyor = Surveyor::new(&scenario, Asked::all());
        surveyor.add(0..5);
        surveyor.take();
        surveyor.add(5..7);
        assert_eq!(
            surveyor.take(),
            surveyed(&scenario, 5..7),
            "{}",
            scenario.title
        );
    }
}

#[test]
fn any_split_merged_in_any_order_is_the_same() {
    let scenario = two_regions(json!([{ "at_ms": 6_000, "crash": "us-east" }]));
    any_split_is_the_same(&shipped()[3], 30);
    any_split_is_the_same(&scenario, 5);
}

fn any_split_is_the_same(scenario: &Arc<Scenario>, trials: u64) {
    let whole = surveyed(scenario, 0..60);
    try_all(trials, |_, random: &mut Random| {
        let mut parts = Vec::new();
        let mut from = 0;
        while from < 60 {
            let to = (from + u64::from(random.between(1, 20))).min(60);
            parts.push(surveyed(scenario, from..to));
            from = to;
        }
        while parts.len() > 1 {
            let one = parts.swap_remove(random.below(parts.len() as u32) as usize);
            let other = random.below(parts.len() as u32) as usize;
            // Goes through JSON, as between machines.
            let text = serde_json::to_string(&one).unwrap();
            parts[other]
                .merge(&serde_json::from_str(&text).unwrap())
                .unwrap();
        }
        assert_eq!(parts[0], whole);
    });
}

#[test]
fn what_does_not_belong_together_is_not_merged() {
    let scenarios = shipped();
    let mut survey = surveyed(&scenarios[0], 0..10);
    let before = survey.clone();
    let other = surveyed(&scenarios[1], 10..12);
    assert_eq!(survey.merge(&other), Err(MergeError::Scenario));
    let common = surveyed(&scenarios[0], 9..12);
    assert_eq!(survey.merge(&common), Err(MergeError::Seed(9)));
    let mut less = Surveyor::new(&scenarios[0], Asked::staleness());
    less.add(20..21);
    assert_eq!(survey.merge(less.survey()), Err(MergeError::Asked));
    assert_eq!(survey, before);
}

#[test]
fn runs_that_stop_early_are_named_and_left_out() {
    let scenario = shipped().swap_remove(0);
    let short = scenario.with("/limits/records", 20.into()).unwrap();
    let survey = surveyed(&Arc::new(short), 3..9);
    assert_eq!((survey.ended.whole, survey.ended.records), (0, 6));
    assert_eq!(survey.ended.stopped_seeds.seeds(), [3, 4, 5]);
    assert_eq!(survey.stale, Proportion::default());
    assert!(survey.promises.iter().all(|stats| stats.tested == 0));
}

/// The number of surveys in each simulation below.
const SURVEYS: u64 = 2_000;

/// The random numbers of one of these surveys.
fn random_of(survey: u64) -> Random {
    // All surveys use the same sequence, so they must start far apart.
    Random::of(survey * 1_000_003)
}

/// How often the interval covers the truth, in percent, compared with Wilson's plain interval. Runs differ:
/// in one of `one_in` runs, `bad` percent of the tests are hits, and in the others `good` percent.
fn covered_percent(runs: u64, most_tests: u32, one_in: u32, [bad, good]: [u32; 2]) -> [f64; 2] {
    let truth = f64::from(bad + good * (one_in - 1)) / f64::from(one_in) / 100.0;
    let mut covered = [0; 2];
    for survey in 0..SURVEYS {
        let random = &mut random_of(survey);
        let mut share = Proportion::default();
        for seed in 0..runs {
            let percent = if random.below(one_in) == 0 { bad } else { good };
            let tests = random.between(1, most_tests);
            let hits = (0..tests).filter(|_| random.below(100) < percent).count();
            share.add_run(seed, tests.into(), hits as u64);
        }
        let Estimate { value, low, high } = share.estimate().unwrap();
        let plain = wilson(value, share.tests as f64);
        for (covered, (low, high)) in covered.iter_mut().zip([(low, high), plain]) {
            *covered += u32::from(low <= truth && truth <= high);
        }
    }
    covered.map(|covered| 100.0 * f64::from(covered) / SURVEYS as f64)
}

#[test]
fn intervals_cover_the_truth_even_if_the_tests_of_one_run_are_alike() {
    for (runs, most_tests, one_in, percent) in [
        (300, 1, 1, [5, 0]),
        (300, 40, 4, [60, 2]),
        (100, 40, 2, [30, 10]),
        (1_000, 30, 50, [50, 0]),
        (20, 100, 3, [40, 10]),
    ] {
        let [covered, plain] = covered_percent(runs, most_tests, one_in, percent);
        let of =
            format!("{runs} runs, {percent:?}: {covered} %, Wilson's plain interval {plain} %");
        assert!((92.0..98.0).contains(&covered), "{of}");
        assert!(plain < 80.0 || most_tests == 1, "{of}");
    }
}

/// Latencies of up to two thousand microseconds, and twice as long in a slow run.
#[test]
fn the_interval_of_a_percentile_covers_the_truth() {
    let draw = |random: &mut Random, slow: bool| {
        let us = 1_000 + random.below(1_000);
        u64::from(if slow { us * 2 } else { us })
    };
    let truth = {
        let (mut random, mut all) = (random_of(SURVEYS), Histogram::default());
        (0..1_000_000).for_each(|number| all.add(draw(&mut random, number % 4 == 0)));
        [0.5, 0.99].map(|share| all.quantile(share).unwrap() as f64)
    };
    let mut covered = [0; 2];
    for survey in 0..SURVEYS {
        let random = &mut random_of(survey);
        let mut latencies = Latencies::default();
        for seed in 0..200 {
            let slow = random.below(4) == 0;
            let us: Vec<u64> = (0..20).map(|_| draw(random, slow)).collect();
            latencies.add_run(seed, &us);
        }
        for ((covered, truth), share) in covered.iter_mut().zip(truth).zip([0.5, 0.99]) {
            let Estimate { low, high, .. } = latencies.quantile(share).unwrap();
            *covered += u32::from(low <= truth && truth <= high);
        }
    }
    let covered = covered.map(|covered| 100.0 * f64::from(covered) / SURVEYS as f64);
    assert!(covered.iter().all(|percent| *percent > 92.0), "{covered:?}");
}

fn read(document: serde_json::Value) -> Arc<Scenario> {
    Arc::new(Scenario::from_document(document).unwrap_or_else(|error| panic!("{error}")))
}

/// A leader crashes while clients write and read all the time. A follower shows each write 5 s later.
fn crash(at_ms: u32, end_ms: u32) -> Arc<Scenario> {
    read(serde_json::json!({
        "version": 1, "title": "A crash",
        "protocol": { "kind": "single_leader", "nodes": 2, "failure_timeout_ms": 4000, "promotion": "reachable" },
        "network": { "replication_lag_ms": 5000, "jitter": 1 },
        "reads": { "policy": "any" },
        "clients": [
            { "name": "Ann", "random": { "writes_per_s": 10, "reads_per_s": 0, "keys": ["x"] } },
            { "name": "Bob", "random": { "writes_per_s": 0, "reads_per_s": 10, "keys": ["x"] } }
        ],
        "script": [ { "at_ms": at_ms, "crash": "leader" } ],
        "limits": { "time_ms": end_ms }
    }))
}

#[test]
fn an_outage_that_lasts_until_the_run_ends_is_at_least_so_long() {
    let cut_off = surveyed(&crash(8000, 10_000), 0..20);
    let outage = &cut_off.longest_outage_us;
    assert_eq!(outage.typical(), Some(2_000_000));
    assert!(outage.is_lower_bound(2_000_000));
    assert_eq!(cut_off.unended_outages.hits, 20);
    let whole = surveyed(&crash(8000, 20_000), 0..20);
    let typical = whole.longest_outage_us.typical().expect("each run has one");
    assert!(typical > 3_000_000 && !whole.longest_outage_us.is_lower_bound(typical));
    assert_eq!(whole.unended_outages.hits, 0);
    // After merging in any order, some of the runs are still marked as cut off.
    let (mut one, mut other) = (whole.longest_outage_us.clone(), outage.clone());
    one.merge(outage);
    other.merge(&whole.longest_outage_us);
    assert_eq!(one, other);
    assert!(one.is_lower_bound(typical));
}

/// If clients write all the time, the newest write is always recent, however old the value is that a read
/// returns.
#[test]
fn a_value_is_as_old_as_the_first_write_that_it_lacks() {
    let survey = surveyed(&crash(19_000, 20_000), 0..20);
    let new = survey.any_reads.worst_from(1_000_000);
    let before_the_crash =
        |point: StalenessPoint| point.is_mostly_outage() || point.share.value < 0.01;
    assert!(new.is_none_or(before_the_crash));
    let shares = [0, 1, 2].map(|place| survey.old[place].estimate().unwrap().value);
    // Half of the reads go to the follower.
    assert!(shares[0] > 0.3 && shares[1] > 0.3, "{shares:?}");
    assert!(survey.old[0].hits >= survey.old[1].hits && shares[2] < 0.5);
    assert_eq!(survey.old[3], Proportion::default());
}

#[test]
fn reads_during_an_outage_are_known_as_such() {
    let survey = surveyed(&crash(6000, 10_000), 0..20);
    // Clients write 10 times a second, so such a late read happens only while no write is accepted.
    let late = survey
        .any_reads
        .at(2_500_000)
        .expect("reads during the outage");
    assert!(late.is_mostly_outage(), "{late:?}");
    let soon = survey.any_reads.at(50_000).expect("reads before it");
    assert!(!soon.is_mostly_outage(), "{soon:?}");
}

#[test]
fn what_is_typical_is_never_more_than_the_worst() {
    let mut runs = PerRun::default();
    (0..9).for_each(|seed| runs.add_run(seed, 59_060_000));
    assert_eq!(runs.typical(), Some(59_060_000));
}

#[test]
fn curves_side_by_side_tell_of_the_same_moment() {
    let curve = |moments: &[u64]| {
        let (mut reads, mut curve) = (staleness::RunReads::default(), Staleness::default());
        moments.iter().for_each(|us| reads.add(*us, true, false));
        curve.add_run(0, &reads);
        curve
    };
    let (one, other) = (curve(&[10_000, 200_000]), curve(&[10_000, 77_000, 77_000]));
    let told =
        |curve: &Staleness, beside: &[&Staleness]| curve.comparable_point(beside).unwrap().from_us;
    assert_eq!(told(&one, &[&one]), 200_000);
    assert_eq!(
        [&one, &other].map(|it| told(it, &[&one, &other])),
        [10_000; 2]
    );
    let alone = curve(&[77_000]);
    assert_eq!(told(&alone, &[&one, &alone]), 77_000);
}

#[test]
fn a_histogram_is_exact_at_first_and_then_within_four_in_a_thousand() {
    let mut values: Vec<u64> = (0..3_000).collect();
    values.extend((12..40).flat_map(|power| [(1 << power) - 1, 1 << power, (1 << power) + 1]));
    for value in values {
        let mut one = Histogram::default();
        one.add(value);
        let read = one.quantile(0.5).unwrap();
        assert!(
            read.abs_diff(value) * 1_000 <= value * 4,
            "{value} is read as {read}"
        );
        assert!(value > 255 || read == value);
    }
    let mut hundred = Histogram::default();
    (1..=100).for_each(|value| hundred.add(value));
    let ranks = [0.0, 0.01, 0.5, 0.501, 0.99, 1.0].map(|share| hundred.quantile(share).unwrap());
    assert_eq!(ranks, [1, 1, 50, 51, 99, 100]);
    assert_eq!(Histogram::default().quantile(0.5), None);
}

#[test]
fn the_smallest_seeds_are_kept() {
    let mut examples = Examples::default();
    [9, 4, 7, 4, 1, 8, 7]
        .into_iter()
        .for_each(|seed| examples.add(seed));
    assert_eq!(examples.seeds(), [1, 4, 7]);
}

/// Two regions that both take writes, each with a leader and a follower, and what happens to them.
fn two_regions(script: Json) -> Arc<Scenario> {
    let client = |name: &str, region: &str| {
        json!({ "name": name, "region": region,
            "random": { "writes_per_s": 2, "reads_per_s": 5, "keys": ["x"] } })
    };
    let scenario = json!({
        "version": 1, "title": "Two regions",
        "regions": [ { "name": "us-east", "nodes": 2 }, { "name": "eu-west", "nodes": 2 } ],
        "protocol": { "kind": "multi_leader" },
        "network": { "replication_lag_ms": 400, "client_ms": 2 },
        "reads": { "policy": "any" },
        "clients": [client("Ann", "us-east"), client("Bob", "eu-west")],
        "script": script,
        "limits": { "time_ms": 20_000 },
    });
    Arc::new(Scenario::from_document(scenario).unwrap())
}

#[test]
fn a_write_counts_as_lost_if_only_a_region_without_its_leader_has_it() {
    let crash = json!({ "at_ms": 6_000, "crash": "us-east" });
    let survey = |script: Json| surveyed(&two_regions(script), 0..50);
    let gone = survey(json!([crash]));
    let lost = gone.lost_writes.some.hits;
    assert!(lost > 10, "{lost} of 50 runs");
    assert_eq!((gone.may_return.tests, gone.may_return.hits), (lost, lost));
    assert!(
        gone.lost_us
            .worst
            .is_some_and(|worst| worst.value < 2_000_000)
    );
    // Without the disk, what is on its way counts as lost too, although it still arrives.
    let without_disk = json!([{ "at_ms": 6_000, "crash": "us-east", "lose_disk": true }]);
    let burnt = survey(without_disk);
    assert!(burnt.lost_writes.some.hits >= lost);
    let back = survey(json!([crash, { "at_ms": 12_000, "restart": "us-east" }]));
    assert_eq!(back.lost_writes.some.hits, 0);
}

/// Its followers get no more writes. So its clients read where they write: in the other region.
#[test]
fn nobody_reads_old_data_for_long_in_a_region_without_its_leader() {
    let calm = surveyed(&two_regions(json!([])), 0..50);
    let crash = json!([{ "at_ms": 6_000, "crash": "us-east" }]);
    let crashed = surveyed(&two_regions(crash), 0..50);
    let missed = |survey: &Survey| survey.own_reads.at(1_000_000).unwrap().share.value;
    let (calm, crashed) = (missed(&calm), missed(&crashed));
    assert!(
        crashed < calm + 0.05,
        "{crashed}, and {calm} without a crash"
    );
}

#[test]
fn a_crash_can_come_at_a_random_moment() {
    let crash = json!([{ "at_ms": 1_000, "crash": "us-east", "within_ms": 5_000 }]);
    let scenario = two_regions(crash);
    let mut moments: Vec<u64> = (0..50)
        .map(|seed| {
            let mut run = run::open(Arc::clone(&scenario), seed);
            run.seek(SimTime(6_000_000));
            let is_crash = |record: &&Record| matches!(record.kind, Kind::Crashed { .. });
            run.records().iter().find(is_crash).unwrap().at.0 / 1_000_000
        })
        .collect();
    moments.sort_unstable();
    moments.dedup();
    assert_eq!(moments, [1, 2, 3, 4, 5]);
}

#[test]
fn it_knows_whether_done_waits_for_the_replication_lag() {
    let skips = |ack: Json, split: Json| {
        Premises::of(&read(json!({
            "version": 1, "title": "T", "protocol": { "kind": "single_leader", "ack": ack },
            "network": { "replication_lag_ms": 40, "lag_split": split },
            "reads": { "policy": "any" },
            "clients": [ { "name": "Ann", "does": [ { "write": { "x": 1 } } ] } ],
            "limits": { "time_ms": 1000 }
        })))
        .skips_lag
    };
    let (sync, none) = (json!({ "mode": "sync" }), Json::Null);
    assert!(skips(sync.clone(), none.clone()));
    // Then it waits for what is unsent or on the wire.
    assert!(!skips(sync.clone(), json!({ "unsent": 1 })));
    assert!(!skips(sync, json!({ "on_wire": 1 })));
    assert!(!skips(
        json!({ "mode": "sync", "when": "applied" }),
        none.clone()
    ));
    // No follower is asked.
    assert!(!skips(json!({ "mode": "async" }), none));
}

/// Two replicas here and one there, each region with a client. Half-way, the first replica crashes for good.
fn a_crash_in_the_larger_region(protocol: Json) -> Survey {
    let client = |name: &str, region: &str| {
        json!({ "name": name, "region": region,
            "random": { "writes_per_s": 5, "reads_per_s": 5, "keys": ["x"] } })
    };
    let first = if protocol["kind"] == "single_leader" {
        "leader"
    } else {
        "A"
    };
    let scenario = read(json!({
        "version": 1, "title": "A crash here",
        "regions": [{ "name": "here", "nodes": 2 }, { "name": "there", "nodes": 1 }],
        "protocol": protocol,
        "network": { "replication_lag_ms": 400, "peer_ms": 1, "client_ms": 1, "distance_ms": 40, "client_timeout_ms": 500 },
        "reads": { "policy": "nearest" },
        "clients": [client("Ann", "here"), client("Bob", "there")],
        "script": [{ "at_ms": 10_000, "crash": first }],
        "limits": { "time_ms": 20_000 }
    }));
    surveyed(&scenario, 0..20)
}

#[test]
fn a_region_that_is_refused_has_an_outage() {
    let survey = a_crash_in_the_larger_region(json!({
        "kind": "leaderless", "coordinator": "node", "w": 2, "r": 2,
        "write_quorum": "own_region", "read_quorum": "own_region"
    }));
    for (failed, of) in [
        (&survey.failed_writes, survey.writes),
        (&survey.failed_reads, survey.reads),
    ] {
        assert!(failed.hits > failed.tests / 5, "{failed:?}");
        assert_eq!(
            (failed.tests, failed.hits),
            (of.all(), of.refused + of.unanswered())
        );
    }
    let outage_us = survey
        .longest_outage_us
        .typical()
        .expect("each run has one");
    assert!(outage_us.abs_diff(10_000_000) < 50_000, "{outage_us}");
    assert_eq!(survey.unended_outages.hits, 20);
}

#[test]
fn what_writes_take_after_a_crash_is_not_the_usual_latency() {
    let survey = a_crash_in_the_larger_region(json!({
        "kind": "single_leader", "ack": { "mode": "quorum" }, "failure_timeout_ms": 500
    }));
    let median = |of: &Latencies| of.quantile(0.5).expect("there are writes").value;
    // Before the crash, the other replica here answers. After it, only the one overseas is left.
    let (usual, after) = (
        median(&survey.usual_write_latency()),
        median(&survey.write_latency_after_fault),
    );
    assert!(usual < 60_000.0 && after > 80_000.0, "{usual}, {after}");
    let count = |of: &Latencies| of.all().len();
    assert_eq!(
        count(&survey.usual_write_latency()) + count(&survey.write_latency_after_fault),
        count(&survey.write_latency)
    );
    let calm = surveyed(&two_regions(json!([])), 0..5);
    assert!(!calm.has_faults());
    assert_eq!(calm.usual_write_latency(), calm.write_latency);
}

#[test]
fn a_survey_says_what_it_assumes_about_the_lag() {
    let said = |ack: &str| {
        let protocol =
            json!({ "kind": "single_leader", "ack": { "mode": ack }, "failure_timeout_ms": 500 });
        let survey = a_crash_in_the_larger_region(protocol);
        warnings::assumed(&survey, "/network/lag_split").expect("where the lag is matters")
    };
    assert_ne!(said("quorum"), said("async"));
}

/// The leader is in the larger region, so the clients of the other one wait longer.
#[test]
fn latencies_are_counted_for_each_region_that_has_clients() {
    let leader =
        json!({ "kind": "single_leader", "ack": { "mode": "async" }, "failure_timeout_ms": 500 });
    let survey = a_crash_in_the_larger_region(leader);
    let regions = Survey::regions_of(&[&survey]);
    let names = regions.iter().copied().flatten().collect::<Vec<&str>>();
    assert_eq!(names, ["here", "there"]);
    let median = |region| {
        let latency = survey.latency(LatencyKind::Writes, region);
        latency.quantile(0.5).expect("there are writes").value
    };
    let [near, far] = [0, 1].map(|place| median(regions[place]));
    assert!(near < 10_000.0 && far > 60_000.0, "{near}, {far}");
    // Each operation counts for one region.
    for timed in [
        LatencyKind::Writes,
        LatencyKind::Reads,
        LatencyKind::WritesAfterFault,
        LatencyKind::ReadsAfterFault,
    ] {
        let mut all = Latencies::default();
        for region in &regions {
            all.merge(&survey.latency(timed, *region));
        }
        assert!(!all.is_empty());
        assert_eq!(all, *survey.latency(timed, None));
    }
}

#[test]
fn a_survey_of_a_version_that_did_not_count_by_region_can_be_merged() {
    let scenario = two_regions(json!([]));
    let (new, mut old) = (surveyed(&scenario, 0..5), surveyed(&scenario, 5..9));
    old.regions.clear();
    let (mut one, mut other) = (new.clone(), old.clone());
    one.merge(&old).unwrap();
    other.merge(&new).unwrap();
    assert_eq!(one, other);
    assert_eq!(one.regions, new.regions);
    let alone = surveyed(&shipped()[0], 0..1);
    assert_eq!(Survey::regions_of(&[&alone]), [None]);
}

#[test]
fn busy_clients_show_as_many_slow_writes_as_calm_ones() {
    // "Done" waits for a standby, whose lag rises to 4 s now and then. All these clients write the same keys.
    let slow = |clients: usize, writes_per_s: f64, seeds: u64| {
        let client = |number: usize| {
            let random = json!({ "writes_per_s": writes_per_s, "keys": ["x"] });
            json!({ "name": format!("C{number}"), "random": random })
        };
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "preset": "postgresql-on",
            "network": {
                "replication_lag_ms": 40, "lag_spikes": { "to_ms": 4000, "every_ms": 20_000 }, "client_timeout_ms": 10_000
            },
            "clients": (0..clients).map(client).collect::<Vec<_>>(),
            "limits": { "time_ms": 20_000 }
        }));
        let mut surveyor = Surveyor::new(&Arc::new(scenario.unwrap()), Asked::all());
        surveyor.add(0..seeds);
        let latencies = surveyor.survey().write_latency.all();
        let quick = latencies.clone().quantile(0.5).unwrap();
        let quantiles = (1..1000).map(|part| f64::from(part) / 1000.0);
        let mut slow = quantiles.filter(|part| latencies.quantile(*part).unwrap() > 5 * quick);
        1.0 - slow.next().unwrap_or(1.0)
    };
    let (busy, calm) = (slow(2, 20.0, 100), slow(12, 0.05, 1000));
    assert!(calm > 0.05, "{calm}");
    assert!((busy / calm - 1.0).abs() < 0.25, "{busy} and {calm}");
}

/// Followers get nothing in these short runs, so a read misses the write unless it goes to the leader.
#[test]
fn equally_near_replicas_get_equally_many_reads_however_many_others_there_are() {
    for others in [1, 9] {
        let scenario = read(json!({
            "version": 1, "title": "T", "protocol": { "kind": "single_leader", "ack": { "mode": "async" } },
            "regions": [{ "name": "here", "nodes": 3 }, { "name": "there", "nodes": others }],
            "network": { "replication_lag_ms": 5000, "jitter": 1 }, "reads": { "policy": "nearest" },
            "clients": [{ "name": "Ann", "region": "here", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }],
            "limits": { "time_ms": 200 }
        }));
        let missed = surveyed(&scenario, 0..3000).missed_own.hits;
        assert!(
            (1900..2100).contains(&missed),
            "{missed} of 3,000, with {others} far away"
        );
    }
}
