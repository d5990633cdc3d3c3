//! The open run, and optionally a second run that is compared with it, under one cursor (the playback position).
//! [`Simulation`] moves the cursor, simulates ahead of it, and finds the times at which playback pauses.
//!
//! Times are cursor times, which is the first run's simulated time. Once two runs are aligned, the second run's time differs
//! from it, so that the same client operation plays in both at once.
//! The *playground* generates runs from a replication mode and sliders, while a *story* is a hand-written scenario.

mod baseline;
mod second_run;
mod stops;
#[cfg(test)]
mod tests;

use std::cell::{Ref, RefCell, RefMut};
use std::iter;
use std::rc::Rc;

use replication::primitives::time::SimTime;
use replication::run::{End, Run};
use scene::SceneIndex;
use scene::timeline::{Alignment, Marker, Pacing};

use crate::cached_run::CachedRun;
use crate::episode::Episode;
pub use baseline::{Baseline, RunLabels};
use second_run::CachedDivergence;

/// The default wall time for simulating ahead, per call and run.
const SIMULATE_AHEAD_BUDGET_MS: f64 = 60.0;

/// One run, or two runs side by side, with a shared cursor.
pub struct Simulation {
    first_run: Rc<RefCell<CachedRun>>,
    /// The run that plays beside the first one in a comparison.
    second_run: RefCell<Option<Rc<RefCell<CachedRun>>>>,
    /// Where the two runs begin to differ.
    divergence: RefCell<Option<CachedDivergence>>,
    /// Maps cursor time to screen time (the time that playback takes at 1×).
    pacing: RefCell<Pacing>,
    /// The playground's run from before the last change.
    baseline: RefCell<Option<Baseline>>,
    /// Maps cursor time to the second run's time. While this is `None`, the two are equal.
    alignment: RefCell<Option<Alignment>>,
}

impl Simulation {
    /// A simulation of a single run.
    pub fn new(run: Box<dyn Run>) -> Self {
        Simulation {
            first_run: Rc::new(RefCell::new(CachedRun::new(run))),
            second_run: RefCell::default(),
            divergence: RefCell::default(),
            pacing: RefCell::default(),
            baseline: RefCell::default(),
            alignment: RefCell::default(),
        }
    }

    /// The simulation in which `run` replaces the first run after an edit. It keeps the stage's layout and the second run.
    pub fn successor(&self, run: Box<dyn Run>) -> Self {
        let baseline = self.baseline_for_successor(run.as_ref());
        Simulation {
            first_run: Rc::new(RefCell::new(CachedRun::replacing(&self.first_run, run))),
            second_run: self.second_run.clone(),
            divergence: RefCell::default(),
            pacing: RefCell::default(),
            baseline: RefCell::new(baseline),
            alignment: RefCell::default(),
        }
    }

    /// The episode (a payment and its result) of a playground run; `None` while there is a second run.
    pub fn episode(&self) -> Option<Episode> {
        if self.has_second_run() {
            return None;
        }
        self.cached().episode
    }

    /// Restarts the runs from time zero, so that their texts are regenerated in the current language.
    pub fn reopen(&self) {
        self.first_run.borrow_mut().reopen();
        if let Some(second) = &*self.second_run.borrow() {
            second.borrow_mut().reopen();
        }
        if let Some(baseline) = self.baseline() {
            let mut cached = baseline.cached.borrow_mut();
            let cursor = cached.run.now();
            cached.reopen();
            cached.seek(cursor);
        }
        self.reset_comparison();
    }

    /// Makes the narration say how the first run differs from `story`. For stories that a URL has edited, rather than the user.
    pub fn narrate_changes_from(&self, story: Box<dyn Run>) {
        self.first_run.borrow_mut().narrate_changes_from(story);
    }

    /// The later of the two runs' values of `time_in`, as a cursor time.
    fn latest_of_runs(&self, time_in: fn(&dyn Run) -> SimTime) -> SimTime {
        let in_first = self.with_run(|run, _| time_in(run));
        let in_second = self.with_second_run(|run, _| self.to_cursor_time(time_in(run)));
        in_first.max(in_second.unwrap_or_default())
    }

