//! The leader's replication stream to each follower: batches, retransmissions and snapshots.
//!
//! While the leader is *probing* for the index where a follower's log diverges, it sends one message at a time.
//! For each follower, `Progress` has `matched`, the last index that it has acknowledged, and `next`, the next one to send.

use std::sync::Arc;

use smallvec::SmallVec;

use crate::primitives::ids::NodeId;
use crate::protocol::single_leader::log::Entry;
use crate::protocol::single_leader::{Body, Group, GroupCtx, Timer};
use crate::scenario::LeaderReads;
use crate::trace::Kind;
use crate::view::Role;

/// The maximum number of entries in one message.
const BATCH_MAX: usize = 64;

/// Whether a leader appends a no-op for each read that it confirms.
pub(crate) fn confirms_by_write(ctx: GroupCtx<'_, '_>) -> bool {
    ctx.settings.options.confirms_by_write && ctx.settings.leader_reads == LeaderReads::Confirmed
}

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
            if nothing_new || (progress.probing && progress.probe_in_flight) {
                return;
            }
            if progress.next <= self.trimmed {
                return self.send_snapshot(follower, ctx);
            }
            let previous = self.position(progress.next - 1);
            let until = sendable.max(previous.index) as usize;
            let unsent = self.log.range(previous.index as usize..until);
            let entries: SmallVec<Entry, 1> = unsent.take(BATCH_MAX).copied().collect();
            let (committed, attempt) = (self.committed, progress.attempt);
            let progress = &mut self.leading.progress[usize::from(follower.0)];
            progress.next += entries.len() as u32;
            progress.probe_in_flight = true;
            // If earlier entries are still unacknowledged, the resend timer is already running for them.
            let all_earlier_are_acked =
                progress.matched + 1 + entries.len() as u32 >= progress.next;
            let is_only_in_flight = progress.probing || all_earlier_are_acked;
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
            if is_only_in_flight {
                let transfer_us = 0;
                self.set_resend_timer(follower, transfer_us, ctx);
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

    /// Whether the leader sends only persisted entries. It must if it could lead the same epoch again after a crash: because it
    /// ignores newer epochs and keeps leading, or because it assigned the epoch to itself. Otherwise the crash could remove an
    /// entry that it has sent, and it would reuse the position for another write.
    pub(crate) fn sends_from_disk(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.ignores_newer_epochs(ctx.structure, ctx.settings) || self.has_self_assigned_epoch(ctx)
    }

    /// Sends the applied prefix of the log as a snapshot, to a follower that needs trimmed entries.
    fn send_snapshot(&mut self, follower: NodeId, ctx: GroupCtx<'_, '_>) {
        // Only applied entries are trimmed, so these are all that the follower needs.
        let applied = self.log.range(0..self.applied as usize);
        let entries: Arc<[Entry]> = applied.copied().collect();
        let progress = &mut self.leading.progress[usize::from(follower.0)];
        progress.next = self.applied + 1;
        progress.probing = true;
        progress.probe_in_flight = true;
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
        self.set_resend_timer(follower, ctx.settings.snapshot_us, ctx);
    }

    /// Sets the timer after which unacknowledged entries are sent again. The wait begins when the last of them has
    /// left.
    pub(crate) fn set_resend_timer(
        &self,
        follower: NodeId,
        transfer_us: u64,
        ctx: GroupCtx<'_, '_>,
    ) {
        let timeout_us = transfer_us + ctx.resend_timeout_us((self.id, follower, self.partition));
        ctx.set_timer(Timer::Resend(self.partition, follower), timeout_us);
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
        progress.probe_in_flight = false;
        progress.attempt += 1;
        self.stream(follower, ctx);
    }

    /// Handles a follower's rejection. Outside probing, it means that a message is missing, which the resend timer handles. While
    /// probing, the follower says where to try next. So does a restarted follower, unasked, with `is_catch_up`.
    pub(crate) fn on_append_rejected(
        &mut self,
        follower: NodeId,
        try_after: u32,
        is_catch_up: bool,
        ctx: GroupCtx<'_, '_>,
    ) {
        let length = self.length();
        let progress = &mut self.leading.progress[usize::from(follower.0)];
        let timeout_us = (ctx.settings.resend_us + ctx.settings.snapshot_us) as i64;
        let snapshot_under_way = progress
            .snapshot_at
            .is_some_and(|at| ctx.now.0 - at.0 < timeout_us);
        if snapshot_under_way || !(is_catch_up || progress.probing) {
            return self.note_follower_contact(follower, ctx);
        }
        let follower_length = try_after.min(length);
        // If it has acknowledged more than that, it has lost its disk since.
        progress.matched = progress.matched.min(follower_length);
        progress.received = progress.received.min(follower_length);
        progress.applied = progress.applied.min(follower_length);
        self.stream_from(follower, Some(follower_length + 1), ctx);
        self.note_follower_contact(follower, ctx);
    }

    /// Trims the log to the length that the settings ask for, but only applied entries.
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
