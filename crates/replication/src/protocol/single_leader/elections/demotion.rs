//! A leader that the managers demote only after a while, as Sentinel demotes a Redis master: the option `demotion_ms`.
//!
//! Such a leader also leads after a restart, although it may have lost entries that it has sent. It must not give their
//! positions to other writes, so it needs an epoch of its own. The managers hand out only odd epochs, and it takes the even
//! one after its own. That is lower than any successor's. If it restarts again in that epoch, it waits for the managers.

use crate::protocol::single_leader::{Group, GroupCtx, WhatChanged};
use crate::scenario::{Promotion, RestartedLeader};
use crate::view::Role;

/// How long a replaced leader goes on. 0 if it steps down at once.
fn delay_us(ctx: GroupCtx<'_, '_>) -> u64 {
    match ctx.structure.promotion {
        Promotion::Reachable => ctx.settings.options.demotion_us,
        _ => 0,
    }
    .min(ctx.settings.failure_timeout_us)
}

/// The epoch that a manager hands out next.
pub(crate) fn epoch_after(highest: u32, ctx: GroupCtx<'_, '_>) -> u32 {
    (highest + 1) | u32::from(delay_us(ctx) > 0)
}

impl Group {
    /// A new leader notes on its disk that it may take the next epoch after a restart.
    pub(crate) fn remember_appointment(&mut self, ctx: GroupCtx<'_, '_>) {
        if delay_us(ctx) > 0 && !self.has_taken_epoch(ctx) {
            ctx.persist(self.change(WhatChanged::Appointed(self.epoch)));
        }
    }

    /// After a restart: whether it leads again without asking anybody.
    pub(crate) fn starts_as_leader(&self, ctx: GroupCtx<'_, '_>) -> bool {
        let has_led = self.follower.was_appointed && self.role != Role::Leader;
        let options = &ctx.settings.options;
        // A leader that needs answers from others would get none, and refuse writes.
        let needs_nobody = !options.steps_down && !options.leader_lock;
        let overwrites = options.restarted_leader == RestartedLeader::Overwrites;
        has_led && needs_nobody && overwrites && delay_us(ctx) > 0
    }

    /// Whether it leads an epoch that no manager gave it.
    pub(crate) fn has_taken_epoch(&self, ctx: GroupCtx<'_, '_>) -> bool {
        delay_us(ctx) > 0 && self.epoch.is_multiple_of(2)
    }

    /// It has heard of a newer epoch. Returns whether it goes on leading for now.
    pub(crate) fn awaits_demotion(&mut self, ctx: GroupCtx<'_, '_>) -> bool {
        let delay_us = delay_us(ctx);
        // A leader that has handed over expects its successor.
        if self.role != Role::Leader || delay_us == 0 || self.leading.hands_over.is_some() {
            return false;
        }
        let since = *self.leading.replaced_since.get_or_insert(ctx.now);
        ctx.now.0 - since.0 < delay_us as i64
    }
}
