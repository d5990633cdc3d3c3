//! Schedules the trials that test a fix, within a [`Budget`] of simulated events, and keeps their results.
//!
//! The *story* is the scenario to be fixed, and the *incident* is its violation. A *trial* runs the changed story with one
//! [`Timing`] under many seeds. The *plain* trial has the story's own timing.
//!
//! All trials get a few seeds before any gets more, because a change that cures nothing usually fails at once.

use std::sync::Arc;

use super::sample::{FIRST_SEEDS, Harm, Sample};
use super::timing::{Scope, Timing};
use super::workload::{Workload, has_faults};
use super::{SEEDS, Task};
use crate::promise::Causes;
use crate::scenario::{ClientWorkload, Scenario};

/// What a trial is for. [`Kind::share`] says how much work each kind gets.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    /// The story with its own times.
    Plain,
    /// The story with extra client operations after its own. The first runs of this trial show what a fix costs.
    Continued,
    /// The story with other times.
    Retimed,
    /// A retimed trial whose clients wait longer for their answers.
    Patient,
    /// Further workloads or delays that can bring the incident's cause back.
    Incident,
    /// Conditions that are harder than the incident. A violation only adds a caveat to the fix.
    Beyond,
    /// More jitter in message delays. Used only if `Budget::retimes` is off.
    Jitter,
}

/// A number of events, as a divisor of a larger one: `Budget(4)` is a quarter of the budget.
#[derive(Clone, Copy)]
enum Share {
    /// A fraction of [`Budget::events`].
    Budget(u64),
    /// A fraction of the events of the plain trial. So a small story is judged quickly.
    Plain(u64),
    /// A fraction of the events that each retimed trial has: see [`Trials::retimed_percent`].
    Retimed(u64),
}

impl Kind {
    /// Returns two limits on a trial's events: one for its first [`FIRST_SEEDS`] seeds, and one for all its seeds.
    #[rustfmt::skip]
    fn share(self) -> [Share; 2] {
        match self {
            Kind::Plain     => [Share::Budget(4),   Share::Budget(1)],
            Kind::Continued => [Share::Budget(2),   Share::Plain(32)],
            Kind::Retimed   => [Share::Budget(16),  Share::Retimed(1)],
            Kind::Patient   => [Share::Budget(16),  Share::Retimed(4)],
            Kind::Incident  => [Share::Budget(160), Share::Plain(32)],
            Kind::Beyond    => [Share::Budget(160), Share::Budget(160)],
            Kind::Jitter    => [Share::Budget(2),   Share::Budget(160)],
        }
    }

    /// The kind of a trial, unless [`Trials`] gives it a special one.
    fn of(timing: Timing, scope: Scope) -> Self {
        match scope {
            // `Scope::Story` changes only the story's times. A patient variant follows later, if clients that gave up could hide a
            // violation.
            Scope::Story if timing.may_need_patience() => Kind::Retimed,
            Scope::Story => Kind::Patient,
            Scope::Incident => Kind::Incident,
            Scope::Beyond => Kind::Beyond,
        }
    }
}

/// The fewest seeds for the trial in which clients write after each fault, since those writes race with the faults.
const RACE_SEEDS_MIN: usize = 24;

/// The events of all retimed trials together, in percent of those of the plain trial.
const RETIMED_PERCENT: u64 = 50;
/// [`RETIMED_PERCENT`] for a story with faults, which has many other trials.
const RETIMED_PERCENT_WITH_FAULTS: u64 = 25;
/// [`RETIMED_PERCENT`] for a fix that [sets a timer](sets_a_timer).
const RETIMED_PERCENT_WITH_TIMER: u64 = 1000;

/// How much work the trials of one change may take.
#[derive(Clone, Copy)]
pub(crate) struct Budget {
    /// The most seeds for the plain trial. The other trials together get about half as much work.
    pub seeds: u64,
    /// The most seeds for the plain trial of the story without a change.
    pub(super) story_seeds: u64,
    /// The most events for the plain trial.
    pub(super) events: u64,
    /// A change counts as proven only after at least this many seeds.
    pub(super) seeds_min: u64,
    /// Whether all timings are tried. Otherwise only the delays of messages vary.
    pub(super) retimes: bool,
}

