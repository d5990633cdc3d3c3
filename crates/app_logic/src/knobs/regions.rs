//! Knobs (controls of the settings panel) for regions: how many there are, which one each client is in, and their distances.
//!
//! `count_slider` takes an ID, a name, the range `(min, max)`, the current value, and the change for each value. A `Reshape`
//! changes the scenario's structure. A knob is *featured* if the open scenario lists its setting as one to try.

use replication::primitives::ids::RegionId;
use replication::scenario::{ProtocolKind, fields};
use serde_json::{Value as Json, json};
use text::language::tr_name;
use text::{msg, tr};

use super::context::KnobContext;
use super::knob::{
    Knob, KnobChange, List, ListEntry, Slider, count_slider, json_ratio, scale_slider,
};
use crate::scenario_changes::reshape::Reshape;

/// The distances that a slider offers, in tenths of a millisecond.
const DISTANCES_TENTHS: &[u64] = &[
    0, 5, 10, 20, 60, 100, 200, 400, 500, 750, 1000, 1500, 2000, 3000, 5000, 10_000,
];
/// With more regions than this, one slider stands for all pairs.
const PAIRWISE_REGIONS_MAX: u8 = 3;

pub fn group(ctx: &KnobContext) -> Knob {
    let structure = ctx.structure();
    let mut knobs = Vec::new();
    // With many leaders, the number of regions is in the group "Copies".
    if !ctx.has_protocol(ProtocolKind::MultiLeader) {
        knobs.push(count_knob(ctx));
    }
    if structure.regions > 1 {
        knobs.extend((0..ctx.scenario.clients.len()).map(|client| client_region_menu(ctx, client)));
    }
    if ctx.has_effect(&fields::DISTANCES) {
        knobs.extend(distance_sliders(ctx));
    }
    Knob::Group(msg!(context: "group of settings", "Regions"), knobs)
}

fn count_knob(ctx: &KnobContext) -> Knob {
    let structure = ctx.structure();
    let nodes = u64::from(structure.nodes);
    let change = |regions: u32| {
        let regions = u64::from(regions);
        KnobChange::Reshape(Reshape::Regions(regions, nodes.max(regions)))
    };
    let value = u32::from(structure.regions);
    let mut slider = count_slider(
        "regions",
        tr!(context: "name of a setting", "Regions"),
        (1, 6),
        value,
        change,
    );
    slider.stops[0].label = tr!(context: "value of a setting", "one place").to_owned();
    Knob::Slider(Slider {
        starts_new_run: true,
        note: Some(tr!("The replicas are spread over them, and so are the clients.").to_owned()),
        ..slider
    })
}

fn client_region_menu(ctx: &KnobContext, client: usize) -> Knob {
    let scenario = ctx.scenario;
    let region = scenario.structure.region_by_client[client];
    let chosen = &scenario.names.regions[usize::from(region.0)];
    let id = format!("region-{client}");
    let name = tr!(context: "before a list of regions", "{who} is in", who = tr_name(&scenario.names.clients[client]));
    let pointer = format!("/clients/{client}/region");
    Knob::List(List {
        is_featured: false,
        ..region_list(ctx, id, name, &pointer, chosen)
    })
}

/// A menu of all regions. Choosing one writes it at `pointer`, and starts a new run.
pub fn region_list(
    ctx: &KnobContext,
    id: impl Into<String>,
    name: impl Into<String>,
    pointer: &str,
    chosen: &str,
) -> List {
    let entry = |region: &String| ListEntry {
        value: region.clone(),
        label: tr_name(region).to_owned(),
        change: Some(KnobChange::set_and_restart(pointer, region.as_str())),
    };
    List {
        id: id.into(),
        name: name.into(),
        entries: ctx.scenario.names.regions.iter().map(entry).collect(),
        chosen: chosen.to_owned(),
        is_featured: ctx.features_any(&[pointer]),
    }
}

/// The one-way delay between each two regions, or one delay for all pairs.
fn distance_sliders(ctx: &KnobContext) -> Vec<Knob> {
    let regions = &ctx.scenario.names.regions;
    let count = regions.len() as u8;
    let network = &ctx.settings.network;
    let distance_tenths =
        |from: u8, to: u8| network.distance_us(RegionId(from), RegionId(to), count) / 100;
    let slider = |id: String, name: String, value: u64, change: &dyn Fn(u64) -> KnobChange| {
        let label = |tenths| format!("{} ms", narration::quantity::decimal(tenths, 10));
        Knob::Slider(Slider {
            is_featured: ctx.features_any(&["/network/distance_ms", "/network/distances"]),
            ..scale_slider(id, name, DISTANCES_TENTHS, value, label, change)
        })
    };
    if count > PAIRWISE_REGIONS_MAX {
        let name = tr!("Between any two regions, one way").to_owned();
        return vec![slider(
            "distance".to_owned(),
            name,
            // The distance between the first two regions stands for all.
            distance_tenths(0, 1),
            &|tenths| {
                KnobChange::Set(vec![
                    (
                        fields::DISTANCE_MS.pointer.to_owned(),
                        json_ratio(tenths, 10),
                    ),
                    (fields::DISTANCES.pointer.to_owned(), json!([])),
                ])
            },
        )];
    }
    let pairs = (0..count).flat_map(|from| (from + 1..count).map(move |to| (from, to)));
    let name = |region: u8| regions[usize::from(region)].as_str();
    let distances_json: Vec<Json> = pairs
        .clone()
        .map(|(from, to)| json!({ "between": [name(from), name(to)], "ms": json_ratio(distance_tenths(from, to), 10) }))
        .collect();
    let pair = |(number, (from, to)): (usize, (u8, u8))| {
        let id = format!("distance-{number}");
        let title = tr!(
            "{region} to {other}, one way",
            region = tr_name(name(from)),
            other = tr_name(name(to))
        );
        slider(id, title, distance_tenths(from, to), &|tenths| {
            let mut distances = distances_json.clone();
            distances[number]["ms"] = json_ratio(tenths, 10);
            KnobChange::for_field(&fields::DISTANCES, distances)
        })
    };
    pairs.enumerate().map(pair).collect()
}
