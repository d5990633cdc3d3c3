//! Decides whether one scenario reaches the goal of an exercise.
//!
//! The goal's own runs come first. If none of them misses it, that may be luck. Then the quorum rule decides, if it
//! can. Otherwise more runs look for a failure: with other seeds, and then under [hardships](Hardships).

use std::fmt;
use std::sync::Arc;

use text::{tr, trn};

use super::attempt::AttemptOutcome;
use super::hardships::Hardships;
use super::overlap::{self, Gap};
use super::sample::Sample;
use super::search::Task;
use super::timing::Timing;
use crate::promise::Promise;
use crate::scenario::{Goal, Scenario};

/// The most runs that look for a failure with other seeds, and how many events they may have together.
const MORE: (u64, u64) = (2_000, 4_000_000);

/// What shows that a goal is missed, if it is not the goal's own runs.
#[derive(Clone, Copy, Debug, PartialEq)]
#[non_exhaustive]
pub enum Refutation {
    /// The quorums need not share a copy: W + R ≤ N.
    #[non_exhaustive]
    NoOverlap {
        /// The copies that a write waits for.
        w: u8,
        /// The copies that a read waits for.
        r: u8,
        /// All copies of a key.
        n: u8,
    },
    /// The runs with further seeds.
    #[non_exhaustive]
    MoreRuns {
        /// How many runs were made in all.
        runs: u32,
    },
    /// Runs in which delays vary more.
    #[non_exhaustive]
    MoreJitter {
        /// Their `jitter`.
        jitter: f64,
    },
    /// Runs in which things happen at other times.
    #[non_exhaustive]
    OtherTiming {
        /// These times.
        timing: Timing,
    },
    /// No write succeeds, or none after the first fault.
    NoWrites,
    /// No read succeeds, or none after the first fault.
    NoReads,
}

/// The runs of one scenario, and what they show.
pub(super) struct Verdict {
    goal: Option<Goal>,
    /// The goal's own runs.
    own: Runs,
    /// Those runs and the further ones. It starts when the goal's own runs are complete.
    more: Runs,
    hardships: Option<Hardships>,
    gap: Option<Gap>,
    is_proven: bool,
    /// Whether somebody will look at its runs. If not, it stops at the first failure.
    is_shown: bool,
}

/// The runs of a scenario under the first seeds.
pub(super) struct Runs {
    scenario: Arc<Scenario>,
    pub sample: Sample,
    /// The most seeds, and the most events.
    pub limit: (u64, u64),
}

/// Which runs of a verdict.
#[derive(Clone, Copy)]
enum Stage {
    Own,
    More,
    Hardships,
}

impl Verdict {
    pub fn new(scenario: Arc<Scenario>, seeds: u32, is_shown: bool) -> Self {
        let goal = scenario.goal.clone();
        let of_goal = goal.as_ref();
        Verdict {
            gap: of_goal.and_then(|goal| overlap::gap(&scenario, goal)),
            is_proven: of_goal.is_some_and(|goal| overlap::proves(&scenario, goal)),
            hardships: of_goal.map(|goal| Hardships::new(&scenario, goal)),
            own: Runs::of(Arc::clone(&scenario), (seeds.into(), u64::MAX)),
            more: Runs::of(scenario, MORE),
            goal,
            is_shown,
        }
    }

    /// The results of the goal's own runs.
    pub fn sample(&self) -> &Sample {
        &self.own.sample
    }

    /// How many runs were made or are not needed any more, and the largest number that may be needed.
    pub fn runs(&self) -> (usize, usize) {
        let own = self.own.limit.0;
        let (hard, most) = match self.hardships.as_ref().map(Hardships::runs) {
            Some((hard, most)) => (hard, own.max(MORE.0) as usize + most),
            None => (0, own as usize),
        };
        match self.stage() {
            Some(_) => (
                self.own.sample.len().max(self.more.sample.len()) + hard,
                most,
            ),
            None => (most, most),
        }
    }

    /// What to run next; `None` once it is decided.
    pub fn next_task(&self) -> Option<Task> {
        let runs = match self.stage()? {
            Stage::Own => &self.own,
            Stage::More => &self.more,
            Stage::Hardships => self.hardships.as_ref()?.open()?,
        };
        Some(Task {
            scenario: Arc::clone(&runs.scenario),
            seed: runs.sample.len() as u64,
            seeds: runs.next_seeds() as u32,
        })
    }

    /// Takes the results of the last task.
    pub fn take(&mut self, sample: Sample) {
        match (self.stage(), &mut self.hardships) {
            (Some(Stage::Own), _) => {
                self.own.sample.append(sample);
                if self.own.next_seeds() == 0 {
                    self.more.sample = self.own.sample.clone();
                }
            }
            (Some(Stage::More), _) => self.more.sample.append(sample),
            (Some(Stage::Hardships), Some(hardships)) => hardships.take(sample),
            _ => {}
        }
    }

    fn stage(&self) -> Option<Stage> {
        if !self.is_shown && (self.gap.is_some() || self.failure(&self.own).is_some()) {
            return None;
        }
        if self.own.next_seeds() > 0 {
            return Some(Stage::Own);
        }
        if self.goal.is_none() || self.is_proven || self.failure(&self.more).is_some() {
            return None;
        }
        // Even if the quorum rule has decided, a run that shows it is worth looking for.
        if self.more.next_seeds() > 0 {
            return Some(Stage::More);
        }
        let is_open = self.gap.is_none() && self.more.untested(self.goal.as_ref()?).is_none();
        let hardships = self.hardships.as_ref().filter(|_| is_open)?;
        hardships.open().map(|_| Stage::Hardships)
    }

