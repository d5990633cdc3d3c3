//! Names replicas by their roles: "Leader" and "Follower 2" for what files, logs and URLs call L and F2.
//!
//! Node 0 is the initial leader. The *stage* is the picture of the replicas and clients. A `Moment` is a simulated run at its
//! *cursor*, the playback position. A *deposed* leader has been replaced, but still believes that it leads.

use std::borrow::Cow;

use replication::primitives::ids::{NodeId, PartitionId};
use replication::run::Run;
use replication::scenario::{Names, PlaygroundScene, Scenario};
use run_index::{Moment, ReplicaRole, has_default_names};
use text::tr;

use crate::index::NarrationIndex;

/// Returns a replica's name by its role at the cursor, such as "Old leader" after a failover.
pub fn current_role_name(moment: &Moment<'_>, node: NodeId) -> String {
    let scenario = moment.run.scenario();
    let [old_leader, new_leader] = failover_names();
    let has_had_leader = moment.last_leader_log(PartitionId(0)).is_some();
    // The members of a chain are only numbered ("Copy 1"), so a failover does not rename them.
    if scenario.is_chain() || !has_had_leader {
        return role_name(scenario, node);
    }
    if let Some([long_name, _]) = partition_leader_names(moment, node) {
        return long_name.to_owned();
    }
    let has_deposed_leader =
        || (moment.structure.replicas()).any(|other| moment.role(other) == ReplicaRole::Deposed);
    let is_initial_leader = node == NodeId(0);
    let name = match moment.role(node) {
        ReplicaRole::Deposed => old_leader,
        // After a second failover, "Old leader" is the replica that still believes that it leads.
        ReplicaRole::Follower if is_initial_leader && has_deposed_leader() => {
            tr!(context: "the name of a copy", "Follower")
        }
        ReplicaRole::Follower if is_initial_leader => old_leader,
        ReplicaRole::Follower => return role_name(scenario, node),
        _ if is_initial_leader => return role_name(scenario, node),
        _ => new_leader,
    };
    name.to_owned()
}

/// The long and the short name of a replica that leads only one of two partitions. This is only for *live traffic*: the
/// scenario in which clients keep posting questions (partition 0) and answers (partition 1).
pub fn partition_leader_names(moment: &Moment<'_>, node: NodeId) -> Option<[&'static str; 2]> {
    let ReplicaRole::PartitionLeader(partition) = moment.role(node) else {
        return None;
    };
    let is_traffic =
        PlaygroundScene::from_scenario(moment.run.scenario()) == Some(PlaygroundScene::Live);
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

/// Returns a replica's name in a sentence on the stage: its role, unless it has a name of its own or the run is a puzzle.
pub fn stage_name(moment: &Moment<'_>, node: NodeId) -> String {
    let scenario = moment.run.scenario();
    if has_default_names(scenario) && !scenario.is_puzzle() {
        current_role_name(moment, node)
    } else {
        moment.names.node(node).to_owned()
    }
}

/// Returns the run's names, with default replica names replaced by the current roles.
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

/// Returns a replica's name by its role at the start.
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
