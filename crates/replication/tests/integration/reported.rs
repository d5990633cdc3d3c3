//! Incidents as people reported them: the run gives what they saw, and the search for fixes offers what helped them.

use std::sync::Arc;

use replication::fixes::{Finding, FixSearch, RealSystem, SiblingPile, Trial, trial};
use replication::promise::{Promise, State};
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

fn read(document: Json) -> Arc<Scenario> {
    Arc::new(Scenario::from_document(document).expect("valid"))
}

fn file(text: &str) -> Arc<Scenario> {
    Arc::new(Scenario::from_bytes(text.as_bytes()).expect("valid"))
}

/// The first run that breaks a promise, and its seed.
fn first_broken(scenario: &Arc<Scenario>, promise: Promise) -> (u64, Trial) {
    let mut runs = (0..20).map(|seed| (seed, trial(scenario, seed)));
    let broken = runs.find(|(_, run)| run.of(promise).state == State::Broken);
    broken.expect("one of the first seeds breaks it")
}

fn sentence(run: &Trial, promise: Promise) -> &str {
    run.of(promise).first.as_deref().unwrap_or_default()
}

/// What was found for each of these fixes, and what it is in the real system. The search stops once that is known.
fn cures(
    scenario: &Arc<Scenario>,
    preset: &str,
    promise: Promise,
    ids: &[&str],
) -> Vec<(Finding, String)> {
    let (seed, _) = first_broken(scenario, promise);
    assert_eq!(scenario.preset_name().unwrap_or_default(), preset);
    let mut search = FixSearch::new(scenario, seed, promise);
    let found = |search: &FixSearch, id: &&str| {
        let mut all = search.tried().into_iter();
        let tried = all.find(|tried| tried.fix.id == *id)?;
        let said = search.in_system(tried.number);
        let said = said.first().map(ToString::to_string).unwrap_or_default();
        (tried.finding != Finding::Unproven).then_some((tried.finding, said))
    };
    loop {
        if let Some(all) = ids.iter().map(|id| found(&search, id)).collect() {
            return all;
        }
        let task = search.next_task();
        search.add_result(task.expect("each of the fixes is judged").run());
    }
}

#[test]
fn litefs_a_redirect_to_a_new_page_finds_nothing_and_a_token_cures_it() {
    let scenario = read(json!({
        "version": 1, "title": "404 after a redirect",
        "protocol": { "kind": "single_leader", "nodes": 2 },
        "network": { "replication_lag_ms": 150 }, "reads": { "policy": "any" },
        "clients": [{ "name": "Browser", "does": [{ "write": { "page": "new" } }, { "read": ["page"] }] }],
        "limits": { "time_ms": 1500 }
    }));
    let promise = Promise::ReadYourWrites;
    let (_, run) = first_broken(&scenario, promise);
    assert!(sentence(&run, promise).contains("read of page with nothing"));
    let found = cures(&scenario, "", promise, &["session_token"]);
    assert_eq!(found, [(Finding::Holds, String::new())]);
}

#[test]
fn proxysql_reads_are_staler_than_its_limit_between_two_checks_of_the_lag() {
    let scenario = read(json!({
        "version": 1, "title": "Stale in spite of a limit on lag", "preset": "mysql", "protocol": { "nodes": 2 },
        "network": { "replication_lag_ms": 20 },
        "reads": { "policy": "lag_budget", "report_ms": 10_000, "paths": [{ "name": "reads", "max_ms": 1000 }] },
        "clients": [
            { "name": "Writer", "does": [{ "wait_ms": 600, "write": { "stock": 1 } }] },
            { "name": "Reader", "does": [{ "wait_ms": 2500, "read": ["stock"] }, { "read": ["stock"] }] }
        ],
        "script": [{ "at_ms": 500, "slow": "F1", "from": "L", "by_ms": 5000 }],
        "limits": { "time_ms": 3000 }
    }));
    let promise = Promise::BoundedStaleness;
    let found = cures(&scenario, "mysql", promise, &["leader_reads"]);
    assert_eq!(found, [(Finding::Holds, "In the application".to_owned())]);
}

