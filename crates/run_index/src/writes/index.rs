//! The writes of a run: the value that each one makes, its log entry, and the replicas that stored it.
//!
//! Methods that take `happened` answer for the moment after that many records of the trace.

use replication::facts::get_or_grow;
use replication::primitives::ids::{
    Change, Held, KeyId, NodeId, OpId, PartitionId, Position, Value, WriteId,
};

/// The entries of a replica's log. A no-op entry has no write.
type Log = Vec<(Position, Option<WriteId>)>;
use replication::primitives::ordered::SortedMap;
use replication::scenario::{ProtocolKind, Scenario};
use replication::trace::{Action, Kind, MessageKind, Record, Seq};

/// The writes of a run, as far as it has been simulated.
#[derive(Clone, Debug, Default)]
pub struct WriteIndex {
    /// By [`WriteId`].
    writes: Vec<Option<WriteInfo>>,
    /// Each replica's log. The value of a write depends on the entries before it.
    logs: SortedMap<(NodeId, PartitionId), Log>,
    /// For each partition: where each log entry first appeared.
    first_appends: Vec<SortedMap<Position, FirstAppend>>,
    /// The record in which a replica stored a write. The `u8` identifies the disk: how many the replica had lost before.
    stores: SortedMap<(WriteId, NodeId, u8), Seq>,
    /// Each time that a replica's disk was lost or replaced.
    disk_wipes: Vec<(Seq, NodeId)>,
    /// Each write, with the record that first sent it to a replica or stored it on one.
    replicated: Vec<(Seq, WriteId)>,
    /// By [`WriteId`]: whether it is in `replicated`.
    is_replicated: Vec<bool>,
    duplicates: Vec<Duplicate>,
}

/// A write.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WriteInfo {
    /// The request that made it.
    pub op: OpId,
    /// The key that it writes.
    pub key: KeyId,
    /// What it does to the key.
    pub change: Change,
    /// The key's value after the write. For an increment, this is `None` until a leader has put the write into its log.
    pub value: Option<Value>,
}

/// The first appearance of a log entry, which is at the leader that created it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FirstAppend {
    /// The record of that.
    pub seq: Seq,
    /// The time of that record.
    pub at_us: u64,
    /// `None` for a new leader's no-op entry.
    pub write: Option<WriteId>,
}

/// A leader recognised a write as a retry, by its idempotency key.
#[derive(Clone, Copy, Debug)]
struct Duplicate {
    seq: Seq,
    retry: WriteId,
    original: WriteId,
}

impl WriteIndex {
    /// The write with this ID, if its request has started.
    pub fn get(&self, write: WriteId) -> Option<&WriteInfo> {
        self.writes.get(write.0 as usize)?.as_ref()
    }

    pub(crate) fn key_of(&self, write: WriteId) -> Option<KeyId> {
        self.get(write).map(|info| info.key)
    }

    /// The write that this one retries, if a leader has recognised that.
    pub fn original_of(&self, retry: WriteId, happened: usize) -> Option<WriteId> {
        let duplicate = self
            .duplicates(happened)
            .find(|duplicate| duplicate.retry == retry)?;
        Some(duplicate.original)
    }

    /// The retries of a write that a leader has recognised.
    pub fn retries_of(&self, original: WriteId, happened: usize) -> impl Iterator<Item = WriteId> {
        self.duplicates(happened)
            .filter(move |duplicate| duplicate.original == original)
            .map(|duplicate| duplicate.retry)
    }

    /// The first appearance of a log entry.
    pub fn first_append(&self, partition: PartitionId, position: Position) -> Option<&FirstAppend> {
        self.first_appends
            .get(usize::from(partition.0))?
            .get(position)
    }

    /// The first appearance of the entry at a log index, in the newest epoch up to `epoch_max` that has one.
    pub fn first_append_at_index(
        &self,
        partition: PartitionId,
        index: u32,
        epoch_max: u32,
    ) -> Option<&FirstAppend> {
        (1..=epoch_max)
            .rev()
            .find_map(|epoch| self.first_append(partition, Position { epoch, index }))
    }

    /// In a system without logs: whether a replica has stored a write on its present disk.
    pub fn was_stored(&self, write: WriteId, node: NodeId, happened: usize) -> bool {
        let stored = self
            .stores
            .get((write, node, self.wipe_count(node, happened)));
        stored.is_some_and(|seq| seq.index() < happened)
    }

    /// How many times a replica's disk has been lost or replaced.
    fn wipe_count(&self, node: NodeId, happened: usize) -> u8 {
        let wipes = (self.disk_wipes.iter()).take_while(|(seq, _)| seq.index() < happened);
        wipes
            .filter(|(_, wiped)| *wiped == node)
            .count()
            .min(u8::MAX.into()) as u8
    }

    /// In a system without logs: each write, with the record that first sent it to a replica or stored it on one.
    pub(crate) fn replicated(&self) -> &[(Seq, WriteId)] {
        &self.replicated
    }

