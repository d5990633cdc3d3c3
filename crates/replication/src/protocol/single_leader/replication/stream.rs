//! The leader's stream to each follower: batches, repeated messages, and snapshots.

use std::sync::Arc;

use smallvec::SmallVec;

use crate::primitives::ids::NodeId;
use crate::protocol::single_leader::log::Entry;
use crate::protocol::single_leader::reads::confirms_by_write;
use crate::protocol::single_leader::{Body, Group, GroupCtx, Timer};
use crate::trace::Kind;
use crate::view::Role;

/// How many entries a catch-up sends at once.
const BATCH: usize = 64;

impl Group {
    /// Sends every follower the entries that it has not been sent yet.
    pub(crate) fn stream_to_all(&mut self, ctx: GroupCtx<'_, '_>) {
        let me = self.id;
        for follower in ctx.structure.replicas().filter(|follower| *follower != me) {
            self.stream(follower, ctx);
        }
    }

    /// Sends a follower the entries that it has not been sent yet.
    pub(crate) fn stream(&mut self, follower: NodeId, ctx: GroupCtx<'_, '_>) {
        loop {
            let sendable = self.sendable(ctx);
            let progress = &self.leading.progress[usize::from(follower.0)];
            let nothing_new = progress.next > sendable && !progress.probing;
            if nothing_new || (progress.probing && progress.out) {
                return;
            }
            if progress.next <= self.trimmed {
                return self.send_snapshot(follower, ctx);
            }
            let previous = self.position(progress.next - 1);
            let until = sendable.max(previous.index) as usize;
            let rest = self.log.range(previous.index as usize..until);
            let entries: SmallVec<Entry, 1> = rest.take(BATCH).copied().collect();
            let (committed, attempt) = (self.committed, progress.attempt);
            let progress = &mut self.leading.progress[usize::from(follower.0)];
            progress.next += entries.len() as u32;
            progress.out = true;
            let first_out =
                progress.probing || progress.matched + 1 + entries.len() as u32 >= progress.next;
            self.send(
                follower,
                Body::Append {
                    previous,
                    entries,
                    committed,
                    attempt,
                    has_many_no_ops: confirms_by_write(ctx),
                },
                ctx,
            );
            if first_out {
                self.expect_answer(follower, 0, ctx);
            }
        }
    }

    /// How many entries may be sent.
    fn sendable(&self, ctx: GroupCtx<'_, '_>) -> u32 {
        if self.sends_from_disk(ctx) {
            self.persisted
        } else {
            self.length()
        }
    }

    /// A leader that goes on after a restart sends only what is on its disk. Otherwise a crash could remove an entry that it
    /// has sent, and it would give the same position to another write. So does one that took its epoch itself,
    /// because a crash could make it take that epoch again.
    pub(crate) fn sends_from_disk(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.ignores_newer_epochs(ctx.structure, ctx.settings) || self.has_taken_epoch(ctx)
    }

    /// Sends a snapshot to a follower that needs trimmed entries: everything that reads show here, at once.
    fn send_snapshot(&mut self, follower: NodeId, ctx: GroupCtx<'_, '_>) {
        // Only entries that reads show are trimmed, so these are all that the follower needs.
        let shown = self.log.range(0..self.applied as usize);
        let entries: Arc<[Entry]> = shown.copied().collect();
        let progress = &mut self.leading.progress[usize::from(follower.0)];
        progress.next = self.applied + 1;
        progress.probing = true;
        progress.out = true;
        progress.snapshot_at = Some(ctx.now);
        let (committed, attempt) = (self.committed, progress.attempt);
        self.send(
            follower,
            Body::Snapshot {
                entries,
                committed,
                attempt,
            },
            ctx,
        );
        self.expect_answer(follower, ctx.settings.snapshot_us, ctx);
    }

    /// Sets the timer after which unacknowledged entries are sent again. The wait begins when the last of them has
    /// left.
    pub(crate) fn expect_answer(&self, follower: NodeId, takes_us: u64, ctx: GroupCtx<'_, '_>) {
        let patience_us = takes_us + ctx.patience_us((self.id, follower, self.partition));
        ctx.set_timer(Timer::Resend(self.partition, follower), patience_us);
    }

    pub(crate) fn resend(&mut self, follower: NodeId, ctx: GroupCtx<'_, '_>) {
        if self.role == Role::Leader {
            self.stream_from(follower, None, ctx);
        }
    }

    /// Sends again, from `next` or from the first entry that was not acknowledged, and checks whether the logs agree
    /// there.
    fn stream_from(&mut self, follower: NodeId, next: Option<u32>, ctx: GroupCtx<'_, '_>) {
        let progress = &mut self.leading.progress[usize::from(follower.0)];
        progress.next = next.unwrap_or(progress.matched + 1);
        progress.probing = true;
        progress.out = false;
        progress.attempt += 1;
        self.stream(follower, ctx);
    }

    /// The follower's log differs at the place that was tried. In the ordinary stream this means that a message is
    /// missing, and the resend timer handles that. While probing, the follower says where to try next.
    pub(crate) fn on_append_rejected(
        &mut self,
        follower: NodeId,
        try_after: u32,
        asks: bool,
        ctx: GroupCtx<'_, '_>,
    ) {
        let length = self.length();
        let progress = &mut self.leading.progress[usize::from(follower.0)];
        let patience_us = (ctx.settings.resend_us + ctx.settings.snapshot_us) as i64;
        let snapshot_under_way = progress
            .snapshot_at
            .is_some_and(|at| ctx.now.0 - at.0 < patience_us);
        if snapshot_under_way || !(asks || progress.probing) {
            return self.hear_from(follower, ctx);
        }
        let has = try_after.min(length);
        // If it has acknowledged more than that, it has lost its disk since.
        progress.matched = progress.matched.min(has);
        progress.received = progress.received.min(has);
        progress.applied = progress.applied.min(has);
        self.stream_from(follower, Some(has + 1), ctx);
        self.hear_from(follower, ctx);
    }

    /// Trims the log to the length that the settings ask for, but only entries that reads show.
    pub(crate) fn trim(&mut self, ctx: GroupCtx<'_, '_>) {
        let Some(keeps) = ctx.settings.log_keeps else {
            return;
        };
        let upto = self.length().saturating_sub(keeps).min(self.applied);
        if upto > self.trimmed {
            self.trimmed = upto;
            let (node, partition, position) = (self.id, self.partition, self.position(upto));
            ctx.note(Kind::Trimmed {
                node,
                partition,
                position,
            });
        }
    }
}
