//! Answers that a screen needs again and again. They are updated as the trace grows.
//!
//! Everything in it is in the order of [`Seq`]. So a question about the cursor is a binary search, even if the cursor
//! is in the past.

use replication::facts::{Frontier, Versioned, grown};
use replication::primitives::ids::{
    Change, ClientId, Held, ItemId, ItemSet, KeyId, NodeId, OpId, PartitionId, Position, Value,
    Version, WriteId,
};
use replication::primitives::ordered::Ordered;
use replication::run::Run;
use replication::scenario::{Conflicts, NarrationEvent, ProtocolKind, ReadPolicy};
use replication::trace::{Action, DetailKind, Kind, MessageKind, Outcome, Record, Seq};

use crate::records::{is_chatter, is_quiet};

/// Answers about one run's records, without reading them all again. If it is shown another run, it notices and starts
/// again.
#[derive(Clone, Debug, Default)]
pub(crate) struct TraceIndex {
    known: usize,
    /// By key, its value before the first write.
    first_values: Vec<Value>,
    details: usize,
    last: Option<Record>,
    loud: Vec<Seq>,
    turns: Vec<Seq>,
    losses: Vec<Seq>,
    /// Each time somebody dropped or delayed a message: its sending, and the record of that.
    disturbed: Vec<(Seq, Seq)>,
    sent: Vec<Seq>,
    ops: Vec<Ordered<u32, OpFacts>>,
    by_client: Vec<Vec<(Seq, OpId)>>,
    writes: Vec<Option<WriteFacts>>,
    logs: Ordered<(NodeId, PartitionId), Log>,
    appended: Vec<Ordered<Position, Appended>>,
    fronts: Vec<Vec<Front>>,
    /// The inserts into merged sets that no acknowledged remove has covered.
    inserted: Vec<Vec<(ItemId, Version)>>,
    /// When a replica stored a write. The number is how often its disk had been lost or replaced before.
    stored: Ordered<(WriteId, NodeId, u8), Seq>,
    wiped: Vec<(Seq, NodeId)>,
    spread: Vec<(Seq, WriteId)>,
    is_spread: Vec<bool>,
    firsts: Vec<(NarrationEvent, Seq)>,
    /// Writes that a leader knew by their idempotency key, each with the earlier write that it repeats.
    recognised: Vec<(Seq, WriteId, WriteId)>,
}

/// How many events of one kind a narration can mention.
const TOLD_OF_A_KIND: usize = 8;

/// A replica's log, as far as values depend on it.
type Log = Vec<(Position, Option<WriteId>)>;

/// An operation.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct OpFacts {
    pub invoked: Seq,
    pub action: Action,
    pub ended: Option<(Seq, Outcome)>,
}

/// A write.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct WriteFacts {
    pub op: OpId,
    pub key: KeyId,
    pub change: Change,
    /// The key's value after it. It is known when a leader has given the write its place.
    pub value: Option<Value>,
}

/// Where an entry first appeared: in the log of the leader that made it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Appended {
    pub seq: Seq,
    pub at_us: u64,
    pub write: Option<WriteId>,
}

/// An acknowledged write that no earlier acknowledged one supersedes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Acked {
    pub seq: Seq,
    pub at_us: u64,
    pub version: Version,
    pub write: WriteId,
    pub by: NodeId,
}

impl Versioned for Acked {
    fn version(&self) -> &Version {
        &self.version
    }
}

/// The acknowledged writes to a key that no other acknowledged one supersedes, from a moment on.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Front {
    pub seq: Seq,
    /// Usually one. With version vectors, there may be several.
    pub acked: Frontier<Acked>,
    /// What the key should hold, if all acknowledged writes merge.
    pub merged: Option<Value>,
}

