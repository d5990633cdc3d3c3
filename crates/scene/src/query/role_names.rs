//! "Leader" and "Follower 2" for the copies that files, logs and addresses call L and F2.

use std::borrow::Cow;

use replication::primitives::ids::{NodeId, Place};
use replication::run::Run;
use replication::scenario::{Intervention, Names, ProtocolKind, Scenario, Target};
use replication::trace::Kind;
use text::tr;

use super::index::SceneIndex;
use super::moment::Moment;

/// Whether the copies are a leader and its followers, and the author has given them no other names.
pub(crate) fn has_usual_names(scenario: &Scenario) -> bool {
    let is_usual = |NodeId(node)| {
        let name = &scenario.names.nodes[usize::from(node)];
        match name.strip_prefix('F') {
            Some(number) => node > 0 && number.parse() == Ok(node),
            None => node == 0 && name == "L",
        }
    };
    let structure = &scenario.structure;
    structure.kind == ProtocolKind::SingleLeader
        && !scenario.is_chain()
        && structure.replicas().all(is_usual)
}

/// Whether the copies can be called by their roles: the first leader has not failed. If the script will make it fail, they
/// are never called so, or they would get other names in the middle of the story.
pub(crate) fn has_role_names(now: &Moment<'_>) -> bool {
    let scenario = now.run.scenario();
    has_usual_names(scenario)
        && !scenario
            .script
            .iter()
            .any(|entry| strikes_leader(&entry.does))
        && !now.turns().any(|record| match record.kind {
            Kind::Promoted { node, .. } => node != NodeId(0),
            Kind::Crashed { node, .. }
            | Kind::SteppedDown { node, .. }
            | Kind::LeaseLost { node, .. } => node == NodeId(0),
            _ => false,
        })
}

fn strikes_leader(fault: &Intervention) -> bool {
    match fault {
        Intervention::Crash { node, .. } | Intervention::Pause(node) => {
            !matches!(node, Target::Node(NodeId(1..)))
        }
        Intervention::Cut { from, to, .. } => {
            from.places.contains(Place::Node(NodeId(0)))
                && to.as_ref().is_none_or(|to| to.places.iter().count() > 1)
        }
        _ => false,
    }
}

/// The role with which a copy begins.
pub(crate) fn role_name(NodeId(number): NodeId) -> String {
    match number {
        0 => tr!(context: "the name of a copy", "Leader").to_owned(),
        _ => tr!(context: "the name of a copy", "Follower {number}"),
    }
}

/// The names of a run, with the copies called as on a stage that has room.
pub fn stage_names<'a>(run: &'a dyn Run, index: &SceneIndex) -> Cow<'a, Names> {
    let mut names = Cow::Borrowed(&run.scenario().names);
    if has_role_names(&Moment::of(run, index)) {
        for node in run.scenario().structure.replicas() {
            names.to_mut().nodes[usize::from(node.0)] = role_name(node);
        }
    }
    names
}
