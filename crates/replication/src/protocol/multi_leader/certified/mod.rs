//! Certification-based replication: many leaders that refuse a conflicting write, as Galera and MySQL Group Replication do.
//!
//! Each region's leader accepts writes, and asks one member, the *sequencer*, for a *slot* in a total order. Of two concurrent
//! writes to one key, the first in that order commits and the second is refused. A leader acknowledges a write once its slot is
//! final. The others apply the write later, so their reads may be stale. A read can wait for everything that was certified before
//! it (`reads.leader`: `confirmed`).
//!
//! A member that can't reach a majority refuses everything, once it has noticed. With `minority_reads` it still answers reads.
//!
//! What this leaves out:
//! - A write is one operation on one key, and not a transaction on many rows.
//! - One replica in each region accepts writes. In real systems, each replica may.
//! - Only the sequencer checks each write. In real systems, each member does, with the same result. So here a write takes one
//!   round trip at the sequencer, and two elsewhere. With `acks_to_all` and `no_head_start`, it takes one and a half at every
//!   member.
//! - A slot is final once a majority has it on disk.

mod relay;

use super::{Body, DiskChange, Envelope, MultiLeader, Timer, acknowledge_write};
use crate::primitives::ids::{
    Change as Edit, KeyId, KeySet, NodeId, OpId, PartitionId, RegionId, Version, WriteId,
};
use crate::primitives::time::LocalTime;
use crate::protocol::single_leader::total_order::{Slot, SlotRequest, TotalOrder};
use crate::protocol::single_leader::{LogChange, SingleLeader};
use crate::protocol::{Ctx, Effect, Reply};
use crate::scenario::LeaderReads;
use crate::trace::{Kept, Kind};
use crate::view::{NodeView, Role};
use relay::Links;

/// One member of the group.
#[derive(Clone, Debug, PartialEq)]
pub struct Certified {
    id: NodeId,
    /// The total order. It is a single-leader log, whose leader is the sequencer.
    order: TotalOrder,
    /// The operations that its clients wait for, oldest first.
    pending: Vec<PendingOp>,
    /// The sequencer's epoch in which slots were last requested.
    epoch: u32,
    /// Only if members relay messages: see `relay.rs`.
    links: Option<Box<Links>>,
}

/// An operation that needs a slot.
#[derive(Clone, Copy, Debug, PartialEq)]
struct PendingOp {
    request: SlotRequest,
    /// What a read asks for.
    keys: KeySet,
    since: LocalTime,
    /// How many requests for a slot were sent.
    attempts: u32,
    /// If the operation is retried after a conflict: how many requests were sent before that retry. Otherwise 0.
    refused_attempts: u32,
    /// Whether an answer to the last request may still come.
    awaits_answer: bool,
    slot: Option<Slot>,
}

impl PendingOp {
    fn key(&self) -> Option<KeyId> {
        self.request.write.map(|(_, key, _)| key)
    }
}

type MemberCtx<'a, 'b> = &'a mut Ctx<'b, MultiLeader>;

