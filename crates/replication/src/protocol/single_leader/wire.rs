//! What replicas of one partition, and the failover manager, say to one another.

use std::sync::Arc;

use smallvec::SmallVec;

use super::log::Entry;
use super::replication::in_sync::InSync;
use crate::primitives::ids::{NodeId, OpId, PartitionId, Position};
use crate::primitives::rng::Topic;
use crate::primitives::time::LocalTime;
use crate::protocol::Message;
use crate::trace::{Carries, MessageKind};

/// A message between them, with its partition and epoch.
#[derive(Clone, Debug, PartialEq)]
pub struct Envelope {
    pub(super) partition: PartitionId,
    pub(super) epoch: u32,
    pub(super) body: Body,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Body {
    /// These come after `previous`.
    Append {
        previous: Position,
        entries: SmallVec<Entry, 1>,
        committed: u32,
        attempt: u32,
        /// Whether reads append no-ops. Then each needs a topic of its own, or all would have the same delay.
        has_many_no_ops: bool,
    },
    /// The whole log up to here, as one state. You need entries that I can no longer send one by one.
    Snapshot {
        entries: Arc<[Entry]>,
        committed: u32,
        attempt: u32,
    },
    /// My log matches yours up to here.
    Ack { upto: Reached, repeats: u32 },
    /// To the other followers: I have your leader's log up to here on disk. The leader adds whom it waits for, as bits.
    Has {
        upto: Position,
        awaited: Option<u16>,
    },
    /// To a candidate: I have these entries after the end of your log.
    Rest {
        previous: Position,
        entries: Arc<[Entry]>,
    },
    /// My log differs from yours at that point. Try after this index. `asks`: I have just started, send me the rest.
    Reject {
        try_after: u32,
        asks: bool,
        repeats: u32,
    },
    /// I am alive.
    Heartbeat {
        pulse: Pulse,
        committed: u32,
        /// How many entries a replica shows that does not lag.
        newest: u32,
        /// Whether the follower has to answer.
        answer: bool,
        /// The in-sync set, if the receiver has to keep it.
        in_sync: Option<InSync>,
        /// When the latest heartbeat that a majority has answered was sent: see `rejoin.rs`.
        confirmed: LocalTime,
    },
    /// I have heard this heartbeat, and keep this in-sync set on disk.
    Alive(Pulse, InSync),
    /// Do you miss the leader too? This changes no epoch. In Raft's election, it names the end of my log.
    PreVoteRequest { round: u32, last: Option<Position> },
    /// I do.
    PreVote { round: u32 },
    /// How much do I have to show before I answer this read?
    AskReadIndex(OpId),
    /// This much. A majority has confirmed that I lead.
    ReadIndex(OpId, Position),
    /// Promise me this epoch. In Raft's election: unless your log is newer than mine, which ends here.
    VoteRequest {
        last: Option<Position>,
        /// Whether an operator wants this change of leader.
        is_ordered: bool,
    },
    /// Does this replica still run? A manager passes its leader's question on, and the replica's answer back.
    Session { of: NodeId, number: u32 },
    /// I promise the epoch, and have that on disk. This is the end of my log.
    Vote { last: Position, in_sync: InSync },
    /// Lead this epoch. This is the in-sync set by which you were chosen.
    Appoint(InSync),
    /// This replica has all that I have, and is to lead from now on.
    HandOver(NodeId),
    /// There is a higher epoch: the envelope's.
    Deposed { count: u32 },
    /// The manager: how far are you?
    Inspect { round: u32 },
    /// This is the end of my log, and whether I lead. In round 0, nobody has asked: I have just restarted.
    Inspected {
        round: u32,
        last: Position,
        leads: bool,
    },
}

impl Body {
    /// Whether it counts whatever the epochs of its sender and its receiver are.
    pub(super) fn is_of_any_epoch(&self) -> bool {
        matches!(
            self,
            Body::Inspect { .. }
                | Body::Session { .. }
                | Body::PreVoteRequest { .. }
                | Body::PreVote { .. }
        )
    }

