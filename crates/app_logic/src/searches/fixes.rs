//! Drives work that takes many runs, one task at a time: a search for fixes, or an attempt at an exercise.
//!
//! A *fix* is a change of settings that keeps a consistency guarantee, and an *attempt* checks a user's settings for an exercise.
//! The crate `replication` decides what to run next, and what the results mean. A `Task` asks either for a `Sample`, which is the
//! results of one scenario under many seeds, or (with `seeds == 0`) for a `Trial`, which is one run in detail.

use std::mem;
use std::rc::Rc;
use std::sync::Arc;

use playground::Playground;
use replication::fixes::{Attempt, Finding, FixSearch, SEEDS, Sample, Task, TaskResult, Trial};
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use text::language::sentences;
use text::{tr, trn};

/// A run on this thread is simulated in this many slices, with a look at the clock after each.
const SLICES_PER_RUN: u64 = 512;

/// Work that needs the results of runs.
pub trait Work {
    /// What to run next; `None` at the end.
    fn next_task(&mut self) -> Option<Task>;
    /// Records the result of the last task.
    fn record(&mut self, result: TaskResult);
}

impl Work for FixSearch {
    fn next_task(&mut self) -> Option<Task> {
        FixSearch::next_task(self)
    }

    fn record(&mut self, result: TaskResult) {
        FixSearch::add_result(self, result);
    }
}

impl Work for Attempt {
    fn next_task(&mut self) -> Option<Task> {
        Attempt::next_task(self)
    }

    fn record(&mut self, result: TaskResult) {
        Attempt::add_result(self, result);
    }
}

/// Work in progress. A worker runs its tasks, or [`Job::run_locally`] runs them on this thread, for a short time on each call.
pub struct Job<W = FixSearch> {
    scenario: Arc<Scenario>,
    seed: u64,
    /// The playground's state, if the playground has generated the scenario.
    pub playground: Option<Rc<Playground>>,
    work: W,
    /// The current task. `None` once there is nothing left to run.
    task: Option<Task>,
    progress: WorkProgress,
    /// Whether a worker has given any result yet.
    has_begun: bool,
    /// The current run, if the task runs on this thread.
    run: Option<Box<dyn Run>>,
    /// The results so far, if the task runs on this thread.
    sample: Sample,
}

/// The state of the work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkProgress {
    /// The work has tasks left.
    Running,
    /// The work is complete.
    Done,
    /// The work has ended with an error.
    Failed,
}

impl<W: Work> Job<W> {
    /// Starts the work for a scenario and a seed.
    pub fn new(scenario: &Arc<Scenario>, seed: u64, mut work: W) -> Self {
        Job {
            scenario: Arc::clone(scenario),
            seed,
            playground: None,
            task: work.next_task(),
            work,
            progress: WorkProgress::Running,
            has_begun: false,
            run: None,
            sample: Sample::default(),
        }
    }

    /// Whether the work is about this scenario and this seed.
    pub fn is_for(&self, scenario: &Arc<Scenario>, seed: u64) -> bool {
        self.seed == seed && self.scenario.document == scenario.document
    }

    /// The scenario and the seed that the work is about.
    pub fn scenario_and_seed(&self) -> (&Arc<Scenario>, u64) {
        (&self.scenario, self.seed)
    }

    /// The state of the work.
    pub fn progress(&self) -> WorkProgress {
        self.progress
    }

    /// Whether a worker has given any result yet.
    pub fn has_begun(&self) -> bool {
        self.has_begun
    }

    /// The work itself, with all results so far.
    pub fn work(&self) -> &W {
        &self.work
    }

    /// The current task. `None` if the work has ended.
    pub fn task(&self) -> Option<&Task> {
        match self.progress {
            WorkProgress::Running => self.task.as_ref(),
            WorkProgress::Done | WorkProgress::Failed => None,
        }
    }

    /// Ends the work, unless it has ended already. The results stay.
    pub fn end(&mut self, progress: WorkProgress) {
        if self.progress == WorkProgress::Running {
            self.progress = progress;
        }
    }

    /// Records a worker's result for the current task. Returns `false` if it is not the kind of result that the task asks for.
    pub fn receive(&mut self, result: TaskResult) -> bool {
        let is_trial = matches!(result, TaskResult::Trial(_));
        let fits = self.task().is_some_and(|task| {
            let wants_trial = task.seeds == 0;
            is_trial == wants_trial
        });
        if fits {
            self.has_begun = true;
            self.record(result);
        }
        fits
    }

    /// Works on the tasks for `budget_ms`. Returns whether there is a new result. `now_ms` reads the wall clock.
    pub fn run_locally(&mut self, budget_ms: f64, now_ms: &dyn Fn() -> f64) -> bool {
        let deadline_ms = now_ms() + budget_ms;
        let mut has_new_result = false;
        while let Some(task) = self.task()
            && now_ms() < deadline_ms
        {
            let (scenario, seeds) = (Arc::clone(&task.scenario), task.seeds);
            let step_us = scenario.limits.time.0 / SLICES_PER_RUN + 1;
            let seed = task.seed + self.sample.len() as u64;
            let run = self.run.take();
            let mut run = run.unwrap_or_else(|| run::open(scenario, seed));
            if run.ended().is_none() {
                run.seek(run.now().after_us(step_us));
                self.run = Some(run);
                continue;
            }
            run.seek(SimTime(u64::MAX));
            if seeds == 0 {
                self.record(TaskResult::Trial(Trial::of_run(run.as_ref())));
                has_new_result = true;
                continue;
            }
            self.sample.add(run.as_ref());
            if self.sample.len() == seeds as usize {
                let sample = mem::take(&mut self.sample);
                self.record(TaskResult::Sample(sample));
                has_new_result = true;
            }
        }
        has_new_result
    }

