//! The leader's lock, which the failover managers keep, as Patroni keeps it in etcd.
//!
//! Each heartbeat that most managers answer renews the lock. A leader that can't renew it steps down before it expires: see
//! `silence.rs`. The standbys have no say, except in failsafe mode: then the answers of all of them count as a renewal.
//!
//! It is no lease. The program that renews the lock runs beside the database, so after a long pause the database takes writes
//! until that program has stopped it.

use crate::primitives::ids::NodeId;
use crate::primitives::time::LocalTime;
use crate::protocol::single_leader::wire::Pulse;
use crate::protocol::single_leader::{Group, GroupCtx, Timer};
use crate::scenario::Structure;
use crate::view::Role;

/// How long a leader goes on after a pause in which its lock ran out. A real one took writes for about this long.
const WAKING_US: u64 = 500_000;

/// What a leader knows of its lock.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Lock {
    /// For each manager that has answered: when the latest heartbeat that it answered was sent. The newest comes first.
    answered: Vec<(LocalTime, NodeId)>,
}

impl Lock {
    /// When most managers last renewed it.
    pub fn renewed(&self, structure: &Structure) -> Option<LocalTime> {
        self.answered
            .get(usize::from(structure.managers / 2))
            .map(|(sent, _)| *sent)
    }
}

impl Group {
    /// A manager has answered a heartbeat.
    pub(crate) fn renew_lock(&mut self, manager: NodeId, pulse: Pulse, ctx: GroupCtx<'_, '_>) {
        let Some(Lock { answered, .. }) = self.leading.lock.as_deref_mut() else {
            return;
        };
        if answered
            .iter()
            .any(|(sent, by)| *by == manager && *sent >= pulse.sent)
        {
            return;
        }
        answered.retain(|(_, by)| *by != manager);
        let answer = (pulse.sent, manager);
        answered.insert(answered.partition_point(|other| *other > answer), answer);
        self.settle(ctx);
    }

    /// If it should have stepped down before now, it was paused. Then it goes on a little longer.
    pub(crate) fn notice_pause(&mut self, ctx: GroupCtx<'_, '_>) {
        let options = &ctx.settings.options;
        if (self.leading.lock.is_some() || options.steps_down && options.step_down_us > 0)
            && self
                .steps_down_at(ctx.now, ctx.structure, ctx.settings)
                .is_some_and(|due| due < ctx.now)
        {
            let waking_us = WAKING_US.min(ctx.settings.heartbeat_us / 4);
            self.leading.waking_until = Some(LocalTime(ctx.now.0 + waking_us as i64));
        }
    }

    /// Whether it has just woken from such a pause, and hears of no successor yet.
    pub(crate) fn check_waking(&mut self, ctx: GroupCtx<'_, '_>) -> bool {
        self.notice_pause(ctx);
        Some(ctx.now) < self.leading.waking_until
    }

    /// Whether semi-sync may stop waiting. With a lock, the managers must have heard from it since the oldest write began to
    /// wait: a leader that is cut off from them can't record that its followers are no longer in sync.
    pub(crate) fn may_fall_back(&self, structure: &Structure) -> bool {
        let since = self.leading.pending.front().map(|oldest| oldest.since);
        self.leading
            .lock
            .as_ref()
            .is_none_or(|lock| lock.renewed(structure) >= since)
    }

    /// After it has lost its lock, it reports to the managers with each heartbeat until one of them reacts. Further
    /// reports would only make them begin their choice again.
    pub(crate) fn ask_for_lock(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.follower.lost_lock_in == self.epoch
            && self.role == Role::Follower
            && self.leader.is_none()
        {
            ctx.structure
                .managers()
                .for_each(|manager| self.report_log_position(manager, 0, ctx));
            ctx.set_timer(Timer::Election(self.partition), ctx.settings.heartbeat_us);
        }
    }
}
