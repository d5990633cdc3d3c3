//! Hinted handoff: a node keeps writes for a replica that is down, their *home*, until it is back or they expire.
//!
//! Such a write is a *hint*. The node pings the home, and hands the hints off when it answers. With a sloppy quorum, a stored
//! hint counts towards the write quorum in place of the home's own acknowledgement.

use crate::primitives::ids::{NodeId, OpId};
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::leaderless::hint_store::Hint;
use crate::protocol::leaderless::store::{DroppedHint, NewHint};
use crate::protocol::leaderless::tombstones::left_us;
use crate::protocol::leaderless::wire::{Body, Payload, Subject};
use crate::protocol::leaderless::{Envelope, Leaderless, StoreChange, Timer, failure_detector};
use crate::protocol::{Ctx, Disk};
use crate::scenario::Settings;
use crate::trace::Kind;

impl Leaderless {
    /// Persists a hint. `coordinator` is set if the hint counts towards the write's quorum, and is told once it is on disk.
    pub(super) fn keep_hint(
        &mut self,
        payload: Payload,
        home: NodeId,
        coordinator: Option<NodeId>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let Payload {
            subject: Subject { op, key, write },
            versions,
        } = payload;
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
            ctx.persist(StoreChange::KeepHint(NewHint { hint, coordinator }));
        }
    }

    /// Called when a hint is on disk.
    pub(super) fn on_hint_persisted(&mut self, new_hint: NewHint, ctx: &mut Ctx<'_, Self>) {
        let Hint {
            home,
            op,
            key,
            write,
            ..
        } = new_hint.hint;
        let coordinator = new_hint.coordinator;
        let is_first = !self.has_hints_for(home);
        // A duplicate gets no trace record.
        if !self.disk.hints.contains(home, op) {
            ctx.note(Kind::HintKept {
                node: self.id,
                home,
                key,
                write,
            });
        }
        self.disk.apply(&StoreChange::KeepHint(new_hint));
        // A home that is considered down is already being pinged.
        if is_first && !self.detector.is_down(home) {
            ctx.set_timer(
                Timer::Ping(home),
                failure_detector::ping_after_us(ctx.settings),
            );
        }
        match coordinator {
            Some(coordinator) if coordinator == self.id => self.count_ack(home, op, ctx),
            Some(coordinator) => {
                let subject = Subject {
                    op,
                    key,
                    write: Some(write),
                };
                ctx.send(coordinator, Envelope(Body::Hinted(subject, home)));
            }
            None => {}
        }
    }

    /// Called at a restart. Schedules pings to the homes of the stored hints, since they may be up.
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

    /// Sends a replica that is up the hints that are kept for it.
    pub(super) fn hand_off(&mut self, home: NodeId, ctx: &mut Ctx<'_, Self>) {
        for hint in self.disk.hints.for_home(home) {
            if is_expired(hint, ctx.now, ctx.settings) {
                continue;
            }
            // Postpones the next ping, which would send the same hints again, so that the home has time to acknowledge them.
            let timeout_us = ctx
                .settings
                .client_timeout_us
                .max(failure_detector::ping_after_us(ctx.settings));
            ctx.set_timer(Timer::Ping(home), timeout_us);
            let subject = Subject {
                op: hint.op,
                key: hint.key,
                write: Some(hint.write),
            };
            let versions = hint.versions.clone();
            // A hint is sent until it is acknowledged. The attempt's number is derived from its age, so each attempt has another.
            let age_us = ctx.now.0.wrapping_sub(hint.since.0);
            let attempt = (age_us / failure_detector::PING_MIN_US as i64) as u32;
            ctx.send(
                home,
                Envelope(Body::Handoff(Payload { subject, versions }, attempt)),
            );
        }
    }

    /// Drops the expired hints for a replica.
    pub(super) fn expire_hints(&mut self, home: NodeId, ctx: &mut Ctx<'_, Self>) {
        let (hints, settings) = (&self.disk.hints, ctx.settings);
        // A bug that only tests inject.
        let drops_all = defect::is_active(ctx.structure, Defect::HintDropped);
        // A hint that holds a deletion also expires with its tombstone, so the hint's age alone does not decide.
        let has_expiring_deletions =
            hints.has_deletions() && settings.tombstone_expires_us.is_some();
        let expired = if drops_all || has_expiring_deletions {
            let should_drop = |hint: &&Hint| drops_all || is_expired(hint, ctx.now, settings);
            hints
                .for_home(home)
                .filter(should_drop)
                .map(|hint| hint.op)
                .collect()
        } else {
            hints.stored_until(home, expiry_cutoff(ctx.now, settings))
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
            ctx.persist(StoreChange::DropHint(DroppedHint { home, op, expired }));
        }
    }

    /// Called when a hint's removal is on disk.
    pub(super) fn on_hint_dropped(&mut self, dropped: DroppedHint, ctx: &mut Ctx<'_, Self>) {
        let DroppedHint { home, op, expired } = dropped;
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

    pub(super) fn has_hints_for(&self, home: NodeId) -> bool {
        self.disk.hints.has_any_for(home)
    }
}

/// Whether a hint is too old, or holds a deletion whose tombstone has expired.
fn is_expired(hint: &Hint, now: LocalTime, settings: &Settings) -> bool {
    let mut versions = hint.versions.iter();
    if versions.any(|held| matches!(left_us(held, now, settings), Some((0, _)))) {
        return true;
    }
    hint.since <= expiry_cutoff(now, settings)
}

/// Hints that were kept at this time or before it are too old.
fn expiry_cutoff(now: LocalTime, settings: &Settings) -> LocalTime {
    LocalTime(now.0.saturating_sub_unsigned(settings.hint_expires_us))
}
