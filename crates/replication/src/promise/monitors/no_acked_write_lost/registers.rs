//! Acknowledged writes in a system without one log.

use crate::facts::{Frontier, Registers, Versioned, grown, wiped};
use crate::primitives::ids::{KeyId, KeySet, NodeId, Value, Vector, Version};
use crate::primitives::in_place::clone_in_place;
use crate::promise::monitors::no_acked_write_lost::{Acked, Finding};
use crate::scenario::Scenario;
use crate::trace::{Kind, Record, Seq};

/// The newest acknowledged versions, and the disks that should hold them.
#[derive(Debug)]
pub(super) struct InRegisters {
    nodes: u8,
    has_copies: bool,
    pub disks: Registers,
    /// The keys that have a first value.
    with_first_value: KeySet,
    /// By node: the keys whose first value it has replaced, or lost with its disk, as bits.
    overwritten: [u32; Vector::NODES],
    /// By key.
    newest: Vec<Frontier<Watched>>,
    /// By write, if the last to arrive wins: the replicas that it has reached, as bits.
    reached: Vec<u16>,
    is_resting: bool,
    /// The keys that are at risk.
    pub at_risk: KeySet,
}

clone_in_place!(InRegisters: nodes, has_copies, disks, with_first_value, overwritten, newest, reached, is_resting, at_risk);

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
            with_first_value: keys
                .filter(|key| scenario.first_value(*key) != Value::Absent)
                .collect(),
            overwritten: [0; Vector::NODES],
            nodes: structure.nodes,
            has_copies: structure.copies > 1,
            disks: Registers::new(structure),
            newest: vec![Frontier::default(); structure.keys.into()],
            reached: Vec::new(),
            is_resting: false,
            at_risk: KeySet::default(),
        }
    }

    pub fn observe(&mut self, what: &[Record], found: &mut Vec<Finding>) {
        let mut went_back = false;
        for record in what {
            went_back |= self.disks.take(record);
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
                        *grown(&mut self.reached, write.0 as usize) |= node.bit();
                    }
                }
                Kind::Crashed {
                    node,
                    disk_lost: true,
                } if node.0 < self.nodes => self.overwritten[usize::from(node.0)] = u32::MAX,
                _ => {}
            }
        }
        let seq = what[0].seq;
        match what[0].kind {
            Kind::Rested { .. } if !self.reached.is_empty() => {
                self.is_resting = true;
                self.disks
                    .keys()
                    .for_each(|key| self.check(key, seq, found));
                self.is_resting = false;
            }
            // After a deletion was forgotten, any value that comes may be an older one.
            Kind::Stored { key, .. } if went_back || self.disks.last_forgotten(key).is_some() => {
                self.check(key, seq, found)
            }
            Kind::Stored { key, .. } | Kind::HintKept { key, .. } => self.update_risk(key),
            Kind::TombstoneGone { key, .. } | Kind::HintGone { key, .. } => {
                self.check(key, seq, found)
            }
            _ if wiped(&what[0].kind).is_some() => self
                .disks
                .keys()
                .for_each(|key| self.check(key, seq, found)),
            _ => {}
        }
    }

    /// A client hears "done".
    pub fn acknowledge(&mut self, acked: Acked, found: &mut Vec<Finding>) {
        let is_lost = false;
        if self.newest[usize::from(acked.key.0)].insert(Watched { acked, is_lost }) {
            self.check(acked.key, acked.ended, found);
        }
    }

    /// Watches a version again that was on no disk, if one has it now. Returns whether one does, or it was replaced.
    pub fn take_back(&mut self, acked: &Acked) -> bool {
        let is_back = self.holders(acked).next().is_some();
        let newest = &mut self.newest[usize::from(acked.key.0)];
        let Some(place) = newest
            .iter()
            .position(|watched| watched.acked.write == acked.write)
        else {
            return true;
        };
        newest.get_mut(place).is_lost = !is_back;
        self.update_risk(acked.key);
        is_back
    }

    /// An acknowledged version is lost when no disk has it any more.
    fn check(&mut self, key: KeyId, at: Seq, found: &mut Vec<Finding>) {
        for place in 0..self.newest[usize::from(key.0)].len() {
            let Watched { acked, is_lost } = self.newest[usize::from(key.0)][place];
            if is_lost || self.holders(&acked).next().is_some() || self.may_travel(&acked) {
                continue;
            }
            let forgotten = self.disks.last_forgotten(key);
            let is_forgotten = forgotten.is_some_and(|last| last.covers(&acked.version));
            let older = self.any_on_disk(key).filter(|_| is_forgotten);
            if is_forgotten && older.is_none() && !self.has_first_value(key) {
                continue; // The deletion still has its effect: the key has no value.
            }
            self.newest[usize::from(key.0)].get_mut(place).is_lost = true;
            found.push(Finding {
                older,
                ..Finding::on_no_disk(acked, at)
            });
        }
        self.update_risk(key);
    }

    /// Whether the write may still arrive at a copy, and win there.
    fn may_travel(&self, acked: &Acked) -> bool {
        let reached = self.reached.get(acked.write.0 as usize);
        let mut copies = self.disks.copies(acked.key);
        !self.is_resting
            && reached.is_some_and(|reached| copies.any(|node| reached & node.bit() == 0))
    }

    /// Whether some copy still has the key's first value.
    fn has_first_value(&self, key: KeyId) -> bool {
        let mut copies = self.disks.copies(key);
        copies.any(|copy| {
            (self.with_first_value.0 & !self.overwritten[usize::from(copy.0)]) >> key.0 & 1 == 1
        })
    }

    /// A version that some disk holds for a key, if any does.
    fn any_on_disk(&self, key: KeyId) -> Option<(NodeId, Version)> {
        let mut nodes = (0..self.nodes).map(NodeId);
        nodes.find_map(|node| Some((node, self.disks.held(node, key).first()?.version)))
    }

    fn update_risk(&mut self, key: KeyId) {
        let mut newest = self.newest[usize::from(key.0)].iter();
        let at_risk = self.has_copies
            && newest.any(|one| !one.is_lost && self.holders(&one.acked).take(2).count() == 1);
        self.at_risk.0 = self.at_risk.0 & !(1 << key.0) | u32::from(at_risk) << key.0;
    }

    /// The nodes whose disks hold the write, a hint for it, or a version that supersedes it.
    fn holders(&self, acked: &Acked) -> impl Iterator<Item = NodeId> {
        (0..self.nodes).map(NodeId).filter(|node| {
            self.disks.holds(*node, acked.key, &acked.version)
                || self.disks.has_hint(*node, acked.write)
        })
    }
}
