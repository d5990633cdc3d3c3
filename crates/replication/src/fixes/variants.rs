//! Variants of a run with another setting, to compare the run with.
//!
//! Each variant changes one setting, in the same fields of the document as the page's controls. The list is
//! data, in `variants.json`. It says nothing about the effect of a change. A variant has the type `Fix`, and each group looks like
//! this:
//!
//! ```text
//! { "name": "When is a write done?", "kinds": ["single_leader"], "of": [{ "id": …, "name": …, "changes": { pointer: value } }] }
//! ```
//!
//! `kinds` lists the protocols that the group is for. An optional `when` limits it to scenarios with a "failover" or "regions".

use serde_json::Value as Json;
use text::tr;

use super::{Fix, computed, differs, items, kind_name};
use crate::scenario::{ProtocolKind, Scenario};

/// The variants of one setting.
#[derive(Clone, Debug, PartialEq)]
pub struct Variants {
    /// The question that the setting answers: "When is a write done?"
    pub name: String,
    /// One change for each value that the scenario does not have.
    pub fixes: Vec<Fix>,
}

/// All one-change variants of a scenario that run differently from it, by setting.
pub fn variants(scenario: &Scenario) -> Vec<Variants> {
    let data: Json = serde_json::from_str(include_str!("../../variants.json"))
        .expect("the variants are JSON: a test reads them");
    let kind = kind_name(scenario);
    let groups = items(&data).filter(|group| {
        // Failover settings are offered only if the scenario has faults, since otherwise no leader is replaced.
        items(&group["kinds"]).any(|other| other == kind)
            && (group["when"] != "failover" || computed::can_fail_over(scenario))
            && (group["when"] != "regions" || scenario.structure.regions > 1)
    });
    let mut found: Vec<Variants> = groups
        .map(|group| Variants {
            name: tr(group["name"].as_str().unwrap_or_default()).to_owned(),
            fixes: fitting(scenario, listed_variants(group)),
        })
        .collect();
    if scenario.structure.kind == ProtocolKind::Leaderless {
        let quorums = Variants {
            name: tr!("How many copies must answer?").to_owned(),
            fixes: fitting(scenario, quorums(scenario)),
        };
        found.insert(0, quorums);
    }
    found.retain(|group| !group.fixes.is_empty());
    found
}

/// The single change that makes a scenario run like another one, if it is one of the scenario's variants. It
/// puts the difference between the two into words.
pub fn variant_to(scenario: &Scenario, other: &Scenario) -> Option<Fix> {
    let mut all = variants(scenario).into_iter().flat_map(|group| group.fixes);
    all.find(|fix| {
        let result = fix.applied_to(scenario);
        result.is_ok_and(|result| !differs(&result, other))
    })
}

/// The changes that fit the scenario and make it run differently.
fn fitting(scenario: &Scenario, fixes: Vec<Fix>) -> Vec<Fix> {
    let runs_differently = |fix: &Fix| {
        let result = fix.applied_to(scenario);
        result.is_ok_and(|result| differs(&result, scenario))
    };
    fixes.into_iter().filter(runs_differently).collect()
}

fn listed_variants(group: &Json) -> Vec<Fix> {
    let fix = |entry: &Json| {
        let changes = entry["changes"].as_object().into_iter().flatten();
        let changes = changes.map(|(pointer, value)| (pointer.clone(), value.clone()));
        Fix {
            id: entry["id"].as_str().unwrap_or_default().to_owned(),
            name: tr(entry["name"].as_str().unwrap_or_default()).to_owned(),
            why: String::new(),
            changes: changes.collect(),
        }
    };
    items(&group["of"]).map(fix).collect()
}

/// Extreme and middle values for the write quorum W and the read quorum R. They also replace the quorums of single requests.
fn quorums(scenario: &Scenario) -> Vec<Fix> {
    let n = scenario.structure.copies;
    let majority = n / 2 + 1;
    let mut pairs = vec![(1, 1), (majority, majority), (n, 1), (1, n)];
    pairs.dedup();
    let fix = |(w, r): (u8, u8)| Fix {
        id: format!("w{w}_r{r}"),
        name: format!("W = {w}, R = {r}"),
        why: String::new(),
        changes: computed::quorums(scenario, Some(w), Some(r)),
    };
    pairs.into_iter().map(fix).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read(text: &[u8]) -> Scenario {
        Scenario::from_bytes(text).unwrap()
    }

    #[test]
    fn every_shipped_story_has_some_and_each_runs() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios");
        for path in test_support::files(folder) {
            let scenario = read(&std::fs::read(&path).unwrap());
            let groups = variants(&scenario);
            assert!(!groups.is_empty(), "{}", path.display());
            for fix in groups.iter().flat_map(|group| &group.fixes) {
                assert!(!fix.name.is_empty() && !fix.changes.is_empty());
                fix.applied_to(&scenario).unwrap();
            }
        }
    }

    #[test]
    fn what_is_so_already_is_not_offered() {
        let scenario = read(include_bytes!(
            "../../../../scenarios/leader-crash-async.json"
        ));
        let names = |scenario: &Scenario| -> Vec<String> {
            let groups = variants(scenario);
            let fixes = groups.iter().flat_map(|group| &group.fixes);
            fixes.map(|fix| fix.id.clone()).collect()
        };
        let offered = names(&scenario);
        assert!(!offered.contains(&"async".to_owned()), "{offered:?}");
        assert!(offered.contains(&"semi_sync".to_owned()), "{offered:?}");
        let changes = [("/protocol/ack", json!({ "mode": "sync" }))];
        let sync = names(&scenario.with_all(changes).unwrap());
        assert!(sync.contains(&"async".to_owned()) && !sync.contains(&"sync".to_owned()));
    }

    #[test]
    fn every_entry_of_the_data_is_offered_somewhere() {
        let data: Json = serde_json::from_str(include_str!("../../variants.json")).unwrap();
        let kinds = [
            (
                "single_leader",
                json!({ "kind": "single_leader", "nodes": 3 }),
            ),
            ("multi_leader", json!({ "kind": "multi_leader" })),
            (
                "leaderless",
                json!({ "kind": "leaderless", "nodes": 5, "copies": 3 }),
            ),
        ];
        for (kind, protocol) in kinds {
            let mut document = json!({
                "version": 1, "title": "t", "seed": 1, "protocol": protocol,
                "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }],
            });
            match kind {
                "multi_leader" => {
                    document["regions"] = json!([{ "name": "a" }, { "name": "b" }, { "name": "c" }])
                }
                "single_leader" => document["script"] = json!([{ "at_ms": 100, "crash": "L" }]),
                _ => {
                    document["regions"] =
                        json!([{ "name": "a", "nodes": 3 }, { "name": "b", "nodes": 2 }])
                }
            }
            let scenario = Scenario::from_document(document).unwrap();
            for group in data.as_array().unwrap() {
                if !group["kinds"]
                    .as_array()
                    .unwrap()
                    .iter()
                    .any(|other| other == kind)
                {
                    continue;
                }
                let of = group["of"].as_array().unwrap();
                let offered = variants(&scenario);
                let offered = offered.iter().find(|other| other.name == group["name"]);
                // The scenario already has one of the values.
                let count = offered.map_or(0, |offered| offered.fixes.len());
                assert_eq!(count + 1, of.len(), "{kind}: {}", group["name"]);
            }
        }
    }
}
