//! What designs cost, as four charts: stale reads, latency, lost writes and time without service.
//!
//! Each design has a plot of its own in each chart, and the plots of a chart share their scales. So no curve hides
//! another, and none needs a legend.

use replication::survey::{Estimate, PerRun, Period, Proportion, StalenessPoint, Survey, Timed};
use text::language::sentences;
use text::{msg, tr};

use super::cells::{lasted, percent, time};
use super::scale::{Linear, Logarithmic, Tick, Unit};
use crate::shapes::geometry::path;

/// How many points a curve needs. With fewer, bars are easier to read.
const POINTS_MIN: usize = 3;
/// Where curves begin, in microseconds. Nobody reads sooner than this after hearing "done".
const FROM_US: u64 = 1_000;
/// A point with a wider interval than this is not drawn. With few reads, the interval would fill the chart.
const INTERVAL_MAX: f64 = 0.2;

/// One question about all designs. Less is always better.
#[derive(Clone, Debug, PartialEq)]
pub struct DesignChart {
    /// "Stale reads".
    /// It is English, and is translated where it is shown.
    pub title: &'static str,
    /// What exactly it shows, in a few words.
    pub subtitle: String,
    /// A plot for each design.
    pub plots: Vec<Plot>,
    /// The horizontal scale.
    pub ticks: Vec<Tick>,
}

/// One design in a chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Plot {
    /// Its numbers.
    pub readings: Vec<Reading>,
    /// Its stale reads by the time since the write.
    pub curve: Option<CurvePaths>,
}

/// A number, in words and as a bar.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reading {
    /// What it is about: "writes".
    pub label: &'static str,
    /// "11 ms". Empty if no run has measured it.
    pub value: String,
    /// Its confidence interval if it is a share, and its 99th percentile if it is a median.
    pub note: String,
    /// The value on the chart's scale.
    pub bar: Option<IntervalBar>,
    /// The 99th percentile on that scale.
    pub tail: Option<IntervalBar>,
}

/// A value with its 95 % confidence interval, in percent of the scale.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct IntervalBar {
    /// The value.
    pub end: f64,
    /// The lower end of the interval.
    pub low: f64,
    /// Its upper end, or the end of the scale.
    pub high: f64,
}

/// Paths in a square of 100 by 100.
#[derive(Clone, Debug, PartialEq)]
pub struct CurvePaths {
    /// The share of reads that miss the write.
    pub line: String,
    /// Its 95 % confidence interval.
    pub band: String,
    /// The share at the top of the square: "100 %".
    pub top: String,
    /// The curve in words.
    pub words: String,
}

/// The charts for these surveys. If nothing fails, "0 %" would look like a promise, so the last two may be left out.
pub fn charts(surveys: &[&Survey]) -> Vec<DesignChart> {
    let any = |holds: fn(&Survey) -> bool| surveys.iter().any(|survey| holds(survey));
    let fails = any(Survey::has_faults);

    let mut charts = vec![
        stale_by_time(surveys, fails).unwrap_or_else(|| stale(surveys)),
        latency(surveys, fails),
    ];
    if fails || any(|it| it.lost_writes.some.hits + it.dropped.hits > 0) {
        charts.push(lost(surveys));
    }
    if fails || any(|it| it.outage_us.some.hits > 0) {
        charts.push(outage(surveys));
    }
    charts
}

