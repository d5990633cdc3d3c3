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
mod readers;
mod results;
mod round;
mod setup;
mod situations;
mod table;
#[cfg(test)]
mod tests;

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
pub use results::{ModeResult, Verdict};
pub use round::{ExtraStatus, Round};
pub use setup::{Mode, Parameter, Setup};
pub(crate) use situations::named_operations;
pub use situations::{SITUATIONS, scene_name, scene_question};
pub use table::ModeTable;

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
}

impl Default for Playground {
    fn default() -> Self {
        Playground {
            scene: PlaygroundScene::NothingFails,
            setup: Setup::USUAL,
            extras: Vec::new(),
            actions: Vec::new(),
            seed: 4721,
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

    /// What a click on a mode plays.
    #[must_use]
    pub fn in_mode(&self, mode: Mode) -> Self {
        self.with_setup(self.setup.in_mode(mode))
            .with_replayable_actions()
    }

    /// Another scene. The visitor's actions are tied to the operations of this one, so they go.
    #[must_use]
    pub fn in_scene(&self, scene: PlaygroundScene) -> Self {
        Playground {
            scene,
            actions: Vec::new(),
            ..self.clone()
        }
    }

    /// Whether the visitor has changed nothing.
    pub fn is_untouched(&self) -> bool {
        (self.is_live() || cases::LAMP_SCENES.contains(&self.scene))
            && *self == Self::default().in_scene(self.scene)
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
