//! The client libraries that two protocols need.
//!
//! - In chain replication, writes enter at the head of a chain of replicas. The library sends reads to the tail.
//! - With causal delivery, the library tracks the *dependencies* of a client's next write: its last write, and what it has read
//!   since. Each is a key and a `Held`, which is a value with its version and its write.

use super::{Client, ClientCtx, ClientEffect, partition_bit};
use crate::primitives::ids::{Held, KeyId, NodeId, PartitionId, Value, Version};
use crate::protocol::{KnownLeader, Request};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome};

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Library {
    Chain,
    CausalDelivery,
}

/// The index of a chain's tail in `Client::leaders`. Replicas report the head first, then the tail.
const TAIL: usize = 1;

impl Library {
    pub fn for_scenario(scenario: &Scenario) -> Option<Library> {
        if scenario.is_chain() {
            return Some(Library::Chain);
        }
        scenario
            .delivers_causally()
            .then_some(Library::CausalDelivery)
    }

    /// Adds the entry for the tail to the leaders of a chain's client.
    pub fn init_client(self, client: &mut Client) {
        if self == Library::Chain {
            client.leaders.push(client.leaders[0]);
        }
    }

    /// Goes through the effects that a client has queued, before the engine performs them.
    pub fn after_event(self, client: &mut Client, ctx: &mut ClientCtx<'_>) {
        for effect in ctx.effects.iter_mut() {
            match (self, effect) {
                // A read for the leader goes to the tail.
                (Library::Chain, ClientEffect::Send(target, request))
                    if is_leader_read(request) =>
                {
                    *target = match client.leaders[TAIL] {
                        KnownLeader {
                            epoch: 1..,
                            node: Some(tail),
                        } => tail,
                        // Until a replica names the tail, it is the last node.
                        _ => NodeId(ctx.scenario.structure.nodes - 1),
                    };
                    if let Some(pending) = &mut client.pending {
                        pending
                            .parts
                            .iter_mut()
                            .for_each(|part| part.replica = *target);
                    }
                }
                (Library::CausalDelivery, ClientEffect::Note(Kind::Saw { key, held, .. })) => {
                    add_dependency(&mut client.dependencies, *key, *held);
                }
                _ => {}
            }
        }
    }

    pub fn on_operation_end(self, client: &mut Client, action: Action, outcome: Outcome) {
        match (self, action, outcome) {
            // The tail may have changed. Doubting the leader makes the client ask the replicas before its next operation.
            (Library::Chain, Action::Read { .. }, Outcome::Unknown | Outcome::Refused) => {
                client.doubted_partitions |= partition_bit(PartitionId(0));
            }
            // The acknowledged write already depends on all earlier dependencies, so it replaces them.
            (
                Library::CausalDelivery,
                Action::Write { write, key, .. },
                Outcome::Written { version },
            ) => {
                let held = Held {
                    version: Some(version),
                    value: Value::Absent,
                    write: Some(write),
                };
                client.dependencies = vec![(key, held)];
            }
            _ => {}
        }
    }
}

fn is_leader_read(request: &Request) -> bool {
    matches!(
        request,
        Request::Do {
            action: Action::Read { .. },
            by_leader: true,
            ..
        }
    )
}

/// Adds a value that a client has read to its dependencies, and removes the older ones of that key which it implies.
fn add_dependency(dependencies: &mut Vec<(KeyId, Held)>, key: KeyId, new: Held) {
    let Some(new_version) = new.version else {
        return;
    };
    dependencies.retain(|(old_key, old)| {
        let is_implied = old.version.is_some_and(|old| implies(new_version, old));
        let is_replaced = *old_key == key && old.write <= new.write && is_implied;
        !is_replaced
    });
    if !dependencies.contains(&(key, new)) {
        dependencies.push((key, new));
    }
}

/// Whether a replica that has the new version has the old one too.
fn implies(new: Version, old: Version) -> bool {
    use Version::{Dotted, Revision, Stamp};
    new.covers(&old)
        && match (new, old) {
            // Version vectors: the new write must have seen all that the old one had seen.
            (Dotted { seen, .. }, Dotted { seen: old_seen, .. }) => seen.covers_all(&old_seen),
            // A timestamp or a revision implies an older one only if the same leader took both writes.
            (Stamp { coordinator: a, .. }, Stamp { coordinator: b, .. })
            | (Revision { node: a, .. }, Revision { node: b, .. }) => a == b,
            _ => false,
        }
}
