//! Whole runs of three and five members that refuse conflicting writes.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::{Value as Json, json};

use crate::primitives::ids::{KeyId, Value};
use crate::primitives::promise::Promise;
use crate::primitives::time::SimTime;
use crate::promise::State;
use crate::promise::monitors::linearizable::{Judgement, linearizable};
use crate::run::{self, Run};
use crate::scenario::Scenario;
use crate::trace::{Action, Kept, Kind, Outcome};

const NAMES: [&str; 5] = ["a", "b", "c", "d", "e"];

/// Runs one member in each of `members` regions, all near one another.
fn ran(members: usize, more: Json, seed: u64) -> Box<dyn Run> {
    let regions = NAMES[..members].iter().map(|name| json!({ "name": name }));
    let mut document = json!({
        "version": 1, "title": "One order", "regions": regions.collect::<Vec<_>>(),
        "protocol": { "kind": "multi_leader", "conflicts": "refuse" },
        "network": { "distance_ms": 2, "replication_lag_ms": 30, "client_timeout_ms": 1500 },
        "limits": { "time_ms": 12_000 }
    });
    let fields = more.as_object().expect("an object").clone();
    document.as_object_mut().expect("an object").extend(fields);
    let scenario = Scenario::from_document(document).expect("valid");
    let mut run = run::open(Arc::new(scenario), seed);
    run.seek(SimTime(u64::MAX));
    run
}

/// A client in a region, with a list of operations.
fn client(name: &str, region: &str, does: Json) -> Json {
    json!({ "name": name, "region": region, "does": does })
}

fn ended(run: &dyn Run, client: u8) -> Vec<Outcome> {
    let records = run.records().iter();
    let ended = records.filter_map(|record| match record.kind {
        Kind::Ended { op, outcome } if op.client.0 == client => Some(outcome),
        _ => None,
    });
    ended.collect()
}

fn is_done(outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Written { .. })
}

fn shown(run: &dyn Run) -> Vec<Value> {
    run.nodes().iter().map(|node| node.held[0].value).collect()
}

#[test]
fn of_two_writes_at_once_one_stands_and_the_other_is_refused() {
    for seed in 0..30 {
        let clients = json!([
            client(
                "Ann",
                "b",
                json!([{ "wait_ms": 500, "write": { "title": 1 } }])
            ),
            client(
                "Bob",
                "c",
                json!([{ "wait_ms": 500, "write": { "title": 2 } }])
            ),
        ]);
        let run = ran(3, json!({ "clients": clients }), seed);
        let both = [ended(run.as_ref(), 0), ended(run.as_ref(), 1)].concat();
        assert_eq!(
            both.iter().filter(|end| is_done(end)).count(),
            1,
            "seed {seed}: {both:?}"
        );
        assert!(both.contains(&Outcome::Refused), "seed {seed}: {both:?}");
        let winner = if is_done(&both[0]) { 1 } else { 2 };
        assert_eq!(
            shown(run.as_ref()),
            [Value::Number(winner); 3],
            "seed {seed}"
        );
        assert_eq!(run.verdict(Promise::NoSilentOverwrite).state, State::Kept);
        let conflicts = run.records().iter().filter(|record| {
            matches!(
                record.kind,
                Kind::Conflict {
                    kept: Kept::Refused,
                    ..
                }
            )
        });
        assert_eq!(conflicts.count(), 1);
    }
}

#[test]
fn writes_of_one_leader_wait_for_one_another() {
    let add = |name| {
        client(
            name,
            "b",
            json!([{ "wait_ms": 500, "add": { "likes": 1 } }]),
        )
    };
    let clients = json!([add("Ann"), add("Bob"), add("Cem")]);
    let run = ran(3, json!({ "clients": clients }), 1);
    assert_eq!(shown(run.as_ref()), [Value::Number(3); 3]);
}

#[test]
fn who_is_not_with_a_majority_refuses_everything() {
    let tries = json!([{ "wait_ms": 3000, "write": { "x": 1 } }, { "read": ["x"] }]);
    // "a" keeps the order at first. If it is cut off, a successor on the other side does.
    for alone in ["a", "b"] {
        let other = if alone == "a" { "b" } else { "a" };
        let clients = json!([
            client("Alone", alone, tries.clone()),
            client(
                "Other",
                other,
                json!([{ "wait_ms": 3000, "write": { "y": 1 } }, { "read": ["y"] }])
            ),
        ]);
        let rest = [other, "c"];
        let script = json!([{ "at_ms": 1000, "cut": alone, "from": rest }]);
        let run = ran(3, json!({ "clients": clients, "script": script }), 3);
        assert_eq!(ended(run.as_ref(), 0), [Outcome::Refused; 2], "{alone}");
        let others = ended(run.as_ref(), 1);
        assert!(
            is_done(&others[0]) && others[1] == Outcome::Answered,
            "{others:?}"
        );
    }
}

