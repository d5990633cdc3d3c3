//! Monte Carlo statistics: a survey runs one scenario under many seeds, and keeps sums and histograms.
//!
//! A [`Survey`] contains only integers, which can be added in any order. So its content does not depend on
//! the number of threads, shards and merges, and is the same natively and in wasm. Estimates and their
//! intervals are computed on request.
//!
//! ```
//! use std::sync::Arc;
//!
//! use replication::scenario::Scenario;
//! use replication::survey::{Asked, Surveyor};
//! use serde_json::json;
//!
//! let scenario = Scenario::from_document(json!({
//!     "version": 1, "title": "One write, one read",
//!     "protocol": { "kind": "single_leader", "nodes": 3 },
//!     "network": { "replication_lag_ms": 300 },
//!     "clients": [ { "name": "Alice", "does": [ { "write": { "x": 1 } }, { "wait_ms": 200, "read": ["x"] } ] } ]
//! }))?;
//! let mut surveyor = Surveyor::new(&Arc::new(scenario), Asked::all());
//! surveyor.add(0..500);
//! for point in surveyor.survey().own_reads.curve() {
//!     println!("{} µs: {} of {} reads missed it", point.from_us, point.missed, point.reads);
//! }
//! let p99_us = surveyor.survey().write_latency.quantile(0.99);
//! assert!(p99_us.is_some_and(|p99| p99.low <= p99.value && p99.value <= p99.high));
//! # Ok::<(), replication::scenario::ScenarioError>(())
//! ```
//!
//! To use several threads or workers, give each its own surveyor and seeds, and [merge](Survey::merge) their
//! surveys. A survey can be written as JSON and read again.
//!
//! If a run stops early at a limit, it covers less time than the others. It is counted in [`Survey::ended`],
//! but in no other figure.
//!
//! A *figure* is one of the resulting numbers. A *promise* is a consistency guarantee, which a *monitor* checks during a run.
//! A *fault* is a crash or a cut link.

use std::hash::Hasher;

use serde::{Deserialize, Serialize};
use siphasher::sip::SipHasher13;

use crate::promise::Promise;
use crate::promise::counted::Promises;
use crate::run::ENGINE;
use crate::scenario::Scenario;
use crate::view::End;

mod assumptions;
mod coordinated_omission;
mod gauge;
mod histogram;
mod periods;
mod premises;
mod proportion;
mod rate;
mod regions;
mod seeds;
mod staleness;
mod surveyor;
#[cfg(test)]
mod tests;
mod waits;
mod warm_up;
mod warnings;

pub use assumptions::Assumption;
use gauge::Gauge;
use histogram::bucket;
pub use histogram::{Histogram, Latencies, PerRun, Worst};
pub use periods::{Period, StaleReads};
use periods::{StaleCounts, Tally};
pub use premises::{Premises, Reach};
pub use proportion::{Estimate, Examples, Proportion};
pub use rate::Rate;
pub use regions::{LatencyKind, RegionLatency};
pub use seeds::SeedSet;
pub use staleness::{BUCKET_STARTS_US, BUDGETS_US, LATE_US, MOMENTS_US, Staleness, StalenessPoint};
pub use surveyor::Surveyor;
pub use warm_up::WarmUp;

/// What a survey measures. Anything else costs no time, and its figures stay empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Asked {
    /// How stale reads are.
    pub staleness: bool,
    /// How long operations take, and how many fail. If this is off, the counts of failures leave out the operations that a
    /// client did not begin because it was waiting for an answer.
    pub latencies: bool,
    /// Which acknowledged writes are lost.
    pub losses: bool,
    /// For how long no write is accepted.
    pub outages: bool,
    /// How often these promises are broken.
    pub promises: Vec<Promise>,
}

impl Asked {
    /// Everything.
    pub fn all() -> Self {
        Asked {
            staleness: true,
            latencies: true,
            losses: true,
            outages: true,
            promises: Promise::STANDARD.into(),
        }
    }

    /// Only how stale reads are: the quickest survey.
    pub fn staleness() -> Self {
        Asked {
            staleness: true,
            latencies: false,
            losses: false,
            outages: false,
            promises: Vec::new(),
        }
    }

    /// The promises that need a monitor.
    fn watched(&self) -> Promises {
        let losses = self.losses.then_some(Promise::NoAckedWriteLost);
        self.promises.iter().copied().chain(losses).collect()
    }
}

