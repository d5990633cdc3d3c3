//! The figures (metrics) of a survey, which is a set of statistics over many runs. Each is declared once here. The table,
//! `--format json`, `--format csv` and `docs/reference/figures.md` are all generated from these lists.
//!
//! An entry has the figure's meaning as a doc comment, and then the fields of [`Figure`]: `name, label, shown, promise, source;`.
//! The order of the entries is that of the JSON.
//! A *promise* is a consistency guarantee, and a *share* is a fraction from 0 to 1.

use replication::promise::Promise::{
    self, BoundedStaleness, Linearizable, NoAckedWriteLost, NoSilentOverwrite, ReadYourWrites,
};
use replication::survey::{
    LatencyKind, PerRun, PromiseStats, Proportion, StaleReads, Staleness, Survey,
};
use text::msg;

use Source::*;

/// A figure of a survey, or a family of figures whose members differ only in a time, a region or a promise.
pub struct Figure {
    /// The name in JSON and CSV. `{}` stands for the member of a family. Empty if only the table has it.
    pub name: &'static str,
    /// Where the value comes from.
    pub source: Source,
    /// The label in the table.
    pub(super) label: &'static str,
    pub(super) shown: Shown,
    /// The promise (consistency guarantee) that a run breaks if it has this result.
    pub(super) promise: Option<Promise>,
    #[cfg(test)]
    pub(super) meaning: &'static str,
}

/// Where the value of a figure comes from.
#[derive(Clone, Copy)]
pub enum Source {
    /// The share of stale reads, as a function of the time since the write.
    Curve(for<'a> fn(StaleReads<'a>) -> &'a Staleness),
    /// A share of reads.
    Reads(for<'a> fn(StaleReads<'a>) -> &'a Proportion),
    /// The share of reads that missed an older write, for each of the ages in [`BUDGETS_US`](replication::survey::BUDGETS_US).
    Ages,
    /// The [`PERCENTILES`] of these operations: those before the first fault, and those after it.
    Latency([LatencyKind; 2]),
    /// A share that has a confidence interval.
    Share(fn(&Survey) -> Option<&Proportion>),
    /// A share without an interval: a count, and the total.
    Part(fn(&Survey) -> (u64, u64)),
    /// The median of the runs in which an amount was not zero.
    Median(fn(&Survey) -> &PerRun),
    /// The largest amount of any run.
    Worst(fn(&Survey) -> &PerRun),
    /// A share of runs for each promise.
    Promises,
}

/// When the table has a row for a figure that was measured.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Shown {
    Always,
    /// If its value is above zero in one of the surveys.
    IfAny,
    /// Like `IfAny`, but only for readers who ask for all numbers.
    Detail,
}

/// The percentiles of latencies: the name in JSON and CSV, the label, and the share of operations below it.
pub const PERCENTILES: [(&str, &str, f64); 3] = [
    ("p50", msg!("median"), 0.5),
    ("p99", msg!("99th percentile"), 0.99),
    ("p999", msg!("99.9th percentile"), 0.999),
];

