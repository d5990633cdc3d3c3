//! Helpers for what a read returned for one key: a value, nothing, or siblings (concurrent values). The trace has one
//! [`Kind::Saw`] record for each of them, whose [`Held`] names the value, its version and its write.
//!
//! With version vectors (`Version::Dotted`), `dot` is the id of a write, and `seen` covers the writes that it builds on. A *merged*
//! value combines several writes, and carries the dot of one of them.

pub(crate) use crate::facts::acknowledged::covers;
use crate::primitives::ids::{Held, Vector, Version, WriteId};
use crate::trace::{Kind, Record, Seq};

/// The range of the [`Kind::Saw`] records of one read and one key, which are consecutive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SawRange {
    first: Seq,
    /// The record with which the client has all of them.
    pub last: Seq,
}

impl SawRange {
    /// The range of these records. There must be at least one.
    pub fn new(records: &[Record]) -> Self {
        SawRange {
            first: records[0].seq,
            last: records[records.len() - 1].seq,
        }
    }

    /// Whether the read returned a single value, or nothing.
    pub fn is_single(self) -> bool {
        self.first == self.last
    }

    /// The numbers of the records.
    pub fn seqs(self) -> impl Iterator<Item = Seq> {
        (self.first.0..=self.last.0).map(Seq)
    }
}

/// The values that these records show.
pub(crate) fn held(records: &[Record]) -> impl Iterator<Item = Held> {
    records.iter().filter_map(held_in)
}

/// The writes that these records show, each with its version and the number of its record.
pub(crate) fn writes(records: &[Record]) -> impl Iterator<Item = (WriteId, Version, Seq)> {
    records.iter().filter_map(|record| {
        let held = held_in(record)?;
        Some((held.write?, held.version?, record.seq))
    })
}

/// The value that a record shows.
pub(crate) fn held_in(record: &Record) -> Option<Held> {
    match record.kind {
        Kind::Saw { held, .. } => Some(held),
        _ => None,
    }
}

/// The version of the single write whose dot the value `shown` carries. For a merged value, that is `known` (the write's version as
/// seen earlier), or else its bare dot. The other merged writes are left out, because this write alone may still exist as a sibling.
pub(crate) fn write_version(shown: Version, known: Option<Version>) -> Version {
    match shown {
        Version::Dotted { dot, .. } if shown.is_merged() => {
            let seen = Vector::default();
            known.unwrap_or(Version::Dotted { dot, seen })
        }
        _ => shown,
    }
}

/// Whether a client that sees `version` misses nothing that `other` showed. A merged value shows all writes in it, not
/// only the last.
pub(crate) fn includes(version: &Version, other: &Version) -> bool {
    match (version, other) {
        // `other` is merged: only such a version has seen its own dot.
        (Version::Dotted { seen: mine, .. }, Version::Dotted { dot, seen: theirs })
            if theirs.covers(*dot) =>
        {
            version == other || mine.covers_all(theirs)
        }
        _ => version.covers(other),
    }
}
