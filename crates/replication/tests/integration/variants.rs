//! Chains, causal delivery, and a leaderless store in which the last to arrive wins.

use std::sync::Arc;

use replication::explore::{Bounds, Search};
use replication::measure::outage::Outages;
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::{DetailKind, Kind, MessageKind};
use serde_json::{Value as Json, json};

fn document(protocol: Json, more: Json) -> Json {
    let mut document = json!({
        "version": 1, "title": "T", "protocol": protocol, "network": { "jitter": 1, "replication_lag_ms": 10 },
    });
    let fields = document.as_object_mut().expect("an object");
    fields.extend(more.as_object().expect("an object").clone());
    document
}

fn ran(document: Json) -> Box<dyn Run> {
    let mut run = run::open(
        Arc::new(Scenario::from_document(document).expect("valid")),
        1,
    );
    run.seek(SimTime(u64::MAX));
    run
}

/// What the replicas show of the first key in the end.
fn shown(run: &dyn Run) -> Vec<String> {
    let nodes = run.nodes();
    let held = nodes.iter().filter_map(|node| node.held.first());
    held.map(|held| run.scenario().names.value(held.value))
        .collect()
}

/// The messages of these kinds, as "sender>receiver".
fn ways(run: &dyn Run, kinds: &[MessageKind]) -> Vec<String> {
    let names = &run.scenario().names;
    let name = |place| names.place(place);
    let way = |kind| match kind {
        Kind::Sent {
            from, to, message, ..
        } if kinds.contains(&message) => Some(format!("{}>{}", name(from), name(to))),
        _ => None,
    };
    run.records()
        .iter()
        .filter_map(|record| way(record.kind))
        .collect()
}

fn assert_kept(run: &dyn Run, promises: &[Promise]) {
    for promise in promises {
        let violations = run.violations();
        assert_eq!(
            run.verdict(*promise).state,
            State::Kept,
            "{promise:?}: {violations:?}"
        );
    }
}

fn chain(script: Json) -> Json {
    let does = json!([
        { "wait_ms": 100, "write": { "x": 1 } }, { "read": ["x"] },
        { "wait_ms": 1500, "add": { "x": 1 } }, { "read": ["x"] },
        { "wait_ms": 1500, "add": { "x": 1 } }, { "read": ["x"] },
    ]);
    document(
        json!({ "kind": "single_leader", "chain": true }),
        json!({ "clients": [{ "name": "Ann", "does": does }], "script": script }),
    )
}

#[test]
fn a_write_goes_down_the_chain_and_the_tail_answers() {
    use MessageKind::{Answer, Append, Done, Read, Write};
    let run = ran(chain(json!([])));
    assert_eq!(
        ways(&*run, &[Write, Append, Done, Read, Answer])[..6],
        ["Ann>L", "L>F1", "F1>F2", "F2>Ann", "Ann>F2", "F2>Ann"]
    );
}

#[test]
fn a_chain_goes_on_without_any_one_replica_and_takes_it_back_at_the_tail() {
    for (crashed, tails) in [
        ("L", ["F2", "F2", "L"]),
        ("F1", ["F2", "F2", "F1"]),
        ("F2", ["F2", "F1", "F2"]),
    ] {
        let run = ran(chain(json!([
            { "at_ms": 500, "crash": crashed, "lose_disk": true }, { "at_ms": 2200, "restart": crashed },
        ])));
        let tails = tails.map(|tail| format!("{tail}>Ann"));
        assert_eq!(ways(&*run, &[MessageKind::Done]), tails);
        assert_eq!(ways(&*run, &[MessageKind::Answer]), tails);
        assert_eq!(shown(&*run), ["3"; 3]);
        assert_kept(&*run, &[Promise::Linearizable, Promise::Convergence]);
        let mut outages = Outages::default();
        outages.observe(run.records(), Some(run.scenario()));
        let until = outages.all()[0].until.expect("it ends");
        assert!(until < SimTime(1_000_000), "{crashed}: {until:?}");
    }
}

