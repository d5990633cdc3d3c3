//! Compares the surveys (statistics over many runs) of two designs, and says in sentences what is better and what is worse.
//!
//! A *design* is a scenario that is compared with another. Its values are `Estimate`s, with a confidence interval from `low` to
//! `high`.

use narration::quantity::{duration, listed};
use replication::survey::{Estimate, LatencyKind, Period, Proportion, Staleness, Survey};
use text::language::{joined, tr_name};
use text::{msg, tr};

use super::cells::{percent, run_duration};

/// The least relative change of a metric that counts as better or worse.
const CHANGE_MIN: f64 = 0.1;

/// A metric for which less is better.
struct Metric {
    /// Takes `(survey, other, region)`, and returns the value in `survey` for the clients of `region` (`None`: all clients).
    /// `other` is the survey that it is compared with, so that both can measure the same thing.
    estimate: fn(&Survey, &Survey, Option<&str>) -> Option<Estimate>,
    /// The phrase for a lower value, and that for a higher one.
    phrases: [&'static str; 2],
    scope: Scope,
    /// Formats a value of a survey.
    format: fn(&Survey, Estimate) -> String,
}

/// What a metric's value refers to.
enum Scope {
    /// One value for a survey.
    Overall,
    /// One value, which depends on how long the runs are.
    WholeRuns,
    /// The value for reads at a certain delay after a write. The sentence names that delay.
    ReadDelay,
    /// A value for each region with clients.
    PerRegion,
}

/// Returns sentences about what is worse and what is better in `second` than in `first`. Only statistically significant differences
/// count, so there may be none. They only say "It is better" if nothing is worse.
pub fn compare_surveys(
    first: &Survey,
    second: &Survey,
    are_runs_equally_long: bool,
) -> Vec<String> {
    let (mut improvements, mut regressions) = (Vec::new(), Vec::new());
    let all_regions = Survey::regions_of(&[first, second]);
    for metric in &METRICS {
        let regions = match metric.scope {
            Scope::WholeRuns if !are_runs_equally_long => continue,
            Scope::PerRegion => &all_regions[..],
            _ => &[None],
        };
        let (mut lower, mut higher) = (Vec::new(), Vec::new());
        for &region in regions {
            let (Some(old), Some(new)) = (
                (metric.estimate)(first, second, region),
                (metric.estimate)(second, first, region),
            ) else {
                continue;
            };
            if (old.value - new.value).abs() < CHANGE_MIN * old.value {
                continue;
            }
            // A difference is significant if the confidence intervals don't overlap.
            let changes = if new.high < old.low {
                &mut lower
            } else if new.low > old.high {
                &mut higher
            } else {
                continue;
            };
            let (now, before) = ((metric.format)(second, new), (metric.format)(first, old));
            if now != before {
                let change = tr!(context: "two numbers", "{now}, not {before}");
                changes.push(match region {
                    Some(region) => tr!("from {region}: {change}", region = tr_name(region)),
                    None => change,
                });
            }
        }
        let delay_us = match metric.scope {
            Scope::ReadDelay => common_read_delay_us(first, second),
            _ => None,
        };
        let [if_lower, if_higher] = metric.phrases;
        improvements.extend(describe_changes(if_lower, delay_us, &lower));
        regressions.extend(describe_changes(if_higher, delay_us, &higher));
    }
    // Each list as one phrase, which is empty for an empty list.
    let (gives, costs) = (listed(&improvements), listed(&regressions));
    match (gives.as_str(), costs.as_str()) {
        ("", "") => Vec::new(),
        (_, "") => vec![tr!("It is better: {gives}.")],
        ("", _) => vec![tr!("It is worse: {costs}.")],
        _ => vec![tr!("It is worse: {costs}."), tr!("But {gives}.")],
    }
}

/// Returns a phrase with its numbers, such as "writes are faster (2 ms, not 9 ms)", or `None` if there are no `changes`.
fn describe_changes(
    phrase: &'static str,
    delay_us: Option<u64>,
    changes: &[String],
) -> Option<String> {
    if changes.is_empty() {
        return None;
    }
    let finding = match delay_us.map(duration) {
        Some(time) => tr!(
            "{reads_miss_a_write} {time} after it",
            reads_miss_a_write = tr(phrase)
        ),
        None => tr(phrase).to_owned(),
    };
    let numbers = joined(changes, &|a, b| tr!("{a}; {b}"));
    Some(tr!("{finding} ({numbers})"))
}

const METRICS: [Metric; 11] = [
    Metric {
        estimate: |survey, _, _| survey.failed_writes.estimate(),
        phrases: [msg!("fewer writes fail"), msg!("more writes fail")],
        scope: Scope::WholeRuns,
        format: format_share,
    },
    Metric {
        estimate: |survey, _, _| survey.failed_reads.estimate(),
        phrases: [msg!("fewer reads fail"), msg!("more reads fail")],
        scope: Scope::WholeRuns,
        format: format_share,
    },
    Metric {
        estimate: |survey, other, _| stale_share(survey, other),
        phrases: [
            msg!("fewer reads miss anybody’s write"),
            msg!("more reads miss anybody’s write"),
        ],
        scope: Scope::ReadDelay,
        format: format_share,
    },
    Metric {
        estimate: |survey, _, _| survey.lost_writes.some.estimate(),
        phrases: [
            msg!("fewer runs lose a write after “done”"),
            msg!("more runs lose a write after “done”"),
        ],
        scope: Scope::Overall,
        format: format_share,
    },
    Metric {
        // The writes that were dropped before the first fault, or in whole runs if neither survey has any of those.
        estimate: |survey, other, _| match survey.usually_dropped.hits + other.usually_dropped.hits
        {
            0 => survey.dropped.estimate(),
            _ => survey.usually_dropped.estimate(),
        },
        phrases: [
            msg!("fewer writes are dropped in conflicts"),
            msg!("more writes are dropped in conflicts"),
        ],
        scope: Scope::Overall,
        format: format_share,
    },
    Metric {
        estimate: |survey, _, region| survey.latency(LatencyKind::Writes, region).quantile(0.5),
        phrases: [msg!("writes are faster"), msg!("writes take longer")],
        scope: Scope::PerRegion,
        format: format_time,
    },
    Metric {
        estimate: |survey, other, region| {
            let failed = [&survey.failed_writes, &other.failed_writes];
            let median = survey
                .latency(LatencyKind::WritesAfterFault, region)
                .quantile(0.5)?;
            fail_alike(failed).then_some(median)
        },
        phrases: [
            msg!("writes are faster once something has failed"),
            msg!("writes take longer once something has failed"),
        ],
        scope: Scope::PerRegion,
        format: format_time,
    },
    Metric {
        estimate: |survey, _, region| survey.latency(LatencyKind::Reads, region).quantile(0.5),
        phrases: [msg!("reads are faster"), msg!("reads take longer")],
        scope: Scope::PerRegion,
        format: format_time,
    },
    Metric {
        estimate: |survey, other, region| {
            let failed = [&survey.failed_reads, &other.failed_reads];
            let median = survey
                .latency(LatencyKind::ReadsAfterFault, region)
                .quantile(0.5)?;
            fail_alike(failed).then_some(median)
        },
        phrases: [
            msg!("reads are faster once something has failed"),
            msg!("reads take longer once something has failed"),
        ],
        scope: Scope::PerRegion,
        format: format_time,
    },
    Metric {
        estimate: |survey, _, _| {
            let outage = survey.longest_outage_us.quantile(0.5)?;
            // If the runs ended too soon, nobody knows how long it would have run_duration.
            let is_unended = survey.longest_outage_us.is_lower_bound(outage.value as u64);
            let high = if is_unended {
                f64::INFINITY
            } else {
                outage.high
            };
            Some(Estimate { high, ..outage })
        },
        phrases: [msg!("outages are shorter"), msg!("outages are longer")],
        scope: Scope::Overall,
        format: |survey, us| run_duration(&survey.longest_outage_us, us.value as u64),
    },
    Metric {
        // Without any outage, none lasts until the end.
        estimate: |survey, _, _| {
            let unended = survey.unended_outages.estimate();
            unended.or_else(|| survey.outage_us.some.estimate())
        },
        phrases: [
            msg!("fewer outages last until the run ends"),
            msg!("more outages last until the run ends"),
        ],
        scope: Scope::Overall,
        format: format_share,
    },
];

/// Returns the share of stale reads at a delay after a write that both surveys have. It would be unfair to compare all reads:
/// during an outage, for instance, there is nothing new to miss.
fn stale_share(survey: &Survey, other: &Survey) -> Option<Estimate> {
    let reads = survey.stale_reads_in(common_period(survey, other));
    match common_read_delay_us(survey, other) {
        Some(us) => reads.any_reads.at(us).map(|point| point.share),
        None => reads.stale.estimate(),
    }
}

/// The reads before the first fault are compared if both surveys have some, and if any of them is stale.
fn common_period(a: &Survey, b: &Survey) -> Period {
    let usual = [a, b].map(|survey| survey.stale_reads_in(Period::Usual).stale);
    if usual.iter().all(|stale| stale.tests > 0) && usual.iter().any(|stale| stale.hits > 0) {
        Period::Usual
    } else {
        Period::Whole
    }
}

fn common_read_delay_us(a: &Survey, b: &Survey) -> Option<u64> {
    Staleness::common_moment(
        &[a, b].map(|survey| survey.stale_reads_in(common_period(a, b)).any_reads),
    )
}

/// Whether about as many operations fail in both surveys. If not, their latencies after a fault can't be compared: a system
/// that refuses a whole region is not faster because only the requests of the others are left.
fn fail_alike(failed: [&Proportion; 2]) -> bool {
    let [a, b] = failed.map(|failed| failed.hits as f64 / failed.tests.max(1) as f64);
    (a - b).abs() < 0.05
}

fn format_share(_: &Survey, share: Estimate) -> String {
    percent(Some(share)).0
}

fn format_time(_: &Survey, us: Estimate) -> String {
    duration(us.value as u64)
}
