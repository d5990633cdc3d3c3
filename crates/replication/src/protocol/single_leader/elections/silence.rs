//! What a replica does if others fall silent, or if their connections close.
//!
//! A follower that misses its leader stands for election. With a pre-vote, it first asks whether a majority misses the
//! leader too. (Ongaro, "Consensus: bridging theory and practice", 2014, sections 9.6 and 6.2.) A leader that misses a
//! majority may step down. That is no lease: a paused leader does not notice its pause.

use crate::primitives::ids::{NodeId, Place, Position};
use crate::primitives::rng::DrawAddress;
use crate::primitives::time::LocalTime;
use crate::protocol::drawn_part_us;
use crate::protocol::single_leader::replication::turns::skip_after_us;
use crate::protocol::single_leader::{Body, Group, GroupCtx, Timer};
use crate::scenario::{
    Backlog, Conflicts, MemberWait, Promotion, RestartedLeader, Settings, Structure,
};
use crate::trace::Kind;
use crate::view::Role;

/// When a node was last heard from, if its connection has closed.
const NEVER: LocalTime = LocalTime(i64::MIN);

/// How long a loyal follower waits for its leader. A manager has counted from a heartbeat, which may be older than its last news.
pub(super) fn loyalty_us(settings: &Settings) -> u64 {
    settings.failure_timeout_us - settings.heartbeat_us
}

impl Group {
    /// Stands for election unless it hears from a leader in time.
    pub(crate) fn wait_for_leader(&mut self, ctx: GroupCtx<'_, '_>) {
        let timeout_us = ctx.settings.failure_timeout_us;
        let spread_us = ctx.settings.options.election_spread_us(timeout_us);
        self.stand_after(timeout_us, spread_us, ctx);
    }

    /// The same for a follower that may know its leader. Among equal members, that leader's failure must cost no more than any
    /// other's. So they stand as soon as a commit would stop waiting for it, one after another.
    pub(crate) fn watch_leader(&mut self, ctx: GroupCtx<'_, '_>) {
        let Some((silence_us, leader)) = self.silence_among_equals_us(ctx).zip(self.leader) else {
            return self.wait_for_leader(ctx);
        };
        let rank = u64::from(self.id.0 - u8::from(leader < self.id));
        self.stand_after(silence_us + 2 * rank * self.slow_round_trip_us(ctx), 0, ctx);
    }

    /// How long the member that keeps the order may be silent. `None` unless all members take writes, and commits wait for all.
    pub(crate) fn silence_among_equals_us(&self, ctx: GroupCtx<'_, '_>) -> Option<u64> {
        let settings = ctx.settings;
        match (ctx.structure.conflicts, settings.options.waits_for_members) {
            (Conflicts::Refuse, MemberWait::UntilExpelled) => Some(settings.failure_timeout_us),
            (Conflicts::Refuse, MemberWait::Briefly) => {
                let least_us = settings.heartbeat_us + 2 * self.slow_round_trip_us(ctx);
                Some(
                    skip_after_us(settings)
                        .max(least_us)
                        .min(settings.failure_timeout_us),
                )
            }
            _ => None,
        }
    }

    pub(crate) fn slow_round_trip_us(&self, ctx: GroupCtx<'_, '_>) -> u64 {
        let network = &ctx.settings.network;
        let slow_us = network.slow_round_trip_us(Place::Node(self.id), ctx.structure);
        slow_us.min(ctx.settings.failure_timeout_us / 4)
    }

    /// Whether it ignores candidates, because its own wait for the leader is not over.
    pub(crate) fn sticks_to_leader(&self, ctx: GroupCtx<'_, '_>) -> bool {
        ctx.settings.options.sticky_leader
            && self.leader.is_some()
            && self.candidate.missing == 0
            && !self.inherits_leader(ctx)
    }

    /// Whether it does not offer itself to a manager, because it still hears its leader.
    pub(crate) fn is_loyal(&self, ctx: GroupCtx<'_, '_>) -> bool {
        let options = &ctx.settings.options;
        (options.witness || options.failsafe_mode && options.leader_lock)
            && self.role == Role::Follower
            && self.has_heard_leader(loyalty_us(ctx.settings), ctx.now)
    }

