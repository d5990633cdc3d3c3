//! Warnings about a scenario that is valid, but probably not what its author meant.

use replication::scenario::Scenario;
use replication::warning::{self, Warning};

/// The most events to simulate when looking for script entries that have no effect. A longer run is not checked for those.
const EVENTS_MAX: u32 = 30_000;

/// The warnings about a scenario and the text that it was read from.
pub fn warnings(scenario: &Scenario, text: &str) -> Vec<Warning> {
    let seeds = scenario.seed..scenario.seed + 1;
    let of_scenario = warning::for_scenario(scenario, seeds, EVENTS_MAX);
    warning::for_text(text)
        .into_iter()
        .chain(of_scenario)
        .collect()
}

#[cfg(test)]
mod tests {
    use replication::warning::WarningKind::{self, *};
    use serde_json::{Value as Json, json};
    use test_support::shipped;

    use super::*;

    fn kinds(pointer: &str, value: Json, text: &str) -> Vec<WarningKind> {
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "protocol": { "kind": "single_leader" },
            "clients": [
                { "name": "Alice", "does": [{ "write": { "comment": 1 } }] },
                { "name": "Bob", "does": [{ "read": ["comment"] }] }
            ]
        }));
        let scenario = scenario.unwrap().with(pointer, value).unwrap();
        warnings(&scenario, text)
            .iter()
            .map(|warning| warning.kind)
            .collect()
    }

    #[test]
    fn the_names_the_run_and_the_text_are_checked() {
        let (name, key) = ("/clients/1/name", "/clients/1/does/0/read/0");
        assert_eq!(kinds(name, json!("Ben"), ""), []);
        assert_eq!(kinds(name, json!("\u{410}lice"), ""), [ConfusableNames]);
        assert_eq!(kinds(key, json!("Comment"), ""), [ConfusableNames]);
        assert_eq!(kinds(key, json!("coment"), ""), [UnwrittenKey]);
        assert_eq!(kinds(name, json!("Ben"), "at_ms: 1.500"), [Thousands]);
        let lost = json!([{ "message": "done", "from": "F2", "to": "Alice", "lost": true }]);
        assert_eq!(kinds("/deliveries", lost, ""), [NoEffect]);
    }

    #[test]
    fn no_shipped_story_has_a_warning() {
        for (file, story) in shipped::all() {
            assert_eq!(warnings(&story, &story.to_text()), [], "{file}");
        }
    }
}
