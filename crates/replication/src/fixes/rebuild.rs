//! The fix `rebuild_first`: keeps a replica that has lost its disk out until it is rebuilt. Otherwise it votes and answers as if
//! it had never acknowledged a write.
//!
//! The model has no change of membership, so such a replica stays down.
//! A *change* is a JSON pointer into the scenario's document, with the new value there. A read is *pinned* to replicas by its fields
//! `ask` and `via`.

use serde_json::Value as Json;

use crate::facts::wiped_node;
use crate::primitives::ids::NodeId;
use crate::primitives::time::SimTime;
use crate::run::Run;
use crate::scenario::read::applications::pointer_of;
use crate::scenario::{Intervention, ProtocolKind, Target};
use crate::trace::Kind;

/// The changes that remove the restarts of such replicas from the script, and unpin the reads that name one. `None` if there is
/// no such restart.
pub(super) fn changes(run: &dyn Run) -> Option<Vec<(String, Json)>> {
    let (scenario, wiped) = (run.scenario(), used_while_empty(run));
    let restarts = scenario.script.iter().filter(|entry| {
        let mut wiped = wiped.iter();
        wiped.any(|&(node, since)| {
            entry.at >= since && entry.intervention == Intervention::Restart(Target::Node(node))
        })
    });
    // `entry.entry` is the index in the document's script.
    let restarts = Vec::from_iter(restarts.map(|entry| entry.entry as usize));
    if restarts.is_empty() {
        return None;
    }
    let entries = scenario.document["script"].as_array()?.iter().enumerate();
    let kept = entries.filter(|(index, _)| !restarts.contains(index));
    let script = kept.map(|(_, entry)| entry.clone()).collect();
    let mut changes = vec![("/script".to_owned(), script)];
    let names = &scenario.names;
    let is_wiped = |name: &Json| wiped.iter().any(|(node, _)| name == names.node(*node));
    for pointer in scenario.step_ops().map(pointer_of) {
        let mut step = scenario.document.pointer(&pointer)?.clone();
        let mut asked = step["ask"].as_array().into_iter().flatten();
        if !step["read"].is_null() && (asked.any(is_wiped) || is_wiped(&step["via"])) {
            step.as_object_mut()?
                .retain(|field, _| field != "ask" && field != "via");
            changes.push((pointer, step));
        }
    }
    Some(changes)
}

/// The replicas that may have voted or answered with an empty disk, each with the time at which it lost the disk.
/// A single leader refills its followers' disks, so in such a system a replica counts only if there is a promotion before that.
fn used_while_empty(run: &dyn Run) -> Vec<(NodeId, SimTime)> {
    let (mut empty, mut used) = (Vec::new(), Vec::new());
    for record in run.records() {
        match record.kind {
            _ if let Some(node) = wiped_node(&record.kind) => empty.push((node, record.at)),
            Kind::Persisted { node, .. } => empty.retain(|(other, _)| *other != node),
            Kind::Promoted { .. } => used.append(&mut empty),
            _ => {}
        }
    }
    if run.scenario().structure.kind != ProtocolKind::SingleLeader {
        used.append(&mut empty);
    }
    used
}
