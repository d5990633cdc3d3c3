//! The simulated network: decides a message's delay, and whether it is lost, duplicated or reordered. Then queues its delivery.
//!
//! Each random draw has an address (the message's kind, link and [`Topic`]), so no message changes the draws of another.
//! Ordered messages, such as log entries, travel in a *stream*: one for each sender, receiver and partition.
//! A message is stamped with the world's *generation* (the number of restores from a backup) and, if it waits at its sender, with
//! the sender's *incarnation* (the number of its crashes). So outdated messages can be recognised.

use super::messages::{delay, is_ordered, is_quorum_leg, is_reliable};
use super::{Envelope, Event, EventKind, Packet, Step, World, index};
use crate::primitives::ids::{NodeId, OpId, PartitionId, Place};
use crate::primitives::in_place;
use crate::primitives::jitter::LINK_INTERVAL_US;
use crate::primitives::rng::{ClientChoice, Draw, DrawAddress, Topic};
use crate::primitives::time::SimTime;
use crate::protocol::{Message, Replica, streams};
use crate::scenario::Delivery;
use crate::trace::{Carries, Kind, MessageKind, Seq, Sink};

/// Set in `Topic::attempt` of a duplicate, so that it has other random draws than its original. The low 24 bits of that number are
/// part of a draw's address, and this is the highest of them.
const DUPLICATE_BIT: u32 = 1 << 23;

/// One random number, `Draw::oddity`, decides both reordering and duplication. Reordering goes by its high half. Duplication goes
/// by its low half, after this shift, so that the two are almost independent.
const DUPLICATE_SHIFT: u32 = u32::BITS / 2;

/// The outcome of sending a message.
#[derive(Clone, Copy)]
struct Flight {
    /// The message's delay. A lost message disappears halfway.
    flight_us: u64,
    loss: Option<Loss>,
}

/// Why a message is lost.
#[derive(Clone, Copy, PartialEq)]
enum Loss {
    CutLink,
    Other,
}

/// The queue slot that is reserved for a message's delivery. The packet is filled in last, which saves copies of it.
#[must_use]
pub(super) struct ReservedDelivery<'a, R: Replica> {
    slot: &'a mut Option<Event<R>>,
    sent: Seq,
    envelope: Envelope,
}

