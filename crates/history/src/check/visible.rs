//! Finds the writes that an operation can have seen in real time: they began before it returned, and were not yet overwritten.
//!
//! A proof without real time names one write for each value that was seen. If the times allow another write, too, the
//! proof may blame operations that were right. This module adds the other writes, so that a search can reject such a proof.

use crate::{Action, KeyId, Operation, ValueId};

/// The writes of a history, and when each was overwritten.
pub(crate) struct VisibleWrites<'a> {
    operations: &'a [Operation],
    /// The key, value and index of each write, sorted.
    writers: Vec<(KeyId, ValueId, usize)>,
    /// For each write that returned, sorted: its key, its return, and the latest invocation among that key's writes that had
    /// returned by then.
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
        // This sort keeps equal operations in order. So one that was there already stays as it was.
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
        let before = (reader.key, reader.begins, 0);
        let before = self.returned.partition_point(|entry| *entry < before);
        // A write that returned before `latest` was overwritten before the reader began.
        let latest = before.checked_sub(1).map(|index| self.returned[index]);
        let latest = latest.filter(|(key, ..)| *key == reader.key);
        let latest = latest.map_or(0, |(.., begins)| begins);
        let lower_bound =
            |value| (self.writers).partition_point(|&(k, v, _)| (k, v) < (reader.key, value));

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
