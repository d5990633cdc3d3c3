//! Counts how often a run tests and breaks some promises (consistency guarantees). Surveys of many runs need only these totals.
//!
//! Each promise has a *monitor*, which processes each trace record once, as it happens, and keeps no trace. [`Watch`](super::Watch),
//! which also explains violations, gets the same numbers from the same run, and a test compares the two.

use crate::primitives::in_place::clone_in_place;
use crate::promise::Promise;
use crate::promise::counted::{Count, LostWrite, Promises};
use crate::promise::records::RecordFilter;
use crate::promise::watch::CountingMonitors;
use crate::scenario::Scenario;
use crate::trace::{Kind, Record};

/// The monitors of some promises.
#[derive(Debug)]
pub(crate) struct Counters {
    monitors: CountingMonitors,
    lost_writes: Vec<LostWrite>,
}

// Implements `Clone` so that `clone_from` reuses the allocations.
clone_in_place!(Counters: monitors, lost_writes);

impl Counters {
    /// Monitors that have seen nothing yet.
    pub fn new(scenario: &Scenario, promises: Promises) -> Self {
        Counters {
            monitors: CountingMonitors::new(scenario, promises),
            lost_writes: Vec::new(),
        }
    }

    /// Whether any monitor may need records of this kind.
    pub fn needs(kind: &Kind) -> bool {
        RecordFilter::for_kind(kind) != RecordFilter::NOTHING
    }

    /// Processes the next record, or the next group of records, such as all siblings that a read returned.
    pub fn observe(&mut self, records: &[Record]) {
        self.monitors.observe(records, &mut self.lost_writes);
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
        &self.lost_writes
    }
}
