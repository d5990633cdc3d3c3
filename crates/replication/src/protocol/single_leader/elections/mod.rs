//! Leadership: failure detection, elections, failover managers, planned switchovers, and the fencing of an old leader.

mod ballot;
pub(super) mod demotion;
pub(super) mod election;
pub(super) mod failure_detection;
pub(super) mod handover;
pub(super) mod lease;
pub(super) mod lock;
pub(super) mod manager;
pub(super) mod manager_quorum;
pub(super) mod shared_leader;
pub(super) mod witness;
