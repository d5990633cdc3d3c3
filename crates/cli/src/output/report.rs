//! The report of `replicascope run` on one run, as JSON or as text: the verdict on each promise, and the measurements.
//!
//! A *promise* is a consistency guarantee, and a *preset* is the settings of a real system.

use anstyle::Style;
use replication::facts::stranded::recoverable_count;
use replication::fixes::RealSystem;
use replication::measure::{Latency, Metrics, Operations, measure_run};
use replication::promise::{Promise, State};
use replication::run::{End, Run};
use replication::trace::fingerprint;
use replication::warning::{beyond_the_model, is_unsure};
use scene::survey::UNCHECKED;
use serde::{Serialize, Serializer};

use crate::output::failure::FailedRequests;
use crate::output::violation::{Explainer, FirstViolation};
use crate::output::{BAD, FAINT, GOOD, Ms, TITLE, Text, UNSURE};

/// The label that replaces "kept" if the real system may not keep the promise.
pub const NOT_MODELLED: &str = "unsure";

/// The report on one run.
#[derive(Debug, Serialize)]
pub struct RunReport {
    /// The scenario's title.
    pub scenario: String,
    /// The seed.
    pub seed: u64,
    /// A hash over every field of every record.
    pub fingerprint: String,
    /// Why the run ended.
    pub ended: End,
    /// When the run ended, in simulated time.
    pub ended_at_us: u64,
    /// The verdict on each promise.
    pub promises: ByPromise<PromiseReport>,
    /// The requests that failed or stalled, by kind.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub failed_requests: Vec<FailedRequests>,
    /// What was measured.
    pub metrics: Metrics,
    /// The number of acknowledged writes that exist only in regions whose leader is down.
    pub acked_writes_away: usize,
    /// The promises that the real system can break in a way that the model leaves out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub beyond_the_model: Vec<Promise>,
    /// A warning if the preset's times were not checked against a real server, and what the preset leaves out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caveat: Option<String>,
}

/// The verdict on a promise.
#[derive(Debug, Serialize)]
pub struct PromiseReport {
    /// Whether it was kept or broken.
    pub state: State,
    /// Whether `state` holds only in the model: the real system can break the promise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unsure: bool,
    /// How often it was tested.
    pub checked: u32,
    /// How often it was broken.
    pub violations: u32,
    /// The first violation.
    pub first: Option<FirstViolation>,
}

/// A value for each promise, in the order of the web app. It serializes as a JSON object.
#[derive(Debug, PartialEq)]
pub struct ByPromise<T>(pub Vec<(Promise, T)>);

impl<T: Serialize> Serialize for ByPromise<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(promise, value)| (promise, value)))
    }
}

impl RunReport {
    /// Reports on a run that has ended.
    pub fn of(run: &dyn Run) -> Self {
        let (ended, at) = run.ended().expect("the run has been to its end");
        let caveat = RealSystem::caveat(run.scenario());
        let mut explainer = Explainer::of(run);
        Self {
            scenario: run.scenario().title.clone(),
            seed: run.seed(),
            fingerprint: fingerprint(run.records()),
            ended,
            ended_at_us: at.0,
            promises: ByPromise(
                run.scenario()
                    .promises()
                    .map(|promise| (promise, promise_report(run, promise, &mut explainer)))
                    .collect(),
            ),
            failed_requests: explainer.failures(),
            metrics: measure_run(run),
            acked_writes_away: recoverable_count(run.scenario(), run.records()),
            beyond_the_model: beyond_the_model(run.scenario()),
            caveat,
        }
    }
}

fn promise_report(run: &dyn Run, promise: Promise, explainer: &mut Explainer<'_>) -> PromiseReport {
    let verdict = run.verdict(promise);
    PromiseReport {
        state: verdict.state,
        unsure: is_unsure(run.scenario(), promise, verdict.state),
        checked: verdict.checked,
        violations: verdict.violations,
        first: explainer.first(promise),
    }
}

/// What a scenario expects but its run did not give, in a sentence each. The run must have ended.
pub fn unmet_expectations(run: &dyn Run) -> Vec<String> {
    let expect = &run.scenario().expect;
    let broken = expect.broken.iter().map(|promise| (*promise, "broken"));
    let kept = expect.kept.iter().map(|promise| (*promise, "kept"));
    let mismatch = |(promise, expected): (Promise, &str)| {
        let verdict = run.verdict(promise);
        let actual = match verdict.state {
            State::Broken => "broken",
            _ if verdict.checked == 0 => "unknown",
            state if is_unsure(run.scenario(), promise, state) => NOT_MODELLED,
            _ => "kept",
        };
        (actual != expected).then(|| {
            format!(
                "{} is {actual}, and not {expected} as expected",
                promise.name()
            )
        })
    };
    broken.chain(kept).filter_map(mismatch).collect()
}

