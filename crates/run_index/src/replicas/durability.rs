//! Where writes are stored at the cursor (the playback position): which replicas have an acknowledged write, and what has
//! replaced it.
//!
//! A version *covers* another if it equals or supersedes it. A [`Held`] is a value with its version and write.

use replication::primitives::ids::{Change, Held, KeyId, NodeId, Value, Version, WriteId, covers};
use replication::run::{ClientView, NodeView};
use replication::trace::{Kind, Outcome};

use super::leaders::entry_at;
use crate::moment::Moment;
use crate::writes::acks::{AckFrontier, AckedWrite};

/// How many writes [`Moment::recent_writes`] returns at most.
const RECENT_WRITES_MAX: usize = 7;
/// How many of the last writes [`Moment::recent_writes`] searches.
const SCANNED_WRITES_MAX: usize = 64;

/// A write whose client got no answer, but which has replaced an acknowledged write on some replica.
pub struct UnackedWrite {
    /// The write.
    pub write: WriteId,
    /// How many replicas have the write on disk.
    pub replica_count: usize,
    /// Whether a client has read the write, and no leader will discard it.
    pub was_read: bool,
}

impl Moment<'_> {
    /// The newest acknowledged write to a key.
    pub fn newest_acked(&self, key: KeyId) -> Option<&AckedWrite> {
        self.index.acks.newest(key, self.happened)
    }

    /// The *frontier* of a key: its acknowledged writes that no other one supersedes. With version vectors, there may be several.
    pub fn ack_frontier(&self, key: KeyId) -> Option<&AckFrontier> {
        self.index.acks.frontier(key, self.happened)
    }

    /// The value that a write gives its key. If the index can't compute it, it is taken from a replica that holds the write.
    pub fn value_after(&self, write: WriteId) -> Option<Value> {
        self.index.writes.get(write)?.value.or_else(|| {
            let mut values = self.nodes().iter().flat_map(|node| &node.held);
            Some(values.find(|held| held.write == Some(write))?.value)
        })
    }

    /// Whether the values that a replica or client has for a key miss an acknowledged write. `held` has its first value for each
    /// key, and `siblings` any further, concurrent ones.
    pub fn is_stale(&self, key: KeyId, held: &[Held], siblings: &[(KeyId, Held)]) -> bool {
        let is_covered = |acked: &AckedWrite| {
            Self::values_with_siblings(held, siblings, key)
                .any(|held| covers(held.version, Some(acked.version)))
        };
        (self.ack_frontier(key)).is_some_and(|frontier| !frontier.acked.iter().all(is_covered))
    }

    /// The replicas that are responsible for a key.
    pub fn replicas_of(&self, key: KeyId) -> Vec<NodeId> {
        if self.is_leaderless() {
            self.structure.copies_of(key).collect()
        } else {
            self.structure.replicas().collect()
        }
    }

    /// The replicas that have an acknowledged write, or one that supersedes it, on disk.
    pub fn holders(&self, acked: &AckedWrite) -> Vec<NodeId> {
        let Some(key) = self.index.writes.key_of(acked.write) else {
            return Vec::new();
        };
        let mut replicas = self.replicas_of(key);
        replicas.retain(|node| self.has_on_disk(*node, key, acked.version));
        replicas
    }

    /// How many replicas have a version of a key, or one that supersedes it, on disk.
    pub fn persisted_count(&self, key: KeyId, version: Version) -> usize {
        let replicas = self.replicas_of(key).into_iter();
        replicas
            .filter(|node| self.has_on_disk(*node, key, version))
            .count()
    }

    /// The newest write that has replaced `acked` on a replica, although its client got no answer.
    pub fn unacked_overwrite(&self, key: KeyId, acked: &AckedWrite) -> Option<UnackedWrite> {
        let owners = self.replicas_of(key);
        // `Outcome::Unknown` means that the client has timed out.
        let (write, version) = (self.replicas())
            .filter(|node| owners.contains(&node.id))
            .flat_map(|node| values_on(node, key))
            .filter(|held| covers(held.version, Some(acked.version)))
            .filter_map(|held| held.write.zip(held.version))
            .filter(|(write, _)| {
                *write != acked.write && self.outcome_of(*write) == Some(Outcome::Unknown)
            })
            .max_by_key(|(write, _)| *write)?;
        let has_read_write = |client: &ClientView| {
            Self::values_with_siblings(&client.seen, &client.siblings, key)
                .any(|held| held.write == Some(write))
        };
        Some(UnackedWrite {
            write,
            replica_count: self.persisted_count(key, version),
            was_read: self.clients().iter().any(has_read_write)
                && !self.new_leader_lacks(key, version),
        })
    }

    /// Whether a write calls a function that each replica may evaluate for itself, such as `RAND()`.
    pub fn calls_function(&self, write: WriteId) -> bool {
        (self.index.writes.get(write)).is_some_and(|info| matches!(info.change, Change::Call(_)))
    }

    /// The distinct values that replicas have for one write.
    pub fn distinct_values(&self, key: KeyId, write: WriteId) -> Vec<Value> {
        let mut values: Vec<Value> = Vec::new();
        for held in self.nodes().iter().flat_map(|node| values_on(node, key)) {
            if held.write == Some(write) && !values.contains(&held.value) {
                values.push(held.value);
            }
        }
        values
    }

    /// How many replicas have overwritten an acknowledged write with a newer one. Always 0 in a system with a log.
    pub fn overwritten_count(&self, key: KeyId, acked: &AckedWrite) -> usize {
        if matches!(acked.version, Version::Log(_)) {
            return 0;
        }
        let owners = self.replicas_of(key);
        let has_overwritten = |node: &&NodeView| {
            owners.contains(&node.id)
                && self.covers(node, key, Some(acked.version))
                && !values_on(node, key).any(|held| held.write == Some(acked.write))
        };
        self.replicas().filter(has_overwritten).count()
    }

    /// Whether the leader of a later epoch lacks an acknowledged write. Then that write will be discarded.
    pub fn is_abandoned(&self, acked: &AckedWrite) -> bool {
        let key = self.index.writes.key_of(acked.write);
        key.is_some_and(|key| self.new_leader_lacks(key, acked.version))
    }

    /// Whether the leader of a later epoch lacks this version of a key.
    pub fn new_leader_lacks(&self, key: KeyId, version: Version) -> bool {
        let Version::Log(position) = version else {
            return false;
        };
        let leader = self.leader(self.structure.partition_of(key));
        leader.is_some_and(|(leader, log)| {
            log.epoch > position.epoch && !self.has_on_disk(leader, key, version)
        })
    }

    /// The values that a replica has for a key. A deletion whose tombstone was dropped counts as never written.
    pub fn stored_values(&self, node: &NodeView, key: KeyId) -> impl Iterator<Item = Held> {
        values_on(node, key).map(|held| {
            if self.dropped_tombstone(node.id, held) {
                Held::default()
            } else {
                held
            }
        })
    }

    /// Whether `held` is a deletion whose tombstone the replica has dropped. The replica's [`NodeView`] still lists it.
    pub fn dropped_tombstone(&self, replica: NodeId, held: Held) -> bool {
        let drops_tombstone = |kind: &Kind| match *kind {
            Kind::TombstoneGone { node, write, .. } => node == replica && Some(write) == held.write,
            _ => false,
        };
        held.value == Value::Absent
            && held.write.is_some()
            && self.last_state_change(drops_tombstone).is_some()
    }

    /// In a system without a log: the last few writes that were sent to replicas and match a predicate, the oldest first.
    pub fn recent_writes(&self, is_match: impl Fn(WriteId) -> bool) -> Vec<WriteId> {
        let replicated = self.index.writes.replicated();
        let past_count = replicated.partition_point(|(seq, _)| seq.index() < self.happened);
        let mut writes: Vec<WriteId> = (replicated[..past_count].iter().rev())
            .take(SCANNED_WRITES_MAX)
            .map(|(_, write)| *write)
            .filter(|write| is_match(*write))
            .take(RECENT_WRITES_MAX)
            .collect();
        writes.reverse();
        writes
    }

    /// Whether one of a replica's values for a key equals or supersedes a version.
    pub fn covers(&self, node: &NodeView, key: KeyId, version: Option<Version>) -> bool {
        values_on(node, key).any(|held| covers(held.version, version))
    }

    fn has_on_disk(&self, node: NodeId, key: KeyId, version: Version) -> bool {
        let Some(view) = self.nodes().get(usize::from(node.0)) else {
            return false;
        };
        let Version::Log(position) = version else {
            return self.covers(view, key, Some(version));
        };
        // A view has only the tail of its log. Before that, all logs are assumed to be equal. Exceptions are rare and old.
        self.log_of(view, self.structure.partition_of(key))
            .is_some_and(|log| {
                position.index <= log.persisted
                    && entry_at(log, position.index).is_none_or(|entry| entry.position == position)
            })
    }
}

fn values_on(node: &NodeView, key: KeyId) -> impl Iterator<Item = Held> {
    Moment::values_with_siblings(&node.held, &node.siblings, key)
}
