//! The replication [`Lag`] of a replica, and [`Steps`], which records how such a value changes during a run.

use replication::trace::Seq;

/// How far a replica is behind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Lag {
    /// How many log entries or versions it lacks.
    pub entries: u32,
    /// Since when another replica has had the oldest of them; `None` if nothing is missing.
    pub since_us: Option<u64>,
}

impl Lag {
    /// Returns the age of the oldest missing entry. It grows until the missing entries arrive.
    pub fn age_us(self, now_us: u64) -> u64 {
        self.since_us
            .map_or(0, |since_us| now_us.saturating_sub(since_us))
    }

    /// Adds the lag of another log or key.
    pub fn add(&mut self, other: Lag) {
        self.entries += other.entries;
        self.since_us = match (self.since_us, other.since_us) {
            (Some(a), Some(b)) => Some(a.min(b)),
            (a, b) => a.or(b),
        };
    }
}

/// A value that holds from the trace record `seq` until the next step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Step<T> {
    pub seq: Seq,
    pub at_us: u64,
    pub value: T,
}

/// A step function over a run's trace: each change of a value, in order.
#[derive(Clone, Debug)]
pub(super) struct Steps<T>(pub Vec<Step<T>>);

impl<T> Default for Steps<T> {
    fn default() -> Self {
        Steps(Vec::new())
    }
}

impl<T: Copy + PartialEq> Steps<T> {
    /// Sets the value from this record on.
    pub fn push(&mut self, seq: Seq, at_us: u64, value: T) {
        if self.0.last().is_some_and(|last| last.value == value) {
            return;
        }
        self.0.push(Step { seq, at_us, value });
    }

    /// Returns the value after this many records.
    pub fn at(&self, record_count: usize) -> Option<T> {
        self.before(record_count).last().map(|step| step.value)
    }

    /// Returns the steps within this many records.
    pub fn before(&self, record_count: usize) -> &[Step<T>] {
        let count = self
            .0
            .partition_point(|step| step.seq.index() < record_count);
        &self.0[..count]
    }
}
