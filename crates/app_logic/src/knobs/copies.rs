//! Knobs (controls of the settings panel) for the number of replicas, the quorum sizes and the partitions.
//!
//! On the screen, a *copy* is a replica. `count_slider` takes an ID, a name, the range `(min, max)`, the current value, and the
//! change for each value. A `Reshape` changes the scenario's structure. A knob is *featured* if the open scenario lists its
//! setting as one to try.

use replication::scenario::fields::{self, Field};
use replication::scenario::{ProtocolKind, limits};
use serde_json::{Value as Json, json};
use text::{msg, tr};

use super::context::KnobContext;
use super::knob::{Knob, KnobChange, Note, NoteKind, Slider, Switch, count_slider};
use crate::scenario_changes::reshape::Reshape;

/// The most replicas that a scenario can have.
const COPIES_MAX: u32 = *limits::NODES.end() as u32;

pub fn group(ctx: &KnobContext) -> Knob {
    match ctx.protocol() {
        ProtocolKind::MultiLeader => multi_leader_group(ctx),
        ProtocolKind::Leaderless => leaderless_group(ctx),
        ProtocolKind::SingleLeader => single_leader_group(ctx),
    }
}

fn single_leader_group(ctx: &KnobContext) -> Knob {
    let structure = ctx.structure();
    // An exercise (a scenario with a goal) may begin with a single copy. Its slider always starts at 1. Otherwise the minimum would
    // follow the value, and the thumb would stay at the left end for both 1 and 2 copies.
    let copies_min = if ctx.scenario.goal.is_some() { 1 } else { 2 };
    let mut knobs = vec![Knob::Slider(Slider {
        note: Some(tr!("The leader is one of them.").to_owned()),
        ..copies_slider(ctx, copies_min, structure.nodes)
    })];
    if structure.keys > 1 && !ctx.scenario.is_chain() {
        knobs.extend(partition_knobs(ctx));
    }
    Knob::Group(msg!(context: "group of settings", "Copies"), knobs)
}

fn leaderless_group(ctx: &KnobContext) -> Knob {
    let (structure, settings) = (ctx.structure(), &ctx.settings);
    let n = structure.copies;
    // Spare nodes are those beyond the N replicas of a key. The slider offers up to 6, or as many as there are already.
    let spare = u32::from(structure.nodes - n);
    let spare_max = (COPIES_MAX - u32::from(n)).min(6).max(spare);
    let set_spare = |spare: u32| KnobChange::Reshape(Reshape::Spare(spare.into()));
    let quorums_overlap = settings.quorums_overlap(structure) && !settings.sloppy;
    Knob::Group(msg!(context: "group of settings", "Copies"),
        vec![
            Knob::Slider(copies_slider(ctx, 1, n)),
            Knob::Slider(Slider {
                starts_new_run: true,
                note: Some(tr!("Nodes that hold copies of other keys. They can stand in under a sloppy quorum.").to_owned()),
                ..count_slider("spare", tr!("Other nodes"), (0, spare_max), spare, set_spare)
            }),
            quorum_slider(ctx, "write-quorum", tr!("Copies for a write (W)"), &fields::W, n),
            quorum_slider(ctx, "read-quorum", tr!("Copies for a read (R)"), &fields::R, n),
            Knob::Note(Note {
                kind: if quorums_overlap { NoteKind::Overlap } else { NoteKind::Miss },
                text: narration::explain_quorums(settings, structure),
            }),
        ],
    )
}

/// The slider for the number of copies: at least `min`, at least one in each region, and currently `n`.
fn copies_slider(ctx: &KnobContext, min: u32, n: u8) -> Slider {
    let change = |n: u32| KnobChange::Reshape(Reshape::Copies(n.into()));
    let min = min.max(ctx.structure().regions.into()).min(n.into());
    Slider {
        starts_new_run: true,
        is_featured: ctx.features_any(&[fields::NODES.pointer, fields::COPIES.pointer]),
        ..count_slider(
            "copies",
            tr!("Copies N"),
            (min, COPIES_MAX),
            n.into(),
            change,
        )
    }
}

/// The slider for W or R: how many of the `n` copies a request waits for.
fn quorum_slider(ctx: &KnobContext, id: &str, name: &str, field: &Field, n: u8) -> Knob {
    let value = match field.name() {
        "w" => ctx.settings.w,
        _ => ctx.settings.r,
    };
    let change = |count: u32| KnobChange::for_field(field, count);
    Knob::Slider(Slider {
        is_featured: ctx.features(field),
        ..count_slider(id, name, (1, n.into()), value.into(), change)
    })
}

/// The sliders for the number of regions, and for the number of nodes in each.
fn multi_leader_group(ctx: &KnobContext) -> Knob {
    let structure = ctx.structure();
    let regions = u64::from(structure.regions);
    let per_region = u64::from(structure.nodes).div_ceil(regions);
    let set_regions = |regions: u32| {
        let regions = u64::from(regions);
        let nodes = (regions * per_region).min(COPIES_MAX.into());
        KnobChange::Reshape(Reshape::Regions(regions, nodes))
    };
    let set_per_region = |per_region: u32| {
        let nodes = regions * u64::from(per_region);
        KnobChange::Reshape(Reshape::Regions(regions, nodes))
    };
    let per_region_max = (u64::from(COPIES_MAX) / regions).max(per_region) as u32;
    Knob::Group(
        msg!(context: "group of settings", "Copies"),
        vec![
            Knob::Slider(Slider {
                starts_new_run: true,
                is_featured: ctx.features_any(&["/regions"]),
                note: Some(tr!("Each has a leader.").to_owned()),
                ..count_slider(
                    "regions",
                    tr!(context: "name of a setting", "Regions"),
                    (2, 6),
                    regions as u32,
                    set_regions,
                )
            }),
            Knob::Slider(Slider {
                starts_new_run: true,
                note: Some(tr!("The leader and its followers there.").to_owned()),
                ..count_slider(
                    "each-region",
                    tr!("Copies in each"),
                    (1, per_region_max),
                    per_region as u32,
                    set_per_region,
                )
            }),
        ],
    )
}

/// With several keys: the number of logs that the keys are spread over.
fn partition_knobs(ctx: &KnobContext) -> Vec<Knob> {
    let structure = ctx.structure();
    let partitions_max = u32::from(structure.partitions.max(structure.keys)).min(8);
    let value = u32::from(structure.partitions);
    let change = |partitions: u32| KnobChange::for_field(&fields::PARTITIONS, partitions);
    let slider = Knob::Slider(Slider {
        starts_new_run: true,
        is_featured: ctx.features(&fields::PARTITIONS),
        note: Some(
            tr!("Keys are spread over this many logs, and each log is copied at its own pace.")
                .to_owned(),
        ),
        ..count_slider(
            "partitions",
            tr!(context: "name of a setting", "Partitions"),
            (1, partitions_max),
            value,
            change,
        )
    });
    if !ctx.has_effect(&fields::TOGETHER) {
        return vec![slider];
    }
    let is_on = matches!(ctx.value(&fields::TOGETHER), Json::Array(groups) if !groups.is_empty());
    let groups = if is_on {
        json!([])
    } else {
        json!([ctx.scenario.names.keys])
    };
    let together = Knob::Switch(Switch {
        id: "together".to_owned(),
        name: tr!("Related keys share a partition").to_owned(),
        is_on,
        note: tr!("Then one log has them in order. Starts a new run."),
        is_featured: ctx.features(&fields::TOGETHER),
        change: KnobChange::for_field(&fields::TOGETHER, groups),
    });
    vec![slider, together]
}
