//! The URL parameter `print`: what an embedded figure shows on paper. Its value is a time and any changes of the scenario.
//!
//! A *figure* is a run that is embedded in another page. A *story* is a hand-written scenario, unlike a *round*, which the
//! playground generates.

use std::sync::Arc;

use playback::simulation::Simulation;
use replication::fixes::differs;
use replication::scenario::Scenario;
use scene::export::still::Still;
use text::address::param_error;

use super::captions::read_run_state;
use crate::edit::story::without_narration;
use crate::store::PageState;

const ALLOWED: &str =
    "a time in milliseconds and any changes are allowed, as 400 /reads/policy:leader";

/// The picture of the open story that `print` describes, with its author's captions. `None` if `print` is rejected.
pub fn still_for_print(state: &PageState, print: &str) -> Option<Still> {
    let story = &state.branches.first().scenario;
    let (mut scenario, at) = read_run_state(story, print)?.ok()?;
    // The story's narration is about the unchanged run.
    if differs(&scenario, story) {
        scenario = Arc::new(without_narration(&scenario).ok()?);
    }
    let simulation = Simulation::new(state.open_unattached(&scenario, scenario.seed));
    simulation.cached_mut().set_captions(&state.captions);
    let mut still = simulation.with_run(Still::from_run);
    still.seek(at);
    Some(still)
}

/// The error message for a value of `print`, if it is invalid.
pub(super) fn problem(scenario: &Scenario, print: &str) -> Option<String> {
    // `read_run_state` returns `None` if the text does not begin with a time, and an error if a change is rejected.
    let why = match read_run_state(scenario, print) {
        _ if scenario.is_puzzle() || playground::is_round(scenario) => {
            "only a story can print another moment".to_owned()
        }
        Some(parsed) => parsed.err()?,
        None => ALLOWED.to_owned(),
    };
    Some(param_error("print", print, &why))
}
