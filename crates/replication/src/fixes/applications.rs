//! Fixes that change the application instead of the database: hand-overs between clients, cache refills and connection pools.
//!
//! Each function returns changes of the scenario's document, as JSON pointers with new values. A request's `via` field pins it
//! to one replica. In a *hand-over*, a step of one client waits for a step of another. A *refill* is a write that stores in a cache
//! what its client has read.

use serde_json::{Value as Json, json};

use crate::primitives::ids::{NodeId, OpId};
use crate::scenario::read::applications::pointer_of;
use crate::scenario::{ClientOperation, ProtocolKind, ReadPolicy, Scenario, fields};

/// The lifetime that the fix `pool_lifetime` gives a connection. It is the time for which the guarantee `writes_resume` lets writes
/// be refused after a failover.
const LIFETIME_MS: u64 = 1000;

/// The changes of the fix with this id. `None` if it is no fix of this file, or makes no sense for the scenario.
///
/// `refused` lists writes that were refused. Their clients get a connection pool's fix too, since they also stay on one replica.
pub(super) fn changes(
    id: &str,
    scenario: &Scenario,
    refused: &[OpId],
) -> Option<Vec<(String, Json)>> {
    let set_in_pools = |name: &str, value: Json| {
        let clients = scenario.client_ids();
        let pooled = clients.filter(|client| {
            scenario.pool(*client).is_some() || refused.iter().any(|op| op.client == *client)
        });
        let pointers = pooled.map(|client| format!("/clients/{}/pool/{name}", client.0));
        let changes = pointers.map(|pointer| (pointer, value.clone()));
        changes.chain(unpinned(scenario, refused)).collect()
    };
    let changes: Vec<(String, Json)> = match id {
        "pass_token" => pass_token(scenario),
        "refill_from_leader" => refill_from_leader(scenario),
        "reconnect" => set_in_pools("reconnect_on_refusal", json!(true)),
        "pool_lifetime" => set_in_pools("lifetime_ms", json!(LIFETIME_MS)),
        _ => return None,
    };
    (!changes.is_empty()).then_some(changes)
}

/// The changes that remove `via` from all steps of the clients of these operations.
pub(super) fn unpinned(scenario: &Scenario, operations: &[OpId]) -> Vec<(String, Json)> {
    let steps = scenario
        .step_ops()
        .filter(|op| operations.iter().any(|other| other.client == op.client));
    let pointers = steps.map(pointer_of);
    pointers
        .filter_map(|pointer| without_via(scenario, pointer))
        .collect()
}

/// Further changes that remove `via` from each request whose routing policy `changes` replace, because `via` would overrule it.
/// With one leader, this is done only for reads at a follower. In other requests, `via` says whom the client takes for the leader.
pub(super) fn rerouted(scenario: &Scenario, changes: &[(String, Json)]) -> Vec<(String, Json)> {
    let document = &scenario.document;
    let change_at = |policy: &str| changes.iter().find(|(pointer, _)| pointer == policy);
    let is_rerouted = |request: &String| {
        let is_read = document.pointer(&format!("{request}/read")).is_some();
        let policy = change_at(if is_read {
            "/reads/policy"
        } else {
            "/writes/policy"
        });
        match scenario.structure.kind {
            ProtocolKind::MultiLeader => policy.is_some(),
            ProtocolKind::SingleLeader
                if is_read && scenario.settings.reads != ReadPolicy::Leader =>
            {
                let via = document.pointer(&format!("{request}/via"));
                let policy = policy.or(change_at(&format!("{request}/read_policy")));
                let current = fields::READ_POLICY.chosen(document);
                let first_leader = scenario.names.node(NodeId(0));
                let is_new_policy = policy.is_some_and(|(_, value)| value.as_str() != current);
                is_new_policy && via.is_some_and(|via| via != first_leader)
            }
            _ => false,
        }
    };
    let entries = scenario
        .script
        .iter()
        .map(|scripted| format!("/script/{}", scripted.entry));
    let requests = scenario.step_ops().map(pointer_of).chain(entries);
    let requests = requests.filter(is_rerouted);
    requests
        .filter_map(|pointer| without_via(scenario, pointer))
        .collect()
}

fn without_via(scenario: &Scenario, pointer: String) -> Option<(String, Json)> {
    let mut request = scenario.document.pointer(&pointer)?.clone();
    request.as_object_mut()?.remove("via")?;
    Some((pointer, request))
}

/// Whether the applications of two scenarios with the same steps behave differently.
pub(super) fn differ(a: &Scenario, b: &Scenario) -> bool {
    let client_settings = |scenario: &Scenario| {
        let ids = scenario.client_ids();
        Vec::from_iter(ids.map(|id| (scenario.pool(id), scenario.own_read_policies(id))))
    };
    let step_settings = |scenario: &Scenario, op| {
        let policy = scenario.own_read_policy(op);
        (scenario.handover(op), policy, scenario.refill_source(op))
    };
    client_settings(a) != client_settings(b)
        || (a.step_ops()).any(|op| step_settings(a, op) != step_settings(b, op))
}

/// Makes every hand-over carry the session token, and makes its receiver's reads use it.
fn pass_token(scenario: &Scenario) -> Vec<(String, Json)> {
    let mut changes = Vec::new();
    for handover in scenario.handovers() {
        changes.push((pointer_of(handover.to) + "/after/token", json!(true)));
        let policy = scenario.own_read_policy(handover.to);
        let pointer = format!("/clients/{}/read_policy", handover.to.client.0);
        let is_enough = matches!(
            policy.unwrap_or(scenario.settings.reads),
            ReadPolicy::SessionToken { .. } | ReadPolicy::Leader
        );
        if !is_enough && changes.iter().all(|(other, _)| *other != pointer) {
            changes.push((pointer, json!("session_token")));
        }
    }
    changes
}

/// Sends the reads whose values refill a cache to the leader.
fn refill_from_leader(scenario: &Scenario) -> Vec<(String, Json)> {
    // If `op` is a refill: its client's last read of the cached key, unless that goes to the leader already.
    let read_before = |op: OpId| {
        let source = scenario.refill_source(op)?;
        let mut earlier = scenario.steps_of(op.client)[..op.number as usize].iter();
        let number = earlier.rposition(
            |step| matches!(step.act.operation, ClientOperation::Read(keys) if keys.contains(source)),
        )? as u32;
        let read = OpId { number, ..op };
        let policy = scenario.own_read_policy(read);
        (policy.unwrap_or(scenario.settings.reads) != ReadPolicy::Leader).then_some(read)
    };
    let reads = scenario.step_ops().filter_map(read_before);
    let changes = reads.map(|read| (pointer_of(read) + "/read_policy", json!("leader")));
    changes.collect()
}
