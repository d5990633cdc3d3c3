//! Presets, repair, regions and puzzles.

use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::scenario::presets::presets;

use crate::{error_of, of_lines, played};

#[test]
fn each_preset_gives_all_its_settings() {
    for preset in presets() {
        let system = match &*preset.kind {
            "single_leader" => "leader A followers B, C",
            "multi_leader" => "leaders A, B, C",
            _ => "leaderless 5 copies",
        };
        let text = format!(
            "{system}  preset {}; Ann writes x = 1 gets done; wait; Ann reads x gets 1",
            preset.id
        );
        let document = of_lines(&text).document;
        assert_eq!(
            text_form::preset_of(&text.replace("; ", "\n")).as_ref(),
            Some(&preset.id)
        );
        for (pointer, value) in preset
            .changes
            .iter()
            .filter(|(pointer, _)| pointer != "/protocol/nodes")
        {
            assert_eq!(
                document.pointer(pointer),
                Some(value),
                "{}: {pointer}",
                preset.id
            );
        }
    }
}

#[test]
fn a_failover_takes_as_long_as_in_the_real_system() {
    const CUT: &str = "leader A followers B  preset redis-sentinel; Ann writes x = 0; cut A from B, manager; Ann writes x = 1 gets done";
    of_lines(&format!(
        "{CUT}; wait 25 seconds; Bob writes x = 2 via B gets refused"
    ));
    of_lines(&format!(
        "{CUT}; wait; Bob writes x = 2 via B gets done; heal; wait; A has x = 2"
    ));
    // The other two managers still hear the leader.
    of_lines(&format!(
        "{}; wait; Bob writes x = 2 via B gets refused",
        CUT.replace("manager", "manager 2")
    ));
    of_lines(
        "leader A followers B, C  preset etcd; Ann writes x = 1 reaching B; A crashes; B takes over; Ann reads x gets 1",
    );
}

#[test]
fn anti_entropy_repairs_a_copy_that_nobody_reads() {
    let text = "leaderless A, B, C WORD; C crashes; Ann writes x = 1; C restarts; C has x = nothing; wait; C has x =";
    for (word, value) in [
        ("", "nothing"),
        ("read repair", "nothing"),
        ("anti-entropy", "1"),
        ("repair", "1"),
    ] {
        of_lines(&format!("{} {value}", text.replace("WORD", word)));
    }
    of_lines(
        "leaderless 3 copies  read repair; Ann writes x = 1 reaching A, B; Bob reads x from B, C; C has x = 1",
    );
}

#[test]
fn a_local_quorum_goes_on_when_its_region_is_cut_off() {
    let text = "leaderless A, B, C, D WORD; region Europe: A, C, Ann; B, D and Bob are in America; cut Europe from America; \
        Ann writes x = 1 gets";
    let local = of_lines(&format!(
        "{} done; Bob reads x gets nothing",
        text.replace("WORD", "local quorum")
    ));
    assert_eq!(local.names.regions, ["Europe", "America"]);
    assert_eq!(local.names.nodes[..4], ["A", "C", "B", "D"]);
    of_lines(&format!(
        "{} no answer; Bob reads x",
        text.replace("WORD", "each quorum")
    ));
    of_lines(
        "leaders A, B; Ann is in B; Ann writes x = 1 reaching nobody; B has x = 1; A has x = nothing",
    );
}

#[test]
fn a_puzzle_has_a_goal_and_faults() {
    let text = "leader A followers B  follower reads; puzzle: break Read your writes with 2 crashes, 1 election; Ann writes x = 1; Ann reads x";
    let puzzle = of_lines(text).puzzle().unwrap();
    assert_eq!(
        (
            puzzle.promise.name(),
            puzzle.crashes,
            puzzle.cuts,
            puzzle.elections
        ),
        ("read_your_writes", 2, 0, 1)
    );
}

#[test]
fn a_line_can_name_a_stand_in_that_keeps_a_hint() {
    for lines in [
        "Ann writes x = 1 gets done; wait; C has x = 1",
        "Ann writes x = 1 reaching A, C gets done; C has x = 1; B restarts; wait; B has x = 1",
        "Ann writes x = 1 reaching A; C has no x; x = 1 reaches C; C has x = 1",
    ] {
        crate::of_lines(&format!(
            "leaderless A, B, C  n 2  w 2  sloppy quorum; B crashes; {lines}"
        ));
    }
}

#[test]
fn set_changes_one_field_of_a_presets_rule() {
    let scenario = crate::of_lines(
        "leader A followers B  preset mysql-after-sync; set /protocol/ack/timeout_ms = 600; Ann writes x = 1",
    );
    let ack = &scenario.document["protocol"]["ack"];
    assert_eq!(
        (ack["mode"].as_str(), ack["timeout_ms"].as_u64()),
        (Some("semi_sync"), Some(600))
    );
}

#[test]
fn a_line_waits_for_the_timers_that_it_needs() {
    for lines in [
        "leader A followers B, C  preset mongodb; Ann writes x = 1; A crashes; B takes over; Ann reads x from B gets 1",
        "leader A followers B, C  preset mongodb-w1; Ann writes x = 1 reaching nobody gets done; A crashes; B takes over; expect broken durability",
        "leader A followers B, C  preset patroni; B takes over; Ann writes x = 1 gets done",
        "leader A followers B, C  raft; set /protocol/catches_up = true; A crashes; B takes over; Ann writes x = 1 gets done",
        "leaders A, B, C  preset galera; Ann writes x = 1 at A reaching B, C",
        "leaders A, B, C  preset galera; Ann writes x = 1 at A; Bob reads x from B gets 1",
    ] {
        of_lines(lines);
    }
}

