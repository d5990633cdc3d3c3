//! The persistent state under single-leader replication: one log for each partition, and the changes to it.
//!
//! An epoch is Raft's term. A failover manager uses the same types, and stores the last epoch that it assigned.
//!
//! *Applying* an entry makes it visible to reads. The *in-sync set* is the replicas that a write waits for, as in Kafka. Under
//! statement-based replication, each replica *evaluates* an entry itself to get its value.

use std::sync::Arc;

use smallvec::SmallVec;

use super::in_sync_set::InSync;
use super::log::Entry;
use super::wire::HeartbeatId;
use crate::primitives::ids::{NodeId, PartitionId, Value};
use crate::primitives::shared::SharedVec;
use crate::primitives::time::LocalTime;
use crate::protocol::Disk;
use crate::scenario::Structure;
use crate::trace::Kind;

/// A replica's disk, indexed by partition.
#[derive(Clone, Debug, PartialEq)]
pub struct Logs {
    pub(super) logs: Vec<DiskLog>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct DiskLog {
    pub(super) epoch: u32,
    pub(super) entries: SharedVec<Entry>,
    /// How many entries were applied. Only stored under the setting that reads see nothing but committed entries.
    pub(super) applied: u32,
    /// While a fault keeps the replica from applying entries: how many it had applied before.
    pub(super) stalled_at: Option<u32>,
    /// Whether this replica leads, and will keep leading after a restart.
    pub(super) leads: bool,
    /// The last epoch in which a manager appointed this replica, with the option `demotion_ms`. Otherwise 0.
    pub(super) appointed_in: u32,
    /// The latest in-sync set that a leader has proposed.
    pub(super) in_sync: InSync,
}

/// A change to one log on a disk.
#[derive(Clone, Debug, PartialEq)]
pub struct LogChange {
    pub(super) partition: PartitionId,
    pub(super) kind: ChangeKind,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum ChangeKind {
    Append(SmallVec<Entry, 1>),
    Truncate(u32),
    Epoch(u32),
    /// A vote for the candidate `to` in this epoch. On a manager's disk, also the appointment of `to` as its leader.
    Vote {
        epoch: u32,
        to: NodeId,
    },
    Applied(u32),
    StalledAt(Option<u32>),
    Leads(bool),
    Appointed(u32),
    /// A proposed in-sync set. `source` is the leader and the heartbeat that brought it, and `None` on the leader itself.
    InSync {
        proposed: InSync,
        source: Option<(NodeId, HeartbeatId)>,
    },
    /// The values that this replica computed for statements, by index.
    Evaluated(SmallVec<(u32, Value), 1>),
    /// A prefix of the leader's log. The replica already had the first `known` of these entries.
    Snapshot {
        entries: Arc<[Entry]>,
        known: u32,
    },
}

impl Disk for Logs {
    type Change = LogChange;

    fn empty(structure: &Structure) -> Self {
        Logs {
            logs: vec![
                DiskLog {
                    epoch: 1,
                    in_sync: InSync::all(structure),
                    ..DiskLog::default()
                };
                usize::from(structure.partitions)
            ],
        }
    }

    fn apply(&mut self, change: &LogChange) {
        let log = &mut self.logs[usize::from(change.partition.0)];
        match &change.kind {
            ChangeKind::Append(entries) => log.entries.extend(entries),
            ChangeKind::Truncate(keep) => log.truncate(*keep),
            ChangeKind::Epoch(epoch) | ChangeKind::Vote { epoch, .. } => {
                log.epoch = log.epoch.max(*epoch)
            }
            ChangeKind::Applied(applied) => log.applied = *applied,
            ChangeKind::StalledAt(applied) => log.stalled_at = *applied,
            ChangeKind::Leads(leads) => log.leads = *leads,
            ChangeKind::Appointed(epoch) => log.appointed_in = *epoch,
            ChangeKind::InSync { proposed, .. } => log.in_sync = log.in_sync.max(*proposed),
            ChangeKind::Evaluated(values) => {
                for (index, value) in values {
                    let entry = log.entries.get_mut(*index as usize - 1);
                    if let Some(row) = entry.and_then(|entry| entry.row.as_mut()) {
                        (row.value, row.evaluated) = (*value, true);
                    }
                }
            }
            ChangeKind::Snapshot { entries, .. } => {
                // Overwrites the stored entries that differ, and appends the rest.
                let overlap = entries.len().min(log.entries.len());
                for (index, entry) in entries[..overlap].iter().enumerate() {
                    if log.entries[index] != *entry
                        && let Some(stored) = log.entries.get_mut(index)
                    {
                        *stored = *entry;
                    }
                }
                log.entries.extend(&entries[overlap..]);
            }
        }
    }

    /// The disk as restored from a backup, without the entries that are newer than `until`.
    fn restored(&self, until: Option<LocalTime>) -> Self {
        let mut disk = self.clone();
        // The backup may lack entries that the replica has sent since. As a leader it would reuse their positions for other
        // writes.
        for log in &mut disk.logs {
            (log.leads, log.appointed_in) = (false, 0);
        }
        if let Some(until) = until {
            for log in &mut disk.logs {
                let last = log.entries.iter().rposition(|entry| entry.at <= until);
                log.truncate(last.map_or(0, |last| last as u32 + 1));
            }
        }
        disk
    }

    /// The disk after a crash that loses its write cache: `flushed`, its state at the last flush. Epochs, appointments and the
    /// in-sync set survive, because they are flushed at once, as in real systems.
    fn without_cache(&self, flushed: &Self) -> Self {
        let mut disk = flushed.restored(None);
        for (log, cached) in disk.logs.iter_mut().zip(&self.logs) {
            (log.epoch, log.in_sync) = (cached.epoch, cached.in_sync);
            log.appointed_in = cached.appointed_in;
        }
        disk
    }

    fn contents(&self, node: NodeId) -> Vec<Kind> {
        let mut records = Vec::new();
        for (i, log) in self.logs.iter().enumerate() {
            records.extend(log.entries.iter().map(|entry| Kind::Persisted {
                node,
                partition: PartitionId(i as u8),
                position: entry.position,
                write: entry.write(),
            }));
        }
        records
    }

    fn bytes(&self) -> usize {
        self.logs.iter().map(|log| log.entries.bytes()).sum()
    }
}

impl DiskLog {
    fn truncate(&mut self, keep: u32) {
        self.entries.truncate(keep as usize);
        self.applied = self.applied.min(keep);
        self.stalled_at = self.stalled_at.map(|applied| applied.min(keep));
    }
}
