//! `merge` refuses a list or a text that is too long before it keeps any of it.

use crate::common::replicascope;
use serde_json::{Value as Json, json};

#[test]
fn a_list_or_a_text_that_is_too_long_is_refused_by_name() {
    let arguments = ["survey", "-", "--seeds", "0..5", "--json"];
    let survey = replicascope(&arguments, include_bytes!("../formula.json")).stdout;
    let survey: Json = serde_json::from_str(&survey).unwrap();
    let many = |entry: &Json, count: usize| Json::from(vec![entry.clone(); count]);
    let merge = |pointer: &str, value: Json| {
        let mut survey = survey.clone();
        *survey.pointer_mut(pointer).unwrap() = value;
        replicascope(&["merge", "-"], survey.to_string().as_bytes())
    };
    let one = &survey["surveys"][0];
    assert_eq!(merge("/surveys", many(one, 20)).exit, Some(0));
    for (pointer, value, said) in [
        ("", many(one, 21), "surveys: too long: at most 20 entries"),
        (
            "/0/counts/regions",
            many(&json!({}), 7),
            "regions: too long: at most 6 entries",
        ),
        (
            "/0/counts/seeds",
            many(&json!([0, 1]), 100_001),
            "seeds: too long: at most 100000 entries",
        ),
        (
            "/0/counts/write_latency",
            many(&json!([[4351, 1]]), 17),
            "write_latency: too long: at most 16 entries",
        ),
        (
            "/0/counts/title",
            json!("a".repeat(5_000)),
            "title: 5000 bytes are not allowed: at most 4096",
        ),
        (
            "/0/counts",
            json!(["T"]),
            "counts: a list is not allowed: an object",
        ),
    ] {
        let given = merge(&format!("/surveys{pointer}"), value);
        assert_eq!((given.exit, &*given.stdout), (Some(2), ""), "{said}");
        assert!(given.stderr.contains(said), "{said}: {}", given.stderr);
    }
}
