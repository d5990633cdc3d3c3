//! The messages between the replicas of one partition and the failover managers. An epoch is Raft's term.
//!
//! `committed` is the number of entries that the leader knows to be on a majority. The *in-sync set* is the replicas that a write
//! waits for, as in Kafka. `attempt`, `repeats` and `count` only number messages that would otherwise be identical.

use std::sync::Arc;

use smallvec::SmallVec;

use super::in_sync_set::InSync;
use super::log::Entry;
use crate::primitives::ids::{NodeId, OpId, PartitionId, Position};
use crate::primitives::rng::Topic;
use crate::primitives::time::LocalTime;
use crate::protocol::Message;
use crate::trace::{Carries, MessageKind};

/// A message, with its partition and the sender's epoch.
#[derive(Clone, Debug, PartialEq)]
pub struct Envelope {
    pub(super) partition: PartitionId,
    pub(super) epoch: u32,
    pub(super) body: Body,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Body {
    /// Log entries that follow `previous`. `attempt` counts retransmissions.
    Append {
        previous: Position,
        entries: SmallVec<Entry, 1>,
        committed: u32,
        attempt: u32,
        /// Whether each confirmed read appends a no-op. The simulator draws a message's delay by its [`Topic`], so each no-op then
        /// needs its own, or all would get the same delay.
        has_many_no_ops: bool,
    },
    /// The leader's applied state, for a follower that needs trimmed entries.
    Snapshot {
        entries: Arc<[Entry]>,
        committed: u32,
        attempt: u32,
    },
    /// The follower's log matches the leader's up to here.
    Ack { upto: LogProgress, repeats: u32 },
    /// With `acks_to_all`, to the other followers: the sender has persisted the leader's log up to here. The leader adds the
    /// members that it waits for, as a bitmask.
    PeerAck {
        upto: Position,
        awaited: Option<u16>,
    },
    /// To a candidate: the entries after the end of its log.
    CatchUp {
        previous: Position,
        entries: Arc<[Entry]>,
    },
    /// Rejects an `Append`, because the logs differ at its `previous`. The leader should resume after the index `try_after`. With
    /// `is_catch_up`, a restarted follower sends this unasked.
    Reject {
        try_after: u32,
        is_catch_up: bool,
        repeats: u32,
    },
    /// The leader is alive.
    Heartbeat {
        heartbeat: HeartbeatId,
        committed: u32,
        /// How many entries a follower must have applied to have no lag.
        newest: u32,
        /// Whether the follower has to answer.
        needs_ack: bool,
        /// The in-sync set, if the receiver has to store it.
        in_sync: Option<InSync>,
        /// The send time of the latest heartbeat that a majority has acknowledged: see `rejoin.rs`.
        confirmed: LocalTime,
    },
    /// Acknowledges a heartbeat, and reports the in-sync set on the sender's disk.
    Alive(HeartbeatId, InSync),
    /// Asks whether the receiver has lost the leader too, without changing any epoch. In Raft's election, `last` is the end of
    /// the sender's log.
    PreVoteRequest { round: u32, last: Option<Position> },
    /// Grants a pre-vote.
    PreVote { round: u32 },
    /// A follower asks up to where it must apply the log before it answers this read.
    AskReadIndex(OpId),
    /// The leader's answer, after a majority has confirmed that it leads.
    ReadIndex(OpId, Position),
    /// Requests a vote for the envelope's epoch. In Raft's election, `last` is the end of the candidate's log, and a voter with a
    /// newer log refuses.
    VoteRequest {
        last: Option<Position>,
        /// Whether an operator wants this change of leader.
        is_ordered: bool,
    },
    /// Checks whether `replica` is alive. A manager relays the leader's query, and the replica's answer.
    Session { replica: NodeId, number: u32 },
    /// Grants a vote, which is already on disk. `last` is the end of the voter's log.
    Vote { last: Position, in_sync: InSync },
    /// Makes the receiver the leader of the epoch, with the in-sync set by which it was chosen.
    Appoint(InSync),
    /// A switchover: this replica has the leader's whole log, and is to lead next.
    HandOver(NodeId),
    /// Tells an old leader or candidate that there is a higher epoch: the envelope's.
    Deposed { count: u32 },
    /// A manager asks for the end of the log.
    Inspect { round: u32 },
    /// Reports the end of the log, and whether the sender leads. Round 0 is unsolicited: the sender has restarted, or has lost
    /// the leader lock.
    Inspected {
        round: u32,
        last: Position,
        leads: bool,
    },
}

impl Body {
    /// Whether the message is valid regardless of the epochs of its sender and its receiver.
    pub(super) fn is_valid_in_any_epoch(&self) -> bool {
        matches!(
            self,
            Body::Inspect { .. }
                | Body::Session { .. }
                | Body::PreVoteRequest { .. }
                | Body::PreVote { .. }
        )
    }

