//! A leader that the managers demote only after a while, as Sentinel demotes a Redis master: the option `demotion_ms`.
//!
//! Such a leader also leads after a restart, although it may have lost entries that it has sent. It must not reuse their log
//! positions, so it needs a new epoch. The managers assign only odd epochs, and it assigns itself the next even one, which is
//! lower than any successor's. If it restarts again in that epoch, it waits for the managers.
//!
//! An *epoch* is Raft's term. A `Group` is one replica's state for one partition, and its field `leading` is its state as a leader.

use crate::protocol::single_leader::{ChangeKind, Group, GroupCtx};
use crate::scenario::{Promotion, RestartedLeader};
use crate::view::Role;

/// How long a replaced leader keeps leading. 0 if it steps down at once.
fn delay_us(ctx: GroupCtx<'_, '_>) -> u64 {
    let has_managers = ctx.structure.promotion == Promotion::Reachable;
    if has_managers {
        ctx.settings
            .options
            .demotion_us
            .min(ctx.settings.failure_timeout_us)
    } else {
        0
    }
}

/// The epoch that a manager assigns next: an odd one if demotion is delayed.
pub(crate) fn epoch_after(highest: u32, ctx: GroupCtx<'_, '_>) -> u32 {
    let next = highest + 1;
    if delay_us(ctx) > 0 && next.is_multiple_of(2) {
        next + 1
    } else {
        next
    }
}

impl Group {
    /// Persists a manager's appointment, which lets this leader take the next epoch after a restart.
    pub(crate) fn persist_appointment(&mut self, ctx: GroupCtx<'_, '_>) {
        if delay_us(ctx) > 0 && !self.has_self_assigned_epoch(ctx) {
            ctx.persist(self.change(ChangeKind::Appointed(self.epoch)));
        }
    }

    /// Whether a restarted replica leads again without asking anybody.
    pub(crate) fn starts_as_leader(&self, ctx: GroupCtx<'_, '_>) -> bool {
        let has_led = self.follower.was_appointed && self.role != Role::Leader;
        let options = &ctx.settings.options;
        // With either option a leader needs answers from the others. A replaced one would get none, and refuse writes.
        let needs_nobody = !options.steps_down && !options.leader_lock;
        // The leader keeps leading whatever it has lost, and its followers copy its log.
        let overwrites = options.restarted_leader == RestartedLeader::Overwrites;
        has_led && needs_nobody && overwrites && delay_us(ctx) > 0
    }

    /// Whether this leader has assigned its epoch to itself.
    pub(crate) fn has_self_assigned_epoch(&self, ctx: GroupCtx<'_, '_>) -> bool {
        delay_us(ctx) > 0 && self.epoch.is_multiple_of(2)
    }

    /// Called on a message from a newer epoch. Returns whether this replica keeps leading for now.
    pub(crate) fn awaits_demotion(&mut self, ctx: GroupCtx<'_, '_>) -> bool {
        let delay_us = delay_us(ctx);
        // In a planned handover, the newer epoch is that of the expected successor, so there is no delay.
        if self.role != Role::Leader || delay_us == 0 || self.leading.handover.is_some() {
            return false;
        }
        let since = *self.leading.replaced_since.get_or_insert(ctx.now);
        ctx.now.0 - since.0 < delay_us as i64
    }
}
