//! The state that a replica needs in only one role: as a follower, as a candidate or as the leader.
//!
//! Counts of entries are prefix lengths of the log. The ack rule says which replicas must have a write before its client is
//! answered. Most of the leader's fields serve one option; the file that implements it is named in parentheses.

use std::collections::VecDeque;

use super::elections::lease::Lease;
use super::elections::lock::Lock;
use super::in_sync_set::{InSync, InSyncAgreement};
use super::log::Row;
use super::reads::Read;
use super::recovery::rejoin::Membership;
use super::replication::brief_wait::BriefWait;
use crate::primitives::ids::{NodeId, OpId, Position, WriteId};
use crate::primitives::ordered::SortedMap;
use crate::primitives::time::LocalTime;
use crate::scenario::{Ack, Settings, Structure};

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct FollowerState {
    /// How many entries are known to match the leader's log.
    pub verified: u32,
    /// Whether the replica has just restarted and must tell the leader where its log ends, and when it last did so.
    pub catching_up: bool,
    pub catch_up_asked_at: Option<LocalTime>,
    /// Whether the group has readmitted the replica since its restart.
    pub membership: Membership,
    /// The index in the last acknowledgement or rejection, and how often in a row that index was sent. The count numbers messages.
    pub acked: u32,
    pub ack_repeats: u32,
    /// How many entries were last reported to the leader as `(received, applied)`.
    pub reported: (u32, u32),
    /// Whether replication has stopped at an entry in the format of another storage version.
    pub is_incompatible: bool,
    /// Whether the fault `not_applying` holds entries back, and whether the disk records that fault.
    pub stalled: bool,
    pub stalled_on_disk: bool,
    /// If this replica stepped down because it lost the leader lock: the epoch that it led. 0 again once a manager has polled it.
    pub lost_lock_in: u32,
    /// After a restart: whether a failover manager had appointed this replica as the leader of the epoch on its disk.
    pub was_appointed: bool,
    /// During the shutdown for a switchover: the successor, and the epoch that this replica led.
    pub successor: Option<(NodeId, u32)>,
    /// When the leader was last heard from; `None` if not since the start.
    pub last_heard: Option<LocalTime>,
    /// The previous leader.
    pub last_leader: Option<NodeId>,
    /// For measuring lag: each index that the leader has announced and that is not applied yet, and since when it is known.
    pub lag_marks: VecDeque<(u32, LocalTime)>,
}

/// A replica's state in elections, as a candidate or as a voter.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct CandidateState {
    /// Counts elections and pre-votes, so that each draws another random timeout.
    pub round: u32,
    /// The replicas that granted a pre-vote in this round, as a bitmask. 0 outside a pre-vote.
    pub pre_votes: u16,
    /// The voters, and the last position of each one's log.
    pub votes: SortedMap<NodeId, Position>,
    /// The latest in-sync set that a voter reported.
    pub in_sync: InSync,
    /// Raft's election: whether the vote for the current epoch is still unused.
    pub has_unused_vote: bool,
    /// The candidate that was just refused a vote, for the trace.
    pub refused: Option<NodeId>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct LeaderState {
    /// Indexed by node id. The leader's own element is unused.
    pub progress: Vec<Progress>,
    /// Writes whose clients wait, oldest first.
    pub pending: VecDeque<PendingWrite>,
    /// Writes that wait for the lock on their key, oldest first.
    pub blocked: Vec<Row>,
    /// The log's length at the promotion, until that much is applied. Otherwise 0 (`backlog.rs`).
    pub backlog: u32,
    /// Semi-sync with a timeout for each write: how many entries have timed out.
    pub timed_out: u32,
    /// Since when the leader has checked that a majority responds (`failure_detection.rs`).
    pub quorum_check_since: Option<LocalTime>,
    /// The leader lock, if the managers keep one (`lock.rs`).
    pub lock: Option<Box<Lock>>,
    /// The end of the grace period after a long pause (`lock.rs`).
    pub pause_grace_until: Option<LocalTime>,
    /// The send time of the latest heartbeat that the witness acknowledged (`witness.rs`).
    pub witness_acked_at: Option<LocalTime>,
    /// The deadlines of uncommitted entries (`brief_wait.rs`).
    pub brief_wait: Option<Box<BriefWait>>,
    /// How many members a commit waits for, or 0 if any majority is enough (`members.rs`).
    pub awaited: u8,
    /// How many entries meet the ack rule. Entries from before the promotion count too.
    pub acked: u32,
    /// Semi-sync: whether the leader has stopped waiting for followers.
    pub fallen_back: bool,
    /// Whether the disk records that this replica leads.
    pub role_on_disk: bool,
    /// Under the ack rules `Standbys` and `InSync`: since when the leader has tracked which followers are connected.
    pub standby_check_since: Option<LocalTime>,
    /// The proposed and the agreed in-sync set (`in_sync.rs`).
    pub agreement: InSyncAgreement,
    /// How many rounds of heartbeats were sent: regular ones, extra ones that confirm reads, and (`rounds`) both together.
    pub heartbeats: u32,
    pub read_heartbeats: u32,
    pub rounds: u32,
    pub lease: Lease,
    /// Reads that can't be answered yet.
    pub reads: Vec<Read>,
    /// The target of a switchover, and since when writes are refused for it (`handover.rs`).
    pub handover: Option<(NodeId, LocalTime)>,
    /// When the leader first saw a newer epoch, while it waits to be demoted (`demotion.rs`).
    pub replaced_since: Option<LocalTime>,
}

impl LeaderState {
    /// The state of a new leader whose log ends at `last`. What the followers have is still unknown. Under the ack rule `Standbys`,
    /// a follower counts as connected only once it has answered.
    pub fn new(last: Position, structure: &Structure, settings: &Settings) -> Self {
        let follower = Progress {
            next: last.index + 1,
            probing: true,
            connected: !matches!(settings.ack, Ack::Standbys { .. }),
            ..Progress::default()
        };
        LeaderState {
            progress: vec![follower; usize::from(structure.nodes)],
            acked: last.index,
            ..LeaderState::default()
        }
    }
}

/// What the leader knows of a follower.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Progress {
    /// How many entries the follower has on disk.
    pub matched: u32,
    /// How many entries the follower has in memory, and how many it has applied.
    pub received: u32,
    pub applied: u32,
    /// The next index to send.
    pub next: u32,
    /// Whether the leader is still searching for the index where the logs diverge. It then sends one message at a time.
    pub probing: bool,
    /// While probing: whether that message is still unanswered.
    pub probe_in_flight: bool,
    /// The number of retransmissions.
    pub attempt: u32,
    /// When the unacknowledged snapshot was sent, if there is one.
    pub snapshot_at: Option<LocalTime>,
    /// When the follower was last heard from, and whether it counts as connected.
    pub last_heard: LocalTime,
    pub connected: bool,
    /// When a manager last confirmed that the silent follower is alive.
    pub session_confirmed_at: Option<LocalTime>,
    /// The round and the send time of the latest heartbeat that the follower acknowledged.
    pub acked_round: u32,
    pub acked_heartbeat_at: Option<LocalTime>,
}

/// A write that is in the log, and does not meet the ack rule yet.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct PendingWrite {
    pub op: OpId,
    pub write: WriteId,
    pub index: u32,
    pub since: LocalTime,
}