impl TraceIndex {
    /// Takes in the records that are new since the last call.
    pub fn update(&mut self, run: &dyn Run) {
        let records = run.records();
        let same = match self.last {
            Some(last) => records.get(self.known - 1) == Some(&last),
            None => true,
        };
        if !same {
            *self = TraceIndex::default();
        }
        let structure = &run.scenario().structure;
        if self.last.is_none() {
            self.first_values
                .clone_from(&run.scenario().settings.options.first_values);
        }
        let manner = Manner {
            kind: structure.kind,
            merges: structure.kind == ProtocolKind::MultiLeader
                && structure.conflicts == Conflicts::Merge,
            // With this policy, clients ask for lags all the time.
            asks: matches!(run.settings().reads, ReadPolicy::LagBudget { .. }),
        };
        for record in &records[self.known..] {
            self.take(record, records, manner);
            // An arrival is worth a stop if a write has to wait then, or a vote is refused.
            while let Some(detail) = run.details().get(self.details)
                && detail.cause <= Some(record.seq)
            {
                self.details += 1;
                if let DetailKind::HeldBack { .. }
                | DetailKind::WriteParked { .. }
                | DetailKind::VoteRefused { .. } = detail.kind
                    && self.loud.last() != Some(&record.seq)
                {
                    self.loud.push(record.seq);
                }
            }
        }
        self.known = records.len();
        self.last = records.last().copied();
    }

    /// How often somebody has dropped or delayed a message.
    pub fn disturbed(&self) -> usize {
        self.disturbed.len()
    }

