//! Extra events that only pictures and captions need.
//!
//! The *records* are the main events of a run. Details are kept apart from them: they change no record's number ([`Seq`]) and no
//! hash of a trace ([fingerprint](super::fingerprint)), and the checkers of consistency guarantees don't see them.

use serde::Serialize;

use super::Seq;
use crate::primitives::ids::{Held, NodeId, OpId, Vector, WriteId};
use crate::primitives::time::SimTime;

/// An event that is not a [`Record`](super::Record).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Detail {
    /// The index among the details of the run.
    pub number: u32,
    /// When it happened, in true time.
    pub at: SimTime,
    /// The record that caused it.
    pub cause: Option<Seq>,
    /// What happened.
    pub kind: DetailKind,
}

/// What a [`Detail`] can say. The comment on each variant begins with the mechanism in which it occurs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub enum DetailKind {
    /// Version vectors: a write's acknowledgement carries values, as in Kleppmann's example of a shopping cart.
    #[non_exhaustive]
    Returned {
        /// The leader or coordinator.
        node: NodeId,
        /// The write.
        op: OpId,
        /// The written value, and the concurrent values (siblings) of earlier writes that this node took. Each has its version.
        values: Vec<Held>,
    },
    /// Causal delivery: a write is on a replica's disk.
    #[non_exhaustive]
    Clocked {
        /// The replica.
        node: NodeId,
        /// The write.
        write: WriteId,
        /// The write's vector clock.
        stamp: Vector,
        /// The replica's vector clock from now on.
        clock: Vector,
    },
    /// Causal delivery: a write has reached a replica before one that it depends on, and waits.
    #[non_exhaustive]
    HeldBack {
        /// The replica.
        node: NodeId,
        /// The write.
        write: WriteId,
        /// The write's vector clock.
        stamp: Vector,
        /// What the replica's clock must reach: the stamp without the write itself.
        needs: Vector,
        /// The replica's vector clock.
        clock: Vector,
    },
    /// Causal delivery: a leader lacks a write that a client has seen elsewhere. So that client's write waits.
    #[non_exhaustive]
    WriteParked {
        /// The leader.
        node: NodeId,
        /// The client's write.
        write: WriteId,
        /// The write that the client has seen.
        awaited: WriteId,
    },
    /// Raft's election: a replica refuses its vote, because the candidate has an older log.
    #[non_exhaustive]
    VoteRefused {
        /// The replica.
        node: NodeId,
        /// The candidate.
        candidate: NodeId,
    },
    /// Many leaders: reads at a follower now show a write, and all that the follower stored before it.
    #[non_exhaustive]
    Shown {
        /// The follower.
        node: NodeId,
        /// The write.
        write: WriteId,
    },
}
