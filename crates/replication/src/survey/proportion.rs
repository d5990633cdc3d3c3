//! A proportion of hits among tests, such as stale reads among all reads, with its 95 % confidence interval.
//!
//! A *test* is one observation, such as a read. A *hit* is a test with the outcome that is counted, such as a stale read.
//!
//! Tests within one run are not independent: if a link is slow, all reads of that run may be stale. Runs are
//! independent, because each has its own seed. So the statistics use the run as their unit:
//!
//! 1. The variance of the share is that of a ratio of two sums over runs (a cluster sample, linearised).
//! 2. That gives the *effective* number of tests: how many independent tests would be equally certain. It is
//!    never more than the real number. If all tests agree, they do not show how similar the tests of one run
//!    are. Then each run counts as one test.
//! 3. With few runs, the variance itself is uncertain. Student's t corrects for that, instead of the normal
//!    quantile.
//! 4. Wilson's interval for the effective number of tests. It also works for rare events, and never leaves
//!    the range from 0 to 1.
//!
//! If each run has one test, this is Wilson's plain interval. A unit test checks how often the interval covers the true share.

use serde::{Deserialize, Serialize};

/// How many example seeds are kept.
pub const EXAMPLES: usize = 3;

/// The normal quantile for a two-sided interval of 95 %.
pub(super) const Z: f64 = 1.959_963_984_540_054;

/// How many tests there were, and how many were hits. For example, a hit is a stale read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Proportion {
    /// How many tests there were.
    pub tests: u64,
    /// How many tests were hits.
    pub hits: u64,
    /// In how many runs there was a test.
    pub runs: u64,
    /// In how many runs there was a hit.
    pub runs_hit: u64,
    /// The smallest seeds with a hit.
    pub seeds: Examples,
    squares: Squares,
}

/// For the variance, the sums over all runs of tests², of hits², and of tests × hits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Squares {
    tests: u128,
    hits: u128,
    tests_by_hits: u128,
}

/// An estimate with its confidence interval (95 %).
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Estimate {
    /// The estimate.
    pub value: f64,
    /// The lower end of the interval.
    pub low: f64,
    /// The upper end of the interval. For a percentile it is infinite if there are too few values to know one.
    pub high: f64,
}

impl Proportion {
    /// Adds a run with its tests and hits. A run without tests changes nothing.
    pub fn add_run(&mut self, seed: u64, tests: u64, hits: u64) {
        if tests == 0 {
            return;
        }
        self.tests += tests;
        self.runs += 1;
        self.squares.tests += u128::from(tests) * u128::from(tests);
        if hits > 0 {
            self.hits += hits;
            self.runs_hit += 1;
            self.squares.hits += u128::from(hits) * u128::from(hits);
            self.squares.tests_by_hits += u128::from(tests) * u128::from(hits);
            self.seeds.add(seed);
        }
    }

    /// Adds the runs of another proportion.
    pub fn merge(&mut self, other: &Proportion) {
        let squares = &other.squares;
        for (sum, more) in [
            (&mut self.tests, other.tests),
            (&mut self.hits, other.hits),
            (&mut self.runs, other.runs),
            (&mut self.runs_hit, other.runs_hit),
        ] {
            *sum = sum.saturating_add(more);
        }
        for (sum, more) in [
            (&mut self.squares.tests, squares.tests),
            (&mut self.squares.hits, squares.hits),
            (&mut self.squares.tests_by_hits, squares.tests_by_hits),
        ] {
            *sum = sum.saturating_add(more);
        }
        self.seeds.merge(&other.seeds);
    }

    /// The share of hits, from 0 to 1. `None` if there was no test.
    pub fn estimate(&self) -> Option<Estimate> {
        (self.tests > 0).then(|| {
            let value = self.hits as f64 / self.tests as f64;
            let (low, high) = wilson(value, self.effective_tests());
            Estimate { value, low, high }
        })
    }

