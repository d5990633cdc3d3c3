//! Expired leases, and crashes that other nodes can notice.

use replication::primitives::ids::{NodeId, Place};
use replication::run::{NodeView, Role};
use replication::trace::Kind;

use crate::moment::Moment;

/// Whether a leader's lease is over. `Some(false)` if the leader still waits for older leases, and `None` if it
/// serves or does not lead.
pub fn lease_over(moment: &Moment<'_>, node: &NodeView) -> Option<bool> {
    let silent = |log: &replication::run::LogView| log.role == Role::Leader && !log.serving;
    if !node.up || !node.logs.iter().any(silent) {
        return None;
    }
    let of_node = |kind: &Kind| match kind {
        Kind::LeaseLost { node: of, .. }
        | Kind::LeaseRegained { node: of, .. }
        | Kind::Promoted { node: of, .. } => *of == node.id,
        _ => false,
    };
    let last = moment.last_state_change(of_node);
    Some(last.is_some_and(|record| matches!(record.kind, Kind::LeaseLost { .. })))
}

/// Whether the leader is down, and `watcher` can tell because their connection has closed.
pub fn notices_crash(moment: &Moment<'_>, leader: NodeId, watcher: NodeId) -> bool {
    let is_down = !moment.nodes()[usize::from(leader.0)].up;
    moment.options().notice_crashes && is_down && !is_cut(moment, leader, watcher)
}

/// Whether the link from one node to another is cut.
pub fn is_cut(moment: &Moment<'_>, from: NodeId, to: NodeId) -> bool {
    let ends = (Place::Node(from), Place::Node(to));
    moment
        .run
        .links()
        .iter()
        .any(|link| link.cut && (link.from, link.to) == ends)
}
