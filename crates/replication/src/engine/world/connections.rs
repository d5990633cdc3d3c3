//! Connections between nodes. If a process crashes, its machine closes them, and the others notice that at once.
//!
//! Gossip, which shows a cut or a pause after a while, is not simulated message by message: its result is delivered here too.

use super::{Event, EventKind, Step, index};
use crate::primitives::ids::{NodeId, Place, Places};
use crate::primitives::rng::Draw;
use crate::protocol::Replica;
use crate::trace::{MessageKind, Seq, Sink};

/// The shortest wait for messages that are still on a closed connection, in microseconds.
const DRAIN_US: u64 = 1_000;

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Tells all nodes that a node's process has crashed or restarted, unless a cut keeps that from them.
    pub(super) fn tell_of_process(&mut self, from: NodeId, is_open: bool, cause: Seq) {
        if !self.world.settings.options.notice_crashes {
            return;
        }
        for to in (0..self.world.nodes.len() as u8).map(NodeId) {
            if to != from && !self.world.faults.is_cut(Place::Node(from), Place::Node(to)) {
                let way_us = self.between_us(from, to);
                self.schedule_after(
                    way_us,
                    EventKind::Connection { from, to, is_open },
                    Some(cause),
                );
            }
        }
    }

    /// The news arrives. A connection closes only after all that was sent on it.
    pub(super) fn connection(&mut self, from: NodeId, to: NodeId, is_open: bool) {
        let nodes = &self.world.nodes;
        if nodes[index(from)].replica.is_some() != is_open || nodes[index(to)].paused {
            return;
        }
        let is_on_it = |event: &Event<R>| {
            let ends = (Place::Node(from), Place::Node(to));
            matches!(event.what, EventKind::Deliver { way, .. } if (way.from, way.to) == ends)
        };
        if !is_open && self.world.queue.events().any(is_on_it) {
            let way_us = self.between_us(from, to).max(DRAIN_US);
            return self.schedule_after(
                way_us,
                EventKind::Connection { from, to, is_open },
                self.cause,
            );
        }
        self.replica(to, |replica, ctx| replica.on_connection(from, is_open, ctx));
    }

    /// After a fault, or after a pause has ended: plans that each node learns whom it can't reach, if that lasts.
    pub(super) fn begin_gossip(&mut self) {
        let gossip_us = self.world.settings.options.gossip_us;
        for to in (0..self.world.nodes.len() as u8).map(NodeId) {
            if gossip_us > 0
                && let silent @ 1.. = self.silent_for(to)
            {
                self.schedule_after(gossip_us, EventKind::Gossip { to, silent }, None);
            }
        }
    }

    pub(super) fn end_gossip(&mut self, to: NodeId, silent: u16) {
        let silent = silent & self.silent_for(to);
        for from in (0..self.world.nodes.len() as u8).map(NodeId) {
            if silent & from.bit() != 0 && !self.world.nodes[index(to)].paused {
                self.replica(to, |replica, ctx| replica.on_connection(from, false, ctx));
            }
        }
    }

    /// The links between these two sides are about to be healed. Gossip soon shows that to their ends.
    pub(super) fn gossip_after_healing(&mut self, one: Places, other: Places) {
        if self.world.settings.options.gossip_us == 0 {
            return;
        }
        let nodes = (0..self.world.nodes.len() as u8).map(NodeId);
        for (from, to) in nodes
            .clone()
            .flat_map(|from| nodes.clone().map(move |to| (from, to)))
        {
            let [sender, receiver] = [from, to].map(Place::Node);
            let is_healed = one.contains(sender) && other.contains(receiver)
                || other.contains(sender) && one.contains(receiver);
            if is_healed && self.world.faults.is_cut(sender, receiver) {
                let (way_us, is_open) = (self.between_us(from, to), true);
                self.schedule_after(way_us, EventKind::Connection { from, to, is_open }, None);
            }
        }
    }

    /// The replicas from which a node hears nothing, as bits.
    fn silent_for(&self, to: NodeId) -> u16 {
        let is_silent = |from: &NodeId| {
            let machine = &self.world.nodes[index(*from)];
            machine.replica.is_none()
                || machine.paused
                || self
                    .world
                    .faults
                    .is_cut(Place::Node(*from), Place::Node(to))
        };
        let others = self
            .world
            .scenario
            .structure
            .replicas()
            .filter(|from| *from != to);
        others
            .filter(is_silent)
            .fold(0, |all, from| all | from.bit())
    }

    fn between_us(&mut self, from: NodeId, to: NodeId) -> u64 {
        let (from, to, message) = (Place::Node(from), Place::Node(to), MessageKind::Alive);
        self.way_us(from, to, message, Draw::default()) + self.far_us(from, to, message, None)
    }
}
