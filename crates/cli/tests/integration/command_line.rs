//! The command as people and programs use it: what it prints where, and its exit codes.

use std::process::{Command, Stdio};

use crate::common::replicascope;
use serde_json::{Value as Json, json};

fn document() -> Json {
    json!({
        "version": 1,
        "title": "One write",
        "protocol": { "kind": "single_leader" },
        "clients": [ { "name": "Alice", "does": [ { "write": { "x": 1 } }, { "read": ["x"] } ] } ],
        "limits": { "time_ms": 2000 },
        "expect": { "kept": ["read_your_writes"] }
    })
}

fn quorum() -> Json {
    let mut document = document();
    document["protocol"] = json!({ "kind": "leaderless", "nodes": 3, "w": 2, "r": 2 });
    document
}

/// A document with the value at a pointer replaced, or added.
fn with(mut document: Json, parent: &str, name: &str, value: Json) -> Vec<u8> {
    let parent = document.pointer_mut(parent).expect("the parent is there");
    parent[name] = value;
    document.to_string().into_bytes()
}

#[test]
fn bad_input_gives_a_sentence_and_exit_code_2() {
    let whole = document().to_string().into_bytes();
    let nested = [b"{\"a\":".repeat(100_000), b"}".repeat(100_000)].concat();
    let cases = [
        (
            with(document(), "/protocol", "w", json!(2)),
            "/protocol/w: unknown field here: it belongs to the kind leaderless; allowed: kind, nodes",
        ),
        (
            with(document(), "", "sead", json!(2)),
            "/sead: unknown field; allowed: version, title, story, chapter, seed",
        ),
        (
            with(quorum(), "/protocol", "w", json!(4)),
            "/protocol/w: 4 is not allowed: a whole number from 1 to 3 (the copies)",
        ),
        (
            with(
                document(),
                "",
                "network",
                json!({ "replication_lag_ms": -1 }),
            ),
            "/network/replication_lag_ms: -1 is not allowed: a number from 0 to 60000",
        ),
        (
            with(
                document(),
                "/protocol",
                "nodes",
                json!(1_000_000_000_000_000u64),
            ),
            "/protocol/nodes: 1000000000000000 is not allowed: a whole number from 1 to 12",
        ),
        (
            with(document(), "/limits", "time_ms", json!(1e15)),
            "/limits/time_ms: 1000000000000000.0 is not allowed: a whole number from 1 to 3600000",
        ),
        (
            with(document(), "", "seed", json!(1u64 << 53)),
            "/seed: 9007199254740992 is not allowed: a whole number from 0 to 9007199254740991",
        ),
        (
            b"{\"version\": 1, \"title\": \"\xc3\x28\"}".to_vec(),
            "line 1: not UTF-8. Save the file as UTF-8",
        ),
        (nested, "nested too deep: at most 32 levels are allowed"),
        (
            whole[..whole.len() / 2].to_vec(),
            "the file ends in the middle of the document",
        ),
        (Vec::new(), "the file is empty"),
        (
            b"\x1f\x8b\x08\0".to_vec(),
            "the file is a gzip file: a scenario is plain text. Unpack it first",
        ),
        (
            b"%PDF-1.7\n\xff".to_vec(),
            "the file is a PDF: a scenario is plain text",
        ),
        (vec![0; 100], "line 1, column 1: not JSON"),
        (vec![b' '; 3 << 20], "the file is larger than 1048576 bytes"),
    ];
    for command in ["run", "check"] {
        for (bytes, refusal) in &cases {
            let given = replicascope(&[command, "-"], bytes);
            assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{given:?}");
            assert!(
                given.stderr.starts_with("replicascope: standard input: "),
                "{given:?}"
            );
            assert!(given.stderr.contains(refusal), "{refusal}: {given:?}");
            assert_eq!(given.complaints().len(), 1, "{given:?}");
        }
    }
}

