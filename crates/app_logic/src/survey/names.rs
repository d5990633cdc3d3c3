//! Names a *design* (a row on the page Compare) after its real system or story, and what has been changed: "Cassandra: W = 2".
//!
//! A design is a choice of replication settings. It comes from a *preset* (the settings of a real system), from the playground's
//! mode and sliders, or from a *story* (a hand-written scenario). `transplanted(a, b)` is the replication settings of `a` with
//! the network, clients and script of `b`.

use std::sync::Arc;

use replication::fixes::{differs, with_settings_from_start};
use replication::scenario::Scenario;
use replication::scenario::presets::{Preset, presets};
use text::language::{in_english, map_text, tr_title};
use text::tr;

use super::real_systems::SYSTEMS;
use crate::knobs::setting_name;
use crate::scenario_changes::presets::{apply_with_protocol, unchanged_preset};
use crate::scenario_changes::reshape::{SYSTEM_FIELDS, transplanted};
use crate::store::PageState;
use crate::writing::original_story;

/// The longest name of a row, in characters.
pub(super) const NAME_CHARS_MAX: usize = 80;

/// The settings of a story or of the playground, with their name.
#[derive(Clone)]
pub struct Design {
    /// The name as it is shown.
    pub label: String,
    /// The untranslated name.
    pub(super) name: String,
    /// The scenario, with the user's settings in force from the start.
    pub(super) scenario: Arc<Scenario>,
    /// The name and the settings of the preset or story that the design was made from.
    pub(super) origin: (String, Arc<Scenario>),
    /// Whether the user has chosen a system or changed a setting. The playground's mode and sliders don't count.
    pub(super) is_changed: bool,
}

impl Design {
    /// The design of the open run.
    pub fn from_open_run(state: &PageState) -> Self {
        // If the script changes settings during the run, use the scenario that has them from the start. Its script is then
        // shorter.
        let from_start = with_settings_from_start(&state.scenario).ok();
        let from_start =
            from_start.filter(|from_start| from_start.script.len() != state.scenario.script.len());
        let scenario = from_start.map_or_else(|| Arc::clone(&state.scenario), Arc::new);
        let story = original_story(state);
        let playground = state.run.playground.as_deref();
        // What the design is named after, and the scenario as it would be without the user's changes of settings.
        let (name, before) = match (Preset::from_document(&scenario.document), playground) {
            (Some(preset), _) if unchanged_preset(&scenario.document).is_some() => {
                (preset.name, Arc::clone(&scenario))
            }
            (Some(preset), _) => {
                let unchanged =
                    apply_with_protocol(&preset.clone().with_failover_tool(), &scenario);
                (
                    preset.name,
                    unchanged.map_or_else(|_| Arc::clone(&scenario), Arc::new),
                )
            }
            (None, Some(playground)) => (playground.setup.subject(), Arc::clone(&scenario)),
            (None, None) => {
                // The story's settings, with the faults that the user has added: those are no change of the design.
                let unchanged = transplanted(&story, &scenario);
                (
                    story.title.clone(),
                    unchanged.map_or_else(|_| Arc::clone(&story), Arc::new),
                )
            }
        };
        let is_changed = match playground {
            Some(playground) => !playground.extras.is_empty(),
            None => transplanted(&scenario, &story).map_or(true, |moved| differs(&moved, &story)),
        };
        Design {
            name: in_english(|| name_after_change(&name, &before, &scenario)),
            label: name_after_change(&translated_name(&name), &before, &scenario),
            origin: (name, before),
            scenario,
            is_changed,
        }
    }
}

/// The name of a row for one read path (a kind of read with its own staleness budget).
pub(super) fn read_path_name(name: &str) -> String {
    tr!("reads of “{name}”", name = text::language::tr_name(name))
}

/// The name of settings after a change: "Cassandra: W = 2". If that is too long, the change is cut short.
pub(super) fn name_after_change(name: &str, before: &Scenario, after: &Scenario) -> String {
    let is_same = |part: &str| before.document.get(part) == after.document.get(part);
    if SYSTEM_FIELDS.into_iter().chain(["regions"]).all(is_same) {
        return name.to_owned();
    }
    let change = setting_name(before, after);
    map_text(&tr!("{name}: {change}"), &|whole| {
        if whole.chars().count() <= NAME_CHARS_MAX {
            return whole.to_owned();
        }
        whole
            .chars()
            .take(NAME_CHARS_MAX - 1)
            .chain(['…'])
            .collect()
    })
}

/// The name of a design as it is shown. That of a real system or of a shipped story is translated.
pub(super) fn translated_name(name: &str) -> String {
    let is_system = text::language::is_translating()
        && (SYSTEMS.iter().any(|(_, system)| *system == name)
            || presets().iter().any(|preset| preset.name == name));
    if is_system { tr(name) } else { tr_title(name) }.to_owned()
}
