//! Protocols from outside: right ones, buggy ones and lazy ones.

#[expect(dead_code, reason = "its `main` writes a file")]
#[path = "../../../examples/abd.rs"]
mod abd;
#[expect(dead_code, reason = "its `main` writes a file")]
mod gossip;
mod lazy;
mod primary_backup;

use std::collections::BTreeSet;

use primary_backup::{BUG, Bug, PrimaryBackup};
use replication::custom::{
    CheckReport, RandomFaults, check, check_replica, check_replica_with_faults, check_with_faults,
};
use replication::primitives::time::SimTime;
use replication::promise::Promise::{self, *};
use replication::promise::State::{Broken, Kept, Unknown};
use replication::run::Run;
use replication::run::session::Session;
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

fn of_the_manual() -> Scenario {
    Scenario::from_bytes(gossip::SCENARIO.as_bytes()).expect("a valid scenario")
}

fn busy() -> Scenario {
    let script = json!([{ "at_ms": 1000, "crash": "A" }, { "at_ms": 1300, "restart": "A" }]);
    of_the_manual()
        .with("/script", script)
        .expect("a valid script")
}

fn two_keys() -> Scenario {
    let keys = ["/clients/0/random/keys", "/clients/1/random/keys"];
    busy()
        .with_all(keys.map(|pointer| (pointer, json!(["x", "y"]))))
        .expect("valid keys")
}

/// Alice writes 1 and then `second`, and reads, all at the node A.
fn short(second: i64, script: Json) -> Scenario {
    let does = json!([
        { "write": { "x": 1 }, "via": "A" }, { "write": { "x": second }, "via": "A" }, { "read": ["x"], "via": "A" }
    ]);
    let changes = [
        ("/clients", json!([{ "name": "Alice", "does": does }])),
        ("/network/loss_percent", json!(0)),
        ("/limits/time_ms", json!(10_000)),
        ("/script", script),
    ];
    busy().with_all(changes).expect("valid changes")
}

fn primary_backup(bug: Bug, scenario: &Scenario) -> CheckReport {
    BUG.set(bug);
    check::<PrimaryBackup>(scenario, 1..=20).expect("a scenario of equal nodes")
}

#[track_caller]
fn assert_withheld(report: &CheckReport, promises: &[Promise], problem: &str) {
    assert!(report.to_string().contains(problem), "{report}");
    for promise in promises {
        assert_ne!(report.state(*promise), Kept, "{report}");
    }
}

#[test]
fn abd_is_linearizable_only_with_its_write_back() {
    let scenario = Scenario::from_bytes(abd::SCENARIO.as_bytes()).unwrap();
    let with =
        check_with_faults::<abd::Abd<true>>(&scenario, RandomFaults::default(), 1..=40).unwrap();
    assert_eq!(with.state(Linearizable), Kept);
    let without =
        check_with_faults::<abd::Abd<false>>(&scenario, RandomFaults::default(), 1..=40).unwrap();
    let run = without.first_failure(Linearizable).unwrap();
    let saved = history::read(run.history.as_bytes()).unwrap();
    let judged = history::judge(&saved, history::Budget::default());
    assert_eq!(judged.linearizable.word(), "no");
}

#[test]
fn abd_survives_duplicates_pauses_and_crashes_with_two_keys() {
    let script = json!([
        { "at_ms": 300, "pause": "B" }, { "at_ms": 500, "resume": "B" }, { "at_ms": 900, "pause": "A" },
        { "at_ms": 1000, "crash": "A" }, { "at_ms": 1000, "crash": "B" },
        { "at_ms": 1010, "restart": "A" }, { "at_ms": 1010, "restart": "B" }
    ]);
    let changes = [
        ("/script", script),
        ("/network/duplicate_percent", json!(20)),
        ("/clients/0/random/keys", json!(["x", "y"])),
        ("/start", json!({ "y": 0 })),
    ];
    let report = check::<abd::Abd<true>>(&busy().with_all(changes).unwrap(), 1..=40).unwrap();
    for promise in [
        Linearizable,
        Causal,
        MonotonicWrites,
        WritesFollowReads,
        NoAckedWriteLost,
    ] {
        assert_eq!(report.state(promise), Kept, "{report}");
    }
}

#[test]
fn the_program_in_the_manual_breaks_what_the_manual_says() {
    let manual = include_str!("../../../../../docs/own-protocol.md");
    assert!(manual.contains(include_str!("gossip.rs")));
    let report =
        check_with_faults::<gossip::Gossip>(&of_the_manual(), RandomFaults::default(), [1])
            .unwrap();
    assert_eq!(report.state(Linearizable), Broken);
}

