//! Questions that take many runs or a model checker: finding fixes, grading an exercise, and searching for a counterexample.

pub mod exercise;
pub mod explore;
pub mod fixes;
pub mod offers;
pub mod results;