/// Counts stale reads: a write goes through one leader, and right after it a read through another.
fn read_elsewhere(reads: &str) -> u32 {
    let clients = json!([
        client("Ann", "b", json!([{ "wait_ms": 500, "write": { "x": 1 } }])),
        client("Bob", "c", json!([{ "wait_ms": 570, "read": ["x"] }])),
    ]);
    let is_stale = |seed: &u64| {
        let network = json!({ "distance_ms": 2, "replication_lag_ms": 150 });
        let more = json!({ "clients": clients, "reads": { "leader": reads }, "network": network });
        let run = ran(3, more, *seed);
        matches!(linearizable(run.records(), KeyId(0)), Judgement::No(_))
    };
    (0..40).filter(is_stale).count() as u32
}

#[test]
fn a_read_elsewhere_may_be_old_unless_it_waits() {
    assert!(read_elsewhere("local") > 10);
    assert_eq!(read_elsewhere("confirmed"), 0);
}

/// There are crashes, cuts, pauses and losses, and in the end everything works again.
#[test]
fn what_is_certified_is_never_lost_nor_overwritten_unseen() {
    let (mut conflicts, mut elections) = (0, 0);
    for seed in 0..150_u64 {
        let members = if seed % 2 == 0 { 3 } else { 5 };
        let at = |step: u64| 400 + (seed * 37 + step * 613) % 2500;
        let one = |step: u64| NAMES[((seed / 3 + step) % members) as usize];
        let clients: Vec<Json> = (0..3)
            .map(|i| {
                json!({ "name": format!("C{i}"), "region": NAMES[i], "random": {
                    "keys": ["likes"], "changes": "add", "writes_per_s": 15, "reads_per_s": 10
                } })
            })
            .collect();
        let mut script = vec![
            json!({ "at_ms": at(0), "crash": one(0) }),
            json!({ "at_ms": at(0) + 600, "restart": one(0) }),
            json!({ "at_ms": at(1), "cut": one(1), "from": [one(2), one(3)] }),
            json!({ "at_ms": at(2), "pause": one(2) }),
            json!({ "at_ms": at(2) + 700, "resume": one(2) }),
            json!({ "at_ms": 4000, "heal": "all" }),
            json!({ "at_ms": 4000, "set": { "/network/loss_percent": 0 } }),
        ];
        let quiet = (0..3).flat_map(|i| {
            ["writes_per_s", "reads_per_s"]
                .map(|rate| (format!("/clients/{i}/random/{rate}"), json!(0)))
        });
        script.push(json!({ "at_ms": 5000, "set": Json::Object(quiet.collect()) }));
        let network = json!({
            "distance_ms": 2, "replication_lag_ms": 20, "jitter": 3, "client_timeout_ms": 700,
            "loss_percent": 5, "duplicate_percent": 10, "reorder_percent": 10, "reorder_ms": 100
        });
        let more = json!({
            "clients": clients, "script": script, "network": network, "reads": { "leader": "confirmed" }
        });
        let run = ran(members as usize, more, seed);
        for promise in [
            Promise::NoAckedWriteLost,
            Promise::NoSilentOverwrite,
            Promise::Convergence,
        ] {
            let state = run.verdict(promise).state;
            assert!(state != State::Broken, "seed {seed}: {}", promise.name());
        }
        assert!(
            !matches!(linearizable(run.records(), KeyId(0)), Judgement::No(_)),
            "seed {seed}"
        );
        // Each addition counts once if it was acknowledged, and never if it was refused.
        let mut counted = (0, 0);
        let mut writes = BTreeSet::new();
        for record in run.records() {
            match record.kind {
                Kind::Ended {
                    outcome: Outcome::Written { .. },
                    ..
                } => counted.0 += 1,
                Kind::Ended {
                    op,
                    outcome: Outcome::Unknown,
                } if writes.contains(&op) => counted.1 += 1,
                Kind::Invoked {
                    op,
                    action: Action::Write { .. },
                } => drop(writes.insert(op)),
                Kind::Conflict { .. } => conflicts += 1,
                Kind::Promoted { .. } => elections += 1,
                _ => {}
            }
        }
        let Value::Number(likes) = shown(run.as_ref())[0] else {
            panic!("seed {seed}: a number");
        };
        assert_eq!(
            shown(run.as_ref()),
            vec![Value::Number(likes); members as usize],
            "seed {seed}"
        );
        let (least, most) = (counted.0, counted.0 + counted.1);
        assert!(
            (least..=most).contains(&likes),
            "seed {seed}: {likes} of {least} to {most}"
        );
    }
    assert!(
        conflicts > 500 && elections > 200,
        "{conflicts}, {elections}"
    );
}
