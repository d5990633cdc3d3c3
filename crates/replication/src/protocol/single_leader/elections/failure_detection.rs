//! Failure detection: what a replica does if others fall silent, or if their connections close.
//!
//! A follower whose leader times out starts an election. With a pre-vote, it first asks whether a majority has lost the leader
//! too. (Ongaro, "Consensus: bridging theory and practice", 2014, sections 9.6 and 6.2.) A leader that loses its majority may
//! step down. That is not a lease: a paused leader does not notice its pause.
//!
//! In a *symmetric group*, all members accept writes and commits wait for all of them. Its leader is only the
//! *sequencer*, which orders the writes. With `Promotion::Reachable` there are no elections: a failover manager *polls* the
//! replicas for their logs, and appoints a leader. That leader may have to keep renewing a *lock* with the managers.

use crate::primitives::ids::{NodeId, Place, Position};
use crate::primitives::rng::DrawAddress;
use crate::primitives::time::LocalTime;
use crate::protocol::drawn_part_us;
use crate::protocol::single_leader::replication::brief_wait::skip_after_us;
use crate::protocol::single_leader::{Body, Group, GroupCtx, Timer};
use crate::scenario::{
    Backlog, Conflicts, MemberWait, Promotion, RestartedLeader, Settings, Structure,
};
use crate::trace::Kind;
use crate::view::Role;

/// The value of `last_heard` for a node whose connection has closed.
const NEVER: LocalTime = LocalTime(i64::MIN);

/// How long after its leader's last message a follower ignores a manager's poll. This is one heartbeat less than the failure
/// timeout, since the manager counts from a heartbeat, which may be older than that message.
pub(super) fn ignore_polls_us(settings: &Settings) -> u64 {
    settings.failure_timeout_us - settings.heartbeat_us
}

impl Group {
    /// Restarts the randomised election timer.
    pub(crate) fn restart_election_timer(&mut self, ctx: GroupCtx<'_, '_>) {
        let timeout_us = ctx.settings.failure_timeout_us;
        let spread_us = ctx.settings.options.election_spread_us(timeout_us);
        self.set_election_timer(timeout_us, spread_us, ctx);
    }

    /// Restarts the election timer of a follower that may know its leader. In a symmetric group, the leader's failure must cost
    /// no more than any other member's. So the timers fire as soon as a commit would stop waiting for it, staggered by node id.
    pub(crate) fn watch_leader(&mut self, ctx: GroupCtx<'_, '_>) {
        let Some((silence_us, leader)) = self.sequencer_timeout_us(ctx).zip(self.leader) else {
            return self.restart_election_timer(ctx);
        };
        // This replica's place among the followers, from 0.
        let rank = if leader < self.id {
            self.id.0 - 1
        } else {
            self.id.0
        };
        let stagger_us = 2 * u64::from(rank) * self.slow_round_trip_us(ctx);
        let spread_us = 0;
        self.set_election_timer(silence_us + stagger_us, spread_us, ctx);
    }

