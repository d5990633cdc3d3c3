//! The figures that can be read from runs, and when a prediction agrees with a measurement.

use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use crate::operation::{ClientLogs, MeasuredStep, operations};

/// Times and losses may be off by this share of what was measured.
const SHARE_OFF: f64 = 0.2;
/// Times may always be off by this much: the simulator does not know how fast the machine's disk and processor are.
const MS_OFF: f64 = 10.0;
/// A share of stale reads may be off by this many percentage points.
const POINTS_OFF: f64 = 10.0;
/// From this many samples on, their spread is that of the middle half.
const MANY: usize = 8;

/// One number or verdict of an experiment.
#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Metric {
    pub read: Statistic,
    /// The `as` of the steps that it is about.
    pub of: String,
    pub title: String,
}

/// What is read from those steps.
#[derive(Clone, Copy, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Statistic {
    /// How long each one takes.
    Latency,
    /// How long all of them take together.
    Duration,
    /// The longest time in which none succeeds, from the first success to the end of the run.
    Outage,
    /// The time from the first success to the last.
    Served,
    /// How many acknowledged additions the last read misses.
    Lost,
    /// The share of reads that miss an acknowledged write.
    Stale,
    /// Whether any read does.
    EverStale,
    /// Whether any succeeds.
    Answered,
    /// Whether any fails.
    Failed,
    /// Whether any read shows a write that has not been acknowledged.
    Unacknowledged,
    /// Whether any read shows an older value than the client's read before it.
    GoesBack,
}

/// What kind of number a figure is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum MetricUnit {
    Ms,
    Writes,
    Percent,
    /// 1 for yes, and 0 for no.
    Verdict,
}

/// All samples of a figure, in ascending order. For shares and verdicts, each is 0 or 1.
pub struct Samples {
    pub unit: MetricUnit,
    pub sorted: Vec<f64>,
}

impl Metric {
    pub fn samples(&self, scenario: &Json, runs: &[ClientLogs]) -> Samples {
        let end_ms = scenario["limits"]["time_ms"].as_f64().unwrap_or_default();
        let of_run = |log| self.of_run(&operations(scenario, log), end_ms);
        let mut sorted: Vec<f64> = runs.iter().flat_map(of_run).collect();
        sorted.sort_by(f64::total_cmp);
        let unit = match self.read {
            Statistic::Latency | Statistic::Duration | Statistic::Outage | Statistic::Served => {
                MetricUnit::Ms
            }
            Statistic::Lost => MetricUnit::Writes,
            Statistic::Stale => MetricUnit::Percent,
            Statistic::EverStale
            | Statistic::Answered
            | Statistic::Failed
            | Statistic::Unacknowledged
            | Statistic::GoesBack => MetricUnit::Verdict,
        };
        Samples { unit, sorted }
    }

    fn of_run(&self, all: &[MeasuredStep], end_ms: f64) -> Vec<f64> {
        let own: Vec<&MeasuredStep> = all.iter().filter(|it| it.label == self.of).collect();
        let answered = || own.iter().filter(|it| it.answered_ms.is_some());
        let ended_ms = |it: &&MeasuredStep| it.ended_ms.unwrap_or(end_ms);
        match self.read {
            Statistic::Latency => own.iter().map(|it| ended_ms(it) - it.began_ms).collect(),
            Statistic::Duration => {
                let first = own.iter().map(|it| it.began_ms).reduce(f64::min);
                let last = own.iter().map(ended_ms).reduce(f64::max);
                Vec::from_iter(first.zip(last).map(|(first, last)| last - first))
            }
            Statistic::Outage => {
                let mut times: Vec<f64> = answered().map(ended_ms).chain([end_ms]).collect();
                times.sort_by(f64::total_cmp);
                let gaps = times.windows(2).map(|pair| pair[1] - pair[0]);
                Vec::from_iter(gaps.reduce(f64::max))
            }
            Statistic::Served => {
                let [first, last] =
                    [f64::min, f64::max].map(|end| answered().map(ended_ms).reduce(end));
                Vec::from_iter(first.zip(last).map(|(first, last)| last - first))
            }
            Statistic::Failed => ones(own.iter().map(|step| step.answered_ms.is_none())),
            Statistic::Lost => {
                let is_added_to = |key| own.iter().any(|it| it.key == key);
                let is_read = |it: &&MeasuredStep| it.is_read && it.answered_ms.is_some();
                let last = all.iter().filter(is_read).rfind(|it| is_added_to(it.key));
                Vec::from_iter(last.map(|read| (due(all, read) - read.value).max(0) as f64))
            }
            Statistic::Stale | Statistic::EverStale => {
                ones(answered().map(|read| read.value < due(all, read)))
            }
            Statistic::Answered => ones(own.iter().map(|it| it.answered_ms.is_some())),
            Statistic::Unacknowledged => ones(answered().map(|read| {
                let mut writes = writes(all, read).filter(|it| it.value == read.value);
                writes.any(|it| it.answered_ms.is_none_or(|at| at > ended_ms(read)))
            })),
            Statistic::GoesBack => {
                let pairs = answered().zip(answered().skip(1));
                let pairs = pairs.filter(|(one, next)| one.client == next.client);
                ones(pairs.map(|(one, next)| next.value < one.value))
            }
        }
    }
}

