//! Extras: JSON patches on top of the scenario that the playground generates from its mode and sliders.
//! An extra is a preset (a real database's settings), a fix (a suggested cure for an anomaly), or an edit in the settings panel.
//! A *round* is one scenario that the playground generates. A [`Setup`] is a replication mode with the values of the sliders: N,
//! W, R and the lag.

use replication::fixes::{Fix, differs};
use replication::scenario::presets::{NEWEST_EDITION, Preset, without_edition};
use replication::scenario::{Scenario, ScenarioError};
use serde_json::Value as Json;
use text::language::in_english;

use crate::presets::SystemLimits;
use crate::scenario::patches::{self, Patch, is_system_setting};
use crate::{Mode, Playground, Setup};

/// Settings that belong together. They stay in the [`Playground`] even while the mode has no use for them.
#[derive(Clone, Debug, PartialEq)]
pub struct Extra {
    /// Where the settings come from.
    pub source: ExtraSource,
    /// The English name, which labels translate. Empty for edits in the panel.
    pub name: String,
    /// JSON pointers, and the value at each.
    pub changes: Vec<Patch>,
    /// The kinds of replication that the extra is for, as files name them. Empty for all.
    kinds: Vec<Json>,
    /// For a preset: its mode and quorums at each N.
    pub(crate) setups: Vec<Setup>,
    /// For a preset: the limits of the real system, such as its range of N.
    pub(crate) system: SystemLimits,
}

/// Where an extra comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExtraSource {
    /// The preset with this id and edition.
    Preset(String),
    /// The fix with this id.
    Fix(String),
    /// Single settings, edited in the panel.
    Settings,
}

/// Whether an extra is in force.
#[derive(Clone, Debug, PartialEq)]
pub enum ExtraStatus {
    /// All of it is in force.
    Whole,
    /// The extra is a preset, and the mode and the sliders replace its acknowledgement rule.
    Adapted,
    /// The extra is for another mode, or contradicts the sliders.
    Off,
    /// The scenario rejects it.
    Rejected(ScenarioError),
}

impl ExtraStatus {
    pub(crate) fn is_on(&self) -> bool {
        matches!(self, ExtraStatus::Whole | ExtraStatus::Adapted)
    }
}

impl Extra {
    pub(crate) fn from_preset(preset: &Preset) -> Self {
        // An id without an edition (the version after `@`) is pinned to the newest one.
        let id = if without_edition(&preset.id) == preset.id {
            format!("{}@{NEWEST_EDITION}", preset.id)
        } else {
            preset.id.clone()
        };
        // Each mode of the playground shows a failover, so a system without its own gets a failover tool.
        let mut changes = preset.clone().with_failover_tool().changes;
        // With many leaders, the regions decide how many nodes there are.
        if preset.kind == Mode::MultiLeader.kind() {
            changes.retain(|(pointer, _)| pointer != "/protocol/nodes");
        }
        Extra {
            source: ExtraSource::Preset(id),
            name: preset.name.clone(),
            changes,
            kinds: vec![preset.kind.as_str().into()],
            setups: Vec::new(),
            system: SystemLimits::for_preset(preset),
        }
    }

    /// The settings of a fix.
    pub fn from_fix(fix: &Fix) -> Self {
        // A fix from the catalogue is stored with its English name, so that the user can still switch languages.
        // `in_english` turns translation off while its closure runs.
        let name = in_english(|| Fix::named(&fix.id))
            .map_or_else(|| fix.name.clone(), |listed| listed.name);
        // The playground decides itself how long a round is.
        let changes = fix
            .changes
            .iter()
            .filter(|(pointer, _)| !pointer.starts_with("/limits"))
            .cloned()
            .collect();
        Extra {
            source: ExtraSource::Fix(fix.id.clone()),
            name,
            changes,
            kinds: fix.kinds(),
            ..Extra::from_settings(Vec::new())
        }
    }

    /// An extra of single settings.
    pub fn from_settings(changes: Vec<Patch>) -> Self {
        Extra {
            source: ExtraSource::Settings,
            name: String::new(),
            changes,
            kinds: Vec::new(),
            setups: Vec::new(),
            system: SystemLimits::DEFAULT,
        }
    }

    pub(crate) fn is_preset(&self) -> bool {
        matches!(self.source, ExtraSource::Preset(_))
    }

