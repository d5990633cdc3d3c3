//! Checks a session guarantee on one key whose order of versions the file gives (`version_order`).
//!
//! A [`Mention`] is a value that a session read or wrote. The guarantee is broken if a mention is certainly earlier in the
//! order than a version that the session already knew.
//! A guarantee compares an *earlier* version that a session knew with a *later* one that it then read or wrote.
//! An operation of *unknown outcome* never returned (its `ends` is `None`), and may or may not have installed its value.

use crate::check::sessions::{Guarantee, KeyVerdict, Known, Mention, sessions};
use crate::{Operation, ValueId};

/// The first and the last position of a value in the order. They differ if the value is there several times.
type Positions = (usize, usize);

/// Judges the operations on a key by the order of its values.
pub(super) fn judge(
    operations: &[Operation],
    initial: ValueId,
    order: &[ValueId],
    guarantee: Guarantee,
) -> KeyVerdict {
    let order = Order::new(initial, order, operations);
    // A write of unknown outcome counts if the order has its value more often than the acknowledged writes explain.
    let installed = |index: usize| {
        let wrote = operations[index].wrote();
        wrote.is_some_and(|value| order.may_have_more(value))
    };
    let mut verdict = KeyVerdict::Untested;
    for session in sessions(operations, installed) {
        match judge_session(&session, &order, guarantee) {
            KeyVerdict::Untested => {}
            KeyVerdict::Yes if verdict == KeyVerdict::Untested => verdict = KeyVerdict::Yes,
            KeyVerdict::Yes => {}
            no @ KeyVerdict::No(_) => return no,
            KeyVerdict::Unknown => verdict = KeyVerdict::Unknown,
        }
    }
    verdict
}

fn judge_session(session: &[Mention], order: &Order, guarantee: Guarantee) -> KeyVerdict {
    let mut known = Known::default();
    // Of the versions that the session knew, the one whose lowest possible position is the highest, with that position.
    let mut latest: Option<(usize, Mention)> = None;
    // The highest position that any of them may have.
    let mut max_position = 0;
    // Whether all of them have a position.
    let mut all_placed = true;
    // The one that the session learnt last.
    let mut last: Option<Mention> = None;
    let mut verdict = KeyVerdict::Untested;
    for mention in session {
        // Takes in the earlier versions whose operations have returned since the previous mention.
        for before in known.before(mention) {
            // Read your writes is only about the last write.
            if guarantee == Guarantee::ReadYourWrites {
                (latest, max_position, all_placed) = (None, 0, true);
            }
            last = Some(*before);
            match order.position(before) {
                Some((lowest, highest)) => {
                    if latest.is_none_or(|(other, _)| other <= lowest) {
                        latest = Some((lowest, *before));
                    }
                    max_position = max_position.max(highest);
                }
                None => all_placed = false,
            }
        }
        // Whether the mention is of the kind (read or write) that the guarantee has as the later version.
        let is_later_kind = mention.wrote == guarantee.ends_with_write();
        if is_later_kind && last.is_some() {
            if verdict == KeyVerdict::Untested {
                verdict = KeyVerdict::Yes;
            }
            let is_read_back = |last: &Mention| last.value == mention.value && !mention.wrote;
            match (order.position(mention), latest) {
                // Certainly older than a known version.
                (Some((_, highest)), Some((lowest, before))) if highest < lowest => {
                    return KeyVerdict::No(vec![before.operation, mention.operation]);
                }
                // The session read back its own write. That keeps the guarantee wherever the write is in the order.
                _ if order.is_unique(mention.value)
                    && guarantee == Guarantee::ReadYourWrites
                    && last.as_ref().is_some_and(is_read_back) => {}
                // Certainly not older than any known version.
                (Some((lowest, _)), _) if all_placed && max_position <= lowest => {}
                _ => verdict = KeyVerdict::Unknown,
            }
        }
        // A mention of the earlier kind becomes known once its operation has returned.
        let is_earlier_kind = mention.wrote == guarantee.starts_from_write();
        if is_earlier_kind {
            known.open.push(*mention);
        }
    }
    verdict
}

/// The values of the order, sorted by value.
pub(super) struct Order(Vec<Entry>);

/// A value of the order, with its positions.
struct Entry {
    value: ValueId,
    positions: Positions,
    /// How often it is in the order.
    count: usize,
    /// How many operations certainly installed it. Being the initial value counts as one more.
    acked: usize,
    /// How many operations of unknown outcome may have installed it.
    unknown: usize,
}

impl Order {
    pub(super) fn new(initial: ValueId, order: &[ValueId], operations: &[Operation]) -> Self {
        let first = (!order.contains(&initial)).then_some(initial);
        let values = first.into_iter().chain(order.iter().copied());
        let mut positions: Vec<(ValueId, usize)> = values.zip(0..).collect();
        positions.sort_unstable();
        let occurrences = positions.chunk_by(|a, b| a.0 == b.0);
        let entry = |occurrences: &[(ValueId, usize)]| {
            let (value, first_position) = occurrences[0];
            let (_, last_position) = occurrences[occurrences.len() - 1];
            Entry {
                value,
                positions: (first_position, last_position),
                count: occurrences.len(),
                acked: usize::from(value == initial),
                unknown: 0,
            }
        };
        let mut order = Order(occurrences.map(entry).collect());
        for operation in operations {
            let Some(value) = operation.wrote().and_then(|value| order.find(value)) else {
                continue;
            };
            match operation.ends {
                Some(_) => order.0[value].acked += 1,
                None => order.0[value].unknown += 1,
            }
        }
        order
    }

    fn find(&self, value: ValueId) -> Option<usize> {
        self.0
            .binary_search_by_key(&value, |entry| entry.value)
            .ok()
    }

    /// The positions that a mentioned version may have; `None` if it may be missing from the order.
    fn position(&self, mention: &Mention) -> Option<Positions> {
        let value = &self.0[self.find(mention.value)?];
        // If a value has more writes than places in the order, this write may be one of those that are missing.
        let may_lack = match mention.ends {
            Some(_) => value.acked > value.count,
            None => value.acked + value.unknown > value.count,
        };
        (!mention.wrote || !may_lack).then_some(value.positions)
    }

    /// Like [`Self::position`], for what an operation wrote.
    pub(super) fn position_of_write(&self, write: &Operation) -> Option<Positions> {
        self.position(&Mention {
            // `position` does not use the index.
            operation: 0,
            value: write.wrote()?,
            wrote: true,
            begins: write.begins,
            ends: write.ends,
        })
    }

    /// Whether the value is in the order more often than it was certainly installed.
    fn may_have_more(&self, value: ValueId) -> bool {
        let found = self.find(value).map(|index| &self.0[index]);
        found.is_some_and(|value| value.acked < value.count)
    }

    /// Whether the value is in the order at most once and was installed at most once.
    fn is_unique(&self, value: ValueId) -> bool {
        let found = self.find(value).map(|index| &self.0[index]);
        found.is_none_or(|value| value.count == 1 && value.acked + value.unknown <= 1)
    }
}
