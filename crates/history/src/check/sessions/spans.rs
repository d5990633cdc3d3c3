//! What is known about the place of each version in the order of its key.

use crate::check::sessions::given::Order;
use crate::{History, KeyId, Operation, ValueId};

/// The earliest and the latest place that a version may have. It is older than another one if its latest place is before the
/// other's earliest.
#[derive(Clone, Copy)]
pub(super) struct Span {
    pub(super) earliest: u64,
    pub(super) latest: u64,
    /// The read whose answer shows the latest place.
    pub(super) shown_by: Option<usize>,
}

/// The versions of all keys. A write's version has the number of its operation. The initial values come after those.
pub(super) struct Versions<'a> {
    pub(super) operations: &'a [Operation],
    /// By operation, the version that it saw.
    pub(super) seen: Vec<Option<usize>>,
    /// Whether an operation may have seen one of several versions.
    pub(super) has_choices: bool,
    /// By version.
    pub(super) spans: Vec<Span>,
    /// By key, whether one primary has installed its writes, each while it was under way.
    pub(super) is_timed: Vec<bool>,
}

/// What to do if an operation may have seen one of several versions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Choice {
    LeaveOpen,
    /// It saw the last write that began before it ended.
    Likeliest,
}

impl<'a> Versions<'a> {
    /// The versions in some operations of a history.
    pub(super) fn of(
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
        versions.place_by_time();
        versions.place_by_order(history);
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

    fn find_sources(&mut self, initial: &[ValueId], choice: Choice) {
        let operations = self.operations;
        let written = operations.iter().enumerate();
        let written = written
            .filter_map(|(place, one)| Some((one.key, one.wrote()?, place as u32, one.begins)));
        let mut writers: Vec<(KeyId, ValueId, u32, u32)> = written.collect();
        writers.sort_unstable();
        for (reader, one) in operations.iter().enumerate() {
            let Some(value) = one.saw() else { continue };
            let from = writers.partition_point(|of| (of.0, of.1) < (one.key, value));
            let count = writers[from..].partition_point(|&(key, wrote, _, begins)| {
                (key, wrote) == (one.key, value) && Some(begins) <= one.ends
            });
            let writes = writers[from..from + count]
                .iter()
                .rev()
                .map(|of| of.2 as usize);
            let first = (initial[one.key.0 as usize] == value).then(|| self.initial(one.key));
            let mut sources = writes.filter(|write| *write != reader).chain(first);
            let (likeliest, is_only) = (sources.next(), sources.next().is_none());
            self.has_choices |= !is_only;
            self.seen[reader] = likeliest.filter(|_| is_only || choice == Choice::Likeliest);
        }
    }

    /// A primary installs a write after it began, and before it is done or anybody has read it.
    fn place_by_time(&mut self) {
        let after_initial = |time: u32| u64::from(time) + 1;
        let operations = self.operations.iter().enumerate();
        let timed = operations.filter(|(_, one)| self.is_timed[one.key.0 as usize]);
        for (place, one) in timed.clone() {
            self.spans[place].earliest = after_initial(one.begins);
            self.spans[place].latest = one.ends.map_or(u64::MAX, after_initial);
        }
        for (reader, one) in timed {
            if let (Some(seen), Some(ends)) = (self.seen[reader], one.ends)
                && after_initial(ends) < self.spans[seen].latest
            {
                self.spans[seen].latest = after_initial(ends);
                self.spans[seen].shown_by = Some(reader);
            }
        }
    }

    fn place_by_order(&mut self, history: &History) {
        let places = 0..self.operations.len();
        let key = |place: &usize| self.operations[*place].key;
        let is_given = |place: &usize| history.version_order[key(place).0 as usize].is_some();
        let mut places: Vec<usize> = places.filter(is_given).collect();
        places.sort_by_key(key);
        for places in places.chunk_by(|one, next| key(one) == key(next)) {
            let key = key(&places[0]);
            let initial = history.initial[key.0 as usize];
            let given = history.version_order[key.0 as usize].as_deref();
            let of_key: Vec<Operation> = places.iter().map(|it| self.operations[*it]).collect();
            let order = Order::of(initial, given.unwrap_or_default(), &of_key);
            for (place, one) in places.iter().zip(&of_key) {
                if let Some((earliest, latest)) = order.place_of_write(one) {
                    self.spans[*place].earliest = (earliest as u64).max(1);
                    self.spans[*place].latest = (latest as u64).max(1);
                }
            }
        }
    }
}
