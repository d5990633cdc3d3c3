//! Presets in the playground. A preset has the settings of a real system, such as PostgreSQL, and replaces one replication mode.
//! It is stored as the first [`Extra`]. A [`Setup`] is a mode with N (replicas), the quorum sizes W and R, and the lag.
//!
//! A corrected preset gets a new *edition*, as in `etcd@7`. A link that names an edition keeps that edition.
//! An [`Extra`] is a set of JSON patches on top of the scenario that the mode and the sliders generate.

use replication::scenario::presets::{Preset, named_quorum, without_edition};
use replication::scenario::{Scenario, ScenarioError, fields};
use text::tr;

use crate::scenario::patches;
use crate::setup::{COPIES_MAX, COPIES_MIN, majority};
use crate::{Extra, ExtraSource, Mode, Parameter, Playground, Setup};

/// What a preset's settings don't say about its system. `docs/real-systems.md` has the sources.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct SystemLimits {
    /// Whether the system has a leader for each of many partitions. Other systems with one leader have one log.
    pub(crate) is_partitioned: bool,
    /// The range of N that the system offers.
    copies_min: u32,
    copies_max: u32,
    /// The greatest W or R that it offers as a number. It may also offer a majority, and all replicas.
    quorum_max: u32,
}

/// The systems that differ from the default, by the beginning of their presets' ids.
const SYSTEMS: [(&str, SystemLimits); 8] = [
    ("kafka", SystemLimits::PARTITIONED),
    ("dynamodb", SystemLimits::DYNAMODB),
    ("mongodb", SystemLimits::with_copies_max(7)),
    ("mysql-group-replication", SystemLimits::with_copies_max(9)),
    ("mysql-multi-primary", SystemLimits::with_copies_max(9)),
    ("sql-server", SystemLimits::with_copies_max(5)),
    ("cassandra", SystemLimits::WITH_LEVELS),
    ("scylladb", SystemLimits::WITH_LEVELS),
];

impl SystemLimits {
    pub(crate) const DEFAULT: SystemLimits = SystemLimits {
        is_partitioned: false,
        copies_min: COPIES_MIN,
        copies_max: COPIES_MAX,
        quorum_max: COPIES_MAX,
    };
    const PARTITIONED: SystemLimits = SystemLimits {
        is_partitioned: true,
        ..SystemLimits::DEFAULT
    };
    const DYNAMODB: SystemLimits = SystemLimits {
        copies_min: 3,
        copies_max: 3,
        ..SystemLimits::PARTITIONED
    };

    /// A system with the consistency levels `ONE`, `TWO`, `THREE`, `QUORUM` and `ALL`.
    const WITH_LEVELS: SystemLimits = SystemLimits {
        quorum_max: 3,
        ..SystemLimits::DEFAULT
    };

    const fn with_copies_max(copies_max: u32) -> SystemLimits {
        SystemLimits {
            copies_max,
            ..SystemLimits::DEFAULT
        }
    }

    pub(crate) fn for_preset(preset: &Preset) -> SystemLimits {
        let listed = SYSTEMS
            .iter()
            .find(|(family, _)| preset.id.starts_with(family));
        listed.map_or(SystemLimits::DEFAULT, |(_, system)| *system)
    }

    fn nearest_copies(self, n: u32) -> u32 {
        n.clamp(self.copies_min, self.copies_max)
    }

    fn offers(self, Setup { n, w, r, .. }: Setup) -> bool {
        let is_level = |size| size <= self.quorum_max || size == majority(n) || size == n;
        self.nearest_copies(n) == n && is_level(w) && is_level(r)
    }
}

impl Playground {
    /// Applies a preset in place of any other. The mode and the sliders move to where the real system has them.
    ///
    /// # Errors
    /// If the scene does not fit that system.
    pub fn with_preset(&self, preset: &Preset) -> Result<Self, ScenarioError> {
        let mut extra = Extra::from_preset(preset);
        // The preset's setup for each N is derived from the default playground. If it depended on the current workload or sliders,
        // two playgrounds with equal settings could compare as different.
        let reference = Playground::default().scenario_with_only(preset)?;
        extra.setups = setups_by_copies(&reference);
        let n = extra.system.nearest_copies(self.setup.n);
        let setup = self.setup.with_slider(Parameter::Copies, n);
        let scenario = self.with_setup(setup).scenario_with_only(preset)?;
        let mut next = self.with_setup(Setup::from_scenario(&scenario));
        next.extras.retain(|other| !other.is_preset());
        next.remove_overwritten(&extra.changes);
        next.extras.insert(0, extra);
        Ok(next)
    }

