//! Advice for real systems: a setting is tested as it works, and a cure is found under each preset of its system.

use std::sync::Arc;

use replication::fixes::{
    ExtraCost, Finding, Fix, FixSearch, RealSystem, candidates, candidates_in, trial,
};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run;
use replication::scenario::presets::presets;
use replication::scenario::{Backlog, Scenario};
use replication::trace::{Kind, Record};
use serde_json::{Value as Json, json};

/// `rest` has the fields that replace those of a write, and a later read at F2.
fn story(preset: &str, rest: Json) -> Arc<Scenario> {
    let mut document = json!({
        "version": 1, "title": "T", "preset": preset,
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["x"], "via": "F2" }] }],
    });
    for (field, value) in rest.as_object().expect("fields") {
        document[field] = value.clone();
    }
    Arc::new(Scenario::from_document(document).expect(preset))
}

/// A fix as the system's setting works.
fn setting(scenario: &Scenario, promise: Promise, id: &str) -> Option<Fix> {
    let mut all = candidates(scenario, promise).into_iter();
    Some(RealSystem::of(scenario).adapt_fix(all.find(|fix| fix.id == id)?))
}

/// The ids of the advice.
fn advice(scenario: &Arc<Scenario>, promise: Promise) -> (FixSearch, Vec<String>) {
    let mut search = FixSearch::new(scenario, scenario.seed, promise);
    while let Some(task) = search.next_task()
        && !search.is_decided()
    {
        search.add_result(task.run());
    }
    let advice = search.advice().into_iter();
    let ids = advice.map(|it| search.fix(it).id.clone()).collect();
    (search, ids)
}

/// Only L and F1 have an acknowledged write, and then these faults come. A failed leader is replaced.
fn after_write_to_two(preset: &str, faults: &Json) -> Arc<Scenario> {
    let mut script = vec![json!({ "at_ms": 0, "cut": "F2", "from": "L" })];
    script.extend(faults.as_array().expect("a list").iter().cloned());
    let clients = json!([{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }]);
    let protocol = json!({ "failover_tool": true });
    let rest = json!({ "protocol": protocol, "clients": clients, "script": script });
    story(preset, rest)
}

#[test]
fn after_waits_for_each_member_but_not_for_an_expelled_one() {
    let promise = Promise::ReadYourWrites;
    let expelled = json!({
        "reads": { "policy": "any" }, "limits": { "time_ms": 70_000 }, "script": [{ "at_ms": 0, "cut": "F2", "from": ["L", "F1"] }],
        "clients": [{ "name": "Ann", "does": [{ "wait_ms": 65_000, "write": { "x": 1 } }, { "read": ["x"], "via": "F2" }] }],
    });
    let slow = json!({
        "reads": { "policy": "any" }, "limits": { "time_ms": 2000 }, "script": [{ "at_ms": 0, "slow": "L", "from": "F2", "by_ms": 100 }],
        "protocol": { "apply_ms": 100 },
    });
    for preset in ["mysql-group-replication", "mysql"] {
        for (rest, expected) in [(&expelled, State::Broken), (&slow, State::Kept)] {
            let scenario = story(preset, rest.clone());
            assert_eq!(trial(&scenario, 1).of(promise).state, State::Broken);
            let after = setting(&scenario, promise, "sync_applied").unwrap();
            let fixed = Arc::new(after.applied_to(&scenario).unwrap());
            assert_eq!(trial(&fixed, 1).of(promise).state, expected, "{preset}");
        }
    }
}

