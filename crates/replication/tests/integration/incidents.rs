//! Failures that happened in real systems, each as a small scenario with the same mechanism. Over many seeds,
//! each must break the promise that was broken there, and the change that prevents it must keep that promise.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run;
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

const SEEDS: u32 = 60;

struct Incident {
    mechanism: &'static str,
    scenario: Json,
    breaks: Promise,
    /// How many of the seeds must break it at least.
    least: u32,
    /// The change that prevents it: JSON pointers, and the new value at each.
    cure: &'static [(&'static str, &'static str)],
}

/// Under how many seeds a promise is broken, and under how many it was tested and kept.
fn stood(scenario: &Scenario, promise: Promise) -> (u32, u32) {
    let scenario = Arc::new(scenario.clone());
    let (mut broken, mut kept) = (0, 0);
    for seed in 0..SEEDS {
        let mut run = run::open(Arc::clone(&scenario), u64::from(seed));
        run.seek(SimTime(u64::MAX));
        match run.verdict(promise).state {
            State::Broken => broken += 1,
            State::Kept | State::AtRisk => kept += 1,
            State::Unknown => {}
        }
    }
    (broken, kept)
}

fn one_leader(protocol: Json, rest: Json) -> Json {
    let mut document = json!({
        "version": 1, "title": "An incident",
        "protocol": {
            "kind": "single_leader", "nodes": 3, "promotion": "reachable", "heartbeat_ms": 100, "failure_timeout_ms": 500
        },
        "network": { "replication_lag_ms": 20 }
    });
    merge(&mut document["protocol"], protocol);
    merge(&mut document, rest);
    document
}

fn no_leader(protocol: Json, rest: Json) -> Json {
    let mut document = json!({
        "version": 1, "title": "An incident", "protocol": { "kind": "leaderless", "nodes": 3 },
        "network": { "replication_lag_ms": 10, "client_timeout_ms": 500 }
    });
    merge(&mut document["protocol"], protocol);
    merge(&mut document, rest);
    document
}

fn merge(into: &mut Json, from: Json) {
    let (Some(into), Json::Object(from)) = (into.as_object_mut(), from) else {
        panic!("two objects");
    };
    into.extend(from);
}

