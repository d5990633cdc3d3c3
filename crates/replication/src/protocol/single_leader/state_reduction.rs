//! What a replica can forget, or ignore for good, without behaving differently. This gives a search through all
//! orders of events fewer states.

use super::replication::in_sync::InSync;
use super::wire::Body;
use super::{Envelope, Group, Part, SingleLeader};
use crate::primitives::ids::NodeId;
use crate::primitives::time::LocalTime;
use crate::protocol::Horizon;
use crate::scenario::{Ack, AckWhen, LeaderReads, ReadPolicy, Visible};
use crate::view::Role;

/// A stage has three fields. The lowest bits hold the role and the leader, the next ones a sum of how far the logs have
/// come, and the highest ones the epoch.
const REACHED_SHIFT: u32 = 8;
const EPOCH_SHIFT: u32 = REACHED_SHIFT + u32::BITS;

/// Whether replicas do anything differently if their clocks stand still.
pub(super) fn minds_clock(horizon: &Horizon<'_>) -> bool {
    let settings = horizon.settings;
    let is_plain = matches!(settings.ack, Ack::Async | Ack::Sync | Ack::Quorum)
        && settings.fencing.is_none()
        && !matches!(settings.reads, ReadPolicy::LagBudget { .. });
    // They remember when they last asked or sent a snapshot, so as not to do it again too soon.
    !is_plain || horizon.time_us >= settings.resend_us
}

impl SingleLeader {
    pub(super) fn groups(&self) -> &[Group] {
        match &self.part {
            Part::Replica(groups) => groups,
            Part::Manager(_) => &[],
        }
    }

    /// Drops state that can't matter any more.
    pub(super) fn tidy_up(&mut self, horizon: &Horizon<'_>) {
        if let Part::Replica(groups) = &mut self.part {
            groups.iter_mut().for_each(|group| group.tidy_up(horizon));
        }
    }

    /// A number that changes whenever the replica may ignore other messages than before.
    pub(super) fn stage_of_all(&self) -> u64 {
        let stage = |group: &Group| {
            let state = u64::from(group.role == Role::Candidate)
                + 2 * u64::from(group.follower.catching_up)
                + 4 * group.leader.map_or(0, |leader| u64::from(leader.0) + 1);
            let progress = group.leading.progress.iter();
            let reached = progress.map(|of| {
                let reached = u64::from(of.matched + of.received + of.applied);
                2 * reached + u64::from(of.probing)
            });
            let reached = reached.sum::<u64>() + u64::from(group.committed);
            u64::from(group.epoch) << EPOCH_SHIFT | reached << REACHED_SHIFT | state
        };
        self.groups().iter().map(stage).sum()
    }

    /// Whether a message makes no difference to it, now or later.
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
    fn tidy_up(&mut self, horizon: &Horizon<'_>) {
        let settings = horizon.settings;
        let has_timeouts = self.minds_silence && horizon.time_us > 0;
        // These only number messages.
        (self.refusals, self.follower.ack_repeats) = (0, 0);
        (self.leading.beats, self.leading.beats_for_reads) = (0, 0);
        self.follower.acked = 0;
        if self.role != Role::Candidate {
            self.candidate.votes.clear();
            self.candidate.in_sync = InSync::default();
        }
        self.candidate.has_vote_left &= self.leader.is_none();
        let is_persisted_enough = settings.ack_when == AckWhen::Persisted;
        if is_persisted_enough {
            self.follower.reported = (0, 0);
        }
        if !matches!(settings.reads, ReadPolicy::LagBudget { .. }) {
            self.follower.news.clear();
            if !matches!(settings.ack, Ack::InSync { .. }) && !has_timeouts {
                (self.follower.heard, self.follower.last_leader) = (None, None);
            }
        }
        let minds_silence =
            has_timeouts || matches!(settings.ack, Ack::Standbys { .. } | Ack::InSync { .. });
        for progress in &mut self.leading.progress {
            progress.attempt = 0;
            progress.out &= progress.probing;
            if is_persisted_enough {
                (progress.received, progress.applied) = (0, 0);
            }
            if !minds_silence {
                progress.heard = LocalTime(0);
            }
        }
        if !matches!(settings.ack, Ack::SemiSync { .. }) {
            let pending = self.leading.pending.iter_mut();
            pending.for_each(|pending| pending.since = LocalTime(0));
        }
        if settings.fencing.is_none()
            && settings.leader_reads == LeaderReads::Local
            && !minds_silence
            && self.leading.turns.is_none()
        {
            self.leading.rounds = 0;
        }
    }

    fn ignores(&self, from: NodeId, envelope: &Envelope, horizon: &Horizon<'_>) -> bool {
        let Envelope { epoch, body, .. } = envelope;
        if body.is_of_any_epoch() {
            return false;
        }
        if *epoch != self.epoch {
            // Epochs only rise. A sender that leads, or wants to, has to be told of the higher epoch.
            return *epoch < self.epoch && !body.wants_a_follower();
        }
        match body {
            // Nobody stands twice in one epoch.
            Body::Vote { .. } => self.role != Role::Candidate,
            // It says nothing new. Only a missing heartbeat would matter, and that needs a timer.
            Body::Heartbeat {
                committed, answer, ..
            } if horizon.time_us == 0 => {
                self.leader == Some(from)
                    && *committed <= self.committed
                    && !answer
                    && !self.follower.catching_up
            }
            // An acknowledgement also delays the next resend. That only matters if a resend is possible within the
            // horizon.
            Body::Ack { upto, .. } if horizon.settings.resend_us > horizon.time_us => {
                let progress = self.leading.progress.get(usize::from(from.0));
                let settings = horizon.settings;
                // Then only commits depend on what a follower has on its disk, and nothing depends on them.
                let counts_only_shown = settings.ack_when == AckWhen::Applied
                    && matches!(settings.ack, Ack::SemiSync { .. } | Ack::Sync)
                    && settings.visible != Visible::OnCommit
                    && settings.leader_reads == LeaderReads::Local;
                progress.is_none_or(|known| {
                    if counts_only_shown && !known.probing {
                        return upto.applied <= known.applied;
                    }
                    let has_said = upto.received <= known.received && upto.applied <= known.applied;
                    !known.probing
                        && upto.persisted.index <= known.matched
                        && (has_said || settings.ack_when == AckWhen::Persisted)
                })
            }
            _ => false,
        }
    }
}
