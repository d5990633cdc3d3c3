//! Checks that a run of a user's protocol meets the assumptions of the monitors, such as one version for each write. Otherwise a
//! monitor could miss the violation of a promise (a consistency guarantee).
//!
//! In the trace, `Invoked` and `Ended` enclose a client's operation, `Saw` has the value (`held`) that a read returned for one key,
//! and `Stored` is a disk write. A version *covers* another if it is equal or newer, and *supersedes* it if it is newer.

use std::collections::{BTreeMap, BTreeSet};

use crate::primitives::ids::{Change, Held, KeyId, Version, WriteId};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record};

/// Checks that the replies name real writes, and that the versions put the writes of each key into one order.
pub(super) fn check_replies(scenario: &Scenario, records: &[Record]) -> Result<(), &'static str> {
    let mut actions = BTreeMap::new();
    let mut writes = BTreeMap::new();
    let mut answered = BTreeSet::new();
    let mut order = VersionOrder::default();
    for record in records {
        match record.kind {
            Kind::Invoked { op, action } => {
                actions.insert(op, action);
                if let Action::Write { write, key, change } = action {
                    writes.insert((key, write), change);
                }
            }
            Kind::Stored {
                key,
                write,
                version,
                ..
            } => order.insert(key, write, version)?,
            Kind::Saw { op, key, held, .. } => {
                if !answered.insert((op, key)) {
                    return Err("A read returned two values for one key. Return only one.");
                }
                match (held.write, held.version) {
                    // The key was never written, and has its initial value.
                    (None, None) if held.value == scenario.first_value(key) => {}
                    (Some(write), Some(version)) => {
                        if writes.get(&(key, write)) != Some(&Change::Set(held.value)) {
                            return Err("A read returned a value that its write did not set.");
                        }
                        order.insert(key, write, version)?;
                    }
                    _ => {
                        return Err(
                            "A read returned a value without its write or version. Fill in all of `Held`.",
                        );
                    }
                }
            }
            Kind::Ended { op, outcome } => match (actions.remove(&op), outcome) {
                (Some(Action::Write { write, key, .. }), Outcome::Written { version }) => {
                    order.insert(key, write, version)?
                }
                (Some(Action::Read { keys }), Outcome::Answered)
                    if keys.iter().all(|key| answered.contains(&(op, key))) => {}
                (_, Outcome::Answered | Outcome::Written { .. }) => {
                    return Err(
                        "A reply did not fit its request. A write needs `Done`, and a read a value for each key.",
                    );
                }
                _ => {}
            },
            _ => {}
        }
    }
    Ok(())
}

/// Whether a client saw or wrote a value that never reached a disk. Then the disks don't show what the nodes hold.
pub(super) fn bypasses_disks(records: &[Record]) -> bool {
    let (mut stored, mut newest) = (BTreeSet::new(), BTreeMap::new());
    let mut key_by_op = BTreeMap::new();
    for record in records {
        match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { key, .. },
            } => _ = key_by_op.insert(op, key),
            Kind::Stored {
                key,
                write,
                version,
                ..
            } => {
                stored.insert(write);
                if newest.get(&key).is_none_or(|old| version.covers(old)) {
                    newest.insert(key, version);
                }
            }
            _ => {}
        }
    }
    records.iter().any(|record| match record.kind {
        Kind::Saw { held, .. } => held.write.is_some_and(|write| !stored.contains(&write)),
        // Nobody needs to store a write that a newer one has overtaken.
        Kind::Ended {
            op,
            outcome: Outcome::Written { version },
        } => !newest
            .get(&key_by_op[&op])
            .is_some_and(|newest| newest.covers(&version)),
        _ => false,
    })
}

/// Whether an acknowledged write has an older version than one that a client had written or read before it began.
///
/// The monitor of lost writes lets a newer version replace an older one, so it would not notice that such a write is gone.
pub(super) fn has_write_with_outdated_version(records: &[Record]) -> bool {
    let mut newest_known: BTreeMap<KeyId, Version> = BTreeMap::new();
    let mut open_writes = BTreeMap::new();
    for record in records {
        let (key, version) = match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { key, .. },
            } => {
                open_writes.insert(op, (key, newest_known.get(&key).copied()));
                continue;
            }
            Kind::Ended {
                op,
                outcome: Outcome::Written { version },
            } => {
                let (key, known_at_start) = open_writes[&op];
                if known_at_start.is_some_and(|known| known.supersedes(&version)) {
                    return true;
                }
                (key, version)
            }
            Kind::Saw {
                key,
                held:
                    Held {
                        version: Some(version),
                        ..
                    },
                ..
            } => (key, version),
            _ => continue,
        };
        if newest_known
            .get(&key)
            .is_none_or(|known| version.supersedes(known))
        {
            newest_known.insert(key, version);
        }
    }
    false
}

/// The versions seen so far. Rejects a version that does not fit into one total order for its key.
#[derive(Default)]
struct VersionOrder {
    by_write: BTreeMap<WriteId, Version>,
    /// Oldest first.
    by_key: BTreeMap<KeyId, Vec<Version>>,
}

impl VersionOrder {
    fn insert(&mut self, key: KeyId, write: WriteId, version: Version) -> Result<(), &'static str> {
        match self.by_write.insert(write, version) {
            Some(known) if known == version => return Ok(()),
            Some(_) => {
                return Err(
                    "One write got two versions. The checks need one version for each write, so they skip such a run.",
                );
            }
            None => {}
        }
        if matches!(version, Version::Dotted { .. }) || version.wins_by_arrival() {
            return Err(
                "The versions have no single order. Use a log position, a stamp or a revision.",
            );
        }
        let versions = self.by_key.entry(key).or_default();
        let index = versions.partition_point(|older| version.supersedes(older));
        if versions
            .get(index)
            .is_some_and(|newer| !newer.supersedes(&version))
        {
            return Err(
                "Two writes of a key got the same version, or versions of different kinds.",
            );
        }
        versions.insert(index, version);
        Ok(())
    }
}
