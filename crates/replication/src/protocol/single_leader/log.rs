//! One replica's log, and the stages of an entry: appended in memory, persisted, evaluated, and applied (visible to reads).
//!
//! Evaluating computes an entry's value. Under statement-based replication each replica does that itself, so replicas can get
//! different values from `now` or `rand`. Log indexes start at 1.
//!
//! A `Group` is one replica's state for one partition. A new leader's *backlog* is the entries that it has not applied yet.

use smallvec::SmallVec;

use super::{ChangeKind, Group, GroupCtx, Timer};
use crate::primitives::ids::{
    Change, Function, Held, IdempotencyKey, KeyId, OpId, Position, Value, Version, WriteId,
};
use crate::primitives::rng::DrawAddress;
use crate::primitives::time::LocalTime;
use crate::scenario::{AckWhen, Settings, Stream, Visible};
use crate::trace::Kind;
use crate::view::Role;

/// A call of `rand` returns a number below this.
const RAND_VALUES: usize = 1_000_000;

/// One entry of a log.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Entry {
    pub(super) position: Position,
    /// The leader's clock when the entry was appended.
    pub(super) at: LocalTime,
    /// The replication format.
    pub(super) stream: Stream,
    /// `None` for a new leader's no-op.
    pub(super) row: Option<Row>,
}

/// A write: the statement, and the resulting value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Row {
    pub(super) key: KeyId,
    pub(super) change: Change,
    /// The value after the change. A statement has the leader's value until it is evaluated here.
    pub(super) value: Value,
    /// Whether the value is final here, and not a statement that this replica still has to evaluate.
    pub(super) evaluated: bool,
    pub(super) write: WriteId,
    pub(super) op: OpId,
    /// Lets the leader recognise a write that is sent again. It stays with the entry, also on disks and in snapshots.
    pub(super) idempotency_key: Option<IdempotencyKey>,
}

impl Entry {
    pub(super) fn write(&self) -> Option<WriteId> {
        self.row.map(|row| row.write)
    }

    /// Whether both are the same entry, even if the replicas got different values for it.
    pub(super) fn is_same(&self, other: &Entry) -> bool {
        self.position == other.position && self.write() == other.write()
    }

    /// The entry as a follower first stores it. A statement still has to be evaluated there.
    pub(super) fn as_received(&self) -> Entry {
        let mut entry = *self;
        if let Some(row) = &mut entry.row {
            row.evaluated = entry.stream != Stream::Statement;
        }
        entry
    }
}

/// Appending and persisting.
impl Group {
    /// Appends entries in memory, and starts to persist them.
    pub(super) fn append_entries(&mut self, entries: SmallVec<Entry, 1>, ctx: GroupCtx<'_, '_>) {
        debug_assert!(
            entries
                .first()
                .is_some_and(|first| first.position.index == self.length() + 1),
            "a log has no gaps"
        );
        self.note_appended(&entries, ctx);
        self.log.extend(&entries);
        ctx.persist(self.change(ChangeKind::Append(entries)));
    }

    pub(super) fn note_appended(&self, entries: &[Entry], ctx: GroupCtx<'_, '_>) {
        let (node, partition) = (self.id, self.partition);
        for entry in entries {
            ctx.note(Kind::Appended {
                node,
                partition,
                position: entry.position,
                write: entry.write(),
            });
        }
    }

    pub(super) fn on_entries_persisted(&mut self, entries: &[Entry], ctx: GroupCtx<'_, '_>) {
        let (node, partition) = (self.id, self.partition);
        for entry in entries {
            let position = entry.position;
            // The entry may have been truncated in the meantime.
            if position.index <= self.length() && self.position(position.index) == position {
                self.persisted = self.persisted.max(position.index);
                ctx.note(Kind::Persisted {
                    node,
                    partition,
                    position,
                    write: entry.write(),
                });
            }
        }
        // With `acks_to_all`, a member applies an entry only once it is committed: see `shared_acks.rs`.
        let may_apply = !ctx.settings.options.acks_to_all;
        if self.role == Role::Leader {
            if may_apply {
                // A leader has no apply delay: its persisted entries are ready at once.
                self.release_if_no_backlog();
            }
            if self.sends_from_disk(ctx) {
                self.stream_to_all(ctx);
            }
            // Commits, and answers the clients whose writes are now safe.
            return self.advance(ctx);
        }
        self.acknowledge(ctx);
        if may_apply {
            self.apply_later(ctx);
        }
    }

