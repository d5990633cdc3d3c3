//! Total-order broadcast on top of the single-leader log, for multi-leader systems that certify writes.
//!
//! The log's leader is the *sequencer*. Any member may ask it for a *slot*, a position in the log. Of two concurrent writes to
//! one key, the first gets a slot and the second is rejected. A slot is final once a majority has the log up to there.
//!
//! A member may ask again, after a lost message or a change of sequencer. Its write is still in the log at most once: if it is
//! there already, it keeps its slot. If not, it is certified again.
//!
//! *Certifying* a write is checking it for such a conflict. The `Group` is this member's replica of the single-leader log.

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

/// One member's replica of the total order.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TotalOrder {
    group: Group,
    /// On the sequencer: how many committed entries it has announced.
    announced: u32,
    /// Only with the option `acks_to_all`.
    shared_acks: Option<Box<SharedAcks>>,
    /// If commits wait for all members: when the run began, or when a majority last answered this member as the sequencer.
    majority_heard_at: Option<LocalTime>,
}

/// A member's request for a slot.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SlotRequest {
    /// The operation.
    pub op: OpId,
    /// The write; `None` for a read that must see everything before its slot.
    pub write: Option<(WriteId, KeyId, Change)>,
    /// How many entries the member had applied when it accepted the write.
    pub applied: u32,
    /// How long the operation has already waited at the member.
    pub waited_us: u64,
}

/// The sequencer's answer to a [`SlotRequest`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Slot {
    /// The assigned position. If the write is rejected, the end of the log at that time.
    pub position: Position,
    /// If the write is rejected: the earlier write that it conflicts with.
    pub conflict: Option<WriteId>,
}

/// Sequencing.
impl TotalOrder {
    /// The known sequencer and its epoch. `None` if this member is cut off from the majority, or an election is under way.
    pub fn sequencer(&self) -> Option<(NodeId, u32)> {
        Some((self.group.leader?, self.group.epoch))
    }

    /// Whether this member has noticed that it is cut off from the majority. If commits wait for all members, a short election
    /// does not count.
    pub(crate) fn is_in_minority(&self, ctx: GroupCtx<'_, '_>) -> bool {
        let waits_for_all_members = self.group.sequencer_timeout_us(ctx).is_some();
        if !waits_for_all_members {
            return self.sequencer().is_none();
        }
        let timeout_us = ctx.settings.failure_timeout_us + ctx.settings.heartbeat_us;
        self.majority_heard_at
            .max(self.group.follower.last_heard)
            .is_none_or(|heard_at| ctx.now.0 - heard_at.0 >= timeout_us as i64)
    }

    /// Whether this member has restarted, and the group has not readmitted it yet.
    pub(crate) fn is_offline(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.group.is_offline(ctx)
    }

    /// How many members the group has. Only the sequencer knows that: other members return 0.
    pub(crate) fn member_count(&self) -> u32 {
        self.group.members().count_ones()
    }

    /// How many entries are visible to reads.
    pub(crate) fn applied(&self) -> u32 {
        self.group.applied
    }

    /// Certifies an operation and assigns its slot. `None` unless this member is the sequencer.
    pub fn assign_slot(&mut self, request: SlotRequest, ctx: GroupCtx<'_, '_>) -> Option<Slot> {
        let group = &mut self.group;
        if group.role != Role::Leader {
            return None;
        }
        // A read gets an entry without a row: a no-op.
        let mut row = None;
        if let Some((write, key, change)) = request.write {
            // The entries that the member had not applied when it accepted the write.
            let concurrent = group
                .log
                .range(group.length().min(request.applied) as usize..group.log.len());
            let mut first_conflict = None;
            for entry in concurrent {
                match entry.row {
                    // The request is a repeat, and keeps its slot.
                    Some(row) if row.op == request.op => {
                        let (position, conflict) = (entry.position, None);
                        return Some(Slot { position, conflict });
                    }
                    Some(row) if row.key == key => {
                        first_conflict = first_conflict.or(Some(row.write))
                    }
                    _ => {}
                }
            }
            if first_conflict.is_some() {
                let (position, conflict) = (group.last(), first_conflict);
                return Some(Slot { position, conflict });
            }
            row = Some(Row {
                key,
                change,
                value: group.value_of(key, change, request.op, ctx),
                evaluated: true,
                write,
                op: request.op,
                idempotency_key: None,
            });
        }
        let index = group.append(row, ctx);
        // The time that the operation has already waited counts towards its wait for silent members.
        group.shorten_brief_wait(request.waited_us);
        let (position, conflict) = (group.position(index), None);
        Some(Slot { position, conflict })
    }

