//! Finds lost acknowledged writes in a system with many leaders or none, where each replica stores versions of each key.
//!
//! A version is lost when no disk has it, a hint for it, or a version that supersedes it.
//! A *hint* is a write that a node keeps for another replica. A deletion is *forgotten* once a replica has dropped its tombstone.
//! The cluster *rests* when nothing will change by itself any more. A `Finding` reports a lost write.

use crate::facts::{Frontier, Registers, Versioned, get_or_grow, wiped_node};
use crate::primitives::ids::{KeyId, KeySet, NodeId, Value, Vector, Version};
use crate::primitives::in_place::clone_in_place;
use crate::promise::monitors::no_acked_write_lost::{Acked, Finding};
use crate::scenario::Scenario;
use crate::trace::{Kind, Record, Seq};

/// The newest acknowledged versions, and the disks that should hold them.
#[derive(Debug)]
pub(super) struct InRegisters {
    nodes: u8,
    is_replicated: bool,
    pub disks: Registers,
    /// The keys that have a value before any write.
    keys_with_start_value: KeySet,
    /// By node: the keys whose start value it has replaced, or lost with its disk, as bits.
    overwritten: [u32; Vector::NODES],
    /// By key: the acknowledged versions that no other acknowledged version supersedes.
    newest: Vec<Frontier<Watched>>,
    /// By write id: the replicas that the write has reached, as bits. Used only if conflicts go to the last write to arrive.
    reached: Vec<u16>,
    /// Set during the check at a rest of the cluster, when no write is on its way any more.
    is_resting: bool,
    /// The keys with an acknowledged version that only one of several copies holds.
    pub keys_at_risk: KeySet,
}

clone_in_place!(InRegisters: nodes, is_replicated, disks, keys_with_start_value, overwritten, newest, reached,
    is_resting, keys_at_risk);

#[derive(Clone, Copy, Debug)]
struct Watched {
    acked: Acked,
    is_lost: bool,
}

impl Versioned for Watched {
    fn version(&self) -> &Version {
        &self.acked.version
    }
}

impl InRegisters {
    pub fn new(scenario: &Scenario) -> Self {
        let structure = &scenario.structure;
        let keys = (0..structure.keys).map(KeyId);
        InRegisters {
            keys_with_start_value: keys
                .filter(|key| scenario.first_value(*key) != Value::Absent)
                .collect(),
            overwritten: [0; Vector::NODES],
            nodes: structure.nodes,
            is_replicated: structure.copies > 1,
            disks: Registers::new(structure),
            newest: vec![Frontier::default(); structure.keys.into()],
            reached: Vec::new(),
            is_resting: false,
            keys_at_risk: KeySet::default(),
        }
    }