    /// Indexes the next record of the trace.
    pub(crate) fn add(
        &mut self,
        record: &Record,
        scenario: &Scenario,
        was_acknowledged_by: impl Fn(WriteId, NodeId) -> bool,
    ) {
        let seq = record.seq;
        match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { write, key, change },
            } => {
                let value = match (scenario.structure.kind, change) {
                    (_, Change::Set(value)) => Some(value),
                    (ProtocolKind::Leaderless, change) => Some(change.applied_to(Value::Absent)),
                    // The value depends on what the leader has.
                    _ => None,
                };
                *get_or_grow(&mut self.writes, write.0 as usize) = Some(WriteInfo {
                    op,
                    key,
                    change,
                    value,
                });
            }
            Kind::Sent {
                message: MessageKind::Store | MessageKind::Replicate,
                carries,
                ..
            } if let Some(write) = carries.write => {
                self.mark_replicated(seq, write);
            }
            Kind::Stored { node, write, .. } => {
                self.mark_replicated(seq, write);
                let disk = self.wipe_count(node, seq.index());
                self.stores.or_insert((write, node, disk), seq);
            }
            Kind::Saw {
                from: node, held, ..
            }
            | Kind::Served { node, held, .. } => {
                self.learn_value(held, |write| was_acknowledged_by(write, node));
            }
            Kind::Appended {
                node,
                partition,
                position,
                write,
            } => {
                self.append(record, scenario, (node, partition), position, write);
            }
            // The entries of a restored disk were never appended to the log.
            Kind::Persisted {
                node,
                partition,
                position,
                write,
            } if !self.disk_wipes.is_empty() && !self.has_entry(node, partition, position) => {
                self.append(record, scenario, (node, partition), position, write);
            }
            Kind::Restored { node, .. }
            | Kind::Crashed {
                node,
                disk_lost: true,
            } => {
                self.disk_wipes.push((seq, node));
                for partition in 0..self.first_appends.len() {
                    self.logs.remove((node, PartitionId(partition as u8)));
                }
            }
            Kind::Recognised { write, earlier, .. } => self.duplicates.push(Duplicate {
                seq,
                retry: write,
                original: earlier,
            }),
            _ => {}
        }
    }

    fn duplicates(&self, happened: usize) -> impl Iterator<Item = &Duplicate> {
        (self.duplicates.iter()).take_while(move |duplicate| duplicate.seq.index() < happened)
    }

    fn has_entry(&self, node: NodeId, partition: PartitionId, position: Position) -> bool {
        let log = self.logs.get((node, partition));
        log.is_some_and(|log| log.iter().rev().any(|(entry, _)| *entry == position))
    }

    fn mark_replicated(&mut self, seq: Seq, write: WriteId) {
        if !std::mem::replace(get_or_grow(&mut self.is_replicated, write.0 as usize), true) {
            self.replicated.push((seq, write));
        }
    }

    /// Takes the value of a write from what a replica returned, if it could not be computed. Each replica evaluates a function
    /// such as `RAND()` for itself, so then only the one that acknowledged the write counts.
    fn learn_value(&mut self, held: Held, is_acknowledger: impl Fn(WriteId) -> bool) {
        if let Some(write) = held.write
            && let Some(Some(info)) = self.writes.get_mut(write.0 as usize)
            && info.value.is_none()
            && (!matches!(info.change, Change::Call(_)) || is_acknowledger(write))
        {
            info.value = Some(held.value);
        }
    }

    /// Adds an entry to a replica's log, and computes the value of its write.
    fn append(
        &mut self,
        record: &Record,
        scenario: &Scenario,
        (node, partition): (NodeId, PartitionId),
        position: Position,
        write: Option<WriteId>,
    ) {
        let appended = FirstAppend {
            seq: record.seq,
            at_us: record.at.0,
            write,
        };
        get_or_grow(&mut self.first_appends, partition.0.into()).or_insert(position, appended);
        // Entries from this index on were truncated, or lost with the memory in a crash.
        let log = self.logs.or_insert((node, partition), Vec::new());
        while log
            .pop_if(|(last, _)| last.index >= position.index)
            .is_some()
        {}
        log.push((position, write));
        if let Some(write) = write
            && let Some(value) = self.compute_value(scenario, (node, partition), write)
            && let Some(info) = &mut self.writes[write.0 as usize]
        {
            info.value = Some(value);
        }
    }

    /// The value of the last write in a log. `None` if it is known already, or depends on a function such as `RAND()`.
    fn compute_value(
        &self,
        scenario: &Scenario,
        log: (NodeId, PartitionId),
        write: WriteId,
    ) -> Option<Value> {
        let info = self.get(write)?;
        if info.value.is_some() || matches!(info.change, Change::Call(_)) {
            return None;
        }
        let earlier_entries = self.logs.get(log)?.iter().rev().skip(1);
        let mut earlier_writes = earlier_entries.filter_map(|(_, write)| self.get((*write)?));
        let before = match earlier_writes.find(|earlier| earlier.key == info.key) {
            Some(previous) => previous.value?,
            None => initial_value(scenario, info.key),
        };
        Some(info.change.applied_to(before))
    }
}

/// The value of a key before its first write.
pub(crate) fn initial_value(scenario: &Scenario, key: KeyId) -> Value {
    let values = &scenario.settings.options.first_values;
    values.get(usize::from(key.0)).copied().unwrap_or_default()
}
