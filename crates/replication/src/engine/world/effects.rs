//! Calls the event handlers of replicas and clients, and performs the effects that they queue (messages, timers, disk writes).
//!
//! This is the hot path, and its loops avoid copies. They look at each effect in place, and move its payload out only at the end,
//! because copying memory that was just written stalls the processor. An effect that owns no memory is passed to `forget`, which
//! saves the call to its drop code.
//! *Details* are extra trace events that only pictures need. They also have the values that go back with a write's acknowledgement.

use std::mem::{forget, take};

use super::messages::{describe_reply, describe_request};
use super::{EventKind, Packet, Step, index};
use crate::engine::client::{Client, ClientCtx, ClientEffect, application};
use crate::primitives::ids::{ClientId, NodeId, Place, Version};
use crate::primitives::in_place;
use crate::primitives::time::LocalTime;
use crate::protocol::streams::StreamDelays;
use crate::protocol::{Ctx, Effect, Replica, Reply, Request};
use crate::trace::{DetailKind, Kind, Seq, Sink};

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Calls `handle` on a node's replica, if the node is up, and performs its effects.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn run_replica(
        &mut self,
        node: NodeId,
        handle: impl FnOnce(&mut R, &mut Ctx<'_, R>),
    ) {
        let world = &mut *self.world;
        let machine = &mut world.nodes[index(node)];
        let skew_us = machine.skew_us;
        let Some(replica) = &mut machine.replica else {
            return;
        };
        let mut ctx = Ctx {
            now: LocalTime(world.now.0 as i64 + skew_us),
            structure: &world.scenario.structure,
            settings: &world.settings,
            rng: &mut world.rng,
            waits: StreamDelays::new(world.now, &world.streams, &world.faults),
            effects: &mut world.scratch.effects,
        };
        handle(replica, &mut ctx);
        if cfg!(debug_assertions) {
            replica.assert_invariants();
        }
        let details = replica.take_details();
        // Usually there are no details, and the rest of this function is a fast path for that. The web page's build (feature
        // `parts`) leaves it out, because each caller would have its own copy of it.
        if cfg!(feature = "parts") || details.capacity() > 0 {
            return self.perform_effects_and_details(node, details);
        }
        forget(details);
        if !world.scratch.effects.is_empty() {
            self.perform_effects(node, &[]);
        }
    }

    #[inline(never)]
    fn perform_effects_and_details(&mut self, node: NodeId, details: Vec<DetailKind>) {
        self.perform_effects(node, &details);
        if !details.is_empty() {
            details
                .into_iter()
                .for_each(|kind| self.record_detail(kind));
        }
    }

    /// Performs the effects that a replica has queued, in order. `details` may have values to return with a reply.
    #[inline(never)]
    fn perform_effects(&mut self, node: NodeId, details: &[DetailKind]) {
        let mut effects = take(&mut self.world.scratch.effects);
        let mut remaining = effects.drain(..);
        while let Some(effect) = remaining.as_slice().first() {
            // New settings reach a paused replica too, which may set a timer for them.
            debug_assert!(
                !self.world.nodes[index(node)].paused
                    || matches!(effect, Effect::SetTimer(..) | Effect::CancelTimer(_)),
                "a paused replica takes no step"
            );
            match *effect {
                Effect::Send(to, ref message) => {
                    // The generation counts restores from a backup. A message from an earlier one is not delivered.
                    let (from, generation) = (node, self.world.generation);
                    // An ordered message may have to wait at its sender. `remaining.next()` takes the effect that was matched.
                    if let Some(departure) = self.departure_time(from, to, message) {
                        if let Some(Effect::Send(_, message)) = remaining.next() {
                            self.schedule_departure(departure, from, to, message);
                        }
                        continue;
                    }
                    let delivery = self.send_to_peer(from, to, generation, message);
                    if let Some(Effect::Send(_, message)) = remaining.next()
                        && let Some(delivery) = delivery
                    {
                        delivery.set_packet(Packet::Peer {
                            from,
                            generation,
                            message,
                        });
                    }
                    continue;
                }
                Effect::Reply(..) | Effect::Persist(_) => {
                    match remaining.next() {
                        Some(Effect::Reply(client, reply)) => {
                            self.send_reply(node, client, reply, details)
                        }
                        Some(Effect::Persist(change)) => self.persist(node, change),
                        _ => {}
                    }
                    continue;
                }
                Effect::SetTimer(timer, after_us) => {
                    self.set_timer(node, timer, self.world.now.after_us(after_us))
                }
                Effect::CancelTimer(timer) => self.cancel_timer(node, timer),
                Effect::Note(ref kind) => _ = self.record_note(kind),
            }
            forget(remaining.next());
        }
        forget(remaining);
        // Puts the empty buffer back, for the next event.
        in_place::fill(&mut self.world.scratch.effects, effects);
    }

    #[inline(never)]
    fn send_reply(&mut self, from: NodeId, to: ClientId, reply: Reply, details: &[DetailKind]) {
        let (kind, topic, carries) = describe_reply(&reply);
        let returned = reply.returned(details);
        let packet = Packet::Reply {
            from,
            reply,
            returned,
        };
        self.send(
            Place::Node(from),
            Place::Client(to),
            kind,
            topic,
            carries,
            packet,
        );
    }

    /// Calls `handle` on a client, and performs its effects.
    pub(super) fn run_client(
        &mut self,
        client: ClientId,
        handle: impl FnOnce(&mut Client, &mut ClientCtx<'_>),
    ) {
        let world = &mut *self.world;
        let mut ctx = ClientCtx {
            now: world.now,
            scenario: &world.scenario,
            settings: &world.settings,
            rng: &mut world.rng,
            writes: &mut world.write_count,
            operations: &mut world.operation_count,
            effects: &mut world.scratch.client_effects,
        };
        let client_index = usize::from(client.0);
        handle(&mut world.clients[client_index], &mut ctx);
        let has_application = world.clients[client_index].has_application();
        let wake_ups = has_application
            .then(|| application::after_event(&mut world.clients, client_index, &mut ctx));
        self.perform_client_effects(client);
        for &(client, after_us) in wake_ups.as_deref().unwrap_or_default() {
            self.schedule_after(after_us, EventKind::ClientWake { client }, self.cause);
        }
    }

    /// Performs the effects that a client has queued, in order.
    fn perform_client_effects(&mut self, client: ClientId) {
        let mut effects = take(&mut self.world.scratch.client_effects);
        let mut remaining = effects.drain(..);
        while let Some(effect) = remaining.as_slice().first() {
            match *effect {
                ClientEffect::Send(..) => {
                    if let Some(ClientEffect::Send(to, request)) = remaining.next() {
                        self.send_request(client, to, request);
                    }
                    continue;
                }
                ClientEffect::WakeAt(at) => {
                    self.schedule_after(
                        at.since_us(self.world.now),
                        EventKind::ClientWake { client },
                        self.cause,
                    );
                }
                ClientEffect::Timeout(op, after_us) => self.set_timeout(op, after_us),
                ClientEffect::Note(ref kind) => {
                    self.cause = Some(self.record_note(kind));
                    if !self.world.awaiting_trigger.is_empty() {
                        self.schedule_triggered(kind);
                    }
                }
            }
            forget(remaining.next());
        }
        forget(remaining);
        in_place::fill(&mut self.world.scratch.client_effects, effects);
    }

    #[inline(never)]
    fn send_request(&mut self, client: ClientId, to: NodeId, request: Request) {
        let (kind, topic, carries) = describe_request(&request);
        let dependencies = &self.world.clients[usize::from(client.0)].dependencies;
        let packet = Packet::Request(request, dependencies.clone());
        self.send(
            Place::Client(client),
            Place::Node(to),
            kind,
            topic,
            carries,
            packet,
        );
    }

    /// Adds a replica's or a client's note to the trace.
    #[inline(never)]
    fn record_note(&mut self, kind: &Kind) -> Seq {
        if self.world.settings.options.driver_retries {
            return self.record_note_with_retries(*kind);
        }
        self.record(*kind)
    }

    /// A driver's retry puts a write into the new leader's log, while the old leader may still show its copy. To a client both
    /// are the same write, so it sees both with the version of the retry.
    #[cold]
    fn record_note_with_retries(&mut self, mut kind: Kind) -> Seq {
        let last_appended = &mut self.world.last_appended;
        match &mut kind {
            Kind::Appended {
                position,
                write: Some(write),
                ..
            } if last_appended.get(*write).is_none_or(|last| last < position) => {
                last_appended.insert(*write, *position);
            }
            Kind::Saw { held, .. } => {
                if let Some(last) = held.write.and_then(|write| last_appended.get(write)) {
                    held.version = Some(Version::Log(*last));
                }
            }
            _ => {}
        }
        self.record(kind)
    }
}
