//! The playground: six modes of replication, four sliders, and what goes wrong under them.
//!
//! All that the user has chosen is one value, [`Playground`], and a click makes another one. [`Playground::scenario`]
//! turns it into a *round*: one scenario for the simulator. Everything on the screen is derived from runs of such rounds.
//!
//! | Read | For |
//! |---|---|
//! | `activity`, `setup`, `injections`, `actions`, `extras`, `presets` | The parts of the value |
//! | `scenario` | From the value to a scenario. No other module writes JSON |
//! | [`payment`] | One payment, played as a film: its result, and how common that is |
//! | [`live`] | Live traffic: the cards, the rates, and what the settings cost |
//! | `status` | What is true at the cursor of a run |
//! | `share`, `rates` | Measuring either activity over many seeds |
//! | `mode_rows`, `table` | The table of modes beside the picture, and All modes |
//! | `caption`, `narrator`, `harm`, `card`, `facts`, `summary`, `labels` | The texts that both activities share |
//! | `offer` | The fix behind the **Try** button |
//! | `selection`, [`picture`] | What a figure shows of all that, and what a saved picture does |
//!
//! On the screen and in some names, a *copy* is a replica, a write is *done* once it is acknowledged, and a *promise* is a consistency
//! guarantee. A *legacy* round is a document of release 1.0 or 1.1, whose links held a scenario and not this value.
//! Which settings guarantee a promise is the core's knowledge: see [`replication::guarantees`].

#![forbid(unsafe_code)]

mod actions;
mod activity;
mod caption;
mod card;
mod extras;
mod facts;
mod harm;
mod injections;
mod labels;
pub mod live;
mod live_times;
mod mode_rows;
mod narrator;
mod offer;
pub mod payment;
pub mod picture;
mod presets;
mod rates;
mod records;
mod scenario;
mod selection;
mod setup;
mod share;
mod status;
mod summary;
mod table;

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run::{self, Run};
pub use replication::scenario::PlaygroundScene;
use replication::scenario::Scenario;

pub use actions::{ACTIONS_MAX, Action, ActionKind, Links, Target, TimedAction};
pub use activity::{Activity, Film, Situation, is_round, playback_start, scene_name};
pub use caption::caption;
pub use card::{Card, CardVerdict};
pub use extras::{Extra, ExtraSource, ExtraStatus};
pub use facts::slider_fact;
pub use injections::{INJECTIONS_MAX, Injection};
pub use labels::ExtraLabel;
pub use mode_rows::{Cell, ModeRow, ModeRows, Question};
pub use narrator::{arrangement_note, describe_ack_rule};
pub use offer::{Harm, Remedy, choose_remedy};
pub use rates::{Batch, RateCache, Rates};
pub use scenario::patches::is_stretched_timeout;
pub use scenario::{OPENING, Round};
pub use selection::{Control, Selection};
pub use setup::{Mode, Parameter, Setup};
pub use share::Share;
pub use status::{Availability, ComingFault, PromiseViolations, RequestOutcome, Status};
pub use summary::{Detail, Summary};
pub use table::{Column, ModeTable};

/// What the user has set up.
#[derive(Clone, Debug, PartialEq)]
pub struct Playground {
    /// What the clients do.
    activity: Activity,
    /// What fails during a payment.
    situation: Situation,
    /// What fails in live traffic, and from when. Each ends the one before it.
    pub injections: Vec<Injection>,
    /// Whether a payment's write is delayed on its way to the replicas that are read, to force a rare anomaly.
    pub is_arranged: bool,
    /// The mode and the sliders.
    pub setup: Setup,
    /// Further settings, in the order in which they apply: a preset, fixes, and single settings.
    pub extras: Vec<Extra>,
    /// The user's own faults, repairs and requests, in order.
    pub actions: Vec<TimedAction>,
    /// The seed of the run.
    pub seed: u64,
}

impl Default for Playground {
    fn default() -> Self {
        Playground {
            activity: Activity::Payment(Film::OwnRead),
            situation: Situation::NothingFails,
            injections: Vec::new(),
            is_arranged: false,
            setup: Setup::DEFAULT,
            extras: Vec::new(),
            actions: Vec::new(),
            // With this seed, the opening shows a stale read.
            seed: 4721,
        }
    }
}

impl Playground {
    /// Replaces the mode and the sliders.
    #[must_use]
    pub fn with_setup(&self, setup: Setup) -> Self {
        Playground {
            setup: setup.clamped(),
            ..self.clone()
        }
    }

    /// Switches to a mode. A preset brings its own W and R to its mode.
    #[must_use]
    pub fn in_mode(&self, mode: Mode) -> Self {
        let mut next = self.with_replayable_actions();
        if mode != self.setup.mode {
            next.setup = next
                .preset_setup(self.setup.n)
                .filter(|preset| preset.mode == mode)
                .unwrap_or(self.setup.in_mode(mode));
        }
        next
    }

    /// Moves a slider. A preset's W and R follow N, unless the user has set others.
    #[must_use]
    pub fn with_slider(&self, parameter: Parameter, position: u32) -> Self {
        let mut setup = self.setup.with_slider(parameter, position);
        // If W is raised for a semi-sync preset (a real system's settings), the mode stays Semi-sync, even if W reaches N. The real
        // system does not gain the guarantees of Sync.
        let preset_mode = self.preset_setup(self.setup.n).map(|preset| preset.mode);
        if parameter == Parameter::Write
            && setup.w > 1
            && self.setup.mode == Mode::SemiSync
            && preset_mode == Some(Mode::SemiSync)
        {
            setup.mode = Mode::SemiSync;
        }
        // Whether to use the preset's setup for the new N: only if N has moved, and W and R are the preset's, before or after.
        let follows_preset = |preset: &Setup| {
            // Lowering N can turn the user's W into the preset's own W. The preset's setup then applies, even if its mode differs.
            let meets_preset =
                preset_mode == Some(self.setup.mode) && (preset.w, preset.r) == (setup.w, setup.r);
            parameter == Parameter::Copies
                && (meets_preset || self.preset_setup(self.setup.n) == Some(self.setup))
        };
        let preset = self.preset_setup(setup.n).filter(follows_preset);
        self.with_setup(preset.unwrap_or(setup))
    }

    /// Replaces the seed.
    #[must_use]
    pub fn with_seed(&self, seed: u64) -> Self {
        Playground {
            seed,
            ..self.clone()
        }
    }

    /// Whether the user has changed nothing but the activity.
    pub fn is_untouched(&self) -> bool {
        let untouched = Playground {
            activity: self.activity,
            ..Self::default()
        };
        *self == untouched
    }

    /// Simulates the playground's scenario to its end.
    pub fn run(&self) -> Box<dyn Run> {
        run_to_end(Arc::new(self.scenario()), self.seed)
    }
}

/// The round with which the page begins.
pub fn opening() -> Scenario {
    Playground::default().scenario()
}

fn run_to_end(scenario: Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    let mut run = run::open(scenario, seed);
    run.seek(SimTime(u64::MAX));
    run
}
