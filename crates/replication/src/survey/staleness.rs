//! The staleness curve: the share of reads that miss a write, by the time since that write was acknowledged.
//!
//! The curve is a histogram of the reads over that time, with logarithmic *buckets*. A survey adds up the reads of many runs.

use serde::{Deserialize, Serialize};

use super::proportion::{Estimate, Proportion};
use crate::facts::get_or_grow;

/// The beginnings of the buckets of the first decade, in microseconds. Each decade has ten, about equally
/// wide on a logarithmic scale (the series R10). All shorter times share one bucket.
const DECADE_US: [u64; 10] = [100, 125, 160, 200, 250, 315, 400, 500, 630, 800];
/// From 0.1 ms to more than an hour, which is the longest run.
const DECADES: usize = 8;
const BUCKETS: usize = 1 + DECADES * DECADE_US.len();

/// The beginnings of the buckets of a curve, in microseconds since the write. They are the same for each
/// survey.
pub const BUCKET_STARTS_US: [u64; BUCKETS] = {
    let mut begins = [0; BUCKETS];
    let (mut bucket, mut power) = (1, 1);
    while bucket < BUCKETS {
        let index = (bucket - 1) % DECADE_US.len();
        begins[bucket] = DECADE_US[index] * power;
        if index == DECADE_US.len() - 1 {
            power *= 10;
        }
        bucket += 1;
    }
    begins
};

/// Some times after a write that people ask about, in microseconds. They are the same for each survey.
pub const MOMENTS_US: [u64; 5] = [10_000, 50_000, 200_000, 1_000_000, 5_000_000];
/// Reads that begin more than this long after the write count as late. With the usual lags, they should miss nothing.
pub const LATE_US: u64 = 250_000;
/// [`MOMENTS_US`], the most useful first, for reports that show only one.
const PREFERRED_MOMENTS_US: [u64; 5] = [200_000, 1_000_000, 50_000, 10_000, 5_000_000];

/// Limits on the age of a value that was read, in microseconds. A survey counts the reads that exceed each.
pub const BUDGETS_US: [u64; 4] = [100_000, 1_000_000, 5_000_000, 30_000_000];

/// Reads by the time since the write.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<(u8, Bucket)>", into = "Vec<(u8, Bucket)>")]
pub struct Staleness {
    buckets: Vec<Bucket>,
}

/// Reads that began about equally long after the write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Bucket {
    /// How many reads there were, and how many missed the write.
    reads: Proportion,
    /// How many of the reads that missed it began while no write was accepted.
    #[serde(default)]
    in_outage: u64,
    /// The shortest and the longest time since the write among these reads.
    least_us: u64,
    most_us: u64,
}

impl Default for Bucket {
    fn default() -> Self {
        Bucket {
            reads: Proportion::default(),
            in_outage: 0,
            least_us: u64::MAX,
            most_us: 0,
        }
    }
}

/// A point of the curve.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct StalenessPoint {
    /// The shortest time since the write among these reads, in microseconds.
    pub from_us: u64,
    /// The longest time since the write among these reads, in microseconds.
    pub to_us: u64,
    /// How many reads there were.
    pub reads: u64,
    /// How many reads missed the write.
    pub missed: u64,
    /// How many of the reads that missed it began while no write was accepted.
    pub in_outage: u64,
    /// The share of reads that missed the write, from 0 to 1.
    pub share: Estimate,
    /// The smallest seeds in which a read missed it.
    pub seeds: Vec<u64>,
}

impl StalenessPoint {
    /// Whether most reads that missed the write began while no write was accepted. Then the point shows
    /// outages, not normal lag.
    pub fn is_mostly_outage(&self) -> bool {
        self.in_outage * 2 > self.missed
    }
}

/// The reads of one run in one bucket.
#[derive(Clone, Copy, Debug)]
struct Tally {
    bucket: usize,
    reads: u64,
    missed: u64,
    in_outage: u64,
    least_us: u64,
    most_us: u64,
}

/// The reads of one run, to add to a [`Staleness`]. Only buckets with reads have a tally.
#[derive(Clone, Debug, Default)]
pub(super) struct RunReads {
    tallies: Vec<Tally>,
    /// By bucket: the index in `tallies`.
    tally_indices: Vec<Option<u8>>,
}

impl RunReads {
    /// Adds a read. It began `after_us` after the write was acknowledged, and perhaps during an outage.
    pub fn add(&mut self, after_us: u64, missed: bool, in_outage: bool) {
        let bucket = BUCKET_STARTS_US.partition_point(|begin| *begin <= after_us) - 1;
        // `get_or_grow` lengthens the list if it has no such index yet.
        let index = get_or_grow(&mut self.tally_indices, bucket).get_or_insert_with(|| {
            self.tallies.push(Tally {
                bucket,
                reads: 0,
                missed: 0,
                in_outage: 0,
                least_us: after_us,
                most_us: after_us,
            });
            self.tallies.len() as u8 - 1
        });
        let tally = &mut self.tallies[usize::from(*index)];
        tally.reads += 1;
        tally.missed += u64::from(missed);
        tally.in_outage += u64::from(missed && in_outage);
        tally.least_us = tally.least_us.min(after_us);
        tally.most_us = tally.most_us.max(after_us);
    }