    fn record(&mut self, result: TaskResult) {
        // A worker may finish a task that was begun here.
        (self.run, self.sample) = (None, Sample::default());
        self.work.record(result);
        self.task = self.work.next_task();
        if self.task.is_none() {
            self.end(WorkProgress::Done);
        }
    }
}

impl Job {
    /// How many steps are done, and how many there are. Each change has two: first this run, then runs under other
    /// seeds and timings.
    pub fn step_counts(&self) -> (usize, usize) {
        let search = &self.work;
        (
            search.tried_count() + search.settled_count(),
            2 * search.single_count(),
        )
    }

    /// The progress in words.
    pub fn status(&self) -> String {
        let search = &self.work;
        // Of all `of` single changes, `here` were tried in this run, and `settled` have a final result.
        let (here, settled, of) = (
            search.tried_count(),
            search.settled_count(),
            search.single_count(),
        );
        let baseline = search.before_seeds();
        let so_far = if here != of {
            tr!("{here} of {of} tried in this run")
        } else if settled < of {
            tr!("Trying each change in many runs: {settled} of {of}")
        } else {
            tr!("Trying two changes at once").to_owned()
        };
        match self.progress {
            _ if of == 0 => tr!("Theory offers no other setting for this promise here.").to_owned(),
            WorkProgress::Running => so_far,
            WorkProgress::Failed => tr!("The search failed because of a bug: {so_far}."),
            WorkProgress::Done if (baseline.tried as usize) < SEEDS => trn!(
                baseline.tried,
                "This run is large, so only {runs} other runs were tried. That is too few to rule out luck.",
                "This run is large, so only {runs} other runs were tried. That is too few to rule out luck.",
                runs = baseline.tried
            ),
            WorkProgress::Done => {
                let tried = search.tried().into_iter();
                let holding = tried.filter(|tried| tried.finding <= Finding::HoldsBut);
                let (singles, pairs): (Vec<_>, Vec<_>) =
                    holding.partition(|tried| tried.number < of);
                let singles = match singles.len() {
                    0 => tr!(context: "changes", "None of {of} kept the promise every time"),
                    some => {
                        trn!(context: "changes", some, "{some} of {of} kept the promise every time", "{some} of {of} kept the promise every time")
                    }
                };
                let kept = match pairs.len() {
                    0 => tr!("{singles}."),
                    1 => tr!(
                        "{changes_kept_it}, and so did one pair of changes.",
                        changes_kept_it = singles
                    ),
                    _ => tr!(
                        "{changes_kept_it}, and so did two pairs of changes.",
                        changes_kept_it = singles
                    ),
                };
                sentences(&[
                    tr!(
                        "Each change was tried in this run, in 1,000 others, with more reads and writes, and with other timings."
                    ),
                    &kept,
                    &tr!(
                        "Without a change, it is broken in {runs}.",
                        runs = baseline.share(baseline.broken)
                    ),
                ])
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use replication::fixes;
    use replication::promise::Promise;
    use test_support::shipped;

    use super::*;

    fn job() -> Job {
        let scenario = shipped::one("double-transfer");
        let search = FixSearch::new(&scenario, scenario.seed, Promise::ReadYourWrites);
        Job::new(&scenario, scenario.seed, search)
    }

    #[test]
    fn who_makes_the_runs_does_not_matter() {
        let (mut here, mut away) = (job(), job());
        let now_ms = Cell::new(0.0);
        let clock = || now_ms.replace(now_ms.get() + 1.0);
        let mut pieces = 1;
        while !here.run_locally(10.0, &clock) {
            pieces += 1;
        }
        assert!(pieces > 5, "{pieces}");
        let task = away.task().expect("a search begins with a run");
        let result = TaskResult::Trial(fixes::trial(&task.scenario, task.seed));
        assert!(away.receive(result));
        assert!(here.work().before().is_some());
        assert_eq!(here.work().before(), away.work().before());
    }

    #[test]
    fn what_is_no_answer_is_not_taken_for_one() {
        let mut job = job();
        assert!(!job.receive(TaskResult::Sample(Sample::default())));
        assert!(job.task().is_some());
    }

    #[test]
    fn a_search_that_has_failed_has_nothing_left_to_run() {
        let mut job = job();
        job.end(WorkProgress::Failed);
        job.end(WorkProgress::Done);
        assert_eq!(job.progress(), WorkProgress::Failed);
        assert!(job.status().contains("because of a bug: 0 of "));
        assert!(job.task().is_none() && !job.run_locally(10.0, &|| 0.0));
    }
}
