//! The normal case: the leader streams its log, followers acknowledge it, and the ack rule decides when a client is answered.

pub(super) mod brief_wait;
pub(super) mod follower;
pub(super) mod in_sync;
pub(super) mod leader;
pub(super) mod members;
pub(super) mod shared_acks;
pub(super) mod stream;
