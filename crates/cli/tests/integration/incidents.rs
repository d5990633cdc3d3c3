//! Real incidents, as people write them down. The advice for them is tested in `advice.rs`.

use serde_json::Value as Json;

use crate::common::replicascope;

fn path(file: &str) -> String {
    format!("crates/cli/tests/incidents/{file}")
}

#[test]
fn a_client_that_gives_up_is_left_out_of_the_search_but_not_of_its_answer() {
    let file = path("gives-up.replicascope");
    let given = replicascope(
        &["explore", &file, "--promise", "monotonic_reads", "--json"],
        b"",
    );
    let answers: Json = serde_json::from_str(&given.stdout).expect("JSON");
    assert_eq!(answers[0]["left_out"][0], "timeouts");
    let sentence = answers[0]["sentence"].as_str().expect("a sentence");
    assert!(
        sentence.contains("the file’s own run shows it"),
        "{sentence}"
    );
}

#[test]
fn a_run_does_not_say_kept_of_what_its_preset_leaves_out() {
    let text = "leaders a, b, c  preset galera\nApp writes x = 1 gets done\na crashes\nb crashes\na restarts\nb restarts\nwait\n";
    for seeds in [&[][..], &["--seeds", "0..20"]] {
        let given = replicascope(&[&["run", "-"], seeds].concat(), text.as_bytes());
        let line = given
            .stdout
            .lines()
            .find(|it| it.contains("Acknowledged writes survive"));
        assert!(
            line.is_some_and(|it| it.contains("unsure") && !it.contains("kept")),
            "{line:?}"
        );
        assert!(
            given.stderr.contains("need not have the write on disk"),
            "{}",
            given.stderr
        );
    }
}

#[test]
fn a_text_is_advised_about_the_system_that_it_names() {
    let text = "leader a followers b, c\nset /preset = etcd\nset /protocol/followers_confirm = false\n\
                App writes x = 1 reaching b\nApp reads x from c gets nothing\n";
    let given = replicascope(
        &["fixes", "-", "--promise", "read_your_writes"],
        text.as_bytes(),
    );
    assert!(
        given.stdout.contains("In etcd: linearizable reads"),
        "{}",
        given.stdout
    );
}

#[test]
fn a_doubt_about_a_text_names_its_line_and_no_field() {
    let text = "leader Oslo followers Pune  sycn\nAnn writes x = 1\nOslo restarts\n";
    let given = replicascope(&["run", "-"], text.as_bytes());
    assert_eq!(given.exit, Some(0));
    let [name, restart] = given.complaints()[..] else {
        panic!("{}", given.stderr);
    };
    assert!(name.contains("line 1, column 23") && name.contains("Did you mean “sync”?"));
    assert!(
        given
            .stderr
            .contains("\n   1 | leader Oslo followers Pune  sycn\n")
    );
    assert!(restart.contains("line 3") && !restart.contains("/script"));
    let given = replicascope(
        &["run", "-"],
        text.replace("Oslo restarts", "Pune crashes").as_bytes(),
    );
    assert_eq!((given.exit, given.complaints()[0]), (Some(2), name));
}

#[test]
fn the_search_does_not_deny_what_the_file_shows_and_gives_no_hint_that_it_refuses() {
    let said =
        |file, promise| replicascope(&["explore", &path(file), "--promise", promise], b"").stdout;
    let lost = said("reboot.replicascope", "no_acked_write_lost");
    assert!(
        lost.starts_with("no_acked_write_lost: This can happen: the file’s own run"),
        "{lost}"
    );
    let kept = said("stale-standby.replicascope", "one_leader_at_a_time");
    assert!(
        kept.starts_with("one_leader_at_a_time: The search leaves out the crashes")
            && !kept.contains("--timers-ms"),
        "{kept}"
    );
}

#[test]
fn the_draws_of_one_seed_leave_the_answer_open_and_make_no_puzzle() {
    let puzzle = br#"{ "version": 1, "title": "T", "preset": "cassandra", "puzzle": { "break": "read_your_writes" },
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }] }"#;
    let searched = replicascope(
        &["explore", "-", "--promise", "read_your_writes", "--json"],
        puzzle,
    );
    let answers: Json = serde_json::from_str(&searched.stdout).expect("JSON");
    assert_eq!(answers[0]["answer"], "open");
    let checked = replicascope(&["check", "-"], puzzle);
    assert_ne!(checked.exit, Some(0));
    assert!((checked.stdout + &checked.stderr).contains("no solution with its seed"));
}