#[test]
fn gossip_breaks_the_order_of_writes_to_two_keys() {
    let report = check::<gossip::Gossip>(&two_keys(), 1..=20).unwrap();
    for promise in [
        ReadYourWrites,
        MonotonicWrites,
        WritesFollowReads,
        ConsistentPrefix,
    ] {
        assert_eq!(report.state(promise), Broken, "{report}");
    }
}

#[test]
fn each_bug_of_primary_backup_breaks_its_promise() {
    let cut = json!({ "at_ms": 0, "cut": "A", "from": ["B", "C"] });
    let healed = short(2, json!([cut, { "at_ms": 1200, "heal": "all" }]));
    let late_cut = json!({ "at_ms": 900, "cut": "A", "from": ["B", "C"] });
    let wiped = busy().with(
        "/script",
        json!([late_cut, { "at_ms": 2000, "crash": "A", "lose_disk": true }]),
    );
    for (bug, scenario, promise) in [
        (Bug::BackupsAnswerReads, busy(), Linearizable),
        (Bug::BackupsAnswerReads, busy(), MonotonicReads),
        (Bug::BackupsAnswerReads, busy(), Causal),
        (Bug::DoneBeforeBackups, wiped.unwrap(), NoAckedWriteLost),
        (Bug::NeverResends, healed, Convergence),
    ] {
        let states = [Bug::Nothing, bug].map(|bug| primary_backup(bug, &scenario).state(promise));
        assert_eq!(states, [Kept, Broken], "{promise:?}");
    }
}

#[test]
fn equal_disks_prove_nothing_if_values_stay_in_memory() {
    let reads = short(2, json!([]));
    let never_reads = reads.with("/clients/0/does/2", json!({ "write": { "x": 3 } }));
    for scenario in [reads, never_reads.unwrap()] {
        let report = primary_backup(Bug::StoresOnlyFirstWrite, &scenario);
        assert_withheld(&report, &[Convergence, NoAckedWriteLost], "no node stored");
    }
}

#[test]
fn a_write_that_loses_to_an_earlier_one_is_not_called_safe() {
    let report = primary_backup(Bug::CountsDown, &short(2, json!([])));
    assert_withheld(&report, &[NoAckedWriteLost], "an older version");
}

#[test]
fn nothing_is_kept_if_a_write_gets_two_versions() {
    let scenario = busy().with("/network/duplicate_percent", json!(20));
    let report = primary_backup(Bug::Nothing, &scenario.unwrap());
    assert_withheld(&report, &Promise::STANDARD, "two versions");
}

#[test]
fn nothing_is_kept_if_a_run_ends_early() {
    let scenario = busy().with("/limits/records", json!(200));
    let report = primary_backup(Bug::Nothing, &scenario.unwrap());
    assert_withheld(&report, &Promise::STANDARD, "ended early");
}

#[test]
fn a_scenario_with_a_proxy_is_refused() {
    let scenario = busy().with("/protocol/coordinator", json!("proxy"));
    assert!(check::<PrimaryBackup>(&scenario.unwrap(), [1]).is_err());
}

#[test]
fn a_replica_without_notes_is_judged_only_by_what_clients_saw() {
    let report = check_replica::<lazy::Lazy>(&short(2, json!([])), [1]);
    assert_eq!(report.state(Linearizable), Kept);
    assert_eq!(report.state(NoAckedWriteLost), Unknown);
    assert_withheld(
        &report,
        &[Convergence, MonotonicWrites],
        "your own: monotonic_writes",
    );
    assert_eq!(
        check_replica::<lazy::Lazy>(&busy(), [1]).state(Linearizable),
        Broken
    );
}

#[test]
fn a_session_says_that_notes_are_missing_and_relies_on_none() {
    let mut session = Session::<lazy::Lazy>::open(short(2, json!([])).into(), 1);
    assert_eq!(session.missing_notes(), None);
    session.seek(SimTime(10_000_000));
    assert!(session.missing_notes().unwrap().contains("`Stored`"));
    let kept = Promise::STANDARD
        .into_iter()
        .filter(|promise| session.verdict(*promise).state == Kept);
    assert_eq!(Vec::from_iter(kept), [ReadYourWrites, Causal, Linearizable]);
}

#[test]
fn nothing_is_kept_if_replies_say_too_little() {
    for (second, problem) in [
        (lazy::NO_WRITE, "without its write"),
        (lazy::OTHER_VALUE, "did not set"),
        (lazy::SAME_VERSION, "the same version"),
        (lazy::EMPTY_ANSWER, "did not fit"),
    ] {
        let report = check_replica::<lazy::Lazy>(&short(second, json!([])), [1]);
        assert_withheld(&report, &Promise::STANDARD, problem);
    }
}

