//! A leaderless replica's disk: versions (siblings if neither covers the other), hints, and what a coordinator must
//! remember of the versions that it has made.

use smallvec::SmallVec;

use crate::primitives::ids::{Held, KeyId, NodeId, OpId, Version, WriteId, covers};
use crate::primitives::ordered::Ordered;
use crate::primitives::time::LocalTime;
use crate::protocol::Disk;
use crate::protocol::leaderless::hint_store::{Hint, Hints};
use crate::scenario::Structure;
use crate::trace::Kind;

/// Versions of one key, none of which covers another. With timestamps there is at most one.
pub(super) type Siblings = SmallVec<Held, 1>;

/// A copy of these versions. Nearly always there is one, and a known length is quicker to copy.
#[inline]
pub(super) fn copied(versions: &[Held]) -> Siblings {
    match *versions {
        [only] => Siblings::from([only]),
        _ => Siblings::from(versions),
    }
}

/// A replica's disk.
#[derive(Clone, Debug, PartialEq)]
pub struct Store {
    /// The versions that it holds, by key.
    pub(super) held: Vec<Siblings>,
    /// Deletions that it has forgotten, by key. The protocol does not act on them. They are only recorded for
    /// observers.
    pub(super) forgotten: Ordered<KeyId, Held>,
    /// The hints that it keeps.
    pub(super) hints: Hints,
    /// Dotted versions: what it has made as a coordinator, by key.
    pub(super) made: Vec<Made>,
    /// Dotted versions: whether a replica has started on this disk. If not, the disk is new, or was lost or restored.
    pub(super) started: bool,
    /// Whether it has taken the place of a lost disk. Then it has no first values to pass on.
    pub(super) is_replacement: bool,
}

/// The versions of one key that a coordinator has made.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Made {
    /// The counter of its last dot.
    pub counter: u16,
    /// Up to this counter, it may have made versions that it has lost with its disk.
    pub lost_upto: u16,
    /// Those of its versions that no known version covers.
    ///
    /// They are sent along with every later one. So a replica that has a dot also has every earlier dot of that
    /// coordinator, or a version that covers it. Otherwise a vector, which stands for all dots up to a counter, would
    /// cover a sibling that its writer never saw.
    pub versions: Siblings,
}

impl Made {
    /// Forgets everything.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn clear(&mut self) {
        // Without a dot, it has made nothing.
        if self.counter > 0 {
            *self = Made::default();
        }
    }

    /// Leaves out dots that it may have used before its disk was lost or restored.
    pub(super) fn skip(&mut self, dots: u16) {
        if dots > 0 {
            self.counter = self.counter.saturating_add(dots);
            self.lost_upto = self.counter;
        }
    }

    /// Forgets the versions that `by` covers.
    pub(super) fn settle(&mut self, by: &[Held]) {
        let supersedes = |by: &Held, one: &Held| by.version != one.version && has(&[*by], one);
        self.versions
            .retain(|one| !by.iter().any(|by| supersedes(by, one)));
    }
}

/// A change to a disk.
#[derive(Clone, Debug, PartialEq)]
pub enum StoreChange {
    /// Versions are taken in.
    #[doc(hidden)]
    Take(IncomingVersions),
    /// A new version uses a dot. That is on disk before the version is sent.
    #[doc(hidden)]
    Make(MadeOne),
    /// A hint is kept.
    #[doc(hidden)]
    Keep(KeptOne),
    /// A hint is dropped.
    #[doc(hidden)]
    Drop(DroppedOne),
    /// The deletion of a key is forgotten, if the key still has this version.
    #[doc(hidden)]
    Forget(KeyId, Version),
    /// A replica starts on this disk. It skips some dots, which it may have used before.
    #[doc(hidden)]
    Start {
        /// How many dots it skips for each key.
        skip: u16,
    },
}

/// Versions that are taken in, and who waits for that.
#[derive(Clone, Debug, PartialEq)]
pub struct IncomingVersions {
    pub(super) key: KeyId,
    pub(super) came: Siblings,
    pub(super) whose: Waiter,
}

/// Who waits for versions to be on disk.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Waiter {
    /// The coordinator of a write.
    Writer(NodeId, OpId, WriteId),
    /// The keeper of a hint.
    Keeper(NodeId, OpId, WriteId, u32),
    /// The coordinator of a read.
    Reader(NodeId, OpId),
    /// Nobody.
    Nobody,
}

impl Waiter {
    /// The write that was sent to be stored, unless this is a repair.
    pub(super) fn write(self) -> Option<WriteId> {
        match self {
            Waiter::Writer(_, _, write) | Waiter::Keeper(_, _, write, _) => Some(write),
            Waiter::Reader(..) | Waiter::Nobody => None,
        }
    }
}

/// A new version, and the dot that it uses.
#[derive(Clone, Debug, PartialEq)]
pub struct MadeOne {
    pub(super) op: OpId,
    pub(super) key: KeyId,
    pub(super) made: Made,
}

/// A hint that is kept.
#[derive(Clone, Debug, PartialEq)]
pub struct KeptOne {
    pub(super) hint: Hint,
    /// The coordinator for whose write the hint counts. `None` if it does not count.
    pub(super) coordinator: Option<NodeId>,
}

