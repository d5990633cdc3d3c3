//! How many copies there are, and how many of them a request waits for.

use replication::scenario::fields::{self, Field};
use replication::scenario::{ProtocolKind, limits};
use serde_json::{Value as Json, json};
use text::{msg, tr};

use super::parts::{Board, Knob, KnobChange, NoteKind, Slider, Switch, Words, counted};
use crate::scenario_changes::reshape::Reshape;

/// The most replicas that a scenario can have.
const COPIES_MAX: u32 = *limits::NODES.end() as u32;

pub fn knobs(board: &Board) -> Knob {
    match board.kind() {
        ProtocolKind::MultiLeader => of_many(board),
        ProtocolKind::Leaderless => of_none(board),
        ProtocolKind::SingleLeader => of_one(board),
    }
}

fn of_one(board: &Board) -> Knob {
    let structure = board.structure();
    // An exercise may begin with a single copy. Its slider keeps that position, or the thumb would stay where it is for the second.
    let least = if board.scenario.goal.is_some() { 1 } else { 2 };
    let mut knobs = vec![Knob::Slider(Slider {
        note: Some(tr!("The leader is one of them.").to_owned()),
        ..copies(board, least, structure.nodes)
    })];
    if structure.keys > 1 && !board.scenario.is_chain() {
        knobs.extend(partitions(board));
    }
    Knob::Group(msg!(context: "group of settings", "Copies"), knobs)
}

fn of_none(board: &Board) -> Knob {
    let (structure, settings) = (board.structure(), &board.settings);
    let n = structure.copies;
    let spare = u32::from(structure.nodes - n);
    let last = (COPIES_MAX - u32::from(n)).min(6).max(spare);
    let of_spare = |spare: u32| KnobChange::Reshape(Reshape::Spare(spare.into()));
    let overlap = settings.overlap(structure) && !settings.sloppy;
    Knob::Group(msg!(context: "group of settings", "Copies"),
        vec![
            Knob::Slider(copies(board, 1, n)),
            Knob::Slider(Slider {
                starts_new_run: true,
                note: Some(tr!("Nodes that hold copies of other keys. They can stand in under a sloppy quorum.").to_owned()),
                ..counted("spare", tr!("Other nodes"), (0, last), spare, of_spare)
            }),
            quorum(board, "write-quorum", tr!("Copies for a write (W)"), &fields::W, n),
            quorum(board, "read-quorum", tr!("Copies for a read (R)"), &fields::R, n),
            Knob::Words(Words {
                role: if overlap { NoteKind::Overlap } else { NoteKind::Miss },
                text: narration::quorum_words(settings, structure),
            }),
        ],
    )
}

/// The number of copies: at least `first`, at least one in each region, and currently `n`.
fn copies(board: &Board, first: u32, n: u8) -> Slider {
    let change = |n: u32| KnobChange::Reshape(Reshape::Copies(n.into()));
    let first = first.max(board.structure().regions.into()).min(n.into());
    Slider {
        starts_new_run: true,
        is_told: board.is_story_about(&[fields::NODES.pointer, fields::COPIES.pointer]),
        ..counted(
            "copies",
            tr!("Copies N"),
            (first, COPIES_MAX),
            n.into(),
            change,
        )
    }
}

/// How many of `n` copies a request waits for.
fn quorum(board: &Board, id: &str, name: &str, field: &Field, n: u8) -> Knob {
    let value = match field.name() {
        "w" => board.settings.w,
        _ => board.settings.r,
    };
    let change = |count: u32| KnobChange::of(field, count);
    Knob::Slider(Slider {
        is_told: board.is_told(field),
        ..counted(id, name, (1, n.into()), value.into(), change)
    })
}

/// Many leaders: the number of regions, and the number of nodes in each.
fn of_many(board: &Board) -> Knob {
    let structure = board.structure();
    let regions = u64::from(structure.regions);
    let each = u64::from(structure.nodes).div_ceil(regions);
    let of_regions = |regions: u32| {
        let regions = u64::from(regions);
        KnobChange::Reshape(Reshape::Regions(
            regions,
            (regions * each).min(COPIES_MAX.into()),
        ))
    };
    let of_each = |each: u32| {
        let nodes = regions * u64::from(each);
        KnobChange::Reshape(Reshape::Regions(regions, nodes))
    };
    let last = (u64::from(COPIES_MAX) / regions).max(each) as u32;
    Knob::Group(
        msg!(context: "group of settings", "Copies"),
        vec![
            Knob::Slider(Slider {
                starts_new_run: true,
                is_told: board.is_story_about(&["/regions"]),
                note: Some(tr!("Each has a leader.").to_owned()),
                ..counted(
                    "regions",
                    tr!(context: "name of a setting", "Regions"),
                    (2, 6),
                    regions as u32,
                    of_regions,
                )
            }),
            Knob::Slider(Slider {
                starts_new_run: true,
                note: Some(tr!("The leader and its followers there.").to_owned()),
                ..counted(
                    "each-region",
                    tr!("Copies in each"),
                    (1, last),
                    each as u32,
                    of_each,
                )
            }),
        ],
    )
}

/// With several keys: the number of logs that the keys are spread over.
fn partitions(board: &Board) -> Vec<Knob> {
    let structure = board.structure();
    let last = u32::from(structure.partitions.max(structure.keys)).min(8);
    let value = u32::from(structure.partitions);
    let change = |partitions: u32| KnobChange::of(&fields::PARTITIONS, partitions);
    let slider = Knob::Slider(Slider {
        starts_new_run: true,
        is_told: board.is_told(&fields::PARTITIONS),
        note: Some(
            tr!("Keys are spread over this many logs, and each log is copied at its own pace.")
                .to_owned(),
        ),
        ..counted(
            "partitions",
            tr!(context: "name of a setting", "Partitions"),
            (1, last),
            value,
            change,
        )
    });
    if !board.counts(&fields::TOGETHER) {
        return vec![slider];
    }
    let is_on = matches!(board.at(&fields::TOGETHER), Json::Array(groups) if !groups.is_empty());
    let groups = if is_on {
        json!([])
    } else {
        json!([board.scenario.names.keys])
    };
    let together = Knob::Switch(Switch {
        id: "together".to_owned(),
        name: tr!("Related keys share a partition").to_owned(),
        is_on,
        note: tr!("Then one log has them in order. Starts a new run."),
        is_told: board.is_told(&fields::TOGETHER),
        change: KnobChange::of(&fields::TOGETHER, groups),
    });
    vec![slider, together]
}