    /// Whether the sender leads, or wants to. Such a sender stops if it is told of a higher epoch.
    pub(super) fn claims_leadership(&self) -> bool {
        matches!(
            self,
            Body::Append { .. }
                | Body::Snapshot { .. }
                | Body::Heartbeat { .. }
                | Body::VoteRequest { .. }
                | Body::Appoint(_)
        )
    }
}

/// How far a follower's log matches its leader's: in memory, on disk, and visible to reads.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct LogProgress {
    /// On disk.
    pub(super) persisted: Position,
    /// Whichever of the three the setting `ack_when` counts.
    pub(super) acknowledged: Position,
    /// In memory.
    pub(super) received: u32,
    /// Visible to reads.
    pub(super) applied: u32,
}

/// Identifies a heartbeat.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct HeartbeatId {
    /// The sequence number. Regular heartbeats and those for reads are counted separately.
    pub(super) number: u32,
    /// Whether the heartbeat was sent to confirm a read.
    pub(super) for_read: bool,
    /// The sequence number among all heartbeats of this leader.
    pub(super) round: u32,
    /// The send time, by the leader's clock.
    pub(super) sent: LocalTime,
}

/// Set in the attempt number of a heartbeat that was sent for a read. (The highest of the 24 bits marks a duplicate.)
const FOR_READ: u32 = 1 << 22;

/// Set in the attempt number of a question about a session, which keeps it apart from the answers to heartbeats.
const SESSION: u32 = 1 << 21;

/// The attempt number of a pre-vote. It keeps a round of pre-votes apart from the votes of the epoch with that number.
const PRE_VOTE: u32 = 1;

/// How many low bits of an answer's attempt number count its repeats. The epoch is in the bits above them.
const REPEAT_BITS: u32 = 12;

/// The attempt number of a follower's answer. A message's loss is drawn from its topic. So an answer that names the same
/// index again, or in another epoch, needs another number, or it would be lost each time if it was lost once.
fn answer_attempt(epoch: u32, repeats: u32) -> u32 {
    (epoch << REPEAT_BITS) | (repeats % (1 << REPEAT_BITS))
}

impl Message for Envelope {
    fn kind(&self) -> MessageKind {
        match self.body {
            Body::Append { .. } => MessageKind::Append,
            Body::Snapshot { .. } => MessageKind::Snapshot,
            Body::Ack { .. }
            | Body::PeerAck { .. }
            | Body::Reject { .. }
            | Body::Deposed { .. } => MessageKind::Ack,
            Body::Heartbeat { .. } => MessageKind::Heartbeat,
            Body::Alive(..) | Body::Session { .. } => MessageKind::Alive,
            Body::VoteRequest { .. } | Body::PreVoteRequest { .. } => MessageKind::VoteRequest,
            Body::Vote { .. } | Body::PreVote { .. } => MessageKind::Vote,
            Body::Appoint(_) | Body::HandOver(_) => MessageKind::Appoint,
            Body::Inspect { .. } | Body::AskReadIndex(_) => MessageKind::Inspect,
            Body::Inspected { .. } | Body::ReadIndex(..) | Body::CatchUp { .. } => {
                MessageKind::Inspected
            }
        }
    }

