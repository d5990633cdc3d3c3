//! The state of the replicas: what they store, how far they lag, and who leads.

pub(crate) mod causal;
pub(crate) mod contents;
mod convergence;
pub(crate) mod durability;
pub(crate) mod failover;
pub(crate) mod health;
pub(crate) mod lag;
pub(crate) mod leaders;
pub(crate) mod roles;
mod staleness;
mod unapplied;
