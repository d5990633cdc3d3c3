//! Which people, keys and violations are drawn: those that the chosen promise needs. Its rate counts the same.

use replication::primitives::ids::{ClientId, KeyId, WriteId};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::Kind;
use run_index::{Moment, READ_PROMISES};

/// She asks the questions, and her writes are always drawn.
pub(super) const ALICE: ClientId = ClientId(0);
/// He answers them.
pub(super) const BOB: ClientId = ClientId(1);
/// She only reads.
const CAROL: ClientId = ClientId(2);
/// The key that Alice writes.
pub(super) const QUESTION: KeyId = KeyId(0);

/// The person whose reads test a promise.
pub fn reader_of(promise: Promise) -> ClientId {
    if promise == Promise::ReadYourWrites {
        ALICE
    } else {
        CAROL
    }
}

/// Whether the picture of a promise has this person's reads, or else their writes.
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

/// The people and the keys of a picture.
#[derive(Clone, Copy)]
pub(super) struct Cast {
    pub promise: Promise,
    /// How many people are drawn, from Alice on.
    people: u8,
    /// How many keys are drawn, from the question on.
    pub keys: u8,
}

impl Cast {
    pub fn of(moment: &Moment<'_>, promise: Promise) -> Cast {
        let (people, keys) = if promise == Promise::ReadYourWrites {
            (1, 1)
        } else {
            (3, 2)
        };
        Cast {
            promise,
            people: people.min(moment.run.scenario().clients.len() as u8),
            keys: keys.min(moment.structure.keys),
        }
    }

    pub fn has_person(self, client: ClientId) -> bool {
        client.0 < self.people
    }

    pub fn people(self) -> impl Iterator<Item = ClientId> {
        (0..self.people).map(ClientId)
    }

    pub fn keys(self) -> impl Iterator<Item = KeyId> {
        (0..self.keys).map(KeyId)
    }

    /// Whether a write's writer and its key are both drawn.
    pub fn has_write(self, moment: &Moment<'_>, write: WriteId) -> bool {
        let facts = moment.index.writes.get(write);
        facts.is_some_and(|facts| self.has_person(facts.op.client) && facts.key.0 < self.keys)
    }
}

/// The class of a person's colour, which is also that of their writes.
pub(super) fn tone(client: ClientId) -> &'static str {
    match client {
        ALICE => "t-asker",
        BOB => "t-answerer",
        _ => "t-reader",
    }
}

/// The class of the colour of a key's usual writer.
pub(super) fn key_tone(key: KeyId) -> &'static str {
    tone(ClientId(key.0))
}
