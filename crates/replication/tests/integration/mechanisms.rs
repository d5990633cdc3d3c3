//! What real systems do around failures. Each test runs a preset, and the same without the option that it is about.

use std::sync::Arc;

use replication::measure::measure_run;
use replication::primitives::ids::Value;
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::{Kind, Outcome};
use serde_json::{Value as Json, json};

/// Three replicas that are 100 ms apart, with patient clients. `changes` come on top of everything.
fn ran(preset: &str, clients: &[&Json], script: &Json, changes: &Json) -> Box<dyn Run> {
    let named = |(does, name)| json!({ "name": name, "does": does });
    let clients: Vec<Json> = clients.iter().zip(["A", "B", "C"]).map(named).collect();
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "T", "preset": preset, "clients": clients, "script": script,
        "network": {
            "replication_lag_ms": 100, "lag_split": { "on_wire": 1 }, "peer_ms": 100, "jitter": 1, "client_ms": 1,
            "client_timeout_ms": 90_000,
        },
    }));
    let changes = changes.as_object().into_iter().flatten();
    let changes = changes.map(|(pointer, value)| (pointer.as_str(), value.clone()));
    let scenario = scenario.expect("valid").with_all(changes).expect("valid");
    let mut run = run::open(Arc::new(scenario), 1);
    run.seek(SimTime(u64::MAX));
    run
}

fn write(wait_ms: u64, value: u64) -> Json {
    json!({ "wait_ms": wait_ms, "write": { "x": value } })
}

fn read(wait_ms: u64) -> Json {
    json!({ "wait_ms": wait_ms, "read": ["x"] })
}

/// How long each operation took that got its answer, in the order of the answers. In tenths of a second.
fn tenths(run: &dyn Run) -> Vec<u64> {
    let began = |of| {
        let mut records = run.records().iter();
        records.find(|record| matches!(record.kind, Kind::Invoked { op, .. } if op == of))
    };
    let took = run.records().iter().filter_map(|record| match record.kind {
        Kind::Ended {
            op,
            outcome: Outcome::Written { .. } | Outcome::Answered,
        } => Some(record.at.since_us(began(op)?.at) / 100_000),
        _ => None,
    });
    took.collect()
}

/// What the reads returned. 0 stands for nothing.
fn seen(run: &dyn Run) -> Vec<i64> {
    let seen = run.records().iter().filter_map(|record| match record.kind {
        Kind::Saw { held, .. } => Some(if let Value::Number(it) = held.value {
            it
        } else {
            0
        }),
        _ => None,
    });
    seen.collect()
}

fn leaders(run: &dyn Run) -> Vec<u8> {
    let promoted = run.records().iter().filter_map(|record| match record.kind {
        Kind::Promoted { node, .. } => Some(node.0),
        _ => None,
    });
    promoted.collect()
}

fn loses(run: &dyn Run) -> bool {
    run.verdict(Promise::NoAckedWriteLost).state == State::Broken
}

const AS_IT_IS: &Json = &Json::Null;

#[test]
fn a_standby_that_crashes_is_dropped_at_once_and_a_silent_one_after_the_timeout() {
    let took = |fault: &str, changes: &Json| {
        let script = json!([{ "at_ms": 3000, fault: "F1" }]);
        tenths(
            ran(
                "postgresql-on",
                &[&json!([write(3050, 1)])],
                &script,
                changes,
            )
            .as_ref(),
        )[0]
    };
    assert_eq!(took("crash", AS_IT_IS), 2);
    let unnoticed = json!({ "/protocol/notice_crashes": false, "/limits/time_ms": 80_000 });
    let longer = json!({ "/limits/time_ms": 80_000 });
    for tenths in [
        took("cut", &longer),
        took("pause", &longer),
        took("crash", &unnoticed),
    ] {
        assert!((570..700).contains(&tenths), "{tenths}");
    }
}

#[test]
fn a_manager_replaces_a_crashed_leader_sooner_than_a_silent_one() {
    let outage_s = |fault: &str| {
        let script = json!([{ "at_ms": 1000, fault: "L" }]);
        let with_tool = json!({ "/protocol/failover_tool": true });
        measure_run(ran("postgresql", &[&json!([write(0, 1)])], &script, &with_tool).as_ref())
            .rto_ms
            / 1000
    };
    assert_eq!((outage_s("crash"), outage_s("pause")), (5, 59));
}

