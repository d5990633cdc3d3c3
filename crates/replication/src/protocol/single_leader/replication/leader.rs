//! The leader's side of replication: it appends writes, sends heartbeats, counts acknowledgements, and answers a client once the
//! write meets the *ack rule* (async, semi-sync, quorum and so on).
//!
//! A `Row` is a client's write, as a log entry holds it. `leading` is the replica's state as a leader: its `pending` writes are
//! appended and not yet acknowledged, and its `blocked` ones wait for a row lock.

use smallvec::SmallVec;

use super::members;
use crate::primitives::ids::{KeyId, NodeId, OpId, Position, Version, WriteId};
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::single_leader::log::{Entry, Row};
use crate::protocol::single_leader::recovery::rejoin;
use crate::protocol::single_leader::wire::{HeartbeatId, LogProgress};
use crate::protocol::single_leader::{
    Body, ChangeKind, Group, GroupCtx, PendingWrite, Progress, Timer,
};
use crate::protocol::write_wait::replicas_needed;
use crate::protocol::{KnownLeader, NODES_MAX, Reply};
use crate::scenario::{Ack, AckWhen, Conflicts, LeaderReads, NodeList, Settings};
use crate::trace::Kind;
use crate::view::Role;

/// Writes and heartbeats.
impl Group {
    /// Appends a client's write, unless it is refused, is a duplicate, or has to wait for a row lock.
    pub(crate) fn write(&mut self, mut row: Row, ctx: GroupCtx<'_, '_>) {
        let Row {
            key,
            change,
            write,
            op,
            ..
        } = row;
        if self.role != Role::Leader {
            return self.reply_not_leader(op, self.known_leader(), ctx);
        }
        self.update_lease(ctx);
        if self.leading.lease.is_lost() {
            return self.reply_not_leader(op, self.unknown_leader(), ctx);
        }
        // During a planned change of leader, no new writes are accepted.
        if self.leading.handover.is_some() {
            return ctx.reply(op.client, Reply::Refused { op });
        }
        if let Some((earlier, index)) = self.find_duplicate(row) {
            return self.on_duplicate(op, write, earlier, index, ctx);
        }
        if ctx.settings.options.driver_retries && self.absorb_retry(row, ctx) {
            return;
        }
        // An in-sync set below its minimum size refuses writes, unless they wait for the leader alone.
        if !ctx.settings.options.ack_leader_alone && !self.has_enough_members(ctx.settings) {
            return ctx.reply(op.client, Reply::Refused { op });
        }
        if ctx.settings.options.row_locks && self.is_locked(key) {
            return self.leading.blocked.push(row);
        }
        row.value = self.value_of(key, change, op, ctx);
        let index = self.append(Some(row), ctx);
        self.leading.pending.push_back(PendingWrite {
            op,
            write,
            index,
            since: ctx.now,
        });
        self.set_fallback_timer(ctx);
    }

    /// Whether a write to this key is still unacknowledged.
    fn is_locked(&self, key: KeyId) -> bool {
        let mut waiting = self.leading.pending.iter();
        waiting.any(|pending| {
            self.log[pending.index as usize - 1]
                .row
                .is_some_and(|row| row.key == key)
        })
    }

    /// Finds an entry with the same idempotency key. Returns its write and its index. An entry that a failover has discarded is
    /// not in the log, so the write is appended again.
    fn find_duplicate(&self, row: Row) -> Option<(WriteId, u32)> {
        let idempotency_key = Some(row.idempotency_key?);
        let has_same_key = |row: &Row| row.idempotency_key == idempotency_key;
        let entry = self
            .log
            .iter()
            .find(|entry| entry.row.as_ref().is_some_and(has_same_key))?;
        Some((entry.write()?, entry.position.index))
    }

    /// Returns whether the leader already has this write, or a later one of its client, as MongoDB knows from a session's
    /// transaction number. A retry is acknowledged once the existing entry meets the ack rule.
    fn absorb_retry(&mut self, Row { op, write, .. }: Row, ctx: GroupCtx<'_, '_>) -> bool {
        if self.leading.blocked.iter().any(|row| row.op == op) {
            return true;
        }
        let of_client = |entry: &Entry| {
            let row = entry.row.filter(|row| row.op.client == op.client)?;
            Some((entry.position, row))
        };
        let Some((position, latest)) = self.log.iter().rev().find_map(of_client) else {
            return false;
        };
        let is_awaited = || self.leading.pending.iter().any(|pending| pending.op == op);
        if latest.op == op && !is_awaited() {
            self.await_entry(op, write, position.index, ctx);
        }
        latest.write >= write
    }