#[test]
fn a_client_that_reads_its_own_overwritten_value_has_not_read_its_write() {
    let seen = "leaders Paris, Tokyo\nTokyo has a slow clock\nAlice writes title = Blue at Paris\nBob reads title from Tokyo gets Blue\n\
                Bob writes title = Red at Tokyo gets done\nBob reads title from Tokyo gets Blue\n";
    let unseen = seen.replacen("Bob reads title from Tokyo gets Blue\n", "", 1);
    for (text, of_history, of_run) in [
        (
            include_str!("../incidents/own-write.replicascope"),
            "no",
            "BROKEN  ",
        ),
        (seen, "no", "BROKEN  "),
        (&unseen, "yes", "kept    "),
    ] {
        let history = replicascope(&["run", "-", "--format=history"], text.as_bytes()).stdout;
        let judged = replicascope(&["history", "-", "--json"], history.as_bytes()).stdout;
        let judged: Json = serde_json::from_str(&judged).expect("JSON");
        assert_eq!(
            judged["read_your_writes"]["verdict"], of_history,
            "{judged}"
        );
        let said = replicascope(&["run", "-"], text.as_bytes()).stdout;
        assert!(
            said.contains(&format!("{of_run} Read your writes")),
            "{said}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn the_short_answer_has_the_real_cure_and_nothing_that_fails() {
    for (file, cure) in test_support::sweep([
        ("head.replicascope", "holds     Carry a session token"),
        (
            "counter.json",
            "holds     Send each key’s writes to its home region",
        ),
        ("old-leader.replicascope", "--consistency=l"),
        ("reboot.json", "holds     Wait for a majority"),
    ]) {
        let said = replicascope(&["fixes", &path(file)], b"").stdout;
        assert!(
            said.contains(cure) && !said.contains("BROKEN") && said.lines().count() < 30,
            "{said}"
        );
    }
}

#[test]
fn an_explanation_names_the_fault() {
    for (file, fault) in [
        (
            "old-leader.replicascope",
            "At 20 ms: n1 is cut off from n2 and n3.",
        ),
        ("old-leader.json", "At 1.000 s: L is cut off"),
        (
            "min-isr.replicascope",
            "The in-sync set had shrunk to Broker1",
        ),
        (
            "five-copies.replicascope",
            "W + R = 3 + 1 is not more than N = 5",
        ),
        ("two-primaries.replicascope", "At 20 ms: A is cut off"),
        ("two-leaders.replicascope", "At 20 ms: Oslo is cut off"),
        (
            "paused-leader.replicascope",
            "Oslo is still paused when Lima becomes leader",
        ),
        ("restarted-master.replicascope", ", as the leader."),
        (
            "restart-commits.replicascope",
            "Oslo had stored “ticket: 1” (#1). Oslo starts again at 2.140 s",
        ),
        ("comes-back.replicascope", "had gone to the old leader"),
        (
            "two-clocks.replicascope",
            "newer than #2: the clock of cass2 was wrong",
        ),
        ("stale-standby.replicascope", "was down when #2 was written"),
        (
            "wiped-voter.replicascope",
            "Lima crashes, and its disk is lost too. Lima had stored “x: 1” (#1). Lima starts again at 200 ms. Then Lima votes for Pune.",
        ),
        (
            "standby-down.replicascope",
            "Lima had stored “order: 1” (#1). Lima is still down when Pune becomes leader.",
        ),
        (
            "early-read.replicascope",
            "Bob saw “score: 2” (#1), which was never acknowledged: nobody heard “done”. Only Oslo had stored “score: 2” (#1).",
        ),
    ] {
        let said = replicascope(&["run", &path(file)], b"").stdout;
        assert!(
            said.contains(fault) && !said.contains("had not been sent"),
            "{said}"
        );
    }
}

#[test]
fn the_json_names_the_crash_and_not_the_cut_that_changes_nothing() {
    let file = path("restart-behind-cut.replicascope");
    let given = replicascope(&["run", &file, "--json"], b"");
    let report: Json = serde_json::from_str(&given.stdout).expect("JSON");
    let first = &report["promises"]["one_leader_at_a_time"]["first"];
    let crash = "At 20 ms: Oslo crashes; its memory is gone. Oslo is still down when Lima becomes leader. \
                 Oslo starts again at 60.080 s, as the leader.";
    let faults =
        [serde_json::json!({ "pointer": "/script/0", "at_us": 20_000, "sentence": crash })];
    assert_eq!(
        first["cause"],
        serde_json::json!({ "depends_on": "each", "faults": faults, "runs": 2, "untested": 0 })
    );
    let sentence = first["sentence"].as_str().expect("a sentence");
    assert!(
        sentence.ends_with(crash) && !sentence.contains("cut"),
        "{sentence}"
    );
}

#[test]
fn lag_in_live_traffic_does_not_hide_the_split_that_caused_a_wrong_read() {
    let url = "playground?whatif=live&mode=semi-sync&fault=network-splits&v=4";
    let given = replicascope(&["run", url, "--json"], b"");
    let report: Json = serde_json::from_str(&given.stdout).expect("JSON");
    let cause = |promise: &str| &report["promises"][promise]["first"]["cause"];
    let split = "At 10.000 s: L and Alice are cut off from everybody else.";
    assert_eq!(cause("consistent_prefix")["faults"][0]["sentence"], split);
    assert_eq!(cause("linearizable")["depends_on"], "none");
}

#[test]
fn a_clock_that_only_decides_the_election_is_not_blamed() {
    let text = "leader P followers S1, S2  preset mongodb-w1\nstart x = 0\nS2 crashes\nS2 restarts\nwait 3 seconds\nS1 has a slow clock\n\
                cut P from S1, S2\nAlice writes x = 1 gets done\nwait 30 seconds\nheal\nwait 5 seconds\nAlice reads x gets 0\n";
    let said = replicascope(&["run", "-"], text.as_bytes()).stdout;
    let faults = Vec::from_iter(said.lines().filter(|line| line.contains("- At ")));
    assert!(
        faults.len() == 2 && faults.iter().all(|it| it.contains("P is cut off")),
        "{said}"
    );
}

#[test]
fn a_chain_keeps_the_write_that_its_head_has_forgotten() {
    let given = replicascope(&["run", &path("chain.replicascope")], b"");
    assert_eq!((given.exit, given.stderr.as_str()), (Some(0), ""));
}

#[test]
fn a_survey_that_does_not_show_the_story_says_so_also_after_a_merge() {
    for (file, change, remark) in [
        (
            "duplicate.replicascope",
            "/seed=1",
            "about “At most once”, which a survey does not check",
        ),
        (
            "head.replicascope",
            "/reads/policy=leader",
            "No run breaks “Causal convergent”, which the file's",
        ),
    ] {
        let arguments = [
            "survey",
            &path(file),
            "--seeds=0..5",
            "--set",
            change,
            "--json",
        ];
        let said = replicascope(&arguments[..5], b"").stdout;
        assert!(
            said.lines()
                .nth(2 + usize::from(file.starts_with("duplicate")))
                .is_some_and(|line| line.contains(remark)),
            "{said}"
        );
        assert_eq!(
            said.contains("No promise is broken"),
            file.starts_with("head")
        );
        let part = replicascope(&arguments, b"").stdout;
        assert_eq!(replicascope(&["merge", "-"], part.as_bytes()).stdout, said);
    }
}

#[test]
fn a_file_that_is_too_large_for_a_search_is_still_run() {
    let said = replicascope(&["explore", &path("reboot.json")], b"").stderr;
    assert!(
        said.contains("own run shows that “Acknowledged writes survive” can be broken"),
        "{said}"
    );
}

#[test]
fn a_read_from_a_node_without_the_key_is_refused_for_that_reason() {
    let text = "leaderless A, B, C, D  n 3  w 2  r 2\nAlice writes x = 1\nBob reads x from C, D\n";
    let said = replicascope(&["run", "-"], text.as_bytes()).stderr;
    assert!(said.contains("the copies of x: "), "{said}");
}

#[test]
fn a_time_says_if_its_preset_has_not_met_a_server() {
    for command in [&["run"][..], &["survey", "--seeds=0..3"]] {
        for (file, is_unchecked) in [
            ("duplicate.replicascope", true),
            ("reboot.replicascope", false),
        ] {
            let said = replicascope(&[command, &[&path(file)]].concat(), b"").stdout;
            assert_eq!(
                said.contains("not checked against a real server"),
                is_unchecked,
                "{said}"
            );
            assert_eq!(
                said.contains("Reads go to the leader"),
                command[0] == "survey",
                "{said}"
            );
        }
    }
}
