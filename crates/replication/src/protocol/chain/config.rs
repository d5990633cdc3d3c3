//! The configuration of a chain: its members, from the head to the tail.
//!
//! Writes enter at the head, and the tail answers reads. A failover manager issues a new configuration whenever the members
//! change. An *incarnation* is one life of a replica, from a start to the next crash.

use crate::primitives::ids::NodeId;
use crate::protocol::{KnownLeader, Reply};
use crate::scenario::Structure;

/// The incarnation number of a replica that has never restarted. A later one is the replica's clock at its restart.
pub(super) const FIRST_INCARNATION: i64 = i64::MIN;

/// One configuration of the chain. It has at least one member.
#[derive(Clone, Debug, PartialEq)]
pub struct Config {
    /// Grows with each change.
    pub(super) number: u32,
    /// Grows with each new head, and is the epoch of that head's log entries.
    pub(super) epoch: u32,
    pub(super) members: Vec<Member>,
    /// The replicas that were removed since the head last reported under a current configuration, as a bitmask. One of them may
    /// have the last copy of a write.
    pub(super) reserve: u16,
}

/// A replica's membership, which lasts for only one incarnation. After a restart, nobody knows what its disk has lost.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Member {
    pub node: NodeId,
    pub incarnation: i64,
    /// The number of the configuration in which it joined.
    pub since: u32,
}

impl Config {
    /// The initial configuration: all replicas, in the order of their ids.
    pub(super) fn first(structure: &Structure) -> Self {
        let member = |node| Member {
            node,
            incarnation: FIRST_INCARNATION,
            since: 1,
        };
        Config {
            number: 1,
            epoch: 1,
            members: structure.replicas().map(member).collect(),
            reserve: 0,
        }
    }

    pub(super) fn index_of(&self, node: NodeId) -> Option<usize> {
        self.members.iter().position(|member| member.node == node)
    }

    /// The head, as it is reported to clients.
    pub(super) fn head(&self) -> KnownLeader {
        self.as_known_leader(self.members.first())
    }

    /// The answer to a client's query for the leaders: the head, and then the tail. `query_number` identifies the query.
    pub(super) fn head_and_tail_reply(&self, query_number: u32) -> Reply {
        let ends = [self.head(), self.as_known_leader(self.members.last())];
        Reply::Told {
            number: query_number,
            leaders: ends.into(),
            lags: Default::default(),
        }
    }

    /// A `KnownLeader` with a higher epoch is newer. So that field gets `number`, which grows with every change, even of the tail.
    fn as_known_leader(&self, member: Option<&Member>) -> KnownLeader {
        KnownLeader {
            epoch: self.number,
            node: member.map(|member| member.node),
        }
    }
}