#[test]
fn sql_server_a_synchronous_secondary_shows_old_rows_and_only_the_primary_helps() {
    let scenario = file(include_str!("../cures/sync-secondary.json"));
    let promise = Promise::ReadYourWrites;
    let (_, run) = first_broken(&scenario, promise);
    assert!(sentence(&run, promise).contains("had stored #1, but did not show it yet"));
    let preset = "sql-server-synchronous";
    let found = cures(&scenario, preset, promise, &["leader_reads"]);
    let setting = "In SQL Server: ApplicationIntent=ReadWrite".to_owned();
    assert_eq!(found, [(Finding::Holds, setting)]);
}

#[test]
fn redis_the_old_master_returns_without_the_write_and_waiting_a_while_cures_nothing() {
    let scenario = file(include_str!("../cures/old-master.json"));
    // The new master crashes before semi-sync would give up on the old one. Only longer faults show that it cures nothing.
    let sooner = [
        ("/script/1/at_ms", json!(20_000)),
        ("/script/2/at_ms", json!(22_000)),
        ("/limits/time_ms", json!(30_000)),
    ];
    let scenario = Arc::new(scenario.with_all(sooner).expect("valid"));
    let promise = Promise::NoAckedWriteLost;
    let (_, run) = first_broken(&scenario, promise);
    assert!(sentence(&run, promise).contains("without #2"), "{run:?}");
    assert_eq!(run.truth[0].values.len(), 1);
    assert_ne!(run.truth[0].values, ["2"]);
    let found = cures(&scenario, "redis-sentinel", promise, &["semi_sync"]);
    let wait = "In the application, with Redis: WAIT 1 10000 after each write. Check the count that it returns. \
        A failover can still lose the write"
        .to_owned();
    assert_eq!(found, [(Finding::Luck, wait)]);
}

#[test]
fn riak_writes_without_a_context_pile_up_siblings_until_the_client_reads_first() {
    let writes = (1..=8).map(|number| json!({ "wait_ms": 50, "write": { "cart": number } }));
    let scenario = read(json!({
        "version": 1, "title": "Siblings pile up", "preset": "riak", "protocol": { "blind_writes": true },
        "clients": [{ "name": "App", "does": Vec::from_iter(writes) }],
        "limits": { "time_ms": 3000 }
    }));
    let run = trial(&scenario, 1);
    let pile = SiblingPile::of(&scenario, 1, &run).expect("a pile");
    assert_eq!((&*pile.key, pile.values), ("cart", 8));
    assert_eq!(pile.values_with_fix, 1);
    let said = RealSystem::named(&scenario, "riak").support_for(&pile.fix);
    assert!(said[0].to_string().contains("X-Riak-Vclock"), "{said:?}");
    let cured = Arc::new(pile.fix.applied_to(&scenario).expect("it fits"));
    let run = trial(&cured, 1);
    assert_eq!(run.truth[0].values, ["8"]);
    assert_eq!(SiblingPile::of(&cured, 1, &run), None);
}

#[test]
fn riak_clients_that_each_write_once_need_the_read_too() {
    let client = |number: u64| {
        let write = json!({ "wait_ms": 300 * number, "write": { "cart": number } });
        json!({ "name": format!("Job {number}"), "does": [write] })
    };
    let scenario = read(json!({
        "version": 1, "title": "Siblings pile up", "preset": "riak", "protocol": { "return_siblings": false },
        "clients": Vec::from_iter((1..=4).map(client)), "limits": { "time_ms": 3000 }
    }));
    let pile = SiblingPile::of(&scenario, 1, &trial(&scenario, 1)).expect("a pile");
    assert_eq!((pile.values, pile.values_with_fix), (4, 1));
}

