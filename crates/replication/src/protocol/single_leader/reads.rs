//! Reads under single-leader replication: leader reads, follower reads and session tokens.
//!
//! For a *confirmed* read, the leader first proves with a round of heartbeats that it still leads (Raft's ReadIndex). A follower
//! can ask the leader to do that for it. A read is *parked* while an entry that it needs is not applied yet.
//! The *read index* is the entry that the follower must then apply before it answers. A `Group` is one replica's state for one
//! partition, and its field `leading` is its state as a leader.

use super::replication::brief_wait::waits_briefly;
use super::replication::stream::confirms_by_write;
use super::{Body, Group, GroupCtx, Progress, Timer};
use crate::primitives::ids::{Held, KeyId, KeySet, NodeId, OpId, Position, Version};
use crate::protocol::defect::{self, Defect};
use crate::protocol::{ReadItems, Reply};
use crate::scenario::{Backlog, LeaderReads, ReadPolicy, Settings, Token, Visible};
use crate::trace::Kind;
use crate::view::Role;

/// A read in progress.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Read {
    pub(super) op: OpId,
    keys: KeySet,
    /// Whether only the leader may answer.
    pub(super) by_leader: bool,
    /// The session token: the latest entry that the client has seen or written.
    token: Position,
    /// The round of heartbeats that a majority must have answered. 0 if the read needs no confirmation.
    round: u32,
    /// If the leader confirms the read by appending a no-op: the index of that no-op, which must be committed first. Otherwise 0.
    barrier: u32,
    /// With `followers_confirm`: the entry that the replica must apply before it answers.
    read_index: Position,
    /// The follower that serves the read, if the leader only confirms it.
    for_follower: Option<NodeId>,
}

/// The read index of a read at a follower, until the leader has named one.
const UNKNOWN_READ_INDEX: Position = Position {
    epoch: u32::MAX,
    index: u32::MAX,
};

impl Read {
    pub(super) fn new(op: OpId, keys: KeySet, by_leader: bool, token: Option<Position>) -> Self {
        Read {
            op,
            keys,
            by_leader,
            token: token.unwrap_or_default(),
            round: 0,
            barrier: 0,
            read_index: Position::default(),
            for_follower: None,
        }
    }
}

impl Group {
    pub(super) fn read(&mut self, mut read: Read, ctx: GroupCtx<'_, '_>) {
        let leads = self.role == Role::Leader;
        if read.by_leader {
            if !leads {
                return self.reply_not_leader(read.op, self.known_leader(), ctx);
            }
            self.update_lease(ctx);
            let needs_lease = ctx.settings.leader_reads == LeaderReads::Lease;
            let has_leases = ctx.settings.fencing.is_some();
            if self.leading.lease.is_lost() || (needs_lease && !has_leases) {
                return self.reply_not_leader(read.op, self.unknown_leader(), ctx);
            }
        }
        if !leads && ctx.settings.options.refuses_stale_reads && self.is_disconnected(ctx) {
            let (op, partition) = (read.op, self.partition);
            return ctx.reply(op.client, Reply::TooStale { op, partition });
        }
        let needs_confirmation = ctx.settings.leader_reads == LeaderReads::Confirmed
            && (read.by_leader || ctx.settings.options.followers_confirm);
        if needs_confirmation && leads {
            // A round of heartbeats that began before the read would prove nothing.
            self.leading.read_heartbeats += 1;
            let for_read = true;
            self.send_heartbeats(self.leading.read_heartbeats, for_read, ctx);
            read.round = self.leading.rounds;
            if confirms_by_write(ctx) {
                let no_op = None;
                read.barrier = self.append(no_op, ctx);
            }
        } else if needs_confirmation {
            read.read_index = UNKNOWN_READ_INDEX;
            if let Some(leader) = self.leader {
                self.send(leader, Body::AskReadIndex(read.op), ctx);
            }
        }
        if leads {
            self.answer_or_wait(read, ctx)
        } else {
            self.answer(read, ctx)
        }
    }

