//! Flattens a survey's figures (its metrics, such as stale reads or p99 latency) into records, for JSON and CSV.
//!
//! A `Figure` has a name, and a `Source` that says how to get its values from a survey. In a name, `{}` stands for an age or for
//! a *promise* (consistency guarantee). A `Period` is the whole run, or the time before (`Usual`) or after a fault.

use replication::promise::Promise;
use replication::survey::{BUDGETS_US, Estimate, Period, Proportion, Survey};
use scene::survey::figures::{self, Figure, PERCENTILES, Source};
use serde::Serialize;

/// One value of a figure.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct FigureRecord {
    /// The name of the figure.
    pub figure: String,
    /// For reads after a write: the shortest and the longest time since that write, in microseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after_us: Option<[u64; 2]>,
    /// If it is about the clients of one region: the name of the region.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub region: Option<String>,
    /// A share from 0 to 1, microseconds, or a count.
    pub value: f64,
    /// The lower end of the confidence interval (95 %), if the figure has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub low: Option<f64>,
    /// The upper end of that interval, unless there are too few values to know one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub high: Option<f64>,
    /// How many reads, operations or runs the figure is based on.
    pub of: u64,
    /// The smallest known seeds of runs that show it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub seeds: Vec<u64>,
    /// Whether no run broke its promise, but the real system can.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unsure: bool,
}

/// All figures of a survey. If something was not measured or never happened, it has no record.
pub fn records(survey: &Survey, unsure: &[Promise]) -> Vec<FigureRecord> {
    let mut all = Vec::new();
    let mut add = |figures: &[Figure], periods: &[Period], region| {
        for figure in figures.iter().filter(|figure| !figure.name.is_empty()) {
            let periods = periods.iter();
            all.extend(periods.flat_map(|period| figure_records(figure, survey, *period, region)));
        }
    };
    let whole = &[Period::Whole];
    let all_regions = None;
    add(figures::READS, whole, all_regions);
    if survey.has_reads_after_faults() {
        add(figures::READS, &[Period::Usual], all_regions);
        add(figures::READS, &[Period::AfterFault], all_regions);
    }
    let regions = (survey.regions.iter()).map(|stats| Some(stats.region.as_str()));
    for region in [all_regions].into_iter().chain(regions) {
        add(figures::LATENCIES, whole, region);
        if survey.has_faults() {
            add(
                figures::LATENCIES,
                &[Period::Usual, Period::AfterFault],
                region,
            );
        }
    }
    if survey.asked.latencies {
        add(figures::OPERATIONS, whole, all_regions);
    }
    add(figures::CONFLICTS, whole, all_regions);
    add(figures::FAILURES, whole, all_regions);
    add(figures::PROMISES, whole, all_regions);
    for record in &mut all {
        let promise = match &*record.figure {
            "lost_writes_runs" => Some(Promise::NoAckedWriteLost),
            name => name.strip_prefix("broken_").and_then(Promise::named),
        };
        record.unsure = promise.is_some_and(|promise| unsure.contains(&promise));
    }
    all
}

/// The records of one figure, for one period and perhaps one region. Most variants of `Source` hold a function that gets the data.
fn figure_records(
    figure: &Figure,
    survey: &Survey,
    period: Period,
    region: Option<&str>,
) -> Vec<FigureRecord> {
    let suffix = match period {
        Period::Whole => "",
        Period::Usual => "_before_fault",
        Period::AfterFault => "_after_fault",
    };
    let prefix = if region.is_some() { "region_" } else { "" };
    let name = format!("{prefix}{}{suffix}", figure.name);
    // Three ways to make a record: a plain value, one with an interval, and a proportion. `base` is how many cases it rests on.
    let exact = |name: &str, value: f64, base, seeds: &[u64]| FigureRecord {
        figure: name.to_owned(),
        region: region.map(str::to_owned),
        value,
        of: base,
        seeds: seeds.to_vec(),
        ..FigureRecord::default()
    };
    let estimated = |name: &str, estimate: Estimate, base, seeds: &[u64]| FigureRecord {
        low: Some(estimate.low),
        high: Some(estimate.high).filter(|high| high.is_finite()),
        ..exact(name, estimate.value, base, seeds)
    };
    let share = |name: &str, proportion: &Proportion| {
        let (tests, seeds) = (proportion.tests, proportion.seeds.seeds());
        Some(estimated(name, proportion.estimate()?, tests, seeds))
    };
    let reads = survey.stale_reads_in(period);
    match figure.source {
        Source::Curve(get) => Vec::from_iter(get(reads).curve().iter().map(|point| FigureRecord {
            after_us: Some([point.from_us, point.to_us]),
            ..estimated(&name, point.share, point.reads, &point.seeds)
        })),
        Source::Reads(get) => Vec::from_iter(share(&name, get(reads))),
        // For each limit in `BUDGETS_US`, the share of reads whose value was older than that.
        Source::Ages => {
            let names = BUDGETS_US.map(|us| name.replace("{}", &(us / 1000).to_string()));
            let ages = names.iter().zip(reads.old);
            ages.filter_map(|(name, old)| share(name, old)).collect()
        }
        Source::Latency(before_and_after_fault) => {
            let [mut latencies, after] =
                before_and_after_fault.map(|kind| survey.latency(kind, region));
            match period {
                Period::Whole => latencies.to_mut().merge(&after),
                Period::Usual => {}
                Period::AfterFault => latencies = after,
            }
            let count = latencies.all().len();
            Vec::from_iter(PERCENTILES.iter().filter_map(|(rank, _, share)| {
                let name = format!("{name}_{rank}_us");
                Some(estimated(&name, latencies.quantile(*share)?, count, &[]))
            }))
        }
        Source::Share(get) => Vec::from_iter(get(survey).and_then(|part| share(&name, part))),
        Source::Part(get) => match get(survey) {
            (_, 0) => Vec::new(),
            (count, all) => vec![exact(&name, count as f64 / all as f64, all, &[])],
        },
        Source::Median(get) => {
            let (median, runs) = (get(survey).typical(), get(survey).some.hits);
            Vec::from_iter(median.map(|median| exact(&name, median as f64, runs, &[])))
        }
        Source::Worst(get) => {
            let (worst, runs) = (get(survey).worst, get(survey).some.hits);
            Vec::from_iter(worst.map(|worst| exact(&name, worst.value as f64, runs, &[worst.seed])))
        }
        Source::Promises => {
            let records = survey
                .promises
                .iter()
                .filter_map(|stats| share(&name.replace("{}", stats.promise.name()), &stats.runs));
            records.collect()
        }
    }
}
