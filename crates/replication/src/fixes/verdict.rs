//! Decides whether one scenario reaches the goal of an exercise.
//!
//! The goal's own runs come first. If none of them misses it, that may be luck. Then the quorum rule decides, if it
//! can. Otherwise more runs look for a failure: with other seeds, and then with more jitter, which makes rare delays
//! common. A failure with more jitter counts only if a rival does not fail there: the exercise's own answer or, without
//! one, other values of the settings that it asks for.

use std::fmt;
use std::sync::Arc;

use serde_json::json;

use super::attempt::AttemptOutcome;
use super::attempt::open::{self, Changes, OpenSettings};
use super::overlap::{self, Gap};
use super::sample::Sample;
use super::search::Task;
use crate::primitives::delay::Delay;
use crate::promise::Promise;
use crate::scenario::{Goal, Scenario, limits};

/// The most runs that look for a failure with other seeds, and how many events they may have together.
const MORE: (u64, u64) = (2_000, 4_000_000);
/// The same for the runs with more jitter.
const ROUGH: (u64, u64) = (500, 1_000_000);
/// The most rivals of a scenario that fails with more jitter.
const RIVALS: usize = 200;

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
}

/// The runs of one scenario, and what they show.
pub(super) struct Verdict {
    goal: Option<Goal>,
    /// The goal's own runs.
    own: Runs,
    /// Those runs and the further ones. It starts when the goal's own runs are complete.
    more: Runs,
    rough: Option<Rough>,
    gap: Option<Gap>,
    is_proven: bool,
    /// Whether somebody will look at its runs. If not, it stops at the first failure.
    is_shown: bool,
}

struct Runs {
    scenario: Arc<Scenario>,
    sample: Sample,
    /// The most seeds, and the most events.
    limit: (u64, u64),
}

/// The runs with more jitter.
struct Rough {
    jitter: f64,
    own: Runs,
    /// Once those have failed: the first rival that has not failed so far.
    rival: Option<Runs>,
    /// The changes that make the further rivals.
    rivals: std::vec::IntoIter<Changes>,
}

/// Which runs of a verdict.
#[derive(Clone, Copy)]
enum Stage {
    Own,
    More,
    Rough,
    Rival,
}