impl<R: Replica> ReservedDelivery<'_, R> {
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn set_packet(self, packet: Packet<R::Message>) {
        let ReservedDelivery {
            slot,
            sent,
            envelope,
        } = self;
        let (cause, kind) = (Some(sent), EventKind::Deliver { envelope, packet });
        in_place::fill(slot, Some(Event { cause, kind }));
    }
}

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Keeps a message at its sender until `departure`.
    #[inline(never)]
    pub(super) fn schedule_departure(
        &mut self,
        departure: SimTime,
        from: NodeId,
        to: NodeId,
        message: R::Message,
    ) {
        let (cause, generation) = (self.cause, self.world.generation);
        let incarnation = self.world.nodes[index(from)].incarnation;
        let kind = EventKind::Depart {
            from,
            to,
            incarnation,
            generation,
            message,
        };
        self.world.queue.push(departure, Event { cause, kind });
    }

    /// When a message leaves its sender, if it must wait in its stream. `None` if it leaves at once.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn departure_time(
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
        // The message waits at the sender for `wait_us`. If the throughput is limited, it then occupies the stream for `send_us`.
        let wait_us = streams::unsent_us(stream, now, structure, settings, &mut world.rng);
        let send_us = settings.network.lag.writes_per_s.map_or(0, |per_s| {
            (f64::from(message.carries().entries) * 1e6 / per_s) as u64
        });
        let departure = world
            .streams
            .reserve_departure(stream, now, wait_us, send_us);
        if departure <= now {
            return None;
        }
        // A waiting message counts towards the run's limit on messages in flight.
        world.in_flight_count += 1;
        world.quiescence.mark_in_flight(kind, departure);
        Some(departure)
    }

    /// Sends to another replica. Returns `None` if the message is lost.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn send_to_peer(
        &mut self,
        from: NodeId,
        to: NodeId,
        generation: u32,
        message: &R::Message,
    ) -> Option<ReservedDelivery<'_, R>> {
        debug_assert!(
            self.world.nodes[index(from)].replica.is_some(),
            "a replica that is down sends nothing"
        );
        let (kind, topic, carries) = (message.kind(), message.topic(), message.carries());
        let mut endpoints = (Place::Node(from), Place::Node(to));
        if let Some((proxy, op)) = self.world.client_proxy().zip(carries.op) {
            // The proxy is part of the client that it works for.
            let client_for_proxy = |endpoint| {
                if endpoint == proxy {
                    Place::Client(op.client)
                } else {
                    endpoint
                }
            };
            endpoints = (client_for_proxy(endpoints.0), client_for_proxy(endpoints.1));
        }
        if self.world.settings.network.duplicate_ppm > 0 {
            self.maybe_duplicate(endpoints, from, generation, message);
        }
        self.transmit(endpoints, kind, topic, carries)
    }

    /// Sends a request or a reply.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn send(
        &mut self,
        from: Place,
        to: Place,
        kind: MessageKind,
        topic: Topic,
        carries: Carries,
        packet: Packet<R::Message>,
    ) {
        // A proxy that is part of the client exchanges requests and replies with it without the network.
        if self.world.client_proxy().is_some() && carries.op.is_some() {
            return self.schedule_after(0, EventKind::DeliverLocally { to, packet }, self.cause);
        }
        if let Some(delivery) = self.transmit((from, to), kind, topic, carries) {
            delivery.set_packet(packet);
        }
    }

    /// Sends a second copy of an unordered message between nodes, if its draw says so.
    #[cold]
    fn maybe_duplicate(
        &mut self,
        endpoints: (Place, Place),
        from: NodeId,
        generation: u32,
        message: &R::Message,
    ) {
        let (kind, mut topic) = (message.kind(), message.topic());
        let oddity = self
            .draw_for_message(kind, endpoints.0, endpoints.1, topic)
            .oddity;
        if is_between_nodes(endpoints.0, endpoints.1)
            && !is_ordered(kind)
            && is_hit(
                oddity << DUPLICATE_SHIFT,
                self.world.settings.network.duplicate_ppm,
            )
        {
            topic.attempt |= DUPLICATE_BIT;
            let (carries, message) = (message.carries(), message.clone());
            let packet = Packet::Peer {
                from,
                generation,
                message,
            };
            if let Some(delivery) = self.transmit(endpoints, kind, topic, carries) {
                delivery.set_packet(packet);
            }
        }
    }

    /// Puts a message on the wire, and records that. Returns `None` if the message is lost.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn transmit(
        &mut self,
        (from, to): (Place, Place),
        kind: MessageKind,
        topic: Topic,
        carries: Carries,
    ) -> Option<ReservedDelivery<'_, R>> {
        let Flight { flight_us, loss } = match self.plain_flight_us(from, to, kind, topic) {
            Some(flight_us) => Flight {
                flight_us,
                loss: None,
            },
            None => self.decide_flight(from, to, kind, topic, carries.op),
        };
        let envelope = Envelope::new(from, to, kind, topic);
        self.world.in_flight_count += 1;
        let duration_us = loss.map_or(flight_us, |_| flight_us / 2);
        let ends_at = self.world.now.after_us(duration_us);
        let sent = self.record(Kind::Sent {
            from,
            to,
            message: kind,
            carries,
            arrives: loss.is_none().then_some(ends_at),
            flight_us,
        });
        let (cause, queue) = (Some(sent), &mut self.world.queue);
        let ticket = queue.reserve(ends_at);
        let slot = queue.slot_for(ticket);
        if let Some(loss) = loss {
            let cut = loss == Loss::CutLink;
            let kind = EventKind::Lose { envelope, cut };
            in_place::fill(slot, Some(Event { cause, kind }));
            return None;
        }
        Some(ReservedDelivery {
            slot,
            sent,
            envelope,
        })
    }

    /// Decides the delay of a message that is sent now, and whether it is lost.
    fn decide_flight(
        &mut self,
        from: Place,
        to: Place,
        kind: MessageKind,
        topic: Topic,
        op: Option<OpId>,
    ) -> Flight {
        let draw = self.draw_for_message(kind, from, to, topic);
        let mut flight_us = self.base_delay_us(from, to, kind, draw);
        if self.world.settings.options.near_replica
            && self.world.client_proxy().is_some()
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
            flight_us = self.base_delay_us(from, to, MessageKind::Write, draw) + leg_us;
        }
        flight_us += self.extra_delay_us(from, to, kind, op);
        let world = &mut *self.world;
        let network = &world.settings.network;
        if kind == MessageKind::Snapshot {
            flight_us += world.settings.snapshot_us;
        }
        if is_hit(draw.oddity, network.reorder_ppm)
            && is_between_nodes(from, to)
            && !is_ordered(kind)
        {
            flight_us += network.reorder_us;
        }
        let cut = world.faults.is_cut(from, to);
        let mut is_lost = cut || is_hit(draw.which, network.loss_ppm);
        let envelope = Envelope::new(from, to, kind, topic);
        if let Some(stream) = envelope.stream() {
            let (now, lag) = (world.now, &network.lag);
            flight_us += streams::late_on_the_wire_us(stream, now, lag, &mut world.rng);
        }
        let mut arrives_at = world.now.after_us(flight_us);
        if !world.scenario.deliveries.is_empty()
            && let Some(fixed_at) = world.fixed_arrival(from, to, kind)
        {
            is_lost = cut || fixed_at.is_none();
            arrives_at = fixed_at.map_or(arrives_at, |at| at.max(world.now.after_us(1)));
        }
        if let Some(stream) = envelope.stream()
            && !is_lost
        {
            arrives_at = world.streams.reserve_arrival(stream, arrives_at);
        }
        Flight {
            flight_us: arrives_at.since_us(world.now),
            loss: is_lost.then_some(if cut { Loss::CutLink } else { Loss::Other }),
        }
    }

    /// Draws the replica that is near the client of an operation. `None` if the client can reach none.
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

    /// The draw that decides whether a message is lost, duplicated or reordered, and the delay of a quorum leg.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn draw_for_message(
        &mut self,
        kind: MessageKind,
        from: Place,
        to: Place,
        topic: Topic,
    ) -> Draw {
        if is_reliable(&self.world.settings.network) && !is_quorum_leg(kind) {
            // Nothing depends on this draw, and draws don't depend on each other.
            return Draw::default();
        }
        let address = DrawAddress::message(kind, from, to, topic);
        if is_quorum_leg(kind) {
            self.world.rng.draw_once(address)
        } else {
            self.world.rng.draw(address)
        }
    }

    /// A message's delay without distance and slow links.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn base_delay_us(
        &mut self,
        from: Place,
        to: Place,
        kind: MessageKind,
        draw: Draw,
    ) -> u64 {
        let network = &self.world.settings.network;
        let delay = delay(network, kind);
        if is_quorum_leg(kind) {
            // As in the usual models of leaderless quorums, each message draws its own delay.
            return delay.sample_cached_us(draw.size, &mut self.world.rng.sigmas);
        }
        let link = DrawAddress::link(from, to, PartitionId(0));
        let (now, rng) = (self.world.now, &mut self.world.rng);
        rng.delay_us(delay, link, now, LINK_INTERVAL_US).max(1)
    }

    /// What distance and slow links add to a message's delay.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn extra_delay_us(
        &mut self,
        from: Place,
        to: Place,
        kind: MessageKind,
        op: Option<OpId>,
    ) -> u64 {
        let world = &mut *self.world;
        let (structure, network) = (&world.scenario.structure, &world.settings.network);
        let mut extra_us = world.faults.slow_us(from, to);
        if structure.regions > 1 {
            let (from, to) = (structure.region_of(from), structure.region_of(to));
            extra_us += network.distance_us(from, to, structure.regions);
        }
        if network.wan_us > 0
            && let Some(op) = op
            && let Some(replica) = replica_of_leg(from, to, kind)
        {
            let near = world
                .rng
                .draw(DrawAddress::choice(ClientChoice::Near, op, PartitionId(0)));
            if near.pick(usize::from(structure.nodes)) != index(replica) {
                extra_us += network.wan_us;
            }
        }
        extra_us
    }

    /// Takes a message off the wire. Returns whether its receiver gets it.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn receive(&mut self, to: Place, generation: u32) -> bool {
        self.world.in_flight_count -= 1;
        let is_down = |node| self.world.nodes[index(node)].replica.is_none();
        if generation != self.world.generation || matches!(to, Place::Node(node) if is_down(node)) {
            self.record(Kind::Undelivered);
            return false;
        }
        self.cause = Some(self.record(Kind::Delivered));
        true
    }

    /// Passes a request to its node, or a reply to its client.
    pub(super) fn deliver_packet(&mut self, to: Place, packet: Packet<R::Message>) {
        match packet {
            Packet::Reply {
                from,
                reply,
                returned,
            } if let Place::Client(client) = to => self.run_client(client, |client, ctx| {
                client.on_reply_with(from, reply, &returned, ctx)
            }),
            Packet::Request(request, dependencies) if let Place::Node(node) = to => self
                .run_replica(node, |replica, ctx| {
                    replica.on_request_after(request, &dependencies, ctx)
                }),
            _ => {}
        }
    }
}