/// A hint that is dropped.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DroppedOne {
    pub(super) home: NodeId,
    pub(super) op: OpId,
    pub(super) expired: bool,
}

impl Disk for Store {
    type Change = StoreChange;

    fn empty(structure: &Structure) -> Self {
        let keys = usize::from(structure.keys);
        Store {
            held: vec![Siblings::new(); keys],
            forgotten: Ordered::default(),
            hints: Hints::default(),
            made: vec![Made::default(); keys],
            started: false,
            is_replacement: false,
        }
    }

    fn replacement(structure: &Structure) -> Self {
        Store {
            is_replacement: true,
            ..Store::empty(structure)
        }
    }

    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    fn renew(&mut self, _: &Structure) {
        let Store {
            held,
            forgotten,
            hints,
            made,
            started,
            is_replacement,
        } = self;
        for held in held {
            *held = Siblings::new();
        }
        forgotten.clear();
        if hints.len() > 0 {
            *hints = Hints::default();
        }
        for made in made {
            made.clear();
        }
        (*started, *is_replacement) = (false, false);
    }

    fn apply(&mut self, change: &StoreChange) {
        match change {
            StoreChange::Take(IncomingVersions { key, came, whose }) => {
                let held = &mut self.held[usize::from(key.0)];
                for one in came {
                    take_from(held, *one, *whose);
                }
            }
            StoreChange::Make(MadeOne { key, made, .. }) => {
                self.made[usize::from(key.0)] = made.clone();
            }
            StoreChange::Keep(KeptOne { hint, .. }) => {
                self.hints.insert(hint.clone());
            }
            StoreChange::Drop(DroppedOne { home, op, .. }) => {
                self.hints.remove(*home, *op);
            }
            StoreChange::Forget(key, version) => {
                self.forget(*key, *version);
            }
            StoreChange::Start { skip } => {
                self.started = true;
                for made in &mut self.made {
                    made.skip(*skip);
                }
            }
        }
    }

    /// A copy does not know the dots that were used after it was made. If the replica used one again, the others
    /// would drop that write as already seen. Real systems change the node's identity. Here a replica that starts on
    /// a copy skips dots.
    fn restored(&self, _: Option<LocalTime>) -> Self {
        Store {
            started: false,
            ..self.clone()
        }
    }

    fn contents(&self, node: NodeId) -> Vec<Kind> {
        let stored = |(key, held): (usize, &Held)| {
            Some(Kind::Stored {
                node,
                key: KeyId(key as u8),
                version: held.version?,
                write: held.write?,
                newest: true,
            })
        };
        let keys = self.held.iter().enumerate();
        let versions = keys.flat_map(|(key, held)| held.iter().map(move |one| (key, one)));
        let hints = self.hints.iter().map(|hint| Kind::HintKept {
            node,
            home: hint.home,
            key: hint.key,
            write: hint.write,
        });
        let gone = self.forgotten.iter().flat_map(|(key, _)| {
            let deleted = self.forgotten(key).unwrap_or_default();
            let stored = stored((usize::from(key.0), &deleted));
            stored
                .into_iter()
                .chain(tombstone_gone(node, key, &deleted))
        });
        let held = versions.filter_map(stored);
        held.chain(hints).chain(gone).collect()
    }

    fn bytes(&self) -> usize {
        let beside: usize = self
            .held
            .iter()
            .map(|held| held.len().saturating_sub(1))
            .sum();
        self.held.len() * size_of::<Siblings>()
            + self.made.len() * size_of::<Made>()
            + self.hints.len() * size_of::<Hint>()
            + beside * size_of::<Held>()
    }
}

impl Store {
    /// Forgets the deletion of a key. Returns the deletion, if it was still there.
    pub(super) fn forget(&mut self, key: KeyId, version: Version) -> Option<Held> {
        let held = &mut self.held[usize::from(key.0)];
        let place = held.iter().position(|held| held.version == Some(version))?;
        let deleted = held.remove(place);
        self.forgotten.insert(key, deleted);
        Some(deleted)
    }

    /// The deletion that it has forgotten, if it holds no version of the key.
    pub(super) fn forgotten(&self, key: KeyId) -> Option<Held> {
        let held = &self.held[usize::from(key.0)];
        let forgotten = self.forgotten.get(key).filter(|_| held.is_empty());
        forgotten.copied()
    }
}

/// The record of a deletion that a replica has forgotten.
pub(super) fn tombstone_gone(node: NodeId, key: KeyId, deleted: &Held) -> Option<Kind> {
    let (version, write) = deleted.version.zip(deleted.write)?;
    Some(Kind::TombstoneGone {
        node,
        key,
        version,
        write,
    })
}

/// Takes in a version and drops those that it covers, unless a held version covers it. Returns whether it was taken.
///
/// Siblings are in the order of their dots, so that replicas with the same siblings show the same.
#[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
pub(super) fn take_in(held: &mut Siblings, came: Held) -> bool {
    match held.as_mut_slice() {
        [] => *held = Siblings::from([came]),
        all if has(all, &came) => return false,
        [only] if covers(came.version, only.version) => *only = came,
        _ => add_sibling(held, came),
    }
    true
}

