//! The network: how long a message takes, whether it is lost, and how it is delivered.

use super::messages::{delay, is_leg, is_ordered, is_sure};
use super::{Event, EventKind, Packet, Step, Way, World, index};
use crate::primitives::ids::{NodeId, OpId, PartitionId, Place};
use crate::primitives::in_place;
use crate::primitives::jitter::LINK_CHANGES_US;
use crate::primitives::rng::{ClientChoice, Draw, DrawAddress, Topic};
use crate::primitives::time::SimTime;
use crate::protocol::{Message, Replica, streams};
use crate::scenario::Delivery;
use crate::trace::{Carries, Kind, MessageKind, Seq, Sink};

/// Set in the attempt number of a duplicate, so that it has other draws than its original. It is the highest of the 24
/// bits of that number that are part of a draw's address.
const DUPLICATE: u32 = 1 << 23;

/// One number decides whether a message is reordered, and whether it is duplicated. Its high bits decide the first. This
/// shift lets its low half decide the second, so that the two are all but independent.
const DUPLICATE_SHIFT: u32 = u32::BITS / 2;

/// What becomes of a message that is on the wire.
#[derive(Clone, Copy)]
struct Flight {
    /// How long it takes, in microseconds. A lost message disappears halfway.
    flight_us: u64,
    /// If it is lost: whether a cut link is the reason.
    lost: Option<bool>,
}

/// The place in the queue of a message that will arrive. Its packet comes last, which saves copies of it.
#[must_use]
pub(super) struct Arrival<'a, R: Replica> {
    slot: &'a mut Option<Event<R>>,
    sent: Seq,
    way: Way,
}

