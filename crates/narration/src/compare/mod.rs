//! Compares two runs that are shown side by side: where their traces diverge, and how their results differ.

mod divergence;
mod results;
#[cfg(test)]
mod tests;
mod verdict;

pub use divergence::{Course, course};
pub use results::{OutcomeRow, RunSummary, outcome_rows, unequal_lengths};
pub use verdict::verdicts;
