//! The simulation of the open run, and of a second run beside it, with one cursor. It finds the moments that are worth
//! seeing, and moves the cursor there.
//!
//! All moments here are places of the cursor, which is the first run's time. The second run has a time of its own.

use std::cell::{Ref, RefCell, RefMut};
use std::iter;
use std::rc::Rc;

use replication::primitives::time::SimTime;
use replication::run::{End, Run};
use scene::timeline::{Alignment, Marker, Pacing};
use scene::{Course, EarlierWait, SceneIndex};

use crate::cached_run::{CachedRun, Known};
use crate::clock::Pace;
use crate::episode::{Episode, Finished};
use crate::stops::Stopped;
use crate::violations::{next_violation, previous_violation, violation_at, violation_at_cursor};

/// How far a step looks ahead at once if nothing more is known, in microseconds.
const STEP_US: u64 = 20_000;
/// How often a step looks ahead before it gives up.
const STEPS_MAX: u32 = 500;
/// How long looking ahead may take, in milliseconds.
const LOOK_AHEAD_MS: f64 = 60.0;

/// Looks for a moment of a run, before or after a given one.
type Find = dyn Fn(&dyn Run, &SceneIndex, SimTime) -> Option<SimTime>;

/// A run, and the second run beside it, if there is one.
pub struct Simulation {
    own: Rc<RefCell<CachedRun>>,
    beside: RefCell<Option<Rc<RefCell<CachedRun>>>>,
    /// Where the two runs diverge, and how much of both was known when that was computed.
    course: RefCell<Option<((Known, Known), Course)>>,
    pacing: RefCell<Pacing>,
    /// In the playground: the round that this one is compared with.
    baseline: RefCell<Option<Baseline>>,
    /// `None` until the runs are aligned. So long they share a clock.
    alignment: RefCell<Option<Alignment>>,
}

/// The round of the playground before a change.
#[derive(Clone)]
pub struct Baseline {
    /// Its run, with the cursor at the result that is compared.
    pub cached: Rc<RefCell<CachedRun>>,
    /// The labels of the new round and of this one, if the timeline shows both.
    pub labels: Option<[&'static str; 2]>,
}

impl Simulation {
    /// Watches a single run that is not known yet.
    pub fn of(run: Box<dyn Run>) -> Self {
        Simulation {
            own: Rc::new(RefCell::new(CachedRun::of(run))),
            beside: RefCell::default(),
            course: RefCell::default(),
            pacing: RefCell::default(),
            baseline: RefCell::default(),
            alignment: RefCell::default(),
        }
    }

    /// The simulation of the run that replaces this one. It keeps the layout, the second run, and what it is compared with.
    pub fn successor(&self, run: Box<dyn Run>) -> Self {
        let is_comparable = self.with(|old, _| {
            replication::scenario::PlaygroundScene::of(old.scenario()).is_some()
                && Episode::scene_of(run.scenario()).is_some()
                && old.seed() == run.seed()
        });
        // After several changes at one event, the round is compared with the last one that had a violation there.
        let baseline = match self.with(|old, _| violation_at_cursor(old)) {
            Some(_) => Some(Baseline {
                cached: Rc::clone(&self.own),
                labels: None,
            }),
            None => self.baseline().filter(|baseline| baseline.labels.is_none()),
        };
        Simulation {
            own: Rc::new(CachedRun::after(&self.own, run).into()),
            beside: self.beside.clone(),
            baseline: baseline.filter(|_| is_comparable).into(),
            course: RefCell::default(),
            pacing: RefCell::default(),
            alignment: RefCell::default(),
        }
    }

    /// The round that this one is compared with.
    pub fn baseline(&self) -> Option<Baseline> {
        self.baseline.borrow().clone()
    }

