//! Many leaders that refuse a conflicting write, as Galera and MySQL Group Replication do.
//!
//! Each region's leader takes writes. All writes get a place in one order, and the places decide: if two leaders
//! write to the same key and neither knows of the other's write, the first one stands and the second one is refused.
//! A leader says "done" once the place of a write is final. The others apply the write later, so their reads may
//! still be old. A read can wait for everything that was certified before it (`reads.leader`: `confirmed`).
//!
//! A member that can't reach a majority refuses everything, once it has noticed. With `minority_reads` it still answers reads.
//!
//! What this leaves out:
//! - A write is one operation on one key, and not a transaction on many rows.
//! - One replica in each region takes writes. In real systems, each replica may.
//! - One member keeps the order and checks each write. In real systems, each member does, with the same result. So
//!   here a write takes two round trips if another member keeps the order, and else one. With `acks_to_all` and
//!   `no_head_start`, it takes one and a half at every member.
//! - A place is final once a majority has it on disk.

mod relay;

use super::{Body, DiskChange, Envelope, MultiLeader, Timer, acknowledge_write};
use crate::primitives::ids::{
    Change as Edit, KeyId, KeySet, NodeId, OpId, PartitionId, RegionId, Version, WriteId,
};
use crate::primitives::time::LocalTime;
use crate::protocol::single_leader::total_order::{OneOrder, Placed, Wish};
use crate::protocol::single_leader::{LogChange, SingleLeader};
use crate::protocol::{Ctx, Effect, Reply};
use crate::scenario::LeaderReads;
use crate::trace::{Kept, Kind};
use crate::view::{NodeView, Role};
use relay::Links;

/// A member's part.
#[derive(Clone, Debug, PartialEq)]
pub struct Certified {
    id: NodeId,
    order: OneOrder,
    /// What its clients wait for, oldest first.
    open: Vec<Open>,
    /// In which epoch it last asked for places.
    epoch: u32,
    /// If members relay messages.
    links: Option<Box<Links>>,
}

/// An operation that needs a place.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Open {
    wish: Wish,
    /// What a read asks for.
    keys: KeySet,
    since: LocalTime,
    /// How often it has asked.
    attempts: u32,
    /// If it is tried again after a conflict: how often it had asked before. Otherwise 0.
    refused_attempts: u32,
    /// Whether an answer may still come.
    is_asked: bool,
    placed: Option<Placed>,
}

impl Open {
    fn key(&self) -> Option<KeyId> {
        self.wish.write.map(|(_, key, _)| key)
    }
}

type MemberCtx<'a, 'b> = &'a mut Ctx<'b, MultiLeader>;

