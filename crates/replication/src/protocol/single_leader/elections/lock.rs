//! The leader's lock, which the failover managers keep, as Patroni keeps it in etcd.
//!
//! Each heartbeat that most managers answer renews the lock. A leader that can't renew it steps down before it expires: see
//! `failure_detection.rs`. The followers have no say, except in failsafe mode: then answers from all of them count as a renewal.
//!
//! The lock is not a lease. The program that renews it runs beside the database, so after a long pause the database accepts
//! writes until that program has stopped it.

use crate::primitives::ids::NodeId;
use crate::primitives::time::LocalTime;
use crate::protocol::single_leader::wire::HeartbeatId;
use crate::protocol::single_leader::{Group, GroupCtx, Timer};
use crate::scenario::Structure;
use crate::view::Role;

/// How long a leader keeps serving after a pause in which its lock expired. A real Patroni leader did so for about this long.
const PAUSE_GRACE_US: u64 = 500_000;

/// What a leader knows of its lock.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Lock {
    /// The send time of the latest heartbeat that each manager has acknowledged, newest first.
    heartbeat_acks: Vec<(LocalTime, NodeId)>,
}

impl Lock {
    /// When a majority of the managers last renewed the lock.
    pub fn renewed_at(&self, structure: &Structure) -> Option<LocalTime> {
        // The acks are newest first, so this one and those before it make a majority.
        self.heartbeat_acks
            .get(usize::from(structure.managers / 2))
            .map(|(sent, _)| *sent)
    }
}

impl Group {
    /// Records a manager's acknowledgement of a heartbeat.
    pub(crate) fn renew_lock(
        &mut self,
        manager: NodeId,
        heartbeat: HeartbeatId,
        ctx: GroupCtx<'_, '_>,
    ) {
        let Some(Lock { heartbeat_acks, .. }) = self.leading.lock.as_deref_mut() else {
            return;
        };
        if heartbeat_acks
            .iter()
            .any(|(sent, acked_by)| *acked_by == manager && *sent >= heartbeat.sent)
        {
            return;
        }
        heartbeat_acks.retain(|(_, acked_by)| *acked_by != manager);
        let ack = (heartbeat.sent, manager);
        heartbeat_acks.insert(heartbeat_acks.partition_point(|other| *other > ack), ack);
        self.advance(ctx);
    }

    /// Starts the grace period if the step-down is overdue, which means that the leader was paused.
    pub(crate) fn detect_pause(&mut self, ctx: GroupCtx<'_, '_>) {
        let options = &ctx.settings.options;
        let has_grace =
            self.leading.lock.is_some() || (options.steps_down && options.step_down_us > 0);
        if has_grace
            && let Some(due) = self.steps_down_at(ctx.now, ctx.structure, ctx.settings)
            && due < ctx.now
        {
            let grace_us = PAUSE_GRACE_US.min(ctx.settings.heartbeat_us / 4);
            self.leading.pause_grace_until = Some(LocalTime(ctx.now.0 + grace_us as i64));
        }
    }

    /// Returns whether the leader is in the grace period after a pause, in which it ignores newer epochs.
    pub(crate) fn in_pause_grace(&mut self, ctx: GroupCtx<'_, '_>) -> bool {
        self.detect_pause(ctx);
        self.leading
            .pause_grace_until
            .is_some_and(|until| ctx.now < until)
    }

    /// Whether semi-synchronous replication may stop waiting for followers. With a lock, the managers must have heard from the
    /// leader since the oldest write began to wait. A leader that is cut off from them can't record that its followers are no
    /// longer in sync.
    pub(crate) fn may_fall_back(&self, structure: &Structure) -> bool {
        let since = self.leading.pending.front().map(|oldest| oldest.since);
        self.leading
            .lock
            .as_ref()
            .is_none_or(|lock| lock.renewed_at(structure) >= since)
    }

    /// After the loss of the lock, reports to the managers once per heartbeat interval until one of them reacts. Further reports
    /// would only make them restart their choice.
    pub(crate) fn ask_for_lock(&mut self, ctx: GroupCtx<'_, '_>) {
        let lost_lock_in_this_epoch = self.follower.lost_lock_in == self.epoch;
        if lost_lock_in_this_epoch && self.role == Role::Follower && self.leader.is_none() {
            let unsolicited_round = 0;
            for manager in ctx.structure.managers() {
                self.report_log_position(manager, unsolicited_round, ctx);
            }
            ctx.set_timer(Timer::Election(self.partition), ctx.settings.heartbeat_us);
        }
    }
}
