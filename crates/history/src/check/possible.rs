//! What operations can have seen in real time.
//!
//! A proof without real time names one write for each value that was seen. If the times allow another write, too, the
//! proof may blame operations that were right. This adds the other writes, so that a search can pass such a proof over.

use crate::{Action, KeyId, Operation, ValueId};

/// The writes of a history, and when each was overwritten.
pub(crate) struct Possible<'a> {
    operations: &'a [Operation],
    /// By key and value, the places of the writes.
    writers: Vec<(KeyId, ValueId, usize)>,
    /// By key, when each write returned, and the latest beginning of those that had returned by then.
    returned: Vec<(KeyId, u32, u32)>,
}

impl<'a> Possible<'a> {
    pub(crate) fn of(operations: &'a [Operation]) -> Self {
        let written = operations.iter().enumerate();
        let written = written.filter_map(|(place, one)| Some((one.key, one.wrote()?, place)));
        let mut writers: Vec<_> = written.collect();
        writers.sort_unstable();
        let returned = operations.iter().filter(|one| one.wrote().is_some());
        let returned = returned.filter_map(|one| Some((one.key, one.ends?, one.begins)));
        let mut returned: Vec<_> = returned.collect();
        returned.sort_unstable();
        let mut latest = (KeyId(0), 0);
        for (key, _, begins) in &mut returned {
            if latest.0 != *key {
                latest = (*key, 0);
            }
            latest.1 = latest.1.max(*begins);
            *begins = latest.1;
        }
        Possible {
            operations,
            writers,
            returned,
        }
    }

    /// These operations, and all writes that they can have seen in real time. It does not matter what those found.
    pub(crate) fn with_seen(&self, some: &[Operation]) -> Vec<Operation> {
        let mut all = some.to_vec();
        for reader in some {
            all.extend(self.seen_by(reader).map(|writer| Operation {
                action: writer.wrote().map_or(writer.action, Action::Write),
                ..*writer
            }));
        }
        // This sort keeps equal operations in order. So one that was there already stays as it was.
        all.sort_by_key(|one| (one.order(), one.key));
        all.dedup_by_key(|one| (one.line, one.key));
        all
    }

    /// Of these operations, those whose results say something without the others. A `cas` may count as a write: then it
    /// does not matter what it found, and it is in the second list, too.
    pub(crate) fn asked(&self, some: &[Operation]) -> (Vec<Operation>, Vec<Operation>) {
        let lines = crate::proof::evidence::lines(some);
        let (mut left, mut found) = (Vec::new(), Vec::new());
        for one in some {
            let mut writers = self.seen_by(one);
            let is_whole = writers.all(|writer| lines.binary_search(&writer.line).is_ok());
            match one.action {
                _ if is_whole => left.push(*one),
                Action::Swap(_, to) => {
                    found.push(*one);
                    let action = Action::Write(to);
                    left.push(Operation { action, ..*one });
                }
                _ => {}
            }
        }
        (left, found)
    }

    /// The writes that an operation can have seen.
    fn seen_by(&self, reader: &Operation) -> impl Iterator<Item = &'a Operation> {
        let reader = *reader;
        let before = (reader.key, reader.begins, 0);
        let before = self.returned.partition_point(|one| *one < before);
        let latest = before.checked_sub(1).map(|place| self.returned[place]);
        let latest = latest.filter(|(key, ..)| *key == reader.key);
        let latest = latest.map_or(0, |(.., begins)| begins);
        let place = |value| {
            let upto = (reader.key, value);
            (self.writers).partition_point(|(key, value, _)| (*key, *value) < upto)
        };
        let all = (ValueId(0), ValueId(u32::MAX));
        let (from, upto) = match reader.action {
            Action::Read(value) | Action::Swap(value, _) => (value, ValueId(value.0 + 1)),
            Action::NoSwap(_) => all,
            Action::Write(_) => (all.0, all.0),
        };
        let writers = self.writers[place(from)..place(upto)].iter();
        let writers = writers.map(|(.., place)| &self.operations[*place]);
        writers.filter(move |writer| {
            let is_shunned =
                matches!(reader.action, Action::NoSwap(not) if writer.wrote() == Some(not));
            !is_shunned
                && writer.line != reader.line
                && reader.ends.is_none_or(|ends| writer.begins <= ends)
                && writer.ends.is_none_or(|ends| ends >= latest)
        })
    }
}
