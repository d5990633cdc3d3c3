//! The follower's side of replication: it appends the leader's entries, acknowledges them, and tracks its own lag.
//!
//! As in Raft, entries are accepted only if the log matches at the position before them, and a conflicting suffix is truncated.
//! `follower.verified` counts the entries that are known to match the leader's log. `ctx.note` adds a record to the trace.

use std::sync::Arc;

use crate::primitives::ids::{Held, NodeId, Position};
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::single_leader::in_sync_set::InSync;
use crate::protocol::single_leader::log::Entry;
use crate::protocol::single_leader::wire::{HeartbeatId, LogProgress};
use crate::protocol::single_leader::{Body, ChangeKind, Group, GroupCtx, SingleLeader};
use crate::protocol::{Ctx, Lag};
use crate::scenario::{AckWhen, Settings, Stream, Visible};
use crate::trace::Kind;
use crate::view::Role;

/// Receiving the log.
impl Group {
    pub(crate) fn append_from_leader(
        &mut self,
        previous: Position,
        entries: &[Entry],
        committed: u32,
        ctx: GroupCtx<'_, '_>,
    ) {
        let Some(leader) = self.leader else { return };
        if previous.index > self.length() || self.position(previous.index) != previous {
            // The logs do not match. The rejection says where to try next, and how often in a row this index was answered.
            let repeats = self.count_repeats(previous.index);
            let try_after = self.try_after(previous);
            self.note_leader_contact(ctx);
            return self.send(
                leader,
                Body::Reject {
                    try_after,
                    is_catch_up: false,
                    repeats,
                },
                ctx,
            );
        }
        self.follower.catching_up = false;
        // Skips the entries that this log already has. (A `Defect` is a bug that only tests inject.)
        let known_count = entries
            .iter()
            .zip(self.log.range(previous.index as usize..self.log.len()))
            .take_while(|(theirs, mine)| {
                theirs.is_same(mine) || defect::is_active(ctx.structure, Defect::TruncationSkipped)
            })
            .count();
        let new = &entries[known_count..];
        let compatible = self.count_compatible(leader, new, ctx);
        if let Some(first) = new[..compatible].first() {
            if first.position.index <= self.length() {
                self.truncate(first.position.index - 1, ctx);
            }
            self.append_entries(
                new[..compatible].iter().map(Entry::as_received).collect(),
                ctx,
            );
        }
        let verified = previous.index + (known_count + compatible) as u32;
        self.follower.verified = self.follower.verified.max(verified);
        self.learn_of_commit(committed);
        // Lag is measured against the last entry that reads could see.
        let newest = match ctx.settings.visible {
            Visible::OnCommit => self.committed,
            Visible::OnAppend | Visible::OnAck => self.follower.verified,
        };
        self.note_available(newest, ctx);
        self.note_leader_contact(ctx);
        let in_memory_is_enough = ctx.settings.ack_when == AckWhen::Received;
        if self.persisted >= verified || in_memory_is_enough {
            self.acknowledge(ctx);
        }
        self.apply(ctx);
    }

    /// Installs a snapshot: the first part of the leader's log, as one state. Its values replace those that this replica
    /// had computed itself from replicated statements.
    pub(crate) fn install_snapshot(
        &mut self,
        entries: Arc<[Entry]>,
        committed: u32,
        ctx: GroupCtx<'_, '_>,
    ) {
        let (Some(leader), Some(last)) = (self.leader, entries.last()) else {
            return;
        };
        let position = last.position;
        if self.count_compatible(leader, &entries, ctx) < entries.len() {
            return;
        }
        self.follower.catching_up = false;
        let pairs = entries.iter().zip(self.log.iter());
        let known = pairs
            .take_while(|(theirs, mine)| theirs.is_same(mine))
            .count();
        if known < entries.len() && known < self.log.len() {
            self.truncate(known as u32, ctx);
        }
        self.replace_values(&entries[..known], ctx);
        self.note_appended(&entries[known..], ctx);
        self.log.extend(&entries[known..]);
        // Entries in a snapshot are already evaluated.
        self.recompute_evaluated_values(self.evaluated.max(position.index));
        let (node, partition) = (self.id, self.partition);
        ctx.note(Kind::Installed {
            node,
            partition,
            position,
        });
        let known = known as u32;
        ctx.persist(self.change(ChangeKind::Snapshot { entries, known }));
        self.follower.verified = self.follower.verified.max(position.index);
        self.learn_of_commit(committed);
        self.note_leader_contact(ctx);
        self.apply(ctx);
    }

