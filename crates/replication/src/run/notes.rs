//! Detects a user-written replica that *notes* too little. To note is to add a record to the trace. The monitors that check the
//! *promises* (consistency guarantees) depend on those records, which [`crate::custom`] lists.

use std::collections::{BTreeMap, BTreeSet};

use crate::primitives::ids::WriteId;
use crate::promise::Promise;
use crate::trace::{Action, Kind, Outcome, Record};

/// The promises that need only what clients did and saw. The engine records that, whatever a replica notes.
pub(crate) const CLIENT_PROMISES: &[Promise] = &[
    Promise::ReadYourWrites,
    Promise::MonotonicReads,
    Promise::ConsistentPrefix,
    Promise::Causal,
    Promise::Linearizable,
    Promise::NoStaleRefill,
];

/// The first write that a client has read or had acknowledged, and that no replica has noted.
pub(super) fn unnoted_write(records: &[Record]) -> Option<WriteId> {
    let mut write_by_op = BTreeMap::new();
    let (mut known_to_clients, mut noted) = (BTreeSet::new(), BTreeSet::new());
    for record in records {
        match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { write, .. },
            } => {
                write_by_op.insert(op, write);
            }
            Kind::Ended {
                op,
                outcome: Outcome::Written { .. },
            } => known_to_clients.extend(write_by_op.remove(&op)),
            // A read has returned this value, which names the write that made it.
            Kind::Saw { held, .. } => known_to_clients.extend(held.write),
            // The ways in which a replica notes that it has a write. `Recognised` is for a duplicate.
            Kind::Stored { write, .. }
            | Kind::Appended {
                write: Some(write), ..
            }
            | Kind::HintKept { write, .. }
            | Kind::Recognised { write, .. } => {
                noted.insert(write);
            }
            _ => {}
        }
    }
    known_to_clients.difference(&noted).next().copied()
}