/// The results of many runs of a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Survey {
    /// The scenario's title.
    pub title: String,
    /// A hash of the scenario without its texts, and the version of the simulation: only surveys that agree in both can be
    /// merged.
    pub scenario: String,
    /// Facts about the scenario that are the same under every seed. Warnings about the results need them.
    #[serde(default)]
    pub premises: Premises,
    /// Whether delays between replicas have the default jitter.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    assumes_jitter: bool,
    /// What was measured.
    pub asked: Asked,
    /// The seeds of the runs.
    pub seeds: SeedSet,
    /// How the runs ended.
    pub ended: Ends,
    /// In how many runs a fault happened. Counted only if latencies are not measured, because the latencies after a fault
    /// show that too.
    #[serde(default, skip_serializing_if = "is_zero")]
    runs_with_faults: u64,
    /// How writes ended.
    pub writes: Outcomes,
    /// How often writes were acknowledged until the first fault of each run.
    #[serde(default)]
    pub usual_rate: Rate,
    /// How reads ended.
    pub reads: Outcomes,
    /// The time from the beginning of a write until its client got the acknowledgement.
    ///
    /// Before the first fault, this includes the writes that independent users would have begun while a client waited, and an
    /// unanswered write counts with the time after which clients [give up](Survey::is_given_up). After the first fault, only
    /// real answers count.
    pub write_latency: Latencies,
    /// The time from the beginning of a read to its answer.
    pub read_latency: Latencies,
    /// The latencies of the writes that ended after the first [fault](Survey::has_faults) of their run.
    #[serde(default, skip_serializing_if = "Latencies::is_empty")]
    pub write_latency_after_fault: Latencies,
    /// The latencies of the reads that ended after the first fault of their run.
    #[serde(default, skip_serializing_if = "Latencies::is_empty")]
    pub read_latency_after_fault: Latencies,
    /// The latencies by the client's region. Empty if all clients are in one region.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub regions: Vec<RegionLatency>,
    /// The writes that were refused or got no answer, among all writes. It has the same numbers as `writes`, but by run.
    #[serde(default)]
    pub failed_writes: Proportion,
    /// The reads that were refused or got no answer, among all reads.
    #[serde(default)]
    pub failed_reads: Proportion,
    /// The stale values among all values that were read. A value is stale if a newer one had been
    /// acknowledged before the read began. This is the same as
    /// [`Metrics::stale_reads`](crate::measure::Metrics::stale_reads).
    pub stale: Proportion,
    /// The values that missed the reader's own latest write, among those that it read after such a write.
    #[serde(default)]
    pub missed_own: Proportion,
    /// For each of [`BUDGETS_US`], the values that were older than that, among those read so long after the first write.
    /// When the read began, a write that they miss had been acknowledged for longer than that.
    #[serde(default)]
    pub old: [Proportion; BUDGETS_US.len()],
    /// The reads that missed the newest acknowledged write to the key by any client, by the time since that
    /// write.
    pub any_reads: Staleness,
    /// The reads that missed the reader's own latest acknowledged write to the key, by the time since that
    /// write.
    pub own_reads: Staleness,
    /// The counts of stale reads until the first fault of their run. Empty if the scenario has no script.
    #[serde(default, skip_serializing_if = "StaleCounts::is_empty")]
    before_fault: StaleCounts,
    /// The counts of stale reads after the first fault of their run.
    #[serde(default, skip_serializing_if = "StaleCounts::is_empty")]
    after_fault: StaleCounts,
    /// Among the acknowledged writes: those that were dropped silently for a conflicting one. They are not among the lost
    /// writes.
    #[serde(default)]
    pub dropped: Proportion,
    /// As `dropped`, until the first fault of each run. After a crash, fewer leaders may be left to conflict.
    #[serde(default)]
    pub usually_dropped: Proportion,
    /// By run: how many acknowledged writes were lost. With many leaders, this includes those that exist only in regions whose
    /// leader was down when the run ended.
    pub lost_writes: PerRun,
    /// Among the runs that lost a write: those in which such a write can come back with a region's leader.
    #[serde(default)]
    pub may_return: Proportion,
    /// By run: how far back the losses go, in microseconds, as in [`Metrics::rpo_ms`](crate::measure::Metrics::rpo_ms).
    pub lost_us: PerRun,
    /// By run: the total time in which a region could not write, in microseconds: all
    /// [outages](crate::measure::outage) together.
    pub outage_us: PerRun,
    /// By run: the longest outage, in microseconds.
    pub longest_outage_us: PerRun,
    /// Among the runs with an outage, those in which one lasted until the run ended. Such an outage may be
    /// longer than measured.
    #[serde(default)]
    pub unended_outages: Proportion,
    /// By run in which something failed: the longest time after that in which a client waited for one answer, or in which all
    /// its writes or all its reads failed, in microseconds.
    #[serde(default)]
    pub longest_wait_us: PerRun,
    /// The promises that were asked for.
    pub promises: Vec<PromiseStats>,
}

