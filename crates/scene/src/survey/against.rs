//! What one choice gives, and what it costs, compared with another.

use narration::quantity::{duration, listed};
use replication::survey::{Estimate, Period, Proportion, Staleness, Survey, Timed};
use text::language::{joined, name};
use text::{msg, tr};

use super::{lasted, percent};

/// A quantity that is better if it is smaller.
struct Quantity {
    /// Its value in the first survey. The second survey helps to choose a moment that both have. The region is that of the
    /// clients.
    of: fn(&Survey, &Survey, Option<&str>) -> Option<Estimate>,
    /// What there is less or more of: "fewer reads miss anybody’s write", "more reads miss anybody’s write".
    words: [&'static str; 2],
    /// Whether it is about reads after a write. Then the sentence names the moment.
    has_moment: bool,
    /// Whether each region has a value of its own.
    has_regions: bool,
    /// The value as text: "3.1 %".
    written: fn(&Survey, Estimate) -> String,
}

/// The share of stale reads at the same time after a write in both surveys. It would be unfair to compare all reads:
/// during an outage, for instance, there is nothing new to miss.
fn at_one_moment(survey: &Survey, beside: &Survey) -> Option<Estimate> {
    let seen = survey.seen(period(survey, beside));
    match moment(survey, beside) {
        Some(us) => seen.any_reads.at(us).map(|point| point.share),
        None => seen.stale.estimate(),
    }
}

/// Usual reads are compared if both surveys have some, and if any of them is stale.
fn period(one: &Survey, other: &Survey) -> Period {
    let usual = [one, other].map(|survey| survey.seen(Period::Usual).stale);
    if usual.iter().all(|stale| stale.tests > 0) && usual.iter().any(|stale| stale.hits > 0) {
        Period::Usual
    } else {
        Period::Whole
    }
}

fn moment(one: &Survey, other: &Survey) -> Option<u64> {
    Staleness::moment_of_all(&[one, other].map(|survey| survey.seen(period(one, other)).any_reads))
}

/// By which part of its value a quantity must change to count as better or worse.
const WORTH_SAYING: f64 = 0.1;

/// How many of the quantities depend on how long the runs are.
const OF_LENGTH: usize = 2;

/// The first ones depend on how long the runs are.
const QUANTITIES: [Quantity; 11] = [
    Quantity {
        of: |survey, _, _| survey.failed_writes.estimate(),
        words: [msg!("fewer writes fail"), msg!("more writes fail")],
        has_moment: false,
        has_regions: false,
        written: share,
    },
    Quantity {
        of: |survey, _, _| survey.failed_reads.estimate(),
        words: [msg!("fewer reads fail"), msg!("more reads fail")],
        has_moment: false,
        has_regions: false,
        written: share,
    },
    Quantity {
        of: |survey, beside, _| at_one_moment(survey, beside),
        words: [
            msg!("fewer reads miss anybody’s write"),
            msg!("more reads miss anybody’s write"),
        ],
        has_moment: true,
        has_regions: false,
        written: share,
    },
    Quantity {
        of: |survey, _, _| survey.lost_writes.some.estimate(),
        words: [
            msg!("fewer runs lose a write after “done”"),
            msg!("more runs lose a write after “done”"),
        ],
        has_moment: false,
        has_regions: false,
        written: share,
    },
    Quantity {
        of: |survey, beside, _| match survey.usually_dropped.hits + beside.usually_dropped.hits {
            0 => survey.dropped.estimate(),
            _ => survey.usually_dropped.estimate(),
        },
        words: [
            msg!("fewer writes are dropped in conflicts"),
            msg!("more writes are dropped in conflicts"),
        ],
        has_moment: false,
        has_regions: false,
        written: share,
    },
    Quantity {
        of: |survey, _, region| survey.latency(Timed::Writes, region).quantile(0.5),
        words: [msg!("writes are faster"), msg!("writes take longer")],
        has_moment: false,
        has_regions: true,
        written: time,
    },
    Quantity {
        of: |survey, beside, region| {
            let failed = [&survey.failed_writes, &beside.failed_writes];
            let median = survey
                .latency(Timed::WritesAfterFault, region)
                .quantile(0.5);
            median.filter(|_| fail_alike(failed))
        },
        words: [
            msg!("writes are faster once something has failed"),
            msg!("writes take longer once something has failed"),
        ],
        has_moment: false,
        has_regions: true,
        written: time,
    },
    Quantity {
        of: |survey, _, region| survey.latency(Timed::Reads, region).quantile(0.5),
        words: [msg!("reads are faster"), msg!("reads take longer")],
        has_moment: false,
        has_regions: true,
        written: time,
    },
    Quantity {
        of: |survey, beside, region| {
            let failed = [&survey.failed_reads, &beside.failed_reads];
            let median = survey.latency(Timed::ReadsAfterFault, region).quantile(0.5);
            median.filter(|_| fail_alike(failed))
        },
        words: [
            msg!("reads are faster once something has failed"),
            msg!("reads take longer once something has failed"),
        ],
        has_moment: false,
        has_regions: true,
        written: time,
    },
    Quantity {
        of: |survey, _, _| {
            let outage = survey.longest_outage_us.quantile(0.5)?;
            // If the runs ended too soon, nobody knows how long it would have lasted.
            let is_open = survey.longest_outage_us.is_at_least(outage.value as u64);
            let high = if is_open { f64::INFINITY } else { outage.high };
            Some(Estimate { high, ..outage })
        },
        words: [msg!("outages are shorter"), msg!("outages are longer")],
        has_moment: false,
        has_regions: false,
        written: |survey, us| lasted(&survey.longest_outage_us, us.value as u64),
    },
    Quantity {
        // Without any outage, none lasts until the end.
        of: |survey, _, _| {
            let unended = survey.unended_outages.estimate();
            unended.or_else(|| survey.outage_us.some.estimate())
        },
        words: [
            msg!("fewer outages last until the run ends"),
            msg!("more outages last until the run ends"),
        ],
        has_moment: false,
        has_regions: false,
        written: share,
    },
];

/// Whether about as many operations fail in both surveys. If not, their latencies after a fault can't be compared: a system
/// that refuses a whole region is not faster because only the requests of the others are left.
fn fail_alike(failed: [&Proportion; 2]) -> bool {
    let [one, other] = failed.map(|failed| failed.hits as f64 / failed.tests.max(1) as f64);
    (one - other).abs() < 0.05
}

fn share(_: &Survey, share: Estimate) -> String {
    percent(Some(share)).0
}

fn time(_: &Survey, us: Estimate) -> String {
    duration(us.value as u64)
}

/// What is worse and what is better with the second settings than with the first. Only certain differences count, so
/// the list may be empty. It only says "It is better" if nothing is worse. `is_as_long` says whether the runs of both are
/// equally long.
pub fn against(first: &Survey, second: &Survey, is_as_long: bool) -> Vec<String> {
    let mut sides = [Vec::new(), Vec::new()];
    let regions = Survey::regions_of(&[first, second]);
    for quantity in &QUANTITIES[if is_as_long { 0 } else { OF_LENGTH }..] {
        let regions = if quantity.has_regions {
            &regions[..]
        } else {
            &[None]
        };
        let mut values = [Vec::new(), Vec::new()];
        for region in regions.iter().copied() {
            let (Some(one), Some(other)) = (
                (quantity.of)(first, second, region),
                (quantity.of)(second, first, region),
            ) else {
                continue;
            };
            // Their confidence intervals do not overlap.
            let side = match () {
                () if (one.value - other.value).abs() < WORTH_SAYING * one.value => continue,
                () if other.high < one.low => 0,
                () if other.low > one.high => 1,
                () => continue,
            };
            let now = (quantity.written)(second, other);
            let before = (quantity.written)(first, one);
            if now != before {
                let change = tr!(context: "two numbers", "{now}, not {before}");
                values[side].push(match region {
                    Some(region) => tr!("from {region}: {change}", region = name(region)),
                    None => change,
                });
            }
        }
        let moment = moment(first, second).filter(|_| quantity.has_moment);

        for ((side, words), values) in sides.iter_mut().zip(quantity.words).zip(values) {
            if !values.is_empty() {
                let finding = match moment.map(duration) {
                    Some(time) => tr!(
                        "{reads_miss_a_write} {time} after it",
                        reads_miss_a_write = tr(words)
                    ),
                    None => tr(words).to_owned(),
                };
                let numbers = joined(&values, &|a, b| tr!("{a}; {b}"));
                side.push(tr!("{finding} ({numbers})"));
            }
        }
    }
    let [gives, costs] = sides.map(|side| listed(&side));
    match (gives.is_empty(), costs.is_empty()) {
        (true, true) => Vec::new(),
        (false, true) => vec![tr!("It is better: {gives}.")],
        (true, false) => vec![tr!("It is worse: {costs}.")],
        (false, false) => vec![tr!("It is worse: {costs}."), tr!("But {gives}.")],
    }
}
