//! The leader's work: writes, heartbeats, acknowledgements, and when the client hears "done".

use smallvec::SmallVec;

use super::members;
use crate::primitives::ids::{KeyId, NodeId, OpId, Position, Version, WriteId};
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::single_leader::log::{Entry, Row};
use crate::protocol::single_leader::recovery::rejoin;
use crate::protocol::single_leader::wire::{Pulse, Reached};
use crate::protocol::single_leader::{
    Body, Group, GroupCtx, Pending, Progress, Timer, WhatChanged,
};
use crate::protocol::write_wait::replicas_needed;
use crate::protocol::{KnownLeader, NODES_MAX, Reply};
use crate::scenario::{Ack, AckWhen, Conflicts, LeaderReads, NodeList, Settings};
use crate::trace::Kind;
use crate::view::Role;

/// Writes and heartbeats.
impl Group {
    /// Takes a client's write, and computes its value.
    pub(crate) fn write(&mut self, mut row: Row, ctx: GroupCtx<'_, '_>) {
        let Row {
            key,
            change,
            write,
            op,
            ..
        } = row;
        if self.role != Role::Leader {
            return self.not_leader(op, self.known_leader(), ctx);
        }
        self.mind_lease(ctx);
        if self.leading.lease.is_lost() {
            return self.not_leader(op, self.nobody_known(), ctx);
        }
        if self.leading.hands_over.is_some() {
            return ctx.reply(op.client, Reply::Refused { op });
        }
        if let Some((earlier, index)) = self.same_write(row) {
            return self.recognise(op, write, earlier, index, ctx);
        }
        if ctx.settings.options.driver_retries && self.answers_retry(row, ctx) {
            return;
        }
        if !ctx.settings.options.ack_leader_alone && !self.has_enough_members(ctx.settings) {
            return ctx.reply(op.client, Reply::Refused { op });
        }
        if ctx.settings.options.row_locks && self.is_locked(key) {
            return self.leading.blocked.push(row);
        }
        row.value = self.value_of(key, change, op, ctx);
        let index = self.append(Some(row), ctx);
        self.leading.pending.push_back(Pending {
            op,
            write,
            index,
            since: ctx.now,
        });
        self.watch_the_oldest(ctx);
    }

    /// Whether a write to this key waits for "done".
    fn is_locked(&self, key: KeyId) -> bool {
        let mut waiting = self.leading.pending.iter();
        waiting.any(|pending| {
            self.log[pending.index as usize - 1]
                .row
                .is_some_and(|row| row.key == key)
        })
    }

    /// Finds the entry of the same write, if the client has sent it before. Returns its earlier number and its index.
    /// An entry that a failover has discarded is not in the log, so the write is appended again.
    fn same_write(&self, row: Row) -> Option<(WriteId, u32)> {
        let sought = Some(row.idempotency_key?);
        let same = |row: &Row| row.idempotency_key == sought;
        let entry = self
            .log
            .iter()
            .find(|entry| entry.row.as_ref().is_some_and(same))?;
        Some((entry.write()?, entry.position.index))
    }

    /// Whether it already has this write, or a later one of its client, as MongoDB knows from a session's transaction number.
    /// The client hears "done" once the existing entry meets the ack rule.
    fn answers_retry(&mut self, Row { op, write, .. }: Row, ctx: GroupCtx<'_, '_>) -> bool {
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
        if latest.op == op && self.leading.pending.iter().all(|pending| pending.op != op) {
            self.await_entry(op, write, position.index, ctx);
        }
        latest.write >= write
    }

    /// Appends nothing. The client hears "done" once the existing entry meets the ack rule.
    fn recognise(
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

    fn await_entry(&mut self, op: OpId, write: WriteId, index: u32, ctx: GroupCtx<'_, '_>) {
        let pending = &mut self.leading.pending;
        let place = pending.partition_point(|other| other.index <= index);
        pending.insert(
            place,
            Pending {
                op,
                write,
                index,
                since: ctx.now,
            },
        );
        self.settle(ctx);
    }

    /// What it tells clients if it can't be sure that it still leads.
    pub(crate) fn nobody_known(&self) -> KnownLeader {
        KnownLeader {
            epoch: self.epoch,
            node: None,
        }
    }

    /// Appends to its own log, and streams the entry.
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
        self.take([entry].into(), ctx);
        self.begin_turn(position.index, ctx);
        self.evaluate(position.index, ctx);
        self.stream_to_all(ctx);
        position.index
    }

    pub(crate) fn tick_heartbeat(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.role != Role::Leader {
            return;
        }
        self.remember_that_it_leads(ctx);
        self.leading.beats += 1;
        self.send_heartbeats(self.leading.beats, false, ctx);
        ctx.set_timer(Timer::Heartbeat(self.partition), ctx.settings.heartbeat_us);
        self.ask_about_sessions(ctx);
        self.mind_standbys(ctx);
        self.watch_majority(ctx);
        // The rules may have changed since the last time.
        self.settle(ctx);
    }