/// How operations ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Outcomes {
    /// Acknowledged, or answered.
    pub ok: u64,
    /// Refused, so certainly without effect. This includes those that clients left out while they waited.
    pub refused: u64,
    /// No answer in time.
    pub unknown: u64,
    /// Still open at the end of the run.
    pub pending: u64,
    /// The pending operations that the end of the run cut off before they had waited for long.
    #[serde(default)]
    pub cut_off: u64,
    /// How many operations that clients omitted while they waited for an answer would have been answered.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub absent_ok: u64,
    /// How many omitted operations would have got no answer in time.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub absent_unknown: u64,
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}

/// The results for a promise.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PromiseStats {
    /// The promise.
    pub promise: Promise,
    /// Among the runs that tested it, those that broke it, with seeds that show it.
    pub runs: Proportion,
    /// How often it was tested in all runs.
    pub tested: u64,
    /// How often it was broken in all runs. One test can find several violations.
    pub violations: u64,
}

/// How the runs ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ends {
    /// How many ran to their end: time was up, or nothing was left to happen.
    pub whole: u64,
    /// How many stopped early, at the limit of events.
    pub records: u64,
    /// How many stopped early, at the limit of operations.
    pub operations: u64,
    /// How many stopped early, at the limit of messages on the wire.
    pub in_flight: u64,
    /// The smallest seeds that stopped early.
    pub stopped_seeds: Examples,
}

impl Ends {
    /// How many runs stopped early.
    pub(crate) fn stopped(&self) -> u64 {
        self.records + self.operations + self.in_flight
    }
}

/// Why two surveys can't be merged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MergeError {
    /// The surveys are about different scenarios, or different versions of the simulation.
    Scenario,
    /// The surveys did not measure the same things.
    Asked,
    /// Both contain this seed.
    Seed(u64),
}

impl std::fmt::Display for MergeError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            MergeError::Scenario => f.write_str("scenario: not the same in both"),
            MergeError::Asked => f.write_str("asked: not the same in both"),
            MergeError::Seed(seed) => write!(f, "seeds: {seed} is in both"),
        }
    }
}

impl std::error::Error for MergeError {}

impl Survey {
    /// A survey without runs.
    pub fn new(scenario: &Scenario, asked: Asked) -> Self {
        let mut hasher = SipHasher13::new();
        hasher.write(scenario.document_without_texts().to_string().as_bytes());
        let promises = Promise::STANDARD.into_iter();
        let promises = promises.filter(|promise| asked.promises.contains(promise));
        let asked = Asked {
            // In a fixed order, and each only once.
            promises: promises.collect(),
            ..asked
        };
        Survey {
            title: scenario.title.clone(),
            scenario: format!("{:016x}-{ENGINE}", hasher.finish()),
            premises: Premises::of(scenario),
            assumes_jitter: premises::assumes_jitter(scenario),
            seeds: SeedSet::default(),
            ended: Ends::default(),
            runs_with_faults: 0,
            writes: Outcomes::default(),
            usual_rate: Rate::default(),
            reads: Outcomes::default(),
            write_latency: Latencies::default(),
            read_latency: Latencies::default(),
            write_latency_after_fault: Latencies::default(),
            read_latency_after_fault: Latencies::default(),
            regions: RegionLatency::of(scenario),
            failed_writes: Proportion::default(),
            failed_reads: Proportion::default(),
            stale: Proportion::default(),
            missed_own: Proportion::default(),
            old: Default::default(),
            before_fault: StaleCounts::default(),
            after_fault: StaleCounts::default(),
            any_reads: Staleness::default(),
            own_reads: Staleness::default(),
            lost_writes: PerRun::default(),
            dropped: Proportion::default(),
            usually_dropped: Proportion::default(),
            longest_wait_us: PerRun::default(),
            may_return: Proportion::default(),
            lost_us: PerRun::default(),
            outage_us: PerRun::default(),
            longest_outage_us: PerRun::default(),
            unended_outages: Proportion::default(),
            promises: Vec::from_iter(asked.promises.iter().copied().map(PromiseStats::new)),
            asked,
        }
    }

