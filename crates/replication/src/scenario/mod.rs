//! A scenario: the description of a run, read from a JSON document and validated once, limits included.
//!
//! The document is the source of truth, and all other fields of [`Scenario`] are derived from it. Moving a control in the web app,
//! injecting a fault and the CLI's `--set` all change the document and read it again. So all input is checked in one place, and the
//! document is all that has to be shared.
//!
//! The *script* lists timed *interventions*, such as faults and changes of settings (`set`). A *promise* is a consistency guarantee,
//! and a *verdict* says whether a run kept it.

use serde_json::Value as Json;

use crate::primitives::ids::{KeyId, NodeId, PartitionId};
use crate::primitives::promise::Promise;
use crate::primitives::time::SimTime;

mod error;
pub(crate) mod failover_time;
#[doc(hidden)]
pub mod fields;
pub mod limits;
pub(crate) mod measured;
pub mod pg_stat_replication;
#[doc(hidden)]
pub mod pointer;
pub mod presets;
pub(crate) mod provenance;
pub(crate) mod read;
mod rename;
#[cfg(test)]
mod tests;
mod types;

pub use error::ScenarioError;
pub use fields::Options;
pub use read::lenient_json::{as_json, syntax_error};
pub use read::network::PEER_MS;
pub use read::pins::{StepCaption, StepTrigger};
pub use read::puzzle::{Puzzle, PuzzleReason};
pub use read::shown_as::ShownAs;
pub use read::variants::not_for_a_chain;
#[doc(hidden)]
pub use read::{playground::PlaygroundScene, triggers::Trigger};
#[doc(hidden)]
pub use rename::rename_replicas;
pub use types::*;

/// A valid scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct Scenario {
    /// The document that this was read from.
    pub document: Json,
    /// The title.
    pub title: String,
    /// One or two sentences that say what the run shows.
    pub story: String,
    /// The heading under which the gallery lists the scenario. Empty if it has none.
    pub chapter: String,
    /// The seed, 0 to 2^53 - 1, if the caller names none.
    pub seed: u64,
    /// The part that can't change during a run.
    pub structure: Structure,
    /// The settings that a run starts with. Its script may change them.
    pub settings: Settings,
    /// How each key is drawn, indexed by [`KeyId`].
    pub shown_as: Vec<ShownAs>,
    /// What each client does.
    pub clients: Vec<ClientPlan>,
    /// The interventions, in order of time. Entries with the same time are in the order of the document.
    pub script: Vec<ScriptEntry>,
    /// Messages whose arrival does not depend on the network.
    pub deliveries: Vec<Delivery>,
    /// The limits at which a run ends.
    pub limits: Limits,
    /// JSON pointers of the settings whose controls the web app shows expanded.
    pub knobs: Vec<String>,
    /// The captions, each with the event that triggers it.
    pub narration: Vec<Narration>,
    /// The promises that this scenario demonstrates: those in `expect` that every run checks. Empty if it has no captions. A copy
    /// that has lost its captions through a change keeps the original's.
    pub about: Vec<Promise>,
    /// The verdicts that this file must give.
    pub expect: Expect,
    /// What visitors are asked to reach, if this is an exercise.
    pub goal: Option<Goal>,
    /// The names behind the numeric IDs.
    pub names: Names,
}

impl Scenario {
    /// Reads a scenario from the bytes of a file.
    ///
    /// # Errors
    /// The error names the field, its value and what is allowed.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, ScenarioError> {
        read::from_bytes(bytes)
    }

    /// Reads a scenario as people type and save it: with comments, a comma after the last entry, single quotes, or
    /// names of fields without quotes, in UTF-8 or UTF-16.
    ///
    /// # Errors
    /// As [`Scenario::from_bytes`]. If the text is no JSON, the error also says what to write.
    pub fn from_lenient(bytes: &[u8]) -> Result<Self, ScenarioError> {
        read::from_lenient(bytes)
    }

    /// Reads a scenario from a document.
    ///
    /// # Errors
    /// As [`Scenario::from_bytes`].
    pub fn from_document(document: Json) -> Result<Self, ScenarioError> {
        read::from_document(document)
    }

    /// Returns a copy with the value at a JSON pointer replaced, or added if it is missing.
    ///
    /// # Errors
    /// As [`Scenario::from_bytes`], and if the pointer leads nowhere.
    pub fn with(&self, pointer: &str, value: Json) -> Result<Self, ScenarioError> {
        read::with_all(self, [(pointer, value)])
    }

    /// Returns a copy with all of these changes, in order. Only the result has to be valid.
    ///
    /// # Errors
    /// As [`Scenario::with`].
    pub fn with_all<'a>(
        &self,
        changes: impl IntoIterator<Item = (&'a str, Json)>,
    ) -> Result<Self, ScenarioError> {
        read::with_all(self, changes)
    }

    /// Returns a copy with all of these changes in force from start to end. If the script sets one of the same pointers, or one
    /// below it, the script's value is dropped. An entry that then sets nothing is left out.
    ///
    /// # Errors
    /// As [`Scenario::with`].
    pub fn with_throughout(&self, changes: &[(String, Json)]) -> Result<Self, ScenarioError> {
        read::with_throughout(self, changes)
    }

    /// Returns a copy with one more intervention, which takes effect at `at`. Later interventions that somebody made by hand
    /// (entries with `"by_hand": true`) are dropped.
    ///
    /// `intervention` is a script entry without its time, as `{"crash": "leader"}`.
    ///
    /// # Errors
    /// As [`Scenario::from_bytes`].
    pub fn with_intervention(
        &self,
        at: SimTime,
        intervention: Json,
    ) -> Result<Self, ScenarioError> {
        read::with_intervention(self, at, intervention)
    }

    /// The parts of the document that decide the settings, after every `set` of the script up to `at`.
    pub fn in_force(&self, at: SimTime) -> Json {
        self.in_force_after(self.script.partition_point(|entry| entry.at <= at))
    }

    /// Like [`Scenario::in_force`], but after the first `entries` of [`Scenario::script`].
    #[doc(hidden)]
    pub fn in_force_after(&self, entries: usize) -> Json {
        read::in_force(self, entries)
    }

    /// The settings after every `set` of the script up to `at`.
    pub fn settings_at(&self, at: SimTime) -> &Settings {
        let last = self
            .script
            .iter()
            .rev()
            .find_map(|entry| match &entry.intervention {
                Intervention::Set(settings) if entry.at <= at => Some(settings.as_ref()),
                _ => None,
            });
        last.unwrap_or(&self.settings)
    }

    /// Whether a replica is in `/protocol/not_applying` at a moment.
    #[doc(hidden)]
    pub fn has_stopped_applying(&self, node: NodeId, at: SimTime) -> bool {
        self.settings_at(at).options.not_applying & node.bit() != 0
    }

    /// The document as text, as it would be in a file.
    pub fn to_text(&self) -> String {
        let text = serde_json::to_string_pretty(&self.document);
        text.expect("a JSON document can be written")
    }

    /// Which partition a key belongs to.
    pub(crate) fn partition_of(&self, key: KeyId) -> PartitionId {
        self.structure.partition_of(key)
    }
}
