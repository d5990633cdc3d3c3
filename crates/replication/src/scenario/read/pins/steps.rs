//! Reads the fields of a step or a script entry that fix where its request goes (`ask`, `via`), and its caption (`say`).
//!
//! A *step* is a request in a client's list `does`. The *script* has timed entries, which may be requests too. An `OpId` numbers a
//! client's steps from 0, and its scripted requests from `OpId::SCRIPTED`.

use serde_json::{Map, Value as Json};

use crate::primitives::ids::{ClientId, NodeId, OpId, Place};
use crate::primitives::time::SimTime;
use crate::scenario::error::ReadResult;
use crate::scenario::read::applications::{entry_field, op_field, step_field, without_isolates};
use crate::scenario::read::reader::Input;
use crate::scenario::{ClientOperation, Intervention, ProtocolKind, Scenario, limits};

/// The replicas that an operation goes to, overriding the routing policies.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Route {
    /// The replica that receives the request.
    pub via: Option<NodeId>,
    /// The replicas that a read queries.
    pub ask: Vec<NodeId>,
}

/// The caption of a step or a script entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(hidden)]
pub struct StepCaption<'a> {
    /// When the caption is shown.
    pub trigger: StepTrigger,
    /// The text.
    pub say: &'a str,
}

/// What a [`StepCaption`] waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(hidden)]
pub enum StepTrigger {
    /// An operation ends.
    Ended(OpId),
    /// The run reaches this time.
    At(SimTime),
}

/// Returns all captions: those of the clients' steps, then those of the script.
pub(super) fn captions(scenario: &Scenario) -> Vec<StepCaption<'_>> {
    let document = &scenario.document;
    let of_steps = scenario.step_ops().map(|op| {
        let steps = &document["clients"][usize::from(op.client.0)]["does"];
        (StepTrigger::Ended(op), &steps[op.number as usize])
    });
    // For each client, how many scripted operations came before.
    let mut op_counts = vec![0; scenario.clients.len()];
    let of_script = scenario.script.iter().map(|entry| {
        let trigger = match entry.intervention {
            Intervention::Do { client, .. } => {
                let count = &mut op_counts[usize::from(client.0)];
                let number = OpId::SCRIPTED + *count;
                *count += 1;
                StepTrigger::Ended(OpId { client, number })
            }
            _ => StepTrigger::At(entry.at),
        };
        (trigger, &document["script"][usize::from(entry.entry)])
    });
    let lines = of_steps.chain(of_script).filter_map(|(trigger, json)| {
        let say = json["say"].as_str()?;
        Some(StepCaption { trigger, say })
    });
    lines.collect()
}

impl Scenario {
    /// The `ask` and `via` of an operation, if it has any.
    pub(crate) fn route(&self, op: OpId) -> Option<Route> {
        let (ask, via) = (op_field(self, op, "ask"), op_field(self, op, "via"));
        let route = route(self, ask.as_ref(), via.as_ref()).ok()?;
        (route != Route::default()).then_some(route)
    }

    /// Whether the operation has `finds_leader`: along with it, the client asks all replicas who leads.
    pub(crate) fn finds_leader(&self, op: OpId) -> bool {
        op_field(self, op, "finds_leader")
            .is_some_and(|input| input.json() == Some(&Json::Bool(true)))
    }

    /// Whether an operation of this client has `ask`, `via` or `finds_leader`.
    pub(crate) fn pins_routes(&self, client: ClientId) -> bool {
        let has_pin = |json: &Json| {
            ["ask", "via", "finds_leader"]
                .iter()
                .any(|name| json.get(name).is_some())
        };
        let steps = self.document["clients"][usize::from(client.0)]["does"].as_array();
        let client_name = &*self.clients[usize::from(client.0)].name;
        let script = self.document["script"].as_array().into_iter().flatten();
        let scripted = script.filter(|entry| entry["client"] == client_name);
        steps.into_iter().flatten().chain(scripted).any(has_pin)
    }
}

/// Changes each step of each client, and each entry of the script.
pub(super) fn edit_steps_and_entries(document: &mut Json, edit: fn(&mut Map<String, Json>)) {
    fn entries(list: Option<&mut Json>) -> impl Iterator<Item = &mut Json> {
        list.and_then(Json::as_array_mut).into_iter().flatten()
    }
    let edit_each =
        |list: Option<&mut Json>| entries(list).filter_map(Json::as_object_mut).for_each(edit);
    edit_each(document.get_mut("script"));
    entries(document.get_mut("clients")).for_each(|client| edit_each(client.get_mut("does")));
}

