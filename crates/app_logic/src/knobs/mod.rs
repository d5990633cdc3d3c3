//! Builds the knobs: the sliders, switches and menus for a scenario's settings, as plain data that the crate `web` draws.
//!
//! There is one file for each group of the settings panel. A setting gets a knob only if it has an effect under the other settings.
//! A *story* (a hand-written scenario) can *feature* some knobs, which are then shown in a toolbar beside the animation.

mod ack_rule;
mod backups;
mod chain;
mod change_name;
mod context;
mod copies;
mod failover;
mod knob;
mod leaderless;
mod lines;
mod locked;
mod multi_leader;
mod network;
mod protocol;
mod reads;
mod real_names;
mod regions;
mod stream;
mod traffic;

use replication::scenario::ProtocolKind;
use text::msg;

pub(crate) use change_name::change_name;
pub use change_name::setting_name;
pub use context::KnobContext;
pub use knob::{
    Choice, Knob, KnobChange, List, ListEntry, Locked, Note, NoteKind, Slider, SliderStop, Switch,
};
pub use lines::{KnobGroup, KnobLine, groups};
pub use locked::{unlocked_presets, with_locks};

/// All knobs in their groups, in the order of the screen.
pub fn all(ctx: &KnobContext) -> Vec<Knob> {
    let mut writes = vec![protocol::choice(ctx)];
    let mut reads = Vec::from_iter(reads::policy_choice(ctx));
    let protocol_groups = match ctx.protocol() {
        _ if ctx.scenario.is_chain() => {
            writes.push(chain::switch(ctx));
            chain::groups(ctx)
        }
        ProtocolKind::SingleLeader => {
            writes.extend([ack_rule::choice(ctx), chain::switch(ctx)]);
            vec![failover::group(ctx), stream::group(ctx)]
        }
        ProtocolKind::MultiLeader => {
            writes.extend(multi_leader::write_knobs(ctx));
            multi_leader::groups(ctx)
        }
        ProtocolKind::Leaderless => {
            writes.extend(leaderless::write_knobs(ctx));
            reads.extend(leaderless::read_knobs(ctx));
            leaderless::groups(ctx)
        }
    };
    let mut groups = vec![
        Knob::Group(msg!(context: "group of settings", "Writes"), writes),
        Knob::Group(msg!(context: "group of settings", "Reads"), reads),
        copies::group(ctx),
        network::group(ctx),
    ];
    groups.extend(protocol_groups);
    groups.extend([
        regions::group(ctx),
        backups::group(ctx),
        traffic::group(ctx),
    ]);
    groups
}

/// How many featured knobs are shown in the toolbar. The others are in the panel, or in a collapsed part of an embedded figure.
pub const TOOLBAR_KNOBS_MAX: usize = 3;

/// The knobs that the story features, without their notes. Each [`Knob::Choice`] becomes a [`Knob::List`].
pub fn featured_knobs(ctx: &KnobContext) -> Vec<Knob> {
    let lines = groups(all(ctx)).into_iter().flat_map(|group| group.lines);
    lines
        .map(|line| line.knob)
        .filter(Knob::is_featured)
        .collect()
}

/// The default `choices` for [`restrict_menus`] in a story's toolbar: the playground's four acknowledgement modes, and the story's own.
pub fn usual_choices(story: &replication::scenario::Scenario) -> String {
    format!(
        "async,semi_sync,sync,quorum,{}",
        ack_rule::mode_name(story.settings.ack)
    )
}

/// Removes all entries from each menu except its current value and the comma-separated `choices`. A menu that has none of
/// the choices keeps all its entries.
///
/// # Errors
/// If one of the choices is in no menu. The other choices are still applied.
pub fn restrict_menus(knobs: &mut [Knob], choices: &str) -> Result<(), String> {
    let is_named = |entry: &ListEntry| choices.split(',').any(|choice| choice == entry.value);
    let mut allowed = Vec::new();
    for knob in knobs {
        if let Knob::List(List {
            entries, chosen, ..
        }) = knob
        {
            allowed.extend(entries.iter().map(|entry| entry.value.clone()));
            if entries.iter().any(is_named) {
                entries.retain(|entry| is_named(entry) || entry.value == *chosen);
            }
        }
    }
    match choices
        .split_terminator(',')
        .find(|choice| !allowed.iter().any(|value| value == choice))
    {
        Some(unknown) => Err(format!(
            "choices: no menu of this figure has {unknown:?}. Allowed: {}",
            allowed.join(", ")
        )),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests;
