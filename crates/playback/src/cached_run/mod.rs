//! A run together with the data that the UI derives from it: scene index, timeline markers, summary and episode.
//!
//! A run is simulated in slices, ahead of the cursor (the playback position), so the data covers only the part simulated so far.
//! A *story* is a hand-written scenario. The *playground* generates its scenarios instead, and plays one *episode* of each.

mod edited_narration;
#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::mem;
use std::rc::Rc;
use std::sync::Arc;

use narration::RunSummary;
use replication::fixes;
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::{self, End, Run};
use replication::scenario::Scenario;
use scene::SceneIndex;
use scene::timeline::Marker;

use crate::episode::{Episode, is_legacy_round};
use crate::violations::{violation_count_until, violation_time};
use edited_narration::OriginalStory;

/// How many events are simulated between two checks of the wall clock.
const EVENTS_PER_SLICE: u32 = 100;

/// How far a run is simulated, for use as a cache key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct SimulationProgress {
    /// The number of records in the trace.
    pub records: usize,
    /// Whether the run has ended.
    pub is_complete: bool,
}

/// A run together with the data that the UI derives from it.
pub struct CachedRun {
    /// The run, which also holds the cursor.
    pub run: Box<dyn Run>,
    /// The lookup tables that `scene` builds from the run's trace.
    pub index: SceneIndex,
    /// The episode (a payment and its result), once a playground run is fully simulated.
    pub episode: Option<Episode>,
    /// Whether the run has tested each promise (consistency guarantee), indexed by [`Promise::number`].
    tested_promises: [bool; Promise::COUNT],
    /// The time up to which the run has been simulated ahead. The last record may be much earlier.
    simulated_until: SimTime,
    /// Whether the run has the violations of only some promises: see [`Self::preview`].
    is_preview: bool,
    /// Computed on first use.
    summary: Option<Rc<RunSummary>>,
    markers: RefCell<Option<CachedMarkers>>,
    /// The unedited story (a hand-written scenario), if this run is of an edited one.
    original: Option<OriginalStory>,
}

/// A caption that the author of a figure (an embedded run) has written for one point in one run.
#[derive(Clone)]
pub struct FigureCaption {
    /// The scenario and seed of the run that the caption belongs to.
    pub scenario: Arc<Scenario>,
    /// The simulated time at which the caption appears.
    pub at: SimTime,
    /// The caption's text.
    pub text: String,
}

/// Timeline markers, valid until the run is simulated further than `progress`.
struct CachedMarkers {
    progress: SimulationProgress,
    markers: Rc<[Marker]>,
}

impl CachedRun {
    /// Wraps `run`, with empty caches.
    pub fn new(run: Box<dyn Run>) -> Self {
        CachedRun {
            run,
            index: SceneIndex::new(),
            episode: None,
            tested_promises: Default::default(),
            simulated_until: SimTime::ZERO,
            is_preview: false,
            summary: None,
            markers: RefCell::default(),
            original: None,
        }
    }

    /// Wraps a `run` that replaces `previous`, and keeps the layout of its clients and replicas. If `run` is an edit of the story
    /// in `previous`, its narration says what changed.
    pub fn replacing(previous: &Rc<RefCell<CachedRun>>, run: Box<dyn Run>) -> Self {
        let mut next = CachedRun::new(run);
        next.index.inherit_layout(&previous.borrow().index);
        next.narrate_edit_of(previous);
        next
    }

    /// Restarts this run and its original story from time zero, so that their texts are regenerated in the current language.
    pub fn reopen(&mut self) {
        let run = run::open(Arc::clone(self.run.scenario()), self.run.seed());
        let old = mem::replace(self, CachedRun::new(run));
        self.original = old.original;
        // The captions come from the URL, and not from the run.
        self.index.captions.clone_from(&old.index.captions);

        if let Some(original) = &mut self.original {
            original.reopen();
        }
    }

    /// Makes the run a preview, which has the violations of only these promises. That is enough for a picture, but the page needs the
    /// whole run, which [`Self::reopen`] starts.
    pub fn preview(&mut self, promises: &[Promise]) {
        self.run.explain_only(promises);
        self.is_preview = true;
    }

    /// Whether the run is only a [preview](Self::preview).
    pub fn is_preview(&self) -> bool {
        self.is_preview
    }

    /// Stores those of `captions` that were written for this run's scenario and seed.
    pub fn set_captions(&mut self, captions: &[FigureCaption]) {
        let scenario = Arc::clone(self.run.scenario());
        self.set_captions_for(captions, &scenario, self.run.seed());
    }

    /// Stores those of `captions` that were written for this scenario and seed.
    pub fn set_captions_for(&mut self, captions: &[FigureCaption], scenario: &Scenario, seed: u64) {
        self.index.captions = captions
            .iter()
            .filter(|caption| {
                caption.scenario.seed == seed && !fixes::differs(&caption.scenario, scenario)
            })
            .map(|caption| (caption.at, caption.text.clone()))
            .collect();
    }