/// Runs `act` with a context for the single-leader log, and wraps the effects that it queues as this member's.
fn with_log<T>(ctx: MemberCtx<'_, '_>, act: impl FnOnce(&mut Ctx<'_, SingleLeader>) -> T) -> T {
    let mut effects = Vec::new();
    let result = act(&mut Ctx {
        now: ctx.now,
        structure: ctx.structure,
        settings: ctx.settings,
        rng: &mut *ctx.rng,
        waits: ctx.waits,
        effects: &mut effects,
    });
    ctx.effects
        .extend(effects.into_iter().map(|effect| match effect {
            Effect::Send(to, envelope) => Effect::Send(to, Envelope::for_log(envelope)),
            Effect::Reply(client, reply) => Effect::Reply(client, reply),
            Effect::SetTimer(timer, after_us) => Effect::SetTimer(Timer::Log(timer), after_us),
            Effect::CancelTimer(timer) => Effect::CancelTimer(Timer::Log(timer)),
            Effect::Persist(change) => Effect::Persist(DiskChange::Log(change)),
            Effect::Note(kind) => Effect::Note(kind),
        }));
    result
}

/// How long a message usually takes between the two regions that are nearest to each other.
fn shortest_trip_us(ctx: &Ctx<'_, MultiLeader>) -> u64 {
    let (network, regions) = (&ctx.settings.network, ctx.structure.regions);
    let pairs = (0..regions).flat_map(|from| (0..from).map(move |to| (from, to)));
    let median_draw = u64::MAX / 2;
    let distances =
        pairs.map(|(from, to)| network.distance_us(RegionId(from), RegionId(to), regions));
    distances.min().unwrap_or(0) + network.peer.sample_us(median_draw)
}

impl Certified {
    pub(super) fn new(id: NodeId, order: TotalOrder) -> Self {
        Certified {
            id,
            order,
            pending: Vec::new(),
            epoch: 0,
            links: None,
        }
    }

    pub(super) fn on_start(&mut self, ctx: MemberCtx<'_, '_>) {
        self.links = Links::start(self.id, ctx);
        with_log(ctx, |ctx| self.order.on_start(ctx));
    }

    pub(super) fn on_message(
        &mut self,
        neighbour: NodeId,
        message: Envelope,
        ctx: MemberCtx<'_, '_>,
    ) {
        // `neighbour` delivered the message. If it only relayed it, `from` is the author.
        let (from, message) = match message.body {
            Body::Relayed { to, .. } if to != self.id => return ctx.send(to, message),
            Body::Relayed { from, message, .. } => (from, *message),
            _ => (neighbour, message),
        };
        let is_first_detour = match &mut self.links {
            Some(links) => links.on_message(neighbour, from, ctx.now),
            None => false,
        };
        if is_first_detour {
            // The trace shows that the author is reachable again.
            ctx.note(Kind::Standby {
                node: self.id,
                partition: PartitionId(0),
                of: from,
                connected: true,
            });
        }
        let Envelope { topic, body, .. } = message;
        match body {
            Body::Log(envelope) => {
                with_log(ctx, |ctx| self.order.on_message(from, *envelope, ctx));
            }
            Body::Certify(request) => {
                if let Some(slot) = with_log(ctx, |ctx| self.order.assign_slot(request, ctx)) {
                    let body = Body::Certified(request.op, slot);
                    ctx.send(from, Envelope::for_slot(request.op, topic.attempt, body));
                }
            }
            Body::Certified(op, slot) => self.on_slot(op, topic.attempt, slot),
            Body::Replicate { .. }
            | Body::Replicated { .. }
            | Body::Keepalive
            | Body::Relayed { .. } => {}
        }
        self.advance(ctx);
    }

    pub(super) fn on_settings(&mut self, ctx: MemberCtx<'_, '_>) {
        let applied = self.order.applied();
        with_log(ctx, |ctx| self.order.on_settings(ctx));
        if self.order.applied() > applied {
            self.advance(ctx);
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, ctx: MemberCtx<'_, '_>) {
        match timer {
            Timer::Log(timer) => with_log(ctx, |ctx| self.order.on_timer(timer, ctx)),
            Timer::Certify(op) => {
                let mut pending = self.pending.iter_mut();
                if let Some(pending) = pending.find(|pending| pending.request.op == op) {
                    pending.awaits_answer = false;
                }
            }
            Timer::Keepalive => self
                .links
                .iter_mut()
                .for_each(|links| links.send_keepalives(ctx)),
            Timer::Resend(_) | Timer::Apply(_) | Timer::Rejoin => {}
        }
        self.advance(ctx);
    }

    pub(super) fn on_persisted(&mut self, change: LogChange, ctx: MemberCtx<'_, '_>) {
        with_log(ctx, |ctx| self.order.on_persisted(change, ctx));
        self.advance(ctx);
    }

    /// Handles a client's write, or a read of `keys` if `write` is `None`.
    pub(super) fn on_request(
        &mut self,
        op: OpId,
        write: Option<(WriteId, KeyId, Edit)>,
        keys: KeySet,
        ctx: MemberCtx<'_, '_>,
    ) {
        let is_refused = with_log(ctx, |ctx| {
            if ctx.settings.options.minority_reads {
                write.is_some() && self.order.is_offline(ctx)
            } else {
                self.order.is_in_minority(ctx)
            }
        });
        if is_refused {
            return ctx.reply(op.client, Reply::Refused { op });
        }
        if write.is_none() && ctx.settings.leader_reads != LeaderReads::Confirmed {
            return with_log(ctx, |ctx| self.order.read(op, keys, ctx));
        }
        self.pending.push(PendingOp {
            request: SlotRequest {
                op,
                write,
                applied: 0,
                waited_us: 0,
            },
            keys,
            since: ctx.now,
            attempts: 0,
            refused_attempts: 0,
            awaits_answer: false,
            slot: None,
        });
        self.advance(ctx);
    }

    pub(super) fn assert_invariants(&self) {
        self.order.assert_invariants();
    }

    pub(super) fn view(&self, leads: bool) -> NodeView {
        let log = self.order.view();
        NodeView {
            id: self.id,
            up: true,
            paused: false,
            skew_us: 0,
            role: match log.role {
                Role::Candidate => Role::Candidate,
                _ if leads => Role::Leader,
                _ => Role::Follower,
            },
            logs: vec![log],
            held: self.order.visible_values().to_vec(),
            siblings: Vec::new(),
            hints: Vec::new(),
            waiting: Vec::new(),
        }
    }
}

/// Getting slots for clients' operations.
impl Certified {
    /// Records the sequencer's answer, unless one from a later epoch is known. The sequencer of an earlier epoch may have been
    /// cut off from the others.
    fn on_slot(&mut self, op: OpId, attempt: u32, slot: Slot) {
        let mut pending = self.pending.iter_mut();
        if let Some(pending) = pending.find(|pending| pending.request.op == op)
            && attempt > pending.refused_attempts
            && pending
                .slot
                .is_none_or(|before| before.position.epoch <= slot.position.epoch)
        {
            debug_assert!(
                pending.attempts > 0,
                "an operation gets a place only after it has asked for one"
            );
            pending.slot = Some(slot);
        }
    }

    /// Answers the pending operations whose slots are final, and requests slots for the others.
    fn advance(&mut self, ctx: MemberCtx<'_, '_>) {
        with_log(ctx, |ctx| self.order.after_event(ctx));
        if let Some((_, epoch)) = self.order.sequencer()
            && epoch != self.epoch
        {
            debug_assert!(epoch > self.epoch, "the epoch of the order never decreases");
            self.epoch = epoch;
            self.pending
                .iter_mut()
                .for_each(|pending| pending.awaits_answer = false);
        }
        let mut index = 0;
        while let Some(pending) = self.pending.get(index).copied() {
            let has_client_given_up =
                ctx.now.0.saturating_sub(pending.since.0) > ctx.settings.client_timeout_us as i64;
            let is_retried = !has_client_given_up && self.is_retried(pending, ctx);
            if is_retried
                && pending
                    .slot
                    .is_some_and(|slot| slot.position.index <= self.order.applied())
            {
                self.pending[index] = PendingOp {
                    refused_attempts: pending.attempts,
                    awaits_answer: false,
                    slot: None,
                    ..pending
                };
                continue;
            }
            if has_client_given_up || !is_retried && self.answer(pending, ctx) {
                self.pending.remove(index);
                ctx.cancel_timer(Timer::Certify(pending.request.op));
                continue;
            }
            // Like a row lock: each of this member's writes to a key waits for the one before, and sees it.
            let mut earlier = self.pending[..index].iter();
            let must_wait =
                pending.key().is_some() && earlier.any(|other| other.key() == pending.key());
            if !pending.awaits_answer && !must_wait {
                self.request_slot(index, ctx);
            }
            index += 1;
        }
        if let Some(links) = &self.links {
            links.add_detours(ctx);
        }
    }

    /// Whether a write has lost its first conflict for good, and is retried once this member has applied the winner.
    fn is_retried(&self, pending: PendingOp, ctx: MemberCtx<'_, '_>) -> bool {
        let has_lost = |slot: Slot| {
            slot.conflict.is_some() && self.order.is_committed(slot.position) == Some(true)
        };
        ctx.settings.options.retries_conflicts
            && pending.refused_attempts == 0
            && pending.slot.is_some_and(has_lost)
    }

    fn request_slot(&mut self, index: usize, ctx: MemberCtx<'_, '_>) {
        let Some((sequencer, _)) = self.order.sequencer() else {
            return;
        };
        let applied = self.order.applied();
        let pending = &mut self.pending[index];
        let is_first = pending.attempts == pending.refused_attempts;
        if is_first {
            pending.request.applied = applied;
        }
        pending.request.waited_us = (ctx.now.0 - pending.since.0).max(0) as u64;
        pending.attempts += 1;
        pending.awaits_answer = true;
        let (request, attempt) = (pending.request, pending.attempts);
        // Between two members, each write takes one round trip anyway.
        if is_first && ctx.settings.options.no_head_start && self.order.member_count() > 2 {
            return ctx.set_timer(Timer::Certify(request.op), shortest_trip_us(ctx));
        }
        ctx.set_timer(Timer::Certify(request.op), ctx.settings.failure_timeout_us);
        if sequencer == self.id {
            if let Some(slot) = with_log(ctx, |ctx| self.order.assign_slot(request, ctx)) {
                self.on_slot(request.op, attempt, slot);
            }
        } else {
            let envelope = Envelope::for_slot(request.op, attempt, Body::Certify(request));
            ctx.send(sequencer, envelope);
        }
    }

    /// Answers the client, if the slot is final. Returns whether it has.
    fn answer(&mut self, pending: PendingOp, ctx: MemberCtx<'_, '_>) -> bool {
        let PendingOp {
            request,
            keys,
            slot,
            ..
        } = pending;
        let (op, node) = (request.op, self.id);
        let Some(Slot { position, conflict }) = slot else {
            return false;
        };
        let mut links = self.links.iter();
        if self.order.is_committed(position) != Some(true)
            || !links.all(|links| links.has_heard_all(pending.since, ctx))
        {
            return false;
        }
        if let (Some((incoming, key, _)), Some(existing)) = (request.write, conflict) {
            let kept = Kept::Refused;
            ctx.note(Kind::Conflict {
                node,
                key,
                there: existing,
                came: incoming,
                kept,
            });
            ctx.reply(op.client, Reply::Refused { op });
            return true;
        }
        if !with_log(ctx, |ctx| self.order.apply_own_entry(position, ctx)) {
            return false;
        }
        let Some((write, ..)) = request.write else {
            with_log(ctx, |ctx| self.order.read(op, keys, ctx));
            return true;
        };
        acknowledge_write(node, op, (write, Version::Log(position)), ctx);
        true
    }
}

#[cfg(test)]
mod tests;
