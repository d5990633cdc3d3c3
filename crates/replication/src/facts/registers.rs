//! Reconstructs from the trace what each replica's disk holds for each key, in systems without one log (leaderless and multi-leader).
//!
//! A replica holds a version once it is on the replica's own disk, and keeps it through a crash.
//! *Siblings* are concurrent versions of a key. A *tombstone* marks a deletion, until the replica drops it. A *hint* is a write that
//! a node keeps for another, its *home* replica. A *dot* names a write by its node and that node's counter.

use smallvec::SmallVec;

use super::{get_or_grow, wiped_node};
use crate::primitives::ids::{KeyId, NodeId, Vector, Version, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::scenario::{Conflicts, ProtocolKind, Structure};
use crate::trace::{Kind, Record, Seq};

/// The disks of all replicas.
#[derive(Debug)]
pub struct Registers {
    /// By node and key: one version or all siblings, in the order of their writes.
    held: Vec<SmallVec<Stored, 1>>,
    /// By node and key. Empty unless the system resolves conflicts by merging values.
    merged: Vec<Merged>,
    keys: Vec<KeyState>,
    /// Hinted handoff, by write and node: the home replicas for which that node keeps the write, as bits.
    hints: Vec<[u16; Vector::NODES]>,
}

clone_in_place!(Registers: held, merged, keys, hints);

/// A version on a disk.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Stored {
    /// The version.
    pub version: Version,
    /// The write that made the version.
    pub write: WriteId,
    /// The record that put the version on the disk.
    pub seq: Seq,
}

/// A value that is merged from all writes to its key. None of them replaces another.
#[derive(Clone, Debug, Default)]
pub(crate) struct Merged {
    /// In the order of their writes.
    pub parts: Vec<Stored>,
    /// The dots of all parts.
    pub dots: Vector,
}

#[derive(Clone, Debug)]
struct KeyState {
    /// The replicas that store the key, as bits.
    replicas: u16,
    /// The deletions whose tombstone some replica has dropped. The newest is the last.
    purged_deletions: Vec<Version>,
}

impl Registers {
    /// Empty disks.
    pub fn new(structure: &Structure) -> Self {
        let slot_count = usize::from(structure.nodes) * usize::from(structure.keys);
        let merges =
            structure.kind == ProtocolKind::MultiLeader && structure.conflicts == Conflicts::Merge;
        let key = |key| KeyState {
            replicas: structure
                .copies_of(KeyId(key))
                .fold(0, |bits, node| bits | node.bit()),
            purged_deletions: Vec::new(),
        };
        Registers {
            held: vec![SmallVec::new(); slot_count],
            merged: vec![Merged::default(); if merges { slot_count } else { 0 }],
            keys: (0..structure.keys).map(key).collect(),
            hints: Vec::new(),
        }
    }

    /// Updates the disks with the next record of the trace. Returns whether an older version replaced a newer one.
    pub fn observe(&mut self, record: &Record) -> bool {
        self.observe_with(record, &mut |_| ())
    }

    /// As [`Registers::observe`], and calls `on_replaced` for each write that a new version replaces.
    pub(crate) fn observe_with(
        &mut self,
        record: &Record,
        on_replaced: &mut dyn FnMut(WriteId),
    ) -> bool {
        match record.kind {
            Kind::Stored {
                node,
                key,
                version,
                write,
                // A version that lost against the stored one changes nothing.
                newest: true,
            } => {
                let seq = record.seq;
                return self.store(
                    self.slot(node, key),
                    Stored {
                        version,
                        write,
                        seq,
                    },
                    on_replaced,
                );
            }
            Kind::TombstoneGone {
                node, key, version, ..
            } => {
                let slot = self.slot(node, key);
                self.held[slot].retain(|held| held.version != version);
                self.note_forgotten(key, version);
            }
            Kind::HintKept {
                node, home, write, ..
            } => *self.hint_homes_mut(node, write) |= home.bit(),
            Kind::HintGone {
                node, home, write, ..
            } => *self.hint_homes_mut(node, write) &= !home.bit(),
            _ => {
                if let Some(node) = wiped_node(&record.kind) {
                    self.wipe(node);
                }
            }
        }
        false
    }

    /// Notes that some replica has dropped the tombstone of a deletion, and changes no disk.
    pub(crate) fn note_forgotten(&mut self, key: KeyId, deletion: Version) {
        let purged_deletions = &mut self.keys[usize::from(key.0)].purged_deletions;
        let newer_count = purged_deletions
            .iter()
            .rev()
            .take_while(|other| other.covers(&deletion))
            .count();
        let index = purged_deletions.len() - newer_count;
        if purged_deletions.get(index) != Some(&deletion) {
            purged_deletions.insert(index, deletion);
        }
    }

    /// All keys.
    pub fn keys(&self) -> impl Iterator<Item = KeyId> + use<> {
        (0..self.keys.len() as u8).map(KeyId)
    }

