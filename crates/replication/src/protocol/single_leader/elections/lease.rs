//! Leases: they stop an old leader that does not hear of its successor.
//!
//! A leader holds a lease while a majority, itself included, answers its heartbeats. The lease ends `lease_us` after
//! the answered heartbeat was *sent*, by the leader's own clock. Without a lease, the leader neither says "done" nor
//! answers reads. Writes that already wait go on waiting. If the managers keep a lock, the majority is theirs:
//! Patroni feeds its watchdog whenever it renews the lock.
//!
//! A new leader serves only once every lease of its predecessor must be over. It waits for `lease_us` plus the bound
//! on clock differences, from when a majority had left the old leader. If a majority elects, it left when it promised
//! the new epoch, before the promotion. A failover manager asks no majority, so the wait begins when a majority first
//! answers the new leader.

use super::silence::loyalty_us;
use super::witness::has_witness;
use crate::primitives::ids::NodeId;
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::single_leader::wire::Pulse;
use crate::protocol::single_leader::{Group, GroupCtx, Progress, Timer};
use crate::scenario::{Backlog, Promotion, Settings};
use crate::trace::Kind;
use crate::view::Role;

/// A leader's lease.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Lease {
    state: State,
    /// Whether leases were in force at the last check.
    fenced: bool,
    /// When the latest heartbeat that a majority has answered was sent.
    granted: Option<LocalTime>,
    /// When its predecessor's leases are over, once that is known.
    serves_from: Option<LocalTime>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum State {
    /// It may serve: it holds a lease, or needs none.
    #[default]
    Held,
    /// Its predecessor may still hold one, or it applies its backlog first.
    Waiting,
    /// A majority has been silent for too long.
    Lost,
}

impl Lease {
    /// The lease of a leader that is promoted now.
    pub(crate) fn of_new_leader(ctx: GroupCtx<'_, '_>) -> Self {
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
        let promised = ctx.structure.promotion == Promotion::Majority;
        let wait_us = (fencing.lease_us + fencing.clock_error_us) as i64;
        Lease {
            state: State::Waiting,
            fenced: true,
            granted: promised.then_some(ctx.now),
            serves_from: promised.then_some(LocalTime(ctx.now.0 + wait_us)),
        }
    }

    /// The lease of a leader that has restarted: none, until a majority answers. It also can't know whether it had already
    /// waited for its predecessor's lease.
    pub(crate) fn after_restart(epoch: u32, settings: &Settings) -> Self {
        let fenced = settings.fencing.is_some();
        // Without a predecessor, the first check records that the lease is lost.
        let state = if fenced && epoch > 1 {
            State::Waiting
        } else {
            State::Held
        };
        Lease {
            state,
            fenced,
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
    pub(crate) fn mind_lease(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.role != Role::Leader {
            return;
        }
        let (node, partition, epoch) = (self.id, self.partition, self.epoch);
        let before = self.leading.lease.state;
        let mut lease = self.leading.lease;
        if let Some(fencing) = ctx.settings.fencing {
            if !lease.fenced {
                // Leases were just switched on. This counts as if everybody had just answered.
                (lease.fenced, lease.granted) = (true, Some(ctx.now));
            }
            let sent = |progress: &Progress| progress.answered.map_or(i64::MIN, |sent| sent.0);
            let answered = match &self.leading.lock {
                Some(lock) => lock.renewed(ctx.structure).map_or(i64::MIN, |sent| sent.0),
                None if has_witness(ctx) => self.granted_with_witness(ctx),
                None => self.reached_by_majority(sent, ctx.now.0),
            };
            if answered > i64::MIN {
                lease.granted = lease.granted.max(Some(LocalTime(answered)));
            }
            let lease_us = fencing.lease_us as i64;
            let after = |from: LocalTime, us: i64| from.0.saturating_add(us);
            let ends = lease.granted.map(|granted| after(granted, lease_us));
            let holds = ends.is_some_and(|ends| ctx.now.0 < ends)
                || defect::is(ctx.structure, Defect::FencingForgotten);
            if lease.state == State::Waiting && lease.serves_from.is_none() && holds {
                let mut wait_us = lease_us + fencing.clock_error_us as i64;
                if has_witness(ctx) {
                    // Most voters had not heard from its predecessor for this long.
                    wait_us = (wait_us - loyalty_us(ctx.settings) as i64).max(0);
                }
                lease.serves_from = Some(LocalTime(after(ctx.now, wait_us)));
            }
            lease.state = match lease.state {
                State::Waiting if !holds || lease.serves_from.is_none_or(|from| ctx.now < from) => {
                    State::Waiting
                }
                _ if holds => State::Held,
                _ => State::Lost,
            };
            let next = match lease.state {
                State::Waiting => lease.serves_from.map(|from| from.0),
                State::Held => ends,
                State::Lost => None,
            };
            if let Some(next) = next.filter(|next| *next > ctx.now.0) {
                ctx.set_timer(Timer::Lease(partition), (next - ctx.now.0) as u64);
            }
        } else {
            (lease.fenced, lease.state) = (false, State::Held);
        }
        if before == State::Waiting && self.waits_for_backlog(ctx) {
            lease.state = State::Waiting;
        }
        self.leading.lease = lease;
        let changed = match (before, lease.state) {
            (State::Waiting, State::Held) => Kind::Serving {
                node,
                partition,
                epoch,
            },
            (State::Held, State::Lost) => Kind::LeaseLost { node, partition },
            (State::Lost, State::Held) => Kind::LeaseRegained { node, partition },
            _ => return,
        };
        ctx.note(changed);
    }

    /// A follower has heard a heartbeat. An answer may arrive twice, or after a later one.
    pub(crate) fn count_answer(&mut self, follower: NodeId, pulse: Pulse, ctx: GroupCtx<'_, '_>) {
        let progress = &mut self.leading.progress[usize::from(follower.0)];
        progress.answered_round = progress.answered_round.max(pulse.round);
        progress.answered = progress.answered.max(Some(pulse.sent));
        self.hear_from(follower, ctx);
        // If the follower was down, it has not been asked yet how far it is.
        self.stream(follower, ctx);
        self.settle(ctx);
    }
}