/// Sets each `say` to `null`.
pub(super) fn remove_captions(document: &mut Json) {
    edit_steps_and_entries(document, |entry| drop(entry.get_mut("say").map(Json::take)));
}

/// Removes every `ask` if the read policy is about to change to `policy`, unless the system is leaderless.
///
/// In a system with leaders, `ask` overrides the read policy. If it stayed, changing the policy would have no effect on that read.
pub(crate) fn drop_asks_for_policy(document: &mut Json, policy: &Json) {
    if document["protocol"]["kind"] != "leaderless" && document["reads"]["policy"] != *policy {
        edit_steps_and_entries(document, |entry| drop(entry.shift_remove("ask")));
    }
}

/// Validates `say`, `finds_leader`, `ask` and `via` in all steps and script entries.
pub(super) fn check(scenario: &Scenario) -> ReadResult<()> {
    for op in scenario.step_ops() {
        let operation = scenario.steps_of(op.client)[op.number as usize]
            .act
            .operation;
        check_request(scenario, Some(operation), &|name| {
            step_field(scenario, op, name)
        })?;
    }
    for entry in &scenario.script {
        let operation = match entry.intervention {
            Intervention::Do { act, .. } => Some(act.operation),
            _ => None,
        };
        check_request(scenario, operation, &|name| {
            entry_field(scenario, entry.entry, name)
        })?;
    }
    Ok(())
}

/// Validates one step or script entry. `field` looks up its fields by name. `operation` is `None` if it is not a request.
fn check_request<'a>(
    scenario: &Scenario,
    operation: Option<ClientOperation>,
    field: &dyn Fn(&str) -> Option<Input<'a>>,
) -> ReadResult<()> {
    if let Some(input) = field("say").filter(|input| input.json() != Some(&Json::Null)) {
        input.nonempty_text(limits::SAY_CHARS)?;
    }
    let Some(operation) = operation else {
        return Ok(());
    };
    if let Some(input) = field("finds_leader")
        && input.boolean()?
        && scenario.structure.kind != ProtocolKind::SingleLeader
    {
        return Err(input.refuse("only single_leader has one leader to find; false"));
    }
    let (ask, via) = (field("ask"), field("via"));
    let route = route(scenario, ask.as_ref(), via.as_ref())?;
    let structure = &scenario.structure;
    let name = |node| without_isolates(scenario.names.node(node));
    if let Some((input, node)) = via.as_ref().zip(route.via) {
        let leader = structure.leader_of(structure.region_of(Place::Node(node)));
        if structure.proxy().is_some() {
            return Err(
                input.refuse("it names the coordinator, so it needs \"coordinator\": \"node\"")
            );
        }
        if structure.kind == ProtocolKind::MultiLeader
            && matches!(operation, ClientOperation::Write(..))
            && node != leader
        {
            return Err(input.refuse(format_args!("a leader, such as {}", name(leader))));
        }
    }
    let Some(input) = ask else { return Ok(()) };
    let ClientOperation::Read(keys) = operation else {
        return Err(input.refuse("only reads ask; a write can have via"));
    };
    if structure.kind != ProtocolKind::Leaderless && via.is_some() {
        return Err(input.refuse("with a leader, one replica gets the read; either ask or via"));
    }
    for key in keys.iter() {
        let copies: Vec<NodeId> = structure.copies_of(key).collect();
        if !route.ask.iter().all(|node| copies.contains(node)) {
            let copies: Vec<&str> = copies.into_iter().map(name).collect();
            let (key, copies) = (scenario.names.key(key), copies.join(", "));
            return Err(input.refuse(format_args!("the copies of {key}: {copies}")));
        }
    }
    Ok(())
}

fn route(
    scenario: &Scenario,
    ask: Option<&Input<'_>>,
    via: Option<&Input<'_>>,
) -> ReadResult<Route> {
    let structure = &scenario.structure;
    let replica = |input: &Input<'_>| {
        let names = scenario
            .names
            .nodes
            .iter()
            .map(|name| without_isolates(name));
        input.one_of(&names.zip(structure.replicas()).collect::<Vec<_>>())
    };
    let mut route = Route {
        via: via.map(replica).transpose()?,
        ask: Vec::new(),
    };
    let Some(ask) = ask else { return Ok(route) };
    let list = match structure.kind {
        ProtocolKind::Leaderless => ask.list(1..=usize::from(structure.nodes), "replicas")?,
        _ => ask.list(1..=1, "replica")?,
    };
    for input in list {
        let node = replica(&input)?;
        if route.ask.contains(&node) {
            return Err(input.refuse("it is in the list already; each replica once"));
        }
        route.ask.push(node);
    }
    Ok(route)
}
