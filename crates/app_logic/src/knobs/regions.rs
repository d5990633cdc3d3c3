//! Where replicas and clients are, and how far apart regions are.

use replication::primitives::ids::RegionId;
use replication::scenario::{ProtocolKind, fields};
use serde_json::{Value as Json, json};
use text::language::name as shown;
use text::{msg, tr};

use super::parts::{Board, Knob, KnobChange, List, ListEntry, Slider, counted, fraction, scaled};
use crate::scenario_changes::reshape::Reshape;

/// The distances that a slider offers, in tenths of a millisecond.
const DISTANCES: &[u64] = &[
    0, 5, 10, 20, 60, 100, 200, 400, 500, 750, 1000, 1500, 2000, 3000, 5000, 10_000,
];
/// With more regions than this, one slider stands for all pairs.
const PAIRED_MAX: u8 = 3;

pub fn knobs(board: &Board) -> Knob {
    let structure = board.structure();
    let mut knobs = Vec::new();
    if !board.is(ProtocolKind::MultiLeader) {
        knobs.push(count(board));
    }
    if structure.regions > 1 {
        knobs.extend((0..board.scenario.clients.len()).map(|client| home(board, client)));
    }
    if board.counts(&fields::DISTANCES) {
        knobs.extend(distances(board));
    }
    Knob::Group(msg!(context: "group of settings", "Regions"), knobs)
}

fn count(board: &Board) -> Knob {
    let structure = board.structure();
    let nodes = u64::from(structure.nodes);
    let change = |regions: u32| {
        let regions = u64::from(regions);
        KnobChange::Reshape(Reshape::Regions(regions, nodes.max(regions)))
    };
    let value = u32::from(structure.regions);
    let mut slider = counted(
        "regions",
        tr!(context: "name of a setting", "Regions"),
        (1, 6),
        value,
        change,
    );
    slider.places[0].words = tr!(context: "value of a setting", "one place").to_owned();
    Knob::Slider(Slider {
        starts_new_run: true,
        note: Some(tr!("The replicas are spread over them, and so are the clients.").to_owned()),
        ..slider
    })
}

/// The region of a client.
fn home(board: &Board, client: usize) -> Knob {
    let scenario = board.scenario;
    let region = scenario.structure.region_by_client[client];
    let chosen = &scenario.names.regions[usize::from(region.0)];
    let id = format!("region-{client}");
    let name = tr!(context: "before a list of regions", "{who} is in", who = shown(&scenario.names.clients[client]));
    let pointer = format!("/clients/{client}/region");
    Knob::List(List {
        is_told: false,
        ..region_list(board, id, name, &pointer, chosen)
    })
}

/// A list of all regions. The chosen region is written at `pointer`, and starts a new run.
pub fn region_list(
    board: &Board,
    id: impl Into<String>,
    name: impl Into<String>,
    pointer: &str,
    chosen: &str,
) -> List {
    let entry = |region: &String| ListEntry {
        value: region.clone(),
        words: shown(region).to_owned(),
        change: Some(KnobChange::renew(pointer, region.as_str())),
    };
    List {
        id: id.into(),
        name: name.into(),
        entries: board.scenario.names.regions.iter().map(entry).collect(),
        chosen: chosen.to_owned(),
        is_told: board.is_story_about(&[pointer]),
    }
}

/// The one-way delay between each two regions, or one delay for all pairs.
fn distances(board: &Board) -> Vec<Knob> {
    let regions = &board.scenario.names.regions;
    let count = regions.len() as u8;
    let network = &board.settings.network;
    let between = |from: u8, to: u8| network.distance_us(RegionId(from), RegionId(to), count) / 100;
    let slider = |id: String, name: String, value: u64, change: &dyn Fn(u64) -> KnobChange| {
        let written = |tenths| format!("{} ms", narration::quantity::decimal(tenths, 10));
        Knob::Slider(Slider {
            is_told: board.is_story_about(&["/network/distance_ms", "/network/distances"]),
            ..scaled(id, name, DISTANCES, value, written, change)
        })
    };
    if count > PAIRED_MAX {
        let name = tr!("Between any two regions, one way").to_owned();
        return vec![slider(
            "distance".to_owned(),
            name,
            between(0, 1),
            &|tenths| {
                KnobChange::Set(vec![
                    (fields::DISTANCE_MS.pointer.to_owned(), fraction(tenths, 10)),
                    (fields::DISTANCES.pointer.to_owned(), json!([])),
                ])
            },
        )];
    }
    let pairs = (0..count).flat_map(|from| (from + 1..count).map(move |to| (from, to)));
    let name = |region: u8| regions[usize::from(region)].as_str();
    let written: Vec<Json> = pairs
        .clone()
        .map(|(from, to)| json!({ "between": [name(from), name(to)], "ms": fraction(between(from, to), 10) }))
        .collect();
    let pair = |(number, (from, to)): (usize, (u8, u8))| {
        let id = format!("distance-{number}");
        let words = tr!(
            "{region} to {other}, one way",
            region = shown(name(from)),
            other = shown(name(to))
        );
        slider(id, words, between(from, to), &|tenths| {
            let mut distances = written.clone();
            distances[number]["ms"] = fraction(tenths, 10);
            KnobChange::of(&fields::DISTANCES, distances)
        })
    };
    pairs.enumerate().map(pair).collect()
}