    pub fn clear(&mut self) {
        for tally in &self.tallies {
            self.tally_indices[tally.bucket] = None;
        }
        self.tallies.clear();
    }
}

/// The number of reads that a point needs to be reported as the worst.
const READS_MIN: u64 = 30;

impl Staleness {
    /// Adds the reads of a run.
    pub(super) fn add_run(&mut self, seed: u64, run: &RunReads) {
        for tally in &run.tallies {
            if tally.bucket >= self.buckets.len() {
                self.buckets.resize_with(tally.bucket + 1, Bucket::default);
            }
            let bucket = &mut self.buckets[tally.bucket];
            bucket.reads.add_run(seed, tally.reads, tally.missed);
            bucket.in_outage += tally.in_outage;
            bucket.least_us = bucket.least_us.min(tally.least_us);
            bucket.most_us = bucket.most_us.max(tally.most_us);
        }
    }

    /// Adds the runs of another survey.
    pub(super) fn merge(&mut self, other: &Staleness) {
        if self.buckets.len() < other.buckets.len() {
            self.buckets
                .resize_with(other.buckets.len(), Bucket::default);
        }
        for (bucket, other) in self.buckets.iter_mut().zip(&other.buckets) {
            bucket.reads.merge(&other.reads);
            bucket.in_outage = bucket.in_outage.saturating_add(other.in_outage);
            bucket.least_us = bucket.least_us.min(other.least_us);
            bucket.most_us = bucket.most_us.max(other.most_us);
        }
    }

    /// The curve: a point for each bucket with reads, in order of time.
    pub fn curve(&self) -> Vec<StalenessPoint> {
        let points = self.buckets.iter().filter_map(|bucket| {
            Some(StalenessPoint {
                from_us: bucket.least_us,
                to_us: bucket.most_us,
                reads: bucket.reads.tests,
                missed: bucket.reads.hits,
                in_outage: bucket.in_outage,
                share: bucket.reads.estimate()?,
                seeds: bucket.reads.seeds.seeds().to_vec(),
            })
        });
        points.collect()
    }

    /// The point for reads that came about `after_us` after the write, if there are any.
    pub fn at(&self, after_us: u64) -> Option<StalenessPoint> {
        let bucket = BUCKET_STARTS_US.partition_point(|begin| *begin <= after_us) - 1;
        let single = Staleness {
            buckets: vec![self.buckets.get(bucket)?.clone()],
        };
        single.curve().pop()
    }

    /// The most useful moment for which all these curves have reads. `None` if there is none.
    pub fn common_moment(curves: &[&Staleness]) -> Option<u64> {
        let mut moments = PREFERRED_MOMENTS_US.into_iter();
        moments.find(|us| curves.iter().all(|curve| curve.at(*us).is_some()))
    }

    /// The point to show next to these other curves: at the moment that all of them have. If there is none,
    /// the point with the most reads.
    pub fn comparable_point(&self, beside: &[&Staleness]) -> Option<StalenessPoint> {
        let moment = Staleness::common_moment(beside);
        moment.and_then(|us| self.at(us)).or_else(|| {
            // If several have the same number, the first one counts.
            let points = self.curve().into_iter().rev();
            points.max_by_key(|point| point.reads)
        })
    }

    /// Among the reads that came at least `after_us` after the write, the point where it is most certain that
    /// many missed the write. `None` if none did. Points with few reads don't count: by chance alone, one of them is bad.
    pub fn worst_from(&self, after_us: u64) -> Option<StalenessPoint> {
        let points = self.curve().into_iter().rev();
        let points = points.filter(|point| {
            point.from_us >= after_us && point.missed > 0 && point.reads >= READS_MIN
        });
        points.max_by(|a, b| a.share.low.total_cmp(&b.share.low))
    }
}

impl From<Staleness> for Vec<(u8, Bucket)> {
    fn from(staleness: Staleness) -> Self {
        let buckets = staleness.buckets.into_iter().enumerate();
        let filled = buckets.filter(|(_, bucket)| bucket.reads.tests > 0);
        Vec::from_iter(filled.map(|(index, bucket)| (index as u8, bucket)))
    }
}

impl TryFrom<Vec<(u8, Bucket)>> for Staleness {
    type Error = String;

    fn try_from(filled: Vec<(u8, Bucket)>) -> Result<Self, String> {
        let mut buckets = Vec::new();
        for (index, bucket) in filled {
            let index = usize::from(index);
            if index >= BUCKETS || index < buckets.len() || bucket.reads.tests == 0 {
                return Err(format!(
                    "buckets: each with reads, in order, below {BUCKETS}"
                ));
            }
            buckets.resize_with(index, Bucket::default);
            buckets.push(bucket);
        }
        Ok(Staleness { buckets })
    }
}
