//! Bounds the position of each version in the order of its key, from a given `version_order` or from the times of one primary.
//!
//! A *version* is a value that a write installed, or an initial value, which has position 0. With one primary, a position is a time
//! plus 1. With a `version_order`, it is an index in that order. An operation that never returned has no `ends`.

use crate::check::sessions::given::Order;
use crate::{History, KeyId, Operation, ValueId};

/// The earliest and the latest position that a version may have. A version is older than another one if its latest position is
/// before the other's earliest.
#[derive(Clone, Copy)]
pub(super) struct Span {
    pub(super) earliest: u64,
    pub(super) latest: u64,
    /// The read that bounds `latest`, if there is one: it returned the version before the write itself was done.
    pub(super) shown_by: Option<usize>,
}

/// The versions of all keys. A write's version has the number of its operation. The initial values come after those.
pub(super) struct Versions<'a> {
    pub(super) operations: &'a [Operation],
    /// For each operation, the version that it saw.
    pub(super) seen: Vec<Option<usize>>,
    /// Whether an operation may have seen one of several versions.
    pub(super) has_choices: bool,
    /// For each version, the bounds of its position.
    pub(super) spans: Vec<Span>,
    /// For each key, whether one primary has installed its writes, each while it was under way.
    pub(super) is_timed: Vec<bool>,
}

/// What to do if an operation may have seen one of several versions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Choice {
    LeaveOpen,
    /// Assume that it saw the last write that began before it ended.
    Likeliest,
}

impl<'a> Versions<'a> {
    /// The versions in some operations of a history.
    pub(super) fn new(
        history: &History,
        operations: &'a [Operation],
        has_one_primary: bool,
        choice: Choice,
    ) -> Self {
        let anywhere = Span {
            earliest: 1,
            latest: u64::MAX,
            shown_by: None,
        };
        let first = Span {
            earliest: 0,
            latest: 0,
            shown_by: None,
        };
        let mut spans = vec![anywhere; operations.len()];
        spans.resize(operations.len() + history.keys.len(), first);
        let orders = history.version_order.iter();
        let is_timed = orders.map(|order| has_one_primary && order.is_none());
        let mut versions = Versions {
            operations,
            seen: vec![None; operations.len()],
            has_choices: false,
            spans,
            is_timed: is_timed.collect(),
        };
        versions.find_sources(&history.initial, choice);
        versions.bound_by_time();
        versions.bound_by_order(history);
        versions
    }

    /// The write that made a version; `None` for an initial value.
    pub(super) fn write(&self, version: usize) -> Option<&'a Operation> {
        self.operations.get(version)
    }

    /// The version of a key's initial value.
    pub(super) fn initial(&self, key: KeyId) -> usize {
        self.operations.len() + key.0 as usize
    }

    /// Fills `seen`: finds the version that each read saw.
    fn find_sources(&mut self, initial: &[ValueId], choice: Choice) {
        let operations = self.operations;
        let written = operations.iter().enumerate();
        let written =
            written.filter_map(|(index, op)| Some((op.key, op.wrote()?, index as u32, op.begins)));
        // Each write as `(key, value, index, begins)`.
        let mut writers: Vec<(KeyId, ValueId, u32, u32)> = written.collect();
        writers.sort_unstable();
        for (reader, op) in operations.iter().enumerate() {
            let Some(value) = op.saw() else { continue };
            // The candidates: the writes of the value that began before the read ended, the latest first, and then the initial
            // value.
            let from = writers.partition_point(|&(key, wrote, ..)| (key, wrote) < (op.key, value));
            let count = writers[from..].partition_point(|&(key, wrote, _, begins)| {
                (key, wrote) == (op.key, value) && Some(begins) <= op.ends
            });
            let writes = writers[from..from + count]
                .iter()
                .rev()
                .map(|&(_, _, write, _)| write as usize);
            let first = (initial[op.key.0 as usize] == value).then(|| self.initial(op.key));
            let mut sources = writes.filter(|write| *write != reader).chain(first);
            let (likeliest, is_only) = (sources.next(), sources.next().is_none());
            self.has_choices |= !is_only;
            self.seen[reader] = if is_only || choice == Choice::Likeliest {
                likeliest
            } else {
                None
            };
        }
    }

    /// A primary installs a write after it began, and before it is done or anybody has read it.
    fn bound_by_time(&mut self) {
        let after_initial = |time: u32| u64::from(time) + 1;
        let operations = self.operations.iter().enumerate();
        let timed = operations.filter(|(_, op)| self.is_timed[op.key.0 as usize]);
        for (index, op) in timed.clone() {
            self.spans[index].earliest = after_initial(op.begins);
            self.spans[index].latest = op.ends.map_or(u64::MAX, after_initial);
        }
        for (reader, op) in timed {
            if let (Some(seen), Some(ends)) = (self.seen[reader], op.ends)
                && after_initial(ends) < self.spans[seen].latest
            {
                self.spans[seen].latest = after_initial(ends);
                self.spans[seen].shown_by = Some(reader);
            }
        }
    }

    /// Bounds the writes to keys that have a `version_order`. Each comes after the initial value, so at position 1 or later.
    fn bound_by_order(&mut self, history: &History) {
        let indices = 0..self.operations.len();
        let key = |index: &usize| self.operations[*index].key;
        let is_given = |index: &usize| history.version_order[key(index).0 as usize].is_some();
        let mut indices: Vec<usize> = indices.filter(is_given).collect();
        indices.sort_by_key(key);
        for indices in indices.chunk_by(|a, b| key(a) == key(b)) {
            let key = key(&indices[0]);
            let initial = history.initial[key.0 as usize];
            let given = history.version_order[key.0 as usize].as_deref();
            let of_key: Vec<Operation> = indices
                .iter()
                .map(|index| self.operations[*index])
                .collect();
            let order = Order::new(initial, given.unwrap_or_default(), &of_key);
            for (index, op) in indices.iter().zip(&of_key) {
                if let Some((earliest, latest)) = order.position_of_write(op) {
                    self.spans[*index].earliest = (earliest as u64).max(1);
                    self.spans[*index].latest = (latest as u64).max(1);
                }
            }
        }
    }
}
