//! Warnings that a history's file may not say what its author meant: names that look alike, values that a program has merged,
//! and rounded numbers.

pub(crate) mod confusables;
pub(crate) mod merged;
pub(crate) mod rounded;