impl RunReport {
    /// The report for people.
    pub fn text(&self) -> Text {
        let mut text = Text::default();
        text.styled(TITLE, &self.scenario);
        let ended = Ms(self.ended_at_us);
        let why = match (self.ended, limit_name(self.ended)) {
            (_, Some(limit)) => format!("stopped early at {limit}"),
            (End::Quiet, _) => "nothing was left to happen".to_owned(),
            _ => "reached the time limit".to_owned(),
        };
        let (seed, fingerprint) = (self.seed, &self.fingerprint);
        writeln!(
            text,
            "\nseed {seed}, fingerprint {fingerprint}, ended at {ended}: {why}\n"
        );
        text.append(caveat_paragraph(self.caveat.as_deref()));
        self.write_verdicts(&mut text);
        for failed in &self.failed_requests {
            failed.write(&mut text);
        }
        writeln!(text);
        for (name, value) in self.measurements() {
            writeln!(text, "{name:19}  {value}");
        }
        text
    }

    fn write_verdicts(&self, text: &mut Text) {
        let mut explained: Vec<(&str, &FirstViolation)> = Vec::new();
        for (promise, report) in &self.promises.0 {
            let title = promise.title();
            let (style, name) = match report.state {
                State::Kept if report.unsure => (UNSURE, NOT_MODELLED),
                state => (state_style(state), state_name(state)),
            };
            text.label(style, name, 9);
            let counts = test_counts(report.checked.into(), report.violations.into());
            writeln!(text, "{title:27}  {counts}");
            let Some(first) = &report.first else { continue };
            write!(text, "         first at {}: ", Ms(first.at_us));
            match explained.iter().find(|(_, other)| first.is_like(other)) {
                Some((title, _)) => writeln!(text, "see “{title}”"),
                None => {
                    writeln!(text, "{}", first.opening);
                    first.cause.write_faults(text);
                    explained.push((title, first));
                }
            }
        }
    }

    fn measurements(&self) -> [(&'static str, String); 9] {
        let metrics = &self.metrics;
        let Operations {
            ok,
            refused,
            unknown,
            pending,
        } = metrics.operations;
        let operations =
            format!("{ok} ok, {refused} refused, {unknown} unknown, {pending} pending");
        let lost = match (metrics.acked_writes_lost, self.acked_writes_away) {
            (lost, 0) => lost.to_string(),
            (lost, away) => format!("{lost}, and {away} more unless a region’s leader comes back"),
        };
        let outage = match metrics.outage_began_ms {
            None => "0 ms: a write was possible all the time".to_owned(),
            Some(began_ms) => format!(
                "{} ms without service from {began_ms} ms on, {} ms in all",
                metrics.rto_ms, metrics.without_service_ms
            ),
        };
        let waited_ms = metrics.writers_waited_ms;
        let waited = format!("{waited_ms} ms at the most for the next \"done\"");
        let stale = format!("{} of {}", metrics.stale_reads, metrics.reads);
        let during_writes = metrics.reads_during_writes.to_string();
        let with_caveat = |value: String| {
            if self.caveat.is_some() {
                format!("{value} ({UNCHECKED})")
            } else {
                value
            }
        };
        let latency = |latency: Option<Latency>| match latency {
            Some(Latency { p50, p99 }) => {
                with_caveat(format!("median {}, p99 {}", Ms(p50), Ms(p99)))
            }
            None => "none".to_owned(),
        };
        [
            ("operations", operations),
            ("write latency", latency(metrics.write_latency_us)),
            ("read latency", latency(metrics.read_latency_us)),
            ("acked writes lost", lost),
            ("recovery point", format!("{} ms", metrics.rpo_ms)),
            ("recovery time", with_caveat(outage)),
            ("writers waited", with_caveat(waited)),
            ("stale reads", stale),
            ("reads during writes", during_writes),
        ]
    }
}

/// The paragraph above the verdicts, if there is a [`RealSystem::caveat`].
pub fn caveat_paragraph(caveat: Option<&str>) -> Text {
    let mut text = Text::default();
    if let Some(caveat) = caveat {
        text.styled(UNSURE, caveat);
        writeln!(text, "\n");
    }
    text
}

/// The limit that a run reached before its time was up; `None` if it was not stopped.
pub fn limit_name(end: End) -> Option<&'static str> {
    match end {
        End::Time | End::Quiet => None,
        End::Records => Some("the limit of events"),
        End::Operations => Some("the limit of operations"),
        End::InFlight => Some("the limit of messages on the wire"),
    }
}

/// How often a promise was tested and broken. One test can find several violations. For example, one
/// write can silently overwrite two others.
pub fn test_counts(checked: u64, violations: u64) -> String {
    let times = |count| match count {
        1 => "once".to_owned(),
        count => format!("{count} times"),
    };
    match (checked, violations) {
        (0, 0) => "not tested".to_owned(),
        (_, 0) => format!("tested {}", times(checked)),
        _ if violations <= checked => {
            format!("tested {}, broken {}", times(checked), times(violations))
        }
        _ => format!(
            "tested {}, {violations} violations (a test can find several)",
            times(checked)
        ),
    }
}

fn state_style(state: State) -> Style {
    match state {
        State::Unknown => FAINT,
        State::Kept => GOOD,
        State::AtRisk => UNSURE,
        State::Broken => BAD,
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
