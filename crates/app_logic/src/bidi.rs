//! Unicode bidi isolation for names that are written from right to left, as Arabic and Hebrew are.
//!
//! In a left-to-right sentence, such a name would also reorder the text next to it. So the page runs a copy of the scenario
//! in which each such name is wrapped in two invisible isolate characters. All sentences and labels take the names from there.
//! The scenario's JSON document keeps the names as they were written.

use std::sync::Arc;

use replication::scenario::Scenario;
use serde_json::Value as Json;
use text::bidi::has_rtl;

/// First Strong Isolate and Pop Directional Isolate. The text between them has a direction of its own.
const BEGIN: char = '\u{2068}';
const END: char = '\u{2069}';

/// Returns the scenario with each right-to-left name isolated. Without such names, this is the same `Arc`.
pub(crate) fn for_screen(scenario: Arc<Scenario>) -> Arc<Scenario> {
    let mut names = scenario.names.clone();
    let name_lists = [
        &mut names.nodes,
        &mut names.clients,
        &mut names.keys,
        &mut names.texts,
        &mut names.items,
        &mut names.regions,
        &mut names.idempotency_keys,
    ];
    let mut is_unchanged = true;
    for name in name_lists
        .into_iter()
        .flatten()
        .filter(|name| has_rtl(name))
    {
        *name = format!("{BEGIN}{name}{END}");
        is_unchanged = false;
    }
    if is_unchanged {
        return scenario;
    }
    Arc::new(Scenario {
        names,
        ..Scenario::clone(&scenario)
    })
}

/// Removes the isolate characters from a script entry, so that its names match those in the scenario's document.
pub(crate) fn as_written(entry: &Json) -> Json {
    let strip = |text: &str| {
        let inner = text.strip_prefix(BEGIN);
        let inner = inner.and_then(|text| text.strip_suffix(END));
        inner.unwrap_or(text).to_owned()
    };
    match entry {
        Json::String(name) => strip(name).into(),
        Json::Array(entries) => entries.iter().map(as_written).collect(),
        Json::Object(fields) => {
            let fields = fields.iter();
            fields
                .map(|(name, value)| (strip(name), as_written(value)))
                .collect()
        }
        _ => entry.clone(),
    }
}

#[cfg(test)]
mod tests {
    use replication::primitives::time::SimTime;
    use replication::run;
    use scene::SceneIndex;
    use serde_json::json;
    use test_support::shipped;

    use super::*;

    #[test]
    fn names_from_right_to_left_stand_alone_in_sentences() {
        let document = json!({
            "version": 1,
            "title": "T",
            "protocol": { "kind": "single_leader", "nodes": 2 },
            "clients": [{ "name": "Bob", "does": [{ "write": { "تعليق": "مرحبا 42!" } }] }],
        });
        let scenario = Arc::new(Scenario::from_document(document).unwrap());
        let mut run = run::open(for_screen(scenario.clone()), 1);
        run.seek(SimTime(u64::MAX));
        let mut index = SceneIndex::new();
        index.update(run.as_ref());
        let said = scene::text_alternative(run.as_ref(), &index);
        let said = format!("{said:?}")
            .replace("\\u{2068}", "[")
            .replace("\\u{2069}", "]");
        assert!(
            said.contains("[تعليق]") && said.contains("[مرحبا 42!]"),
            "{said}"
        );
        assert!(!said.contains("[Bob]"), "{said}");
    }

    #[test]
    fn other_scenarios_are_not_touched() {
        let scenario = shipped::one("double-transfer");
        assert!(Arc::ptr_eq(&for_screen(scenario.clone()), &scenario));
    }

    #[test]
    fn what_a_visitor_does_has_the_names_as_they_were_written() {
        let done =
            json!({ "cut": ["\u{2068}א\u{2069}", "B"], "write": { "\u{2068}ג\u{2069}": 1 } });
        assert_eq!(
            as_written(&done),
            json!({ "cut": ["א", "B"], "write": { "ג": 1 } })
        );
    }
}
