//! The playground: gentle traffic without an end, under settings that the visitor changes while it plays.
//!
//! The traffic is a row of short runs, the rounds. Each is an ordinary scenario, so it has an address, and the playground
//! needs no state of its own: modes and sliders are read from the scenario. A round is short enough to be run again for
//! each move of a slider, and an hour of them needs no more memory than one.

mod caption;
mod cases;
mod opening;
mod rounds;
mod setup;
#[cfg(test)]
mod tests;

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;

use crate::playback::round::NAME;
pub use crate::playback::round::{START, is_round};
pub use caption::{answer, calm, caption, unread_ms};
pub use cases::{BrokenRound, WEAKEST, case, case_in_weakest_mode};
pub use opening::opening;
pub use rounds::{has_room, next_round};
pub use setup::{Mode, Parameter, Setup, without_extras};

/// The first round, as a scenario's text.
///
/// Alice writes nine times, and writes have four colours. So a round ends in the colour in which the next one begins.
pub const OPENING: &str = include_str!("opening.json");

/// Where a scenario is worth watching from.
pub fn start_of(scenario: &Scenario) -> SimTime {
    match is_round(scenario) {
        true => START,
        false => SimTime::ZERO,
    }
}
