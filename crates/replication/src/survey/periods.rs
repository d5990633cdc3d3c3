//! Counts stale reads separately for the periods before and after a run's first fault.
//!
//! After a crash, a system behaves differently: it has fewer replicas, or no leader. A share of all reads mixes the two periods,
//! and depends on how long the runs go on. So it describes neither.
//! A value that was read is *stale* if it misses a write that was acknowledged before the read began. A `Survey` adds up many runs.
//! Its `Proportion`s count *hits* (here stale values) among *tests* (all values that were read).

use serde::{Deserialize, Serialize};

use super::staleness::RunReads;
use super::{BUDGETS_US, Proportion, Staleness, Survey};

/// A part of each run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Period {
    /// The whole run.
    Whole,
    /// The time until the first fault, or the whole run if nothing fails.
    Usual,
    /// The time after the first fault.
    AfterFault,
}

/// How stale the reads of a period were. The fields are like those of [`Survey`].
#[derive(Clone, Copy, Debug)]
pub struct StaleReads<'a> {
    /// The stale values.
    pub stale: &'a Proportion,
    /// The values that missed the reader's own write.
    pub missed_own: &'a Proportion,
    /// For each of the age limits in [`BUDGETS_US`], the values that were older than that.
    pub old: &'a [Proportion; BUDGETS_US.len()],
    /// The reads that missed the newest write, by the time since.
    pub any_reads: &'a Staleness,
    /// The reads that missed the reader's own write, by the time since.
    pub own_reads: &'a Staleness,
}

/// The counts behind a [`StaleReads`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct StaleCounts {
    stale: Proportion,
    missed_own: Proportion,
    old: [Proportion; BUDGETS_US.len()],
    any_reads: Staleness,
    own_reads: Staleness,
}

/// Mutable access to the counts of a period. Those of whole runs are fields of [`Survey`] itself, which keeps its JSON format.
struct StaleCountsMut<'a> {
    stale: &'a mut Proportion,
    missed_own: &'a mut Proportion,
    old: &'a mut [Proportion; BUDGETS_US.len()],
    any_reads: &'a mut Staleness,
    own_reads: &'a mut Staleness,
}

/// What one run adds to a [`Proportion`].
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Tally {
    pub tests: u64,
    pub hits: u64,
}

/// One value that was read.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ValueRead {
    /// How many microseconds after the newest acknowledged write of any client the read began, and whether it missed that write.
    pub any: Option<(u64, bool)>,
    /// As `any`, for the reader's own latest write.
    pub own: Option<(u64, bool)>,
    /// The age of the value: the time since the acknowledgement of the oldest write that the read misses.
    pub age_us: u64,
    /// For how long the first write of the run had been acknowledged. No value can be older.
    pub max_age_us: u64,
    /// Whether the read began during an outage.
    pub in_outage: bool,
}

/// The values that were read in a period of one run.
#[derive(Debug, Default)]
pub(super) struct RunStaleness {
    stale: Tally,
    missed_own: Tally,
    old: [Tally; BUDGETS_US.len()],
    any: RunReads,
    own: RunReads,
}

