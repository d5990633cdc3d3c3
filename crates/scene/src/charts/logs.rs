//! Computes each replica's replication lag behind the leader from a run's trace, for protocols with a log.
//!
//! A replica is behind by the entries of the leader's log that its reads don't show yet. Its lag in time is the age of
//! the oldest of them. The leader is the replica that was promoted last. Its log still counts after it is gone.
//! A `Position` identifies a log entry by its epoch (the leader's term) and its index, from 1.

use replication::facts::{ReplicaLog, ReplicaLogs};
use replication::primitives::ids::{NodeId, PartitionId, Position};
use replication::primitives::ordered::SortedMap;
use replication::scenario::{Structure, Visible};
use replication::trace::{Kind, Record};

use super::lag::Lag;

/// Tracks the lag of all replicas.
#[derive(Clone, Debug)]
pub(super) struct LogLag {
    pub logs: ReplicaLogs,
    partitions: Vec<PartitionState>,
    /// Whether reads show an entry only once it is committed. If not, a restarted replica shows all of its disk at once.
    waits_for_commit: bool,
}

#[derive(Clone, Debug, Default)]
struct PartitionState {
    leader: Option<usize>,
    epoch: u32,
    /// By replica.
    progress: Vec<Progress>,
    /// When each entry was first added to a log.
    first_appended_us: SortedMap<Position, u64>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    /// The last index that reads show.
    applied: u32,
    /// The last index up to which the log is known to match the leader's.
    matched: u32,
}

impl LogLag {
    pub fn new(structure: &Structure, visible: Visible) -> Self {
        let partition = PartitionState {
            progress: vec![Progress::default(); structure.nodes.into()],
            ..PartitionState::default()
        };
        LogLag {
            logs: ReplicaLogs::new(structure),
            partitions: vec![partition; structure.partitions.into()],
            waits_for_commit: visible == Visible::OnCommit,
        }
    }

    /// Processes the next record of the trace. Returns whether the lag of any replica may have changed.
    pub fn apply(&mut self, record: &Record) -> bool {
        self.logs.observe(record);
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
                // Either way, the log has changed from this index on.
                let state = self.partition_mut(partition);
                state.truncate(node, position.index.saturating_sub(1));
                state.first_appended_us.or_insert(position, record.at.0);
            }
            // This changes only `self.logs`, which has seen the record above.
            Kind::Persisted { .. } => {}
            Kind::Applied {
                node,
                partition,
                position,
            } => {
                let state = self.partition_mut(partition);
                state.progress[usize::from(node.0)].applied = position.index;
            }
            Kind::Promoted {
                node,
                partition,
                epoch,
                ..
            } => {
                let state = self.partition_mut(partition);
                if epoch >= state.epoch {
                    (state.leader, state.epoch) = (Some(usize::from(node.0)), epoch);
                    for replica in &mut state.progress {
                        replica.matched = 0;
                    }
                }
            }
            Kind::Crashed { node, .. } | Kind::Restored { node, .. } | Kind::Restarted { node } => {
                self.reset_to_disk(node)
            }
            _ => return false,
        }
        true
    }

    /// Returns a replica's lag, over all partitions.
    pub fn lag(&mut self, node: usize) -> Lag {
        let mut total = Lag::default();
        for (state, partition) in self.partitions.iter_mut().zip(0..) {
            if let Some(lag) = state.lag(node, self.logs.for_partition(PartitionId(partition))) {
                total.add(lag);
            }
        }
        total
    }

    /// After a crash, a restart or a restore, a replica has only what is on its disk.
    fn reset_to_disk(&mut self, node: NodeId) {
        for (state, partition) in self.partitions.iter_mut().zip(0..) {
            let logs = self.logs.for_partition(PartitionId(partition));
            // A failover manager is a node without a log.
            if let Some(log) = logs.get(usize::from(node.0)) {
                state.truncate(node, log.last_index());
                if !self.waits_for_commit {
                    state.progress[usize::from(node.0)].applied = log.last_index();
                }
            }
        }
    }

    fn partition_mut(&mut self, partition: PartitionId) -> &mut PartitionState {
        &mut self.partitions[usize::from(partition.0)]
    }
}

impl PartitionState {
    /// Forgets the progress beyond `kept_index`, because a replica's log has changed there.
    fn truncate(&mut self, node: NodeId, kept_index: u32) {
        let node = usize::from(node.0);
        self.progress[node].applied = self.progress[node].applied.min(kept_index);
        for (other, progress) in self.progress.iter_mut().enumerate() {
            // A change to the leader's log affects how far every replica matches it.
            if other == node || self.leader == Some(node) {
                progress.matched = progress.matched.min(kept_index);
            }
        }
    }

    /// Returns `None` for the leader, without a leader, and for a replica that is caught up.
    fn lag(&mut self, node: usize, logs: &[ReplicaLog]) -> Option<Lag> {
        let leader_node = self.leader.filter(|leader| *leader != node)?;
        let leader = &logs[leader_node];
        let Progress { applied, matched } = &mut self.progress[node];
        let is_same = |index| {
            let entry = leader.position(index);
            entry.is_some() && entry == logs[node].position(index)
        };
        while is_same(*matched + 1) {
            *matched += 1;
        }
        let visible = (*matched).min(*applied);
        let oldest_missing = leader.position(visible + 1)?;
        Some(Lag {
            entries: leader.last_index() - visible,
            since_us: self.first_appended_us.get(oldest_missing).copied(),
        })
    }
}
