//! Incidents in which the application matters: a login, a job, a cache and a pool. Each must give what people reported,
//! and the cure that helped them must be offered.

use std::sync::Arc;

use replication::fixes::{Finding, FixSearch};
use replication::primitives::ids::{Change, ClientId, NodeId, Place, Value};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::{Action, Kind, MessageKind, Outcome, fingerprint};
use serde_json::{Value as Json, json};

fn document(reads: Json, clients: Json) -> Json {
    json!({
        "version": 1, "title": "An incident", "reads": reads, "clients": clients,
        "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": "async" }, "promotion": "reachable" },
        "network": { "replication_lag_ms": 300 }, "limits": { "time_ms": 8000 }
    })
}

fn scenario(reads: Json, clients: Json) -> Scenario {
    Scenario::from_document(document(reads, clients)).expect("valid")
}

fn with(scenario: &Scenario, pointer: &str, value: Json) -> Scenario {
    scenario.with(pointer, value).expect("valid")
}

fn ended(scenario: &Scenario, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::new(scenario.clone()), seed);
    run.seek(SimTime(u64::MAX));
    run
}

fn breaking(scenario: &Scenario, promise: Promise) -> Box<dyn Run> {
    let mut runs = (0..20).map(|seed| ended(scenario, seed));
    let run = runs.find(|run| run.verdict(promise).state == State::Broken);
    run.expect("a seed breaks it")
}

fn sentence(run: &dyn Run, promise: Promise) -> String {
    let (promise, mut all) = (promise, run.violations().iter());
    let first = all.find(|violation| violation.promise == promise);
    first.expect("a violation").sentence.clone()
}

/// Checks that the search for fixes says "holds" for each of these.
fn assert_cures(run: &dyn Run, promise: Promise, ids: &[&str]) {
    let mut search = FixSearch::new(run.scenario(), run.seed(), promise);
    while let Some(task) = search.next_task() {
        search.add_result(task.run());
    }
    let tried = search.tried();
    for id in ids {
        let fix = tried.iter().find(|tried| tried.fix.id == *id).expect(id);
        assert_eq!(fix.finding, Finding::Holds, "{id}");
    }
}

/// When each operation of a client began, in microseconds, and what it did.
fn begun(run: &dyn Run, client: u8) -> Vec<(u64, Action)> {
    let all = run.records().iter().filter_map(|record| match record.kind {
        Kind::Invoked { op, action } if op.client.0 == client => Some((record.at.0, action)),
        _ => None,
    });
    all.collect()
}

fn outcomes(run: &dyn Run, client: u8) -> Vec<(u64, Outcome)> {
    let all = run.records().iter().filter_map(|record| match record.kind {
        Kind::Ended { op, outcome } if op.client.0 == client => Some((record.at.0, outcome)),
        _ => None,
    });
    all.collect()
}

/// The replicas that the first client has sent such messages to.
fn asked(run: &dyn Run, kind: MessageKind) -> Vec<u8> {
    let all = run.records().iter().filter_map(|record| match record.kind {
        Kind::Sent {
            from: Place::Client(ClientId(0)),
            to: Place::Node(NodeId(node)),
            message,
            ..
        } if message == kind => Some(node),
        _ => None,
    });
    all.collect()
}

fn job() -> Scenario {
    scenario(
        json!({ "policy": "session_token" }),
        json!([
            { "name": "Web", "does": [{ "wait_ms": 100, "write": { "order": "new" }, "as": "enqueue" }] },
            { "name": "Worker", "does": [{ "after": { "client": "Web", "step": "enqueue" }, "wait_ms": 20, "read": ["order"] }] }
        ]),
    )
}

fn pool() -> Scenario {
    let write = |ms: u32| json!({ "wait_ms": ms, "write": { "job": ms } });
    let does = [0, 3000, 1000, 500].map(write);
    let pool = scenario(
        json!({}),
        json!([{ "name": "Jobs", "pool": {}, "does": does }]),
    );
    let pool = with(&pool, "/network/replication_lag_ms", json!(20));
    with(
        &pool,
        "/script",
        json!([{ "at_ms": 1000, "promote": "F1" }]),
    )
}

