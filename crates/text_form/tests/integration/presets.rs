//! Incidents that real systems are known for. Reading a story checks each of its lines against a run.

use std::sync::Arc;

use replication::measure::measure_run;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::{self, Run};

use crate::of_lines;

fn ran(lines: &str) -> Box<dyn Run> {
    let scenario = of_lines(lines);
    let seed = scenario.seed;
    let mut run = run::open(Arc::new(scenario), seed);
    run.seek(SimTime(u64::MAX));
    run
}

fn broken(lines: &str) -> Vec<Promise> {
    Vec::from_iter(
        ran(lines)
            .violations()
            .iter()
            .map(|violation| violation.promise),
    )
}

fn longest_wait_ms(lines: &str) -> u64 {
    measure_run(ran(lines).as_ref()).writers_waited_ms
}

#[test]
fn a_fault_in_the_next_line_does_not_overtake_a_write_in_galera() {
    assert!(
        longest_wait_ms("leaders A, B, C  preset galera; Ann writes x = 1 via A; C crashes")
            < 1_000
    );
}

#[test]
fn cassandra_remembers_hints_and_deletions_through_a_long_outage() {
    for preset in ["cassandra", "scylladb"] {
        let lines = format!(
            "leaderless A, B, C  preset {preset}; start y = 0; C crashes; Ann writes x = 1 via A gets done; \
            Ann deletes y via A gets done; wait 10 minutes; wait 1 minute; C restarts; wait; C has x = 1; C has y = nothing"
        );
        assert_eq!(broken(&lines), []);
    }
}

#[test]
fn cassandra_refuses_a_request_that_can_not_reach_its_level() {
    for (fault, repair) in [
        ("B crashes; C crashes", "B restarts; C restarts"),
        (
            "B crashes; C crashes; A crashes; A restarts",
            "B restarts; C restarts",
        ),
        ("cut A from B, C; wait", "heal"),
        (
            "B pauses; C pauses; wait 20 seconds",
            "B resumes; C resumes",
        ),
    ] {
        of_lines(&format!(
            "leaderless A, B, C  preset cassandra-quorum; start x = 0; {fault}; Ann writes x = 1 via A gets refused; \
            Ann reads x via A gets refused; {repair}; wait; A has x = 0; Bob reads x gets 0"
        ));
    }
}

#[test]
fn kafkas_minimum_holds_back_acks_all_and_consumers_but_not_acks_1() {
    let alone = "set /protocol/ack/min = 2; start x = 0; B crashes; C crashes";
    of_lines(&format!(
        "leader A followers B, C  preset kafka-acks-1; {alone}; wait 20 seconds; Ann writes x = 1 gets done; Bob reads x gets 0; \
        B restarts; wait 20 seconds; Bob reads x gets 1"
    ));
    of_lines(&format!(
        "leader A followers B, C  preset kafka; set /network/client_timeout_ms = 20000; {alone}; Ann writes x = 1 gets no answer; \
        Ann writes x = 2 gets refused"
    ));
}

#[test]
fn a_kafka_follower_stays_in_the_set_while_the_controllers_reach_it() {
    for (fault, expected_s) in [
        ("cut A from B", 30..45),
        ("cut B", 9..12),
        ("B pauses", 9..12),
    ] {
        let waited_ms = longest_wait_ms(&format!(
            "leader A followers B, C  preset kafka; set /network/client_timeout_ms = 60000; {fault}; Ann writes x = 1 gets done"
        ));
        assert!(
            expected_s.contains(&(waited_ms / 1000)),
            "{fault}: {waited_ms}"
        );
    }
}

#[test]
fn plain_postgresql_and_mysql_promote_nobody_unless_a_tool_or_an_operator_does() {
    for preset in ["postgresql", "mysql", "mysql-after-sync"] {
        let crash = format!("leader A followers B  preset {preset}; Ann writes x = 0; A crashes");
        let reboot = "wait 90 seconds; Ann writes x = 1 via B gets refused; A restarts; Ann writes x = 2 via A gets done; wait; B has x = 2";
        assert_eq!(broken(&format!("{crash}; {reboot}")), []);
        for help in [
            "B takes over",
            "set /protocol/failover_tool = true; wait 10 seconds",
        ] {
            of_lines(&format!("{crash}; {help}; Bob reads x via B gets 0"));
        }
    }
}

