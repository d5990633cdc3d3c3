//! Sends a client's pending operation: splits it into one part for each partition, and picks a replica for each part.
//!
//! The policies are in [`crate::protocol::routing`]. This file keeps the state that they need: the *sticky* replica, which
//! a client draws once and then keeps for its reads, and which replicas to avoid.

use super::{Client, ClientCtx, ClientEffect, Part, PendingOperation, partition_bit};
use crate::primitives::ids::{KeyId, KeySet, NodeId, OpId, PartitionId, Place, Vector};
use crate::primitives::rng::{ClientChoice, DrawAddress, Rng};
use crate::protocol::routing::{self, RoutingState};
use crate::protocol::{Request, RequestOptions};
use crate::scenario::{ProtocolKind, ReadPolicy, Structure, WritePolicy};
use crate::trace::Action;

/// A random draw is addressed by an operation and a partition. A draw that holds for a whole session uses this partition number.
/// No real partition has it, so no operation shares the draw.
const WHOLE_SESSION: PartitionId = PartitionId(u8::MAX);

impl Client {
    /// Sends all parts of the pending operation for the first time.
    pub(super) fn send_pending(&mut self, ctx: &mut ClientCtx<'_>) {
        let parts = self.route_pending(ctx);
        for &part in &parts {
            if part.leader_only {
                // The client tries this leader, so it stops holding operations back for the partition.
                self.doubted_partitions &= !partition_bit(part.partition);
            }
            self.send_part(part, ctx);
        }
        if let Some(pending) = &mut self.pending {
            debug_assert!(pending.parts.is_empty(), "an operation is sent out once");
            pending.held_until = None;
            pending.parts = parts;
        }
    }

    /// Returns the parts of the pending operation, each with the replica that should get it.
    pub(super) fn route_pending(&mut self, ctx: &mut ClientCtx<'_>) -> Vec<Part> {
        let Some(PendingOperation {
            op, action, act, ..
        }) = self.pending
        else {
            return Vec::new();
        };
        let structure = &ctx.scenario.structure;
        let keys = match action {
            Action::Write { key, .. } => KeySet::from_iter([key]),
            Action::Read { keys } => keys,
        };
        // `spare_parts` is empty, and only lends its allocation.
        let mut parts = std::mem::take(&mut self.spare_parts);
        for partition in (0..structure.partitions).map(PartitionId) {
            let is_in_partition = |key: &KeyId| structure.partition_of(*key) == partition;
            let Some(first_key) = keys.iter().find(is_in_partition) else {
                continue;
            };
            let (replica, leader_only) = if let Some(leader) = self.sticky_leader(first_key, ctx) {
                let leader_only = false;
                (leader, leader_only)
            } else {
                // Behind a proxy there is no replica to choose, so no sticky replica is drawn.
                let proxy = structure.proxy();
                let sticky = proxy.unwrap_or_else(|| self.sticky_replica(structure, ctx.rng));
                let client_state = RoutingState {
                    client: self.id,
                    leader: self.known_leader(partition),
                    sticky,
                    silent: self.unresponsive,
                    since_write_us: self.last_write_at.map(|at| ctx.now.since_us(at)),
                    lags: &self.lag_reports.lags[usize::from(partition.0)],
                    evicted: self.lag_reports.evicted,
                };
                routing::target(
                    op,
                    (act, self.read_policy(ctx)),
                    (partition, first_key),
                    client_state,
                    structure,
                    ctx.settings,
                    ctx.rng,
                )
            };
            parts.push(Part {
                partition,
                replica,
                leader_only,
            });
        }
        parts
    }

    /// Sends the request for one part of the pending operation.
    pub(super) fn send_part(&self, part: Part, ctx: &mut ClientCtx<'_>) {
        let Some(pending) = &self.pending else { return };
        let (structure, partition) = (&ctx.scenario.structure, part.partition);
        let mut options = RequestOptions {
            quorum: pending.act.quorum,
            attempt: pending.attempt,
            ..RequestOptions::default()
        };
        let action = match pending.action {
            Action::Read { keys } => {
                if let ReadPolicy::SessionToken { .. } = self.read_policy(ctx)
                    && structure.kind == ProtocolKind::SingleLeader
                {
                    options.token = Some(self.tokens[usize::from(partition.0)]);
                }
                let is_in_partition = |key: &KeyId| structure.partition_of(*key) == partition;
                let keys = keys.iter().filter(is_in_partition).collect();
                Action::Read { keys }
            }
            Action::Write { write, key, change } => {
                // A write carries its causal context: the version vector of what the client has seen of the key.
                let context = self.contexts[usize::from(key.0)];
                options.seen = (context != Vector::default()).then(|| Box::new(context));
                options.idempotency_key = pending.act.idempotency_key;
                Action::Write { write, key, change }
            }
        };
        let request = Request::Do {
            op: pending.op,
            action,
            partition,
            by_leader: part.leader_only,
            terms: options,
        };
        ctx.effects.push(ClientEffect::Send(part.replica, request));
    }

