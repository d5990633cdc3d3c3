//! The hints on a disk: writes that a node keeps for another replica, their *home*, until it can hand them off.
//!
//! While a replica is down, another one collects thousands of hints. So nothing that happens for each write, read or
//! ping looks at all of them.

use std::collections::VecDeque;
use std::fmt;

use crate::primitives::ids::{
    ClientId, Held, KeyId, NodeId, OpId, Value, Version, WriteId, covers,
};
use crate::primitives::ordered::SortedMap;
use crate::primitives::time::LocalTime;
use crate::protocol::leaderless::siblings::{Siblings, merge_version};

/// Hints, by their home and the operation that made them.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Hints {
    /// A client's hints mostly come and go in the order of its operations, so each client has a queue. None is empty.
    queues: SortedMap<(NodeId, ClientId), VecDeque<Hint>>,
    /// An index of all hints as `(since, home, op)`, oldest first.
    by_age: VecDeque<(LocalTime, NodeId, OpId)>,
    /// How many hints hold a deletion.
    deletions: usize,
    cache: MergeCache,
}

/// A write that is kept for a replica that is down.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Hint {
    pub home: NodeId,
    pub op: OpId,
    pub key: KeyId,
    pub write: WriteId,
    /// The write's version, and any concurrent ones that were sent with it.
    pub versions: Siblings,
    /// When the hint was stored, by this node's clock.
    pub since: LocalTime,
}

/// Caches the results of [`Hints::versions_of`], for keys whose hints merge alike in any order.
///
/// This is not part of a replica's state, so `PartialEq` and `Debug` ignore it.
#[derive(Clone, Default)]
struct MergeCache(SortedMap<KeyId, Siblings>);

impl PartialEq for MergeCache {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl fmt::Debug for MergeCache {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        Ok(())
    }
}

impl Hints {
    /// Stores a hint, replacing any for the same home and operation.
    pub fn insert(&mut self, hint: Hint) {
        let (home, op) = (hint.home, hint.op);
        self.remove(home, op);
        if let Some(merged) = self.cache.0.get_mut(hint.key) {
            let is_order_independent = hint.merge_into(merged);
            if !is_order_independent {
                self.cache.0.remove(hint.key);
            }
        }
        self.deletions += usize::from(hint.has_deletion());
        let index = self.index_by_age(&hint);
        self.by_age.insert(index, (hint.since, home, op));
        let queue = self.queues.or_insert((home, op.client), VecDeque::new());
        queue.insert(insertion_index(queue, op), hint);
    }

    pub fn remove(&mut self, home: NodeId, op: OpId) -> Option<Hint> {
        let index = self.index_of(home, op)?;
        let queue = self.queues.get_mut((home, op.client))?;
        let hint = queue.remove(index)?;
        if queue.is_empty() {
            self.queues.remove((home, op.client));
        }
        self.by_age.remove(self.index_by_age(&hint));
        self.deletions -= usize::from(hint.has_deletion());
        // A cached result stays valid if other versions had superseded all of this hint's.
        let is_in_cache =
            |merged: &Siblings| hint.versions.iter().any(|version| merged.contains(version));
        if self.cache.0.get(hint.key).is_some_and(is_in_cache) {
            self.cache.0.remove(hint.key);
        }
        Some(hint)
    }

    pub fn contains(&self, home: NodeId, op: OpId) -> bool {
        self.index_of(home, op).is_some()
    }

    pub fn has_any_for(&self, home: NodeId) -> bool {
        self.queues.iter().any(|((node, _), _)| node == home)
    }

    pub fn len(&self) -> usize {
        self.by_age.len()
    }

    /// Whether a hint holds a deletion.
    pub fn has_deletions(&self) -> bool {
        self.deletions > 0
    }

    /// All hints, in the order of their homes and operations.
    pub fn iter(&self) -> impl Iterator<Item = &Hint> {
        self.queues.iter().flat_map(|(_, queue)| queue)
    }

    /// The hints for a replica, in the order of their operations.
    pub fn for_home(&self, home: NodeId) -> impl Iterator<Item = &Hint> {
        let queues = self.queues.iter().filter(move |((to, _), _)| *to == home);
        queues.flat_map(|(_, queue)| queue)
    }

    /// The operations whose hints for `home` were stored at or before `cutoff`, in order.
    pub fn stored_until(&self, home: NodeId, cutoff: LocalTime) -> Vec<OpId> {
        let old = self
            .by_age
            .iter()
            .take_while(|(since, ..)| *since <= cutoff);
        let mut ops = Vec::new();
        for (_, _, op) in old.filter(|(_, node, _)| *node == home) {
            ops.insert(ops.partition_point(|other| other < op), *op);
        }
        ops
    }

