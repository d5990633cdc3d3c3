//! Two small statistics over many runs: a proportion ([`Share`]), and the median of some durations.

use replication::measure::outage::Outages;
use replication::primitives::time::SimTime;
use replication::run::Run;
use serde::{Deserialize, Serialize};

/// A part of some requests or runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    /// How many went wrong.
    pub part: u32,
    /// How many there were.
    pub whole: u32,
}

impl Share {
    pub(crate) fn count(&mut self, is_part: bool) {
        self.add(Share {
            part: is_part.into(),
            whole: 1,
        });
    }

    pub(crate) fn add(&mut self, other: Share) {
        self.part += other.part;
        self.whole += other.whole;
    }

    /// Whether this share is smaller than another by more than chance explains: over two standard errors.
    pub(crate) fn is_clearly_below(self, other: Share) -> bool {
        let rate = |share: Share| f64::from(share.part) / f64::from(share.whole);
        let variance = |share: Share| rate(share) * (1.0 - rate(share)) / f64::from(share.whole);
        let gap = rate(other) - rate(self);
        gap > 0.0 && gap * gap > 4.0 * (variance(self) + variance(other))
    }

    /// Formats the share, as "16 %" or "0.2 %". The result is "0 %" only if `part` is 0, and `None` if `whole` is.
    pub fn percent(self) -> Option<String> {
        let ppm = (u64::from(self.part) * 1_000_000).checked_div(self.whole.into())?;
        // `ppm` is parts per million. Rounds to 0.1 % below 0.95 %, and to whole percent from there on.
        let step = if ppm < 9_500 { 1_000 } else { 10_000 };
        let rounded = (ppm + step / 2) / step * step;
        let min_ppm = if self.part > 0 { step } else { 0 };
        Some(text::number::percent(rounded.max(min_ppm)))
    }
}

/// Measured durations in microseconds, sorted.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Durations(Vec<u32>);

impl Durations {
    /// Stands for a duration that never ended.
    const ENDLESS: u32 = u32::MAX;

    pub fn add(&mut self, us: u64) {
        let us = us.try_into().unwrap_or(Self::ENDLESS);
        self.0
            .insert(self.0.partition_point(|other| *other <= us), us);
    }

    /// Adds the time for which a whole run has accepted no writes.
    pub fn add_outage(&mut self, run: &dyn Run) {
        let mut outages = Outages::default();
        outages.observe(run.records(), Some(run.scenario()));
        self.add(outages.total_us(SimTime(u64::MAX)));
    }

    pub fn merge(&mut self, other: &Durations) {
        for us in &other.0 {
            self.add((*us).into());
        }
    }

    /// `None` if there are none, or if at least half never ended.
    pub fn median_us(&self) -> Option<u64> {
        let median = *self.0.get(self.0.len() / 2)?;
        (median != Self::ENDLESS).then_some(median.into())
    }
}