#[test]
fn a_master_that_restarts_empty_empties_its_replicas() {
    let does = json!([write(0, 1), read(40_000), read(0)]);
    let script = json!([{ "at_ms": 2000, "crash": "L" }, { "at_ms": 3000, "restart": "L" }]);
    let with = |rule: &str| {
        let changes = json!({ "/protocol/restarted_leader": rule, "/limits/time_ms": 50_000, "/reads/policy": "any" });
        let run = ran("redis-sentinel", &[&does], &script, &changes);
        (
            leaders(run.as_ref()),
            loses(run.as_ref()),
            seen(run.as_ref()),
        )
    };
    assert_eq!(with("overwrites"), (vec![0, 0], true, vec![0, 0]));
    assert_eq!(with("resumes"), (vec![0, 1], false, vec![1, 1]));
    assert_eq!(with("waits"), (vec![0, 1], false, vec![1, 1]));
    assert!(loses(
        ran("redis-sentinel", &[&does], &script, AS_IT_IS).as_ref()
    ));
}

#[test]
fn a_leader_that_restarts_with_its_data_goes_on_without_a_failover() {
    let script = json!([{ "at_ms": 2000, "crash": "L" }, { "at_ms": 3000, "restart": "L" }]);
    // SQL Server also needs a new lease.
    for (preset, away_s) in [
        ("postgresql", 1),
        ("patroni", 1),
        ("mysql", 1),
        ("sql-server-synchronous", 2),
    ] {
        let run = ran(preset, &[&json!([write(0, 1)])], &script, AS_IT_IS);
        assert_eq!(leaders(run.as_ref()), [0, 0], "{preset}");
        assert_eq!(measure_run(run.as_ref()).rto_ms / 1000, away_s, "{preset}");
    }
}

#[test]
fn a_new_leader_applies_its_backlog_first_or_later_or_never() {
    // The crash comes at 1 s, the promotion at about 2 s, and the write is applied at 5.5 s.
    let (writer, reader) = (
        json!([write(500, 1)]),
        json!([read(1100), read(2000), read(0)]),
    );
    let with = |backlog: &str| {
        let changes = json!({
            "/protocol/backlog": backlog, "/protocol/failure_timeout_ms": 600, "/network/client_timeout_ms": 300,
            "/network/replication_lag_ms": 5000, "/network/lag_split": { "unapplied": 1 }, "/reads/policy": "leader",
            "/protocol/waits_for_members": "majority",
        });
        let script = json!([{ "at_ms": 1000, "crash": "L" }]);
        let run = ran(
            "mysql-group-replication",
            &[&writer, &reader],
            &script,
            &changes,
        );
        let outage_s = measure_run(run.as_ref()).rto_ms / 1000;
        (
            seen(run.as_ref()).last().copied(),
            outage_s >= 4,
            loses(run.as_ref()),
        )
    };
    assert_eq!(with("instant"), (Some(1), false, false));
    assert_eq!(with("applied_first"), (None, true, false));
    assert_eq!(with("served_stale"), (Some(0), false, false));
    assert_eq!(with("discarded"), (Some(0), false, true));
}

#[test]
fn a_follower_that_confirms_a_read_is_slow_and_never_stale() {
    let steps = (1..=12).flat_map(|value| [write(500, value), read(0)]);
    let does = Json::from_iter(steps);
    let with = |confirms: bool| {
        let changes = json!({ "/protocol/followers_confirm": confirms, "/reads/policy": "any", "/limits/time_ms": 20_000 });
        let run = ran("etcd", &[&does], &json!([]), &changes);
        (
            seen(run.as_ref()) == Vec::from_iter(1..=12),
            tenths(run.as_ref()).into_iter().max(),
        )
    };
    assert_eq!(
        (with(true), with(false)),
        ((true, Some(4)), (false, Some(2)))
    );
}

#[test]
fn a_primary_without_a_majority_steps_down_before_its_successor_leads() {
    let script = json!([{ "at_ms": 3000, "cut": ["L", "A"], "from": ["F1", "F2"] }, { "at_ms": 28_000, "heal": "all" }]);
    let does = Json::from_iter((1..=25).map(|value| write(1000, value)));
    let lost = |steps_down: bool| {
        let changes = json!({ "/protocol/steps_down": steps_down, "/network/client_timeout_ms": 500, "/limits/time_ms": 60_000 });
        let run = ran("mongodb-w1", &[&does], &script, &changes);
        // The old primary does not unseat the new one when it returns.
        assert_eq!(leaders(run.as_ref()).len(), 2);
        measure_run(run.as_ref()).acked_writes_lost
    };
    assert_eq!((lost(true), lost(false)), (10, 23));
}

