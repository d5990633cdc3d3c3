//! Four charts that compare the surveys (statistics over many runs) of designs: stale reads, latency, lost writes and downtime.
//!
//! Each design has a plot of its own in each chart, and the plots of a chart share their scales. So no curve hides
//! another, and none needs a legend.
//! A *design* is one of the scenarios that are compared. `Period::Usual` is the part of each run before its first fault.

use replication::survey::{
    Estimate, LatencyKind, PerRun, Period, Proportion, StalenessPoint, Survey,
};
use text::language::sentences;
use text::{msg, tr};

use super::cells::{latency_cell, percent, read_delay, run_duration};
use super::scale::{Linear, Logarithmic, Tick, Unit};
use crate::shapes::geometry::path;

/// How many points a curve needs. With fewer, bars are easier to read.
const CURVE_POINTS_MIN: usize = 3;
/// Where curves begin, in microseconds. Nobody reads sooner than this after a write was acknowledged.
const CURVE_START_US: u64 = 1_000;
/// A point with a wider interval than this is not drawn. With few reads, the interval would fill the chart.
const INTERVAL_WIDTH_MAX: f64 = 0.2;

/// One metric for all designs. Less is always better.
#[derive(Clone, Debug, PartialEq)]
pub struct DesignChart {
    /// The title in English, such as "Stale reads". It is translated where it is shown.
    pub title: &'static str,
    /// What exactly the chart shows, in a few words.
    pub subtitle: String,
    /// A plot for each design.
    pub plots: Vec<Plot>,
    /// The ticks of the horizontal scale.
    pub ticks: Vec<Tick>,
}

/// One design in a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Plot {
    /// The design's values.
    pub readings: Vec<Reading>,
    /// The design's stale reads by the time since the write.
    pub curve: Option<CurvePaths>,
}

/// One value, as text and as a bar.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reading {
    /// What is measured, such as "writes".
    pub label: &'static str,
    /// The value, such as "11 ms". Empty if no run has measured it.
    pub value: String,
    /// The confidence interval of a share, or the 99th percentile beside a median.
    pub note: String,
    /// The value on the chart's scale.
    pub bar: Option<IntervalBar>,
    /// The 99th percentile on the chart's scale.
    pub tail: Option<IntervalBar>,
}

/// A value with its 95 % confidence interval, in percent of the scale.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct IntervalBar {
    /// The value.
    pub value: f64,
    /// The lower end of the interval.
    pub low: f64,
    /// The upper end of the interval, or the end of the scale.
    pub high: f64,
}

/// A curve of stale reads, as SVG paths in a square of 100 by 100.
#[derive(Clone, Debug, PartialEq)]
pub struct CurvePaths {
    /// The share of reads that miss the write.
    pub line: String,
    /// The band of the line's 95 % confidence interval.
    pub band: String,
    /// The label at the top of the vertical scale, such as "100 %".
    pub top_label: String,
    /// A description of the curve, for those who can't see it.
    pub description: String,
}

/// Returns the charts for these surveys. Lost writes and downtime are left out if no run has had them or a fault,
/// because "0 %" would look like a guarantee.
pub fn charts(surveys: &[&Survey]) -> Vec<DesignChart> {
    let any = |test: fn(&Survey) -> bool| surveys.iter().any(|survey| test(survey));
    let has_faults = any(Survey::has_faults);
    let mut charts = vec![
        staleness_curves(surveys, has_faults).unwrap_or_else(|| staleness_bars(surveys)),
        latency_bars(surveys, has_faults),
    ];
    // `some.hits` is the number of runs in which it happened. `dropped` counts the writes that a conflict discarded.
    if has_faults || any(|survey| survey.lost_writes.some.hits + survey.dropped.hits > 0) {
        charts.push(lost_write_bars(surveys));
    }
    if has_faults || any(|survey| survey.outage_us.some.hits > 0) {
        charts.push(outage_bars(surveys));
    }
    charts
}

