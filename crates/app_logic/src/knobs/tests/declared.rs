//! Each setting has a knob, or says why it has none.

use std::collections::BTreeSet;
use std::sync::Arc;

use replication::scenario::Scenario;
use replication::scenario::fields::{self, Control, Field};
use serde_json::{Value as Json, json};
use test_support::shipped;

use super::{knobs_of, offered};
use crate::knobs::KnobChange;

/// Scenarios with the knobs that only show up beside another setting.
pub(super) fn with_more_knobs() -> Vec<Scenario> {
    let regions = json!(["a", "b", "c", "d"].map(|name| json!({ "name": name })));
    let scenario = |protocol: Json| {
        let document = json!({
            "version": 1, "title": "T", "regions": regions, "protocol": protocol, "backups": {},
            "network": { "lag_spikes": { "to_ms": 500 } },
            "clients": [{ "name": "Ann", "does": [{ "read": ["x", "y"] }] }],
        });
        Scenario::from_document(document).unwrap()
    };
    vec![
        scenario(
            json!({ "kind": "single_leader", "promotion": "reachable", "ack": { "mode": "in_sync" }, "notice_crashes": true }),
        ),
        scenario(json!({ "kind": "single_leader", "announce_commits": true }))
            .with("/reads/leader", "confirmed".into())
            .unwrap(),
        scenario(json!({ "kind": "leaderless", "reads_sent_to": "r" })),
    ]
}

fn alters(change: &KnobChange, scenario: &Scenario) -> Vec<&'static str> {
    let differs = |field: &Field, value: Option<&Json>| {
        value.is_some() && value != field.raw_value(&scenario.document)
    };
    let altered: Vec<&Field> = match change {
        KnobChange::Set(changes) | KnobChange::SetAndRestart(changes) => {
            let is_altered = |field: &&Field| {
                changes.iter().any(|(pointer, value)| {
                    let rest = field.pointer.strip_prefix(pointer.as_str());
                    let is_inside = pointer.starts_with(&format!("{}/", field.pointer));
                    is_inside || differs(field, rest.and_then(|rest| value.pointer(rest)))
                })
            };
            fields::settings().filter(is_altered).collect()
        }
        // Another shape also rewrites settings that it is not about.
        KnobChange::Reshape(shape) => {
            let after = shape.apply_to(scenario);
            let sizes: [&Field; 4] = [
                &fields::CHAIN,
                &fields::KIND,
                &fields::NODES,
                &fields::COPIES,
            ];
            let is_altered = |field: &&Field| differs(field, field.raw_value(&after));
            sizes.into_iter().filter(is_altered).collect()
        }
    };
    altered.iter().map(|field| field.pointer).collect()
}

#[test]
fn each_setting_has_a_knob_or_a_reason_for_none() {
    let mut without: BTreeSet<&str> = fields::settings().map(|field| field.pointer).collect();
    for (field, knob) in fields::knobs() {
        if matches!(knob.control, Control::Absent) && !knob.note.is_empty() {
            without.remove(field.pointer);
        }
    }
    let shipped = shipped::all_bare()
        .into_iter()
        .map(|(_, scenario)| scenario);
    for scenario in shipped.chain(with_more_knobs()).map(Arc::new) {
        let knobs = knobs_of(&scenario);
        let changes = knobs.iter().filter_map(offered);
        for change in changes.flat_map(|(_, changes, _)| changes) {
            for pointer in alters(change, &scenario) {
                without.remove(pointer);
            }
        }
    }
    assert_eq!(without, BTreeSet::new());
}
