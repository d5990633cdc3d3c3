//! What designs are called: after their real system, and what has been changed in it.

use std::sync::Arc;

use replication::fixes::{differs, from_the_start};
use replication::scenario::Scenario;
use replication::scenario::presets::{Preset, presets};
use text::language::{in_english, reworded, title};
use text::tr;

use super::real_systems::SYSTEMS;
use crate::knobs::setting_name;
use crate::scenario_changes::presets::{on_its_kind, unchanged_preset};
use crate::scenario_changes::reshape::{SYSTEM, transplanted};
use crate::store::PageState;
use crate::writing::story_of;

/// The longest name of a line, in characters.
pub(super) const NAME_CHARS: usize = 80;

/// The settings of a story or of the playground, with their name.
#[derive(Clone)]
pub struct Design {
    /// Its name, as it is shown.
    pub label: String,
    pub(super) name: String,
    /// Its scenario, with the visitor's settings in force from the start.
    pub(super) scenario: Arc<Scenario>,
    /// The name and the settings of what it was made from.
    pub(super) origin: (String, Arc<Scenario>),
    /// Whether the visitor has chosen a system or changed a setting. The playground's mode and sliders don't count.
    pub(super) is_changed: bool,
}

impl Design {
    /// The design of the open run.
    pub fn of(store: &PageState) -> Self {
        let settled = from_the_start(&store.scenario).ok();
        let settled = settled.filter(|settled| settled.script.len() != store.scenario.script.len());
        let scenario = settled.map_or_else(|| Arc::clone(&store.scenario), Arc::new);
        let story = story_of(store);
        let playground = store.run.playground.as_deref();
        let (name, before) = match (Preset::of(&scenario.document), playground) {
            (Some(preset), _) if unchanged_preset(&scenario.document).is_some() => {
                (preset.name, Arc::clone(&scenario))
            }
            (Some(preset), _) => {
                let unchanged = on_its_kind(&preset.clone().with_failover_tool(), &scenario);
                (
                    preset.name,
                    unchanged.map_or_else(|_| Arc::clone(&scenario), Arc::new),
                )
            }
            (None, Some(playground)) => (playground.setup.subject(), Arc::clone(&scenario)),
            (None, None) => {
                // The visitor's faults belong to the world.
                let unchanged = transplanted(&story, &scenario);
                (
                    story.title.clone(),
                    unchanged.map_or_else(|_| Arc::clone(&story), Arc::new),
                )
            }
        };
        let is_changed = match playground {
            Some(playground) => !playground.extras.is_empty(),
            None => transplanted(&scenario, &story).map_or(true, |own| differs(&own, &story)),
        };
        Design {
            name: in_english(|| name_after_change(&name, &before, &scenario)),
            label: name_after_change(&label_of(&name), &before, &scenario),
            origin: (name, before),
            scenario,
            is_changed,
        }
    }
}

/// The name of a line for one kind of read.
pub(super) fn reads_named(name: &str) -> String {
    tr!("reads of “{name}”", name = text::language::name(name))
}

/// The name of settings after a change: "Cassandra: W = 2". If that is too long, the change is cut short.
pub(super) fn name_after_change(name: &str, before: &Scenario, after: &Scenario) -> String {
    let is_same = |part: &str| before.document.get(part) == after.document.get(part);
    if SYSTEM.into_iter().chain(["regions"]).all(is_same) {
        return name.to_owned();
    }
    let change = setting_name(before, after);
    reworded(&tr!("{name}: {change}"), &|whole| {
        if whole.chars().count() <= NAME_CHARS {
            return whole.to_owned();
        }
        whole.chars().take(NAME_CHARS - 1).chain(['…']).collect()
    })
}

/// The name of a design as it is shown. That of a real system or of a shipped story is translated.
pub(super) fn label_of(name: &str) -> String {
    let is_system = text::language::is_translating()
        && (SYSTEMS.iter().any(|(_, system)| *system == name)
            || presets().iter().any(|preset| preset.name == name));
    if is_system { tr(name) } else { title(name) }.to_owned()
}
