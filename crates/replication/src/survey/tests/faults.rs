//! What a crash does must not show in the usual figures, and what clients leave out meanwhile must not distort the others.

use super::*;
use crate::warning::WarningKind;

/// PostgreSQL in two regions. If `crashes`, its primary dies after 5 s, and nobody leads for 30 of 40 s.
fn postgresql(preset: &str, policy: &str, crashes: bool) -> Survey {
    let client = |number: usize| {
        let region = ["here", "there"][number % 2];
        json!({ "name": format!("C{number}"), "region": region,
            "random": { "writes_per_s": 1, "reads_per_s": 5, "keys": ["x"] } })
    };
    let crash = crashes.then(|| json!({ "at_ms": 5000, "crash": "leader" }));
    let scenario = read(json!({
        "version": 1, "title": "T", "preset": preset,
        "regions": [{ "name": "here", "nodes": 2 }, { "name": "there", "nodes": 1 }],
        "protocol": { "failure_timeout_ms": 30_000 },
        "network": { "replication_lag_ms": 200, "client_ms": 5 },
        "reads": { "policy": policy },
        "clients": (0..4).map(client).collect::<Vec<_>>(),
        "script": Vec::from_iter(crash),
        "limits": { "time_ms": if crashes { 40_000 } else { 5000 } }
    }));
    surveyed(&scenario, 0..100)
}

#[test]
fn a_later_crash_does_not_change_what_reads_usually_miss() {
    let [calm, crashed] = [false, true].map(|crashes| postgresql("postgresql-on", "any", crashes));
    let [usual, before] = [&calm, &crashed].map(|survey| survey.stale_reads_in(Period::Usual));
    assert!(usual.missed_own.hits > 0);
    assert_eq!((usual.own_reads, usual.old), (before.own_reads, before.old));
    let after = crashed.stale_reads_in(Period::AfterFault).stale;
    assert!(after.tests > 0 && !calm.has_reads_after_faults());
    assert_eq!(before.stale.tests + after.tests, crashed.stale.tests);
    // In 5 s, no value can become more than 5 s old. So these runs can't tell.
    assert_eq!(usual.old[2].estimate(), None);
}

#[test]
fn as_many_writes_fail_in_an_outage_wherever_reads_go() {
    for (policy, reads) in [("any", 0.0..0.03), ("leader", 0.66..0.76)] {
        let survey = postgresql("postgresql", policy, true);
        let share = |failed: &Proportion| failed.estimate().unwrap().value;
        let failed = [&survey.failed_writes, &survey.failed_reads].map(share);
        // Some of those from the last 2 s of the outage still get an answer.
        assert!((0.66..0.76).contains(&failed[0]), "{policy}: {failed:?}");
        assert!(reads.contains(&failed[1]), "{policy}: {failed:?}");
    }
}

#[test]
fn after_a_crash_no_latency_is_estimated() {
    let survey = postgresql("postgresql", "any", true);
    // A read gets its answer from overseas at worst, or none.
    let slowest_us = survey.read_latency_after_fault.all().quantile(1.0);
    assert!(slowest_us.is_some_and(|us| us < 150_000), "{slowest_us:?}");
}

#[test]
fn a_percentile_is_certain_if_many_operations_take_the_longest_time() {
    let mut latencies = Latencies::default();
    for seed in 0..1000 {
        let mut us = [20; 20];
        us[0] = if seed % 3 == 0 { 20 } else { 200 };
        latencies.add_run(seed, &us);
    }
    assert_eq!(latencies.quantile(0.999).unwrap().low, 200.0);
}

#[test]
fn a_failover_that_loses_nothing_may_have_been_lucky() {
    let warns = |preset, policy| {
        super::warnings::kinds(&postgresql(preset, policy, true))
            .contains(&WarningKind::LuckyFailover)
    };
    assert!(warns("postgresql-on", "session_token"));
    assert!(!warns("postgresql", "any"));
}

#[test]
fn clients_of_a_dead_leader_wait_although_there_is_no_outage() {
    let scenario = two_regions(json!([{ "at_ms": 10_000, "crash": "us-east" }]));
    let survey = |patience_ms: u32| {
        let patient = scenario.with("/network/client_timeout_ms", patience_ms.into());
        surveyed(&Arc::new(patient.unwrap()), 0..30)
    };
    for (patience_ms, waits_ms, is_cut_off) in
        [(3000, 2980..3020, false), (60_000, 9000..10_100, true)]
    {
        let survey = survey(patience_ms);
        assert_eq!(survey.outage_us.some.hits, 0);
        let us = survey.longest_wait_us.typical().unwrap();
        assert!(waits_ms.contains(&(us / 1000)), "{us}");
        assert_eq!(survey.longest_wait_us.is_lower_bound(us), is_cut_off);
    }
    let one_leader_us = postgresql("postgresql", "any", true)
        .longest_wait_us
        .typical()
        .unwrap();
    assert!(
        (28_000_000..33_000_000).contains(&one_leader_us),
        "{one_leader_us}"
    );
}

#[test]
fn a_crash_does_not_make_conflicts_look_rare() {
    let [calm, crashed] = [json!([]), json!([{ "at_ms": 10_000, "crash": "us-east" }])]
        .map(|script| surveyed(&two_regions(script), 0..50));
    assert_eq!(calm.dropped, calm.usually_dropped);
    let [calm, usual, whole] = [calm.dropped, crashed.usually_dropped, crashed.dropped]
        .map(|dropped| dropped.estimate().unwrap().value);
    assert!(
        (usual / calm - 1.0).abs() < 0.15 && whole < 0.7 * calm,
        "{calm}, {usual}, {whole}"
    );
}
