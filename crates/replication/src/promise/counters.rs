//! Monitors that only count: for a survey of many runs, which keeps only sums.
//!
//! They look at each record once, as it happens, and keep no trace. [`Watch`](super::Watch) gets the same
//! numbers from the same run, and a test compares the two.

use crate::primitives::in_place::clone_in_place;
use crate::promise::Promise;
use crate::promise::counted::{Count, LostWrite, Promises};
use crate::promise::watch::{Counting, RecordFilter};
use crate::scenario::Scenario;
use crate::trace::{Kind, Record};

/// The monitors of some promises.
#[derive(Debug)]
pub(crate) struct Counters {
    monitors: Counting,
    lost: Vec<LostWrite>,
}

clone_in_place!(Counters: monitors, lost);

impl Counters {
    /// Monitors that have seen nothing yet.
    pub fn new(scenario: &Scenario, promises: Promises) -> Self {
        Counters {
            monitors: Counting::new(scenario, promises),
            lost: Vec::new(),
        }
    }

    /// Whether a monitor may need such a record.
    pub fn hears(kind: &Kind) -> bool {
        RecordFilter::of(kind) != RecordFilter::NOTHING
    }

    /// Looks at what happened next: one record, or several that [belong](super::belongs) together.
    pub fn observe(&mut self, what: &[Record]) {
        self.monitors.observe(what, &mut self.lost);
    }

    /// Call this when all records of one moment have been observed.
    pub fn settle(&mut self) {
        self.monitors.settle();
    }

    /// The count for a promise. Zero if the promise is not watched.
    pub fn count(&self, promise: Promise) -> Count {
        self.monitors.count(promise)
    }

    /// The acknowledged writes that were lost. This needs a monitor for [`Promise::NoAckedWriteLost`].
    pub fn lost(&self) -> &[LostWrite] {
        &self.lost
    }
}
