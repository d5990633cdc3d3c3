//! The open run, and optionally a second run that is compared with it, under one cursor (the playback position).
//! [`Simulation`] moves the cursor, simulates ahead of it, and finds the times at which playback pauses.
//!
//! Times are cursor times, which is the first run's simulated time. Once two runs are aligned, the second run's time differs
//! from it, so that the same client operation plays in both at once. Searches cover only the part simulated so far.

use std::cell::{Ref, RefCell, RefMut};
use std::iter;
use std::rc::Rc;

use replication::primitives::time::SimTime;
use replication::run::{End, Run};
use replication::scenario::PlaygroundScene;
use scene::timeline::{Alignment, Marker, Pacing};
use scene::{Course, EarlierWait, SceneIndex};

use crate::cached_run::{CachedRun, Known};
use crate::clock::Pace;
use crate::episode::{Episode, Finished};
use crate::stops::Stopped;
use crate::violations::{next_violation, previous_violation, violation_at, violation_at_cursor};

/// How much further single-stepping simulates at a time while it finds no next event.
const STEP_SLICE_US: u64 = 20_000;
/// How many slices single-stepping simulates before it gives up.
const STEP_SLICES_MAX: u32 = 500;
/// The default wall time for simulating ahead, per call and run.
const SIMULATE_AHEAD_BUDGET_MS: f64 = 60.0;

/// Searches one run for an event before or after a given time. Takes and returns that run's own time.
type EventSearch = dyn Fn(&dyn Run, &SceneIndex, SimTime) -> Option<SimTime>;

/// One run, or two runs side by side, with a shared cursor.
pub struct Simulation {
    first_run: Rc<RefCell<CachedRun>>,
    second_run: RefCell<Option<Rc<RefCell<CachedRun>>>>,
    comparison: RefCell<Option<CachedComparison>>,
    /// Maps cursor time to screen time (the time that playback takes at 1×).
    pacing: RefCell<Pacing>,
    baseline: RefCell<Option<Baseline>>,
    /// Maps cursor time to the second run's time. While this is `None`, the two are equal.
    alignment: RefCell<Option<Alignment>>,
}

/// Whether and where the two runs diverge, valid until either run is simulated further.
struct CachedComparison {
    first_progress: Known,
    second_progress: Known,
    result: Course,
}

/// The playground's run from before a change of settings, for a before-and-after view. Unlike a second run, it is not played.
#[derive(Clone)]
pub struct Baseline {
    /// The earlier run, with its cursor at the result to compare with.
    pub cached: Rc<RefCell<CachedRun>>,
    /// The labels of the new run and of the baseline, in this order; `None` unless the timeline shows both runs.
    pub labels: Option<[&'static str; 2]>,
}

impl Simulation {
    /// A simulation of a single run.
    pub fn of(run: Box<dyn Run>) -> Self {
        Simulation {
            first_run: Rc::new(RefCell::new(CachedRun::of(run))),
            second_run: RefCell::default(),
            comparison: RefCell::default(),
            pacing: RefCell::default(),
            baseline: RefCell::default(),
            alignment: RefCell::default(),
        }
    }

    /// The simulation in which `run` replaces the first run after an edit. It keeps the layout and the second run.
    pub fn successor(&self, run: Box<dyn Run>) -> Self {
        let baseline = self.baseline_for_successor(run.as_ref());
        Simulation {
            first_run: Rc::new(RefCell::new(CachedRun::after(&self.first_run, run))),
            second_run: self.second_run.clone(),
            comparison: RefCell::default(),
            pacing: RefCell::default(),
            baseline: RefCell::new(baseline),
            alignment: RefCell::default(),
        }
    }

    /// The last playground run that had a violation at the cursor, if `next` can be compared with it.
    fn baseline_for_successor(&self, next: &dyn Run) -> Option<Baseline> {
        let cached = self.cached();
        let current = cached.run.as_ref();
        let is_comparable = PlaygroundScene::of(current.scenario()).is_some()
            && Episode::scene_of(next.scenario()).is_some()
            && current.seed() == next.seed();
        if !is_comparable {
            return None;
        }
        if violation_at_cursor(current).is_none() {
            // A baseline with labels was set for the current run only.
            return self.baseline().filter(|baseline| baseline.labels.is_none());
        }
        Some(Baseline {
            cached: Rc::clone(&self.first_run),
            labels: None,
        })
    }

