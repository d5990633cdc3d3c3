//! What a key holds, and how conflicts between writes are resolved.
//!
//! A key's state depends only on which updates it has taken, never on their order. That is why replicas converge,
//! whatever the topology, the delays and the crashes. The one exception is "the last to arrive wins".
//!
//! - Last write wins, highest version wins: the write with the highest version stays. If clocks are skewed, a writer
//!   may have seen a write with a higher version than its own. There is no conflict then, but its later write is
//!   dropped. (If a write won because it had seen the other, the result would depend on the order as soon as there is
//!   a third write.)
//! - Edit wins: of the writes that no other writer had seen, the highest one that is no deletion stays, if there is one.
//!   These writes are the leaves of CouchDB's revision tree.
//! - Merge: a counter is a sum. A set is an observed-remove set (Shapiro et al., "A comprehensive study of convergent
//!   and commutative replicated data types", 2011): a removal only cancels the insertions that its writer had seen.
//!   So if an insertion and a removal did not know of each other, the insertion wins. Any other key is a register,
//!   and its last write wins.
//! - Siblings: a write stays until another one replaces it whose writer had seen it.

use std::sync::Arc;

use smallvec::SmallVec;

use crate::primitives::ids::{Held, ItemId, Value, Vector, Version, WriteId};
use crate::protocol::multi_leader::wire::{Payload, Update};
use crate::scenario::Conflicts;
use crate::trace::Kept;

/// What a key holds.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct KeyState {
    /// The writes that were taken.
    pub taken: Vector,
    /// What their writers had seen.
    pub seen: Vector,
    /// The winner, or all writes that no other writer had seen, in order.
    heads: SmallVec<Arc<Update>, 1>,
    /// Edit wins: all writes that no other writer had seen. The winner is one of them.
    leaves: Vec<Arc<Update>>,
    merged: Merged,
}

/// The result of merging many writes.
#[derive(Clone, Debug, Default, PartialEq)]
enum Merged {
    /// Nothing is merged: the value is that of a single write.
    #[default]
    Register,
    /// A sum. It can't overflow, so the order never matters.
    Counter(i128),
    /// A set.
    Set(Vec<Item>),
}

/// An item that is or was in a set.
#[derive(Clone, Debug, PartialEq)]
struct Item {
    id: ItemId,
    /// The last insertion by each leader.
    inserted: Vector,
    /// The insertions that removals have cancelled.
    removed: Vector,
    /// Whether it was ever removed. Every removal has seen the key's first value.
    was_removed: bool,
}

/// What an update did to a key.
#[derive(Clone, Debug, PartialEq)]
pub struct UpdateEffect {
    /// Whether it is part of what the key now holds.
    pub newest: bool,
    /// The writes in conflict with it, and which of the two is kept.
    pub conflicts: SmallVec<(WriteId, Kept), 2>,
}

impl KeyState {
    /// Takes an update. Each update must be taken only once.
    pub fn take(&mut self, update: &Arc<Update>, conflicts: Conflicts) -> UpdateEffect {
        debug_assert!(
            !self.heads.iter().any(|head| Arc::ptr_eq(head, update)),
            "an update is taken once"
        );
        self.taken.cover(update.dot);
        self.seen.join(update.context());
        if update.version.revision_hash().is_some() {
            return self.branch(update);
        }
        let merges = match (conflicts, update.payload) {
            (Conflicts::LastWriteWins | Conflicts::HighestVersion | Conflicts::Refuse, _) => {
                return self.contend(update);
            }
            (Conflicts::Merge, Payload::Put(_)) => return self.contend(update),
            (Conflicts::Merge, _) => true,
            (Conflicts::Siblings, _) => false,
        };
        if merges {
            self.merge(update);
        }
        let stands = self.stand(update, if merges { Kept::Merged } else { Kept::Both });
        UpdateEffect {
            newest: stands.newest || merges,
            ..stands
        }
    }

    /// Keeps the update or the one that is there, whichever ranks higher.
    fn contend(&mut self, update: &Arc<Update>) -> UpdateEffect {
        let mut taken = UpdateEffect {
            newest: true,
            conflicts: SmallVec::new(),
        };
        if let Some(there) = self.heads.first() {
            taken.newest = update.version.wins_by_arrival() || rank(update) > rank(there);
            if !update.context().covers(there.dot) && !there.context().covers(update.dot) {
                let kept = if taken.newest {
                    Kept::Came
                } else {
                    Kept::There
                };
                taken.conflicts.push((there.write, kept));
            }
        }
        if taken.newest {
            self.heads.clear();
            self.heads.push(Arc::clone(update));
        }
        taken
    }

    /// Adds the update to the leaves, and lets the best of them win.
    fn branch(&mut self, update: &Arc<Update>) -> UpdateEffect {
        self.leaves
            .retain(|leaf| !update.context().covers(leaf.dot));
        let best = |leaves: &[Arc<Update>]| {
            let is_edit = |leaf: &Update| leaf.payload != Payload::Put(Value::Absent);
            let leaves = leaves.iter().cloned();
            leaves.max_by_key(|leaf| (is_edit(leaf), rank(leaf)))
        };
        let is_leaf = !self.seen.covers(update.dot);
        let rival = best(&self.leaves).filter(|_| is_leaf);
        self.leaves.extend(is_leaf.then(|| Arc::clone(update)));
        self.heads = best(&self.leaves).into_iter().collect();
        let newest = self.winner().is_some_and(|it| Arc::ptr_eq(it, update));
        let kept = if newest { Kept::Came } else { Kept::There };
        UpdateEffect {
            newest,
            conflicts: rival.map(|it| (it.write, kept)).into_iter().collect(),
        }
    }