    /// Compares the episode with that of another round, under these labels, or with none.
    pub fn set_baseline(&self, before: Option<(Box<dyn Run>, [&'static str; 2])>) {
        self.baseline.take();
        let Some((run, labels)) = before else { return };
        let mut earlier = CachedRun::of(run);
        earlier.seek(SimTime(u64::MAX));
        let Some(episode) = earlier.episode else {
            return;
        };
        let write =
            Finished::of(earlier.run.as_ref(), episode.write).filter(|write| write.is_written());
        self.cached_mut().index.earlier_wait = write.map(|write| EarlierWait {
            op: episode.write,
            name: labels[1],
            us: write.took_us(),
        });
        earlier.seek(episode.end);
        self.baseline.replace(Some(Baseline {
            cached: Rc::new(earlier.into()),
            labels: Some(labels),
        }));
    }

    /// The episode of a round that is watched alone.
    pub fn episode(&self) -> Option<Episode> {
        self.cached().episode.filter(|_| !self.is_pair())
    }

    /// Opens both runs again, at their start, so that their words are in the language that is in use now.
    pub fn open_again(&self) {
        for cached in iter::once(&self.own).chain(&*self.beside.borrow()) {
            cached.borrow_mut().open_again();
        }
        if let Some(baseline) = self.baseline() {
            let mut cached = baseline.cached.borrow_mut();
            let at = cached.run.now();
            cached.open_again();
            cached.seek(at);
        }
        self.forget_pair();
    }

    /// Compares this run with the story that a link has changed, so that the narration says what is different.
    pub fn tell_like(&self, story: Box<dyn Run>) {
        self.own.borrow_mut().tell_like(story);
    }

    /// Puts the run of `other` beside this one. `None` removes the second run. Call [`seek`](Self::seek) then, because
    /// the second run has a cursor of its own so far.
    pub fn put_beside(&self, other: Option<&Simulation>) {
        self.beside.replace(other.map(|other| other.own.clone()));
        self.forget_pair();
    }

    fn forget_pair(&self) {
        if let Some(baseline) = &mut *self.baseline.borrow_mut() {
            baseline.labels = None;
        }
        self.course.take();
        self.pacing.take();
        self.alignment.take();
    }

    /// Aligns the two runs by what their people do, once both are known to their ends. Returns whether that has
    /// happened just now. Then call [`seek`](Self::seek).
    pub fn align(&self) -> bool {
        if self.alignment.borrow().is_some() || !self.is_known() {
            return false;
        }
        let parting = self.parting();
        let of = |first: &dyn Run| self.with_beside(|it, _| Alignment::of(first, it, parting));
        let Some(alignment) = self.with(|first, _| of(first)) else {
            return false;
        };
        self.pacing.replace(Pacing::aligned(alignment.clone()));
        self.alignment.replace(Some(alignment));
        // The time line is drawn again when it gets new markers.
        self.cached_mut().forget_markers();
        true
    }

    /// The moment of the second run at a place of the cursor.
    fn second(&self, cursor: SimTime) -> SimTime {
        let alignment = self.alignment.borrow();
        alignment.as_ref().map_or(cursor, |it| it.second(cursor))
    }

    /// The first place of the cursor at which a moment of the second run has come.
    pub fn cursor(&self, second: SimTime) -> SimTime {
        let alignment = self.alignment.borrow();
        alignment.as_ref().map_or(second, |it| it.cursor(second))
    }

    /// How the second run's time passes while the cursor moves at a pace.
    pub fn pace_of_second(&self, pace: Pace) -> Pace {
        let now = self.now();
        let until = self.second(pace.until);
        let second_us = until.0.saturating_sub(self.second(now).0);
        let cursor_us = pace.until.0.saturating_sub(now.0).max(1);
        Pace {
            us_per_ms: pace.us_per_ms * second_us as f64 / cursor_us as f64,
            until,
            ..pace
        }
    }

    /// The first moment after `from` that `find` returns for either run. It gets the run's own time.
    fn first_after(&self, from: SimTime, find: &Find) -> Option<SimTime> {
        let own = self.with(|run, index| find(run, index, from));
        let other = self.with_beside(|run, index| find(run, index, self.second(from)));
        let other = other.flatten().map(|at| self.cursor(at));
        own.into_iter().chain(other).min()
    }

    /// The last moment before the cursor that `find` returns for either run. It gets the run's own time.
    fn last_before(&self, find: &Find) -> Option<SimTime> {
        let now = self.now();
        // One microsecond of the cursor may be several of the second run. None of those is before the cursor.
        let second = self.second(SimTime(now.0.checked_sub(1)?)).after_us(1);
        let own = self.with(|run, index| find(run, index, now));
        let other = self.with_beside(|run, index| find(run, index, second));
        own.max(other.flatten().map(|at| self.cursor(at)))
    }

    /// The later of two moments, one of each run.
    fn later(&self, of: fn(&dyn Run) -> SimTime) -> SimTime {
        let other = self.with_beside(|run, _| self.cursor(of(run)));
        self.with(|run, _| of(run)).max(other.unwrap_or_default())
    }

    /// The run, with what the screen caches about it.
    pub fn cached(&self) -> Ref<'_, CachedRun> {
        self.own.borrow()
    }

    /// The same, to be changed.
    pub fn cached_mut(&self) -> RefMut<'_, CachedRun> {
        self.own.borrow_mut()
    }

