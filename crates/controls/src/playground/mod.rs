//! The playground: gentle traffic without an end, under settings that the visitor changes while it plays.
//!
//! The traffic is a row of short runs, the rounds. Each is an ordinary scenario, so it has an address, and the playground
//! needs no state of its own: modes and sliders are read from the scenario. A round is short enough to be run again for
//! each move of a slider, and an hour of them needs no more memory than one.

mod caption;
mod cases;
mod chat;
mod guarantees;
mod harm;
mod results;
mod rounds;
mod setup;
#[cfg(test)]
mod tests;

use std::sync::LazyLock;

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;

pub use crate::playback::round::{START, is_round};
pub use caption::{answer, caption, rest_ms, rule};
pub use cases::{BrokenRound, WEAKEST, case, case_in_weakest_mode};
pub use chat::remade_chat;
pub use guarantees::{is_guaranteed, why_kept};
pub use results::{ModeResult, PlayedModes, ReadVerdict, main_episode};
pub use rounds::{has_room, next_round, with_faults_before};
pub use setup::{Mode, Parameter, Setup, without_extras};

/// The first round, as a scenario's text.
///
/// Alice writes nine times, and writes have four colours. So a round ends in the colour in which the next one begins.
pub const OPENING: &str = include_str!("opening.json");

/// The first round.
pub fn opening() -> Scenario {
    // Each change of a mode needs it, so it is read only once.
    static FIRST: LazyLock<Scenario> = LazyLock::new(|| {
        Scenario::from_bytes(OPENING.as_bytes()).expect("the first round is a valid scenario")
    });
    FIRST.clone()
}

/// Where a scenario is worth watching from.
pub fn start_of(scenario: &Scenario) -> SimTime {
    match is_round(scenario) {
        true => START,
        false => SimTime::ZERO,
    }
}
