//! Rebuilds every replica's disk from the trace, and finds the writes on which the copies differ.
//!
//! A *copy* is a replica of a key. A *merged* value combines all writes to its key, and has each as one of its *parts*.
//! A `Seq` is the number of a trace record.

use smallvec::SmallVec;

use crate::facts::{Registers, ReplicaLog, ReplicaLogs, Stored};
use crate::primitives::ids::{KeyId, NodeId, Version, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::scenario::Structure;
use crate::trace::{Kind, Record, Seq};

/// The disks of all replicas: logs if a single leader orders the writes, otherwise a register for each key.
#[derive(Debug)]
pub(super) enum Disks {
    Logs(ReplicaLogs),
    Registers(Registers),
}

clone_in_place!(enum Disks: Logs, Registers);

/// A write that some copies hold, and that others have neither stored nor replaced.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Difference {
    pub write: WriteId,
    pub version: Version,
    /// The records in which replicas stored it.
    pub stored: SmallVec<Seq, 3>,
    /// The replicas that miss it, as bits.
    pub missing_on: u16,
    /// Whether the records prove which replicas miss it.
    pub is_certain: bool,
}

impl Disks {
    pub fn new(structure: &Structure) -> Self {
        if structure.has_one_log() {
            Disks::Logs(ReplicaLogs::new(structure))
        } else {
            Disks::Registers(Registers::new(structure))
        }
    }

    /// Applies a group of records.
    pub fn observe(&mut self, records: &[Record]) {
        for record in records {
            match (&mut *self, &record.kind) {
                // Only a replica's own disk is compared: not its memory, and not the writes (hints) that it keeps for others.
                (_, Kind::Appended { .. } | Kind::HintKept { .. } | Kind::HintGone { .. }) => {}
                (Disks::Logs(logs), _) => logs.observe(record),
                (Disks::Registers(registers), _) => _ = registers.observe(record),
            }
        }
    }

    /// Whether no write is stored anywhere.
    pub fn are_empty(&self) -> bool {
        let is_empty = |log: &ReplicaLog| {
            log.discarded().is_empty()
                && (1..=log.last_index()).all(|index| log.write_on_disk(index).is_none())
        };
        match self {
            Disks::Logs(logs) => logs.partitions().flatten().all(is_empty),
            Disks::Registers(registers) => registers.is_empty(),
        }
    }

    /// The differences between replicas. Of a log, this is only the first write that is not everywhere. Of a
    /// key, it is each write that is not everywhere and that nobody has replaced.
    pub fn differences(&self) -> Vec<Difference> {
        match self {
            Disks::Logs(logs) => logs.partitions().filter_map(first_difference).collect(),
            Disks::Registers(registers) => {
                let mut differences = Vec::new();
                for key in registers.keys() {
                    add_differences(registers, key, &mut differences);
                }
                differences
            }
        }
    }
}

impl Difference {
    fn new(write: WriteId, version: Version) -> Self {
        Difference {
            write,
            version,
            stored: SmallVec::new(),
            missing_on: 0,
            is_certain: true,
        }
    }
}

/// The first write that is not in all of these logs. One that was discarded, and may still be on the disk, counts
/// neither as there nor as certainly missing.
fn first_difference(logs: &[ReplicaLog]) -> Option<Difference> {
    let entries_at = |index| {
        logs.iter()
            .map(move |log| log.write_on_disk(index).map(|(entry, _)| entry))
    };
    let differ = |index: &u32| {
        let mut entries = entries_at(*index);
        entries
            .next()
            .is_some_and(|first| entries.any(|other| other != first))
    };
    let index = (1..=logs.iter().map(ReplicaLog::last_index).max()?).find(differ)?;
    // If the logs have different writes at that index, the oldest is reported.
    let first @ (position, write) = entries_at(index)
        .flatten()
        .min_by_key(|(_, write)| *write)?;
    let mut difference = Difference::new(write, Version::Log(position));
    for (node, log) in logs.iter().enumerate() {
        match log.write_on_disk(index) {
            Some((entry, persisted)) if entry == first => difference.stored.push(persisted),
            _ => {
                difference.missing_on |= 1 << node;
                if log.discarded().contains(&first) {
                    difference.is_certain = false;
                }
            }
        }
    }
    Some(difference)
}

/// Adds the writes to a key that some copy misses. If the value is merged, each of its parts counts, and nothing else.
fn add_differences(registers: &Registers, key: KeyId, differences: &mut Vec<Difference>) {
    let copies = registers.copies(key);
    let parts = |node| {
        registers
            .merged(node, key)
            .map_or(&[][..], |merged| &merged.parts)
    };
    let is_merged = copies.clone().any(|node| !parts(node).is_empty());
    let disk = |node: NodeId| {
        if is_merged {
            parts(node)
        } else {
            registers.held(node, key)
        }
    };
    let all_stored = || copies.clone().flat_map(disk);
    let is_replaced = |stored: &Stored| {
        !is_merged && all_stored().any(|other| other.version.supersedes(&stored.version))
    };
    let first_of_key = differences.len();
    for stored in all_stored() {
        if is_replaced(stored)
            || differences[first_of_key..]
                .iter()
                .any(|known| known.write == stored.write)
        {
            continue;
        }
        let mut difference = Difference::new(stored.write, stored.version);
        for node in copies.clone() {
            let disk = disk(node);
            match disk.binary_search_by_key(&stored.write, |held| held.write) {
                Ok(index) => difference.stored.push(disk[index].seq),
                // The write is a deletion, and this replica has nothing of the key, which is as good.
                Err(_) if registers.is_deleted(node, key, &stored.version) => {}
                Err(_) => difference.missing_on |= node.bit(),
            }
        }
        if difference.missing_on != 0 {
            differences.push(difference);
        }
    }
}