    /// Records a duplicate write, which is acknowledged once the existing entry meets the ack rule.
    fn on_duplicate(
        &mut self,
        op: OpId,
        write: WriteId,
        earlier: WriteId,
        index: u32,
        ctx: GroupCtx<'_, '_>,
    ) {
        ctx.note(Kind::Recognised {
            node: self.id,
            op,
            write,
            earlier,
        });
        self.await_entry(op, earlier, index, ctx);
    }

    /// Makes `op` wait for the existing entry at `index`. `pending` stays sorted by index.
    fn await_entry(&mut self, op: OpId, write: WriteId, index: u32, ctx: GroupCtx<'_, '_>) {
        let pending = &mut self.leading.pending;
        let offset = pending.partition_point(|other| other.index <= index);
        pending.insert(
            offset,
            PendingWrite {
                op,
                write,
                index,
                since: ctx.now,
            },
        );
        self.advance(ctx);
    }

    /// The leader to report to clients when this replica can't be sure that it still leads.
    pub(crate) fn unknown_leader(&self) -> KnownLeader {
        KnownLeader {
            epoch: self.epoch,
            node: None,
        }
    }

    /// Appends a write, or a no-op for `None`, and streams the entry. Returns its index.
    pub(crate) fn append(&mut self, row: Option<Row>, ctx: GroupCtx<'_, '_>) -> u32 {
        debug_assert!(self.role == Role::Leader, "only a leader makes entries");
        let position = Position {
            epoch: self.epoch,
            index: self.length() + 1,
        };
        let entry = Entry {
            position,
            at: ctx.now,
            stream: ctx.settings.stream,
            row,
        };
        self.append_entries([entry].into(), ctx);
        self.start_brief_wait(position.index, ctx);
        self.evaluate(position.index, ctx);
        self.stream_to_all(ctx);
        position.index
    }

    pub(crate) fn tick_heartbeat(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.role != Role::Leader {
            return;
        }
        self.persist_leader_role(ctx);
        self.leading.heartbeats += 1;
        self.send_heartbeats(self.leading.heartbeats, false, ctx);
        ctx.set_timer(Timer::Heartbeat(self.partition), ctx.settings.heartbeat_us);
        self.ask_about_sessions(ctx);
        self.update_standbys(ctx);
        self.check_quorum(ctx);
        // The rules may have changed since the last time.
        self.advance(ctx);
    }

    /// A leader that ignores its replacement also keeps leading after a restart, so its role must be on disk.
    fn persist_leader_role(&mut self, ctx: GroupCtx<'_, '_>) {
        let keeps_leading = self.ignores_newer_epochs(ctx.structure, ctx.settings);
        if keeps_leading != self.leading.role_on_disk {
            self.leading.role_on_disk = keeps_leading;
            ctx.persist(self.change(ChangeKind::Leads(keeps_leading)));
        }
    }

    pub(crate) fn send_heartbeats(&mut self, number: u32, for_read: bool, ctx: GroupCtx<'_, '_>) {
        self.send_heartbeats_to(u16::MAX, number, for_read, ctx);
    }

    /// Sends an extra heartbeat to these nodes (a bitmask) so that they learn what is committed.
    pub(crate) fn announce_commit(&mut self, receivers: u16, ctx: GroupCtx<'_, '_>) {
        self.leading.heartbeats += 1;
        self.send_heartbeats_to(receivers, self.leading.heartbeats, false, ctx);
    }

    fn send_heartbeats_to(
        &mut self,
        receivers: u16,
        number: u32,
        for_read: bool,
        ctx: GroupCtx<'_, '_>,
    ) {
        let is_receiver = |node: &NodeId| receivers & node.bit() != 0;
        self.leading.rounds += 1;
        let heartbeat = HeartbeatId {
            number,
            for_read,
            round: self.leading.rounds,
            sent: ctx.now,
        };
        let settings = ctx.settings;
        let confirmed = self.confirmed_heartbeat(ctx);
        let needs_ack = for_read
            || rejoin::needs_majority(ctx)
            || ctx.settings.options.steps_down
            || ctx.settings.options.failsafe_mode && ctx.settings.options.leader_lock
            || members::expel_after_us(ctx).is_some()
            || settings.fencing.is_some()
            || settings.leader_reads != LeaderReads::Local
            || ctx.structure.conflicts == Conflicts::Refuse
            || matches!(settings.ack, Ack::Standbys { .. } | Ack::InSync { .. });
        let message = |to, needs_ack| Body::Heartbeat {
            heartbeat,
            committed: self.committed,
            newest: self.newest(settings),
            needs_ack,
            in_sync: self.set_to_store(to, ctx.structure, settings),
            confirmed,
        };
        for follower in ctx.structure.replicas().filter(is_receiver) {
            if follower != self.id {
                self.send(follower, message(follower, needs_ack), ctx);
            }
        }
        if !for_read {
            for manager in ctx.structure.managers().filter(is_receiver) {
                self.send(manager, message(manager, false), ctx);
            }
        }
    }
}

