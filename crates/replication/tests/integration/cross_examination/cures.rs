//! A fix that holds without a remark still holds after further reads and writes. They come at random moments, and this
//! file shares no code with the workloads of the search.

use std::sync::Arc;

use replication::fixes::{Finding, FixSearch, sample, trial};
use replication::promise::{Promise, State};
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};
use test_support::Random;

use super::assert_none;
use super::small::pick;

pub const PROMISES: [Promise; 5] = [
    Promise::ReadYourWrites,
    Promise::NoAckedWriteLost,
    Promise::MonotonicReads,
    Promise::Linearizable,
    Promise::OneLeaderAtATime,
];

/// One of the usual faults, and perhaps its end.
fn faults(nodes: [&str; 3], random: &mut Random) -> Json {
    let (node, at_ms) = (
        pick(random, &[nodes[0], nodes[0], nodes[1]]),
        random.between(20, 150),
    );
    let others = Vec::from_iter(nodes.into_iter().filter(|it| node != *it));
    let (mut begins, mut ends) = match random.below(6) {
        0 | 1 => (
            json!({ "crash": node, "drops_messages": true }),
            json!({ "restart": node }),
        ),
        2 => (json!({ "pause": node }), json!({ "resume": node })),
        3 => (json!({ "cut": [node, "Ann"] }), json!({ "heal": "all" })),
        4 => (
            json!({ "cut": node, "from": others }),
            json!({ "heal": "all" }),
        ),
        _ => (
            json!({ "set": { "/protocol/not_applying": ["F1"] } }),
            json!({ "set": { "/protocol/not_applying": [] } }),
        ),
    };
    begins["at_ms"] = at_ms.into();
    ends["at_ms"] = (at_ms + random.between(200, 1200)).into();
    if random.percent(60) {
        json!([begins, ends])
    } else {
        json!([begins])
    }
}

fn story(random: &mut Random) -> Json {
    let (protocol, nodes) = if random.percent(80) {
        (
            json!({
                "kind": "single_leader", "nodes": 3, "heartbeat_ms": 200, "failure_timeout_ms": 500,
                "promotion": pick(random, &["majority", "reachable"]),
                "ack": { "mode": pick(random, &["async", "async", "semi_sync", "quorum"]) },
            }),
            ["L", "F1", "F2"],
        )
    } else {
        (
            json!({ "kind": "leaderless", "nodes": 3, "coordinator": "node", "w": random.between(1, 2), "r": 1 }),
            ["A", "B", "C"],
        )
    };
    let mut ann = vec![json!({ "wait_ms": random.between(0, 200), "write": { "x": 1 } })];
    let mut bob = vec![json!({ "wait_ms": random.between(0, 900), "read": ["x"] })];
    for steps in [&mut ann, &mut bob] {
        if random.percent(30) {
            steps.push(json!({ "wait_ms": random.between(0, 900), "write": { "x": 2 } }));
        }
        steps.push(json!({ "wait_ms": random.between(0, 1200), "read": ["x"] }));
    }
    json!({
        "version": 1, "title": "A fault", "protocol": protocol, "limits": { "time_ms": 2500 },
        "network": { "replication_lag_ms": pick(random, &[20, 80]), "lag_split": { "on_wire": 1 }, "client_ms": 5, "client_timeout_ms": 400 },
        "reads": { "policy": pick(random, &["any", "any", "leader"]) },
        "clients": [{ "name": "Ann", "does": ann }, { "name": "Bob", "does": bob }],
        "script": faults(nodes, random),
    })
}

/// A story whose own run breaks the promise.
pub fn incident(promise: Promise, random: &mut Random) -> Arc<Scenario> {
    let stories = std::iter::repeat_with(|| Scenario::from_document(story(random)));
    let mut stories = stories.take(10_000).flatten().map(Arc::new);
    stories
        .find(|it| trial(it, it.seed).of(promise).state == State::Broken)
        .expect("some story breaks it")
}

fn with_further_operations(scenario: &Scenario, random: &mut Random) -> Arc<Scenario> {
    let mut document = scenario.document.clone();
    for value in 10..30 {
        let last_ms = [300, 2000, 6000][random.below(3) as usize];
        let mut entry =
            json!({ "at_ms": random.between(0, last_ms), "client": pick(random, &["Ann", "Bob"]) });
        if random.percent(35) {
            entry["write"] = json!({ "x": value })
        } else {
            entry["read"] = json!(["x"])
        }
        document["script"]
            .as_array_mut()
            .expect("a script")
            .push(entry);
    }
    document["limits"]["time_ms"] = 8000.into();
    Arc::new(Scenario::from_document(document).expect("valid"))
}

#[test]
#[ignore = "slow"]
fn a_fix_that_holds_without_a_remark_holds_after_further_reads_and_writes() {
    let (mut wrong, mut held) = (Vec::new(), 0);
    for number in test_support::sweep(0..60_u64) {
        let (random, promise) = (
            &mut Random::of(number),
            PROMISES[number as usize % PROMISES.len()],
        );
        let scenario = incident(promise, random);
        let mut search = FixSearch::new(&scenario, scenario.seed, promise);
        while search.settled_count() < search.single_count()
            && let Some(task) = search.next_task()
        {
            search.add_result(task.run());
        }
        for tried in search.tried() {
            if tried.finding > Finding::HoldsBut || search.remark(tried.number).is_some() {
                continue;
            }
            held += 1;
            let fixed = tried.fix.applied_to(&scenario).expect("it fits");
            let longer = (5000..5030).map(|seed| (with_further_operations(&fixed, random), seed));
            let mut broken =
                longer.filter(|(it, seed)| sample(it, *seed..seed + 1).broken(promise) > 0);
            wrong.extend(broken.next().map(|(it, seed)| {
                format!(
                    "{number} {} {}, seed {seed}: {}",
                    promise.name(),
                    tried.fix.id,
                    it.document
                )
            }));
        }
    }
    println!("{held} fixes held without a remark");
    assert_none(&wrong);
    assert!(test_support::exceeds(held, 100), "{held}");
}
