//! The results of a survey as a list of figures, for JSON and for tables.

use replication::survey::{
    BUDGETS_US, Estimate, Latencies, Outcomes, PerRun, Period, Proportion, StaleReads,
    StalenessPoint, Survey, Timed,
};
use serde::Serialize;

/// One figure.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Figure {
    /// Its name.
    pub figure: String,
    /// For reads after a write: the shortest and the longest time since that write, in microseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after_us: Option<[u64; 2]>,
    /// If it is about the clients of one region: the name of the region.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub region: Option<String>,
    /// Its value: a share from 0 to 1, microseconds, or a count.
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
}

/// The percentiles of latencies: the end of the figure's name, and the share of operations below it.
pub const PERCENTILES: [(&str, f64); 3] = [("p50", 0.5), ("p99", 0.99), ("p999", 0.999)];

impl Figure {
    fn estimated(figure: &str, estimate: Estimate, of: u64, seeds: &[u64]) -> Self {
        Figure {
            figure: figure.to_owned(),
            after_us: None,
            region: None,
            value: estimate.value,
            low: Some(estimate.low),
            high: Some(estimate.high).filter(|high| high.is_finite()),
            of,
            seeds: seeds.to_vec(),
        }
    }

    fn counted(figure: &str, value: u64, of: u64, seeds: &[u64]) -> Self {
        Figure {
            figure: figure.to_owned(),
            after_us: None,
            region: None,
            value: value as f64,
            low: None,
            high: None,
            of,
            seeds: seeds.to_vec(),
        }
    }
}

/// All figures of a survey. If something was not measured or never happened, it has no figure.
pub fn figures(survey: &Survey) -> Vec<Figure> {
    let mut all = Vec::new();
    all.extend(reads(survey.seen(Period::Whole)));
    if survey.reads_after_faults() {
        for (period, when) in [(Period::Usual, "before"), (Period::AfterFault, "after")] {
            all.extend(reads(survey.seen(period)).into_iter().map(|figure| Figure {
                figure: format!("{}_{when}_fault", figure.figure),
                ..figure
            }));
        }
    }
    all.extend(latencies(survey, None));
    for latency in &survey.regions {
        all.extend(latencies(survey, Some(&latency.region)));
    }
    for (name, outcomes) in [("writes", &survey.writes), ("reads", &survey.reads)] {
        all.extend(without_success(name, outcomes));
    }
    all.extend(share("dropped_writes", &survey.dropped));
    if survey.has_faults() {
        all.extend(share(
            "dropped_writes_before_fault",
            &survey.usually_dropped,
        ));
    }
    all.extend(share("lost_writes_runs", &survey.lost_writes.some));
    all.extend(share("lost_writes_may_return", &survey.may_return));
    all.extend(per_run("lost_writes", "", &survey.lost_writes));
    all.extend(per_run("lost", "_us", &survey.lost_us));
    all.extend(share("outage_runs", &survey.outage_us.some));
    all.extend(per_run("outage", "_us", &survey.outage_us));
    all.extend(per_run("longest_outage", "_us", &survey.longest_outage_us));
    all.extend(share("outage_unended_runs", &survey.unended_outages));
    all.extend(per_run("longest_wait", "_us", &survey.longest_wait_us));
    for fared in &survey.promises {
        let name = format!("broken_{}", fared.promise.name());
        all.extend(share(&name, &fared.runs));
    }
    all
}

/// How stale the reads of a period were.
fn reads(seen: StaleReads<'_>) -> Vec<Figure> {
    let mut all = Vec::new();
    for (name, curve) in [
        ("missed_newest_write", seen.any_reads),
        ("missed_own_write", seen.own_reads),
    ] {
        all.extend(curve.curve().iter().map(|point| missed(name, point)));
    }
    all.extend(share("stale_reads", seen.stale));
    all.extend(share("reads_without_own_write", seen.missed_own));
    for (budget_us, old) in BUDGETS_US.into_iter().zip(seen.old) {
        all.extend(share(&format!("older_than_{}_ms", budget_us / 1000), old));
    }
    all
}

/// The shares of operations that have no latency: those that were refused, and those without an answer.
fn without_success(name: &str, outcomes: &Outcomes) -> impl Iterator<Item = Figure> {
    let all = outcomes.all();
    let ends = [
        ("refused", outcomes.refused),
        ("unanswered", outcomes.unanswered()),
    ];
    let ends = ends.into_iter().filter(move |_| all > 0);
    ends.map(move |(end, count)| Figure {
        value: count as f64 / all as f64,
        ..Figure::counted(&format!("{name}_{end}"), count, all, &[])
    })
}

fn missed(name: &str, point: &StalenessPoint) -> Figure {
    Figure {
        after_us: Some([point.from_us, point.to_us]),
        ..Figure::estimated(name, point.share, point.reads, &point.seeds)
    }
}

fn share(name: &str, share: &Proportion) -> Option<Figure> {
    let estimate = share.estimate()?;
    let seeds = share.seeds.seeds();
    Some(Figure::estimated(name, estimate, share.tests, seeds))
}

/// How long operations took: those of a region's clients, or of all clients. If something failed, also before and after
/// that.
fn latencies(survey: &Survey, region: Option<&str>) -> Vec<Figure> {
    let (mut all, mut periods) = (Vec::new(), Vec::new());
    for (name, before, after) in [
        ("write_latency", Timed::Writes, Timed::WritesAfterFault),
        ("read_latency", Timed::Reads, Timed::ReadsAfterFault),
    ] {
        let name = match region {
            Some(_) => format!("region_{name}"),
            None => name.to_owned(),
        };
        let [before, after] = [before, after].map(|timed| survey.latency(timed, region));
        let mut both = before.clone().into_owned();
        both.merge(&after);
        all.extend(percentiles(&name, &both));
        if survey.has_faults() {
            periods.extend(percentiles(&format!("{name}_before_fault"), &before));
            periods.extend(percentiles(&format!("{name}_after_fault"), &after));
        }
    }
    let all = all.into_iter().chain(periods);
    all.map(|figure| Figure {
        region: region.map(str::to_owned),
        ..figure
    })
    .collect()
}

fn percentiles(name: &str, latencies: &Latencies) -> impl Iterator<Item = Figure> {
    let count = latencies.all().len();
    PERCENTILES.into_iter().filter_map(move |(rank, share)| {
        let estimate = latencies.quantile(share)?;
        let name = format!("{name}_{rank}_us");
        Some(Figure::estimated(&name, estimate, count, &[]))
    })
}

/// The typical and the worst amount, over the runs in which it was not zero.
fn per_run(name: &str, unit: &str, of: &PerRun) -> impl Iterator<Item = Figure> {
    let (some, worst) = (of.some.hits, of.worst);
    let typical = of
        .typical()
        .map(|value| Figure::counted(&format!("{name}_typical{unit}"), value, some, &[]));
    let worst = worst.map(|worst| {
        let name = format!("{name}_worst{unit}");
        Figure::counted(&name, worst.value, some, &[worst.seed])
    });
    typical.into_iter().chain(worst)
}
