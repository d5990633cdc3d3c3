//! The requests about a single run that the page's worker, the tests and the benchmarks make: fingerprints, trials and timings.
//!
//! A *fingerprint* is a hash of a run's trace. A *seek* moves a run to a given simulated time.

use std::sync::Arc;

use replication::fixes::{self, TaskResult};
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::{Scenario, limits};
use replication::trace::{self, Kind};
use serde::{Deserialize, Serialize};

/// A scenario and a seed, as they travel to a worker. All methods fail if one of the two is refused, and say why.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RunSpec {
    /// The scenario's text.
    pub document: String,
    /// The seed.
    pub seed: u64,
}

/// How fast a run is simulated, with tracing on.
#[derive(Debug, Serialize)]
pub struct Throughput {
    /// Delivered messages in a second.
    pub per_s: f64,
}

/// How long a seek takes.
#[derive(Debug, Serialize)]
pub struct SeekTimes {
    /// The median.
    pub p50_ms: f64,
    /// The 99th percentile.
    pub p99_ms: f64,
    /// How many records the run has.
    pub records: u32,
    /// How much memory its checkpoints take.
    pub checkpoint_bytes: u32,
}

impl RunSpec {
    /// The run of this scenario under this seed.
    pub fn new(scenario: &Scenario, seed: u64) -> Self {
        // Compact JSON: pretty-printed, a long scenario could exceed the size limit for files.
        let document = scenario.document.to_string();
        RunSpec { document, seed }
    }

    /// Reads the scenario.
    pub fn scenario(&self) -> Result<Arc<Scenario>, String> {
        if self.seed > limits::INTEGER_MAX {
            let most = limits::INTEGER_MAX;
            return Err(format!("a seed is a whole number from 0 to {most}"));
        }
        let scenario = Scenario::from_bytes(self.document.as_bytes());
        scenario.map(Arc::new).map_err(|error| error.to_string())
    }

    /// The fingerprint of the whole run.
    pub fn fingerprint(&self) -> Result<String, String> {
        let run = run_to_end(self.scenario()?, self.seed);
        Ok(trace::fingerprint(run.records()))
    }

    /// If `seeds` is 0, the full result of this run. Otherwise a summary of the runs under that many seeds, from this one on.
    pub fn trial(&self, seeds: u32) -> Result<TaskResult, String> {
        let (scenario, seed) = (self.scenario()?, self.seed);
        Ok(match seeds {
            0 => TaskResult::Trial(fixes::trial(&scenario, seed)),
            _ => TaskResult::Sample(fixes::sample(&scenario, seed..seed + u64::from(seeds))),
        })
    }

    /// Measures the whole run. `now_ms` is the clock.
    pub fn throughput(&self, now_ms: &dyn Fn() -> f64) -> Result<Throughput, String> {
        let scenario = self.scenario()?;
        let began_ms = now_ms();
        let run = run_to_end(scenario, self.seed);
        let ms = now_ms() - began_ms;
        let records = run.records().iter();
        let delivered = records.filter(|record| record.kind == Kind::Delivered);
        let per_s = delivered.count() as f64 * 1000.0 / ms.max(0.001);
        Ok(Throughput { per_s })
    }

    /// Measures this many seeks, to moments that are spread over the whole run.
    pub fn seek_times(&self, seeks: u32, now_ms: &dyn Fn() -> f64) -> Result<SeekTimes, String> {
        let mut run = run_to_end(self.scenario()?, self.seed);
        let end = run.now().0;
        let mut times_ms: Vec<f64> = Vec::new();
        for number in 0..seeks.max(1) {
            // Multiples of the golden ratio are spread evenly but not in order, and are the same each time.
            let share = (f64::from(number) * 0.618_033_988_749_895).fract();
            let began_ms = now_ms();
            run.seek(SimTime((end as f64 * share) as u64));
            times_ms.push(now_ms() - began_ms);
        }
        // No time is negative, so the bits of the floats sort like their values. `sort_by_key` takes a pair, whose first part is
        // unused.
        sort_by_key(&mut times_ms, |ms| (0, ms.to_bits()));
        let percentile =
            |percent: usize| times_ms[(times_ms.len() * percent).div_ceil(100).saturating_sub(1)];
        Ok(SeekTimes {
            p50_ms: percentile(50),
            p99_ms: percentile(99),
            records: run.records().len() as u32,
            checkpoint_bytes: run.checkpoint_bytes() as u32,
        })
    }
}

fn run_to_end(scenario: Arc<Scenario>, seed: u64) -> Box<dyn Run> {
    let end = scenario.limits.time;
    let mut run = run::open(scenario, seed);
    run.seek(end);
    run
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use test_support::shipped;

    use super::*;

    fn spec_with_seed(seed: u64) -> RunSpec {
        RunSpec::new(&shipped::one("double-transfer"), seed)
    }

    #[test]
    fn a_run_has_a_fingerprint_that_depends_on_its_seed() {
        let fingerprint = |seed| spec_with_seed(seed).fingerprint().unwrap();
        assert_eq!(fingerprint(1), fingerprint(1));
        assert_ne!(fingerprint(1), fingerprint(2));
    }

    #[test]
    fn a_seed_that_no_file_could_name_is_refused() {
        assert!(spec_with_seed(limits::INTEGER_MAX).fingerprint().is_ok());
        assert!(
            spec_with_seed(limits::INTEGER_MAX + 1)
                .fingerprint()
                .is_err()
        );
    }

    #[test]
    fn times_come_from_the_clock() {
        let now_ms = Cell::new(0.0);
        let clock = || now_ms.replace(now_ms.get() + 2.0);
        let seeks = spec_with_seed(1).seek_times(3, &clock).unwrap();
        assert_eq!((seeks.p50_ms, seeks.p99_ms), (2.0, 2.0));
        assert!(spec_with_seed(1).throughput(&clock).unwrap().per_s >= 500.0);
    }
}
