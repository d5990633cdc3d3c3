//! Warnings for the playground's URL parameters that are valid, but have no effect. Unlike errors, they don't stop the CLI.
//!
//! An *extra* is a preset, a fix or a single setting on top of the playground's mode and sliders. A *round* is the scenario
//! that the playground generates.
//! An *action* is something that the user did to the round, such as a crash. A `Selection` lists the controls that an embedded
//! playground shows.

use std::cell::LazyCell;

use playback::episode::trigger_time;
use playground::{
    Activity, Control, Extra, ExtraSource, ExtraStatus, Playground, Round, Selection, TimedAction,
};
use replication::run::Run;
use replication::scenario::Scenario;
use serde_json::Value as Json;
use text::address::param_error;
use text::language::in_english;

use super::parameters::{MODES, items};
use super::playground::{allowed_fixes_message, patches, read_fix, write_action, write_extra};
use super::selection::is_in_menu;
use super::{Address, Patch, format_change, notation};
use crate::knobs::setting_name;
use crate::store::RunPicture;

/// Warnings for the parameters `choices` and `moves`, if the playground ignores them.
pub(super) fn parameters(
    address: &Address,
    round: &Scenario,
    selection: &Selection,
) -> Vec<String> {
    let mut warnings = Vec::new();
    let unknown = selection
        .menu_choices
        .iter()
        .filter(|choice| !is_in_menu(choice, selection, round));
    for choice in unknown {
        let modes = MODES.map(|(name, _)| name).join(", ");
        let why = format!(
            "allowed are {modes}, or the values of a setting that knobs names, as knobs=/reads/policy&choices=any,leader"
        );
        warnings.push(param_error("choices", choice, &why));
    }
    let shows_modes = selection.offers(&Control::Mode) || address.picture == RunPicture::AllModes;
    if let Some(choices) = &address.choices
        && selection.modes.is_some()
        && !shows_modes
    {
        warnings.push(param_error(
            "choices",
            choices,
            "this figure offers no modes; add mode to knobs",
        ));
    }
    let moves = address.moves.iter();
    warnings.extend(moves.map(|moves| param_error("moves", moves, "only a puzzle has moves")));
    warnings
}

/// A warning for each preset, fix, setting and action of an address that is not in force. The page shows their labels instead.
/// `playground` is what the address describes, and `run` is simulated to its end.
pub fn inactive_parts(address: &Address, playground: &Playground, run: &dyn Run) -> Vec<String> {
    let round = playground.round();
    [
        inactive_extras(playground, &round),
        overwritten_changes(address, playground, &round),
        inactive_actions(playground, &round, run),
    ]
    .concat()
}

fn inactive_extras(playground: &Playground, round: &Round) -> Vec<String> {
    // Computed only if needed, because the label of a fix takes many simulated runs.
    let labels = LazyCell::new(|| in_english(|| playground.labels(setting_name)));
    let mut warnings = Vec::new();
    for (index, status) in round.extra_statuses.iter().enumerate() {
        let why = match status {
            ExtraStatus::Whole => continue,
            ExtraStatus::Rejected(why) => format!("not used ({why})"),
            ExtraStatus::Adapted => {
                format!(
                    "partly used: {}",
                    describe_overrides(&playground.extras[index], &round.scenario)
                )
            }
            ExtraStatus::Off if matches!(playground.extras[index].source, ExtraSource::Fix(_)) => {
                let mut without = playground.clone();
                without.extras.remove(index);
                format!("not used: {}", allowed_fixes_message(&without))
            }
            _ => format!("not used ({})", labels[index].remark),
        };
        let (name, item) = write_extra(&playground.extras[index]);
        warnings.push(param_error(name, &notation::write(&item), &why));
    }
    warnings
}

