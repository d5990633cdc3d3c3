//! Validates the options that turn a kind of replication into another protocol: `chain`, `causal_delivery` and `last_to_arrive`.
//!
//! They can't change within a run, and chain replication does not support many other fields. Also validates the display flags.
//!
//! `refuse` makes the error for a wrong value. Its text gives the reason, and after a semicolon what is allowed instead.

use serde_json::Value as Json;

use super::reader::Input;
use crate::primitives::ids::Change;
use crate::scenario::error::{ReadResult, ScenarioError};
use crate::scenario::fields::{self, Field};
use crate::scenario::{
    Act, ClientOperation, Conflicts, Intervention, LeaderReads, ProtocolKind, ReadPolicy, Scenario,
    Settings, Versions, pointer,
};

const NO_SUCH_POLICY: &str = "a chain has no such policy; leader (the tail), any, sticky, nearest";

impl Scenario {
    /// Whether the replicas form a [chain](crate::protocol::chain).
    pub fn is_chain(&self) -> bool {
        fields::CHAIN.get(&self.document)
    }

    /// Whether a write waits at a replica for what it depends on. If many leaders refuse conflicts, they have one log,
    /// and the option changes nothing.
    pub fn delivers_causally(&self) -> bool {
        fields::CAUSAL_DELIVERY.get(&self.document) && self.structure.conflicts != Conflicts::Refuse
    }

    /// Whether the diagram shows the vector clock of each event.
    #[doc(hidden)]
    pub fn shows_clocks(&self) -> bool {
        self.document.get("show_clocks") == Some(&Json::Bool(true))
    }
}

/// Checks these fields in a scenario whose other fields are valid.
pub(super) fn check(scenario: &Scenario) -> ReadResult<()> {
    let document = &scenario.document;
    // Only checks that these are booleans.
    for pointer in ["/show_clocks", "/show_logs"] {
        if let Some(shows) = document.pointer(pointer) {
            Input::new(pointer, Some(shows)).boolean()?;
        }
    }
    if fields::LAST_TO_ARRIVE.get(document) && scenario.structure.versions == Versions::Dotted {
        let allowed = "version vectors keep both writes; false, or \"versions\": \"timestamps\"";
        return Err(fields::LAST_TO_ARRIVE.refuse(document, &allowed));
    }
    if scenario.is_chain() {
        check_chain_settings(document, &scenario.settings)?;
        check_chain_clients(scenario)?;
    }
    check_script(scenario)
}

fn check_script(scenario: &Scenario) -> ReadResult<()> {
    let document = &scenario.document;
    // The settings as they are after the `set` entries so far.
    let mut settings_document = super::settings::extract_document(document);
    for entry in &scenario.script {
        let json = &document["script"][usize::from(entry.entry)];
        let pointer_to = |name: &str| format!("/script/{}/{name}", entry.entry);
        let checked = match &entry.intervention {
            Intervention::Set(settings) => {
                for (pointer, value) in json["set"].as_object().into_iter().flatten() {
                    pointer::put(&mut settings_document, pointer, value.clone())?;
                }
                let checked = check_fixed_options(document, &settings_document).and_then(|()| {
                    if scenario.is_chain() {
                        check_chain_settings(&settings_document, settings)
                    } else {
                        Ok(())
                    }
                });
                checked.map_err(|error| ScenarioError::new(pointer_to("set"), error.to_string()))
            }
            Intervention::Promote { .. } if scenario.is_chain() => {
                let input = Input::new(&pointer_to("promote"), json.get("promote"));
                Err(input.refuse("a chain gets another head only if its head fails; crash"))
            }
            Intervention::Do { act, .. } if scenario.is_chain() => {
                check_chain_request(*act, json, &pointer_to)
            }
            _ => Ok(()),
        };
        checked?;
    }
    Ok(())
}

/// Refuses `settings_document` if an option that can't change within a run differs from its initial value in `document`.
fn check_fixed_options(document: &Json, settings_document: &Json) -> ReadResult<()> {
    let mut fixed = fields::options().filter(|field| field.is_fixed);
    match fixed.find(|field| field.number(document) != field.number(settings_document)) {
        Some(field) => Err(ScenarioError::new(
            field.pointer,
            "starts a new run, it can't change within one",
        )),
        None => Ok(()),
    }
}

/// Returns the single-leader settings that a chain does not have.
#[doc(hidden)]
pub fn not_for_a_chain() -> impl Iterator<Item = &'static Field> {
    let allowed = [fields::CHAIN.pointer, fields::MANAGER_REGION.pointer];
    fields::settings().filter(move |field| {
        let is_only_for_single_leader = field.kinds == 1 << ProtocolKind::SingleLeader as u8;
        field.object() == "/protocol"
            && is_only_for_single_leader
            && !allowed.contains(&field.pointer)
    })
}

fn check_chain_settings(document: &Json, settings: &Settings) -> ReadResult<()> {
    if let Some(field) = not_for_a_chain().find(|field| field.raw_value(document).is_some()) {
        let allowed = "a chain has no such setting; leave it out, or set chain to false";
        return Err(field.refuse(document, &allowed));
    }
    if settings.leader_reads != LeaderReads::Local {
        let allowed = "the tail of a chain answers by itself; local";
        return Err(fields::LEADER_READS.refuse(document, &allowed));
    }
    match settings.reads {
        ReadPolicy::Leader | ReadPolicy::Any | ReadPolicy::Sticky | ReadPolicy::Nearest => Ok(()),
        _ => Err(fields::READ_POLICY.refuse(document, &NO_SUCH_POLICY)),
    }
}

fn check_chain_clients(scenario: &Scenario) -> ReadResult<()> {
    for client in scenario.client_ids() {
        let json = &scenario.document["clients"][usize::from(client.0)];
        check_chain_routing(json, &|name| format!("/clients/{}/{name}", client.0))?;
        for (number, step) in scenario.steps_of(client).iter().enumerate() {
            let pointer_to = |name: &str| format!("/clients/{}/does/{number}/{name}", client.0);
            check_chain_request(step.act, &json["does"][number], &pointer_to)?;
        }
    }
    Ok(())
}

fn check_chain_request(
    act: Act,
    json: &Json,
    pointer_to: &dyn Fn(&str) -> String,
) -> ReadResult<()> {
    let field = |name: &str| Input::new(&pointer_to(name), json.get(name));
    if act.idempotency_key.is_some() {
        return Err(field("idempotency_key").refuse("a chain knows no such keys; leave it out"));
    }
    if let ClientOperation::Write(_, Change::Call(_)) = act.operation {
        return Err(field("write").refuse("a chain evaluates no functions; a value"));
    }
    check_chain_routing(json, pointer_to)
}

fn check_chain_routing(json: &Json, pointer_to: &dyn Fn(&str) -> String) -> ReadResult<()> {
    let field = |name: &str| Input::new(&pointer_to(name), json.get(name));
    if json.get("pool").is_some() {
        return Err(field("pool").refuse("the clients of a chain have no pool; leave it out"));
    }
    match json["read_policy"].as_str() {
        None | Some("leader" | "any" | "sticky" | "nearest") => Ok(()),
        Some(_) => Err(field("read_policy").refuse(NO_SUCH_POLICY)),
    }
}
