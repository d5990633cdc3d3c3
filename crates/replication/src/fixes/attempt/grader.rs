//! Grades a scenario against the goal of an exercise. The quorum rule decides if it can, and otherwise the [`FixJudge`] does.
//!
//! An exercise may allow no complete cure, as one that asks for a long enough wait does. So a flaw that only the further trials
//! show counts if an alternative does better: the exercise's own answer or, without one, other values of its knobs.

use std::fmt;
use std::sync::Arc;

use text::{tr, trn};

use super::AttemptOutcome;
use super::open::{self, Changes, OpenSettings};
use super::overlap::{self, Gap};
use crate::fixes::availability::{Faults, READS, WRITES};
use crate::fixes::judge::{Depth, FixJudge};
use crate::fixes::sample::Harm;
use crate::fixes::schedule::Budget;
use crate::fixes::{FixEffect, Sample, Task, Timing};
use crate::promise::Promise;
use crate::scenario::{Goal, Scenario};

/// The most alternatives that are tried.
const ALTERNATIVES: usize = 200;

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

impl Refutation {
    fn of_timing(timing: Timing, scenario: &Scenario) -> Self {
        match timing.more_jitter(scenario) {
            Some(jitter) => Refutation::MoreJitter { jitter },
            None => Refutation::OtherTiming { timing },
        }
    }
}

/// How a goal is missed, and what shows it.
pub(super) type GoalFailure = (AttemptOutcome, Option<Refutation>);
/// A result or, as `Err`, the task that has to run first. So `?` suspends a computation, which starts again after that task.
pub(super) type Pending<T> = Result<T, Task>;

/// How well a scenario does, the worst first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Grade {
    Fails,
    Unavailable,
    Luck,
    Holds,
}

impl Grade {
    fn of(miss: Option<&GoalFailure>) -> Grade {
        match miss {
            None => Grade::Holds,
            Some((_, Some(Refutation::OtherTiming { .. } | Refutation::MoreJitter { .. }))) => {
                Grade::Luck
            }
            Some((_, Some(Refutation::NoWrites | Refutation::NoReads))) => Grade::Unavailable,
            Some(_) => Grade::Fails,
        }
    }
}

pub(super) struct Grader {
    pub judge: FixJudge,
    goal: Goal,
    /// Those that have no grade yet, the next one last.
    alternatives: Vec<Changes>,
    /// The best grade of the others.
    best: Grade,
}

impl Grader {
    pub fn new(exercise: &Arc<Scenario>, goal: &Goal) -> Self {
        let mut alternatives = if goal.answer.is_empty() {
            OpenSettings::named(exercise).ways(ALTERNATIVES)
        } else {
            vec![goal.answer.clone()]
        };
        alternatives.reverse();
        // The lowest number that works is a question about the story's own times.
        let budget = Budget {
            retimes: goal.least.is_empty(),
            ..Budget::EXERCISE
        };
        Grader {
            judge: FixJudge::new(exercise, exercise.seed, budget),
            goal: goal.clone(),
            alternatives,
            best: Grade::Fails,
        }
    }

    /// How a scenario misses the goal; `None` if it reaches it.
    pub fn miss(&mut self, scenario: &Arc<Scenario>) -> Pending<Option<GoalFailure>> {
        let flaw = self.flaw(scenario)?;
        let grade = Grade::of(flaw.as_ref());
        while matches!(grade, Grade::Unavailable | Grade::Luck) && self.best <= grade {
            let Some(changes) = self.alternatives.last_mut() else {
                // The flaw is excused, but a seed that fails is not.
                return self.counterexample(scenario);
            };
            if let Some(other) = open::changed(self.judge.story(), changes) {
                self.best = self
                    .best
                    .max(Grade::of(self.flaw(&Arc::new(other))?.as_ref()));
            }
            self.alternatives.pop();
        }
        Ok(flaw)
    }

    /// Looks for a seed that misses the goal. A visitor can open that run, so it is the best refutation.
    pub fn counterexample(&mut self, scenario: &Arc<Scenario>) -> Pending<Option<GoalFailure>> {
        let case = self.judge.add(Arc::clone(scenario));
        let next = self.judge.next_task(case, None, Depth::Seeds);
        let seeds = self.judge.cases[case].trials.seeds();
        let runs = seeds.len() as u32;
        // If some stale reads are allowed, their average counts, and not the luck of the first runs.
        let of_runs = if next.is_some() {
            Budget::EXERCISE.seeds
        } else {
            runs.into()
        };
        match failure(seeds, &self.goal, of_runs) {
            Some(failure) => Ok(Some((failure, Some(Refutation::MoreRuns { runs })))),
            None => next.map_or(Ok(None), Err),
        }
    }

