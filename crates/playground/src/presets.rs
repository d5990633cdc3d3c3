//! A preset has the settings of a real system, such as PostgreSQL. It takes the place of one mode, and the others stay as they are.
//!
//! A corrected preset gets a new *edition*, as in `etcd@7`. Old links keep theirs.

use replication::scenario::presets::{Preset, named_quorum, without_edition};
use replication::scenario::{Scenario, ScenarioError};
use text::tr;

use crate::setup::{COPIES_MAX, COPIES_MIN};
use crate::{Extra, ExtraSource, Mode, Playground, Setup};

impl Playground {
    /// The same with this preset in place of any other. The mode and the sliders move to where the real system has them.
    ///
    /// # Errors
    /// If the scene does not fit that system.
    pub fn with_preset(&self, preset: &Preset) -> Result<Self, ScenarioError> {
        let mut extra = Extra::of_preset(preset);
        // These setups must not depend on the scene or the sliders, or equal settings would compare as different.
        extra.setups = setups_by_copies(&Playground::default().scenario_with_only(preset)?);
        let mut next = self.with_setup(Setup::of(&self.scenario_with_only(preset)?));
        next.extras.retain(|other| !other.is_preset());
        next.remove_overwritten(&extra.changes);
        next.extras.insert(0, extra);
        Ok(next)
    }

    /// Its fault-free scenario with a preset and no other extras. The preset's mode and quorums can be read from that.
    fn scenario_with_only(&self, preset: &Preset) -> Result<Scenario, ScenarioError> {
        let of_same_kind = Mode::ALL
            .into_iter()
            .find(|mode| mode.kind() == preset.kind);
        let mut base = self.with_setup(self.setup.in_mode(of_same_kind.unwrap_or(Mode::Async)));
        base.extras.clear();
        preset.applied_to(&base.round_without_faults().scenario)
    }

    /// The mode and the quorums that its preset has with `n` copies. `None` if no preset is tied to a mode.
    pub(crate) fn preset_setup(&self, n: u32) -> Option<Setup> {
        // A preset is always the first extra, and no other extra has setups.
        let preset = self
            .extras
            .first()
            .filter(|_| self.version.presets_keep_their_mode)?;
        let own = preset.setups.iter().find(|setup| setup.n == n)?;
        Some(Setup {
            lag_ms: self.setup.lag_ms,
            ..*own
        })
    }

    /// The mode that its preset belongs to, unless that is the selected one.
    pub(crate) fn other_mode_of_preset(&self) -> Option<Mode> {
        let mode = self.preset_setup(self.setup.n)?.mode;
        (mode != self.setup.mode).then_some(mode)
    }

    /// The name of its preset, if the mode, W and R are still those of the real system.
    pub(crate) fn preset_name(&self) -> Option<&str> {
        let preset = self.extras.first()?;
        (self.preset_setup(self.setup.n) == Some(self.setup) && !self.has_outdated_quorums(preset))
            .then(|| tr(&preset.name))
    }

    /// Whether W or R differs from the quorum size that the newest edition names, such as "majority". Older editions had fixed
    /// numbers, which are wrong at another N.
    pub(crate) fn has_outdated_quorums(&self, extra: &Extra) -> bool {
        let ExtraSource::Preset(id) = &extra.source else {
            return false;
        };
        let newest = Preset::named(without_edition(id))
            .map(|preset| preset.fields())
            .unwrap_or_default();
        [("w", self.setup.w), ("r", self.setup.r)]
            .into_iter()
            .any(|(name, own)| {
                named_quorum(&newest["protocol"][name], self.setup.n.into())
                    .is_some_and(|size| size != u64::from(own))
            })
    }
}

/// The setup of a scenario for each number of copies that it allows.
fn setups_by_copies(scenario: &Scenario) -> Vec<Setup> {
    (COPIES_MIN..=COPIES_MAX)
        .filter_map(|n| Setup::of_resized(scenario, n))
        .collect()
}
