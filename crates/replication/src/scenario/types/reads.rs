//! Read routing: the policies that choose a replica for a read, session tokens, and staleness budgets.

/// Which replica a client sends a read to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadPolicy {
    /// The leader. In a leaderless system, this means the same as `Any`.
    Leader,
    /// Any replica, drawn for each read.
    Any,
    /// Always the same replica, until it does not answer. With many leaders, it is the one that the client writes to.
    Sticky,
    /// The nearest replica, until it does not answer.
    Nearest,
    /// The leader for some time after the client's own last write, else any.
    LeaderAfterWrite {
        /// How long after a write the client reads from the leader.
        window_us: u64,
    },
    /// Any replica whose history has what the session has written and seen. A replica that lacks it waits for it.
    SessionToken {
        /// How long the replica waits, before the leader is asked instead.
        wait_us: u64,
    },
    /// Any replica whose last reported lag is within the limits of the read's `ReadPath`, else the leader.
    LagBudget {
        /// How often clients ask replicas for their lag.
        report_us: u64,
        /// A replica with more lag than this is *evicted*: it gets no reads at all.
        evict_us: u64,
        /// At this lag or less, an evicted replica gets reads again.
        return_us: u64,
    },
}

/// What a session token identifies. A client sends the token with a read, so as not to get older data than it has written or seen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Token {
    /// The last entry that the session wrote or saw, with its epoch (Raft's term).
    #[default]
    Entry,
    /// Only how far the log reached then. After a failover another entry may be there, and nobody notices.
    Position,
}

/// Lag budget: a named class of reads, and the staleness that it tolerates.
#[derive(Clone, Debug, PartialEq)]
pub struct ReadPath {
    /// The name by which a read chooses this path.
    pub name: String,
    /// Staleness in time, in microseconds. With 0, only the leader answers.
    pub max_us: Option<u64>,
    /// Staleness in entries.
    pub max_entries: Option<u32>,
}
