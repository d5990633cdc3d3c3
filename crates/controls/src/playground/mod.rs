//! The playground is one value, [`Playground`]: what the visitor has set up.
//!
//! A click makes another value ([`crate::clicks`]), and [`Playground::round`] makes the scenario from it. All else is
//! derived from runs of such scenarios: the caption, the result on each mode's button, and the table of all modes. What a
//! write waits for and what is guaranteed comes from the core.

mod actions;
mod caption;
mod cases;
mod documents;
mod extras;
mod harm;
pub mod live;
mod presets;
mod rate_cache;
mod rates;
mod readers;
mod results;
mod round;
mod setup;
mod situations;
mod summary;
mod table;
#[cfg(test)]
mod tests;
mod versions;

use replication::primitives::time::SimTime;
pub use replication::scenario::PlaygroundScene;
use replication::scenario::Scenario;
pub use scene::is_round;

pub use crate::playback::episode::START;
pub use actions::{ACTIONS_MAX, VisitorAction};
pub use caption::{caption, rule};
pub use cases::{WEAKEST, why_kept};
pub use documents::OPENING;
pub use extras::{Extra, ExtraLabel, ExtraSource};
pub use rate_cache::RateCache;
pub use rates::{PAYMENT_SEEDS, Rates, Share};
pub use results::{ModeResult, Verdict};
pub use round::{ExtraStatus, Round};
pub use setup::{Mode, Parameter, Setup};
pub use situations::{SITUATIONS, scene_name, scene_question};
pub use summary::Summary;
pub use table::{Column, ModeTable};
pub use versions::Version;

/// What the visitor has set up.
#[derive(Clone, Debug, PartialEq)]
pub struct Playground {
    /// What the people do, and what fails meanwhile.
    pub scene: PlaygroundScene,
    /// The mode and the sliders.
    pub setup: Setup,
    /// Further settings, in the order in which they apply: a preset, fixes, and single settings.
    pub extras: Vec<Extra>,
    /// The visitor's faults and operations, in order.
    pub actions: Vec<VisitorAction>,
    /// The seed, which all modes share.
    pub seed: u64,
    /// The version of its link. Choosing a scene or another mode leads to the newest.
    pub version: Version,
}

impl Default for Playground {
    fn default() -> Self {
        Playground {
            scene: PlaygroundScene::NothingFails,
            setup: Setup::USUAL,
            extras: Vec::new(),
            actions: Vec::new(),
            // With this seed, the opening shows a stale read.
            seed: 4721,
            version: Version::NEWEST,
        }
    }
}

impl Playground {
    /// The same with another mode or other sliders.
    #[must_use]
    pub fn with_setup(&self, setup: Setup) -> Self {
        Playground {
            setup: setup.chosen(),
            ..self.clone()
        }
    }

    /// The same in a mode. A preset brings its own W and R to its mode.
    #[must_use]
    pub fn in_mode(&self, mode: Mode) -> Self {
        let mut next = self.with_replayable_actions();
        if mode != self.setup.mode {
            next.version = Version::NEWEST;
            next.setup = next
                .preset_setup(self.setup.n)
                .filter(|own| own.mode == mode)
                .unwrap_or(self.setup.in_mode(mode));
        }
        next
    }

    /// The same with a slider at another position. A preset's W and R follow N, unless the visitor has set others.
    #[must_use]
    pub fn with_slider(&self, parameter: Parameter, position: u32) -> Self {
        let setup = self.setup.with_slider(parameter, position);
        let follows =
            parameter == Parameter::Copies && self.preset_setup(self.setup.n) == Some(self.setup);
        self.with_setup(
            self.preset_setup(setup.n)
                .filter(|_| follows)
                .unwrap_or(setup),
        )
    }

    /// The same with another seed.
    #[must_use]
    pub fn with_seed(&self, seed: u64) -> Self {
        Playground {
            seed,
            ..self.clone()
        }
    }

    /// Another scene. The visitor's actions are tied to the operations of this one, so they go.
    #[must_use]
    pub fn in_scene(&self, scene: PlaygroundScene) -> Self {
        Playground {
            scene,
            actions: Vec::new(),
            version: Version::NEWEST,
            ..self.clone()
        }
    }

    /// Whether the visitor has changed nothing.
    pub fn is_untouched(&self) -> bool {
        (self.is_live() || cases::LAMP_SCENES.contains(&self.scene))
            && self.actions.is_empty()
            && self.in_scene(self.scene) == Self::default().in_scene(self.scene)
    }
}

/// The round with which the page begins.
pub fn opening() -> Scenario {
    Playground::default().scenario()
}

/// Where a scenario is worth watching from.
pub fn start_of(scenario: &Scenario) -> SimTime {
    if scene::is_live(scenario) {
        live::WARM_UP
    } else if is_round(scenario) {
        START
    } else {
        SimTime::ZERO
    }
}
