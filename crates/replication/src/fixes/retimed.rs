//! Tries a change with its clients going on and with other timings, to find a run that repeats the incident.

use std::sync::Arc;

use super::causes::Causes;
use super::sample::{FIRST_SEEDS, Sample};
use super::search::Task;
use super::timing::Timing;
use super::workload::{Workload, has_faults};
use crate::promise::PromiseId;
use crate::scenario::{Does, Scenario};

/// How many events the first runs of one timing may have together, roughly.
const FIRST_EVENTS: u64 = 500_000;
/// The same if the clients go on.
const WORKLOAD_EVENTS: u64 = 50_000;

/// The runs of a changed story with other timings. Like a [`Search`](super::FixSearch), it does not make them itself.
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub struct Retimed {
    scenario: Arc<Scenario>,
    cases: Vec<Case>,
    /// By promise: the causes that the change has to keep away.
    incident: [Causes; PromiseId::COUNT],
    /// The first runs in which the clients go on.
    continued: Option<Sample>,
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
    /// about half as much work as those runs, and a little more if clients give up. If the fix sets a timer, each of them gets
    /// twice as much.
    pub fn new(story: &Scenario, changed: &Arc<Scenario>, sample: &Sample) -> Self {
        let mut retimed = Retimed {
            scenario: Arc::clone(changed),
            cases: Vec::new(),
            incident: [Causes::ANY; PromiseId::COUNT],
            continued: None,
            events_each: sample.events() / sample.len().max(1) as u64,
            at: 0,
        };
        let paces = Timing::paces(story, changed);
        let events_max = match sets_a_timer(story, changed) {
            true => 2 * sample.events(),
            false if has_faults(story) => sample.events() / 4 / paces.len() as u64,
            false => sample.events() / 2 / paces.len() as u64,
        };
        for timing in Timing::continued(story, changed) {
            retimed.add(timing, sample.events() / 32, timing.has_long_faults());
        }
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

    /// From now on, only the causes of these runs without the change count against it.
    #[must_use]
    #[doc(hidden)]
    pub fn curing(mut self, before: &Sample) -> Self {
        for promise in PromiseId::all().filter(|it| before.causes(*it) != Causes::NONE) {
            self.incident[promise.number()] = before.causes(promise);
        }
        self
    }

    /// Also looks for what the change leaves open, with clients that are busier than the story's.
    pub(super) fn with_bursts(mut self, story: &Scenario) -> Self {
        for timing in Timing::busy(story, &self.scenario) {
            self.add(timing, WORKLOAD_EVENTS, false);
        }
        self
    }

    /// The first runs in which the clients go on, once they are made.
    pub(super) fn continued(&self) -> Option<&Sample> {
        self.continued.as_ref()
    }

    /// Whether clients can still write after the story.
    #[doc(hidden)]
    pub fn serves_writes(&self) -> bool {
        self.continued().is_some_and(|it| it.service().writes)
    }

    /// Whether any of its runs tests the promise.
    pub(super) fn tests(&self, promise: PromiseId) -> bool {
        self.cases.iter().any(|case| {
            case.sample
                .standings_of(promise)
                .any(|(is_tested, _)| is_tested)
        })
    }

    /// The causes that break the promise in any of its runs.
    pub(super) fn causes(&self, promise: PromiseId) -> Causes {
        self.cases
            .iter()
            .fold(Causes::NONE, |all, it| all.and(it.sample.causes(promise)))
    }

    /// Leaves a timing out if it changes nothing, or if the scenario does not allow it.
    fn add(&mut self, timing: Timing, events_max: u64, may_need_patience: bool) {
        if let Some(scenario) = timing.applied_to(&self.scenario) {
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
        if self.at == 0 && case.timing.workload.is_some() && case.sample.len() as u64 == FIRST_SEEDS
        {
            self.continued = Some(case.sample.clone());
        }
        if case.may_need_patience && patience_matters(&case.sample, &case.scenario) {
            case.may_need_patience = false;
            let (timing, events_max) = (case.timing, case.events_max);
            for timing in timing.patient(&self.scenario) {
                self.add(timing, events_max / 4, false);
            }
        }
    }

    /// A timing with which the incident happens again, and a seed that shows it.
    pub fn broken(&self, promise: PromiseId) -> Option<(Timing, u64)> {
        let cases = self
            .cases
            .iter()
            .filter(|it| !matches!(it.timing.workload, Some(Workload::Bursts(_))));
        let found = cases.filter_map(|case| {
            let (seed, _) = case.sample.violations(promise).find(|(_, causes)| {
                !case.timing.adds_causes() || causes.repeat(self.incident[promise.number()])
            })?;
            Some((case.timing, seed))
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
            let first_events = if case.timing.workload.is_some() {
                WORKLOAD_EVENTS
            } else {
                FIRST_EVENTS
            };
            let at_once = first_events / (self.events_each * longer).max(1);
            match events < first_events || self.continued.is_none() {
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