    /// Borrows the first run and its caches.
    pub fn cached(&self) -> Ref<'_, CachedRun> {
        self.first_run.borrow()
    }

    /// Mutably borrows the first run and its caches.
    pub fn cached_mut(&self) -> RefMut<'_, CachedRun> {
        self.first_run.borrow_mut()
    }

    /// Calls `f` with the first run and its index.
    pub fn with_run<T>(&self, f: impl FnOnce(&dyn Run, &SceneIndex) -> T) -> T {
        let cached = self.cached();
        f(cached.run.as_ref(), &cached.index)
    }

    /// Brings the pacing up to date, and calls `f` with it. Panics if `f` calls this method again.
    pub fn with_pacing<T>(&self, f: impl FnOnce(&Pacing) -> T) -> T {
        let mut pacing = self.pacing.borrow_mut();
        if !pacing.has_episode()
            && let Some(episode) = self.episode()
        {
            *pacing = self.with_run(|run, _| Pacing::for_episode(run, episode.start, episode.end));
        }
        self.with_run(|first, _| {
            self.with_second_run(|second, _| pacing.update(&[first, second]))
                .unwrap_or_else(|| pacing.update(&[first]));
        });
        f(&pacing)
    }

    /// Whether the run is the playground's live traffic, which plays at a constant rate and without stops.
    pub fn is_live_traffic(&self) -> bool {
        self.with_run(|run, _| {
            run_index::DisplayOptions::for_scenario(run.scenario()).constant_speed
        })
    }

    /// The results of `f` for the first run, and for the second run if there is one.
    pub fn map_runs<T>(&self, f: impl Fn(&dyn Run, &SceneIndex) -> T) -> impl Iterator<Item = T> {
        iter::once(self.with_run(&f)).chain(self.with_second_run(&f))
    }

    /// The cursor. Once the shorter of two runs has ended, this is the position of the longer one.
    pub fn now(&self) -> SimTime {
        self.latest_of_runs(|run| run.now())
    }

    /// Moves the cursor to `to`, simulating as far as needed.
    pub fn seek(&self, to: SimTime) {
        self.first_run.borrow_mut().seek(to);
        if let Some(second) = &*self.second_run.borrow() {
            second.borrow_mut().seek(self.to_second_run_time(to));
        }
    }

    /// Why the run ended (of two runs, the second); `None` unless the cursor is at the end of every run.
    pub fn end_reason(&self) -> Option<End> {
        let first_reason = self.cached().end_reason()?;
        match &*self.second_run.borrow() {
            Some(second) => second.borrow().end_reason(),
            None => Some(first_reason),
        }
    }

    /// Whether every run is simulated to its end.
    pub fn is_fully_simulated(&self) -> bool {
        self.map_runs(|run, _| run.ended()).all(|end| end.is_some())
    }

    /// Whether every run is simulated up to `at`, so that a seek to that time is fast.
    pub fn is_simulated_until(&self, at: SimTime) -> bool {
        let second_run = self.second_run.borrow();
        let second = second_run.as_ref();
        self.cached().is_simulated_until(at)
            && second.is_none_or(|second| second.borrow().is_simulated_until(at))
    }

    /// Simulates every run to its end, without moving the cursor.
    pub fn simulate_to_end(&self) {
        // With a frozen wall clock, the budget never runs out.
        self.simulate_ahead(&|| 0.0);
    }

    /// Simulates each run further for a short while, without moving the cursor. `now_ms` reads the wall clock.
    pub fn simulate_ahead(&self, now_ms: &dyn Fn() -> f64) {
        self.simulate_ahead_for(SIMULATE_AHEAD_BUDGET_MS, now_ms);
    }

    /// Simulates each run further for about `budget_ms` of wall time, which `now_ms` reads, without moving the cursor.
    pub fn simulate_ahead_for(&self, budget_ms: f64, now_ms: &dyn Fn() -> f64) {
        self.first_run
            .borrow_mut()
            .simulate_ahead(budget_ms, now_ms);
        if let Some(second) = &*self.second_run.borrow() {
            second.borrow_mut().simulate_ahead(budget_ms, now_ms);
        }
    }

    /// The timeline markers of the first run, then those of the second run if there is one. Each run uses its own time.
    pub fn markers(&self) -> Vec<Rc<[Marker]>> {
        let second_run = self.second_run.borrow();
        let of_second = second_run.as_ref().map(|second| second.borrow().markers());
        let of_first = self.cached().markers();
        iter::once(of_first).chain(of_second).collect()
    }

    /// The length of the timeline, which is that of the longer run.
    pub fn length_us(&self) -> u64 {
        self.latest_of_runs(|run| SimTime(scene::length_us(run))).0
    }
}
