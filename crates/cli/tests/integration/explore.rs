//! `explore`: the answer, the run that it writes, and the exit codes.

use std::process::Command;
use std::{env, fs};

use crate::common::replicascope;
use serde_json::Value as Json;

const REGISTER: &str = r#"{
    "version": 1, "title": "Two of three",
    "protocol": { "kind": "leaderless", "nodes": 3, "w": 2, "r": 2, "coordinator": "proxy" },
    "clients": [
        { "name": "Alice", "does": [ { "write": { "x": 1 } } ] },
        { "name": "Bob", "does": [ { "read": ["x"] }, { "read": ["x"] } ] }
    ],
    "expect": { "kept": ["linearizable"] }
}"#;

#[test]
fn the_run_that_it_writes_breaks_the_promise_in_the_ordinary_engine() {
    let path = env::temp_dir().join(format!("replicascope-{}-found.json", std::process::id()));
    let file = path.to_str().expect("its name is plain");
    let arguments = [
        "explore",
        "-",
        "--promise",
        "linearizable",
        "--output",
        file,
    ];
    let given = replicascope(&arguments, REGISTER.as_bytes());
    // The exit code is 1 because the file expects that the promise is kept.
    assert_eq!((given.exit, given.stderr.as_str()), (Some(1), ""));
    let answer = "linearizable: This can happen. The shortest run has 12 steps. ";
    assert!(given.stdout.starts_with(answer), "{}", given.stdout);
    let checked = replicascope(&["check", file], b"");
    fs::remove_file(&path).expect("it was written");
    assert_eq!(
        checked.exit,
        Some(0),
        "{}{}",
        checked.stdout,
        checked.stderr
    );
}

#[test]
#[ignore = "slow"]
fn what_can_t_happen_is_said_with_its_bounds() {
    let arguments = [
        "explore",
        "-",
        "--promise",
        "linearizable",
        "--set",
        "/protocol/repair=write_back",
    ];
    let given = replicascope(&arguments, REGISTER.as_bytes());
    let answer = "linearizable: No order of events breaks this with 3 replicas, 1 write and 2 reads: 21,628 states, all of \
                  them. The search leaves out timeouts (such as a client that gives up) and slow disks. \
                  One more read may still break it: there were too many states to try them all.\nNo replica \
                  crashed. To try that too, add --crashes 1.\n";
    assert_eq!((given.exit, given.stdout.as_str()), (Some(0), answer));
    let stopped = [&arguments[..], &["--max-states", "100", "--json"]].concat();
    let given = replicascope(&stopped, REGISTER.as_bytes());
    let entries: Json = serde_json::from_str(&given.stdout).expect("JSON");
    assert_eq!(entries[0]["answer"], "stopped");
}

/// After the failover, the first read only says that the write is lost.
#[test]
fn it_says_if_one_more_read_breaks_the_promise() {
    let document = br#"{
        "version": 1, "title": "A lost position",
        "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": "async" }, "promotion": "majority" },
        "reads": { "policy": "session_token", "token": "entry" },
        "clients": [ { "name": "Ann", "does": [ { "write": { "x": 1 } }, { "read": ["x"] } ] } ]
    }"#;
    let arguments = ["explore", "-", "--promise", "read_your_writes"];
    let given = replicascope(&[&arguments[..], &["--elections", "1"]].concat(), document);
    assert!(given.stdout.contains("No order of events breaks this"));
    let more = "But it can happen if Ann reads once more, in 6 steps.";
    assert!(given.stdout.contains(more), "{}", given.stdout);
}

#[test]
fn it_says_if_no_failover_was_tried() {
    let document = |promotion: &str| {
        let document = r#"{
            "version": 1, "title": "A crash",
            "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": "async" }, "promotion": "PROMOTION" },
            "reads": { "policy": "leader" },
            "clients": [ { "name": "Ann", "does": [ { "write": { "x": 1 } }, { "read": ["x"] } ] } ]
        }"#;
        document.replace("PROMOTION", promotion)
    };
    let says = |promotion, more: &[&str]| {
        let arguments = [
            "explore",
            "-",
            "--promise",
            "read_your_writes",
            "--crashes",
            "1",
        ];
        let given = replicascope(
            &[&arguments[..], more].concat(),
            document(promotion).as_bytes(),
        );
        given.stdout
    };
    assert!(says("majority", &[]).contains("add --elections 1."));
    assert!(says("reachable", &[]).contains("add --timers-ms"));
    assert!(!says("majority", &["--elections", "1"]).contains("took over"));
}

#[test]
fn it_searches_for_the_promises_about_several_keys() {
    for (figure, promise) in [
        ("answer-comes-first", "consistent_prefix"),
        ("primary-does-not-wait", "sequential"),
    ] {
        let given = replicascope(&["explore", figure], b"");
        assert!(
            given
                .stdout
                .contains(&format!("{promise}: This can happen.")),
            "{given:?}"
        );
        let run = replicascope(
            &["explore", figure, "--promise", promise, "--output", "-"],
            b"",
        );
        let checked = replicascope(&["check", "-"], run.stdout.as_bytes());
        assert_eq!(checked.exit, Some(0), "{checked:?}");
    }
}