/// Acknowledgements.
impl Group {
    pub(crate) fn count_ack(&mut self, follower: NodeId, upto: LogProgress, ctx: GroupCtx<'_, '_>) {
        let length = self.length();
        let matched = upto.persisted.index;
        if matched > length || self.position(matched) != upto.persisted {
            return;
        }
        let when = ctx.settings.ack_when;
        let progress = &mut self.leading.progress[usize::from(follower.0)];
        let is_late = progress.matched < matched.min(self.committed);
        progress.matched = progress.matched.max(matched);
        progress.received = progress.received.max(upto.received.min(length));
        progress.applied = progress.applied.max(upto.applied.min(length));
        progress.next = progress.next.max(progress.matched + 1);
        progress.probing = false;
        progress.probe_in_flight = false;
        progress.snapshot_at = None;
        if progress.matched.min(progress.counted(when)) < length {
            self.set_resend_timer(follower, 0, ctx);
        } else {
            ctx.cancel_timer(Timer::Resend(self.partition, follower));
        }
        self.note_follower_contact(follower, ctx);
        self.stream(follower, ctx);
        if is_late && ctx.settings.options.repeats_commits && ctx.settings.options.announce_commits
        {
            self.announce_commit(follower.bit(), ctx);
        }
        self.advance(ctx);
    }

    /// Advances everything that acknowledgements or time may have unblocked: commits, answers to clients, applying, and a
    /// switchover.
    pub(crate) fn advance(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.role != Role::Leader {
            return;
        }
        self.update_lease(ctx);
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        let counts_unacked = defect::is_active(ctx.structure, Defect::AckOnSend);
        let persisted = |progress: &Progress| {
            if counts_unacked {
                i64::from(progress.next) - 1
            } else {
                i64::from(progress.matched)
            }
        };
        let committable = match ctx.settings.ack {
            // Nothing is left to commit.
            _ if self.committed >= self.length() => self.committed,
            Ack::InSync { .. } if ctx.settings.options.ack_high_watermark => {
                self.high_watermark(ctx.settings)
            }
            _ => self.reached_by_majority(persisted, i64::from(self.persisted)) as u32,
        };
        let committable = self.committable_with_members(committable, ctx);
        let commits = committable > self.committed && self.position(committable).epoch == epoch;
        if commits {
            self.committed = committable;
            ctx.note(Kind::Committed {
                node,
                partition,
                position: self.position(committable),
            });
        }
        self.consider_resuming_semi_sync(ctx);
        let pending_before = self.leading.pending.len();
        while self.leading.lease.is_held()
            && let Some(oldest) = self.leading.pending.front()
            && self.meets_ack_rule(oldest.index, ctx)
        {
            let PendingWrite {
                op, write, index, ..
            } = *oldest;
            self.leading.pending.pop_front();
            self.leading.acked = self.leading.acked.max(index);
            let version = Version::Log(self.position(index));
            ctx.note(Kind::Acknowledged {
                node,
                op,
                write,
                partition,
                version,
                epoch,
            });
            // Applies the write first, so that a client that reads here after the acknowledgement sees it.
            self.apply(ctx);
            ctx.reply(op.client, Reply::Done { op, version });
        }
        self.advance_unawaited_entries(ctx);
        if self.leading.pending.len() < pending_before {
            for row in std::mem::take(&mut self.leading.blocked) {
                self.write(row, ctx);
            }
        }
        self.set_fallback_timer(ctx);
        self.apply(ctx);
        self.trim(ctx);
        self.answer_queued_reads(ctx);
        if commits && ctx.settings.options.announce_commits {
            self.announce_commit(u16::MAX, ctx);
        }
        self.advance_handover(ctx);
    }

    /// Advances `acked` over entries that no client waits for, such as no-ops. The ack rule decides when these become visible
    /// too.
    fn advance_unawaited_entries(&mut self, ctx: GroupCtx<'_, '_>) {
        let oldest = self.leading.pending.front();
        let limit = oldest.map_or(self.length(), |oldest| oldest.index - 1);
        while self.leading.acked < limit && self.meets_ack_rule(self.leading.acked + 1, ctx) {
            self.leading.acked += 1;
        }
    }