#[test]
fn a_file_that_can_not_be_read_is_bad_input() {
    for file in ["no-such-file.json", "crates"] {
        let given = replicascope(&["check", file], b"");
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{given:?}");
        assert!(
            given.stderr.starts_with(&format!("replicascope: {file}: ")),
            "{given:?}"
        );
    }
    if cfg!(target_os = "linux") {
        let given = replicascope(&["run", "/dev/zero"], b"");
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{given:?}");
    }
}

#[test]
fn bad_arguments_are_bad_input() {
    let document = document().to_string();
    for (arguments, refusal) in [
        (&[][..], "Usage: replicascope <COMMAND>"),
        (&["run"], "run needs a FILE"),
        (
            &["run", "-", "--seed", "9007199254740992"],
            "--seed: \"9007199254740992\" is not allowed",
        ),
        (
            &["run", "-", "--seeds", "5..5"],
            "--seeds: \"5..5\" is not allowed",
        ),
        (
            &["run", "-", "--set", "/protocol/nodes=0"],
            "--set: /protocol/nodes: 0 is not allowed",
        ),
        (
            &["run", "-", "--set", "/clients/7/name=Bob"],
            "--set: /clients/7/name: \"7\" leads nowhere",
        ),
        (
            &["run", "-", "--set", "protocol=0"],
            "--set: \"protocol\" is not allowed: a JSON pointer",
        ),
    ] {
        let given = replicascope(arguments, document.as_bytes());
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{given:?}");
        assert!(given.stderr.contains(refusal), "{refusal}: {given:?}");
    }
}

