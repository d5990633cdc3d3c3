//! The hints on a disk.
//!
//! While a replica is down, another one collects thousands of hints. So nothing that happens for each write, read or
//! ping looks at all of them.

use std::collections::VecDeque;
use std::fmt;

use crate::primitives::ids::{
    ClientId, Held, KeyId, NodeId, OpId, Value, Version, WriteId, covers,
};
use crate::primitives::ordered::Ordered;
use crate::primitives::time::LocalTime;
use crate::protocol::leaderless::store::{Siblings, take_in};

/// Hints, by the replica that they are for and the operation that made them.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Hints {
    /// A client's hints mostly come and go in the order of its operations, so each client has a queue. None is empty.
    queues: Ordered<(NodeId, ClientId), VecDeque<Hint>>,
    /// The oldest comes first.
    by_age: VecDeque<(LocalTime, NodeId, OpId)>,
    /// How many hints hold a deletion.
    deletions: usize,
    merged: Merged,
}

/// What is kept for a replica that is down.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Hint {
    pub home: NodeId,
    pub op: OpId,
    pub key: KeyId,
    pub write: WriteId,
    pub versions: Siblings,
    /// When it was kept, by the keeper's own clock.
    pub since: LocalTime,
}

/// What [`Hints::versions_of`] has found for some keys. This is derived data, not part of a replica's state.
#[derive(Clone, Default)]
struct Merged(Ordered<KeyId, Siblings>);

impl PartialEq for Merged {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl fmt::Debug for Merged {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        Ok(())
    }
}

impl Hints {
    /// Keeps a hint, in the place of one for the same replica and operation.
    pub fn insert(&mut self, hint: Hint) {
        let (home, op) = (hint.home, hint.op);
        self.remove(home, op);
        if let Some(merged) = self.merged.0.get_mut(hint.key)
            && !hint.merge_into(merged)
        {
            self.merged.0.remove(hint.key);
        }
        self.deletions += usize::from(hint.has_deletion());
        let place = self.place_by_age(&hint);
        self.by_age.insert(place, (hint.since, home, op));
        let queue = self.queues.or_insert((home, op.client), VecDeque::new());
        queue.insert(place_in(queue, op), hint);
    }

    /// Takes a hint out.
    pub fn remove(&mut self, home: NodeId, op: OpId) -> Option<Hint> {
        let place = self.place(home, op)?;
        let queue = self.queues.get_mut((home, op.client))?;
        let hint = queue.remove(place)?;
        if queue.is_empty() {
            self.queues.remove((home, op.client));
        }
        self.by_age.remove(self.place_by_age(&hint));
        self.deletions -= usize::from(hint.has_deletion());
        let is_in = |merged: &Siblings| hint.versions.iter().any(|one| merged.contains(one));
        if self.merged.0.get(hint.key).is_some_and(is_in) {
            self.merged.0.remove(hint.key);
        }
        Some(hint)
    }

    pub fn contains(&self, home: NodeId, op: OpId) -> bool {
        self.place(home, op).is_some()
    }

    pub fn has_some_for(&self, home: NodeId) -> bool {
        self.queues.iter().any(|((of, _), _)| of == home)
    }

    pub fn len(&self) -> usize {
        self.by_age.len()
    }

    /// Whether a hint holds a deletion.
    pub fn has_deletions(&self) -> bool {
        self.deletions > 0
    }

    /// All hints, in the order of their replicas and operations.
    pub fn iter(&self) -> impl Iterator<Item = &Hint> {
        self.queues.iter().flat_map(|(_, queue)| queue)
    }

    /// The hints for a replica, in the order of their operations.
    pub fn of(&self, home: NodeId) -> impl Iterator<Item = &Hint> {
        let queues = self.queues.iter().filter(move |((of, _), _)| *of == home);
        queues.flat_map(|(_, queue)| queue)
    }

    /// The operations whose hints for a replica were kept at this time or before it, in order.
    pub fn kept_until(&self, home: NodeId, last: LocalTime) -> Vec<OpId> {
        let old = self.by_age.iter().take_while(|(since, ..)| *since <= last);
        let mut ops = Vec::new();
        for (_, _, op) in old.filter(|(_, of, _)| *of == home) {
            ops.insert(ops.partition_point(|other| other < op), *op);
        }
        ops
    }

    /// What a disk would hold of a key if it took in all hints, in order.
    pub fn versions_of(&mut self, key: KeyId) -> Siblings {
        if let Some(merged) = self.merged.0.get(key) {
            return merged.clone();
        }
        let (mut merged, mut is_in_any_order) = (Siblings::new(), true);
        for hint in self.iter().filter(|hint| hint.key == key) {
            is_in_any_order &= hint.merge_into(&mut merged);
        }
        if is_in_any_order {
            self.merged.0.insert(key, merged.clone());
        }
        merged
    }

    fn place(&self, home: NodeId, op: OpId) -> Option<usize> {
        let queue = self.queues.get((home, op.client))?;
        let place = place_in(queue, op);
        (queue.get(place)?.op == op).then_some(place)
    }

    fn place_by_age(&self, hint: &Hint) -> usize {
        let entry = (hint.since, hint.home, hint.op);
        self.by_age.partition_point(|other| *other < entry)
    }
}

impl Hint {
    fn has_deletion(&self) -> bool {
        self.versions.iter().any(|one| one.value == Value::Absent)
    }

    /// Returns `false` if the result may depend on the order in which hints are merged.
    fn merge_into(&self, merged: &mut Siblings) -> bool {
        let mut is_in_any_order = true;
        for came in &self.versions {
            let is_odd = |held| covers_oddly(came, held) || covers_oddly(held, came);
            is_in_any_order &= !merged.iter().any(is_odd);
            take_in(merged, *came);
        }
        is_in_any_order
    }
}

/// Where the hint of an operation is, or would be. That is mostly at one of the ends.
fn place_in(queue: &VecDeque<Hint>, op: OpId) -> usize {
    match (queue.front(), queue.back()) {
        (Some(first), _) if op <= first.op => 0,
        (_, Some(last)) if op > last.op => queue.len(),
        _ => queue.partition_point(|other| other.op < op),
    }
}

/// Whether one version covers another that covers it too, or that has seen more. A lost disk can lead to that.
fn covers_oddly(one: &Held, other: &Held) -> bool {
    let has_seen_less = match (&one.version, &other.version) {
        (Some(Version::Dotted { seen, .. }), Some(Version::Dotted { seen: theirs, .. })) => {
            !seen.covers_all(theirs)
        }
        _ => false,
    };
    one != other
        && covers(one.version, other.version)
        && (has_seen_less || covers(other.version, one.version))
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
            let (mut hints, mut list) = (Hints::default(), Ordered::default());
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
                assert_eq!(hints.kept_until(home, since), old);
                let mut merged = Siblings::new();
                for hint in all().filter(|hint| hint.key == key) {
                    take_in(&mut merged, hint.versions[0]);
                }
                assert_eq!(hints.versions_of(key), merged, "seed {seed}");
            }
        }
    }
}