#[test]
fn a_quorum_has_the_names_that_it_has_in_json() {
    let sizes = |scenario: Scenario| (scenario.settings.w, scenario.settings.r);
    for (words, expected) in [
        ("w majority  r all", (3, 5)),
        (", W = all, R quorum", (5, 3)),
    ] {
        let text = format!("leaderless A, B, C, D, E {words}; Ann writes x = 1");
        assert_eq!(sizes(of_lines(&text)), expected, "{words}");
    }
    let named_w = of_lines("leader A followers B, W majority; Ann writes x = 1");
    assert_eq!(named_w.names.nodes, ["A", "B", "W"]);
    let majority = named_w.with("/protocol/ack/mode", "majority".into());
    assert_eq!(majority.unwrap().settings, named_w.settings);
    let ring = of_lines("leaderless 5 copies  w 1  r 1; Ann writes x = 1");
    assert_eq!(
        sizes(ring.with("/protocol/r", "quorum".into()).unwrap()),
        (1, 3)
    );
}

#[test]
fn one_false_result_leaves_the_run_as_it_is() {
    let run = |first: u8| {
        let text = format!(
            "leader Oslo followers Lima, Pune  preset mongodb; start x = 0; Ann writes x = 1; Bob reads x gets {first}; \
             Oslo crashes; Lima takes over; Ann writes x = 2 gets done; Bob reads x gets 2"
        );
        let compiled = text_form::read_playable(&text.replace("; ", "\n")).unwrap();
        (compiled.unmet.map(|it| it.line), compiled.scenario.document)
    };
    let (unmet, document) = run(1);
    assert_eq!(unmet, None);
    assert_eq!(run(0), (Some(4), document));
}

#[test]
fn a_replica_shows_an_old_value_after_done_unless_its_reads_wait() {
    const BROKEN: &str = "expect broken linearizable";
    for system in [
        "leaders A, B, C  preset galera",
        "leaders A, B, C  preset mysql-multi-primary",
        "leader A followers B, C  preset mysql-group-replication",
        "leader A followers B, C  preset postgresql-on",
    ] {
        let start = format!("{system}; start x = 0; Ann writes x = 1 via A gets done");
        // Without `expect`, so that only the read asks for the lag.
        let lagging = of_lines(&format!("{start}; Bob reads x from B gets 0"));
        let run = played(&lagging, lagging.seed);
        let mut broken = run.violations().iter().map(|violation| violation.promise);
        assert!(
            broken.any(|promise| promise == Promise::Linearizable),
            "{system}"
        );
        assert!(lagging.script.is_empty(), "lag is no fault");
        for lines in [
            "Bob reads x from C gets 1; Bob reads x from B gets 0; Bob reads x from B gets 1",
            "B has x = 1; Ann writes x = 2 via A; Ann writes x = 3 via A; Ann reads x from B gets 1",
        ] {
            of_lines(&format!("{start}; {lines}; {BROKEN}"));
        }
    }
    for preset in ["galera", "mysql-multi-primary"] {
        of_lines(&format!(
            "leaders A, B, C  preset {preset}; Ann writes x = 1 via B gets done; Ann reads x from A gets nothing; {BROKEN}"
        ));
    }
    for (system, faults) in [
        ("leaders A, B, C  preset galera-sync-wait", ""),
        ("leader A followers B  preset postgresql-remote-apply", ""),
        ("leader A followers B, C  preset etcd", ""),
        (
            "leader A followers B, C  preset mysql-group-replication",
            "A crashes; B takes over; ",
        ),
    ] {
        let error = error_of(&format!(
            "{system}; start x = 0; Ann writes x = 1 via A gets done; {faults}Ann reads x from B gets 0"
        ));
        assert!(error.contains("Ann gets 1, not 0"), "{error}");
    }
}

#[test]
fn any_member_of_a_group_can_stop_applying() {
    for (member, other) in [("A", "B"), ("B", "A")] {
        of_lines(&format!(
            "leaders A, B, C  preset galera; {member} stops applying; Ann writes x = 1 via {other} gets done; wait 3 seconds; \
             {member} has no x; {member} applies again; {member} has x = 1"
        ));
    }
    assert!(error_of("leaders A, B; B stops applying").contains("that refuse conflicts"));
}

#[test]
fn a_preset_of_another_system_gets_the_line_that_runs() {
    for (wrong, right) in [
        (
            "leader A followers B, C  preset galera",
            "leaders A, B, C  preset galera",
        ),
        ("leader A  preset galera", "leaders A, B  preset galera"),
        (
            "leaderless 3 copies; set /preset = galera",
            "leaders A, B, C; set /preset = galera",
        ),
        (
            "chain A, B, C; preset etcd",
            "leader A followers B, C; preset etcd",
        ),
        (
            "leaders A, B  preset cassandra",
            "leaderless A, B, C  preset cassandra",
        ),
        (
            "leaders A, C, E  preset dynamo",
            "leaderless A, C, E, B  preset dynamo",
        ),
        (
            "leaders A, B  preset mysql",
            "leaders A, B  last to arrive wins",
        ),
        (
            "leaders A, B, C  preset mysql-group-replication",
            "leaders A, B, C  preset mysql-multi-primary",
        ),
    ] {
        let text =
            |system: &str| format!("{system}; Ann writes x = 1 gets done").replace("; ", "\n");
        let offer = text_form::suggest(&text(wrong)).expect(wrong);
        assert_eq!((offer.text, offer.still_false), (text(right), None));
    }
    let error = error_of("leaders A, B  preset mysql; Ann writes x = 1");
    assert!(error.contains("Two asynchronous sources have no preset"));
}
