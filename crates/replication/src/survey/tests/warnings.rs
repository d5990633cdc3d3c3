//! Warnings by their kind, and assumptions by their place.

use std::sync::Arc;

use serde_json::{Value as Json, json};

use crate::promise::Promise;
use crate::scenario::Scenario;
use crate::survey::{Asked, Reach, Survey, Surveyor};
use crate::warning::WarningKind::{self, *};
use text::time::duration;

/// Two clients in two regions read and write one key, until the changes say something else.
fn survey(changes: &[(&str, Json)]) -> Survey {
    let client = |name, region| json!({ "name": name, "region": region, "random": { "writes_per_s": 1, "reads_per_s": 5, "keys": ["a"] } });
    let scenario = Scenario::from_document(json!({
        "version": 1, "title": "T", "protocol": { "kind": "single_leader" },
        "regions": [{ "name": "us-east", "nodes": 3 }, { "name": "eu-west", "nodes": 3 }],
        "network": { "replication_lag_ms": 40, "client_ms": 1 },
        "clients": [client("Ann", "us-east"), client("Bob", "eu-west")],
        "limits": { "time_ms": 5000 }
    }));
    let scenario = scenario.unwrap().with_all(changes.iter().cloned());
    let mut surveyor = Surveyor::new(&Arc::new(scenario.unwrap()), Asked::all());
    surveyor.add(0..5);
    surveyor.take()
}

pub(in crate::survey) fn kinds(survey: &Survey) -> Vec<WarningKind> {
    let kinds = Vec::from_iter(survey.warnings(&[]).iter().map(|warning| warning.kind));
    assert!(kinds.is_sorted(), "{kinds:?}");
    kinds
}

pub(super) fn assumed(survey: &Survey, pointer: &str) -> Option<String> {
    let mut all = survey.assumptions().into_iter();
    all.find(|it| it.pointer == pointer).map(|it| it.value)
}

fn kind(kind: &str) -> (&'static str, Json) {
    ("/protocol/kind", kind.into())
}

fn own_key() -> (&'static str, Json) {
    ("/clients/1/random/keys/0", "b".into())
}

fn one_region() -> (&'static str, Json) {
    ("/clients/1/region", "us-east".into())
}

fn crash(at_ms: u32) -> (&'static str, Json) {
    ("/script", json!([{ "at_ms": at_ms, "crash": "leader" }]))
}

#[test]
fn an_ordinary_survey_has_no_remark() {
    let survey = survey(&[("/network/jitter", json!(2))]);
    assert!(survey.warnings(&[]).is_empty() && survey.assumptions().is_empty());
}

#[test]
fn a_jitter_that_is_not_given_is_named() {
    let value = assumed(&survey(&[]), "/network/jitter");
    assert_eq!(value.unwrap(), "not given, so p99 = 2 × median");
}

#[test]
fn if_no_run_is_whole_only_the_scenario_is_warned_of() {
    let limit = ("/limits/records", json!(30));
    let survey = survey(&[kind("multi_leader"), own_key(), limit]);
    assert_eq!(kinds(&survey), [StoppedEarly]);
    assert_eq!(survey.warnings(&[])[0].pointer, "/limits/records");
}

#[test]
fn nobody_reads_what_others_write() {
    assert_eq!(survey(&[]).premises.reads, Reach::Any);
    for (change, reach) in [(own_key(), Reach::Own), (one_region(), Reach::OwnRegion)] {
        let survey = survey(&[change]);
        assert_eq!(survey.premises.reads, reach);
        assert_eq!(kinds(&survey), [NoSharedReads]);
    }
}

#[test]
fn no_key_has_two_writers() {
    let warns = |changes: &[_]| kinds(&survey(changes)).contains(&NoSharedWrites);
    assert!(warns(&[kind("multi_leader"), own_key()]));
    assert!(warns(&[kind("multi_leader"), one_region()]));
    assert!(!warns(&[kind("multi_leader")]));
    assert!(!warns(&[own_key()]));
}

#[test]
fn writes_that_a_conflict_drops_are_counted_and_depend_on_the_keys() {
    let busy = |change| {
        let ann = ("/clients/0/random/writes_per_s", json!(10));
        let bob = ("/clients/1/random/writes_per_s", json!(10));
        survey(&[ann, bob, change])
    };
    let one = busy(kind("single_leader"));
    assert!(one.dropped.tests > 0 && one.dropped.hits == 0);
    assert_eq!(assumed(&one, "/clients"), None);
    let many = busy(kind("multi_leader"));
    let mut stats = many.promises.iter();
    let stats = stats.find(|stats| stats.promise == Promise::NoSilentOverwrite);
    let violations = stats.unwrap().violations;
    assert!(violations > 0 && many.dropped.hits == violations);
    assert_eq!(many.dropped.tests, many.writes.ok);
    assert_eq!(assumed(&many, "/clients").as_deref(), Some("1"));
}

