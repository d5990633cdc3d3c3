//! How a replica becomes the leader: elected by a majority, or appointed by a failover manager.
//!
//! A majority can elect in two ways. By default a replica votes for the first candidate that asks, and reports its log.
//! The winner then appoints the voter with the best log. In Raft's election, a replica refuses a candidate whose log is
//! older than its own. So the winner has the best log itself, and leads. (Ongaro and Ousterhout, "In search of an
//! understandable consensus algorithm", 2014, section 5.4.1.)
//!
//! The first majority of votes may lack the best log. With `waits_for_votes`, the winner waits for the other votes too.
//! A replica that has voted for a rival reports its log instead, and a candidate with an older log then withdraws.

use super::lease::Lease;
use crate::primitives::ids::{NodeId, Place, Position};
use crate::protocol::single_leader::replication::in_sync::{Agreed, InSync};
use crate::protocol::single_leader::{
    Body, Candidacy, Group, GroupCtx, Leading, Progress, Timer, WhatChanged,
};
use crate::scenario::{Promotion, Settings, Structure};
use crate::trace::{DetailKind, Kind};
use crate::view::Role;

/// How long a winner wants to wait for the remaining votes: three times what a slow one takes, with its write to disk.
/// `None` if the first majority decides.
pub(crate) fn vote_wait_us(
    winner: NodeId,
    structure: &Structure,
    settings: &Settings,
) -> Option<u64> {
    (settings.options.waits_for_votes && !settings.options.raft_election).then(|| {
        let network = &settings.network;
        3 * (network.slow_round_trip_us(Place::Node(winner), structure)
            + settings.disk.seldom_more_us())
    })
}

/// The longest that it may wait. The voters must not start the next election meanwhile.
pub(crate) fn vote_wait_max_us(settings: &Settings) -> u64 {
    settings.failure_timeout_us / 4
}

impl Group {
    fn vote_wait_us(&self, ctx: GroupCtx<'_, '_>) -> Option<u64> {
        vote_wait_us(self.id, ctx.structure, ctx.settings)
    }

    pub(crate) fn start_election(&mut self, ctx: GroupCtx<'_, '_>) {
        self.campaign(false, ctx);
    }

    /// An operator wants it to lead, so voters don't stick to their leader.
    pub(crate) fn start_ordered_election(&mut self, ctx: GroupCtx<'_, '_>) {
        self.campaign(true, ctx);
    }

    fn campaign(&mut self, is_ordered: bool, ctx: GroupCtx<'_, '_>) {
        if self.role == Role::Leader {
            return;
        }
        self.epoch += 1;
        self.reset_leader(None);
        self.role = Role::Candidate;
        self.candidate.round += 1;
        self.candidate.votes.clear();
        self.candidate.has_vote_left = false;
        self.candidate.in_sync = InSync::default();
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        ctx.note(Kind::Suspected {
            node,
            partition,
            epoch,
        });
        ctx.persist(self.change(WhatChanged::Promise { epoch, to: node }));
        let last = self.last_for_voters(ctx);
        for other in ctx.structure.replicas().filter(|other| *other != node) {
            self.send(other, Body::VoteRequest { last, is_ordered }, ctx);
        }
        self.wait_for_leader(ctx);
    }

    /// The end of its log, if voters have to compare it with theirs.
    pub(crate) fn last_for_voters(&self, ctx: GroupCtx<'_, '_>) -> Option<Position> {
        (ctx.settings.options.raft_election || self.inherits_leader(ctx)).then(|| self.last())
    }

    /// Whether a candidate has named a log that is older than this one. The later epoch decides, and then the length.
    pub(crate) fn is_ahead_of(&self, last: Option<Position>) -> bool {
        last.is_some_and(|last| last < self.last())
    }

    /// Promises an epoch to the first candidate that asks for it and is not refused, and to nobody else.
    pub(crate) fn promise(
        &mut self,
        candidate: NodeId,
        epoch: u32,
        last: Option<Position>,
        ctx: GroupCtx<'_, '_>,
    ) {
        if epoch == self.epoch && !(self.candidate.has_vote_left && self.leader.is_none()) {
            if self.leader.is_none() && self.vote_wait_us(ctx).is_some() {
                self.report_log_position(candidate, epoch, ctx);
            }
            return;
        }
        self.observe_epoch(epoch, ctx);
        if self.is_ahead_of(last) {
            let inherits_leader = self.inherits_leader(ctx);
            if let Some(last) = last.filter(|_| ctx.settings.options.catches_up || inherits_leader)
            {
                self.offer_rest(candidate, last, ctx);
            }
            if !inherits_leader {
                // Its own wait goes on, so that it soon stands itself.
                self.candidate.refused = Some(candidate);
                return;
            }
        }
        debug_assert!(
            epoch == self.epoch && self.role == Role::Follower && self.leader.is_none(),
            "it has one vote in an epoch, and none once it stands or has a leader"
        );
        self.candidate.has_vote_left = false;
        ctx.persist(self.change(WhatChanged::Promise {
            epoch,
            to: candidate,
        }));
        self.wait_for_leader(ctx);
    }

    /// The refusal since the last call, if there was one.
    pub(crate) fn take_refusal(&mut self) -> Option<DetailKind> {
        Some(DetailKind::VoteRefused {
            candidate: self.candidate.refused.take()?,
            node: self.id,
        })
    }

    pub(crate) fn on_promise_persisted(
        &mut self,
        epoch: u32,
        candidate: NodeId,
        ctx: GroupCtx<'_, '_>,
    ) {
        if epoch != self.epoch {
            return;
        }
        debug_assert!(
            self.epoch_on_disk == epoch,
            "a vote is on disk before it counts"
        );
        // The disk works in order: every entry of this log is on it too.
        let (last, in_sync) = (self.last(), self.in_sync);
        if candidate == self.id {
            self.count_vote(candidate, epoch, (last, in_sync), ctx);
        } else {
            self.send(candidate, Body::Vote { last, in_sync }, ctx);
        }
    }