    /// Applies the persisted entries after the apply delay.
    pub(super) fn apply_later(&mut self, ctx: GroupCtx<'_, '_>) {
        self.apply_later_up_to(self.persisted, ctx);
    }

    pub(super) fn apply_later_up_to(&mut self, index: u32, ctx: GroupCtx<'_, '_>) {
        let (node, partition) = (self.id, self.partition);
        // The apply delay is that of the stream from the leader to this replica.
        let from = self.leader.unwrap_or(node);
        match ctx.unapplied_us((from, node, partition)) {
            0 => self.ready_up_to(index, ctx),
            delay_us => ctx.set_timer(Timer::Apply(partition, index), delay_us),
        }
    }

    pub(super) fn length(&self) -> u32 {
        self.log.len() as u32
    }

    pub(super) fn last(&self) -> Position {
        self.position(self.length())
    }

    /// The position of the entry at `index`. Index 0 is the position before the first entry.
    pub(super) fn position(&self, index: u32) -> Position {
        match index.checked_sub(1) {
            Some(offset) => self.log[offset as usize].position,
            None => Position::default(),
        }
    }
}

/// Applying.
impl Group {
    /// Called when the apply delay of the entries up to `index` is over.
    pub(super) fn ready_up_to(&mut self, index: u32, ctx: GroupCtx<'_, '_>) {
        self.ready = self.ready.max(index.min(self.persisted));
        if self.leading.backlog > 0 {
            self.release_if_no_backlog();
            return self.advance(ctx);
        }
        self.apply(ctx);
    }

    /// How many entries may be applied by now.
    pub(super) fn apply_limit(&self, settings: &Settings) -> u32 {
        match settings.visible {
            Visible::OnAck if self.leading.backlog > 0 => self.ready,
            Visible::OnAck if self.role == Role::Leader => self.leading.acked.min(self.persisted),
            Visible::OnAppend | Visible::OnAck => self.ready,
            Visible::OnCommit => self.committed.min(self.ready),
        }
    }

    /// How many entries a leader reports as available. A replica that has applied that many does not lag.
    pub(super) fn newest(&self, settings: &Settings) -> u32 {
        match settings.visible {
            Visible::OnCommit => self.committed,
            Visible::OnAppend | Visible::OnAck => self.length(),
        }
    }

    /// Applies the log up to [`Group::apply_limit`].
    pub(super) fn apply(&mut self, ctx: GroupCtx<'_, '_>) {
        let limit = self.apply_limit(ctx.settings);
        if self.update_stall(limit, ctx) || limit <= self.applied {
            return;
        }
        self.evaluate(limit, ctx);
        self.make_visible(limit);
        let (node, partition, position) = (self.id, self.partition, self.position(limit));
        ctx.note(Kind::Applied {
            node,
            partition,
            position,
        });
        if ctx.settings.visible == Visible::OnCommit {
            ctx.persist(self.change(ChangeKind::Applied(limit)));
        }
        self.drop_applied_lag_marks();
        if ctx.settings.ack_when == AckWhen::Applied {
            self.acknowledge(ctx);
        }
        self.answer_parked(ctx);
    }

    /// Returns whether applying is stalled. The stall is recorded once it holds back an entry up to `limit`.
    fn update_stall(&mut self, limit: u32, ctx: GroupCtx<'_, '_>) -> bool {
        let is_stalled =
            ctx.settings.options.not_applying & self.id.bit() != 0 && self.can_stall(ctx);
        if is_stalled != self.follower.stalled_on_disk {
            self.follower.stalled_on_disk = is_stalled;
            ctx.persist(self.change(ChangeKind::StalledAt(is_stalled.then_some(self.applied))));
        }
        let is_behind = is_stalled && limit > self.applied;
        if is_behind && !self.follower.stalled {
            let (node, partition, position) =
                (self.id, self.partition, self.position(self.applied + 1));
            ctx.note(Kind::Stopped {
                node,
                partition,
                position,
            });
        }
        self.follower.stalled = is_behind;
        is_stalled
    }