    /// Confirms a follower's read, and then sends it the read index.
    pub(super) fn on_read_index_request(
        &mut self,
        follower: NodeId,
        op: OpId,
        ctx: GroupCtx<'_, '_>,
    ) {
        let (no_keys, by_leader, token) = (KeySet::default(), false, None);
        let read = Read {
            for_follower: Some(follower),
            ..Read::new(op, no_keys, by_leader, token)
        };
        self.read(read, ctx);
    }

    pub(super) fn on_read_index(&mut self, op: OpId, read_index: Position, ctx: GroupCtx<'_, '_>) {
        let awaits_index = |read: &Read| read.op == op && read.read_index == UNKNOWN_READ_INDEX;
        if let Some(index) = self.parked_reads.iter().position(awaits_index) {
            let mut read = self.parked_reads.remove(index);
            read.read_index = read_index;
            self.answer(read, ctx);
        }
    }

    /// Serves a read at the leader, or queues it.
    fn answer_or_wait(&mut self, mut read: Read, ctx: GroupCtx<'_, '_>) {
        if self.must_wait(&read, ctx.settings) {
            return self.leading.reads.push(read);
        }
        if read.round > 0 && ctx.settings.options.followers_confirm {
            // A follower may have applied a committed entry that the leader has not applied yet.
            read.read_index = self.position(match ctx.settings.visible {
                Visible::OnCommit => self.committed,
                Visible::OnAppend | Visible::OnAck => self.applied,
            });
        }
        match read.for_follower {
            Some(follower) => self.send(follower, Body::ReadIndex(read.op, read.read_index), ctx),
            None => self.answer(read, ctx),
        }
    }

    /// Whether a leader can't answer yet: it does not know what the previous leader had acknowledged, or can't be
    /// sure that it still leads.
    fn must_wait(&self, read: &Read, settings: &Settings) -> bool {
        let knows_commit_index =
            settings.visible != Visible::OnCommit || self.knows_earlier_commits();
        // MySQL Group Replication (`waits_briefly`) holds back every read until a new leader has applied its backlog of entries.
        // In other systems, the new leader meanwhile answers the reads that a follower could answer.
        let is_held_back = waits_briefly(settings)
            && settings.options.backlog == Backlog::AppliedFirst
            && self.leading.backlog > 0;
        let needs_serving_leader = read.by_leader || is_held_back;
        let may_serve = !needs_serving_leader || self.leading.lease.is_held();
        let is_confirmed =
            settings.leader_reads != LeaderReads::Confirmed || self.confirmed_round() >= read.round;
        let can_answer =
            knows_commit_index && may_serve && is_confirmed && self.committed >= read.barrier;
        !can_answer
    }

    /// Whether this leader knows what was committed before its promotion.
    fn knows_earlier_commits(&self) -> bool {
        self.epoch == 1 || self.position(self.committed).epoch == self.epoch
    }

    /// The latest round of heartbeats that a majority has acknowledged.
    pub(super) fn confirmed_round(&self) -> u32 {
        let round = |progress: &Progress| i64::from(progress.acked_round);
        // The leader itself counts as having acknowledged every round.
        self.reached_by_majority(round, i64::from(u32::MAX)) as u32
    }

    /// How many replicas have confirmed its leadership since the read arrived, itself included.
    pub(super) fn confirmed_by(&self, read: &Read) -> u8 {
        let followers = self.leading.progress.iter();
        let confirming = followers.filter(|progress| {
            progress.acked_round >= read.round.max(1) && progress.matched >= read.barrier
        });
        1 + confirming.count() as u8
    }

    /// Answers the waiting reads that a leader can answer by now.
    pub(super) fn answer_queued_reads(&mut self, ctx: GroupCtx<'_, '_>) {
        for read in std::mem::take(&mut self.leading.reads) {
            self.answer_or_wait(read, ctx);
        }
    }