    fn topic(&self) -> Topic {
        let counted = |number, attempt| Topic {
            attempt,
            ..Topic::counted(number, self.partition)
        };
        match &self.body {
            Body::Append {
                previous,
                entries,
                attempt,
                has_many_no_ops,
                ..
            } => match entries.first() {
                Some(Entry { row: Some(row), .. }) => Topic {
                    partition: self.partition,
                    attempt: *attempt,
                    ..Topic::for_op(row.op)
                },
                Some(_) => {
                    let number = if *has_many_no_ops {
                        previous.index
                    } else {
                        self.epoch
                    };
                    Topic {
                        origin: Topic::NO_OP,
                        ..counted(number, *attempt)
                    }
                }
                None => counted(previous.index, *attempt),
            },
            Body::Snapshot {
                entries, attempt, ..
            } => counted(entries.len() as u32, *attempt),
            Body::Ack { upto, repeats } => {
                counted(upto.persisted.index, answer_attempt(self.epoch, *repeats))
            }
            Body::Reject {
                try_after, repeats, ..
            } => counted(*try_after, answer_attempt(self.epoch, *repeats)),
            Body::Heartbeat { heartbeat, .. } | Body::Alive(heartbeat, _) => {
                let kind = if heartbeat.for_read { FOR_READ } else { 0 };
                counted(heartbeat.number, self.epoch | kind)
            }
            Body::PeerAck { upto, .. } => counted(upto.index, answer_attempt(self.epoch, 0)),
            Body::Session { replica, number } => counted(*number, SESSION | u32::from(replica.0)),
            Body::CatchUp { .. } => counted(self.epoch, 0),
            Body::Deposed { count } => counted(*count, 0),
            Body::VoteRequest { .. } | Body::Vote { .. } | Body::Appoint(_) | Body::HandOver(_) => {
                counted(self.epoch, 0)
            }
            Body::Inspect { round } | Body::Inspected { round, .. } => counted(*round, 0),
            Body::PreVoteRequest { round, .. } | Body::PreVote { round } => {
                counted(*round, PRE_VOTE)
            }
            Body::AskReadIndex(op) | Body::ReadIndex(op, _) => Topic {
                partition: self.partition,
                ..Topic::for_op(*op)
            },
        }
    }

    fn carries(&self) -> Carries {
        let base = Carries {
            partition: Some(self.partition),
            ..Carries::default()
        };
        let upto = |position: &Position| Carries {
            upto: Some(*position),
            ..base
        };
        let entries = |entries: &[Entry]| Carries {
            from: entries.first().map(|entry| entry.position),
            upto: entries.last().map(|entry| entry.position),
            write: entries.iter().rev().find_map(Entry::write),
            entries: entries.len().min(usize::from(u16::MAX)) as u16,
            ..base
        };
        match &self.body {
            Body::Append { entries: batch, .. } => entries(batch),
            Body::Snapshot { entries: all, .. } | Body::CatchUp { entries: all, .. } => {
                entries(all)
            }
            Body::Ack { upto: progress, .. } => upto(&progress.acknowledged),
            Body::PeerAck { upto: last, .. }
            | Body::Vote { last, .. }
            | Body::Inspected { last, .. } => upto(last),
            Body::AskReadIndex(op) | Body::ReadIndex(op, _) => Carries {
                op: Some(*op),
                ..base
            },
            _ => base,
        }
    }

    fn writes(&self) -> u32 {
        let entries: &[Entry] = match &self.body {
            Body::Append { entries, .. } => entries,
            Body::Snapshot { entries, .. } => entries,
            _ => &[],
        };
        entries.iter().filter_map(Entry::write).count() as u32
    }
}
