//! The parameter `print`: the state that paper shows of a figure, written as a caption's line without its text.

use std::sync::Arc;

use playback::simulation::Simulation;
use replication::fixes::differs;
use replication::scenario::Scenario;
use scene::export::still::Still;
use text::address::refusal;

use super::captions::read_state;
use crate::edit::story::without_narration;
use crate::store::PageState;

const ALLOWED: &str =
    "a time in milliseconds and any changes are allowed, as 400 /reads/policy:leader";

/// The open story in that state, with the captions that its author has written for it. `None` if the value is rejected.
pub fn printed(store: &PageState, print: &str) -> Option<Still> {
    let story = &store.branches.first().scenario;
    let (mut scenario, at) = read_state(story, print)?.ok()?;
    if differs(&scenario, story) {
        scenario = Arc::new(without_narration(&scenario).ok()?);
    }
    let simulation = Simulation::of(store.open_unattached(&scenario, scenario.seed));
    simulation.cached_mut().set_captions(&store.captions);
    let mut still = simulation.with(Still::again);
    still.seek(at);
    Some(still)
}

/// What is wrong with the value, if anything.
pub(super) fn problem(scenario: &Scenario, print: &str) -> Option<String> {
    let why = match read_state(scenario, print) {
        _ if scenario.is_puzzle() || playground::is_round(scenario) => {
            "only a story can print another moment".to_owned()
        }
        Some(state) => state.err()?,
        None => ALLOWED.to_owned(),
    };
    Some(refusal("print", print, &why))
}
