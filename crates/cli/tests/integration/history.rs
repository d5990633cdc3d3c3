//! Judging a history from another system, as people and programs do it.

use crate::common::{Given, replicascope};
use serde_json::json;

fn history(arguments: &[&str], input: &str) -> Given {
    replicascope(&[&["history"], arguments].concat(), input.as_bytes())
}

/// B reads 0 although 1 was acknowledged, so the read is stale. Nothing tests most session guarantees.
const STALE: &str = r#"{"initial":{"x":0},"version_order":{"x":[0,1]}}

{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}

{"session":"C","op":"cas","key":"y","from":null,"to":"a","ok":true,"invoke":0,"return":1}
{"session":"C","op":"cas","key":"y","from":null,"to":"b","ok":false,"invoke":1.5,"return":1.75}
{"session":"B","op":"read","key":"x","value":0,"invoke":2,"return":3}
"#;

#[test]
fn a_report_is_one_object_with_the_verdicts_in_order() {
    let given = history(&["-", "--json"], STALE);
    assert_eq!(given.exit, Some(0), "{}", given.stderr);
    assert_eq!(
        given.stdout,
        r#"{"linearizable":{"verdict":"no","operations":[3,7]},"sequential":{"verdict":"yes","order":[7,3,5,6]},"causal":{"verdict":"yes"},"causal_convergent":{"verdict":"yes"},"read_your_writes":{"verdict":"unknown","reason":"Nothing tested this: no session read a key after its own write to it had returned."},"monotonic_reads":{"verdict":"unknown","reason":"Nothing tested this: no session read a key twice."},"monotonic_writes":{"verdict":"unknown","reason":"Nothing tested this: no session wrote a key twice where a read or a version_order shows the order, and nobody looked for its earlier write after seeing a later one."},"writes_follow_reads":{"verdict":"yes"}}
"#
    );
    assert!(given.stderr.is_empty());
}

#[test]
fn people_get_a_line_and_a_sentence_for_each_verdict() {
    let given = history(&["-"], STALE);
    assert_eq!(given.exit, Some(0));
    assert!(
        given
            .stdout
            .starts_with("linearizable: no (lines 3, 7)\n  "),
        "{}",
        given.stdout
    );
    assert_eq!(given.stdout.lines().count(), 18);
    assert!(given.stdout.ends_with(" judged.\n"));
}

#[test]
fn several_files_get_a_line_each_and_the_highest_exit_code() {
    let given = |rest: &[&str]| {
        let options = ["--promise=linearizable,causal", "two-orders", "-"];
        history(&[&options, rest].concat(), STALE)
    };
    let lines =
        "two-orders: linearizable no, causal yes\nstandard input: linearizable no, causal yes\n";
    let plain = given(&[]);
    assert_eq!((plain.exit, &*plain.stdout), (Some(0), lines));

    let unmet = given(&["--expect=linearizable"]);
    assert_eq!((unmet.exit, &*unmet.stdout), (Some(1), lines));
    assert_eq!(
        unmet.complaints()[1],
        "replicascope: standard input: --expect: linearizable is \"no\", not \"yes\""
    );

    let bad = given(&["missing.jsonl", "two-orders", "--expect=linearizable"]);
    let rest = "missing.jsonl: not checked\ntwo-orders: linearizable no, causal yes\n";
    assert_eq!((bad.exit, &bad.stdout), (Some(2), &[lines, rest].concat()));
    assert!(bad.complaints()[2].starts_with("replicascope: missing.jsonl: "));
}

