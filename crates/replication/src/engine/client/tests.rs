//! What a client does when it no longer knows who leads.

use std::assert_matches;
use std::sync::Arc;

use serde_json::{Value as Json, json};

use crate::primitives::ids::{OpId, Place};
use crate::primitives::time::SimTime;
use crate::run::{self, Run};
use crate::scenario::Scenario;
use crate::trace::{Kind, MessageKind, Outcome, Record};

/// Runs a scenario to its end. One client, with a timeout of a second, repeats a write until it hears "done".
fn run(protocol: Json, script: Json) -> Box<dyn Run> {
    let document = json!({
        "version": 1,
        "title": "Again",
        "protocol": protocol,
        "network": { "client_timeout_ms": 1000 },
        "clients": [ { "name": "App", "does": [
            { "wait_ms": 1000, "write": { "order": 1 } },
            { "when": { "unanswered": true }, "write": { "order": 1 } },
            { "when": { "unanswered": true }, "write": { "order": 1 } },
        ] } ],
        "script": script,
        "limits": { "time_ms": 20000 },
    });
    let scenario = Arc::new(Scenario::from_document(document).expect("valid"));
    let mut run = run::open(scenario, 1);
    run.seek(SimTime(u64::MAX));
    run
}

/// Each operation: when it was invoked, when it ended, and how.
fn operations(records: &[Record]) -> Vec<(OpId, SimTime, SimTime, Outcome)> {
    let mut operations = Vec::new();
    for record in records {
        if let Kind::Ended { op, outcome } = record.kind {
            let invoked = records.iter().find(
                |other| matches!(other.kind, Kind::Invoked { op: invoked, .. } if invoked == op),
            );
            let since = invoked.expect("what ends has begun").at;
            operations.push((op, since, record.at, outcome));
        }
    }
    operations
}

/// When each write was sent, and to which place.
fn writes_sent(records: &[Record]) -> Vec<(SimTime, Place)> {
    let writes = records.iter().filter_map(|record| match record.kind {
        Kind::Sent {
            message: MessageKind::Write,
            to,
            ..
        } => Some((record.at, to)),
        _ => None,
    });
    writes.collect()
}

#[test]
fn after_a_timeout_it_asks_who_leads_before_it_writes_again() {
    let protocol = json!({ "kind": "single_leader", "nodes": 3, "ack": { "mode": "quorum" } });
    let run = run(protocol, json!([{ "at_ms": 500, "crash": "L" }]));
    let operations = operations(run.records());
    assert_eq!(operations.len(), 2, "{operations:?}");
    assert_eq!(operations[0].3, Outcome::Unknown);
    let (_, since, until, outcome) = operations[1];
    assert_matches!(outcome, Outcome::Written { .. });
    // The next operation begins at once, and does not wait for the dead leader again.
    assert_eq!(since, operations[0].2);
    assert!(until.since_us(since) < 500_000);
}

#[test]
fn a_leader_that_let_it_wait_is_not_believed_before_the_others_have_spoken() {
    // The client reaches all replicas. The leader reaches only the client.
    let protocol = json!({ "kind": "single_leader", "nodes": 3, "ack": { "mode": "quorum" } });
    let script = json!([{ "at_ms": 500, "cut": "L", "from": ["F1", "F2"] }]);
    let run = run(protocol, script);
    let operations = operations(run.records());
    assert_eq!(operations.len(), 2, "{operations:?}");
    assert_matches!(operations[1].3, Outcome::Written { .. });
}

#[test]
fn if_nobody_can_tell_who_leads_it_tries_with_what_it_knows_and_does_not_hang() {
    let protocol = json!({ "kind": "single_leader", "nodes": 3 });
    let script = json!([
        { "at_ms": 500, "crash": "L" }, { "at_ms": 500, "crash": "F1" }, { "at_ms": 500, "crash": "F2" }
    ]);
    let run = run(protocol, script);
    let operations = operations(run.records());
    assert_eq!(operations.len(), 3);
    for (_, since, until, outcome) in &operations {
        assert_eq!(*outcome, Outcome::Unknown);
        assert_eq!(until.since_us(*since), 1_000_000);
    }
    let sent: Vec<u64> = writes_sent(run.records())
        .iter()
        .map(|(at, _)| at.0 / 1000)
        .collect();
    assert_eq!(sent, [1000, 2500, 3500]);
}

#[test]
fn without_one_leader_it_goes_elsewhere_at_once() {
    let protocol =
        json!({ "kind": "leaderless", "nodes": 3, "w": 1, "r": 1, "coordinator": "node" });
    let script = json!([
        { "at_ms": 500, "crash": "A" }, { "at_ms": 500, "crash": "B" }, { "at_ms": 500, "crash": "C" }
    ]);
    let run = run(protocol, script);
    let sent: Vec<u64> = writes_sent(run.records())
        .iter()
        .map(|(at, _)| at.0 / 1000)
        .collect();
    assert_eq!(sent, [1000, 2000, 3000]);
}