#[test]
fn what_it_can_t_answer_is_refused() {
    for (arguments, error) in [
        (
            &["--promise", "causal"][..],
            "causal can't be searched for here; allowed: read_your_writes, monotonic_reads, linearizable",
        ),
        (
            &["--output", "f"],
            "--output saves one run: it needs --promise",
        ),
        (
            &["--results", "--promise", "linearizable"],
            "leave out --promise",
        ),
        (&["--results", "--output", "f"], "it needs --pick"),
        (
            &["--pick", "1", "--output", "f"],
            "it needs --results and --output",
        ),
        (
            &["--results", "--pick", "0", "--output", "f"],
            "--pick: 0 is not allowed",
        ),
        (
            &["--crashes", "10"],
            "--crashes: \"10\" is not allowed: a whole number from 0 to 9",
        ),
        (
            &["--elections", "1"],
            "elections need one leader, and promotion by majority",
        ),
    ] {
        let given = replicascope(
            &[&["explore", "-"], arguments].concat(),
            REGISTER.as_bytes(),
        );
        assert_eq!(
            (given.exit, given.stdout.as_str()),
            (Some(2), ""),
            "{arguments:?}"
        );
        assert!(given.stderr.contains(error), "{}", given.stderr);
    }
}

#[test]
fn the_run_is_never_written_over_the_input() {
    let folder = format!(
        "{}/input-{}",
        env!("CARGO_TARGET_TMPDIR"),
        std::process::id()
    );
    fs::create_dir_all(format!("{folder}/inner")).expect("a folder");
    let path = |name: &str| format!("{folder}/{name}");
    let input = path("mine.json");
    fs::write(&input, REGISTER).expect("a file");
    fs::hard_link(&input, path("hard.json")).expect("a link");
    let mut targets = vec!["mine.json", "inner/../mine.json", "hard.json"];
    #[cfg(unix)]
    {
        std::os::unix::fs::symlink(&input, path("soft.json")).expect("a link");
        targets.push("soft.json");
    }
    let options = ["--promise", "linearizable", "--output"];
    for target in targets.into_iter().map(path) {
        let given = replicascope(
            &[&["explore", &input], &options[..], &[&target]].concat(),
            b"",
        );
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{given:?}");
        assert!(given.stderr.contains("the input file"), "{given:?}");
    }
    let mut redirected = Command::new(env!("CARGO_BIN_EXE_replicascope"));
    redirected.args(["explore", "-"]).args(options).arg(&input);
    let given = redirected.stdin(fs::File::open(&input).unwrap()).output();
    assert_eq!(given.unwrap().status.code(), Some(2));
    assert_eq!(fs::read_to_string(&input).unwrap(), REGISTER);
    // Another file is replaced, even if it has the same text.
    let copy = path("copy.json");
    fs::write(&copy, REGISTER).expect("a file");
    replicascope(
        &[&["explore", &input], &options[..], &[&copy]].concat(),
        b"",
    );
    assert!(fs::read_to_string(&copy).unwrap().contains("deliveries"));
    fs::remove_dir_all(folder).expect("it was made");
}

#[test]
fn a_dash_writes_the_run_alone_to_the_standard_output() {
    let arguments = ["explore", "-", "--promise", "linearizable", "--output", "-"];
    let given = replicascope(&arguments, REGISTER.as_bytes());
    assert!(given.stderr.contains("This can happen."), "{given:?}");
    let checked = replicascope(&["check", "-"], given.stdout.as_bytes());
    assert_eq!((checked.exit, &*checked.stderr), (Some(0), ""));
    let kept = [
        &arguments[..],
        &["--set", "/protocol/w=3", "--max-states", "9"],
    ]
    .concat();
    let given = replicascope(&kept, REGISTER.as_bytes());
    assert_eq!((given.exit, &*given.stdout), (Some(0), ""), "{given:?}");
    let both = replicascope(&[&arguments[..], &["--json"]].concat(), REGISTER.as_bytes());
    assert_eq!((both.exit, &*both.stdout), (Some(2), ""), "{both:?}");
}

#[cfg(target_os = "linux")]
#[test]
fn if_the_system_has_no_more_memory_the_search_stops_with_an_answer() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/large-search.json");
    let limited = r#"ulimit -v 90000 && exec "$0" explore "$1" --promise linearizable"#;
    let arguments = ["-c", limited, env!("CARGO_BIN_EXE_replicascope"), file];
    let given = Command::new("/bin/sh").args(arguments).output().unwrap();
    let said = String::from_utf8_lossy(&given.stdout);
    assert!(said.contains("stopped at the limit on memory"), "{given:?}");
    assert_eq!(given.status.code(), Some(0));
}