/// The desktop makes these writes while the laptop is offline and edits the note. Both orders of the regions.
fn offline(on_desktop: &[Json]) -> [Arc<Scenario>; 2] {
    let mut desktop = vec![json!({ "write": { "note": "first" } })];
    let later = |value| json!({ "wait_ms": 700, "write": { "note": value } });
    desktop.extend(on_desktop.iter().map(later));
    desktop.push(json!({ "wait_ms": 4000, "read": ["note"] }));
    [["laptop", "desktop"], ["desktop", "laptop"]].map(|[one, other]| {
        read(json!({
            "version": 1, "title": "Edited offline", "preset": "couchdb", "protocol": { "topology": "star", "resend_ms": 500 },
            "regions": [{ "name": "server" }, { "name": one }, { "name": other }], "network": { "distance_ms": 10, "replication_lag_ms": 10 },
            "clients": [
                { "name": "Ann", "region": "desktop", "does": desktop },
                { "name": "Bob", "region": "laptop", "does": [{ "wait_ms": 900, "read": ["note"] }, { "write": { "note": "edited" } }] }
            ],
            "script": [{ "at_ms": 500, "cut": "laptop", "from": ["server", "desktop"] }, { "at_ms": 3000, "heal": "all" }]
        }))
    })
}

/// What all copies show in the end.
fn shown(scenario: &Arc<Scenario>) -> Vec<String> {
    let mut run = replication::run::open(Arc::clone(scenario), 1);
    run.seek(replication::primitives::time::SimTime(u64::MAX));
    let nodes = run.nodes().into_iter();
    let values = nodes.map(|node| scenario.names.value(node.held[0].value));
    values.collect()
}

#[test]
fn pouchdb_an_offline_edit_undoes_a_deletion_however_long_its_history() {
    let promise = Promise::NoSilentOverwrite;
    let histories = [vec![Json::Null], vec![json!("a"), json!("b"), Json::Null]];
    for scenario in histories.iter().flat_map(|writes| offline(writes)) {
        assert_eq!(shown(&scenario), ["edited"; 3]);
        let run = trial(&scenario, 1);
        assert_eq!(run.truth[0].values, ["edited"]);
        assert_eq!(run.of(Promise::Convergence).state, State::Kept);
        assert_eq!(run.of(promise).state, State::Broken);
    }
    let [scenario, _] = offline(&[Json::Null]);
    let said = "since an edit wins over a deletion";
    assert!(sentence(&trial(&scenario, 1), promise).contains(said));
    let found = cures(&scenario, "couchdb", promise, &["siblings"]);
    assert_eq!(found[0].0, Finding::Holds);
    assert!(found[0].1.contains("conflicts=true"), "{found:?}");
}

#[test]
fn pouchdb_a_tie_does_not_depend_on_the_order_of_the_regions() {
    let [one, other] = offline(&[json!("changed")]);
    assert_eq!(shown(&one), shown(&other));
    let said = trial(&one, 1);
    assert!(sentence(&said, Promise::NoSilentOverwrite).contains("the higher hash"));
    let plain = |scenario: &Arc<Scenario>| {
        let changed = scenario.with("/protocol/conflicts", json!("highest_version"));
        shown(&Arc::new(changed.expect("valid")))
    };
    assert_ne!(plain(&one), plain(&other));
    for longer in offline(&[json!("a"), json!("b")]) {
        assert_eq!(shown(&longer), ["b"; 3]);
    }
}