    fn has_heard_leader(&self, within_us: u64, now: LocalTime) -> bool {
        let is_recent = |at: LocalTime| now.0 - at.0 < within_us as i64;
        self.leader.is_some() && self.follower.heard.is_some_and(is_recent)
    }

    /// The wait is longer by a random part of `spread_us`, so that two followers seldom stand at once. If a manager
    /// promotes leaders, nobody stands.
    fn stand_after(&mut self, least_us: u64, spread_us: u64, ctx: GroupCtx<'_, '_>) {
        if ctx.structure.promotion == Promotion::Reachable {
            return;
        }
        self.candidate.missing = 0;
        let round = self.candidate.round;
        let draw = ctx.draw(DrawAddress::election(self.id, self.partition, round));
        let more_us = drawn_part_us(draw, spread_us);
        ctx.set_timer(Timer::Election(self.partition), least_us + more_us);
    }

    pub(crate) fn on_silence(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.role == Role::Leader {
            if self.watch_majority(ctx) {
                if self.leading.lock.is_some() {
                    self.follower.lost_lock_in = self.epoch;
                }
                self.step_down(ctx);
                self.reset_leader(None);
                self.ask_for_lock(ctx);
            }
        } else if ctx.structure.promotion == Promotion::Reachable {
            // The timer is from its time as a leader.
            self.ask_for_lock(ctx);
        } else if !self.may_stand(ctx) {
            self.wait_for_leader(ctx);
        } else if ctx.settings.options.pre_vote || self.silence_among_equals_us(ctx).is_some() {
            self.ask_for_pre_votes(ctx);
        } else {
            self.start_election(ctx);
        }
    }

    /// Sets a timer for when it has to step down, unless a majority answers. Returns whether that is now.
    pub(crate) fn watch_majority(&mut self, ctx: GroupCtx<'_, '_>) -> bool {
        let has_lock = ctx.settings.options.leader_lock && ctx.structure.managers > 0;
        if has_lock != self.leading.lock.is_some() {
            (self.leading.lock, self.leading.counts_since) = (has_lock.then(Box::default), None);
            self.leading.waking_until = None;
        }
        if !ctx.settings.options.steps_down && !has_lock {
            self.leading.counts_since = None;
            return false;
        }
        self.leading.counts_since.get_or_insert(ctx.now);
        self.notice_pause(ctx);
        let at = self.steps_down_at(ctx.now, ctx.structure, ctx.settings);
        let left_us = at.map_or(0, |at| at.0 - ctx.now.0);
        ctx.set_timer(Timer::Election(self.partition), left_us.max(0) as u64);
        left_us <= 0
    }

    /// When a leader steps down if nobody answers any more. `None` if it does not watch its majority.
    pub(crate) fn steps_down_at(
        &self,
        now: LocalTime,
        structure: &Structure,
        settings: &Settings,
    ) -> Option<LocalTime> {
        let since = self.leading.counts_since?;
        let lock = self.leading.lock.as_deref();
        let options = &settings.options;
        let heard = match lock {
            Some(lock) if options.failsafe_mode => {
                let others = structure.replicas().filter(|node| *node != self.id);
                let heard = others.map(|node| self.leading.progress[usize::from(node.0)].heard);
                let by_all = heard.min().unwrap_or(now);
                lock.renewed(structure).unwrap_or(since).max(by_all).0
            }
            Some(lock) => lock.renewed(structure).unwrap_or(since).0,
            None => self.reached_by_majority(|progress| progress.heard.0, now.0),
        };
        let (mut patience_us, heartbeat_us) = (settings.failure_timeout_us, settings.heartbeat_us);
        // A manager counts from the last heartbeat, which may be that much older than the last answer.
        if structure.managers > 0 && patience_us >= 3 * heartbeat_us {
            patience_us -= heartbeat_us;
        }
        if let Some(retry_us @ 1..) = lock.map(|_| options.lock_retry_us) {
            // Patroni enforces `loop_wait + 2 * retry_timeout <= ttl`.
            let retry_us_max = settings.failure_timeout_us.saturating_sub(heartbeat_us) / 2;
            patience_us = patience_us.min(heartbeat_us + retry_us.min(retry_us_max));
        }
        if options.steps_down && options.step_down_us > 0 {
            patience_us = patience_us.min(options.step_down_us.max(2 * heartbeat_us));
        }
        Some(LocalTime(heard.max(since.0) + patience_us as i64)).max(self.leading.waking_until)
    }

