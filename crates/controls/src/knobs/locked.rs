//! The knobs that an exercise has locked. They show their value, and nothing that can be turned.

use replication::fixes::{Locks, differences};
use replication::scenario::fields;
use replication::scenario::presets::Preset;
use serde_json::Value as Json;

use super::parts::{Board, Knob, KnobChange, Locked};
use crate::editing::presets::kind_named;
use crate::editing::reshape::Reshape;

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
            Knob::Group(_, knobs) | Knob::Fold { knobs, .. } | Knob::Folds(knobs) => Some(knobs),
            _ => None,
        };
        if let Some(inside) = inside {
            *inside = all(board, locks, std::mem::take(inside));
        }
        if let Some((changes, locked)) = as_locked(knob)
            && is_locked(board, locks, &changes)
        {
            *knob = Knob::Locked(locked);
        }
    }
    knobs
}

/// The changes that a knob offers, and how it looks if it is locked.
fn as_locked(knob: &Knob) -> Option<(Vec<&KnobChange>, Locked)> {
    let locked = |id: &str, name: &str, value: &str| Locked {
        id: id.to_owned(),
        name: name.to_owned(),
        value: value.to_owned(),
        more: Vec::new(),
    };
    Some(match knob {
        Knob::Choice(it) if !it.is_off => {
            let chosen = it.options.iter().find(|(value, ..)| *value == it.chosen);
            let locked = Locked {
                more: it.more.clone(),
                ..locked(it.id, it.legend, chosen.map_or("", |(_, words, _)| words))
            };
            (it.changes.iter().collect(), locked)
        }
        Knob::Slider(it) if !it.is_off => {
            let now = it.places.get(it.value.saturating_sub(it.first) as usize);
            let changes = it.places.iter().map(|place| &place.change);
            let value = now.map_or("", |place| &place.words);
            (changes.collect(), locked(&it.id, &it.name, value))
        }
        Knob::Switch(it) => {
            let value = if it.is_on { "on" } else { "off" };
            (vec![&it.change], locked(&it.id, &it.name, value))
        }
        Knob::List(it) => {
            let chosen = it.entries.iter().find(|entry| entry.value == it.chosen);
            let changes = it.entries.iter().filter_map(|entry| entry.change.as_ref());
            let value = chosen.map_or("", |entry| &entry.words);
            (changes.collect(), locked(&it.id, &it.name, value))
        }
        _ => return None,
    })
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
