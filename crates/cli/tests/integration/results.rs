//! `explore --results`: two exam questions with their official answers, the JSON, and the run of a result.

use expect_test::{expect, expect_file};
use serde_json::Value as Json;

use crate::common::replicascope;

const READS: &str = "which-values-can-be-read";
const FINALS: &str = "which-value-can-stay";

fn listed(figure: &str, more: &[&str]) -> Json {
    let arguments = [&["explore", figure, "--results", "--json"], more].concat();
    let given = replicascope(&arguments, b"");
    assert_eq!((given.exit, &*given.stderr), (Some(0), ""));
    serde_json::from_str(&given.stdout).expect("JSON")
}

/// MIT 6.5840, exam I of 2023, question 3.
#[test]
fn three_of_five_sequences_can_be_read() {
    let listed = listed(READS, &[]);
    assert_eq!(listed["complete"], true);
    let sequence = |it: &Json| {
        let reads = it["result"].as_array().unwrap().iter();
        String::from_iter(reads.map(|read| read["values"][0].as_str().unwrap()))
    };
    let possible = Vec::from_iter(listed["reads"].as_array().unwrap().iter().map(sequence));
    let answers = ["aaa", "aba", "aca", "cba", "cbb"].map(|it| possible.contains(&it.to_owned()));
    assert_eq!(answers, [true, true, false, false, true]);
    // The exam's reason: once any copy has c, none has a.
    assert!(
        possible
            .iter()
            .all(|it| it.find('c').is_none_or(|at| !it[at..].contains('a')))
    );
    assert_eq!(possible.len(), 20);
}

/// MIT 6.5840, exam I of 2025, question 4. In question 3, both reads are over before either write begins.
#[test]
fn three_of_five_values_can_stay() {
    let given = replicascope(&["explore", FINALS, "--results"], b"");
    expect![[r#"
        These results leave out the crashes, cuts and other events that this file plans.

        The reads can return
          No.  Mia: x  Noah: x
          1    10      10
          2    10      11

        The final values can be
          No.  x
          3    11
          4    20
          5    22

        complete: No other result is possible with 1 replica, 2 writes and 2 reads: 11 states, all of them. The search leaves out timeouts (such as a client that gives up), the script and slow disks.
        No replica crashed, and no other one became the leader. To try that too, add --elections 1.
        To watch a run, add --pick NUMBER -o FILE, and open FILE in the web app.
    "#]].assert_eq(&given.stdout);
    let waits = r#"/clients/0/does/1/after={"client":"Noah","step":0}"#;
    let listed = listed(FINALS, &["--set", waits]);
    let finals = listed["finals"].as_array().unwrap().iter();
    let finals = finals.map(|it| it["result"][0]["copies"].to_string());
    assert_eq!(Vec::from_iter(finals), ["[[11]]", "[[20]]"]);
}

/// Programs read this. A change that they could notice needs a new version.
#[test]
fn version_1_of_the_json_stays_the_same() {
    let mut listed = listed(FINALS, &[]);
    for list in ["reads", "finals"] {
        for entry in listed[list].as_array_mut().unwrap() {
            assert_eq!(entry["scenario"].take()["version"], 1);
        }
    }
    expect_file!["../results-v1.json"].assert_eq(&format!("{listed:#}\n"));
}

#[test]
fn the_run_of_a_result_is_a_scenario_that_has_it() {
    let pick = |number| {
        replicascope(
            &[
                "explore",
                FINALS,
                "--results",
                "--pick",
                number,
                "--output",
                "-",
            ],
            b"",
        )
    };
    let log = replicascope(&["run", "-", "--log"], pick("5").stdout.as_bytes());
    assert!(
        log.exit == Some(0) && log.stdout.contains("Noah sets x to 22"),
        "{log:?}"
    );
    let beyond = pick("6");
    assert_eq!((beyond.exit, &*beyond.stdout), (Some(2), ""));
    assert!(beyond.stderr.contains("there are 5"), "{beyond:?}");
}

#[test]
fn at_a_limit_it_lists_what_it_knows() {
    let listed = listed(READS, &["--max-states", "3"]);
    assert_eq!(
        (&listed["complete"], &listed["limit"]),
        (&false.into(), &"states".into())
    );
    assert!(listed["reads"].as_array().unwrap().len() > 1);
}

#[test]
fn it_says_when_copies_differ() {
    let given = replicascope(
        &[
            "explore",
            READS,
            "--results",
            "--lost",
            "1",
            "--set",
            "/protocol/ack={\"mode\":\"async\"}",
        ],
        b"",
    );
    assert!(
        given.stdout.contains("c ≠ a") || given.stdout.contains("b ≠ c"),
        "{given:?}"
    );
    assert!(given.stdout.contains("≠ means that the copies differ."));
}

#[test]
fn a_search_for_all_promises_points_to_it() {
    let given = replicascope(&["explore", READS], b"");
    assert!(given.stdout.contains("add --results."), "{given:?}");
    // No read has several keys, and the scenario does not watch `sequential`.
    assert!(!given.stdout.contains("consistent_prefix") && !given.stdout.contains("sequential"));
}