    fn answer(&mut self, read: Read, ctx: GroupCtx<'_, '_>) {
        debug_assert!(
            !read.by_leader || self.role == Role::Leader,
            "only a leader answers a read for the leader"
        );
        if !self.has_entry(read.read_index, self.applied) {
            // A client waits for one read at a time, so it has given up on earlier ones.
            self.parked_reads
                .retain(|parked| parked.op.client != read.op.client);
            return self.parked_reads.push(read);
        }
        if !self.satisfies(read.token, ctx.settings)
            && !defect::is_active(ctx.structure, Defect::TokenIgnored)
        {
            return self.wait_for_token(read, ctx);
        }
        let (node, partition, op) = (self.id, self.partition, read.op);
        let item = |key: KeyId| {
            let held = ctx
                .settings
                .options
                .or_first(key, self.visible_values[usize::from(key.0)]);
            if defect::is_active(ctx.structure, Defect::ViewTorn)
                && read.keys.iter().next() != Some(key)
            {
                (key, node, self.last_in_log(key).unwrap_or_default())
            } else {
                (key, node, held)
            }
        };
        let items: ReadItems = read.keys.iter().map(item).collect();
        for (key, _, held) in &items {
            ctx.note(Kind::Served {
                node,
                op,
                key: *key,
                held: *held,
            });
        }
        let upto = self.position(self.applied);
        ctx.reply(
            op.client,
            Reply::Answer {
                op,
                partition,
                items,
                upto,
            },
        );
    }

    /// For [`Defect::ViewTorn`]: the key's last value in the log, even if it is not applied yet.
    fn last_in_log(&self, key: KeyId) -> Option<Held> {
        self.log.iter().rev().find_map(|entry| {
            let row = entry.row.filter(|row| row.key == key)?;
            Some(Held {
                version: Some(Version::Log(entry.position)),
                value: row.value,
                write: Some(row.write),
            })
        })
    }

    /// Whether the entry that a session token names is applied. If tokens are bare positions, a leader is assumed to have
    /// everything.
    fn satisfies(&self, token: Position, settings: &Settings) -> bool {
        match settings.token {
            Token::Entry => self.has_entry(token, self.applied),
            Token::Position => self.role == Role::Leader || token.index <= self.applied,
        }
    }

    /// Whether the entry at `position` is among the first `length` entries of the log.
    fn has_entry(&self, position: Position, length: u32) -> bool {
        position.index <= length && self.position(position.index) == position
    }

    /// Handles a read whose session has seen more than this replica has applied.
    fn wait_for_token(&mut self, read: Read, ctx: GroupCtx<'_, '_>) {
        let (op, partition) = (read.op, self.partition);
        let serves = self.role == Role::Leader && self.leading.lease.is_held();
        if serves && read.token.epoch <= self.epoch && !self.has_entry(read.token, self.length()) {
            return ctx.reply(op.client, Reply::PositionLost { op, partition });
        }
        if read.by_leader && read.token.epoch > self.epoch {
            // Another replica has led since.
            return self.reply_not_leader(op, self.unknown_leader(), ctx);
        }
        let wait_us = match ctx.settings.reads {
            ReadPolicy::SessionToken { wait_us } => wait_us,
            _ => 0,
        };
        self.parked_reads.retain(|parked| parked.op != op);
        if read.by_leader {
            // The client can't turn to another replica, so the read waits as long as the client does.
            self.parked_reads.push(read);
        } else if wait_us > 0 {
            self.parked_reads.push(read);
            ctx.set_timer(Timer::Parked(partition, op), wait_us);
        } else {
            ctx.reply(op.client, Reply::TooStale { op, partition });
        }
    }

    /// Answers the parked reads whose entries are applied by now.
    pub(super) fn answer_parked(&mut self, ctx: GroupCtx<'_, '_>) {
        for read in std::mem::take(&mut self.parked_reads) {
            if self.satisfies(read.token, ctx.settings)
                && self.has_entry(read.read_index, self.applied)
            {
                ctx.cancel_timer(Timer::Parked(self.partition, read.op));
                self.answer(read, ctx);
            } else {
                self.parked_reads.push(read);
            }
        }
    }

    pub(super) fn expire_parked_read(&mut self, op: OpId, ctx: GroupCtx<'_, '_>) {
        let before = self.parked_reads.len();
        self.parked_reads.retain(|read| read.op != op);
        if self.parked_reads.len() < before {
            let partition = self.partition;
            ctx.reply(op.client, Reply::TooStale { op, partition });
        }
    }
}