#[test]
#[ignore = "slow"]
fn logged_out_just_after_logging_in_until_that_one_read_goes_to_the_leader() {
    let login = scenario(
        json!({ "policy": "leader_after_write", "window_ms": 20 }),
        json!([{ "name": "Browser", "does": [
            { "wait_ms": 100, "write": { "session": "logged in" } }, { "wait_ms": 50, "read": ["session"] }
        ] }]),
    );
    let run = breaking(&login, Promise::ReadYourWrites);
    assert_cures(run.as_ref(), Promise::ReadYourWrites, &["one_read"]);
}

#[test]
#[ignore = "slow"]
fn a_worker_misses_the_new_row_and_three_cures_hold() {
    let run = breaking(&job(), Promise::Causal);
    let said = sentence(run.as_ref(), Promise::Causal);
    let chain =
        "Web wrote order = “new” (#1), heard “done” and then handed over; Worker took over at ";
    assert!(said.starts_with(chain), "{said}");
    assert_ne!(run.verdict(Promise::ReadYourWrites).state, State::Broken);
    let cures = ["one_read", "pass_token", "sync_applied"];
    assert_cures(run.as_ref(), Promise::Causal, &cures);
}

#[test]
#[ignore = "slow"]
fn a_cache_is_filled_with_a_deleted_item_and_keeps_it() {
    let cache = scenario(
        json!({ "policy": "leader_after_write", "window_ms": 2000 }),
        json!([
            { "name": "Admin", "does": [
                { "write": { "listing": "on sale" } }, { "wait_ms": 1000, "write": { "listing": null } },
                { "write": { "cache": null } }
            ] },
            { "name": "Visitor", "does": [
                { "wait_ms": 1150, "read": ["listing"] }, { "write": { "cache": { "saw": "listing" } } }
            ] }
        ]),
    );
    let run = breaking(&cache, Promise::NoStaleRefill);
    let said = sentence(run.as_ref(), Promise::NoStaleRefill);
    assert!(
        said.starts_with("Visitor saw listing = “on sale” (#1), from F"),
        "{said}"
    );
    assert!(
        said.contains("stays there until somebody writes cache again"),
        "{said}"
    );
    for node in &run.nodes()[..3] {
        let values = (node.held[0].value, node.held[1].value);
        assert!(
            matches!(values, (Value::Absent, Value::Text(_))),
            "{values:?}"
        );
    }
    assert_cures(
        run.as_ref(),
        Promise::NoStaleRefill,
        &["refill_from_leader"],
    );
    assert_cures(run.as_ref(), Promise::Linearizable, &["one_read"]);
}

#[test]
fn a_pool_stays_on_the_old_leader_until_it_connects_again() {
    let run = breaking(&pool(), Promise::WritesResume);
    assert_eq!(asked(run.as_ref(), MessageKind::Write), [0, 0, 0, 0]);
    let later = &outcomes(run.as_ref(), 0)[1..];
    assert!(later.iter().all(|(_, it)| *it == Outcome::Refused));
    assert!(sentence(run.as_ref(), Promise::WritesResume).contains("still refused by L"));
    assert_cures(
        run.as_ref(),
        Promise::WritesResume,
        &["reconnect", "pool_lifetime"],
    );
    for (pointer, value, nodes) in [
        (
            "/clients/0/pool/reconnect_on_refusal",
            json!(true),
            [0, 0, 1, 1],
        ),
        ("/clients/0/pool/lifetime_ms", json!(3500), [0, 0, 1, 1]),
        ("/clients/0/pool/lifetime_ms", json!(2000), [0, 1, 1, 1]),
        (
            "/script",
            json!([{ "at_ms": 1000, "crash": "L" }]),
            [0, 0, 1, 1],
        ),
    ] {
        let changed = with(&pool(), "/protocol/nodes", json!(2));
        let changed = with(&changed, "/network/client_timeout_ms", json!(500));
        let run = ended(&with(&changed, pointer, value), 1);
        assert_eq!(asked(run.as_ref(), MessageKind::Write), nodes, "{pointer}");
    }
}

