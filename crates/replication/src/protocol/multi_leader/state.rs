//! The state of one key under multi-leader replication, and how conflicts between writes are resolved.
//!
//! A *dot* identifies a write, and the write's *context* is the version vector of the dots that its writer had seen. Two writes
//! conflict if neither context covers the other's dot.
//!
//! A key's state depends only on which updates were applied, never on their order. That is why replicas converge, whatever the
//! topology, the delays and the crashes. The one exception is "the last to arrive wins".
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

/// The state of one key at one replica.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct KeyState {
    /// The dots of all applied writes.
    pub applied: Vector,
    /// The union of those writes' contexts.
    pub seen: Vector,
    /// Under a rule with a winner: that write. Otherwise all writes that no other writer had seen, in display order.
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

/// An item that is or was in an observed-remove set.
#[derive(Clone, Debug, PartialEq)]
struct Item {
    id: ItemId,
    /// The last insertion by each leader.
    inserted: Vector,
    /// The insertions that removals have cancelled.
    removed: Vector,
    /// Whether the item was ever removed. Any removal cancels its presence in the key's initial value.
    was_removed: bool,
}

/// What an update did to a key.
#[derive(Clone, Debug, PartialEq)]
pub struct UpdateEffect {
    /// Whether the update is part of the key's current value.
    pub is_current: bool,
    /// The writes that conflict with the update, and which side of each conflict is kept.
    pub conflicts: SmallVec<(WriteId, Kept), 2>,
}

impl KeyState {
    /// Applies an update, which must not have been applied before.
    pub fn apply(&mut self, update: &Arc<Update>, conflicts: Conflicts) -> UpdateEffect {
        debug_assert!(
            !self.heads.iter().any(|head| Arc::ptr_eq(head, update)),
            "an update is taken once"
        );
        self.applied.cover(update.dot);
        self.seen.join(update.context());
        // Only the rule "edit wins" gives versions a hash.
        if update.version.revision_hash().is_some() {
            return self.add_revision(update);
        }
        match (conflicts, update.payload) {
            (Conflicts::LastWriteWins | Conflicts::HighestVersion | Conflicts::Refuse, _)
            | (Conflicts::Merge, Payload::Put(_)) => self.keep_highest(update),
            (Conflicts::Merge, _) => {
                self.merge(update);
                UpdateEffect {
                    is_current: true,
                    ..self.keep_concurrent(update, Kept::Merged)
                }
            }
            (Conflicts::Siblings, _) => self.keep_concurrent(update, Kept::Both),
        }
    }

    /// Keeps the incoming update or the existing winner, whichever ranks higher.
    fn keep_highest(&mut self, incoming: &Arc<Update>) -> UpdateEffect {
        let mut effect = UpdateEffect {
            is_current: true,
            conflicts: SmallVec::new(),
        };
        if let Some(existing) = self.heads.first() {
            effect.is_current =
                incoming.version.wins_by_arrival() || rank(incoming) > rank(existing);
            let are_concurrent = !incoming.context().covers(existing.dot)
                && !existing.context().covers(incoming.dot);
            if are_concurrent {
                effect
                    .conflicts
                    .push((existing.write, conflict_outcome(effect.is_current)));
            }
        }
        if effect.is_current {
            self.heads.clear();
            self.heads.push(Arc::clone(incoming));
        }
        effect
    }

    /// Edit wins: adds the update to the leaves of the revision tree, and makes the best leaf the winner.
    fn add_revision(&mut self, update: &Arc<Update>) -> UpdateEffect {
        self.leaves
            .retain(|leaf| !update.context().covers(leaf.dot));
        // Any edit beats a deletion.
        let best = |leaves: &[Arc<Update>]| {
            let is_edit = |leaf: &Update| leaf.payload != Payload::Put(Value::Absent);
            let leaves = leaves.iter().cloned();
            leaves.max_by_key(|leaf| (is_edit(leaf), rank(leaf)))
        };
        // The update is a leaf unless the writer of an applied update had already seen it.
        let is_leaf = !self.seen.covers(update.dot);
        let rival = if is_leaf { best(&self.leaves) } else { None };
        if is_leaf {
            self.leaves.push(Arc::clone(update));
        }
        self.heads = best(&self.leaves).into_iter().collect();
        let wins = self
            .winner()
            .is_some_and(|winner| Arc::ptr_eq(winner, update));
        let conflict = rival.map(|rival| (rival.write, conflict_outcome(wins)));
        UpdateEffect {
            is_current: wins,
            conflicts: conflict.into_iter().collect(),
        }
    }

    /// The winning write, under a rule that keeps only one.
    pub(super) fn winner(&self) -> Option<&Arc<Update>> {
        self.heads.first()
    }

