//! Runs that must come out as textbooks and manuals say: siblings, sticky clients, and forced promotions.

use std::collections::BTreeSet;
use std::sync::Arc;

use replication::primitives::ids::{ClientId, NodeId, Place};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::{Action, DetailKind, Kind, MessageKind};
use serde_json::{Value as Json, json};

const CART: &str = include_str!("../corrections/cart.json");
const STICKY: &str = include_str!("../corrections/sticky.json");
const FORCED: &str = include_str!("../corrections/forced-promote.json");
const END: SimTime = SimTime(u64::MAX);

fn read(file: &str, changes: Json) -> Arc<Scenario> {
    let scenario = Scenario::from_bytes(file.as_bytes()).expect("valid");
    let changes = changes.as_object().expect("pointers and values").iter();
    let changes = changes.map(|(pointer, value)| (pointer.as_str(), value.clone()));
    Arc::new(scenario.with_all(changes).expect("valid"))
}

fn ran(scenario: &Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(END);
    run
}

fn kinds(run: &dyn Run) -> impl Iterator<Item = Kind> {
    run.records().iter().map(|record| record.kind)
}

/// All values that reads returned.
fn seen(run: &dyn Run) -> Vec<String> {
    let seen = kinds(run).filter_map(|kind| match kind {
        Kind::Saw { held, .. } => Some(run.scenario().names.value(held.value)),
        _ => None,
    });
    seen.collect()
}

/// Kleppmann, "Designing Data-Intensive Applications": two clients fill one cart.
#[test]
fn five_writes_to_a_cart_leave_the_two_siblings_of_the_book() {
    let run = ran(&read(CART, json!({})), 1);
    let carts: Vec<BTreeSet<String>> = seen(run.as_ref())
        .iter()
        .map(|cart| {
            cart.trim_matches(['{', '}'])
                .split(", ")
                .map(String::from)
                .collect()
        })
        .collect();
    let book = [
        &["eggs", "milk", "ham"][..],
        &["milk", "flour", "eggs", "bacon"],
    ];
    assert_eq!(
        carts,
        book.map(|cart| cart.iter().map(|item| item.to_string()).collect())
    );
}

#[test]
fn a_write_replaces_its_writers_previous_one_and_no_item_is_lost() {
    let regions = json!([{ "name": "East" }, { "name": "West" }]);
    for (protocol, regions) in [
        (json!({ "kind": "leaderless", "versions": "dotted" }), None),
        (
            json!({ "kind": "leaderless", "versions": "dotted", "coordinator": "node" }),
            None,
        ),
        (
            json!({ "kind": "multi_leader", "conflicts": "siblings" }),
            Some(regions),
        ),
    ] {
        let client = |name: &str, wait_ms: u32| {
            let insert =
                |n| json!({ "wait_ms": wait_ms, "insert": { "cart": format!("{name}{n}") } });
            json!({ "name": name, "does": (0..4).map(insert).collect::<Json>() })
        };
        let checker = json!({ "name": "Checker", "does": [{ "wait_ms": 5000, "read": ["cart"] }] });
        let mut changes = json!({
            "/protocol": protocol, "/network": {},
            "/clients": [client("Ann", 20), client("Bob", 70), client("Eve", 150), checker],
        });
        if let Some(regions) = regions {
            changes["/regions"] = regions;
        }
        let scenario = read(CART, changes);
        for seed in 0..50 {
            let run = ran(&scenario, seed);
            let mut writers = Vec::new();
            for kind in kinds(run.as_ref()) {
                match kind {
                    Kind::Invoked {
                        op,
                        action: Action::Write { .. },
                    } => writers.push(op.client),
                    Kind::Conflict { there, came, .. } => {
                        let [one, other] = [there, came].map(|write| writers[write.0 as usize - 1]);
                        assert_ne!(one, other, "{protocol}, seed {seed}: {kind:?}");
                    }
                    _ => {}
                }
            }
            let carts = seen(run.as_ref()).join(" ");
            for item in &scenario.names.items {
                assert!(
                    carts.contains(item),
                    "{protocol}, seed {seed}: no {item} in {carts}"
                );
            }
            assert_ne!(run.verdict(Promise::NoSilentOverwrite).state, State::Broken);
        }
    }
}

#[test]
fn a_coordinator_that_lost_its_disk_lets_nobody_replace_what_it_can_not_return() {
    let insert =
        |wait_ms: u32, item: &str| json!({ "wait_ms": wait_ms, "insert": { "cart": item } });
    let scenario = read(
        CART,
        json!({
            "/protocol/nodes": 3, "/protocol/coordinator": "node", "/protocol/w": 3, "/protocol/r": 3,
            "/clients/0/does": [insert(0, "milk")],
            "/clients/1/does": [insert(400, "eggs"), insert(50, "ham")],
            "/script": [{ "at_ms": 200, "crash": "A", "lose_disk": true }, { "at_ms": 250, "restart": "A" }],
        }),
    );
    for seed in 0..200 {
        let carts = seen(ran(&scenario, seed).as_ref()).join(" ");
        assert!(carts.contains("milk"), "seed {seed}: {carts}");
    }
}

/// The writes whose "done" returned values, and the writes that made those values.
fn returned(run: &dyn Run) -> Vec<Vec<u32>> {
    let returned = run
        .details()
        .iter()
        .filter_map(|detail| match &detail.kind {
            DetailKind::Returned { values, .. } => Some(
                values
                    .iter()
                    .filter_map(|held| Some(held.write?.0))
                    .collect(),
            ),
            _ => None,
        });
    returned.collect()
}

