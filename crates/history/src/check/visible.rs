//! Finds the writes that an operation can have seen in real time: they began before it returned, and were not yet overwritten.
//!
//! A *proof* of a violation is a set of operations that no order explains. It may include only one write of each value that was
//! seen. If the times allow that a reader saw another write of that value, the proof may blame operations that were right. This
//! module adds those other writes, so that a search can reject such a proof.
//!
//! A `cas` is a compare-and-swap: `Action::Swap` if it succeeded, and `Action::NoSwap` if it failed.

use crate::{Action, KeyId, Operation, ValueId};

/// The writes of a history, and when each was overwritten.
pub(crate) struct VisibleWrites<'a> {
    operations: &'a [Operation],
    /// The key, value and index of each write, sorted.
    writers: Vec<(KeyId, ValueId, usize)>,
    /// A sorted entry `(key, return, latest invocation)` for each write that returned. The last is the maximum over the key's
    /// writes up to this entry. A write that had returned before that invocation is certainly overwritten by this return.
    returned: Vec<(KeyId, u32, u32)>,
}

impl<'a> VisibleWrites<'a> {
    pub(crate) fn new(operations: &'a [Operation]) -> Self {
        let written = operations.iter().enumerate();
        let written = written.filter_map(|(index, op)| Some((op.key, op.wrote()?, index)));
        let mut writers: Vec<_> = written.collect();
        writers.sort_unstable();
        let returned = operations.iter().filter(|op| op.wrote().is_some());
        let returned = returned.filter_map(|op| Some((op.key, op.ends?, op.begins)));
        let mut returned: Vec<_> = returned.collect();
        returned.sort_unstable();
        // Replaces each invocation with the running maximum of its key.
        let (mut current_key, mut latest) = (KeyId(0), 0);
        for (key, _, begins) in &mut returned {
            if current_key != *key {
                (current_key, latest) = (*key, 0);
            }
            latest = latest.max(*begins);
            *begins = latest;
        }
        VisibleWrites {
            operations,
            writers,
            returned,
        }
    }

    /// Returns `subset` and all writes that it can have seen in real time. An added `cas` counts as a plain write.
    pub(crate) fn with_seen(&self, subset: &[Operation]) -> Vec<Operation> {
        let mut all = subset.to_vec();
        for reader in subset {
            all.extend(self.seen_by(reader).map(|writer| Operation {
                action: writer.wrote().map_or(writer.action, Action::Write),
                ..*writer
            }));
        }
        // The sort is stable. So if an added operation is in `subset` too, the original comes first and is the one that is kept.
        all.sort_by_key(|op| (op.sort_key(), op.key));
        all.dedup_by_key(|op| (op.line, op.key));
        all
    }

    /// Returns the operations of `subset` whose visible writes are all in `subset`. Any other successful `cas` is kept as a
    /// plain write, and is also returned unchanged in the second list.
    pub(crate) fn self_contained(&self, subset: &[Operation]) -> (Vec<Operation>, Vec<Operation>) {
        let lines = crate::proof::evidence::lines(subset);
        let (mut kept, mut weakened) = (Vec::new(), Vec::new());
        for op in subset {
            let mut writers = self.seen_by(op);
            let has_all_writers = writers.all(|writer| lines.binary_search(&writer.line).is_ok());
            match op.action {
                _ if has_all_writers => kept.push(*op),
                Action::Swap(_, to) => {
                    weakened.push(*op);
                    let action = Action::Write(to);
                    kept.push(Operation { action, ..*op });
                }
                _ => {}
            }
        }
        (kept, weakened)
    }

    /// The writes that an operation can have seen.
    fn seen_by(&self, reader: &Operation) -> impl Iterator<Item = &'a Operation> {
        let reader = *reader;
        let before = self
            .returned
            .partition_point(|&(key, ends, _)| (key, ends) < (reader.key, reader.begins));
        // A write that returned before `latest` was overwritten before the reader began.
        let latest = before.checked_sub(1).map(|index| self.returned[index]);
        let latest = latest.filter(|(key, ..)| *key == reader.key);
        let latest = latest.map_or(0, |(.., begins)| begins);
        let lower_bound =
            |value| (self.writers).partition_point(|&(k, v, _)| (k, v) < (reader.key, value));

        // The range of the values that the reader can have seen: one value, all values (filtered below), or none.
        let (from, end) = match reader.action {
            Action::Read(value) | Action::Swap(value, _) => (value, ValueId(value.0 + 1)),
            Action::NoSwap(_) => (ValueId(0), ValueId(u32::MAX)),
            Action::Write(_) => (ValueId(0), ValueId(0)),
        };
        let writers = self.writers[lower_bound(from)..lower_bound(end)].iter();
        let writers = writers.map(|(.., index)| &self.operations[*index]);
        writers.filter(move |writer| {
            let is_excluded =
                matches!(reader.action, Action::NoSwap(not) if writer.wrote() == Some(not));
            !is_excluded
                && writer.line != reader.line
                && reader.ends.is_none_or(|ends| writer.begins <= ends)
                && writer.ends.is_none_or(|ends| ends >= latest)
        })
    }
}