    /// The records of what somebody did to a message, in order. `sent` is its sending.
    pub(crate) fn disturbances(&self, sent: Seq) -> impl Iterator<Item = Seq> + '_ {
        let of_it = self.disturbed.iter().filter(move |(of, _)| *of == sent);
        of_it.map(|(_, seq)| *seq)
    }

    /// How many records it knows.
    pub fn known(&self) -> usize {
        self.known
    }

    /// The records at which stepping stops.
    pub(crate) fn loud(&self) -> &[Seq] {
        &self.loud
    }

    /// Changes to replicas and links, new leaders, new settings, conflicts and hints.
    pub(crate) fn turns(&self) -> &[Seq] {
        &self.turns
    }

    /// Messages that were lost, or that reached a replica that was down.
    pub(crate) fn losses(&self) -> &[Seq] {
        &self.losses
    }

    /// Messages that are worth a line in a diagram.
    pub(crate) fn sent(&self) -> &[Seq] {
        &self.sent
    }

    pub(crate) fn op(&self, op: OpId) -> Option<&OpFacts> {
        self.ops.get(usize::from(op.client.0))?.get(op.number)
    }

    /// A client's operations that began before `happened`, and the others. Both are in order.
    fn ops_around(&self, client: ClientId, happened: usize) -> [&[(Seq, OpId)]; 2] {
        let begun = self.by_client.get(usize::from(client.0));
        let begun = begun.map_or(&[][..], Vec::as_slice);
        let count = begun.partition_point(|(seq, _)| seq.index() < happened);
        begun.split_at(count).into()
    }

    /// A client's operations that began before `happened`, the last first.
    pub(crate) fn ops_back(
        &self,
        client: ClientId,
        happened: usize,
    ) -> impl Iterator<Item = &OpFacts> {
        let [before, _] = self.ops_around(client, happened);
        before.iter().rev().filter_map(|(_, op)| self.op(*op))
    }

    /// A client's operations that began at `happened` or later, in order.
    pub(crate) fn ops_from(
        &self,
        client: ClientId,
        happened: usize,
    ) -> impl Iterator<Item = &OpFacts> {
        let [_, later] = self.ops_around(client, happened);
        later.iter().filter_map(|(_, op)| self.op(*op))
    }

    pub(crate) fn write(&self, write: WriteId) -> Option<&WriteFacts> {
        self.writes.get(write.0 as usize)?.as_ref()
    }

    /// The earlier write that this one repeats, if a leader had noticed that before `happened`.
    pub(crate) fn repeats(&self, write: WriteId, happened: usize) -> Option<WriteId> {
        let mut recognised = self.recognised.iter();
        let same = recognised.find(|(seq, again, _)| seq.index() < happened && *again == write);
        same.map(|(.., earlier)| *earlier)
    }

    /// The writes that repeat this one, as far as a leader had noticed that before `happened`.
    pub(crate) fn sent_again(
        &self,
        write: WriteId,
        happened: usize,
    ) -> impl Iterator<Item = WriteId> + '_ {
        let recognised = self.recognised.iter();
        let same =
            recognised.filter(move |(seq, _, earlier)| seq.index() < happened && *earlier == write);
        same.map(|(_, again, _)| *again)
    }

    /// When an entry first appeared.
    pub(crate) fn appended(&self, partition: PartitionId, position: Position) -> Option<&Appended> {
        self.appended.get(usize::from(partition.0))?.get(position)
    }

    /// The same for an entry of an unknown epoch, not above `epoch`.
    pub(crate) fn appended_at(
        &self,
        partition: PartitionId,
        index: u32,
        epoch: u32,
    ) -> Option<&Appended> {
        (1..=epoch)
            .rev()
            .find_map(|epoch| self.appended(partition, Position { epoch, index }))
    }

    /// The acknowledged writes to a key that no other acknowledged one supersedes, after `happened` records.
    pub(crate) fn front(&self, key: KeyId, happened: usize) -> Option<&Front> {
        let of_key = self.fronts.get(usize::from(key.0))?;
        let count = of_key.partition_point(|front| front.seq.index() < happened);
        of_key.get(count.checked_sub(1)?)
    }

    /// The last of these writes.
    pub(crate) fn newest_acked(&self, key: KeyId, happened: usize) -> Option<&Acked> {
        self.front(key, happened)?.acked.last()
    }

    /// The acknowledged writes to a key that were the newest at some time before `happened`, the last one first.
    pub(crate) fn acked_back(&self, key: KeyId, happened: usize) -> impl Iterator<Item = &Acked> {
        let of_key = self.fronts.get(usize::from(key.0)).map_or(&[][..], |it| it);
        let count = of_key.partition_point(|front| front.seq.index() < happened);
        let fronts = of_key[..count].iter().rev();
        fronts.filter_map(|front| front.acked.iter().find(|acked| acked.seq == front.seq))
    }

    /// The last acknowledged write to any key.
    pub(crate) fn last_acked(&self, happened: usize) -> Option<&Acked> {
        (0..self.fronts.len())
            .filter_map(|key| self.newest_acked(KeyId(key as u8), happened))
            .max_by_key(|acked| acked.seq)
    }

    /// Without a log: whether a replica had stored a write on its disk before `happened`.
    pub(crate) fn was_stored(&self, write: WriteId, node: NodeId, happened: usize) -> bool {
        let stored = self.stored.get((write, node, self.wipes(node, happened)));
        stored.is_some_and(|seq| seq.index() < happened)
    }

    /// How many times a replica's disk was lost or replaced before `happened`.
    pub fn wipes(&self, node: NodeId, happened: usize) -> u8 {
        let before = self
            .wiped
            .iter()
            .take_while(|(seq, _)| seq.index() < happened);
        before.filter(|(_, other)| *other == node).count().min(255) as u8
    }

    /// Without a log: when each write was first sent to a replica, or stored on one.
    pub(crate) fn spread(&self) -> &[(Seq, WriteId)] {
        &self.spread
    }

    /// The records that made an event of a narration happen. Only the first few are kept.
    pub(crate) fn firsts(&self, event: NarrationEvent) -> impl Iterator<Item = Seq> {
        let known = self.firsts.iter().filter(move |(known, _)| *known == event);
        known.map(|(_, seq)| *seq)
    }

    fn take(&mut self, record: &Record, trace: &[Record], manner: Manner) {
        if !is_quiet(record, trace) {
            self.loud.push(record.seq);
        }
        let is_flushed = matches!(record.kind, Kind::Restored { .. }) && record.cause.is_some();
        if let Some(event) = narrated(&record.kind).filter(|_| !is_flushed)
            && self.firsts(event).count() < TOLD_OF_A_KIND
        {
            self.firsts.push((event, record.seq));
        }
        match record.kind {
            Kind::Invoked { op, action } => self.invoked(record.seq, op, action, manner.kind),
            Kind::Ended { op, outcome } => {
                let is_write = self
                    .op(op)
                    .is_some_and(|op| matches!(op.action, Action::Write { .. }));
                if outcome == Outcome::PositionLost || (outcome == Outcome::Unknown && is_write) {
                    self.turns.push(record.seq);
                }
                if let Some(facts) =
                    grown(&mut self.ops, usize::from(op.client.0)).get_mut(op.number)
                {
                    facts.ended = Some((record.seq, outcome));
                }
            }
            Kind::Sent {
                message, carries, ..
            } => {
                if matches!(message, MessageKind::Store | MessageKind::Replicate)
                    && let Some(write) = carries.write
                {
                    self.spreads(record.seq, write);
                }
                if !is_chatter(message, manner.asks) {
                    self.sent.push(record.seq);
                }
            }
            Kind::Saw {
                from: node, held, ..
            }
            | Kind::Served { node, held, .. } => self.learned(node, held),
            Kind::Lost { .. } | Kind::Undelivered => self.losses.push(record.seq),
            Kind::Dropped | Kind::Delayed { .. } => {
                if record.kind == Kind::Dropped {
                    self.losses.push(record.seq);
                }
                let sent = record.cause;
                self.disturbed.extend(sent.map(|sent| (sent, record.seq)));
                self.turns.push(record.seq);
            }
            Kind::Appended {
                node,
                partition,
                position,
                write,
            } => self.entry(record, node, partition, position, write),
            // The entries of a restored disk were never appended to the log.
            Kind::Persisted {
                node,
                partition,
                position,
                write,
            } if !self.wiped.is_empty() && !self.has_entry(node, partition, position) => {
                self.entry(record, node, partition, position, write);
            }
            Kind::Stored { node, write, .. } => {
                self.spreads(record.seq, write);
                let wipes = self.wipes(node, record.seq.index());
                self.stored.or_insert((write, node, wipes), record.seq);
            }
            Kind::Acknowledged {
                node,
                write,
                version,
                ..
            } => self.acknowledged(record, node, write, version, manner),
            Kind::Restored { node, .. }
            | Kind::Crashed {
                node,
                disk_lost: true,
            } => {
                self.wiped.push((record.seq, node));
                for partition in 0..self.appended.len() {
                    self.logs.remove((node, PartitionId(partition as u8)));
                }
                self.turns.push(record.seq);
            }
            Kind::Promoted { .. }
            | Kind::SteppedDown { .. }
            | Kind::Crashed { .. }
            | Kind::Restarted { .. }
            | Kind::Changed { .. }
            | Kind::FellBack { .. }
            | Kind::BackInSync { .. }
            | Kind::Discarded { .. }
            | Kind::Serving { .. }
            | Kind::LeaseLost { .. }
            | Kind::LeaseRegained { .. }
            | Kind::Installed { .. }
            | Kind::Stopped { .. }
            | Kind::Standby { .. }
            | Kind::InSync { .. }
            | Kind::HintKept { .. }
            | Kind::HintGone { .. }
            | Kind::TombstoneGone { .. }
            | Kind::Ordered { .. }
            | Kind::Conflict { .. }
            | Kind::Evicted { .. }
            | Kind::LetBack { .. }
            | Kind::Paused { .. }
            | Kind::Resumed { .. }
            | Kind::Skewed { .. }
            | Kind::Cut { .. }
            | Kind::Healed { .. }
            | Kind::Slowed { .. }
            | Kind::BackedUp { .. }
            | Kind::NothingToRestore { .. } => self.turns.push(record.seq),
            Kind::Recognised { write, earlier, .. } => {
                self.recognised.push((record.seq, write, earlier));
                self.turns.push(record.seq);
            }
            _ => {}
        }
    }

    fn has_entry(&self, node: NodeId, partition: PartitionId, position: Position) -> bool {
        let log = self.logs.get((node, partition));
        log.is_some_and(|log| log.iter().rev().any(|(known, _)| *known == position))
    }

    /// Learns the value of a write from what a replica shows, if it can't be computed. If each replica evaluates a
    /// statement for itself, only the one that said "done" counts.
    fn learned(&mut self, from: NodeId, held: Held) {
        let Some(write) = held.write else { return };
        let Some(facts) = self.write(write).filter(|facts| facts.value.is_none()) else {
            return;
        };
        let told_by = |of: &Front| {
            of.acked
                .iter()
                .any(|acked| acked.write == write && acked.by == from)
        };
        let is_its_own =
            !matches!(facts.change, Change::Call(_)) || self.fronts.iter().flatten().any(told_by);
        let facts = self
            .writes
            .get_mut(write.0 as usize)
            .and_then(Option::as_mut);
        if let Some(facts) = facts
            && is_its_own
        {
            facts.value = Some(held.value);
        }
    }

    fn invoked(&mut self, seq: Seq, op: OpId, action: Action, kind: ProtocolKind) {
        let facts = OpFacts {
            invoked: seq,
            action,
            ended: None,
        };
        grown(&mut self.ops, usize::from(op.client.0)).insert(op.number, facts);
        grown(&mut self.by_client, usize::from(op.client.0)).push((seq, op));
        if let Action::Write { write, key, change } = action {
            // With a leader, the value depends on what the leader has.
            let value = match (kind, change) {
                (_, Change::Set(value)) => Some(value),
                (ProtocolKind::Leaderless, change) => Some(change.applied_to(Value::Absent)),
                _ => None,
            };
            *grown(&mut self.writes, write.0 as usize) = Some(WriteFacts {
                op,
                key,
                change,
                value,
            });
        }
    }

    fn entry(
        &mut self,
        record: &Record,
        node: NodeId,
        partition: PartitionId,
        position: Position,
        write: Option<WriteId>,
    ) {
        let log = self.logs.or_insert((node, partition), Log::new());
        // Older entries at this place and after it are gone. They were truncated, or lost with the memory in a crash.
        while log
            .last()
            .is_some_and(|(known, _)| known.index >= position.index)
        {
            log.pop();
        }
        let before = write.and_then(|write| {
            let key = self.writes.get(write.0 as usize)?.as_ref()?.key;
            let same_key = |write: &WriteId| {
                let facts = self.writes.get(write.0 as usize);
                facts
                    .and_then(Option::as_ref)
                    .is_some_and(|facts| facts.key == key)
            };
            log.iter()
                .rev()
                .find_map(|(_, write)| write.filter(same_key))
        });
        log.push((position, write));
        let known = Appended {
            seq: record.seq,
            at_us: record.at.0,
            write,
        };
        grown(&mut self.appended, usize::from(partition.0)).or_insert(position, known);

        let known = |before: WriteId| {
            self.write(before)
                .is_some_and(|facts| facts.value.is_some())
        };
        // The value of a statement is known only where it is evaluated. The same is true for values that depend on
        // it.
        let unknown = before.is_some_and(|before| !known(before));
        let before = before.and_then(|before| self.write(before)?.value);
        let facts = write.and_then(|write| self.writes.get_mut(write.0 as usize)?.as_mut());
        if let Some(facts) = facts
            && facts.value.is_none()
            && !unknown
            && !matches!(facts.change, Change::Call(_))
        {
            let first = self.first_values.get(usize::from(facts.key.0)).copied();
            facts.value = Some(
                facts
                    .change
                    .applied_to(before.or(first).unwrap_or_default()),
            );
        }
    }

    fn spreads(&mut self, seq: Seq, write: WriteId) {
        let known = grown(&mut self.is_spread, write.0 as usize);
        if !std::mem::replace(known, true) {
            self.spread.push((seq, write));
        }
    }

    fn acknowledged(
        &mut self,
        record: &Record,
        by: NodeId,
        write: WriteId,
        version: Version,
        manner: Manner,
    ) {
        let Some(WriteFacts { key, change, .. }) = self.write(write).copied() else {
            return;
        };
        let place = usize::from(key.0);
        let merged = manner
            .merges
            .then(|| self.merged(key, change, version))
            .flatten();
        let of_key = grown(&mut self.fronts, place);
        let mut acked = of_key
            .last()
            .map_or_else(Frontier::default, |front| front.acked.clone());
        let seq = record.seq;
        let at_us = record.at.0;
        if acked.insert(Acked {
            seq,
            at_us,
            version,
            write,
            by,
        }) || merged.is_some()
        {
            of_key.push(Front { seq, acked, merged });
        }
    }

    /// What all acknowledged writes to a key merge to, with this one; `None` for plain values.
    fn merged(&mut self, key: KeyId, change: Change, version: Version) -> Option<Value> {
        let place = usize::from(key.0);
        let before = self
            .fronts
            .get(place)
            .and_then(|fronts| fronts.last()?.merged);
        let first = self.first_values.get(place).copied().unwrap_or_default();
        let after = change.applied_to(before.unwrap_or(first));
        let inserted = grown(&mut self.inserted, place);
        match change {
            Change::Add(_) => return Some(after),
            Change::Insert(item) => inserted.push((item, version)),
            // A remove takes out only the inserts that it had seen.
            Change::Remove(item) => {
                inserted.retain(|(other, known)| *other != item || !version.covers(known));
            }
            Change::Set(_) | Change::Call(_) => return None,
        }
        // Every remove has seen the first items.
        let left = ItemSet(first.items().0 & after.items().0);
        let items = inserted.iter().fold(left, |set, (item, _)| set.with(*item));
        Some(Value::Set(items))
    }
}

