//! Grades a student's attempt at an exercise: whether the scenario, with their settings, reaches its goal.
//!
//! An [`Attempt`] does not run anything itself. It gives the next [`Task`] (some runs to make), and takes the results. It first
//! counts the runs under the goal's seeds. Then a *grader* looks for further evidence against the solution. If the goal asks for
//! the lowest value of a setting, the grader also tries that value minus one. A *promise* is a consistency guarantee.

mod grader;
mod locks;
mod open;
mod overlap;
mod solve;

use std::sync::Arc;

use serde_json::{Map, Value as Json};

use super::sample::Sample;
use super::schedule::Budget;
use super::{Task, TaskResult};
use crate::promise::Promise;
use crate::scenario::{Scenario, ScenarioError};
pub use grader::Refutation;
use grader::{GoalMiss, Grader, Pending, goal_miss};
pub use locks::{Locks, differences};
pub use solve::{Unsolved, solve, solve_with_flaw};

/// Runs of one scenario under many seeds, compared with its goal if it has one.
pub struct Attempt {
    scenario: Arc<Scenario>,
    /// The scenario with the settings that were changed during the run moved to its start.
    normalised: Arc<Scenario>,
    /// The runs so far, among those that were asked for.
    sample: Sample,
    /// How many runs were asked for.
    seeds: u64,
    grader: Option<Grader>,
    /// How many runs the grader has had.
    graded_runs: usize,
    /// `Ok` has the outcome with its evidence, or `None` without a goal. `Err` has the task that has to run first.
    result: Pending<Option<GoalMiss>>,
    /// The values of the settings that the exercise asks for, and of all fields that differ from it, by JSON pointer.
    settings: Vec<(String, Json)>,
    /// The JSON pointers of the fields that were changed, although the exercise locks them.
    locked: Vec<String>,
}

/// How an attempt ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AttemptOutcome {
    /// The goal is reached.
    Reached,
    /// A promise was broken.
    Broken {
        /// The promise.
        promise: Promise,
        /// How many seeds broke it. It is 0 if only theory shows that it can break.
        runs: u32,
        /// The first of these seeds.
        seed: u64,
    },
    /// No run tested this promise, so nobody knows whether it is kept.
    Untested(Promise),
    /// Too many reads were stale.
    Stale {
        /// How many reads were stale. It is 0 if only theory shows that a read can be.
        reads: u32,
        /// The first seed with a stale read.
        seed: u64,
    },
    /// The goal is reached even if this setting is lower.
    CouldBeLower(String),
}

impl Attempt {
    /// A new attempt. If a student changed settings in the middle of the run, the new values apply from its
    /// start.
    ///
    /// `seeds` is the number of seeds to try. With `None`, the goal decides.
    pub fn new(scenario: &Arc<Scenario>, seeds: Option<u32>) -> Self {
        let normalised =
            with_settings_from_start(scenario).map_or_else(|_| Arc::clone(scenario), Arc::new);
        let exercise = Arc::clone(&normalised);
        Self::start(&exercise, scenario, normalised, seeds)
    }

    /// As [`Attempt::new`], for a scenario that a student has made from an exercise. If it has changed what the exercise has
    /// [`locked`](Attempt::locked), its runs are only counted, and it has no outcome.
    pub fn for_exercise(exercise: &Scenario, scenario: &Arc<Scenario>, seeds: Option<u32>) -> Self {
        let mut normalised =
            with_settings_from_start(scenario).unwrap_or_else(|_| Scenario::clone(scenario));
        let seeds = seeds.or(normalised.goal.as_ref().map(|goal| goal.seeds));
        let [before, after] = locks::comparable_documents(exercise, &normalised);
        let named = open::named(exercise).into_iter().map(str::to_owned);
        let root_pointer = "";
        let pointers = named.chain(differences(&before, &after, root_pointer));
        let with_value = |pointer: String| (pointer.clone(), open::value_at(&normalised, &pointer));
        // Going through a map removes duplicate pointers.
        let settings = Vec::from_iter(pointers.map(with_value).collect::<Map<String, Json>>());
        let mut locked = Vec::new();
        if scenario.goal.is_some()
            && let Some(locks) = Locks::of(exercise)
        {
            locked = locks.changed(exercise, scenario);
            let change = if locked.is_empty() {
                // The grader tries other values for the settings in `knobs`. A URL can override that list, so it is reset.
                normalised.with("/knobs", exercise.knobs.clone().into())
            } else {
                // Without a goal, the attempt gets no outcome.
                normalised.with("/goal", Json::Null)
            };
            normalised = change.unwrap_or(normalised);
        }
        let exercise = Arc::new(exercise.clone());
        Attempt {
            settings,
            locked,
            ..Self::start(&exercise, scenario, Arc::new(normalised), seeds)
        }
    }