    /// Returns how many of these entries this replica can apply. Replication stops at the first write-ahead log entry from
    /// another storage version.
    pub(crate) fn count_compatible(
        &mut self,
        leader: NodeId,
        entries: &[Entry],
        ctx: GroupCtx<'_, '_>,
    ) -> usize {
        let is_upgraded = |node: NodeId| ctx.settings.upgraded & node.bit() != 0;
        let is_version_specific = |entry: &Entry| entry.stream == Stream::WriteAheadLog;
        let first_incompatible = if is_upgraded(leader) != is_upgraded(self.id) {
            entries.iter().position(is_version_specific)
        } else {
            None
        };
        if let Some(first_incompatible) = first_incompatible
            && !self.follower.is_incompatible
        {
            let (node, partition, position) = (
                self.id,
                self.partition,
                entries[first_incompatible].position,
            );
            ctx.note(Kind::Stopped {
                node,
                partition,
                position,
            });
        }
        // An empty batch says nothing about compatibility.
        if !entries.is_empty() {
            self.follower.is_incompatible = first_incompatible.is_some();
        }
        first_incompatible.unwrap_or(entries.len())
    }

    fn learn_of_commit(&mut self, committed: u32) {
        self.committed = self.committed.max(committed.min(self.follower.verified));
    }

    pub(crate) fn on_heartbeat(
        &mut self,
        committed: u32,
        newest: u32,
        to_acknowledge: Option<HeartbeatId>,
        in_sync: Option<InSync>,
        ctx: GroupCtx<'_, '_>,
    ) {
        self.learn_of_commit(committed);
        self.note_available(newest, ctx);
        self.note_leader_contact(ctx);
        let Some(leader) = self.leader else { return };
        // A follower answers only once the epoch is on its disk. Otherwise it could still answer the previous leader after a
        // crash.
        if let Some(heartbeat) = to_acknowledge
            && self.epoch_on_disk >= self.epoch
        {
            self.send(leader, Body::Alive(heartbeat, self.in_sync), ctx);
            if let Some(proposed) = in_sync.filter(|proposed| *proposed > self.in_sync) {
                let source = Some((leader, heartbeat));
                ctx.persist(self.change(ChangeKind::InSync { proposed, source }));
            }
        }
        self.apply(ctx);
        let asked_recently = self.follower.catch_up_asked_at.is_some_and(|at| {
            let ago_us = ctx.now.0 - at.0;
            (0..ctx.settings.resend_us as i64).contains(&ago_us)
        });
        if self.follower.catching_up && !asked_recently {
            self.follower.catch_up_asked_at = Some(ctx.now);
            let repeats = self.count_repeats(self.length());
            return self.send(
                leader,
                Body::Reject {
                    try_after: self.length(),
                    is_catch_up: true,
                    repeats,
                },
                ctx,
            );
        }
        // The ack rule may have changed since its last acknowledgement.
        let (received, applied) = self.follower.reported;
        let has_unreported_progress = match ctx.settings.ack_when {
            AckWhen::Received => self.follower.verified > received,
            AckWhen::Persisted => false,
            AckWhen::Applied => self.applied.min(self.follower.verified) > applied,
        };
        if has_unreported_progress {
            self.acknowledge(ctx);
        }
    }

    /// Where the leader should try next: before the whole epoch in which the logs diverge.
    fn try_after(&self, previous: Position) -> u32 {
        if previous.index > self.length() {
            return self.length();
        }
        let conflicting_epoch = self.position(previous.index).epoch;
        let mut entries = self.log.iter();
        let epoch_start = entries.position(|entry| entry.position.epoch >= conflicting_epoch);
        epoch_start.unwrap_or(self.log.len()) as u32
    }

    pub(crate) fn acknowledge(&mut self, ctx: GroupCtx<'_, '_>) {
        if self.follower.is_incompatible {
            return;
        }
        let (received, matched) = (
            self.follower.verified,
            self.persisted.min(self.follower.verified),
        );
        let applied = self.applied.min(received);
        let repeats = self.count_repeats(matched);
        if let (Some(leader), Role::Follower) = (self.leader, self.role) {
            self.follower.reported = (received, applied);
            let acknowledged = match ctx.settings.ack_when {
                AckWhen::Received => received,
                AckWhen::Persisted => matched,
                AckWhen::Applied => applied,
            };
            let upto = LogProgress {
                persisted: self.position(matched),
                acknowledged: self.position(acknowledged),
                received,
                applied,
            };
            self.send(leader, Body::Ack { upto, repeats }, ctx);
        }
    }

    /// Returns how often in a row the previous answers named this same index.
    fn count_repeats(&mut self, acked: u32) -> u32 {
        self.follower.ack_repeats = if self.follower.acked == acked {
            self.follower.ack_repeats + 1
        } else {
            0
        };
        self.follower.acked = acked;
        self.follower.ack_repeats
    }

