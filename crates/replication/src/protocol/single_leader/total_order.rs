//! The log as the one order of all writes, for systems in which many leaders take writes.
//!
//! The leader of this log only keeps the order. Any member may ask it for a place. If two members write to the same
//! key without knowing of each other's write, the first write gets a place, and the second one gets none. A place is
//! final once a majority has the log up to there.
//!
//! A member may ask again, because a message was lost or another leader keeps the order now. Its write still stands
//! in the log at most once. If the log already has the write, it keeps its place. If not, the rule is applied again.

use super::disk::WhatChanged;
use super::log::Row;
use super::reads::Read;
use super::replication::shared_acks::SharedAcks;
use super::{Body, Envelope, Group, GroupCtx, LogChange, Logs, Timer};
use crate::primitives::ids::{
    Change, Held, KeyId, KeySet, NodeId, OpId, PartitionId, Position, WriteId,
};
use crate::primitives::time::LocalTime;
use crate::scenario::{MemberWait, Settings, Structure};
use crate::view::{LogView, Role};

/// A member's part in the order.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OneOrder {
    log: Group,
    /// If it keeps the order: how many committed entries it has told the others of.
    told: u32,
    /// If members acknowledge to all.
    shared: Option<Box<SharedAcks>>,
    /// Among equal members: when the run began, or when a majority last answered while it kept the order.
    with_majority_at: Option<LocalTime>,
}

/// What a member asks a place for.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Wish {
    /// The operation.
    pub op: OpId,
    /// What it writes; `None` for a read that is to show everything before it.
    pub write: Option<(WriteId, KeyId, Change)>,
    /// How many entries the member showed when it took the write.
    pub seen: u32,
    /// How long the operation has already waited at the member.
    pub waited_us: u64,
}

/// What the member hears.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Placed {
    /// The place. If the write is refused, the end of the log at that time.
    pub at: Position,
    /// If it is refused: the write that came before it.
    pub against: Option<WriteId>,
}

/// Who keeps the order, and what has a place in it.
impl OneOrder {
    /// The member that keeps the order, as far as this member knows, and its epoch. If it knows none, it is cut off
    /// from the majority, or will soon hear of one.
    pub fn keeper(&self) -> Option<(NodeId, u32)> {
        Some((self.log.leader?, self.log.epoch))
    }

    /// Whether it has noticed that it is cut off from the majority. Among equal members, a short election does not count.
    pub(crate) fn is_in_minority(&self, ctx: GroupCtx<'_, '_>) -> bool {
        if self.log.silence_among_equals_us(ctx).is_none() {
            return self.keeper().is_none();
        }
        let patience_us = ctx.settings.failure_timeout_us + ctx.settings.heartbeat_us;
        self.with_majority_at
            .max(self.log.follower.heard)
            .is_none_or(|at| ctx.now.0 - at.0 >= patience_us as i64)
    }

    /// Whether it has restarted, and its group has not admitted it yet.
    pub(crate) fn is_offline(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.log.is_offline(ctx)
    }

    /// How many members there are, if this one keeps the order. Otherwise 0.
    pub(crate) fn members(&self) -> u32 {
        self.log.members().count_ones()
    }

    /// How many entries it shows.
    pub(crate) fn shown_upto(&self) -> u32 {
        self.log.applied
    }

    /// Gives a write or a read its place, if this member keeps the order.
    pub fn place(&mut self, wish: Wish, ctx: GroupCtx<'_, '_>) -> Option<Placed> {
        let log = &mut self.log;
        if log.role != Role::Leader {
            return None;
        }
        let mut row = None;
        if let Some((write, key, change)) = wish.write {
            let unseen = log
                .log
                .range(log.length().min(wish.seen) as usize..log.log.len());
            let mut first = None;
            for entry in unseen {
                match entry.row {
                    Some(row) if row.op == wish.op => {
                        let (at, against) = (entry.position, None);
                        return Some(Placed { at, against });
                    }
                    Some(row) if row.key == key => first = first.or(Some(row.write)),
                    _ => {}
                }
            }
            if first.is_some() {
                let (at, against) = (log.last(), first);
                return Some(Placed { at, against });
            }
            row = Some(Row {
                key,
                change,
                value: log.value_of(key, change, wish.op, ctx),
                evaluated: true,
                write,
                op: wish.op,
                idempotency_key: None,
            });
        }
        let index = log.append(row, ctx);
        log.shorten_turn(wish.waited_us);
        let (at, against) = (log.position(index), None);
        Some(Placed { at, against })
    }