    /// The timing in which a solution fails, if it is only the best that the exercise allows.
    pub fn luck(&mut self, solution: &Arc<Scenario>) -> Option<Refutation> {
        let flaw = self.flaw(solution).ok()??;
        match Grade::of(Some(&flaw)) {
            Grade::Luck => flaw.1,
            // That flaw is the worse one, but the solution can be luck as well.
            Grade::Unavailable => {
                let case = self.judge.add(Arc::clone(solution));
                let mut harms = self.goal.keep.iter().map(|promise| Some(*promise));
                let (timing, ..) =
                    harms.find_map(|it| self.judge.judgement(case, it).recurrence())?;
                Some(Refutation::of_timing(timing, solution))
            }
            Grade::Fails | Grade::Holds => None,
        }
    }

    /// The worst that can be said of a scenario, whether or not an alternative does better.
    fn flaw(&mut self, scenario: &Arc<Scenario>) -> Pending<Option<GoalFailure>> {
        if let Some(Gap { w, r, promise }) = overlap::gap(scenario, &self.goal) {
            let by_theory =
                promise.map_or(AttemptOutcome::Stale { reads: 0, seed: 0 }, |promise| {
                    AttemptOutcome::Broken {
                        promise,
                        runs: 0,
                        seed: 0,
                    }
                });
            return Ok(Some((
                by_theory,
                Some(Refutation::NoOverlap {
                    w,
                    r,
                    n: scenario.structure.copies,
                }),
            )));
        }
        let mut flaws = Vec::new();
        let stale_reads = self.goal.stale_reads.map(|_| None);
        for promise in self
            .goal
            .keep
            .clone()
            .into_iter()
            .map(Some)
            .chain(stale_reads)
        {
            flaws.extend(self.flaw_for(scenario, promise)?);
        }
        if flaws.is_empty() && !overlap::proves(scenario, &self.goal) {
            return self.counterexample(scenario);
        }
        Ok(flaws.into_iter().min_by_key(|it| Grade::of(Some(it))))
    }

    /// The judge's objection for one promise or, with `None`, for stale reads.
    fn flaw_for(
        &mut self,
        scenario: &Arc<Scenario>,
        promise: Option<Promise>,
    ) -> Pending<Option<GoalFailure>> {
        let (case, harm): (_, Harm) = (self.judge.add(Arc::clone(scenario)), promise);
        // An allowance of stale reads is meant for the story's own times.
        let needs_trials = harm.is_some()
            || self.goal.stale_reads == Some(0) && !overlap::proves(scenario, &self.goal);
        if let Some(task) = self.judge.next_task(
            case,
            harm,
            if needs_trials {
                Depth::Verdict
            } else {
                Depth::Cost
            },
        ) {
            return Err(task);
        }
        let (judgement, promise) = (
            self.judge.judgement(case, harm),
            promise.unwrap_or(Promise::Linearizable),
        );
        let seeds = judgement.case.trials.seeds();
        // The story's own requests fail, and not only because they come at a bad moment.
        let is_out = |kind| {
            seeds.availability.fails_all(kind)
                && judgement
                    .availability()
                    .is_none_or(|[_, it]| it.outages(kind).next().is_some())
        };
        // To wait for a replica that stays down is a price, and no flaw.
        let never_recovers =
            judgement.ends_writes() && judgement.outage().is_some_and(Faults::are_over);
        let untested = |why| Some((AttemptOutcome::Untested(promise), why));
        Ok(match judgement.recurrence().filter(|_| needs_trials) {
            _ if judgement.own_effect() == FixEffect::Broken => Some((
                AttemptOutcome::Broken {
                    promise,
                    runs: 1,
                    seed: self.judge.seed,
                },
                None,
            )),
            _ if needs_trials && judgement.breaks_under_a_seed() => {
                return self.counterexample(scenario);
            }
            None if !judgement.is_tested() || judgement.has_stopped() => untested(None),
            _ if is_out(WRITES) || never_recovers => untested(Some(Refutation::NoWrites)),
            _ if is_out(READS) => untested(Some(Refutation::NoReads)),
            Some((timing, runs, _)) => {
                let why = Refutation::of_timing(timing, scenario);
                failure(runs, &self.goal, 0).map(|it| (it, Some(why)))
            }
            None => None,
        })
    }
}

/// How runs miss a goal. Their stale reads are spread over `of_runs` runs.
pub(super) fn failure(sample: &Sample, goal: &Goal, of_runs: u64) -> Option<AttemptOutcome> {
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