    /// Adds the runs of another survey of the same scenario. It keeps its title, and otherwise the order of merges does
    /// not matter.
    ///
    /// # Errors
    /// If the two have different scenarios, did not measure the same, or have a seed in common. Then nothing changes.
    pub fn merge(&mut self, other: &Survey) -> Result<(), MergeError> {
        if self.scenario != other.scenario {
            return Err(MergeError::Scenario);
        }
        let promises_of = |survey: &Survey| -> Vec<Promise> {
            survey.promises.iter().map(|stats| stats.promise).collect()
        };
        if self.asked != other.asked || promises_of(self) != promises_of(other) {
            return Err(MergeError::Asked);
        }
        if let Some(seed) = self.seeds.common(&other.seeds) {
            return Err(MergeError::Seed(seed));
        }
        self.seeds.merge(&other.seeds);
        self.ended.merge(&other.ended);
        self.runs_with_faults = self.runs_with_faults.saturating_add(other.runs_with_faults);
        self.writes.merge(other.writes);
        self.usual_rate.merge(other.usual_rate);
        self.reads.merge(other.reads);
        self.write_latency.merge(&other.write_latency);
        self.read_latency.merge(&other.read_latency);
        self.write_latency_after_fault
            .merge(&other.write_latency_after_fault);
        self.read_latency_after_fault
            .merge(&other.read_latency_after_fault);
        RegionLatency::merge(&mut self.regions, &other.regions);
        self.failed_writes.merge(&other.failed_writes);
        self.failed_reads.merge(&other.failed_reads);
        self.merge_values(other);
        self.lost_writes.merge(&other.lost_writes);
        self.dropped.merge(&other.dropped);
        self.usually_dropped.merge(&other.usually_dropped);
        self.longest_wait_us.merge(&other.longest_wait_us);
        self.may_return.merge(&other.may_return);
        self.lost_us.merge(&other.lost_us);
        self.outage_us.merge(&other.outage_us);
        self.longest_outage_us.merge(&other.longest_outage_us);
        self.unended_outages.merge(&other.unended_outages);
        for (stats, other) in self.promises.iter_mut().zip(&other.promises) {
            stats.runs.merge(&other.runs);
            stats.tested = stats.tested.saturating_add(other.tested);
            stats.violations = stats.violations.saturating_add(other.violations);
        }
        Ok(())
    }

    /// Whether something failed in these runs: a replica crashed or was paused, or a link was cut or slow. Then operations
    /// can take longer for the rest of the run, and that is not how long they usually take.
    pub fn has_faults(&self) -> bool {
        self.runs_with_faults > 0
            || !self.write_latency_after_fault.is_empty()
            || !self.read_latency_after_fault.is_empty()
    }

    /// How long writes usually take: those that ended before the first fault of their run.
    pub(crate) fn usual_write_latency(&self) -> Latencies {
        self.write_latency.without(&self.write_latency_after_fault)
    }

    /// How long reads usually take: those that ended before the first fault of their run.
    pub(crate) fn usual_read_latency(&self) -> Latencies {
        self.read_latency.without(&self.read_latency_after_fault)
    }

    /// Whether a latency is so long that clients had given up by then. So nobody knows how long it would have been.
    pub fn is_given_up(&self, latency_us: u64) -> bool {
        let patience_us = self.premises.patience_us;
        patience_us.is_some_and(|patience_us| bucket(latency_us) >= bucket(patience_us))
    }

