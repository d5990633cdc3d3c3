//! The knobs that an exercise has locked. They show their value, and nothing that can be turned.

use replication::fixes::{Locks, differences};
use replication::scenario::fields;
use replication::scenario::presets::Preset;
use serde_json::Value as Json;

use super::parts::{Board, Knob, KnobChange, Locked};
use crate::scenario_changes::presets::kind_named;
use crate::scenario_changes::reshape::Reshape;

/// The same knobs, with [`Knob::Locked`] for each one that can only change what is locked.
pub fn with_locks(board: &Board, knobs: Vec<Knob>) -> Vec<Knob> {
    match Locks::of(board.scenario) {
        Some(locks) => all(board, &locks, knobs),
        None => knobs,
    }
}

/// The presets that change nothing that is locked.
pub fn open_presets<'a>(board: &Board, presets: &'a [Preset]) -> Vec<&'a Preset> {
    let locks = Locks::of(board.scenario);
    let is_open = |preset: &&Preset| {
        locks.as_ref().is_none_or(|locks| {
            let changes = preset.changes_in(&board.scenario.document);
            let change = KnobChange::Set(changes.cloned().collect());
            board.is(kind_named(&preset.kind)) && !locks.forbid(&places(board, &change))
        })
    };
    presets.iter().filter(is_open).collect()
}

fn all(board: &Board, locks: &Locks, knobs: Vec<Knob>) -> Vec<Knob> {
    let lag = [fields::REPLICATION_LAG_MS.pointer.to_owned()];
    let mut knobs = knobs;
    knobs.retain(|knob| !matches!(knob, Knob::PastedLag) || !locks.forbid(&lag));
    for knob in &mut knobs {
        let inside = match knob {
            Knob::Choice(choice) => Some(&mut choice.more),
            Knob::Group(_, knobs) => Some(knobs),
            _ => None,
        };
        if let Some(inside) = inside {
            *inside = all(board, locks, std::mem::take(inside));
        }
        if is_locked(board, locks, &knob.changes())
            && let Some((id, name, value)) = knob.reading()
        {
            *knob = Knob::Locked(Locked {
                id: id.to_owned(),
                name: name.to_owned(),
                value: value.to_owned(),
                more: match knob {
                    Knob::Choice(choice) => std::mem::take(&mut choice.more),
                    _ => Vec::new(),
                },
            });
        }
    }
    knobs
}

fn is_locked(board: &Board, locks: &Locks, changes: &[&KnobChange]) -> bool {
    let places = changes.iter().map(|change| places(board, change));
    let mut places = places.filter(|places| !places.is_empty()).peekable();
    places.peek().is_some() && places.all(|places| locks.forbid(&places))
}

/// The places that a change gives another value. For another shape, they are the ones that define it.
fn places(board: &Board, change: &KnobChange) -> Vec<String> {
    let places: &[&str] = match change {
        KnobChange::Set(changes) | KnobChange::Renew(changes) => {
            let differing = |(place, value): &(String, Json)| {
                let now = board.document.pointer(place).unwrap_or(&Json::Null);
                differences(now, value, place)
            };
            return changes.iter().flat_map(differing).collect();
        }
        KnobChange::Reshape(Reshape::Kind(_) | Reshape::Chain(_)) => &["/protocol"],
        KnobChange::Reshape(Reshape::Copies(_)) => &[fields::COPIES.pointer, fields::NODES.pointer],
        KnobChange::Reshape(Reshape::Spare(_)) => &[fields::NODES.pointer],
        KnobChange::Reshape(Reshape::StandIns) => &[fields::SLOPPY.pointer, fields::NODES.pointer],
        KnobChange::Reshape(Reshape::Regions(..)) => &["/regions"],
    };
    places.iter().map(|place| (*place).to_owned()).collect()
}