fn add_sibling(held: &mut Siblings, came: Held) {
    held.retain(|other| !covers(came.version, other.version));
    let place = held
        .iter()
        .take_while(|other| rank(other) < rank(&came))
        .count();
    held.insert(place, came);
}

/// As [`take_in`]. But a write that wins by arrival replaces any other, unless it comes as a repair.
#[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
pub(super) fn take_from(held: &mut Siblings, came: Held, whose: Waiter) -> bool {
    if came.version.is_some_and(Version::wins_by_arrival) && whose.write().is_some() {
        held.retain(|other| other.version == came.version);
    }
    take_in(held, came)
}

/// Whether one of these equals or covers a version.
pub(super) fn has(held: &[Held], wanted: &Held) -> bool {
    held.iter().any(|one| covers(one.version, wanted.version))
}

/// Whether each wanted version equals a held one, or is covered by one.
pub(super) fn has_all(held: &[Held], wanted: &[Held]) -> bool {
    wanted.iter().all(|one| has(held, one))
}

/// Whether the versions are in the order of their dots, and each is concurrent with the next. Timestamps never are.
pub(super) fn are_siblings(held: &[Held]) -> bool {
    held.is_sorted_by(|one, next| {
        rank(one) < rank(next)
            && !covers(one.version, next.version)
            && !covers(next.version, one.version)
    })
}

/// The place of a version in the order of its siblings.
pub(super) fn rank(held: &Held) -> (u8, u16) {
    match held.version {
        Some(Version::Dotted { dot, .. }) => (dot.node.0, dot.counter),
        _ => (0, 0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::primitives::ids::{Dot, Value, Vector};

    fn dotted(node: u8, counter: u16, seen: &[(u8, u16)]) -> Held {
        let mut vector = Vector::default();
        for (node, counter) in seen {
            vector.cover(Dot {
                node: NodeId(*node),
                counter: *counter,
            });
        }
        let dot = Dot {
            node: NodeId(node),
            counter,
        };
        Held {
            version: Some(Version::Dotted { dot, seen: vector }),
            value: Value::Number(i64::from(counter)),
            write: Some(WriteId(u32::from(node) * 100 + u32::from(counter))),
        }
    }

    fn taken(came: &[Held]) -> Siblings {
        let mut held = Siblings::new();
        for one in came {
            take_in(&mut held, *one);
        }
        held
    }

    #[test]
    fn two_that_have_not_seen_each_other_both_stay_and_one_that_saw_both_replaces_them() {
        let (one, other) = (dotted(0, 1, &[]), dotted(1, 1, &[]));
        assert_eq!(taken(&[other, one]).as_slice(), [one, other]);
        let both = dotted(0, 2, &[(0, 1), (1, 1)]);
        assert_eq!(taken(&[one, other, both]).as_slice(), [both]);
        assert_eq!(taken(&[both, one, other]).as_slice(), [both]);
    }

    #[test]
    fn one_coordinator_s_second_write_does_not_hide_its_first_from_who_never_saw_it() {
        // The dot keeps them apart. With a plain version vector, the second one would replace the first.
        let (one, other) = (dotted(0, 1, &[]), dotted(0, 2, &[]));
        assert_eq!(taken(&[one, other]).as_slice(), [one, other]);
    }

    #[test]
    fn the_order_in_which_versions_come_does_not_matter() {
        let mut number = 1_u32;
        let mut next = |below: u32| {
            number = number.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            (number >> 16) % below
        };
        for _ in 0..500 {
            // A history: each write has seen some of those before it, and what those had seen.
            let mut history: Vec<Held> = Vec::new();
            let mut counters = [0_u16; 3];
            for _ in 0..6 {
                let mut seen = Vector::default();
                for one in &history {
                    let Some(Version::Dotted { dot, seen: its }) = one.version else {
                        continue;
                    };
                    let earlier = (1..=dot.counter).all(|counter| {
                        seen.covers(Dot { counter, ..dot }) || counter == dot.counter
                    });
                    if earlier && next(2) == 0 {
                        seen.join(&its);
                        seen.cover(dot);
                    }
                }
                let node = next(3) as u8;
                counters[usize::from(node)] += 1;
                let dot = Dot {
                    node: NodeId(node),
                    counter: counters[usize::from(node)],
                };
                history.push(Held {
                    version: Some(Version::Dotted { dot, seen }),
                    ..Held::default()
                });
            }
            let in_order = taken(&history);
            let mut shuffled = history.clone();
            for at in (1..shuffled.len()).rev() {
                shuffled.swap(at, next(at as u32 + 1) as usize);
            }
            assert_eq!(taken(&shuffled), in_order);
            // Only the writes that no other write had seen are kept.
            let survivors = history.iter().filter(|one| {
                !history
                    .iter()
                    .any(|other| other != *one && has(&[*other], one))
            });
            assert_eq!(in_order.len(), survivors.count());
        }
    }
}
