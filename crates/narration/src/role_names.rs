//! "Leader" and "Follower 2" for the copies that files, logs and addresses call L and F2.

use std::borrow::Cow;

use replication::primitives::ids::{NodeId, PartitionId};
use replication::run::Run;
use replication::scenario::{Names, PlaygroundScene, Scenario};
use run_index::{CopyRole, Moment, has_default_names};
use text::tr;

use crate::index::NarrationIndex;

/// What a copy is called by its role at the cursor.
pub fn current_role_name(moment: &Moment<'_>, node: NodeId) -> String {
    let scenario = moment.run.scenario();
    let [old, new] = failover_names();
    let has_begun = moment.last_leader_log(PartitionId(0)).is_some();
    let has_deposed_leader =
        || (moment.structure.replicas()).any(|other| moment.role(other) == CopyRole::Deposed);
    let name = match (moment.role(node), node.0) {
        _ if scenario.is_chain() || !has_begun => return role_name(scenario, node),
        _ if let Some([name, _]) = partition_leader_names(moment, node) => name,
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
pub fn partition_leader_names(moment: &Moment<'_>, node: NodeId) -> Option<[&'static str; 2]> {
    let CopyRole::PartitionLeader(partition) = moment.role(node) else {
        return None;
    };
    let is_traffic = PlaygroundScene::of(moment.run.scenario()) == Some(PlaygroundScene::Live);
    (is_traffic && moment.structure.partitions == 2).then(|| match partition.0 {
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
pub fn stage_name(moment: &Moment<'_>, node: NodeId) -> String {
    let scenario = moment.run.scenario();
    if has_default_names(scenario) && !scenario.is_puzzle() {
        current_role_name(moment, node)
    } else {
        moment.names.node(node).to_owned()
    }
}

/// The names of a run, with the copies called as on a stage that has room.
pub fn stage_names<'a>(run: &'a dyn Run, index: &NarrationIndex) -> Cow<'a, Names> {
    let mut names = Cow::Borrowed(&run.scenario().names);
    let moment = Moment::new(run, index);
    if has_default_names(run.scenario()) {
        for node in run.scenario().structure.replicas() {
            names.to_mut().nodes[usize::from(node.0)] = current_role_name(&moment, node);
        }
    }
    names
}

/// The role with which a copy begins.
pub fn role_name(scenario: &Scenario, NodeId(number): NodeId) -> String {
    match number {
        _ if scenario.is_chain() => {
            tr!(context: "the name of a copy", "Copy {number}", number = number + 1)
        }
        0 => tr!(context: "the name of a copy", "Leader").to_owned(),
        _ => tr!(context: "the name of a copy", "Follower {number}"),
    }
}

/// The names of the first leader and its successor after a failover.
pub fn failover_names() -> [&'static str; 2] {
    [
        tr!(context: "the name of a copy", "Old leader"),
        tr!(context: "the name of a copy", "New leader"),
    ]
}