/// `None` if the reads come at too few different times for a curve.
fn stale_by_time(surveys: &[&Survey], fails: bool) -> Option<DesignChart> {
    let points = |survey: &&Survey| {
        let mut points = survey.seen(Period::Usual).any_reads.curve();
        points.retain(|point| middle_us(point) >= FROM_US);
        points
    };
    let mut lines: Vec<_> = surveys.iter().map(points).collect();
    let has_runs = surveys.iter().any(|survey| survey.ended.whole > 0);
    if has_runs && lines.iter().all(|line| line.len() < POINTS_MIN) {
        return None;
    }
    // The scale has room for the points that are still too uncertain, so it stays while the curves fill in.
    let all = || lines.iter().flatten();
    let from_us = all().map(|point| point.from_us).min().unwrap_or(FROM_US);
    let to_us = all().map(middle_us).max().unwrap_or(1_000 * FROM_US);
    let x = Logarithmic::between(10_u64.pow(from_us.max(FROM_US).ilog10()), to_us);
    for line in &mut lines {
        line.retain(|point| point.share.high - point.share.low <= INTERVAL_MAX);
    }
    let shares = lines.iter().flatten().map(|point| point.share.high);
    let y = Linear::around(Unit::Share, shares);
    let plots = surveys.iter().zip(&lines).map(|(survey, line)| Plot {
        readings: vec![share(tr!("all reads"), survey.seen(Period::Usual).stale).reading],
        curve: Some(curve(line, &x, &y)),
    });
    Some(DesignChart {
        title: msg!("Stale reads"),
        subtitle: until(tr!("by the time since the write"), fails),
        plots: plots.collect(),
        ticks: x.ticks(),
    })
}

fn curve(line: &[StalenessPoint], x: &Logarithmic, y: &Linear) -> CurvePaths {
    let places = |of: fn(Estimate) -> f64| {
        let place = |point: &StalenessPoint| {
            path(
                "# #",
                &[x.at(middle_us(point)), 100.0 - y.at(of(point.share))],
            )
        };
        line.iter().map(place).collect::<Vec<_>>()
    };
    let through = |places: &[String]| match places {
        [] => String::new(),
        _ => format!("M{}", places.join("L")),
    };
    let mut band = places(|share| share.high);
    band.extend(places(|share| share.low).into_iter().rev());
    let told = line.iter().step_by(line.len() / 5 + 1).map(|point| {
        let (missed, interval) = percent(Some(point.share));
        let after = super::after(point);
        tr!("After {after}, {missed} of reads miss the write ({interval}).")
    });
    CurvePaths {
        line: through(&places(|share| share.value)),
        band: through(&band),
        top: y.label(100.0),
        words: match line {
            [] => tr!("There are too few reads for a curve.").to_owned(),
            _ => sentences(&told.collect::<Vec<_>>()),
        },
    }
}

/// The time that a point stands for: the geometric mean of its ends.
fn middle_us(point: &StalenessPoint) -> u64 {
    let (from, to) = (point.from_us.max(1) as f64, point.to_us.max(1) as f64);
    (from * to).sqrt().max(1.0) as u64
}

fn stale(surveys: &[&Survey]) -> DesignChart {
    let subtitle = tr!("reads that miss a write after “done”").to_owned();
    bars(
        msg!("Stale reads"),
        subtitle,
        Unit::Share,
        surveys,
        &|survey| {
            vec![
                share(tr!("anybody’s write"), &survey.stale),
                share(tr!("their own write"), &survey.missed_own),
            ]
        },
    )
}

fn latency(surveys: &[&Survey], fails: bool) -> DesignChart {
    // The median of all regions together can be a time that no client sees.
    let subtitle = if surveys.iter().any(|survey| !survey.regions.is_empty()) {
        tr!("median and p99 in the slowest region")
    } else {
        tr!("median and p99")
    };
    let subtitle = until(subtitle, fails);
    bars(
        msg!("Latency"),
        subtitle,
        Unit::Microseconds,
        surveys,
        &|survey| {
            let timed = |label, timed| {
                let words = |estimate| time(survey, Some(estimate)).value;
                median(label, slowest(survey, timed), &words)
            };
            vec![
                timed(tr!(context: "plural noun", "writes"), Timed::Writes),
                timed(tr!(context: "plural noun", "reads"), Timed::Reads),
            ]
        },
    )
}

/// The median and the 99th percentile in the region with the highest median.
pub(super) fn slowest(survey: &Survey, timed: Timed) -> [Option<Estimate>; 2] {
    let regions = Survey::regions_of(&[survey]).into_iter();
    let all = regions.map(|region| survey.latency(timed, region));
    let all = all.map(|it| [0.5, 0.99].map(|rank| it.quantile(rank)));
    let slowest = all.max_by_key(|[median, _]| median.map(|it| it.value as u64));
    slowest.unwrap_or_default()
}

