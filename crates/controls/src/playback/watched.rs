//! What the visitor watches: a run, or two runs side by side with one cursor. It finds the moments that are worth
//! seeing, and moves the cursor there.

use std::cell::{Ref, RefCell, RefMut};
use std::iter;
use std::rc::Rc;

use replication::primitives::time::SimTime;
use replication::run::{End, Run};
use scene::timeline::{Marker, Pacing};
use scene::{Course, SceneIndex};

use crate::playback::cached_run::{CachedRun, Known};
use crate::playback::stops::Stopped;
use crate::playback::violations::{next_violation, previous_violation};

/// How far a step looks ahead at once if nothing more is known, in microseconds.
const STEP_US: u64 = 20_000;
/// How often a step looks ahead before it gives up.
const STEPS_MAX: u32 = 500;
/// How long looking ahead may take, in milliseconds.
const LOOK_AHEAD_MS: f64 = 60.0;

/// A run, and the second run beside it, if there is one.
pub struct Watched {
    own: Rc<RefCell<CachedRun>>,
    beside: RefCell<Option<Rc<RefCell<CachedRun>>>>,
    /// Where the two runs diverge, and how much of both was known when that was computed.
    course: RefCell<Option<((Known, Known), Course)>>,
    pacing: RefCell<Pacing>,
}

impl Watched {
    /// Watches a single run that is not known yet.
    pub fn of(run: Box<dyn Run>) -> Self {
        Watched {
            own: Rc::new(RefCell::new(CachedRun::of(run))),
            beside: RefCell::default(),
            course: RefCell::default(),
            pacing: RefCell::default(),
        }
    }

    /// Replaces the run. The cursor is where the new run has it.
    pub fn replace(&self, run: Box<dyn Run>) {
        self.own.borrow_mut().replace(run);
        self.course.take();
        self.pacing.take();
    }

    /// Compares this run with the story that a link has changed, so that the narration says what is different.
    pub fn tell_like(&self, story: Box<dyn Run>) {
        self.own.borrow_mut().tell_like(story);
    }

    /// Puts the run of `other` beside this one. `None` removes the second run. Call [`seek`](Self::seek) then, because
    /// the second run has a cursor of its own so far.
    pub fn put_beside(&self, other: Option<&Watched>) {
        self.beside.replace(other.map(|other| other.own.clone()));
        self.course.take();
        self.pacing.take();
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
        self.with(|own, _| {
            self.with_beside(|other, _| pacing.update(&[own, other]))
                .unwrap_or_else(|| pacing.update(&[own]));
        });
        look(&pacing)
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
        let cursors = self.each(|run, _| run.now());
        cursors.max().unwrap_or_default()
    }

    /// Moves the cursor.
    pub fn seek(&self, to: SimTime) {
        self.own.borrow_mut().seek(to);
        if let Some(beside) = &*self.beside.borrow() {
            beside.borrow_mut().seek(to);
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
            .and_then(|beside| beside.borrow().next_break(after));
        own.into_iter().chain(other).min()
    }

    /// The next moment at which time stops by itself, and the reason: a promise breaks, or the story says something
    /// new. The end of the run is not included. Two runs side by side have no narrator.
    pub fn next_stop(&self, after: SimTime) -> Option<(SimTime, Stopped)> {
        let told = self.cached().next_told(after).filter(|_| !self.is_pair());
        match (self.next_break(after), told) {
            (Some(broken), told) if told.is_none_or(|told| broken <= told) => {
                Some((broken, Stopped::Violation))
            }
            (_, told) => Some((told?, Stopped::Told)),
        }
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
        let now = self.now();
        self.each(|run, _| next_violation(run, now)).flatten().min()
    }

    /// The last moment before the cursor at which any promise was broken.
    pub fn violation_behind(&self) -> Option<SimTime> {
        let now = self.now();
        self.each(|run, _| previous_violation(run, now))
            .flatten()
            .max()
    }

    /// The next moment at which something worth telling happens, as far as the runs are known.
    pub fn next_event(&self, from: SimTime) -> Option<SimTime> {
        let next = self.each(|run, index| scene::next_event(run, index, from));
        next.flatten().min()
    }

    /// The last moment before the cursor at which something worth telling happened, or the start.
    pub fn previous_event(&self) -> SimTime {
        let now = self.now();
        let last = self.each(|run, index| scene::previous_event(run, index, now));
        last.flatten().max().unwrap_or_default()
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
            Some(other) => scene::beats_of_both(own, self.parting(), other),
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
        let lengths = self.each(|run, _| scene::length_us(run));
        lengths.max().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::run;
    use serde_json::json;

    use super::*;
    use crate::tests::shipped;

    fn open(time_ms: u64) -> Watched {
        let scenario = shipped::one("double-transfer");
        let shorter = scenario.with("/limits/time_ms", json!(time_ms));
        let scenario = Arc::new(shorter.expect("a run may be short"));
        Watched::of(run::open(scenario.clone(), scenario.seed))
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

    #[test]
    fn time_comes_no_further_than_to_the_first_broken_promise() {
        let watched = open(60_000);
        watched.look_ahead(STILL);
        let broken = watched.next_break(SimTime::ZERO);
        let broken = broken.expect("a promise is broken in this story");
        assert_eq!(watched.advance(SimTime(broken.0 - 1)), None);
        let stopped = watched.advance(SimTime(broken.0 + 5000));
        assert_eq!(stopped, Some(Stopped::Violation));
        assert_eq!(watched.now(), broken);
        assert_eq!(watched.violation_ahead().filter(|at| *at <= broken), None);
    }

    #[test]
    fn steps_lead_from_event_to_event_until_the_end_and_back() {
        let watched = open(60_000);
        let mut stops = vec![watched.now()];
        while let Some(to) = watched.step() {
            assert!(to > stops[stops.len() - 1]);
            watched.seek(to);
            stops.push(to);
        }
        assert!(stops.len() > 5 && watched.over().is_some());
        watched.seek(stops[3]);
        assert_eq!(watched.previous_event(), stops[2]);
    }

    #[test]
    fn who_tells_a_story_has_moments_to_stop_at() {
        let watched = open(60_000);
        watched.look_ahead(STILL);
        assert_eq!(watched.beats().0, None);
        let next = watched.beats().1.expect("something happens");
        watched.seek(next);
        assert_eq!(watched.beats().0, Some(SimTime::ZERO));
    }
}