#[test]
fn the_old_leader_answers_the_reads_of_a_pool() {
    let read = json!({ "wait_ms": 100, "read": ["job"] });
    let run = ended(&with(&pool(), "/clients/0/does/3", read), 1);
    assert_eq!(asked(run.as_ref(), MessageKind::Read), [0]);
    assert_eq!(outcomes(run.as_ref(), 0)[3].1, Outcome::Answered);
}

#[test]
fn a_hand_over_leaves_with_done_and_one_that_fails_skips_its_step() {
    let slow = with(&job(), "/protocol/ack", json!({ "mode": "sync" }));
    let run = ended(&slow, 1);
    assert_eq!(
        begun(run.as_ref(), 1)[0].0,
        outcomes(run.as_ref(), 0)[0].0 + 20_000
    );

    let does = json!([
        { "after": { "client": "Web" }, "read": ["order"] }, { "write": { "cache": { "saw": "order" } } },
        { "write": { "idle": 1 } }
    ]);
    let failing = with(&job(), "/clients/1/does", does);
    let failing = with(&failing, "/script", json!([{ "at_ms": 0, "cut": "Web" }]));
    let run = ended(&failing, 1);
    let [(at_us, Action::Write { change, .. })] = begun(run.as_ref(), 1)[..] else {
        panic!("only its last step");
    };
    assert_eq!(outcomes(run.as_ref(), 0), [(at_us, Outcome::Unknown)]);
    assert_eq!(change, Change::Set(Value::Number(1)));
}

#[test]
fn two_clients_can_hand_over_back_and_forth() {
    let step = |client: &str, step: u32| json!({ "after": { "client": client, "step": step }, "add": { "n": 1 } });
    let clients = json!([
        { "name": "Ann", "does": [{ "add": { "n": 1 } }, step("Bob", 0), step("Bob", 1)] },
        { "name": "Bob", "does": [step("Ann", 0), step("Ann", 1)] }
    ]);
    let run = ended(&scenario(json!({}), clients), 1);
    let order = run.records().iter().filter_map(|record| match record.kind {
        Kind::Invoked { op, .. } => Some(op.client.0),
        _ => None,
    });
    assert_eq!(Vec::from_iter(order), [0, 1, 0, 1, 0]);
}

#[test]
fn a_client_with_its_own_policy_runs_as_if_everybody_had_it() {
    let random = json!({ "keys": ["x"], "writes_per_s": 2, "reads_per_s": 9 });
    let base = scenario(
        json!({ "wait_ms": 0 }),
        json!([{ "name": "Ann", "random": random }]),
    );
    for policy in [
        "any",
        "sticky",
        "nearest",
        "leader_after_write",
        "session_token",
        "lag_budget",
    ] {
        let [own, all] = ["/clients/0/read_policy", "/reads/policy"]
            .map(|pointer| fingerprint(ended(&with(&base, pointer, json!(policy)), 1).records()));
        assert_eq!(own, all, "{policy}");
    }
}

#[test]
fn only_the_read_with_a_policy_has_it_even_if_it_is_added_during_the_run() {
    let does = Vec::from_iter((0..20).map(|n| match n % 2 {
        0 => json!({ "read": ["x"], "read_policy": "leader" }),
        _ => json!({ "read": ["x"] }),
    }));
    let mixed = scenario(
        json!({ "policy": "any" }),
        json!([{ "name": "Ann", "does": does }]),
    );
    let nodes = asked(ended(&mixed, 1).as_ref(), MessageKind::Read);
    assert!(nodes.iter().step_by(2).all(|node| *node == 0));
    assert!(nodes.iter().any(|node| *node != 0));

    let plain = with(&mixed, "/clients/0/does", json!([{ "read": ["x"] }]));
    let read = json!({ "client": "Ann", "read": ["x"], "read_policy": "leader" });
    let later = Arc::new(
        plain
            .with_intervention(SimTime(500_000), read)
            .expect("valid"),
    );
    for seed in 0..10 {
        let mut run = run::open(Arc::new(plain.clone()), seed);
        run.seek(SimTime(400_000));
        let mut fork = run.fork(Arc::clone(&later));
        fork.seek(SimTime(u64::MAX));
        assert_eq!(asked(fork.as_ref(), MessageKind::Read)[1], 0);
        assert_eq!(fork.records(), ended(&later, seed).records());
    }
}

