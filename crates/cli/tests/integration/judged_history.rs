//! What `history` says if nothing was judged, or if a verdict needs an explanation.

use crate::common::replicascope;
use serde_json::Value as Json;

const PROMISES: [&str; 8] = [
    "linearizable",
    "sequential",
    "causal",
    "causal_convergent",
    "read_your_writes",
    "monotonic_reads",
    "monotonic_writes",
    "writes_follow_reads",
];

/// The output for people, and the one for programs.
fn judged(lines: &str) -> (String, Json) {
    let for_people = replicascope(&["history", "-"], lines.as_bytes());
    let for_programs = replicascope(&["history", "-", "--json"], lines.as_bytes());
    assert_eq!((for_people.exit, for_programs.exit), (Some(0), Some(0)));
    assert_eq!(
        (for_people.stderr.as_str(), for_programs.stderr.as_str()),
        ("", "")
    );
    let json = serde_json::from_str(&for_programs.stdout).expect("one object");
    (for_people.stdout, json)
}

#[test]
fn a_history_without_operations_is_unknown_and_the_reason_is_said() {
    for (lines, reason) in [
        ("", "The history has no operations."),
        (r#"{"initial":{"x":0}}"#, "The history has no operations."),
        (
            r#"{"session":"A","op":"read","key":"x","invoke":0,"return":null}"#,
            "The history has only reads of unknown outcome, and they say nothing.",
        ),
    ] {
        let (text, json) = judged(lines);
        for promise in PROMISES {
            assert_eq!(json[promise]["verdict"], "unknown", "{promise} of {lines}");
            assert_eq!(json[promise]["reason"], reason);
            let said = format!("{promise}: unknown\n  {reason}\n");
            assert!(text.contains(&said), "{text}");
        }
    }
}

#[test]
fn a_stale_read_of_ones_own_write_is_not_excused_by_a_coarse_clock() {
    let (_, json) = judged(
        r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}
{"session":"A","op":"write","key":"x","value":2,"invoke":1,"return":2}
{"session":"A","op":"read","key":"x","value":1,"invoke":3,"return":4}"#,
    );
    assert_eq!(json["linearizable"]["verdict"], "no");
    assert_eq!(
        json["linearizable"]["operations"],
        serde_json::json!([1, 2, 3])
    );
}

#[test]
fn if_a_session_overlaps_with_itself_people_and_programs_are_told_how_it_was_judged() {
    let (text, json) = judged(
        r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":10}
{"session":"A","op":"read","key":"x","value":null,"invoke":2,"return":3}"#,
    );
    let note = json["sequential"]["note"].as_str().expect("a note");
    assert!(note.starts_with("Line 2 was invoked before line 1 of the same session had returned."));
    assert!(note.contains("in the order of invoke"), "{note}");
    assert_eq!(text.matches(note).count(), 3, "{text}");
    assert!(json["linearizable"].get("note").is_none());
}