/// Lists the settings of a preset that the mode and the sliders have replaced.
fn describe_overrides(preset: &Extra, round: &Scenario) -> String {
    let is_quorum_setting = |pointer: &str| {
        pointer.starts_with("/protocol/ack") || ["/protocol/w", "/protocol/r"].contains(&pointer)
    };
    let replaced = preset.changes.iter().filter_map(|(pointer, preset_value)| {
        let used = round
            .document
            .pointer(pointer)
            .filter(|used| is_quorum_setting(pointer) && *used != preset_value)?;
        Some(format!(
            "{pointer} is {}, not {}",
            notation::write(used),
            notation::write(preset_value)
        ))
    });
    format!(
        "because of the mode and the sliders, {}",
        Vec::from_iter(replaced).join(", and ")
    )
}

/// A warning for each `fix`, `with` and `set` that would be in force, but whose changes are all overwritten by later ones.
fn overwritten_changes(address: &Address, playground: &Playground, round: &Round) -> Vec<String> {
    let occurrences = |name, read: fn(&Json) -> Option<Vec<Patch>>| {
        items(address, name)
            .filter_map(move |item| Some((name, notation::write(item), read(item)?)))
    };
    let of_fix = |item: &Json| Some(Extra::from_fix(&read_fix(item)?).changes);
    let set = |change: &Patch| ("set", format_change(change), vec![change.clone()]);
    // Each entry is a parameter's name, its value as text, and its patches, in the order in which they apply.
    let mut all = Vec::from_iter(occurrences("fix", of_fix).chain(occurrences("with", patches)));
    // Drop the extras that are not wholly in force: `inactive_extras` reports those.
    for (extra, status) in playground.extras.iter().zip(&round.extra_statuses) {
        all.retain(|(.., changes)| *changes != extra.changes || *status == ExtraStatus::Whole);
    }
    all.extend(address.changes.iter().map(set));
    let is_in_force =
        |(pointer, json): &Patch| round.scenario.document.pointer(pointer) == Some(json);
    let mut warnings = Vec::new();
    for (index, (name, item, changes)) in all.iter().enumerate() {
        let is_overwritten = |change @ (pointer, _): &Patch| {
            let mut later = all[index + 1..].iter().flat_map(|(.., changes)| changes);
            !is_in_force(change)
                && later.any(|other @ (other_pointer, _)| {
                    other_pointer == pointer && is_in_force(other)
                })
        };
        if !changes.is_empty() && changes.iter().all(is_overwritten) {
            let why = "not used, because a later fix, with or set overwrites it";
            warnings.push(param_error(name, item, why));
        }
    }
    warnings
}

fn inactive_actions(playground: &Playground, round: &Round, run: &dyn Run) -> Vec<String> {
    let mut warnings = Vec::new();
    // The round does not say which actions it has left out, so they are added one by one.
    let (mut so_far, mut left_out) = (playground.without_actions(), 0);
    for action in &playground.actions {
        so_far.actions.push(action.clone());
        let rejection = (left_out < round.left_out.len())
            .then(|| so_far.round().left_out.into_iter().nth(left_out))
            .flatten();
        left_out += usize::from(rejection.is_some());
        let why = match rejection {
            Some(why) => Some(format!("not possible here ({})", why.message)),
            None => missed_moment(playground, action, run).map(str::to_owned),
        };
        let item = notation::write(&write_action(playground, action));
        warnings.extend(why.map(|why| param_error("do", &item, &why)));
    }
    warnings
}

/// Why an action does not happen at the moment that it names.
fn missed_moment(
    playground: &Playground,
    action: &TimedAction,
    run: &dyn Run,
) -> Option<&'static str> {
    let trigger = action.when?;
    let at_us = match playground.activity() {
        Activity::Live if trigger.begun && trigger.op == playground.main_write() => {
            Some(trigger.wait_us)
        }
        Activity::Live => {
            return Some(
                "its operation is not used, because in live traffic wait_us counts from time 0; allowed is during:write",
            );
        }
        Activity::Payment(_) => trigger_time(run, trigger).map(|at| at.0),
    };
    let happens = at_us.is_some_and(|at_us| at_us <= run.scenario().limits.time.0);
    (!happens).then_some("not used, because this run ends before that moment")
}