fn of_one_leader() -> Vec<Incident> {
    vec![
        Incident {
            mechanism: "a failover is ordered, and the old leader takes writes until it is told",
            scenario: one_leader(
                json!({ "ack": { "mode": "async" }, "replaced_leader": "goes_on" }),
                json!({
                    "clients": [{ "name": "Meter", "random": { "keys": ["visits"], "writes_per_s": 12, "changes": "add" } }],
                    "script": [
                        { "at_ms": 2000, "promote": "F1", "forced": true },
                        { "at_ms": 5000, "set": { "/protocol/replaced_leader": "follows" } }
                    ],
                    "limits": { "time_ms": 7000 }
                }),
            ),
            breaks: Promise::NoAckedWriteLost,
            least: SEEDS,
            cure: &[("/script/0/forced", "false")],
        },
        Incident {
            mechanism: "a region is cut off for a moment, and the managers elsewhere have a majority and replace its leader",
            scenario: one_leader(
                json!({ "nodes": 5, "managers": 3, "manager_region": "west", "ack": { "mode": "semi_sync", "timeout_ms": 60000 } }),
                json!({
                    "regions": [{ "name": "east", "nodes": 2 }, { "name": "west", "nodes": 2 }, { "name": "north", "nodes": 1 }],
                    "clients": [{ "name": "Site", "region": "east", "random": { "keys": ["issues"], "writes_per_s": 20 } }],
                    "script": [
                        { "at_ms": 2000, "cut": "east", "from": ["west", "north"] }, { "at_ms": 4000, "heal": "all" }
                    ],
                    "limits": { "time_ms": 7000 }
                }),
            ),
            breaks: Promise::NoAckedWriteLost,
            least: SEEDS,
            cure: &[("/protocol/ack", "{ \"mode\": \"quorum\" }")],
        },
        Incident {
            mechanism: "others see a write before any follower has it, and the leader crashes",
            scenario: one_leader(
                json!({
                    "nodes": 2, "ack": { "mode": "semi_sync", "timeout_ms": 60000 }, "visible": "on_append"
                }),
                json!({
                    "reads": { "policy": "leader" },
                    "clients": [
                        { "name": "Till", "does": [{ "write": { "seat": "free" } }, { "wait_ms": 650, "write": { "seat": "sold" } }] },
                        { "name": "Usher", "does": [
                            { "wait_ms": 900, "read": ["seat"] }, { "wait_ms": 2500, "read": ["seat"] },
                            { "wait_ms": 100, "read": ["seat"] }
                        ] }
                    ],
                    "script": [
                        { "at_ms": 600, "cut": "L", "from": "F1" }, { "at_ms": 1300, "crash": "L" },
                        { "at_ms": 1300, "heal": "all" }
                    ]
                }),
            ),
            breaks: Promise::MonotonicReads,
            least: SEEDS,
            cure: &[("/protocol/visible", "\"on_ack\"")],
        },
        Incident {
            mechanism: "every replica in the in-sync set has a write, and the set is the leader alone",
            scenario: one_leader(
                json!({ "ack": { "mode": "in_sync", "min": 1, "timeout_ms": 800 } }),
                json!({
                    "clients": [{ "name": "Sensor", "random": { "keys": ["heat"], "writes_per_s": 5 } }],
                    "script": [
                        { "at_ms": 1000, "crash": "F1" }, { "at_ms": 1000, "crash": "F2" },
                        { "at_ms": 4000, "crash": "L", "lose_disk": true },
                        { "at_ms": 4200, "restart": "F1" }, { "at_ms": 4200, "restart": "F2" }
                    ],
                    "limits": { "time_ms": 7000 }
                }),
            ),
            breaks: Promise::NoAckedWriteLost,
            least: SEEDS,
            cure: &[("/protocol/ack/min", "2")],
        },
        Incident {
            mechanism: "a leader that was replaced does not know it, and answers reads",
            scenario: one_leader(
                json!({ "promotion": "majority", "ack": { "mode": "quorum" } }),
                json!({
                    "reads": { "policy": "leader" },
                    "clients": [
                        { "name": "Old", "does": [{ "wait_ms": 3000, "read": ["lock"] }, { "wait_ms": 2000, "read": ["lock"] }] },
                        { "name": "New", "does": [
                            { "wait_ms": 500, "write": { "lock": "free" } }, { "wait_ms": 1500, "write": { "lock": "taken" } },
                            { "when": { "unanswered": true }, "write": { "lock": "taken" } }
                        ] }
                    ],
                    "script": [{ "at_ms": 1000, "cut": "L", "from": ["F1", "F2", "New"] }, { "at_ms": 4000, "heal": "all" }],
                    "network": { "client_timeout_ms": 400 }
                }),
            ),
            breaks: Promise::Linearizable,
            least: SEEDS * 9 / 10,
            cure: &[("/reads/leader", "\"confirmed\"")],
        },
        Incident {
            mechanism: "a majority has a write, and the next read asks a follower that does not",
            scenario: one_leader(
                json!({ "promotion": "majority", "ack": { "mode": "quorum" } }),
                json!({
                    "network": { "replication_lag_ms": 30, "jitter": 5 }, "reads": { "policy": "any" },
                    "clients": [{ "name": "Form", "does": [
                        { "wait_ms": 100, "write": { "account": "new" } }, { "read": ["account"] }
                    ] }]
                }),
            ),
            breaks: Promise::ReadYourWrites,
            least: SEEDS / 3,
            cure: &[("/reads/policy", "\"session_token\"")],
        },
        Incident {
            mechanism: "a task begins before the follower that it reads from has the row",
            scenario: one_leader(
                json!({ "ack": { "mode": "async" } }),
                json!({
                    "network": { "replication_lag_ms": 90, "client_ms": 5 }, "reads": { "policy": "any" },
                    "clients": [
                        { "name": "Web", "does": [{ "wait_ms": 500, "write": { "job": "queued" } }] },
                        { "name": "Task", "does": [{ "wait_ms": 540, "read": ["job"] }] }
                    ]
                }),
            ),
            breaks: Promise::Linearizable,
            least: SEEDS / 3,
            cure: &[("/reads/policy", "\"leader\"")],
        },
        Incident {
            mechanism: "only a synchronous standby may take over, and none is left",
            scenario: one_leader(
                json!({ "ack": { "mode": "in_sync", "timeout_ms": 800, "unclean": true } }),
                json!({
                    "clients": [{ "name": "Books", "does": [{ "wait_ms": 2500, "write": { "invoice": 1 } }] }],
                    "script": [
                        { "at_ms": 500, "cut": "L", "from": "F2" },
                        { "at_ms": 3500, "crash": "F1" }, { "at_ms": 3500, "crash": "L" }
                    ]
                }),
            ),
            breaks: Promise::NoAckedWriteLost,
            least: SEEDS,
            cure: &[("/protocol/ack/unclean", "false")],
        },
    ]
}