#[test]
fn a_follower_that_returns_unseats_the_leader_unless_it_asks_first() {
    let script = json!([{ "at_ms": 1000, "cut": "F2" }, { "at_ms": 6000, "heal": "all" }]);
    let leaders = |pre_vote: bool| {
        let changes = json!({ "/protocol/pre_vote": pre_vote, "/limits/time_ms": 15_000 });
        leaders(ran("etcd", &[&json!([write(0, 1)])], &script, &changes).as_ref()).len()
    };
    assert_eq!((leaders(true), leaders(false) > 1), (1, true));
}

#[test]
fn writers_to_one_row_wait_for_each_other() {
    let (same, other) = (
        json!([write(100, 1)]),
        json!([{ "wait_ms": 100, "write": { "y": 1 } }]),
    );
    let took =
        |preset, clients: [&Json; 3]| tenths(ran(preset, &clients, &json!([]), AS_IT_IS).as_ref());
    assert_eq!(took("postgresql-on", [&same, &same, &same]), [2, 4, 6]);
    assert_eq!(took("postgresql-on", [&same, &same, &other]), [2, 2, 4]);
    assert_eq!(took("mysql-after-commit", [&same, &same, &same]), [2, 2, 2]);
}

#[test]
fn wait_times_out_for_each_call() {
    let does = json!([write(1000, 1), write(0, 2), write(0, 3)]);
    let script = json!([{ "at_ms": 500, "crash": "F1" }, { "at_ms": 500, "crash": "F2" }]);
    let took = |changes: &Json| tenths(ran("redis-wait", &[&does], &script, changes).as_ref());
    assert_eq!(took(AS_IT_IS), [10, 10, 10]);
    assert_eq!(
        took(&json!({ "/protocol/ack/each_write": false })),
        [10, 0, 0]
    );
}

#[test]
fn a_consumer_sees_only_what_the_in_sync_set_has() {
    // F1 has the write at 0.6 s, which makes a majority. F2 has it a second later.
    let (producer, consumer) = (json!([write(500, 1)]), json!([read(1000), read(3000)]));
    let script = json!([{ "at_ms": 0, "slow": "F2", "from": "L", "by_ms": 1000 }]);
    let with = |changes: &Json| ran("kafka-acks-1", &[&producer, &consumer], &script, changes);
    assert_eq!(
        (
            seen(with(AS_IT_IS).as_ref()),
            tenths(with(AS_IT_IS).as_ref())[0]
        ),
        (vec![0, 1], 0)
    );
    assert_eq!(
        seen(with(&json!({ "/protocol/ack/high_watermark": false })).as_ref()),
        [1, 1]
    );
}

#[test]
fn sql_server_waits_ten_seconds_for_a_secondary() {
    let script = json!([{ "at_ms": 1000, "crash": "F1" }]);
    let took = tenths(
        ran(
            "sql-server-synchronous",
            &[&json!([write(1100, 1)])],
            &script,
            AS_IT_IS,
        )
        .as_ref(),
    );
    assert!((90..115).contains(&took[0]), "{took:?}");
}

#[test]
fn a_killed_process_keeps_what_the_operating_system_has_and_a_power_cut_does_not() {
    let all = |at_ms: u64, what: &'static str| {
        ["A", "B", "C", "D", "E"].map(|node| json!({ "at_ms": at_ms, what: node }))
    };
    let script = json!([all(1100, "crash"), all(2000, "restart")].concat());
    let steps = json!([write(100, 1), read(4000)]);
    let after = |preset, changes: Json| {
        let run = ran(preset, &[&steps], &script, &changes);
        (seen(run.as_ref()), loses(run.as_ref()))
    };
    for preset in ["riak", "cassandra-quorum"] {
        assert_eq!(after(preset, json!({})), (vec![1], false), "{preset}");
        let power_cut = json!({ "/protocol/crash_keeps_cache": false });
        assert_eq!(after(preset, power_cut), (vec![0], true), "{preset}");
    }
}