    /// How the goal is missed, and what shows it; `None` if it is reached. Ask only once it is decided.
    pub fn missed(&self) -> Option<(AttemptOutcome, Option<Refutation>)> {
        if let Some(failure) = self
            .failure(&self.own)
            .filter(|_| self.stale_allowed() == 0)
        {
            return Some((failure, None));
        }
        let runs = self.more.sample.len() as u32;
        let more_runs = (self.more.sample.len() > self.own.sample.len())
            .then_some(Refutation::MoreRuns { runs });
        let failure = self.failure(&self.own).or_else(|| self.failure(&self.more));
        if let Some(Gap { w, r, promise }) = self.gap {
            let n = self.own.scenario.structure.copies;
            let (runs, reads, seed) = (0, 0, 0);
            let unseen = match promise {
                Some(promise) => AttemptOutcome::Broken {
                    promise,
                    runs,
                    seed,
                },
                None => AttemptOutcome::Stale { reads, seed },
            };
            return Some((
                failure.unwrap_or(unseen),
                Some(Refutation::NoOverlap { w, r, n }),
            ));
        }
        if let Some(failure) = failure {
            return Some((failure, more_runs));
        }
        if let Some(promise) = self.more.untested(self.goal.as_ref()?) {
            return Some((AttemptOutcome::Untested(promise), None));
        }
        let (failure, refutation) = self.hardships.as_ref()?.missed()?;
        Some((failure, Some(refutation)))
    }

    fn stale_allowed(&self) -> u32 {
        self.goal
            .as_ref()
            .and_then(|goal| goal.stale_reads)
            .unwrap_or(0)
    }

    /// How these runs miss the goal for certain, so that further ones can't change it.
    fn failure(&self, runs: &Runs) -> Option<AttemptOutcome> {
        // If some stale reads are allowed, their average counts, and not the luck of the first runs.
        let is_whole = self.more.next_seeds() == 0 && self.more.sample.len() == runs.sample.len();
        let of_runs = match is_whole {
            true => runs.sample.len() as u64,
            false => MORE.0,
        };
        runs.failure(self.goal.as_ref()?, of_runs)
    }
}

impl Runs {
    pub fn of(scenario: Arc<Scenario>, limit: (u64, u64)) -> Self {
        Runs {
            scenario,
            sample: Sample::default(),
            limit,
        }
    }

    /// How they miss a goal. Their stale reads are spread over `of_runs` runs.
    pub fn failure(&self, goal: &Goal, of_runs: u64) -> Option<AttemptOutcome> {
        let sample = &self.sample;
        for promise in goal.keep.iter().copied() {
            if let Some(seed) = sample.standings(promise).position(|(_, broken)| broken) {
                let (runs, seed) = (sample.broken(promise) as u32, seed as u64);
                return Some(AttemptOutcome::Broken {
                    promise,
                    runs,
                    seed,
                });
            }
        }
        let (most, (reads, seed)) = (u64::from(goal.stale_reads?), sample.stale_reads());
        let is_over = u64::from(reads) * u64::from(goal.seeds) > most * of_runs;
        Some(AttemptOutcome::Stale {
            reads,
            seed: seed.filter(|_| is_over)?,
        })
    }

    /// A promise of the goal that no run tests. If no read or no write succeeds, no read is stale either, and that
    /// counts as an untested [`Promise::Linearizable`].
    pub fn untested(&self, goal: &Goal) -> Option<Promise> {
        let sample = &self.sample;
        let is_untested = |promise: &Promise| !sample.standings(*promise).any(|(tested, _)| tested);
        let price = sample.price(&self.scenario);
        let is_idle = goal.stale_reads.is_some() && (price.reads.ok == 0 || price.writes.ok == 0);
        let untested = goal.keep.iter().copied().find(is_untested);
        untested.or(is_idle.then_some(Promise::Linearizable))
    }

    /// How many seeds the next task has; 0 at the end.
    pub fn next_seeds(&self) -> u64 {
        let (seeds, events) = self.limit;
        let left = seeds.saturating_sub(self.sample.len() as u64);
        match self.sample.events() < events {
            true => self.sample.next_seeds().min(left),
            false => 0,
        }
    }
}

/// Why the settings do not reach the goal, as a clause: "it fails if delays vary more".
impl fmt::Display for Refutation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self {
            Refutation::NoOverlap { w, r, n } => {
                tr!("a write to {w} and a read from {r} of {n} copies can miss each other")
            }
            Refutation::MoreRuns { runs } => trn!(
                *runs,
                "it fails if {runs} runs are made",
                "it fails if {runs} runs are made"
            ),
            Refutation::MoreJitter { .. } => tr!("it fails if delays vary more").to_owned(),
            Refutation::OtherTiming { timing } => tr!("it fails if {timing}"),
            Refutation::NoWrites => tr!("when it matters, no write gets its “done”").to_owned(),
            Refutation::NoReads => tr!("when it matters, no read gets an answer").to_owned(),
        })
    }
}