#[test]
fn an_error_in_a_scenario_shows_its_line() {
    let with =
        |line: &str| format!("{{ // mine\r\n\tversion: 1, 'title': \"Zoë\",\r\n{line}\r\n}}");
    for (line, column, marks) in [
        (
            r#"  "protocol": { "kind": "single_leader", "nodes": 0 }"#,
            42,
            10,
        ),
        (r#"  "protocol": { "nodes": 3 }"#, 3, 26),
        (r#"  "sead": 2"#, 3, 9),
        (r#"  "title": "again""#, 3, 16),
        (r#"  "é": async"#, 8, 1),
    ] {
        let given = replicascope(&["run", "-"], with(line).as_bytes());
        let lines: Vec<&str> = given.stderr.lines().collect();
        let place = format!("replicascope: standard input: line 3, column {column}: ");
        assert!(lines[0].starts_with(&place), "{given:?}");
        let marks = format!("     |{}{}", " ".repeat(column), "^".repeat(marks));
        assert_eq!(lines[1..], [format!("   3 | {line}"), marks]);
    }
}

#[test]
fn a_violation_that_breaks_several_promises_is_explained_once() {
    let report = replicascope(&["run", "double-transfer", "--json"], b"").stdout;
    let report: Json = serde_json::from_str(&report).expect("one object");
    let text = replicascope(&["run", "double-transfer"], b"").stdout;
    let sentence = |promise: &str| report["promises"][promise]["first"]["sentence"].as_str();
    assert_eq!(sentence("causal"), sentence("read_your_writes"));
    assert_eq!(text.matches(sentence("causal").unwrap()).count(), 1);
    assert!(!text.contains(sentence("linearizable").unwrap()), "{text}");
}

#[test]
fn the_man_page_and_the_completions_have_the_options() {
    for line in [
        "man",
        "completions bash",
        "completions zsh",
        "completions fish",
    ] {
        let given = replicascope(&Vec::from_iter(line.split(' ')), b"");
        assert_eq!((given.exit, &*given.stderr), (Some(0), ""), "{line}");
        assert!(given.stdout.contains("elections"), "{line}");
    }
    let script = replicascope(&["completions", "bash"], b"").stdout;
    assert!(script.contains("double-transfer") && script.contains("postgresql"));
}

#[test]
fn the_help_starts_with_the_commands_and_shares_its_notes_with_the_man_page() {
    let help = replicascope(&["--help"], b"").stdout;
    assert_eq!(help.lines().nth(4), Some("Commands:"), "{help}");
    for text in [help, replicascope(&["man"], b"").stdout] {
        assert!(text.contains("Exit codes:"), "{text}");
    }
}

#[test]
fn help_and_version_are_printed() {
    for (line, usage) in [
        ("--help", "replicascope <COMMAND>"),
        ("help", "replicascope <COMMAND>"),
        ("run --help", "replicascope run "),
        ("check f -h", "replicascope check "),
        ("help survey", "replicascope survey "),
    ] {
        let given = replicascope(&Vec::from_iter(line.split(' ')), b"");
        assert_eq!((given.exit, &*given.stderr), (Some(0), ""), "{line}");
        assert!(given.stdout.contains(usage), "{given:?}");
    }
    let version = format!("replicascope {}\n", env!("CARGO_PKG_VERSION"));
    assert_eq!(replicascope(&["--version"], b"").stdout, version);
}

#[test]
fn a_run_prints_one_object_and_the_same_one_again() {
    let bytes = document().to_string().into_bytes();
    let given = replicascope(&["run", "-", "--json"], &bytes);
    assert_eq!(given.exit, Some(0), "{given:?}");
    let report: Json = serde_json::from_str(&given.stdout).expect("one object");
    assert_eq!(report["scenario"], "One write");
    assert_eq!(report["seed"], 1);
    assert_eq!(report["promises"]["read_your_writes"]["state"], "kept");
    assert_eq!(report["promises"]["read_your_writes"]["first"], Json::Null);
    assert_eq!(
        report["metrics"]["operations"],
        json!({ "ok": 2, "refused": 0, "unknown": 0, "pending": 0 })
    );
    assert_eq!(
        replicascope(&["run", "-", "--json"], &bytes).stdout,
        given.stdout
    );
}

#[test]
fn another_seed_is_another_run() {
    let bytes = document().to_string().into_bytes();
    let fingerprint = |seed: &str| {
        let given = replicascope(&["run", "-", "--json", "--seed", seed], &bytes);
        let report: Json = serde_json::from_str(&given.stdout).expect("one object");
        report["fingerprint"].as_str().expect("a text").to_owned()
    };
    assert_ne!(fingerprint("1"), fingerprint("2"));
}

#[test]
fn an_expectation_that_is_not_met_gives_exit_code_1_where_nothing_was_changed() {
    let bytes = with(
        document(),
        "/expect",
        "kept",
        json!(["no_acked_write_lost", "read_your_writes"]),
    );
    assert_eq!(replicascope(&["run", "-"], &bytes).exit, Some(0));
    let bytes = with(document(), "/expect", "broken", json!(["monotonic_reads"]));
    let given = replicascope(&["run", "-"], &bytes);
    assert_eq!(given.exit, Some(1));
    assert!(
        given.stderr.contains("and not broken as expected"),
        "{given:?}"
    );
    for changed in [
        &["--seed", "1"][..],
        &["--set", "/title=x"],
        &["--seeds", "1..2"],
    ] {
        let given = replicascope(&[&["run", "-"], changed].concat(), &bytes);
        assert_eq!((given.exit, &*given.stderr), (Some(0), ""), "{given:?}");
    }
    let given = replicascope(&["check", "-"], &bytes);
    assert_eq!(given.exit, Some(1));
    assert!(
        given
            .stdout
            .starts_with("FAILED standard input: monotonic_reads is "),
        "{given:?}"
    );
    assert!(
        given.stdout.ends_with("\n0 passed, 1 failed\n"),
        "{given:?}"
    );
}

#[test]
fn a_survey_counts_every_seed_once() {
    let bytes = document().to_string().into_bytes();
    let given = replicascope(&["run", "-", "--json", "--seeds", "5..25"], &bytes);
    let survey: Json = serde_json::from_str(&given.stdout).expect("one object");
    assert_eq!(survey["seeds"], json!({ "from": 5, "to": 25, "count": 20 }));
    assert_eq!(
        survey["promises"]["read_your_writes"],
        json!({
            "kept": 20, "at_risk": 0, "broken": 0, "unknown": 0, "violations": 0, "checked": 20,
            "checked_min": 1, "first_broken_seed": null
        })
    );
    assert_eq!(survey["metrics"]["operations"]["ok"], 40);
}

#[test]
fn every_shipped_scenario_gives_the_verdict_that_it_states() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios");
    let files: Vec<String> = test_support::files(folder)
        .iter()
        .map(|path| format!("scenarios/{}", path.file_name().expect("a name").display()))
        .collect();
    // To check an exercise, the command has to solve it.
    let (exercises, mut files): (Vec<_>, Vec<_>) = files
        .into_iter()
        .partition(|file| file.contains("/exercise-"));
    files.extend(test_support::sweep(exercises));
    assert!(!files.is_empty());
    let arguments: Vec<&str> = ["check"]
        .into_iter()
        .chain(files.iter().map(String::as_str))
        .collect();
    let given = replicascope(&arguments, b"");
    assert_eq!(given.exit, Some(0), "{}{}", given.stdout, given.stderr);
    assert!(
        given
            .stdout
            .ends_with(&format!("{} passed, 0 failed\n", files.len())),
        "{given:?}"
    );
}

#[test]
fn a_reader_that_goes_away_is_no_failure() {
    let scenario = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../scenarios/double-transfer.json"
    );
    for arguments in [&["--help"][..], &["presets"], &["run", scenario, "--log"]] {
        let mut child = Command::new(env!("CARGO_BIN_EXE_replicascope"))
            .args(arguments)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the command starts");
        drop(child.stdout.take());
        let output = child.wait_with_output().expect("the command ends");
        assert_eq!((output.status.code(), output.stderr), (Some(0), Vec::new()));
    }
}

#[test]
fn a_run_is_printed_for_other_programs() {
    let bytes = document().to_string().into_bytes();
    for (format, start) in [
        ("trace", "{\"replicascope\":\"trace\",\"version\":1,"),
        ("csv", "number,ms,cause,kind,"),
        ("history", "{\"version_order\":{\"x\":[1]}}\n"),
        ("edn", "{:type :invoke, :f :write, :value 1, "),
        ("shiviz", "^(?<host>"),
    ] {
        let given = replicascope(&["run", "-", "--format", format], &bytes);
        assert_eq!((given.exit, &*given.stderr), (Some(0), ""), "{given:?}");
        assert!(given.stdout.starts_with(start), "{format}: {given:?}");
    }
    let history = replicascope(&["run", "-", "--format=history"], &bytes).stdout;
    assert_eq!(
        replicascope(&["run", "-", "--format", "history"], &bytes).stdout,
        history
    );
    let given = replicascope(&["run", "-", "--format", "xml"], &bytes);
    assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{given:?}");
}

#[test]
fn presets_are_listed_and_one_can_be_pasted_into_a_scenario() {
    let list = replicascope(&["presets"], b"");
    assert_eq!((list.exit, &*list.stderr), (Some(0), ""), "{list:?}");
    assert!(
        list.stdout.starts_with("PostgreSQL\n  postgresql "),
        "{list:?}"
    );
    let line_of = |name: &str| {
        let mut lines = list.stdout.lines();
        lines
            .find(|line| line.starts_with(&format!("  {name} ")))
            .unwrap()
    };
    assert!(line_of("etcd").contains("; measured against etcd 3."));
    assert!(line_of("dynamo").ends_with("; based only on its documentation"));
    let names = list
        .stdout
        .lines()
        .filter_map(|line| line.strip_prefix("  "));
    for name in names.filter_map(|line| line.split(' ').next()) {
        let given = replicascope(&["presets", name], b"");
        let mut scenario: Json = serde_json::from_str(&given.stdout).expect("one object");
        for field in ["version", "title", "clients"] {
            scenario[field] = document()[field].clone();
        }
        let pasted = replicascope(&["run", "-", "--json"], scenario.to_string().as_bytes());
        let mut scenario = document();
        let fields = scenario.as_object_mut().expect("an object");
        fields.retain(|name, _| ["version", "title", "clients"].contains(&&**name));
        fields.insert("preset".to_owned(), name.into());
        let named = replicascope(&["run", "-", "--json"], scenario.to_string().as_bytes());
        assert_eq!(
            (named.exit, &named.stdout),
            (Some(0), &pasted.stdout),
            "{name}"
        );
    }
    let unknown = replicascope(&["presets", "oracle"], b"");
    assert_eq!((unknown.exit, &*unknown.stdout), (Some(2), ""));
    let start = "replicascope: \"oracle\" is not a preset; allowed: postgresql, ";
    assert!(unknown.stderr.starts_with(start), "{unknown:?}");
}

#[test]
fn the_settings_of_an_edition_can_be_printed() {
    let given = replicascope(&["presets", "patroni@2"], b"");
    let fields: Json = serde_json::from_str(&given.stdout).expect("one object");
    assert_eq!(fields["protocol"]["fencing"], true);
    let wrong = replicascope(&["presets", "patroni@1"], b"");
    let error = "replicascope: \"patroni@1\" is not allowed: patroni, patroni@2, patroni@3, patroni@4, patroni@5, patroni@6, patroni@7, patroni@8, patroni@9, patroni@10\n";
    assert_eq!((wrong.exit, &*wrong.stderr), (Some(2), error));
}

#[test]
fn a_log_tells_what_happened_line_by_line() {
    let bytes = document().to_string().into_bytes();
    let given = replicascope(&["run", "-", "--log"], &bytes);
    assert_eq!((given.exit, &*given.stderr), (Some(0), ""), "{given:?}");
    let mut lines = given.stdout.lines();
    for sentence in [
        "L becomes leader, in epoch 1.",
        "Alice sets x to 1 (#1).",
        "The request to write #1 goes from Alice to L.",
        "L says “done” for #1.",
        "Alice hears “done” for #1.",
        "The request to read goes from Alice to L.",
        "Alice sees x: 1 (#1), from L.",
    ] {
        let line = lines.find(|line| line.ends_with(&format!(" ms  {sentence}")));
        assert!(line.is_some(), "{sentence} is missing in {given:?}");
    }
}

#[test]
fn if_two_nodes_of_galera_write_at_once_one_client_is_refused() {
    let client = |name: &str, region: &str| json!({ "name": name, "region": region, "does": [{ "wait_ms": 500, "write": { "x": name } }] });
    let clients = [client("Ann", "node-2"), client("Bob", "node-3")];
    let scenario = json!({ "version": 1, "title": "T", "preset": "galera", "clients": clients });
    let given = replicascope(&["run", "-", "--log"], scenario.to_string().as_bytes());
    assert_eq!((given.exit, &*given.stderr), (Some(0), ""), "{given:?}");
    for text in [
        "is refused.",
        " refuses the request.",
        " hears “done” for #",
    ] {
        let lines = given.stdout.lines().filter(|line| line.contains(text));
        assert_eq!(lines.count(), 1, "{text} in {}", given.stdout);
    }
}

#[test]
fn a_log_has_an_end_and_says_how_much_it_leaves_out() {
    let mut busy = document();
    busy["clients"] =
        json!([{ "name": "Alice", "random": { "writes_per_s": 1000, "keys": ["x"] } }]);
    busy["network"] = json!({ "client_ms": 0.1 });
    busy["limits"] = json!({ "time_ms": 20_000 });
    let given = replicascope(&["run", "-", "--log"], busy.to_string().as_bytes());
    assert_eq!(given.stdout.lines().count(), 20_000);
    let start = "replicascope: the log ends after 20000 lines: ";
    assert!(given.stderr.starts_with(start), "{}", given.stderr);
}

#[test]
fn a_scenario_is_taken_as_people_type_it_and_tells_the_terminal_nothing() {
    let mut scenario = document();
    scenario["title"] = json!("red \u{1b}[31m title");
    let text = serde_json::to_string_pretty(&scenario).expect("a document can be written");
    let typed = text.replacen('{', "{ // as typed", 1);
    for command in [&["run", "-"][..], &["survey", "-", "--seeds", "0..2"]] {
        let given = replicascope(command, typed.as_bytes());
        assert!(given.exit != Some(2), "{given:?}");
        assert!(!given.stdout.contains('\u{1b}'), "{given:?}");
        assert!(given.stdout.contains("red \\u{1b}[31m title"), "{given:?}");
    }
}

#[test]
fn a_line_break_in_a_name_does_not_split_a_line_of_the_log() {
    let mut scenario = document();
    scenario["clients"][0]["name"] = json!("A\nB");
    let given = replicascope(&["run", "-", "--log"], scenario.to_string().as_bytes());
    let mut lines = given.stdout.lines();
    assert!(lines.all(|line| line.contains(" ms  ")), "{given:?}");
    assert!(given.stdout.contains("A\\nB hears"), "{given:?}");
}

#[test]
fn signs_that_hide_or_turn_a_text_are_shown() {
    let mut scenario = document();
    scenario["title"] = json!("Title \u{202e}evil");
    let given = replicascope(&["run", "-"], scenario.to_string().as_bytes());
    assert!(given.stdout.contains("Title ⇐evil"), "{given:?}");
    scenario["reads"] = json!({ "policy": "any\u{200b}" });
    let given = replicascope(&["run", "-"], scenario.to_string().as_bytes());
    assert!(
        given.stderr.contains("\"any\\u{200b}\" is not allowed"),
        "{given:?}"
    );
}

#[test]
fn a_key_that_is_read_and_never_written_is_named() {
    let mut scenario = document();
    scenario["clients"] = json!([{ "name": "Alice", "does": [{ "write": { "comment": 1 } }, { "read": ["coment"] }] }]);
    let given = replicascope(&["run", "-"], scenario.to_string().as_bytes());
    let said = "Clients read \"coment\", but nobody writes it. Nobody reads \"comment\". Is it the same key?";
    assert!(given.stderr.contains(said), "{given:?}");
}

#[test]
fn clients_that_look_the_same_are_named() {
    let mut scenario = document();
    scenario["clients"] =
        json!([{ "name": "Alice", "does": [] }, { "name": "Alice\u{200b}", "does": [] }]);
    let given = replicascope(&["run", "-"], scenario.to_string().as_bytes());
    let said = "\"Alice\" and \"Alice\\u{200b}\" count as two clients.";
    assert!(given.stderr.contains(said), "{given:?}");
}

#[test]
fn each_command_says_that_a_crash_comes_after_the_end_of_the_run() {
    let mut scenario = document();
    scenario["script"] = json!([{ "at_ms": 15_000, "crash": "leader" }]);
    let said = "/script/0 never happens: it waits until 15000 ms, but the run ends at ";
    for command in [
        "run -",
        "run - --log",
        "run - --seeds 0..2",
        "check -",
        "fixes - --promise convergence",
        "survey - --seeds 0..2",
    ] {
        let arguments: Vec<&str> = command.split(' ').collect();
        let given = replicascope(&arguments, scenario.to_string().as_bytes());
        assert!(given.stderr.contains(said), "{command}: {given:?}");
        assert_eq!(given.stdout.contains(said), arguments[0] == "survey");
    }
}