    /// Whether the extra sets the field at `pointer` to `value`.
    pub(crate) fn sets(&self, pointer: &str, value: &str) -> bool {
        self.changes
            .iter()
            .any(|(field, set_to)| field == pointer && set_to == value)
    }

    pub(crate) fn is_for(&self, mode: Mode) -> bool {
        self.kinds.is_empty() || self.kinds.iter().any(|kind| kind == mode.kind())
    }
}

impl Playground {
    /// Applies a fix. If it only changes the mode or a slider, those move, and no extra is added.
    ///
    /// # Errors
    /// If the fix does not fit.
    pub fn with_fix(&self, fix: &Fix) -> Result<Self, ScenarioError> {
        let extra = Extra::from_fix(fix);
        let fixed = fix.applied_to(&self.round_without_faults().scenario)?;
        let mut next = self.with_setup(Setup::from_scenario(&fixed));
        next.remove_overwritten(&extra.changes);
        // The fix becomes an extra only if it still changes something after the mode and the sliders have moved.
        let after_moving = next.round_without_faults().scenario;
        let changes_more = differs(&after_moving, &fix.applied_to(&after_moving)?);
        if changes_more {
            // Fixes apply before single settings.
            let index = next
                .extras
                .partition_point(|other| other.source != ExtraSource::Settings);
            next.extras.insert(index, extra);
        }
        Ok(next)
    }

    /// Applies an edit from the settings panel. `edit` gets the scenario without faults, and returns the edited one.
    ///
    /// # Errors
    /// If `edit` fails.
    pub fn with_panel_edit(
        &self,
        edit: &dyn Fn(&Scenario) -> Result<Scenario, ScenarioError>,
    ) -> Result<Self, ScenarioError> {
        let before = self.round_without_faults().scenario;
        let after = edit(&before)?;
        let mut patches = patches::between(&before, &after);
        let mut next = self.with_seed(after.seed);
        next.remove_overwritten(&patches);
        if before.document.get("regions").is_some() && after.document.get("regions").is_none() {
            // No patch can remove a field, so those that have added the regions must go.
            next.remove_overwritten(&patches::between(&after, &before));
        }
        // Edits of the workload or the limits are kept as they are.
        patches.retain(|(pointer, _)| pointer != "/seed" && !is_system_setting(pointer));
        next.add_patches(patches);
        // Edits of the system's settings move the mode and the sliders first. Only what still differs then becomes an extra.
        Ok(next.with_settings_of(&after))
    }

    /// Adopts the mode, the sliders and the other settings of a scenario.
    pub(crate) fn with_settings_of(&self, scenario: &Scenario) -> Self {
        let mut next = self.with_setup(Setup::from_scenario(scenario));
        let mut baseline = next.clone();
        baseline
            .extras
            .retain(|extra| extra.source != ExtraSource::Settings);
        let mut changes = patches::between(&baseline.round_without_faults().scenario, scenario);
        changes.retain(|(pointer, _)| is_system_setting(pointer));
        next.add_patches(changes);
        next
    }

    /// Adds the new ones of these changes as one extra, since they may be valid only together. Separate edits stay separate
    /// extras, so that a mode which rejects one keeps the others. An earlier edit that is no longer in force, because it depends
    /// on what has changed, hands its changes over.
    fn add_patches(&mut self, mut changes: Vec<Patch>) {
        let mut statuses = self.round_without_faults().extra_statuses.into_iter();
        self.extras.retain_mut(|extra| {
            let is_on = statuses.next().is_some_and(|status| status.is_on());
            if extra.source != ExtraSource::Settings {
                return true;
            }
            if is_on {
                changes.retain(|change| !extra.changes.contains(change));
            } else {
                extra.changes.retain(|change| !changes.contains(change));
            }
            !extra.changes.is_empty()
        });
        self.extras
            .extend((!changes.is_empty()).then(|| Extra::from_settings(changes)));
    }

    /// Removes the fixes and the single settings that these changes would overwrite.
    pub(crate) fn remove_overwritten(&mut self, changes: &[Patch]) {
        let is_overwritten =
            |(pointer, _): &Patch| changes.iter().any(|(other, _)| other == pointer);
        self.extras.retain_mut(|extra| match extra.source {
            ExtraSource::Preset(_) => true,
            ExtraSource::Fix(_) => !extra.changes.iter().any(is_overwritten),
            ExtraSource::Settings => {
                extra.changes.retain(|change| !is_overwritten(change));
                !extra.changes.is_empty()
            }
        });
    }
}
