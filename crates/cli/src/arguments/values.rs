//! Parsers for the values of options. An error here says what is allowed, and [`super::errors`] adds the option and the value.
//!
//! A *promise* is a consistency guarantee. The *standard* ones are checked in every run, and the others only if a scenario asks
//! for that. A *survey* collects metrics (*figures*) over many seeds, and can be split into *shards*.

use std::fmt::Display;
use std::ops::Range;
use std::str::FromStr;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use replication::explore::SearchTarget;
use replication::promise::Promise;
use replication::scenario::limits::INTEGER_MAX;
use replication::survey::Asked;
use serde_json::Value as Json;

use text::suggestion::did_you_mean;

/// The name that `explore --promise` takes for two leaders at once, which is not a promise.
pub const TWO_LEADERS: &str = "two_leaders";
/// The name that `history --expect` takes for all promises that a history tests.
pub const ALL_PROMISES: &str = "all";
/// The most shards of a survey.
const SHARDS_MAX: u64 = 100_000;

/// The names in one `--expect`.
pub type ExpectedNames = Vec<&'static str>;

/// The value of `--precision`: how far the ends of a confidence interval may be from its value, as a share of that value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Precision(pub f64);

/// One of several equal parts of the seeds, counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shard {
    number: u64,
    total: u64,
}

impl Shard {
    /// The shard's part of the seeds.
    pub fn part_of(self, seeds: &Range<u64>) -> Range<u64> {
        let seed_count = u128::from(seeds.end - seeds.start);
        let end = |parts: u64| {
            let before = seed_count * u128::from(parts) / u128::from(self.total);
            seeds.start + before as u64
        };
        end(self.number - 1)..end(self.number)
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (number, total) = text.split_once('/').unwrap_or_default();
        match (number.parse(), total.parse()) {
            (Ok(number), Ok(total)) if (1..=total).contains(&number) && total <= SHARDS_MAX => {
                Ok(Shard { number, total })
            }
            _ => Err(format!("K/N with K from 1 to N, and N up to {SHARDS_MAX}")),
        }
    }
}

/// A whole number from 0 to `max`.
pub fn up_to<T>(max: T) -> impl Fn(&str) -> Result<T, String> + Clone
where
    T: FromStr + PartialOrd + Display + Clone,
{
    move |text| {
        let number = text.parse().ok().filter(|number| *number <= max);
        number.ok_or_else(|| format!("a whole number from 0 to {max}"))
    }
}

/// A half-open range of at most `count_max` seeds.
pub fn seed_range(count_max: u64) -> impl Fn(&str) -> Result<Range<u64>, String> + Clone {
    move |text| {
        let (from, to) = text.split_once("..").ok_or("A..B, as 0..1000")?;
        // The end is not a seed itself, so it may be one more than the largest seed.
        let from = up_to(INTEGER_MAX)(from).map_err(|what| format!("A..B where A is {what}"))?;
        let to = up_to(INTEGER_MAX + 1)(to).map_err(|what| format!("A..B where B is {what}"))?;
        match to.saturating_sub(from) {
            0 => Err("A..B with A less than B".to_owned()),
            count if count > count_max => {
                Err(format!("at most {count_max} seeds, and not {count}"))
            }
            _ => Ok(from..to),
        }
    }
}

/// Parses `POINTER=VALUE`. A value that is not JSON is a string.
pub fn change(text: &str) -> Result<(String, Json), &'static str> {
    let parts = text.split_once('=');
    let (pointer, value) = parts.ok_or("POINTER=VALUE, as /reads/policy=any")?;
    let json = serde_json::from_str(value).unwrap_or_else(|_| Json::String(value.to_owned()));
    Ok((pointer.to_owned(), json))
}

/// Parses a comma-separated list of a history's promises.
pub fn expected(text: &str) -> Result<ExpectedNames, String> {
    let allowed = [history::PROMISES, &[ALL_PROMISES]].concat();
    let names = text.trim().trim_end_matches(',').split(',').map(|given| {
        let name = given.trim().to_lowercase().replace('-', "_");
        let known = allowed.iter().copied().find(|known| *known == name);
        known.ok_or_else(|| allowed.join(", ") + &did_you_mean(&name, &allowed))
    });
    names.collect()
}

pub fn promise() -> impl TypedValueParser<Value = Promise> {
    let optional = Promise::all().filter(|promise| !promise.is_standard());
    let names =
        standard_promises().chain(optional.map(|promise| PossibleValue::new(promise.name())));
    PossibleValuesParser::new(names).map(|name| promise_of(&name))
}

/// The value of `explore --promise`: a promise that the model checker can search for, or `TWO_LEADERS`.
pub fn sought() -> impl TypedValueParser<Value = SearchTarget> {
    let searched =
        Promise::all().filter(|promise| !promise.is_standard() && promise.search().is_some());
    let extra = searched.map(Promise::name).chain([TWO_LEADERS]);
    let names = standard_promises().chain(extra.map(PossibleValue::new));
    PossibleValuesParser::new(names).map(|name| match Promise::named(&name) {
        Some(promise) => promise.into(),
        None if name == TWO_LEADERS => SearchTarget::TwoLeaders,
        // An alias of a promise's name.
        None => promise_of(&name).into(),
    })
}

/// A name that `survey --figures` takes.
pub fn figures() -> PossibleValuesParser {
    let groups = [
        "stale_reads",
        "latencies",
        "lost_writes",
        "outages",
        "promises",
    ];
    let groups = groups.map(PossibleValue::new).into_iter();
    PossibleValuesParser::new(groups.chain(standard_promises()))
}

/// The metrics that these names of `--figures` ask for. Without a name, all.
pub fn asked(figures: &[String]) -> Asked {
    let has = |name: &str| figures.is_empty() || figures.iter().any(|figure| figure == name);
    let has_promise = |promise: &Promise| {
        has("promises")
            || has(promise.name())
            || (*promise == Promise::Causal && has(CAUSAL_CONVERGENT))
    };
    Asked {
        staleness: has("stale_reads"),
        latencies: has("latencies"),
        losses: has("lost_writes"),
        outages: has("outages"),
        promises: Promise::STANDARD.into_iter().filter(has_promise).collect(),
    }
}

/// Parses a percentage. The `%` is required, because 0.5 could mean two things.
pub fn precision(text: &str) -> Result<Precision, &'static str> {
    let number = text.strip_suffix('%');
    let percent = number.and_then(|number| number.trim().parse().ok());
    let percent = percent.filter(|percent: &f64| (0.1..=50.0).contains(percent));
    let precision = percent.map(|percent| Precision(percent / 100.0));
    precision.ok_or("a percentage from 0.1% to 50%, as 10%")
}

/// What `history` calls the promise `causal` of a run.
const CAUSAL_CONVERGENT: &str = "causal_convergent";

fn standard_promises() -> impl Iterator<Item = PossibleValue> {
    Promise::STANDARD.into_iter().map(|promise| {
        let alias = (promise == Promise::Causal).then_some(CAUSAL_CONVERGENT);
        PossibleValue::new(promise.name()).aliases(alias)
    })
}

fn promise_of(name: &str) -> Promise {
    let convergent = (name == CAUSAL_CONVERGENT).then_some(Promise::Causal);
    Promise::named(name).or(convergent).expect("it is listed")
}
