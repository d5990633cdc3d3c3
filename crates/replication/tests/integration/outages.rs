//! Why requests fail or wait, and what cures that.

use std::sync::Arc;

use replication::fixes::RealSystem;
use replication::fixes::outage::{Cure, OutageCures, Relief};
use replication::measure::outage::failure::{Failure, Symptom, failures};
use replication::measure::outage::obstacle::{Need, Rule, Vacancy};
use replication::primitives::ids::{NodeId, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::root_cause::{Dependence, Reruns};
use replication::run::{self, Run};
use replication::scenario::Scenario;
use serde_json::json;

const STORE_DOWN: &str =
    "leader A followers B, C  preset patroni; cut manager; wait 40 seconds; Al writes x = 1";
const LONE_STANDBY: &str = "leader A followers B  preset postgresql-on; B crashes; Al writes x = 1";
const NO_TOOL: &str =
    "leader A followers B  preset postgresql; A crashes; wait 20 seconds; Al writes x = 1";
const MIN_IN_SYNC: &str = "leader A followers B  preset kafka; set /protocol/ack/min = 2; B crashes; wait 40 seconds; Al writes x = 1";
const NONE_IN_SYNC: &str = "leader A followers B  preset kafka; B crashes; wait 40 seconds; Al writes x = 1; A crashes; B restarts; wait 40 seconds; Al writes x = 2";
const LEVEL_ALL: &str =
    "leaderless A, B, C  preset cassandra-all; C crashes; wait 30 seconds; Al writes x = 1";
const NO_ELECTION: &str =
    "leader A followers B  preset mongodb; A crashes; wait 60 seconds; Al writes x = 1";
const NO_QUORUM: &str = "leader A followers B, C  preset sql-server-synchronous; A crashes; B crashes; wait 60 seconds; Al writes x = 1 via C";
const FAILOVER: &str = "leader A followers B, C  preset patroni; A crashes; Al writes x = 1";

fn ran(scenario: Scenario) -> Box<dyn Run> {
    let seed = scenario.seed;
    let mut run = run::open(Arc::new(scenario), seed);
    run.seek(SimTime(u64::MAX));
    run
}

/// The run of a story in the text form, with semicolons between its lines.
fn story(text: &str) -> Box<dyn Run> {
    let compiled = text_form::read(&text.replace("; ", "\n"));
    ran(compiled.expect(text).scenario)
}

fn conflict() -> Box<dyn Run> {
    let client = |name, region| json!({ "name": name, "region": region, "does": [{ "write": { "x": name } }] });
    let document = json!({
        "version": 1, "title": "A conflict", "preset": "galera",
        "regions": [{ "name": "a" }, { "name": "b" }, { "name": "c" }], "clients": [client("Al", "b"), client("Bo", "c")],
    });
    ran(Scenario::from_document(document).expect("valid"))
}

fn failures_of(run: &dyn Run) -> Vec<Failure> {
    failures(run.scenario(), run.records(), run.now())
}

fn advice(run: &dyn Run) -> Vec<Cure> {
    let cures = OutageCures::of(run, &RealSystem::of(run.scenario())).expect("an outage");
    Vec::from_iter(cures.tried.into_iter().filter(|cure| cure.advised))
}

#[test]
fn a_failed_request_names_its_rule_and_the_replicas_that_are_down() {
    let (a, b) = (NodeId(0), NodeId(1));
    #[rustfmt::skip]
    let table = [
        (STORE_DOWN, Rule::LockLost(a), 0),
        (LONE_STANDBY, Rule::TooFew(Need::Standbys, 1), 0b10),
        (NO_TOOL, Rule::NoLeader(Vacancy::NoTool), 0b1),
        (MIN_IN_SYNC, Rule::TooFew(Need::InSync, 2), 0b10),
        (NONE_IN_SYNC, Rule::NoLeader(Vacancy::NoneInSync), 0b1),
        (LEVEL_ALL, Rule::TooFew(Need::Level, 3), 0b100),
        (NO_ELECTION, Rule::NoLeader(Vacancy::NoMajority), 0b1),
        (NO_QUORUM, Rule::NoLeader(Vacancy::NoMajority), 0b11),
        (FAILOVER, Rule::NoLeader(Vacancy::Failover), 0b1),
        ("leader A followers B, C; set /protocol/ack/mode = sync; C crashes; Al writes x = 1", Rule::TooFew(Need::All, 3), 0b100),
        ("leader A followers B, C  preset etcd; B crashes; C crashes; wait 10 seconds; Al reads x", Rule::MajorityLost(a), 0b110),
        ("leader A followers B  preset mysql-after-sync; B crashes; Al writes x = 1", Rule::Awaited, 0b10),
        ("leader A followers B  preset redis-sentinel; cut manager; A crashes; wait 60 seconds; Al writes x = 1", Rule::NoLeader(Vacancy::NoManager), 0b1),
        ("leader A followers B  preset redis-sentinel; A crashes; wait 60 seconds; Al writes x = 1 via A", Rule::NotLeader { asked: a, leader: b }, 0b1),
        ("leader A followers B, C; cut Al; Al writes x = 1", Rule::Unreachable(a), 0),
        ("leaders A, B  preset galera; B crashes; wait 30 seconds; Al writes x = 1 via A", Rule::TooFew(Need::Majority, 2), 0b10),
        ("leader A followers B  preset patroni; set /protocol/promotion_lag_max = 0; B crashes; Al writes x = 1; wait 15 seconds; A crashes; B restarts; wait 60 seconds; Al writes x = 2",
            Rule::NoLeader(Vacancy::TooFarBehind), 0b1),
    ];
    for (text, rule, down) in table {
        let failures = failures_of(story(text).as_ref());
        let found = Vec::from_iter(
            failures
                .iter()
                .map(|it| (it.obstacle.rule, it.obstacle.down)),
        );
        assert_eq!(found, [(rule, down)], "{text}");
    }
}

#[test]
fn a_conflict_needs_no_fault_and_one_writer_cures_it() {
    let run = conflict();
    let [failure] = failures_of(run.as_ref())[..] else {
        panic!("one write is refused");
    };
    assert!(matches!(
        failure.obstacle.rule,
        Rule::Conflict(WriteId(1 | 2))
    ));
    let cause = Reruns::default().failure_cause(run.as_ref(), &failure);
    assert_eq!(cause.dependence, Dependence::NoFaults);
    let first = &advice(run.as_ref())[0];
    assert_eq!(
        (&*first.fix.id, first.relief),
        ("one_writer", Relief::Cures)
    );
}

#[test]
fn a_slow_request_stalls_only_if_the_network_does_not_explain_it() {
    let waits = story(
        "leader A followers B, C  preset kafka; set /network/client_timeout_ms = 60000; cut A from B; Al writes x = 1 gets done",
    );
    let symptoms = Vec::from_iter(failures_of(waits.as_ref()).iter().map(|it| it.symptom));
    assert_eq!(symptoms, [Symptom::Stalled]);
    let far = json!({
        "version": 1, "title": "Far away", "protocol": { "kind": "single_leader", "ack": { "mode": "sync" } },
        "network": { "replication_lag_ms": 1500, "jitter": 1, "client_timeout_ms": 9000 },
        "clients": [{ "name": "Al", "does": [{ "write": { "x": 1 } }] }],
    });
    assert_eq!(
        failures_of(ran(Scenario::from_document(far).expect("valid")).as_ref()),
        []
    );
}

#[test]
fn the_faults_of_a_failure_are_those_that_it_needs() {
    for (level, dependence) in [("quorum", Dependence::Each), ("all", Dependence::Together)] {
        let run = story(&format!(
            "leaderless A, B, C  preset cassandra-{level}; B crashes; C crashes; wait 30 seconds; Al writes x = 1"
        ));
        let cause = Reruns::default().failure_cause(run.as_ref(), &failures_of(run.as_ref())[0]);
        assert_eq!((cause.dependence, cause.culprits.len()), (dependence, 2));
    }
}

#[test]
fn a_request_to_the_would_be_successor_fails_because_of_the_crash() {
    let run = story(NO_QUORUM);
    let cause = Reruns::default().failure_cause(run.as_ref(), &failures_of(run.as_ref())[0]);
    assert_eq!(
        (cause.dependence, cause.culprits.len()),
        (Dependence::Each, 2)
    );
}

#[test]
fn each_outage_gets_its_real_cures_and_no_others() {
    #[rustfmt::skip]
    let table: [(&str, &[(Relief, &str)]); 8] = [
        (STORE_DOWN, &[(Relief::Cures, "failsafe_mode: true")]),
        (LONE_STANDBY, &[(Relief::Cures, "a further standby"), (Relief::Cures, "synchronous_standby_names = ''")]),
        (NO_TOOL, &[(Relief::Cures, "a failover tool")]),
        (MIN_IN_SYNC, &[(Relief::Cures, "replication factor of 3"), (Relief::Cures, "min.insync.replicas=1"), (Relief::Cures, "acks=1")]),
        (NONE_IN_SYNC, &[(Relief::Cures, "replication factor of 3"), (Relief::Cures, "unclean.leader.election.enable=true")]),
        (LEVEL_ALL, &[(Relief::Cures, "consistency level QUORUM")]),
        (NO_ELECTION, &[(Relief::Cures, "rs.add()")]),
        (FAILOVER, &[(Relief::Helps, "ttl: 20, retry_timeout: 5")]),
    ];
    for (text, expected) in table {
        let advice = advice(story(text).as_ref());
        let found = Vec::from_iter(
            advice
                .iter()
                .map(|it| (it.relief, it.in_system[0].to_string())),
        );
        let is_right = |((relief, how), (right, setting)): (&(Relief, String), &(Relief, &str))| {
            relief == right && how.contains(setting)
        };
        assert!(
            found.len() == expected.len() && found.iter().zip(expected).all(is_right),
            "{text}: {found:?}"
        );
    }
}

#[test]
fn a_cure_that_can_lose_a_write_is_shown_to() {
    let holders = Vec::from_iter(
        advice(story(LONE_STANDBY).as_ref())
            .into_iter()
            .map(|it| it.sole_holder),
    );
    assert_eq!(holders, [None, Some("A".to_owned())]);
    let unclean = &advice(story(NONE_IN_SYNC).as_ref())[1];
    assert!(unclean.breaks.contains(&Promise::NoAckedWriteLost));
}

#[test]
fn a_cure_does_not_let_later_steps_slip_in_before_their_faults() {
    // With a third replica the first write is quick. The second must still come after the leader's crash.
    let run = story(&format!(
        "{LONE_STANDBY}; wait 5 seconds; A crashes; Al writes x = 2"
    ));
    let advice = advice(run.as_ref());
    let spare = advice.iter().find(|cure| cure.fix.id == "more_replicas");
    assert_eq!(spare.map(|cure| cure.relief), Some(Relief::Helps));
}

#[test]
fn a_new_replica_does_not_bridge_a_partition() {
    let run =
        story("leader A followers B, C  preset postgresql-on; cut A from B, C; Al writes x = 1");
    let ids = Vec::from_iter(advice(run.as_ref()).into_iter().map(|cure| cure.fix.id));
    assert_eq!(ids, ["no_acks"]);
}