/// Plots stale reads over the time since the write. Returns `None` if the reads come at too few different times for a curve.
fn staleness_curves(surveys: &[&Survey], has_faults: bool) -> Option<DesignChart> {
    let points = |survey: &&Survey| {
        let mut points = survey.stale_reads_in(Period::Usual).any_reads.curve();
        points.retain(|point| middle_us(point) >= CURVE_START_US);
        points
    };
    let mut curves: Vec<_> = surveys.iter().map(points).collect();
    let has_finished_runs = surveys.iter().any(|survey| survey.ended.whole > 0);
    if has_finished_runs && curves.iter().all(|curve| curve.len() < CURVE_POINTS_MIN) {
        return None;
    }
    // The time scale also covers the points that are too uncertain to draw, so it does not change as more runs come in.
    let all = || curves.iter().flatten();
    let from_us = all()
        .map(|point| point.from_us)
        .min()
        .unwrap_or(CURVE_START_US);
    let to_us = all().map(middle_us).max().unwrap_or(1_000 * CURVE_START_US);
    let power_of_ten_below_us = 10_u64.pow(from_us.max(CURVE_START_US).ilog10());
    let x = Logarithmic::between(power_of_ten_below_us, to_us);
    for curve in &mut curves {
        curve.retain(|point| point.share.high - point.share.low <= INTERVAL_WIDTH_MAX);
    }
    let shares = curves.iter().flatten().map(|point| point.share.high);
    let y = Linear::covering(Unit::Share, shares);
    let plots = surveys.iter().zip(&curves).map(|(survey, curve)| Plot {
        readings: vec![
            share_reading(tr!("all reads"), survey.stale_reads_in(Period::Usual).stale).reading,
        ],
        curve: Some(curve_paths(curve, &x, &y)),
    });
    Some(DesignChart {
        title: msg!("Stale reads"),
        subtitle: until_fault(tr!("by the time since the write"), has_faults),
        plots: plots.collect(),
        ticks: x.ticks(),
    })
}

fn curve_paths(points: &[StalenessPoint], x: &Logarithmic, y: &Linear) -> CurvePaths {
    let vertices = |pick: fn(Estimate) -> f64| {
        let vertex = |point: &StalenessPoint| {
            let y = 100.0 - y.position(pick(point.share));
            // `path` builds SVG path data: it replaces each `#` with the next number.
            path("# #", &[x.position(middle_us(point)), y])
        };
        points.iter().map(vertex).collect::<Vec<_>>()
    };
    let polyline = |vertices: &[String]| match vertices {
        [] => String::new(),
        _ => format!("M{}", vertices.join("L")),
    };
    let mut band = vertices(|share| share.high);
    band.extend(vertices(|share| share.low).into_iter().rev());
    let samples = points.iter().step_by(points.len() / 5 + 1).map(|point| {
        let (missed, interval) = percent(Some(point.share));
        let after = read_delay(point);
        tr!("After {after}, {missed} of reads miss the write ({interval}).")
    });
    CurvePaths {
        line: polyline(&vertices(|share| share.value)),
        band: polyline(&band),
        top_label: y.label(100.0),
        description: match points {
            [] => tr!("There are too few reads for a curve.").to_owned(),
            _ => sentences(&samples.collect::<Vec<_>>()),
        },
    }
}

/// The time that a point stands for: the geometric mean of its ends.
fn middle_us(point: &StalenessPoint) -> u64 {
    let (from, to) = (point.from_us.max(1) as f64, point.to_us.max(1) as f64);
    (from * to).sqrt().max(1.0) as u64
}

fn staleness_bars(surveys: &[&Survey]) -> DesignChart {
    let subtitle = tr!("reads that miss a write after “done”").to_owned();
    let title = msg!("Stale reads");
    bar_chart(title, subtitle, Unit::Share, surveys, &|survey| {
        vec![
            share_reading(tr!("anybody’s write"), &survey.stale),
            share_reading(tr!("their own write"), &survey.missed_own),
        ]
    })
}

fn latency_bars(surveys: &[&Survey], has_faults: bool) -> DesignChart {
    // The median of all regions together can be a time that no client sees.
    let subtitle = if surveys.iter().any(|survey| !survey.regions.is_empty()) {
        tr!("median and p99 in the slowest region")
    } else {
        tr!("median and p99")
    };
    let (title, subtitle) = (msg!("Latency"), until_fault(subtitle, has_faults));
    bar_chart(title, subtitle, Unit::Microseconds, surveys, &|survey| {
        let format = |estimate| latency_cell(survey, Some(estimate)).value;
        let reading = |label, timed| median_reading(label, slowest_latency(survey, timed), &format);
        vec![
            reading(tr!(context: "plural noun", "writes"), LatencyKind::Writes),
            reading(tr!(context: "plural noun", "reads"), LatencyKind::Reads),
        ]
    })
}

/// Returns the median latency and the 99th percentile in the region with the highest median.
pub(super) fn slowest_latency(survey: &Survey, timed: LatencyKind) -> [Option<Estimate>; 2] {
    let regions = Survey::regions_of(&[survey]).into_iter();
    let latencies = regions.map(|region| survey.latency(timed, region));
    let quantiles = latencies.map(|latency| [0.5, 0.99].map(|rank| latency.quantile(rank)));
    let slowest = quantiles.max_by_key(|[median, _]| median.map(|median| median.value as u64));
    slowest.unwrap_or_default()
}

