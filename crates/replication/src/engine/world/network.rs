//! The network: how long a message takes, whether it is lost, and how it is delivered.

use super::messages::{delay, is_leg, is_ordered};
use super::{Event, Packet, Step, Way, What, World, index};
use crate::primitives::ids::{NodeId, OpId, PartitionId, Place};
use crate::primitives::jitter::LINK_CHANGES_US;
use crate::primitives::rng::{ClientChoice, Draw, DrawAddress, Topic};
use crate::primitives::time::SimTime;
use crate::protocol::{Message, Replica, streams};
use crate::scenario::Delivery;
use crate::trace::{Carries, Kind, MessageKind, Seq, Sink};

/// What becomes of a message that is on the wire.
#[derive(Clone, Copy)]
struct Flight {
    way: Way,
    sent: Seq,
    ends: SimTime,
    /// If it is lost: whether a cut link is the reason.
    lost: Option<bool>,
}

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Sends to another replica, after the message has waited in its stream.
    pub(super) fn send_when_ready(&mut self, from: NodeId, to: NodeId, message: R::Message) {
        let (cause, era) = (self.cause, self.world.era);
        let kind = message.kind();
        if !is_ordered(kind) {
            return self.send_to_peer(from, to, era, message);
        }
        let partition = message.topic().partition;
        let world = &mut *self.world;
        let (now, stream) = (world.now, (from, to, partition));
        let (structure, settings) = (&world.scenario.structure, &world.settings);
        let wait_us = streams::unsent_us(stream, now, structure, settings, &mut world.chance);
        let takes_us = settings.network.lag.writes_per_s.map_or(0, |per_s| {
            (f64::from(message.carries().entries) * 1e6 / per_s) as u64
        });
        let leaves = world.streams.leave(stream, now, wait_us, takes_us);
        if leaves <= now {
            return self.send_to_peer(from, to, era, message);
        }
        let life = world.nodes[index(from)].life;
        // It counts towards the limit like a message on the wire.
        world.in_flight += 1;
        world.rest.is_under_way(kind, leaves);
        let what = What::Leave {
            from,
            to,
            life,
            era,
            message,
        };
        world.queue.push(leaves, Event { cause, what });
    }

    #[cfg_attr(not(feature = "parts"), inline(always))]
    pub(super) fn send_to_peer(&mut self, from: NodeId, to: NodeId, era: u32, message: R::Message) {
        let (kind, topic, carries) = (message.kind(), message.topic(), message.carries());
        let packet = Packet::Peer { from, era, message };
        let (from, to) = (Place::Node(from), Place::Node(to));
        self.send(from, to, kind, topic, carries, packet);
    }

    pub(super) fn send(
        &mut self,
        mut from: Place,
        mut to: Place,
        message: MessageKind,
        topic: Topic,
        carries: Carries,
        packet: Packet<R::Message>,
    ) {
        if let Some((proxy, op)) = self.world.proxy_of_clients().zip(carries.op) {
            // The proxy is part of the client that it works for.
            if !matches!(packet, Packet::Peer { .. }) {
                return self.later(0, What::Within { to, packet }, self.cause);
            }
            let client = Place::Client(op.client);
            [from, to] = [from, to].map(|end| if end == proxy { client } else { end });
        }
        let draw = self.luck(message, from, to, topic);
        let twice = between_replicas(from, to)
            && !is_ordered(message)
            && is_hit(draw.oddity << 16, self.world.settings.network.duplicate_ppm);
        if twice {
            self.send_again(from, to, message, topic, carries, &packet);
        }
        let flight = self.put_on_the_wire(from, to, message, topic, carries, draw);
        self.await_end(flight, packet);
    }

    /// Sends the duplicate of a message.
    #[cold]
    fn send_again(
        &mut self,
        from: Place,
        to: Place,
        message: MessageKind,
        mut topic: Topic,
        carries: Carries,
        packet: &Packet<R::Message>,
    ) {
        topic.attempt |= 0x80_0000;
        let draw = self.luck(message, from, to, topic);
        let flight = self.put_on_the_wire(from, to, message, topic, carries, draw);
        self.await_end(flight, packet.clone());
    }

    #[cfg_attr(not(feature = "parts"), inline(always))]
    fn await_end(&mut self, flight: Flight, packet: Packet<R::Message>) {
        let Flight { way, ends, .. } = flight;
        let (cause, queue) = (Some(flight.sent), &mut self.world.queue);
        match flight.lost {
            Some(cut) => {
                let what = What::Lose { way, cut };
                queue.push(ends, Event { cause, what });
            }
            None => {
                let what = What::Deliver { way, packet };
                queue.push(ends, Event { cause, what });
            }
        }
    }

    #[cfg_attr(not(feature = "parts"), inline(always))]
    fn put_on_the_wire(
        &mut self,
        from: Place,
        to: Place,
        message: MessageKind,
        topic: Topic,
        carries: Carries,
        draw: Draw,
    ) -> Flight {
        let mut flight_us =
            self.way_us(from, to, message, draw) + self.far_us(from, to, message, carries.op);
        let world = &mut *self.world;
        let network = &world.settings.network;
        if message == MessageKind::Snapshot {
            flight_us += world.settings.snapshot_us;
        }
        if between_replicas(from, to)
            && !is_ordered(message)
            && is_hit(draw.oddity, network.reorder_ppm)
        {
            flight_us += network.reorder_us;
        }
        let cut = world.faults.is_cut(from, to);
        let mut lost = cut || is_hit(draw.which, network.loss_ppm);
        let way = Way {
            from,
            to,
            message,
            stream: is_ordered(message).then_some(topic.partition),
        };
        if let Some(stream) = way.ordered() {
            let (now, lag) = (world.now, &network.lag);
            flight_us += streams::late_on_the_wire_us(stream, now, lag, &mut world.chance);
        }
        let mut arrives = world.now.after_us(flight_us);
        if !world.scenario.deliveries.is_empty()
            && let Some(decided) = world.decided(from, to, message)
        {
            lost = cut || decided.is_none();
            arrives = decided.map_or(arrives, |at| at.max(world.now.after_us(1)));
        }
        if let Some(stream) = way.ordered()
            && !lost
        {
            arrives = world.streams.arrive(stream, arrives);
        }
        let flight_us = arrives.since_us(world.now);
        world.in_flight += 1;
        let lost_at = world.now.after_us(flight_us / 2);
        let sent = self.record(Kind::Sent {
            from,
            to,
            message,
            carries,
            arrives: (!lost).then_some(arrives),
            flight_us,
        });
        Flight {
            way,
            sent,
            ends: if lost { lost_at } else { arrives },
            lost: lost.then_some(cut),
        }
    }

    /// Draws what happens to this message alone: whether it is lost, duplicated or reordered.
    #[cfg_attr(not(feature = "parts"), inline(always))]
    fn luck(&mut self, message: MessageKind, from: Place, to: Place, topic: Topic) -> Draw {
        let network = &self.world.settings.network;
        let is_sure =
            network.loss_ppm == 0 && network.duplicate_ppm == 0 && network.reorder_ppm == 0;
        if is_sure && !is_leg(message) {
            // Nothing depends on this draw, and draws don't depend on each other.
            return Draw::default();
        }
        let address = DrawAddress::message(message, from, to, topic);
        self.world.chance.draw(address)
    }

    /// How long a message takes between two places that are next to each other, in microseconds.
    #[cfg_attr(not(feature = "parts"), inline(always))]
    pub(super) fn way_us(
        &mut self,
        from: Place,
        to: Place,
        message: MessageKind,
        draw: Draw,
    ) -> u64 {
        let network = &self.world.settings.network;
        let delay = delay(network, message);
        if is_leg(message) {
            // As in the usual models of leaderless quorums, each message draws its own delay.
            return delay.at_by(draw.size, &mut self.world.chance.sigmas);
        }
        let link = DrawAddress::link(from, to, PartitionId(0));
        let (now, chance) = (self.world.now, &mut self.world.chance);
        chance.delay_us(delay, link, now, LINK_CHANGES_US).max(1)
    }

    /// What distance and slow links add to a message's delay, in microseconds.
    #[cfg_attr(not(feature = "parts"), inline(always))]
    pub(super) fn far_us(
        &mut self,
        from: Place,
        to: Place,
        message: MessageKind,
        op: Option<OpId>,
    ) -> u64 {
        let world = &mut *self.world;
        let (structure, network) = (&world.scenario.structure, &world.settings.network);
        let mut far_us = world.faults.slow_us(from, to);
        if structure.regions > 1 {
            let (from, to) = (structure.region_of(from), structure.region_of(to));
            far_us += network.distance_us(from, to, structure.regions);
        }
        if network.wan_us > 0
            && let Some(op) = op
            && let Some(copy) = copy_of_leg(from, to, message)
        {
            let near =
                world
                    .chance
                    .draw(DrawAddress::choice(ClientChoice::Near, op, PartitionId(0)));
            if near.pick(usize::from(structure.nodes)) != index(copy) {
                far_us += network.wan_us;
            }
        }
        far_us
    }

    #[cfg_attr(not(feature = "parts"), inline(always))]
    pub(super) fn deliver(&mut self, mut to: Place, packet: Packet<R::Message>) {
        if let (Place::Client(_), Packet::Peer { .. }) = (to, &packet) {
            to = self.world.proxy_of_clients().unwrap_or(to);
        }
        let void = matches!(packet, Packet::Peer { era, .. } if era != self.world.era);
        let is_down = |node| self.world.nodes[index(node)].replica.is_none();
        if void || matches!(to, Place::Node(node) if is_down(node)) {
            self.record(Kind::Undelivered);
            return;
        }
        self.cause = Some(self.record(Kind::Delivered));
        self.hand_in(to, packet);
    }

    /// Lets a client or a node handle a message.
    pub(super) fn hand_in(&mut self, to: Place, packet: Packet<R::Message>) {
        match (to, packet) {
            (
                Place::Client(client),
                Packet::Reply {
                    from,
                    reply,
                    returned,
                },
            ) => self.client(client, |client, ctx| {
                client.on_reply_with(from, reply, &returned, ctx)
            }),
            (Place::Node(node), Packet::Request(request, past)) => self
                .replica(node, |replica, ctx| {
                    replica.on_request_after(request, &past, ctx)
                }),
            (Place::Node(node), Packet::Peer { from, message, .. }) => {
                self.replica(node, |replica, ctx| replica.on_message(from, message, ctx))
            }
            _ => {}
        }
    }
}

