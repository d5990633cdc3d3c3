//! Tombstones: what a deletion leaves behind, so that an older value does not come back. They expire.
//!
//! A replica drops a tombstone some time after the deletion's timestamp, by its own clock. By then every copy should have it. A
//! copy that was down all this time still has the old value, and spreads it to the others.
//!
//! A `Held` is a value with its version. A tombstone is one whose value is `Absent`. `Siblings` are the versions of one key.

use crate::primitives::ids::{Held, KeyId, Value, Version};
use crate::primitives::time::LocalTime;
use crate::protocol::Ctx;
use crate::protocol::leaderless::siblings::{Siblings, copied};
use crate::protocol::leaderless::store::tombstone_gone;
use crate::protocol::leaderless::{Leaderless, StoreChange, Timer};
use crate::scenario::{Settings, Versions};

/// How long a tombstone is still kept, in microseconds, and its version. `None` if this is no tombstone, or if it
/// never expires. Version vectors have no time, so tombstones with them never expire.
pub(super) fn left_us(held: &Held, now: LocalTime, settings: &Settings) -> Option<(u64, Version)> {
    let expires_us = settings.tombstone_expires_us?;
    match (held.value, held.version) {
        (Value::Absent, Some(version @ Version::Stamp { at_us, .. })) => {
            let left_us = at_us.saturating_add_unsigned(expires_us) - now.0;
            Some((left_us.max(0) as u64, version))
        }
        _ => None,
    }
}

impl Leaderless {
    /// This replica's versions of a key, for a read or a repair.
    ///
    /// A scenario may give a key an initial value, which has no version and which every write supersedes. It is returned only if
    /// tombstones expire, because only then can another replica lose it without having a newer version in its place.
    #[inline]
    pub(super) fn versions(&self, key: KeyId, ctx: &Ctx<'_, Self>) -> Siblings {
        let held = &self.disk.held[usize::from(key.0)];
        if held.is_empty()
            && ctx.settings.tombstone_expires_us.is_some()
            && ctx.structure.versions == Versions::Timestamps
            && ctx.settings.options.first_value(key) != Value::Absent
            && !self.disk.is_replacement
            && !self.disk.forgotten.contains(key)
            && ctx.structure.copies_of(key).any(|copy| copy == self.id)
        {
            let initial_value = ctx.settings.options.or_first(key, Held::default());
            return copied(&[initial_value]);
        }
        copied(held)
    }

    /// Sets the timer for the next tombstone that expires.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn schedule_tombstone_expiry(&self, ctx: &mut Ctx<'_, Self>) {
        if ctx.settings.tombstone_expires_us.is_none() {
            return;
        }
        let all_versions = self.disk.held.iter().flatten();
        let remaining = all_versions.filter_map(|held| left_us(held, ctx.now, ctx.settings));
        if let Some((left_us, _)) = remaining.min_by_key(|(left_us, _)| *left_us) {
            ctx.set_timer(Timer::Tombstones, left_us);
        }
    }

    /// Drops the tombstones that are old enough.
    pub(super) fn drop_tombstones(&self, ctx: &mut Ctx<'_, Self>) {
        let mut has_dropped = false;
        for (key, versions) in self.disk.held.iter().enumerate() {
            let expired = versions.iter().find_map(|held| {
                let (left_us, version) = left_us(held, ctx.now, ctx.settings)?;
                (left_us == 0).then_some(version)
            });
            if let Some(version) = expired {
                ctx.persist(StoreChange::DropTombstone(KeyId(key as u8), version));
                has_dropped = true;
            }
        }
        // After a drop, `on_tombstone_dropped` sets the next timer. Without one, the settings have changed and this one fired early.
        if !has_dropped {
            self.schedule_tombstone_expiry(ctx);
        }
    }

    /// Called when a tombstone's removal is on disk.
    pub(super) fn on_tombstone_dropped(
        &mut self,
        key: KeyId,
        version: Version,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let dropped = self.disk.forget(key, version);
        if let Some(record) = dropped.and_then(|held| tombstone_gone(self.id, key, &held)) {
            ctx.note(record);
        }
        self.schedule_tombstone_expiry(ctx);
    }
}
