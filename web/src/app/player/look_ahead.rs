//! Simulates a long run ahead of the cursor (the position of playback) in short slices, so that the page stays responsive.
//!
//! A caller that needs a moment of the run, such as its next violation, starts a search. It is answered after the first slice
//! that contains the moment.

use gloo_timers::callback::Timeout;
use playback::simulation::Simulation;
use replication::primitives::time::SimTime;
use yew::Callback;

use super::Player;
use crate::platform;

/// How long a search may block the page before it continues in the background.
const BLOCKING_SEARCH_MS: f64 = 60.0;
const WHILE_PAUSED: DutyCycle = DutyCycle {
    slice_ms: 30.0,
    break_ms: 10,
};
/// Playback needs most of the main thread.
const WHILE_PLAYING: DutyCycle = DutyCycle {
    slice_ms: 20.0,
    break_ms: 100,
};

/// The wall time of one slice of simulation, and of the break after it.
struct DutyCycle {
    slice_ms: f64,
    break_ms: u32,
}

/// The state of the background simulation.
pub(super) enum LookAhead {
    Idle,
    Scheduled { _timer: Timeout },
    CancelledByUser,
}

/// Finds a moment in the part of a run that has been simulated.
type Find = dyn Fn(&Simulation) -> Option<SimTime>;

/// A search for a moment that has not been simulated yet.
pub(super) struct PendingSearch {
    find: Box<Find>,
    on_result: Callback<Option<SimTime>>,
    /// Called after `on_result`.
    followers: Vec<Callback<()>>,
}

impl Player {
    /// Simulates until `find` returns a moment or the run ends, and then calls `on_result`. Replaces any pending search.
    /// Returns `false` if the search continues in the background.
    pub fn search(
        &self,
        find: impl Fn(&Simulation) -> Option<SimTime> + 'static,
        on_result: Callback<Option<SimTime>>,
    ) -> bool {
        let deadline_ms = platform::now_ms() + BLOCKING_SEARCH_MS;
        self.pending_search.replace(Some(PendingSearch {
            find: Box::new(find),
            on_result,
            followers: Vec::new(),
        }));
        while !self.try_finish_search() {
            if platform::now_ms() > deadline_ms {
                let previous = self.look_ahead.replace(LookAhead::Idle);
                self.schedule_look_ahead();
                if matches!(previous, LookAhead::CancelledByUser) {
                    // The progress bar has to appear again.
                    self.render_all();
                }
                return false;
            }
            let run = self.run();
            run.simulate_ahead_for(WHILE_PAUSED.slice_ms, &platform::now_ms);
        }
        true
    }

    /// Calls `action` once the run is simulated up to `at`. Returns `false` if that continues in the background.
    pub(super) fn when_simulated_until(&self, at: SimTime, action: fn(&Player, SimTime)) -> bool {
        self.search(
            move |simulation| simulation.is_simulated_until(at).then_some(at),
            self.callback(move |player, _| action(player, at)),
        )
    }

    /// Calls `action` when the pending search has finished, or at once if there is none.
    pub fn after_search(&self, action: Callback<()>) {
        if let Some(search) = self.pending_search.borrow_mut().as_mut() {
            return search.followers.push(action);
        }
        action.emit(());
    }

    /// Whether the cursor waits for a moment that has not been simulated yet.
    pub fn is_searching(&self) -> bool {
        self.pending_search.borrow().is_some()
    }

    /// The percentage of the run that has been simulated, while the background simulation is going on.
    pub fn simulation_progress(&self) -> Option<u64> {
        self.is_looking_ahead()
            .then(|| self.run().cached().simulated_percent())
    }

    /// Stops the background simulation and any search. From now on, only playback extends the run.
    pub fn cancel_look_ahead(&self) {
        self.pending_search.take();
        self.look_ahead.replace(LookAhead::CancelledByUser);
    }

    /// Simulates further and renders the page. Call this after changing what the run is compared with, or how it is worded.
    pub fn refresh(&self) {
        self.run().simulate_ahead(&platform::now_ms);
        self.schedule_look_ahead();
        self.render_all();
    }

    /// Schedules the next slice, if one is needed and the player is visible.
    pub(super) fn schedule_look_ahead(&self) {
        if matches!(*self.look_ahead.borrow(), LookAhead::CancelledByUser) {
            return;
        }
        let run = self.run();
        // A preview is replaced before its future is needed.
        let needs_no_more = run.cached().is_preview() || run.cached().progress().is_complete;
        if !self.is_visible() || (needs_no_more && !self.is_searching()) {
            self.look_ahead.replace(LookAhead::Idle);
            return;
        }
        let _timer = self.timeout(self.duty_cycle().break_ms, Player::simulate_slice);
        self.look_ahead.replace(LookAhead::Scheduled { _timer });
    }

    fn simulate_slice(&self) {
        let violated_guarantee_count = || {
            self.run()
                .with_run(|run, _| run_index::first_violations(run).count())
        };
        let violated_before = violated_guarantee_count();
        let slice_ms = self.duty_cycle().slice_ms;
        self.run().simulate_ahead_for(slice_ms, &platform::now_ms);
        self.try_finish_search();
        self.schedule_look_ahead();
        let has_news = violated_guarantee_count() > violated_before || !self.is_looking_ahead();
        // During playback, the next periodic render shows the news anyway.
        if has_news && !self.is_running() {
            self.render_all();
        }
    }

    /// Reports the result of the pending search, if its moment has been found or can no longer come. Returns whether it has.
    fn try_finish_search(&self) -> bool {
        let run = self.run();
        let found = match &*self.pending_search.borrow() {
            Some(search) => (search.find)(&run),
            None => None,
        };
        if found.is_none() && !run.is_fully_simulated() {
            return false;
        }
        // The callbacks may start another search, so this one is removed first.
        if let Some(search) = self.pending_search.take() {
            search.on_result.emit(found);
            for follower in search.followers {
                follower.emit(());
            }
        }
        true
    }

    fn is_looking_ahead(&self) -> bool {
        matches!(*self.look_ahead.borrow(), LookAhead::Scheduled { .. })
    }

    fn duty_cycle(&self) -> DutyCycle {
        if self.is_running() {
            WHILE_PLAYING
        } else {
            WHILE_PAUSED
        }
    }
}
