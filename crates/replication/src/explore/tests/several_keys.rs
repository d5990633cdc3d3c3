//! The promises that are about several keys together, and clients that depend on each other.

use serde_json::{Value as Json, json};

use super::{search, shortest};
use crate::explore::{Bounds, Search};
use crate::promise::Promise::{self, ConsistentPrefix, ReadYourWrites, Sequential};
use crate::scenario::Scenario;

fn scenario(protocol: Json, policy: &str, does: [Json; 2]) -> Scenario {
    let document = json!({
        "version": 1, "title": "Two keys", "protocol": protocol, "reads": { "policy": policy },
        "clients": [{ "name": "Ann", "does": does[0] }, { "name": "Bob", "does": does[1] }],
    });
    Scenario::from_document(document).unwrap()
}

fn logs(partitions: u8) -> Json {
    json!({ "kind": "single_leader", "nodes": 2, "partitions": partitions })
}

fn can_break(scenario: &Scenario, promise: Promise) -> bool {
    shortest(&search(scenario, promise, Bounds::default())).is_some()
}

#[test]
fn one_log_keeps_a_consistent_prefix_and_two_do_not() {
    let ask = |protocol, policy| {
        let writes = json!([{ "write": { "x": 1 } }, { "write": { "y": 2 } }]);
        let does = [writes, json!([{ "read": ["x", "y"] }])];
        can_break(&scenario(protocol, policy, does), ConsistentPrefix)
    };
    assert!(!ask(logs(1), "any"));
    assert!(ask(logs(2), "any"));
    // One part of the view is answered before both writes, and the other one after them.
    assert!(ask(logs(2), "leader"));
    assert!(ask(
        json!({ "kind": "leaderless", "nodes": 2, "w": 1, "r": 1 }),
        "any"
    ));
}

#[test]
fn a_session_token_makes_one_log_sequential_but_not_two() {
    let with = |partitions, policy| {
        let one = |own: &str, other: &str| json!([{ "write": { own: 1 } }, { "read": [other] }]);
        scenario(logs(partitions), policy, [one("x", "y"), one("y", "x")])
    };
    assert!(!can_break(&with(1, "leader"), Sequential));
    assert!(!can_break(&with(1, "session_token"), Sequential));
    assert!(can_break(&with(2, "session_token"), Sequential));
    let said = search(&with(1, "any"), Sequential, Bounds::default()).sentence();
    assert!(said.contains("In any order that keeps"), "{said}");
}

#[test]
fn siblings_have_no_search_for_sequential() {
    let protocol = json!({ "kind": "leaderless", "versions": "dotted" });
    let siblings = scenario(protocol, "any", [json!([{ "read": ["x"] }]), json!([])]);
    assert!(Search::new(&siblings, Sequential, Bounds::default()).is_err());
}

#[test]
fn a_hand_over_needs_its_token() {
    let ask = |token: bool| {
        let read = json!([{ "after": { "client": "Ann", "token": token }, "read": ["x"] }]);
        let does = [json!([{ "write": { "x": 1 } }]), read];
        can_break(&scenario(logs(1), "session_token", does), Sequential)
    };
    assert!(ask(false));
    assert!(!ask(true));
}

#[test]
fn a_client_that_writes_first_may_stick_to_any_replica_under_any_seed() {
    let does = [
        json!([{ "write": { "x": 1 } }, { "read": ["x"] }]),
        json!([]),
    ];
    let sticky = scenario(logs(1), "sticky", does);
    for seed in 0..8 {
        let bounds = Bounds {
            seed,
            ..Bounds::default()
        };
        assert!(shortest(&search(&sticky, ReadYourWrites, bounds)).is_some());
    }
}