#[test]
fn the_lag_to_another_region_includes_its_distance() {
    let far = |distance_ms: u32| {
        let distance = ("/network/distance_ms", distance_ms.into());
        let survey = survey(&[distance, ("/reads", json!({ "policy": "any" }))]);
        assumed(&survey, "/network/distance_ms")
    };
    assert!(far(30).unwrap().contains(&duration(70_000).to_string()));
    assert_eq!(far(0), None);
}

#[test]
fn spikes_may_be_guessed_and_may_hide_the_worst_loss() {
    let with = |spikes: Json| {
        let network = json!({ "replication_lag_ms": 300, "lag_spikes": spikes });
        survey(&[crash(3000), ("/network", network)])
    };
    let guessed = with(json!({ "to_ms": 60_000 }));
    assert_eq!(kinds(&guessed), [RareLoss, GuessedSpikes]);
    assert_eq!(guessed.premises.may_lose_us, Some(29_850_000));
    let known = with(json!({ "to_ms": 310, "every_ms": 50_000 }));
    assert_eq!(kinds(&known), []);
    assert!(assumed(&known, "/network/lag_spikes/together").is_some());
}

#[test]
fn clients_give_up_before_the_slowest_answers() {
    let sync = || ("/protocol/ack", json!({ "mode": "sync" }));
    let spikes = json!({ "lag_spikes": { "to_ms": 9000, "every_ms": 9000 } });
    assert_eq!(kinds(&survey(&[sync()])), []);
    let stalled = survey(&[sync(), ("/network", spikes)]);
    assert_eq!(kinds(&stalled), [ClientsGiveUp]);
}

#[test]
fn a_standby_that_writes_wait_for_is_named_with_its_region() {
    let standby = |ack: Json| assumed(&survey(&[("/protocol/ack", ack)]), "/protocol/ack");
    // By default, the list has all replicas, the leader included.
    let all = json!({ "mode": "standbys", "first": 1 });
    assert_eq!(standby(all).as_deref(), Some("F1 (us-east)"));
    let first = json!({ "mode": "standbys", "first": 1, "of": ["F4", "F1"] });
    assert_eq!(standby(first).as_deref(), Some("F4 (eu-west)"));
    assert_eq!(standby(json!({ "mode": "standbys", "any": 1 })), None);
    assert_eq!(standby(json!({ "mode": "async" })), None);
}

#[test]
fn a_lag_has_become_the_delay_of_a_message() {
    let quorum = |network: Json| {
        let protocol = json!({ "kind": "leaderless", "coordinator": "node" });
        survey(&[("/protocol", protocol), ("/network", network)])
    };
    let warns = |survey: &Survey, all: &[&Survey]| {
        let mut warnings = survey.warnings(all).into_iter();
        warnings.any(|warning| warning.kind == LagWithoutLeader)
    };
    assert!(warns(&quorum(json!({ "replication_lag_ms": 40 })), &[]));
    // Whoever leaves the lag as it is only needs this beside a system that has such a lag.
    let (plain, leader) = (quorum(json!({})), survey(&[("/network", json!({}))]));
    assert!(!warns(&plain, &[&plain]));
    assert!(warns(&plain, &[&leader, &plain]));
    // The page gives it the delay of other messages.
    let same = quorum(json!({ "replication_lag_ms": 5, "peer_ms": 5 }));
    assert!(!warns(&same, &[&leader, &same]));
    assert!(assumed(&same, "/protocol/legs").is_some());
}

#[test]
fn a_crash_comes_too_late_to_show_much() {
    let at = |at_ms| {
        let leader =
            json!({ "kind": "single_leader", "heartbeat_ms": 500, "failure_timeout_ms": 2000 });
        survey(&[("/protocol", leader), crash(at_ms)])
    };
    assert_eq!(kinds(&at(1000)), []);
    for (at_ms, rest_us) in [(2800, 200_000), (4000, 0)] {
        let survey = at(at_ms);
        assert_eq!(kinds(&survey), [EndsAfterFailover]);
        assert_eq!(survey.premises.rest_us, Some(rest_us));
    }
    let never = at(6000);
    assert_eq!(kinds(&never), [TooLate]);
    assert_eq!(never.warnings(&[])[0].pointer, "/script/0");
}

#[test]
fn a_local_quorum_has_too_few_copies() {
    let file = include_bytes!("../../../../cli/tests/no-quorum.json");
    let scenario = Arc::new(Scenario::from_bytes(file).unwrap());
    let mut surveyor = Surveyor::new(&scenario, Asked::all());
    surveyor.add(0..2);
    assert_eq!(kinds(surveyor.survey()), [FewLocalCopies]);
}