/// Declares a list of figures. The meanings are only compiled for the test that writes the reference: the page does not need them.
macro_rules! figures {
    ($($(#[doc = $meaning:literal])+ $name:literal, $label:expr, $shown:ident, $promise:expr, $source:expr;)+) => {
        &[$(Figure {
            name: $name,
            source: $source,
            label: $label,
            shown: Shown::$shown,
            promise: $promise,
            #[cfg(test)]
            meaning: concat!($($meaning),+),
        }),+]
    };
}

/// How stale reads are. Each period of a run (before the first fault, after it, or all of it) has these figures.
pub const READS: &[Figure; 5] = figures! {
    /// Reads that missed the key's newest write, among those starting `after_us` after its acknowledgement.
    "missed_newest_write", msg!("anybody’s write"), Always, Some(Linearizable), Curve(|reads| reads.any_reads);
    /// The same for the reader's own latest write.
    "missed_own_write", msg!("the reader’s own write"), Always, Some(ReadYourWrites), Curve(|reads| reads.own_reads);
    /// Values read that missed a write acknowledged before the read began.
    "stale_reads", msg!("anybody’s write, at any time"), Always, Some(Linearizable), Reads(|reads| reads.stale);
    /// Values read that missed the reader's latest write, among keys it had written.
    "reads_without_own_write", msg!("the reader’s own write, at any time"), Always, Some(ReadYourWrites),
        Reads(|reads| reads.missed_own);
    /// Values read that missed a write acknowledged more than this long before. Reads count only once the run's first write is
    /// that old.
    "older_than_{}_ms", msg!("a write that is more than {} old"), IfAny, Some(Linearizable), Ages;
};

/// How long operations take. Each period and each region with clients has these figures.
pub const LATENCIES: &[Figure] = figures! {
    /// Time to acknowledgement. A timeout counts as `client_timeout_ms`, shown as "over 2 s".
    "write_latency", msg!(context: "plural noun", "writes"), Always, None, Latency([LatencyKind::Writes, LatencyKind::WritesAfterFault]);
    /// The same for reads.
    "read_latency", msg!(context: "plural noun", "reads"), Always, None, Latency([LatencyKind::Reads, LatencyKind::ReadsAfterFault]);
};

/// Operations that did not get what they asked for.
pub const OPERATIONS: &[Figure] = figures! {
    /// Rejected writes, excluded from latencies.
    "writes_refused", msg!("writes that are refused"), IfAny, None, Part(|survey| (survey.writes.refused, survey.writes.all()));
    /// Writes that timed out, or had waited half of `client_timeout_ms` when the run ended.
    "writes_unanswered", msg!("writes without an answer"), IfAny, None,
        Part(|survey| (survey.writes.unanswered(), survey.writes.all()));
    /// Rejected reads.
    "reads_refused", msg!("reads that are refused"), IfAny, None, Part(|survey| (survey.reads.refused, survey.reads.all()));
    /// Reads that timed out, counted as for writes.
    "reads_unanswered", msg!("reads without an answer"), IfAny, None, Part(|survey| (survey.reads.unanswered(), survey.reads.all()));
    /// Reads that exceeded their lag budget, among those with one.
    "", msg!("reads that are older than their budget"), Always, None,
    Part(|survey| promise_stats(survey, BoundedStaleness).map_or((0, 0), |stats| (stats.violations, stats.tested)));
};

/// Acknowledged writes that a conflict drops.
pub const CONFLICTS: &[Figure] = figures! {
    /// Acknowledged writes silently discarded by conflict resolution. Not counted as lost writes.
    "dropped_writes", msg!("in whole runs"), IfAny, Some(NoSilentOverwrite), Share(|survey| Some(&survey.dropped));
    /// The same before the first fault, if any.
    "dropped_writes_before_fault", msg!("until something fails"), Always, Some(NoSilentOverwrite),
    Share(|survey| survey.has_faults().then_some(&survey.usually_dropped));
};

/// What a failure costs.
pub const FAILURES: &[Figure] = figures! {
    /// Includes multi-leader writes, even superseded ones, held only in a region whose leader is still down at the end. Only
    /// permanent losses break "Acknowledged writes survive".
    "lost_writes_runs", msg!("Runs that lose an acknowledged write"), Always, Some(NoAckedWriteLost),
        Share(|survey| Some(&survey.lost_writes.some));
    /// Runs with recoverable losses, among runs with losses.
    "lost_writes_may_return", msg!("Of these: it returns if its leader does"), IfAny, None, Share(|survey| Some(&survey.may_return));
    /// Median over runs with losses.
    "lost_writes_typical", msg!("Writes lost in such a run: median"), IfAny, None, Median(|survey| &survey.lost_writes);
    /// Maximum.
    "lost_writes_worst", msg!("Writes lost in such a run: most so far"), IfAny, Some(NoAckedWriteLost),
        Worst(|survey| &survey.lost_writes);
    /// Recovery point (RPO): time from the earliest lost write's acknowledgement to the crash. Median over runs with losses.
    "lost_typical_us", msg!("Age of the oldest lost write: median"), IfAny, None, Median(|survey| &survey.lost_us);
    /// Maximum.
    "lost_worst_us", msg!("Age of the oldest lost write: most so far"), IfAny, Some(NoAckedWriteLost),
        Worst(|survey| &survey.lost_us);
    /// An outage is a period when no client of some region (or, without regions, no client) can write some key, whether or not
    /// any tries.
    "outage_runs", msg!("Runs with an outage"), Detail, None, Share(|survey| Some(&survey.outage_us.some));
    /// Total downtime. Median over runs with outages.
    "outage_typical_us", msg!("All outages of a run together: median"), Detail, None, Median(|survey| &survey.outage_us);
    /// Maximum.
    "outage_worst_us", msg!("All outages of a run together: most"), Detail, None, Worst(|survey| &survey.outage_us);
    /// Recovery time (RTO): a run's longest outage. Median over runs with outages. With clients in several regions, labelled "a
    /// region can’t write".
    "longest_outage_typical_us", msg!("Time in which nobody can write: median"), Always, None,
        Median(|survey| &survey.longest_outage_us);
    /// Maximum.
    "longest_outage_worst_us", msg!("Time in which nobody can write: most"), IfAny, None, Worst(|survey| &survey.longest_outage_us);
    /// Among runs with outages. Durations are then lower bounds ("at least"): raise `/limits/time_ms`.
    "outage_unended_runs", msg!("Outages that last until the run ends"), Detail, None, Share(|survey| Some(&survey.unended_outages));
    /// After a fault, a run's longest wait for one response, or period in which all of a client's writes or reads failed. Can
    /// occur without an outage, as when waiting on a dead replica.
    "longest_wait_typical_us", msg!("Longest wait of a client: median"), IfAny, None, Median(|survey| &survey.longest_wait_us);
    /// Maximum.
    "longest_wait_worst_us", msg!("Longest wait of a client: most"), Detail, None, Worst(|survey| &survey.longest_wait_us);
};

/// How often promises are broken.
pub const PROMISES: &[Figure] = figures! {
    /// For each promise, such as `broken_read_your_writes`: the runs that broke it, of those that tested it.
    "broken_{}", msg!("{}: broken in"), Always, None, Promises;
};

impl Figure {
    /// Whether an amount is a time. If not, it is a count.
    pub(super) fn is_time(&self) -> bool {
        self.name.ends_with("_us")
    }
}

/// Returns the results for a promise, if the survey has watched it.
pub(super) fn promise_stats(survey: &Survey, promise: Promise) -> Option<&PromiseStats> {
    survey
        .promises
        .iter()
        .find(|stats| stats.promise == promise)
}
