//! One failover manager's state in a vote among several managers. `manager_quorum.rs` has the rules.
//!
//! To appoint a new leader, a manager needs the votes of most managers for a new *epoch* (Raft's term).

use crate::primitives::ids::NodeId;
use crate::primitives::time::LocalTime;

/// The vote that a manager has cast, and the votes that it has collected.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Ballot {
    /// The highest epoch in which this manager has voted, and for whom. The epoch is on its disk.
    pub voted_epoch: u32,
    pub voted_for: Option<NodeId>,
    /// Since when this manager would appoint a leader, if enough managers agreed.
    pub ready_since: Option<LocalTime>,
    /// The epoch for which it requests votes, if any, and the managers that have granted one, as a bitmask.
    pub requested_epoch: Option<u32>,
    pub votes: u16,
}

impl Ballot {
    /// Ends the request, and returns its epoch.
    pub(crate) fn take_epoch(&mut self) -> Option<u32> {
        self.votes = 0;
        self.requested_epoch.take()
    }

    /// Gives up a request for an epoch that has begun without it, because another manager won the votes.
    pub(crate) fn concede(&mut self, current_epoch: u32) {
        self.requested_epoch
            .take_if(|epoch| *epoch <= current_epoch);
    }

    /// Forgets the last request, so that a new one can begin.
    pub(crate) fn reset(&mut self) {
        (self.ready_since, self.requested_epoch, self.votes) = (None, None, 0);
    }
}
