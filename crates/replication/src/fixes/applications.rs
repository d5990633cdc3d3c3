//! Fixes that change the application, and not the store: its hand-overs, its refills and its pools.

use serde_json::{Value as Json, json};

use crate::primitives::ids::OpId;
use crate::scenario::read::applications::pointer_of;
use crate::scenario::{ClientOperation, ReadPolicy, Scenario};

/// The lifetime that `pool_lifetime` gives a connection. It is as long as `writes_resume` allows.
const LIFETIME_MS: u64 = 1000;

/// The changes of a fix. `None` if it is no fix of this file, or makes no sense for the scenario. A client whose writes were
/// `refused` stays on its replica like one with a pool.
pub(super) fn changes(
    id: &str,
    scenario: &Scenario,
    refused: &[OpId],
) -> Option<Vec<(String, Json)>> {
    let of_pools = |name: &str, value: Json| {
        let clients = scenario.client_ids();
        let pools = clients.filter(|client| {
            scenario.pool(*client).is_some() || refused.iter().any(|op| op.client == *client)
        });
        let change = pools.map(|it| (format!("/clients/{}/pool/{name}", it.0), value.clone()));
        change.chain(unpinned(scenario, refused)).collect()
    };
    let changes: Vec<(String, Json)> = match id {
        "pass_token" => pass_token(scenario),
        "refill_from_leader" => refill_from_leader(scenario),
        "reconnect" => of_pools("reconnect_on_refusal", json!(true)),
        "pool_lifetime" => of_pools("lifetime_ms", json!(LIFETIME_MS)),
        _ => return None,
    };
    (!changes.is_empty()).then_some(changes)
}

/// All steps of the clients of these operations, without their `via`.
pub(super) fn unpinned(scenario: &Scenario, operations: &[OpId]) -> Vec<(String, Json)> {
    let steps = scenario
        .step_ops()
        .filter(|op| operations.iter().any(|other| other.client == op.client));
    let without_via = |pointer: String| {
        let mut step = scenario.document.pointer(&pointer)?.clone();
        step.as_object_mut()?.remove("via")?;
        Some((pointer, step))
    };
    steps.map(pointer_of).filter_map(without_via).collect()
}

/// Whether the applications of two scenarios with the same steps behave differently.
pub(super) fn differ(one: &Scenario, other: &Scenario) -> bool {
    let of_clients = |scenario: &Scenario| {
        let all = scenario.client_ids();
        Vec::from_iter(all.map(|it| (scenario.pool(it), scenario.own_read_policies(it))))
    };
    let of_step = |it: &Scenario, op| {
        (
            it.handover(op),
            it.own_read_policy(op),
            it.refill_source(op),
        )
    };
    of_clients(one) != of_clients(other)
        || (one.step_ops()).any(|op| of_step(one, op) != of_step(other, op))
}

/// Every hand-over carries the token, and its receiver's reads use it.
fn pass_token(scenario: &Scenario) -> Vec<(String, Json)> {
    let mut changes = Vec::new();
    for handover in scenario.handovers() {
        changes.push((pointer_of(handover.to) + "/after/token", json!(true)));
        let policy = scenario.own_read_policy(handover.to);
        let place = format!("/clients/{}/read_policy", handover.to.client.0);
        let is_enough = matches!(
            policy.unwrap_or(scenario.settings.reads),
            ReadPolicy::SessionToken { .. } | ReadPolicy::Leader
        );
        if !is_enough && changes.iter().all(|(other, _)| *other != place) {
            changes.push((place, json!("session_token")));
        }
    }
    changes
}

/// The reads whose values are stored go to the leader.
fn refill_from_leader(scenario: &Scenario) -> Vec<(String, Json)> {
    let read_before = |op: OpId| {
        let source = scenario.refill_source(op)?;
        let mut earlier = scenario.steps_of(op.client)[..op.number as usize].iter();
        let number = earlier.rposition(
            |step| matches!(step.act.deed, ClientOperation::Read(keys) if keys.contains(source)),
        )? as u32;
        let read = OpId { number, ..op };
        let policy = scenario.own_read_policy(read);
        (policy.unwrap_or(scenario.settings.reads) != ReadPolicy::Leader).then_some(read)
    };
    let reads = scenario.step_ops().filter_map(read_before);
    let changes = reads.map(|read| (pointer_of(read) + "/read_policy", json!("leader")));
    changes.collect()
}
