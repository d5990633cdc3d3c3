//! How far a replica is behind at the cursor.

use replication::primitives::ids::{KeyId, NodeId, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::run::{LogView, NodeView};

use crate::moment::Moment;
use crate::replicas::leaders::entry_at;

/// How far a follower is behind its leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lag {
    /// Entries that the leader has but reads here do not show yet.
    pub entries: u32,
    /// How many of them the replica does not even have.
    pub lacked: u32,
    /// The age of the oldest of them.
    pub us: u64,
}

impl Moment<'_> {
    /// How far a replica is behind its leader's log, over all partitions.
    ///
    /// With many leaders: how far it is behind everything that any replica has.
    pub fn replica_lag(&self, node: &NodeView) -> Option<Lag> {
        if self.is_multi_leader() && !self.has_logs() {
            return Some(self.behind_others(node));
        }
        let mut total: Option<Lag> = None;
        for log in &node.logs {
            let Some(reference) = self.last_leader_log(log.partition) else {
                continue;
            };
            // If the last leader lost its disk, there is nothing to compare with.
            let empty = !reference.leads && reference.log.length == 0;
            if reference.node == node.id || empty {
                continue;
            }
            let lag = self.lag(log, reference.log);
            let so_far = total.unwrap_or_default();
            total = Some(Lag {
                entries: so_far.entries + lag.entries,
                lacked: so_far.lacked + lag.lacked,
                us: so_far.us.max(lag.us),
            });
        }
        total
    }

    fn behind_others(&self, node: &NodeView) -> Lag {
        let mut lacking: Vec<WriteId> = Vec::new();
        for key in (0..self.structure.keys).map(KeyId) {
            for other in self.replicas().filter(|other| other.id != node.id) {
                let held = Self::values_with_siblings(&other.held, &other.siblings, key);
                let lacked = held.filter(|held| !self.covers(node, key, held.version));
                lacking.extend(lacked.filter_map(|held| held.write));
            }
        }
        // A write that will lose against a newer one counts too until it arrives, because its cell
        // is empty until then.
        let came =
            |write: WriteId, node: NodeId| self.index.writes.was_stored(write, node, self.happened);
        let of_its_keys = |write: &WriteId| {
            let facts = self.index.writes.get(*write);
            facts.is_some_and(|facts| self.replicas_of(facts.key).contains(&node.id))
        };
        let recent = self.recent_writes(|_| true).into_iter().filter(of_its_keys);
        lacking.extend(recent.filter(|write| {
            !came(*write, node.id) && self.replicas().any(|other| came(*write, other.id))
        }));
        sort_by_key(&mut lacking, |write| (write.0.into(), 0));
        lacking.dedup();
        let oldest = lacking
            .iter()
            .filter_map(|write| self.began_us(*write))
            .min();
        Lag {
            entries: lacking.len() as u32,
            lacked: lacking.len() as u32,
            us: self.now_us - oldest.unwrap_or(self.now_us).min(self.now_us),
        }
    }

    /// When a write was invoked.
    fn began_us(&self, write: WriteId) -> Option<u64> {
        let op = self.index.writes.get(write)?.op;
        Some(self.record(self.index.requests.get(op)?.invoked)?.at.0)
    }

    fn lag(&self, log: &LogView, reference: &LogView) -> Lag {
        let had = common(log, reference);
        let shown = had.min(log.applied);
        let entries = reference.length.saturating_sub(shown);
        if entries == 0 {
            return Lag::default();
        }
        // The oldest entry that is not shown here yet.
        let first = shown + 1;
        let position = entry_at(reference, first).map(|entry| entry.position);
        let appended = match position {
            Some(position) => self
                .index
                .writes
                .first_append(reference.partition, position),
            None => {
                self.index
                    .writes
                    .first_append_at_index(reference.partition, first, reference.epoch)
            }
        };
        let since = appended.map_or(self.now_us, |entry| entry.at_us);
        Lag {
            entries,
            lacked: reference.length.saturating_sub(had),
            us: self.now_us.saturating_sub(since),
        }
    }
}

/// Up to which index two logs are the same.
fn common(a: &LogView, b: &LogView) -> u32 {
    let shorter = a.length.min(b.length);
    let from = |log: &LogView| {
        log.tail
            .first()
            .map_or(log.length + 1, |entry| entry.position.index)
    };
    let first = from(a).max(from(b));
    (first..=shorter)
        .rev()
        .find(|index| {
            let (one, other) = (entry_at(a, *index), entry_at(b, *index));
            one.is_some() && one.map(|entry| entry.position) == other.map(|entry| entry.position)
        })
        // Before the visible tails, logs agree, with rare and old exceptions.
        .unwrap_or_else(|| shorter.min(first - 1))
}