#[test]
fn a_read_of_two_registers_need_not_be_a_snapshot() {
    // The request for y is held up, while Bob writes x and then y.
    let scenario = two_keys().with_all([
        ("/clients", json!([
            { "name": "Alice", "does": [{ "read": ["x", "y"], "via": "B" }] },
            { "name": "Bob", "does": [{ "wait_ms": 50, "write": { "x": 1 }, "via": "A" }, { "write": { "y": 2 }, "via": "A" }] }
        ])),
        ("/network", json!({ "replication_lag_ms": 20, "client_ms": 1, "jitter": 1 })),
        ("/script", json!([{ "at_ms": 5, "delay": { "from": "B", "to": "A", "number": 2 }, "by_ms": 500 }])),
    ]);
    BUG.set(Bug::Nothing);
    let report = check::<PrimaryBackup>(&scenario.unwrap(), [1]).unwrap();
    assert_eq!(report.state(ConsistentPrefix), Unknown);
    assert!(report.to_string().contains("no snapshot"), "{report}");
}

#[test]
fn a_linearizable_run_keeps_the_session_guarantees_whatever_its_numbers_are() {
    BUG.set(Bug::CountsDown);
    let report = check::<PrimaryBackup>(&short(2, json!([])), [1]).unwrap();
    for promise in [Linearizable, ReadYourWrites, MonotonicWrites, Causal] {
        assert_eq!(report.state(promise), Kept, "{report}");
    }
}

#[test]
fn the_order_of_writes_breaks_only_if_a_client_sees_it() {
    // B misses x, and gets y.
    let states = |bob: Json| {
        let alice = json!([
            { "write": { "x": 1 }, "via": "A" }, { "read": ["x"], "via": "A" }, { "wait_ms": 200, "write": { "y": 2 }, "via": "A" }
        ]);
        let script =
            json!([{ "at_ms": 0, "cut": "A", "from": "B" }, { "at_ms": 100, "heal": "all" }]);
        let clients = json!([{ "name": "Alice", "does": alice }, { "name": "Bob", "does": bob }]);
        let scenario = short(2, script).with("/clients", clients).unwrap();
        let report = check::<gossip::Gossip>(&scenario, [1]).unwrap();
        [MonotonicWrites, WritesFollowReads].map(|promise| report.state(promise))
    };
    let read = |key| json!({ "wait_ms": 1000, "read": [key], "via": "B" });
    assert_eq!(states(json!([read("y"), read("x")])), [Broken; 2]);
    assert_eq!(states(json!([read("x"), read("y")])), [Unknown; 2]);
}

#[test]
fn random_faults_find_a_recovery_bug_and_the_transcript_shows_it() {
    let (scenario, faults) = (of_the_manual(), RandomFaults::default());
    let [correct, buggy] = [Bug::Nothing, Bug::OnlyBackupsStore].map(|bug| {
        BUG.set(bug);
        check_with_faults::<PrimaryBackup>(&scenario, faults, 1..=4).unwrap()
    });
    assert_eq!(correct.state(Linearizable), Kept);
    let run = buggy.first_failure(Linearizable).unwrap();
    for line in [
        "A restarts",
        "A sends Update(write(c",
        "A receives Ack(",
        "from itself",
    ] {
        assert!(run.transcript.contains(line), "{}", run.transcript);
    }
    let again = |scenario| check::<PrimaryBackup>(scenario, [run.seed]).unwrap();
    assert_eq!(again(&scenario).state(Linearizable), Kept);
    let scripted = faults.apply(&scenario, run.seed).unwrap();
    assert_eq!(
        again(&scripted)
            .first_failure(Linearizable)
            .unwrap()
            .transcript,
        run.transcript
    );
}

#[test]
fn random_faults_hit_every_node_and_stay_within_their_limits() {
    let mut faults = RandomFaults::default();
    (faults.nodes_max, faults.pauses, faults.partitions) = (1, false, false);
    let mut crashed = BTreeSet::new();
    for seed in 1..=3 {
        let scenario = faults.apply(&of_the_manual(), seed).unwrap();
        let script = scenario.document["script"].as_array().unwrap();
        assert!(script.is_sorted_by_key(|entry| entry["at_ms"].as_u64()));
        for pair in script.chunks(2) {
            assert_eq!(pair[0]["crash"], pair[1]["restart"]);
            crashed.insert(pair[0]["crash"].as_str().unwrap().to_owned());
        }
    }
    assert_eq!(Vec::from_iter(crashed), ["A", "B", "C"]);
    let hour = busy().with("/limits/time_ms", json!(3_600_000)).unwrap();
    let rejected = check_replica_with_faults::<lazy::Lazy>(&hour, faults, [1]);
    assert!(rejected.unwrap_err().contains("gap_ms"));
}
