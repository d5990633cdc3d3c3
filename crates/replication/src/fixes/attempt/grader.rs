//! Grades a scenario against the goal of an exercise. The quorum rule (W + R > N) decides where it applies, and the
//! [`FixJudge`] decides the rest.
//!
//! Some exercises have no perfect solution, such as one that asks for a long enough wait. So a *flaw*, which is a miss that only the
//! judge's extra runs show, counts only if an *alternative* does better. The alternative is the exercise's own answer. Without one,
//! the alternatives are other values of the settings that the student may change.
//!
//! The judge calls the unchanged exercise its *story*, and each changed scenario a *case*.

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
const ALTERNATIVES_MAX: usize = 200;

/// Evidence that a goal is missed, other than the runs that the goal itself asks for.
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
        /// The `jitter` of these runs.
        jitter: f64,
    },
    /// Runs in which things happen at other times.
    #[non_exhaustive]
    OtherTiming {
        /// The timing of these runs.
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
pub(super) type GoalMiss = (AttemptOutcome, Option<Refutation>);
/// A result or, as `Err`, the task that has to run first. So `?` suspends a computation, which starts again after that task.
pub(super) type Pending<T> = Result<T, Task>;

/// How well a scenario does, the worst first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Grade {
    Fails,
    /// The goal is kept only because requests fail.
    Unavailable,
    /// The goal is kept only with the exercise's own timing.
    Luck,
    Holds,
}

impl Grade {
    fn of(miss: Option<&GoalMiss>) -> Grade {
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
    /// The alternative solutions that have no grade yet, the next one last.
    alternatives: Vec<Changes>,
    /// The best grade of the alternatives so far.
    best_grade: Grade,
}

impl Grader {
    pub fn new(exercise: &Arc<Scenario>, goal: &Goal) -> Self {
        let mut alternatives = if goal.answer.is_empty() {
            OpenSettings::named(exercise).combinations(ALTERNATIVES_MAX)
        } else {
            vec![goal.answer.clone()]
        };
        alternatives.reverse();
        // `goal.least` lists settings to minimise. Their lowest value depends on the exercise's own timing, so no others are tried.
        let budget = Budget {
            retimes: goal.least.is_empty(),
            ..Budget::EXERCISE
        };
        Grader {
            judge: FixJudge::new(exercise, exercise.seed, budget),
            goal: goal.clone(),
            alternatives,
            best_grade: Grade::Fails,
        }
    }

    /// How a scenario misses the goal; `None` if it reaches it.
    pub fn miss(&mut self, scenario: &Arc<Scenario>) -> Pending<Option<GoalMiss>> {
        let flaw = self.flaw(scenario)?;
        let grade = Grade::of(flaw.as_ref());
        // Tries the alternatives until one does better, which makes the flaw count.
        while matches!(grade, Grade::Unavailable | Grade::Luck) && self.best_grade <= grade {
            let Some(changes) = self.alternatives.last_mut() else {
                // No alternative does better, so the flaw is excused. A seed that misses the goal still counts.
                return self.counterexample(scenario);
            };
            if let Some(other) = open::changed(self.judge.story(), changes) {
                let other_grade = Grade::of(self.flaw(&Arc::new(other))?.as_ref());
                self.best_grade = self.best_grade.max(other_grade);
            }
            self.alternatives.pop();
        }
        Ok(flaw)
    }

    /// Looks for a seed that misses the goal. The student can open that run, so it is the best refutation.
    pub fn counterexample(&mut self, scenario: &Arc<Scenario>) -> Pending<Option<GoalMiss>> {
        let case = self.judge.add(Arc::clone(scenario));
        let no_particular_promise = None;
        let next = self
            .judge
            .next_task(case, no_particular_promise, Depth::Seeds);
        let sample = self.judge.cases[case].trials.plain_runs();
        let runs = sample.len() as u32;
        // If some stale reads are allowed, their average counts, and not the luck of the first runs.
        let run_count = if next.is_some() {
            Budget::EXERCISE.seeds
        } else {
            runs.into()
        };
        match goal_miss(sample, &self.goal, run_count) {
            Some(outcome) => Ok(Some((outcome, Some(Refutation::MoreRuns { runs })))),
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
                    harms.find_map(|harm| self.judge.judgement(case, harm).recurrence())?;
                Some(Refutation::of_timing(timing, solution))
            }
            Grade::Fails | Grade::Holds => None,
        }
    }

