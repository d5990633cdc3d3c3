//! What a failover leaves visible on a replica: the crown that moves to the new leader, and the value that a crash has wiped.
//!
//! Both are drawn only with the display option `failover_traces`. A `Moment` is a simulated run at its *cursor*, the playback
//! position.

use replication::primitives::ids::{KeyId, NodeId, PartitionId, Place, WriteId};
use replication::run::NodeView;
use replication::trace::{Kind, Record};
use run_index::{Moment, SLOW_MOTION_US};

use crate::shapes::geometry::Point;
use crate::stage::context::Context;
use crate::stage::failover_steps::CROWN_ARRIVES;

/// Whether `node` is a crashed leader that has no successor yet.
pub(super) fn keeps_crown(moment: &Moment<'_>, node: &NodeView) -> bool {
    !node.up
        && moment.display.failover_traces
        && moment
            .last_leader_log(PartitionId(0))
            .is_some_and(|last| last.node == node.id)
}

/// Where a leader's crown is: on top of it, or still on the way from its predecessor.
pub(super) fn crown_position(context: &Context<'_>, leader: NodeId) -> Point {
    let moment = context.moment;
    let top = |node: NodeId| {
        let body = context.layout.nodes[usize::from(node.0)].body;
        Point::new(body.centre().x, body.y)
    };
    let to = top(leader);
    if !moment.display.failover_traces || moment.is_multi_leader() {
        return to;
    }
    let promotion = |record: &Record| match record.kind {
        Kind::Promoted {
            node,
            partition: PartitionId(0),
            ..
        } => Some((node, record.at)),
        _ => None,
    };
    let mut promotions = moment.state_changes().rev().filter_map(promotion);
    match (promotions.next(), promotions.next()) {
        (Some((latest, promoted_at)), Some((predecessor, _))) if latest == leader => {
            let step = context.failover.as_ref();
            // How far the crown has moved, from 0 to 1. If the failover is shown in steps, it moves in the first part of the last
            // one, the redirect.
            let progress = match step.and_then(|step| step.redirect_progress(moment.now_us)) {
                Some(progress) => progress / CROWN_ARRIVES,
                None => moment.elapsed_us(promoted_at.0) as f64 / SLOW_MOTION_US as f64,
            };
            let (from, remaining) = (top(predecessor), (1.0 - progress).max(0.0));
            to.moved(remaining * (from.x - to.x), remaining * (from.y - to.y))
        }
        _ => to,
    }
}

/// The last write to `key` on a replica that is down and has lost its disk.
pub(super) fn wiped_write(moment: &Moment<'_>, node: &NodeView, key: KeyId) -> Option<WriteId> {
    let still_has_value = || node.held[usize::from(key.0)].write.is_some();
    if node.up || !moment.display.failover_traces || still_has_value() {
        return None;
    }
    let writes = &moment.index.writes;
    let newest_first = moment.run.records()[..moment.happened].iter().rev();
    newest_first
        .filter_map(|record| write_stored_at(record, Place::Node(node.id)))
        .find(|id| writes.get(*id).is_some_and(|write| write.key == key))
}

/// The write that `replica` appends or stores in this record, if any.
pub(in crate::stage) fn write_stored_at(record: &Record, replica: Place) -> Option<WriteId> {
    match record.kind {
        Kind::Appended { node, write, .. } if Place::Node(node) == replica => write,
        Kind::Stored { node, write, .. } if Place::Node(node) == replica => Some(write),
        _ => None,
    }
}