    pub(crate) fn count_vote(
        &mut self,
        voter: NodeId,
        epoch: u32,
        (last, in_sync): (Position, InSync),
        ctx: GroupCtx<'_, '_>,
    ) {
        let counts = self.role == Role::Candidate && epoch == self.epoch && self.leader.is_none();
        let (has_won, wait_us) = (self.chosen(ctx).is_some(), self.vote_wait_us(ctx));
        if !counts || has_won && wait_us.is_none() {
            return;
        }
        debug_assert!(voter.0 < ctx.structure.nodes, "only replicas vote");
        self.candidate.votes.insert(voter, last);
        self.candidate.in_sync = self.candidate.in_sync.max(in_sync);
        let catches_up = ctx.settings.options.catches_up && ctx.settings.options.raft_election
            || self.inherits_leader(ctx) && wait_us.is_none();
        if catches_up && self.chosen(ctx).is_some() {
            return self.wait_for_rest(ctx);
        }
        match wait_us {
            None => self.end_election(ctx),
            Some(wait_us) if !has_won && self.chosen(ctx).is_some() => {
                let wait_us = wait_us.min(vote_wait_max_us(ctx.settings));
                ctx.set_timer(Timer::Choose(self.partition), wait_us);
            }
            Some(_) => {}
        }
    }

    /// A replica that has voted for a rival reports the end of its log. If that is newer, this election would pass it over.
    pub(crate) fn consider_withdrawing(&mut self, replica: NodeId, last: Position) {
        let is_passed_over = last > self.last() && !self.candidate.votes.contains(replica);
        if self.role == Role::Candidate && is_passed_over {
            self.role = Role::Follower;
        }
    }

    /// If a majority has voted for it, it leads, or appoints the leader.
    pub(crate) fn end_election(&mut self, ctx: GroupCtx<'_, '_>) {
        let in_sync = self.candidate.in_sync;
        match self.chosen(ctx) {
            Some(best) if best == self.id => self.lead(in_sync, ctx),
            Some(best) => {
                if self.vote_wait_us(ctx).is_some() {
                    // Otherwise it would count still later votes, and might appoint a second leader.
                    self.role = Role::Follower;
                }
                self.send(best, Body::Appoint(in_sync), ctx);
            }
            None => {}
        }
    }

    /// The replica to appoint, once a majority has voted: the one with the highest log. Among equals the candidate
    /// chooses itself, to save a message.
    fn chosen(&self, ctx: GroupCtx<'_, '_>) -> Option<NodeId> {
        let Candidacy { votes, in_sync, .. } = &self.candidate;
        // In Raft the winner leads, so its own vote must be among them. That is later than others if its disk is slow.
        let misses_own = ctx.settings.options.raft_election && !votes.contains(self.id);
        if votes.len() < ctx.structure.majority() || misses_own {
            return None;
        }
        // Its own log may have caught up since its vote.
        let logs = votes
            .iter()
            .map(|(node, last)| (node, if node == self.id { self.last() } else { *last }));
        in_sync.choose(logs, self.id, ctx.settings)
    }

    pub(crate) fn accept_appointment(
        &mut self,
        epoch: u32,
        in_sync: InSync,
        ctx: GroupCtx<'_, '_>,
    ) {
        if ctx.structure.promotion == Promotion::Reachable {
            self.observe_epoch(epoch, ctx);
        }
        // By majority: it promised this epoch, and has refused lower ones since, so that its log is
        // still what it reported. An appointment may arrive twice, and after a restart it can't know
        // whether it has led that epoch already.
        if epoch == self.epoch
            && epoch > self.epoch_at_restart
            && self.role != Role::Leader
            && self.leader.is_none()
        {
            self.lead(in_sync, ctx);
        }
    }

    /// Tells a manager or a candidate how far its log goes. It promises nothing.
    pub(crate) fn report_log_position(&mut self, asker: NodeId, round: u32, ctx: GroupCtx<'_, '_>) {
        let (last, leads) = (self.last(), self.role == Role::Leader);
        self.send(asker, Body::Inspected { round, last, leads }, ctx);
    }

    pub(crate) fn lead(&mut self, in_sync: InSync, ctx: GroupCtx<'_, '_>) {
        debug_assert!(
            self.role != Role::Leader && self.epoch > self.epoch_at_restart,
            "it is not promoted in an epoch that it leads, or may have led before a restart"
        );
        let backlog = self.take_stock(ctx);
        self.candidate.missing = 0;
        // It has to evaluate its whole log before it takes new writes.
        self.evaluate(self.length(), ctx);
        self.role = Role::Leader;
        self.leader = Some(self.id);
        self.follower.stopped = false;
        let last = self.last();
        self.leading = Leading {
            lease: Lease::of_new_leader(ctx),
            agreed: Agreed::of(in_sync, false),
            backlog,
            ..Leading::of(last, ctx.structure, ctx.settings)
        };
        let heard = |progress: &mut Progress| progress.heard = ctx.now;
        self.leading.progress.iter_mut().for_each(heard);
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        ctx.note(Kind::Promoted {
            node,
            partition,
            epoch,
            last,
        });
        ctx.cancel_timer(Timer::Election(self.partition));
        self.remember_appointment(ctx);
        // An entry of an older epoch is committed only together with a later entry of this epoch.
        self.append(None, ctx);
        self.tick_heartbeat(ctx);
        self.hurry_members(ctx);
        self.mind_last_leader(ctx);
        self.claim_other_partitions(ctx);
        self.settle(ctx);
    }
}
