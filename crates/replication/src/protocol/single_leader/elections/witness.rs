//! A witness: the failover manager votes beside the replicas, as a file share does in a Windows cluster.
//!
//! So one replica of two can hold the lease, and lead. The replicas that vote are the in-sync set, so the quorum shrinks with
//! it (dynamic quorum). While the set changes, a lease needs a quorum of both the old and the new one.

use crate::primitives::ids::NodeId;
use crate::protocol::single_leader::wire::Pulse;
use crate::protocol::single_leader::{Group, GroupCtx};

/// Whether these rules apply.
pub(crate) fn has_witness(ctx: GroupCtx<'_, '_>) -> bool {
    ctx.settings.options.witness && ctx.structure.managers > 0
}

/// Whether the replicas that are `present`, and perhaps the witness, are a majority. The sets are bits.
pub(crate) fn is_quorum(voters: u16, present: u16, is_witnessed: bool) -> bool {
    let replicas = voters.count_ones();
    let witness = u32::from(replicas == 1 || replicas.is_multiple_of(2));
    let votes = (voters & present).count_ones() + if is_witnessed { witness } else { 0 };
    2 * votes > replicas + witness
}

impl Group {
    /// A manager has answered a heartbeat.
    pub(crate) fn count_witness(&mut self, pulse: Pulse, ctx: GroupCtx<'_, '_>) {
        if has_witness(ctx) && self.leading.witnessed < Some(pulse.sent) {
            self.leading.witnessed = Some(pulse.sent);
            self.settle(ctx);
        }
    }

    /// Whether a quorum still answers its heartbeats. A lease can outlast that.
    pub(crate) fn hears_quorum(&self, ctx: GroupCtx<'_, '_>) -> bool {
        let recently_us = 2 * ctx.settings.heartbeat_us + self.slow_round_trip_us(ctx);
        self.granted_with_witness(ctx) >= ctx.now.0 - recently_us as i64
    }

    /// When the latest heartbeat that a quorum has answered was sent; `i64::MIN` if there is none.
    pub(crate) fn granted_with_witness(&self, ctx: GroupCtx<'_, '_>) -> i64 {
        let answered = |node: NodeId| self.leading.progress[usize::from(node.0)].answered;
        let has_quorum = |sent| {
            let replicas = ctx.structure.replicas();
            let present = replicas.filter(|node| answered(*node) >= Some(sent));
            let present = present.fold(self.id.bit(), |all, node| all | node.bit());
            let is_witnessed = self.leading.witnessed >= Some(sent);
            let mut sets = self.leading.agreed.sets();
            sets.all(|voters| is_quorum(voters, present, is_witnessed))
        };
        let times = ctx.structure.replicas().map(answered);
        let times = times.chain([self.leading.witnessed]).flatten();
        let granted = times.filter(|sent| has_quorum(*sent)).max();
        granted.map_or(i64::MIN, |sent| sent.0)
    }
}