    fn start(
        exercise: &Arc<Scenario>,
        scenario: &Arc<Scenario>,
        normalised: Arc<Scenario>,
        seeds: Option<u32>,
    ) -> Self {
        let goal = normalised.goal.as_ref();
        let mut attempt = Attempt {
            scenario: Arc::clone(scenario),
            sample: Sample::default(),
            seeds: seeds.or(goal.map(|goal| goal.seeds)).unwrap_or(1).into(),
            grader: goal.map(|goal| Grader::new(exercise, goal)),
            graded_runs: 0,
            result: Ok(None),
            normalised,
            settings: Vec::new(),
            locked: Vec::new(),
        };
        attempt.result = attempt.evaluate();
        attempt
    }

    /// First the runs that were asked for, then the grader, and then each setting that should be as low as possible.
    fn evaluate(&mut self) -> Pending<Option<GoalMiss>> {
        let scenario = &self.normalised;
        let seeds = self.sample.next_seeds(self.seeds, u64::MAX) as u32;
        if seeds > 0 {
            return Err(Task {
                scenario: Arc::clone(scenario),
                seed: self.sample.len() as u64,
                seeds,
            });
        }
        let (Some(grader), Some(goal)) = (&mut self.grader, &scenario.goal) else {
            return Ok(None);
        };
        if let Some(outcome) = goal_miss(&self.sample, goal, Budget::EXERCISE.seeds) {
            return Ok(Some((outcome, None)));
        }
        // A failing run is the best evidence, so one is looked for if there is only other evidence.
        match grader.miss(scenario)? {
            Some((by_theory, why @ Some(Refutation::NoOverlap { .. }))) => {
                let counterexample = grader.counterexample(scenario)?;
                let outcome = counterexample.map_or(by_theory, |(outcome, _)| outcome);
                return Ok(Some((outcome, why)));
            }
            Some(
                luck @ (_, Some(Refutation::OtherTiming { .. } | Refutation::MoreJitter { .. })),
            ) => return Ok(grader.counterexample(scenario)?.or(Some(luck))),
            Some(miss) => return Ok(Some(miss)),
            None => {}
        }
        for pointer in &goal.least {
            if let Some(value) =
                integer_at(scenario, pointer).and_then(|value| value.checked_sub(1))
                && let Ok(lower) = scenario.with_throughout(&[(pointer.clone(), value.into())])
                && grader.miss(&Arc::new(lower))?.is_none()
            {
                return Ok(Some((AttemptOutcome::CouldBeLower(pointer.clone()), None)));
            }
        }
        Ok(Some((AttemptOutcome::Reached, grader.luck(scenario))))
    }

    /// Makes all runs now, and returns how the attempt ended.
    pub fn finish(mut self) -> Option<AttemptOutcome> {
        self.run_all();
        self.outcome()
    }

    /// Makes all runs now.
    pub fn run_all(&mut self) {
        while let Some(task) = self.next_task() {
            self.add_result(task.run());
        }
    }

    /// The scenario that was tried.
    pub fn scenario(&self) -> &Arc<Scenario> {
        &self.scenario
    }

    /// For an attempt [`for_exercise`](Attempt::for_exercise) an exercise: the values of the settings that it asks for, and of all other
    /// fields that differ from it, by JSON pointer.
    pub fn settings(&self) -> &[(String, Json)] {
        &self.settings
    }

    /// For an attempt [`for_exercise`](Attempt::for_exercise) an exercise: the JSON pointers of the locked fields that differ from it.
    pub fn locked(&self) -> &[String] {
        &self.locked
    }

    /// The results so far, of the seeds that were asked for. The runs that rule out luck are not among them.
    pub fn sample(&self) -> &Sample {
        &self.sample
    }

    /// How many runs were made or turned out not to be needed, and about how many may be needed.
    pub fn runs(&self) -> (usize, usize) {
        let goal = self.normalised.goal.as_ref();
        let graded = goal.map_or(0, |goal| 1 + goal.least.len());
        let total = self.seeds as usize + graded * 2 * Budget::EXERCISE.seeds as usize;
        match self.result {
            Ok(_) => (total, total),
            Err(_) => ((self.sample.len() + self.graded_runs).min(total - 1), total),
        }
    }

    /// What to run next; `None` at the end.
    pub fn next_task(&mut self) -> Option<Task> {
        self.result.as_ref().err().cloned()
    }

    /// Adds the result of the last task.
    pub fn add_result(&mut self, result: TaskResult) {
        match (result, &mut self.grader, &self.result) {
            (TaskResult::Sample(sample), ..) if (self.sample.len() as u64) < self.seeds => {
                self.sample.append(sample)
            }
            (result, Some(grader), Err(task)) => {
                self.graded_runs += task.seeds as usize;
                grader.judge.add_result(result);
            }
            _ => return,
        }
        self.result = self.evaluate();
    }

    /// How the attempt ended; `None` before the end, if there is no goal, or if a locked field differs.
    /// If there is a [`refutation`](Attempt::refutation), the numbers are about the runs that it names.
    pub fn outcome(&self) -> Option<AttemptOutcome> {
        let (outcome, _) = self.result.clone().ok()??;
        self.locked.is_empty().then_some(outcome)
    }

