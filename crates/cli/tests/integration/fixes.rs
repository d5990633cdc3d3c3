//! `replicascope fixes`: what it prints, and whether a run with each fix gives the same.

use std::fs::File;

use crate::common::{Given, replicascope};
use serde_json::Value as Json;

fn fixes(arguments: &[&str]) -> Given {
    replicascope(&[&["fixes", "--all"], arguments].concat(), b"")
}

fn json(arguments: &[&str]) -> Json {
    let given = replicascope(&[arguments, &["--json"]].concat(), b"");
    assert_eq!(given.exit, Some(0), "{}", given.stderr);
    serde_json::from_str(&given.stdout).expect("one JSON object")
}

const TRANSFER: &str = "scenarios/double-transfer.json";

#[test]
#[ignore = "slow"]
fn the_double_transfer_is_fixed_from_the_leader_and_its_money_by_a_key() {
    let given = fixes(&[TRANSFER, "--promise", "read_your_writes"]);
    assert_eq!((given.exit, given.stderr.as_str()), (Some(0), ""));
    let lines: Vec<&str> = given.stdout.lines().collect();
    assert_eq!(lines[..2], ["The double transfer", "seed 6"]);
    assert_eq!(lines[3], "Read your writes: tested once, broken once");
    assert!(lines[4].starts_with("Alice wrote balance"), "{}", lines[4]);
    assert!(lines[5].starts_with("as it is: broken in "), "{}", lines[5]);
    assert!(lines[5].ends_with(" of 1,000 runs"), "{}", lines[5]);
    assert!(lines[6].starts_with("  holds     "), "{}", lines[6]);
    for line in [
        "  holds     Read from the leader\n            The promise is kept in 1,000 of 1,000 runs\n",
        "  BROKEN    Always read from the same copy\n            Still broken in this run: 1 of 1 checks failed\n",
    ] {
        assert!(given.stdout.contains(line), "{line}\n{}", given.stdout);
    }
    // The idempotency key alone changes only the final balance.
    let key = lines.iter().position(|line| line.contains("idempotency"));
    let after = &lines[key.expect("it is there") + 1..];
    assert_eq!(
        after,
        [
            "            Still broken in this run: 1 of 1 checks failed",
            "            In the end, balance is 40. Without the change, it is -20."
        ]
    );
}

#[test]
#[ignore = "slow"]
fn what_is_said_of_a_fix_is_what_the_run_with_it_gives() {
    let given = json(&["fixes", TRANSFER]);
    let mut checked = 0;
    for tried in given["tried"].as_object().expect("by promise") {
        for tried in tried.1.as_array().expect("a list") {
            let changes = tried["fix"]["changes"].as_array().expect("a list");
            let sets: Vec<String> = changes
                .iter()
                .map(|change| {
                    let pointer = change[0].as_str().expect("a pointer");
                    format!("--set={pointer}={}", change[1])
                })
                .collect();
            let mut arguments = vec!["run", TRANSFER];
            arguments.extend(sets.iter().map(String::as_str));
            let run = json(&arguments);
            let promises = run["promises"].as_object().expect("by promise");
            let standings = tried["after"]["promises"].as_array().expect("a list");
            assert_eq!(promises.len(), standings.len());
            for ((name, judged), standing) in promises.iter().zip(standings) {
                for field in ["state", "checked", "violations"] {
                    assert_eq!(judged[field], standing[field], "{name}, {sets:?}");
                }
            }
            let (metrics, price) = (&run["metrics"], &tried["after"]["price"]);
            for latency in ["write_latency_us", "read_latency_us"] {
                assert_eq!(metrics[latency], price[latency], "{sets:?}");
            }
            checked += 1;
        }
    }
    assert!(checked >= 10, "{checked}");
}

/// A majority has Alice's payment on disk, but the replica that she reads from may not show it yet.
#[test]
#[ignore = "two whole searches for fixes"]
fn weekly_what_helps_by_luck_is_called_luck_and_counted_as_run_counts_it() {
    let promise = "read_your_writes";
    let given = json(&["fixes", TRANSFER, "--promise", promise]);
    let all = given["tried"][promise].as_array().expect("a list");
    let findings: Vec<&str> = all
        .iter()
        .filter_map(|one| one["finding"].as_str())
        .collect();
    let first = |finding: &str| findings.iter().position(|other| *other == finding);
    assert_eq!(first("holds"), Some(0), "{findings:?}");
    assert!(first("luck") < first("broken"), "{findings:?}");
    let quorum = all.iter().find(|one| one["fix"]["id"] == "quorum");
    let quorum = quorum.expect("it is offered");
    // This run alone would suggest that a quorum helps.
    assert_eq!(quorum["comparison"]["effect"], "kept");
    assert_eq!(quorum["finding"], "luck");
    let ack = "--set=/protocol/ack={\"mode\":\"quorum\"}";
    for (change, broken) in [
        ("--set=/seed=6", &given["before_seeds"][promise]["broken"]),
        (ack, &quorum["seeds"]["broken"]),
    ] {
        let survey = json(&["run", TRANSFER, "--seeds", "0..1000", change]);
        assert_eq!(&survey["promises"][promise]["broken"], broken, "{change}");
    }
    let broken = &quorum["seeds"]["broken"];
    let given = fixes(&[TRANSFER, "--promise", promise]);
    let line = format!(
        "  luck      Wait for a majority\n            Luck: kept in this run, broken in {broken} of 1,000 runs\n"
    );
    assert!(given.stdout.contains(&line), "{line}{}", given.stdout);
}