impl Envelope {
    fn new(from: Place, to: Place, kind: MessageKind, topic: Topic) -> Self {
        Envelope {
            from,
            to,
            kind,
            stream_partition: is_ordered(kind).then_some(topic.partition),
        }
    }
}

impl<R: Replica> World<R> {
    /// If clients are their own coordinators: the proxy node that simulates this work for them.
    pub(super) fn client_proxy(&self) -> Option<Place> {
        let has_proxy = R::MAY_HAVE_PROXY && self.settings.options.clients_coordinate;
        has_proxy.then_some(Place::Node(NodeId(self.scenario.structure.nodes)))
    }

    /// The number of nodes without the clients' proxy, which faults can't hit.
    pub(super) fn real_node_count(&self) -> usize {
        self.nodes.len() - usize::from(self.client_proxy().is_some())
    }

    /// When a message that is sent now arrives, if the scenario fixes that. `Some(None)` if the scenario lets it be lost.
    fn fixed_arrival(
        &mut self,
        from: Place,
        to: Place,
        kind: MessageKind,
    ) -> Option<Option<SimTime>> {
        let deliveries = &self.scenario.deliveries;
        let number = self.sent_counts.or_insert((from, to, kind), 0);
        *number += 1;
        let is_match = |entry: &&Delivery| {
            (entry.from, entry.to, entry.message, entry.number) == (from, to, kind, *number)
        };
        deliveries.iter().find(is_match).map(|entry| entry.arrives)
    }
}

/// Whether a draw is a hit, if `ppm` of a million draws are hits.
fn is_hit(draw: u32, ppm: u32) -> bool {
    // Scales the draw from 2^32 to a million.
    (u64::from(draw) * 1_000_000) >> 32 < u64::from(ppm)
}

fn is_between_nodes(from: Place, to: Place) -> bool {
    matches!((from, to), (Place::Node(_), Place::Node(_)))
}

/// The replica that holds the copy, if the message is one of the four legs of a quorum request.
fn replica_of_leg(from: Place, to: Place, kind: MessageKind) -> Option<NodeId> {
    use MessageKind as M;
    match (kind, from, to) {
        (M::Store | M::Fetch, _, Place::Node(replica)) => Some(replica),
        (M::Stored | M::Fetched, Place::Node(replica), _) => Some(replica),
        _ => None,
    }
}