#[test]
fn a_planned_change_of_leader_loses_writes_in_kafka_with_acks_1_and_in_redis() {
    let steps = Json::from_iter((1..40).map(|value| write(50, value)));
    let script = json!([{ "at_ms": 1000, "promote": "F1" }]);
    let lost = |preset, changes: Json| loses(ran(preset, &[&steps], &script, &changes).as_ref());
    for preset in ["kafka-acks-1", "redis-sentinel"] {
        assert!(lost(preset, json!({})), "{preset}");
        let waits = json!({ "/protocol/forces_promote": false });
        assert!(!lost(preset, waits), "{preset}");
    }
    assert!(!lost("kafka", json!({})));
}

#[test]
fn a_short_run_without_faults_comes_to_rest_in_spite_of_long_timeouts() {
    let state = |changes: &Json| {
        let run = ran("postgresql", &[&json!([write(0, 1)])], &json!([]), changes);
        run.verdict(Promise::Convergence).state
    };
    assert_eq!(state(AS_IT_IS), State::Kept);
    assert_eq!(
        state(&json!({ "/protocol/long_timeouts": false })),
        State::Unknown
    );
}

/// A client that writes all the time, with the usual timeout of its preset.
fn busy(preset: &str, writes_per_s: u64, script: &Json, end_s: u64) -> Box<dyn Run> {
    let writer = json!({ "name": "A", "random": { "keys": ["x"], "writes_per_s": writes_per_s } });
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "T", "preset": preset, "clients": [writer], "script": script,
        "network": { "client_ms": 1, "replication_lag_ms": 200 }, "limits": { "time_ms": 1000 * end_s },
    }));
    let mut run = run::open(Arc::new(scenario.expect("valid")), 1);
    run.seek(SimTime(u64::MAX));
    run
}

#[test]
fn the_old_leaders_copy_of_a_retried_write_is_not_stale() {
    let at = |via, wait_ms| json!({ "wait_ms": wait_ms, "read": ["x"], "via": via });
    let writer = json!([write(1100, 1), at("L", 0)]);
    let reader = json!([at("L", 2000), at("F1", 15_000), at("L", 0)]);
    let cut = json!([{ "at_ms": 1000, "cut": "L", "from": ["F1", "F2"] }]);
    let changes = json!({ "/reads/policy": "any" });
    let run = ran("mongodb", &[&writer, &reader], &cut, &changes);
    assert_eq!(seen(run.as_ref()), [1; 4]);
    assert_eq!(leaders(run.as_ref()).len(), 2);
    assert_eq!(run.violations(), []);
}

#[test]
fn mongodbs_driver_hides_a_failover_and_does_each_write_once() {
    for fault in [
        json!({ "crash": "L" }),
        json!({ "pause": "L" }),
        json!({ "cut": "L", "from": ["F1", "F2"] }),
    ] {
        let mut entry = fault.clone();
        entry["at_ms"] = 1000.into();
        let run = busy("mongodb", 20, &json!([entry]), 25);
        let (mut done, mut appended) = (0, Vec::new());
        let leader = leaders(run.as_ref())[1];
        for record in run.records() {
            match record.kind {
                Kind::Ended { outcome, .. } => {
                    assert!(
                        matches!(outcome, Outcome::Written { .. }),
                        "{fault}: {outcome:?}"
                    );
                    done += 1;
                }
                Kind::Appended {
                    node,
                    write: Some(write),
                    ..
                } if node.0 == leader => appended.push(write),
                _ => {}
            }
        }
        assert!(
            done > 50 && appended.is_sorted_by(|one, next| one < next),
            "{fault}"
        );
    }
}

#[test]
fn patroni_promotes_no_standby_that_is_too_far_behind() {
    let script = json!([{ "at_ms": 0, "cut": "L", "from": ["F1", "F2"] }, { "at_ms": 10_500, "crash": "L" }]);
    let promoted = |writes_per_s| leaders(busy("patroni", writes_per_s, &script, 45).as_ref());
    assert_eq!([20, 150].map(promoted), [vec![0, 1], vec![0]]);
}

#[test]
fn with_acks_1_kafka_loses_what_lags() {
    let script = json!([{ "at_ms": 2000, "crash": "L" }]);
    let lost = measure_run(busy("kafka-acks-1", 100, &script, 15).as_ref()).acked_writes_lost;
    assert!((10..40).contains(&lost), "{lost}");
}

#[test]
fn consuls_first_election_fails() {
    let script = json!([{ "at_ms": 1000, "crash": "L" }]);
    let outage_ms = measure_run(busy("consul", 1, &script, 25).as_ref()).rto_ms;
    assert!((10_000..20_000).contains(&outage_ms), "{outage_ms}");
}
