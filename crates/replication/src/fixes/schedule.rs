//! The list of trials of one changed story, and their results so far. A trial is a [`Timing`] under many seeds.
//!
//! All trials get a few seeds before any gets more, because a change that cures nothing usually fails at once.

use std::sync::Arc;

use super::sample::{FIRST_SEEDS, Harm, Sample};
use super::timing::{Scope, Timing};
use super::workload::{Workload, has_faults};
use super::{SEEDS, Task};
use crate::promise::Causes;
use crate::scenario::{Does, Scenario};

/// What a trial is for. [`Kind::share`] has the work that each kind gets.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    /// The story with its own times.
    Own,
    /// The clients go on after the story. Its first runs show what a fix costs.
    Continued,
    /// The story with other times.
    Retold,
    /// A retold story whose clients wait longer for their answers.
    Patient,
    /// Conditions that can bring the incident's cause back.
    Incident,
    /// Conditions that are harder than the incident. They can only lead to a remark.
    Beyond,
    /// More jitter, if the budget has no other timings.
    Jitter,
}

/// A number of events, as a fraction of a larger one: `Budget(4)` is a quarter of the budget.
#[derive(Clone, Copy)]
enum Share {
    /// Of [`Budget::events`].
    Budget(u64),
    /// Of the events of the story's own trial. So a small story is judged quickly.
    Own(u64),
    /// Of the events that each retold story has: see [`Trials::retold_percent`].
    Retold(u64),
}

impl Kind {
    /// Its share for its first [`FIRST_SEEDS`] seeds, and its share in all.
    #[rustfmt::skip]
    fn share(self) -> [Share; 2] {
        match self {
            Kind::Own       => [Share::Budget(4),   Share::Budget(1)],
            Kind::Continued => [Share::Budget(2),   Share::Own(32)],
            Kind::Retold    => [Share::Budget(16),  Share::Retold(1)],
            Kind::Patient   => [Share::Budget(16),  Share::Retold(4)],
            Kind::Incident  => [Share::Budget(160), Share::Own(32)],
            Kind::Beyond    => [Share::Budget(160), Share::Budget(160)],
            Kind::Jitter    => [Share::Budget(2),   Share::Budget(160)],
        }
    }

    /// The kind of a trial, unless [`Trials`] gives it a special one.
    fn of(timing: Timing, scope: Scope) -> Self {
        match scope {
            Scope::Story if timing.may_need_patience() => Kind::Retold,
            Scope::Story => Kind::Patient,
            Scope::Incident => Kind::Incident,
            Scope::Beyond => Kind::Beyond,
        }
    }
}

/// If clients go on writing after each fault, their writes race with the faults. That trial gets at least so many seeds.
const RACES: usize = 24;

/// The events of all retold stories together, in percent of those of the story's own trial.
const RETOLD_PERCENT: u64 = 50;
/// The same for a story with faults, which has many other trials.
const RETOLD_PERCENT_WITH_FAULTS: u64 = 25;
/// The same for a fix that [sets a timer](sets_a_timer).
const RETOLD_PERCENT_WITH_TIMER: u64 = 1000;

/// How much work the trials of one change may take.
#[derive(Clone, Copy)]
pub(crate) struct Budget {
    /// The most seeds with the story's own times. The other trials together get about half as much work.
    pub seeds: u64,
    /// The same for the story without a change.
    pub(super) story_seeds: u64,
    /// The most events of those runs.
    pub(super) events: u64,
    /// With fewer seeds than this, no change holds.
    pub(super) seeds_min: u64,
    /// Whether it has all trials. Otherwise only the delays of messages vary.
    pub(super) retimes: bool,
}

impl Budget {
    /// A second or two for each change. If it fails in one run of a hundred, 300 seeds show that 95 times in 100.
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
    /// The page stands still meanwhile.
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
    all: Vec<Series>,
    /// The first runs in which the clients go on.
    pub(super) continued: Option<Sample>,
    /// The events of all retold stories together, in percent of those of the story's own trial. They get equal parts.
    retold_percent: u64,
    /// The index of the trial that the last task was for.
    at: usize,
}

/// The runs of one trial.
struct Series {
    timing: Timing,
    scope: Scope,
    kind: Kind,
    /// `None` until its first task.
    scenario: Option<Arc<Scenario>>,
    sample: Sample,
    may_need_patience: bool,
}