#[test]
fn a_setting_that_is_tested_with_reads_at_the_leader_sends_them_there_or_says_so() {
    // Each of these names the leader, or is a setting that sends reads there.
    let routes = [
        "primary",
        "the leader",
        "ConsistentRead",
        "?consistent",
        "?stale",
        "ReadWrite",
        "replica.selector",
    ];
    for preset in presets().iter().filter(|it| it.kind == "single_leader") {
        let scenario = story(
            &preset.id,
            json!({ "reads": { "policy": "any", "leader": "local" } }),
        );
        // Any member of etcd serves linearizable reads.
        if scenario.settings.options.followers_confirm {
            continue;
        }
        let system = RealSystem::named(&scenario, &preset.id);
        let mut fixes = candidates(&scenario, Promise::Linearizable);
        fixes.retain(|it| {
            it.changes
                .contains(&("/reads/policy".to_owned(), json!("leader")))
        });
        let said = fixes.iter().flat_map(|fix| system.support_for(fix));
        for how in said.filter_map(|it| it.how) {
            assert!(
                routes.iter().any(|it| how.contains(it)),
                "{}: {how}",
                preset.id
            );
        }
    }
}

#[test]
fn a_majority_write_in_mongodb_waits_for_the_journal() {
    let scenario = story("mongodb-w1", json!({}));
    let fix = setting(&scenario, Promise::NoAckedWriteLost, "quorum").unwrap();
    assert_eq!(fix.applied_to(&scenario).unwrap().settings.flush_us, None);
}

#[test]
fn patronis_quorum_mode_promotes_no_standby_that_may_lack_a_write() {
    let promise = Promise::NoAckedWriteLost;
    let down = json!([{ "at_ms": 500, "crash": "F1" }, { "at_ms": 510, "crash": "L" }]);
    // PostgreSQL's own `ANY 1` does not limit who is promoted.
    for (preset, expected) in [("patroni", State::Kept), ("postgresql", State::Broken)] {
        let scenario = after_write_to_two(preset, &down);
        assert_eq!(trial(&scenario, 1).of(promise).state, State::Broken);
        let quorum = setting(&scenario, promise, "quorum").unwrap();
        let fixed = Arc::new(quorum.applied_to(&scenario).unwrap());
        assert_eq!(trial(&fixed, 1).of(promise).state, expected, "{preset}");
    }
}

#[test]
fn patronis_quorum_mode_promotes_a_lone_standby() {
    let rest = json!({
        "protocol": { "nodes": 2 }, "script": [{ "at_ms": 500, "crash": "L" }], "limits": { "time_ms": 70_000 },
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }],
    });
    let scenario = story("patroni", rest);
    let quorum = setting(&scenario, Promise::NoAckedWriteLost, "quorum").unwrap();
    let mut run = run::open(Arc::new(quorum.applied_to(&scenario).unwrap()), 1);
    run.seek(SimTime(u64::MAX));
    let promotes_f1 = |it: &Record| matches!(it.kind, Kind::Promoted { node, .. } if node.0 == 1);
    assert!(run.records().iter().any(promotes_f1));
}

#[test]
fn a_cure_that_waits_is_advised_under_each_preset_of_its_system() {
    let down = json!([{ "at_ms": 500, "crash": "F1" }, { "at_ms": 510, "crash": "L" }]);
    let wiped = json!([
        { "at_ms": 500, "crash": "F1", "lose_disk": true }, { "at_ms": 510, "crash": "L" }, { "at_ms": 520, "restart": "F1" },
    ]);
    let cases = presets().into_iter().filter_map(|preset| {
        let (faults, cures) = match &*preset.id {
            id if id.starts_with("postgresql") => (&down, &["sync", "majority_promotion"][..]),
            "mysql" | "mysql-after-sync" | "mysql-after-commit" => {
                (&down, &["sync", "majority_promotion"][..])
            }
            id if id.starts_with("redis") => (&down, &["sync"][..]),
            id if id.starts_with("mongodb") => (&wiped, &["rebuild_first"][..]),
            "etcd" | "consul" => (&wiped, &["rebuild_first"][..]),
            _ => return None,
        };
        Some((preset.id, faults, cures))
    });
    for (preset, faults, cures) in test_support::sweep(cases) {
        let (search, ids) = advice(
            &after_write_to_two(&preset, faults),
            Promise::NoAckedWriteLost,
        );
        for cure in cures {
            let index = ids
                .iter()
                .position(|id| id.split('+').any(|half| half == *cure));
            let number = search.advice()[index.unwrap_or_else(|| panic!("{preset}: {ids:?}"))];
            let tried = search.tried().into_iter().find(|it| it.number == number);
            // Redis's WAIT does not limit who is promoted.
            let expected = if preset.starts_with("redis") {
                Finding::Unproven
            } else {
                Finding::Holds
            };
            assert_eq!(tried.unwrap().finding, expected, "{preset}: {cure}");
            assert!(search.outage(number).is_some(), "{preset}: {cure}");
        }
    }
}