    /// How long the sequencer of a symmetric group may be silent. `None` in other systems.
    pub(crate) fn sequencer_timeout_us(&self, ctx: GroupCtx<'_, '_>) -> Option<u64> {
        let settings = ctx.settings;
        // A symmetric group refuses conflicting writes. Its commits wait for a silent member until it is expelled, or briefly.
        match (ctx.structure.conflicts, settings.options.waits_for_members) {
            (Conflicts::Refuse, MemberWait::UntilExpelled) => Some(settings.failure_timeout_us),
            (Conflicts::Refuse, MemberWait::Briefly) => {
                let min_us = settings.heartbeat_us + 2 * self.slow_round_trip_us(ctx);
                Some(
                    skip_after_us(settings)
                        .max(min_us)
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

    /// Whether this replica ignores candidates, because its own election timeout is not over.
    pub(crate) fn sticks_to_leader(&self, ctx: GroupCtx<'_, '_>) -> bool {
        let is_in_pre_vote = self.candidate.pre_votes != 0;
        ctx.settings.options.sticky_leader
            && self.leader.is_some()
            && !is_in_pre_vote
            && !self.inherits_leader(ctx)
    }

    /// Whether this follower ignores a manager's poll, because it still hears its leader.
    pub(crate) fn ignores_polls(&self, ctx: GroupCtx<'_, '_>) -> bool {
        let options = &ctx.settings.options;
        let followers_have_a_say =
            options.witness || (options.failsafe_mode && options.leader_lock);
        followers_have_a_say
            && self.role == Role::Follower
            && self.has_heard_leader(ignore_polls_us(ctx.settings), ctx.now)
    }

    fn has_heard_leader(&self, within_us: u64, now: LocalTime) -> bool {
        let is_recent = |at: LocalTime| now.0 - at.0 < within_us as i64;
        self.leader.is_some() && self.follower.last_heard.is_some_and(is_recent)
    }

    /// Sets the timer to `min_us` plus a random part of `spread_us`, so that two followers seldom campaign at once. If a manager
    /// promotes leaders, there are no elections.
    fn set_election_timer(&mut self, min_us: u64, spread_us: u64, ctx: GroupCtx<'_, '_>) {
        if ctx.structure.promotion == Promotion::Reachable {
            return;
        }
        self.candidate.pre_votes = 0;
        let round = self.candidate.round;
        let draw = ctx.draw(DrawAddress::election(self.id, self.partition, round));
        let jitter_us = drawn_part_us(draw, spread_us);
        ctx.set_timer(Timer::Election(self.partition), min_us + jitter_us);
    }

    pub(crate) fn on_election_timeout(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.role == Role::Leader {
            let must_step_down = self.check_quorum(ctx);
            if must_step_down {
                if self.leading.lock.is_some() {
                    self.follower.lost_lock_in = self.epoch;
                }
                self.step_down(ctx);
                self.reset_leader(None);
                self.ask_for_lock(ctx);
            }
        } else if ctx.structure.promotion == Promotion::Reachable {
            // The timer was set while this replica led.
            self.ask_for_lock(ctx);
        } else if !self.may_campaign(ctx) {
            self.restart_election_timer(ctx);
        } else if ctx.settings.options.pre_vote || self.sequencer_timeout_us(ctx).is_some() {
            self.ask_for_pre_votes(ctx);
        } else {
            self.start_election(ctx);
        }
    }

    /// Sets the timer at which the leader steps down unless a majority answers. Returns whether that is due now.
    pub(crate) fn check_quorum(&mut self, ctx: GroupCtx<'_, '_>) -> bool {
        let has_lock = ctx.settings.options.leader_lock && ctx.structure.managers > 0;
        if has_lock != self.leading.lock.is_some() {
            // The leader is new, or the setting has changed: the check starts afresh.
            self.leading.lock = has_lock.then(Box::default);
            self.leading.quorum_check_since = None;
            self.leading.pause_grace_until = None;
        }
        if !ctx.settings.options.steps_down && !has_lock {
            self.leading.quorum_check_since = None;
            return false;
        }
        self.leading.quorum_check_since.get_or_insert(ctx.now);
        self.detect_pause(ctx);
        let deadline = self.steps_down_at(ctx.now, ctx.structure, ctx.settings);
        let left_us = deadline.map_or(0, |deadline| deadline.0 - ctx.now.0);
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
        let since = self.leading.quorum_check_since?;
        let lock = self.leading.lock.as_deref();
        let options = &settings.options;
        let last_contact = match lock {
            // In failsafe mode, answers from all other replicas count as a renewal of the lock.
            Some(lock) if options.failsafe_mode => {
                let others = structure.replicas().filter(|node| *node != self.id);
                let heard =
                    others.map(|node| self.leading.progress[usize::from(node.0)].last_heard);
                let from_all = heard.min().unwrap_or(now);
                lock.renewed_at(structure).unwrap_or(since).max(from_all).0
            }
            Some(lock) => lock.renewed_at(structure).unwrap_or(since).0,
            None => self.reached_by_majority(|progress| progress.last_heard.0, now.0),
        };
        let (mut timeout_us, heartbeat_us) = (settings.failure_timeout_us, settings.heartbeat_us);
        // A manager counts from the last heartbeat, which may be that much older than the last answer.
        if structure.managers > 0 && timeout_us >= 3 * heartbeat_us {
            timeout_us -= heartbeat_us;
        }
        if lock.is_some() && options.lock_retry_us > 0 {
            // Patroni enforces `loop_wait + 2 * retry_timeout <= ttl`.
            let retry_us_max = settings.failure_timeout_us.saturating_sub(heartbeat_us) / 2;
            timeout_us = timeout_us.min(heartbeat_us + options.lock_retry_us.min(retry_us_max));
        }
        if options.steps_down && options.step_down_us > 0 {
            timeout_us = timeout_us.min(options.step_down_us.max(2 * heartbeat_us));
        }
        Some(LocalTime(last_contact.max(since.0) + timeout_us as i64))
            .max(self.leading.pause_grace_until)
    }

    pub(crate) fn may_campaign(&self, ctx: GroupCtx<'_, '_>) -> bool {
        !self.awaits_bootstrap(ctx) && !self.is_offline(ctx)
    }

    /// Whether this replica has restarted, and must hear from a leader before it may take part in elections.
    fn awaits_bootstrap(&self, ctx: GroupCtx<'_, '_>) -> bool {
        ctx.settings.options.needs_bootstrap
            && self.follower.catching_up
            && self.epoch == self.epoch_at_restart
    }

    fn ask_for_pre_votes(&mut self, ctx: GroupCtx<'_, '_>) {
        self.candidate.round += 1;
        let (id, round) = (self.id, self.candidate.round);
        self.restart_election_timer(ctx);
        let last = if self.inherits_leader(ctx) {
            None
        } else {
            self.last_for_voters(ctx)
        };
        for other in ctx.structure.replicas().filter(|other| *other != id) {
            self.send(other, Body::PreVoteRequest { round, last }, ctx);
        }
        self.candidate.pre_votes = id.bit();
        self.count_pre_vote(id, round, ctx);
    }

    pub(crate) fn on_pre_vote_request(
        &mut self,
        candidate: NodeId,
        round: u32,
        last: Option<Position>,
        ctx: GroupCtx<'_, '_>,
    ) {
        // In a symmetric group, a voter's timeout is a little shorter than the candidate's, since its last heartbeat may have
        // come later.
        let silence_us = self.sequencer_timeout_us(ctx);
        let silence_us = silence_us.map_or(ctx.settings.failure_timeout_us, |us| {
            us - ctx.settings.heartbeat_us / 2
        });
        let has_leader = self.has_heard_leader(silence_us, ctx.now) || self.sticks_to_leader(ctx);
        if self.role == Role::Leader || has_leader || self.awaits_bootstrap(ctx) {
            return;
        }
        if self.is_ahead_of(last) {
            self.candidate.refused = Some(candidate)
        } else {
            self.send(candidate, Body::PreVote { round }, ctx)
        }
    }

    pub(crate) fn count_pre_vote(&mut self, voter: NodeId, round: u32, ctx: GroupCtx<'_, '_>) {
        let candidate = &mut self.candidate;
        if candidate.pre_votes != 0 && candidate.round == round {
            candidate.pre_votes |= voter.bit();
            if candidate.pre_votes.count_ones() as usize >= ctx.structure.majority() {
                self.start_election(ctx);
            }
        }
    }

    /// Called when a node's process has crashed.
    pub(crate) fn on_connection_closed(&mut self, node: NodeId, ctx: GroupCtx<'_, '_>) {
        if let Some(progress) = self.leading.progress.get_mut(usize::from(node.0)) {
            progress.last_heard = NEVER;
            self.update_standbys(ctx);
            self.advance(ctx);
        } else if self.leader == Some(node) {
            let timeout_us = ctx.settings.failure_timeout_us;
            let wait_us = ctx.settings.options.crash_timeout_us.min(timeout_us);
            // Backdates the last contact, so that the timeout is over after `wait_us`: for pre-votes, and for the in-sync set if
            // this replica leads next.
            let silent_us = (timeout_us - wait_us) as i64;
            self.follower.last_heard = Some(LocalTime(ctx.now.0 - silent_us));
            self.set_election_timer(wait_us, ctx.settings.heartbeat_us, ctx);
        }
    }

    /// Announces a restart. A manager that has not replaced this replica yet may let it lead again.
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
            // With this option, each leader after the first records when it begins to serve.
            ctx.note(Kind::Serving {
                node,
                partition,
                epoch,
            });
        }
    }
}
