//! Which clients, keys and violations the picture of a promise draws. The violation rate beside it counts the same ones.
//!
//! Live traffic is a conversation: Alice writes questions to one key, Bob writes answers to a second key, and Carol only reads.
//! A *promise* is a consistency guarantee. Each picture illustrates one: read-your-writes needs only Alice and her key.

use replication::primitives::ids::{ClientId, KeyId, WriteId};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::Kind;
use run_index::{Moment, READ_PROMISES};

pub(super) const ALICE: ClientId = ClientId(0);
pub(super) const BOB: ClientId = ClientId(1);
const CAROL: ClientId = ClientId(2);
/// The key that Alice writes.
pub(super) const QUESTION: KeyId = KeyId(0);

/// Returns the client whose reads test a promise.
pub fn reader_of(promise: Promise) -> ClientId {
    if promise == Promise::ReadYourWrites {
        ALICE
    } else {
        CAROL
    }
}

/// Whether the picture of a promise draws a client's reads (if `are_reads`) or writes (if not).
pub fn draws_requests(promise: Promise, client: ClientId, are_reads: bool) -> bool {
    if are_reads {
        client == reader_of(promise)
    } else {
        client == ALICE || promise != Promise::ReadYourWrites
    }
}

/// Whether a violation is a wrong read that the picture of its promise draws.
pub fn is_drawn_read(run: &dyn Run, violation: &Violation) -> bool {
    let Kind::Saw { op, .. } = run.records()[violation.at.index()].kind else {
        return false;
    };
    READ_PROMISES.contains(&violation.promise) && op.client == reader_of(violation.promise)
}

/// The clients and keys that a picture draws. They are those with the lowest IDs.
#[derive(Clone, Copy)]
pub(super) struct Scope {
    pub promise: Promise,
    client_count: u8,
    pub key_count: u8,
    /// Whether the replicas in Alice's write and read quorums are marked with W and R.
    pub has_quorum_badges: bool,
}

impl Scope {
    pub fn new(moment: &Moment<'_>, promise: Promise) -> Scope {
        let (clients_max, keys_max) = if promise == Promise::ReadYourWrites {
            (1, 1)
        } else {
            (3, 2)
        };
        Scope {
            promise,
            client_count: clients_max.min(moment.run.scenario().clients.len() as u8),
            key_count: keys_max.min(moment.structure.keys),
            has_quorum_badges: moment.is_leaderless() && reader_of(promise) == ALICE,
        }
    }

    pub fn clients(self) -> impl Iterator<Item = ClientId> {
        (0..self.client_count).map(ClientId)
    }

    pub fn keys(self) -> impl Iterator<Item = KeyId> {
        (0..self.key_count).map(KeyId)
    }

    /// Whether a write's client and its key are both drawn.
    pub fn has_write(self, moment: &Moment<'_>, write: WriteId) -> bool {
        (moment.index.writes.get(write)).is_some_and(|write| {
            write.op.client.0 < self.client_count && write.key.0 < self.key_count
        })
    }
}

/// Returns the CSS class of the colour of a client and of its writes.
pub(super) fn client_tone(client: ClientId) -> &'static str {
    match client {
        ALICE => "t-asker",
        BOB => "t-answerer",
        _ => "t-reader",
    }
}

/// Returns the CSS class of the colour of a key's usual writer, which is the client with the same number.
pub(super) fn key_tone(key: KeyId) -> &'static str {
    client_tone(ClientId(key.0))
}
