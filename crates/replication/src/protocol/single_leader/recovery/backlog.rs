//! A new leader's backlog: entries that are on its disk, and that it has not applied yet.
//!
//! An entry is `persisted`, then `ready` once its apply delay is over, and then `applied`, which makes it visible to reads. These
//! fields count entries. The backlog keeps the apply delays that it got on the follower. Reads see a prefix of the log, so new
//! entries become visible only after it. If the fault `not_applying` had *stalled* the follower, the backlog is all unapplied entries.
//!
//! The option `backlog` says what the new leader does with it: applies it in no time (`Instant`), applies it before serving
//! (`AppliedFirst`), serves old data meanwhile (`ServedStale`), or throws it away (`Discarded`).

use crate::protocol::single_leader::{Group, GroupCtx};
use crate::scenario::{Backlog, ProtocolKind};
use crate::view::Role;

impl Group {
    /// Handles the backlog just before a promotion. Returns the index up to which the log must still be applied, or 0 if there is
    /// no backlog.
    pub(crate) fn prepare_backlog(&mut self, ctx: GroupCtx<'_, '_>) -> u32 {
        if self.follower.stalled {
            // Entries may be ready and still unapplied. Setting `ready` back makes them part of the backlog below.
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

    /// Whether the fault `not_applying` affects this replica. A promotion ends a stall, unless the new leader serves stale data
    /// meanwhile. In a multi-leader system, this log's leader only orders the writes, and applies them like any member.
    pub(crate) fn can_stall(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.role != Role::Leader
            || ctx.structure.kind == ProtocolKind::MultiLeader
            || (self.leading.backlog > 0 && ctx.settings.options.backlog == Backlog::ServedStale)
    }

    /// Called when the settings have changed, which may end a stall.
    pub(crate) fn resume_applying(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.follower.stalled {
            self.apply(ctx);
            self.ready_up_to(self.ready, ctx);
        }
    }

    /// Whether this leader must apply its backlog before it serves.
    pub(crate) fn waits_for_backlog(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.leading.backlog > 0 && ctx.settings.options.backlog == Backlog::AppliedFirst
    }

    /// Marks all of a leader's persisted entries as ready to apply, unless a backlog comes first.
    pub(crate) fn release_if_no_backlog(&mut self) {
        let is_backlog_stalled = self.follower.stalled && self.leading.backlog > 0;
        // `leading.backlog` is the index at which the backlog ends, or 0.
        if self.ready >= self.leading.backlog && !is_backlog_stalled {
            self.ready = self.persisted;
            self.leading.backlog = 0;
        }
    }
}
