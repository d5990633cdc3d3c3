//! How far each replica is behind the leader, from the records of its logs.
//!
//! A replica is behind by the entries of the leader's log that it does not show yet. Its lag in time is the age of
//! the oldest of them. The leader is the replica that was promoted last. Its log still counts after it is gone.

use replication::facts::{ReplicaLog, ReplicaLogs};
use replication::primitives::ids::{NodeId, PartitionId, Position};
use replication::primitives::ordered::Ordered;
use replication::scenario::{Structure, Visible};
use replication::trace::{Kind, Record};

use super::lag::Behind;

/// The lag of all replicas.
#[derive(Clone, Debug)]
pub(super) struct LogLag {
    pub logs: ReplicaLogs,
    partitions: Vec<Partition>,
    /// Whether a replica that restarts waits for the commit index before it shows what is on its disk.
    waits: bool,
}

#[derive(Clone, Debug, Default)]
struct Partition {
    leader: Option<usize>,
    epoch: u32,
    /// By replica.
    progress: Vec<Progress>,
    /// When each entry was first added to a log.
    first_us: Ordered<Position, u64>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    /// Up to which index reads show the log.
    applied: u32,
    /// Up to which index the log is known to be the same as the leader's.
    common: u32,
}

impl LogLag {
    pub fn new(structure: &Structure, visible: Visible) -> Self {
        let partition = Partition {
            progress: vec![Progress::default(); structure.nodes.into()],
            ..Partition::default()
        };
        LogLag {
            logs: ReplicaLogs::new(structure),
            partitions: vec![partition; structure.partitions.into()],
            waits: visible == Visible::OnCommit,
        }
    }

    /// Takes in a record. Returns whether the lag of any replica may have changed.
    pub fn take(&mut self, record: &Record) -> bool {
        self.logs.take(record);
        match record.kind {
            Kind::Appended {
                node,
                partition,
                position,
                ..
            }
            | Kind::Discarded {
                node,
                partition,
                position,
                ..
            } => {
                let of = self.of(partition);
                of.truncate(node, position.index.saturating_sub(1));
                of.first_us.or_insert(position, record.at.0);
            }
            Kind::Persisted { .. } => {}
            Kind::Applied {
                node,
                partition,
                position,
            } => {
                self.of(partition).progress[usize::from(node.0)].applied = position.index;
            }
            Kind::Promoted {
                node,
                partition,
                epoch,
                ..
            } => {
                let of = self.of(partition);
                if epoch >= of.epoch {
                    (of.leader, of.epoch) = (Some(usize::from(node.0)), epoch);
                    of.progress.iter_mut().for_each(|one| one.common = 0);
                }
            }
            Kind::Crashed { node, .. } | Kind::Restored { node, .. } | Kind::Restarted { node } => {
                self.show_disk(node)
            }
            _ => return false,
        }
        true
    }

    /// How far a replica is behind, over all partitions.
    pub fn behind(&mut self, node: usize) -> Behind {
        let mut total = Behind::default();
        for (of, partition) in self.partitions.iter_mut().zip(0..) {
            if let Some(behind) = of.behind(node, self.logs.of(PartitionId(partition))) {
                total.add(behind);
            }
        }
        total
    }

    /// A replica has only what is on its disk.
    fn show_disk(&mut self, node: NodeId) {
        for (of, partition) in self.partitions.iter_mut().zip(0..) {
            // A manager has no log.
            if let Some(log) = self
                .logs
                .of(PartitionId(partition))
                .get(usize::from(node.0))
            {
                of.truncate(node, log.last_index());
                if !self.waits {
                    of.progress[usize::from(node.0)].applied = log.last_index();
                }
            }
        }
    }

    fn of(&mut self, partition: PartitionId) -> &mut Partition {
        &mut self.partitions[usize::from(partition.0)]
    }
}

impl Partition {
    /// A replica's log has changed after this index.
    fn truncate(&mut self, node: NodeId, keep: u32) {
        let node = usize::from(node.0);
        self.progress[node].applied = self.progress[node].applied.min(keep);
        for (other, progress) in self.progress.iter_mut().enumerate() {
            if other == node || self.leader == Some(node) {
                progress.common = progress.common.min(keep);
            }
        }
    }

    fn behind(&mut self, node: usize, logs: &[ReplicaLog]) -> Option<Behind> {
        let leader = &logs[self.leader.filter(|leader| *leader != node)?];
        let Progress { applied, common } = &mut self.progress[node];
        let is_same = |index| {
            leader
                .position(index)
                .is_some_and(|it| logs[node].position(index) == Some(it))
        };
        while is_same(*common + 1) {
            *common += 1;
        }
        let shown = (*common).min(*applied);
        let oldest = leader.position(shown + 1)?;
        Some(Behind {
            entries: leader.last_index() - shown,
            since_us: self.first_us.get(oldest).copied(),
        })
    }
}
