//! Reconstructs each replica's log from the trace, in systems with one log for each partition.
//!
//! A crash keeps the entries on disk, and loses those in memory. A log that was trimmed, or came as a snapshot, counts as holding all
//! its earlier entries.
//! A `Position` is the index of an entry, with the epoch (term) of the leader that wrote it. A `Seq` is the number of a trace record.

use super::{get_or_grow, wiped_node};
use crate::primitives::ids::{NodeId, PartitionId, Position, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::scenario::Structure;
use crate::trace::{Kind, Record, Seq};

/// The logs of all replicas.
#[derive(Debug)]
pub struct ReplicaLogs {
    nodes: usize,
    /// By partition and node.
    logs: Vec<ReplicaLog>,
}

// Implements `Clone` so that `clone_from` reuses the allocations.
clone_in_place!(ReplicaLogs: nodes, logs);

/// One replica's log of one partition.
#[derive(Debug, Default)]
pub struct ReplicaLog {
    /// The entry with log index 1 comes first. `None` is a gap, and never comes last.
    entries: Vec<Option<Entry>>,
    /// Writes that were on the disk when the replica discarded them. The disk works in order, so they are only known to be gone at
    /// the log's next `Persisted` record. If the replica crashes before that, they may come back.
    discarded: Vec<(Position, WriteId)>,
}

clone_in_place!(ReplicaLog: entries, discarded);

#[derive(Clone, Copy, Debug)]
struct Entry {
    epoch: u32,
    /// `None` for a no-op.
    write: Option<WriteId>,
    /// The record that put the entry on the disk; `None` while it is only in memory.
    persisted: Option<Seq>,
}

impl ReplicaLogs {
    /// Empty logs.
    pub fn new(structure: &Structure) -> Self {
        let nodes = usize::from(structure.nodes);
        let logs = vec![ReplicaLog::default(); nodes * usize::from(structure.partitions)];
        ReplicaLogs { nodes, logs }
    }

    /// Updates the logs with the next record of the trace.
    pub fn observe(&mut self, record: &Record) {
        match record.kind {
            Kind::Appended {
                node,
                partition,
                position,
                write,
            } => {
                let log = self.log_mut(node, partition);
                // An entry that is already on the disk stays there.
                if !log.has(position) {
                    let persisted = None;
                    log.put(position, write, persisted);
                }
            }
            Kind::Persisted {
                node,
                partition,
                position,
                write,
            } => {
                let log = self.log_mut(node, partition);
                log.discarded.clear();
                log.put(position, write, Some(record.seq));
            }
            Kind::Discarded {
                node,
                partition,
                position,
                ..
            } => self.log_mut(node, partition).discard(position),
            Kind::Crashed { node, .. } | Kind::Restored { node, .. } => {
                // The node may be a failover manager, which has no log. Then `get_mut` finds nothing.
                let by_partition = self.logs.chunks_mut(self.nodes);
                for log in by_partition.filter_map(|logs| logs.get_mut(usize::from(node.0))) {
                    let is_disk_wiped = wiped_node(&record.kind).is_some();
                    if is_disk_wiped {
                        *log = ReplicaLog::default();
                    } else {
                        log.lose_memory();
                    }
                }
            }
            _ => {}
        }
    }

    /// The logs of a partition, by replica.
    pub fn for_partition(&self, partition: PartitionId) -> &[ReplicaLog] {
        &self.logs[usize::from(partition.0) * self.nodes..][..self.nodes]
    }

    /// The logs of each partition, by replica.
    pub(crate) fn partitions(&self) -> impl Iterator<Item = &[ReplicaLog]> {
        self.logs.chunks(self.nodes)
    }

    /// How many disks hold an entry.
    pub fn holders(&self, partition: PartitionId, position: Position) -> usize {
        self.for_partition(partition)
            .iter()
            .filter(|log| log.has_on_disk(position))
            .count()
    }

    fn log_mut(&mut self, node: NodeId, partition: PartitionId) -> &mut ReplicaLog {
        &mut self.logs[usize::from(partition.0) * self.nodes + usize::from(node.0)]
    }
}

impl ReplicaLog {
    /// The index of the last entry, in memory or on disk; 0 if the log is empty.
    pub fn last_index(&self) -> u32 {
        self.entries.len() as u32
    }

    /// The position of the entry at an index, in memory or on disk.
    pub fn position(&self, index: u32) -> Option<Position> {
        let epoch = self.entry(index)?.epoch;
        Some(Position { epoch, index })
    }

    /// Whether the log has this entry, in memory or on disk.
    pub(crate) fn has(&self, position: Position) -> bool {
        self.position(position.index) == Some(position)
    }

    pub(crate) fn has_on_disk(&self, position: Position) -> bool {
        let entry = self.entry(position.index);
        entry.is_some_and(|entry| entry.epoch == position.epoch && entry.persisted.is_some())
    }

    /// The write that the disk holds at an index, and the record that put it there.
    pub(crate) fn write_on_disk(&self, index: u32) -> Option<((Position, WriteId), Seq)> {
        let Entry {
            epoch,
            write,
            persisted,
        } = self.entry(index)?;
        Some(((Position { epoch, index }, write?), persisted?))
    }

    /// The discarded writes that the disk may still hold.
    pub(crate) fn discarded(&self) -> &[(Position, WriteId)] {
        &self.discarded
    }

    /// Drops the entries that are not on the disk, as a crash does.
    pub(crate) fn lose_memory(&mut self) {
        for entry in &mut self.entries {
            entry.take_if(|entry| entry.persisted.is_none());
        }
        self.drop_gaps_at_end();
    }

    fn entry(&self, index: u32) -> Option<Entry> {
        *self.entries.get((index as usize).checked_sub(1)?)?
    }

    fn put(
        &mut self,
        Position { epoch, index }: Position,
        write: Option<WriteId>,
        persisted: Option<Seq>,
    ) {
        *get_or_grow(&mut self.entries, index as usize - 1) = Some(Entry {
            epoch,
            write,
            persisted,
        });
    }

    fn discard(&mut self, position: Position) {
        if self.has(position) {
            let on_disk = self.write_on_disk(position.index);
            self.discarded.extend(on_disk.map(|(write, _)| write));
            self.entries[position.index as usize - 1] = None;
            self.drop_gaps_at_end();
        }
    }

    fn drop_gaps_at_end(&mut self) {
        while self.entries.pop_if(|last| last.is_none()).is_some() {}
    }
}
