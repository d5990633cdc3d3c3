//! A witness: the failover manager votes beside the replicas, as a file share does in a Windows cluster.
//!
//! A leader holds its lease while a quorum acknowledges its heartbeats. With the witness, one replica of two is enough for that.
//! The replicas that vote are the in-sync set (those that a write waits for), so the quorum shrinks with that set (dynamic
//! quorum). While the set changes, a lease needs a quorum of both the old and the new set.

use crate::primitives::ids::NodeId;
use crate::protocol::single_leader::wire::HeartbeatId;
use crate::protocol::single_leader::{Group, GroupCtx};

pub(crate) fn has_witness(ctx: GroupCtx<'_, '_>) -> bool {
    ctx.settings.options.witness && ctx.structure.managers > 0
}

/// Whether the `present` voters, plus the witness if `is_witnessed`, are a majority. The sets are bitmasks. The witness has a
/// vote only if there is a single voter, or an even number of voters.
pub(crate) fn is_quorum(voters: u16, present: u16, is_witnessed: bool) -> bool {
    let replicas = voters.count_ones();
    let witness_votes = u32::from(replicas == 1 || replicas.is_multiple_of(2));
    let votes = (voters & present).count_ones() + if is_witnessed { witness_votes } else { 0 };
    2 * votes > replicas + witness_votes
}

impl Group {
    /// Records a manager's acknowledgement of a heartbeat.
    pub(crate) fn on_witness_ack(&mut self, heartbeat: HeartbeatId, ctx: GroupCtx<'_, '_>) {
        if has_witness(ctx) && self.leading.witness_acked_at < Some(heartbeat.sent) {
            self.leading.witness_acked_at = Some(heartbeat.sent);
            self.advance(ctx);
        }
    }

    /// Whether there is a witness, and no quorum has acknowledged a recent heartbeat. A lease can still be valid then.
    pub(crate) fn lacks_witness_quorum(&self, ctx: GroupCtx<'_, '_>) -> bool {
        if !has_witness(ctx) {
            return false;
        }
        let recently_us = 2 * ctx.settings.heartbeat_us + self.slow_round_trip_us(ctx);
        self.acked_by_witness_quorum_us(ctx) < ctx.now.0 - recently_us as i64
    }

    /// The send time of the latest heartbeat that a quorum has acknowledged; `i64::MIN` if there is none.
    pub(crate) fn acked_by_witness_quorum_us(&self, ctx: GroupCtx<'_, '_>) -> i64 {
        let acked_at = |node: NodeId| self.leading.progress[usize::from(node.0)].acked_heartbeat_at;
        // Whether a quorum has acknowledged the heartbeat that was sent at this time, or a later one. `None` is less than any time.
        let has_quorum = |sent| {
            let replicas = ctx.structure.replicas();
            let present = replicas.filter(|node| acked_at(*node) >= Some(sent));
            let present = present.fold(self.id.bit(), |all, node| all | node.bit());
            let is_witnessed = self.leading.witness_acked_at >= Some(sent);
            let mut old_and_new_sets = self.leading.agreement.member_sets();
            old_and_new_sets.all(|voters| is_quorum(voters, present, is_witnessed))
        };
        let times = ctx.structure.replicas().map(acked_at);
        let times = times.chain([self.leading.witness_acked_at]).flatten();
        let latest = times.filter(|sent| has_quorum(*sent)).max();
        latest.map_or(i64::MIN, |sent| sent.0)
    }
}
