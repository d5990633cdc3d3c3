//! Checks two session guarantees, monotonic writes and writes follow reads, by what clients observe.
//!
//! The built-in monitors demand that every disk receives a write after its dependencies. A quorum protocol does not do
//! that, and no client can tell. Here, as in the history checker, the promise breaks in two ways:
//!
//! - A write is ordered before a dependency on its own key.
//! - A client has read a write, and a later read of another key misses a dependency of that write.

use std::collections::BTreeMap;

use super::run_verdict::RunVerdict;
use crate::primitives::ids::{ClientId, KeyId, Version, WriteId, covers};
use crate::trace::{Action, Kind, Outcome, Record};

/// What a write must come after.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum DependsOn {
    /// The acknowledged writes of the same client: monotonic writes.
    Writes,
    /// What the same client has read: writes follow reads.
    Reads,
}

type NewestByKey = BTreeMap<KeyId, Version>;

#[derive(Default)]
struct ClientKnowledge {
    open_write: Option<(WriteId, KeyId)>,
    /// The dependencies of the client's next write.
    next_dependencies: NewestByKey,
    /// The dependencies of the writes that the client has read. Its later reads must show them.
    implied: NewestByKey,
    /// `implied` as it was when the current read began. The keys of one read are concurrent, so they demand nothing of each other.
    required: NewestByKey,
}

pub(super) fn check(records: &[Record], depends_on: DependsOn) -> RunVerdict {
    let mut verdict = RunVerdict::default();
    let mut clients: BTreeMap<ClientId, ClientKnowledge> = BTreeMap::new();
    let mut dependencies: BTreeMap<WriteId, NewestByKey> = BTreeMap::new();
    for record in records {
        let Some(client) = record.kind.client() else {
            continue;
        };
        let client = clients.entry(client).or_default();
        let mut expect_at_least = |version: Option<Version>, minimum: Option<&Version>| {
            let is_tested = minimum.is_some();
            let is_older = !covers(version, minimum.copied());
            verdict.add(record.at, is_tested, is_older);
        };
        match record.kind {
            Kind::Invoked {
                action: Action::Write { write, key, .. },
                ..
            } => {
                client.open_write = Some((write, key));
                dependencies.insert(write, client.next_dependencies.clone());
            }
            // A read begins.
            Kind::Invoked { .. } => client.required.clone_from(&client.implied),
            Kind::Ended {
                outcome: Outcome::Written { version },
                ..
            } => {
                let (write, key) = client.open_write.expect("the audit has matched each reply");
                expect_at_least(Some(version), dependencies[&write].get(&key));
                if depends_on == DependsOn::Writes {
                    keep_newest(&mut client.next_dependencies, key, version);
                }
            }
            // A read has returned `held` for one of its keys.
            Kind::Saw { key, held, .. } => {
                expect_at_least(held.version, client.required.get(&key));
                let Some((write, version)) = held.write.zip(held.version) else {
                    continue;
                };
                for (&other_key, dependency) in &dependencies[&write] {
                    if other_key == key {
                        expect_at_least(Some(version), Some(dependency));
                    } else {
                        keep_newest(&mut client.implied, other_key, *dependency);
                    }
                }
                if depends_on == DependsOn::Reads {
                    keep_newest(&mut client.next_dependencies, key, version);
                }
            }
            _ => {}
        }
    }
    verdict
}

fn keep_newest(newest: &mut NewestByKey, key: KeyId, version: Version) {
    if covers(Some(version), newest.get(&key).copied()) {
        newest.insert(key, version);
    }
}