    /// The earlier playground run that this run is compared with.
    pub fn baseline(&self) -> Option<Baseline> {
        self.baseline.borrow().clone()
    }

    /// Replaces the baseline with a run and its [`labels`](Baseline::labels). `None`, or a run without an episode, clears it.
    pub fn set_baseline(&self, baseline: Option<(Box<dyn Run>, [&'static str; 2])>) {
        self.baseline.take();
        let Some((run, labels)) = baseline else {
            return;
        };
        let mut earlier = CachedRun::of(run);
        earlier.seek(SimTime(u64::MAX));
        let Some(episode) = earlier.episode else {
            return;
        };
        let [_, baseline_label] = labels;
        let acknowledged_write =
            Finished::of(earlier.run.as_ref(), episode.write).filter(|write| write.is_written());
        self.cached_mut().index.earlier_wait = acknowledged_write.map(|write| EarlierWait {
            op: episode.write,
            name: baseline_label,
            us: write.took_us(),
        });
        earlier.seek(episode.end);
        self.baseline.replace(Some(Baseline {
            cached: Rc::new(RefCell::new(earlier)),
            labels: Some(labels),
        }));
    }

    /// The episode (a payment and its result) of a playground run; `None` while there is a second run.
    pub fn episode(&self) -> Option<Episode> {
        if self.is_pair() {
            return None;
        }
        self.cached().episode
    }

    /// Restarts the runs from time zero, so that their texts are regenerated in the current language.
    pub fn open_again(&self) {
        self.first_run.borrow_mut().open_again();
        if let Some(second) = &*self.second_run.borrow() {
            second.borrow_mut().open_again();
        }
        if let Some(baseline) = self.baseline() {
            let mut cached = baseline.cached.borrow_mut();
            let cursor = cached.run.now();
            cached.open_again();
            cached.seek(cursor);
        }
        self.reset_comparison();
    }

    /// Makes the narration say how the first run differs from `story`. For stories that a URL has edited, rather than the user.
    pub fn tell_like(&self, story: Box<dyn Run>) {
        self.first_run.borrow_mut().tell_like(story);
    }

    /// Makes the first run of `other` the second run here; `None` removes the second run. Call [`seek`](Self::seek)
    /// afterwards, to bring the second run to the cursor.
    pub fn put_beside(&self, other: Option<&Simulation>) {
        let second_run = other.map(|other| other.first_run.clone());
        self.second_run.replace(second_run);
        self.reset_comparison();
    }

    /// Drops what was derived from the two runs, and takes the baseline off the timeline.
    fn reset_comparison(&self) {
        if let Some(baseline) = &mut *self.baseline.borrow_mut() {
            baseline.labels = None;
        }
        self.comparison.take();
        self.pacing.take();
        self.alignment.take();
    }

    /// Aligns the two runs by their client operations, once both are fully simulated. Returns whether this call aligned
    /// them, in which case the caller must [`seek`](Self::seek) again.
    pub fn align(&self) -> bool {
        if self.alignment.borrow().is_some() || !self.is_known() {
            return false;
        }
        let divergence = self.parting();
        let alignment = self.with(|first, _| {
            self.with_beside(|second, _| Alignment::of(first, second, divergence))
        });
        let Some(alignment) = alignment else {
            return false;
        };
        self.pacing.replace(Pacing::aligned(alignment.clone()));
        self.alignment.replace(Some(alignment));
        // New markers make the timeline render again.
        self.cached_mut().invalidate_markers();
        true
    }

    /// Converts a cursor time to the second run's time.
    fn to_second_run_time(&self, cursor: SimTime) -> SimTime {
        match &*self.alignment.borrow() {
            Some(alignment) => alignment.second(cursor),
            None => cursor,
        }
    }

    /// The earliest cursor time at which the second run has reached `second_run_time`.
    pub fn to_cursor_time(&self, second_run_time: SimTime) -> SimTime {
        match &*self.alignment.borrow() {
            Some(alignment) => alignment.cursor(second_run_time),
            None => second_run_time,
        }
    }

    /// Converts the cursor's `pace` to the pace of the second run's time.
    pub fn pace_of_second(&self, pace: Pace) -> Pace {
        let now = self.now();
        let until = self.to_second_run_time(pace.until);
        let second_run_us = until.0.saturating_sub(self.to_second_run_time(now).0);
        let cursor_us = pace.until.0.saturating_sub(now.0).max(1);
        Pace {
            us_per_ms: pace.us_per_ms * second_run_us as f64 / cursor_us as f64,
            until,
            ..pace
        }
    }

    /// The earliest time after `from` that `search` finds in either run.
    fn earliest_after(&self, from: SimTime, search: &EventSearch) -> Option<SimTime> {
        let in_first = self.with(|run, index| search(run, index, from));
        let in_second = self
            .with_beside(|run, index| search(run, index, self.to_second_run_time(from)))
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
        let in_first = self.with(|run, index| search(run, index, now));
        let in_second = self
            .with_beside(|run, index| search(run, index, second_run_now))
            .flatten()
            .map(|at| self.to_cursor_time(at));
        in_first.max(in_second)
    }

    /// The later of the two runs' values of `time_in`, as a cursor time.
    fn latest_of_runs(&self, time_in: fn(&dyn Run) -> SimTime) -> SimTime {
        let in_first = self.with(|run, _| time_in(run));
        let in_second = self.with_beside(|run, _| self.to_cursor_time(time_in(run)));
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
    pub fn with<T>(&self, f: impl FnOnce(&dyn Run, &SceneIndex) -> T) -> T {
        let cached = self.cached();
        f(cached.run.as_ref(), &cached.index)
    }

    /// Calls `f` with the second run and its index, if there is a second run.
    pub fn with_beside<T>(&self, f: impl FnOnce(&dyn Run, &SceneIndex) -> T) -> Option<T> {
        let second_run = self.second_run.borrow();
        let cached = second_run.as_ref()?.borrow();
        Some(f(cached.run.as_ref(), &cached.index))
    }

    /// Brings the pacing up to date, and calls `f` with it. Panics if `f` calls this method again.
    pub fn with_pacing<T>(&self, f: impl FnOnce(&Pacing) -> T) -> T {
        let mut pacing = self.pacing.borrow_mut();
        if !pacing.has_episode()
            && let Some(episode) = self.episode()
        {
            *pacing = self.with(|run, _| Pacing::of_episode(run, episode.start, episode.end));
        }
        self.with(|first, _| {
            self.with_beside(|second, _| pacing.update(&[first, second]))
                .unwrap_or_else(|| pacing.update(&[first]));
        });
        f(&pacing)
    }

    /// Whether the run plays at a constant rate and without pauses, as the playground's live traffic does.
    pub fn is_steady(&self) -> bool {
        self.with(|run, _| scene::SceneOptions::of(run.scenario()).steady_clock)
    }

    /// Whether there is a second run.
    pub fn is_pair(&self) -> bool {
        self.second_run.borrow().is_some()
    }

    /// The results of `f` for the first run, and for the second run if there is one.
    pub fn each<T>(&self, f: impl Fn(&dyn Run, &SceneIndex) -> T) -> impl Iterator<Item = T> {
        iter::once(self.with(&f)).chain(self.with_beside(&f))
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
    pub fn over(&self) -> Option<End> {
        let first_reason = self.cached().over()?;
        match &*self.second_run.borrow() {
            Some(second) => second.borrow().over(),
            None => Some(first_reason),
        }
    }

    /// Whether every run is simulated to its end.
    pub fn is_known(&self) -> bool {
        self.each(|run, _| run.ended()).all(|end| end.is_some())
    }

    /// Whether every run is simulated up to `at`, so that a seek to that time is fast.
    pub fn is_known_at(&self, at: SimTime) -> bool {
        let second_run = self.second_run.borrow();
        let second = second_run.as_ref();
        self.cached().is_known_at(at) && second.is_none_or(|second| second.borrow().is_known_at(at))
    }

    /// Simulates every run to its end, without moving the cursor.
    pub fn run_to_end(&self) {
        // With a frozen wall clock, the budget never runs out.
        self.look_ahead(&|| 0.0);
    }

    /// Simulates each run further for a short while, without moving the cursor. `now_ms` reads the wall clock.
    pub fn look_ahead(&self, now_ms: &dyn Fn() -> f64) {
        self.look_ahead_for(SIMULATE_AHEAD_BUDGET_MS, now_ms);
    }

    /// Simulates each run further for about `budget_ms` of wall time, which `now_ms` reads, without moving the cursor.
    pub fn look_ahead_for(&self, budget_ms: f64, now_ms: &dyn Fn() -> f64) {
        self.first_run.borrow_mut().look_ahead(budget_ms, now_ms);
        if let Some(second) = &*self.second_run.borrow() {
            second.borrow_mut().look_ahead(budget_ms, now_ms);
        }
    }

    /// The earliest [`CachedRun::next_violation_stop`] of either run.
    fn next_violation_stop(&self, after: SimTime) -> Option<SimTime> {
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
        if self.is_pair() || self.is_steady() {
            return None;
        }
        self.cached().next_narration(after)
    }

    /// The pause at the end of the episode, if that is later than `after`.
    fn episode_end_stop(&self, after: SimTime) -> Option<(SimTime, Stopped)> {
        let episode = self.episode().filter(|episode| episode.end > after)?;
        let has_violation = self
            .with(|run, _| violation_at(run, episode.end).is_some() || episode.loss(run).is_some());
        if has_violation {
            Some((episode.end, Stopped::Violation))
        } else {
            Some((episode.end, Stopped::Result))
        }
    }

    /// When and why playback next pauses by itself: for a violation, a line of narration, or the result of an episode.
    /// The end of the run does not count.
    pub fn next_stop(&self, after: SimTime) -> Option<(SimTime, Stopped)> {
        // If several stops are at the same time, the first in this list gives the reason.
        let stops = [
            self.next_violation_stop(after)
                .map(|at| (at, Stopped::Violation)),
            self.next_narration_stop(after)
                .map(|at| (at, Stopped::Told)),
            self.episode_end_stop(after),
        ];
        stops.into_iter().flatten().min_by_key(|(at, _)| *at)
    }

    /// The screen time from the cursor to the next pause, or else to the end. `None` if neither is simulated yet, or if the
    /// run has no narration.
    pub fn rest_ms(&self) -> Option<f64> {
        if !self.with(scene::is_told) {
            return None;
        }
        let now = self.now();
        let until = match self.next_stop(now) {
            Some((at, _)) => at,
            None if self.is_known() => SimTime(self.length_us()),
            None => return None,
        };
        Some(self.with_pacing(|pacing| pacing.screen_ms(until) - pacing.screen_ms(now)))
    }

    /// The time of the first violation after the cursor, whether or not playback pauses there.
    pub fn violation_ahead(&self) -> Option<SimTime> {
        self.earliest_after(self.now(), &|run, _, at| next_violation(run, at))
    }

    /// The time of the last violation before the cursor.
    pub fn violation_behind(&self) -> Option<SimTime> {
        self.latest_before_cursor(&|run, _, at| previous_violation(run, at))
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
    pub fn step(&self) -> Option<SimTime> {
        let from = self.now();
        for _ in 0..STEP_SLICES_MAX {
            if let Some(event) = self.next_event(from) {
                return Some(event);
            }
            if self.over().is_some() {
                break;
            }
            match self.with(|run, _| run.ended()) {
                Some((_, end)) if !self.is_pair() => return Some(end),
                _ => self.seek(self.now().after_us(STEP_SLICE_US)),
            }
        }
        let reached = self.now();
        (reached > from).then_some(reached)
    }

    /// Moves the cursor to `to`, or only to the first stop on the way. Returns the reason for that stop, if there was one.
    pub fn advance(&self, to: SimTime) -> Option<Stopped> {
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

    /// The nearest key moments before and after the cursor, in this order. Key moments are where a presenter would pause:
    /// the start, lines of narration, first violations and the end.
    pub fn beats(&self) -> (Option<SimTime>, Option<SimTime>) {
        let now = self.now();
        let mut key_moments = self.with(scene::beats);
        if let Some(of_second) = self.with_beside(scene::beats) {
            let of_second = of_second.into_iter().map(|at| self.to_cursor_time(at));
            key_moments = scene::beats_of_both(key_moments, self.parting(), of_second.collect());
            // The merge drops moments that are close to one of the first run, but the end must stay.
            if self.is_known() {
                key_moments.push(SimTime(self.length_us()));
            }
        }
        let previous = key_moments.iter().rfind(|at| **at < now);
        let next = key_moments.iter().find(|at| **at > now);
        (previous.copied(), next.copied())
    }

    /// Whether and where the second run diverges from the first; `None` without a second run.
    pub fn course(&self) -> Option<Course> {
        let second_run = self.second_run.borrow();
        let second = second_run.as_ref()?.borrow();
        let first = self.cached();
        let mut cache = self.comparison.borrow_mut();
        if let Some(cached) = &*cache
            && cached.first_progress == first.known()
            && cached.second_progress == second.known()
        {
            return Some(cached.result.clone());
        }
        let result = scene::course(
            (first.run.as_ref(), &first.index),
            (second.run.as_ref(), &second.index),
        );
        *cache = Some(CachedComparison {
            first_progress: first.known(),
            second_progress: second.known(),
            result: result.clone(),
        });
        Some(result)
    }

    /// The time at which the second run diverges from the first, if it does.
    pub fn parting(&self) -> Option<SimTime> {
        match self.course()? {
            Course::Parted { at_us, .. } => Some(SimTime(at_us)),
            _ => None,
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

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::promise::{PromiseId, State};
    use replication::run;
    use replication::trace::Kind;
    use scene::narration::compare;
    use scene::timeline::hop_us;
    use serde_json::json;
    use trials::shipped;

    use super::*;

    fn open(time_ms: u64) -> Simulation {
        let scenario = shipped::one("double-transfer");
        let shorter = scenario.with("/limits/time_ms", json!(time_ms));
        let scenario = Arc::new(shorter.expect("a run may be short"));
        Simulation::of(run::open(scenario.clone(), scenario.seed))
    }

    /// A wall clock that stands still, so that simulating ahead never runs out of budget.
    const FROZEN_CLOCK: &dyn Fn() -> f64 = &|| 0.0;

    #[test]
    fn two_runs_share_a_cursor_and_end_with_the_longer_one() {
        let first = open(20);
        let second = open(40);
        first.put_beside(Some(&second));
        assert!(!first.is_known_at(SimTime(u64::MAX)));
        first.look_ahead(FROZEN_CLOCK);
        assert!(first.is_known_at(SimTime(u64::MAX)));
        first.seek(SimTime(30_000));
        assert!(first.cached().over().is_some() && first.over().is_none());
        assert_eq!(first.now(), SimTime(30_000));
        assert_eq!(second.now(), first.now());
        first.seek(SimTime(u64::MAX));
        assert!(first.over().is_some());
        assert!(first.length_us() >= 40_000);
    }

    /// A simulation of `story`, and one of the story with a setting changed. The latter is the former's aligned second run.
    fn aligned_pair(
        story: &str,
        pointer: &str,
        value: serde_json::Value,
    ) -> Option<(Simulation, Simulation)> {
        let scenario = shipped::one(story);
        let changed = Arc::new(scenario.with(pointer, value).ok()?);
        let first = Simulation::of(run::open(scenario.clone(), scenario.seed));
        let second = Simulation::of(run::open(changed.clone(), changed.seed));
        first.put_beside(Some(&second));
        assert!(!first.align(), "nothing is simulated yet");
        first.look_ahead(FROZEN_CLOCK);
        assert!(first.align() && !first.align());
        Some((first, second))
    }

    fn paired_with_sync_mode(story: &str) -> Option<(Simulation, Simulation)> {
        aligned_pair(story, "/protocol/ack", json!({ "mode": "sync" }))
    }

    fn verdicts(simulation: &Simulation) -> [(PromiseId, State); 2] {
        let both = simulation
            .with(|first, _| simulation.with_beside(|second, _| compare::verdicts(first, second)));
        both.expect("there are two runs")
    }

    #[test]
    fn at_a_violation_the_aligned_second_run_shows_the_same_read() {
        let (first, second) = paired_with_sync_mode("double-transfer").expect("it has a leader");
        let promise = PromiseId::ReadYourWrites;
        assert_eq!(verdicts(&first), [(promise, State::Unknown); 2]);
        assert_eq!(first.advance(SimTime(u64::MAX)), Some(Stopped::Violation));
        let read = |run: &dyn Run, _: &SceneIndex| {
            let mut now = run.records().iter().filter(|record| record.at == run.now());
            now.find_map(|record| match record.kind {
                Kind::Saw { op, .. } => Some(op),
                _ => None,
            })
        };
        assert!(first.with(read).is_some());
        assert_eq!(first.with(read), second.with(read));
        assert_eq!(first.now(), first.with(|run, _| run.now()));
        assert!(second.now() > first.now());
        assert_eq!(
            verdicts(&first),
            [(promise, State::Broken), (promise, State::Kept)]
        );
    }

    #[test]
    fn aligned_runs_show_the_same_crash_at_once() {
        let semi_sync = json!({ "mode": "semi_sync", "k": 1, "timeout_ms": 1000 });
        let (first, second) =
            aligned_pair("leader-crash-async", "/protocol/ack", semi_sync).expect("a pair");
        let crash = |run: &dyn Run, _: &SceneIndex| {
            let mut records = run.records().iter();
            records
                .find_map(|record| matches!(record.kind, Kind::Crashed { .. }).then_some(record.at))
        };
        first.seek(first.with(crash).expect("the leader crashes"));
        assert_eq!(Some(second.now()), second.with(crash));
    }

    #[test]
    fn cursor_reaches_each_violation_of_an_aligned_second_run_and_the_end() {
        let mut pairs = 0;
        let mut stops = 0;
        for (story, _) in shipped::all() {
            let Some((story_run, simulation)) = paired_with_sync_mode(&story) else {
                continue;
            };
            // Swap the runs, so that the second run is the one with violations.
            story_run.put_beside(None);
            simulation.put_beside(Some(&story_run));
            assert!(simulation.align());
            pairs += 1;
            let mut after = SimTime::ZERO;
            while let Some(at) = story_run.next_violation_stop(after) {
                simulation.seek(simulation.to_cursor_time(at));
                assert_eq!(story_run.now(), at, "{story}");
                after = at;
                stops += 1;
            }
            let first_hop = story_run.with(|run, _| {
                let mut records = run.records().iter();
                records.find_map(|record| {
                    Some(record.at..record.at.after_us(hop_us(record, run.scenario())?))
                })
            });
            let screen_ms = |at| {
                simulation.with_pacing(|pacing| pacing.screen_ms(simulation.to_cursor_time(at)))
            };
            if let Some(hop) = first_hop {
                assert!(screen_ms(hop.end) - screen_ms(hop.start) > 400.0, "{story}");
            }
            simulation.seek(SimTime(simulation.length_us()));
            assert!(simulation.over().is_some(), "{story}");
        }
        assert!(pairs > 10 && stops > 10, "{pairs} pairs, {stops} stops");
    }

    #[test]
    fn stepping_back_through_aligned_runs_undoes_stepping_forward() {
        let (first, _second) = paired_with_sync_mode("double-transfer").expect("it has a leader");
        let mut before = first.now();
        while let Some(to) = first.next_event(before) {
            first.seek(to);
            assert_eq!((first.now(), first.previous_event()), (to, before));
            before = to;
        }
        assert!(before > SimTime::ZERO);
    }

    #[test]
    fn advance_stops_at_the_first_violation() {
        let simulation = open(60_000);
        simulation.look_ahead(FROZEN_CLOCK);
        let violation = simulation.next_violation_stop(SimTime::ZERO);
        let violation = violation.expect("a promise is broken in this story");
        assert_eq!(simulation.advance(SimTime(violation.0 - 1)), None);
        let stopped = simulation.advance(SimTime(violation.0 + 5000));
        assert_eq!(stopped, Some(Stopped::Violation));
        assert_eq!(simulation.now(), violation);
        assert_eq!(
            simulation.violation_ahead().filter(|at| *at <= violation),
            None
        );
    }

    #[test]
    fn stepping_goes_from_event_to_event_until_the_end() {
        let simulation = open(60_000);
        let mut stops = vec![simulation.now()];
        while let Some(to) = simulation.step() {
            assert!(to > stops[stops.len() - 1]);
            simulation.seek(to);
            stops.push(to);
        }
        assert!(stops.len() > 5 && simulation.over().is_some());
        simulation.seek(stops[3]);
        assert_eq!(simulation.previous_event(), stops[2]);
    }

    #[test]
    fn key_moments_lead_from_the_start_and_back() {
        let simulation = open(60_000);
        simulation.look_ahead(FROZEN_CLOCK);
        let (previous, next) = simulation.beats();
        assert_eq!(previous, None);
        simulation.seek(next.expect("something happens"));
        let (previous, _) = simulation.beats();
        assert_eq!(previous, Some(SimTime::ZERO));
    }
}
