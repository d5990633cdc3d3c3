//! One monitor for each promise. `write_order` is the part that `monotonic_writes` and `writes_follow_reads` share.

pub(crate) mod at_most_once;
pub(crate) mod bounded_staleness;
pub(crate) mod causal;
pub(crate) mod consistent_prefix;
pub(crate) mod convergence;
pub mod linearizable;
pub(crate) mod monotonic_reads;
pub(crate) mod monotonic_writes;
pub(crate) mod no_acked_write_lost;
pub(crate) mod no_silent_overwrite;
pub(crate) mod no_stale_refill;
pub(crate) mod one_leader_at_a_time;
pub(crate) mod read_your_writes;
pub(crate) mod sequential;
pub(crate) mod write_order;
pub(crate) mod writes_follow_reads;
pub(crate) mod writes_resume;