    /// Sends a part of a read again, to the leader, after a replica lacked the entry that the session token names.
    pub(super) fn retry_at_leader(
        &mut self,
        op: OpId,
        partition: PartitionId,
        ctx: &mut ClientCtx<'_>,
    ) {
        let leader = self.known_leader(partition);
        if let Some(pending) = &mut self.pending
            && pending.op == op
            && let Some(part) = (pending.parts.iter_mut()).find(|part| part.partition == partition)
        {
            part.replica = leader;
            pending.attempt = pending.attempt.saturating_add(1);
            let retry = Part {
                leader_only: true,
                ..*part
            };
            self.send_part(retry, ctx);
        }
    }

    fn read_policy(&self, ctx: &ClientCtx<'_>) -> ReadPolicy {
        self.read_policy_override.unwrap_or(ctx.settings.reads)
    }

    fn known_leader(&self, partition: PartitionId) -> NodeId {
        let leader = self.leaders[usize::from(partition.0)];
        leader.node.unwrap_or(NodeId(0))
    }

    /// The replica for sticky reads. The first call draws it.
    fn sticky_replica(&mut self, structure: &Structure, rng: &mut Rng) -> NodeId {
        let first_op = self.op_id(0);
        *self.sticky_replica.get_or_insert_with(|| {
            let address = DrawAddress::choice(ClientChoice::Target, first_op, WHOLE_SESSION);
            NodeId(rng.draw(address).pick(usize::from(structure.nodes)) as u8)
        })
    }

    /// Multi-leader with sticky reads: the leader at which the client reads and writes a key. `None` for a client that only
    /// reads, because any replica will do for that.
    fn sticky_leader(&mut self, key: KeyId, ctx: &ClientCtx<'_>) -> Option<NodeId> {
        let (structure, settings) = (&ctx.scenario.structure, ctx.settings);
        let applies = structure.kind == ProtocolKind::MultiLeader
            && self.read_policy(ctx) == ReadPolicy::Sticky
            && (self.last_write_at.is_some() || self.plans_to_write(ctx));
        if !applies {
            return None;
        }
        let client_region = structure.region_of(Place::Client(self.id));
        let region = self.sticky_region.unwrap_or(client_region);
        let avoided = routing::avoided(self.unresponsive, structure);
        let leader = routing::regional_leader(key, region, avoided, structure, settings);
        if matches!(settings.writes, WritePolicy::Local) {
            self.sticky_region = Some(structure.region_of(Place::Node(leader)));
        }
        Some(leader)
    }

    /// Routes the next operations around these replicas, which are given as bits.
    pub(super) fn mark_unresponsive(&mut self, replicas: u16, structure: &Structure) {
        self.unresponsive |= replicas;
        if let Some(sticky) = self.sticky_replica
            && routing::avoided(replicas, structure) & sticky.bit() != 0
        {
            let avoided = routing::avoided(self.unresponsive, structure);
            self.sticky_replica = Some(routing::next_answering(sticky, avoided, structure));
        }
    }

    /// Handles the notice that a node has crashed.
    pub(crate) fn on_crash(&mut self, node: NodeId, structure: &Structure) {
        self.crashed |= node.bit();
        self.lose_connection(node, structure);
    }

    /// Handles the notice that the link to a node is cut.
    pub(crate) fn on_cut(&mut self, node: NodeId, structure: &Structure) {
        self.cut_off |= node.bit();
        self.lose_connection(node, structure);
    }

    /// Handles a node's restart. The client learns of it only if it was notified of the crash.
    pub(crate) fn on_restart(&mut self, node: NodeId) {
        self.unresponsive &= !(self.crashed & !self.cut_off & node.bit());
        self.crashed &= !node.bit();
    }

    /// Handles a link to a node that works. The client learns of it only if it was notified of the cut.
    pub(crate) fn on_heal(&mut self, node: NodeId) {
        self.unresponsive &= !(self.cut_off & !self.crashed & node.bit());
        self.cut_off &= !node.bit();
    }

    fn lose_connection(&mut self, node: NodeId, structure: &Structure) {
        self.mark_unresponsive(node.bit(), structure);
        for partition in 0..structure.partitions {
            self.doubt_leader(PartitionId(partition), node);
        }
    }
}
