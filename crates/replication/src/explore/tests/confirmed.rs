//! The ordinary engine confirms every run that a search finds, whatever the protocol and the distances.

use std::assert_matches;

use serde_json::{Value as Json, json};

use super::super::{Answer, Bounds, FaultBounds, Search, SearchTarget};
use super::single_key_promises;
use crate::primitives::rng::{DrawAddress, Rng};
use crate::promise::Promise;
use crate::scenario::{ProtocolKind, Scenario};

/// Questions whose runs need the shortest times between events: timers of two replicas fire soon after one another.
const HURRIED: [u64; 5] = [690, 1405, 1445, 2611, 2926];

/// Draws the parts of a small question.
struct Dice {
    rng: Rng,
    drawn: u16,
}

impl Dice {
    fn one_of<T: Clone>(&mut self, choices: &[T]) -> T {
        self.drawn += 1;
        let draw = self.rng.draw(DrawAddress::scripted(self.drawn));
        choices[draw.pick(choices.len())].clone()
    }
}

fn protocol(dice: &mut Dice) -> Json {
    let timeout = dice.one_of(&[130, 400, 1_000]);
    let mut protocol = match dice.one_of(&[
        "reachable",
        "reachable",
        "majority",
        "multi_leader",
        "leaderless",
    ]) {
        "multi_leader" => return json!({ "kind": "multi_leader" }),
        "leaderless" => {
            return json!({ "kind": "leaderless", "w": 1, "r": 1, "coordinator": "proxy" });
        }
        promotion => json!({ "kind": "single_leader", "promotion": promotion }),
    };
    protocol["ack"] = json!({ "mode": dice.one_of(&["async", "quorum"]) });
    protocol["heartbeat_ms"] = dice.one_of(&[timeout / 4, timeout * 3 / 4]).into();
    protocol["failure_timeout_ms"] = timeout.into();
    if protocol["promotion"] == "reachable" {
        protocol["managers"] = dice.one_of(&[1, 1, 3]).into();
    }
    protocol
}

/// A scenario with one to three regions, and a search in it with timers.
fn question(number: u64) -> (Scenario, SearchTarget, Bounds) {
    let mut dice = Dice {
        rng: Rng::new(number),
        drawn: 0,
    };
    let protocol = protocol(&mut dice);
    let regions = match dice.one_of(&[1, 2, 2, 3]) {
        1 if protocol["kind"] != "multi_leader" => json!([{ "name": "West", "nodes": 3 }]),
        3 => json!([{ "name": "West" }, { "name": "East" }, { "name": "South" }]),
        _ => json!([{ "name": "West", "nodes": 2 }, { "name": "East" }]),
    };
    let regions = if protocol["kind"] == "multi_leader" {
        json!([{ "name": "West" }, { "name": "East" }])
    } else {
        regions
    };
    let steps = dice.one_of(&[
        json!([{ "write": { "x": 1 } }]),
        json!([{ "write": { "x": 1 } }, { "read": ["x"] }]),
    ]);
    let time_us = match &protocol["failure_timeout_ms"] {
        Json::Null => 500_000,
        timeout => timeout.as_u64().unwrap() * dice.one_of(&[1_500, 2_500]),
    };
    let document = json!({
        "version": 1, "title": "A small question", "regions": regions, "protocol": protocol,
        "network": { "distance_ms": dice.one_of(&[0.0, 7.3, 50.0, 120.0]) },
        "clients": [{ "name": "Alice", "region": "West", "does": steps }],
    });
    let scenario = Scenario::from_document(document).unwrap();
    let promises = single_key_promises(&scenario);
    let sought = match scenario.structure.kind {
        ProtocolKind::SingleLeader => dice.one_of(&[
            Promise::NoAckedWriteLost.into(),
            Promise::NoAckedWriteLost.into(),
            Promise::ReadYourWrites.into(),
            SearchTarget::TwoLeaders,
        ]),
        _ => dice.one_of(&promises).into(),
    };
    let faults = FaultBounds {
        crashes: dice.one_of(&[0, 1, 1]),
        ..FaultBounds::default()
    };
    let bounds = Bounds {
        faults,
        time_us,
        seed: number,
        states: 5_000,
        ..Bounds::default()
    };
    (scenario, sought, bounds)
}

#[test]
fn every_run_that_is_found_is_confirmed() {
    let (mut found, mut wrong) = (0, Vec::new());
    for number in test_support::sweep(0..300).chain(HURRIED) {
        let (scenario, sought, bounds) = question(number);
        let mut search = Search::new(&scenario, sought, bounds).unwrap();
        while !search.advance(1_000).is_over {}
        if let Answer::Broken(run) = search.answer() {
            found += 1;
            if !run.is_confirmed {
                println!(
                    "{number} {sought:?} {} us, {} steps\n{}",
                    bounds.time_us, run.steps, scenario.document
                );
                wrong.push(number);
            }
        }
    }
    println!("{found} found");
    assert!(test_support::exceeds(found, 20), "{found}");
    assert!(wrong.is_empty(), "{wrong:?}");
}

/// In the search, a replica compares itself with the other one just when it gives up waiting for it. In the run, it
/// gives up later, because messages take time and it has asked later.
#[test]
fn two_timers_of_one_replica_can_fire_together() {
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "One copy of each key",
        "protocol": {
            "kind": "leaderless", "nodes": 2, "copies": 1, "w": 1, "r": 1, "coordinator": "node",
            "quorum": "sloppy", "doubt_after_ms": 150, "anti_entropy_ms": 50,
        },
        "clients": [{ "name": "Alice", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }],
    }));
    let bounds = Bounds {
        faults: FaultBounds {
            crashes: 1,
            ..FaultBounds::default()
        },
        time_us: 195_000,
        states: 5_000,
        ..Bounds::default()
    };
    let search = super::search(&scenario.unwrap(), Promise::ReadYourWrites, bounds);
    assert_matches!(search.answer(), Answer::Broken(_));
}