#[test]
fn a_write_that_is_held_between_two_neighbours_is_not_read_and_survives_the_middle() {
    let mut document = chain(json!([{ "at_ms": 300, "crash": "F1" }]));
    document["deliveries"] =
        json!([{ "message": "append", "from": "F1", "to": "F2", "lost": true }]);
    let reader = json!({ "name": "Bob", "does": [{ "wait_ms": 200, "read": ["x"] }] });
    document["clients"].as_array_mut().unwrap().push(reader);
    let mut run = ran(document);
    assert_eq!(ways(&*run, &[MessageKind::Done]), ["F2>Ann"; 3]);
    assert_kept(&*run, &[Promise::Linearizable]);
    run.seek(SimTime(290_000));
    assert_eq!(shown(&*run), ["1", "1", "nothing"]);
}

/// One replica keeps its disk, and whatever happens to it comes after the others are down. So it is the last up-to-date one.
#[test]
fn a_chain_keeps_a_write_that_only_one_member_still_has() {
    let troubles = [("crash", "restart"), ("pause", "resume")];
    let back_ms = [600, 1400, 2200];
    let names = ["L", "F1", "F2"];
    for (case, keeper) in (0..2 * 2 * 27).flat_map(|case| names.map(|keeper| (case, keeper))) {
        let (stops, starts) = troubles[case % 2];
        let has_manager = case / 2 % 2 == 0;
        let [keeper_ms, others_ms, manager_ms] = [4, 12, 36].map(|unit| back_ms[case / unit % 3]);
        let mut script = vec![
            json!({ "at_ms": 401, stops: keeper }),
            json!({ "at_ms": keeper_ms, starts: keeper }),
        ];
        for other in names.iter().filter(|name| **name != keeper) {
            script.push(json!({ "at_ms": 400, "crash": other, "lose_disk": true }));
            script.push(json!({ "at_ms": others_ms, "restart": other }));
        }
        if !has_manager {
            script.push(json!({ "at_ms": 300, "crash": "manager" }));
            script.push(json!({ "at_ms": manager_ms, "restart": "manager" }));
        } else if manager_ms != back_ms[0] {
            continue;
        }
        let mut document = chain(json!(script));
        document["clients"][0]["does"] =
            json!([{ "write": { "x": 1 } }, { "wait_ms": 4000, "add": { "x": 1 } }]);
        let run = ran(document);
        assert_eq!(shown(&*run), ["2"; 3], "{script:?}");
        assert_kept(&*run, &[Promise::NoAckedWriteLost]);
    }
}

