//! Tries a change with other timings, to find one with which it breaks the promise.

use std::sync::Arc;

use super::sample::Sample;
use super::search::Task;
use super::timing::Timing;
use crate::promise::PromiseId;
use crate::scenario::{Does, Scenario};

/// Every timing gets this many seeds before any gets more. A change that cures nothing usually fails under them.
const FIRST_SEEDS: u64 = 8;
/// How many events those runs of one timing may have together, roughly.
const FIRST_EVENTS: u64 = 500_000;

/// The runs of a changed story with other timings. Like a [`Search`](super::FixSearch), it does not make them itself.
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub struct Retimed {
    scenario: Arc<Scenario>,
    cases: Vec<Case>,
    /// About how many events a run with the story's own times has.
    events_each: u64,
    /// The index of the case that the last task was for.
    at: usize,
}

struct Case {
    timing: Timing,
    scenario: Arc<Scenario>,
    sample: Sample,
    /// After this many events it gets no more seeds.
    events_max: u64,
    /// Whether the same timing with patient clients may still have to be added.
    may_need_patience: bool,
}

impl Retimed {
    /// `changed` is `story` with a fix, and `sample` has its runs with the story's own times. The other timings get
    /// half as much work as those runs, and a little more if clients give up. If the fix sets a timer, each of them gets
    /// twice as much.
    pub fn new(story: &Scenario, changed: &Arc<Scenario>, sample: &Sample) -> Self {
        let mut retimed = Retimed {
            scenario: Arc::clone(changed),
            cases: Vec::new(),
            events_each: sample.events() / sample.len().max(1) as u64,
            at: 0,
        };
        let paces = Timing::paces(story, changed);
        let events_max = match sets_a_timer(story, changed) {
            true => 2 * sample.events(),
            false => sample.events() / 2 / paces.len() as u64,
        };
        if patience_matters(sample, changed) {
            for timing in Timing::as_written(story, changed).patient(changed) {
                retimed.add(timing, events_max, false);
            }
        }
        for timing in paces {
            retimed.add(timing, events_max, true);
        }
        retimed
    }

    /// Leaves a timing out if it changes nothing, or if the scenario does not allow it.
    fn add(&mut self, timing: Timing, events_max: u64, may_need_patience: bool) {
        let changes = timing.changes(&self.scenario);
        let pairs = changes.iter();
        let pairs = pairs.map(|(pointer, value)| (pointer.as_str(), value.clone()));
        if let (Ok(scenario), false) = (self.scenario.with_all(pairs), changes.is_empty()) {
            self.cases.push(Case {
                timing,
                scenario: Arc::new(scenario),
                sample: Sample::default(),
                events_max,
                may_need_patience,
            });
        }
    }

    /// What to run next; `None` if all timings were tried, or if one has broken the promise.
    pub fn next_task(&mut self, promise: PromiseId) -> Option<Task> {
        let (at, seeds) = self.due(promise)?;
        self.at = at;
        Some(Task {
            scenario: Arc::clone(&self.cases[at].scenario),
            seed: self.cases[at].sample.len() as u64,
            seeds: seeds as u32,
        })
    }

    /// Takes the results of the last task.
    pub fn take(&mut self, sample: Sample) {
        let case = &mut self.cases[self.at];
        case.sample.append(sample);
        if case.may_need_patience && patience_matters(&case.sample, &case.scenario) {
            case.may_need_patience = false;
            let (timing, events_max) = (case.timing, case.events_max);
            for timing in timing.patient(&self.scenario) {
                self.add(timing, events_max / 4, false);
            }
        }
    }

    /// A timing with which the promise is broken, and a seed that shows it.
    pub fn broken(&self, promise: PromiseId) -> Option<(Timing, u64)> {
        let found = self.cases.iter().filter_map(|case| {
            let seed = case
                .sample
                .standings_of(promise)
                .position(|(_, broken)| broken)?;
            Some((case.timing, seed as u64))
        });
        // This is the one that is found first, whichever promises were tried before.
        found.min_by_key(|(_, seed)| *seed >= FIRST_SEEDS)
    }

    pub(super) fn is_done(&self, promise: PromiseId) -> bool {
        self.due(promise).is_none()
    }

    /// The next case, and the number of its next seeds.
    fn due(&self, promise: PromiseId) -> Option<(usize, u64)> {
        if self.broken(promise).is_some() {
            return None;
        }
        let first = |case: &Case| {
            let (tried, events) = (case.sample.len() as u64, case.sample.events());
            let longer = case
                .scenario
                .limits
                .time
                .0
                .div_ceil(self.scenario.limits.time.0);
            let at_once = FIRST_EVENTS / (self.events_each * longer).max(1);
            match events < FIRST_EVENTS {
                true => FIRST_SEEDS.saturating_sub(tried).min(at_once.max(1)),
                false => 0,
            }
        };
        let more = |case: &Case| case.sample.seeds_within(case.events_max);
        let due = |seeds: &dyn Fn(&Case) -> u64| {
            let mut all = self.cases.iter().map(seeds).enumerate();
            all.find(|(_, seeds)| *seeds > 0)
        };
        due(&first).or_else(|| due(&more))
    }
}

/// Whether a fix sets a timer that races with the story. It may lose this race only once in hundreds of runs.
fn sets_a_timer(story: &Scenario, changed: &Scenario) -> bool {
    let timers = |Scenario { settings, .. }: &Scenario| {
        [
            settings.anti_entropy_us,
            settings.sloppy.map(|sloppy| sloppy.hint_expires_us),
            settings.backups.map(|backups| backups.every_us),
            Some(settings.failure_timeout_us),
        ]
    };
    let mut both = timers(story).into_iter().zip(timers(changed));
    both.any(|(before, after)| after.is_some() && after != before)
}

/// Whether these runs could be different with more patient clients, or with a later end. They can't if every operation
/// got its answer.
fn patience_matters(sample: &Sample, scenario: &Scenario) -> bool {
    let price = sample.price(scenario);
    let mut clients = scenario.clients.iter();
    // Random clients are busy at the end of every run.
    let all_end = clients.all(|client| matches!(client.does, Does::Steps(_)));
    let mut both = [price.writes, price.reads].into_iter();
    both.any(|of| of.unknown + of.refused > 0 || all_end && of.pending > 0)
}