    /// Removes entries that the leader does not have.
    pub(crate) fn truncate(&mut self, keep: u32, ctx: GroupCtx<'_, '_>) {
        debug_assert!(
            self.role != Role::Leader,
            "a leader never discards its entries"
        );
        let (node, partition) = (self.id, self.partition);
        for entry in self.log.range(keep as usize..self.log.len()) {
            ctx.note(Kind::Discarded {
                node,
                partition,
                position: entry.position,
                write: entry.write(),
            });
        }
        self.log.truncate(keep as usize);
        self.trimmed = self.trimmed.min(keep);
        self.persisted = self.persisted.min(keep);
        self.ready = self.ready.min(keep);
        self.committed = self.committed.min(keep);
        self.follower.verified = self.follower.verified.min(keep);
        ctx.persist(self.change(ChangeKind::Truncate(keep)));
        if self.evaluated > keep {
            self.recompute_evaluated_values(keep);
        }
        if self.applied > keep {
            self.rebuild_visible_values(keep);
        }
    }

    /// Adopts a snapshot's values for entries that are already in the log, where they differ.
    fn replace_values(&mut self, entries: &[Entry], ctx: GroupCtx<'_, '_>) {
        let mut replaced = false;
        for (offset, theirs) in entries.iter().enumerate() {
            let (Some(theirs), Some(row)) = (theirs.row, self.log[offset].row) else {
                continue;
            };
            if row.evaluated && row.value == theirs.value {
                continue;
            }
            if let Some(mine) = self.log.get_mut(offset) {
                mine.row = Some(theirs);
            }
            replaced = true;
            ctx.note(Kind::Evaluated {
                node: self.id,
                partition: self.partition,
                position: self.log[offset].position,
                key: theirs.key,
                value: theirs.value,
            });
        }
        if replaced {
            self.rebuild_visible_values(self.applied);
        }
    }

    fn rebuild_visible_values(&mut self, upto: u32) {
        self.applied = 0;
        self.visible_values.fill(Held::default());
        self.make_visible(upto);
    }
}

/// Measuring lag.
impl Group {
    fn note_leader_contact(&mut self, ctx: GroupCtx<'_, '_>) {
        self.follower.last_heard = Some(ctx.now);
    }

    /// Records that entries up to `newest` are available to apply.
    fn note_available(&mut self, newest: u32, ctx: GroupCtx<'_, '_>) {
        let known = self
            .follower
            .lag_marks
            .back()
            .map_or(self.applied, |(index, _)| *index);
        if newest > known.max(self.applied) {
            // After silence or a restart, those entries may have been there for as long.
            let since = match self.silent_us(ctx.now, ctx.settings) {
                0 => ctx.now,
                us => LocalTime(ctx.now.0.saturating_sub_unsigned(us)),
            };
            self.follower.lag_marks.push_back((newest, since));
        }
    }

    pub(crate) fn drop_applied_lag_marks(&mut self) {
        while let Some((index, _)) = self.follower.lag_marks.front()
            && *index <= self.applied
        {
            self.follower.lag_marks.pop_front();
        }
    }

    /// How long the leader has been silent, or 0 if that is not longer than two heartbeats. After a restart, until a leader is
    /// heard, this is the age of the last entry.
    pub(crate) fn silent_us(&self, now: LocalTime, settings: &Settings) -> u64 {
        let ago_us = |at: LocalTime| now.0.saturating_sub(at.0).max(0) as u64;
        match self.follower.last_heard {
            Some(at) => Some(ago_us(at))
                .filter(|us| *us > 2 * settings.heartbeat_us)
                .unwrap_or(0),
            None => ago_us(self.log.last().map_or(LocalTime(0), |entry| entry.at)),
        }
    }

    /// Whether this replica has no working stream from a leader.
    pub(crate) fn is_disconnected(&self, ctx: GroupCtx<'_, '_>) -> bool {
        self.leader.is_none()
            || self.follower.catching_up
            || self.silent_us(ctx.now, ctx.settings) > 2 * ctx.settings.heartbeat_us
    }

    /// Returns the lag as this replica knows it. The time counts from when it first heard of an unapplied entry, or from when it
    /// last heard from its leader, whichever is earlier.
    pub(crate) fn lag(&self, ctx: &Ctx<'_, SingleLeader>) -> Lag {
        if self.role == Role::Leader {
            return Lag::default();
        }
        let lag_marks = &self.follower.lag_marks;
        let behind_us = lag_marks.front().map_or(0, |(_, since)| {
            ctx.now.0.saturating_sub(since.0).max(0) as u64
        });
        let newest = lag_marks.back().map_or(0, |(index, _)| *index);
        Lag {
            us: behind_us.max(self.silent_us(ctx.now, ctx.settings)),
            entries: newest.saturating_sub(self.applied),
        }
    }
}
