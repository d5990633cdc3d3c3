//! Leader election: a replica is elected by a majority, or appointed by a failover manager. An epoch is Raft's term.
//!
//! A majority can elect in two ways. By default a replica votes for the first candidate that asks, and reports its log.
//! The winner then appoints the voter with the best log. In Raft's election, a replica refuses a candidate whose log is
//! older than its own. So the winner has the best log itself, and leads. (Ongaro and Ousterhout, "In search of an
//! understandable consensus algorithm", 2014, section 5.4.1.)
//!
//! The first majority of votes may lack the best log. With `waits_for_votes`, the winner waits for the other votes too.
//! A replica that has voted for a rival reports its log instead, and a candidate with an older log then withdraws.
//!
//! A `Group` is one replica's state for one partition. A log's `Position` is the epoch and the index of an entry.

use super::lease::Lease;
use crate::primitives::ids::{NodeId, Place, Position};
use crate::protocol::single_leader::in_sync_set::{InSync, InSyncAgreement};
use crate::protocol::single_leader::{
    Body, CandidateState, ChangeKind, Group, GroupCtx, LeaderState, Progress, Timer,
};
use crate::scenario::{Promotion, Settings, Structure};
use crate::trace::{DetailKind, Kind};
use crate::view::Role;

/// How long a winner waits for the remaining votes: three times what a slow vote takes, including the voter's disk write. `None`
/// if the first majority decides.
pub(crate) fn vote_wait_us(
    winner: NodeId,
    structure: &Structure,
    settings: &Settings,
) -> Option<u64> {
    (settings.options.waits_for_votes && !settings.options.raft_election).then(|| {
        let network = &settings.network;
        3 * (network.slow_round_trip_us(Place::Node(winner), structure) + settings.disk.p999_us())
    })
}

/// The upper limit of [`vote_wait_us`]. The voters must not start the next election meanwhile.
pub(crate) fn vote_wait_max_us(settings: &Settings) -> u64 {
    settings.failure_timeout_us / 4
}

impl Group {
    fn vote_wait_us(&self, ctx: GroupCtx<'_, '_>) -> Option<u64> {
        vote_wait_us(self.id, ctx.structure, ctx.settings)
    }

    pub(crate) fn start_election(&mut self, ctx: GroupCtx<'_, '_>) {
        let is_ordered = false;
        self.campaign(is_ordered, ctx);
    }

    /// Starts an election on an operator's order, so that even voters who still hear their leader take part.
    pub(crate) fn start_ordered_election(&mut self, ctx: GroupCtx<'_, '_>) {
        let is_ordered = true;
        self.campaign(is_ordered, ctx);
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
        self.candidate.has_unused_vote = false;
        self.candidate.in_sync = InSync::default();
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        ctx.note(Kind::Suspected {
            node,
            partition,
            epoch,
        });
        ctx.persist(self.change(ChangeKind::Vote { epoch, to: node }));
        let last = self.last_for_voters(ctx);
        for other in ctx.structure.replicas().filter(|other| *other != node) {
            self.send(other, Body::VoteRequest { last, is_ordered }, ctx);
        }
        self.restart_election_timer(ctx);
    }

    /// The end of this log, if voters have to compare it with theirs: in Raft's election, or if this partition inherits its leader
    /// from the first partition.
    pub(crate) fn last_for_voters(&self, ctx: GroupCtx<'_, '_>) -> Option<Position> {
        (ctx.settings.options.raft_election || self.inherits_leader(ctx)).then(|| self.last())
    }

    /// Whether a candidate has named a log that is older than this one. The later epoch decides, and then the length.
    pub(crate) fn is_ahead_of(&self, last: Option<Position>) -> bool {
        last.is_some_and(|last| last < self.last())
    }

    /// Votes for the first acceptable candidate of an epoch, and for no other.
    pub(crate) fn on_vote_request(
        &mut self,
        candidate: NodeId,
        epoch: u32,
        last: Option<Position>,
        ctx: GroupCtx<'_, '_>,
    ) {
        let can_still_vote = self.candidate.has_unused_vote && self.leader.is_none();
        if epoch == self.epoch && !can_still_vote {
            // Too late for a vote. But the winner may be waiting to hear of every log.
            if self.leader.is_none() && self.vote_wait_us(ctx).is_some() {
                self.report_log_position(candidate, epoch, ctx);
            }
            return;
        }
        self.observe_epoch(epoch, ctx);
        if self.is_ahead_of(last) {
            // A partition that inherits its leader votes even for an older log. It sends the candidate the missing entries.
            let inherits_leader = self.inherits_leader(ctx);
            if let Some(last) = last
                && (ctx.settings.options.catches_up || inherits_leader)
            {
                self.send_catch_up(candidate, last, ctx);
            }
            if !inherits_leader {
                // The election timer is not reset, so this replica soon becomes a candidate itself.
                self.candidate.refused = Some(candidate);
                return;
            }
        }
        debug_assert!(
            epoch == self.epoch && self.role == Role::Follower && self.leader.is_none(),
            "it has one vote in an epoch, and none once it stands or has a leader"
        );
        self.candidate.has_unused_vote = false;
        ctx.persist(self.change(ChangeKind::Vote {
            epoch,
            to: candidate,
        }));
        self.restart_election_timer(ctx);
    }

