//! Hinted handoff: versions that are kept for a replica that is down, until it is back or they are too old.

use crate::primitives::ids::{NodeId, OpId};
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::leaderless::hint_store::Hint;
use crate::protocol::leaderless::store::{DroppedOne, KeptOne};
use crate::protocol::leaderless::tombstones::left_us;
use crate::protocol::leaderless::wire::{About, Leg, Sent};
use crate::protocol::leaderless::{Envelope, Leaderless, StoreChange, Timer, failure_detector};
use crate::protocol::{Ctx, Disk};
use crate::scenario::Settings;
use crate::trace::Kind;

impl Leaderless {
    /// Persists a hint. If the hint counts for a write, its coordinator is told.
    pub(super) fn keep_hint(
        &mut self,
        sent: Sent,
        home: NodeId,
        coordinator: Option<NodeId>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let Sent {
            about: About { op, key, write },
            versions,
        } = sent;
        debug_assert!(
            ctx.structure.copies_of(key).any(|copy| copy == home),
            "a hint is for a copy of its key"
        );
        if let Some(write) = write {
            let hint = Hint {
                home,
                op,
                key,
                write,
                versions,
                since: ctx.now,
            };
            ctx.persist(StoreChange::Keep(KeptOne { hint, coordinator }));
        }
    }

    /// A hint is on its disk.
    pub(super) fn hint_kept(&mut self, kept: KeptOne, ctx: &mut Ctx<'_, Self>) {
        let KeptOne {
            hint:
                Hint {
                    home,
                    op,
                    key,
                    write,
                    ..
                },
            coordinator,
        } = kept;
        let is_first = !self.has_hints_for(home);
        // A hint that comes again is not recorded.
        if !self.disk.hints.contains(home, op) {
            ctx.note(Kind::HintKept {
                node: self.id,
                home,
                key,
                write,
            });
        }
        self.disk.apply(&StoreChange::Keep(kept));
        if is_first && !self.detector.is_doubted(home) {
            ctx.set_timer(
                Timer::Ping(home),
                failure_detector::ping_after_us(ctx.settings),
            );
        }
        match coordinator {
            Some(coordinator) if coordinator == self.id => self.count_ack(home, op, ctx),
            Some(coordinator) => {
                let about = About {
                    op,
                    key,
                    write: Some(write),
                };
                ctx.send(coordinator, Envelope(Leg::Hinted(about, home)));
            }
            None => {}
        }
    }

    /// Called when this replica starts. Plans pings to the replicas for which it keeps hints, since they may be up.
    pub(super) fn resume_hinted_handoff(&mut self, ctx: &mut Ctx<'_, Self>) {
        for home in ctx
            .structure
            .replicas()
            .filter(|home| self.has_hints_for(*home))
        {
            ctx.set_timer(
                Timer::Ping(home),
                failure_detector::ping_after_us(ctx.settings),
            );
        }
    }

    /// A replica is up. Sends it the hints that are kept for it.
    pub(super) fn hand_off(&mut self, home: NodeId, ctx: &mut Ctx<'_, Self>) {
        for hint in self.disk.hints.of(home) {
            if is_expired(hint, ctx.now, ctx.settings) {
                continue;
            }
            // This leaves time for an answer, before the replica is pinged and gets the same hints again.
            let patience_us = ctx
                .settings
                .client_timeout_us
                .max(failure_detector::ping_after_us(ctx.settings));
            ctx.set_timer(Timer::Ping(home), patience_us);
            let about = About {
                op: hint.op,
                key: hint.key,
                write: Some(hint.write),
            };
            let versions = hint.versions.clone();
            // A hint is sent until it is acknowledged. The time since it was kept makes each attempt a different
            // message.
            let kept_us = ctx.now.0.wrapping_sub(hint.since.0);
            let attempt = (kept_us / failure_detector::PING_MIN_US as i64) as u32;
            ctx.send(
                home,
                Envelope(Leg::Handoff(Sent { about, versions }, attempt)),
            );
        }
    }

    /// Drops hints that it has kept for too long.
    pub(super) fn expire_hints(&mut self, home: NodeId, ctx: &mut Ctx<'_, Self>) {
        let (hints, settings) = (&self.disk.hints, ctx.settings);
        let drops_all = defect::is(ctx.structure, Defect::HintDropped);
        let expired =
            if drops_all || hints.has_deletions() && settings.tombstone_expires_us.is_some() {
                let is_over = |hint: &&Hint| drops_all || is_expired(hint, ctx.now, settings);
                hints.of(home).filter(is_over).map(|hint| hint.op).collect()
            } else {
                hints.kept_until(home, last_expired(ctx.now, settings))
            };
        for op in expired {
            self.drop_hint(home, op, true, ctx);
        }
    }

    /// Drops a hint that is delivered, or too old.
    pub(super) fn drop_hint(
        &mut self,
        home: NodeId,
        op: OpId,
        expired: bool,
        ctx: &mut Ctx<'_, Self>,
    ) {
        if self.disk.hints.contains(home, op) {
            ctx.persist(StoreChange::Drop(DroppedOne { home, op, expired }));
        }
    }

    /// A hint is gone from its disk.
    pub(super) fn hint_dropped(&mut self, dropped: DroppedOne, ctx: &mut Ctx<'_, Self>) {
        let DroppedOne { home, op, expired } = dropped;
        if let Some(Hint { key, write, .. }) = self.disk.hints.remove(home, op) {
            ctx.note(Kind::HintGone {
                node: self.id,
                home,
                key,
                write,
                expired,
            });
        }
    }

    /// Whether it keeps hints for a replica.
    pub(super) fn has_hints_for(&self, home: NodeId) -> bool {
        self.disk.hints.has_some_for(home)
    }
}

/// Whether a hint is too old, or holds a deletion whose tombstone has expired.
fn is_expired(hint: &Hint, now: LocalTime, settings: &Settings) -> bool {
    let mut versions = hint.versions.iter();
    if versions.any(|held| matches!(left_us(held, now, settings), Some((0, _)))) {
        return true;
    }
    hint.since <= last_expired(now, settings)
}

/// Hints that were kept at this time or before it are too old.
fn last_expired(now: LocalTime, settings: &Settings) -> LocalTime {
    LocalTime(now.0.saturating_sub_unsigned(settings.hint_expires_us))
}