    pub fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let mut rolled_back = false;
        for record in records {
            // Whether an older version has replaced a newer one.
            rolled_back |= self.disks.observe(record);
            match record.kind {
                Kind::Stored {
                    node,
                    key,
                    version,
                    write,
                    ..
                } => {
                    self.overwritten[usize::from(node.0)] |= 1 << key.0;
                    if version.wins_by_arrival() {
                        *get_or_grow(&mut self.reached, write.0 as usize) |= node.bit();
                    }
                }
                // A replica that loses its disk loses the start values of all keys. Nodes with higher numbers are no replicas.
                Kind::Crashed {
                    node,
                    disk_lost: true,
                } if node.0 < self.nodes => self.overwritten[usize::from(node.0)] = u32::MAX,
                _ => {}
            }
        }
        let seq = records[0].seq;
        match records[0].kind {
            // If the last write to arrive wins, some losses are certain only once nothing is on its way.
            Kind::Rested { .. } if !self.reached.is_empty() => {
                self.is_resting = true;
                self.check_all(seq, findings);
                self.is_resting = false;
            }
            // After a deletion was forgotten, any value that comes may be an older one.
            Kind::Stored { key, .. } if rolled_back || self.disks.last_forgotten(key).is_some() => {
                self.check(key, seq, findings)
            }
            Kind::Stored { key, .. } | Kind::HintKept { key, .. } => self.update_risk(key),
            Kind::TombstoneGone { key, .. } | Kind::HintGone { key, .. } => {
                self.check(key, seq, findings)
            }
            _ if wiped_node(&records[0].kind).is_some() => self.check_all(seq, findings),
            _ => {}
        }
    }

    /// Starts to watch a version whose acknowledgement has reached its client.
    pub fn acknowledge(&mut self, acked: Acked, findings: &mut Vec<Finding>) {
        let is_lost = false;
        if self.newest[usize::from(acked.key.0)].insert(Watched { acked, is_lost }) {
            self.check(acked.key, acked.ended, findings);
        }
    }

    /// Takes a version that was on no disk. If some disk has it now, watches it again and returns true. Also returns true if a newer
    /// acknowledged version has replaced it.
    pub fn resume_watching(&mut self, acked: &Acked) -> bool {
        let is_on_disk = self.holders(acked).next().is_some();
        let newest = &mut self.newest[usize::from(acked.key.0)];
        let Some(index) = newest
            .iter()
            .position(|watched| watched.acked.write == acked.write)
        else {
            return true;
        };
        newest.get_mut(index).is_lost = !is_on_disk;
        self.update_risk(acked.key);
        is_on_disk
    }

    fn check_all(&mut self, at: Seq, findings: &mut Vec<Finding>) {
        for key in self.disks.keys() {
            self.check(key, at, findings);
        }
    }

    /// Reports the acknowledged versions of a key that no disk has any more.
    fn check(&mut self, key: KeyId, at: Seq, findings: &mut Vec<Finding>) {
        for index in 0..self.newest[usize::from(key.0)].len() {
            let Watched { acked, is_lost } = self.newest[usize::from(key.0)][index];
            if is_lost || self.holders(&acked).next().is_some() || self.may_still_arrive(&acked) {
                continue;
            }
            let forgotten = self.disks.last_forgotten(key);
            let is_forgotten = forgotten.is_some_and(|last| last.covers(&acked.version));
            let older = if is_forgotten {
                self.any_on_disk(key)
            } else {
                None
            };
            if is_forgotten && older.is_none() && !self.has_start_value(key) {
                continue; // The deletion still has its effect: the key has no value.
            }
            self.newest[usize::from(key.0)].get_mut(index).is_lost = true;
            findings.push(Finding {
                older,
                ..Finding::on_no_disk(acked, at)
            });
        }
        self.update_risk(key);
    }

    /// Whether the write may still arrive at a copy, and win there.
    fn may_still_arrive(&self, acked: &Acked) -> bool {
        let reached = self.reached.get(acked.write.0 as usize);
        let mut copies = self.disks.copies(acked.key);
        !self.is_resting
            && reached.is_some_and(|reached| copies.any(|node| reached & node.bit() == 0))
    }

    /// Whether some copy still has the key's start value.
    fn has_start_value(&self, key: KeyId) -> bool {
        let mut copies = self.disks.copies(key);
        self.keys_with_start_value.contains(key)
            && copies.any(|copy| !KeySet(self.overwritten[usize::from(copy.0)]).contains(key))
    }

    /// A version that some disk holds for a key, if any does.
    fn any_on_disk(&self, key: KeyId) -> Option<(NodeId, Version)> {
        let mut nodes = (0..self.nodes).map(NodeId);
        nodes.find_map(|node| Some((node, self.disks.held(node, key).first()?.version)))
    }

    fn update_risk(&mut self, key: KeyId) {
        let mut newest = self.newest[usize::from(key.0)].iter();
        let at_risk = self.is_replicated
            && newest.any(|watched| {
                !watched.is_lost && self.holders(&watched.acked).take(2).count() == 1
            });
        // Sets or clears the key's bit.
        self.keys_at_risk.0 = self.keys_at_risk.0 & !(1 << key.0) | u32::from(at_risk) << key.0;
    }

    /// The nodes whose disks hold the write, a hint for it, or a version that supersedes it.
    fn holders(&self, acked: &Acked) -> impl Iterator<Item = NodeId> {
        (0..self.nodes).map(NodeId).filter(|node| {
            self.disks.holds(*node, acked.key, &acked.version)
                || self.disks.has_hint(*node, acked.write)
        })
    }
}