    /// Calls `look` with the run.
    pub fn with<T>(&self, look: impl FnOnce(&dyn Run, &SceneIndex) -> T) -> T {
        let cached = self.cached();
        look(cached.run.as_ref(), &cached.index)
    }

    /// Calls `look` with the second run, if there is one.
    pub fn with_beside<T>(&self, look: impl FnOnce(&dyn Run, &SceneIndex) -> T) -> Option<T> {
        let beside = self.beside.borrow();
        let cached = beside.as_ref()?.borrow();
        Some(look(cached.run.as_ref(), &cached.index))
    }

    /// Calls `look` with the pacing of the runs, as far as they are known. `look` must not ask for it again.
    pub fn with_pacing<T>(&self, look: impl FnOnce(&Pacing) -> T) -> T {
        let mut pacing = self.pacing.borrow_mut();
        if !pacing.has_episode()
            && let Some(episode) = self.episode()
        {
            *pacing = self.with(|run, _| Pacing::of_episode(run, episode.start, episode.end));
        }
        self.with(|own, _| {
            self.with_beside(|other, _| pacing.update(&[own, other]))
                .unwrap_or_else(|| pacing.update(&[own]));
        });
        look(&pacing)
    }

    /// Whether it is live traffic, whose clock is steady and waits for nothing.
    pub fn is_steady(&self) -> bool {
        self.with(|run, _| scene::SceneOptions::of(run.scenario()).steady_clock)
    }

    /// Whether there is a second run.
    pub fn is_pair(&self) -> bool {
        self.beside.borrow().is_some()
    }

    /// Calls `look` for each run.
    pub fn each<T>(&self, look: impl Fn(&dyn Run, &SceneIndex) -> T) -> impl Iterator<Item = T> {
        iter::once(self.with(&look)).chain(self.with_beside(&look))
    }

    /// The cursor. If one of two runs ends earlier, this is the cursor of the longer one.
    pub fn now(&self) -> SimTime {
        self.later(|run| run.now())
    }

    /// Moves the cursor.
    pub fn seek(&self, to: SimTime) {
        self.own.borrow_mut().seek(to);
        if let Some(beside) = &*self.beside.borrow() {
            beside.borrow_mut().seek(self.second(to));
        }
    }

    /// Why nothing is left to play, if the cursor is at the end.
    pub fn over(&self) -> Option<End> {
        let own = self.cached().over()?;
        match &*self.beside.borrow() {
            Some(beside) => beside.borrow().over(),
            None => Some(own),
        }
    }

    /// Whether all runs are known to their end.
    pub fn is_known(&self) -> bool {
        self.each(|run, _| run.ended().is_some()).all(|known| known)
    }

    /// Whether all runs are known up to a moment. Then the cursor can go there at once.
    pub fn is_known_at(&self, at: SimTime) -> bool {
        let beside = self.beside.borrow();
        let other = beside.as_ref();
        self.cached().is_known_at(at) && other.is_none_or(|other| other.borrow().is_known_at(at))
    }

    /// Simulates up to the end, without moving the cursor.
    pub fn run_to_end(&self) {
        self.look_ahead(&|| 0.0);
    }

    /// Looks further ahead for a short time. `now_ms` is the clock.
    pub fn look_ahead(&self, now_ms: &dyn Fn() -> f64) {
        self.look_ahead_for(LOOK_AHEAD_MS, now_ms);
    }

