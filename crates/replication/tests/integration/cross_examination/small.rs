//! Small random scenarios: few enough steps for a search, and delays that vary enough for seeds to find other orders.

use std::sync::Arc;

use replication::explore::FaultBounds;
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};
use test_support::Random;

/// A scenario, and the faults that its script has.
pub fn scenario(number: u64) -> (Arc<Scenario>, FaultBounds) {
    let random = &mut Random::of(number);
    // Some draws do not fit together, such as W and the number of copies.
    loop {
        let (document, faults) = document(random);
        if let Ok(scenario) = Scenario::from_document(document) {
            return (Arc::new(scenario), faults);
        }
    }
}

pub fn pick<T: Into<Json> + Copy>(random: &mut Random, of: &[T]) -> Json {
    of[random.below(of.len() as u32) as usize].into()
}

fn document(random: &mut Random) -> (Json, FaultBounds) {
    let mut document = json!({
        "version": 1, "title": "Small", "limits": { "time_ms": 4000 },
        "network": {
            "replication_lag_ms": pick(random, &[5, 20, 60]), "jitter": pick(random, &[3, 10, 30]),
            "client_ms": pick(random, &[1, 5]), "client_timeout_ms": 300,
        },
    });
    let nodes = random.between(2, 3) as usize;
    let names = match random.below(10) {
        0..=5 => one_leader(&mut document, nodes, random),
        6..=7 => leaderless(&mut document, nodes, random),
        _ => many_leaders(&mut document, nodes, random),
    };
    document["protocol"]["disk_ms"] = pick(random, &[0, 0, 1]);
    document["clients"] = clients(&names[..nodes], random);
    let mut faults = FaultBounds::default();
    let mut script = Vec::new();
    if random.percent(20) {
        let (node, at_ms) = (pick(random, &names[..nodes]), random.between(5, 80));
        script.push(json!({ "at_ms": at_ms, "crash": node }));
        script.push(json!({ "at_ms": at_ms + random.between(1, 80), "restart": node }));
        faults.crashes = 1;
    }
    if document["protocol"]["promotion"] == "majority" && random.percent(25) {
        let node = pick(random, &names[1..nodes]);
        script.push(json!({ "at_ms": random.between(5, 80), "promote": node, "forced": true }));
        faults.elections = 1;
    }
    document["script"] = script.into();
    (document, faults)
}

fn one_leader(document: &mut Json, nodes: usize, random: &mut Random) -> [&'static str; 3] {
    let modes = [
        "async",
        "semi_sync",
        "sync",
        "quorum",
        "standbys",
        "in_sync",
    ];
    document["protocol"] = json!({
        "kind": "single_leader", "nodes": nodes, "partitions": pick(random, &[1, 1, 1, 2]),
        "ack": { "mode": pick(random, &modes), "when": pick(random, &["received", "persisted", "applied"]) },
        "visible": pick(random, &["on_append", "on_ack", "on_commit"]),
        "promotion": pick(random, &["majority", "majority", "reachable"]),
        "backlog": pick(random, &["instant", "instant", "applied_first", "served_stale", "discarded"]),
        "apply_ms": pick(random, &[0, 1, 40]), "heartbeat_ms": pick(random, &[20, 100]),
        "raft_election": random.percent(50), "followers_confirm": random.percent(30),
    });
    document["reads"] = json!({
        "policy": pick(random, &["leader", "any", "any", "sticky", "nearest", "session_token"]),
        "leader": pick(random, &["local", "local", "confirmed"]),
    });
    ["L", "F1", "F2"]
}

fn leaderless(document: &mut Json, nodes: usize, random: &mut Random) -> [&'static str; 3] {
    document["protocol"] = json!({
        "kind": "leaderless", "nodes": nodes, "w": random.between(1, 3), "r": random.between(1, 3),
        "coordinator": pick(random, &["proxy", "node", "client"]),
        "repair": pick(random, &["off", "background", "contacted", "write_back"]),
        "versions": pick(random, &["timestamps", "timestamps", "dotted"]),
    });
    ["A", "B", "C"]
}

fn many_leaders(document: &mut Json, nodes: usize, random: &mut Random) -> [&'static str; 3] {
    let has_follower = nodes == 3 && random.percent(50);
    let conflicts = ["last_write_wins", "highest_version", "siblings", "refuse"];
    document["protocol"] = json!({
        "kind": "multi_leader", "conflicts": pick(random, &conflicts), "apply_ms": pick(random, &[0, 1, 40]),
    });
    document["network"]["distance_ms"] = 1.into();
    document["reads"] = json!({ "policy": pick(random, &["leader", "any", "sticky", "nearest"]) });
    document["regions"] = match (has_follower, nodes) {
        (true, _) => json!([{ "name": "Oslo" }, { "name": "Lima", "nodes": 2 }]),
        (false, 2) => json!([{ "name": "Oslo" }, { "name": "Lima" }]),
        _ => json!([{ "name": "Oslo" }, { "name": "Lima" }, { "name": "Pune" }]),
    };
    ["Oslo", "Lima", if has_follower { "Lima 1" } else { "Pune" }]
}

/// One or two clients with up to four steps in all. The first step is a write.
fn clients(copies: &[&str], random: &mut Random) -> Json {
    let mut steps = [Vec::new(), Vec::new()];
    let keys = &["x", "y"][..random.between(1, 2) as usize];
    let mut writes = 0;
    for number in 0..random.between(2, 4) {
        let mut step = json!({ "wait_ms": pick(random, &[0, 1, 10, 40]) });
        if number == 0 || writes < 2 && random.percent(30) {
            writes += 1;
            step["write"][keys[(writes - 1) % keys.len()]] = writes.into();
        } else {
            step["read"] = keys.into();
            if random.percent(20) {
                step["ask"] = json!([pick(random, copies)]);
            }
        }
        steps[usize::from(number > 0 && random.percent(50))].push(step);
    }
    let clients = ["Ann", "Bob"].into_iter().zip(steps);
    let clients = clients.filter(|(_, steps)| !steps.is_empty());
    let mut clients: Json = clients
        .map(|(name, does)| json!({ "name": name, "does": does }))
        .collect();
    if let (Some(second), true) = (clients.get_mut(1), copies[0] == "Oslo") {
        second["region"] = "Lima".into();
    }
    clients
}
