//! Finds lost acknowledged writes in a system with a single leader, where each write is an entry in a partition's log.
//!
//! An entry is lost when a leader of a higher epoch is promoted without it, or when no disk has it any more.
//! An *epoch* numbers the terms of leaders, and a `Seq` is the number of a trace record. A partition is *at risk* if one more crash
//! could lose an acknowledged entry. A disk is *wiped* if it is lost, or replaced by a backup. A `Finding` reports a lost write.

use crate::facts::{ReplicaLog, ReplicaLogs, wiped_node};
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
    pub partitions_at_risk: usize,
}

clone_in_place!(InLogs: partition_by_key, majority, down, logs, partitions, partitions_at_risk);

/// What the monitor knows of a partition.
#[derive(Clone, Debug, Default)]
struct Partition {
    leader: Option<Leader>,
    /// The leader's log before its disk was lost or replaced.
    leader_log_before_wipe: ReplicaLog,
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
            partitions_at_risk: 0,
        }
    }

    pub fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let Record { seq, kind, .. } = &records[0];
        let wiped = wiped_node(kind);
        if let Some(node) = wiped {
            self.save_leader_log(node, kind);
        }
        for record in records {
            self.logs.observe(record);
        }
        match *kind {
            Kind::Persisted {
                partition,
                position,
                ..
            } if self.newest_acked(partition) == Some(position) => self.update_risk(partition),
            Kind::Discarded {
                partition,
                position,
                ..
            } => self.discard(partition, position, *seq, findings),
            Kind::Promoted {
                node,
                partition,
                epoch,
                last,
            } => {
                let leader = Leader {
                    node,
                    epoch,
                    promoted: *seq,
                };
                self.promote(partition, leader, last, findings);
            }
            Kind::Crashed { node, .. } | Kind::Restarted { node } | Kind::Restored { node, .. } => {
                match kind {
                    Kind::Crashed { .. } => self.down |= node.bit(),
                    Kind::Restarted { .. } => self.down &= !node.bit(),
                    _ => {}
                }
                for partition in (0..self.partitions.len() as u8).map(PartitionId) {
                    if wiped.is_some() {
                        self.report_entries_on_no_disk(partition, *seq, findings);
                    }
                    self.update_risk(partition);
                }
            }
            _ => {}
        }
    }

    /// Starts to watch an entry whose acknowledgement has reached its client, or reports it if it is already lost.
    pub fn acknowledge(&mut self, acked: Acked, findings: &mut Vec<Finding>) {
        let Version::Log(position) = acked.version else {
            return;
        };
        let partition = self.partition_of(&acked);
        let promoted = self.promoted_without(&acked);
        if promoted.is_some() || self.logs.holders(partition, position) == 0 {
            findings.push(Finding {
                promoted,
                ..Finding::on_no_disk(acked, acked.ended)
            });
            return;
        }
        let state = &mut self.partitions[usize::from(partition.0)];
        // Acknowledgements reach clients almost in the order of the log, so the search begins at the end.
        let is_before = |other: &Acked| other.position() <= Some(position);
        let before = state.acked.iter().rposition(is_before);
        // A retry of a write has the same position, and is not added again. So the write can be lost only once.
        let is_new = before.is_none_or(|before| state.acked[before].position() != Some(position));
        if is_new {
            let index = before.map_or(0, |before| before + 1);
            state.acked.insert(index, acked);
            self.update_risk(partition);
        }
    }

    /// Takes an entry that was on no disk. If some disk has it now, watches it again and returns true.
    pub fn resume_watching(&mut self, acked: Acked, findings: &mut Vec<Finding>) -> bool {
        let is_on_disk = acked
            .position()
            .is_some_and(|position| self.logs.holders(self.partition_of(&acked), position) > 0);
        if is_on_disk {
            self.acknowledge(acked, findings);
        }
        is_on_disk
    }

    /// The record that promoted the current leader, if that leader has a higher epoch than the entry and lacks it.
    pub fn promoted_without(&self, acked: &Acked) -> Option<Seq> {
        let (partition, position) = (self.partition_of(acked), acked.position()?);
        let state = &self.partitions[usize::from(partition.0)];
        let leader = state.leader?;
        let misses = leader.epoch > position.epoch
            && !self.logs.for_partition(partition)[usize::from(leader.node.0)].has(position)
            && !state.leader_log_before_wipe.has(position);
        misses.then_some(leader.promoted)
    }

    /// Whether a replica has an entry only in its memory.
    pub fn is_persisting(&self, node: NodeId, partition: PartitionId, position: Position) -> bool {
        let log = self.logs.for_partition(partition).get(usize::from(node.0));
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
        findings: &mut Vec<Finding>,
    ) {
        let state = &mut self.partitions[usize::from(partition.0)];
        if state
            .leader
            .is_some_and(|other| other.epoch >= leader.epoch)
        {
            return;
        }
        state.leader = Some(leader);
        state.leader_log_before_wipe = ReplicaLog::default();
        let log = &self.logs.for_partition(partition)[usize::from(leader.node.0)];
        let is_kept = |position: Position| position.index <= last.index && log.has(position);
        let lost = state
            .acked
            .extract_if(.., |acked| !acked.position().is_some_and(is_kept));
        findings.extend(lost.map(|acked| Finding {
            promoted: Some(leader.promoted),
            ..Finding::on_no_disk(acked, leader.promoted)
        }));
        self.update_risk(partition);
    }

    /// Handles an entry that a replica has discarded. If that was the last disk with it, the entry is lost.
    fn discard(
        &mut self,
        partition: PartitionId,
        position: Position,
        at: Seq,
        findings: &mut Vec<Finding>,
    ) {
        let acked = &mut self.partitions[usize::from(partition.0)].acked;
        if let Ok(index) = acked.binary_search_by_key(&Some(position), Acked::position) {
            if self.logs.holders(partition, position) == 0 {
                findings.push(Finding::on_no_disk(acked.remove(index), at));
            }
            self.update_risk(partition);
        }
    }

    fn report_entries_on_no_disk(
        &mut self,
        partition: PartitionId,
        at: Seq,
        findings: &mut Vec<Finding>,
    ) {
        let acked = &mut self.partitions[usize::from(partition.0)].acked;
        let is_kept = |position| self.logs.holders(partition, position) > 0;
        let lost = acked.extract_if(.., |acked| !acked.position().is_some_and(is_kept));
        findings.extend(lost.map(|acked| Finding::on_no_disk(acked, at)));
    }

    /// Saves the log of a leader whose disk is about to be lost or replaced: it was still promoted with those entries.
    fn save_leader_log(&mut self, node: NodeId, wipe: &Kind) {
        for (state, logs) in self.partitions.iter_mut().zip(self.logs.partitions()) {
            if state.leader.is_some_and(|leader| leader.node == node)
                && state.leader_log_before_wipe.last_index() == 0
            {
                state.leader_log_before_wipe = logs[usize::from(node.0)].clone();
                if let Kind::Crashed { .. } = wipe {
                    state.leader_log_before_wipe.lose_memory();
                }
            }
        }
    }

    fn update_risk(&mut self, partition: PartitionId) {
        let logs = self.logs.for_partition(partition);
        let at_risk = self.newest_acked(partition).is_some_and(|position| {
            let missing_on = (0..logs.len()).filter(|node| !logs[*node].has_on_disk(position));
            let missing_on = missing_on.fold(0_u16, |bits, node| bits | 1 << node);
            let holders = logs.len() - missing_on.count_ones() as usize;
            let can_elect_without =
                (missing_on & !self.down).count_ones() as usize >= self.majority;
            logs.len() > 1 && (can_elect_without || holders <= 1)
        });
        let state = &mut self.partitions[usize::from(partition.0)];
        self.partitions_at_risk =
            self.partitions_at_risk + usize::from(at_risk) - usize::from(state.at_risk);
        state.at_risk = at_risk;
    }

    fn newest_acked(&self, partition: PartitionId) -> Option<Position> {
        self.partitions[usize::from(partition.0)]
            .acked
            .last()?
            .position()
    }
}