#[test]
fn if_the_last_to_arrive_wins_copies_stay_different_until_timestamps_decide() {
    let writes = |name: &str, wait_ms| {
        json!({ "name": name, "region": name.to_lowercase(), "does": [
            { "wait_ms": wait_ms, "write": { "x": name } }, { "wait_ms": 1000, "read": ["x"] }
        ] })
    };
    let scenario = read(json!({
        "version": 1, "title": "Last to arrive", "regions": [{ "name": "a" }, { "name": "b" }],
        "protocol": { "kind": "multi_leader", "conflicts": "last_to_arrive" }, "network": { "distance_ms": 100 },
        "clients": [writes("A", 100), writes("B", 150)]
    }));
    assert_eq!(shown(&scenario), ["B", "A"]);
    let run = trial(&scenario, 1);
    let promise = Promise::Convergence;
    assert!(sentence(&run, promise).contains("let another write win over it"));
    assert!(sentence(&run, Promise::NoSilentOverwrite).contains("which arrived last"));
    let found = cures(&scenario, "", promise, &["last_write_wins"]);
    assert_eq!(found[0].0, Finding::Holds);
}

#[test]
fn a_redis_master_that_restarts_empty_wipes_its_replicas() {
    let scenario = read(json!({
        "version": 1, "title": "T", "preset": "redis-sentinel", "protocol": { "failure_timeout_ms": 20_000 },
        "clients": [{ "name": "App", "does": [{ "write": { "k": "v" } }, { "wait_ms": 40_000, "read": ["k"] }] }],
        "script": [{ "at_ms": 2000, "crash": "L", "lose_disk": true }, { "at_ms": 16_000, "restart": "L" }],
        "limits": { "time_ms": 60_000 },
    }));
    let said = "In Redis: turn off the automatic restart of the master".to_owned();
    let found = cures(
        &scenario,
        "redis-sentinel",
        Promise::NoAckedWriteLost,
        &["no_empty_leader"],
    );
    assert_eq!(found, [(Finding::Holds, said)]);
}

#[test]
fn a_new_primary_of_a_group_answers_before_it_has_applied_its_backlog() {
    let preset = "mysql-group-replication-eventual";
    let read_again = json!({ "wait_ms": 2000, "read": ["x"] });
    let steps = std::iter::once(json!({ "write": { "x": 1 } })).chain(vec![read_again; 14]);
    let scenario = read(json!({
        "version": 1, "title": "T", "preset": preset, "reads": { "policy": "leader" },
        "network": { "replication_lag_ms": 25_000, "lag_split": { "unapplied": 1 }, "jitter": 1 },
        "clients": [{ "name": "App", "does": Json::from_iter(steps) }],
        "script": [{ "at_ms": 1000, "crash": "leader" }], "limits": { "time_ms": 60_000 },
    }));
    let said = "In MySQL Group Replication: group_replication_consistency = BEFORE_ON_PRIMARY_FAILOVER, \
        which covers only reads at the primary";
    let found = cures(
        &scenario,
        preset,
        Promise::ReadYourWrites,
        &["backlog_first"],
    );
    assert_eq!(found, [(Finding::Holds, said.to_owned())]);
}

/// In how many of the first 20 seeds a promise is kept.
fn kept(scenario: &Arc<Scenario>, promise: Promise) -> usize {
    let states = (0..20).map(|seed| trial(scenario, seed).of(promise).state);
    states.filter(|state| *state == State::Kept).count()
}

#[test]
fn after_a_wait_for_both_replicas_of_redis_each_shows_the_write() {
    let waits_for_both = |preset: &str| {
        let scenario = read(json!({
            "version": 1, "title": "T", "preset": preset, "reads": { "policy": "any" },
            "clients": [{ "name": "App", "does": [{ "wait_ms": 100, "write": { "token": "new" } }, { "read": ["token"] }] }],
        }));
        let scenario = scenario.with("/protocol/ack/k", 2.into()).expect("valid");
        kept(&Arc::new(scenario), Promise::ReadYourWrites)
    };
    assert_eq!(waits_for_both("redis-wait"), 20);
    assert!(waits_for_both("redis-wait@3") < 20);
}

