//! Histograms and quantiles with confidence intervals, for latencies and other values of a survey.
//!
//! The buckets are log-linear: their width grows with the value. They are exact up to 255, and then within 0.4 %.

use serde::{Deserialize, Serialize};

use super::proportion::{Estimate, Proportion, Z};

/// How many bits of a value its bucket keeps, after the highest one.
const PRECISION_BITS: u32 = 7;
/// Enough buckets for the largest value that a run can have: 2^40 microseconds are more than 12 days.
const BUCKETS: usize = bucket((1 << 40) - 1) + 1;

/// Counts values by their size.
///
/// Each value up to 255 has its own bucket. Above that, the width of a bucket is at most 1/128 of its values,
/// and the bucket stands for its middle. So results are wrong by 0.4 % at most.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<(u32, u64)>", into = "Vec<(u32, u64)>")]
pub struct Histogram {
    /// The number of values in each bucket. The last bucket is not empty.
    counts: Vec<u64>,
    total: u64,
}

/// The bucket of a value. As in a floating-point number, `shift` is the exponent and `value >> shift` the top 8 bits. So 255 is
/// in bucket 255, the values 256 and 257 share bucket 256, and each doubling of the value adds 128 buckets.
pub(super) const fn bucket(value: u64) -> usize {
    let significant_bits = u64::BITS - (value | 1).leading_zeros();
    let shift = significant_bits.saturating_sub(PRECISION_BITS + 1);
    ((shift as usize) << PRECISION_BITS) + (value >> shift) as usize
}

/// The value in the middle of a bucket: the inverse of `bucket`.
fn midpoint(bucket: usize) -> u64 {
    let shift = (bucket >> PRECISION_BITS).saturating_sub(1);
    let start = ((bucket - (shift << PRECISION_BITS)) as u64) << shift;
    let width = 1 << shift;
    start + width / 2
}

impl Histogram {
    /// Adds a value.
    pub fn add(&mut self, value: u64) {
        let bucket = bucket(value).min(BUCKETS - 1);
        if bucket >= self.counts.len() {
            self.counts.resize(bucket + 1, 0);
        }
        self.counts[bucket] += 1;
        self.total += 1;
    }

    /// Adds the values of another histogram.
    pub(crate) fn merge(&mut self, other: &Histogram) {
        if self.counts.len() < other.counts.len() {
            self.counts.resize(other.counts.len(), 0);
        }
        for (count, more) in self.counts.iter_mut().zip(&other.counts) {
            *count = count.saturating_add(*more);
        }
        self.total = self.total.saturating_add(other.total);
    }

    /// Subtracts a histogram that has a subset of these values.
    fn without(mut self, subset: &Histogram) -> Histogram {
        for (count, removed) in self.counts.iter_mut().zip(&subset.counts) {
            *count = count.saturating_sub(*removed);
        }
        let last_filled = self.counts.iter().rposition(|count| *count > 0);
        self.counts.truncate(last_filled.map_or(0, |last| last + 1));
        self.total = self.total.saturating_sub(subset.total);
        self
    }

    /// How many values there are.
    pub fn len(&self) -> u64 {
        self.total
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.total == 0
    }

    /// How many values do not exceed this one, which must be the middle of a bucket.
    fn count_up_to(&self, value: u64) -> u64 {
        let last = bucket(value).min(BUCKETS - 1);
        let counts = self.counts.iter().take(last + 1);
        counts.fold(0, |sum, count| sum.saturating_add(*count))
    }

    /// The quantile: the smallest value that this share of all values does not exceed. `None` if there are no
    /// values.
    pub fn quantile(&self, share: f64) -> Option<u64> {
        let exact_rank = share * self.total as f64;
        let rounded_down = exact_rank as u64;
        let rounded_up = rounded_down + u64::from((rounded_down as f64) < exact_rank);
        self.value_at_rank(rounded_up)
    }

    /// The `rank`-th smallest value, counted from 1.
    fn value_at_rank(&self, rank: u64) -> Option<u64> {
        let rank = rank.clamp(1, self.total.max(1));
        let mut below = 0_u64;
        let found = self.counts.iter().position(|count| {
            below = below.saturating_add(*count);
            below >= rank
        });
        found.map(midpoint)
    }

