//! Reads: who may answer one, what a leader does first, and session tokens.

use super::replication::turns::takes_turns;
use super::{Body, Group, GroupCtx, Progress, Timer};
use crate::primitives::ids::{Held, KeyId, KeySet, NodeId, OpId, Position, Version};
use crate::protocol::defect::{self, Defect};
use crate::protocol::{Items, Reply};
use crate::scenario::{Backlog, LeaderReads, ReadPolicy, Settings, Token, Visible};
use crate::trace::Kind;
use crate::view::Role;

/// A read that waits.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Read {
    pub(super) op: OpId,
    keys: KeySet,
    /// Whether only the leader may answer.
    pub(super) by_leader: bool,
    /// What its session has seen or written.
    token: Position,
    /// The round of heartbeats that a majority must have answered.
    round: u32,
    /// How many entries must be committed: up to the no-op that was appended for it, or 0.
    barrier: u32,
    /// The entry that the leader has named, if followers confirm reads. The replica has to show it first.
    read_index: Position,
    /// The follower that has the read, if the leader only confirms it.
    asker: Option<NodeId>,
}

/// The read index of a read at a follower, until the leader has named one.
const UNKNOWN: Position = Position {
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
            asker: None,
        }
    }
}

/// Whether a leader appends a no-op for each read that it confirms.
pub(super) fn confirms_by_write(ctx: GroupCtx<'_, '_>) -> bool {
    ctx.settings.options.confirms_by_write && ctx.settings.leader_reads == LeaderReads::Confirmed
}