    /// Whether the ack rule is met for an entry of its own log.
    fn meets_ack_rule(&self, index: u32, ctx: GroupCtx<'_, '_>) -> bool {
        let settings = ctx.settings;
        let has_enough_replicas = self.acks_received(index, settings) >= self.acks_needed(settings);
        self.persisted >= index
            && match settings.ack {
                Ack::Quorum => {
                    self.committed >= index
                        && (settings.ack_when != AckWhen::Applied
                            || has_enough_replicas && self.all_members_applied(index, ctx))
                }
                Ack::SemiSync { .. } => has_enough_replicas || index <= self.leading.timed_out,
                Ack::InSync { .. } if ctx.settings.options.ack_leader_alone => true,
                Ack::InSync { .. } => {
                    has_enough_replicas
                        && self.leading.agreement.is_agreed()
                        && self.has_enough_members(settings)
                }
                _ => has_enough_replicas,
            }
    }

    /// How many replicas the ack rule waits for, itself included.
    pub(crate) fn acks_needed(&self, settings: &Settings) -> u8 {
        let nodes = self.leading.progress.len() as u8;
        replicas_needed(settings.ack, nodes, self.leading.fallen_back, || {
            self.awaited_in_sync()
        })
    }

    /// How many of the replicas that the ack rule counts have an entry, itself included.
    pub(crate) fn acks_received(&self, index: u32, settings: &Settings) -> u8 {
        let followers = match settings.ack {
            Ack::Standbys { count, first, list } => {
                self.standbys_with(index, count, first, list, settings)
            }
            Ack::InSync { .. } => self.followers_with(index, self.awaited_in_sync(), settings),
            _ => self.followers_with(index, u16::MAX, settings),
        };
        followers as u8 + u8::from(self.persisted >= index)
    }

    /// How many followers have an entry, of those in `among`, as a bitmask.
    fn followers_with(&self, index: u32, among: u16, settings: &Settings) -> usize {
        let others = self.leading.progress.iter().enumerate();
        others
            .filter(|(node, progress)| {
                *node != usize::from(self.id.0)
                    && among & 1 << node != 0
                    && progress.counted(settings.ack_when) >= index
            })
            .count()
    }

    /// How many of the standbys that count have an entry. With `first`, only the first connected ones on the list
    /// count, otherwise all.
    fn standbys_with(
        &self,
        index: u32,
        count: u8,
        first: bool,
        list: NodeList,
        settings: &Settings,
    ) -> usize {
        let standbys = list.iter().filter(|node| *node != self.id);
        standbys
            .filter_map(|node| self.leading.progress.get(usize::from(node.0)))
            .filter(|progress| !first || progress.connected)
            .take(if first {
                usize::from(count)
            } else {
                usize::MAX
            })
            .filter(|progress| progress.counted(settings.ack_when) >= index)
            .count()
    }

    /// The highest value that a majority of the replicas has reached. The leader's own value is `own`.
    pub(crate) fn reached_by_majority(&self, value_of: impl Fn(&Progress) -> i64, own: i64) -> i64 {
        let progress = self.leading.progress.iter().enumerate();
        let mut reached: SmallVec<i64, NODES_MAX> = progress
            .map(|(node, progress)| {
                if node == usize::from(self.id.0) {
                    own
                } else {
                    value_of(progress)
                }
            })
            .collect();
        reached.sort_unstable();
        reached[(reached.len() - 1) / 2]
    }