    /// The quantile with its confidence interval. `effective_len` is the effective sample size: how many values count as independent.
    ///
    /// The number of values below the true quantile is binomial. The ends of the interval are the values whose ranks
    /// enclose 95 % of that distribution, by the expansion of Cornish and Fisher. If a rank lies beyond the sample, no
    /// value is known to bound the quantile there: the interval begins at 0, or has no upper end.
    fn estimate(&self, share: f64, effective_len: f64) -> Option<Estimate> {
        // `Z` is 1.96, the normal quantile for 95 %. The terms correct the mean rank for skewness and for continuity.
        let center_rank = effective_len * share + (Z * Z - 1.0) / 6.0 * (1.0 - 2.0 * share) + 0.5;
        let margin = Z * (effective_len * share * (1.0 - share)).sqrt();
        let (low_rank, high_rank) = (center_rank - margin, center_rank + margin);
        let value = self.quantile(share)?;
        let low = if low_rank >= 1.0 {
            self.value_at_rank((low_rank / effective_len * self.total as f64) as u64)?
        } else {
            0
        };
        let high = if high_rank <= effective_len {
            self.quantile(high_rank / effective_len)?.max(value) as f64
        } else {
            f64::INFINITY
        };
        Some(Estimate {
            value: value as f64,
            low: low.min(value) as f64,
            high,
        })
    }
}

impl From<Histogram> for Vec<(u32, u64)> {
    fn from(histogram: Histogram) -> Self {
        let counts = histogram.counts.into_iter().enumerate();
        let filled = counts.filter(|(_, count)| *count > 0);
        filled
            .map(|(bucket, count)| (bucket as u32, count))
            .collect()
    }
}

impl TryFrom<Vec<(u32, u64)>> for Histogram {
    type Error = String;

    fn try_from(filled: Vec<(u32, u64)>) -> Result<Self, String> {
        let mut histogram = Histogram::default();
        for (bucket, count) in filled {
            let bucket = bucket as usize;
            if bucket >= BUCKETS || bucket < histogram.counts.len() || count == 0 {
                return Err(format!(
                    "buckets: each with a count, in order, below {BUCKETS}"
                ));
            }
            histogram.counts.resize(bucket + 1, 0);
            histogram.counts[bucket] = count;
            histogram.total = histogram.total.saturating_add(count);
        }
        Ok(histogram)
    }
}

/// A value for each run, such as the time without service. Runs are independent of each other.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PerRun {
    /// All values, including 0.
    values: Histogram,
    /// The runs with a value above 0, with seeds that show it.
    pub some: Proportion,
    /// The largest value, and the smallest seed that has it. `None` if there was none above 0.
    pub worst: Option<Worst>,
    /// The smallest value that might have grown, because its run ended too soon. `None` if there was none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    cut_off: Option<u64>,
}

/// The largest value of all runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Worst {
    /// The value.
    pub value: u64,
    /// The smallest seed that has it.
    pub seed: u64,
}

impl PerRun {
    /// Adds a run.
    pub(crate) fn add_run(&mut self, seed: u64, value: u64) {
        self.values.add(value);
        self.some.add_run(seed, 1, u64::from(value > 0));
        self.update_worst((value > 0).then_some(Worst { value, seed }));
    }

    /// Adds a run that ended while its value still grew.
    pub(crate) fn add_cut_off_run(&mut self, seed: u64, value: u64) {
        self.add_run(seed, value);
        self.cut_off = min_of(self.cut_off, Some(value));
    }

    /// Adds the runs of another survey.
    pub(crate) fn merge(&mut self, other: &PerRun) {
        self.cut_off = min_of(self.cut_off, other.cut_off);
        self.values.merge(&other.values);
        self.some.merge(&other.some);
        self.update_worst(other.worst);
    }

    fn update_worst(&mut self, other: Option<Worst>) {
        let rank = |worst: &Worst| (worst.value, u64::MAX - worst.seed);
        self.worst = self.worst.into_iter().chain(other).max_by_key(rank);
    }

    /// The value that this share of all runs does not exceed, with its interval.
    pub fn quantile(&self, share: f64) -> Option<Estimate> {
        self.values.estimate(share, self.values.len() as f64)
    }

    /// The median of the runs with a value above 0.
    pub fn typical(&self) -> Option<u64> {
        let all = self.values.len();
        let positive = self.some.hits.min(all);
        let rank = (all - positive) as f64 + positive as f64 / 2.0;
        let typical = (positive > 0).then(|| self.values.quantile(rank / all as f64))?;
        // The result is the middle of its bucket, which may be above the largest value.
        typical.map(|typical| self.worst.map_or(typical, |worst| worst.value.min(typical)))
    }