fn of_many_leaders_or_none() -> Vec<Incident> {
    vec![
        Incident {
            mechanism: "a write that failed is on one copy, and reads find it now and then",
            scenario: no_leader(
                json!({ "w": 2, "r": 2, "reads_sent_to": "r" }),
                json!({
                    "clients": [
                        { "name": "Guest", "does": [
                            { "wait_ms": 100, "write": { "room": 1 } }, { "wait_ms": 900, "write": { "room": 2 } }
                        ] },
                        { "name": "Desk", "does": std::iter::repeat_n(json!({ "wait_ms": 250, "read": ["room"] }), 20).collect::<Vec<_>>() }
                    ],
                    "script": [{ "at_ms": 800, "cut": ["B", "C"], "from": "proxy" }, { "at_ms": 1600, "heal": "all" }]
                }),
            ),
            breaks: Promise::MonotonicReads,
            least: SEEDS * 9 / 10,
            cure: &[("/protocol/repair", "\"contacted\"")],
        },
        Incident {
            mechanism: "a slow clock dates an update back, and the older value stays",
            scenario: no_leader(
                json!({ "coordinator": "node" }),
                json!({
                    "reads": { "policy": "any" },
                    "clients": [
                        { "name": "One", "random": { "keys": ["state"], "writes_per_s": 4, "reads_per_s": 4 } },
                        { "name": "Two", "random": { "keys": ["state"], "writes_per_s": 4, "reads_per_s": 4 } }
                    ],
                    "script": [{ "at_ms": 0, "skew": "B", "by_ms": -2000 }], "limits": { "time_ms": 5000 }
                }),
            ),
            breaks: Promise::NoSilentOverwrite,
            least: SEEDS,
            cure: &[("/protocol/versions", "\"dotted\"")],
        },
        Incident {
            mechanism: "two regions change different parts of one item, and the last writer wins",
            scenario: json!({
                "version": 1, "title": "An incident", "regions": [{ "name": "east" }, { "name": "west" }],
                "protocol": { "kind": "multi_leader" }, "network": { "distance_ms": 60 },
                "clients": [
                    { "name": "Mail", "region": "east", "does": [{ "wait_ms": 500, "write": { "user": "new mail, old phone" } }] },
                    { "name": "Phone", "region": "west", "does": [{ "wait_ms": 510, "write": { "user": "old mail, new phone" } }] }
                ]
            }),
            breaks: Promise::NoSilentOverwrite,
            least: SEEDS,
            cure: &[("/protocol/conflicts", "\"siblings\"")],
        },
        Incident {
            mechanism: "all nodes have certified a write, and the next one does not show it yet",
            scenario: json!({
                "version": 1, "title": "An incident", "regions": (["a", "b", "c", "d", "e"].map(|name| json!({ "name": name }))),
                "protocol": { "kind": "multi_leader", "conflicts": "refuse", "apply_ms": 200 },
                "reads": { "policy": "any" },
                "clients": [{ "name": "Api", "region": "b", "does": [
                    { "wait_ms": 500, "write": { "size": "small" } }, { "read": ["size"] }
                ] }]
            }),
            breaks: Promise::ReadYourWrites,
            least: SEEDS / 3,
            cure: &[("/reads/leader", "\"confirmed\"")],
        },
        Incident {
            mechanism: "tombstones expire while a replica is away, and it brings the row back",
            scenario: no_leader(
                json!({ "repair": "background", "anti_entropy_ms": 500, "tombstone_expires_ms": 2000 }),
                json!({
                    "clients": [{ "name": "App", "does": [
                        { "wait_ms": 100, "write": { "row": "there" } }, { "wait_ms": 900, "write": { "row": null } },
                        { "wait_ms": 6000, "read": ["row"] }
                    ] }],
                    "script": [{ "at_ms": 600, "crash": "C" }, { "at_ms": 5000, "restart": "C" }]
                }),
            ),
            breaks: Promise::ReadYourWrites,
            least: SEEDS,
            cure: &[("/protocol/tombstone_expires_ms", "20000")],
        },
    ]
}

#[test]
fn what_people_have_met_breaks_the_same_promise_here_and_its_cure_keeps_it() {
    let mut wrong = Vec::new();
    for incident in of_one_leader().into_iter().chain(of_many_leaders_or_none()) {
        let scenario = Scenario::from_document(incident.scenario)
            .unwrap_or_else(|error| panic!("{}: {error}", incident.mechanism));
        let (broken, _) = stood(&scenario, incident.breaks);
        let cured = incident
            .cure
            .iter()
            .fold(scenario, |scenario, (pointer, value)| {
                let value = serde_json::from_str(value).expect("JSON");
                let cured = scenario.with(pointer, value);
                cured.unwrap_or_else(|error| panic!("{}: {error}", incident.mechanism))
            });
        let (still, kept) = stood(&cured, incident.breaks);
        if broken < incident.least || still > 0 || kept == 0 {
            wrong.push(format!(
                "{}: broken under {broken} of {SEEDS} seeds; with the cure under {still}, and kept under {kept}",
                incident.mechanism
            ));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
