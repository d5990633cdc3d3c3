//! Carries a scenario's script (its timed faults and requests) over to a version with another protocol or other replicas.

use replication::scenario::{ProtocolKind, Scenario, rename_replicas};
use serde_json::{Value as Json, json};

use super::delays::remove_lag_changes;

/// Copies the script of `source` to `target`, which has no script yet. Each entry then applies to the replica with the same index.
/// Entries that do not fit are left out.
pub(crate) fn with_script_of(source: &Scenario, target: Scenario) -> Scenario {
    let (old_names, new_names) = (&source.names.nodes, target.names.nodes.clone());
    let common_count = source.structure.nodes.min(target.structure.nodes);
    let mut renames: Vec<(&str, &str)> = old_names
        .iter()
        .map(String::as_str)
        .zip(new_names.iter().map(String::as_str))
        .take(common_count.into())
        .collect();
    // Without a single leader, entries about "leader" apply to the first replica.
    if target.structure.kind != ProtocolKind::SingleLeader {
        renames.push(("leader", &new_names[0]));
    }
    let script = source.document["script"].as_array();
    let mut script = script.cloned().unwrap_or_default();
    remove_lag_changes(&mut script, source.structure.kind, target.structure.kind);
    // Add the entries one by one, and drop each that makes the scenario invalid.
    let mut kept: Vec<Json> = Vec::new();
    let mut result = target;
    for mut entry in script {
        rename_replicas(&mut entry, &renames);
        kept.push(entry);
        match result.with("/script", json!(kept)) {
            Ok(longer) => result = longer,
            Err(_) => drop(kept.pop()),
        }
    }
    result
}
