//! The writes that clients heard "done" for, and the reads that miss them.
//!
//! A read of a key is stale if some client had heard "done" for a write to the key before the read began, and nothing that
//! the read returned equals or supersedes that write.

use super::{Frontier, grown};
use crate::primitives::ids::{ClientId, KeyId, KeySet, Version};
use crate::primitives::time::SimTime;
use crate::trace::{Kind, Record};

/// What is acknowledged now, and what was when each open read began.
#[derive(Clone, Debug, Default)]
pub(crate) struct Acknowledged {
    /// By key.
    now: Vec<Newest>,
    /// By client and key, for the keys of its last read.
    before_read: Vec<Vec<Newest>>,
}

/// What was acknowledged of a key up to a moment.
#[derive(Clone, Debug, Default)]
pub(crate) struct Newest {
    versions: Frontier<Version>,
    /// When the last of these versions was acknowledged.
    pub since: SimTime,
    /// How many writes were acknowledged, superseded ones included.
    pub writes: usize,
}

impl Acknowledged {
    /// A client hears "done".
    pub fn insert(&mut self, key: KeyId, version: Version, at: SimTime) {
        let newest = grown(&mut self.now, key.0.into());
        newest.writes += 1;
        if newest.versions.insert(version) {
            newest.since = at;
        }
    }

    /// A client begins a read. It has no other open operation.
    pub fn begin_read(&mut self, client: ClientId, keys: KeySet) {
        let before = grown(&mut self.before_read, client.0.into());
        for key in keys.iter() {
            let (now, before) = (
                grown(&mut self.now, key.0.into()),
                grown(before, key.0.into()),
            );
            before.versions.copy_from(&now.versions);
            (before.since, before.writes) = (now.since, now.writes);
        }
    }

    /// What a client's open read has to return for one of its keys; `None` if nothing was acknowledged when it began.
    pub fn before_read(&self, client: ClientId, key: KeyId) -> Option<&Newest> {
        let of_client = self.before_read.get(usize::from(client.0))?;
        of_client
            .get(usize::from(key.0))
            .filter(|newest| newest.writes > 0)
    }

    /// Starts again for another run, but keeps the memory.
    pub fn clear(&mut self) {
        for newest in &mut self.now {
            newest.versions.clear();
            newest.writes = 0;
        }
    }
}

impl Newest {
    /// Whether a read with these [`Kind::Saw`] records is stale.
    pub fn is_missed_by(&self, saws: &[Record]) -> bool {
        !self.versions.iter().all(|version| covers(saws, *version))
    }
}

/// Whether one of the values that these records show equals or supersedes a version.
pub(crate) fn covers(saws: &[Record], version: Version) -> bool {
    saws.iter().any(|saw| match &saw.kind {
        Kind::Saw { held, .. } => held.version.is_some_and(|shown| shown.covers(&version)),
        _ => false,
    })
}
