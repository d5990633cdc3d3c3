//! Questions about replication, answered by the search.

use serde_json::{Value as Json, json};

use super::{Answer, Bounds, FaultBounds, Limit, Search, SearchTarget};
use crate::promise::Promise;
use crate::protocol::defect::Defect;
use crate::scenario::Scenario;

mod against_stateright;
mod confirmed;
mod outcomes;
mod several_keys;
mod surveys;
mod symmetry;

/// One write, and a client that reads twice.
fn write_and_two_reads() -> Json {
    json!([
        { "name": "Alice", "does": [{ "write": { "x": 1 } }] },
        { "name": "Bob", "does": [{ "read": ["x"] }, { "read": ["x"] }] },
    ])
}

fn leaderless(w: u8, r: u8, repair: &str) -> Scenario {
    let document = json!({
        "version": 1, "title": "A register",
        "protocol": {
            "kind": "leaderless", "nodes": 3, "w": w, "r": r, "repair": repair, "coordinator": "proxy",
        },
        "clients": write_and_two_reads(),
    });
    Scenario::from_document(document).unwrap()
}

fn one_leader(ack: &str, clients: Json) -> Scenario {
    let document = json!({
        "version": 1, "title": "A failover",
        "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": ack }, "promotion": "majority" },
        "reads": { "policy": "session_token" },
        "clients": clients,
    });
    Scenario::from_document(document).unwrap()
}

fn elections(elections: u8) -> Bounds {
    let faults = FaultBounds {
        elections,
        ..FaultBounds::default()
    };
    Bounds {
        faults,
        ..Bounds::default()
    }
}

/// Searches to the end. If the search finds a run, the ordinary monitors must confirm it.
/// The promises that a search in this scenario supports, and that one key can break.
fn single_key_promises(scenario: &Scenario) -> Vec<Promise> {
    let mut promises = Search::promises(scenario);
    promises.retain(|promise| super::history::SINGLE_KEY_PROMISES.contains(promise));
    promises
}

fn search(scenario: &Scenario, sought: impl Into<SearchTarget>, bounds: Bounds) -> Search {
    let mut search = Search::new(scenario, sought, bounds).unwrap();
    while !search.advance(1_000).is_over {}
    println!("{} {:?}", search.sentence(), search.progress());
    if let Answer::Broken(found) = search.answer() {
        assert!(found.is_confirmed, "{}", found.scenario.to_text());
    }
    search
}

/// The number of steps in the shortest run that breaks the promise, if there is one.
fn shortest(search: &Search) -> Option<u32> {
    match search.answer() {
        Answer::Broken(found) => Some(found.steps),
        Answer::Never => None,
        // A search with timers has the draws of one seed.
        Answer::Open if search.progress().is_over => None,
        other => panic!("{other:?}"),
    }
}

#[test]
fn overlapping_quorums_are_not_linearizable_and_writing_back_is() {
    let ask = |w, r, repair| {
        let scenario = leaderless(w, r, repair);
        shortest(&search(&scenario, Promise::Linearizable, Bounds::default()))
    };
    // Two steps begin the reads, and one begins the write. One copy stores it. Then each read asks two
    // copies, and two answer.
    assert_eq!(ask(2, 2, "off"), Some(12));
    assert_eq!(ask(2, 2, "write_back"), None);
    // It is enough to repair the copies that answered if any two sets of R copies overlap.
    assert_eq!(ask(2, 2, "contacted"), None);
    assert_eq!(ask(3, 1, "contacted"), Some(8));
}

#[test]
fn a_majority_never_loses_what_a_majority_has() {
    let clients = json!([{ "name": "Alice", "does": [{ "write": { "x": 1 } }] }]);
    let ask = |ack| {
        let scenario = one_leader(ack, clients.clone());
        shortest(&search(&scenario, Promise::NoAckedWriteLost, elections(1)))
    };
    assert!(ask("async").is_some());
    assert_eq!(ask("quorum"), None);
}

#[test]
#[ignore = "slow"]
fn a_session_token_can_lose_what_only_one_leader_had() {
    let clients = json!([
        { "name": "Alice", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }, { "read": ["x"] }] },
    ]);
    let ask = |ack, elections| {
        let scenario = one_leader(ack, clients.clone());
        shortest(&search(&scenario, Promise::ReadYourWrites, elections))
    };
    assert_eq!(ask("async", elections(0)), None);
    assert!(ask("async", elections(1)).is_some());
    assert_eq!(ask("quorum", elections(1)), None);
}

#[test]
fn without_fencing_an_old_leader_says_done_after_its_successor() {
    let clients = json!([
        { "name": "Alice", "does": [{ "write": { "x": 1 } }, { "write": { "x": 2 } }] },
        { "name": "Bob", "does": [{ "write": { "x": 3 } }] },
    ]);
    let search = search(
        &one_leader("async", clients),
        Promise::OneLeaderAtATime,
        elections(2),
    );
    assert!(shortest(&search).is_some());
}