    /// Whether the entry at `position` is the committed one. `None` while that index is not committed.
    pub fn is_committed(&self, position: Position) -> Option<bool> {
        (position.index <= self.group.committed)
            .then(|| self.group.position(position.index) == position)
    }

    /// Makes one of this member's own entries visible as soon as all earlier ones are, without the apply delay. Returns whether
    /// it is visible.
    pub fn apply_own_entry(&mut self, position: Position, ctx: GroupCtx<'_, '_>) -> bool {
        if self.group.ready + 1 == position.index {
            self.group.ready_up_to(position.index, ctx);
        }
        self.group.applied >= position.index
    }

    /// Answers a read from this member's applied state.
    pub fn read(&mut self, op: OpId, keys: KeySet, ctx: GroupCtx<'_, '_>) {
        let (by_leader, session_token) = (false, None);
        self.group
            .read(Read::new(op, keys, by_leader, session_token), ctx);
    }

    /// Call this after every event. The sequencer announces new commits at once, and steps down if it can't reach a majority.
    pub(crate) fn after_event(&mut self, ctx: GroupCtx<'_, '_>) {
        let group = &mut self.group;
        if let Some(shared_acks) = &mut self.shared_acks {
            shared_acks.after_event(group, ctx);
        }
        if group.role != Role::Leader {
            return;
        }
        let majority_heard_us =
            group.reached_by_majority(|progress| progress.last_heard.0, ctx.now.0);
        if ctx.settings.options.waits_for_members != MemberWait::Majority {
            self.majority_heard_at = Some(LocalTime(majority_heard_us));
        }
        if majority_heard_us.saturating_add(ctx.settings.failure_timeout_us as i64) <= ctx.now.0 {
            self.majority_heard_at = None;
            group.step_down(ctx);
            group.reset_leader(None);
        } else if group.committed > self.announced {
            self.announced = group.committed;
            group.leading.heartbeats += 1;
            group.send_heartbeats(group.leading.heartbeats, false, ctx);
        }
    }
}

/// Events, which are forwarded to the log.
impl TotalOrder {
    pub fn new(id: NodeId, structure: &Structure) -> Self {
        TotalOrder {
            group: Group::new(id, PartitionId(0), structure),
            announced: 0,
            shared_acks: None,
            majority_heard_at: None,
        }
    }

    pub fn recover(id: NodeId, structure: &Structure, settings: &Settings, disk: &Logs) -> Self {
        let mut order = TotalOrder::new(id, structure);
        if let Some(disk) = disk.logs.first() {
            order.group = Group::recover(id, PartitionId(0), structure, settings, disk);
        }
        order
    }

    pub fn on_start(&mut self, ctx: GroupCtx<'_, '_>) {
        self.shared_acks = ctx.settings.options.acks_to_all.then(Box::default);
        self.majority_heard_at = (self.group.epoch_at_restart == 0).then_some(ctx.now);
        self.group.start(ctx);
    }

    pub fn on_message(&mut self, from: NodeId, envelope: Envelope, ctx: GroupCtx<'_, '_>) {
        if let (Body::PeerAck { upto, awaited }, Some(shared_acks)) =
            (&envelope.body, &mut self.shared_acks)
        {
            return shared_acks.record_ack(from, *upto, *awaited);
        }
        self.group.on_message(from, envelope, ctx);
    }

    pub fn on_settings(&mut self, ctx: GroupCtx<'_, '_>) {
        self.group.resume_applying(ctx);
    }

    pub fn on_timer(&mut self, timer: Timer, ctx: GroupCtx<'_, '_>) {
        self.group.on_timer(timer, ctx);
    }

    pub(crate) fn on_persisted(&mut self, change: LogChange, ctx: GroupCtx<'_, '_>) {
        self.group.on_persisted(change.kind, ctx);
    }

    /// The visible values, by key.
    pub fn visible_values(&self) -> &[Held] {
        &self.group.visible_values
    }

    pub(crate) fn assert_invariants(&self) {
        self.group.assert_invariants();
    }

    pub fn view(&self) -> LogView {
        self.group.view()
    }
}
