//! Replaces the knobs (controls for settings) that an exercise has locked by read-only ones, which only show their value.
//!
//! An *exercise* is a scenario with a goal. Its `Locks` name the settings that the student may not change, as JSON pointers. A
//! *preset* has the settings of a real database.

use replication::fixes::{Locks, differences};
use replication::scenario::fields;
use replication::scenario::presets::Preset;
use serde_json::Value as Json;

use super::context::KnobContext;
use super::knob::{Knob, KnobChange, Locked};
use crate::scenario_changes::presets::protocol_named;
use crate::scenario_changes::reshape::Reshape;

/// Replaces each knob by a [`Knob::Locked`] if all the changes that it offers are forbidden.
pub fn with_locks(ctx: &KnobContext, knobs: Vec<Knob>) -> Vec<Knob> {
    match Locks::of(ctx.scenario) {
        Some(locks) => lock_knobs(ctx, &locks, knobs),
        None => knobs,
    }
}

/// The presets that change nothing that is locked.
pub fn unlocked_presets<'a>(ctx: &KnobContext, presets: &'a [Preset]) -> Vec<&'a Preset> {
    let locks = Locks::of(ctx.scenario);
    let is_unlocked = |preset: &&Preset| {
        locks.as_ref().is_none_or(|locks| {
            let changes = preset.changes_in(&ctx.scenario.document);
            let change = KnobChange::Set(changes.cloned().collect());
            ctx.has_protocol(protocol_named(&preset.kind))
                && !locks.forbid(&changed_pointers(ctx, &change))
        })
    };
    presets.iter().filter(is_unlocked).collect()
}

fn lock_knobs(ctx: &KnobContext, locks: &Locks, mut knobs: Vec<Knob>) -> Vec<Knob> {
    let lag_pointer = [fields::REPLICATION_LAG_MS.pointer.to_owned()];
    // The text box that sets the lag has no read-only form, so it is removed if the lag is locked.
    knobs.retain(|knob| !matches!(knob, Knob::PastedLag) || !locks.forbid(&lag_pointer));
    for knob in &mut knobs {
        let children = match knob {
            Knob::Choice(choice) => Some(&mut choice.children),
            Knob::Group(_, knobs) => Some(knobs),
            _ => None,
        };
        if let Some(children) = children {
            *children = lock_knobs(ctx, locks, std::mem::take(children));
        }
        if is_locked(ctx, locks, &knob.changes())
            && let Some((id, name, value)) = knob.id_name_value()
        {
            *knob = Knob::Locked(Locked {
                id: id.to_owned(),
                name: name.to_owned(),
                value: value.to_owned(),
                children: match knob {
                    Knob::Choice(choice) => std::mem::take(&mut choice.children),
                    _ => Vec::new(),
                },
            });
        }
    }
    knobs
}

/// Whether at least one of `changes` would alter a setting, and all that would are forbidden.
fn is_locked(ctx: &KnobContext, locks: &Locks, changes: &[&KnobChange]) -> bool {
    let pointers = changes.iter().map(|change| changed_pointers(ctx, change));
    let mut pointers = pointers.filter(|pointers| !pointers.is_empty()).peekable();
    pointers.peek().is_some() && pointers.all(|pointers| locks.forbid(&pointers))
}

/// The JSON pointers whose values a change alters. For a change of structure, the pointers that define that structure.
fn changed_pointers(ctx: &KnobContext, change: &KnobChange) -> Vec<String> {
    let pointers: &[&str] = match change {
        KnobChange::Set(changes) | KnobChange::SetAndRestart(changes) => {
            let differing = |(pointer, value): &(String, Json)| {
                let current = ctx.document.pointer(pointer).unwrap_or(&Json::Null);
                differences(current, value, pointer)
            };
            return changes.iter().flat_map(differing).collect();
        }
        KnobChange::Reshape(Reshape::Kind(_) | Reshape::Chain(_)) => &["/protocol"],
        KnobChange::Reshape(Reshape::Copies(_)) => &[fields::COPIES.pointer, fields::NODES.pointer],
        KnobChange::Reshape(Reshape::Spare(_)) => &[fields::NODES.pointer],
        KnobChange::Reshape(Reshape::StandIns) => &[fields::SLOPPY.pointer, fields::NODES.pointer],
        KnobChange::Reshape(Reshape::Regions(..)) => &["/regions"],
    };
    pointers
        .iter()
        .map(|pointer| (*pointer).to_owned())
        .collect()
}
