//! Finds the times at which the cursor (the playback position) stops: by itself, or after a step or a jump by the user.
//!
//! Every search covers both runs of a comparison, but only as far as they have been simulated.
//! An *episode* is the part of a playground run that is played. *Screen time* is how long playback takes at 1×.

use replication::primitives::time::SimTime;
use replication::run::Run;
use scene::SceneIndex;

use super::Simulation;
use crate::state::StopReason;
use crate::violations::{Adjacent, next_violation_time, previous_violation_time, violation_at};

/// How much further single-stepping simulates at a time while it finds no next event.
const STEP_SLICE_US: u64 = 20_000;

/// How many slices single-stepping simulates before it gives up.
const STEP_SLICES_MAX: u32 = 500;

/// Searches one run for an event before or after a given time. Takes and returns that run's own time.
type EventSearch = dyn Fn(&dyn Run, &SceneIndex, SimTime) -> Option<SimTime>;

impl Simulation {
    /// Moves the cursor to `to`, or only to the first stop on the way. Returns the reason for that stop, if there was one.
    pub fn advance(&self, to: SimTime) -> Option<StopReason> {
        let from = self.now();
        // Seek first, because only stops in the simulated part can be found.
        self.seek(to);
        let (stop, reason) = self.next_stop(from)?;
        if stop > self.now() {
            return None;
        }
        self.seek(stop);
        Some(reason)
    }

    /// When and why playback next pauses by itself: for a violation, a line of narration, or the result of an episode.
    /// The end of the run does not count.
    pub fn next_stop(&self, after: SimTime) -> Option<(SimTime, StopReason)> {
        // If several stops are at the same time, the first in this list gives the reason.
        let stops = [
            self.next_violation_stop(after)
                .map(|at| (at, StopReason::Violation)),
            self.next_narration_stop(after)
                .map(|at| (at, StopReason::Narration)),
            self.episode_end_stop(after),
        ];
        stops.into_iter().flatten().min_by_key(|(at, _)| *at)
    }

    /// The time of the next violation at which playback pauses, in either run.
    pub(super) fn next_violation_stop(&self, after: SimTime) -> Option<SimTime> {
        let in_first = self.cached().next_violation_stop(after);
        let second_run = self.second_run.borrow();
        let in_second = second_run.as_ref().and_then(|second| {
            let after = self.to_second_run_time(after);
            let at = second.borrow().next_violation_stop(after)?;
            Some(self.to_cursor_time(at))
        });
        in_first.into_iter().chain(in_second).min()
    }

    /// The time of the next line of narration. Two runs side by side and live traffic don't pause for narration.
    fn next_narration_stop(&self, after: SimTime) -> Option<SimTime> {
        if self.has_second_run() || self.is_live_traffic() {
            return None;
        }
        self.cached().next_narration(after)
    }

    /// The pause at the end of the episode (the played part of a playground run), if that is later than `after`.
    fn episode_end_stop(&self, after: SimTime) -> Option<(SimTime, StopReason)> {
        let episode = self.episode().filter(|episode| episode.end > after)?;
        let has_violation = self.with_run(|run, _| {
            violation_at(run, episode.end).is_some() || episode.lost_write_violation(run).is_some()
        });
        if has_violation {
            Some((episode.end, StopReason::Violation))
        } else {
            Some((episode.end, StopReason::Result))
        }
    }

    /// The screen time from the cursor to the next pause, or else to the end. `None` if neither is simulated yet, or if the
    /// run has no narration.
    pub fn screen_ms_to_next_stop(&self) -> Option<f64> {
        if !self.with_run(|run, index| narration::is_narrated(run, index)) {
            return None;
        }
        let now = self.now();
        let until = match self.next_stop(now) {
            Some((at, _)) => at,
            None if self.is_fully_simulated() => SimTime(self.length_us()),
            None => return None,
        };
        Some(self.with_pacing(|pacing| pacing.screen_ms(until) - pacing.screen_ms(now)))
    }

    /// The time of the first violation after the cursor, whether or not playback pauses there.
    pub fn next_violation_time(&self) -> Option<SimTime> {
        self.earliest_after(self.now(), &|run, _, at| next_violation_time(run, at))
    }

    /// The time of the last violation before the cursor.
    pub fn previous_violation_time(&self) -> Option<SimTime> {
        self.latest_before_cursor(&|run, _, at| previous_violation_time(run, at))
    }

    /// The time of the first notable event (one that single-stepping does not skip) after `from`.
    pub fn next_event(&self, from: SimTime) -> Option<SimTime> {
        self.earliest_after(from, &scene::next_event)
    }

    /// The time of the last notable event before the cursor, or else time zero.
    pub fn previous_event(&self) -> SimTime {
        self.latest_before_cursor(&scene::previous_event)
            .unwrap_or_default()
    }

    /// The time that a single step forward leads to: the next notable event, or else the end. `None` if the cursor is at the
    /// end. May move the cursor forward, to simulate as far as that event.
    pub fn next_step_time(&self) -> Option<SimTime> {
        let from = self.now();
        for _ in 0..STEP_SLICES_MAX {
            if let Some(event) = self.next_event(from) {
                return Some(event);
            }
            if self.end_reason().is_some() {
                break;
            }
            match self.with_run(|run, _| run.ended()) {
                // A single run that is fully simulated has no further event. Otherwise, simulate another slice.
                Some((_, end)) if !self.has_second_run() => return Some(end),
                _ => self.seek(self.now().after_us(STEP_SLICE_US)),
            }
        }
        let reached = self.now();
        (reached > from).then_some(reached)
    }

    /// The nearest times before and after the cursor at which a presenter would pause:
    /// the start, lines of narration, first violations and the end.
    pub fn adjacent_lecture_stops(&self) -> Adjacent<SimTime> {
        let now = self.now();
        let mut stops = self.with_run(|run, index| narration::key_moments(run, index));
        if let Some(of_second) =
            self.with_second_run(|run, index| narration::key_moments(run, index))
        {
            let of_second = of_second.into_iter().map(|at| self.to_cursor_time(at));
            stops =
                narration::merge_key_moments(stops, self.divergence_time(), of_second.collect());
            // The merge drops the second run's moments that are close to one of the first run's, so the end is added again.
            if self.is_fully_simulated() {
                stops.push(SimTime(self.length_us()));
            }
        }
        Adjacent {
            previous: stops.iter().copied().rfind(|at| *at < now),
            next: stops.iter().copied().find(|at| *at > now),
        }
    }

    /// The earliest time after `from` that `search` finds in either run.
    fn earliest_after(&self, from: SimTime, search: &EventSearch) -> Option<SimTime> {
        let in_first = self.with_run(|run, index| search(run, index, from));
        let in_second = self
            .with_second_run(|run, index| search(run, index, self.to_second_run_time(from)))
            .flatten()
            .map(|at| self.to_cursor_time(at));
        in_first.into_iter().chain(in_second).min()
    }

    /// The latest time before the cursor that `search` finds in either run.
    fn latest_before_cursor(&self, search: &EventSearch) -> Option<SimTime> {
        let now = self.now();
        // One microsecond of cursor time may span several of the second run. None of those counts as before the cursor.
        let just_before = SimTime(now.0.checked_sub(1)?);
        let second_run_now = self.to_second_run_time(just_before).after_us(1);
        let in_first = self.with_run(|run, index| search(run, index, now));
        let in_second = self
            .with_second_run(|run, index| search(run, index, second_run_now))
            .flatten()
            .map(|at| self.to_cursor_time(at));
        in_first.max(in_second)
    }
}