    /// A leader that goes on after it was replaced also does so after a restart. So its disk has to say that it
    /// leads.
    fn remember_that_it_leads(&mut self, ctx: GroupCtx<'_, '_>) {
        let goes_on = self.ignores_newer_epochs(ctx.structure, ctx.settings);
        if goes_on != self.leading.on_disk {
            self.leading.on_disk = goes_on;
            ctx.persist(self.change(WhatChanged::Leads(goes_on)));
        }
    }

    pub(crate) fn send_heartbeats(&mut self, number: u32, for_read: bool, ctx: GroupCtx<'_, '_>) {
        self.send_heartbeats_to(u16::MAX, number, for_read, ctx);
    }

    /// Sends an extra heartbeat to these nodes, as bits, so that they learn what is committed.
    pub(crate) fn announce_commit(&mut self, receivers: u16, ctx: GroupCtx<'_, '_>) {
        self.leading.beats += 1;
        self.send_heartbeats_to(receivers, self.leading.beats, false, ctx);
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
        let pulse = Pulse {
            number,
            for_read,
            round: self.leading.rounds,
            sent: ctx.now,
        };
        let settings = ctx.settings;
        let confirmed = self.confirmed_heartbeat(ctx);
        let answer = for_read
            || rejoin::needs_majority(ctx)
            || ctx.settings.options.steps_down
            || ctx.settings.options.failsafe_mode && ctx.settings.options.leader_lock
            || members::patience_us(ctx).is_some()
            || settings.fencing.is_some()
            || settings.leader_reads != LeaderReads::Local
            || ctx.structure.conflicts == Conflicts::Refuse
            || matches!(settings.ack, Ack::Standbys { .. } | Ack::InSync { .. });
        let beat = |to, answer| Body::Heartbeat {
            pulse,
            committed: self.committed,
            newest: self.newest(settings),
            answer,
            in_sync: self.to_keep(to, ctx.structure, settings),
            confirmed,
        };
        for follower in ctx.structure.replicas().filter(is_receiver) {
            if follower != self.id {
                self.send(follower, beat(follower, answer), ctx);
            }
        }
        if !for_read {
            for manager in ctx.structure.managers().filter(is_receiver) {
                self.send(manager, beat(manager, false), ctx);
            }
        }
    }
}

/// Acknowledgements.
impl Group {
    pub(crate) fn count_ack(&mut self, follower: NodeId, upto: Reached, ctx: GroupCtx<'_, '_>) {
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
        progress.out = false;
        progress.snapshot_at = None;
        if progress.matched.min(progress.counted(when)) < length {
            self.expect_answer(follower, 0, ctx);
        } else {
            ctx.cancel_timer(Timer::Resend(self.partition, follower));
        }
        self.hear_from(follower, ctx);
        self.stream(follower, ctx);
        if is_late && ctx.settings.options.repeats_commits && ctx.settings.options.announce_commits
        {
            self.announce_commit(follower.bit(), ctx);
        }
        self.settle(ctx);
    }

