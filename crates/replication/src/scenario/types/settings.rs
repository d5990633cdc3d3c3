//! The parameters of a run that its script can change. A prefix such as "One leader:" says which protocols use a field.

use super::{
    Ack, AckWhen, Fencing, LeaderReads, NetworkSettings, QuorumScope, ReadPath, ReadPolicy,
    ReadsSentTo, Repair, ReplacedLeader, Stream, Token, Visible, WritePolicy,
};
use crate::primitives::delay::Delay;
use crate::scenario::Options;

/// The settings that a run starts with. Its script can change them.
#[derive(Clone, Debug, PartialEq)]
pub struct Settings {
    /// One leader: which replicas must have a write before it is acknowledged.
    pub ack: Ack,
    /// One leader: what a follower's acknowledgement means.
    pub ack_when: AckWhen,
    /// One leader: when reads show a write.
    pub visible: Visible,
    /// One leader: how often the leader says that it is alive.
    pub heartbeat_us: u64,
    /// One leader: after how much silence a follower stands for election, a manager promotes, or a
    /// leader considers a follower down.
    pub failure_timeout_us: u64,
    /// One leader, and many: how long a sender waits before it repeats what was not acknowledged.
    pub resend_us: u64,
    /// One leader, and many: how long a follower takes to apply what is on its disk.
    pub apply_us: u64,
    /// One leader: what a leader does once it could know that a failover manager has replaced it.
    pub replaced_leader: ReplacedLeader,
    /// One leader: leases, if old leaders are fenced off.
    pub fencing: Option<Fencing>,
    /// One leader: how many of its last entries a log can still send; `None` for all.
    pub log_keeps: Option<u32>,
    /// One leader: how much longer a snapshot takes than an entry.
    pub snapshot_us: u64,
    /// One leader: the replication format: statements, write-ahead log or rows.
    pub stream: Stream,
    /// One leader: the replicas that run another storage version than the rest, as a bitmask.
    pub upgraded: u16,
    /// How long persisting takes.
    pub disk: Delay,
    /// How often a disk flushes its cache. Data in the cache counts as persisted, but a crash loses it. `None` if
    /// nothing is cached.
    pub flush_us: Option<u64>,
    /// Leaderless: acknowledgements that a write waits for.
    pub w: u8,
    /// Leaderless: responses that a read waits for.
    pub r: u8,
    /// Leaderless: whose acknowledgements a write waits for.
    pub write_quorum: QuorumScope,
    /// Leaderless: whose responses a read waits for.
    pub read_quorum: QuorumScope,
    /// Leaderless: which copies a read asks.
    pub reads_sent_to: ReadsSentTo,
    /// Leaderless: after how long a read that asked only some copies asks one more; `None` for never.
    pub speculative_retry_us: Option<u64>,
    /// Leaderless: whether and when a read repairs stale copies.
    pub repair: Repair,
    /// Leaderless: how often each replica compares what it has with another; `None` for never.
    pub anti_entropy_us: Option<u64>,
    /// Leaderless: after how long a replica forgets a deletion; `None` for never.
    pub tombstone_expires_us: Option<u64>,
    /// Leaderless: whether other nodes stand in for copies that are down.
    pub sloppy: bool,
    /// Leaderless: how long a node keeps a write (a hint) for a copy that is down.
    pub hint_expires_us: u64,
    /// Leaderless: after how much silence a coordinator considers a replica down.
    pub doubt_after_us: u64,
    /// Many leaders: which leader a write goes to.
    pub writes: WritePolicy,
    /// What delays and loses messages.
    pub network: NetworkSettings,
    /// Where reads go.
    pub reads: ReadPolicy,
    /// With the read policy "session token": whether a token identifies a log entry, or only a position.
    pub token: Token,
    /// One leader: how a leader checks that it still leads, before it answers a read.
    pub leader_reads: LeaderReads,
    /// With the read policy "lag budget": the classes of reads, and the lag that each tolerates. The first is the default.
    pub paths: Vec<ReadPath>,
    /// Whether and how backups are made.
    pub backups: Option<Backups>,
    /// How long a client waits for an answer.
    pub client_timeout_us: u64,
    /// For each client, how often it writes and reads; zeros for one that follows a list of steps.
    pub rates: Vec<Rates>,
    /// The many smaller settings, which model the details in which real systems differ.
    pub options: Options,
}

/// How backups are made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backups {
    /// The interval between backups.
    pub every_us: u64,
    /// How many are kept.
    pub keep: u8,
    /// Whether they fail, and nobody is told.
    pub failing: bool,
    /// One leader: whether the log is kept with them, so that a restore can stop at any moment.
    pub point_in_time: bool,
}

/// How often a client writes and reads, on average.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rates {
    /// Writes a second.
    pub writes_per_s: f64,
    /// Reads a second.
    pub reads_per_s: f64,
}
