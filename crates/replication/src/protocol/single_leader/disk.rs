//! A replica's disk: one log for each partition. A failover manager's disk holds the last epoch that it handed out.

use std::sync::Arc;

use smallvec::SmallVec;

use super::log::Entry;
use super::replication::in_sync::InSync;
use super::wire::Pulse;
use crate::primitives::ids::{NodeId, PartitionId, Value};
use crate::primitives::shared::Shared;
use crate::primitives::time::LocalTime;
use crate::protocol::Disk;
use crate::scenario::Structure;
use crate::trace::Kind;

/// A replica's disk.
#[derive(Clone, Debug, PartialEq)]
pub struct Logs {
    pub(super) logs: Vec<DiskLog>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct DiskLog {
    pub(super) epoch: u32,
    pub(super) entries: Shared<Entry>,
    /// How many entries reads showed. Only stored if reads show committed entries alone.
    pub(super) applied: u32,
    /// How many entries reads showed when it stopped applying, until that is repaired.
    pub(super) stalled_at: Option<u32>,
    /// Whether this replica leads, and will go on leading after a restart.
    pub(super) leads: bool,
    /// The last epoch in which it was appointed, if it is demoted with a delay. Otherwise 0.
    pub(super) appointed_in: u32,
    /// The latest in-sync set that it has been asked to keep.
    pub(super) in_sync: InSync,
}

/// A change to one log on a disk.
#[derive(Clone, Debug, PartialEq)]
pub struct LogChange {
    pub(super) partition: PartitionId,
    pub(super) what: WhatChanged,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum WhatChanged {
    Append(SmallVec<Entry, 1>),
    Truncate(u32),
    Epoch(u32),
    /// An epoch that was promised to a candidate. On a manager's disk, also an epoch that was given to a new leader.
    Promise {
        epoch: u32,
        to: NodeId,
    },
    Applied(u32),
    StalledAt(Option<u32>),
    /// Whether it leads, and will go on leading after a restart.
    Leads(bool),
    /// It was appointed in this epoch.
    Appointed(u32),
    /// An in-sync set, and which leader's heartbeat asked for it.
    InSync {
        asked: InSync,
        by: Option<(NodeId, Pulse)>,
    },
    /// The values that this replica computed for statements, by index.
    Evaluated(SmallVec<(u32, Value), 1>),
    /// The beginning of the log, as its leader has it. `there` says how many of these entries the replica already
    /// had.
    Snapshot {
        entries: Arc<[Entry]>,
        there: u32,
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
        match &change.what {
            WhatChanged::Append(entries) => log.entries.extend(entries),
            WhatChanged::Truncate(keep) => log.truncate(*keep),
            WhatChanged::Epoch(epoch) | WhatChanged::Promise { epoch, .. } => {
                log.epoch = log.epoch.max(*epoch)
            }
            WhatChanged::Applied(applied) => log.applied = *applied,
            WhatChanged::StalledAt(applied) => log.stalled_at = *applied,
            WhatChanged::Leads(leads) => log.leads = *leads,
            WhatChanged::Appointed(epoch) => log.appointed_in = *epoch,
            WhatChanged::InSync { asked, .. } => log.in_sync = log.in_sync.max(*asked),
            WhatChanged::Evaluated(values) => {
                for (index, value) in values {
                    let entry = log.entries.get_mut(*index as usize - 1);
                    if let Some(row) = entry.and_then(|entry| entry.row.as_mut()) {
                        (row.value, row.evaluated) = (*value, true);
                    }
                }
            }
            WhatChanged::Snapshot { entries, .. } => {
                let there = entries.len().min(log.entries.len());
                for (place, entry) in entries[..there].iter().enumerate() {
                    if log.entries[place] != *entry
                        && let Some(there) = log.entries.get_mut(place)
                    {
                        *there = *entry;
                    }
                }
                log.entries.extend(&entries[there..]);
            }
        }
    }

    fn restored(&self, until: Option<LocalTime>) -> Self {
        let mut copy = self.clone();
        // The copy may lack entries that the replica has sent since. As a leader it would give their positions to
        // other writes.
        for log in &mut copy.logs {
            (log.leads, log.appointed_in) = (false, 0);
        }
        if let Some(until) = until {
            for log in &mut copy.logs {
                let last = log.entries.iter().rposition(|entry| entry.at <= until);
                log.truncate(last.map_or(0, |last| last as u32 + 1));
            }
        }
        copy
    }

    /// Epochs, appointments and the in-sync set are flushed at once, as in real systems.
    fn without_cache(&self, flushed: &Self) -> Self {
        let mut disk = flushed.restored(None);
        for (log, now) in disk.logs.iter_mut().zip(&self.logs) {
            (log.epoch, log.in_sync) = (now.epoch, now.in_sync);
            log.appointed_in = now.appointed_in;
        }
        disk
    }

    fn contents(&self, node: NodeId) -> Vec<Kind> {
        let mut all = Vec::new();
        for (i, log) in self.logs.iter().enumerate() {
            all.extend(log.entries.iter().map(|entry| Kind::Persisted {
                node,
                partition: PartitionId(i as u8),
                position: entry.position,
                write: entry.write(),
            }));
        }
        all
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