    /// The write that a read shows, under a rule that keeps only one.
    pub(super) fn winner(&self) -> Option<&Arc<Update>> {
        self.heads.first()
    }

    /// Keeps all writes that no other writer had seen, side by side.
    fn stand(&mut self, update: &Arc<Update>, kept: Kept) -> UpdateEffect {
        self.heads.retain(|head| !update.context().covers(head.dot));
        let mut taken = UpdateEffect {
            newest: !self.seen.covers(update.dot),
            conflicts: SmallVec::new(),
        };
        if taken.newest {
            debug_assert!(
                !self
                    .heads
                    .iter()
                    .any(|head| head.context().covers(update.dot)),
                "siblings are concurrent"
            );
            taken
                .conflicts
                .extend(self.heads.iter().map(|head| (head.write, kept)));
            let place = self
                .heads
                .partition_point(|head| order(head) < order(update));
            self.heads.insert(place, Arc::clone(update));
        }
        taken
    }

    fn merge(&mut self, update: &Update) {
        match update.payload {
            Payload::Put(_) => {}
            Payload::Add(by) => match &mut self.merged {
                Merged::Counter(sum) => *sum += i128::from(by),
                other => *other = Merged::Counter(i128::from(by)),
            },
            Payload::Insert(id) => self.item(id).inserted.cover(update.dot),
            Payload::Remove(id) => {
                let item = self.item(id);
                item.removed.join(update.context());
                item.was_removed = true;
            }
        }
    }

    fn item(&mut self, id: ItemId) -> &mut Item {
        if !matches!(self.merged, Merged::Set(_)) {
            self.merged = Merged::Set(Vec::new());
        }
        let Merged::Set(items) = &mut self.merged else {
            unreachable!("made a set above")
        };
        let place = items.partition_point(|item| item.id < id);
        if items.get(place).is_none_or(|item| item.id != id) {
            let (inserted, removed) = Default::default();
            items.insert(
                place,
                Item {
                    id,
                    inserted,
                    removed,
                    was_removed: false,
                },
            );
        }
        &mut items[place]
    }

    /// What a read shows: all siblings in order, and always at least one item.
    pub(crate) fn held(&self) -> SmallVec<Held, 1> {
        self.held_over(Value::Absent)
    }

    /// The same for a key that had this value before its first write.
    pub(super) fn held_over(&self, first: Value) -> SmallVec<Held, 1> {
        let value = match &self.merged {
            Merged::Register => {
                let mut held: SmallVec<_, 1> =
                    self.heads.iter().map(|head| as_held(head)).collect();
                if held.is_empty() {
                    held.push(Held {
                        value: first,
                        ..Held::default()
                    });
                }
                return held;
            }
            Merged::Counter(sum) => {
                let first = match first {
                    Value::Number(number) => i128::from(number),
                    _ => 0,
                };
                let bounded = (first + sum).clamp(i64::MIN.into(), i64::MAX.into());
                Value::Number(bounded as i64)
            }
            Merged::Set(items) => {
                let inside = items
                    .iter()
                    .filter(|item| !item.removed.covers_all(&item.inserted));
                let removed = items.iter().filter(|item| item.was_removed);
                let left = removed.fold(first.items(), |set, item| set.without(item.id));
                let set = inside.fold(left, |set, item| set.with(item.id));
                Value::Set(set)
            }
        };
        // A merged value has the version of the last write in it. A write comes after those that its writer had seen.
        let last = self.heads.iter().max_by_key(|head| rank(head));
        let version = last.map(|last| Version::Dotted {
            dot: last.dot,
            seen: self.taken,
        });
        let write = last.map(|last| last.write);
        SmallVec::from_iter([Held {
            version,
            value,
            write,
        }])
    }

    /// The first of what a read shows.
    pub fn first(&self) -> Held {
        self.held()[0]
    }

    /// The writes that make up the current value: the winner, or the siblings. `None` if all writes do, because they
    /// were merged.
    pub(crate) fn made_of(&self) -> Option<&[Arc<Update>]> {
        matches!(self.merged, Merged::Register).then_some(&self.heads)
    }

    /// Bytes, by estimate.
    pub(crate) fn bytes(&self) -> usize {
        let items = match &self.merged {
            Merged::Set(items) => items.len(),
            _ => 0,
        };
        size_of::<Self>() + items * size_of::<Item>() + size_of_val(&self.leaves[..])
    }
}

/// A write by itself, as a read shows it.
fn as_held(update: &Update) -> Held {
    Held {
        version: Some(update.version),
        value: match update.payload {
            Payload::Put(value) => value,
            _ => Value::Absent,
        },
        write: Some(update.write),
    }
}

/// The rank of an update. The highest one wins. The number of the write makes ranks unique, since a leader that lost
/// its disk may give a version twice.
fn rank(update: &Update) -> (i64, u8, u32, u32) {
    let WriteId(write) = update.write;
    match update.version {
        Version::Stamp {
            at_us,
            coordinator,
            counter,
        } => (at_us, coordinator.0, counter, write),
        Version::Revision { count, node } => (count.into(), node.0, 0, write),
        // A write whose writer had seen another one has a greater sum than that one.
        Version::Dotted { dot, seen } => {
            let sum = seen.0.iter().map(|count| i64::from(*count)).sum();
            (sum, dot.node.0, dot.counter.into(), write)
        }
        Version::Log(position) => (position.index.into(), 0, 0, write),
    }
}

/// The order in which siblings are shown.
fn order(update: &Update) -> (u8, u16, u32) {
    (update.dot.node.0, update.dot.counter, update.write.0)
}