impl Budget {
    /// For a full search: a second or two for each change. If a change fails in 1 % of runs, 300 seeds reveal that with a
    /// probability of 95 %.
    pub const SEARCH: Budget = Budget {
        seeds: SEEDS as u64,
        story_seeds: SEEDS as u64,
        events: 4_000_000,
        seeds_min: 300,
        retimes: true,
    };
    /// An exercise needs a grade, however large its runs are.
    pub(super) const EXERCISE: Budget = Budget {
        seeds: 2_000,
        story_seeds: 100,
        events: 4_000_000,
        seeds_min: 0,
        retimes: true,
    };
    /// For the fix that the page offers. The page is blocked meanwhile, so this is small.
    pub(super) const OFFER: Budget = Budget {
        seeds: 200,
        story_seeds: FIRST_SEEDS,
        events: 40_000,
        seeds_min: 0,
        retimes: true,
    };
}

/// The trials of one scenario. The first is the scenario as it is.
pub(crate) struct Trials {
    all: Vec<TrialRuns>,
    /// The first runs of the `Kind::Continued` trial.
    pub(super) continued: Option<Sample>,
    /// The events of all retimed trials together, in percent of those of the plain trial. They get equal parts.
    retimed_percent: u64,
    /// The index of the trial that the last task was for.
    pending: usize,
}

/// The runs of one trial.
struct TrialRuns {
    timing: Timing,
    scope: Scope,
    kind: Kind,
    /// `None` until its first task.
    scenario: Option<Arc<Scenario>>,
    sample: Sample,
    /// Whether clients that give up could hide a violation here, so that a patient variant may still be added.
    may_need_patience: bool,
}

impl TrialRuns {
    fn new((timing, scope): (Timing, Scope)) -> Self {
        TrialRuns {
            timing,
            scope,
            kind: Kind::of(timing, scope),
            scenario: None,
            sample: Sample::default(),
            may_need_patience: timing.may_need_patience(),
        }
    }
}

impl Trials {
    /// `changed` is `story` with a fix.
    pub fn new(story: &Scenario, changed: &Arc<Scenario>, budget: Budget) -> Self {
        let timings = Timing::trials(story, changed);
        let mut all = Vec::from_iter(timings.into_iter().map(TrialRuns::new));
        let plain = all[0].timing;
        all.retain(|trial| {
            budget.retimes || trial.timing == plain || trial.timing.more_jitter(changed).is_some()
        });
        if !budget.retimes {
            all.iter_mut().for_each(|trial| trial.kind = Kind::Jitter);
        }
        (all[0].kind, all[0].scenario) = (Kind::Plain, Some(Arc::clone(changed)));
        // An exercise gets no extra work for timers, because a student waits for its grade.
        let retimed_percent = if story.goal.is_none() && sets_a_timer(story, changed) {
            RETIMED_PERCENT_WITH_TIMER
        } else if has_faults(story) {
            RETIMED_PERCENT_WITH_FAULTS
        } else {
            RETIMED_PERCENT
        };
        let mut trials = Trials {
            all,
            continued: None,
            retimed_percent,
            pending: 0,
        };
        trials.choose_continued();
        trials
    }

    /// The trial after the story's own is the one in which the clients go on, if the scenario allows any such trial.
    fn choose_continued(&mut self) {
        if let Some(next) = self.all.get_mut(1)
            && next.timing.workload.is_some()
        {
            next.kind = Kind::Continued;
        }
    }

    /// The runs with the story's own times.
    pub(super) fn plain_runs(&self) -> &Sample {
        &self.all[0].sample
    }

    /// The next runs of the first `count` trials; `None` once they have used up the budget.
    pub fn next_task(&mut self, budget: Budget, count: usize) -> Option<Task> {
        loop {
            let (index, seeds) = self.next_due(budget, count)?;
            let plain = self.all[0].scenario.clone()?;
            let trial = &mut self.all[index];
            let retime = || trial.timing.applied_to(&plain).map(Arc::new);
            if let Some(scenario) = trial.scenario.clone().or_else(retime) {
                (self.pending, trial.scenario) = (index, Some(Arc::clone(&scenario)));
                return Some(Task {
                    scenario,
                    seed: trial.sample.len() as u64,
                    seeds: seeds as u32,
                });
            }
            // The timing changes nothing, or the scenario does not allow it.
            self.all.remove(index);
            self.choose_continued();
        }
    }

