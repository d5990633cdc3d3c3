//! Queries for the timers that are running at the cursor, such as the timeout that detects a silent leader.
//!
//! The protocol decides when a timer fires, so these functions only read the run's list of timers. The *cursor* is the playback
//! position in a simulated run. A `Place` is a node or a client.

use replication::primitives::ids::{NodeId, PartitionId, Place};
use replication::run::{NodeView, Role, TimerKind};
use replication::scenario::Promotion;
use run_index::{Moment, is_cut};

/// The time until the first matching timer of a node or a client fires.
pub(super) fn time_left_us(
    moment: &Moment<'_>,
    owner: Place,
    is_match: impl Fn(TimerKind) -> bool,
) -> Option<u64> {
    let timers = moment.run.timers().into_iter();
    timers
        .filter(|timer| timer.place == owner && is_match(timer.kind))
        .map(|timer| timer.due.0.saturating_sub(moment.now_us))
        .min()
}

/// How long a node still waits for the silent leader. `None` unless the node would replace the leader and can't hear it.
pub(super) fn failure_timeout_left_us(moment: &Moment<'_>, node: &NodeView) -> Option<u64> {
    // The followers watch the leader if they elect its successor. Otherwise a failover manager does.
    let watches_leader = match moment.structure.promotion {
        Promotion::Majority => node.role == Role::Follower,
        Promotion::Reachable => node.role == Role::Manager,
    };
    if !watches_leader || !node.up || node.paused || moment.is_multi_leader() {
        return None;
    }
    let leader = moment.last_leader_log(PartitionId(0))?.node;
    if leader == node.id || !is_unreachable(moment, leader, node.id) {
        return None;
    }
    // A `Silence` timer fires when nothing is heard for too long. It may name the node that it watches.
    let is_failure_timeout =
        |kind| matches!(kind, TimerKind::Silence(watched) if watched.is_none_or(|id| id == leader));
    time_left_us(moment, Place::Node(node.id), is_failure_timeout)
}

/// Whether `to` can't hear `from`, which is down, paused or cut off.
pub(super) fn is_unreachable(moment: &Moment<'_>, from: NodeId, to: NodeId) -> bool {
    let sender = &moment.nodes()[usize::from(from.0)];
    !sender.up || sender.paused || is_cut(moment, from, to)
}
