//! Checks the examples in `docs/exports.md` against exports of the shipped scenarios, and writes the reference.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use crate::stories::run;
use expect_test::expect_file;
use exports::row::Row;
use exports::{Format, export, kinds};

fn page() -> String {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/exports.md");
    fs::read_to_string(page).expect("the page")
}

/// A line without its numbers, because any change of the simulation can change them.
fn without_numbers(line: &str) -> String {
    let (start, _) = line.split_once("\"fingerprint\"").unwrap_or((line, ""));
    start.replace(|char: char| char.is_ascii_digit() || char == '.', "")
}

#[test]
fn each_example_looks_like_what_is_written_today() {
    let file = "../../scenarios/double-transfer.json";
    let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(file));
    let run = run(serde_json::from_str(&text.expect("a text")).expect("JSON"));
    let written = Format::ALL.map(|format| export(run.as_ref(), format).text);
    let lines = written.iter().flat_map(|text| text.lines());
    let written: BTreeSet<String> = lines.map(without_numbers).collect();
    let page = page();
    let examples: Vec<&str> = page.split("```").skip(1).step_by(2).collect();
    assert_eq!(examples.len(), Format::ALL.len());
    for line in examples.iter().flat_map(|example| example.lines().skip(1)) {
        assert!(written.contains(&without_numbers(line)), "{line}");
    }
}

#[test]
fn the_reference_has_each_field_and_each_kind_of_record() {
    let rows = |meanings: &[(&str, &str)]| {
        let row = |(name, meaning): &(&str, &str)| {
            format!("| `{name}` | {} |\n", meaning.trim().trim_end_matches('.'))
        };
        meanings.iter().map(row).collect::<String>()
    };
    let page = format!(
        "# Fields of a trace\n\n<!-- Generated from crates/exports/src/row.rs and kinds.rs. -->\n\n\
         A record of the formats [`trace` and `csv`](../exports.md) has these fields. One that does not apply is left out.\n\n\
         | Field | Meaning |\n|---|---|\n{}\n\
         ## Kinds of records\n\nLater versions may have more.\n\n| Kind | Meaning |\n|---|---|\n{}",
        rows(Row::MEANINGS),
        rows(kinds::MEANINGS),
    );
    expect_file!["../../../../docs/reference/trace.md"].assert_eq(&page);
}