fn ones(answers: impl Iterator<Item = bool>) -> Vec<f64> {
    answers.map(f64::from).collect()
}

/// The writes to the key of a read.
fn writes<'a>(
    all: &'a [MeasuredStep],
    read: &'a MeasuredStep,
) -> impl Iterator<Item = &'a MeasuredStep<'a>> {
    all.iter().filter(|it| !it.is_read && it.key == read.key)
}

/// What a read shows if it misses no write that was acknowledged before it began. In an experiment, values only grow.
fn due(all: &[MeasuredStep], read: &MeasuredStep) -> i64 {
    let before =
        writes(all, read).filter(|it| it.answered_ms.is_some_and(|at| at <= read.began_ms));
    before.fold(0, |due, it| {
        if it.is_addition {
            due + it.value
        } else {
            due.max(it.value)
        }
    })
}

impl Samples {
    /// The median, the share or the verdict. Without samples there is none.
    pub fn value(&self) -> Option<f64> {
        let (highest, count) = (*self.sorted.last()?, self.sorted.len());
        Some(match self.unit {
            MetricUnit::Ms | MetricUnit::Writes => {
                (self.sorted[(count - 1) / 2] + self.sorted[count / 2]) / 2.0
            }
            MetricUnit::Percent => 100.0 * self.sorted.iter().sum::<f64>() / count as f64,
            MetricUnit::Verdict => highest,
        })
    }

    /// The range of the samples. If there are many, that of their middle half, so that one slow write excuses nothing.
    pub fn spread(&self) -> Option<(f64, f64)> {
        let count = self.sorted.len();
        let left_out = if count < MANY { 0 } else { count / 4 };
        let kept = &self.sorted[left_out..count - left_out];
        Some((*kept.first()?, *kept.last()?))
    }

    /// Whether a prediction is close enough to these measurements.
    pub fn agree_with(&self, predicted: Option<f64>) -> bool {
        let (Some(predicted), Some(value), Some((low, high))) =
            (predicted, self.value(), self.spread())
        else {
            return false;
        };
        let off = (predicted - value).abs();
        let is_close = off <= SHARE_OFF * value || (low..=high).contains(&predicted);
        match self.unit {
            MetricUnit::Ms => is_close || off <= MS_OFF,
            MetricUnit::Writes => is_close,
            MetricUnit::Percent => off <= POINTS_OFF,
            MetricUnit::Verdict => off == 0.0,
        }
    }
}

/// [`Samples::agree_with`], for people.
pub fn rule() -> String {
    let percent = SHARE_OFF * 100.0;
    format!(
        "A prediction agrees with a measurement in any of these cases:

- a yes/no result is the same;
- a share of stale reads is within {POINTS_OFF} percentage points;
- a time or a count of lost writes is within {percent} % of the median, or within the spread;
- a time is within {MS_OFF} ms.

The spread, in parentheses, is the range of the n samples, or the interquartile range if n is at least {MANY}."
    )
}