impl<R: Replica> Arrival<'_, R> {
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn set_packet(self, packet: Packet<R::Message>) {
        let Arrival { slot, sent, way } = self;
        let (cause, what) = (Some(sent), EventKind::Deliver { way, packet });
        in_place::fill(slot, Some(Event { cause, what }));
    }
}

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Lets a message wait at its sender.
    #[inline(never)]
    pub(super) fn leave_at(
        &mut self,
        leaves: SimTime,
        from: NodeId,
        to: NodeId,
        message: R::Message,
    ) {
        let (cause, era) = (self.cause, self.world.era);
        let life = self.world.nodes[index(from)].life;
        let what = EventKind::Leave {
            from,
            to,
            life,
            era,
            message,
        };
        self.world.queue.push(leaves, Event { cause, what });
    }

    /// When a message leaves its sender, unless it does so at once.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn wait_in_stream(
        &mut self,
        from: NodeId,
        to: NodeId,
        message: &R::Message,
    ) -> Option<SimTime> {
        let kind = message.kind();
        if !is_ordered(kind) {
            return None;
        }
        let partition = message.topic().partition;
        let world = &mut *self.world;
        let (now, stream) = (world.now, (from, to, partition));
        let (structure, settings) = (&world.scenario.structure, &world.settings);
        let wait_us = streams::unsent_us(stream, now, structure, settings, &mut world.rng);
        let takes_us = settings.network.lag.writes_per_s.map_or(0, |per_s| {
            (f64::from(message.carries().entries) * 1e6 / per_s) as u64
        });
        let leaves = world.streams.leave(stream, now, wait_us, takes_us);
        if leaves <= now {
            return None;
        }
        // It counts towards the limit like a message on the wire.
        world.in_flight += 1;
        world.quiescence.mark_in_flight(kind, leaves);
        Some(leaves)
    }

    /// Sends to another replica. Returns `None` if the message is lost.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn send_to_peer(
        &mut self,
        from: NodeId,
        to: NodeId,
        era: u32,
        message: &R::Message,
    ) -> Option<Arrival<'_, R>> {
        debug_assert!(
            self.world.nodes[index(from)].replica.is_some(),
            "a replica that is down sends nothing"
        );
        let (kind, topic, carries) = (message.kind(), message.topic(), message.carries());
        let mut ends = (Place::Node(from), Place::Node(to));
        if let Some((proxy, op)) = self.world.proxy_of_clients().zip(carries.op) {
            // The proxy is part of the client that it works for.
            let real = |end| {
                if end == proxy {
                    Place::Client(op.client)
                } else {
                    end
                }
            };
            ends = (real(ends.0), real(ends.1));
        }
        if self.world.settings.network.duplicate_ppm > 0 {
            self.duplicate(ends, from, era, message);
        }
        self.put_on_the_wire(ends, kind, topic, carries)
    }

    /// Sends a request or a reply.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn send(
        &mut self,
        from: Place,
        to: Place,
        message: MessageKind,
        topic: Topic,
        carries: Carries,
        packet: Packet<R::Message>,
    ) {
        if self.world.proxy_of_clients().is_some() && carries.op.is_some() {
            return self.schedule_after(0, EventKind::Within { to, packet }, self.cause);
        }
        if let Some(arrival) = self.put_on_the_wire((from, to), message, topic, carries) {
            arrival.set_packet(packet);
        }
    }

    /// Sends a copy of a message, if that is its luck.
    #[cold]
    fn duplicate(&mut self, ends: (Place, Place), from: NodeId, era: u32, message: &R::Message) {
        let (kind, mut topic) = (message.kind(), message.topic());
        let oddity = self.luck(kind, ends.0, ends.1, topic).oddity;
        if between_replicas(ends.0, ends.1)
            && !is_ordered(kind)
            && is_hit(
                oddity << DUPLICATE_SHIFT,
                self.world.settings.network.duplicate_ppm,
            )
        {
            topic.attempt |= DUPLICATE;
            let (carries, message) = (message.carries(), message.clone());
            let packet = Packet::Peer { from, era, message };
            if let Some(arrival) = self.put_on_the_wire(ends, kind, topic, carries) {
                arrival.set_packet(packet);
            }
        }
    }

    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn put_on_the_wire(
        &mut self,
        (from, to): (Place, Place),
        message: MessageKind,
        topic: Topic,
        carries: Carries,
    ) -> Option<Arrival<'_, R>> {
        let Flight { flight_us, lost } = match self.plain_flight_us(from, to, message, topic) {
            Some(flight_us) => Flight {
                flight_us,
                lost: None,
            },
            None => self.flight(from, to, message, topic, carries.op),
        };
        let way = Way::new(from, to, message, topic);
        self.world.in_flight += 1;
        let lasts_us = lost.map_or(flight_us, |_| flight_us / 2);
        let ends = self.world.now.after_us(lasts_us);
        let sent = self.record(Kind::Sent {
            from,
            to,
            message,
            carries,
            arrives: lost.is_none().then_some(ends),
            flight_us,
        });
        let (cause, queue) = (Some(sent), &mut self.world.queue);
        let turn = queue.turn(ends);
        let slot = queue.slot_for(turn);
        if let Some(cut) = lost {
            let what = EventKind::Lose { way, cut };
            in_place::fill(slot, Some(Event { cause, what }));
            return None;
        }
        Some(Arrival { slot, sent, way })
    }

    /// Decides what becomes of a message that is sent now.
    fn flight(
        &mut self,
        from: Place,
        to: Place,
        message: MessageKind,
        topic: Topic,
        op: Option<OpId>,
    ) -> Flight {
        let draw = self.luck(message, from, to, topic);
        let mut flight_us = self.way_us(from, to, message, draw);
        if self.world.settings.options.near_replica
            && self.world.proxy_of_clients().is_some()
            && let Some(op) = op
            && let (Place::Client(_), Place::Node(replica))
            | (Place::Node(replica), Place::Client(_)) = (from, to)
        {
            let leg_us = if self.near_replica(op) == Some(replica) {
                0
            } else {
                flight_us
            };
            // The client's own link is as slow as for any request.
            flight_us = self.way_us(from, to, MessageKind::Write, draw) + leg_us;
        }
        flight_us += self.far_us(from, to, message, op);
        let world = &mut *self.world;
        let network = &world.settings.network;
        if message == MessageKind::Snapshot {
            flight_us += world.settings.snapshot_us;
        }
        if is_hit(draw.oddity, network.reorder_ppm)
            && between_replicas(from, to)
            && !is_ordered(message)
        {
            flight_us += network.reorder_us;
        }
        let cut = world.faults.is_cut(from, to);
        let mut lost = cut || is_hit(draw.which, network.loss_ppm);
        let way = Way::new(from, to, message, topic);
        if let Some(stream) = way.ordered() {
            let (now, lag) = (world.now, &network.lag);
            flight_us += streams::late_on_the_wire_us(stream, now, lag, &mut world.rng);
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
        Flight {
            flight_us: arrives.since_us(world.now),
            lost: lost.then_some(cut),
        }
    }

    /// The replica that is near to the client of a request. `None` if it can reach none.
    fn near_replica(&mut self, op: OpId) -> Option<NodeId> {
        let world = &mut *self.world;
        let draw = world
            .rng
            .draw(DrawAddress::choice(ClientChoice::Near, op, PartitionId(0)));
        let is_reachable = |node: &NodeId| {
            world.nodes[index(*node)].replica.is_some()
                && !world
                    .faults
                    .is_cut(Place::Client(op.client), Place::Node(*node))
        };
        let reachable = || world.scenario.structure.replicas().filter(is_reachable);
        reachable().nth(draw.pick(reachable().count().max(1)))
    }

    /// Draws what happens to this message alone: whether it is lost, duplicated or reordered.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn luck(&mut self, message: MessageKind, from: Place, to: Place, topic: Topic) -> Draw {
        if is_sure(&self.world.settings.network) && !is_leg(message) {
            // Nothing depends on this draw, and draws don't depend on each other.
            return Draw::default();
        }
        let address = DrawAddress::message(message, from, to, topic);
        if is_leg(message) {
            self.world.rng.draw_once(address)
        } else {
            self.world.rng.draw(address)
        }
    }

    /// How long a message takes between two places that are next to each other, in microseconds.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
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
            return delay.at_by(draw.size, &mut self.world.rng.sigmas);
        }
        let link = DrawAddress::link(from, to, PartitionId(0));
        let (now, rng) = (self.world.now, &mut self.world.rng);
        rng.delay_us(delay, link, now, LINK_CHANGES_US).max(1)
    }

    /// What distance and slow links add to a message's delay, in microseconds.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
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
            let near = world
                .rng
                .draw(DrawAddress::choice(ClientChoice::Near, op, PartitionId(0)));
            if near.pick(usize::from(structure.nodes)) != index(copy) {
                far_us += network.wan_us;
            }
        }
        far_us
    }

    /// Takes a message off the wire. Returns whether its receiver gets it.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn arrives(&mut self, to: Place, era: u32) -> bool {
        self.world.in_flight -= 1;
        let is_down = |node| self.world.nodes[index(node)].replica.is_none();
        if era != self.world.era || matches!(to, Place::Node(node) if is_down(node)) {
            self.record(Kind::Undelivered);
            return false;
        }
        self.cause = Some(self.record(Kind::Delivered));
        true
    }

    /// Lets a node handle a request, or a client a reply.
    pub(super) fn deliver_packet(&mut self, to: Place, packet: Packet<R::Message>) {
        match packet {
            Packet::Reply {
                from,
                reply,
                returned,
            } if let Place::Client(client) = to => self.client(client, |client, ctx| {
                client.on_reply_with(from, reply, &returned, ctx)
            }),
            Packet::Request(request, past) if let Place::Node(node) = to => self
                .replica(node, |replica, ctx| {
                    replica.on_request_after(request, &past, ctx)
                }),
            _ => {}
        }
    }
}

impl Way {
    fn new(from: Place, to: Place, message: MessageKind, topic: Topic) -> Self {
        Way {
            from,
            to,
            message,
            stream: is_ordered(message).then_some(topic.partition),
        }
    }
}

impl<R: Replica> World<R> {
    /// If clients coordinate: the proxy that does this work for them.
    pub(super) fn proxy_of_clients(&self) -> Option<Place> {
        let is_theirs = R::MAY_HAVE_PROXY && self.settings.options.clients_coordinate;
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
