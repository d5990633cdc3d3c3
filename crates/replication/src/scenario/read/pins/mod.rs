//! Reads the "pins": fields that replace random or default choices, so that a scenario can reproduce a book's diagram under every
//! seed.
//!
//! These are the names of replicas, initial values, the routing of single requests (`ask`, `via`), captions (`say`), and clients
//! that coordinate. They stay in the JSON document. [`finish`] validates them once, and the methods of [`Scenario`] parse them
//! again on demand.

pub(crate) mod first_values;
mod names;
mod steps;

use serde_json::Value as Json;

pub(super) use first_values::declare_first_values;
pub(super) use names::expand_names;
pub(crate) use steps::Route;
pub(super) use steps::drop_asks_for_policy;
pub use steps::{StepCaption, StepTrigger};

use super::reader::Input;
use crate::primitives::ids::{NodeId, OpId, Place};
use crate::scenario::error::ReadResult;
use crate::scenario::{Intervention, Scenario, Versions, fields};

impl Scenario {
    /// Leaderless: whether each client is its own coordinator.
    ///
    /// Internally, the [proxy](crate::scenario::Structure::proxy) node then coordinates for all clients. But it is invisible: its
    /// messages count as the client's, and no fault can hit it.
    pub fn clients_coordinate(&self) -> bool {
        fields::clients_coordinate(&self.document)
    }

    /// Returns the nodes that faults can hit: all but the proxy that stands in for coordinating clients.
    pub fn real_nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        // That proxy is the last node.
        let count = self.structure.region_by_node.len() as u8;
        (0..count - u8::from(self.clients_coordinate())).map(NodeId)
    }

    /// Returns the endpoint at which a node works on an operation: the client if the node is the proxy of coordinating clients,
    /// else the node.
    pub fn place_of(&self, node: NodeId, op: OpId) -> Place {
        let is_proxy = node.0 == self.structure.nodes;
        if is_proxy && self.clients_coordinate() {
            Place::Client(op.client)
        } else {
            Place::Node(node)
        }
    }

    /// Returns the captions in `say`: those of the clients' steps, then those of the script.
    #[doc(hidden)]
    pub fn step_captions(&self) -> Vec<StepCaption<'_>> {
        steps::captions(self)
    }

    /// Whether the scenario has any caption, in `narration` or in a `say`.
    #[doc(hidden)]
    pub fn is_narrated(&self) -> bool {
        !self.narration.is_empty() || !self.step_captions().is_empty()
    }

    /// Sets each `say` to `null`. All entries of the script stay, so the run is the same.
    #[doc(hidden)]
    pub fn remove_step_captions(&mut self) {
        steps::remove_captions(&mut self.document);
    }

    /// Returns the document without the fields that only hold text for people. No run depends on them.
    pub(crate) fn document_without_texts(&self) -> Json {
        const TEXTS: [&str; 6] = [
            "title",
            "story",
            "chapter",
            "language",
            "narration",
            "puzzle",
        ];
        let mut document = self.document.clone();
        if let Some(fields) = document.as_object_mut() {
            fields.retain(|name, _| !TEXTS.contains(&name.as_str()));
        }
        steps::edit_steps_and_entries(&mut document, |entry| drop(entry.shift_remove("say")));
        document
    }
}

/// Validates the pins, in a scenario whose other fields are valid, and completes the nodes' names and `about` (the promises
/// that the scenario demonstrates).
pub(super) fn finish(scenario: &mut Scenario) -> ReadResult<()> {
    names::check_against_clients(scenario)?;
    check_sets(scenario)?;
    if scenario.clients_coordinate() && scenario.structure.versions == Versions::Dotted {
        let allowed = "with version vectors, a node has to number the writes; proxy, node";
        return Err(fields::COORDINATOR.refuse(&scenario.document, &allowed));
    }
    steps::check(scenario)?;
    let has_only_step_captions = scenario.narration.is_empty() && scenario.is_narrated();
    if has_only_step_captions {
        scenario.about = scenario.expect.standard_promises();
    }
    if scenario.clients_coordinate() {
        // The name of the invisible proxy.
        scenario.names.nodes.push("the client".to_owned());
    }
    Ok(())
}

/// Refuses a script entry `set` (a change of settings) that renames replicas, or changes whether clients coordinate.
fn check_sets(scenario: &Scenario) -> ReadResult<()> {
    let fixed_values = |document: &Json| {
        let names = fields::NAMES.raw_value(document).cloned();
        (names, fields::clients_coordinate(document))
    };
    let may_change_fixed = |pointer: &String| {
        let fields = [fields::NAMES.pointer, fields::COORDINATOR.pointer];
        pointer == "/protocol" || fields.iter().any(|field| pointer.starts_with(field))
    };
    for (entry_count, entry) in (1..).zip(&scenario.script) {
        let set = &scenario.document["script"][usize::from(entry.entry)]["set"];
        if matches!(entry.intervention, Intervention::Set(_))
            && (set.as_object()).is_some_and(|set| set.keys().any(may_change_fixed))
            && fixed_values(&scenario.in_force_after(entry_count))
                != fixed_values(&scenario.document)
        {
            let input = Input::new(&format!("/script/{}/set", entry.entry), Some(set));
            return Err(input.refuse("names and the coordinator can't change within a run"));
        }
    }
    Ok(())
}
