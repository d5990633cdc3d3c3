//! Tests of monotonic writes and writes follow reads together.

pub(crate) mod brute_force;
pub(crate) mod real_runs;