/// Lets the log do something, and passes its effects on.
fn with_log<T>(ctx: MemberCtx<'_, '_>, act: impl FnOnce(&mut Ctx<'_, SingleLeader>) -> T) -> T {
    let mut effects = Vec::new();
    let result = act(&mut Ctx {
        now: ctx.now,
        structure: ctx.structure,
        settings: ctx.settings,
        chance: &mut *ctx.chance,
        waits: ctx.waits,
        effects: &mut effects,
    });
    ctx.effects
        .extend(effects.into_iter().map(|effect| match effect {
            Effect::Send(to, envelope) => Effect::Send(to, Envelope::of_log(envelope)),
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
    let pairs = (0..regions).flat_map(|one| (0..one).map(move |other| (one, other)));
    let distances =
        pairs.map(|(one, other)| network.distance_us(RegionId(one), RegionId(other), regions));
    distances.min().unwrap_or(0) + network.peer.at(u64::MAX / 2)
}

impl Certified {
    pub(super) fn new(id: NodeId, order: OneOrder) -> Self {
        Certified {
            id,
            order,
            open: Vec::new(),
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
        let (from, message) = match message.body {
            Body::Relayed { to, .. } if to != self.id => return ctx.send(to, message),
            Body::Relayed { from, message, .. } => (from, *message),
            _ => (neighbour, message),
        };
        let links = self.links.as_mut();
        if links.is_some_and(|links| links.hear(neighbour, from, ctx.now)) {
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
            Body::Certify(wish) => {
                if let Some(placed) = with_log(ctx, |ctx| self.order.place(wish, ctx)) {
                    let body = Body::Certified(wish.op, placed);
                    ctx.send(from, Envelope::of_place(wish.op, topic.attempt, body));
                }
            }
            Body::Certified(op, placed) => self.hear(op, topic.attempt, placed),
            Body::Replicate { .. }
            | Body::Replicated { .. }
            | Body::Keepalive
            | Body::Relayed { .. } => {}
        }
        self.go_on(ctx);
    }

    pub(super) fn on_settings(&mut self, ctx: MemberCtx<'_, '_>) {
        let shown = self.order.shown_upto();
        with_log(ctx, |ctx| self.order.on_settings(ctx));
        if self.order.shown_upto() > shown {
            self.go_on(ctx);
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, ctx: MemberCtx<'_, '_>) {
        match timer {
            Timer::Log(timer) => with_log(ctx, |ctx| self.order.on_timer(timer, ctx)),
            Timer::Certify(op) => {
                let mut open = self.open.iter_mut();
                if let Some(open) = open.find(|open| open.wish.op == op) {
                    open.is_asked = false;
                }
            }
            Timer::Keepalive => self
                .links
                .iter_mut()
                .for_each(|links| links.send_keepalives(ctx)),
            Timer::Resend(_) | Timer::Show(_) | Timer::Rejoin => {}
        }
        self.go_on(ctx);
    }

    pub(super) fn on_persisted(&mut self, change: LogChange, ctx: MemberCtx<'_, '_>) {
        with_log(ctx, |ctx| self.order.on_persisted(change, ctx));
        self.go_on(ctx);
    }

    /// A client writes, or reads these keys.
    pub(super) fn take(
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
        self.open.push(Open {
            wish: Wish {
                op,
                write,
                seen: 0,
                waited_us: 0,
            },
            keys,
            since: ctx.now,
            attempts: 0,
            refused_attempts: 0,
            is_asked: false,
            placed: None,
        });
        self.go_on(ctx);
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
            held: self.order.shown().to_vec(),
            siblings: Vec::new(),
            hints: Vec::new(),
            waiting: Vec::new(),
        }
    }
}

/// How its clients' operations get their places.
impl Certified {
    /// Takes an answer, unless it has one from a later epoch. A member that answered in an earlier epoch may have
    /// been cut off from the others.
    fn hear(&mut self, op: OpId, attempt: u32, placed: Placed) {
        let mut open = self.open.iter_mut();
        if let Some(open) = open.find(|open| open.wish.op == op)
            && attempt > open.refused_attempts
            && open
                .placed
                .is_none_or(|before| before.at.epoch <= placed.at.epoch)
        {
            debug_assert!(
                open.attempts > 0,
                "an operation gets a place only after it has asked for one"
            );
            open.placed = Some(placed);
        }
    }

    /// Looks at all open operations: a place may be final, or has to be asked for.
    fn go_on(&mut self, ctx: MemberCtx<'_, '_>) {
        with_log(ctx, |ctx| self.order.mind(ctx));
        if let Some((_, epoch)) = self.order.keeper()
            && epoch != self.epoch
        {
            debug_assert!(epoch > self.epoch, "the epoch of the order never decreases");
            self.epoch = epoch;
            self.open.iter_mut().for_each(|open| open.is_asked = false);
        }
        let mut place = 0;
        while let Some(open) = self.open.get(place).copied() {
            // Its client has given up.
            let is_over =
                ctx.now.0.saturating_sub(open.since.0) > ctx.settings.client_timeout_us as i64;
            let is_retried = !is_over && self.is_retried(open, ctx);
            if is_retried
                && open
                    .placed
                    .is_some_and(|placed| placed.at.index <= self.order.shown_upto())
            {
                self.open[place] = Open {
                    refused_attempts: open.attempts,
                    is_asked: false,
                    placed: None,
                    ..open
                };
                continue;
            }
            if is_over || !is_retried && self.answer(open, ctx) {
                self.open.remove(place);
                ctx.cancel_timer(Timer::Certify(open.wish.op));
                continue;
            }
            // This is like a lock on the row: each of its own writes to a key waits for the one before, and sees it.
            let mut before = self.open[..place].iter();
            let must_wait = open.key().is_some() && before.any(|other| other.key() == open.key());
            if !open.is_asked && !must_wait {
                self.ask(place, ctx);
            }
            place += 1;
        }
        if let Some(links) = &self.links {
            links.add_detours(ctx);
        }
    }

    /// Whether a write has lost its first conflict for good, and is tried again once this member shows the winner.
    fn is_retried(&self, open: Open, ctx: MemberCtx<'_, '_>) -> bool {
        let has_lost =
            |placed: Placed| placed.against.is_some() && self.order.stands(placed.at) == Some(true);
        ctx.settings.options.retries_conflicts
            && open.refused_attempts == 0
            && open.placed.is_some_and(has_lost)
    }

    fn ask(&mut self, place: usize, ctx: MemberCtx<'_, '_>) {
        let Some((keeper, _)) = self.order.keeper() else {
            return;
        };
        let shown = self.order.shown_upto();
        let open = &mut self.open[place];
        let is_first = open.attempts == open.refused_attempts;
        if is_first {
            open.wish.seen = shown;
        }
        open.wish.waited_us = (ctx.now.0 - open.since.0).max(0) as u64;
        open.attempts += 1;
        open.is_asked = true;
        let (wish, attempt) = (open.wish, open.attempts);
        // Between two members, each write takes one round trip anyway.
        if is_first && ctx.settings.options.no_head_start && self.order.members() > 2 {
            return ctx.set_timer(Timer::Certify(wish.op), shortest_trip_us(ctx));
        }
        ctx.set_timer(Timer::Certify(wish.op), ctx.settings.failure_timeout_us);
        if keeper == self.id {
            if let Some(placed) = with_log(ctx, |ctx| self.order.place(wish, ctx)) {
                self.hear(wish.op, attempt, placed);
            }
        } else {
            let envelope = Envelope::of_place(wish.op, attempt, Body::Certify(wish));
            ctx.send(keeper, envelope);
        }
    }

    /// Answers the client, if the place is final. Returns whether it has.
    fn answer(&mut self, open: Open, ctx: MemberCtx<'_, '_>) -> bool {
        let Open {
            wish, keys, placed, ..
        } = open;
        let (op, node) = (wish.op, self.id);
        let Some(Placed { at, against }) = placed else {
            return false;
        };
        let mut links = self.links.iter();
        if self.order.stands(at) != Some(true)
            || !links.all(|links| links.has_heard_all(open.since, ctx))
        {
            return false;
        }
        if let (Some((came, key, _)), Some(there)) = (wish.write, against) {
            let kept = Kept::Refused;
            ctx.note(Kind::Conflict {
                node,
                key,
                there,
                came,
                kept,
            });
            ctx.reply(op.client, Reply::Refused { op });
            return true;
        }
        if !with_log(ctx, |ctx| self.order.show_own(at, ctx)) {
            return false;
        }
        let Some((write, ..)) = wish.write else {
            with_log(ctx, |ctx| self.order.read(op, keys, ctx));
            return true;
        };
        acknowledge_write(node, op, (write, Version::Log(at)), ctx);
        true
    }
}

#[cfg(test)]
mod tests;
