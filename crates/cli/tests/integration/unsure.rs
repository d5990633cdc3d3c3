//! What was not checked is said in each format, and "unsure" never counts as kept.

use serde_json::Value as Json;

use crate::common::replicascope;

/// Real CouchDB can show the answer without its question.
const ORDER: &str = r#"{
  "version": 1, "title": "T", "preset": "couchdb", "regions": [{ "name": "A" }, { "name": "B" }],
  "clients": [
    { "name": "Ann", "region": "A", "does": [{ "write": { "question": 1 } }, { "write": { "answer": 1 } }] },
    { "name": "Bob", "region": "B", "does": [{ "wait_ms": 5000, "read": ["question", "answer"] }] }
  ],
  "expect": { "kept": ["consistent_prefix"] }
}"#;
const CAVEAT: &str = "The preset couchdb was not checked against a real server. Unlike this model";

fn printed(command: &str, input: &str) -> String {
    replicascope(&Vec::from_iter(command.split(' ')), input.as_bytes()).stdout
}

#[test]
fn the_caveat_stands_above_a_verdict_that_is_unsure() {
    let part = printed("survey - --seeds 0..3 --json", ORDER);
    for (command, input, verdict) in [
        ("run -", ORDER, "unsure Consistent prefix"),
        ("run - --seeds 0..3", ORDER, "Consistent prefix unsure in 3"),
        (
            "explore - --promise consistent_prefix",
            ORDER,
            "consistent_prefix: Unsure",
        ),
        ("merge -", &part, "Consistent prefix: broken in unsure"),
    ] {
        let text = Vec::from_iter(printed(command, input).split_whitespace()).join(" ");
        let (_, below) = text.split_once(CAVEAT).expect(&text);
        assert!(
            below.contains(verdict) && !below.contains("No promise is broken"),
            "{text}"
        );
    }
    let csv = printed("merge - --format csv", &part);
    let row = csv
        .lines()
        .find(|row| row.contains("broken_consistent_prefix"));
    assert!(row.unwrap().contains(&format!(",true,\"{CAVEAT}")), "{csv}");
}

#[test]
fn json_has_a_field_for_each() {
    for (command, caveat, unsure) in [
        ("run -", "/caveat", "/promises/consistent_prefix/unsure"),
        (
            "run - --seeds 0..3",
            "/caveat",
            "/promises/consistent_prefix/unsure",
        ),
        (
            "explore - --promise consistent_prefix",
            "/0/caveat",
            "/0/unsure",
        ),
    ] {
        let json: Json = printed(&format!("{command} --json"), ORDER)
            .parse()
            .unwrap();
        assert!(json.pointer(caveat).is_some(), "{json}");
        assert_eq!(json.pointer(unsure), Some(&Json::Bool(true)), "{json}");
    }
}

#[test]
fn an_unsure_promise_does_not_meet_the_expectation_that_it_is_kept() {
    let given = replicascope(&["check", "-"], ORDER.as_bytes());
    assert_eq!(given.exit, Some(1));
    assert!(
        given.stdout.contains("consistent_prefix is unsure"),
        "{given:?}"
    );
}
