//! What a read returned for one key: a value, nothing, or siblings.

pub(crate) use crate::facts::acknowledged::covers;
use crate::primitives::ids::{Held, Vector, Version};
use crate::trace::{Kind, Record, Seq};

/// The [`Kind::Saw`] records of one read and one key. They follow each other directly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shown {
    first: Seq,
    /// The record with which the client has all of them.
    pub last: Seq,
}

impl Shown {
    /// What these records show. There must be at least one.
    pub fn of(saws: &[Record]) -> Self {
        Shown {
            first: saws[0].seq,
            last: saws[saws.len() - 1].seq,
        }
    }

    /// Whether the read returned a single value, or nothing.
    pub fn is_one(self) -> bool {
        self.first == self.last
    }

    /// Its records.
    pub fn seqs(self) -> impl Iterator<Item = Seq> {
        (self.first.0..=self.last.0).map(Seq)
    }
}

/// The values that these records show.
pub(crate) fn held(saws: &[Record]) -> impl Iterator<Item = Held> {
    saws.iter().filter_map(held_in)
}

/// The value that a record shows.
pub(crate) fn held_in(record: &Record) -> Option<Held> {
    match record.kind {
        Kind::Saw { held, .. } => Some(held),
        _ => None,
    }
}

/// The version of a write that `shown` is named after, given what is known of it so far. If the value is
/// merged, the other writes in it do not belong to that version, because this write alone may still exist as
/// a sibling.
pub(crate) fn of_write(shown: Version, known: Option<Version>) -> Version {
    match shown {
        Version::Dotted { dot, .. } if shown.is_merged() => {
            let seen = Vector::default();
            known.unwrap_or(Version::Dotted { dot, seen })
        }
        _ => shown,
    }
}

/// Whether a client that sees `one` misses nothing that `other` showed. A merged value shows all writes in
/// it, not only the last.
pub(crate) fn includes(one: &Version, other: &Version) -> bool {
    match (one, other) {
        (Version::Dotted { seen: mine, .. }, Version::Dotted { dot, seen: theirs })
            if theirs.covers(*dot) =>
        {
            one == other || mine.covers_all(theirs)
        }
        _ => one.covers(other),
    }
}