    /// Checks whether it can now commit entries, say "done" to clients, or show more.
    pub(crate) fn settle(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.role != Role::Leader {
            return;
        }
        self.mind_lease(ctx);
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        let counts_sent = defect::is(ctx.structure, Defect::AckOnSend);
        let persisted = |progress: &Progress| {
            if counts_sent {
                i64::from(progress.next) - 1
            } else {
                i64::from(progress.matched)
            }
        };
        let held = match ctx.settings.ack {
            // Nothing is left to commit.
            _ if self.committed >= self.length() => self.committed,
            Ack::InSync { .. } if ctx.settings.options.ack_high_watermark => {
                self.high_watermark(ctx.settings)
            }
            _ => self.reached_by_majority(persisted, i64::from(self.persisted)) as u32,
        };
        let held = self.agreed_by_members(held, ctx);
        let commits = held > self.committed && self.position(held).epoch == epoch;
        if commits {
            self.committed = held;
            ctx.note(Kind::Committed {
                node,
                partition,
                position: self.position(held),
            });
        }
        self.consider_coming_back(ctx);
        let waited = self.leading.pending.len();
        while self.leading.lease.is_held()
            && let Some(oldest) = self.leading.pending.front()
            && self.enough(oldest.index, ctx)
        {
            let Pending {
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
            // The write is shown first, so that a client that hears "done" and reads here sees it.
            self.apply(ctx);
            ctx.reply(op.client, Reply::Done { op, version });
        }
        self.pass_what_nobody_waits_for(ctx);
        if self.leading.pending.len() < waited {
            for row in std::mem::take(&mut self.leading.blocked) {
                self.write(row, ctx);
            }
        }
        self.watch_the_oldest(ctx);
        self.apply(ctx);
        self.trim(ctx);
        self.answer_waiting(ctx);
        if commits && ctx.settings.options.announce_commits {
            self.announce_commit(u16::MAX, ctx);
        }
        self.go_on_handing_over(ctx);
    }

    /// Counts entries that no client waits for, such as no-ops. The same rule decides when they are shown.
    fn pass_what_nobody_waits_for(&mut self, ctx: GroupCtx<'_, '_>) {
        let oldest = self.leading.pending.front();
        let before = oldest.map_or(self.length(), |oldest| oldest.index - 1);
        while self.leading.acked < before && self.enough(self.leading.acked + 1, ctx) {
            self.leading.acked += 1;
        }
    }

    /// Whether the ack rule is met for an entry of its own log.
    fn enough(&self, index: u32, ctx: GroupCtx<'_, '_>) -> bool {
        let settings = ctx.settings;
        let counted = self.have(index, settings) >= self.need(settings);
        self.persisted >= index
            && match settings.ack {
                Ack::Quorum => {
                    self.committed >= index
                        && (settings.ack_when != AckWhen::Applied
                            || counted && self.members_show(index, ctx))
                }
                Ack::SemiSync { .. } => counted || index <= self.leading.timed_out,
                Ack::InSync { .. } if ctx.settings.options.ack_leader_alone => true,
                Ack::InSync { .. } => {
                    counted
                        && self.leading.agreed.seek_agreement()
                        && self.has_enough_members(settings)
                }
                _ => counted,
            }
    }

    /// How many replicas the ack rule waits for, itself included.
    pub(crate) fn need(&self, settings: &Settings) -> u8 {
        let nodes = self.leading.progress.len() as u8;
        replicas_needed(settings.ack, nodes, self.leading.fallen_back, || {
            self.in_sync_set()
        })
    }

    /// How many of the replicas that the ack rule counts have an entry, itself included.
    pub(crate) fn have(&self, index: u32, settings: &Settings) -> u8 {
        let followers = match settings.ack {
            Ack::Standbys { count, first, list } => {
                self.standbys_with(index, count, first, list, settings)
            }
            Ack::InSync { .. } => self.followers_with(index, self.in_sync_set(), settings),
            _ => self.followers_with(index, u16::MAX, settings),
        };
        followers as u8 + u8::from(self.persisted >= index)
    }

    /// How many followers have an entry, of those in `among`, as bits.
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
    pub(crate) fn reached_by_majority(&self, of: impl Fn(&Progress) -> i64, own: i64) -> i64 {
        let progress = self.leading.progress.iter().enumerate();
        let mut reached: SmallVec<i64, NODES_MAX> = progress
            .map(|(node, progress)| {
                if node == usize::from(self.id.0) {
                    own
                } else {
                    of(progress)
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
    pub(crate) fn mind_standbys(&mut self, ctx: GroupCtx<'_, '_>) {
        let (list, is_set) = match ctx.settings.ack {
            Ack::Standbys { list, .. } => (list, false),
            Ack::InSync { .. } => (ctx.structure.replicas().collect(), true),
            _ => return self.leading.watching_since = None,
        };
        let since = *self.leading.watching_since.get_or_insert_with(|| {
            let agreed = self.leading.agreed;
            for (of, progress) in self.leading.progress.iter_mut().enumerate() {
                progress.heard = ctx.now;
                if is_set {
                    progress.connected = agreed.has(NodeId(of as u8));
                }
            }
            ctx.now
        });
        let (node, partition, length) = (self.id, self.partition, self.length());
        for of in list.iter().filter(|of| *of != node) {
            let Some(progress) = self.leading.progress.get(usize::from(of.0)) else {
                continue;
            };
            let is_over = |since: LocalTime, us| since.0.saturating_add_unsigned(us) <= ctx.now.0;
            let timeout_us = ctx.settings.failure_timeout_us;
            let has_session = matches!(ctx.settings.ack, Ack::InSync { timeout_us, .. } if !is_over(progress.heard, timeout_us))
                && progress.vouched.is_some_and(|at| !is_over(at, timeout_us));
            let silent = is_over(progress.heard, timeout_us) && !has_session;
            let sent_all = !progress.probing && progress.next > length;
            let connected = !silent
                && (progress.connected || sent_all)
                && !self.lacks_for_too_long(progress, since, ctx);
            if connected == progress.connected {
                continue;
            }
            let progress = &mut self.leading.progress[usize::from(of.0)];
            progress.connected = connected;
            if silent {
                // Messages to it may be lost, so it has to say again how far it is.
                progress.next = progress.matched + 1;
                (progress.probing, progress.out) = (true, false);
            }
            if !is_set {
                ctx.note(Kind::Standby {
                    node,
                    partition,
                    of,
                    connected,
                });
            }
        }
        if is_set {
            self.ask_for_set(ctx);
        }
    }

    pub(crate) fn hear_from(&mut self, follower: NodeId, ctx: GroupCtx<'_, '_>) {
        self.leading.progress[usize::from(follower.0)].heard = ctx.now;
        self.mind_standbys(ctx);
    }
}

/// Semi-sync.
impl Group {
    /// Limits how long the oldest waiting write waits for followers.
    fn watch_the_oldest(&mut self, ctx: GroupCtx<'_, '_>) {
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
            self.settle(ctx);
        }
    }

    fn consider_coming_back(&mut self, ctx: GroupCtx<'_, '_>) {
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
