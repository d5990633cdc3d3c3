//! Acknowledged writes in a system with one log.

use crate::facts::{ReplicaLog, ReplicaLogs, wiped};
use crate::primitives::ids::{NodeId, PartitionId, Position, Version};
use crate::primitives::in_place::clone_in_place;
use crate::promise::monitors::no_acked_write_lost::{Acked, Finding};
use crate::scenario::Structure;
use crate::trace::{Kind, Record, Seq};

/// The acknowledged entries, and the logs that should hold them.
#[derive(Debug)]
pub(super) struct InLogs {
    /// By key.
    partition_by_key: Vec<PartitionId>,
    majority: usize,
    /// The nodes that are down, as bits.
    down: u16,
    logs: ReplicaLogs,
    partitions: Vec<Partition>,
    /// How many partitions are at risk.
    pub at_risk: usize,
}

clone_in_place!(InLogs: partition_by_key, majority, down, logs, partitions, at_risk);

/// What the monitor knows of a partition.
#[derive(Clone, Debug, Default)]
struct Partition {
    leader: Option<Leader>,
    /// What this leader had before its disk was lost or replaced.
    leader_had: ReplicaLog,
    /// The acknowledged entries that are not lost, in the order of the log.
    acked: Vec<Acked>,
    at_risk: bool,
}

/// The leader of the highest epoch so far.
#[derive(Clone, Copy, Debug)]
struct Leader {
    node: NodeId,
    epoch: u32,
    promoted: Seq,
}

impl InLogs {
    pub fn new(structure: &Structure) -> Self {
        InLogs {
            partition_by_key: structure.partition_by_key.clone(),
            majority: structure.majority(),
            down: 0,
            logs: ReplicaLogs::new(structure),
            partitions: vec![Partition::default(); structure.partitions.into()],
            at_risk: 0,
        }
    }

    pub fn observe(&mut self, what: &[Record], found: &mut Vec<Finding>) {
        let Record { seq, kind, .. } = &what[0];
        let wiped = wiped(kind);
        if let Some(node) = wiped {
            self.remember_log(node, kind);
        }
        what.iter().for_each(|record| self.logs.take(record));
        match *kind {
            Kind::Persisted {
                partition,
                position,
                ..
            } if self.newest(partition) == Some(position) => self.update_risk(partition),
            Kind::Discarded {
                partition,
                position,
                ..
            } => self.discard(partition, position, *seq, found),
            Kind::Promoted {
                node,
                partition,
                epoch,
                last,
            } => {
                let promoted = *seq;
                self.promote(
                    partition,
                    Leader {
                        node,
                        epoch,
                        promoted,
                    },
                    last,
                    found,
                );
            }
            Kind::Crashed { node, .. } | Kind::Restarted { node } | Kind::Restored { node, .. } => {
                match kind {
                    Kind::Crashed { .. } => self.down |= node.bit(),
                    Kind::Restarted { .. } => self.down &= !node.bit(),
                    _ => {}
                }
                for partition in (0..self.partitions.len() as u8).map(PartitionId) {
                    if wiped.is_some() {
                        self.lose_all_on_no_disk(partition, *seq, found);
                    }
                    self.update_risk(partition);
                }
            }
            _ => {}
        }
    }

    /// A client hears "done".
    pub fn acknowledge(&mut self, acked: Acked, found: &mut Vec<Finding>) {
        let Version::Log(position) = acked.version else {
            return;
        };
        let partition = self.partition_of(&acked);
        let promoted = self.promoted_without(&acked);
        if promoted.is_some() || self.logs.holders(partition, position) == 0 {
            found.push(Finding {
                promoted,
                ..Finding::on_no_disk(acked, acked.ended)
            });
            return;
        }
        let of = &mut self.partitions[usize::from(partition.0)];
        // Clients hear "done" almost in the order of the log, so the place is near the end.
        let is_before = |other: &Acked| other.position() <= Some(position);
        let before = of.acked.iter().rposition(is_before);
        // A repeated request for the same write is there already. It can be lost only once.
        if before.is_none_or(|before| of.acked[before].position() != Some(position)) {
            let place = before.map_or(0, |before| before + 1);
            of.acked.insert(place, acked);
            self.update_risk(partition);
        }
    }

    /// Watches an entry again that was on no disk, if one has it now. Returns whether one does.
    pub fn take_back(&mut self, acked: Acked, found: &mut Vec<Finding>) -> bool {
        let is_back = acked
            .position()
            .is_some_and(|position| self.logs.holders(self.partition_of(&acked), position) > 0);
        if is_back {
            self.acknowledge(acked, found);
        }
        is_back
    }

