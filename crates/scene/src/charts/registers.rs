//! Computes each replica's replication lag from a run's trace, for protocols without a single log.
//!
//! A replica is behind by the writes that other replicas have on their disks and it lacks. A *register* is what a replica stores
//! for one key: its newest version, or several concurrent ones.

use replication::facts::{Registers, get_or_grow, wiped_node};
use replication::primitives::ids::{KeyId, NodeId, Version, WriteId};
use replication::scenario::Structure;
use replication::trace::{Action, Kind, Record};

use super::lag::Lag;

/// Tracks the lag of all replicas.
#[derive(Clone, Debug)]
pub(super) struct RegisterLag {
    disks: Registers,
    /// Indexed by key, and then by node.
    lags: Vec<Vec<Lag>>,
    /// When each write was invoked, indexed by its ID.
    invoked_us: Vec<u64>,
}

impl RegisterLag {
    pub fn new(structure: &Structure) -> Self {
        RegisterLag {
            disks: Registers::new(structure),
            lags: vec![vec![Lag::default(); structure.nodes.into()]; structure.keys.into()],
            invoked_us: Vec::new(),
        }
    }

    /// Processes the next record of the trace. Returns whether the lag of any replica may have changed.
    pub fn apply(&mut self, record: &Record) -> bool {
        self.disks.observe(record);
        match record.kind {
            Kind::Invoked {
                action: Action::Write { write, .. },
                ..
            } => {
                *get_or_grow(&mut self.invoked_us, write.0 as usize) = record.at.0;
                return false;
            }
            Kind::Stored { key, .. } | Kind::TombstoneGone { key, .. } => self.recompute(key),
            // A node has lost all that was on its disk.
            _ if wiped_node(&record.kind).is_some() => {
                self.disks.keys().for_each(|key| self.recompute(key))
            }
            _ => return false,
        }
        true
    }

    /// Returns a replica's lag, over all keys.
    pub fn lag(&self, node: usize) -> Lag {
        let mut total = Lag::default();
        for key_lags in &self.lags {
            total.add(key_lags[node]);
        }
        total
    }

    /// Returns how many replicas have a version.
    pub fn holders(&self, key: KeyId, version: Version) -> usize {
        let is_holder = |node: &NodeId| has_version(&self.disks, *node, key, &version);
        self.disks.copies(key).filter(is_holder).count()
    }

    /// Recomputes the lag of each replica of a key.
    fn recompute(&mut self, key: KeyId) {
        let disks = &self.disks;
        for node in disks.copies(key) {
            let mut missing: Vec<WriteId> = Vec::new();
            for stored in disks.copies(key).flat_map(|other| disks.held(other, key)) {
                if !has_version(disks, node, key, &stored.version)
                    && !missing.contains(&stored.write)
                {
                    missing.push(stored.write);
                }
            }
            let invoked_us = |write: &WriteId| self.invoked_us.get(write.0 as usize).copied();
            self.lags[usize::from(key.0)][usize::from(node.0)] = Lag {
                entries: missing.len() as u32,
                since_us: missing.iter().filter_map(invoked_us).min(),
            };
        }
    }
}

/// Whether a replica has a version or one that supersedes it. If the version is a deletion and the replica has dropped its
/// tombstone, the replica still counts as having it while the key has no value there.
fn has_version(disks: &Registers, node: NodeId, key: KeyId, version: &Version) -> bool {
    disks.holds(node, key, version) || disks.is_deleted(node, key, version)
}
