//! "Leader" and "Follower 2" for the copies that files, logs and addresses call L and F2.

use std::borrow::Cow;

use replication::primitives::ids::{NodeId, PartitionId};
use replication::run::Run;
use replication::scenario::Names;

use crate::layout::{failover_names, has_usual_names, role_name};
use crate::query::indexes::index::SceneIndex;
use crate::query::moment::Moment;

/// What a copy is called by its role at the cursor.
pub(crate) fn current_role_name(now: &Moment<'_>, node: NodeId) -> String {
    let successor = now
        .reference(PartitionId(0))
        .map(|last| last.node)
        .filter(|last| last.0 > 0 && !now.run.scenario().is_chain());
    let [old, new] = failover_names();
    match successor {
        Some(_) if node.0 == 0 => old.to_owned(),
        Some(successor) if successor == node => new.to_owned(),
        _ => role_name(now.run.scenario(), node),
    }
}

/// What a sentence on the stage calls a copy.
pub(crate) fn stage_name(now: &Moment<'_>, node: NodeId) -> String {
    let scenario = now.run.scenario();
    match has_usual_names(scenario) && !scenario.is_puzzle() {
        true => current_role_name(now, node),
        false => now.names.node(node).to_owned(),
    }
}

/// The names of a run, with the copies called as on a stage that has room.
pub fn stage_names<'a>(run: &'a dyn Run, index: &SceneIndex) -> Cow<'a, Names> {
    let mut names = Cow::Borrowed(&run.scenario().names);
    let now = Moment::of(run, index);
    if has_usual_names(run.scenario()) {
        for node in run.scenario().structure.replicas() {
            names.to_mut().nodes[usize::from(node.0)] = current_role_name(&now, node);
        }
    }
    names
}
