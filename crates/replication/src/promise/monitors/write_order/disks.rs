//! Answers whether a replica misses a write.
//!
//! A replica has a write once the write is on the replica's own disk. A write in memory, on the wire or in another
//! replica's hint does not count. A replica that drops a tombstone still counts as having the deletion.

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
    stores: Vec<KeySet>,
    content: Content,
    /// The keys that were stored with a timestamp, and those with a version vector.
    kinds: [KeySet; 2],
}

clone_in_place!(Disks: keys, stores, content, kinds);

#[derive(Debug)]
enum Content {
    /// By node and key: the positions of its writes on the disk, in order. The question here is always the last write to
    /// one key, for which [`ReplicaLogs`](crate::facts::ReplicaLogs) would have to be searched.
    Positions(Vec<Vec<Position>>),
    Registers(Registers),
}

clone_in_place!(enum Content: Positions, Registers);

impl Disks {
    /// Empty disks.
    pub fn new(structure: &Structure) -> Self {
        let (nodes, keys) = (usize::from(structure.nodes), usize::from(structure.keys));
        let mut stores = vec![KeySet::default(); nodes];
        for key in (0..structure.keys).map(KeyId) {
            for node in structure.copies_of(key) {
                stores[usize::from(node.0)].insert(key);
            }
        }
        Disks {
            keys,
            stores,
            content: if structure.has_one_log() {
                Content::Positions(vec![Vec::new(); nodes * keys])
            } else {
                Content::Registers(Registers::new(structure))
            },
            kinds: [KeySet::default(); 2],
        }
    }

    /// Whether it is a replica: a proxy and a manager hold nothing.
    pub fn is_replica(&self, node: NodeId) -> bool {
        usize::from(node.0) < self.stores.len()
    }

    /// Whether values may be merged from all writes to their key.
    pub fn merge(&self) -> bool {
        matches!(&self.content, Content::Registers(registers) if registers.merges())
    }

    /// Whether a replica stores a copy of one of these keys.
    pub fn store_some(&self, node: NodeId, keys: KeySet) -> bool {
        self.stores[usize::from(node.0)].0 & keys.0 != 0
    }

    /// Whether a replica stores the key, but holds neither this version nor one that supersedes it.
    pub fn lack(&self, node: NodeId, key: KeyId, version: &Version) -> bool {
        // A key that was stored with both kinds of versions has no order.
        if !self.stores[usize::from(node.0)].contains(key)
            || self.kinds.iter().all(|kind| kind.contains(key))
        {
            return false;
        }
        let registers = match &self.content {
            Content::Positions(all) => {
                let last = all[self.place(node, key)].last();
                return !last.is_some_and(|last| Version::Log(*last).covers(version));
            }
            Content::Registers(registers) => registers,
        };
        match (
            registers.merged(node, key),
            version,
            registers.held(node, key),
        ) {
            (Some(merged), Version::Dotted { dot, seen }, _) => {
                if seen.covers(*dot) {
                    !merged.dots.covers_all(seen)
                } else {
                    !merged.dots.covers(*dot)
                }
            }
            // Once a deletion is forgotten, a disk without the key misses nothing up to it.
            (_, _, []) => !registers
                .last_forgotten(key)
                .is_some_and(|last| last.covers(version)),
            (_, _, held) => !held
                .iter()
                .any(|held| read_value::includes(&held.version, version)),
        }
    }

    /// An entry is on a disk.
    pub fn append(&mut self, node: NodeId, key: KeyId, position: Position) {
        let place = self.place(node, key);
        if let Content::Positions(all) = &mut self.content {
            let log = &mut all[place];
            if log.last().is_none_or(|last| *last < position) {
                log.push(position);
            } else if let Err(at) = log.binary_search(&position) {
                log.insert(at, position);
            }
        }
    }

    /// An entry is no longer on a disk. Returns whether it was the last entry of its key there.
    pub fn discard(&mut self, node: NodeId, key: KeyId, position: Position) -> bool {
        let place = self.place(node, key);
        let Content::Positions(all) = &mut self.content else {
            return false;
        };
        let log = &mut all[place];
        log.binary_search(&position).is_ok_and(|at| {
            log.remove(at);
            at == log.len()
        })
    }

    /// Takes a [`Kind::Stored`], as [`Registers::take_and_tell`] does.
    pub fn store(&mut self, record: &Record, replaced: &mut dyn FnMut(WriteId)) -> bool {
        let (Content::Registers(registers), Kind::Stored { key, version, .. }) =
            (&mut self.content, &record.kind)
        else {
            return false;
        };
        if registers.merges() {
            self.kinds[usize::from(matches!(version, Version::Dotted { .. }))].insert(*key);
        }
        registers.take_and_tell(record, replaced)
    }

    /// A replica has dropped the tombstone of a deletion.
    pub fn forget(&mut self, key: KeyId, deletion: Version) {
        if let Content::Registers(registers) = &mut self.content {
            registers.note_forgotten(key, deletion);
        }
    }

    /// A replica's disk loses everything with this record.
    pub fn wipe(&mut self, node: NodeId, record: &Record) {
        let first = self.place(node, KeyId(0));
        match &mut self.content {
            Content::Positions(all) => all[first..first + self.keys].fill(Vec::new()),
            Content::Registers(registers) => drop(registers.take(record)),
        }
    }

    fn place(&self, node: NodeId, key: KeyId) -> usize {
        usize::from(node.0) * self.keys + usize::from(key.0)
    }
}
