//! The figures of a survey, each declared once. The table, `--format json`, `--format csv` and `docs/reference/figures.md` follow from this.
//!
//! An entry has the figure's meaning, its name in JSON and CSV, its label in the table, when the table shows it, the
//! promise that a run with it breaks, and where its value comes from. The order is that of the JSON.

use replication::promise::Promise::{
    self, BoundedStaleness, Linearizable, NoAckedWriteLost, NoSilentOverwrite, ReadYourWrites,
};
use replication::survey::{PerRun, PromiseStats, Proportion, StaleReads, Staleness, Survey, Timed};
use text::msg;

use Source::*;

/// A figure of a survey, or a family of figures that differ in a time, a region or a promise.
pub struct Figure {
    /// Its name in JSON and CSV. `{}` stands for the member of a family. Empty if only the table has it.
    pub name: &'static str,
    /// Where its value comes from.
    pub source: Source,
    pub(super) label: &'static str,
    pub(super) shown: Shown,
    pub(super) promise: Option<Promise>,
    #[cfg(test)]
    pub(super) meaning: &'static str,
}

/// Where the value of a figure comes from.
#[derive(Clone, Copy)]
pub enum Source {
    /// A share of reads for each time since a write.
    Curve(for<'a> fn(StaleReads<'a>) -> &'a Staleness),
    /// A share of reads.
    Reads(for<'a> fn(StaleReads<'a>) -> &'a Proportion),
    /// A share of reads for each of the ages in [`BUDGETS_US`](replication::survey::BUDGETS_US).
    Ages,
    /// The [`PERCENTILES`] of these operations: those before the first fault, and those after it.
    Latency([Timed; 2]),
    /// A share that has an interval.
    Share(fn(&Survey) -> Option<&Proportion>),
    /// A share without one: a count, and the whole.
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
    /// If it has happened in one of the surveys.
    IfAny,
    /// The same, but only for readers who ask for all numbers.
    Detail,
}

/// The percentiles of latencies: the name in JSON and CSV, the label, and the share of operations below it.
pub const PERCENTILES: [(&str, &str, f64); 3] = [
    ("p50", msg!("median"), 0.5),
    ("p99", msg!("99th percentile"), 0.99),
    ("p999", msg!("99.9th percentile"), 0.999),
];

/// The meanings are only compiled for the test that writes the reference: the page does not need them.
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

/// How stale reads are. Each period has these figures.
pub const READS: &[Figure; 5] = figures! {
    /// Of the reads that began `after_us` after the newest write to the key was acknowledged: those that missed this write,
    /// whoever made it.
    "missed_newest_write", msg!("anybody’s write"), Always, Some(Linearizable), Curve(|reads| reads.any_reads);
    /// The same for the reader's own latest write to the key.
    "missed_own_write", msg!("the reader’s own write"), Always, Some(ReadYourWrites), Curve(|reads| reads.own_reads);
    /// Of all values that were read: those that missed a write that had been acknowledged before the read began.
    "stale_reads", msg!("anybody’s write, at any time"), Always, Some(Linearizable), Reads(|reads| reads.stale);
    /// Of the values that a client read after it had written that key: those that missed its latest write.
    "reads_without_own_write", msg!("the reader’s own write, at any time"), Always, Some(ReadYourWrites), Reads(|reads| reads.missed_own);
    /// The values that were older than this: they missed a write that had been acknowledged for longer when the read began.
    /// A read only counts if the first write of its run is so old.
    "older_than_{}_ms", msg!("a write that is more than {} old"), IfAny, Some(Linearizable), Ages;
};

/// How long operations take. Each period and each region with clients has these figures.
pub const LATENCIES: &[Figure] = figures! {
    /// How long writes took until the client heard "done": 50 %, 99 % and 99.9 % took no longer. A write without an answer
    /// counts with `client_timeout_ms`, after which its client gives up. The table then says "over 2 s".
    "write_latency", msg!(context: "plural noun", "writes"), Always, None, Latency([Timed::Writes, Timed::WritesAfterFault]);
    /// The same for reads.
    "read_latency", msg!(context: "plural noun", "reads"), Always, None, Latency([Timed::Reads, Timed::ReadsAfterFault]);
};

