//! Classifies a read that violates a promise, so that a person's screen can show what makes it wrong.
//!
//! A *promise* is a consistency guarantee, and a violation's `evidence` is the trace records that prove it. In a `Saw` record, a
//! value (`held`) reaches a client. In an `Invoked` one, a client begins an operation.

use replication::primitives::ids::{KeyId, OpId};
use replication::promise::{Promise, Violation};
use replication::trace::{Action, Kind};
use run_index::Moment;

use crate::stage::coloured_value::ColouredValue;

/// What was wrong with a read.
pub(crate) enum WrongRead {
    /// Read your writes: the reader had written this value, and does not see it.
    OwnWrite(KeyId, ColouredValue),
    /// Monotonic reads: the reader had seen this newer value before.
    WentBack(KeyId, ColouredValue),
    /// Consistent prefix: the read shows a write to one key without an earlier write to another key.
    Gap { missing: KeyId, shown: KeyId },
    /// The value is too old in another way.
    Stale(KeyId),
}

impl WrongRead {
    /// The key whose value was too old.
    pub fn key(&self) -> KeyId {
        match *self {
            WrongRead::OwnWrite(key, _)
            | WrongRead::WentBack(key, _)
            | WrongRead::Gap { missing: key, .. }
            | WrongRead::Stale(key) => key,
        }
    }

    /// Classifies `read` by the evidence of its violation. `None` if the violation did not happen at a read.
    pub fn classify(moment: &Moment<'_>, violation: &Violation, read: OpId) -> Option<WrongRead> {
        let Kind::Saw {
            key,
            held: returned,
            ..
        } = moment.record(violation.at)?.kind
        else {
            return None;
        };
        let explained_by = |kind: Kind| match (violation.promise, kind) {
            (Promise::ReadYourWrites, Kind::Invoked { op, action })
                if op.client == read.client
                    && let Action::Write { write, .. } = action =>
            {
                let written = ColouredValue::of_write(moment, write);
                Some(WrongRead::OwnWrite(key, written))
            }
            (Promise::MonotonicReads, Kind::Saw { op, held, .. }) if op != read => {
                let seen_before = ColouredValue::of_answer(moment, key, held);
                Some(WrongRead::WentBack(key, seen_before))
            }
            (
                Promise::ConsistentPrefix,
                Kind::Saw {
                    op,
                    key: other_key,
                    held,
                    ..
                },
            ) if op == read && other_key != key => {
                // Writes are numbered in order, and `None` is lowest. So the key with the lower write is the one that lacks its
                // write.
                let (missing, shown) = if held.write < returned.write {
                    (other_key, key)
                } else {
                    (key, other_key)
                };
                Some(WrongRead::Gap { missing, shown })
            }
            _ => None,
        };
        let mut evidence = violation.evidence.iter();
        let specific = evidence.find_map(|seq| explained_by(moment.record(*seq)?.kind));
        specific.or(Some(WrongRead::Stale(key)))
    }
}
