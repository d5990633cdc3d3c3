//! Leader discovery: how a client of a single-leader system finds the leader again.
//!
//! A client *doubts* its leader if an operation timed out there, or if that replica said that it does not lead and could not
//! name the leader. Then the client probes all replicas. Its next operation is held back until a replica has named another leader,
//! or the old leader has answered. The client then waits for one more round trip, in case another replica names a newer leader.
//! If nobody answers within half of the timeout, the client tries the leader that it knew.
//!
//! Each partition has its own leader. A `Part` is an operation's request to one partition.

use super::{Client, ClientCtx, ClientEffect, Part, partition_bit};
use crate::primitives::ids::{NodeId, PartitionId};
use crate::primitives::time::SimTime;
use crate::protocol::{KnownLeader, Request};

impl Client {
    /// Accepts the leader that the replica `from` names, unless the client knows a newer one.
    pub(super) fn update_leader(
        &mut self,
        from: NodeId,
        partition: PartitionId,
        named: KnownLeader,
    ) {
        if let Some(known) = self.leaders.get_mut(usize::from(partition.0))
            && named.node.is_some()
            && named.epoch >= known.epoch
        {
            // Other replicas may still name the old leader, because they have not noticed yet. That ends no doubt.
            let (is_new_leader, names_itself) =
                (named.node != known.node, named.node == Some(from));
            if is_new_leader || names_itself {
                self.doubted_partitions &= !partition_bit(partition);
            }
            *known = named;
        }
    }

    /// Puts a partition's known leader in doubt, if that is `node`.
    pub(super) fn doubt_leader(&mut self, partition: PartitionId, node: NodeId) {
        let known = self.leaders.get(usize::from(partition.0));
        if known.is_some_and(|known| known.node == Some(node)) {
            self.doubted_partitions |= partition_bit(partition);
        }
    }

    /// Whether no part of the pending operation needs a leader that is in doubt.
    pub(super) fn knows_needed_leaders(&mut self, ctx: &mut ClientCtx<'_>) -> bool {
        let doubted = self.doubted_partitions;
        let is_blocked =
            |part: &Part| part.leader_only && doubted & partition_bit(part.partition) != 0;
        // Usually no leader is in doubt.
        doubted == 0 || !self.route_pending(ctx).iter().any(is_blocked)
    }

    /// Holds the pending operation back, and asks who leads.
    pub(super) fn begin_leader_discovery(&mut self, ctx: &mut ClientCtx<'_>) {
        let hold_us = ctx.settings.client_timeout_us / 2;
        let deadline = ctx.now.after_us(hold_us);
        if let Some(pending) = &mut self.pending {
            pending.held_until = Some(deadline);
        }
        if self.last_probe_at != ctx.now {
            self.probe_all(ctx);
        }
        let halfway = ctx.now.after_us(hold_us / 2);
        ctx.effects.push(ClientEffect::WakeAt(halfway));
        ctx.effects.push(ClientEffect::WakeAt(deadline));
    }

    /// Sends a held operation at its deadline. Before that, probes again once a quarter of the timeout has passed.
    pub(super) fn poll_leader_discovery(&mut self, ctx: &mut ClientCtx<'_>) {
        let Some(deadline) = self.held_until() else {
            return;
        };
        if deadline <= ctx.now {
            self.send_pending(ctx);
        } else if ctx.now.since_us(self.last_probe_at) >= ctx.settings.client_timeout_us / 4 {
            self.probe_all(ctx);
        }
    }

    /// Called when a replica has answered. If the client now knows who leads, it waits only one more round trip for others to
    /// name a newer leader.
    pub(super) fn shorten_leader_discovery(&mut self, ctx: &mut ClientCtx<'_>) {
        let Some(deadline) = self.held_until() else {
            return;
        };
        let round_trip_us = ctx.now.since_us(self.last_probe_at);
        let new_deadline = ctx.now.after_us(round_trip_us);
        if new_deadline < deadline
            && self.knows_needed_leaders(ctx)
            && let Some(pending) = &mut self.pending
        {
            pending.held_until = Some(new_deadline);
            ctx.effects.push(ClientEffect::WakeAt(new_deadline));
        }
    }

    fn held_until(&self) -> Option<SimTime> {
        self.pending.as_ref()?.held_until
    }

    pub(super) fn probe_all(&mut self, ctx: &mut ClientCtx<'_>) {
        let all_replicas = u16::MAX;
        self.probe(all_replicas, ctx);
    }

    /// Asks these replicas, given as bits, who leads and how far they lag. Skips those that are known to be unreachable.
    pub(super) fn probe(&mut self, replicas: u16, ctx: &mut ClientCtx<'_>) {
        let structure = &ctx.scenario.structure;
        if structure.proxy().is_some() {
            // The client can only reach the proxy.
            return;
        }
        let request = Request::Ask {
            client: self.id,
            number: self.probe_count,
        };
        self.probe_count += 1;
        self.last_probe_at = ctx.now;
        let targets = replicas & !(self.crashed | self.cut_off);
        for node in structure.replicas() {
            if targets & node.bit() != 0 {
                ctx.effects.push(ClientEffect::Send(node, request.clone()));
            }
        }
    }
}
