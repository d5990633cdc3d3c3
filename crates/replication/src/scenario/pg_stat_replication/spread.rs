//! From many rows of one standby to its median lag and its jitter.

use super::Standby;
use super::identity::Sample;
use crate::primitives::ordered::sort_by_key;

/// Fewer rows say too little about the spread. They may also be different standbys with the same name.
#[doc(hidden)]
pub const SAMPLES_MIN: usize = 10;

/// In a normal distribution, the 99th percentile is this many times as far from the median as the 90th.
const Z99_OVER_Z90: f64 = 1.815;

/// How the lag of one standby varies.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LagSpread {
    /// How many measurements there are.
    pub samples: usize,
    /// The shortest lag.
    pub min_us: u64,
    /// The longest lag.
    pub max_us: u64,
    median_us: u64,
    p90_us: u64,
}

impl LagSpread {
    pub(super) fn of(mut lags_us: Vec<u64>) -> Option<Self> {
        (lags_us.len() >= SAMPLES_MIN).then(|| {
            let [min_us, median_us, p90_us, max_us] =
                [0, 50, 90, 100].map(|percent| percentile(&mut lags_us, percent));
            LagSpread {
                samples: lags_us.len(),
                min_us,
                max_us,
                median_us,
                p90_us,
            }
        })
    }

    /// The p99 / p50 of the log-normal distribution with the same median and 90th percentile.
    ///
    /// The sample's own 99th percentile is one or two rows. A single stall would widen the whole distribution.
    pub fn jitter(&self) -> f64 {
        let jitter = libm::pow(
            self.p90_us as f64 / self.median_us.max(1) as f64,
            Z99_OVER_Z90,
        );
        let allowed = crate::scenario::limits::JITTER;
        ((jitter * 100.0).round() / 100.0).clamp(*allowed.start(), *allowed.end())
    }

    /// Whether the longest lag is more than twice the 99th percentile that [`Self::jitter`] gives.
    pub fn has_spike(&self) -> bool {
        self.max_us as f64 > 2.0 * self.jitter() * self.median_us as f64
    }
}

/// Replaces the rows of each standby that has enough of them by their median.
pub(super) fn merged(rows: &[Sample]) -> Vec<Standby> {
    let (mut standbys, mut done) = (Vec::new(), Vec::new());
    for Sample {
        identity,
        standby: row,
        ..
    } in rows
    {
        if done.contains(&identity) {
            continue;
        }
        let same = rows.iter().filter(|other| other.identity == *identity);
        if same.clone().count() < SAMPLES_MIN {
            standbys.push(row.clone());
            continue;
        }
        done.push(identity);
        let mut samples_us = Vec::from_iter(same.filter_map(|sample| sample.standby.lags_us));
        // The view repeats its last measurement until the next write.
        samples_us.dedup();
        let median_us = |column: usize| {
            percentile(
                &mut Vec::from_iter(samples_us.iter().map(|lags_us| lags_us[column])),
                50,
            )
        };
        let name = match (&identity.name, &identity.address_and_pid) {
            (None, [_, None]) if identity.position.is_none() => "any unnamed standby",
            _ => &row.name,
        };
        standbys.push(Standby {
            name: name.to_owned(),
            lags_us: (!samples_us.is_empty()).then(|| [0, 1, 2].map(median_us)),
            samples_us,
        });
    }
    standbys
}

/// By the nearest rank. There must be a value.
pub(super) fn percentile(values: &mut Vec<u64>, percent: usize) -> u64 {
    sort_by_key(values, |value| (*value, 0));
    values[(values.len() * percent).div_ceil(100).saturating_sub(1)]
}