    /// Looks further ahead for some time, in each run.
    pub fn look_ahead_for(&self, for_ms: f64, now_ms: &dyn Fn() -> f64) {
        self.own.borrow_mut().look_ahead(for_ms, now_ms);
        if let Some(beside) = &*self.beside.borrow() {
            beside.borrow_mut().look_ahead(for_ms, now_ms);
        }
    }

    /// The next moment at which a promise breaks that was kept until then, as far as the runs are known.
    pub fn next_break(&self, after: SimTime) -> Option<SimTime> {
        let own = self.cached().next_break(after);
        let beside = self.beside.borrow();
        let other = beside
            .as_ref()
            .and_then(|beside| beside.borrow().next_break(self.second(after)))
            .map(|at| self.cursor(at));
        own.into_iter().chain(other).min()
    }

    /// The next moment at which time stops by itself, and the reason: a promise breaks, the story says something
    /// new, or there is a result. The end of the run is not included. Two runs side by side have no narrator.
    pub fn next_stop(&self, after: SimTime) -> Option<(SimTime, Stopped)> {
        let cached = self.cached();
        let run = cached.run.as_ref();
        let result = self.episode().filter(|episode| episode.end > after);
        let is_harm = |episode: Episode| {
            violation_at(run, episode.end)
                .or_else(|| episode.loss(run))
                .is_some()
        };
        let is_alone = !self.is_pair();
        // Of several reasons at one moment, the first counts.
        let stops = [
            (self.next_break(after), Stopped::Violation),
            (
                cached
                    .next_told(after)
                    .filter(|_| is_alone && !self.is_steady()),
                Stopped::Told,
            ),
            (
                result.map(|episode| episode.end),
                if result.is_some_and(is_harm) {
                    Stopped::Violation
                } else {
                    Stopped::Result
                },
            ),
        ];
        stops
            .into_iter()
            .filter_map(|(at, why)| Some((at?, why)))
            .min_by_key(|(at, _)| *at)
    }

    /// How long a story runs until it stops again or ends, in milliseconds of screen time; `None` if that is not known,
    /// or if the run has no narrator.
    pub fn rest_ms(&self) -> Option<f64> {
        let now = self.now();
        let is_told = self.with(scene::is_told);
        let next = self.next_stop(now).map(|(at, _)| at.0);
        let end = || self.is_known().then(|| self.length_us());
        let until = next.or_else(end).filter(|_| is_told)?;
        Some(self.with_pacing(|pacing| pacing.screen_ms(SimTime(until)) - pacing.screen_ms(now)))
    }

    /// The next moment at which any promise is broken, as far as the runs are known.
    pub fn violation_ahead(&self) -> Option<SimTime> {
        self.first_after(self.now(), &|run, _, at| next_violation(run, at))
    }

    /// The last moment before the cursor at which any promise was broken.
    pub fn violation_behind(&self) -> Option<SimTime> {
        self.last_before(&|run, _, at| previous_violation(run, at))
    }

    /// The next moment at which something worth telling happens, as far as the runs are known.
    pub fn next_event(&self, from: SimTime) -> Option<SimTime> {
        self.first_after(from, &scene::next_event)
    }

    /// The last moment before the cursor at which something worth telling happened, or the start.
    pub fn previous_event(&self) -> SimTime {
        self.last_before(&scene::previous_event).unwrap_or_default()
    }

    /// Where a step leads: to the next event worth telling, however far ahead. `None` if nothing is left to play.
    pub fn step(&self) -> Option<SimTime> {
        let from = self.now();
        for _ in 0..STEPS_MAX {
            if let Some(to) = self.next_event(from) {
                return Some(to);
            }
            if self.over().is_some() {
                break;
            }
            match self.with(|run, _| run.ended()) {
                Some((_, end)) if !self.is_pair() => return Some(end),
                _ => self.seek(self.now().after_us(STEP_US)),
            }
        }
        Some(self.now()).filter(|now| *now > from)
    }

    /// Moves the cursor to `to`, or to the first stop on the way there. Returns the reason for that stop.
    pub fn advance(&self, to: SimTime) -> Option<Stopped> {
        let from = self.now();
        self.seek(to);
        let (at, why) = self.next_stop(from).filter(|(at, _)| *at <= self.now())?;
        self.seek(at);
        Some(why)
    }

