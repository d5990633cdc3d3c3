//! A new leader's backlog: entries that are on its disk, and that it has not applied yet.
//!
//! Each of them keeps the timer that it got when the replica was a follower. Reads show a prefix of the log, so new
//! entries are shown only after the backlog. If the replica had stopped applying, its backlog is all that it has not shown.

use crate::protocol::single_leader::{Group, GroupCtx};
use crate::scenario::{Backlog, ProtocolKind};
use crate::view::Role;

impl Group {
    /// Deals with its backlog just before it leads. Returns how many entries it has to apply, or 0 if none.
    pub(crate) fn take_stock(&mut self, ctx: GroupCtx<'_, '_>) -> u32 {
        if self.follower.stalled {
            match ctx.settings.options.backlog {
                Backlog::Instant => {}
                Backlog::ServedStale => return self.persisted,
                Backlog::Discarded => self.ready = self.applied,
                Backlog::AppliedFirst => {
                    self.ready = self.applied;
                    self.apply_later(ctx);
                }
            }
        }
        match ctx.settings.options.backlog {
            Backlog::AppliedFirst | Backlog::ServedStale if self.ready < self.persisted => {
                self.persisted
            }
            Backlog::Discarded if self.ready < self.length() => {
                self.truncate(self.ready, ctx);
                0
            }
            _ => 0,
        }
    }

    /// Whether a stall holds it back. A promotion ends one, unless the new leader serves beside its backlog.
    /// Among many leaders, the one that keeps the order applies the others' writes like any member.
    pub(crate) fn can_stall(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.role != Role::Leader
            || ctx.structure.kind == ProtocolKind::MultiLeader
            || self.leading.backlog > 0 && ctx.settings.options.backlog == Backlog::ServedStale
    }

    /// The settings have changed, which may end its stall.
    pub(crate) fn resume_applying(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.follower.stalled {
            self.apply(ctx);
            self.ready_up_to(self.ready, ctx);
        }
    }

    /// Whether it may not serve yet because of its backlog.
    pub(crate) fn waits_for_backlog(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.leading.backlog > 0 && ctx.settings.options.backlog == Backlog::AppliedFirst
    }

    /// A leader can show what is on its disk, unless a backlog comes first.
    pub(crate) fn work_off_backlog(&mut self) {
        if self.ready >= self.leading.backlog
            && !(self.follower.stalled && self.leading.backlog > 0)
        {
            (self.ready, self.leading.backlog) = (self.persisted, 0);
        }
    }
}