/// Operations that did not get what they asked for.
pub const OPERATIONS: &[Figure] = figures! {
    /// The writes that were refused. The latencies leave them out.
    "writes_refused", msg!("writes that are refused"), IfAny, None, Part(|it| (it.writes.refused, it.writes.all()));
    /// The writes that got no answer in time. If the run ends first, a write only counts once it has waited for half of
    /// `client_timeout_ms`.
    "writes_unanswered", msg!("writes without an answer"), IfAny, None, Part(|it| (it.writes.unanswered(), it.writes.all()));
    /// The reads that were refused.
    "reads_refused", msg!("reads that are refused"), IfAny, None, Part(|it| (it.reads.refused, it.reads.all()));
    /// The reads that got no answer in time, counted as for writes.
    "reads_unanswered", msg!("reads without an answer"), IfAny, None, Part(|it| (it.reads.unanswered(), it.reads.all()));
    /// Of the reads with a lag budget: those that returned a value older than that.
    "", msg!("reads that are older than their budget"), Always, None,
    Part(|it| stats(it, BoundedStaleness).map_or((0, 0), |stats| (stats.violations, stats.tested)));
};

/// Acknowledged writes that a conflict drops.
pub const CONFLICTS: &[Figure] = figures! {
    /// Of the acknowledged writes: those that were dropped without a word, because another write conflicted with them. They
    /// are not among the lost writes.
    "dropped_writes", msg!("in whole runs"), IfAny, Some(NoSilentOverwrite), Share(|it| Some(&it.dropped));
    /// If something fails: the same until then.
    "dropped_writes_before_fault", msg!("until something fails"), Always, Some(NoSilentOverwrite),
    Share(|it| it.has_faults().then_some(&it.usually_dropped));
};

/// What a failure costs.
pub const FAILURES: &[Figure] = figures! {
    /// The runs that lost an acknowledged write. With many leaders, this includes the writes that only a region has whose
    /// leader is still down when the run ends, even if a newer write has replaced them. The promise "Acknowledged writes
    /// survive" is only broken by writes that are lost for good.
    "lost_writes_runs", msg!("Runs that lose an acknowledged write"), Always, Some(NoAckedWriteLost), Share(|it| Some(&it.lost_writes.some));
    /// Of these runs: those in which some of the writes come back if their leader does.
    "lost_writes_may_return", msg!("Of these: it returns if its leader does"), IfAny, None, Share(|it| Some(&it.may_return));
    /// How many such writes a run lost, if it lost any: the median.
    "lost_writes_typical", msg!("Writes lost in such a run: median"), IfAny, None, Median(|it| &it.lost_writes);
    /// The most that a run lost.
    "lost_writes_worst", msg!("Writes lost in such a run: most so far"), IfAny, Some(NoAckedWriteLost), Worst(|it| &it.lost_writes);
    /// How far back the losses go (recovery point, RPO): from the acknowledgement of the earliest lost write to the crash.
    /// The median of the runs that lost a write.
    "lost_typical_us", msg!("Age of the oldest lost write: median"), IfAny, None, Median(|it| &it.lost_us);
    /// The same in the worst run.
    "lost_worst_us", msg!("Age of the oldest lost write: most so far"), IfAny, Some(NoAckedWriteLost), Worst(|it| &it.lost_us);
    /// The runs with an outage: a time in which all clients of a region can't write some key, even if nobody there wants to.
    /// Other regions may still write. Without regions, nobody can write.
    "outage_runs", msg!("Runs with an outage"), Detail, None, Share(|it| Some(&it.outage_us.some));
    /// How long all outages of a run took together: the median of those runs.
    "outage_typical_us", msg!("All outages of a run together: median"), Detail, None, Median(|it| &it.outage_us);
    /// The same in the worst run.
    "outage_worst_us", msg!("All outages of a run together: most"), Detail, None, Worst(|it| &it.outage_us);
    /// The longest outage of a run (recovery time, RTO): the median of those runs. If clients are in several regions, the
    /// label says "a region can’t write".
    "longest_outage_typical_us", msg!("Time in which nobody can write: median"), Always, None, Median(|it| &it.longest_outage_us);
    /// The same in the worst run.
    "longest_outage_worst_us", msg!("Time in which nobody can write: most"), IfAny, None, Worst(|it| &it.longest_outage_us);
    /// Of the runs with an outage: those in which it lasted until the run ended. It may take longer than was measured. Then
    /// the table says "at least", and a longer run (`/limits/time_ms`) tells more.
    "outage_unended_runs", msg!("Outages that last until the run ends"), Detail, None, Share(|it| Some(&it.unended_outages));
    /// After a failure: the longest time of a run in which a client waited for one answer, or in which all its writes or all
    /// its reads failed. The median. This needs no outage: a client that asks a dead replica waits until it gives up.
    "longest_wait_typical_us", msg!("Longest wait of a client: median"), IfAny, None, Median(|it| &it.longest_wait_us);
    /// The same in the worst run.
    "longest_wait_worst_us", msg!("Longest wait of a client: most"), Detail, None, Worst(|it| &it.longest_wait_us);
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

/// The results for a promise, if the survey has watched it.
pub(super) fn stats(survey: &Survey, promise: Promise) -> Option<&PromiseStats> {
    survey.promises.iter().find(|it| it.promise == promise)
}