impl<R: Replica> World<R> {
    /// If clients coordinate: the proxy that does this work for them.
    pub(super) fn proxy_of_clients(&self) -> Option<Place> {
        let is_theirs = R::MAY_HAVE_PROXY && self.options.clients_coordinate;
        is_theirs.then_some(Place::Node(NodeId(self.scenario.structure.nodes)))
    }

    /// How many nodes something can happen to.
    pub(super) fn real_nodes(&self) -> usize {
        self.nodes.len() - usize::from(self.proxy_of_clients().is_some())
    }

    /// When a message that is sent now arrives, if the scenario decides that. `Some(None)` if it is lost.
    fn decided(&mut self, from: Place, to: Place, message: MessageKind) -> Option<Option<SimTime>> {
        let deliveries = &self.scenario.deliveries;
        let number = self.counted.or_insert((from, to, message), 0);
        *number += 1;
        let is_it = |one: &&Delivery| {
            (one.from, one.to, one.message, one.number) == (from, to, message, *number)
        };
        deliveries.iter().find(is_it).map(|one| one.arrives)
    }
}

/// Whether a draw is a hit, if `ppm` of a million draws are hits.
fn is_hit(draw: u32, ppm: u32) -> bool {
    // Scales the draw from 2^32 to a million.
    (u64::from(draw) * 1_000_000) >> 32 < u64::from(ppm)
}

fn between_replicas(from: Place, to: Place) -> bool {
    matches!((from, to), (Place::Node(_), Place::Node(_)))
}

/// The replica that holds the copy, if the message is one of the four legs of a quorum request.
fn copy_of_leg(from: Place, to: Place, message: MessageKind) -> Option<NodeId> {
    use MessageKind as M;
    match (message, from, to) {
        (M::Store | M::Fetch, _, Place::Node(copy)) => Some(copy),
        (M::Stored | M::Fetched, Place::Node(copy), _) => Some(copy),
        _ => None,
    }
}
