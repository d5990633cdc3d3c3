//! Adapts the script of a scenario to its new shape.

use replication::scenario::{ProtocolKind, Scenario, rename_replicas};
use serde_json::{Value as Json, json};

use super::delays::fit_script;

/// Copies the script of `scenario` to `bare`, which is the same scenario in another shape and has no script yet. Each
/// entry applies to the replica in the same place. Entries that do not fit are left out.
pub(crate) fn with_script_of(scenario: &Scenario, bare: Scenario) -> Scenario {
    let (old, new) = (&scenario.names.nodes, bare.names.nodes.clone());
    let both = scenario.structure.nodes.min(bare.structure.nodes);
    let mut names: Vec<(&str, &str)> = old
        .iter()
        .map(String::as_str)
        .zip(new.iter().map(String::as_str))
        .take(both.into())
        .collect();
    if bare.structure.kind != ProtocolKind::SingleLeader {
        names.push(("leader", &new[0]));
    }
    let script = scenario.document["script"].as_array();
    let mut script = script.cloned().unwrap_or_default();
    fit_script(&mut script, scenario.structure.kind, bare.structure.kind);
    let mut kept: Vec<Json> = Vec::new();
    let mut made = bare;
    for mut entry in script {
        rename_replicas(&mut entry, &names);
        kept.push(entry);
        match made.with("/script", json!(kept)) {
            Ok(longer) => made = longer,
            Err(_) => drop(kept.pop()),
        }
    }
    made
}