impl Verdict {
    pub fn new(scenario: Arc<Scenario>, seeds: u32, is_shown: bool) -> Self {
        let goal = scenario.goal.clone();
        let of_goal = goal.as_ref();
        Verdict {
            gap: of_goal.and_then(|goal| overlap::gap(&scenario, goal)),
            is_proven: of_goal.is_some_and(|goal| overlap::proves(&scenario, goal)),
            rough: of_goal.and_then(|goal| rough(&scenario, goal)),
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
        let most = match self.goal {
            Some(_) => own.max(MORE.0) + ROUGH.0,
            None => own,
        } as usize;
        let rough = self
            .rough
            .as_ref()
            .map_or(0, |rough| rough.own.sample.len());
        match self.stage() {
            Some(_) => (
                self.own.sample.len().max(self.more.sample.len()) + rough,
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
            Stage::Rough => &self.rough.as_ref()?.own,
            Stage::Rival => self.rough.as_ref()?.rival.as_ref()?,
        };
        Some(Task {
            scenario: Arc::clone(&runs.scenario),
            seed: runs.sample.len() as u64,
            seeds: runs.next_seeds() as u32,
        })
    }

    /// Takes the results of the last task.
    pub fn take(&mut self, sample: Sample) {
        match (self.stage(), &mut self.rough) {
            (Some(Stage::Own), _) => {
                self.own.sample.append(sample);
                if self.own.next_seeds() == 0 {
                    self.more.sample = self.own.sample.clone();
                }
            }
            (Some(Stage::More), _) => self.more.sample.append(sample),
            (Some(Stage::Rough), Some(rough)) => rough.own.sample.append(sample),
            (
                Some(Stage::Rival),
                Some(Rough {
                    rival: Some(rival), ..
                }),
            ) => rival.sample.append(sample),
            _ => {}
        }
        if self.needs_a_rival()
            && let Some(rough) = &mut self.rough
        {
            rough.rival = rough.rivals.find_map(|mut changes| {
                let rival = open::changed(&self.own.scenario, &mut changes)?;
                with_jitter(&rival, rough.jitter)
            });
        }
    }

    /// Whether the scenario has failed with more jitter, and no rival is left that may do better.
    fn needs_a_rival(&self) -> bool {
        let is_out = |rival: &Runs| {
            self.failure(rival).is_some()
                || (rival.next_seeds() == 0 && self.untested(rival).is_some())
        };
        self.rough.as_ref().is_some_and(|rough| {
            self.failure(&rough.own).is_some() && rough.rival.as_ref().is_none_or(is_out)
        })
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
        let rough = self.rough.as_ref().filter(|_| self.gap.is_none())?;
        match self.failure(&rough.own) {
            None => (rough.own.next_seeds() > 0).then_some(Stage::Rough),
            Some(_) => (rough.rival.as_ref()?.next_seeds() > 0).then_some(Stage::Rival),
        }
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
        if let Some(promise) = self.untested(&self.more) {
            return Some((AttemptOutcome::Untested(promise), None));
        }
        let rough = self.rough.as_ref().filter(|rough| rough.rival.is_some())?;
        let (failure, jitter) = (self.failure(&rough.own)?, rough.jitter);
        Some((failure, Some(Refutation::MoreJitter { jitter })))
    }

    fn stale_allowed(&self) -> u32 {
        self.goal
            .as_ref()
            .and_then(|goal| goal.stale_reads)
            .unwrap_or(0)
    }

    /// How these runs miss the goal for certain, so that further ones can't change it.
    fn failure(&self, runs: &Runs) -> Option<AttemptOutcome> {
        let (goal, sample) = (self.goal.as_ref()?, &runs.sample);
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
        // If some stale reads are allowed, their average counts, and not the luck of the first runs.
        let is_whole = self.more.next_seeds() == 0 && self.more.sample.len() == sample.len();
        let of_runs = match is_whole {
            true => sample.len() as u64,
            false => MORE.0,
        };
        let is_over = u64::from(reads) * u64::from(goal.seeds) > most * of_runs;
        Some(AttemptOutcome::Stale {
            reads,
            seed: seed.filter(|_| is_over)?,
        })
    }

    /// A promise of the goal that no run tests. If no read or no write succeeds, no read is stale either, and that
    /// counts as an untested [`Promise::Linearizable`].
    fn untested(&self, runs: &Runs) -> Option<Promise> {
        let (goal, sample) = (self.goal.as_ref()?, &runs.sample);
        let is_untested = |promise: &Promise| !sample.standings(*promise).any(|(tested, _)| tested);
        let price = sample.price(&runs.scenario);
        let is_idle = goal.stale_reads.is_some() && (price.reads.ok == 0 || price.writes.ok == 0);
        let untested = goal.keep.iter().copied().find(is_untested);
        untested.or(is_idle.then_some(Promise::Linearizable))
    }
}

impl Runs {
    fn of(scenario: Arc<Scenario>, limit: (u64, u64)) -> Self {
        Runs {
            scenario,
            sample: Sample::default(),
            limit,
        }
    }

    /// How many seeds the next task has; 0 at the end.
    fn next_seeds(&self) -> u64 {
        let (seeds, events) = self.limit;
        let left = seeds.saturating_sub(self.sample.len() as u64);
        match self.sample.events() < events {
            true => self.sample.next_seeds().min(left),
            false => 0,
        }
    }
}

/// The scenario with the square of the jitter. The delays can be the same as before, but the rare ones come often.
/// `None` if delays never vary, if the goal allows some stale reads, or if there is no rival to compare with.
fn rough(scenario: &Scenario, goal: &Goal) -> Option<Rough> {
    let Delay::LogNormal { p99_over_p50, .. } = scenario.settings.network.replication else {
        return None;
    };
    let jitter = (p99_over_p50 * p99_over_p50).min(*limits::JITTER.end());
    let rivals = match goal.answer.is_empty() {
        true => OpenSettings::named(scenario).ways(RIVALS),
        false => vec![goal.answer.clone()],
    };
    if jitter <= p99_over_p50 || goal.stale_reads > Some(0) || rivals.is_empty() {
        return None;
    }
    Some(Rough {
        jitter,
        own: with_jitter(scenario, jitter)?,
        rival: None,
        rivals: rivals.into_iter(),
    })
}

fn with_jitter(scenario: &Scenario, jitter: f64) -> Option<Runs> {
    let scenario = scenario.with("/network/jitter", json!(jitter)).ok()?;
    Some(Runs::of(Arc::new(scenario), ROUGH))
}

/// Why the settings do not reach the goal, as a clause: "it fails if delays vary more".
impl fmt::Display for Refutation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refutation::NoOverlap { w, r, n } => write!(
                f,
                "a write to {w} and a read from {r} of {n} copies can miss each other"
            ),
            Refutation::MoreRuns { runs } => write!(f, "it fails if {runs} runs are made"),
            Refutation::MoreJitter { .. } => write!(f, "it fails if delays vary more"),
        }
    }
}
