//! Knobs (controls of the settings panel) for chain replication, which is a variant of the single-leader protocol.
//!
//! `ctx.declared_knobs` builds the standard knob of each given setting, and skips those that have no effect. A knob is *featured*
//! if the open scenario lists its setting as one to try.

use replication::scenario::fields;
use text::{msg, tr};

use super::context::KnobContext;
use super::failover;
use super::knob::{Knob, KnobChange, Switch};
use crate::scenario_changes::reshape::Reshape;

/// The switch that turns chain replication on or off.
pub fn switch(ctx: &KnobContext) -> Knob {
    let is_on = ctx.scenario.is_chain();
    Knob::Switch(Switch {
        id: "chain".to_owned(),
        name: tr!("The copies form a chain").to_owned(),
        is_on,
        note: tr!(
            "Chain replication: each copy passes a write to the next. The last one says “done”, and answers reads. Starts a new run."
        ),
        is_featured: ctx.features(&fields::CHAIN),
        change: KnobChange::Reshape(Reshape::Chain(!is_on)),
    })
}

/// The panel's groups "Failover" and "Disks", with the few settings that a chain has.
pub fn groups(ctx: &KnobContext) -> Vec<Knob> {
    let mut failover_knobs = failover::timer_knobs(ctx);
    failover_knobs.extend(ctx.declared_knobs(&[&fields::NOTICE_CRASHES]));
    failover_knobs.extend(failover::manager_region(ctx));
    let disk_knobs = ctx.declared_knobs(&[&fields::DISK_MS, &fields::FLUSH_MS, &fields::APPLY_MS]);
    vec![
        Knob::Group(
            msg!(context: "group of settings", "Failover"),
            failover_knobs,
        ),
        Knob::Group(msg!(context: "group of settings", "Disks"), disk_knobs),
    ]
}
