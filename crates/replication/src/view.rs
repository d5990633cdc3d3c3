//! Snapshots of a run's state as plain data, for display: replicas, clients, links, timers and backups.

use serde::Serialize;

use crate::primitives::ids::{
    ClientId, Held, KeyId, NodeId, OpId, PartitionId, Place, Position, Value, WriteId,
};
use crate::primitives::time::SimTime;

/// Why a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum End {
    /// Simulated time is up: the ordinary end.
    Time,
    /// Nothing more can happen.
    Quiet,
    /// The run has too many records.
    Records,
    /// The run has too many operations.
    Operations,
    /// Too many messages are in flight.
    InFlight,
}

/// A replica at a moment.
#[derive(Clone, Debug, PartialEq)]
pub struct NodeView {
    /// The replica.
    pub id: NodeId,
    /// Whether it is running, and has not crashed.
    pub up: bool,
    /// Whether it is paused.
    pub paused: bool,
    /// How far its clock is ahead of true time, in microseconds.
    pub skew_us: i64,
    /// The replica's role. With several partitions, its role in the first one.
    pub role: Role,
    /// Systems with one leader: its logs, one for each partition.
    pub logs: Vec<LogView>,
    /// For each key, the value and version that a read here would show. If a key has several concurrent values (*siblings*),
    /// this is the first of them. Empty for a proxy or a manager.
    pub held: Vec<Held>,
    /// The other siblings.
    pub siblings: Vec<(KeyId, Held)>,
    /// Hinted handoff: the writes that it keeps for other replicas.
    pub hints: Vec<HintView>,
    /// Writes and reads that wait here for acknowledgements or responses.
    pub waiting: Vec<Waiting>,
}

/// The role of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Takes the writes.
    Leader,
    /// Follows a leader.
    Follower,
    /// Wants to become leader.
    Candidate,
    /// Leaderless: all replicas are equal.
    Equal,
    /// Leaderless: coordinates, and holds no data.
    Proxy,
    /// Promotes a follower when the leader seems to be down, and holds no data.
    Manager,
}

/// One log of a replica.
#[derive(Clone, Debug, PartialEq)]
pub struct LogView {
    /// The partition.
    pub partition: PartitionId,
    /// The replica's role for this log.
    pub role: Role,
    /// The highest epoch that it knows.
    pub epoch: u32,
    /// The last entries, oldest first: at most [`LogView::TAIL`].
    pub tail: Vec<EntryView>,
    /// How many entries the log has, in memory.
    pub length: u32,
    /// How many entries are on disk.
    pub persisted: u32,
    /// How many entries reads show.
    pub applied: u32,
    /// How many entries the replica knows to be on a majority.
    pub committed: u32,
    /// Semi-sync: whether its leader has fallen back to async.
    pub fallen_back: bool,
    /// As leader: whether its lease allows it to acknowledge writes and answer reads now.
    pub serving: bool,
    /// How many entries at the beginning were deleted and can no longer be sent.
    pub trimmed: u32,
    /// Whether the replica has stopped, because it can't apply an entry.
    pub stopped: bool,
}

impl LogView {
    /// The largest number of entries in [`LogView::tail`].
    pub const TAIL: usize = 16;
}

/// One entry of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EntryView {
    /// The entry's position in the log.
    pub position: Position,
    /// The write; `None` for a no-op.
    pub write: Option<WriteId>,
}

/// An operation that waits for acknowledgements or responses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// The operation.
    pub op: OpId,
    /// The write, if the operation is one.
    pub write: Option<WriteId>,
    /// How many replicas have answered.
    pub have: u8,
    /// How many replicas must answer.
    pub need: u8,
}

/// A version that a replica keeps for another replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HintView {
    /// The replica that the hint is for.
    pub home: NodeId,
    /// The key.
    pub key: KeyId,
    /// The write.
    pub write: WriteId,
}

/// A link that is cut or slow, in one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkView {
    /// The sender.
    pub from: Place,
    /// The receiver.
    pub to: Place,
    /// Whether the link is cut.
    pub cut: bool,
    /// How much longer a message takes, in microseconds.
    pub slow_us: u64,
}

/// Writes that wait at a replica before they are sent to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnsentView {
    /// The replica where they wait.
    pub from: NodeId,
    /// The replica that they will be sent to.
    pub to: NodeId,
    /// The number of writes.
    pub writes: u32,
}

/// A running timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct TimerView {
    /// Who waits.
    pub place: Place,
    /// What the timer waits for.
    pub kind: TimerKind,
    /// When the wait ends, in true time.
    pub due: SimTime,
}

/// What a timer waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TimerKind {
    /// A message from the leader, or from this member of a chain. Without one, a failover begins.
    Silence(Option<NodeId>),
    /// An answer from a majority. Without one, the leader steps down.
    StepDown,
    /// Semi-sync: the followers' acknowledgements of the oldest write. Without them, the leader falls back to async.
    FallBack,
    /// The end of the leader's lease, or of its predecessor's.
    Lease,
    /// The answer to a client's operation. Without one, the client gives up.
    Answer,
}

/// A backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BackupView {
    /// When it was taken.
    pub at: SimTime,
    /// Whether there is a copy. If not, the backup failed.
    pub worked: bool,
}

/// A client at a moment.
#[derive(Clone, Debug, PartialEq)]
pub struct ClientView {
    /// The client.
    pub id: ClientId,
    /// The operation that it waits for.
    pub pending_op: Option<OpId>,
    /// For each key, what it last saw and has on its screen. If there were siblings, the first.
    pub seen: Vec<Held>,
    /// The other siblings that it saw.
    pub siblings: Vec<(KeyId, Held)>,
    /// The session token: for each partition, the latest entry that it wrote or saw.
    pub tokens: Vec<Position>,
    /// Lag budget: the replicas that it no longer reads from, as bits.
    pub evicted: u16,
    /// For each key, the value that the client believes to be current: what it last saw, or wrote later and
    /// had acknowledged.
    pub expected_values: Vec<Value>,
}