#[test]
fn a_promise_that_is_not_broken_needs_no_fix() {
    let given = fixes(&[TRANSFER, "--promise", "one_leader_at_a_time"]);
    let expected = "The double transfer\nseed 6\n\nOne leader at a time is not broken but kept: there is nothing to fix\n";
    assert_eq!((given.exit, given.stdout.as_str()), (Some(0), expected));
    let given = fixes(&[TRANSFER, "--set", "/reads/policy=leader"]);
    let end = "\n\nno standard promise is broken: there is nothing to fix\n";
    assert!(given.stdout.ends_with(end), "{}", given.stdout);
}

#[test]
fn an_outage_gets_its_cause_and_its_cures_with_their_prices() {
    let story = b"leader Oslo followers Lima  preset postgresql-on\nLima crashes\nAlice writes x = 1 gets no answer";
    expect_test::expect![[r#"
        A figure
        seed 1

        No standard promise is broken.

        1 write failed. Alice’s write #1 got no answer in time. It may have happened, or may still happen. A write needs 1 synchronous standby. Lima is down. Without this fault, it does not happen: At 20 ms: Lima crashes; its memory is gone.
          cures     Add one replica
                    In PostgreSQL: a further standby from pg_basebackup. Add its name to synchronous_standby_names, if that is set
                    No request fails or stalls in 100 runs
                    Price: It needs more machines.
          cures     Wait for no follower
                    In PostgreSQL: synchronous_standby_names = '', or synchronous_commit = local
                    No request fails or stalls in 100 runs
                    Price: An acknowledged write has fewer copies, so a failover can lose it.
                    Tested: if Oslo then loses its disk, an acknowledged write is lost.
    "#]].assert_eq(&replicascope(&["fixes", "-"], story).stdout);
    let run = replicascope(&["run", "-", "--json"], story).stdout;
    let failed = &serde_json::from_str::<Json>(&run).expect("JSON")["failed_requests"][0];
    let found = ["/rule", "/symptom", "/cause/faults/0/pointer"]
        .map(|it| failed.pointer(it).and_then(Json::as_str));
    assert_eq!(
        found,
        ["needs_standbys", "timed_out", "/script/0"].map(Some)
    );
}

#[test]
fn the_scenario_can_be_changed_first() {
    let promise = "--promise=read_your_writes";
    let given = json(&["fixes", TRANSFER, promise, "--set", "/reads/policy=leader"]);
    assert_eq!(given["tried"], serde_json::json!({}));
}

#[test]
#[ignore = "three whole searches for fixes"]
fn weekly_another_seed_is_another_run() {
    let own = json(&["fixes", TRANSFER, "--promise", "read_your_writes"]);
    let same = json(&[
        "fixes",
        TRANSFER,
        "--promise",
        "read_your_writes",
        "--seed",
        "6",
    ]);
    assert_eq!(own, same);
    let other = json(&[
        "fixes",
        TRANSFER,
        "--promise",
        "read_your_writes",
        "--seed",
        "7",
    ]);
    assert_eq!(other["seed"], 7);
    assert_ne!(own["before"], other["before"]);
}

#[test]
fn bad_input_is_one_sentence_and_nothing_else() {
    // Each system has its own words for this.
    let not_found = File::open("nowhere.json").unwrap_err();
    let missing = format!("replicascope: nowhere.json: {not_found}\n");
    for (arguments, error) in [
        (
            vec![],
            "replicascope: fixes needs a FILE, as in `replicascope fixes double-transfer`\n",
        ),
        (vec!["nowhere.json"], missing.as_str()),
        (
            vec![TRANSFER, "--seed", "x"],
            "replicascope: --seed: \"x\" is not allowed: a whole number from 0 to 9007199254740991\n",
        ),
    ] {
        let given = fixes(&arguments);
        assert_eq!((given.exit, given.stdout.as_str()), (Some(2), ""));
        assert_eq!(given.stderr, error);
    }
    let given = fixes(&[TRANSFER, "--promise", "quick"]);
    assert_eq!((given.exit, given.stdout.as_str()), (Some(2), ""));
    assert!(
        given
            .stderr
            .starts_with("replicascope: --promise: \"quick\" is not allowed: read_your_writes, ")
    );
}

#[test]
fn the_preset_of_the_file_names_the_system_although_another_has_the_same_settings() {
    let writes = r#"{ "write": { "x": 1 } }, { "write": { "x": 2 } }, { "write": { "x": 3 } }"#;
    let file = format!(
        r#"{{ version: 1, title: "T", preset: "riak", protocol: {{ blind_writes: true }},
            clients: [{{ name: "App", does: [{writes}] }}], limits: {{ time_ms: 2000 }} }}"#
    );
    let given = replicascope(&["fixes", "-"], file.as_bytes());
    let pile = "Siblings pile up: x ends with 3 values\n";
    assert!(given.stdout.contains(pile), "{}", given.stdout);
    assert!(given.stdout.contains("In the application, with Riak: "));
    let arguments = ["fixes", "-", "--json", "--set=/preset=dynamo@3"];
    let given: Json =
        serde_json::from_str(&replicascope(&arguments, file.as_bytes()).stdout).expect("JSON");
    let in_system = &given["siblings"]["in_system"];
    assert_eq!(in_system.as_array().map(Vec::len), Some(1));
    assert_eq!(in_system[0]["system"], "Dynamo");
    assert_eq!(in_system[0]["support"], "application");
}

#[test]
#[ignore = "slow"]
fn a_fix_names_the_real_setting() {
    let arguments = [
        TRANSFER,
        "--promise=read_your_writes",
        "--set=/preset=postgresql",
    ];
    let text = fixes(&arguments).stdout;
    let setting = "            In PostgreSQL: synchronous_commit = remote_apply, ";
    assert!(text.contains(setting), "{text}");
    assert!(
        text.contains("            Not available in PostgreSQL\n"),
        "{text}"
    );
}
