//! Tests of all monitors together, and tools for the tests of each.

pub(crate) mod brute_force;
pub(crate) mod brute_force_disks;
mod declarations;
pub(crate) mod defects;
pub(crate) mod histories;
pub(crate) mod real_runs;
pub(crate) mod soundness;