    /// Whether its sender leads, or wants to. Such a sender stops if it is told of a higher epoch.
    pub(super) fn wants_a_follower(&self) -> bool {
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
pub(super) struct Reached {
    /// On disk.
    pub(super) persisted: Position,
    /// What the setting in force calls acknowledged.
    pub(super) acknowledged: Position,
    /// In memory.
    pub(super) received: u32,
    /// Visible to reads.
    pub(super) applied: u32,
}

/// Which heartbeat it is.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Pulse {
    /// Its number, among the regular ones or among those sent for a read.
    pub(super) number: u32,
    /// Whether it was sent for a read that waits to be confirmed.
    pub(super) for_read: bool,
    /// Its number among all of this leader's.
    pub(super) round: u32,
    /// When it was sent, by the leader's clock.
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
fn repeated(epoch: u32, repeats: u32) -> u32 {
    (epoch << REPEAT_BITS) | (repeats % (1 << REPEAT_BITS))
}

impl Message for Envelope {
    fn kind(&self) -> MessageKind {
        match self.body {
            Body::Append { .. } => MessageKind::Append,
            Body::Snapshot { .. } => MessageKind::Snapshot,
            Body::Ack { .. } | Body::Has { .. } | Body::Reject { .. } | Body::Deposed { .. } => {
                MessageKind::Ack
            }
            Body::Heartbeat { .. } => MessageKind::Heartbeat,
            Body::Alive(..) | Body::Session { .. } => MessageKind::Alive,
            Body::VoteRequest { .. } | Body::PreVoteRequest { .. } => MessageKind::VoteRequest,
            Body::Vote { .. } | Body::PreVote { .. } => MessageKind::Vote,
            Body::Appoint(_) | Body::HandOver(_) => MessageKind::Appoint,
            Body::Inspect { .. } | Body::AskReadIndex(_) => MessageKind::Inspect,
            Body::Inspected { .. } | Body::ReadIndex(..) | Body::Rest { .. } => {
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
                    ..Topic::of(row.op)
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
                counted(upto.persisted.index, repeated(self.epoch, *repeats))
            }
            Body::Reject {
                try_after, repeats, ..
            } => counted(*try_after, repeated(self.epoch, *repeats)),
            Body::Heartbeat { pulse, .. } | Body::Alive(pulse, _) => {
                let kind = if pulse.for_read { FOR_READ } else { 0 };
                counted(pulse.number, self.epoch | kind)
            }
            Body::Has { upto, .. } => counted(upto.index, repeated(self.epoch, 0)),
            Body::Session { of, number } => counted(*number, SESSION | u32::from(of.0)),
            Body::Rest { .. } => counted(self.epoch, 0),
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
                ..Topic::of(*op)
            },
        }
    }

    fn carries(&self) -> Carries {
        let of_partition = Carries {
            partition: Some(self.partition),
            ..Carries::default()
        };
        let upto = |position: &Position| Carries {
            upto: Some(*position),
            ..of_partition
        };
        let entries = |entries: &[Entry]| Carries {
            from: entries.first().map(|entry| entry.position),
            upto: entries.last().map(|entry| entry.position),
            write: entries.iter().rev().find_map(Entry::write),
            entries: entries.len().min(usize::from(u16::MAX)) as u16,
            ..of_partition
        };
        match &self.body {
            Body::Append { entries: some, .. } => entries(some),
            Body::Snapshot { entries: all, .. } | Body::Rest { entries: all, .. } => entries(all),
            Body::Ack { upto: reached, .. } => upto(&reached.acknowledged),
            Body::Has { upto: last, .. }
            | Body::Vote { last, .. }
            | Body::Inspected { last, .. } => upto(last),
            Body::AskReadIndex(op) | Body::ReadIndex(op, _) => Carries {
                op: Some(*op),
                ..of_partition
            },
            _ => of_partition,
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