    /// The moments worth stopping at just before and just after the cursor.
    pub fn beats(&self) -> (Option<SimTime>, Option<SimTime>) {
        let (now, own) = (self.now(), self.with(scene::beats));
        let beats = match self.with_beside(scene::beats) {
            Some(other) => {
                let other = other.into_iter().map(|at| self.cursor(at)).collect();
                let mut beats = scene::beats_of_both(own, self.parting(), other);
                // The end always is one, even if it is close to the end of the first run.
                beats.extend(self.is_known().then(|| SimTime(self.length_us())));
                beats
            }
            None => own,
        };
        let before = beats.iter().rev().find(|at| **at < now);
        (before.copied(), beats.iter().find(|at| **at > now).copied())
    }

    /// How the second run differs from the first; `None` if there is only one.
    pub fn course(&self) -> Option<Course> {
        let beside = self.beside.borrow();
        let (one, other) = (self.cached(), beside.as_ref()?.borrow());
        let known = (one.known(), other.known());
        let mut course = self.course.borrow_mut();
        if course.as_ref().is_none_or(|(of, _)| *of != known) {
            let one = (one.run.as_ref(), &one.index);
            *course = Some((
                known,
                scene::course(one, (other.run.as_ref(), &other.index)),
            ));
        }
        course.as_ref().map(|(_, course)| course.clone())
    }

    /// The moment at which the second run diverges from the first, if it does.
    pub fn parting(&self) -> Option<SimTime> {
        match self.course()? {
            Course::Parted { at_us, .. } => Some(SimTime(at_us)),
            _ => None,
        }
    }

    /// The markers of each run. They are made again only when more of the run is known.
    pub fn markers(&self) -> Vec<Rc<[Marker]>> {
        let beside = self.beside.borrow();
        let other = beside.as_ref().map(|beside| beside.borrow().markers());
        iter::once(self.cached().markers()).chain(other).collect()
    }