/// Nobody writes. With the draws of this seed, only the first follower starts an election in time.
#[test]
fn with_fencing_two_leaders_never_serve_at_once() {
    let scenario = |fencing: Json| {
        let document = json!({
            "version": 1, "title": "Leases",
            "protocol": {
                "kind": "single_leader", "nodes": 3, "promotion": "majority", "heartbeat_ms": 399,
                "failure_timeout_ms": 400, "fencing": fencing,
            },
            "clients": [{ "name": "Alice", "does": [] }],
        });
        Scenario::from_document(document).unwrap()
    };
    let bounds = Bounds {
        time_us: 412_000,
        seed: 19,
        ..Bounds::default()
    };
    let leases = scenario(json!({ "lease_ms": 5, "clock_error_ms": 1 }));
    assert!(
        shortest(&search(
            &scenario(json!(false)),
            SearchTarget::TwoLeaders,
            bounds
        ))
        .is_some()
    );
    assert_eq!(
        shortest(&search(&leases, SearchTarget::TwoLeaders, bounds)),
        None
    );
    assert!(is_caught(
        leases,
        Defect::FencingForgotten,
        SearchTarget::TwoLeaders,
        bounds
    ));
}

/// Whether the search finds a defect in a protocol. The scenario that it writes runs the protocol without the
/// defect, so it is not confirmed.
fn is_caught(mut scenario: Scenario, defect: Defect, sought: SearchTarget, bounds: Bounds) -> bool {
    scenario.structure.defect = Some(defect);
    let mut search = Search::new(&scenario, sought, bounds).unwrap();
    while !search.advance(1_000).is_over {}
    matches!(search.answer(), Answer::Broken(_))
}

#[test]
fn it_catches_protocols_with_a_defect() {
    let clients = json!([{ "name": "Alice", "does": [{ "write": { "x": 1 } }] }]);
    let (register, log) = (
        leaderless(2, 2, "write_back"),
        one_leader("quorum", clients),
    );
    let (linearizable, lost) = (
        Promise::Linearizable.into(),
        Promise::NoAckedWriteLost.into(),
    );
    assert!(is_caught(
        register,
        Defect::WriteBackSkipped,
        linearizable,
        elections(0)
    ));
    assert!(is_caught(log, Defect::AckOnSend, lost, elections(1)));
}

#[test]
fn a_search_that_is_stopped_says_so_and_what_it_covered() {
    let bounds = Bounds {
        states: 1_000,
        ..Bounds::default()
    };
    let search = search(
        &leaderless(2, 2, "write_back"),
        Promise::Linearizable,
        bounds,
    );
    assert_eq!(search.answer(), Answer::Stopped(Limit::States));
    let sentence = search.sentence();
    assert!(
        sentence.contains("stopped at the limit on states"),
        "{sentence}"
    );
    assert!(!sentence.contains("all of them"), "{sentence}");
}

#[test]
fn a_promise_that_no_run_tests_is_not_called_kept() {
    let scenario = leaderless(2, 2, "off");
    // The clients that read have not written.
    let search = search(&scenario, Promise::ReadYourWrites, Bounds::default());
    assert_eq!(search.answer(), Answer::Untested);
}

#[test]
fn going_on_in_slices_changes_nothing() {
    let scenario = leaderless(2, 2, "off");
    let answer = |slice| {
        let mut search = Search::new(&scenario, Promise::Linearizable, Bounds::default()).unwrap();
        while !search.advance(slice).is_over {}
        (search.answer(), search.progress())
    };
    assert_eq!(answer(7), answer(u32::MAX));
}

#[test]
fn what_it_can_t_answer_is_refused() {
    let refused = |scenario: &Scenario, promise, bounds| {
        let refused = Search::new(scenario, promise, bounds).unwrap_err();
        refused.to_string()
    };
    let scenario = leaderless(2, 2, "off");
    assert_eq!(
        refused(&scenario, Promise::Convergence, Bounds::default()),
        "convergence can't be searched for here; allowed: read_your_writes, monotonic_reads, linearizable, consistent_prefix, sequential"
    );
    assert_eq!(
        refused(&scenario, Promise::Linearizable, elections(1)),
        "elections need one leader, and promotion by majority. With a failover manager, use --crashes and --timers-ms"
    );
    let random = json!([{ "name": "Alice", "random": { "writes_per_s": 1, "keys": ["x"] } }]);
    assert_eq!(
        refused(
            &one_leader("async", random),
            Promise::Linearizable,
            Bounds::default()
        ),
        "Alice acts at random, and a search needs a list of steps"
    );
}