    pub(super) fn make_visible(&mut self, upto: u32) {
        debug_assert!(
            upto >= self.applied,
            "reads go back only if the log is shown anew"
        );
        for entry in self.log.range(self.applied as usize..upto as usize) {
            if let Some(row) = entry.row {
                let version = Some(Version::Log(entry.position));
                self.visible_values[usize::from(row.key.0)] = Held {
                    version,
                    value: row.value,
                    write: Some(row.write),
                };
            }
        }
        self.applied = upto;
    }
}

/// Evaluating statements.
impl Group {
    /// Evaluates statements up to an index. Rows that came with their values are taken as they are.
    pub(super) fn evaluate(&mut self, upto: u32, ctx: GroupCtx<'_, '_>) {
        let mut computed: SmallVec<(u32, Value), 1> = SmallVec::new();
        while self.evaluated < upto {
            let offset = self.evaluated as usize;
            let Entry { position, row, .. } = self.log[offset];
            if let Some(mut row) = row {
                if !row.evaluated {
                    let value = self.value_of(row.key, row.change, row.op, ctx);
                    if matches!(row.change, Change::Call(_)) || value != row.value {
                        ctx.note(Kind::Evaluated {
                            node: self.id,
                            partition: self.partition,
                            position,
                            key: row.key,
                            value,
                        });
                    }
                    (row.value, row.evaluated) = (value, true);
                    if let Some(entry) = self.log.get_mut(offset) {
                        entry.row = Some(row);
                    }
                    computed.push((position.index, value));
                }
                self.evaluated_values[usize::from(row.key.0)] = row.value;
            }
            self.evaluated += 1;
        }
        if !computed.is_empty() {
            ctx.persist(self.change(ChangeKind::Evaluated(computed)));
        }
    }

    /// Recomputes the value of each key from the log, up to `upto` or to the first statement that was not evaluated.
    pub(super) fn recompute_evaluated_values(&mut self, upto: u32) {
        self.evaluated_values.fill(Value::Absent);
        self.evaluated = 0;
        for entry in self.log.range(0..upto as usize) {
            if entry.row.is_some_and(|row| !row.evaluated) {
                break;
            }
            if let Some(row) = entry.row {
                self.evaluated_values[usize::from(row.key.0)] = row.value;
            }
            self.evaluated += 1;
        }
    }

    /// Computes the value of a change from the entries that are evaluated so far.
    pub(super) fn value_of(
        &self,
        key: KeyId,
        change: Change,
        op: OpId,
        ctx: GroupCtx<'_, '_>,
    ) -> Value {
        let Change::Call(function) = change else {
            let mut before = self.evaluated_values[usize::from(key.0)];
            // An absent value is either deleted, or unwritten. Only in the latter case does the initial value apply.
            if let (Value::Absent, Some(initial)) = (
                before,
                ctx.settings.options.first_values.get(usize::from(key.0)),
            ) {
                let mut earlier = self.log.range(0..self.evaluated as usize);
                if !earlier.any(|entry| entry.row.is_some_and(|row| row.key == key)) {
                    before = *initial;
                }
            }
            return change.applied_to(before);
        };
        Value::Number(match function {
            Function::Now => ctx.now.0.div_euclid(1000),
            Function::Rand => {
                let draw = ctx.draw(DrawAddress::evaluation(self.id, op));
                draw.pick(RAND_VALUES) as i64
            }
            Function::Uuid => {
                let draw = ctx.draw(DrawAddress::evaluation(self.id, op));
                i64::from(draw.which)
            }
            Function::NextId => {
                // Counts the ids given out so far. Each replica starts at its own offset, and its step is the number
                // of replicas.
                let before = self.log.range(0..self.evaluated as usize);
                let is_id = |row: &Row| row.change == Change::Call(Function::NextId);
                let ids = before.filter(|entry| entry.row.as_ref().is_some_and(is_id));
                let nodes = i64::from(ctx.structure.nodes);
                i64::from(self.id.0) + 1 + nodes * ids.count() as i64
            }
        })
    }
}