#[test]
fn what_can_not_apply_is_refused() {
    let refused = |document: &Json, pointer: &str, value: Json| {
        let scenario = Scenario::from_document(document.clone()).unwrap();
        scenario.with(pointer, value).unwrap_err().to_string()
    };
    let chain = chain(json!([]));
    let errors = [
        refused(&chain, "/protocol/partitions", json!(2)),
        refused(&chain, "/reads/policy", json!("session_token")),
        refused(&chain, "/script", json!([{ "at_ms": 1, "promote": "F1" }])),
        refused(&chain, "/clients/0/pool", json!({})),
        refused(&chain, "/show_clocks", json!("yes")),
        refused(
            &overtaking(true),
            "/script",
            json!([{ "at_ms": 1, "set": { "/protocol/causal_delivery": false } }]),
        ),
        refused(&crossing(), "/protocol/versions", json!("dotted")),
    ];
    expect_test::expect![[r#"
        /protocol/partitions: 2 is not allowed: a chain has no such setting; leave it out, or set chain to false
        /reads/policy: "session_token" is not allowed: a chain has no such policy; leader (the tail), any, sticky, nearest
        /script/0/promote: "F1" is not allowed: a chain gets another head only if its head fails; crash
        /clients/0/pool: {} is not allowed: the clients of a chain have no pool; leave it out
        /show_clocks: "yes" is not allowed: true or false
        /script/0/set: /protocol/causal_delivery: starts a new run, it can't change within one
        /protocol/last_to_arrive: true is not allowed: version vectors keep both writes; false, or "versions": "timestamps""#]].assert_eq(&errors.join("\n"));
    let chain = Scenario::from_document(chain).unwrap();
    let search = Search::new(&chain, Promise::Linearizable, Bounds::default());
    assert!(
        search
            .err()
            .unwrap()
            .to_string()
            .contains("/protocol/chain")
    );
}

fn three_regions(protocol: Json, mut more: Json) -> Json {
    more["regions"] = json!([{ "name": "A" }, { "name": "B" }, { "name": "C" }]);
    document(protocol, more)
}

/// A photo is slow on its way to C. The album that names it is not.
fn overtaking(causal_delivery: bool) -> Json {
    three_regions(
        json!({ "kind": "multi_leader", "causal_delivery": causal_delivery }),
        json!({
            "clients": [
                { "name": "Ann", "region": "A", "does": [{ "wait_ms": 100, "write": { "photo": "p" } }] },
                { "name": "Bob", "region": "B", "does": [{ "wait_ms": 200, "read": ["photo"] }, { "write": { "album": "p" } }] },
                { "name": "Cyd", "region": "C", "does": [
                    { "wait_ms": 400, "read": ["album"] }, { "read": ["photo"] },
                    { "wait_ms": 4000, "read": ["album"] }, { "read": ["photo"] },
                ] },
            ],
            "deliveries": [{ "message": "replicate", "from": "A", "to": "C", "at_ms": 600 }],
        }),
    )
}

#[test]
fn a_write_waits_for_its_cause_even_if_its_replica_crashes_meanwhile() {
    let without = ran(overtaking(false));
    assert_eq!(without.verdict(Promise::Causal).state, State::Broken);
    for script in [
        json!([]),
        json!([{ "at_ms": 500, "crash": "C" }, { "at_ms": 700, "restart": "C" }]),
    ] {
        let mut document = overtaking(true);
        document["script"] = script;
        let run = ran(document);
        let mut details = run.details().iter();
        assert!(details.any(|it| matches!(it.kind, DetailKind::HeldBack { .. })));
        assert_kept(
            &*run,
            &[
                Promise::Causal,
                Promise::WritesFollowReads,
                Promise::Convergence,
            ],
        );
    }
}

#[test]
fn a_write_waits_for_what_its_client_has_seen_at_another_leader() {
    let moved = |causal_delivery: bool| {
        let mut document = overtaking(causal_delivery);
        document["writes"] = json!({ "policy": "home", "homes": { "photo": "A", "album": "C" } });
        ran(document)
    };
    let verdict = moved(false).verdict(Promise::WritesFollowReads);
    assert_eq!(verdict.state, State::Broken);
    let run = moved(true);
    let mut details = run.details().iter();
    assert!(details.any(|it| matches!(it.kind, DetailKind::WriteParked { .. })));
    assert_kept(&*run, &[Promise::WritesFollowReads]);
    assert_eq!(ways(&*run, &[MessageKind::Done]), ["A>Ann", "C>Bob"]);
}

/// Two writes cross. For a while no disk has the later one, which is still on its way to C.
fn crossing() -> Json {
    let store = |to, number, at_ms| json!({ "message": "store", "from": "proxy", "to": to, "number": number, "at_ms": at_ms });
    document(
        json!({ "kind": "leaderless", "w": 2, "last_to_arrive": true }),
        json!({
            "clients": [
                { "name": "Ann", "does": [{ "wait_ms": 100, "write": { "x": "a" } }] },
                { "name": "Bob", "does": [{ "wait_ms": 105, "write": { "x": "b" } }] },
            ],
            "deliveries": [store("A", 1, 250), store("B", 1, 250), store("C", 2, 400)],
        }),
    )
}

#[test]
fn if_the_last_to_arrive_wins_copies_differ_and_a_travelling_write_is_not_lost() {
    let run = ran(crossing());
    assert_eq!(shown(&*run), ["a", "a", "b"]);
    assert_eq!(run.verdict(Promise::Convergence).state, State::Broken);
    assert_ne!(run.verdict(Promise::NoAckedWriteLost).state, State::Broken);

    let mut never_arrives = crossing();
    never_arrives["deliveries"][2] =
        json!({ "message": "store", "from": "proxy", "to": "C", "number": 2, "lost": true });
    let run = ran(never_arrives);
    assert_eq!(run.verdict(Promise::NoAckedWriteLost).state, State::Broken);
}