#[test]
fn a_replaced_primary_of_sql_server_answers_no_read() {
    let linearizable = |preset: &str| {
        let write = |room: &str| json!({ "write": { "room": room } });
        let look = |wait_ms: u64| json!({ "wait_ms": wait_ms, "read": ["room"] });
        let scenario = read(json!({
            "version": 1, "title": "T", "preset": preset, "reads": { "policy": "leader" },
            "clients": [
                { "name": "Alice", "does": [write("free"), look(50_000)] },
                { "name": "Bob", "does": [look(15_000), write("Bob"), write("Bob"), look(0)] },
            ],
            "script": [{ "at_ms": 1000, "cut": "L", "from": ["F1", "F2", "manager", "Bob"] }],
            "limits": { "time_ms": 90_000 },
        }));
        kept(&scenario, Promise::Linearizable)
    };
    assert_eq!(linearizable("sql-server-synchronous"), 20);
    assert_eq!(linearizable("sql-server-synchronous@3"), 0);
}

#[test]
fn kafka_loses_a_write_in_an_unclean_election_and_only_there() {
    let at = |at_ms: u64, action: &str, node: &str| json!({ "at_ms": at_ms, action: node });
    let scenario = read(json!({
        "version": 1, "title": "T", "preset": "kafka",
        "clients": [{ "name": "Producer", "does": [{ "wait_ms": 15_000, "write": { "m": 1 } }] }],
        "script": [
            at(1000, "crash", "F2"), at(16_000, "crash", "L"), at(16_000, "crash", "F1"),
            at(17_000, "restart", "F2"), at(40_000, "restart", "L"), at(40_000, "restart", "F1"),
        ],
        "limits": { "time_ms": 60_000 },
    }));
    let with = |unclean: bool| {
        let changes = [
            ("/protocol/ack/min", json!(2)),
            ("/protocol/ack/unclean", json!(unclean)),
        ];
        Arc::new(scenario.with_all(changes).expect("valid"))
    };
    let promise = Promise::NoAckedWriteLost;
    assert_eq!(
        (kept(&with(false), promise), kept(&with(true), promise)),
        (20, 0)
    );
    let (_, run) = first_broken(&with(true), promise);
    let said = sentence(&run, promise);
    let cause = "F2 was outside the in-sync set, so this was an unclean election.";
    assert!(said.ends_with(cause) && !said.contains("flush"), "{said}");
}

#[test]
fn group_replication_a_stale_read_at_the_new_primary_names_the_failover() {
    let read_from_f1 =
        |wait_ms: u64, key: &str| json!({ "wait_ms": wait_ms, "read": [key], "ask": ["F1"] });
    for (field, value) in [("apply_ms", json!(30_000)), ("not_applying", json!(["F1"]))] {
        let scenario = read(json!({
            "version": 1, "title": "A backlog",
            "protocol": { "kind": "single_leader", "nodes": 2, "promotion": "reachable", "backlog": "served_stale", field: value },
            "clients": [
                { "name": "Old", "does": [{ "write": { "x": 1 } }, { "read": ["x"], "ask": ["L"] }, read_from_f1(5000, "x")] },
                { "name": "New", "does": [{ "wait_ms": 6000, "write": { "y": 2 }, "via": "F1" }, read_from_f1(0, "y")] },
            ],
            "script": [{ "at_ms": 1000, "crash": "L" }],
            "watch": ["sequential"],
        }));
        let mut run = replication::run::open(scenario, 1);
        run.seek(replication::primitives::time::SimTime(u64::MAX));
        let mut broken = Vec::new();
        for violation in run.violations() {
            let sentence = &violation.sentence;
            assert!(
                sentence.contains("F1 had become leader at")
                    && sentence.contains("had not applied its backlog"),
                "{sentence}"
            );
            broken.push(violation.promise);
        }
        let count = |promise| broken.iter().filter(|broken| **broken == promise).count();
        assert_eq!(count(Promise::ReadYourWrites), 2, "a write of each leader");
        for promise in [
            Promise::MonotonicReads,
            Promise::Causal,
            Promise::Linearizable,
            Promise::Sequential,
        ] {
            assert!(count(promise) > 0, "{promise:?}");
        }
    }
}
