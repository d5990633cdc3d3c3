//! What may be wrong with a scenario that can run.

use std::sync::Arc;

use replication::run;
use replication::scenario::{Scenario, thousands};
use text::confusables::alike;

/// The page waits for this many events of a run at most. A longer run is not searched for entries without effect.
const EVENTS_MAX: u32 = 30_000;
/// How many entries without effect are named.
const NAMED_MAX: usize = 3;

/// Sentences about names that look alike, a key that clients read and nobody writes, slips, entries without effect,
/// and numbers in the scenario's text that may mean something else.
pub fn doubt(scenario: &Scenario, text: &str) -> Option<String> {
    let names = &scenario.names;
    let names = alike("clients", &names.clients)
        .or_else(|| alike("keys", &names.keys))
        .or_else(|| scenario.unwritten());
    let doubts = scenario
        .slips()
        .into_iter()
        .chain(ignored(scenario))
        .chain(thousands(text))
        .chain(names);
    doubts.reduce(|one, other| one + " " + &other)
}

/// Sentences about the first entries of `script` and `deliveries` that the scenario's own run does not obey.
fn ignored(scenario: &Scenario) -> Vec<String> {
    if !scenario.may_be_ignored() {
        return Vec::new();
    }
    let mut run = run::open(Arc::new(scenario.clone()), scenario.seed);
    run.look_ahead(EVENTS_MAX);
    let Some((_, end)) = run.ended() else {
        return Vec::new();
    };
    let ignored = scenario.ignored(run.records(), end).into_iter();
    let named = ignored.take(NAMED_MAX);
    named.map(|(pointer, says)| pointer + " " + &says).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::tests::shipped;

    #[test]
    fn one_name_in_two_spellings_is_doubted() {
        let said = |names: [&str; 2], keys: [&str; 2]| {
            let scenario = Scenario::from_document(json!({
                "version": 1, "title": "T", "protocol": { "kind": "single_leader" },
                "clients": [
                    { "name": names[0], "does": [{ "write": { keys[0]: 1 } }] },
                    { "name": names[1], "does": [{ "read": [keys[1]] }] }
                ]
            }));
            doubt(&scenario.expect("it can run"), "")
        };
        assert_eq!(said(["Alice", "Bob"], ["comment"; 2]), None);
        let clients = said(["Alice", "\u{410}lice"], ["comment"; 2]);
        assert!(clients.is_some_and(|said| said.contains("count as two clients")));
        let keys = said(["Alice", "Bob"], ["comment", "coment"]);
        assert!(keys.is_some_and(|said| said.starts_with("Clients read \"coment\"")));
    }

    #[test]
    fn a_step_after_the_end_of_the_run_is_doubted() {
        let steps =
            json!([{ "wait_ms": 3000, "write": { "x": 1 } }, { "wait_ms": 3000, "read": ["x"] }]);
        let said = |time_ms: u32| {
            let scenario = Scenario::from_document(json!({
                "version": 1, "title": "T", "protocol": { "kind": "single_leader" },
                "clients": [{ "name": "Ann", "does": steps }], "limits": { "time_ms": time_ms }
            }));
            doubt(&scenario.expect("it can run"), "")
        };
        assert!(said(5000).is_some_and(|said| said.starts_with("/clients/0/does/1 never happens")));
        assert_eq!(said(7000), None);
    }

    #[test]
    fn an_order_or_a_delivery_without_effect_is_doubted() {
        let scenario = Scenario::from_document(json!({
            "version": 1, "title": "T", "protocol": { "kind": "single_leader" },
            "clients": [{ "name": "Ann", "does": [{ "write": { "x": 1 } }] }],
            "script": [{ "at_ms": 100, "crash": "F1" }, { "at_ms": 200, "promote": "F1", "forced": true }],
            "deliveries": [{ "message": "done", "from": "F2", "to": "Ann", "lost": true }]
        }));
        assert_eq!(
            doubt(&scenario.expect("it can run"), "").as_deref(),
            Some(
                "/script/1 does not make F1 the leader: it is down. /deliveries/0 has no effect: F2 sends no “done” to Ann."
            )
        );
    }

    #[test]
    fn no_shipped_story_is_doubted() {
        for (file, story) in shipped::all() {
            assert_eq!(doubt(&story, &story.to_text()), None, "{file}");
        }
    }
}
