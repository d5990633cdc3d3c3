//! Which replica has what at the cursor: which writes are acknowledged, where they are, and what has replaced
//! them.

use replication::primitives::ids::{Change, Held, KeyId, NodeId, Value, Version, WriteId, covers};
use replication::run::{ClientView, NodeView};
use replication::trace::{Kind, Outcome};

use crate::moment::Moment;
use crate::replicas::leaders::entry_at;
use crate::writes::acks::{AckFrontier, Acked};

/// How many of the last writes count as recent.
const RECENT: usize = 7;

/// How far back to look for them. Older ones are left out.
const RECENT_WRITES_MAX: usize = 64;

/// A write without an answer that replicas show instead of the last acknowledged one.
pub struct Surfaced {
    pub write: WriteId,
    /// How many disks have it.
    pub on: usize,
    /// Whether a client has seen it, and no leader will discard it.
    pub seen: bool,
}

impl Moment<'_> {
    /// The newest acknowledged write to a key.
    pub fn newest_acked(&self, key: KeyId) -> Option<&Acked> {
        self.index.acks.newest(key, self.happened)
    }

    /// All acknowledged writes that no other one supersedes. With version vectors, there may be several.
    pub fn ack_frontier(&self, key: KeyId) -> Option<&AckFrontier> {
        self.index.acks.frontier(key, self.happened)
    }

    /// The value that its key has because of a write.
    pub fn value_after(&self, write: WriteId) -> Option<Value> {
        let known = self.index.writes.get(write)?.value;
        known.or_else(|| {
            let held = self.nodes().iter().flat_map(|node| &node.held);
            let mut made_by_it = held.filter(|held| held.write == Some(write));
            made_by_it.next().map(|held| held.value)
        })
    }

    /// Whether an acknowledged write is missing from these values.
    pub fn is_stale(&self, key: KeyId, held: &[Held], siblings: &[(KeyId, Held)]) -> bool {
        self.ack_frontier(key).is_some_and(|front| {
            let has = |acked: &Acked| {
                let mut all = Self::values_with_siblings(held, siblings, key);
                all.any(|held| covers(held.version, Some(acked.version)))
            };
            !front.acked.iter().all(has)
        })
    }

    /// The replicas that hold a key.
    pub fn replicas_of(&self, key: KeyId) -> Vec<NodeId> {
        if self.is_leaderless() {
            self.structure.copies_of(key).collect()
        } else {
            self.structure.replicas().collect()
        }
    }

    /// The replicas that have an acknowledged write, or what replaced it, on their disks.
    pub fn holders(&self, acked: &Acked) -> Vec<NodeId> {
        let Some(key) = self.index.writes.get(acked.write).map(|facts| facts.key) else {
            return Vec::new();
        };
        let copies = self.replicas_of(key);
        copies
            .into_iter()
            .filter(|node| self.has(*node, key, acked.version))
            .collect()
    }

    /// A write without an answer that replicas show instead of an acknowledged one.
    pub fn surfaced(&self, key: KeyId, acked: &Acked) -> Option<Surfaced> {
        let unanswered = |write: &WriteId| self.outcome_of(*write) == Some(Outcome::Unknown);
        let copies = self.replicas_of(key);
        let nodes = self.replicas().filter(|node| copies.contains(&node.id));
        let held =
            nodes.flat_map(|node| Self::values_with_siblings(&node.held, &node.siblings, key));
        let newer = held.filter(|held| {
            held.write != Some(acked.write) && covers(held.version, Some(acked.version))
        });
        let shown = newer.filter_map(|held| held.write.zip(held.version));
        let (write, version) = shown
            .filter(|(write, _)| unanswered(write))
            .max_by_key(|(write, _)| *write)?;
        let sees = |client: &ClientView| {
            let mut seen = Self::values_with_siblings(&client.seen, &client.siblings, key);
            seen.any(|held| held.write == Some(write))
        };
        Some(Surfaced {
            write,
            on: self.on_disks(key, version),
            seen: self.clients().iter().any(sees) && !self.is_left_behind(key, version),
        })
    }

    /// Whether a write calls a function, such as `RAND()`.
    pub fn is_computed(&self, write: WriteId) -> bool {
        self.index
            .writes
            .get(write)
            .is_some_and(|facts| matches!(facts.change, Change::Call(_)))
    }

    /// The different values that replicas show for one write.
    pub fn values_of(&self, key: KeyId, write: WriteId) -> Vec<Value> {
        let held = self
            .nodes()
            .iter()
            .flat_map(|node| Self::values_with_siblings(&node.held, &node.siblings, key));
        let mut values: Vec<Value> = Vec::new();
        for held in held.filter(|held| held.write == Some(write)) {
            if !values.contains(&held.value) {
                values.push(held.value);
            }
        }
        values
    }

    /// Without a log: how many replicas have something newer instead of an acknowledged write.
    pub fn replaced(&self, key: KeyId, acked: &Acked) -> usize {
        if matches!(acked.version, Version::Log(_)) {
            return 0;
        }
        let copies = self.replicas_of(key);
        let nodes = self.replicas().filter(|node| copies.contains(&node.id));
        let replaced = nodes.filter(|node| {
            let mut held = Self::values_with_siblings(&node.held, &node.siblings, key);
            self.covers(node, key, Some(acked.version))
                && !held.any(|held| held.write == Some(acked.write))
        });
        replaced.count()
    }

    /// How many disks have a version of a key, or what replaced it.
    pub fn on_disks(&self, key: KeyId, version: Version) -> usize {
        let copies = self.replicas_of(key).into_iter();
        copies.filter(|node| self.has(*node, key, version)).count()
    }

    /// Whether the leader of a later epoch lacks an acknowledged write. Then that write will be discarded.
    pub fn is_abandoned(&self, acked: &Acked) -> bool {
        let key = self.index.writes.get(acked.write).map(|facts| facts.key);
        key.is_some_and(|key| self.is_left_behind(key, acked.version))
    }

    /// What a node has of a key. Of a deletion that it has forgotten, it has nothing.
    pub fn stored_values(&self, node: &NodeView, key: KeyId) -> impl Iterator<Item = Held> {
        let all = Moment::values_with_siblings(&node.held, &node.siblings, key);
        all.map(|held| {
            if self.has_forgotten(node.id, held) {
                Held::default()
            } else {
                held
            }
        })
    }

    /// Whether this is a deletion whose tombstone the node has dropped. The node's view still has it.
    pub fn has_forgotten(&self, node: NodeId, held: Held) -> bool {
        let is_it = |kind: &Kind| matches!(*kind, Kind::TombstoneGone { node: at, write, .. } if (at, Some(write)) == (node, held.write));
        held.value == Value::Absent
            && held.write.is_some()
            && self.last_state_change(is_it).is_some()
    }

    /// Whether a leader of a later epoch has taken over without this version of a key.
    pub fn is_left_behind(&self, key: KeyId, version: Version) -> bool {
        let Version::Log(position) = version else {
            return false;
        };
        let leader = self.leader(self.structure.partition_of(key));
        leader.is_some_and(|(leader, log)| {
            log.epoch > position.epoch && !self.has(leader, key, version)
        })
    }

    fn has(&self, node: NodeId, key: KeyId, version: Version) -> bool {
        let Some(view) = self.nodes().get(usize::from(node.0)) else {
            return false;
        };
        match version {
            Version::Log(position) => {
                let log = self.log_of(view, self.structure.partition_of(key));
                log.is_some_and(|log| match entry_at(log, position.index) {
                    Some(entry) => entry.position == position && position.index <= log.persisted,
                    // Before the visible tail, all logs agree, with rare and old exceptions.
                    None => position.index <= log.persisted,
                })
            }
            version => self.covers(view, key, Some(version)),
        }
    }

    /// Without a log: the last writes that were sent to replicas, the oldest first.
    pub fn recent_writes(&self, of: impl Fn(WriteId) -> bool) -> Vec<WriteId> {
        let spread = self.index.writes.replicated();
        let before = spread.partition_point(|(seq, _)| seq.index() < self.happened);
        let recent = spread[..before].iter().rev().take(RECENT_WRITES_MAX);
        let mut writes: Vec<WriteId> = recent
            .map(|(_, write)| *write)
            .filter(|write| of(*write))
            .take(RECENT)
            .collect();
        writes.reverse();
        writes
    }

    /// Whether what a replica holds of a key equals or supersedes a version.
    pub fn covers(&self, node: &NodeView, key: KeyId, version: Option<Version>) -> bool {
        Self::values_with_siblings(&node.held, &node.siblings, key)
            .any(|held| covers(held.version, version))
    }
}