    /// Takes the trace record of the vote that was refused since the last call, if any.
    pub(crate) fn take_refusal(&mut self) -> Option<DetailKind> {
        Some(DetailKind::VoteRefused {
            candidate: self.candidate.refused.take()?,
            node: self.id,
        })
    }

    pub(crate) fn on_vote_persisted(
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
        // Disk writes complete in order, so every entry of this log is persisted too.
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
        let is_current =
            self.role == Role::Candidate && epoch == self.epoch && self.leader.is_none();
        let (has_won, wait_us) = (self.best_voter(ctx).is_some(), self.vote_wait_us(ctx));
        if !is_current || has_won && wait_us.is_none() {
            return;
        }
        debug_assert!(voter.0 < ctx.structure.nodes, "only replicas vote");
        self.candidate.votes.insert(voter, last);
        self.candidate.in_sync = self.candidate.in_sync.max(in_sync);
        let catches_up = ctx.settings.options.catches_up && ctx.settings.options.raft_election
            || self.inherits_leader(ctx) && wait_us.is_none();
        if catches_up && self.best_voter(ctx).is_some() {
            return self.wait_for_catch_up(ctx);
        }
        match wait_us {
            None => self.end_election(ctx),
            Some(wait_us) if !has_won && self.best_voter(ctx).is_some() => {
                let wait_us = wait_us.min(vote_wait_max_us(ctx.settings));
                ctx.set_timer(Timer::Choose(self.partition), wait_us);
            }
            Some(_) => {}
        }
    }

    /// Withdraws if a rival's voter reports a newer log, which this election would pass over.
    pub(crate) fn consider_withdrawing(&mut self, replica: NodeId, last: Position) {
        let is_passed_over = last > self.last() && !self.candidate.votes.contains(replica);
        if self.role == Role::Candidate && is_passed_over {
            self.role = Role::Follower;
        }
    }

    /// Leads, or appoints the leader, if a majority has voted.
    pub(crate) fn end_election(&mut self, ctx: GroupCtx<'_, '_>) {
        let in_sync = self.candidate.in_sync;
        match self.best_voter(ctx) {
            Some(best) if best == self.id => self.become_leader(in_sync, ctx),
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
    fn best_voter(&self, ctx: GroupCtx<'_, '_>) -> Option<NodeId> {
        let CandidateState { votes, in_sync, .. } = &self.candidate;
        // In Raft the winner leads, so its own vote must be among them. That is later than others if its disk is slow.
        let lacks_own_vote = ctx.settings.options.raft_election && !votes.contains(self.id);
        if votes.len() < ctx.structure.majority() || lacks_own_vote {
            return None;
        }
        // The candidate's own log may have caught up since its vote.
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
        // After an election, this replica has voted in the epoch and rejected lower ones since, so its log is still what it
        // reported. An appointment may arrive twice, and a restarted replica can't know whether it has led that epoch already.
        if epoch == self.epoch
            && epoch > self.epoch_at_restart
            && self.role != Role::Leader
            && self.leader.is_none()
        {
            self.become_leader(in_sync, ctx);
        }
    }

    /// Tells a manager or a candidate where this log ends. This is not a vote.
    pub(crate) fn report_log_position(&mut self, asker: NodeId, round: u32, ctx: GroupCtx<'_, '_>) {
        let (last, leads) = (self.last(), self.role == Role::Leader);
        self.send(asker, Body::Inspected { round, last, leads }, ctx);
    }

    pub(crate) fn become_leader(&mut self, in_sync: InSync, ctx: GroupCtx<'_, '_>) {
        debug_assert!(
            self.role != Role::Leader && self.epoch > self.epoch_at_restart,
            "it is not promoted in an epoch that it leads, or may have led before a restart"
        );
        let backlog = self.prepare_backlog(ctx);
        self.candidate.pre_votes = 0;
        // A leader must evaluate its whole log before it accepts writes.
        self.evaluate(self.length(), ctx);
        self.role = Role::Leader;
        self.leader = Some(self.id);
        self.follower.is_incompatible = false;
        let last = self.last();
        self.leading = LeaderState {
            lease: Lease::after_promotion(ctx),
            agreement: InSyncAgreement::new(in_sync, false),
            backlog,
            ..LeaderState::new(last, ctx.structure, ctx.settings)
        };
        let reset_timeout = |progress: &mut Progress| progress.last_heard = ctx.now;
        self.leading.progress.iter_mut().for_each(reset_timeout);
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        ctx.note(Kind::Promoted {
            node,
            partition,
            epoch,
            last,
        });
        ctx.cancel_timer(Timer::Election(self.partition));
        self.persist_appointment(ctx);
        // An entry of an older epoch is committed only together with a later entry of this epoch.
        self.append(None, ctx);
        self.tick_heartbeat(ctx);
        self.shorten_member_timeouts(ctx);
        self.backdate_last_leader(ctx);
        self.claim_other_partitions(ctx);
        self.advance(ctx);
    }
}
