//! Failures at the cursor (the playback position): expired leases, cut links, and crashes that other nodes can notice.

use replication::primitives::ids::{NodeId, Place};
use replication::run::{LogView, NodeView, Role};
use replication::trace::Kind;

use crate::moment::Moment;

/// Why a running leader does not answer clients. A lease is the right to lead for a limited time.
///
/// - `Some(true)`: it has lost its lease.
/// - `Some(false)`: it is new, and still waits for its predecessor's lease to expire.
/// - `None`: the replica does answer clients, is down, or does not lead.
pub fn has_lost_lease(moment: &Moment<'_>, replica: &NodeView) -> Option<bool> {
    let leads_without_serving = |log: &LogView| log.role == Role::Leader && !log.serving;
    if !replica.up || !replica.logs.iter().any(leads_without_serving) {
        return None;
    }
    let last_lease_change = moment.last_state_change(|kind| match *kind {
        Kind::LeaseLost { node, .. }
        | Kind::LeaseRegained { node, .. }
        | Kind::Promoted { node, .. } => node == replica.id,
        _ => false,
    });
    Some(last_lease_change.is_some_and(|record| matches!(record.kind, Kind::LeaseLost { .. })))
}

/// Whether the leader is down, and `watcher` can tell because their connection has closed.
pub fn notices_crash(moment: &Moment<'_>, leader: NodeId, watcher: NodeId) -> bool {
    let is_down = !moment.node(leader).up;
    moment.options().notice_crashes && is_down && !is_cut(moment, leader, watcher)
}

/// Whether the link from one node to another is cut.
pub fn is_cut(moment: &Moment<'_>, from: NodeId, to: NodeId) -> bool {
    moment.is_link_cut(Place::Node(from), Place::Node(to))
}
