//! Statistics over many measurements of one standby's lag: percentiles, and the jitter that fits them.

use crate::primitives::ordered::sort_by_key;

/// The fewest rows that are merged into one standby. Fewer say too little about the spread, and may be standbys that share a name.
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
    pub(super) fn from_samples(mut lags_us: Vec<u64>) -> Option<Self> {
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

    /// The jitter: p99 / p50 of the log-normal distribution with the same median and 90th percentile, to two decimals.
    ///
    /// The measured 99th percentile is not used, because it rests on one or two rows: a single stall would inflate it.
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

/// Sorts the values, and returns a percentile by the nearest-rank method. `values` must not be empty.
pub(super) fn percentile(values: &mut Vec<u64>, percent: usize) -> u64 {
    // This sort takes a pair as its key. The second part is not needed here.
    sort_by_key(values, |value| (*value, 0));
    values[(values.len() * percent).div_ceil(100).saturating_sub(1)]
}
