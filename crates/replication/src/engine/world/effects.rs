//! Lets replicas and clients handle something, and performs their effects.
//!
//! An effect is read where it lies, and what it owns is moved last: a copy of what was just written makes the processor
//! wait. What owns nothing is forgotten, because dropping it would cost a call.

use std::mem::{forget, take};

use super::messages::{describe_reply, describe_request};
use super::{EventKind, Packet, Step, index};
use crate::engine::client::{Client, ClientCtx, ClientEffect, application};
use crate::primitives::ids::{ClientId, NodeId, Place, Version};
use crate::primitives::in_place;
use crate::primitives::time::LocalTime;
use crate::protocol::streams::Waits;
use crate::protocol::{Ctx, Effect, Replica, Reply, Request};
use crate::trace::{DetailKind, Kind, Seq, Sink};

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Lets a replica handle something, if it is up, and performs its effects.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn replica(&mut self, node: NodeId, handle: impl FnOnce(&mut R, &mut Ctx<'_, R>)) {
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
            chance: &mut world.rng,
            waits: Waits::new(world.now, &world.streams, &world.faults),
            effects: &mut world.scratch.effects,
        };
        handle(replica, &mut ctx);
        if cfg!(debug_assertions) {
            replica.assert_invariants();
        }
        let details = replica.take_details();
        // In the page, each caller would pay for the shortcut in size.
        if cfg!(feature = "parts") || details.capacity() > 0 {
            return self.perform_with(node, details);
        }
        forget(details);
        if !world.scratch.effects.is_empty() {
            self.perform_all(node, &[]);
        }
    }

    #[inline(never)]
    fn perform_with(&mut self, node: NodeId, details: Vec<DetailKind>) {
        self.perform_all(node, &details);
        if !details.is_empty() {
            details.into_iter().for_each(|kind| self.detail(kind));
        }
    }

    #[inline(never)]
    fn perform_all(&mut self, node: NodeId, details: &[DetailKind]) {
        let mut effects = take(&mut self.world.scratch.effects);
        let mut left = effects.drain(..);
        while let Some(effect) = left.as_slice().first() {
            // New settings reach a paused replica too, which may set a timer for them.
            debug_assert!(
                !self.world.nodes[index(node)].paused
                    || matches!(effect, Effect::SetTimer(..) | Effect::CancelTimer(_)),
                "a paused replica takes no step"
            );
            match *effect {
                Effect::Send(to, ref message) => {
                    let (from, era) = (node, self.world.era);
                    if let Some(leaves) = self.wait_in_stream(from, to, message) {
                        if let Some(Effect::Send(_, message)) = left.next() {
                            self.leave_at(leaves, from, to, message);
                        }
                        continue;
                    }
                    let arrival = self.send_to_peer(from, to, era, message);
                    if let Some(Effect::Send(_, message)) = left.next()
                        && let Some(arrival) = arrival
                    {
                        arrival.set_packet(Packet::Peer { from, era, message });
                    }
                    continue;
                }
                Effect::Reply(..) | Effect::Persist(_) => {
                    match left.next() {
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
                Effect::Note(ref kind) => _ = self.note(kind),
            }
            forget(left.next());
        }
        forget(left);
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

    /// Lets a client handle something, and performs its effects.
    pub(super) fn client(
        &mut self,
        client: ClientId,
        handle: impl FnOnce(&mut Client, &mut ClientCtx<'_>),
    ) {
        let world = &mut *self.world;
        let mut ctx = ClientCtx {
            now: world.now,
            scenario: &world.scenario,
            settings: &world.settings,
            chance: &mut world.rng,
            writes: &mut world.writes,
            operations: &mut world.operations,
            effects: &mut world.scratch.client_effects,
        };
        let acting = usize::from(client.0);
        handle(&mut world.clients[acting], &mut ctx);
        let has_application = world.clients[acting].has_application();
        let woken =
            has_application.then(|| application::settle(&mut world.clients, acting, &mut ctx));
        self.perform_all_for(client);
        for &(client, after_us) in woken.as_deref().unwrap_or_default() {
            self.schedule_after(after_us, EventKind::ClientWake { client }, self.cause);
        }
    }

    /// As [`Step::perform_all`], for a client.
    fn perform_all_for(&mut self, client: ClientId) {
        let mut effects = take(&mut self.world.scratch.client_effects);
        let mut left = effects.drain(..);
        while let Some(effect) = left.as_slice().first() {
            match *effect {
                ClientEffect::Send(..) => {
                    if let Some(ClientEffect::Send(to, request)) = left.next() {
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
                    self.cause = Some(self.note(kind));
                    if !self.world.deferred.is_empty() {
                        self.schedule_triggered(kind);
                    }
                }
            }
            forget(left.next());
        }
        forget(left);
        in_place::fill(&mut self.world.scratch.client_effects, effects);
    }

    #[inline(never)]
    fn send_request(&mut self, client: ClientId, to: NodeId, request: Request) {
        let (kind, topic, carries) = describe_request(&request);
        let past = &self.world.clients[usize::from(client.0)].past;
        let packet = Packet::Request(request, past.clone());
        self.send(
            Place::Client(client),
            Place::Node(to),
            kind,
            topic,
            carries,
            packet,
        );
    }

    /// Records what a replica or a client has noted.
    #[inline(never)]
    fn note(&mut self, kind: &Kind) -> Seq {
        if self.world.settings.options.driver_retries {
            return self.note_with_retries(*kind);
        }
        self.record(*kind)
    }

    /// A driver's retry puts a write into the new leader's log, while the old leader may still show its copy. To a client both
    /// are the same write, so it sees both with the version of the retry.
    #[cold]
    fn note_with_retries(&mut self, mut kind: Kind) -> Seq {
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
