//! What a step or an entry of the script can pin: where it goes (`ask`, `via`), and what is said (`say`).

use serde_json::{Map, Value as Json};

use crate::primitives::ids::{ClientId, NodeId, OpId, Place};
use crate::primitives::time::SimTime;
use crate::scenario::read::applications::{bare, entry_field, op_field, step_field};
use crate::scenario::read::reader::{At, Read, listed};
use crate::scenario::{ClientOperation, Intervention, ProtocolKind, Scenario, limits};

/// Where an operation goes, whatever the policies say.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Route {
    pub via: Option<NodeId>,
    pub ask: Vec<NodeId>,
}

/// A line of narration that a step or an entry of the script has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(hidden)]
pub struct StepLine<'a> {
    /// When it is said.
    pub cue: StepTrigger,
    /// What is said.
    pub say: &'a str,
}

/// What a [`StepLine`] waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(hidden)]
pub enum StepTrigger {
    /// An operation ends.
    Ended(OpId),
    /// It is this time.
    At(SimTime),
}

pub(super) fn lines(scenario: &Scenario) -> Vec<StepLine<'_>> {
    let document = &scenario.document;
    let of_steps = scenario.step_ops().map(|op| {
        let steps = &document["clients"][usize::from(op.client.0)]["does"];
        (StepTrigger::Ended(op), &steps[op.number as usize])
    });
    let mut begun = vec![0; scenario.clients.len()];
    let of_script = scenario.script.iter().map(|entry| {
        let cue = match entry.does {
            Intervention::Do { client, .. } => {
                let begun = &mut begun[usize::from(client.0)];
                let number = OpId::SCRIPTED + std::mem::replace(begun, *begun + 1);
                StepTrigger::Ended(OpId { client, number })
            }
            _ => StepTrigger::At(entry.at),
        };
        (cue, &document["script"][usize::from(entry.entry)])
    });
    let lines = of_steps.chain(of_script).filter_map(|(cue, written)| {
        let say = written["say"].as_str()?;
        Some(StepLine { cue, say })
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

    /// Whether a client asks who leads beside this operation.
    pub(crate) fn finds_leader(&self, op: OpId) -> bool {
        op_field(self, op, "finds_leader").is_some_and(|at| at.json() == Some(&Json::Bool(true)))
    }

    /// Whether an operation of this client has `ask`, `via` or `finds_leader`.
    pub(crate) fn pins_routes(&self, client: ClientId) -> bool {
        let has_one = |written: &Json| {
            ["ask", "via", "finds_leader"]
                .iter()
                .any(|it| written.get(it).is_some())
        };
        let steps = self.document["clients"][usize::from(client.0)]["does"].as_array();
        let name = &*self.clients[usize::from(client.0)].name;
        let script = self.document["script"].as_array().into_iter().flatten();
        let scripted = script.filter(|entry| entry["client"] == name);
        steps.into_iter().flatten().chain(scripted).any(has_one)
    }
}

/// Changes each step of each client, and each entry of the script.
pub(super) fn edit_all(document: &mut Json, edit: fn(&mut Map<String, Json>)) {
    fn entries(list: Option<&mut Json>) -> impl Iterator<Item = &mut Json> {
        list.and_then(Json::as_array_mut).into_iter().flatten()
    }
    let edit_each =
        |list: Option<&mut Json>| entries(list).filter_map(Json::as_object_mut).for_each(edit);
    edit_each(document.get_mut("script"));
    entries(document.get_mut("clients")).for_each(|client| edit_each(client.get_mut("does")));
}

pub(super) fn remove_lines(document: &mut Json) {
    edit_all(document, |entry| drop(entry.get_mut("say").map(Json::take)));
}

/// Call this before a document gets this policy for its reads.
///
/// With leaders, `ask` stands in for the policy. If it stayed, no other policy could cure a figure.
pub(crate) fn yield_to_policy(document: &mut Json, policy: &Json) {
    if document["protocol"]["kind"] != "leaderless" && document["reads"]["policy"] != *policy {
        edit_all(document, |entry| drop(entry.shift_remove("ask")));
    }
}

pub(super) fn check(scenario: &Scenario) -> Read<()> {
    for op in scenario.step_ops() {
        let operation = scenario.steps_of(op.client)[op.number as usize].act.deed;
        check_one(scenario, Some(operation), &|name| {
            step_field(scenario, op, name)
        })?;
    }
    for entry in &scenario.script {
        let operation = match entry.does {
            Intervention::Do { act, .. } => Some(act.deed),
            _ => None,
        };
        check_one(scenario, operation, &|name| {
            entry_field(scenario, entry.entry, name)
        })?;
    }
    Ok(())
}

fn check_one<'a>(
    scenario: &Scenario,
    operation: Option<ClientOperation>,
    field: &dyn Fn(&str) -> Option<At<'a>>,
) -> Read<()> {
    if let Some(at) = field("say").filter(|at| at.json() != Some(&Json::Null)) {
        at.name(limits::SAY_CHARS)?;
    }
    let Some(operation) = operation else {
        return Ok(());
    };
    if let Some(at) = field("finds_leader")
        && at.boolean()?
        && scenario.structure.kind != ProtocolKind::SingleLeader
    {
        return Err(at.refuse("only single_leader has one leader to find; false"));
    }
    let (ask, via) = (field("ask"), field("via"));
    let route = route(scenario, ask.as_ref(), via.as_ref())?;
    let structure = &scenario.structure;
    let name = |node| bare(scenario.names.node(node));
    if let Some((at, node)) = via.as_ref().zip(route.via) {
        let leader = structure.leader_of(structure.region_of(Place::Node(node)));
        if structure.proxy().is_some() {
            return Err(
                at.refuse("it names the coordinator, so it needs \"coordinator\": \"node\"")
            );
        }
        if structure.kind == ProtocolKind::MultiLeader
            && matches!(operation, ClientOperation::Write(..))
            && node != leader
        {
            return Err(at.refuse(format_args!("a leader, such as {}", name(leader))));
        }
    }
    let Some(at) = ask else { return Ok(()) };
    let ClientOperation::Read(keys) = operation else {
        return Err(at.refuse("only reads ask; a write can have via"));
    };
    if structure.kind != ProtocolKind::Leaderless && via.is_some() {
        return Err(at.refuse("with a leader, one replica gets the read; either ask or via"));
    }
    for key in keys.iter() {
        let copies: Vec<NodeId> = structure.copies_of(key).collect();
        if !route.ask.iter().all(|node| copies.contains(node)) {
            let copies: Vec<&str> = copies.into_iter().map(name).collect();
            let (key, copies) = (scenario.names.key(key), listed(&copies));
            return Err(at.refuse(format_args!("the copies of {key}: {copies}")));
        }
    }
    Ok(())
}

fn route(scenario: &Scenario, ask: Option<&At<'_>>, via: Option<&At<'_>>) -> Read<Route> {
    let structure = &scenario.structure;
    let replica = |at: &At<'_>| {
        let names = scenario.names.nodes.iter().map(|name| bare(name));
        at.one_of(&names.zip(structure.replicas()).collect::<Vec<_>>())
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
    for at in list {
        let node = replica(&at)?;
        if route.ask.contains(&node) {
            return Err(at.refuse("it is in the list already; each replica once"));
        }
        route.ask.push(node);
    }
    Ok(route)
}
