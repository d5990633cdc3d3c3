//! Knobs (controls of the settings panel) for multi-leader replication: conflict resolution, topology and the routing of writes.
//!
//! `ctx.declared_knobs` builds the standard knob of each given setting, and skips those that have no effect.

use replication::scenario::fields;
use text::msg;

use super::context::{KnobContext, OptionSet};
use super::knob::Knob;

/// The knobs for the panel's group "Writes".
pub fn write_knobs(ctx: &KnobContext) -> Vec<Knob> {
    ctx.declared_knobs(&[
        &fields::CONFLICTS,
        &fields::TOPOLOGY,
        &fields::CAUSAL_DELIVERY,
        &fields::WRITE_TO_HOME,
    ])
}

/// The panel's groups "Disks" and "Failover", with the settings that multi-leader replication has.
pub fn groups(ctx: &KnobContext) -> Vec<Knob> {
    let mut disks = ctx.declared_knobs(&[&fields::DISK_MS, &fields::FLUSH_MS, &fields::APPLY_MS]);
    // The protocol's optional settings, except for those about the network.
    disks.extend(ctx.option_knobs(OptionSet::NonNetwork));
    let mut groups = vec![Knob::Group(
        msg!(context: "group of settings", "Disks"),
        disks,
    )];
    let timers = super::failover::timer_knobs(ctx);
    if !timers.is_empty() {
        groups.push(Knob::Group(
            msg!(context: "group of settings", "Failover"),
            timers,
        ));
    }
    groups
}
