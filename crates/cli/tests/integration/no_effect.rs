//! What has no effect says so, and nothing else does.

use std::fs;

use crate::common::replicascope;
use serde_json::json;

/// The warnings of a command that gets a small scenario of this kind on its standard input.
fn warnings(kind: &str, command: &str) -> Vec<String> {
    let does = json!([{ "write": { "x": 1 }, "as": "first" }, { "read": ["x"] }]);
    let mut scenario = json!({
        "version": 1, "title": "T", "protocol": { "kind": kind },
        "clients": [{ "name": "Ann", "does": does }], "limits": { "time_ms": 300 },
    });
    match kind {
        "single_leader" => scenario["protocol"]["ack"] = json!({ "mode": "async" }),
        "multi_leader" => scenario["regions"] = json!([{ "name": "us" }, { "name": "eu" }]),
        _ => {}
    }
    let arguments: Vec<&str> = command.split(' ').collect();
    let given = replicascope(&arguments, scenario.to_string().as_bytes());
    assert_eq!(given.exit, Some(0), "{command}: {given:?}");
    let lines = given.stderr.lines();
    let said = lines.map(|line| line.replace("replicascope: standard input: ", ""));
    said.collect()
}

#[test]
fn each_unused_part_of_a_url_gets_one_warning() {
    let mut said = String::new();
    for parameters in [
        "preset=etcd@8&w=1",
        "preset=cassandra-quorum@8&w=1",
        "preset=postgresql-on&w=3",
        "mode=leaderless&fix=session_token",
        "with=(/network/replication_lag_ms:900)",
        "mode=sync&with=(/protocol/chain:true)",
        "fix=leader_reads,sticky",
        "with=(/network/jitter:5)&set=/network/jitter:6",
        "do=!((crash:F3),(crash:F1),(crash:F4),(crash:F2,after:Bob-3))",
        "whatif=live&do=(crash:F1,after:read)&do=(crash:F2,during:write,wait_us:45000000)",
        "mode=sync&made=1.00000000",
        "mode=sync&knobs=lag&choices=async",
        "preset=etcd&fix=leader_reads&with=(/network/jitter:5)&do=(crash:F1,after:write)",
    ] {
        let url = format!("127.0.0.1:8080/#playground?{parameters}");
        let given = replicascope(&["run", &url], b"");
        assert_eq!(given.exit, Some(0), "{given:?}");
        let warnings = given.stderr.replace(&format!("replicascope: {url}:"), " ");
        said += &format!("{parameters}\n{warnings}");
    }
    expect_test::expect_file!["unused-parts.txt"].assert_eq(&said);
}

#[test]
fn each_command_says_what_a_field_needs() {
    for (command, option) in [
        ("run -", "--set"),
        ("run - --seeds 0..5 --json", "--set"),
        ("explore - --promise read_your_writes", "--set"),
        ("survey - --seeds 0..5", "--set"),
        ("survey - --seeds 0..5", "--also"),
    ] {
        let change = format!("{option} /protocol/ack/k=2");
        assert_eq!(
            warnings("single_leader", &format!("{command} {change}")),
            [format!(
                "{change} has no effect: k applies only if /protocol/ack/mode is semi_sync."
            )]
        );
    }
}

#[test]
fn a_change_without_effect_is_named_with_or_without_a_known_reason() {
    let (one, many, none) = ("single_leader", "multi_leader", "leaderless");
    for (kind, change, why) in [
        (
            none,
            "/protocol/speculative_retry_ms=1",
            "applies only if /protocol/reads_sent_to is r",
        ),
        (
            none,
            "/protocol/hint_expires_ms=5",
            "applies only if /protocol/quorum is sloppy",
        ),
        (
            none,
            "/network/stream_writes_per_s=1",
            "applies only if /protocol/kind is single_leader or multi_leader",
        ),
        (
            none,
            "/network/lag_spikes/to_ms=900",
            "lag_spikes applies only if /protocol/kind is single_leader",
        ),
        (
            many,
            "/writes/homes/x=eu",
            "homes applies only if /writes/policy is home",
        ),
        (
            one,
            "/protocol/ack/each_write=true",
            "each_write applies only if /protocol/ack/mode is semi_sync",
        ),
        (
            one,
            "/protocol/crash_timeout_ms=9",
            "applies only if /protocol/notice_crashes is true",
        ),
        (
            none,
            "/protocol/blind_writes=true",
            "applies only if /protocol/versions is dotted",
        ),
        (
            many,
            "/protocol/heartbeat_ms=9",
            "applies only if /protocol/kind is single_leader, or /protocol/conflicts is refuse",
        ),
        (
            one,
            "/protocol/managers=3",
            "applies only if /protocol/promotion is reachable",
        ),
        (
            one,
            "/protocol/snapshot_ms=9",
            "applies only if /protocol/log_keeps is above 0",
        ),
        (
            one,
            "/network/reorder_ms=9",
            "applies only if /network/reorder_percent is above 0",
        ),
        (
            one,
            "/reads/window_ms=9",
            "applies only if /reads/policy or a read_policy is leader_after_write",
        ),
        (
            one,
            "/network/client_timeout_ms=9000",
            "all 100 runs that were compared",
        ),
    ] {
        let said = warnings(kind, &format!("run - --set {change}"));
        let start = format!("--set {change} has no effect: ");
        assert!(
            said.len() == 1 && said[0].starts_with(&start) && said[0].contains(why),
            "{change}: {said:?}"
        );
    }
}