fn lost(surveys: &[&Survey]) -> DesignChart {
    let subtitle = tr!("after the client heard “done”").to_owned();
    bars(
        msg!("Writes lost"),
        subtitle,
        Unit::Share,
        surveys,
        &|survey| {
            let mut all = vec![share(
                tr!("runs with a loss by failure"),
                &survey.lost_writes.some,
            )];
            if survey.dropped.hits > 0 {
                all.push(share(tr!("writes lost in conflicts"), &survey.dropped));
            }
            all
        },
    )
}

fn outage(surveys: &[&Survey]) -> DesignChart {
    let subtitle = tr!("longest in a run: median and p99").to_owned();
    let title = msg!("Time without service");
    bars(title, subtitle, Unit::Microseconds, surveys, &|survey| {
        let who = if survey.premises.client_regions > 1 {
            tr!("outage in a region")
        } else {
            tr!("write outage")
        };
        vec![
            per_run(who, &survey.longest_outage_us),
            per_run(tr!("a client’s wait"), &survey.longest_wait_us),
        ]
    })
}

/// A reading whose scale is not known yet.
struct Measured {
    reading: Reading,
    value: Option<Estimate>,
    tail: Option<Estimate>,
}

fn share(label: &'static str, of: &Proportion) -> Measured {
    let (value, note) = percent(of.estimate());
    Measured {
        reading: Reading {
            label,
            value,
            note,
            ..Reading::default()
        },
        value: of.estimate(),
        tail: None,
    }
}

fn median(
    label: &'static str,
    [value, tail]: [Option<Estimate>; 2],
    words: &dyn Fn(Estimate) -> String,
) -> Measured {
    let [said, p99] = [value, tail].map(|it| it.map(words).unwrap_or_default());
    Measured {
        reading: Reading {
            label,
            note: if p99 == said {
                String::new()
            } else {
                format!("p99 {p99}")
            },
            value: said,
            ..Reading::default()
        },
        value,
        tail,
    }
}

fn per_run(label: &'static str, runs: &PerRun) -> Measured {
    // A quantile is the middle of its bucket, which may be above the largest value.
    let most = runs.worst.map_or(0.0, |worst| worst.value as f64);
    let quantile = |rank| {
        let estimate = runs.quantile(rank)?;
        let [value, low] = [estimate.value, estimate.low].map(|us| us.min(most));
        Some(Estimate {
            value,
            low,
            ..estimate
        })
    };
    let words = |estimate: Estimate| match estimate.value as u64 {
        0 => tr!(context: "no outage or loss", "none").to_owned(),
        us => lasted(runs, us),
    };
    median(label, [0.5, 0.99].map(quantile), &words)
}

fn bars(
    title: &'static str,
    subtitle: String,
    unit: Unit,
    surveys: &[&Survey],
    measure: &dyn Fn(&Survey) -> Vec<Measured>,
) -> DesignChart {
    let all: Vec<_> = surveys.iter().map(|survey| measure(survey)).collect();
    // The interval of a 99th percentile can be so wide that it would leave no room for the bars. So it may run off the scale.
    let ends = all.iter().flatten().flat_map(|it| {
        let high = it.value.map(|it| it.high).filter(|high| high.is_finite());
        [high, it.tail.or(it.value).map(|it| it.value)]
    });
    let scale = Linear::around(unit, ends.flatten());
    let bar = |estimate: Estimate| IntervalBar {
        end: scale.at(estimate.value),
        low: scale.at(estimate.low),
        high: scale.at(estimate.high),
    };
    let reading = |measured: Measured| Reading {
        bar: measured.value.map(bar),
        tail: measured.tail.map(bar),
        ..measured.reading
    };
    let plots = all.into_iter().map(|measured| Plot {
        readings: measured.into_iter().map(reading).collect(),
        curve: None,
    });
    DesignChart {
        title,
        subtitle,
        plots: plots.collect(),
        ticks: scale.ticks(),
    }
}

/// A subtitle, which says that the chart ends at the first fault if there is one.
fn until(subtitle: &str, fails: bool) -> String {
    if fails {
        tr!("{subtitle}, until something fails")
    } else {
        subtitle.to_owned()
    }
}