    /// The length of the time line, in microseconds. It is that of the longer run.
    pub fn length_us(&self) -> u64 {
        self.later(|run| SimTime(scene::length_us(run))).0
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

    /// A clock that stands still, so that looking ahead never runs out of time.
    const STILL: &dyn Fn() -> f64 = &|| 0.0;

    #[test]
    fn two_runs_have_one_cursor_and_are_over_together() {
        let (one, other) = (open(20), open(40));
        one.put_beside(Some(&other));
        assert!(!one.is_known_at(SimTime(u64::MAX)));
        one.look_ahead(STILL);
        assert!(one.is_known_at(SimTime(u64::MAX)));
        one.seek(SimTime(30_000));
        assert!(one.cached().over().is_some() && one.over().is_none());
        assert_eq!(one.now(), SimTime(30_000));
        assert_eq!(other.now(), one.now());
        one.seek(SimTime(u64::MAX));
        assert!(one.over().is_some());
        assert!(one.length_us() >= 40_000);
    }

    /// A story, aligned with the same story after a change.
    fn pair(
        story: &str,
        place: &str,
        value: serde_json::Value,
    ) -> Option<(Simulation, Simulation)> {
        let scenario = shipped::one(story);
        let changed = Arc::new(scenario.with(place, value).ok()?);
        let [one, other] =
            [scenario, changed].map(|it| Simulation::of(run::open(it.clone(), it.seed)));
        one.put_beside(Some(&other));
        assert!(!one.align(), "nothing is known yet");
        one.look_ahead(STILL);
        assert!(one.align() && !one.align());
        Some((one, other))
    }

    fn beside_sync(story: &str) -> Option<(Simulation, Simulation)> {
        pair(story, "/protocol/ack", json!({ "mode": "sync" }))
    }

    fn verdicts(simulation: &Simulation) -> [(PromiseId, State); 2] {
        let both = simulation
            .with(|first, _| simulation.with_beside(|it, _| compare::verdicts(first, it)));
        both.expect("there are two runs")
    }

    #[test]
    fn where_one_run_breaks_a_promise_the_other_shows_the_same_read() {
        let (one, other) = beside_sync("double-transfer").expect("it has a leader");
        let promise = PromiseId::ReadYourWrites;
        assert_eq!(verdicts(&one), [(promise, State::Unknown); 2]);
        assert_eq!(one.advance(SimTime(u64::MAX)), Some(Stopped::Violation));
        let read = |run: &dyn Run, _: &SceneIndex| {
            let mut now = run.records().iter().filter(|it| it.at == run.now());
            now.find_map(|record| match record.kind {
                Kind::Saw { op, .. } => Some(op),
                _ => None,
            })
        };
        assert!(one.with(read).is_some());
        assert_eq!(one.with(read), other.with(read));
        assert_eq!(one.now(), one.with(|run, _| run.now()));
        assert!(other.now() > one.now());
        assert_eq!(
            verdicts(&one),
            [(promise, State::Broken), (promise, State::Kept)]
        );
    }

    #[test]
    fn the_same_crash_happens_in_both_runs_at_once() {
        let semi_sync = json!({ "mode": "semi_sync", "k": 1, "timeout_ms": 1000 });
        let (one, other) = pair("leader-crash-async", "/protocol/ack", semi_sync).expect("a pair");
        let crash = |run: &dyn Run, _: &SceneIndex| {
            let mut records = run.records().iter();
            records.find_map(|it| matches!(it.kind, Kind::Crashed { .. }).then_some(it.at))
        };
        one.seek(one.with(crash).expect("the leader crashes"));
        assert_eq!(Some(other.now()), other.with(crash));
    }

    #[test]
    fn aligned_stories_stop_at_each_broken_promise_of_the_second_run_and_end() {
        let (mut pairs, mut stops) = (0, 0);
        for (story, _) in shipped::all() {
            let Some((first, second)) = beside_sync(&story) else {
                continue;
            };
            // The story is the second run here, so that this one breaks promises.
            first.put_beside(None);
            second.put_beside(Some(&first));
            assert!(second.align());
            let (simulation, story_run) = (second, first);
            pairs += 1;
            let mut after = SimTime::ZERO;
            while let Some(at) = story_run.next_break(after) {
                simulation.seek(simulation.cursor(at));
                assert_eq!(story_run.now(), at, "{story}");
                (after, stops) = (at, stops + 1);
            }
            let first_hop = story_run.with(|run, _| {
                let mut records = run.records().iter();
                records.find_map(|it| Some([it.at, it.at.after_us(hop_us(it, run.scenario())?)]))
            });
            let screen_ms = |at| simulation.with_pacing(|it| it.screen_ms(simulation.cursor(at)));
            if let Some([from, until]) = first_hop {
                assert!(screen_ms(until) - screen_ms(from) > 400.0, "{story}");
            }
            simulation.seek(SimTime(simulation.length_us()));
            assert!(simulation.over().is_some(), "{story}");
        }
        assert!(pairs > 10 && stops > 10, "{pairs} pairs, {stops} stops");
    }

    #[test]
    fn steps_through_aligned_runs_lead_back_the_same_way() {
        let (one, _other) = beside_sync("double-transfer").expect("it has a leader");
        let mut before = one.now();
        while let Some(to) = one.next_event(before) {
            one.seek(to);
            assert_eq!((one.now(), one.previous_event()), (to, before));
            before = to;
        }
        assert!(before > SimTime::ZERO);
    }

    #[test]
    fn time_comes_no_further_than_to_the_first_broken_promise() {
        let simulation = open(60_000);
        simulation.look_ahead(STILL);
        let broken = simulation.next_break(SimTime::ZERO);
        let broken = broken.expect("a promise is broken in this story");
        assert_eq!(simulation.advance(SimTime(broken.0 - 1)), None);
        let stopped = simulation.advance(SimTime(broken.0 + 5000));
        assert_eq!(stopped, Some(Stopped::Violation));
        assert_eq!(simulation.now(), broken);
        assert_eq!(
            simulation.violation_ahead().filter(|at| *at <= broken),
            None
        );
    }

    #[test]
    fn steps_lead_from_event_to_event_until_the_end_and_back() {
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
    fn who_tells_a_story_has_moments_to_stop_at() {
        let simulation = open(60_000);
        simulation.look_ahead(STILL);
        assert_eq!(simulation.beats().0, None);
        let next = simulation.beats().1.expect("something happens");
        simulation.seek(next);
        assert_eq!(simulation.beats().0, Some(SimTime::ZERO));
    }
}