    /// What shows that the goal is missed, if it is not the runs of the [`sample`](Attempt::sample).
    pub fn refutation(&self) -> Option<Refutation> {
        (self.outcome() != Some(AttemptOutcome::Reached)).then(|| self.flaw())?
    }

    /// As [`Attempt::refutation`], and also the flaw of a solution, if the exercise allows no better one.
    #[doc(hidden)]
    pub fn flaw(&self) -> Option<Refutation> {
        self.result.clone().ok()??.1
    }

    /// A seed with which the scenario misses the goal, if one was found.
    pub fn example(&self) -> Option<u64> {
        match (self.outcome()?, self.refutation()) {
            (_, Some(Refutation::MoreJitter { .. } | Refutation::OtherTiming { .. })) => None,
            (
                AttemptOutcome::Broken {
                    runs: 1.., seed, ..
                }
                | AttemptOutcome::Stale { reads: 1.., seed },
                _,
            ) => Some(seed),
            _ => None,
        }
    }
}

/// The whole number at a JSON pointer, or its default.
fn integer_at(scenario: &Scenario, pointer: &str) -> Option<u64> {
    let number = open::value_at(scenario, pointer).as_f64()?;
    Some(number as u64).filter(|whole| *whole as f64 == number)
}

/// The scenario with the settings that somebody changed by hand, but from its start on.
///
/// # Errors
/// If the scenario does not allow these settings at its start.
pub fn with_settings_from_start(scenario: &Scenario) -> Result<Scenario, ScenarioError> {
    let script = scenario.document.get("script").and_then(Json::as_array);
    let by_hand = script.into_iter().flatten();
    let by_hand = by_hand.filter(|entry| entry.get("by_hand") == Some(&Json::Bool(true)));
    let mut changes: Vec<(String, Json)> = Vec::new();
    for set in by_hand.filter_map(|entry| entry.get("set")?.as_object()) {
        changes.extend(set.clone());
    }
    scenario.with_throughout(&changes)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::primitives::time::SimTime;

    /// Three copies without a leader, and a goal for W and R.
    fn exercise(w: u32, r: u32) -> Arc<Scenario> {
        let text = include_str!("../../../../../scenarios/quorum-no-overlap.json");
        let scenario = Scenario::from_bytes(text.as_bytes()).expect("a shipped story can be read");
        let goal = json!({
            "stale_reads": 0, "seeds": 12, "least": ["/protocol/w", "/protocol/r"],
            "answer": { "/protocol/w": 2, "/protocol/r": 2 }
        });
        let changes = [
            ("/goal", goal),
            ("/protocol/w", json!(w)),
            ("/protocol/r", json!(r)),
            ("/limits/time_ms", json!(1_000)),
        ];
        Arc::new(
            scenario
                .with_all(changes)
                .expect("a goal fits any scenario"),
        )
    }

    fn outcome(scenario: &Arc<Scenario>) -> AttemptOutcome {
        let outcome = Attempt::new(scenario, None).finish();
        outcome.expect("an exercise ends somehow")
    }

    #[test]
    fn what_was_changed_on_the_way_holds_from_the_start() {
        let late = json!({ "set": { "/protocol/w": 2, "/protocol/r": 2 } });
        let changed = exercise(1, 1).with_intervention(SimTime(9_000_000), late);
        let changed = changed.expect("settings can change at any time");
        assert_eq!(outcome(&Arc::new(changed)), AttemptOutcome::Reached);
    }

    #[test]
    fn a_broken_promise_names_a_seed_that_breaks_it_and_an_untested_one_is_not_kept() {
        let with = |goal: Json| {
            let changed = exercise(1, 1).with("/goal", goal);
            Arc::new(changed.expect("a goal fits any scenario"))
        };
        let scenario = with(json!({ "keep": ["monotonic_reads"], "seeds": 12, "answer": {} }));
        let AttemptOutcome::Broken { runs, seed, .. } = outcome(&scenario) else {
            panic!("one copy of three may lag");
        };
        assert!(runs > 0);
        let trial = crate::fixes::trial(&scenario, seed);
        assert!(trial.of(Promise::MonotonicReads).violations > 0);
        let scenario = with(json!({ "keep": ["no_acked_write_lost"], "seeds": 2, "answer": {} }));
        let is_kept = outcome(&scenario) == AttemptOutcome::Reached;
        let trial = crate::fixes::trial(&scenario, 0);
        assert_eq!(is_kept, trial.of(Promise::NoAckedWriteLost).checked > 0);
    }

    #[test]
    fn without_a_goal_the_runs_are_only_counted() {
        let plain = exercise(1, 1).with("/goal", Json::Null);
        let mut attempt = Attempt::new(&Arc::new(plain.expect("no goal is fine")), Some(5));
        while let Some(task) = attempt.next_task() {
            attempt.add_result(task.run());
        }
        assert_eq!((attempt.runs(), attempt.outcome()), ((5, 5), None));
        assert!(attempt.sample().broken(Promise::Linearizable) > 0);
    }
}