    /// Converts the preset into single settings, which apply at any mode and sliders. They no longer carry the
    /// name of the system.
    #[must_use]
    pub fn with_preset_as_settings(&self) -> Self {
        let mut next = self.clone();
        let Some(preset) = next.extras.extract_if(.., |extra| extra.is_preset()).next() else {
            return next;
        };
        let plain = Playground {
            extras: Vec::new(),
            ..self.clone()
        };
        let mut scenario = plain.round_without_faults().scenario;
        patches::apply_anyway(self.setup, &preset, &mut scenario);
        if let Some(protocol) = scenario.document["protocol"].as_object_mut() {
            protocol.shift_remove(fields::SYSTEM.name());
        }
        // `converted` has the preset's values as single settings. Those that another extra overwrites are dropped.
        let mut converted = plain.with_settings_of(&scenario);
        for later in &next.extras {
            converted.remove_overwritten(&later.changes);
        }
        let index = next
            .extras
            .partition_point(|extra| extra.source != ExtraSource::Settings);
        next.extras.splice(index..index, converted.extras);
        next
    }

    /// The fault-free scenario with a preset and no other extras. The preset's mode and quorums can be read from that.
    fn scenario_with_only(&self, preset: &Preset) -> Result<Scenario, ScenarioError> {
        let matching_mode = Mode::ALL
            .into_iter()
            .find(|mode| mode.kind() == preset.kind);
        let mut base = self.with_setup(self.setup.in_mode(matching_mode.unwrap_or(Mode::Async)));
        base.extras.clear();
        preset.applied_to(&base.round_without_faults().scenario)
    }

    /// The mode and the quorums that the preset has with `n` replicas. `None` if no preset is tied to a mode.
    pub(crate) fn preset_setup(&self, n: u32) -> Option<Setup> {
        // A preset is always the first extra, and no other extra has setups.
        let setups = &self.extras.first()?.setups;
        let setup = setups.iter().find(|setup| setup.n == n)?;
        Some(Setup {
            lag_ms: self.setup.lag_ms,
            ..*setup
        })
    }

    /// The mode that the preset belongs to, unless that is the selected one.
    pub fn other_mode_of_preset(&self) -> Option<Mode> {
        let mode = self.preset_setup(self.setup.n)?.mode;
        (mode != self.setup.mode).then_some(mode)
    }

    /// Whether the preset is for the selected mode, and the real system offers these N, W and R.
    pub fn fits_preset(&self) -> bool {
        let is_offered = |preset: &Extra| {
            // A quorum within a region is a majority of that region, whatever W and R are.
            let is_fixed = preset.sets("/protocol/read_quorum", "own_region");
            preset.system.offers(self.setup)
                && (!is_fixed || self.preset_setup(self.setup.n) == Some(self.setup))
        };
        self.other_mode_of_preset().is_none() && self.extras.first().is_some_and(is_offered)
    }

    /// The name of the preset, if the mode, W and R are still those of the real system.
    pub(crate) fn preset_name(&self) -> Option<&str> {
        let preset = self.extras.first()?;
        (self.preset_setup(self.setup.n) == Some(self.setup)
            && self.fits_preset()
            && !self.has_outdated_quorums(preset))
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
            .any(|(name, current)| {
                named_quorum(&newest["protocol"][name], self.setup.n.into())
                    .is_some_and(|size| size != u64::from(current))
            })
    }
}

/// The setup of a scenario for each number of replicas that it allows.
fn setups_by_copies(scenario: &Scenario) -> Vec<Setup> {
    (COPIES_MIN..=COPIES_MAX)
        .filter_map(|n| Setup::from_resized_scenario(scenario, n))
        .collect()
}