fn lost_write_bars(surveys: &[&Survey]) -> DesignChart {
    let subtitle = tr!("after the client heard “done”").to_owned();
    let title = msg!("Writes lost");
    bar_chart(title, subtitle, Unit::Share, surveys, &|survey| {
        let (lost, dropped) = (&survey.lost_writes.some, &survey.dropped);
        let mut readings = vec![share_reading(tr!("runs with a loss by failure"), lost)];
        if dropped.hits > 0 {
            readings.push(share_reading(tr!("writes lost in conflicts"), dropped));
        }
        readings
    })
}

fn outage_bars(surveys: &[&Survey]) -> DesignChart {
    let subtitle = tr!("longest in a run: median and p99").to_owned();
    let title = msg!("Time without service");
    bar_chart(title, subtitle, Unit::Microseconds, surveys, &|survey| {
        let label = if survey.premises.client_regions > 1 {
            tr!("outage in a region")
        } else {
            tr!("write outage")
        };
        vec![
            per_run_reading(label, &survey.longest_outage_us),
            per_run_reading(tr!("a client’s wait"), &survey.longest_wait_us),
        ]
    })
}

/// A reading whose scale is not known yet.
struct Unscaled {
    reading: Reading,
    value: Option<Estimate>,
    tail: Option<Estimate>,
}

fn share_reading(label: &'static str, share: &Proportion) -> Unscaled {
    let (value, note) = percent(share.estimate());
    Unscaled {
        reading: Reading {
            label,
            value,
            note,
            ..Reading::default()
        },
        value: share.estimate(),
        tail: None,
    }
}

fn median_reading(
    label: &'static str,
    [value, tail]: [Option<Estimate>; 2],
    format: &dyn Fn(Estimate) -> String,
) -> Unscaled {
    let [median, p99] = [value, tail].map(|estimate| estimate.map(format).unwrap_or_default());
    Unscaled {
        reading: Reading {
            label,
            note: if p99 == median {
                String::new()
            } else {
                format!("p99 {p99}")
            },
            value: median,
            ..Reading::default()
        },
        value,
        tail,
    }
}

fn per_run_reading(label: &'static str, runs: &PerRun) -> Unscaled {
    // A quantile is the middle of its bucket, which may be above the largest value.
    let largest = runs.worst.map_or(0.0, |worst| worst.value as f64);
    let quantile = |rank| {
        let estimate = runs.quantile(rank)?;
        let [value, low] = [estimate.value, estimate.low].map(|us| us.min(largest));
        Some(Estimate {
            value,
            low,
            ..estimate
        })
    };
    let format = |estimate: Estimate| match estimate.value as u64 {
        0 => tr!(context: "no outage or loss", "none").to_owned(),
        us => run_duration(runs, us),
    };
    median_reading(label, [0.5, 0.99].map(quantile), &format)
}

fn bar_chart(
    title: &'static str,
    subtitle: String,
    unit: Unit,
    surveys: &[&Survey],
    measure: &dyn Fn(&Survey) -> Vec<Unscaled>,
) -> DesignChart {
    let readings: Vec<_> = surveys.iter().map(|survey| measure(survey)).collect();
    // The interval of a 99th percentile can be so wide that it would leave no room for the bars. So it may run off the scale.
    let bar_ends = readings
        .iter()
        .flatten()
        .flat_map(|Unscaled { value, tail, .. }| {
            let high = value
                .map(|value| value.high)
                .filter(|high| high.is_finite());
            [high, tail.or(*value).map(|largest| largest.value)]
        });
    let scale = Linear::covering(unit, bar_ends.flatten());
    let bar = |estimate: Estimate| IntervalBar {
        value: scale.position(estimate.value),
        low: scale.position(estimate.low),
        high: scale.position(estimate.high),
    };
    let reading = |unscaled: Unscaled| Reading {
        bar: unscaled.value.map(bar),
        tail: unscaled.tail.map(bar),
        ..unscaled.reading
    };
    let plots = readings.into_iter().map(|unscaled| Plot {
        readings: unscaled.into_iter().map(reading).collect(),
        curve: None,
    });
    DesignChart {
        title,
        subtitle,
        plots: plots.collect(),
        ticks: scale.ticks(),
    }
}

/// Adds to a subtitle that the chart ends at the first fault, if there is one.
fn until_fault(subtitle: &str, has_faults: bool) -> String {
    if has_faults {
        tr!("{subtitle}, until something fails")
    } else {
        subtitle.to_owned()
    }
}