#[test]
fn a_column_that_repeats_the_file_is_named() {
    let change = "--also /protocol/ack/mode=async";
    assert_eq!(
        warnings("single_leader", &format!("survey - --seeds 0..5 {change}")),
        [format!(
            "{change} has no effect: the scenario is the same without it."
        )]
    );
}

#[test]
fn a_change_with_an_effect_is_not_named() {
    for command in [
        "run - --set /protocol/ack/k=2 --set /protocol/ack/mode=semi_sync",
        "survey - --seeds 0..5 --set /protocol/ack/k=2 --also /protocol/ack/mode=semi_sync",
        "run - --set /seed=2",
        // This only makes sure of a value.
        "run - --set /protocol/ack/mode=async",
        "run - --set /preset=mongodb",
        // Most runs lose no message.
        "run - --set /network/loss_percent=0.5",
        // The records are the same, but a verdict is not.
        r#"run - --set /reads/paths=[{"name":"reads","max_ms":5}]"#,
        "run - --set /title=Other --set /clients/0/name=Bob --set /clients/0/does/0/as=pay",
        "run - --set /limits/records=900000",
        // No ordinary run waits for this, but a search may.
        "explore - --promise read_your_writes --set /network/client_timeout_ms=9000",
    ] {
        assert_eq!(warnings("single_leader", command), [""; 0], "{command}");
    }
}

#[test]
fn each_command_that_runs_a_scenario_names_a_delivery_that_matches_nothing() {
    let scenario = json!({
        "version": 1, "title": "T", "protocol": { "kind": "single_leader" },
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }], "limits": { "time_ms": 300 },
        "deliveries": [{ "message": "done", "from": "L", "to": "Ann", "number": 2, "lost": true }],
    });
    let said = "replicascope: standard input: /deliveries/0 has no effect: the last “done” from L to Ann is number 1.\n";
    for command in [
        "run -",
        "run - --seeds 0..5",
        "check -",
        "fixes -",
        "survey - --seeds 0..5",
    ] {
        let arguments: Vec<&str> = command.split(' ').collect();
        let given = replicascope(&arguments, scenario.to_string().as_bytes());
        assert_eq!((given.exit, &*given.stderr), (Some(0), said), "{command}");
    }
}

#[test]
fn an_entry_that_only_some_seeds_obey_is_named_only_for_a_run_that_does_not() {
    let scenario = json!({
        "version": 1, "title": "T", "protocol": { "kind": "single_leader" }, "reads": { "policy": "any" },
        "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }], "limits": { "time_ms": 300 },
        "deliveries": [{ "message": "read", "from": "Ann", "to": "F1", "at_ms": 200 }],
    });
    let warns = |option: &str, seeds: &str| {
        let given = replicascope(
            &["run", "-", option, seeds],
            scenario.to_string().as_bytes(),
        );
        assert_eq!(given.exit, Some(0), "{given:?}");
        !given.stderr.is_empty()
    };
    assert!((0..10).any(|seed| warns("--seed", &seed.to_string())));
    assert!(!warns("--seeds", "0..10"));
}

#[test]
fn an_order_to_a_restarted_leader_is_obeyed_or_says_why_not() {
    let file = "crates/cli/tests/forced-promote.json";
    let given = replicascope(&["run", file, "--log"], b"");
    let leads_again = given.stdout.matches("  L becomes leader").count() > 1;
    let said = "/script/2 does not make L the leader";
    assert_ne!(leads_again, given.stderr.contains(said), "{}", given.stderr);
}

#[test]
fn no_shipped_story_gives_a_warning() {
    let mut tried = 0;
    for file in test_support::files(concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios")) {
        let text = fs::read_to_string(&file).unwrap();
        let entries = ["promote", "drop", "delay", "deliveries"];
        if entries
            .iter()
            .any(|entry| text.contains(&format!("\"{entry}\"")))
        {
            for command in [&["run", "-"][..], &["survey", "-", "--seeds", "0..20"]] {
                // A survey would say that it leaves out what `watch` names.
                let standard = ["--set", "/watch=[]", "--set", "/expect={}"];
                let standard = &standard[..4 * usize::from(text.contains("\"watch\""))];
                let given = replicascope(&[command, standard].concat(), text.as_bytes());
                assert_eq!(given.stderr, "", "{}", file.display());
            }
            tried += 1;
        }
    }
    assert!(tried > 0);
}

#[test]
fn each_command_that_reads_a_scenario_takes_a_url_of_the_playground() {
    for command in ["survey --seeds 0..2", "check", "translate"] {
        let arguments = Vec::from_iter(command.split(' ').chain(["playground?mode=sync"]));
        let given = replicascope(&arguments, b"");
        assert_eq!(given.exit, Some(0), "{command}: {given:?}");
    }
}