    /// Whether this result might be larger if no run had ended too soon. Then the true value is at least this
    /// one.
    pub fn is_lower_bound(&self, value: u64) -> bool {
        let is_long_enough = |cut_off: u64| bucket(cut_off) <= bucket(value);
        self.cut_off.is_some_and(is_long_enough)
    }
}

/// The smaller value, or the only one.
fn min_of(a: Option<u64>, b: Option<u64>) -> Option<u64> {
    a.into_iter().chain(b).min()
}

/// How many groups the runs are divided into, by seed.
const GROUPS: usize = 16;
/// How often an interval is computed again, with the differences between the groups at its lower end.
const WIDENINGS: usize = 4;

/// How long operations took, in microseconds.
///
/// Operations of one run are not independent. So the runs are divided into 16 groups by their seeds. The
/// differences between the groups show how certain a percentile is: the interval is Woodruff's, with the
/// groups as clusters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<Histogram>", into = "Vec<Histogram>")]
pub struct Latencies {
    groups: Vec<Histogram>,
}

impl Default for Latencies {
    fn default() -> Self {
        Latencies {
            groups: vec![Histogram::default(); GROUPS],
        }
    }
}

impl Latencies {
    /// Adds the operations of a run.
    pub(crate) fn add_run(&mut self, seed: u64, us: &[u64]) {
        let group = &mut self.groups[(seed % GROUPS as u64) as usize];
        us.iter().for_each(|us| group.add(*us));
    }

    /// Adds the runs of another survey.
    pub fn merge(&mut self, other: &Latencies) {
        for (group, other) in self.groups.iter_mut().zip(&other.groups) {
            group.merge(other);
        }
    }

    /// Whether there are none.
    pub(crate) fn is_empty(&self) -> bool {
        self.groups.iter().all(Histogram::is_empty)
    }

    /// Subtracts a subset of these operations.
    pub(super) fn without(&self, subset: &Latencies) -> Latencies {
        let groups = self.groups.iter().cloned().zip(&subset.groups);
        Latencies {
            groups: groups.map(|(all, subset)| all.without(subset)).collect(),
        }
    }

    /// All operations.
    pub fn all(&self) -> Histogram {
        let mut all = Histogram::default();
        self.groups.iter().for_each(|group| all.merge(group));
        all
    }

    /// The time that this share of all operations does not exceed, in microseconds, with its interval. `None`
    /// if there are no operations.
    pub fn quantile(&self, share: f64) -> Option<Estimate> {
        let all = self.all();
        let mut effective_len = self.effective_len_at(all.quantile(share)?, &all);
        // One slow run can fill the whole tail. How many of its operations are alike shows only further down.
        for _ in 0..WIDENINGS {
            let low = all.estimate(share, effective_len)?.low as u64;
            if low > 0 {
                effective_len = effective_len.min(self.effective_len_at(low, &all));
            }
        }
        all.estimate(share, effective_len)
    }

    /// The effective sample size for the share of operations that take at most `us`.
    fn effective_len_at(&self, us: u64, all: &Histogram) -> f64 {
        // At the longest time, such as a timeout, the groups differ only below it.
        let us = if all.count_up_to(us) == all.len() {
            us - us.div_ceil(100)
        } else {
            us
        };
        let mut no_longer = Proportion::default();
        for (number, group) in self.groups.iter().enumerate() {
            no_longer.add_run(number as u64, group.len(), group.count_up_to(us));
        }
        // If all operations take equally long, there is no difference between groups to measure.
        if no_longer.hits == 0 && no_longer.runs > 1 {
            all.len() as f64
        } else {
            no_longer.effective_tests()
        }
    }
}

impl From<Latencies> for Vec<Histogram> {
    fn from(latencies: Latencies) -> Self {
        latencies.groups
    }
}

impl TryFrom<Vec<Histogram>> for Latencies {
    type Error = String;

    fn try_from(groups: Vec<Histogram>) -> Result<Self, String> {
        if groups.len() != GROUPS {
            return Err(format!(
                "latencies: {GROUPS} groups, and not {}",
                groups.len()
            ));
        }
        Ok(Latencies { groups })
    }
}