#[test]
fn the_json_of_several_files_has_the_report_or_the_error_of_each() {
    let alone = history(&["two-orders", "--json"], "").stdout;
    let given = history(&["-", "two-orders", "--json"], "{");
    let (first, second) = given.stdout.split_once('\n').unwrap();
    let error = given.complaints()[0].strip_prefix("replicascope: ");
    let expected = json!({ "file": "standard input", "error": error });
    assert_eq!((given.exit, first), (Some(2), &*expected.to_string()));
    assert_eq!(second, alone.replacen('{', r#"{"file":"two-orders","#, 1));
}

#[test]
fn bad_input_gives_one_line_and_exit_code_2() {
    for (input, expected) in [
        (
            format!("{STALE}{{\"session\":\"B\",\"op\":\"reed\",\"key\":\"x\"}}"),
            "replicascope: standard input: line 8: op: \"reed\" is not allowed: \"write\", \"read\", \"cas\" or \"append\"\n",
        ),
        (
            STALE.replace("\"return\":3", "\"return\":1"),
            "replicascope: standard input: line 7: return: 1 is not allowed: null, or a number that is at least invoke, 2\n",
        ),
    ] {
        let given = history(&["-", "--json"], &input);
        assert_eq!((given.exit, given.stdout.as_str()), (Some(2), ""));
        assert_eq!(given.stderr, expected);
    }
    let given = history(&["no/such/file"], "");
    assert_eq!(given.exit, Some(2));
    assert!(
        given.stderr.starts_with("replicascope: no/such/file: "),
        "{}",
        given.stderr
    );
}

#[test]
fn a_history_of_jepsen_is_judged_as_the_same_one_in_json() {
    let scenario = "scenarios/double-transfer.json";
    let verdicts = |format: &str| {
        let run = replicascope(&["run", scenario, "--format", format], b"");
        // Jepsen's format can't hold the version order, so both histories are judged with `--one-primary`.
        let given = history(&["-", "--one-primary"], &run.stdout);
        assert_eq!(given.exit, Some(0), "{}", given.stderr);
        let verdicts = given.stdout.lines().filter(|line| !line.starts_with(' '));
        let verdicts = verdicts.map(|line| line.split(" (").next().unwrap_or_default().to_owned());
        verdicts.collect::<Vec<_>>()
    };
    assert_eq!(verdicts("edn"), verdicts("history"));
    assert!(verdicts("edn").contains(&"read_your_writes: no".to_owned()));
}

#[test]
fn the_history_of_a_run_with_several_keys_is_read_as_edn() {
    let steps = json!([{ "write": { "x": 1 } }, { "write": { "y": 2 } }, { "read": ["x", "y"] }]);
    let scenario = json!({
        "version": 1, "title": "T", "protocol": { "kind": "single_leader", "nodes": 3 },
        "clients": [{ "name": "Alice", "does": steps }],
    });
    let run = replicascope(
        &["run", "-", "--format", "edn"],
        scenario.to_string().as_bytes(),
    );
    assert!(run.stdout.contains(":txn"), "{run:?}");
    let given = history(&["-"], &run.stdout);
    assert_eq!((given.exit, &*given.stderr), (Some(0), ""), "{given:?}");
    assert!(given.stdout.starts_with("linearizable: yes"), "{given:?}");
}

#[test]
fn a_script_can_say_which_promises_it_expects() {
    for (arguments, exit) in [
        ("-", 0),
        ("- --expect sequential", 0),
        ("- --expect sequential,causal --expect=causal-convergent", 0),
        ("--expect sequential causal - --json", 0),
        ("- --expect linearizable", 1),
        ("- --json --expect sequential linearizable", 1),
        ("- --expect linearizable --expect sequential", 1),
        ("- --expect all", 1),
        // Nothing tests it, so it is not known to be kept.
        ("- --expect monotonic_reads", 1),
        ("- --expect linear", 2),
        ("- --expect causal linear", 2),
        ("- --expect=", 2),
    ] {
        let given = history(&arguments.split(' ').collect::<Vec<_>>(), STALE);
        assert_eq!(given.exit, Some(exit), "{arguments}: {given:?}");
        assert_eq!(given.stderr.contains("--expect"), exit > 0, "{given:?}");
        assert_eq!(given.stdout.is_empty(), exit == 2, "{given:?}");
    }
    let fresh = STALE.replace("\"value\":0", "\"value\":1");
    assert_eq!(history(&["-", "--expect", "all"], &fresh).exit, Some(0));
}

#[test]
fn nothing_is_as_expected_if_nothing_was_judged() {
    let failed = include_str!("../../../history/tests/files/all-failed.edn");
    for input in ["", "session,op,key,value,invoke,return\n", failed] {
        assert_eq!(history(&["-"], input).exit, Some(0));
        for name in ["all", "linearizable"] {
            let given = history(&["-", "--expect", name], input);
            assert_eq!(given.exit, Some(1), "{given:?}");
            assert!(given.stderr.contains("nothing was checked"), "{given:?}");
        }
    }
    let said = history(&["-"], failed).stdout;
    assert!(
        said.ends_with(" 2 operations failed and were left out.\n"),
        "{said}"
    );
}

#[test]
fn rows_of_a_course_are_named_as_they_are_written() {
    let given = history(
        &["-", "--promise", "linearizable", "sequential"],
        "P1: W(x)a\r\nP2: R(x)NIL R(x)a\r\n",
    );
    assert!(
        given
            .stdout
            .starts_with("linearizable: unknown\n  This can’t be judged without times."),
        "{given:?}"
    );
    assert!(
        given
            .stdout
            .contains("  The order: P2: R(x)NIL, P1: W(x)a, P2: R(x)a.\n"),
        "{given:?}"
    );
    let given = history(&["histories/stale-read.txt"], "");
    assert!(
        given
            .stdout
            .starts_with("linearizable: no (Ann: Wx3, Bob: Wx8, Cy: Rx3)"),
        "{given:?}"
    );
    assert_eq!(
        history(&["histories/one-order.txt", "--expect", "all"], "").exit,
        Some(0)
    );
    assert_eq!(
        history(&["histories/one-order.txt", "--one-primary"], "").exit,
        Some(2)
    );
}

#[test]
fn a_long_order_is_cut_short_for_people() {
    let given = history(
        &["-", "--promise=sequential"],
        &format!("P: Wx1{}", " Rx1".repeat(99)),
    );
    assert!(
        given
            .stdout
            .contains("P: Rx1, and 88 more, which --format json names.\n"),
        "{given:?}"
    );
}

#[test]
fn only_the_promises_that_are_asked_for_or_expected_are_judged() {
    for (arguments, names) in [
        ("--promise linearizable -", "linearizable"),
        (
            "--effort 2 --promise causal sequential -",
            "sequential causal",
        ),
        (
            "- --promise=monotonic-reads --expect causal",
            "causal monotonic_reads",
        ),
        ("- --promise sequential --expect all", "sequential"),
    ] {
        let given = history(
            &Vec::from_iter(arguments.split(' ').chain(["--json"])),
            STALE,
        );
        assert_eq!(given.exit, Some(0), "{arguments}: {given:?}");
        let report: serde_json::Value = serde_json::from_str(&given.stdout).expect("JSON");
        let judged = report
            .as_object()
            .expect("an object")
            .keys()
            .map(String::as_str);
        assert_eq!(Vec::from_iter(judged).join(" "), names);
    }
    for wrong in [
        ["--promise", "linear"],
        ["--effort", "0"],
        ["--effort", "1001"],
    ] {
        assert_eq!(history(&[&["-"], &wrong[..]].concat(), STALE).exit, Some(2));
    }
}
