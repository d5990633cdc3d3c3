//! Settings of single-leader replication: acknowledgement, visibility, failover and leases.

use crate::primitives::ids::NodeId;

/// One leader: who promotes a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Promotion {
    /// A majority of all replicas votes.
    Majority,
    /// A failover manager takes the most caught-up follower that it can reach.
    Reachable,
}

/// One leader: which replicas must have a write before it is acknowledged to the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ack {
    /// Only the leader.
    Async,
    /// The leader and `k` followers, or the leader alone once that takes too long.
    SemiSync {
        /// How many followers.
        k: u8,
        /// How long before falling back.
        timeout_us: u64,
    },
    /// Every follower.
    Sync,
    /// A majority, the leader included.
    Quorum,
    /// PostgreSQL: some standbys of a list. There is no fallback.
    Standbys {
        /// How many standbys.
        count: u8,
        /// Whether only the first connected ones on the list count, or any of them.
        first: bool,
        /// The standbys, in order of priority.
        list: NodeList,
    },
    /// Every member of the in-sync set. A member that falls behind leaves the set. Only members may lead.
    InSync {
        /// With fewer members than this, no writes are taken.
        min: u8,
        /// How long a member may lack a write.
        timeout_us: u64,
        /// Whether a replica outside the set may lead if no member can be reached.
        unclean: bool,
    },
}

/// An ordered list of at most 12 nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodeList {
    /// Four bits for each node, starting with the lowest, which hold its number plus 1. A 0 ends the list.
    packed: u64,
}

impl NodeList {
    /// Returns the nodes, in order.
    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        (0..12)
            .map(move |i| (self.packed >> (4 * i)) & 0xf)
            .take_while(|nibble| *nibble != 0)
            .map(|nibble| NodeId(nibble as u8 - 1))
    }
}

impl FromIterator<NodeId> for NodeList {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> Self {
        let pack = |packed, (i, node): (usize, NodeId)| {
            let nibble = u64::from(node.0) + 1;
            packed | (nibble << (4 * i))
        };
        NodeList {
            packed: nodes.into_iter().take(12).enumerate().fold(0, pack),
        }
    }
}

/// One leader: what a follower's acknowledgement means.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AckWhen {
    /// The entry is in the follower's memory (PostgreSQL's `remote_write`).
    Received,
    /// The entry is on the follower's disk.
    Persisted,
    /// Reads at the follower show it (PostgreSQL's `remote_apply`).
    Applied,
}

/// One leader: when reads show a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Visible {
    /// As soon as a replica has it.
    OnAppend,
    /// At the leader once its ack rule is met. At followers as soon as they apply it.
    OnAck,
    /// Everywhere only up to the commit index.
    OnCommit,
}

/// One leader: what a leader does once it could know that a failover manager has replaced it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplacedLeader {
    /// Discards what its successor doesn't have, and follows.
    Follows,
    /// Keeps taking writes, even after a restart, until its disk is lost. In practice, somebody has to stop it and rebuild its
    /// data.
    GoesOn,
}

/// One leader: leases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fencing {
    /// How long after a majority's answer a leader may acknowledge writes and serve reads.
    pub lease_us: u64,
    /// How much longer its successor waits, since clocks differ.
    pub clock_error_us: u64,
}

impl Fencing {
    /// Returns the default leases, which are long enough to survive one lost heartbeat.
    pub fn for_heartbeat(heartbeat_us: u64) -> Self {
        Fencing {
            lease_us: heartbeat_us.saturating_mul(2).max(300_000),
            clock_error_us: 50_000,
        }
    }
}

/// One leader: the format in which writes are replicated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stream {
    /// The statement, which each replica evaluates.
    Statement,
    /// Bytes of the storage engine, which only the same version of it can apply.
    WriteAheadLog,
    /// The rows as they are after the change.
    LogicalRows,
}

/// One leader: what a leader does before it answers a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeaderReads {
    /// Nothing: if it has been deposed without knowing it, the answer is stale.
    Local,
    /// Checks that it holds a lease: see [`Fencing`].
    Lease,
    /// A majority confirms that it still leads.
    Confirmed,
}

/// What a failover manager does if the leader restarts before it was replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RestartedLeader {
    /// Nothing: the replica is a follower until the next failover.
    Waits,
    /// The replica keeps leading, unless a follower has more of the log.
    Resumes,
    /// The replica keeps leading, whatever it has lost. Its followers copy that.
    Overwrites,
}

/// How long a commit waits for a member that has fallen silent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MemberWait {
    /// Not at all: any majority is enough.
    Majority,
    /// For two heartbeats in each write, until it is expelled.
    Briefly,
    /// For the failure timeout.
    UntilExpelled,
}

/// What a promoted follower does with entries that it has, but has not applied yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Backlog {
    /// Applying them takes no time.
    Instant,
    /// Applies them before serving as a leader.
    AppliedFirst,
    /// Serves at once, and shows old data until they are applied.
    ServedStale,
    /// Throws them away.
    Discarded,
}
