//! State-space reduction for the model checker: the state that a replica can erase, and the messages that it can ignore for good,
//! without behaving differently.
//!
//! The search fires timers only until `horizon.time_us`, and never if that is 0. A `Group` is one replica's state for one
//! partition. A field is erased by resetting it, under the settings with which nothing reads it.

use super::in_sync_set::InSync;
use super::wire::Body;
use super::{Envelope, Group, NodeState, SingleLeader};
use crate::primitives::ids::NodeId;
use crate::primitives::time::LocalTime;
use crate::protocol::Horizon;
use crate::scenario::{Ack, AckWhen, LeaderReads, ReadPolicy, Visible};
use crate::view::Role;

/// The layout of [`Replica::stage`](crate::protocol::Replica::stage). The lowest bits hold the role and the leader, the next ones
/// a sum of the replication progress, and the highest ones the epoch.
const PROGRESS_SHIFT: u32 = 8;
const EPOCH_SHIFT: u32 = PROGRESS_SHIFT + u32::BITS;

/// Whether replicas do anything differently if their clocks stand still.
pub(super) fn depends_on_clock(horizon: &Horizon<'_>) -> bool {
    let settings = horizon.settings;
    let has_no_timed_rule = matches!(settings.ack, Ack::Async | Ack::Sync | Ack::Quorum)
        && settings.fencing.is_none()
        && !matches!(settings.reads, ReadPolicy::LagBudget { .. });
    // Replicas also use the clock so as not to repeat a catch-up request or a snapshot within `resend_us`.
    !has_no_timed_rule || horizon.time_us >= settings.resend_us
}

impl SingleLeader {
    pub(super) fn groups(&self) -> &[Group] {
        match &self.state {
            NodeState::Replica(groups) => groups,
            NodeState::Manager(_) => &[],
        }
    }

    /// Drops state that can't matter any more.
    pub(super) fn erase_irrelevant_state(&mut self, horizon: &Horizon<'_>) {
        if let NodeState::Replica(groups) = &mut self.state {
            groups
                .iter_mut()
                .for_each(|group| group.erase_irrelevant_state(horizon));
        }
    }

    /// A number that changes whenever the replica may ignore other messages than before.
    pub(super) fn combined_stage(&self) -> u64 {
        let stage = |group: &Group| {
            // Bit 0: is a candidate. Bit 1: is catching up. From bit 2: the leader's id plus 1, or 0 without a leader.
            let role_bits = u64::from(group.role == Role::Candidate)
                + 2 * u64::from(group.follower.catching_up)
                + 4 * group.leader.map_or(0, |leader| u64::from(leader.0) + 1);
            // Only changes of the sum matter, not its value.
            let by_follower = group.leading.progress.iter().map(|follower| {
                let entries = u64::from(follower.matched + follower.received + follower.applied);
                2 * entries + u64::from(follower.probing)
            });
            let progress = by_follower.sum::<u64>() + u64::from(group.committed);
            (u64::from(group.epoch) << EPOCH_SHIFT) | (progress << PROGRESS_SHIFT) | role_bits
        };
        self.groups().iter().map(stage).sum()
    }

    /// Whether a message has no effect on the replica, now or later.
    pub(super) fn ignores_for_good(
        &self,
        from: NodeId,
        envelope: &Envelope,
        horizon: &Horizon<'_>,
    ) -> bool {
        let group = self.groups().get(usize::from(envelope.partition.0));
        group.is_some_and(|group| group.ignores(from, envelope, horizon))
    }
}

impl Group {
    fn erase_irrelevant_state(&mut self, horizon: &Horizon<'_>) {
        let settings = horizon.settings;
        let has_timeouts = self.tracks_silence && horizon.time_us > 0;
        // These counters only number messages.
        (self.refusals, self.follower.ack_repeats) = (0, 0);
        (self.leading.heartbeats, self.leading.read_heartbeats) = (0, 0);
        self.follower.acked = 0;
        if self.role != Role::Candidate {
            self.candidate.votes.clear();
            self.candidate.in_sync = InSync::default();
        }
        if self.leader.is_some() {
            self.candidate.has_unused_vote = false;
        }
        let acks_when_persisted = settings.ack_when == AckWhen::Persisted;
        if acks_when_persisted {
            self.follower.reported = (0, 0);
        }
        if !matches!(settings.reads, ReadPolicy::LagBudget { .. }) {
            self.follower.lag_marks.clear();
            if !matches!(settings.ack, Ack::InSync { .. }) && !has_timeouts {
                (self.follower.last_heard, self.follower.last_leader) = (None, None);
            }
        }
        let needs_last_heard =
            has_timeouts || matches!(settings.ack, Ack::Standbys { .. } | Ack::InSync { .. });
        for progress in &mut self.leading.progress {
            progress.attempt = 0;
            if !progress.probing {
                progress.probe_in_flight = false;
            }
            if acks_when_persisted {
                (progress.received, progress.applied) = (0, 0);
            }
            if !needs_last_heard {
                progress.last_heard = LocalTime(0);
            }
        }
        if !matches!(settings.ack, Ack::SemiSync { .. }) {
            let pending = self.leading.pending.iter_mut();
            pending.for_each(|pending| pending.since = LocalTime(0));
        }
        if settings.fencing.is_none()
            && settings.leader_reads == LeaderReads::Local
            && !needs_last_heard
            && self.leading.brief_wait.is_none()
        {
            self.leading.rounds = 0;
        }
    }

    fn ignores(&self, from: NodeId, envelope: &Envelope, horizon: &Horizon<'_>) -> bool {
        let Envelope { epoch, body, .. } = envelope;
        if body.is_valid_in_any_epoch() {
            return false;
        }
        if *epoch != self.epoch {
            // Epochs only rise. A sender that leads, or wants to, has to be told of the higher epoch.
            return *epoch < self.epoch && !body.claims_leadership();
        }
        match body {
            // A replica is a candidate at most once in an epoch.
            Body::Vote { .. } => self.role != Role::Candidate,
            // A heartbeat without news has no effect. Only a missing one would matter, and that needs a timer.
            Body::Heartbeat {
                committed,
                needs_ack,
                ..
            } if horizon.time_us == 0 => {
                self.leader == Some(from)
                    && *committed <= self.committed
                    && !needs_ack
                    && !self.follower.catching_up
            }
            // An acknowledgement also delays the next resend. That only matters if a resend is possible within the
            // horizon.
            Body::Ack { upto, .. } if horizon.settings.resend_us > horizon.time_us => {
                let progress = self.leading.progress.get(usize::from(from.0));
                let settings = horizon.settings;
                // Under these settings, what a follower has persisted only moves the commit index, and nothing reads that index.
                let counts_only_applied = settings.ack_when == AckWhen::Applied
                    && matches!(settings.ack, Ack::SemiSync { .. } | Ack::Sync)
                    && settings.visible != Visible::OnCommit
                    && settings.leader_reads == LeaderReads::Local;
                progress.is_none_or(|known| {
                    if counts_only_applied && !known.probing {
                        return upto.applied <= known.applied;
                    }
                    let is_known_already =
                        upto.received <= known.received && upto.applied <= known.applied;
                    !known.probing
                        && upto.persisted.index <= known.matched
                        && (is_known_already || settings.ack_when == AckWhen::Persisted)
                })
            }
            _ => false,
        }
    }
}
