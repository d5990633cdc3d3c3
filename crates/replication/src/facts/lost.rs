//! What a run has lost.
//!
//! An acknowledged write is *lost* if it breaks "Acknowledged writes survive": that monitor decides it. With many leaders,
//! a write may also be [stranded](super::stranded) in a region that has failed. The report of one run lists the two apart.
//! A survey adds them up, so that designs with one leader and with many can be compared.

use crate::primitives::time::SimTime;
use crate::trace::Seq;

/// An acknowledged write that was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LostWrite {
    /// The record in which its client heard "done".
    pub told: Seq,
    /// The record from which it is lost.
    pub at: Seq,
}

/// The lost writes of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Loss {
    /// How many acknowledged writes were lost.
    pub writes: u32,
    first_acked: Option<SimTime>,
    last_acked: Option<SimTime>,
    last_crash: Option<SimTime>,
}

impl Loss {
    /// Adds a write that was acknowledged at `acked` and is lost from the record `at` on. `crashes` are those of the run,
    /// in order.
    pub(crate) fn add(&mut self, acked: Option<SimTime>, at: Seq, crashes: &[(Seq, SimTime)]) {
        self.writes += 1;
        let Some(acked) = acked else { return };
        self.first_acked = Some(self.first_acked.map_or(acked, |first| first.min(acked)));
        self.last_acked = self.last_acked.max(Some(acked));
        // If a crash destroys the last disk with the write, that crash is the loss itself.
        let before = &crashes[..crashes.partition_point(|(crash, _)| *crash <= at)];
        self.last_crash = self.last_crash.max(before.last().map(|(_, time)| *time));
    }

    /// Whether the loss is counted back from a crash, not from the acknowledgement of the last lost write.
    pub fn is_from_a_crash(&self) -> bool {
        self.last_crash >= self.last_acked
    }

    /// The recovery point, in microseconds: the time from the acknowledgement of the earliest lost write to that of the
    /// last one, or to the last crash before a loss if that is later.
    pub fn goes_back_us(&self) -> u64 {
        match (self.first_acked, self.last_acked.max(self.last_crash)) {
            (Some(first), Some(last)) => last.since_us(first),
            _ => 0,
        }
    }
}