    /// Adds a run that is over.
    fn add(&mut self, seed: u64, end: End, gauge: &Gauge) {
        self.seeds.add(seed);
        self.ended.add(seed, end);
        if !matches!(end, End::Time | End::Quiet) {
            return;
        }
        let run = &gauge.run;
        self.writes.merge(run.writes);
        self.usual_rate.merge(run.usual_rate);
        self.reads.merge(run.reads);
        if self.asked.latencies {
            for (region_index, latencies) in run.took_us.iter().enumerate() {
                let [writes, reads, writes_after, reads_after] = latencies;
                self.write_latency.add_run(seed, writes);
                self.write_latency.add_run(seed, writes_after);
                self.write_latency_after_fault.add_run(seed, writes_after);
                self.read_latency.add_run(seed, reads);
                self.read_latency.add_run(seed, reads_after);
                self.read_latency_after_fault.add_run(seed, reads_after);
                if let Some(region) = self.regions.get_mut(region_index) {
                    region.add_run(seed, latencies);
                }
            }
        } else {
            self.runs_with_faults += u64::from(run.before_fault.is_some());
        }
        for (failed, outcomes) in [
            (&mut self.failed_writes, run.writes),
            (&mut self.failed_reads, run.reads),
        ] {
            let failures = outcomes.refused.saturating_add(outcomes.unanswered());
            failed.add_run(seed, outcomes.all(), failures);
        }
        self.add_values(seed, &gauge.values);
        if self.asked.losses {
            self.lost_writes.add_run(seed, run.lost_writes);
            let (lost, stranded) = (run.lost_writes > 0, run.stranded_writes > 0);
            self.may_return.add_run(seed, lost.into(), stranded.into());
            self.lost_us.add_run(seed, run.lost_us);
        }
        if self.asked.outages {
            let add = if run.has_unended_outage {
                PerRun::add_cut_off_run
            } else {
                PerRun::add_run
            };
            add(&mut self.outage_us, seed, run.outage_us);
            add(&mut self.longest_outage_us, seed, run.longest_outage_us);
            let (outage, unended) = (run.outage_us > 0, run.has_unended_outage);
            self.unended_outages
                .add_run(seed, outage.into(), unended.into());
        }
        if self.asked.outages && run.before_fault.is_some() {
            let waits = &gauge.waits;
            if waits.is_cut_off {
                self.longest_wait_us.add_cut_off_run(seed, waits.longest_us)
            } else {
                self.longest_wait_us.add_run(seed, waits.longest_us)
            }
        }
        for stats in &mut self.promises {
            let count = gauge.count(stats.promise);
            if stats.promise == Promise::NoSilentOverwrite {
                let whole = Tally {
                    tests: run.writes.ok,
                    hits: count.broken.into(),
                };
                let usual = run.before_fault.unwrap_or(whole);
                self.dropped.add_run(seed, whole.tests, whole.hits);
                self.usually_dropped.add_run(seed, usual.tests, usual.hits);
            }
            let (was_tested, was_broken) = (count.tested > 0, count.broken > 0);
            stats
                .runs
                .add_run(seed, (was_tested || was_broken).into(), was_broken.into());
            stats.tested += u64::from(count.tested);
            stats.violations += u64::from(count.broken);
        }
    }
}

impl PromiseStats {
    /// A promise that was not tested yet.
    fn new(promise: Promise) -> Self {
        PromiseStats {
            promise,
            runs: Proportion::default(),
            tested: 0,
            violations: 0,
        }
    }
}

impl Outcomes {
    /// The number of operations, without those that were cut off. It includes those that independent users would have begun
    /// while a client waited.
    pub fn all(&self) -> u64 {
        let ends = [self.ok, self.absent_ok, self.refused, self.unanswered()];
        ends.into_iter().fold(0, u64::saturating_add)
    }

    /// How many operations got no answer in time, would have got none, or had long waited for one when the run ended.
    pub fn unanswered(&self) -> u64 {
        let waited = self.pending.saturating_sub(self.cut_off);
        let unknown = self.unknown.saturating_add(self.absent_unknown);
        unknown.saturating_add(waited)
    }

    fn merge(&mut self, other: Outcomes) {
        self.ok = self.ok.saturating_add(other.ok);
        self.refused = self.refused.saturating_add(other.refused);
        self.unknown = self.unknown.saturating_add(other.unknown);
        self.pending = self.pending.saturating_add(other.pending);
        self.cut_off = self.cut_off.saturating_add(other.cut_off);
        self.absent_ok = self.absent_ok.saturating_add(other.absent_ok);
        self.absent_unknown = self.absent_unknown.saturating_add(other.absent_unknown);
    }
}

impl Ends {
    fn add(&mut self, seed: u64, end: End) {
        let count = match end {
            End::Time | End::Quiet => &mut self.whole,
            End::Records => &mut self.records,
            End::Operations => &mut self.operations,
            End::InFlight => &mut self.in_flight,
        };
        *count += 1;
        if !matches!(end, End::Time | End::Quiet) {
            self.stopped_seeds.add(seed);
        }
    }

    fn merge(&mut self, other: &Ends) {
        self.whole = self.whole.saturating_add(other.whole);
        self.records = self.records.saturating_add(other.records);
        self.operations = self.operations.saturating_add(other.operations);
        self.in_flight = self.in_flight.saturating_add(other.in_flight);
        self.stopped_seeds.merge(&other.stopped_seeds);
    }
}
