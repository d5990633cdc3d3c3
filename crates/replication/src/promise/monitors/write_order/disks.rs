//! Tracks what each replica's disk holds for each key.
//!
//! A replica has a write once the write is on the replica's own disk. A write in memory, on the wire or in
//! another replica's hint does not count. After a crash, the disk still has its content. If a log was trimmed
//! or came as a snapshot, it counts as holding its whole beginning.

use smallvec::SmallVec;

use crate::primitives::ids::{KeyId, KeySet, NodeId, Position, Version, WriteId};
use crate::promise::read_value;
use crate::scenario::{Conflicts, ProtocolKind, Structure};

/// The disks of all replicas.
#[derive(Clone, Debug)]
pub(super) struct Disks {
    keys: usize,
    /// By node: the keys that it stores.
    stores: Vec<KeySet>,
    content: Content,
    /// Whether values may be merged from all writes to their key.
    merges: bool,
    /// By key: the last deletion that some replica has forgotten. Since then, a disk without the key misses
    /// nothing.
    forgotten: Vec<Option<Version>>,
    /// If values may be merged: the keys that were stored with a timestamp, and those with a version vector.
    kinds: [KeySet; 2],
}

/// By node and key.
#[derive(Clone, Debug)]
enum Content {
    /// The entries of its log for the key, in the log's order.
    Logs(Vec<Vec<Position>>),
    /// The current version, or all siblings.
    Registers(Vec<Register>),
}

type Register = SmallVec<[(Version, WriteId); 1]>;

impl Disks {
    /// Empty disks.
    pub fn new(structure: &Structure) -> Self {
        let (nodes, keys) = (usize::from(structure.nodes), usize::from(structure.keys));
        let mut stores = vec![KeySet::default(); nodes];
        for key in (0..structure.keys).map(KeyId) {
            for node in structure.copies_of(key) {
                stores[usize::from(node.0)].insert(key);
            }
        }
        Disks {
            keys,
            stores,
            content: match structure.has_one_log() {
                true => Content::Logs(vec![Vec::new(); nodes * keys]),
                false => Content::Registers(vec![Register::new(); nodes * keys]),
            },
            merges: structure.kind == ProtocolKind::MultiLeader
                && structure.conflicts == Conflicts::Merge,
            forgotten: vec![None; keys],
            kinds: [KeySet::default(); 2],
        }
    }

    /// Whether it is a replica: a proxy and a manager hold nothing.
    pub fn is_replica(&self, node: NodeId) -> bool {
        usize::from(node.0) < self.stores.len()
    }

    /// Whether values may be merged from all writes to their key.
    pub fn merge(&self) -> bool {
        self.merges
    }

    /// Whether a replica stores a copy of one of these keys.
    pub fn store_some(&self, node: NodeId, keys: KeySet) -> bool {
        self.stores[usize::from(node.0)].0 & keys.0 != 0
    }

    /// Whether a replica stores the key, but holds neither this version nor one that supersedes it.
    pub fn lack(&self, node: NodeId, key: KeyId, version: &Version) -> bool {
        // A key that was stored with both kinds of versions has no order.
        if !self.stores[usize::from(node.0)].contains(key)
            || self.kinds.iter().all(|kind| kind.contains(key))
        {
            return false;
        }
        let place = self.place(node, key);
        match (&self.content, version) {
            (Content::Logs(logs), Version::Log(position)) => {
                logs[place].last().is_none_or(|last| last < position)
            }
            (Content::Logs(_), _) => true,
            (Content::Registers(registers), _) => {
                let (mut held, forgotten) =
                    (registers[place].iter(), self.forgotten[key.0 as usize]);
                let is_deleted = forgotten.is_some_and(|last| last.covers(version));
                let lacks_nothing = is_deleted && held.len() == 0;
                !lacks_nothing && !held.any(|(held, _)| read_value::includes(held, version))
            }
        }
    }

    /// An entry is on a disk.
    pub fn append(&mut self, node: NodeId, key: KeyId, position: Position) {
        let place = self.place(node, key);
        if let Content::Logs(logs) = &mut self.content {
            let log = &mut logs[place];
            if log.last().is_none_or(|last| *last < position) {
                log.push(position);
            } else if let Err(at) = log.binary_search(&position) {
                log.insert(at, position);
            }
        }
    }

    /// An entry is no longer on a disk. Returns whether it was the last entry of its key there.
    pub fn discard(&mut self, node: NodeId, key: KeyId, position: Position) -> bool {
        let place = self.place(node, key);
        let Content::Logs(logs) = &mut self.content else {
            return false;
        };
        let log = &mut logs[place];
        match log.binary_search(&position) {
            Ok(at) => {
                log.remove(at);
                at == log.len()
            }
            Err(_) => false,
        }
    }

    /// A version is on a disk. Calls `gone` for each write that it replaces. Returns whether the disk may now
    /// miss something that it had, because it went back to an older version.
    pub fn put(
        &mut self,
        node: NodeId,
        key: KeyId,
        version: Version,
        write: WriteId,
        mut gone: impl FnMut(WriteId),
    ) -> bool {
        let place = self.place(node, key);
        let Content::Registers(registers) = &mut self.content else {
            return false;
        };
        let register = &mut registers[place];
        if self.merges {
            let is_dotted = matches!(version, Version::Dotted { .. });
            self.kinds[usize::from(is_dotted)].insert(key);
            if let Version::Dotted { dot, .. } = version {
                // All writes stay, in one value that has seen them all.
                let merged = register.iter_mut().find_map(|(held, last)| match held {
                    Version::Dotted { dot, seen } => Some((dot, seen, last)),
                    _ => None,
                });
                if let Some((last_dot, seen, last)) = merged {
                    (*last_dot, *last) = (dot, write);
                    seen.cover(dot);
                } else {
                    let mut seen = crate::primitives::ids::Vector::default();
                    seen.cover(dot);
                    register.push((Version::Dotted { dot, seen }, write));
                }
                return false;
            }
        }
        let mut went_back = false;
        register.retain(|(held, write)| {
            let (is_newer, is_older) = (version.covers(held), held.covers(&version));
            if is_newer || is_older {
                went_back |= !is_newer || forgets(&version, held);
                gone(*write);
            }
            !is_newer && !is_older
        });
        register.push((version, write));
        went_back
    }

    /// A replica has forgotten a deletion. From now on a missing key counts as deleted, until the replica
    /// stores a value again.
    pub fn forget(&mut self, key: KeyId, deletion: Version) {
        let last = &mut self.forgotten[usize::from(key.0)];
        *last = last
            .filter(|last| last.covers(&deletion))
            .or(Some(deletion));
    }

    /// A disk loses everything.
    pub fn wipe(&mut self, node: NodeId) {
        let first = self.place(node, KeyId(0));
        match &mut self.content {
            Content::Logs(logs) => logs[first..first + self.keys].fill(Vec::new()),
            Content::Registers(registers) => {
                registers[first..first + self.keys].fill(Register::new());
            }
        }
    }

    fn place(&self, node: NodeId, key: KeyId) -> usize {
        usize::from(node.0) * self.keys + usize::from(key.0)
    }
}

/// Whether a newer version has not seen everything that the older one had seen. Real replicas never make such
/// versions.
fn forgets(newer: &Version, older: &Version) -> bool {
    match (newer, older) {
        (Version::Dotted { seen, .. }, Version::Dotted { seen: theirs, .. }) => {
            newer != older && !seen.covers_all(theirs)
        }
        _ => false,
    }
}
