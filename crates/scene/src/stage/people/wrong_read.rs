//! What makes a read wrong, in the terms of a person's screen.

use narration::Wording;
use replication::primitives::ids::{KeyId, OpId};
use replication::promise::{Promise, Violation};
use replication::trace::{Action, Kind};
use run_index::Moment;

use super::screen::{Shown, shown};
use crate::appearance::Appearance;

/// What was wrong with a read.
pub(crate) enum WrongRead {
    /// It misses this write of the reader's own.
    OwnWrite(KeyId, Shown),
    /// The reader had seen this newer value before.
    WentBack(KeyId, Shown),
    /// It shows a write to one key without the write to another key that came before.
    Gap { missing: KeyId, shown: KeyId },
    /// It is too old in another way.
    Old(KeyId),
}

impl WrongRead {
    /// The key whose value was too old.
    pub fn key(&self) -> KeyId {
        match *self {
            WrongRead::OwnWrite(key, _)
            | WrongRead::WentBack(key, _)
            | WrongRead::Gap { missing: key, .. }
            | WrongRead::Old(key) => key,
        }
    }

    pub fn of(moment: &Moment<'_>, violation: &Violation, read: OpId) -> Option<WrongRead> {
        let Kind::Saw {
            key, held: last, ..
        } = moment.record(violation.at)?.kind
        else {
            return None;
        };
        let mut evidence = violation
            .evidence
            .iter()
            .filter_map(|seq| moment.record(*seq));
        let pictured = evidence.find_map(|record| match (violation.promise, record.kind) {
            (
                Promise::ReadYourWrites,
                Kind::Invoked {
                    op,
                    action: Action::Write { write, .. },
                },
            ) if op.client == read.client => Some(WrongRead::OwnWrite(
                key,
                (moment.result_label(write), Some(moment.hue(write))),
            )),
            (Promise::MonotonicReads, Kind::Saw { op, held, .. }) if op != read => {
                Some(WrongRead::WentBack(key, shown(moment, key, held)))
            }
            (
                Promise::ConsistentPrefix,
                Kind::Saw {
                    op,
                    key: other,
                    held,
                    ..
                },
            ) if op == read && other != key => {
                // The proof has the write that was shown, and every write before it has a lower number.
                let (missing, shown) = if held.write < last.write {
                    (other, key)
                } else {
                    (key, other)
                };
                Some(WrongRead::Gap { missing, shown })
            }
            _ => None,
        });
        pictured.or(Some(WrongRead::Old(key)))
    }
}
