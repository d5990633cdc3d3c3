//! The results of the run: the panel's tabs “Why” and “Fixes”, and what is printed.

pub mod caveat;
mod failures;
pub mod fixes;
mod measured;
pub mod paper;
pub mod printed_round;
pub mod printed_still;
mod promises;
mod violation;
pub mod why;