    /// The replicas that store a key, in order.
    pub fn copies(&self, key: KeyId) -> impl Iterator<Item = NodeId> + Clone + use<> {
        let copies = self.keys[usize::from(key.0)].replicas;
        // All nodes up to the highest bit that is set.
        let nodes = 0..(u16::BITS - copies.leading_zeros()) as u8;
        nodes
            .filter(move |node| copies >> node & 1 == 1)
            .map(NodeId)
    }

    /// The versions of a key on a disk that no other one there supersedes.
    pub fn held(&self, node: NodeId, key: KeyId) -> &[Stored] {
        &self.held[self.slot(node, key)]
    }

    /// Whether a disk holds a version, or one that supersedes it.
    pub fn holds(&self, node: NodeId, key: KeyId, version: &Version) -> bool {
        self.held(node, key)
            .iter()
            .any(|held| held.version.covers(version))
    }

    /// Whether the version is a deletion whose tombstone some replica has dropped, and this disk has nothing of the key. Then the key
    /// is deleted here, whether or not the disk ever had the tombstone.
    pub fn is_deleted(&self, node: NodeId, key: KeyId, version: &Version) -> bool {
        self.held(node, key).is_empty()
            && self.keys[usize::from(key.0)]
                .purged_deletions
                .contains(version)
    }

    /// The newest deletion of a key whose tombstone some replica has dropped.
    pub(crate) fn last_forgotten(&self, key: KeyId) -> Option<&Version> {
        self.keys[usize::from(key.0)].purged_deletions.last()
    }

    /// The merged value on a disk; `None` in a system that merges nothing.
    pub(crate) fn merged(&self, node: NodeId, key: KeyId) -> Option<&Merged> {
        self.merged.get(self.slot(node, key))
    }

    /// Whether values may be merged from all writes to their key.
    pub(crate) fn merges(&self) -> bool {
        !self.merged.is_empty()
    }

    /// Whether a disk keeps a write for another replica.
    pub(crate) fn has_hint(&self, node: NodeId, write: WriteId) -> bool {
        let homes = self.hints.get(write.0 as usize);
        homes.is_some_and(|homes| homes[usize::from(node.0)] != 0)
    }

    /// Whether no disk holds a version.
    pub(crate) fn is_empty(&self) -> bool {
        self.held.iter().all(SmallVec::is_empty)
    }

    /// Returns whether an older version replaced a newer one.
    fn store(&mut self, slot: usize, new: Stored, on_replaced: &mut dyn FnMut(WriteId)) -> bool {
        let held = &mut self.held[slot];
        let mut regressed = false;
        if let (Some(merged), Version::Dotted { dot, .. }) =
            (self.merged.get_mut(slot), new.version)
        {
            merged.dots.cover(dot);
            // Parts mostly come in order.
            let later = merged
                .parts
                .iter()
                .rev()
                .take_while(|part| part.write >= new.write);
            merged.parts.insert(merged.parts.len() - later.count(), new);
            // A part may arrive after one whose writer had seen it.
            if held.iter().any(|old| old.version.covers(&new.version)) {
                return false;
            }
            held.retain(|old| !new.version.covers(&old.version));
        } else {
            held.retain(|old| {
                let is_newer = new.version.covers(&old.version);
                let is_replaced = is_newer || old.version.covers(&new.version);
                if is_replaced {
                    regressed |= !is_newer || loses_history(&new.version, &old.version);
                    on_replaced(old.write);
                }
                !is_replaced
            });
        }
        held.insert(held.partition_point(|old| old.write < new.write), new);
        regressed
    }

    fn wipe(&mut self, node: NodeId) {
        let first = self.slot(node, KeyId(0));
        let slots = first..first + self.keys.len();
        // A proxy has no disk.
        self.held
            .get_mut(slots.clone())
            .unwrap_or_default()
            .fill(SmallVec::new());
        self.merged
            .get_mut(slots)
            .unwrap_or_default()
            .fill(Merged::default());
        for homes in &mut self.hints {
            homes[usize::from(node.0)] = 0;
        }
    }

    fn hint_homes_mut(&mut self, node: NodeId, write: WriteId) -> &mut u16 {
        &mut get_or_grow(&mut self.hints, write.0 as usize)[usize::from(node.0)]
    }

    fn slot(&self, node: NodeId, key: KeyId) -> usize {
        usize::from(node.0) * self.keys.len() + usize::from(key.0)
    }
}

/// Whether a newer version has not seen everything that the older one had seen. Real replicas never make such
/// versions.
fn loses_history(newer: &Version, older: &Version) -> bool {
    match (newer, older) {
        (
            Version::Dotted { seen, .. },
            Version::Dotted {
                seen: older_seen, ..
            },
        ) => newer != older && !seen.covers_all(older_seen),
        _ => false,
    }
}