    /// How many independent tests would be equally certain.
    pub(super) fn effective_tests(&self) -> f64 {
        let Squares {
            tests: tests_squared,
            hits: hits_squared,
            tests_by_hits,
        } = self.squares;
        let (all, runs) = (self.tests as f64, self.runs as f64);
        let share = self.hits as f64 / all;
        if self.runs < 2 {
            return 1.0;
        }
        // The sum over runs of the squared difference between a run's hits and its expected hits.
        let squared_residuals = hits_squared as f64 - 2.0 * share * tests_by_hits as f64
            + share * share * tests_squared as f64;
        let variance = squared_residuals.max(0.0) / all / all * runs / (runs - 1.0);
        let independent = if self.hits == 0 || self.hits >= self.tests {
            runs
        } else {
            (share * (1.0 - share) / variance).min(all)
        };
        let correction = Z / student_t(runs - 1.0);
        (independent * correction * correction).max(1.0)
    }
}

/// Wilson's interval for a share of this many independent tests.
pub(super) fn wilson(share: f64, tests: f64) -> (f64, f64) {
    let z2 = Z * Z;
    let center = share + z2 / (2.0 * tests);
    let margin = Z * (share * (1.0 - share) / tests + z2 / (4.0 * tests * tests)).sqrt();
    let denominator = 1.0 + z2 / tests;
    let low = if share <= 0.0 {
        0.0
    } else {
        (center - margin) / denominator
    };
    let high = if share >= 1.0 {
        1.0
    } else {
        (center + margin) / denominator
    };
    (low.max(0.0), high.min(1.0))
}

/// Student's t, which replaces [`Z`]. It is exact for one and two degrees of freedom. Above that it is the
/// expansion of Fisher and Cornish, which is within 1 %.
fn student_t(freedom: f64) -> f64 {
    if freedom < 1.5 {
        return 12.706;
    }
    if freedom < 2.5 {
        return 4.303;
    }
    let (z, z2) = (Z, Z * Z);
    let first = z * (z2 + 1.0) / 4.0;
    let second = z * (5.0 * z2 * z2 + 16.0 * z2 + 3.0) / 96.0;
    let third = z * (3.0 * z2 * z2 * z2 + 19.0 * z2 * z2 + 17.0 * z2 - 15.0) / 384.0;
    z + (first + (second + third / freedom) / freedom) / freedom
}

/// The smallest seeds that show something, in order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<u64>", into = "Vec<u64>")]
pub struct Examples {
    seeds: [u64; EXAMPLES],
    count: u8,
}

impl Examples {
    /// The seeds.
    pub fn seeds(&self) -> &[u64] {
        &self.seeds[..usize::from(self.count)]
    }

    /// Adds a seed, if it is one of the smallest.
    pub fn add(&mut self, seed: u64) {
        let count = usize::from(self.count);
        if count == EXAMPLES && seed >= self.seeds[EXAMPLES - 1] {
            return;
        }
        let before = self.seeds().iter().take_while(|other| **other < seed);
        let index = before.count();
        if self.seeds().get(index) == Some(&seed) {
            return;
        }
        let end = (count + 1).min(EXAMPLES);
        self.seeds.copy_within(index..end - 1, index + 1);
        self.seeds[index] = seed;
        self.count = end as u8;
    }

    /// Adds the seeds of another list.
    pub(crate) fn merge(&mut self, other: &Examples) {
        other.seeds().iter().for_each(|seed| self.add(*seed));
    }
}

impl From<Examples> for Vec<u64> {
    fn from(examples: Examples) -> Self {
        examples.seeds().to_vec()
    }
}

impl TryFrom<Vec<u64>> for Examples {
    type Error = String;

    fn try_from(seeds: Vec<u64>) -> Result<Self, String> {
        if seeds.len() > EXAMPLES || !seeds.is_sorted_by(|a, b| a < b) {
            return Err(format!("seeds: at most {EXAMPLES}, in order"));
        }
        let mut examples = Examples::default();
        seeds.into_iter().for_each(|seed| examples.add(seed));
        Ok(examples)
    }
}
