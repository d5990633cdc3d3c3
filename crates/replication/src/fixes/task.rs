//! The unit of work of a search for fixes, or of grading an exercise.
//!
//! Searches and graders run nothing themselves: they hand out the next [`Task`], and get its result back. So the command line
//! can use threads, and the page can use a worker or short time slices.

use std::ops::Range;
use std::sync::Arc;

use super::{Sample, Trial, sample, trial};
use crate::scenario::Scenario;

/// The runs to make next.
#[derive(Clone, Debug)]
pub struct Task {
    /// The scenario to run.
    pub scenario: Arc<Scenario>,
    /// The seed, or the first of several.
    pub seed: u64,
    /// How many consecutive seeds to run, for a [`Sample`] of brief results. 0 asks for one detailed [`Trial`] with `seed` instead.
    pub seeds: u32,
}

/// The results of a task.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
pub enum TaskResult {
    /// One run in detail.
    Trial(Trial),
    /// Many runs in brief.
    Sample(Sample),
}

impl Task {
    /// Makes the runs.
    pub fn run(&self) -> TaskResult {
        match self.seeds {
            0 => TaskResult::Trial(trial(&self.scenario, self.seed)),
            _ => TaskResult::Sample(sample(&self.scenario, self.range())),
        }
    }

    /// The seeds of a sample.
    pub fn range(&self) -> Range<u64> {
        self.seed..self.seed + u64::from(self.seeds)
    }
}
