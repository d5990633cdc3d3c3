//! Leader leases, which fence off an old leader that does not know that it was replaced.
//!
//! A leader holds a lease while a majority, itself included, answers its heartbeats. The lease ends `lease_us` after the answered
//! heartbeat was *sent*, by the leader's own clock. Without a lease, the leader neither acknowledges writes nor answers reads.
//! Pending writes keep waiting. If the failover managers keep a leader lock, a majority of the managers renews the lease instead,
//! as Patroni feeds its watchdog whenever it renews the lock.
//!
//! A new leader serves only once every lease of its predecessor must be over. It waits for `lease_us` plus the bound on clock
//! differences, from when a majority had left the old leader. If a majority elects, it left when it voted for the new epoch,
//! before the promotion. A failover manager asks no majority, so the wait begins when a majority first answers the new leader.
//!
//! The setting `fencing` switches leases on. A new leader's *backlog* is the entries that it has on disk and has not applied yet.
//! A *witness* is a failover manager that votes beside the replicas.

use super::failure_detection::ignore_polls_us;
use super::witness::has_witness;
use crate::primitives::ids::NodeId;
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::single_leader::wire::HeartbeatId;
use crate::protocol::single_leader::{Group, GroupCtx, Progress, Timer};
use crate::scenario::{Backlog, Promotion, Settings};
use crate::trace::Kind;
use crate::view::Role;

/// A leader's lease.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Lease {
    state: State,
    /// Whether leases were in force at the last check.
    is_enabled: bool,
    /// The send time of the latest heartbeat that a majority has acknowledged.
    renewed_at: Option<LocalTime>,
    /// When the previous leader's leases are over, once that is known.
    serves_from: Option<LocalTime>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum State {
    /// The leader may serve: it holds a lease, or needs none.
    #[default]
    Held,
    /// The previous leader may still hold a lease, or the new one must apply its backlog first.
    Waiting,
    /// A majority has been silent for too long.
    Lost,
}

impl Lease {
    /// The lease of a leader that is promoted now.
    pub(crate) fn after_promotion(ctx: GroupCtx<'_, '_>) -> Self {
        let Some(fencing) = ctx.settings.fencing else {
            let state = match ctx.settings.options.backlog {
                Backlog::AppliedFirst => State::Waiting,
                _ => State::Held,
            };
            return Lease {
                state,
                ..Lease::default()
            };
        };
        let was_elected = ctx.structure.promotion == Promotion::Majority;
        let wait_us = (fencing.lease_us + fencing.clock_error_us) as i64;
        Lease {
            state: State::Waiting,
            is_enabled: true,
            renewed_at: was_elected.then_some(ctx.now),
            serves_from: was_elected.then_some(LocalTime(ctx.now.0 + wait_us)),
        }
    }

    /// The lease of a leader that has restarted: none, until a majority answers. It also can't know whether it had already
    /// waited for its predecessor's lease.
    pub(crate) fn after_restart(epoch: u32, settings: &Settings) -> Self {
        let is_enabled = settings.fencing.is_some();
        // The leader of epoch 1 has no predecessor to wait for. It starts as `Held`, so that `update_lease` records the loss.
        let state = if is_enabled && epoch > 1 {
            State::Waiting
        } else {
            State::Held
        };
        Lease {
            state,
            is_enabled,
            ..Lease::default()
        }
    }

    pub(crate) fn is_held(self) -> bool {
        self.state == State::Held
    }

    pub(crate) fn is_lost(self) -> bool {
        self.state == State::Lost
    }
}

impl Group {
    /// Updates the lease by the leader's clock, and records a change.
    pub(crate) fn update_lease(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.role != Role::Leader {
            return;
        }
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        let old_state = self.leading.lease.state;
        let mut lease = self.leading.lease;
        if let Some(fencing) = ctx.settings.fencing {
            if !lease.is_enabled {
                // Leases were just switched on. This counts as if everybody had just answered.
                (lease.is_enabled, lease.renewed_at) = (true, Some(ctx.now));
            }
            lease.renewed_at = lease.renewed_at.max(self.last_lease_renewal(ctx));
            let lease_us = fencing.lease_us as i64;
            let after = |from: LocalTime, us: i64| from.0.saturating_add(us);
            let expires_us = lease.renewed_at.map(|renewed| after(renewed, lease_us));
            // A bug that only tests inject.
            let ignores_expiry = defect::is_active(ctx.structure, Defect::FencingForgotten);
            let is_valid = expires_us.is_some_and(|end_us| ctx.now.0 < end_us) || ignores_expiry;
            if lease.state == State::Waiting && lease.serves_from.is_none() && is_valid {
                let mut wait_us = lease_us + fencing.clock_error_us as i64;
                if has_witness(ctx) {
                    // Most voters had not heard from the previous leader for `ignore_polls_us`, so that part of the wait is over.
                    wait_us = (wait_us - ignore_polls_us(ctx.settings) as i64).max(0);
                }
                lease.serves_from = Some(LocalTime(after(ctx.now, wait_us)));
            }
            lease.state = match lease.state {
                State::Waiting
                    if !is_valid || lease.serves_from.is_none_or(|from| ctx.now < from) =>
                {
                    State::Waiting
                }
                _ if is_valid => State::Held,
                _ => State::Lost,
            };
            let next_change_us = match lease.state {
                State::Waiting => lease.serves_from.map(|from| from.0),
                State::Held => expires_us,
                State::Lost => None,
            };
            if let Some(due_us) = next_change_us.filter(|due_us| *due_us > ctx.now.0) {
                ctx.set_timer(Timer::Lease(partition), (due_us - ctx.now.0) as u64);
            }
        } else {
            (lease.is_enabled, lease.state) = (false, State::Held);
        }
        if old_state == State::Waiting && self.waits_for_backlog(ctx) {
            lease.state = State::Waiting;
        }
        self.leading.lease = lease;
        let record = match (old_state, lease.state) {
            (State::Waiting, State::Held) => Kind::Serving {
                node,
                partition,
                epoch,
            },
            (State::Held, State::Lost) => Kind::LeaseLost { node, partition },
            (State::Lost, State::Held) => Kind::LeaseRegained { node, partition },
            _ => return,
        };
        ctx.note(record);
    }

    /// The send time of the latest heartbeat that a quorum has acknowledged.
    fn last_lease_renewal(&self, ctx: GroupCtx<'_, '_>) -> Option<LocalTime> {
        let sent =
            |progress: &Progress| progress.acked_heartbeat_at.map_or(i64::MIN, |sent| sent.0);
        let sent_us = match &self.leading.lock {
            Some(lock) => lock
                .renewed_at(ctx.structure)
                .map_or(i64::MIN, |sent| sent.0),
            None if has_witness(ctx) => self.acked_by_witness_quorum_us(ctx),
            None => self.reached_by_majority(sent, ctx.now.0),
        };
        (sent_us > i64::MIN).then_some(LocalTime(sent_us))
    }

    /// Records a follower's acknowledgement of a heartbeat, which may arrive twice or out of order.
    pub(crate) fn on_heartbeat_ack(
        &mut self,
        follower: NodeId,
        heartbeat: HeartbeatId,
        ctx: GroupCtx<'_, '_>,
    ) {
        let progress = &mut self.leading.progress[usize::from(follower.0)];
        progress.acked_round = progress.acked_round.max(heartbeat.round);
        progress.acked_heartbeat_at = progress.acked_heartbeat_at.max(Some(heartbeat.sent));
        self.note_follower_contact(follower, ctx);
        // If the follower was down, its log has not been probed yet.
        self.stream(follower, ctx);
        self.advance(ctx);
    }
}