    /// Moves the cursor to `to`, simulating as far as needed.
    pub fn seek(&mut self, to: SimTime) {
        self.run.seek(to);
        self.index.update(self.run.as_ref());
        self.update_episode_and_tested_promises();
        self.update_narration();
    }

    /// Why the run ended; `None` unless the cursor is at the end.
    pub fn end_reason(&self) -> Option<End> {
        let (reason, end) = self.run.ended()?;
        (end <= self.run.now()).then_some(reason)
    }

    /// The summary of the whole run; `None` until the run is fully simulated.
    pub fn summary(&mut self) -> Option<Rc<RunSummary>> {
        self.run.ended()?;
        if self.summary.is_none() {
            let cursor = self.run.now();
            self.run.seek(SimTime(u64::MAX));
            self.summary = Some(Rc::new(RunSummary::from_run(self.run.as_ref())));
            self.run.seek(cursor);
        }
        self.summary.clone()
    }

    /// How far the run is simulated.
    pub fn progress(&self) -> SimulationProgress {
        SimulationProgress {
            records: self.run.records().len(),
            is_complete: self.run.ended().is_some(),
        }
    }

    /// The timeline's markers. Returns the same `Rc` until the run is simulated further.
    pub fn markers(&self) -> Rc<[Marker]> {
        let progress = self.progress();
        let mut cache = self.markers.borrow_mut();
        if let Some(cached) = &*cache
            && cached.progress == progress
        {
            return cached.markers.clone();
        }
        let markers: Rc<[Marker]> = scene::markers(self.run.as_ref(), &self.index).into();
        *cache = Some(CachedMarkers {
            progress,
            markers: markers.clone(),
        });
        markers
    }

    /// Drops the cached markers, so that the next call of [`markers`](Self::markers) returns a new `Rc`.
    pub(crate) fn invalidate_markers(&mut self) {
        self.markers = RefCell::default();
    }

    /// Whether the simulated part of the run has a verdict on `promise`.
    pub fn tests_promise(&self, promise: Promise) -> bool {
        self.tested_promises[promise.number()]
    }

    /// The time of the next violation at which playback pauses. Only promises that the run is about count.
    ///
    /// A story pauses at the first violation of each promise, and a playground round of release 1.0 or 1.1 at every violation.
    /// Episodes and live traffic play through.
    pub(crate) fn next_violation_stop(&self, after: SimTime) -> Option<SimTime> {
        let run = self.run.as_ref();
        if is_legacy_round(run.scenario()) {
            let violations = run.violations();
            let mut later = violation_count_until(run, after)..violations.len();
            let next =
                later.find(|index| run_index::is_relevant(run, violations[*index].promise))?;
            return Some(violation_time(run, next));
        }
        if self.episode.is_some()
            || run_index::DisplayOptions::for_scenario(run.scenario()).constant_speed
        {
            return None;
        }
        run_index::first_relevant_violations(run)
            .map(|violation| run.records()[violation.at.index()].at)
            .find(|at| *at > after)
    }

    /// The time of the next line of narration in the simulated part of the run.
    pub(crate) fn next_narration(&self, after: SimTime) -> Option<SimTime> {
        narration::timed_lines(self.run.as_ref(), &self.index)
            .into_iter()
            .map(|(at, _)| at)
            .filter(|at| *at > after)
            .min()
    }

    fn update_episode_and_tested_promises(&mut self) {
        self.episode = self
            .episode
            .or_else(|| Episode::from_run(self.run.as_ref()));
        for (tested, promise) in self.tested_promises.iter_mut().zip(Promise::all()) {
            *tested |= self.run.foreseen(promise).state != State::Unknown;
        }
    }

    /// Simulates further for about `budget_ms` of wall time, which `now_ms` reads, without moving the cursor. This lets the
    /// timeline show the run's length and its coming violations. A long run takes several calls.
    pub fn simulate_ahead(&mut self, budget_ms: f64, now_ms: &dyn Fn() -> f64) {
        if let Some(original) = &self.original {
            original.simulate_ahead(budget_ms, now_ms);
        }
        let deadline_ms = now_ms() + budget_ms;
        // The body runs at least once, so that every call makes progress and updates the index.
        loop {
            let reached = self.run.look_ahead(EVENTS_PER_SLICE);
            self.simulated_until = self.simulated_until.max(reached);
            self.index.update(self.run.as_ref());
            if self.run.ended().is_some() || now_ms() >= deadline_ms {
                break;
            }
        }
        self.update_episode_and_tested_promises();
        self.update_narration();
    }

    /// Whether the run is simulated up to `at`, so that a seek to that time is fast.
    pub fn is_simulated_until(&self, at: SimTime) -> bool {
        at <= self.simulated_until.max(self.run.now()) || self.run.ended().is_some()
    }

    /// How much of the run is simulated, in percent of its time limit or of its record limit, whichever gives more.
    pub fn simulated_percent(&self) -> u64 {
        let limits = &self.run.scenario().limits;
        let percent = |used: u64, limit: u64| used.min(limit) * 100 / limit.max(1);
        let by_time = percent(self.simulated_until.0, limits.time.0);
        let by_records = percent(self.run.records().len() as u64, limits.records.into());
        by_time.max(by_records)
    }
}
