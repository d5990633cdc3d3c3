//! The right advice for everyday incidents. The table `incidents/advice.json` is filled from each system's documentation, and
//! not from our output.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value as Json;

use crate::common::replicascope;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/incidents");

/// Either a `file` or story with its `promise`, or an `incident` of `everyday/` with a `preset` and a number of `nodes`.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Row {
    file: String,
    promise: String,
    incident: String,
    preset: String,
    nodes: usize,
    /// Texts that the first advice has.
    first: Vec<String>,
    /// The ids of fixes that must not hold.
    never: Vec<String>,
    /// By id: the finding of a fix, and then texts that it has.
    says: BTreeMap<String, Vec<String>>,
    source: String,
    /// Whether it is in every sample of the table.
    always: bool,
}

impl Row {
    /// Every fix that the command has tried, in its order.
    fn tried(&self) -> Vec<Json> {
        let (file, text, promise) = match &*self.incident {
            "" if self.file.contains('.') => (
                format!("{FOLDER}/{}", self.file),
                String::new(),
                self.promise.clone(),
            ),
            "" => (self.file.clone(), String::new(), self.promise.clone()),
            incident => {
                let text = std::fs::read_to_string(format!("{FOLDER}/everyday/{incident}.txt"))
                    .expect(incident);
                let promise = if text.contains("read your writes") {
                    "read_your_writes"
                } else {
                    "no_acked_write_lost"
                };
                (
                    "-".to_owned(),
                    text.replace("PRESET", &self.preset)
                        .replace("FOLLOWERS", &["B", "C"][..self.nodes - 1].join(", ")),
                    promise.to_owned(),
                )
            }
        };
        let output = replicascope(
            &["fixes", &file, "--promise", &promise, "--json"],
            text.as_bytes(),
        );
        let answer: Json = serde_json::from_str(&output.stdout).expect(&output.stderr);
        answer["tried"][promise]
            .as_array()
            .cloned()
            .unwrap_or_default()
    }

    fn mistakes(&self) -> Vec<String> {
        let (tried, mut mistakes) = (self.tried(), Vec::new());
        let by_id = |id: &String| {
            tried
                .iter()
                .find(|it| it["fix"]["id"] == *id)
                .unwrap_or(&Json::Null)
        };
        let summary = |fix: &Json| {
            let fields = [
                "/fix/id",
                "/finding",
                "/fix/name",
                "/verdict",
                "/outage",
                "/remark",
                "/in_system",
                "/price",
            ];
            Json::from_iter(fields.iter().filter_map(|it| fix.pointer(it).cloned())).to_string()
        };
        let has =
            |fix: &Json, texts: &[String]| texts.iter().all(|text| summary(fix).contains(text));
        let mut check = |is_right: bool, what: &str, fix: &Json| {
            let Row {
                file,
                incident,
                preset,
                nodes,
                source,
                ..
            } = self;
            mistakes.extend((!is_right).then(|| {
                format!(
                    "{file}{incident} {preset} {nodes}: {what}: {} {source}",
                    summary(fix)
                )
            }));
        };
        let advice = Vec::from_iter(tried.iter().filter(|it| it["advised"] == true));
        let first = advice.first().copied().unwrap_or(&Json::Null);
        check(has(first, &self.first), "wrong first advice", first);
        for fix in self.never.iter().map(by_id) {
            check(
                fix["finding"] != "holds" && fix["finding"] != "holds_but",
                "a false cure",
                fix,
            );
        }
        for (id, said) in &self.says {
            check(
                by_id(id)["finding"] == said[0] && has(by_id(id), &said[1..]),
                id,
                by_id(id),
            );
        }
        for fix in tried.iter().filter(|it| {
            it["outage"]
                .as_str()
                .is_some_and(|it| it.starts_with("safe"))
        }) {
            let can_lose = summary(fix).contains("can still lose")
                || fix["breaks"].to_string().contains("no_acked_write_lost");
            check(fix["finding"] == "holds" && !can_lose, "called safe", fix);
        }
        let has_system = tried.iter().any(|it| it["in_system"][0].is_object());
        for (index, fix) in advice.iter().enumerate().filter(|_| has_system) {
            let real = &fix["in_system"][0];
            check(
                real["support"] == "setting" || real["support"] == "application",
                "not in the system",
                fix,
            );
            check(
                real["how"].is_null()
                    || advice[..index].iter().all(|it| it["in_system"][0] != *real),
                "named twice",
                fix,
            );
        }
        mistakes
    }
}

fn table() -> Vec<Row> {
    serde_json::from_str(include_str!("../incidents/advice.json")).expect("a table")
}

#[test]
fn the_table_names_only_fixes_that_exist() {
    let known: Json =
        serde_json::from_str(include_str!("../../../replication/fixes.json")).expect("the fixes");
    let known = known["fixes"].as_array().expect("a list");
    for row in table() {
        for id in row.never.iter().chain(row.says.keys()) {
            assert!(known.iter().any(|fix| fix["id"] == *id), "{id} in {row:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn each_incident_gets_its_real_cure_first_and_no_false_one() {
    let table = table();
    let (always, others): (Vec<_>, Vec<_>) = table.iter().partition(|row| row.always);
    let mistakes = Vec::from_iter(
        always
            .into_iter()
            .chain(test_support::sweep(others))
            .flat_map(Row::mistakes),
    );
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}
