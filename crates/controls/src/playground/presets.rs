//! A real system in the playground. It takes the place of one mode, and the other modes stay as they are.

use replication::scenario::presets::{Preset, named_quorum, without_edition};
use replication::scenario::{Scenario, ScenarioError};
use text::tr;

use super::setup::COPIES;
use super::{Extra, ExtraSource, Mode, Playground, Setup};

impl Playground {
    /// The same with a real system's settings in place of any other's. The mode and the sliders follow it.
    ///
    /// # Errors
    /// If the scene does not fit that system.
    pub fn with_preset(&self, preset: &Preset) -> Result<Self, ScenarioError> {
        let mut extra = Extra::of_preset(preset);
        let mode = Mode::ALL
            .into_iter()
            .find(|mode| extra.is_for(*mode))
            .unwrap_or(Mode::Async);
        let plain = Playground {
            extras: Vec::new(),
            ..self.with_setup(self.setup.in_mode(mode))
        };
        let mut next = self.with_setup(Setup::of(
            &preset.applied_to(&plain.round_without_faults().scenario)?,
        ));
        extra.setups = setups_of(preset, mode)?;
        next.extras.retain(|other| !other.is_preset());
        next.make_way_for(&extra.changes);
        next.extras.insert(0, extra);
        Ok(next)
    }

    /// The mode and the quorums that its preset has with `n` copies. `None` if no preset is tied to a mode.
    pub(super) fn preset_setup(&self, n: u32) -> Option<Setup> {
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

    /// Whether its preset belongs to another mode than the selected one.
    pub(super) fn is_preset_elsewhere(&self) -> bool {
        self.preset_setup(self.setup.n)
            .is_some_and(|own| own.mode != self.setup.mode)
    }

    /// The name of its preset, if that is in force with its own quorums.
    pub(super) fn preset_name(&self) -> Option<&str> {
        let preset = self.extras.first()?;
        (self.preset_setup(self.setup.n) == Some(self.setup) && !self.has_outdated_quorums(preset))
            .then(|| tr(&preset.name))
    }

    /// Whether an older edition of a preset has a W or an R that the system does not have with this N.
    pub(super) fn has_outdated_quorums(&self, extra: &Extra) -> bool {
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

/// The setup of a preset for each number of copies that it allows. `mode` is any of its kind.
fn setups_of(preset: &Preset, mode: Mode) -> Result<Vec<Setup>, ScenarioError> {
    let usual = preset.applied_to(&Playground::default().in_mode(mode).scenario())?;
    let with_copies = |n| {
        let mut document = usual.document.clone();
        Setup {
            n,
            mode,
            ..Setup::USUAL
        }
        .write_copies(&mut document["protocol"]);
        Some(
            Setup {
                n,
                ..Setup::of(&Scenario::from_document(document).ok()?)
            }
            .chosen(),
        )
    };
    Ok((COPIES.0..=COPIES.1).filter_map(with_copies).collect())
}