/// The settings that decide how a run's records are read.
#[derive(Clone, Copy)]
struct Manner {
    kind: ProtocolKind,
    /// Whether sets and counters merge.
    merges: bool,
    /// Whether clients ask replicas for their lag all the time.
    asks: bool,
}

/// The narration event that a record stands for, if the record alone is enough to tell.
fn narrated(kind: &Kind) -> Option<NarrationEvent> {
    match kind {
        Kind::Ended {
            outcome: Outcome::PositionLost,
            ..
        } => Some(NarrationEvent::PositionLost),
        // This counts when the client hears it. Until then, the picture shows a client that waits.
        Kind::Ended {
            outcome: Outcome::Written { .. },
            ..
        } => Some(NarrationEvent::Acknowledged),
        Kind::Conflict { .. } => Some(NarrationEvent::Conflict),
        Kind::HintKept { .. } => Some(NarrationEvent::Hinted),
        Kind::HintGone { expired: false, .. } => Some(NarrationEvent::HandedOff),
        Kind::LeaseLost { .. } => Some(NarrationEvent::LeaseLost),
        Kind::Restored { .. } => Some(NarrationEvent::Restored),
        Kind::Paused { .. } => Some(NarrationEvent::Paused),
        Kind::Resumed { .. } => Some(NarrationEvent::Resumed),
        Kind::Cut { .. } => Some(NarrationEvent::Cut),
        Kind::Healed { .. } => Some(NarrationEvent::Healed),
        Kind::Dropped => Some(NarrationEvent::Dropped),
        Kind::Delayed { .. } => Some(NarrationEvent::Delayed),
        Kind::Evicted { .. } => Some(NarrationEvent::Evicted),
        Kind::LetBack { .. } => Some(NarrationEvent::LetBack),
        Kind::Installed { .. } => Some(NarrationEvent::Snapshot),
        Kind::Stopped { .. } => Some(NarrationEvent::Stopped),
        Kind::Crashed { .. } => Some(NarrationEvent::Crashed),
        Kind::Restarted { .. } => Some(NarrationEvent::Restarted),
        Kind::Promoted { epoch, .. } if *epoch > 1 => Some(NarrationEvent::Promoted),
        Kind::FellBack { .. } => Some(NarrationEvent::FellBack),
        Kind::InSync { members, .. } if members.is_power_of_two() => Some(NarrationEvent::FellBack),
        Kind::Discarded { .. } => Some(NarrationEvent::Discarded),
        _ => None,
    }
}
