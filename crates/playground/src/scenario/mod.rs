//! Turns a [`Playground`] into a scenario. Only this module writes JSON.
//!
//! Such a generated scenario is a *round*. Its JSON document is built in three steps:
//!
//! 1. The *activity* (one payment, or live traffic) writes the clients, and the settings of the replication mode.
//! 2. The *extras* (a preset, fixes and edited settings) are patched in.
//! 3. The *script* is added: the faults, and the user's own actions.
//!
//! Shared URLs depend on the result: `tests/integration/links.txt` has their fingerprints.

mod entries;
mod injected;
pub(crate) mod live;
pub(crate) mod patches;
mod payment;
pub(crate) mod probe;
mod saved;
mod settings;
mod situations;
mod staged_reads;

use replication::scenario::{Scenario, ScenarioError};
use serde_json::{Value as Json, json};

use crate::{Activity, ExtraStatus, Playground};
pub use saved::OPENING;
pub(crate) use situations::detection_us;
use situations::recovery_ms;

/// A scenario, and which of the user's choices are in it.
pub struct Round {
    /// The scenario.
    pub scenario: Scenario,
    /// For each extra (a preset, a fix or a single setting), whether it is in force.
    pub extra_statuses: Vec<ExtraStatus>,
    /// Why actions were left out, such as the crash of a replica that no longer exists.
    pub left_out: Vec<ScenarioError>,
}

impl Playground {
    /// Generates the scenario.
    pub fn scenario(&self) -> Scenario {
        self.round().scenario
    }

    /// The same as [`Self::scenario`], but faster after a move of a slider in live traffic. `round` must be the scenario of
    /// `previous`. Its clients' steps are reused, because writing and reading them is most of the work.
    pub fn scenario_after(&self, previous: &Playground, round: &Scenario) -> Scenario {
        let same_steps = live::has_same_steps(self, previous, round).then_some(round);
        self.add_faults(self.round_with_steps_of(same_steps))
            .scenario
    }

    /// Generates the scenario, and reports which extras and actions did not fit.
    pub fn round(&self) -> Round {
        self.add_faults(self.round_without_faults())
    }

    fn add_faults(&self, mut round: Round) -> Round {
        match self.activity {
            Activity::Payment(film) => payment::add_script(self, film, &mut round),
            Activity::Live => live::add_script(self, &mut round),
        }
        round
    }

    /// The round with its clients and all its settings, but with an empty script.
    pub fn round_without_faults(&self) -> Round {
        self.round_with_steps_of(None)
    }

    fn round_with_steps_of(&self, other_round: Option<&Scenario>) -> Round {
        let mut document = json!({
            "version": 1, "title": "Playground", "story": "", "chapter": "Playground",
            "playground": self.scene().id(), "seed": self.seed,
        });
        match self.activity {
            Activity::Payment(film) => payment::write(self, film, &mut document),
            // One second of steps is enough to declare the clients and their keys.
            Activity::Live if other_round.is_some() => live::write(self, 1, &mut document),
            Activity::Live => live::write(self, live::ROUND_S, &mut document),
        }
        document["script"] = json!([]);
        document["narration"] = json!([]);
        document["expect"] = json!({});
        let mut scenario = Scenario::from_document(document)
            .expect("each mode is valid at each position of the sliders");
        if let Some(other) = other_round {
            live::copy_steps(other, &mut scenario);
        }
        let extra_statuses = self
            .extras
            .iter()
            .map(|extra| patches::apply(self, extra, &mut scenario))
            .collect();
        Round {
            scenario,
            extra_statuses,
            left_out: Vec::new(),
        }
    }
}

impl Round {
    /// Replaces the scenario with `document` plus `script`. Entries that fail validation are left out.
    fn set_script(&mut self, document: &Json, mut script: Vec<Json>) {
        for entry in &mut script {
            complete_entry(entry);
        }
        let parse_with = |script: &[Json]| {
            let mut document = document.clone();
            document["script"] = script.into();
            Scenario::from_document(document)
        };
        if let Ok(whole) = parse_with(&script) {
            self.scenario = whole;
            return;
        }
        let mut kept = Vec::new();
        for entry in script {
            kept.push(entry);
            match parse_with(&kept) {
                Ok(longer) => self.scenario = longer,
                Err(why) => {
                    kept.pop();
                    self.left_out.push(why);
                }
            }
        }
    }
}

/// Adds what holds for every crash and cut here: it drops the messages in flight, and clients know of it.
fn complete_entry(entry: &mut Json) {
    // The format requires a time even if the entry has a trigger (`once`).
    if entry.get("once").is_some() {
        entry["at_ms"] = json!(0);
    }
    if entry.get("crash").is_some() || entry.get("cut").is_some() {
        entry["tells_clients"] = json!(true);
        entry["drops_messages"] = json!(true);
    }
}
