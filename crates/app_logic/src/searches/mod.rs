//! Questions that take many runs: a fix, an exercise, a counterexample, or a run to compare with.

pub mod exercise;
pub mod explore;
pub mod fixes;
pub mod offers;
pub mod results;