impl Group {
    pub(super) fn read(&mut self, mut read: Read, ctx: GroupCtx<'_, '_>) {
        let leads = self.role == Role::Leader;
        if read.by_leader {
            if !leads {
                return self.not_leader(read.op, self.known_leader(), ctx);
            }
            self.mind_lease(ctx);
            let needs_lease = ctx.settings.leader_reads == LeaderReads::Lease;
            if self.leading.lease.is_lost() || (needs_lease && ctx.settings.fencing.is_none()) {
                return self.not_leader(read.op, self.nobody_known(), ctx);
            }
        }
        if !leads && ctx.settings.options.refuses_stale_reads && self.is_disconnected(ctx) {
            let (op, partition) = (read.op, self.partition);
            return ctx.reply(op.client, Reply::TooStale { op, partition });
        }
        let is_confirmed = ctx.settings.leader_reads == LeaderReads::Confirmed
            && (read.by_leader || ctx.settings.options.followers_confirm);
        if is_confirmed && leads {
            // A round of heartbeats that began before the read would prove nothing.
            self.leading.beats_for_reads += 1;
            self.send_heartbeats(self.leading.beats_for_reads, true, ctx);
            read.round = self.leading.rounds;
            if confirms_by_write(ctx) {
                read.barrier = self.append(None, ctx);
            }
        } else if is_confirmed {
            read.read_index = UNKNOWN;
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

    /// A follower asks how much it has to show for a read.
    pub(super) fn confirm_for(&mut self, follower: NodeId, op: OpId, ctx: GroupCtx<'_, '_>) {
        let read = Read {
            asker: Some(follower),
            ..Read::new(op, KeySet::default(), false, None)
        };
        self.read(read, ctx);
    }

    pub(super) fn take_read_index(&mut self, op: OpId, upto: Position, ctx: GroupCtx<'_, '_>) {
        let is_it = |read: &Read| read.op == op && read.read_index == UNKNOWN;
        if let Some(place) = self.parked.iter().position(is_it) {
            let mut read = self.parked.remove(place);
            read.read_index = upto;
            self.answer(read, ctx);
        }
    }

    /// What a leader does with a read.
    fn answer_or_wait(&mut self, mut read: Read, ctx: GroupCtx<'_, '_>) {
        if self.must_wait(&read, ctx.settings) {
            return self.leading.reads.push(read);
        }
        if read.round > 0 && ctx.settings.options.followers_confirm {
            // A follower may have shown a committed entry that the leader does not show yet.
            read.read_index = self.position(match ctx.settings.visible {
                Visible::OnCommit => self.committed,
                Visible::OnAppend | Visible::OnAck => self.applied,
            });
        }
        match read.asker {
            Some(follower) => self.send(follower, Body::ReadIndex(read.op, read.read_index), ctx),
            None => self.answer(read, ctx),
        }
    }

    /// Whether a leader can't answer yet: it does not know what the previous leader had acknowledged, or can't be
    /// sure that it still leads.
    fn must_wait(&self, read: &Read, settings: &Settings) -> bool {
        let knows = settings.visible != Visible::OnCommit || self.may_read();
        // Group Replication holds every read at a new primary. Elsewhere, it answers as a follower until it has caught up.
        let is_held_back = takes_turns(settings)
            && settings.options.backlog == Backlog::AppliedFirst
            && self.leading.backlog > 0;
        let serves = self.leading.lease.is_held() || !(read.by_leader || is_held_back);
        let confirmed =
            settings.leader_reads != LeaderReads::Confirmed || self.confirmed_round() >= read.round;
        !(knows && serves && confirmed && self.committed >= read.barrier)
    }

    /// Whether it knows what was committed before its promotion.
    fn may_read(&self) -> bool {
        self.epoch == 1 || self.position(self.committed).epoch == self.epoch
    }

    pub(super) fn confirmed_round(&self) -> u32 {
        let round = |progress: &Progress| i64::from(progress.answered_round);
        self.reached_by_majority(round, i64::from(u32::MAX)) as u32
    }

    /// How many replicas have confirmed that it led after a read came, itself included.
    pub(super) fn confirmed_by(&self, read: &Read) -> u8 {
        let answered = self.leading.progress.iter();
        let others = answered.filter(|progress| {
            progress.answered_round >= read.round.max(1) && progress.matched >= read.barrier
        });
        1 + others.count() as u8
    }

    /// Answers the waiting reads that a leader can answer by now.
    pub(super) fn answer_waiting(&mut self, ctx: GroupCtx<'_, '_>) {
        for read in std::mem::take(&mut self.leading.reads) {
            self.answer_or_wait(read, ctx);
        }
    }

    fn answer(&mut self, read: Read, ctx: GroupCtx<'_, '_>) {
        debug_assert!(
            !read.by_leader || self.role == Role::Leader,
            "only a leader answers a read for the leader"
        );
        if !self.has(read.read_index, self.applied) {
            // A client waits for one read at a time, so it has given up on earlier ones.
            self.parked
                .retain(|parked| parked.op.client != read.op.client);
            return self.parked.push(read);
        }
        if !self.satisfies(read.token, ctx.settings)
            && !defect::is(ctx.structure, Defect::TokenIgnored)
        {
            return self.wait_for_token(read, ctx);
        }
        let (node, partition, op) = (self.id, self.partition, read.op);
        let items: Items = read
            .keys
            .iter()
            .map(|key| {
                (
                    key,
                    node,
                    ctx.settings
                        .options
                        .or_first(key, self.shown[usize::from(key.0)]),
                )
            })
            .map(|item| {
                if defect::is(ctx.structure, Defect::ViewTorn) {
                    self.torn(item, read.keys)
                } else {
                    item
                }
            })
            .collect();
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

    /// A defect for tests: all keys of a read but the first come from the end of the log, even if it is not shown
    /// yet.
    fn torn(&self, item: (KeyId, NodeId, Held), keys: KeySet) -> (KeyId, NodeId, Held) {
        let mut newest = self.log.iter().rev();
        let of_key = newest.find_map(|entry| {
            let row = entry.row.filter(|row| row.key == item.0)?;
            Some(Held {
                version: Some(Version::Log(entry.position)),
                value: row.value,
                write: Some(row.write),
            })
        });
        if keys.iter().next() == Some(item.0) {
            item
        } else {
            (item.0, item.1, of_key.unwrap_or_default())
        }
    }

    /// Whether it shows the entry that a session token names. If tokens are bare positions, a leader is assumed to
    /// have everything.
    fn satisfies(&self, token: Position, settings: &Settings) -> bool {
        match settings.token {
            Token::Entry => self.has(token, self.applied),
            Token::Position => self.role == Role::Leader || token.index <= self.applied,
        }
    }

    /// Whether exactly that entry is among the first `among` entries of its log.
    fn has(&self, token: Position, among: u32) -> bool {
        token.index <= among && self.position(token.index) == token
    }

    /// Handles a read whose session has seen more than this replica shows.
    fn wait_for_token(&mut self, read: Read, ctx: GroupCtx<'_, '_>) {
        let (op, partition) = (read.op, self.partition);
        let serves = self.role == Role::Leader && self.leading.lease.is_held();
        if serves && read.token.epoch <= self.epoch && !self.has(read.token, self.length()) {
            return ctx.reply(op.client, Reply::PositionLost { op, partition });
        }
        if read.by_leader && read.token.epoch > self.epoch {
            // Another replica has led since.
            return self.not_leader(op, self.nobody_known(), ctx);
        }
        let wait_us = match ctx.settings.reads {
            ReadPolicy::SessionToken { wait_us } => wait_us,
            _ => 0,
        };
        self.parked.retain(|parked| parked.op != op);
        if read.by_leader {
            // The client can't turn to another replica, so the read waits as long as the client does.
            self.parked.push(read);
        } else if wait_us > 0 {
            self.parked.push(read);
            ctx.set_timer(Timer::Parked(partition, op), wait_us);
        } else {
            ctx.reply(op.client, Reply::TooStale { op, partition });
        }
    }

    /// Answers waiting reads, now that it shows more than before.
    pub(super) fn answer_parked(&mut self, ctx: GroupCtx<'_, '_>) {
        for read in std::mem::take(&mut self.parked) {
            if self.satisfies(read.token, ctx.settings) && self.has(read.read_index, self.applied) {
                ctx.cancel_timer(Timer::Parked(self.partition, read.op));
                self.answer(read, ctx);
            } else {
                self.parked.push(read);
            }
        }
    }

    pub(super) fn give_up_on(&mut self, op: OpId, ctx: GroupCtx<'_, '_>) {
        let before = self.parked.len();
        self.parked.retain(|read| read.op != op);
        if self.parked.len() < before {
            let partition = self.partition;
            ctx.reply(op.client, Reply::TooStale { op, partition });
        }
    }
}
