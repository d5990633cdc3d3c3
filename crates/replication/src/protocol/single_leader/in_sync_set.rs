//! The in-sync set as a value, and a leader's progress in getting a new one stored. `replication/in_sync.rs` has the rules.
//!
//! The *in-sync set* is the replicas that a write waits for, and from which the next leader is chosen, as in Kafka. A leader
//! proposes each change. The set is *agreed* once most of the *keepers* have it on disk: the failover managers, or else the
//! replicas.

use std::cmp::Reverse;

use crate::primitives::ids::{NodeId, Position};
use crate::scenario::{Ack, Settings, Structure};

/// An in-sync set. A later one is greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct InSync {
    /// The epoch of the leader that made the set, and its number among that leader's sets.
    pub epoch: u32,
    pub number: u32,
    /// A bitmask of node ids.
    pub members: u16,
}

/// A leader's latest proposed set, and the latest agreed one.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct InSyncAgreement {
    /// The latest proposed set, and the nodes that have stored it, as a bitmask.
    pub proposed: InSync,
    pub stored_by: u16,
    /// The members of the latest set that enough keepers have on disk, as a bitmask. 0 before the first one.
    pub members: u16,
}

impl InSync {
    /// The set with which a system begins.
    pub(crate) fn all(structure: &Structure) -> Self {
        InSync {
            members: structure.replicas().fold(0, |all, node| all | node.bit()),
            ..InSync::default()
        }
    }

    /// Chooses the next leader: the eligible replica with the most up-to-date log. `preferred` wins a tie.
    pub(crate) fn choose(
        self,
        logs: impl Iterator<Item = (NodeId, Position)>,
        preferred: NodeId,
        settings: &Settings,
    ) -> Option<NodeId> {
        // With `unclean` elections, a replica outside the set may lead if no member can. Other ack rules have no set: all are members.
        let (members, unclean) = match settings.ack {
            Ack::InSync { unclean, .. } => (self.members, unclean),
            _ => (u16::MAX, false),
        };
        let is_member = |node: NodeId| members & node.bit() != 0;
        let candidates = logs.filter(|(node, _)| unclean || is_member(*node));
        let best = candidates.max_by_key(|(node, last)| {
            (is_member(*node), *last, *node == preferred, Reverse(*node))
        });
        best.map(|(node, _)| node)
    }
}

impl InSyncAgreement {
    /// A new leader begins with the set by which it was chosen. The set of the very first leader counts as agreed.
    pub(crate) fn new(proposed: InSync, is_first_leader: bool) -> Self {
        InSyncAgreement {
            proposed,
            stored_by: 0,
            members: if is_first_leader { proposed.members } else { 0 },
        }
    }

    /// A leader that keeps leading after a restart begins as the only member, since it can't know who had its last writes.
    pub(crate) fn alone(node: NodeId, last: InSync) -> Self {
        let proposed = InSync {
            epoch: 0,
            members: node.bit(),
            ..last
        };
        InSyncAgreement::new(proposed, false)
    }

    pub(crate) fn is_proposed_member(&self, node: NodeId) -> bool {
        self.proposed.members & node.bit() != 0
    }

    /// The members of the proposed set, and of the agreed one if there is one, as bitmasks.
    pub(crate) fn member_sets(&self) -> impl Iterator<Item = u16> {
        [self.proposed.members, self.members]
            .into_iter()
            .filter(|members| *members != 0)
    }

    /// Whether enough keepers have stored a set of this leader.
    pub(crate) fn is_agreed(&self) -> bool {
        self.members != 0
    }

    /// Whether the agreed set has at least `min` members. Until one is agreed, the proposed set counts.
    pub(crate) fn has_at_least(&self, min: u8) -> bool {
        let members = match self.members {
            0 => self.proposed.members,
            members => members,
        };
        members.count_ones() >= u32::from(min)
    }
}
