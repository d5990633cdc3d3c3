//! Rebuilds every replica's disk from the trace, to answer whether a replica misses a write.
//!
//! A replica has a write once the write is on the replica's own disk. A write in memory, on the wire or in another
//! replica's hint does not count. A replica that drops a tombstone still counts as having the deletion.
//! A *merged* value combines all writes to its key. With version vectors (`Dotted`), a *dot* is the id of a write, and `seen` covers
//! what it builds on. A version *covers* another if it equals or supersedes it.

use crate::facts::Registers;
use crate::primitives::ids::{KeyId, KeySet, NodeId, Position, Version, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::read_value;
use crate::scenario::Structure;
use crate::trace::{Kind, Record};

/// The disks of all replicas.
#[derive(Debug)]
pub(super) struct Disks {
    keys: usize,
    /// By node: the keys that it stores.
    keys_by_node: Vec<KeySet>,
    content: Content,
    /// If values are merged: the keys that were stored with a timestamp, and those stored with a version vector.
    stamped_keys: KeySet,
    dotted_keys: KeySet,
}

clone_in_place!(Disks: keys, keys_by_node, content, stamped_keys, dotted_keys);

#[derive(Debug)]
enum Content {
    /// With a log. By node and key: the log positions of that key's writes on the disk, in order. A check needs only the last one,
    /// for which [`ReplicaLogs`](crate::facts::ReplicaLogs) would have to be searched.
    Positions(Vec<Vec<Position>>),
    Registers(Registers),
}

clone_in_place!(enum Content: Positions, Registers);

impl Disks {
    pub fn new(structure: &Structure) -> Self {
        let (nodes, keys) = (usize::from(structure.nodes), usize::from(structure.keys));
        let mut keys_by_node = vec![KeySet::default(); nodes];
        for key in (0..structure.keys).map(KeyId) {
            for node in structure.copies_of(key) {
                keys_by_node[usize::from(node.0)].insert(key);
            }
        }
        Disks {
            keys,
            keys_by_node,
            content: if structure.has_one_log() {
                Content::Positions(vec![Vec::new(); nodes * keys])
            } else {
                Content::Registers(Registers::new(structure))
            },
            stamped_keys: KeySet::default(),
            dotted_keys: KeySet::default(),
        }
    }

    /// Whether a node is a replica. A proxy and a manager hold nothing.
    pub fn is_replica(&self, node: NodeId) -> bool {
        usize::from(node.0) < self.keys_by_node.len()
    }

    /// Whether values may be merged from all writes to their key.
    pub fn merges(&self) -> bool {
        matches!(&self.content, Content::Registers(registers) if registers.merges())
    }

    /// Whether a replica stores a copy of one of these keys.
    pub fn stores_any(&self, node: NodeId, keys: KeySet) -> bool {
        self.keys_by_node[usize::from(node.0)].0 & keys.0 != 0
    }

    /// Whether a replica stores the key, but holds neither this version nor one that supersedes it.
    pub fn misses(&self, node: NodeId, key: KeyId, version: &Version) -> bool {
        // A key that was stored with both kinds of versions has no order.
        let has_no_order = self.stamped_keys.contains(key) && self.dotted_keys.contains(key);
        if !self.keys_by_node[usize::from(node.0)].contains(key) || has_no_order {
            return false;
        }
        let registers = match &self.content {
            Content::Positions(positions) => {
                let last = positions[self.slot(node, key)].last();
                return !last.is_some_and(|last| Version::Log(*last).covers(version));
            }
            Content::Registers(registers) => registers,
        };
        if let Some(merged) = registers.merged(node, key)
            && let Version::Dotted { dot, seen } = version
        {
            return if version.is_merged() {
                !merged.dots.covers_all(seen)
            } else {
                !merged.dots.covers(*dot)
            };
        }
        match registers.held(node, key) {
            // Once a deletion's tombstone is dropped, a disk without the key counts as having that deletion and all older writes.
            [] => !registers
                .last_forgotten(key)
                .is_some_and(|last| last.covers(version)),
            siblings => !siblings
                .iter()
                .any(|held| read_value::includes(&held.version, version)),
        }
    }

    /// Adds a log entry to a disk.
    pub fn append(&mut self, node: NodeId, key: KeyId, position: Position) {
        let slot = self.slot(node, key);
        if let Content::Positions(positions) = &mut self.content {
            let log = &mut positions[slot];
            if log.last().is_none_or(|last| *last < position) {
                log.push(position);
            } else if let Err(index) = log.binary_search(&position) {
                log.insert(index, position);
            }
        }
    }

    /// Removes a log entry from a disk. Returns whether it was the last entry of its key there.
    pub fn discard(&mut self, node: NodeId, key: KeyId, position: Position) -> bool {
        let slot = self.slot(node, key);
        let Content::Positions(positions) = &mut self.content else {
            return false;
        };
        let log = &mut positions[slot];
        log.binary_search(&position).is_ok_and(|index| {
            log.remove(index);
            index == log.len()
        })
    }

    /// Applies a [`Kind::Stored`], and calls `replaced` for each write that it replaces. Returns whether an older version
    /// replaced a newer one.
    pub fn store(&mut self, record: &Record, replaced: &mut dyn FnMut(WriteId)) -> bool {
        let (Content::Registers(registers), Kind::Stored { key, version, .. }) =
            (&mut self.content, &record.kind)
        else {
            return false;
        };
        if registers.merges() {
            match version {
                Version::Dotted { .. } => self.dotted_keys.insert(*key),
                _ => self.stamped_keys.insert(*key),
            }
        }
        registers.observe_with(record, replaced)
    }

    /// Notes that a replica has dropped the tombstone of a deletion.
    pub fn forget_deletion(&mut self, key: KeyId, deletion: Version) {
        if let Content::Registers(registers) = &mut self.content {
            registers.note_forgotten(key, deletion);
        }
    }

    /// Empties a replica's disk, which `record` loses or replaces.
    pub fn wipe(&mut self, node: NodeId, record: &Record) {
        let first = self.slot(node, KeyId(0));
        match &mut self.content {
            Content::Positions(positions) => positions[first..first + self.keys].fill(Vec::new()),
            Content::Registers(registers) => drop(registers.observe(record)),
        }
    }

    fn slot(&self, node: NodeId, key: KeyId) -> usize {
        usize::from(node.0) * self.keys + usize::from(key.0)
    }
}
