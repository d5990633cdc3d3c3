//! Reads the options that turn a kind of replication into another protocol: `chain`, `causal_delivery` and
//! `last_to_arrive`. They can't change within a run, and a chain has no use for many other fields.

use serde_json::Value as Json;

use super::reader::{At, Read, ScenarioError};
use crate::primitives::ids::Change;
use crate::scenario::fields::{self, Field};
use crate::scenario::{
    Act, ClientOperation, Conflicts, Intervention, LeaderReads, ProtocolKind, ReadPolicy, Scenario,
    Settings, Versions, pointer,
};

const NO_POLICY: &str = "a chain has no such policy; leader (the tail), any, sticky, nearest";

impl Scenario {
    /// Whether its replicas form a [chain](crate::protocol::chain).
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
pub(super) fn check(scenario: &Scenario) -> Read<()> {
    let document = &scenario.document;
    for pointer in ["/show_clocks", "/show_logs"] {
        if let Some(shows) = document.pointer(pointer) {
            At::new(pointer, Some(shows)).boolean()?;
        }
    }
    if fields::LAST_TO_ARRIVE.get(document) && scenario.structure.versions == Versions::Dotted {
        let allowed = "version vectors keep both writes; false, or \"versions\": \"timestamps\"";
        return Err(fields::LAST_TO_ARRIVE.refuse(document, &allowed));
    }
    if scenario.is_chain() {
        settings_of_chain(document, &scenario.settings)?;
        requests_of_chain(scenario)?;
    }
    check_script(scenario)
}

fn check_script(scenario: &Scenario) -> Read<()> {
    let document = &scenario.document;
    let mut parts = super::settings::extract(document);
    for entry in &scenario.script {
        let written = &document["script"][usize::from(entry.entry)];
        let place = |name: &str| format!("/script/{}/{name}", entry.entry);
        let checked = match &entry.does {
            Intervention::Set(settings) => {
                for (pointer, value) in written["set"].as_object().into_iter().flatten() {
                    pointer::put(&mut parts, pointer, value.clone())?;
                }
                let checked = stays(document, &parts).and_then(|()| {
                    if scenario.is_chain() {
                        settings_of_chain(&parts, settings)
                    } else {
                        Ok(())
                    }
                });
                checked.map_err(|error| ScenarioError::new(place("set"), error.to_string()))
            }
            Intervention::Promote { .. } if scenario.is_chain() => {
                let at = At::new(&place("promote"), written.get("promote"));
                Err(at.refuse("a chain gets another head only if its head fails; crash"))
            }
            Intervention::Do { act, .. } if scenario.is_chain() => request(*act, written, &place),
            _ => Ok(()),
        };
        checked?;
    }
    Ok(())
}

fn stays(document: &Json, parts: &Json) -> Read<()> {
    let mut fixed = fields::options().filter(|field| field.is_fixed);
    match fixed.find(|field| field.number(document) != field.number(parts)) {
        Some(field) => Err(ScenarioError::new(
            field.pointer,
            "starts a new run, it can't change within one",
        )),
        None => Ok(()),
    }
}

/// The settings of one leader that a chain does not have.
#[doc(hidden)]
pub fn not_for_a_chain() -> impl Iterator<Item = &'static Field> {
    let allowed = [fields::CHAIN.pointer, fields::MANAGER_REGION.pointer];
    fields::settings().filter(move |field| {
        field.object() == "/protocol"
            && field.kinds == 1 << ProtocolKind::SingleLeader as u8
            && !allowed.contains(&field.pointer)
    })
}

fn settings_of_chain(document: &Json, settings: &Settings) -> Read<()> {
    if let Some(field) = not_for_a_chain().find(|field| field.written(document).is_some()) {
        let allowed = "a chain has no such setting; leave it out, or set chain to false";
        return Err(field.refuse(document, &allowed));
    }
    if settings.leader_reads != LeaderReads::Local {
        let allowed = "the tail of a chain answers by itself; local";
        return Err(fields::LEADER_READS.refuse(document, &allowed));
    }
    match settings.reads {
        ReadPolicy::Leader | ReadPolicy::Any | ReadPolicy::Sticky | ReadPolicy::Nearest => Ok(()),
        _ => Err(fields::READ_POLICY.refuse(document, &NO_POLICY)),
    }
}

fn requests_of_chain(scenario: &Scenario) -> Read<()> {
    for client in scenario.client_ids() {
        let written = &scenario.document["clients"][usize::from(client.0)];
        routing(written, &|name| format!("/clients/{}/{name}", client.0))?;
        for (number, step) in scenario.steps_of(client).iter().enumerate() {
            let place = |name: &str| format!("/clients/{}/does/{number}/{name}", client.0);
            request(step.act, &written["does"][number], &place)?;
        }
    }
    Ok(())
}

fn request(act: Act, written: &Json, place: &dyn Fn(&str) -> String) -> Read<()> {
    let at = |name: &str| At::new(&place(name), written.get(name));
    if act.idempotency_key.is_some() {
        return Err(at("idempotency_key").refuse("a chain knows no such keys; leave it out"));
    }
    if let ClientOperation::Write(_, Change::Call(_)) = act.deed {
        return Err(at("write").refuse("a chain evaluates no functions; a value"));
    }
    routing(written, place)
}

fn routing(written: &Json, place: &dyn Fn(&str) -> String) -> Read<()> {
    let at = |name: &str| At::new(&place(name), written.get(name));
    if written.get("pool").is_some() {
        return Err(at("pool").refuse("the clients of a chain have no pool; leave it out"));
    }
    match written["read_policy"].as_str() {
        None | Some("leader" | "any" | "sticky" | "nearest") => Ok(()),
        Some(_) => Err(at("read_policy").refuse(NO_POLICY)),
    }
}