#[test]
fn an_option_reaches_the_replicas_from_the_file_and_from_the_script() {
    let pointer = "/protocol/return_siblings";
    let off = ran(&read(CART, json!({ pointer: false })), 1);
    assert_eq!((seen(off.as_ref()).len(), off.details().len()), (4, 0));

    let scenario = read(
        CART,
        json!({ "/script": [{ "at_ms": 350, "set": { pointer: false } }] }),
    );
    assert!(
        scenario
            .settings_at(SimTime(349_000))
            .options
            .return_siblings
    );
    assert!(
        !scenario
            .settings_at(SimTime(350_000))
            .options
            .return_siblings
    );
    assert_eq!(returned(ran(&scenario, 1).as_ref()), [[1, 2], [2, 3]]);

    let refused = scenario.with(pointer, json!(3)).expect_err("no boolean");
    assert_eq!(refused.pointer, pointer);
}

#[test]
fn details_are_the_same_however_the_cursor_moves_and_a_fork_keeps_those_of_its_past() {
    let scenario = read(CART, json!({}));
    let whole = ran(&scenario, 1);
    assert_eq!(returned(whole.as_ref()), [[1, 2], [2, 3], [3, 4], [4, 5]]);
    let mut run = run::open(Arc::clone(&scenario), 1);
    for ms in [330, 0, 430, 250] {
        run.seek(SimTime(ms * 1000));
        run.look_ahead(3);
    }
    let mut fork = run.fork(scenario);
    assert_eq!(fork.details(), &whole.details()[..1]);
    for run in [&mut run, &mut fork] {
        run.seek(END);
        assert_eq!(run.details(), whole.details());
    }
}

/// The replicas to which the first client sent its reads and writes, in order and without repetitions.
fn asked(run: &dyn Run) -> Vec<Place> {
    let asked = kinds(run).filter_map(|kind| match kind {
        Kind::Sent {
            from: Place::Client(ClientId(0)),
            to,
            message: MessageKind::Read | MessageKind::Write,
            ..
        } => Some(to),
        _ => None,
    });
    let mut asked: Vec<Place> = asked.collect();
    asked.dedup();
    asked
}

#[test]
fn with_many_leaders_a_sticky_client_reads_its_writes() {
    let followers = json!([{ "name": "n1", "nodes": 3 }, { "name": "n2", "nodes": 2 }]);
    let reads_first = json!([{ "read": ["x"] }, { "write": { "x": 1 } }, { "read": ["x"] }]);
    for changes in [
        json!({}),
        json!({ "/regions": followers, "/clients/0/does": reads_first, "/script": [] }),
        json!({ "/writes": { "policy": "home", "homes": { "x": "n2" } } }),
    ] {
        let scenario = read(STICKY, changes.clone());
        for seed in 0..50 {
            let run = ran(&scenario, seed);
            assert_eq!(asked(run.as_ref()).len(), 1, "{changes}, seed {seed}");
            assert_eq!(run.verdict(Promise::ReadYourWrites).state, State::Kept);
        }
    }
}

#[test]
fn a_sticky_client_that_had_to_move_stays_with_its_new_leader() {
    let scenario = read(
        STICKY,
        json!({
            "/clients/0": { "name": "P", "region": "n1", "random": { "keys": ["x"], "writes_per_s": 10, "reads_per_s": 10 } },
            "/script": [{ "at_ms": 1000, "crash": "n1" }, { "at_ms": 2500, "restart": "n1" }],
            "/limits": { "time_ms": 5000 },
        }),
    );
    for seed in 0..20 {
        assert_eq!(
            asked(ran(&scenario, seed).as_ref()),
            [0, 1].map(|node| Place::Node(NodeId(node)))
        );
    }
}

#[test]
fn a_sticky_client_that_only_reads_may_stay_with_any_replica() {
    let scenario = read(
        STICKY,
        json!({ "/clients/0/does/0": { "read": ["x"] }, "/script": [] }),
    );
    let asked = |seed| asked(ran(&scenario, seed).as_ref());
    assert!((0..20).all(|seed| asked(seed).len() == 1));
    assert!((1..20).any(|seed| asked(seed) != asked(0)));
}

/// Who became the leader, and in which millisecond.
fn promoted(run: &dyn Run) -> Vec<(u8, u64)> {
    let promoted = run.records().iter().filter_map(|record| match record.kind {
        Kind::Promoted { node, .. } => Some((node.0, record.at.0 / 1000)),
        _ => None,
    });
    promoted.collect()
}

#[test]
fn a_forced_promotion_makes_a_restarted_leader_lead_again_at_once() {
    for changes in [
        json!({}),
        json!({ "/protocol/managers": 1 }),
        json!({ "/protocol/managers": 3 }),
    ] {
        for seed in 0..10 {
            let run = ran(&read(FORCED, changes.clone()), seed);
            let promoted = promoted(run.as_ref());
            assert!(
                matches!(promoted[..], [(0, 0), (0, 16_001..16_100)]),
                "{promoted:?}"
            );
            assert_eq!(run.verdict(Promise::NoAckedWriteLost).state, State::Broken);
        }
    }
}

#[test]
fn a_forced_promotion_of_a_leader_that_leads_changes_nothing() {
    let script = json!({ "/script": [{ "at_ms": 2000, "promote": "L", "forced": true }] });
    assert_eq!(promoted(ran(&read(FORCED, script), 1).as_ref()), [(0, 0)]);
}