    /// Standbys and the in-sync set: considers a follower down after silence, and connected once it has
    /// been sent everything again.
    ///
    /// Called with each heartbeat, and whenever a follower answers.
    pub(crate) fn update_standbys(&mut self, ctx: GroupCtx<'_, '_>) {
        let (list, uses_in_sync_set) = match ctx.settings.ack {
            Ack::Standbys { list, .. } => (list, false),
            Ack::InSync { .. } => (ctx.structure.replicas().collect(), true),
            _ => return self.leading.standby_check_since = None,
        };
        let since = *self.leading.standby_check_since.get_or_insert_with(|| {
            let agreement = self.leading.agreement;
            for (standby, progress) in self.leading.progress.iter_mut().enumerate() {
                progress.last_heard = ctx.now;
                if uses_in_sync_set {
                    progress.connected = agreement.is_proposed_member(NodeId(standby as u8));
                }
            }
            ctx.now
        });
        let (node, partition, length) = (self.id, self.partition, self.length());
        for standby in list.iter().filter(|standby| *standby != node) {
            let Some(progress) = self.leading.progress.get(usize::from(standby.0)) else {
                continue;
            };
            let has_elapsed =
                |since: LocalTime, us| since.0.saturating_add_unsigned(us) <= ctx.now.0;
            let timeout_us = ctx.settings.failure_timeout_us;
            let has_session = matches!(ctx.settings.ack, Ack::InSync { timeout_us, .. } if !has_elapsed(progress.last_heard, timeout_us))
                && progress
                    .session_confirmed_at
                    .is_some_and(|at| !has_elapsed(at, timeout_us));
            let is_silent = has_elapsed(progress.last_heard, timeout_us) && !has_session;
            let sent_all = !progress.probing && progress.next > length;
            let connected = !is_silent
                && (progress.connected || sent_all)
                && !self.lags_for_too_long(progress, since, ctx);
            if connected == progress.connected {
                continue;
            }
            let progress = &mut self.leading.progress[usize::from(standby.0)];
            progress.connected = connected;
            if is_silent {
                // Messages to the follower may be lost, so its log must be probed again.
                progress.next = progress.matched + 1;
                (progress.probing, progress.probe_in_flight) = (true, false);
            }
            if !uses_in_sync_set {
                ctx.note(Kind::Standby {
                    node,
                    partition,
                    of: standby,
                    connected,
                });
            }
        }
        if uses_in_sync_set {
            self.propose_set_if_changed(ctx);
        }
    }

    pub(crate) fn note_follower_contact(&mut self, follower: NodeId, ctx: GroupCtx<'_, '_>) {
        self.leading.progress[usize::from(follower.0)].last_heard = ctx.now;
        self.update_standbys(ctx);
    }
}

/// Semi-sync.
impl Group {
    /// Sets the semi-sync timeout for the oldest pending write.
    fn set_fallback_timer(&mut self, ctx: GroupCtx<'_, '_>) {
        let timer = Timer::FallBack(self.partition);
        match (ctx.settings.ack, self.leading.pending.front()) {
            (Ack::SemiSync { timeout_us, .. }, Some(oldest))
                if self.waits_for_followers(ctx.settings) =>
            {
                let waited_us = (ctx.now.0 - oldest.since.0).max(0) as u64;
                ctx.set_timer(timer, timeout_us.saturating_sub(waited_us));
            }
            _ => ctx.cancel_timer(timer),
        }
    }

    /// Whether the oldest waiting write waits for followers, and not for the leader's own disk or lease.
    fn waits_for_followers(&self, settings: &Settings) -> bool {
        match (settings.ack, self.leading.pending.front()) {
            (Ack::SemiSync { k, .. }, Some(oldest)) => {
                let have = self.followers_with(oldest.index, u16::MAX, settings);
                let waits = !self.leading.fallen_back && oldest.index > self.leading.timed_out;
                waits && have < usize::from(k)
            }
            _ => false,
        }
    }

    pub(crate) fn consider_falling_back(&mut self, ctx: GroupCtx<'_, '_>) {
        let (node, partition) = (self.id, self.partition);
        if self.role == Role::Leader
            && self.waits_for_followers(ctx.settings)
            && self.may_fall_back(ctx.structure)
        {
            match self.leading.pending.front() {
                Some(oldest) if ctx.settings.options.ack_each_write => {
                    self.leading.timed_out = oldest.index
                }
                _ => self.leading.fallen_back = true,
            }
            ctx.note(Kind::FellBack { node, partition });
            self.advance(ctx);
        }
    }

    fn consider_resuming_semi_sync(&mut self, ctx: GroupCtx<'_, '_>) {
        let (node, partition) = (self.id, self.partition);
        match ctx.settings.ack {
            Ack::SemiSync { k, .. } => {
                if self.leading.fallen_back
                    && self.followers_with(self.length(), u16::MAX, ctx.settings) >= usize::from(k)
                {
                    self.leading.fallen_back = false;
                    ctx.note(Kind::BackInSync { node, partition });
                }
            }
            _ => self.leading.fallen_back = false,
        }
    }
}

impl Progress {
    /// How many entries the follower has acknowledged, as the setting defines that.
    pub(crate) fn counted(&self, when: AckWhen) -> u32 {
        match when {
            AckWhen::Received => self.received.max(self.matched),
            AckWhen::Persisted => self.matched,
            AckWhen::Applied => self.applied,
        }
    }
}