#[test]
fn a_replica_that_was_rebuilt_before_the_failover_is_not_kept_out() {
    for (crash_ms, is_offered) in [(510, true), (900, false)] {
        let script = json!([
            { "at_ms": 500, "crash": "F1", "lose_disk": true }, { "at_ms": 520, "restart": "F1" }, { "at_ms": crash_ms, "crash": "L" },
        ]);
        let mut run = run::open(after_write_to_two("etcd", &script), 1);
        run.seek(SimTime(u64::MAX));
        let fixes = candidates_in(run.as_ref(), Promise::NoAckedWriteLost);
        assert_eq!(fixes.iter().any(|it| it.id == "rebuild_first"), is_offered);
    }
}

#[test]
fn flushing_costs_the_time_of_the_disk() {
    for preset in ["postgresql", "redis-sentinel", "kafka", "cassandra"] {
        let rest = json!({
            "protocol": { "flush_ms": 600, "disk_ms": 20 }, "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }],
        });
        let scenario = story(preset, rest);
        let fix = setting(&scenario, Promise::NoAckedWriteLost, "flush_at_once").unwrap();
        let both = [
            scenario.clone(),
            Arc::new(fix.applied_to(&scenario).unwrap()),
        ];
        let cost = ExtraCost::of(
            [&both[0], &both[1]],
            &both.each_ref().map(|it| trial(it, 1).price),
        );
        assert_eq!(cost.flush_us, Some(20_000), "{preset}");
    }
}

#[test]
fn merging_is_tried_only_with_something_to_merge() {
    for (step, is_offered) in [
        (json!({ "write": { "x": 1 } }), false),
        (json!({ "add": { "x": 1 } }), true),
        (json!({ "insert": { "x": "milk" } }), true),
    ] {
        let scenario = story(
            "couchdb",
            json!({ "clients": [{ "name": "Ann", "does": [step] }] }),
        );
        let merge = setting(&scenario, Promise::Convergence, "merge");
        assert_eq!(merge.is_some(), is_offered);
    }
}

#[test]
fn flushing_is_advised_although_a_replica_then_lacks_the_saved_write() {
    let script = json!([
        { "at_ms": 0, "cut": "C" }, { "at_ms": 300, "crash": "A" }, { "at_ms": 300, "crash": "B" },
        { "at_ms": 400, "restart": "A" }, { "at_ms": 400, "restart": "B" }, { "at_ms": 500, "heal": "all" },
    ]);
    let rest = json!({
        "protocol": { "w": 2, "r": 2 }, "script": script, "limits": { "time_ms": 20_000 },
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 }, "via": "A" }] }],
    });
    let (_, ids) = advice(&story("scylladb", rest), Promise::NoAckedWriteLost);
    assert_eq!(ids.first().map(String::as_str), Some("flush_at_once"));
}

#[test]
fn before_also_waits_for_the_backlog_of_a_new_primary() {
    let scenario = story("mysql-group-replication-eventual", json!({}));
    let before = setting(&scenario, Promise::Linearizable, "confirmed_reads").unwrap();
    let options = before.applied_to(&scenario).unwrap().settings.options;
    assert_eq!(options.backlog, Backlog::AppliedFirst);
}