    /// The index of the next trial, and the number of its next seeds.
    pub(super) fn next_due(&self, budget: Budget, count: usize) -> Option<(usize, u64)> {
        let plain = self.plain_runs();
        let plain_events = plain.events() * SEEDS as u64 / plain.len().max(SEEDS) as u64;
        // The plain trial counts as one of them.
        let is_retimed = |trial: &&TrialRuns| trial.kind == Kind::Retimed;
        let retimed = 1 + self.all.iter().filter(is_retimed).count() as u64;
        let events = |share| match share {
            Share::Budget(parts) => budget.events / parts,
            Share::Plain(parts) => plain_events / parts,
            Share::Retimed(parts) => plain_events * self.retimed_percent / 100 / parts / retimed,
        };
        // Each of these two gives the most seeds and the most events of a trial.
        let first_limits = |trial: &TrialRuns| {
            let [share, _] = trial.kind.share();
            let seeds = match trial.kind {
                Kind::Plain => budget.seeds.min(FIRST_SEEDS),
                _ => FIRST_SEEDS,
            };
            (seeds, events(share))
        };
        let total_limits = |trial: &TrialRuns| {
            let [_, share] = trial.kind.share();
            let races = trial.timing.workload == Some(Workload::Writes)
                && trial.sample.len() < RACE_SEEDS_MIN;
            match trial.kind {
                Kind::Plain => (budget.seeds, events(share)),
                _ if count < self.all.len() => (0, 0),
                Kind::Continued if races => (RACE_SEEDS_MIN as u64, budget.events),
                _ => (u64::MAX, events(share)),
            }
        };
        let due = |limit: &dyn Fn(&TrialRuns) -> (u64, u64)| {
            let mut trials = self.all.iter().take(count).enumerate();
            trials.find_map(|(index, trial)| {
                let (seeds_max, events_max) = limit(trial);
                let seeds = trial.sample.next_seeds(seeds_max, events_max);
                (seeds > 0).then_some((index, seeds))
            })
        };
        due(&first_limits).or_else(|| due(&total_limits))
    }

    /// Adds the results of the last task.
    pub fn add_result(&mut self, sample: Sample) {
        let (plain, trial) = (self.all[0].scenario.clone(), &mut self.all[self.pending]);
        trial.sample.append(sample);
        if trial.kind == Kind::Continued && trial.sample.len() as u64 <= FIRST_SEEDS {
            self.continued = Some(trial.sample.clone());
        }
        if let Some(plain) = plain
            && trial.may_need_patience
            && patience_matters(&trial.sample, &plain)
        {
            trial.may_need_patience = false;
            let (timings, scope) = (trial.timing.patient(&plain), trial.scope);
            let added = timings.into_iter().map(|timing| (timing, scope));
            self.all.extend(added.map(TrialRuns::new));
        }
    }

    /// Another timing in which a harm comes back, its runs, and a seed that shows it. `incident` has the causes that a fix has to
    /// keep away. Without one, every violation counts.
    pub fn recurrence(
        &self,
        harm: Harm,
        incident: Option<Causes>,
    ) -> Option<(Timing, &Sample, u64)> {
        let found = self.all[1..].iter().filter_map(|trial| {
            let (seed, _) = trial.sample.violations(harm).find(|(_, causes)| {
                match (trial.scope, incident) {
                    (Scope::Story, _) | (_, None) => true,
                    (Scope::Incident, Some(incident)) => {
                        incident == Causes::NONE || causes.reproduce(incident)
                    }
                    (Scope::Beyond, _) => false,
                }
            })?;
            Some((trial.timing, &trial.sample, seed))
        });
        // This is the one that is found first, whichever promises were tried before.
        found.min_by_key(|(.., seed)| *seed >= FIRST_SEEDS)
    }

    pub(super) fn samples(&self) -> impl Iterator<Item = &Sample> {
        self.all.iter().map(|trial| &trial.sample)
    }
}

/// Whether a fix sets a timer that races with the story. It may lose this race only once in hundreds of runs.
fn sets_a_timer(story: &Scenario, changed: &Scenario) -> bool {
    let timers = |Scenario { settings, .. }: &Scenario| {
        [
            settings.anti_entropy_us,
            settings.sloppy.then_some(settings.hint_expires_us),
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
    let all_end = clients.all(|client| matches!(client.workload, ClientWorkload::Steps(_)));
    let mut both = [price.writes, price.reads].into_iter();
    both.any(|counts| counts.unknown + counts.refused > 0 || all_end && counts.pending > 0)
}
