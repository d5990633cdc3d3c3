//! A follow-up to a search that found no violation: would one more read, by any client, break the promise?
//!
//! The search is the model checker's, and a *promise* is a consistency guarantee. In a scenario's JSON, `does` lists a client's
//! steps, such as `{"write": {"x": 1}}` or `{"read": ["x"]}`.

use replication::explore::{Answer, Bounds, Search, SearchTarget};
use replication::scenario::Scenario;
use serde_json::json;

/// The most states of each search with one more read.
const STATES_MAX: u32 = 300_000;

/// Searches again for each client, with one more read by that client. `finish` runs a search to its end. Returns the answer in a
/// sentence, or nothing if no client can read once more.
pub fn check(
    scenario: &Scenario,
    sought: SearchTarget,
    bounds: Bounds,
    finish: &mut dyn FnMut(&mut Search),
) -> Option<String> {
    let (mut is_incomplete, mut tried) = (false, 0);
    for client in 0..scenario.clients.len() {
        let Some(extended) = with_extra_read(scenario, client) else {
            continue;
        };
        let states = STATES_MAX.min(bounds.states);
        let Ok(mut search) = Search::new(&extended, sought, Bounds { states, ..bounds }) else {
            continue;
        };
        finish(&mut search);
        tried += 1;
        match search.answer() {
            Answer::Broken(found) => {
                let (name, steps) = (&scenario.clients[client].name, found.steps);
                return Some(format!(
                    "But it can happen if {name} reads once more, in {steps} steps. Add that read to the file to see how."
                ));
            }
            Answer::Never | Answer::Untested => {}
            Answer::Stopped(_) | Answer::Open => is_incomplete = true,
        }
    }
    let sentence = if is_incomplete {
        "One more read may still break it: there were too many states to try them all."
    } else {
        "One more read by any client does not change that."
    };
    (tried > 0).then(|| sentence.to_owned())
}

/// The scenario with one more step, in which this client reads what it wrote or read last.
fn with_extra_read(scenario: &Scenario, client: usize) -> Option<Scenario> {
    let mut document = scenario.document.clone();
    let steps = document["clients"][client]["does"].as_array_mut()?;
    let last = steps.last()?;
    let keys = match last["write"].as_object() {
        Some(written) => written.keys().cloned().collect::<Vec<String>>().into(),
        None => last["read"].clone(),
    };
    steps.push(json!({ "read": keys }));
    Scenario::from_document(document).ok()
}
