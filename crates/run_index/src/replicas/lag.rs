//! Replication lag: how far a replica is behind at the cursor (the playback position).

use replication::primitives::ids::{KeyId, NodeId, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::run::{LogView, NodeView};

use super::leaders::entry_at;
use crate::moment::Moment;

/// How far a replica is behind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lag {
    /// How many entries the leader has that reads on the replica don't see yet.
    pub entries: u32,
    /// How many of those entries the replica has not even received.
    pub unreceived: u32,
    /// The age of the oldest of those entries, in microseconds.
    pub age_us: u64,
}

impl Moment<'_> {
    /// How far a replica is behind its leaders' logs, over all partitions. `None` if there is no log to compare with.
    ///
    /// In a multi-leader system without a shared log: how far it is behind the writes that any other replica has.
    pub fn replica_lag(&self, node: &NodeView) -> Option<Lag> {
        if self.is_multi_leader() && !self.has_logs() {
            return Some(self.lag_behind_peers(node));
        }
        let mut total: Option<Lag> = None;
        for log in &node.logs {
            let Some(leader) = self.last_leader_log(log.partition) else {
                continue;
            };
            // If the last leader lost its disk, there is nothing to compare with.
            let is_wiped = !leader.leads && leader.log.length == 0;
            if leader.node == node.id || is_wiped {
                continue;
            }
            let lag = self.lag_behind_log(log, leader.log);
            let total = total.get_or_insert_default();
            total.entries += lag.entries;
            total.unreceived += lag.unreceived;
            total.age_us = total.age_us.max(lag.age_us);
        }
        total
    }

    fn lag_behind_log(&self, log: &LogView, leader_log: &LogView) -> Lag {
        let received = common_prefix_length(log, leader_log);
        let visible = received.min(log.applied);
        let entries = leader_log.length.saturating_sub(visible);
        if entries == 0 {
            return Lag::default();
        }
        let (writes, partition) = (&self.index.writes, leader_log.partition);
        // The leader's view has only its last entries. An older entry is looked up by its index alone.
        let oldest_invisible = match entry_at(leader_log, visible + 1) {
            Some(entry) => writes.first_append(partition, entry.position),
            None => writes.first_append_at_index(partition, visible + 1, leader_log.epoch),
        };
        Lag {
            entries,
            unreceived: leader_log.length.saturating_sub(received),
            age_us: oldest_invisible.map_or(0, |entry| self.elapsed_us(entry.at_us)),
        }
    }

    /// Counts the writes that another replica has and `node` lacks.
    fn lag_behind_peers(&self, node: &NodeView) -> Lag {
        let mut missing: Vec<WriteId> = Vec::new();
        for key in (0..self.structure.keys).map(KeyId) {
            for peer in self.replicas().filter(|peer| peer.id != node.id) {
                let values = Self::values_with_siblings(&peer.held, &peer.siblings, key);
                // `covers`: the node has this version, or one that supersedes it.
                let unseen = values.filter(|held| !self.covers(node, key, held.version));
                missing.extend(unseen.filter_map(|held| held.write));
            }
        }
        // A recent write counts until it arrives, even if it will then lose against a newer one.
        let writes = &self.index.writes;
        let was_stored =
            |write: WriteId, node: NodeId| writes.was_stored(write, node, self.happened);
        let is_on_its_way = |write: &WriteId| {
            (writes.key_of(*write)).is_some_and(|key| self.replicas_of(key).contains(&node.id))
                && !was_stored(*write, node.id)
                && self.replicas().any(|peer| was_stored(*write, peer.id))
        };
        missing.extend(
            self.recent_writes(|_| true)
                .into_iter()
                .filter(is_on_its_way),
        );
        // This sort takes a pair of numbers as its key. The second one is not needed.
        sort_by_key(&mut missing, |write| (write.0.into(), 0));
        missing.dedup();
        let requests = missing.iter().filter_map(|write| self.request_of(*write));
        let oldest_us = requests.map(|request| request.start_us).min();
        Lag {
            entries: missing.len() as u32,
            unreceived: missing.len() as u32,
            age_us: oldest_us.map_or(0, |start_us| self.elapsed_us(start_us)),
        }
    }
}

/// The last index up to which two logs are equal. Indexes start at 1, and a [`LogView`] has only its last entries, the tail.
fn common_prefix_length(a: &LogView, b: &LogView) -> u32 {
    let shorter_length = a.length.min(b.length);
    let tail_start =
        |log: &LogView| (log.tail.first()).map_or(log.length + 1, |entry| entry.position.index);
    let overlap_start = tail_start(a).max(tail_start(b));
    let is_equal_at = |index: &u32| match (entry_at(a, *index), entry_at(b, *index)) {
        (Some(in_a), Some(in_b)) => in_a.position == in_b.position,
        _ => false,
    };
    // If the tails have no entry in common, assume that the logs are equal before them. That is rarely wrong.
    ((overlap_start..=shorter_length).rfind(is_equal_at))
        .unwrap_or_else(|| shorter_length.min(overlap_start - 1))
}
