//! Parallelises the search for fixes by running its tasks speculatively.
//!
//! A `FixSearch` hands out one `Task` at a time. That is either a *sample*, one scenario under `seeds` consecutive seeds, or (with
//! `seeds == 0`) a *trial*, one run in detail. If a task has too few runs for all cores, the others compute the runs that the
//! search is likely to ask for next. The search gets only what it asks for, so its result is the same as on one core.

use std::sync::Arc;

use replication::fixes::{FixSearch, Sample, Task, TaskResult, sample_for};
use replication::promise::Promise;

use crate::runner::Runner;

/// A thread pool, and the results that it has computed in advance.
pub struct Lookahead {
    runner: Runner,
    /// All promises that the search will be about.
    promises: Vec<Promise>,
    /// Each of these tasks has one run.
    cache: Vec<(Task, TaskResult)>,
}

impl Lookahead {
    pub fn new(runner: Runner, promises: &[Promise]) -> Self {
        Lookahead {
            runner,
            promises: promises.to_vec(),
            cache: Vec::new(),
        }
    }

    /// Returns the result of the task that `search` has just handed out.
    pub fn run(&mut self, task: &Task, search: &FixSearch) -> TaskResult {
        // Together with one trial, run those of all fixes that the search has yet to try.
        if task.seeds == 0 {
            let trials = search.untried().map(|scenario| Task {
                scenario: Arc::clone(scenario),
                ..*task
            });
            return self.take(task, trials);
        }
        let threads = self.runner.threads as u64;
        if u64::from(task.seeds) >= threads {
            return TaskResult::Sample(self.runner.sample(
                &self.promises,
                &task.scenario,
                task.range(),
            ));
        }
        // A small sample is put together from single runs, which are computed for the following seeds too.
        let single = |seed| Task {
            scenario: Arc::clone(&task.scenario),
            seed,
            seeds: 1,
        };
        let mut all = Sample::default();
        for seed in task.range() {
            if let TaskResult::Sample(sample) =
                self.take(&single(seed), (seed..seed + threads).map(single))
            {
                all.append(sample);
            }
        }
        TaskResult::Sample(all)
    }

    /// Removes the result of `task` from the cache. If it is missing, all of `batch`, which must include `task`, are run first.
    fn take(&mut self, task: &Task, batch: impl Iterator<Item = Task>) -> TaskResult {
        if self.position(task).is_none() {
            let tasks = Vec::from_iter(batch.filter(|task| self.position(task).is_none()));
            let run = |task: &Task| match task.seeds {
                0 => task.run(),
                _ => TaskResult::Sample(sample_for(&self.promises, &task.scenario, task.range())),
            };
            // `drop` ignores the progress reports.
            let results = self
                .runner
                .map(tasks.len(), drop, |index| run(&tasks[index]));
            self.cache.extend(tasks.into_iter().zip(results));
        }
        let index = self.position(task).expect("it has just been made");
        let (_, result) = self.cache.swap_remove(index);
        result
    }

    fn position(&self, task: &Task) -> Option<usize> {
        self.cache.iter().position(|(cached, _)| {
            Arc::ptr_eq(&cached.scenario, &task.scenario)
                && (cached.seed, cached.seeds) == (task.seed, task.seeds)
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::runner::tests::{on, story};

    #[test]
    fn other_cores_work_ahead_and_each_task_gets_what_one_core_would_give() {
        let mut search = FixSearch::new(&story(), 1, Promise::ReadYourWrites);
        let mut lookahead = Lookahead::new(on(5), &Promise::ALL);
        // For trials and for samples: the most results that one task has made in advance.
        let mut ahead = [0, 0];
        // The trials, and then three samples. Each of those has one seed, or more than there are cores.
        for _ in 0..1 + search.single_count() + 3 {
            let task = search.next_task().unwrap();
            let before = lookahead.cache.len();
            let result = lookahead.run(&task, &search);
            assert_eq!(json!(result), json!(task.run()));
            let most = &mut ahead[usize::from(task.seeds > 0)];
            *most = lookahead.cache.len().saturating_sub(before).max(*most);
            search.add_result(result);
        }
        assert_eq!(ahead, [search.single_count(), 4]);
    }
}