    /// The worst that can be said of a scenario, whether or not an alternative does better.
    fn flaw(&mut self, scenario: &Arc<Scenario>) -> Pending<Option<GoalMiss>> {
        if let Some(Gap { w, r, promise }) = overlap::gap(scenario, &self.goal) {
            let n = scenario.structure.copies;
            let outcome = match promise {
                Some(promise) => AttemptOutcome::Broken {
                    promise,
                    runs: 0,
                    seed: 0,
                },
                None => AttemptOutcome::Stale { reads: 0, seed: 0 },
            };
            return Ok(Some((outcome, Some(Refutation::NoOverlap { w, r, n }))));
        }
        let mut flaws = Vec::new();
        let promises = self.goal.keep.clone().into_iter().map(Some);
        let stale_reads: Option<Harm> = self.goal.stale_reads.map(|_| None);
        for harm in promises.chain(stale_reads) {
            flaws.extend(self.flaw_for(scenario, harm)?);
        }
        if flaws.is_empty() && !overlap::proves(scenario, &self.goal) {
            return self.counterexample(scenario);
        }
        Ok(flaws.into_iter().min_by_key(|flaw| Grade::of(Some(flaw))))
    }

    /// The judge's objection for one promise or, with `None`, for stale reads.
    fn flaw_for(&mut self, scenario: &Arc<Scenario>, harm: Harm) -> Pending<Option<GoalMiss>> {
        let case = self.judge.add(Arc::clone(scenario));
        // An allowance of stale reads is meant for the story's own times.
        let needs_trials = harm.is_some()
            || self.goal.stale_reads == Some(0) && !overlap::proves(scenario, &self.goal);
        let depth = if needs_trials {
            Depth::Verdict
        } else {
            Depth::Cost
        };
        if let Some(task) = self.judge.next_task(case, harm, depth) {
            return Err(task);
        }
        let judgement = self.judge.judgement(case, harm);
        let promise = harm.unwrap_or(Promise::Linearizable);
        let plain_runs = judgement.case.trials.plain_runs();
        // The story's own requests fail, and not only because they come at a bad moment.
        let is_unavailable = |kind| {
            plain_runs.availability.fails_all(kind)
                && judgement
                    .availability()
                    .is_none_or(|[_, after]| after.outages(kind).next().is_some())
        };
        // To wait for a replica that stays down is a price, and no flaw.
        let never_recovers =
            judgement.ends_writes() && judgement.outage().is_some_and(Faults::are_over);
        let untested = |why| Some((AttemptOutcome::Untested(promise), why));
        if judgement.own_effect() == FixEffect::Broken {
            let outcome = AttemptOutcome::Broken {
                promise,
                runs: 1,
                seed: self.judge.seed,
            };
            return Ok(Some((outcome, None)));
        }
        if needs_trials && judgement.breaks_under_a_seed() {
            return self.counterexample(scenario);
        }
        let recurrence = needs_trials.then(|| judgement.recurrence()).flatten();
        Ok(match recurrence {
            None if !judgement.is_tested() || judgement.has_stopped() => untested(None),
            _ if is_unavailable(WRITES) || never_recovers => untested(Some(Refutation::NoWrites)),
            _ if is_unavailable(READS) => untested(Some(Refutation::NoReads)),
            Some((timing, runs, _)) => {
                let why = Refutation::of_timing(timing, scenario);
                goal_miss(runs, &self.goal, 0).map(|outcome| (outcome, Some(why)))
            }
            None => None,
        })
    }
}

/// How a sample misses a goal, if it does. Its stale reads are averaged over `run_count` runs.
pub(super) fn goal_miss(sample: &Sample, goal: &Goal, run_count: u64) -> Option<AttemptOutcome> {
    for promise in goal.keep.iter().copied() {
        if let Some(seed) = sample
            .tested_and_broken(promise)
            .position(|(_, broken)| broken)
        {
            let (runs, seed) = (sample.broken(promise) as u32, seed as u64);
            return Some(AttemptOutcome::Broken {
                promise,
                runs,
                seed,
            });
        }
    }
    let (allowed, (reads, seed)) = (u64::from(goal.stale_reads?), sample.stale_reads());
    let has_too_many = u64::from(reads) * u64::from(goal.seeds) > allowed * run_count;
    has_too_many.then_some(AttemptOutcome::Stale { reads, seed: seed? })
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