    /// The siblings that result from merging all hints for a key, in order.
    pub fn versions_of(&mut self, key: KeyId) -> Siblings {
        if let Some(merged) = self.cache.0.get(key) {
            return merged.clone();
        }
        let (mut merged, mut is_order_independent) = (Siblings::new(), true);
        for hint in self.iter().filter(|hint| hint.key == key) {
            is_order_independent &= hint.merge_into(&mut merged);
        }
        if is_order_independent {
            self.cache.0.insert(key, merged.clone());
        }
        merged
    }

    fn index_of(&self, home: NodeId, op: OpId) -> Option<usize> {
        let queue = self.queues.get((home, op.client))?;
        let index = insertion_index(queue, op);
        (queue.get(index)?.op == op).then_some(index)
    }

    /// Where the hint is in `by_age`, or where it belongs.
    fn index_by_age(&self, hint: &Hint) -> usize {
        let entry = (hint.since, hint.home, hint.op);
        self.by_age.partition_point(|other| *other < entry)
    }
}

impl Hint {
    fn has_deletion(&self) -> bool {
        self.versions
            .iter()
            .any(|version| version.value == Value::Absent)
    }

    /// Merges this hint's versions into `merged`. Returns `false` if the result may depend on the order in which hints are
    /// merged.
    fn merge_into(&self, merged: &mut Siblings) -> bool {
        let mut is_order_independent = true;
        for incoming in &self.versions {
            let is_anomalous =
                |held| covers_anomalously(incoming, held) || covers_anomalously(held, incoming);
            is_order_independent &= !merged.iter().any(is_anomalous);
            merge_version(merged, *incoming);
        }
        is_order_independent
    }
}

/// Where the hint of an operation is, or would be. That is mostly at one of the ends.
fn insertion_index(queue: &VecDeque<Hint>, op: OpId) -> usize {
    match (queue.front(), queue.back()) {
        (Some(first), _) if op <= first.op => 0,
        (_, Some(last)) if op > last.op => queue.len(),
        _ => queue.partition_point(|other| other.op < op),
    }
}

/// Whether one version covers another that covers it too, or that has seen more. A lost disk can lead to that.
fn covers_anomalously(covering: &Held, covered: &Held) -> bool {
    let has_seen_less = match (&covering.version, &covered.version) {
        (Some(Version::Dotted { seen, .. }), Some(Version::Dotted { seen: theirs, .. })) => {
            !seen.covers_all(theirs)
        }
        _ => false,
    };
    covering != covered
        && covers(covering.version, covered.version)
        && (has_seen_less || covers(covered.version, covering.version))
}

#[cfg(test)]
mod tests {
    use test_support::Random;

    use super::*;
    use crate::primitives::ids::{Dot, Vector};

    /// With `is_odd`, its vector is one that no real replica would make.
    fn any_hint(random: &mut Random, is_odd: bool) -> Hint {
        let (home, client) = (NodeId(random.below(2) as u8), random.below(2) as u8);
        let op = OpId {
            client: ClientId(client),
            number: random.below(8),
        };
        let dot = Dot {
            node: NodeId(client),
            counter: op.number as u16 + 1,
        };
        let mut seen = Vector::default();
        for counter in &mut seen.0[..2] {
            *counter = if is_odd { random.below(9) } else { op.number } as u16;
        }
        let held = Held {
            version: Some(Version::Dotted { dot, seen }),
            ..Held::default()
        };
        Hint {
            home,
            op,
            key: KeyId(random.below(2) as u8),
            write: WriteId(1),
            versions: Siblings::from(&[held]),
            since: LocalTime(random.below(20).into()),
        }
    }

    #[test]
    fn it_answers_as_one_sorted_list_would() {
        for seed in 0..200 {
            let random = &mut Random::of(seed * 1_000_003);
            let (mut hints, mut list) = (Hints::default(), SortedMap::default());
            for _ in 0..100 {
                let hint = any_hint(random, seed % 2 == 1);
                let Hint {
                    home,
                    op,
                    key,
                    since,
                    ..
                } = hint;
                if random.below(2) == 0 {
                    list.insert((home, op), hint.clone());
                    hints.insert(hint);
                } else {
                    assert_eq!(hints.remove(home, op), list.remove((home, op)));
                }
                let all = || list.iter().map(|(_, hint)| hint);
                assert!(hints.iter().eq(all()));
                let old = all().filter(|hint| hint.home == home && hint.since <= since);
                let old = Vec::from_iter(old.map(|hint| hint.op));
                assert_eq!(hints.stored_until(home, since), old);
                let mut merged = Siblings::new();
                for hint in all().filter(|hint| hint.key == key) {
                    merge_version(&mut merged, hint.versions[0]);
                }
                assert_eq!(hints.versions_of(key), merged, "seed {seed}");
            }
        }
    }
}
