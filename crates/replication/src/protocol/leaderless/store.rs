//! A leaderless replica's disk: the versions of each key, hints for other replicas, and the dots that it has used.
//!
//! Under version vectors, a *dot* (a coordinator and a counter) identifies a write. One version *covers* another if it is the
//! same or supersedes it. Concurrent versions stay side by side as siblings.
//! A `Held` is a value with its version. A *hint* is a write that is kept for a replica that is down.

use crate::primitives::ids::{Held, KeyId, NodeId, OpId, Version, WriteId};
use crate::primitives::ordered::SortedMap;
use crate::primitives::time::LocalTime;
use crate::protocol::Disk;
use crate::protocol::leaderless::hint_store::{Hint, Hints};
use crate::protocol::leaderless::siblings::{Siblings, has, merge_version};
use crate::scenario::Structure;
use crate::trace::Kind;

/// A replica's disk.
#[derive(Clone, Debug, PartialEq)]
pub struct Store {
    /// The stored versions, by key.
    pub(super) held: Vec<Siblings>,
    /// Deletions whose tombstones have expired, by key. The protocol does not act on them. They are only recorded for observers.
    pub(super) forgotten: SortedMap<KeyId, Held>,
    pub(super) hints: Hints,
    /// Dotted versions: what this replica has created as a coordinator, by key.
    pub(super) own_versions: Vec<OwnVersions>,
    /// Dotted versions: whether a replica has started on this disk. If not, the disk is new, or was lost or restored.
    pub(super) started: bool,
    /// Whether this disk replaces a lost one. Then it lacks even the values that the scenario gives the keys at the start.
    pub(super) is_replacement: bool,
}

/// The versions of one key that a coordinator has created.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct OwnVersions {
    /// The counter of the last dot.
    pub counter: u16,
    /// Versions up to this counter may have been lost with a disk.
    pub lost_upto: u16,
    /// The created versions that no known version covers.
    ///
    /// These versions are sent along with every later one. So a replica that has a dot also has every earlier dot of that
    /// coordinator, or a version that covers it. Otherwise a vector, which stands for all dots up to a counter, would cover a
    /// sibling that its writer never saw.
    pub versions: Siblings,
}

impl OwnVersions {
    /// Forgets everything.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(super) fn clear(&mut self) {
        // If no dot was used, nothing has changed.
        if self.counter > 0 {
            *self = OwnVersions::default();
        }
    }

    /// Advances the counter by `dots`, past those that may have been used before the disk was lost or restored.
    pub(super) fn skip(&mut self, dots: u16) {
        if dots > 0 {
            self.counter = self.counter.saturating_add(dots);
            self.lost_upto = self.counter;
        }
    }

    /// Drops the versions that one of `newer` supersedes.
    pub(super) fn drop_superseded(&mut self, newer: &[Held]) {
        let supersedes = |new: &Held, old: &Held| {
            let covers_old = has(&[*new], old);
            covers_old && new.version != old.version
        };
        self.versions
            .retain(|old| !newer.iter().any(|new| supersedes(new, old)));
    }
}

/// A change to a disk.
#[derive(Clone, Debug, PartialEq)]
pub enum StoreChange {
    /// Incoming versions are merged into those of their key.
    #[doc(hidden)]
    Merge(IncomingVersions),
    /// This coordinator creates a version. Its dot is recorded on disk before the version is sent.
    #[doc(hidden)]
    CreateVersion(NewVersion),
    /// A hint is kept.
    #[doc(hidden)]
    KeepHint(NewHint),
    /// A hint is dropped.
    #[doc(hidden)]
    DropHint(DroppedHint),
    /// A key's tombstone is dropped, if the key still has this version.
    #[doc(hidden)]
    DropTombstone(KeyId, Version),
    /// A replica starts on this disk. It skips some dots, which it may have used before.
    #[doc(hidden)]
    Start {
        /// How many dots it skips for each key.
        skip: u16,
    },
}

/// Versions to store, and who waits for them to be on disk.
#[derive(Clone, Debug, PartialEq)]
pub struct IncomingVersions {
    pub(super) key: KeyId,
    pub(super) incoming: Siblings,
    pub(super) waiter: Waiter,
}

/// Who waits for versions to be on disk.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Waiter {
    /// The coordinator of a write.
    Writer(NodeId, OpId, WriteId),
    /// A node that has kept the write as a hint and now delivers it, and the number of its attempt.
    Keeper(NodeId, OpId, WriteId, u32),
    /// The coordinator of a read.
    Reader(NodeId, OpId),
    /// Nobody: the versions come from anti-entropy.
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
pub struct NewVersion {
    pub(super) op: OpId,
    pub(super) key: KeyId,
    pub(super) own_versions: OwnVersions,
}

