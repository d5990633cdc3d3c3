//! Knobs (controls of the settings panel) for a single leader's replication log: what it carries, when a write becomes visible,
//! and how many entries it keeps.
//! `ctx.declared_knobs` builds the standard knob of each given setting, and skips those that have no effect. A knob is *featured*
//! if the open scenario lists its setting as one to try.

use replication::primitives::ids::NodeId;
use replication::scenario::fields;
use serde_json::Value as Json;
use text::{msg, tr};

use super::context::{KnobContext, OptionSet};
use super::knob::{Knob, KnobChange, Switch};

pub fn group(ctx: &KnobContext) -> Knob {
    let mut knobs = ctx.declared_knobs(&[&fields::STREAM]);
    if ctx.has_effect(&fields::UPGRADED) {
        let replicas = ctx.structure().replicas();
        knobs.extend(replicas.map(|node| upgraded_switch(ctx, node)));
    }
    let visible = fields::VISIBLE.name_of(ctx.settings.visible);
    knobs.push(Knob::Choice(
        ctx.choice(&fields::VISIBLE, visible.unwrap_or_default()),
    ));
    knobs.extend(ctx.declared_knobs(&[
        &fields::DISK_MS,
        &fields::FLUSH_MS,
        &fields::APPLY_MS,
        &fields::LOG_KEEPS,
        &fields::SNAPSHOT_MS,
    ]));
    // The protocol's optional settings, except for those about the network.
    knobs.extend(ctx.option_knobs(OptionSet::NonNetwork));
    Knob::Group(msg!(context: "group of settings", "Log and disks"), knobs)
}

/// A switch for whether a replica has another storage version.
fn upgraded_switch(ctx: &KnobContext, node: NodeId) -> Knob {
    let names = &ctx.scenario.names;
    // The setting is a bit set here, and a list of names in JSON. A click writes the list with this replica toggled.
    let upgraded_mask = ctx.settings.upgraded;
    let toggled_mask = upgraded_mask ^ node.bit();
    let replicas = ctx.structure().replicas();
    let toggled = replicas.filter(|other| toggled_mask & other.bit() != 0);
    let toggled: Vec<Json> = toggled
        .map(|other| names.nodes[usize::from(other.0)].as_str().into())
        .collect();
    Knob::Switch(Switch {
        id: format!("upgraded-{}", node.0),
        name: tr!(
            "{replica} has the new storage version",
            replica = names.node(node)
        ),
        is_on: upgraded_mask & node.bit() != 0,
        note: "",
        is_featured: ctx.features(&fields::UPGRADED),
        change: KnobChange::for_field(&fields::UPGRADED, toggled),
    })
}
