//! Tracks the writes that were acknowledged to clients, to find stale reads.
//!
//! A read of a key is stale if a write to the key was acknowledged to some client before the read began, and nothing that the read
//! returned equals or supersedes that write.
//! A `Frontier` keeps the versions that no other one supersedes. A `Kind::Saw` record has one value that a read returned.

use super::{Frontier, get_or_grow};
use crate::primitives::ids::{ClientId, KeyId, KeySet, Version};
use crate::primitives::time::SimTime;
use crate::trace::{Kind, Record};

/// The acknowledged writes now, and a snapshot of them from the start of each open read.
#[derive(Clone, Debug, Default)]
pub(crate) struct Acknowledged {
    /// By key.
    current: Vec<NewestAcked>,
    /// By client and key: `current` as it was when the client's last read began. Valid only for the keys of that read.
    before_read: Vec<Vec<NewestAcked>>,
}

/// The acknowledged writes to one key, up to some time.
#[derive(Clone, Debug, Default)]
pub(crate) struct NewestAcked {
    versions: Frontier<Version>,
    /// When the last of these versions was acknowledged.
    pub since: SimTime,
    /// How many writes were acknowledged, superseded ones included.
    pub writes: usize,
}

impl Acknowledged {
    /// Adds a write that was acknowledged to its client.
    pub fn insert(&mut self, key: KeyId, version: Version, at: SimTime) {
        let acked = get_or_grow(&mut self.current, key.0.into());
        acked.writes += 1;
        if acked.versions.insert(version) {
            acked.since = at;
        }
    }

    /// Takes the snapshot for a read that begins. Its client has no other open operation.
    pub fn begin_read(&mut self, client: ClientId, keys: KeySet) {
        let before = get_or_grow(&mut self.before_read, client.0.into());
        for key in keys.iter() {
            let (current, before) = (
                get_or_grow(&mut self.current, key.0.into()),
                get_or_grow(before, key.0.into()),
            );
            before.versions.copy_from(&current.versions);
            (before.since, before.writes) = (current.since, current.writes);
        }
    }

    /// What a client's open read has to return for one of its keys; `None` if nothing was acknowledged when it began.
    pub fn before_read(&self, client: ClientId, key: KeyId) -> Option<&NewestAcked> {
        let by_key = self.before_read.get(usize::from(client.0))?;
        by_key
            .get(usize::from(key.0))
            .filter(|acked| acked.writes > 0)
    }

    /// Resets the tracker for another run, and keeps its allocated memory.
    pub fn clear(&mut self) {
        for acked in &mut self.current {
            acked.versions.clear();
            acked.writes = 0;
        }
    }
}

impl NewestAcked {
    /// Whether a read with these [`Kind::Saw`] records is stale.
    pub fn is_missed_by(&self, saw_records: &[Record]) -> bool {
        !self
            .versions
            .iter()
            .all(|version| covers(saw_records, *version))
    }
}

/// Whether one of the values that these records show equals or supersedes a version.
pub(crate) fn covers(saw_records: &[Record], version: Version) -> bool {
    saw_records.iter().any(|record| match &record.kind {
        Kind::Saw { held, .. } => held.version.is_some_and(|shown| shown.covers(&version)),
        _ => false,
    })
}
