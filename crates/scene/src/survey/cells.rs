//! Single results as text, with their ranges.

use narration::quantity::{decimal, duration};
use replication::survey::{Estimate, PerRun, Proportion, StalenessPoint, Survey};
use text::language::joined;
use text::tr;

/// One result of one of the settings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cell {
    /// "3.1 %". Empty if that is not known.
    pub value: String,
    /// The range of the true value, with 95 % confidence: "2.9 to 3.3 %".
    pub range: String,
    /// The seed of a run that shows it.
    pub seed: Option<u64>,
}

impl Cell {
    /// A value without a range or an example.
    pub(super) fn plain(value: String) -> Self {
        Cell {
            value,
            ..Cell::default()
        }
    }
}

/// How long after the write: "200 ms", "200 to 250 ms".
pub(super) fn after(point: &StalenessPoint) -> String {
    between(point.from_us, point.to_us)
}

/// "200 to 250 ms", or "200 ms" if both are written alike.
pub(super) fn between(from_us: u64, to_us: u64) -> String {
    let (from, to) = (duration(from_us), duration(to_us));
    if from == to { from } else { range(&from, &to) }
}

/// How many of these reads missed a write. Unless the row already says it, also when the reads came.
pub(super) fn missed(point: Option<StalenessPoint>, when: &str) -> Cell {
    let Some(point) = point else {
        return Cell::default();
    };
    let (value, range) = percent(Some(point.share));
    let outages = if point.is_of_outages() {
        tr!("mostly during outages")
    } else {
        ""
    };
    let range = [&range, when, outages]
        .into_iter()
        .filter(|it| !it.is_empty());
    Cell {
        value,
        range: with_commas(&range.collect::<Vec<&str>>()),
        seed: point.seeds.first().copied(),
    }
}

/// A part of the operations.
pub(super) fn part((count, all): (u64, u64)) -> Cell {
    if all == 0 {
        return Cell::default();
    }
    let value = count as f64 / all as f64;
    // Two significant digits.
    let (low, high) = (value, value + value / 10.0);
    Cell::plain(percent(Some(Estimate { value, low, high })).0)
}

/// How long an outage or a wait was: "at least 2 s" if some run ended too soon to tell.
pub(super) fn lasted(runs: &PerRun, us: u64) -> String {
    if runs.is_at_least(us) {
        tr!("at least {time}", time = duration(us))
    } else {
        duration(us)
    }
}

/// How often something happens.
pub fn share(share: &Proportion) -> Cell {
    let Some(estimate) = share.estimate() else {
        return Cell::default();
    };
    let (value, range) = percent(Some(estimate));
    Cell {
        value,
        range,
        seed: share.seeds.seeds().first().copied(),
    }
}

/// A time that was estimated in microseconds: "over 2 s" if clients had given up by then.
pub(super) fn time(survey: &Survey, estimate: Option<Estimate>) -> Cell {
    let patience_us = survey.premises.patience_us.unwrap_or_default();
    estimate.map_or_else(Cell::default, |estimate| {
        if survey.is_given_up(estimate.value as u64) {
            Cell::plain(tr!(context: "longer than", "over {time}", time = duration(patience_us)))
        } else {
            Cell {
                value: duration(estimate.value as u64),
                range: time_range(estimate),
                seed: None,
            }
        }
    })
}

/// "61 to 89 ms", or "61 ms or more" if there are too few values to know an upper end.
fn time_range(Estimate { low, high, .. }: Estimate) -> String {
    let from = duration(low as u64);
    match high.is_finite().then(|| duration(high as u64)) {
        Some(to) if from == to => String::new(),
        Some(to) => range(&from, &to),
        None if low > 0.0 => tr!("{from} or more"),
        None => tr!("too few runs for a range").to_owned(),
    }
}

/// "3.1 %", and "2.9 to 3.3 %".
pub(super) fn percent(estimate: Option<Estimate>) -> (String, String) {
    let Some(Estimate { value, low, high }) = estimate else {
        return Default::default();
    };
    // Two significant digits, or as many as the range has.
    let width = (high - low).max(1e-5);
    let written = |share: f64| {
        let of: u64 = match width {
            0.1.. => 1,
            0.01.. => 10,
            0.001.. => 100,
            _ => 1000,
        };
        let parts = (share * 100.0 * of as f64).round() as u64;
        match of {
            1 => format!("{parts} %"),
            _ => format!("{} %", decimal(parts, of)),
        }
    };
    (written(value), range(&written(low), &written(high)))
}

/// A percentage that stands without its range: "22 %". It has a decimal place only if the range is narrower than one unit of the
/// place before, or if it would otherwise read as 0 % or 100 %.
pub(super) fn rounded_percent(Estimate { value, low, high }: Estimate) -> String {
    let parts = |of: u64| (value * 100.0 * of as f64).round() as u64;
    let is_exact = value <= 0.0 || value >= 1.0;
    let is_enough = |of: &u64| {
        let is_last_sure_place = (high - low) * 100.0 * *of as f64 >= 1.0;
        is_exact || is_last_sure_place && (1..100 * of).contains(&parts(*of))
    };
    match [1, 10, 100, 1000]
        .into_iter()
        .find(is_enough)
        .unwrap_or(10_000)
    {
        1 => format!("{} %", parts(1)),
        of => format!("{} %", decimal(parts(of), of)),
    }
}

/// "2.9 to 3.3 %". The unit is written only once if both have the same.
fn range(low: &str, high: &str) -> String {
    match (low.rsplit_once(' '), high.rsplit_once(' ')) {
        (Some((low, unit)), Some((_, other))) if unit == other => {
            tr!(context: "range of numbers", "{low} to {high}")
        }
        _ => tr!(context: "range of numbers", "{low} to {high}"),
    }
}

/// The parts of one cell.
pub(super) fn with_commas<T: AsRef<str>>(parts: &[T]) -> String {
    joined(parts, &|a, b| tr!("{a}, {b}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_percentage_without_its_range_has_only_the_digits_that_the_range_supports() {
        for (value, low, high, written) in [
            (0.8105, 0.757, 0.854, "81 %"),
            (0.2243, 0.217, 0.232, "22 %"),
            (0.0354, 0.033, 0.038, "3.5 %"),
            (0.03542, 0.0351, 0.0357, "3.54 %"),
            (0.0012, 0.0002, 0.02, "0.1 %"),
            (0.9988, 0.98, 0.9998, "99.9 %"),
            (1.0, 0.996, 1.0, "100 %"),
        ] {
            assert_eq!(rounded_percent(Estimate { value, low, high }), written);
        }
    }

    #[test]
    fn a_range_without_an_upper_end_says_so() {
        let of = |low, high| {
            time_range(Estimate {
                value: 8e4,
                low,
                high,
            })
        };
        assert_eq!(of(6e4, 9e4), "60 to 90 ms");
        assert_eq!(of(6e4, f64::INFINITY), "60 ms or more");
        assert_eq!(of(0.0, f64::INFINITY), "too few runs for a range");
    }
}
