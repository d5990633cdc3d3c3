//! The table that compares the final results of two runs: their promises (guarantees), measurements and final values.
//!
//! `left` is the first run, and `right` the second.

use replication::fixes::Trial;
use replication::measure::{Metrics, measure_run};
use replication::promise::{Promise, State};
use replication::run::Run;
use replication::trace::fingerprint;
use text::language::sentences;
use text::{tr, trn};

use crate::ending::Ending;
use crate::fixes::compare_measurements;
use crate::phrases::promises::unsure_promises;
use crate::quantity::duration;

/// The results of a run that are compared.
#[derive(Clone, Debug)]
pub struct RunSummary {
    /// The state of each promise, the latencies and failures, and the final value of each key.
    pub trial: Trial,
    /// The promises that the run has kept, but that the real system can break.
    pub unsure: Vec<Promise>,
    /// More measurements.
    pub metrics: Metrics,
    /// How the run ended; `None` if that is not known.
    pub ending: Option<Ending>,
    /// A hash over every field of every record. If two runs have the same hash, they are the same.
    pub fingerprint: String,
}

impl RunSummary {
    /// Summarises a run whose cursor is at its end.
    pub fn from_run(run: &dyn Run) -> Self {
        let records = &run.records()[..run.happened()];
        RunSummary {
            trial: Trial::of_run(run),
            unsure: unsure_promises(run),
            metrics: measure_run(run),
            ending: Ending::from_run(run),
            fingerprint: fingerprint(records),
        }
    }
}

/// A row of the table: one result of both runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutcomeRow {
    /// The name of the result.
    pub name: String,
    /// The value in the first run.
    pub left: String,
    /// The value in the second run.
    pub right: String,
    /// Whether the value shows a problem, in the first run and in the second.
    pub is_bad: (bool, bool),
}

impl OutcomeRow {
    /// Whether the two values differ.
    pub fn differs(&self) -> bool {
        self.left != self.right
    }
}

/// Returns the rows: first the promises, then the measurements, then the final values.
pub fn outcome_rows(left: &RunSummary, right: &RunSummary) -> Vec<OutcomeRow> {
    let mut rows = Vec::new();
    for promise in Promise::STANDARD {
        let (left_state, right_state) =
            (left.trial.of(promise).state, right.trial.of(promise).state);
        let broken = (left_state == State::Broken, right_state == State::Broken);
        if left_state == State::Broken || left_state != right_state {
            rows.push(OutcomeRow {
                name: tr(promise.title()).to_owned(),
                left: describe_promise_state(left, promise),
                right: describe_promise_state(right, promise),
                is_bad: broken,
            });
        }
    }
    if let (Some(left_end), Some(right_end)) = (left.ending, right.ending) {
        let length = |ending: Ending| match ending.limit() {
            Some(_) => tr!("{time}, stopped early", time = duration(ending.length_us())),
            None => duration(ending.length_us()),
        };
        rows.push(OutcomeRow {
            name: tr!("simulated time").to_owned(),
            left: length(left_end),
            right: length(right_end),
            is_bad: (left_end.limit().is_some(), right_end.limit().is_some()),
        });
    }
    // Adds a row, given its name, how to format its value, and when that value shows a problem.
    let mut add_metric =
        |name: &str, format: fn(&RunSummary) -> String, is_bad: fn(&RunSummary) -> bool| {
            rows.push(OutcomeRow {
                name: name.to_owned(),
                left: format(left),
                right: format(right),
                is_bad: (is_bad(left), is_bad(right)),
            });
        };
    add_metric(
        tr!("acknowledged writes lost"),
        |run| run.metrics.acked_writes_lost.to_string(),
        |run| run.metrics.acked_writes_lost > 0,
    );
    // RPO and RTO are the recovery point and the recovery time.
    add_metric(
        tr!("time span of lost writes"),
        |run| duration_or_none(run.metrics.rpo_ms),
        |run| run.metrics.rpo_ms > 0,
    );
    add_metric(
        tr!("longest time without service"),
        |run| duration_or_none(run.metrics.rto_ms),
        |run| run.metrics.rto_ms > 0,
    );
    add_metric(
        tr!("stale reads"),
        |run| tr!(context: "a part of a total", "{part} of {all}", part = run.metrics.stale_reads, all = run.metrics.reads),
        |run| run.metrics.stale_reads > 0,
    );
    add_metric(
        tr!(context: "requests that a table counts", "answered"),
        |run| run.metrics.operations.ok.to_string(),
        |_| false,
    );
    // `price` is what a run costs, such as its latencies. The comparison calls the left run "before", and the right one "after".
    let pairs = compare_measurements(&left.trial.price, &right.trial.price);
    rows.extend(pairs.into_iter().map(|pair| OutcomeRow {
        name: pair.name.to_owned(),
        left: pair.before,
        right: pair.after,
        is_bad: (false, false),
    }));
    // `truth` has the final values of each key: several if concurrent ones were kept.
    let final_values = left.trial.truth.iter().zip(&right.trial.truth);
    rows.extend(final_values.map(|(left, right)| OutcomeRow {
        name: tr!(context: "a key’s last value", "{key} in the end", key = left.key),
        left: left.values.join(" | "),
        right: right.values.join(" | "),
        is_bad: (false, false),
    }));
    rows
}

/// "none", "339 ms", "30 s".
fn duration_or_none(ms: u64) -> String {
    match ms {
        0 => tr!(context: "no time at all", "none").to_owned(),
        ms => duration(ms * 1000),
    }
}

fn describe_promise_state(run: &RunSummary, promise: Promise) -> String {
    let standing = run.trial.of(promise);
    let (checked, violations) = (standing.checked, standing.violations);
    match standing.state {
        _ if run.unsure.contains(&promise) => format!("? {}", tr!("unsure")),
        State::Unknown => tr!(context: "a promise", "– not tested").to_owned(),
        State::Kept => {
            trn!(context: "a promise", checked, "✓ kept, {checked} checked", "✓ kept, {checked} checked")
        }
        State::AtRisk => tr!(context: "a promise", "! kept, and at risk").to_owned(),
        State::Broken if violations <= checked => {
            tr!(context: "a promise", "✗ broken, {violations} of {checked}")
        }
        State::Broken => {
            trn!(context: "a promise", violations, "✗ broken, {violations} times", "✗ broken, {violations} times")
        }
    }
}

/// Returns a warning to show above the table, if one run is longer or has stopped early.
pub fn length_warning(left: &RunSummary, right: &RunSummary) -> Option<String> {
    let (left_end, right_end) = (left.ending?, right.ending?);
    let is_stopped = left_end.limit().or(right_end.limit()).is_some();
    let lengths_differ = left_end.length_us() != right_end.length_us();
    (is_stopped || lengths_differ).then(|| {
        let first = match left_end.early_stop_clause() {
            Some(stopped_early) => tr!("The first run {stopped_early}."),
            None => tr!(
                "The first run lasts {time}.",
                time = duration(left_end.length_us())
            ),
        };
        let second = match right_end.early_stop_clause() {
            Some(stopped_early) => tr!("The second run {stopped_early}."),
            None => tr!(
                "The second run lasts {time}.",
                time = duration(right_end.length_us())
            ),
        };
        let caveat = if lengths_differ {
            tr!("So their numbers cover different lengths of time.")
        } else {
            ""
        };
        sentences(&[&first, &second, caveat])
    })
}
