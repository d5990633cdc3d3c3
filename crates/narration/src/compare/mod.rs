//! Compares two runs that are shown side by side: where their traces diverge, and how their results differ.

mod divergence;
mod results;
#[cfg(test)]
mod tests;
mod verdict;

pub use divergence::{Divergence, find_divergence};
pub use results::{OutcomeRow, RunSummary, length_warning, outcome_rows};
pub use verdict::verdicts;
