//! Why a simulated run contradicts a line of the text, such as `Bob reads x gets 1`, as data.
//!
//! `schedule::explain` finds the [`Cause`] in the trace of the run, and describes it in the error message.
//! The *text* is a scenario with one event on each line. A *promise* is a consistency guarantee, which a line can expect to be
//! kept or broken. The *in-sync set* has the replicas that keep up with the leader, as in Kafka.

use replication::primitives::ids::{KeyId, NodeId, Place, Value, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::promise::explain::custody::{Detour, Holder};
use replication::trace::MessageKind;

/// Why the run contradicts a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Messages that the line needs don't arrive, because of these obstacles. If the operation waits for a quorum, the replicas
    /// that are not blocked are too few for it.
    Blocked(Option<Quorum>, Vec<Obstacle>),
    /// The leader is down or paused, as the obstacle says, and has no successor. If too few replicas are left for an
    /// election, the list has those that can't vote.
    NoSuccessor(Obstacle, Vec<NodeId>),
    /// The replica that has the request crashes at this time, and has not answered.
    CrashedBeforeAnswer(NodeId, SimTime),
    /// The leader that has the request steps down at this time, and has not answered.
    SteppedDownBeforeAnswer(NodeId, SimTime),
    /// No message has been sent to carry the write to the replica.
    Unsent,
    /// Enough replicas have the write, and it is acknowledged at this time.
    Acknowledged(SimTime),
    /// This leader acknowledges the write alone, because semi-sync has timed out.
    FellBack(NodeId),

    /// The replica that refuses a request is not the leader.
    NotLeader(NodeId),
    /// The leader that refuses a request has lost its lease.
    NoLease(NodeId),
    /// The in-sync set has only these members, and a write needs this many.
    TooFewInSync(Vec<NodeId>, u8),
    /// The coordinator that refuses a request considers these replicas down.
    Doubted(NodeId, Vec<NodeId>),
    /// A replica refuses a request with this message, for a reason that the trace does not show.
    Refusal(Place, MessageKind),

    /// The replica that should take over is the leader.
    LeadsAlready,
    /// The replica that should take over is not among these members of the in-sync set.
    OutOfSync(Vec<NodeId>),
    /// These replicas are down or paused, and the others are no majority.
    TooFewVoters(Vec<NodeId>),
    /// These replicas have a newer log than the candidate, and don't vote for it.
    VotesRefused(Vec<NodeId>),
    /// The candidate wins the votes, and appoints another replica.
    Appointed,

    /// No earlier line writes the key.
    NeverWritten(KeyId),
    /// The first write stays as a concurrent value beside the second, because the second's client had not seen the first.
    Sibling(WriteId, WriteId),
    /// The status of this write at this replica explains the value there.
    Write(WriteId, NodeId, WriteStatus),

    /// The promise is broken by the violation with this index among those of the run.
    Violated(usize),
    /// The settings guarantee the promise to every client.
    Guaranteed,
    /// No read is stale: each returns the last write that began before the read ended. The fields describe the first such
    /// read: the write that it returns, the replica that answers, and how the write arrived there.
    FreshReads(WriteId, NodeId, WriteStatus),
    /// Of all acknowledged writes, this one is closest to being lost, and these replicas still have it on disk.
    StillStored(WriteId, Vec<Holder>),
    /// This replica has taken over, with every acknowledged write.
    CompleteSuccessor(NodeId),
    /// The promise is tested at these times only, one for each line.
    Tested(Promise, Vec<SimTime>),
}

/// The replicas that an operation waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quorum {
    /// Whether the operation is a write.
    pub is_write: bool,
    /// How many replicas must answer.
    pub needed: u8,
    /// The replicas whose answers count. A leader is not among them.
    pub among: Vec<NodeId>,
}

/// What keeps a message from arriving.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Obstacle {
    /// What happens to the message.
    pub kind: ObstacleKind,
    /// The sender of the message.
    pub from: Place,
    /// The receiver of the message.
    pub to: Place,
}

/// What happens to a message that does not arrive in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ObstacleKind {
    /// The receiver is down.
    Down,
    /// The receiver is paused.
    Paused,
    /// The link is cut.
    Cut,
    /// The message is lost or dropped.
    Lost(MessageKind),
    /// The message waits behind an earlier write on its link.
    Queued,
    /// The message is still in flight.
    Late(MessageKind),
}

/// Why a replica shows a write, or why it does not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WriteStatus {
    /// The write has arrived at this time.
    Arrived(SimTime),
    /// The write has arrived at this time by a detour: a hint, read repair or anti-entropy.
    Relayed(Detour, SimTime),
    /// The client has computed this value from what it had read, and the replica stores that.
    Computed(Value),
    /// The write has reached none of these replicas, which are the ones that the line asks.
    NotArrived(Vec<NodeId>, Vec<Obstacle>),
    /// The client has not sent the write to this leader, which had taken over.
    MissedLeader(NodeId),
    /// The client got a refusal.
    Refused,
    /// This leader ignores the write as a repetition: the earlier write in the second field has the same idempotency key.
    Duplicate(NodeId, WriteId),
    /// Causal delivery holds the write back.
    HeldBack,
    /// The write is in the log, but not applied. If it is never acknowledged, the field may have the cause of that.
    Unapplied(Option<Box<Cause>>),
    /// When the write arrived, the replica had a newer version.
    Outdated(SimTime),
    /// The write has lost a conflict with this other one.
    LostConflict(WriteId),
    /// The replica has removed the write from its log.
    Discarded(SimTime),
    /// The replica has lost its disk.
    DiskLost(SimTime),
    /// The replica has crashed before the write was flushed.
    Unflushed(SimTime),
    /// The replica kept the write as a hint for this other replica, and has deleted the hint.
    HintDropped(NodeId, SimTime),
}
