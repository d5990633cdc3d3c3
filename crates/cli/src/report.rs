//! The report on one run: the verdict on each promise, and the measurements.

use std::fmt;

use replication::facts::stranded::writes_away;
use replication::measure::{Latency, Metrics, measure_run};
use replication::promise::{Promise, PromiseId, State};
use replication::run::{End, Run};
use replication::trace::fingerprint;
use serde::{Serialize, Serializer};

/// The report on one run.
#[derive(Debug, Serialize)]
pub struct Report {
    /// The scenario's title.
    pub scenario: String,
    /// The seed.
    pub seed: u64,
    /// A hash over every field of every record.
    pub fingerprint: String,
    /// Why the run ended.
    pub ended: End,
    /// When, in simulated time.
    pub ended_at_us: u64,
    /// How each promise stands at the end.
    pub promises: ByPromise<Judged, PromiseId>,
    /// What was measured.
    pub metrics: Metrics,
    /// How many acknowledged writes only regions have whose leader is down.
    pub acked_writes_away: usize,
}

/// The verdict on a promise.
#[derive(Debug, Serialize)]
pub struct Judged {
    /// Whether it was kept or broken.
    pub state: State,
    /// How often it was tested.
    pub checked: u32,
    /// How often it was broken.
    pub violations: u32,
    /// The first violation.
    pub first: Option<First>,
}

/// The first violation of a promise.
#[derive(Debug, Serialize)]
pub struct First {
    /// What happened.
    pub sentence: String,
    /// When, in simulated time.
    pub at_us: u64,
}

/// A value for each promise, in the order of the page.
#[derive(Debug, PartialEq)]
pub struct ByPromise<T, P = Promise>(pub Vec<(P, T)>);

impl<T: Serialize, P: Serialize> Serialize for ByPromise<T, P> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(promise, value)| (promise, value)))
    }
}

impl Report {
    /// Reports on a run that has ended.
    pub fn of(run: &dyn Run) -> Self {
        let (ended, at) = run.ended().expect("the run has been to its end");
        Self {
            scenario: run.scenario().title.clone(),
            seed: run.seed(),
            fingerprint: fingerprint(run.records()),
            ended,
            ended_at_us: at.0,
            promises: ByPromise(
                run.scenario()
                    .promises()
                    .map(|promise| (promise, judged(run, promise)))
                    .collect(),
            ),
            metrics: measure_run(run),
            acked_writes_away: writes_away(run.scenario(), run.records()),
        }
    }
}

fn judged(run: &dyn Run, promise: PromiseId) -> Judged {
    let verdict = run.verdict_of(promise);
    let first = run
        .all_violations()
        .iter()
        .find(|violation| violation.promise == promise);
    Judged {
        state: verdict.state,
        checked: verdict.checked,
        violations: verdict.violations,
        first: first.map(|violation| First {
            sentence: violation.sentence.clone(),
            at_us: run.records()[violation.at.index()].at.0,
        }),
    }
}

/// What a scenario expects but its run did not give, in a sentence each. The run must have ended.
pub fn unmet(run: &dyn Run) -> Vec<String> {
    let broken = run
        .scenario()
        .expected_broken()
        .map(|promise| (promise, "broken"));
    let kept = run
        .scenario()
        .expected_kept()
        .map(|promise| (promise, "kept"));
    let unmet = |(promise, expected): (PromiseId, &str)| {
        let verdict = run.verdict_of(promise);
        let is = match verdict.state {
            State::Broken => "broken",
            _ if verdict.checked == 0 => "unknown",
            _ => "kept",
        };
        (is != expected)
            .then(|| format!("{} is {is}, and not {expected} as expected", promise.name()))
    };
    broken.chain(kept).filter_map(unmet).collect()
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.scenario)?;
        let ended = Ms(self.ended_at_us);
        let why = match (self.ended, limit(self.ended)) {
            (_, Some(limit)) => format!("stopped early at {limit}"),
            (End::Quiet, _) => "nothing was left to happen".to_owned(),
            _ => "its time was up".to_owned(),
        };
        writeln!(
            f,
            "seed {}, fingerprint {}, ended at {ended}: {why}\n",
            self.seed, self.fingerprint
        )?;
        for (promise, judged) in &self.promises.0 {
            let (state, title) = (state_name(judged.state), promise.title());
            let tested = tested(judged.checked.into(), judged.violations.into());
            writeln!(f, "{state:8} {title:27} {tested}")?;
            if let Some(first) = &judged.first {
                writeln!(
                    f,
                    "         first at {}: {}",
                    Ms(first.at_us),
                    first.sentence
                )?;
            }
        }
        let metrics = &self.metrics;
        let operations = metrics.operations;
        writeln!(
            f,
            "\noperations           {} ok, {} refused, {} unknown, {} pending",
            operations.ok, operations.refused, operations.unknown, operations.pending
        )?;
        writeln!(
            f,
            "write latency        {}",
            in_words(metrics.write_latency_us)
        )?;
        writeln!(
            f,
            "read latency         {}",
            in_words(metrics.read_latency_us)
        )?;
        let away = match self.acked_writes_away {
            0 => String::new(),
            away => format!(", and {away} more unless a region’s leader comes back"),
        };
        writeln!(
            f,
            "acked writes lost    {}{away}",
            metrics.acked_writes_lost
        )?;
        writeln!(f, "recovery point       {} ms", metrics.rpo_ms)?;
        match metrics.outage_began_ms {
            None => writeln!(
                f,
                "recovery time        0 ms: a write was possible all the time"
            )?,
            Some(began_ms) => writeln!(
                f,
                "recovery time        {} ms without service from {began_ms} ms on, {} ms in all",
                metrics.rto_ms, metrics.without_service_ms
            )?,
        }
        writeln!(
            f,
            "writers waited       {} ms at the most for the next \"done\"",
            metrics.writers_waited_ms
        )?;
        writeln!(
            f,
            "stale reads          {} of {}",
            metrics.stale_reads, metrics.reads
        )?;
        writeln!(f, "reads during writes  {}", metrics.reads_during_writes)
    }
}

/// The limit that a run reached before its time was up; `None` if it was not stopped.
pub fn limit(end: End) -> Option<&'static str> {
    match end {
        End::Time | End::Quiet => None,
        End::Records => Some("the limit of events"),
        End::Operations => Some("the limit of operations"),
        End::InFlight => Some("the limit of messages on the wire"),
    }
}

/// How often a promise was tested and broken. One test can find several violations. For example, one
/// write can silently overwrite two others.
pub fn tested(checked: u64, violations: u64) -> String {
    match violations > checked {
        false => format!("tested {checked} times, broken {violations}"),
        true => {
            format!("tested {checked} times, {violations} violations (a test can find several)")
        }
    }
}

/// The name of a promise's state.
pub fn state_name(state: State) -> &'static str {
    match state {
        State::Unknown => "unknown",
        State::Kept => "kept",
        State::AtRisk => "at risk",
        State::Broken => "BROKEN",
    }
}

fn in_words(latency: Option<Latency>) -> String {
    match latency {
        Some(Latency { p50, p99 }) => format!(
            "{} in the middle, {} at the 99th percentile",
            Ms(p50),
            Ms(p99)
        ),
        None => "none".to_owned(),
    }
}

/// Microseconds, written in milliseconds.
struct Ms(u64);

impl fmt::Display for Ms {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:03} ms", self.0 / 1000, self.0 % 1000)
    }
}