#[test]
fn what_can_not_work_is_refused_with_its_place() {
    let twice =
        json!([{ "read": ["order"], "as": "enqueue" }, { "read": ["order"], "as": "enqueue" }]);
    let cases = [
        ("/clients/1/does/0/after/client", json!("Wbe")),
        ("/clients/1/does/0/after/client", json!("Worker")),
        ("/clients/1/does/0/after/step", json!("queue")),
        ("/clients/1/does/0/after/step", json!(1)),
        ("/clients/0/does", twice),
        ("/clients/0/does/0/after", json!({ "client": "Worker" })),
        ("/clients/0/does/0/read_policy", json!("leader")),
        ("/clients/0/read_policy", json!("primary")),
        ("/clients/0/does/0/write/order", json!({ "saw": "order" })),
        (
            "/script",
            json!([{ "at_ms": 1, "client": "Web", "write": { "order": { "saw": "order" } } }]),
        ),
    ];
    let errors = cases.map(|(pointer, value)| job().with(pointer, value).unwrap_err().to_string());
    expect_test::expect![[r#"
        /clients/1/does/0/after/client: "Wbe" is not allowed: another client with steps: Web
        /clients/1/does/0/after/client: "Worker" is not allowed: another client with steps: Web
        /clients/1/does/0/after/step: "queue" is not allowed: the number of a step of that client, from 0 to 0, or its name: enqueue
        /clients/1/does/0/after/step: 1 is not allowed: the number of a step of that client, from 0 to 0, or its name: enqueue
        /clients/1/does/0/after/step: "enqueue" is not allowed: several steps have this name; the number of one, such as 0 or 1
        /clients/0/does/0/after: a circle of hand-overs is not allowed: step 0 of Web waits for step 0 of Worker, and step 0 of Worker waits for step 0 of Web
        /clients/0/does/0/read_policy: "leader" is not allowed: only reads have a read_policy
        /clients/0/read_policy: "primary" is not allowed: leader, any, sticky, nearest, leader_after_write, session_token, lag_budget
        /clients/0/does/0/write/order/saw: "order" is not allowed: a key that an earlier step of this client reads, and there is none
        /script/0/write/order/saw: "order" is not allowed: only a client's step can store what the client saw"#]].assert_eq(&errors.join("\n"));
}

#[test]
fn a_search_through_every_order_refuses_a_policy_of_a_client() {
    use replication::explore::{Bounds, Search};
    let own = job().with_all([("/clients/1/read_policy", json!("any"))]);
    let refused = Search::new(&own.unwrap(), Promise::ReadYourWrites, Bounds::default()).err();
    assert!(
        refused
            .expect("refused")
            .to_string()
            .contains("read_policy")
    );
}

#[test]
fn a_write_computes_its_value_from_what_its_client_saw() {
    let with = |value: serde_json::Value| {
        Scenario::from_document(json!({
            "version": 1, "title": "Twice as much", "protocol": { "kind": "single_leader" }, "start": { "x": 10, "word": "ten" },
            "clients": [{ "name": "Ann", "does": [{ "read": ["x", "word"] }, { "write": { "y": value } }] }],
        }))
    };
    for (value, written) in [
        (json!({ "saw": "x", "times": 2 }), "20"),
        (json!({ "saw": "x", "plus": -1 }), "9"),
        (json!({ "saw": "x", "times": 3, "plus": 4 }), "34"),
        (json!({ "saw": "word", "times": 3, "plus": 4 }), "4"),
    ] {
        let scenario = std::sync::Arc::new(with(value).unwrap());
        // It is no refill of a cache.
        assert!(!scenario.watches(Promise::NoStaleRefill));
        let mut run = replication::run::open(scenario.clone(), 1);
        run.seek(scenario.limits.time);
        assert_eq!(scenario.names.value(run.nodes()[0].held[2].value), written);
    }
    for (value, place) in [
        (json!({ "saw": "x", "times": 1.5 }), "/y/times"),
        (json!({ "saw": "x", "minus": 1 }), "/y/minus"),
        (json!({ "call": "NOW()", "plus": 1 }), "/y/plus"),
    ] {
        assert!(with(value).unwrap_err().pointer.ends_with(place));
    }
}