#[test]
fn patronis_failsafe_mode_outlasts_the_store_while_all_standbys_answer() {
    for (fault, answer) in [
        ("cut manager, manager 2, manager 3", "done"),
        ("cut A from manager, manager 2, manager 3", "done"),
        ("cut manager, manager 2, manager 3; C crashes", "refused"),
    ] {
        of_lines(&format!(
            "leader A followers B, C  preset patroni; set /protocol/failsafe_mode = true; Ann writes x = 0; {fault}; \
            wait 70 seconds; Ann writes x = 1 via A gets {answer}"
        ));
    }
}

#[test]
fn sql_server_goes_on_while_most_voters_are_left() {
    for (followers, fault, via, answer) in [
        ("B", "A crashes", "B", "done"),
        ("B", "B crashes", "A", "done"),
        ("B", "manager crashes", "A", "done"),
        ("B", "cut A from manager", "A", "done"),
        ("B", "cut A from B, manager", "A", "refused"),
        ("B, C", "B crashes; wait 20 seconds; C crashes", "A", "done"),
        ("B, C", "A crashes; wait 20 seconds; C crashes", "B", "done"),
        ("B, C", "B crashes; C crashes", "A", "refused"),
        (
            "B, C",
            "B crashes; wait 3 seconds; C crashes",
            "A",
            "refused",
        ),
    ] {
        let lines = format!(
            "leader A followers {followers}  preset sql-server-synchronous; Ann writes x = 1 gets done; {fault}; \
            wait 20 seconds; Ann writes x = 2 via {via} gets {answer}"
        );
        assert_eq!(broken(&lines), [], "{fault}");
    }
}

#[test]
fn no_members_crash_is_special_among_many_primaries() {
    for (preset, expected_ms) in [
        ("mysql-multi-primary", 2_000..2_500),
        ("galera", 5_000..6_500),
    ] {
        for member in ["A", "C"] {
            let waited_ms = longest_wait_ms(&format!(
                "leaders A, B, C  preset {preset}; set /network/client_timeout_ms = 60000; {member} crashes; \
                Ann writes x = 1 via B gets done"
            ));
            assert!(
                expected_ms.contains(&waited_ms),
                "{preset}, {member}: {waited_ms}"
            );
        }
    }
}

#[test]
fn galera_expels_two_members_that_fail_together_at_once() {
    let waited_ms = longest_wait_ms(
        "leaders A, B, C, D, E  preset galera; set /network/client_timeout_ms = 60000; A crashes; B crashes; Ann writes x = 1 via C gets done",
    );
    assert!((5_000..8_000).contains(&waited_ms), "{waited_ms}");
}

#[test]
fn a_minority_reads_old_data_in_group_replication_and_nothing_in_galera() {
    for (preset, read, write) in [
        ("mysql-multi-primary", "0", "no answer"),
        ("galera", "refused", "refused"),
    ] {
        for (alone, others, other) in [("A", "B, C", "B"), ("C", "A, B", "A")] {
            of_lines(&format!(
                "leaders A, B, C  preset {preset}; start x = 0; cut {alone} from {others}; wait; \
                Ann writes x = 1 via {other} gets done; Bob reads x from {alone} gets {read}; Bob writes y = 1 via {alone} gets {write}"
            ));
        }
    }
}

#[test]
fn a_consul_leader_answers_with_old_data_just_after_a_pause() {
    let lines = "leader A followers B, C  preset consul; set /network/client_timeout_ms = 5000; Ann writes x = 0; A pauses; \
        B takes over; wait 5 seconds; Ann writes x = 1 via B gets done; A resumes; Bob reads x via A gets 0";
    assert!(broken(lines).contains(&Promise::Linearizable));
}
