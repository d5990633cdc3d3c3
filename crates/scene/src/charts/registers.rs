//! How far each replica is behind if there is no single log: what other replicas have on their disks and it lacks.

use replication::facts::{Registers, grown, wiped};
use replication::primitives::ids::{KeyId, NodeId, Version, WriteId};
use replication::scenario::Structure;
use replication::trace::{Action, Kind, Record};

use super::lag::Behind;

/// The lag of all replicas.
#[derive(Clone, Debug)]
pub(super) struct RegisterLag {
    disks: Registers,
    /// By key and node, what it lacks of the key.
    lacks: Vec<Vec<Behind>>,
    /// By write, when it was invoked.
    invoked_us: Vec<u64>,
}

impl RegisterLag {
    pub fn new(structure: &Structure) -> Self {
        RegisterLag {
            disks: Registers::new(structure),
            lacks: vec![vec![Behind::default(); structure.nodes.into()]; structure.keys.into()],
            invoked_us: Vec::new(),
        }
    }

    /// Takes in a record. Returns whether the lag of any replica may have changed.
    pub fn take(&mut self, record: &Record) -> bool {
        self.disks.take(record);
        match record.kind {
            Kind::Invoked {
                action: Action::Write { write, .. },
                ..
            } => {
                *grown(&mut self.invoked_us, write.0 as usize) = record.at.0;
                return false;
            }
            Kind::Stored { key, .. } | Kind::TombstoneGone { key, .. } => self.compare(key),
            _ if wiped(&record.kind).is_some() => {
                self.disks.keys().for_each(|key| self.compare(key))
            }
            _ => return false,
        }
        true
    }

    /// How far a replica is behind, over all keys.
    pub fn behind(&self, node: usize) -> Behind {
        let mut total = Behind::default();
        for lacks in &self.lacks {
            total.add(lacks[node]);
        }
        total
    }

    /// How many replicas have a version.
    pub fn holders(&self, key: KeyId, version: Version) -> usize {
        let has = |node: &NodeId| has(&self.disks, *node, key, &version);
        self.disks.copies(key).filter(has).count()
    }

    /// Computes again what each copy of a key lacks.
    fn compare(&mut self, key: KeyId) {
        let disks = &self.disks;
        for node in disks.copies(key) {
            let mut lacking: Vec<WriteId> = Vec::new();
            for theirs in disks.copies(key).flat_map(|other| disks.held(other, key)) {
                if !has(disks, node, key, &theirs.version) && !lacking.contains(&theirs.write) {
                    lacking.push(theirs.write);
                }
            }
            let began_us = |write: &WriteId| self.invoked_us.get(write.0 as usize).copied();
            self.lacks[usize::from(key.0)][usize::from(node.0)] = Behind {
                entries: lacking.len() as u32,
                since_us: lacking.iter().filter_map(began_us).min(),
            };
        }
    }
}

/// Whether a replica has a version or one that supersedes it. It has a forgotten deletion as long as it has no value.
fn has(disks: &Registers, node: NodeId, key: KeyId, version: &Version) -> bool {
    disks.holds(node, key, version) || disks.is_deleted(node, key, version)
}