    pub(crate) fn may_stand(&self, ctx: GroupCtx<'_, '_>) -> bool {
        !self.is_outside(ctx) && !self.is_offline(ctx)
    }

    /// Whether it has restarted, and has to join a group that exists before it may take part in choosing a leader.
    fn is_outside(&self, ctx: GroupCtx<'_, '_>) -> bool {
        ctx.settings.options.needs_bootstrap
            && self.follower.catching_up
            && self.epoch == self.epoch_at_restart
    }

    fn ask_for_pre_votes(&mut self, ctx: GroupCtx<'_, '_>) {
        self.candidate.round += 1;
        let (id, round) = (self.id, self.candidate.round);
        self.wait_for_leader(ctx);
        let last = self
            .last_for_voters(ctx)
            .filter(|_| !self.inherits_leader(ctx));
        for other in ctx.structure.replicas().filter(|other| *other != id) {
            self.send(other, Body::PreVoteRequest { round, last }, ctx);
        }
        self.candidate.missing = id.bit();
        self.count_pre_vote(id, round, ctx);
    }

    pub(crate) fn pre_vote(
        &mut self,
        asker: NodeId,
        round: u32,
        last: Option<Position>,
        ctx: GroupCtx<'_, '_>,
    ) {
        // Among equals, the first to ask does not wait longer than the others, whose last heartbeat may have come later.
        let silence_us = self.silence_among_equals_us(ctx);
        let silence_us = silence_us.map_or(ctx.settings.failure_timeout_us, |us| {
            us - ctx.settings.heartbeat_us / 2
        });
        let has_leader = self.has_heard_leader(silence_us, ctx.now) || self.sticks_to_leader(ctx);
        if self.role == Role::Leader || has_leader || self.is_outside(ctx) {
            return;
        }
        if self.is_ahead_of(last) {
            self.candidate.refused = Some(asker)
        } else {
            self.send(asker, Body::PreVote { round }, ctx)
        }
    }

    pub(crate) fn count_pre_vote(&mut self, voter: NodeId, round: u32, ctx: GroupCtx<'_, '_>) {
        let candidate = &mut self.candidate;
        if candidate.missing != 0 && candidate.round == round {
            candidate.missing |= voter.bit();
            if candidate.missing.count_ones() as usize >= ctx.structure.majority() {
                self.start_election(ctx);
            }
        }
    }

    /// The process of a node has crashed.
    pub(crate) fn on_closed(&mut self, node: NodeId, ctx: GroupCtx<'_, '_>) {
        if let Some(progress) = self.leading.progress.get_mut(usize::from(node.0)) {
            progress.heard = NEVER;
            self.mind_standbys(ctx);
            self.settle(ctx);
        } else if self.leader == Some(node) {
            let timeout_us = ctx.settings.failure_timeout_us;
            let wait_us = ctx.settings.options.crash_timeout_us.min(timeout_us);
            // For a pre-vote, and for the in-sync set if it leads next, the silence is over by then.
            let silent_us = (timeout_us - wait_us) as i64;
            self.follower.heard = Some(LocalTime(ctx.now.0 - silent_us));
            self.stand_after(wait_us, ctx.settings.heartbeat_us, ctx);
        }
    }

    /// After a restart. A manager that has not replaced it yet may let it lead again.
    pub(crate) fn announce_restart(&mut self, ctx: GroupCtx<'_, '_>) {
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        if self.role != Role::Leader {
            if ctx.settings.options.restarted_leader != RestartedLeader::Waits {
                for manager in ctx.structure.managers() {
                    self.report_log_position(manager, 0, ctx);
                }
            }
        } else if ctx.settings.options.backlog == Backlog::AppliedFirst
            && self.leading.lease.is_held()
        {
            // With this option, each later leader says when it serves.
            ctx.note(Kind::Serving {
                node,
                partition,
                epoch,
            });
        }
    }
}
