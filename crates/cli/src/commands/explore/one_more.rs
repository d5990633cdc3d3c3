//! What a search can't know: whether one more read would break the promise. If the search was small, this finds out.

use replication::explore::{Answer, Bounds, Search, SearchTarget};
use replication::scenario::Scenario;
use serde_json::json;

/// Each search with one more read may find this many states.
const STATES: u32 = 300_000;

/// Searches again, each time with one more read by another client. `finish` ends a search. Returns the answer in a
/// sentence, or nothing if no client can read once more.
pub fn ask(
    scenario: &Scenario,
    sought: SearchTarget,
    bounds: Bounds,
    finish: &mut dyn FnMut(&mut Search),
) -> Option<String> {
    let (mut is_open, mut tried) = (false, 0);
    for client in 0..scenario.clients.len() {
        let Some(more) = with_a_read(scenario, client) else {
            continue;
        };
        let states = STATES.min(bounds.states);
        let Ok(mut search) = Search::new(&more, sought, Bounds { states, ..bounds }) else {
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
            Answer::Stopped(_) | Answer::Open => is_open = true,
        }
    }
    let says = if is_open {
        "One more read may still break it: there were too many states to try them all."
    } else {
        "One more read by any client does not change that."
    };
    (tried > 0).then(|| says.to_owned())
}

/// The same scenario, but at the end this client reads what it wrote or read last.
fn with_a_read(scenario: &Scenario, client: usize) -> Option<Scenario> {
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