impl Series {
    fn new((timing, scope): (Timing, Scope)) -> Self {
        Series {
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
        let mut all = Vec::from_iter(Timing::trials(story, changed).into_iter().map(Series::new));
        let plain = all[0].timing;
        all.retain(|it| {
            budget.retimes || it.timing == plain || it.timing.more_jitter(changed).is_some()
        });
        if !budget.retimes {
            all.iter_mut().for_each(|it| it.kind = Kind::Jitter);
        }
        (all[0].kind, all[0].scenario) = (Kind::Own, Some(Arc::clone(changed)));
        let retold_percent = match has_faults(story) {
            // A student waits for the grade of an exercise.
            _ if story.goal.is_none() && sets_a_timer(story, changed) => RETOLD_PERCENT_WITH_TIMER,
            true => RETOLD_PERCENT_WITH_FAULTS,
            false => RETOLD_PERCENT,
        };
        let mut trials = Trials {
            all,
            continued: None,
            retold_percent,
            at: 0,
        };
        trials.choose_continued();
        trials
    }

    /// The trial after the story's own is the one in which the clients go on, if the scenario allows any such trial.
    fn choose_continued(&mut self) {
        if let Some(next) = self
            .all
            .get_mut(1)
            .filter(|it| it.timing.workload.is_some())
        {
            next.kind = Kind::Continued;
        }
    }

    /// The runs with the story's own times.
    pub(super) fn seeds(&self) -> &Sample {
        &self.all[0].sample
    }

    /// The next runs of the first `count` trials; `None` once they have used up the budget.
    pub fn next_task(&mut self, budget: Budget, count: usize) -> Option<Task> {
        loop {
            let (at, seeds) = self.due(budget, count)?;
            let plain = self.all[0].scenario.clone()?;
            let trial = &mut self.all[at];
            if let Some(scenario) = trial
                .scenario
                .clone()
                .or_else(|| trial.timing.applied_to(&plain).map(Arc::new))
            {
                (self.at, trial.scenario) = (at, Some(Arc::clone(&scenario)));
                return Some(Task {
                    scenario,
                    seed: trial.sample.len() as u64,
                    seeds: seeds as u32,
                });
            }
            // The timing changes nothing, or the scenario does not allow it.
            self.all.remove(at);
            self.choose_continued();
        }
    }

    /// The index of the next trial, and the number of its next seeds.
    pub(super) fn due(&self, budget: Budget, count: usize) -> Option<(usize, u64)> {
        let own = self.seeds().events() * SEEDS as u64 / self.seeds().len().max(SEEDS) as u64;
        // The story's own trial counts as one of them.
        let retold = 1 + self.all.iter().filter(|it| it.kind == Kind::Retold).count() as u64;
        let events = |share| match share {
            Share::Budget(parts) => budget.events / parts,
            Share::Own(parts) => own / parts,
            Share::Retold(parts) => own * self.retold_percent / 100 / parts / retold,
        };
        let first = |trial: &Series| {
            let seeds = match trial.kind {
                Kind::Own => budget.seeds.min(FIRST_SEEDS),
                _ => FIRST_SEEDS,
            };
            (seeds, events(trial.kind.share()[0]))
        };
        let in_all = |trial: &Series| {
            let races =
                trial.timing.workload == Some(Workload::Writes) && trial.sample.len() < RACES;
            match trial.kind {
                Kind::Own => (budget.seeds, events(trial.kind.share()[1])),
                _ if count < self.all.len() => (0, 0),
                Kind::Continued if races => (RACES as u64, budget.events),
                _ => (u64::MAX, events(trial.kind.share()[1])),
            }
        };
        let due = |limit: &dyn Fn(&Series) -> (u64, u64)| {
            let mut trials = self.all.iter().take(count).enumerate();
            trials.find_map(|(at, trial)| {
                let (seeds, events) = limit(trial);
                Some((at, trial.sample.next_seeds(seeds, events))).filter(|it| it.1 > 0)
            })
        };
        due(&first).or_else(|| due(&in_all))
    }

    /// Takes the results of the last task.
    pub fn take(&mut self, sample: Sample) {
        let (plain, trial) = (self.all[0].scenario.clone(), &mut self.all[self.at]);
        trial.sample.append(sample);
        if trial.kind == Kind::Continued && trial.sample.len() as u64 <= FIRST_SEEDS {
            self.continued = Some(trial.sample.clone());
        }
        if let Some(plain) =
            plain.filter(|it| trial.may_need_patience && patience_matters(&trial.sample, it))
        {
            trial.may_need_patience = false;
            let (timings, scope) = (trial.timing.patient(&plain), trial.scope);
            self.all.extend(
                timings
                    .into_iter()
                    .map(|timing| Series::new((timing, scope))),
            );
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
                        incident == Causes::NONE || causes.repeat(incident)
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
        self.all.iter().map(|it| &it.sample)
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
    let all_end = clients.all(|client| matches!(client.does, Does::Steps(_)));
    let mut both = [price.writes, price.reads].into_iter();
    both.any(|of| of.unknown + of.refused > 0 || all_end && of.pending > 0)
}
