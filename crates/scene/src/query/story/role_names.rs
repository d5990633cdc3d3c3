//! "Leader" and "Follower 2" for the copies that files, logs and addresses call L and F2.

use std::borrow::Cow;

use replication::primitives::ids::{NodeId, PartitionId};
use replication::run::Run;
use replication::scenario::{Names, PlaygroundScene};
use text::tr;

use crate::layout::{failover_names, has_usual_names, role_name};
use crate::query::indexes::index::SceneIndex;
use crate::query::moment::Moment;
use crate::query::replicas::leadership::CopyRole;

/// What a copy is called by its role at the cursor.
pub(crate) fn current_role_name(now: &Moment<'_>, node: NodeId) -> String {
    let scenario = now.run.scenario();
    let [old, new] = failover_names();
    let has_begun = now.reference(PartitionId(0)).is_some();
    let has_deposed_leader =
        || (now.structure.replicas()).any(|other| now.role(other) == CopyRole::Deposed);
    let name = match (now.role(node), node.0) {
        _ if scenario.is_chain() || !has_begun => return role_name(scenario, node),
        _ if let Some([name, _]) = partition_leader_names(now, node) => name,
        (CopyRole::Deposed, _) => old,
        // After a second failover, the name goes to the copy that still believes that it leads.
        (CopyRole::Follower, 0) if has_deposed_leader() => {
            tr!(context: "the name of a copy", "Follower")
        }
        (CopyRole::Follower, 0) => old,
        (CopyRole::Follower, _) | (_, 0) => return role_name(scenario, node),
        _ => new,
    };
    name.to_owned()
}

/// In live traffic, the long and the short name of a copy that leads only one of the two partitions.
pub(crate) fn partition_leader_names(now: &Moment<'_>, node: NodeId) -> Option<[&'static str; 2]> {
    let CopyRole::PartitionLeader(partition) = now.role(node) else {
        return None;
    };
    let is_traffic = PlaygroundScene::of(now.run.scenario()) == Some(PlaygroundScene::Live);
    (is_traffic && now.structure.partitions == 2).then(|| match partition.0 {
        0 => [
            tr!("Question leader"),
            tr!(context: "short for: it leads the questions", "Leads Q"),
        ],
        _ => [
            tr!("Answer leader"),
            tr!(context: "short for: it leads the answers", "Leads A"),
        ],
    })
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
