//! Lets a new leader apply its backlog before it answers.

use serde_json::{Value as Json, json};

use crate::run::Run;
use crate::scenario::read::applications::pointer_of;
use crate::trace::Kind;

/// The steps that `ask` a new leader by name, as reads for the leader. Otherwise a trial with other timings would read there
/// before the promotion, and blame the fix for a follower's lag.
pub(super) fn held_reads(run: &dyn Run) -> Vec<(String, Json)> {
    let (document, mut promoted, mut changes) = (&run.scenario().document, 0, Vec::new());
    for record in run.records() {
        match record.kind {
            Kind::Promoted {
                node, epoch: 2.., ..
            } => promoted = node.bit(),
            Kind::Served { node, op, .. } if promoted == node.bit() => {
                let pointer = pointer_of(op);
                let mut step = document.pointer(&pointer).cloned().unwrap_or_default();
                if let Some(ask) = step.as_object_mut().and_then(|step| step.remove("ask")) {
                    (step["via"], step["read_policy"]) = (ask[0].clone(), json!("leader"));
                    changes.push((pointer, step));
                }
            }
            _ => {}
        }
    }
    changes
}
