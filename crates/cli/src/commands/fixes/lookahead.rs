//! Makes the runs of a search for fixes on all cores.
//!
//! A search gives one task at a time, and if runs are long, a task has only one. Then the other cores make the runs that
//! the search is likely to ask for next. It gets only what it asks for, so its result is that of one core.

use std::sync::Arc;

use replication::fixes::{FixSearch, Sample, Task, TaskResult};

use crate::runner::Runner;

/// The cores, and the results that they have made in advance.
pub struct Lookahead {
    runner: Runner,
    /// Each of these tasks has one run.
    made: Vec<(Task, TaskResult)>,
}

impl Lookahead {
    pub fn new(runner: Runner) -> Self {
        let made = Vec::new();
        Lookahead { runner, made }
    }

    /// The same as [`Task::run`], for the task that `search` has just given.
    pub fn run(&mut self, task: &Task, search: &FixSearch) -> TaskResult {
        if task.seeds == 0 {
            let trials = search.untried().map(|scenario| Task {
                scenario: Arc::clone(scenario),
                ..*task
            });
            return self.take(task, trials);
        }
        let threads = self.runner.threads as u64;
        if u64::from(task.seeds) >= threads {
            return TaskResult::Sample(self.runner.sample(&task.scenario, task.range()));
        }
        let one = |seed| Task {
            scenario: Arc::clone(&task.scenario),
            seed,
            seeds: 1,
        };
        let mut all = Sample::default();
        for seed in task.range() {
            if let TaskResult::Sample(sample) =
                self.take(&one(seed), (seed..seed + threads).map(one))
            {
                all.append(sample);
            }
        }
        TaskResult::Sample(all)
    }

    /// The result of `task`. If that is not made yet, all of `together` are made, and it must be among them.
    fn take(&mut self, task: &Task, together: impl Iterator<Item = Task>) -> TaskResult {
        if self.place_of(task).is_none() {
            let tasks = Vec::from_iter(together.filter(|it| self.place_of(it).is_none()));
            let make = |place: u64| &tasks[place as usize];
            let made = self.runner.run(0..tasks.len() as u64, drop, |batches| {
                Vec::from_iter(batches.flatten().map(make).map(|it| (it.clone(), it.run())))
            });
            self.made.extend(made.into_iter().flatten());
        }
        let place = self.place_of(task).expect("it has just been made");
        self.made.swap_remove(place).1
    }

    fn place_of(&self, task: &Task) -> Option<usize> {
        self.made.iter().position(|(made, _)| {
            Arc::ptr_eq(&made.scenario, &task.scenario)
                && (made.seed, made.seeds) == (task.seed, task.seeds)
        })
    }
}

#[cfg(test)]
mod tests {
    use replication::promise::Promise;
    use serde_json::json;

    use super::*;
    use crate::runner::tests::{on, story};

    #[test]
    fn other_cores_work_ahead_and_each_task_gets_what_one_core_would_give() {
        let mut search = FixSearch::new(&story(), 1, Promise::ReadYourWrites);
        let mut lookahead = Lookahead::new(on(5));
        // By kind of task, the most results that one task has made in advance.
        let mut ahead = [0, 0];
        // The trials, and then three samples. Each of those has one seed, or more than there are cores.
        for _ in 0..1 + search.of() + 3 {
            let task = search.next_task().unwrap();
            let before = lookahead.made.len();
            let result = lookahead.run(&task, &search);
            assert_eq!(json!(result), json!(task.run()));
            let most = &mut ahead[usize::from(task.seeds > 0)];
            *most = lookahead.made.len().saturating_sub(before).max(*most);
            search.take(result);
        }
        assert_eq!(ahead, [search.of(), 4]);
    }
}
