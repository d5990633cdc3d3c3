use test_support::{exceeds, try_all};

use super::*;
use crate::scenario::Scenario;

/// A shipped scenario.
const SHIPPED: &str = include_str!("../../../../../../scenarios/double-transfer.json");

fn refused(text: &str) -> String {
    as_json(text).unwrap_err().to_string()
}

#[test]
fn json_stays_as_it_is() {
    assert_eq!(as_json(SHIPPED).unwrap(), SHIPPED);
}

#[test]
fn what_is_certain_is_taken() {
    for (typed, json) in [
        ("{// slow link\n\"a\": 1}", "{\n\"a\": 1}"),
        ("{\"a\": /* two\nlines */ 1}", "{\"a\": \n 1}"),
        ("{\"a\": [1, 2,], }", "{\"a\": [1, 2] }"),
        ("{'a': 'it\\'s \"so\"'}", r#"{"a": "it's \"so\""}"#),
        ("{at_ms: +500}", "{\"at_ms\": 500}"),
        (
            "{\"a\":\u{a0}\"// no comment\"}",
            "{\"a\": \"// no comment\"}",
        ),
    ] {
        assert_eq!(as_json(typed).unwrap(), json, "{typed}");
    }
}

#[test]
fn what_is_refused_is_quoted_with_what_to_write() {
    for (typed, error) in [
        (
            "{\n  \"ack\": “any”}",
            "line 2, column 10: not JSON (“ is not allowed: straight quotes, as \"any\")",
        ),
        (
            "{\"ack\": async}",
            "line 1, column 9: not JSON (async is not allowed: a text in quotes, as \"async\")",
        ),
        (
            "{\"a\": True}",
            "line 1, column 7: not JSON (True is not allowed: true)",
        ),
        (
            "{\"at_ms\": 300ms}",
            "line 1, column 11: not JSON (300ms is not allowed: a number alone, as 300)",
        ),
        (
            "{\"at_ms\": 0x1F4}",
            "line 1, column 11: not JSON (0x1F4 is not allowed: a decimal number)",
        ),
        (
            "{\"at_ms\": 1_500}",
            "line 1, column 11: not JSON (1_500 is not allowed: 1500)",
        ),
        (
            "{\"a\": 0,5}",
            "line 1, column 9: not JSON (5 is not allowed: the name of a field, or }. A number has no comma: write 0.5 or 1500)",
        ),
        (
            "{\"a\": \"C:\\Users\"}",
            "line 1, column 10: not JSON (\\ is not allowed: \\\\ for one backslash)",
        ),
        (
            "{\"a\": \"C:\\users\"}",
            "line 1, column 10: not JSON (\\ is not allowed: \\\\ for one backslash)",
        ),
        (
            "{\"at_ms\": 0500}",
            "line 1, column 11: not JSON (0500 is not allowed: write 500)",
        ),
        (
            "{\"a\": -00.5}",
            "line 1, column 7: not JSON (-00.5 is not allowed: write -0.5)",
        ),
        (
            "{\"a\": \"x\ty\"}",
            "line 1, column 9: not JSON (a tab in a text is not allowed: write \\t)",
        ),
        (
            "{\"a\": .5}",
            "line 1, column 7: not JSON (.5 is not allowed: 0.5)",
        ),
        (
            "{\"a\": 1\n\"b\": 2}",
            "line 2, column 1: not JSON (\" is not allowed: a comma before it, or })",
        ),
        (
            "{\"a\": 1; \"b\": 2}",
            "line 1, column 8: not JSON (; is not allowed: a comma in its place, or })",
        ),
        (
            "# slow\n{}",
            "line 1, column 1: not JSON (# is not allowed: a JSON object, which begins with {)",
        ),
        (
            "version: 1\ntitle: Slow",
            "line 1, column 1: not JSON (version is not allowed: a JSON object, which begins with {. This looks like YAML)",
        ),
        (
            "```json\n{}\n```",
            "line 1, column 1: not JSON (` is not allowed: a scenario without the lines of Markdown around it)",
        ),
        (
            "{\"a\": [1, 2",
            "line 1, column 12: the file ends in the middle of the document. Allowed: a comma before it, or ]",
        ),
        (
            "{\"initial\":{}}\n{\"session\":\"A\",\"op\":\"read\"}",
            "line 2, column 1: not JSON ({ is not allowed: nothing after the end of the object. This is a history, not a scenario: `replicascope history` judges it, and so does “Judge a history” on the page)",
        ),
    ] {
        assert_eq!(refused(typed), error, "{typed}");
    }
}

#[test]
fn a_file_may_be_in_utf_16() {
    for unit in [u16::to_le_bytes, u16::to_be_bytes] {
        let marked = format!("\u{feff}{SHIPPED}");
        let bytes: Vec<u8> = marked.encode_utf16().flat_map(unit).collect();
        let read = Scenario::from_lenient(&bytes).unwrap();
        assert_eq!(Ok(read), Scenario::from_bytes(SHIPPED.as_bytes()));
        let unmarked = Scenario::from_lenient(&bytes[2..]).unwrap_err();
        assert_eq!(
            unmarked.to_string(),
            "line 1: not UTF-8. Save the file as UTF-8"
        );
    }
}

/// Everything that is valid JSON is accepted, and is never read as anything else.
#[test]
fn a_mangled_scenario_is_read_as_before_or_refused() {
    let mut counts = [0; 2];
    try_all(3_000, |_, random| {
        let mut text: Vec<char> = SHIPPED.chars().collect();
        for _ in 0..random.between(1, 3) {
            if text.is_empty() {
                break;
            }
            let place = random.below(text.len() as u32) as usize;
            match random.below(4) {
                0 => drop(text.remove(place)),
                1 => text.truncate(place + 1),
                other => {
                    let signs: Vec<char> = "{}[]:,\"'/*\\ \n-1e.tx“#\u{0}".chars().collect();
                    let sign = signs[random.below(signs.len() as u32) as usize];
                    text.splice(place..place + other as usize - 2, [sign]);
                }
            }
        }
        let text: String = text.into_iter().collect();
        let typed = Scenario::from_lenient(text.as_bytes());
        match Scenario::from_bytes(text.as_bytes()) {
            Ok(strict) => assert_eq!(typed.as_ref(), Ok(&strict)),
            // If the text is JSON, both errors are the same.
            Err(error) if !error.pointer.is_empty() => assert_eq!(typed.as_ref(), Err(&error)),
            Err(_) => {}
        }
        counts[usize::from(typed.is_ok())] += 1;
    });
    assert!(
        counts.iter().all(|count| exceeds(*count, 100)),
        "{counts:?}"
    );
}

#[test]
fn seconds_are_not_advised_to_become_milliseconds() {
    let said = crate::scenario::Scenario::from_lenient(b"{ at_ms: 5s }")
        .unwrap_err()
        .to_string();
    assert!(
        said.contains("Times are in milliseconds") && !said.contains("as 5"),
        "{said}"
    );
}