/// A hint that is kept.
#[derive(Clone, Debug, PartialEq)]
pub struct NewHint {
    pub(super) hint: Hint,
    /// The coordinator for whose write the hint counts. `None` if it does not count.
    pub(super) coordinator: Option<NodeId>,
}

/// A hint that is dropped.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DroppedHint {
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
            forgotten: SortedMap::default(),
            hints: Hints::default(),
            own_versions: vec![OwnVersions::default(); keys],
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
            own_versions,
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
        for own_versions in own_versions {
            own_versions.clear();
        }
        (*started, *is_replacement) = (false, false);
    }

    fn apply(&mut self, change: &StoreChange) {
        match change {
            StoreChange::Merge(IncomingVersions {
                key,
                incoming,
                waiter,
            }) => {
                let held = &mut self.held[usize::from(key.0)];
                for version in incoming {
                    merge_from(held, *version, *waiter);
                }
            }
            StoreChange::CreateVersion(NewVersion {
                key, own_versions, ..
            }) => {
                self.own_versions[usize::from(key.0)] = own_versions.clone();
            }
            StoreChange::KeepHint(NewHint { hint, .. }) => {
                self.hints.insert(hint.clone());
            }
            StoreChange::DropHint(DroppedHint { home, op, .. }) => {
                self.hints.remove(*home, *op);
            }
            StoreChange::DropTombstone(key, version) => {
                self.forget(*key, *version);
            }
            StoreChange::Start { skip } => {
                self.started = true;
                for own_versions in &mut self.own_versions {
                    own_versions.skip(*skip);
                }
            }
        }
    }

    /// A backup does not know the dots that were used after it was made. If the replica reused one, the others would drop that
    /// write as already seen. Real systems change the node's identity. Here a replica that starts on a backup skips dots.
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
        let versions = keys.flat_map(|(key, held)| held.iter().map(move |version| (key, version)));
        let hints = self.hints.iter().map(|hint| Kind::HintKept {
            node,
            home: hint.home,
            key: hint.key,
            write: hint.write,
        });
        let dropped = self.forgotten.iter().flat_map(|(key, _)| {
            let deleted = self.forgotten(key).unwrap_or_default();
            let stored = stored((usize::from(key.0), &deleted));
            stored
                .into_iter()
                .chain(tombstone_gone(node, key, &deleted))
        });
        let held = versions.filter_map(stored);
        held.chain(hints).chain(dropped).collect()
    }

    fn bytes(&self) -> usize {
        let extra_siblings: usize = self
            .held
            .iter()
            .map(|held| held.len().saturating_sub(1))
            .sum();
        self.held.len() * size_of::<Siblings>()
            + self.own_versions.len() * size_of::<OwnVersions>()
            + self.hints.len() * size_of::<Hint>()
            + extra_siblings * size_of::<Held>()
    }
}

impl Store {
    /// Drops a key's tombstone. Returns the deletion, if it was still there.
    pub(super) fn forget(&mut self, key: KeyId, version: Version) -> Option<Held> {
        let held = &mut self.held[usize::from(key.0)];
        let index = held.iter().position(|held| held.version == Some(version))?;
        let deleted = held.remove(index);
        self.forgotten.insert(key, deleted);
        Some(deleted)
    }

    /// The deletion whose tombstone was dropped, if no version of the key is stored.
    pub(super) fn forgotten(&self, key: KeyId) -> Option<Held> {
        let held = &self.held[usize::from(key.0)];
        if held.is_empty() {
            self.forgotten.get(key).copied()
        } else {
            None
        }
    }
}

/// The trace record for a dropped tombstone.
pub(super) fn tombstone_gone(node: NodeId, key: KeyId, deleted: &Held) -> Option<Kind> {
    let (version, write) = deleted.version.zip(deleted.write)?;
    Some(Kind::TombstoneGone {
        node,
        key,
        version,
        write,
    })
}

/// As [`merge_version`]. But a write that wins by arrival replaces any other, unless it comes as a repair.
#[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
pub(super) fn merge_from(held: &mut Siblings, incoming: Held, waiter: Waiter) -> bool {
    if incoming.version.is_some_and(Version::wins_by_arrival) && waiter.write().is_some() {
        held.retain(|other| other.version == incoming.version);
    }
    merge_version(held, incoming)
}
