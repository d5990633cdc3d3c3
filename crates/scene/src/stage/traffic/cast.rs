//! Which people and keys are drawn: those that the promises of a figure need.

use replication::primitives::ids::{ClientId, KeyId, WriteId};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::Kind;

use crate::query::indexes::index::SceneIndex;
use crate::query::moment::Moment;

/// She asks the questions, and her requests are drawn strongest.
pub(super) const ALICE: ClientId = ClientId(0);
/// He answers them.
pub(super) const BOB: ClientId = ClientId(1);
/// She only reads.
const CAROL: ClientId = ClientId(2);
/// The key that Alice writes.
pub(super) const QUESTION: KeyId = KeyId(0);

/// The people and the keys of a picture.
#[derive(Clone, Copy)]
pub(super) struct Cast {
    /// By client.
    people: [bool; 3],
    /// How many keys are drawn, from the first one on.
    pub keys: u8,
}

impl Cast {
    pub fn of(now: &Moment<'_>) -> Cast {
        let has_all = !now.left_out.contains(&Promise::ConsistentPrefix);
        let has_reader = has_all || !now.left_out.contains(&Promise::MonotonicReads);
        let is_needed = |client: ClientId| match client {
            _ if usize::from(client.0) >= now.run.scenario().clients.len() => false,
            BOB => has_all,
            CAROL => has_reader,
            _ => true,
        };
        Cast {
            people: [ALICE, BOB, CAROL].map(is_needed),
            keys: now.structure.keys.min(1 + u8::from(has_all)),
        }
    }

    pub fn has_person(self, client: ClientId) -> bool {
        self.people.get(usize::from(client.0)) == Some(&true)
    }

    pub fn has_key(self, key: KeyId) -> bool {
        key.0 < self.keys
    }

    pub fn people(self) -> impl Iterator<Item = ClientId> {
        [ALICE, BOB, CAROL]
            .into_iter()
            .filter(move |client| self.has_person(*client))
    }

    pub fn keys(self) -> impl Iterator<Item = KeyId> {
        (0..self.keys).map(KeyId)
    }

    /// Whether a write's writer and its key are both drawn.
    pub fn has_write(self, now: &Moment<'_>, write: WriteId) -> bool {
        let facts = now.index.write(write);
        facts.is_some_and(|facts| self.has_person(facts.op.client) && self.has_key(facts.key))
    }

    /// Whether the victim of a violation and its key are drawn, and the figure has its promise.
    pub fn has_violation(self, now: &Moment<'_>, violation: &Violation) -> bool {
        let has_victim = match now.record(violation.at).map(|record| record.kind) {
            Some(Kind::Saw { op, key, .. }) => self.has_person(op.client) && self.has_key(key),
            _ => (violation.writes.first()).is_some_and(|write| self.has_write(now, *write)),
        };
        has_victim && !now.left_out.contains(&violation.promise)
    }
}

/// Whether the picture of live traffic has the victim of a violation, its key and its promise.
pub fn is_drawn(run: &dyn Run, index: &SceneIndex, violation: &Violation) -> bool {
    let now = &Moment::of(run, index);
    Cast::of(now).has_violation(now, violation)
}

/// Whether the picture of live traffic has a person.
pub fn has_row(run: &dyn Run, index: &SceneIndex, client: ClientId) -> bool {
    Cast::of(&Moment::of(run, index)).has_person(client)
}

/// The class of a person's colour, which is also that of their writes.
pub(super) fn tone(client: ClientId) -> &'static str {
    match client {
        ALICE => "t-asker",
        BOB => "t-answerer",
        _ => "t-reader",
    }
}

/// The class of the colour of a write.
pub(super) fn writer_tone(now: &Moment<'_>, write: WriteId) -> &'static str {
    tone(
        now.index
            .write(write)
            .map_or(CAROL, |facts| facts.op.client),
    )
}
