//! Keeps the current event on the screen while a setting changes.
//!
//! Under another lag, the same read happens at another time. So the event is identified by an [`Anchor`], which is looked
//! up in the new run.
//! The *cursor* is the playback position. *Live traffic* is the playground's continuous workload, and an *episode* is the played
//! part of its other one, a single payment.

use playback::anchor::Anchor;
use playback::simulation::Simulation;
use replication::primitives::time::SimTime;

use super::CursorTarget;
use crate::store::{PageState, Playback};

/// The event to keep on the screen. A series of changes keeps its first anchor, so that the event does not drift.
pub(super) fn event_to_hold(state: &PageState) -> Anchor {
    state
        .held_event
        .unwrap_or_else(|| state.run.with_run(|run, _| Anchor::at_cursor(run)))
}

/// Where the cursor goes in the run that replaces the open one. Live traffic has no single event to show, so it keeps its time.
pub(super) fn cursor_target(state: &PageState, anchor: Anchor) -> CursorTarget {
    if state.live_traffic().is_some() {
        return CursorTarget::At(state.traffic_time());
    }
    CursorTarget::Held {
        anchor,
        is_playing: state.playback.is_playing(),
    }
}

/// The time of the held event in the new run, or `None` while too little of that run has been simulated.
pub(super) fn time_of_event(
    simulation: &Simulation,
    anchor: Anchor,
    is_playing: bool,
) -> Option<SimTime> {
    let event_time = simulation.with_run(|run, _| anchor.position_in(run))?;
    match simulation.episode() {
        None => Some(match captioned_moment(simulation, event_time) {
            // Playback stops at a caption only if that is still ahead of the cursor.
            Some(captioned) if is_playing => SimTime(captioned.0 - 1),
            Some(captioned) => captioned,
            None => event_time,
        }),
        // Playback stops at a payment's result only if the result is still ahead of the cursor.
        Some(episode) if is_playing => {
            let just_before_result = SimTime(episode.end.0 - 1);
            Some(event_time.min(just_before_result))
        }
        Some(_) => Some(event_time),
    }
}

/// The time of the author's last caption up to `event_time`, or else of the first caption. So an instruction beside an embedded
/// figure leads to the moment that its caption describes, wherever the cursor was.
fn captioned_moment(simulation: &Simulation, event_time: SimTime) -> Option<SimTime> {
    simulation.with_run(|_, index| {
        let times = index.captions.iter().map(|(at, _)| *at);
        let times = times.filter(|at| *at > SimTime::ZERO);
        times
            .clone()
            .filter(|at| *at <= event_time)
            .max()
            .or(times.min())
    })
}

/// Whether the new run plays. An edit cancels the slow replay of a violation, and live traffic then plays if it did before the
/// replay.
pub(super) fn continued_playback(state: &PageState) -> Playback {
    let is_replaying = state.replay.is_some();
    if is_replaying && state.is_traffic_running() {
        // The replay had a slow speed and an end of its own, so playback starts anew.
        state.restarted_playback()
    } else if !is_replaying && state.playback.is_playing() {
        state.playback
    } else {
        Playback::Paused(None)
    }
}
