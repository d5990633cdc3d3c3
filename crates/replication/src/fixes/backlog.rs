//! A part of the fix `backlog_first`, with which a new leader applies its backlog of writes before it answers reads.

use serde_json::{Value as Json, json};

use crate::run::Run;
use crate::scenario::read::applications::pointer_of;
use crate::trace::Kind;

/// Returns changes (JSON pointers with new values) for the reads that a newly promoted leader served because their step names it in
/// `ask`. Each becomes a read for whoever leads: `{"ask": ["F1"]}` turns into `{"via": "F1", "read_policy": "leader"}`, where `via`
/// is the replica that the client tries first.
///
/// Otherwise a test with other timings would read at that replica before its promotion, and blame the fix for a follower's lag.
pub(super) fn reads_to_leader(run: &dyn Run) -> Vec<(String, Json)> {
    let (document, mut changes) = (&run.scenario().document, Vec::new());
    let mut new_leader = None;
    for record in run.records() {
        match record.kind {
            // The first leader has epoch 1, so a higher epoch means a failover.
            Kind::Promoted {
                node, epoch: 2.., ..
            } => new_leader = Some(node),
            Kind::Served { node, op, .. } if new_leader == Some(node) => {
                let pointer = pointer_of(op);
                let mut step = document.pointer(&pointer).cloned().unwrap_or_default();
                if let Some(ask) = step.as_object_mut().and_then(|step| step.remove("ask")) {
                    step["via"] = ask[0].clone();
                    step["read_policy"] = json!("leader");
                    changes.push((pointer, step));
                }
            }
            _ => {}
        }
    }
    changes
}
