//! Failure notices between nodes, which reach a replica as `Replica::on_connection`. There are two sources:
//!
//! - Connections. If a process crashes, its machine closes them, and the other nodes notice that at once.
//! - Gossip, which reveals a cut or a pause after a while. Its messages are not simulated, only its result.
//!
//! A `Step` is the handling of one event: the world, the sink for the trace, and `cause`, the record that causes what happens next.

use super::{Event, EventKind, Step, index};
use crate::primitives::ids::{NodeId, Place, Places};
use crate::primitives::rng::Draw;
use crate::protocol::Replica;
use crate::trace::{MessageKind, Seq, Sink};

/// The shortest wait for messages that are still in flight on a closed connection.
const DRAIN_US: u64 = 1_000;

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Notifies all nodes that the process of `from` has restarted (`is_open`) or crashed, unless their link is cut.
    pub(super) fn announce_process_state(&mut self, from: NodeId, is_open: bool, cause: Seq) {
        if !self.world.settings.options.notice_crashes {
            return;
        }
        for to in (0..self.world.nodes.len() as u8).map(NodeId) {
            if to != from && !self.world.faults.is_cut(Place::Node(from), Place::Node(to)) {
                let delay_us = self.notice_delay_us(from, to);
                self.schedule_after(
                    delay_us,
                    EventKind::Connection { from, to, is_open },
                    Some(cause),
                );
            }
        }
    }

    /// Delivers a notice, unless it is outdated or `to` is paused. A connection closes only after its messages have arrived.
    pub(super) fn on_connection_event(&mut self, from: NodeId, to: NodeId, is_open: bool) {
        let nodes = &self.world.nodes;
        let is_sender_up = nodes[index(from)].replica.is_some();
        let is_outdated = is_sender_up != is_open;
        if is_outdated || nodes[index(to)].paused {
            return;
        }
        let is_on_connection = |event: &Event<R>| {
            let ends = (Place::Node(from), Place::Node(to));
            matches!(event.kind, EventKind::Deliver { envelope, .. } if (envelope.from, envelope.to) == ends)
        };
        if !is_open && self.world.queue.events().any(is_on_connection) {
            let delay_us = self.notice_delay_us(from, to).max(DRAIN_US);
            return self.schedule_after(
                delay_us,
                EventKind::Connection { from, to, is_open },
                self.cause,
            );
        }
        self.run_replica(to, |replica, ctx| replica.on_connection(from, is_open, ctx));
    }

    /// Called after a fault, or when a pause ends. Schedules for each node the gossip about the replicas that it can't reach.
    pub(super) fn schedule_gossip(&mut self) {
        let gossip_us = self.world.settings.options.gossip_us;
        for to in (0..self.world.nodes.len() as u8).map(NodeId) {
            if gossip_us > 0
                && let silent = self.unreachable_from(to)
                && silent != 0
            {
                self.schedule_after(gossip_us, EventKind::Gossip { to, silent }, None);
            }
        }
    }

    /// Notifies `to` of those replicas in `silent` (as bits) that it still can't reach.
    pub(super) fn deliver_gossip(&mut self, to: NodeId, silent: u16) {
        let silent = silent & self.unreachable_from(to);
        for from in (0..self.world.nodes.len() as u8).map(NodeId) {
            if silent & from.bit() != 0 && !self.world.nodes[index(to)].paused {
                let is_open = false;
                self.run_replica(to, |replica, ctx| replica.on_connection(from, is_open, ctx));
            }
        }
    }

    /// Called before the links between two sides are healed. Schedules a notice for the receiver of each link that is cut.
    pub(super) fn gossip_after_healing(&mut self, side: Places, other_side: Places) {
        if self.world.settings.options.gossip_us == 0 {
            return;
        }
        let nodes = (0..self.world.nodes.len() as u8).map(NodeId);
        for (from, to) in nodes
            .clone()
            .flat_map(|from| nodes.clone().map(move |to| (from, to)))
        {
            let [sender, receiver] = [from, to].map(Place::Node);
            let is_healed = side.contains(sender) && other_side.contains(receiver)
                || other_side.contains(sender) && side.contains(receiver);
            if is_healed && self.world.faults.is_cut(sender, receiver) {
                let (delay_us, is_open) = (self.notice_delay_us(from, to), true);
                self.schedule_after(delay_us, EventKind::Connection { from, to, is_open }, None);
            }
        }
    }

    /// The replicas that are down, paused, or cut off from `observer`, as bits.
    fn unreachable_from(&self, observer: NodeId) -> u16 {
        let world = &*self.world;
        let is_unreachable = |from: &NodeId| {
            let machine = &world.nodes[index(*from)];
            let is_cut = world
                .faults
                .is_cut(Place::Node(*from), Place::Node(observer));
            *from != observer && (machine.replica.is_none() || machine.paused || is_cut)
        };
        let unreachable = world.scenario.structure.replicas().filter(is_unreachable);
        unreachable.fold(0, |bits, from| bits | from.bit())
    }

    /// A notice takes as long as a liveness message.
    fn notice_delay_us(&mut self, from: NodeId, to: NodeId) -> u64 {
        let (from, to, kind) = (Place::Node(from), Place::Node(to), MessageKind::Alive);
        self.base_delay_us(from, to, kind, Draw::default())
            + self.extra_delay_us(from, to, kind, None)
    }
}