impl Survey {
    /// How stale the reads of a period were.
    pub fn stale_reads_in(&self, period: Period) -> StaleReads<'_> {
        match period {
            Period::AfterFault => self.after_fault.stale_reads(),
            Period::Usual if self.has_reads_after_faults() => self.before_fault.stale_reads(),
            // Without reads after a fault, the usual period has all reads.
            Period::Usual | Period::Whole => StaleReads {
                stale: &self.stale,
                missed_own: &self.missed_own,
                old: &self.old,
                any_reads: &self.any_reads,
                own_reads: &self.own_reads,
            },
        }
    }

    /// Whether a value was read after something had failed.
    pub fn has_reads_after_faults(&self) -> bool {
        !self.after_fault.is_empty()
    }

    /// The period to report if only one is shown: the usual one, unless no read followed an acknowledged write in it.
    pub fn main_period(&self) -> Period {
        let is_usual_empty = self.before_fault.any_reads == Staleness::default();
        if self.has_reads_after_faults() && is_usual_empty {
            Period::AfterFault
        } else {
            Period::Usual
        }
    }

    /// Adds the values that a run has read. `run` has an entry for each [`Period`], in the order of the variants.
    pub(super) fn add_values(&mut self, seed: u64, run: &[RunStaleness; 3]) {
        let periods = self.counts_mut().into_iter().zip(run);
        for (counts, run) in periods.filter(|(_, run)| run.stale.tests > 0) {
            let add =
                |share: &mut Proportion, tally: Tally| share.add_run(seed, tally.tests, tally.hits);
            add(counts.stale, run.stale);
            add(counts.missed_own, run.missed_own);
            for (share, tally) in counts.old.iter_mut().zip(run.old) {
                add(share, tally);
            }
            counts.any_reads.add_run(seed, &run.any);
            counts.own_reads.add_run(seed, &run.own);
        }
    }

    /// Adds the values of another survey.
    pub(super) fn merge_values(&mut self, other: &Survey) {
        let others = [
            other.stale_reads_in(Period::Whole),
            other.before_fault.stale_reads(),
            other.after_fault.stale_reads(),
        ];
        for (counts, other) in self.counts_mut().into_iter().zip(others) {
            counts.stale.merge(other.stale);
            counts.missed_own.merge(other.missed_own);
            for (share, other) in counts.old.iter_mut().zip(other.old) {
                share.merge(other);
            }
            counts.any_reads.merge(other.any_reads);
            counts.own_reads.merge(other.own_reads);
        }
    }

    fn counts_mut(&mut self) -> [StaleCountsMut<'_>; 3] {
        let whole = StaleCountsMut {
            stale: &mut self.stale,
            missed_own: &mut self.missed_own,
            old: &mut self.old,
            any_reads: &mut self.any_reads,
            own_reads: &mut self.own_reads,
        };
        [
            whole,
            self.before_fault.counts_mut(),
            self.after_fault.counts_mut(),
        ]
    }
}

impl StaleCounts {
    /// Whether no value was read.
    pub fn is_empty(&self) -> bool {
        self.stale.tests == 0
    }

    fn stale_reads(&self) -> StaleReads<'_> {
        StaleReads {
            stale: &self.stale,
            missed_own: &self.missed_own,
            old: &self.old,
            any_reads: &self.any_reads,
            own_reads: &self.own_reads,
        }
    }

    fn counts_mut(&mut self) -> StaleCountsMut<'_> {
        StaleCountsMut {
            stale: &mut self.stale,
            missed_own: &mut self.missed_own,
            old: &mut self.old,
            any_reads: &mut self.any_reads,
            own_reads: &mut self.own_reads,
        }
    }
}

impl RunStaleness {
    pub fn add(&mut self, value: ValueRead) {
        let count = |tally: &mut Tally, is_hit: bool| {
            tally.tests += 1;
            tally.hits += u64::from(is_hit);
        };
        count(&mut self.stale, value.any.is_some_and(|(_, missed)| missed));
        if let Some((after_us, missed)) = value.any {
            self.any.add(after_us, missed, value.in_outage);
        }
        if let Some((after_us, missed)) = value.own {
            count(&mut self.missed_own, missed);
            self.own.add(after_us, missed, value.in_outage);
        }
        for (old, budget_us) in self.old.iter_mut().zip(BUDGETS_US) {
            // Otherwise short runs would seem to have fewer old values.
            if value.max_age_us > budget_us {
                count(old, value.age_us > budget_us);
            }
        }
    }

    /// Removes all values, but keeps the memory.
    pub fn clear(&mut self) {
        (self.stale, self.missed_own, self.old) = Default::default();
        self.any.clear();
        self.own.clear();
    }
}