    /// Drops the heads that the update supersedes, and adds it beside the others unless it is superseded itself.
    fn keep_concurrent(&mut self, update: &Arc<Update>, kept: Kept) -> UpdateEffect {
        self.heads.retain(|head| !update.context().covers(head.dot));
        let mut effect = UpdateEffect {
            is_current: !self.seen.covers(update.dot),
            conflicts: SmallVec::new(),
        };
        if effect.is_current {
            debug_assert!(
                !self
                    .heads
                    .iter()
                    .any(|head| head.context().covers(update.dot)),
                "siblings are concurrent"
            );
            effect
                .conflicts
                .extend(self.heads.iter().map(|head| (head.write, kept)));
            let index = self
                .heads
                .partition_point(|head| display_order(head) < display_order(update));
            self.heads.insert(index, Arc::clone(update));
        }
        effect
    }

    fn merge(&mut self, update: &Update) {
        match update.payload {
            Payload::Put(_) => {}
            Payload::Add(amount) => match &mut self.merged {
                Merged::Counter(sum) => *sum += i128::from(amount),
                other => *other = Merged::Counter(i128::from(amount)),
            },
            Payload::Insert(id) => self.item_mut(id).inserted.cover(update.dot),
            Payload::Remove(id) => {
                let item = self.item_mut(id);
                item.removed.join(update.context());
                item.was_removed = true;
            }
        }
    }

    /// Returns a set's item, which is added if it is new.
    fn item_mut(&mut self, id: ItemId) -> &mut Item {
        if !matches!(self.merged, Merged::Set(_)) {
            self.merged = Merged::Set(Vec::new());
        }
        let Merged::Set(items) = &mut self.merged else {
            unreachable!("made a set above")
        };
        let index = items.partition_point(|item| item.id < id);
        if items.get(index).is_none_or(|item| item.id != id) {
            let (inserted, removed) = Default::default();
            items.insert(
                index,
                Item {
                    id,
                    inserted,
                    removed,
                    was_removed: false,
                },
            );
        }
        &mut items[index]
    }

    /// What a read returns: all siblings in order, and always at least one element.
    pub(crate) fn held(&self) -> SmallVec<Held, 1> {
        self.held_with_initial(Value::Absent)
    }

    /// What a read returns if the key had the value `initial` before its first write.
    pub(super) fn held_with_initial(&self, initial: Value) -> SmallVec<Held, 1> {
        let value = match &self.merged {
            Merged::Register => {
                let mut held: SmallVec<_, 1> =
                    self.heads.iter().map(|head| as_held(head)).collect();
                if held.is_empty() {
                    held.push(Held {
                        value: initial,
                        ..Held::default()
                    });
                }
                return held;
            }
            Merged::Counter(sum) => {
                let initial = match initial {
                    Value::Number(number) => i128::from(number),
                    _ => 0,
                };
                let bounded = (initial + sum).clamp(i64::MIN.into(), i64::MAX.into());
                Value::Number(bounded as i64)
            }
            Merged::Set(items) => {
                let present = items
                    .iter()
                    .filter(|item| !item.removed.covers_all(&item.inserted));
                let removed = items.iter().filter(|item| item.was_removed);
                let remaining = removed.fold(initial.items(), |set, item| set.without(item.id));
                let set = present.fold(remaining, |set, item| set.with(item.id));
                Value::Set(set)
            }
        };
        // A merged value has the version of the last write in it. A write comes after those that its writer had seen.
        let last = self.heads.iter().max_by_key(|head| rank(head));
        let version = last.map(|last| Version::Dotted {
            dot: last.dot,
            seen: self.applied,
        });
        let write = last.map(|last| last.write);
        SmallVec::from_iter([Held {
            version,
            value,
            write,
        }])
    }

    /// The winner, the merged value or the first sibling.
    pub fn first(&self) -> Held {
        self.held()[0]
    }

    /// The writes that make up the current value: the winner, or the siblings. `None` if all writes do, because they
    /// were merged.
    pub(crate) fn contributing_writes(&self) -> Option<&[Arc<Update>]> {
        matches!(self.merged, Merged::Register).then_some(&self.heads)
    }

    /// The estimated size in bytes.
    pub(crate) fn bytes(&self) -> usize {
        let items = match &self.merged {
            Merged::Set(items) => items.len(),
            _ => 0,
        };
        size_of::<Self>() + items * size_of::<Item>() + size_of_val(&self.leaves[..])
    }
}

/// The trace's outcome for a conflict with one winner: `Came` is the incoming write, and `There` the existing one.
fn conflict_outcome(incoming_wins: bool) -> Kept {
    if incoming_wins {
        Kept::Came
    } else {
        Kept::There
    }
}

/// A single write, as a read returns it.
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

/// The sort key of siblings.
fn display_order(update: &Update) -> (u8, u16, u32) {
    (update.dot.node.0, update.dot.counter, update.write.0)
}
