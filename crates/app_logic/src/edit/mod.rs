//! The one way from a user's input to another run.
//!
//! 1. A control becomes an [`Edit`]: in [`story`] for a hand-written scenario, in [`playground`] for the playground, and in
//!    [`common`] for controls that both have.
//! 2. [`Edit::apply`] passes it to the reducer as [`Intent::Open`], and returns a [`Transition`].
//! 3. The web app's player displays the transition's state, simulates its run, and moves the cursor to its target.
//!
//! The *cursor* is the playback position. A *round* is one scenario that the playground generates, and its *episode* is the part
//! that is played. A *drag* is a series of edits by one slider.

pub mod common;
mod hold;
pub mod playground;
pub mod rebuild;
mod replays;
mod restart;
mod scope;
pub mod story;
#[cfg(test)]
mod tests;

use ::playground::playback_start;
use playback::anchor::Anchor;
use playback::episode::{ROUND_START, trigger_time};
use playback::simulation::Simulation;
use replication::primitives::time::SimTime;
use replication::scenario::{ScenarioError, Trigger};
use scene::traffic::drawn_promises;

use crate::store::{Intent, NextRun, Notice, PageState, Playback, RunPicture, SliderId};
use crate::writing::NamedMoment;

/// Plays a round of the playground from the start of its payment or its traffic.
const PLAY_EPISODE: Start = Start::Playing(CursorTarget::EpisodeStart);

/// A request to open another run.
pub struct Edit {
    /// The run to open.
    pub run: NextRun,
    /// Where the cursor starts, and whether the run plays.
    pub start: Start,
    /// The slider that made the edit. Consecutive edits by one slider share one undo step.
    pub drag: Option<SliderId>,
    /// What to tell the user about the edit.
    pub notice: Notice,
}

/// How the run of an [`Edit`] starts.
#[derive(Clone, Copy)]
pub enum Start {
    /// Pauses at the target.
    Paused(CursorTarget),
    /// Plays from the target.
    Playing(CursorTarget),
    /// Keeps the time (given here), and plays only if the previous run was playing.
    Continue(SimTime),
    /// Keeps the event on the screen, whose time may change, and plays only if the previous run was playing.
    Hold,
}

/// Where the cursor goes in a run that may not have been simulated yet.
#[derive(Clone, Copy)]
pub enum CursorTarget {
    /// A fixed time.
    At(SimTime),
    /// The time at which the user left this run. A violation there is highlighted again.
    LeftAt(SimTime),
    /// The event that the previous run was showing.
    Held {
        /// Identifies the event.
        anchor: Anchor,
        /// Whether playback continues from there.
        is_playing: bool,
    },
    /// The start of the playground's payment, or else the start of the run.
    EpisodeStart,
    /// The time at which an entry of the script fires.
    Trigger(Trigger),
    /// A moment that a line in the editor refers to.
    Named(NamedMoment),
}

/// The next state, and what the player has to do to show it.
pub struct Transition {
    /// The next state. If its run is new, nothing of it has been simulated yet.
    pub state: PageState,
    /// Where the cursor goes.
    pub cursor: CursorTarget,
    /// Whether the playground has generated the run. Such a run is short enough to simulate without a break.
    is_generated_round: bool,
}

/// Why an edit is not possible, as a message for the user.
#[derive(Debug, PartialEq, Eq)]
pub struct EditError(pub String);

impl From<ScenarioError> for EditError {
    fn from(error: ScenarioError) -> Self {
        EditError(error.to_string())
    }
}

impl Edit {
    /// An edit without a slider or a notice.
    pub fn new(run: NextRun, start: Start) -> Self {
        Edit {
            run,
            start,
            drag: None,
            notice: Notice::default(),
        }
    }

    /// Opens the run. `state` and its run are left unchanged.
    pub fn apply(self, state: &PageState) -> Transition {
        let playback = match self.start {
            Start::Paused(_) => Playback::Paused(None),
            Start::Playing(_) => state.restarted_playback(),
            Start::Continue(_) | Start::Hold => hold::continued_playback(state),
        };
        let mut held_event = None;
        let cursor = match self.start {
            Start::Paused(target) | Start::Playing(target) => target,
            Start::Continue(at) => CursorTarget::At(at),
            Start::Hold => {
                let anchor = hold::event_to_hold(state);
                // During playback the cursor moves on, so the next edit must find its own event.
                held_event = (!playback.is_playing()).then_some(anchor);
                hold::cursor_target(state, anchor)
            }
        };
        let is_generated_round = match &self.run {
            NextRun::Child(run) | NextRun::NextRound(run) | NextRun::Example(run) => {
                run.playground.is_some()
            }
            NextRun::OwnRound => true,
            _ => false,
        };
        Transition {
            state: state.after(Intent::Open {
                run: self.run,
                playback,
                held_event,
                drag: self.drag,
                notice: self.notice,
            }),
            cursor,
            is_generated_round,
        }
    }
}

impl Transition {
    /// A transition that keeps the open run.
    fn in_same_run(state: PageState, cursor: CursorTarget) -> Self {
        Transition {
            state,
            cursor,
            is_generated_round: false,
        }
    }

    /// Simulates as much of the run as the first frame needs. `now_ms` reads the wall clock.
    ///
    /// Violations are worded as they are found, so select the run's translations (`narration::story_language::open`) first.
    pub fn simulate(&self, now_ms: &dyn Fn() -> f64) {
        if self.is_generated_round {
            self.state.run.simulate_to_end();
        } else {
            self.state.run.simulate_ahead(now_ms);
        }
    }

    /// Like [`Self::simulate`], for a run that the next move of a slider will probably replace. Live traffic then is only a
    /// [preview](playback::cached_run::CachedRun::preview) for its picture, and is simulated only up to the cursor.
    pub fn simulate_for_drag(&self, now_ms: &dyn Fn() -> f64) {
        let state = &self.state;
        let is_traffic_picture =
            state.live_traffic().is_some() && state.picture == RunPicture::Stage;
        match self.cursor {
            CursorTarget::At(at) if self.is_generated_round && is_traffic_picture => {
                let promises = drawn_promises(state.selection.chosen_promise());
                state.run.cached_mut().preview(&promises);
                state.run.seek(at);
            }
            _ => self.simulate(now_ms),
        }
    }
}

impl CursorTarget {
    /// The target's time, or `None` while too little of the run has been simulated.
    pub fn find(self, simulation: &Simulation) -> Option<SimTime> {
        match self {
            Self::At(at) | Self::LeftAt(at) => Some(at),
            Self::Held { anchor, is_playing } => {
                hold::time_of_event(simulation, anchor, is_playing)
            }
            Self::EpisodeStart => Some(match simulation.episode() {
                Some(episode) => episode.start,
                None => simulation.with_run(|run, _| playback_start(run.scenario())),
            }),
            Self::Trigger(trigger) => simulation
                .with_run(|run, _| Some(trigger_time(run, trigger).unwrap_or(ROUND_START))),
            Self::Named(moment) => moment.find(simulation),
        }
    }

    /// The intent to dispatch once the cursor has reached the target, if a violation there should be highlighted.
    pub fn on_arrival(self, state: &PageState) -> Option<Intent> {
        let violation = || state.linked_violation();
        match self {
            Self::LeftAt(_) => Some(Intent::Highlight(Some(violation()?))),
            Self::Held { .. } if state.held_event.is_some() => {
                Some(Intent::HighlightHeld(violation()?))
            }
            _ => None,
        }
    }
}