    /// The promotion of the leader, if it has a higher epoch than an entry and misses it.
    pub fn promoted_without(&self, acked: &Acked) -> Option<Seq> {
        let (partition, position) = (self.partition_of(acked), acked.position()?);
        let of = &self.partitions[usize::from(partition.0)];
        let leader = of.leader?;
        let misses = leader.epoch > position.epoch
            && !self.logs.of(partition)[usize::from(leader.node.0)].has(position)
            && !of.leader_had.has(position);
        misses.then_some(leader.promoted)
    }

    /// Whether a replica has an entry only in its memory.
    pub fn is_persisting(&self, node: NodeId, partition: PartitionId, position: Position) -> bool {
        let log = self.logs.of(partition).get(usize::from(node.0));
        log.is_some_and(|log| log.has(position) && !log.has_on_disk(position))
    }

    pub fn partition_of(&self, acked: &Acked) -> PartitionId {
        self.partition_by_key[usize::from(acked.key.0)]
    }

    /// When a leader of a higher epoch is promoted, all acknowledged entries that it misses are lost.
    fn promote(
        &mut self,
        partition: PartitionId,
        leader: Leader,
        last: Position,
        found: &mut Vec<Finding>,
    ) {
        let of = &mut self.partitions[usize::from(partition.0)];
        if of.leader.is_some_and(|other| other.epoch >= leader.epoch) {
            return;
        }
        of.leader = Some(leader);
        of.leader_had = ReplicaLog::default();
        let log = &self.logs.of(partition)[usize::from(leader.node.0)];
        let is_kept = |position: Position| position.index <= last.index && log.has(position);
        let lost = of
            .acked
            .extract_if(.., |acked| !acked.position().is_some_and(is_kept));
        found.extend(lost.map(|acked| Finding {
            promoted: Some(leader.promoted),
            ..Finding::on_no_disk(acked, leader.promoted)
        }));
        self.update_risk(partition);
    }

    /// A replica has discarded an entry. If that was the last disk with it, the entry is lost.
    fn discard(
        &mut self,
        partition: PartitionId,
        position: Position,
        at: Seq,
        found: &mut Vec<Finding>,
    ) {
        let acked = &mut self.partitions[usize::from(partition.0)].acked;
        if let Ok(place) = acked.binary_search_by_key(&Some(position), Acked::position) {
            if self.logs.holders(partition, position) == 0 {
                found.push(Finding::on_no_disk(acked.remove(place), at));
            }
            self.update_risk(partition);
        }
    }

    fn lose_all_on_no_disk(&mut self, partition: PartitionId, at: Seq, found: &mut Vec<Finding>) {
        let acked = &mut self.partitions[usize::from(partition.0)].acked;
        let is_kept = |position| self.logs.holders(partition, position) > 0;
        let lost = acked.extract_if(.., |acked| !acked.position().is_some_and(is_kept));
        found.extend(lost.map(|acked| Finding::on_no_disk(acked, at)));
    }

    /// A disk is about to be lost or replaced. If it is a leader's, the leader was still promoted with what it had.
    fn remember_log(&mut self, node: NodeId, by: &Kind) {
        for (of, logs) in self.partitions.iter_mut().zip(self.logs.partitions()) {
            if of.leader.is_some_and(|leader| leader.node == node)
                && of.leader_had.last_index() == 0
            {
                of.leader_had = logs[usize::from(node.0)].clone();
                if let Kind::Crashed { .. } = by {
                    of.leader_had.lose_memory();
                }
            }
        }
    }

    fn update_risk(&mut self, partition: PartitionId) {
        let logs = self.logs.of(partition);
        let at_risk = self.newest(partition).is_some_and(|position| {
            let lacking = (0..logs.len()).filter(|node| !logs[*node].has_on_disk(position));
            let lacking = lacking.fold(0_u16, |bits, node| bits | 1 << node);
            let holders = logs.len() - lacking.count_ones() as usize;
            logs.len() > 1
                && ((lacking & !self.down).count_ones() as usize >= self.majority || holders <= 1)
        });
        let of = &mut self.partitions[usize::from(partition.0)];
        self.at_risk = self.at_risk + usize::from(at_risk) - usize::from(of.at_risk);
        of.at_risk = at_risk;
    }

    /// The newest acknowledged entry.
    fn newest(&self, partition: PartitionId) -> Option<Position> {
        self.partitions[usize::from(partition.0)]
            .acked
            .last()?
            .position()
    }
}