    /// Whether a place is final: `Some(false)` if another leader's log has something else there.
    pub fn stands(&self, at: Position) -> Option<bool> {
        (at.index <= self.log.committed).then(|| self.log.position(at.index) == at)
    }

    /// Shows an entry that this member has asked for, as soon as everything before it is shown. It need not be
    /// applied here again. Returns whether the entry is shown.
    pub fn show_own(&mut self, at: Position, ctx: GroupCtx<'_, '_>) -> bool {
        if self.log.ready + 1 == at.index {
            self.log.ready_up_to(at.index, ctx);
        }
        self.log.applied >= at.index
    }

    /// Answers a read with what this member shows.
    pub fn read(&mut self, op: OpId, keys: KeySet, ctx: GroupCtx<'_, '_>) {
        self.log.read(Read::new(op, keys, false, None), ctx);
    }

    /// Call this after every other event. The member that keeps the order tells the others at once how much of the
    /// log is final. If it can't reach a majority, it stops leading.
    pub(crate) fn mind(&mut self, ctx: GroupCtx<'_, '_>) {
        let log = &mut self.log;
        if let Some(shared) = &mut self.shared {
            shared.mind(log, ctx);
        }
        if log.role != Role::Leader {
            return;
        }
        let heard = log.reached_by_majority(|progress| progress.heard.0, ctx.now.0);
        if ctx.settings.options.waits_for_members != MemberWait::Majority {
            self.with_majority_at = Some(LocalTime(heard));
        }
        if heard.saturating_add(ctx.settings.failure_timeout_us as i64) <= ctx.now.0 {
            self.with_majority_at = None;
            log.step_down(ctx);
            log.reset_leader(None);
        } else if log.committed > self.told {
            self.told = log.committed;
            log.leading.beats += 1;
            log.send_heartbeats(log.leading.beats, false, ctx);
        }
    }
}

/// What any replica of the log does.
impl OneOrder {
    /// A member of a new system, on an empty disk.
    pub fn new(id: NodeId, structure: &Structure) -> Self {
        OneOrder {
            log: Group::new(id, PartitionId(0), structure),
            told: 0,
            shared: None,
            with_majority_at: None,
        }
    }

    /// A member that starts again from its disk.
    pub fn recover(id: NodeId, structure: &Structure, settings: &Settings, disk: &Logs) -> Self {
        let mut order = OneOrder::new(id, structure);
        if let Some(disk) = disk.logs.first() {
            order.log = Group::recover(id, PartitionId(0), structure, settings, disk);
        }
        order
    }

    /// It starts, for the first time or again.
    pub fn on_start(&mut self, ctx: GroupCtx<'_, '_>) {
        self.shared = ctx.settings.options.acks_to_all.then(Box::default);
        self.with_majority_at = (self.log.epoch_at_restart == 0).then_some(ctx.now);
        self.log.start(ctx);
    }

    /// Another member's message arrives.
    pub fn on_message(&mut self, from: NodeId, envelope: Envelope, ctx: GroupCtx<'_, '_>) {
        if let (Body::Has { upto, awaited }, Some(shared)) = (&envelope.body, &mut self.shared) {
            return shared.hear(from, *upto, *awaited);
        }
        self.log.on_message(from, envelope, ctx);
    }

    /// The settings have changed.
    pub fn on_settings(&mut self, ctx: GroupCtx<'_, '_>) {
        self.log.resume_applying(ctx);
    }

    /// A timer goes off.
    pub fn on_timer(&mut self, timer: Timer, ctx: GroupCtx<'_, '_>) {
        self.log.on_timer(timer, ctx);
    }

    /// Something is on its disk.
    pub(crate) fn on_persisted(&mut self, change: LogChange, ctx: GroupCtx<'_, '_>) {
        let what: WhatChanged = change.what;
        self.log.on_persisted(what, ctx);
    }

    /// What reads show, by key.
    pub fn shown(&self) -> &[Held] {
        &self.log.shown
    }

    /// Asserts the invariants of its log.
    pub(crate) fn assert_invariants(&self) {
        self.log.assert_invariants();
    }

    /// Its log.
    pub fn view(&self) -> LogView {
        self.log.view()
    }
}
