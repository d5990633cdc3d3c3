//! Knobs (controls of the settings panel) for backups.
//!
//! `ctx.declared_knobs` builds the standard knob of each given setting, and skips those that have no effect.

use replication::scenario::fields;
use text::msg;

use super::context::KnobContext;
use super::knob::Knob;

pub fn group(ctx: &KnobContext) -> Knob {
    let backups = ctx.settings.backups;
    // The slider shows 0 while backups are off.
    let every_ms = backups.map_or(0, |backups| backups.every_us / 1000);
    let mut knobs = vec![ctx.knob_with_value(&fields::BACKUP_EVERY_MS, every_ms)];
    if backups.is_some() {
        knobs.extend(ctx.declared_knobs(&[
            &fields::BACKUP_KEEP,
            &fields::BACKUP_FAILING,
            &fields::BACKUP_POINT_IN_TIME,
        ]));
    }
    Knob::Group(msg!(context: "group of settings", "Backups"), knobs)
}
