//! Formats single results of a survey (statistics over many runs) as table cells, with their confidence intervals.
//!
//! A *share* is a fraction from 0 to 1. A `StalenessPoint` sums up the reads that began within some range of delays after a write.

use narration::quantity::{decimal, duration};
use replication::survey::{Estimate, PerRun, Proportion, StalenessPoint, Survey};
use text::language::joined;
use text::tr;

/// One result of one survey.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cell {
    /// The estimate, such as "3.1 %". Empty if it is not known.
    pub value: String,
    /// The 95 % confidence interval, such as "2.9 to 3.3 %".
    pub range: String,
    /// The seed of a run that is an example of the result.
    pub seed: Option<u64>,
}

impl Cell {
    /// Returns a cell without an interval or an example.
    pub(super) fn plain(value: String) -> Self {
        Cell {
            value,
            ..Cell::default()
        }
    }
}

/// Formats how long after a write the reads of a point came: "200 ms", "200 to 250 ms".
pub(super) fn read_delay(point: &StalenessPoint) -> String {
    duration_range(point.from_us, point.to_us)
}

/// Formats "200 to 250 ms", or "200 ms" if both ends round to the same.
pub(super) fn duration_range(from_us: u64, to_us: u64) -> String {
    let (from, to) = (duration(from_us), duration(to_us));
    if from == to { from } else { range(&from, &to) }
}

/// Returns the cell for the share of a point's reads that missed a write. `delay` is the formatted `read_delay`, or
/// empty if the table's row already shows it.
pub(super) fn stale_cell(point: Option<StalenessPoint>, delay: &str) -> Cell {
    let Some(point) = point else {
        return Cell::default();
    };
    let (value, range) = percent(Some(point.share));
    let outages = if point.is_mostly_outage() {
        tr!("mostly during outages")
    } else {
        ""
    };
    let mut notes = vec![range.as_str(), delay, outages];
    notes.retain(|note| !note.is_empty());
    Cell {
        value,
        range: with_commas(&notes),
        seed: point.seeds.first().copied(),
    }
}

/// Returns the cell for a count out of a total, as a percentage without an interval.
pub(super) fn fraction_cell((count, total): (u64, u64)) -> Cell {
    if total == 0 {
        return Cell::default();
    }
    let value = count as f64 / total as f64;
    // `percent` takes its precision from the interval. A made-up one, a tenth of the value wide, gives two significant digits.
    let (low, high) = (value, value + value / 10.0);
    let (percentage, _interval) = percent(Some(Estimate { value, low, high }));
    Cell::plain(percentage)
}

/// Formats how long an outage or a wait was. It says "at least 2 s" if some run ended too soon to tell.
pub(super) fn run_duration(runs: &PerRun, us: u64) -> String {
    if runs.is_lower_bound(us) {
        tr!("at least {time}", time = duration(us))
    } else {
        duration(us)
    }
}

/// Returns the cell for how often something happens.
pub fn share_cell(share: &Proportion) -> Cell {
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

/// Returns the cell for a latency in microseconds. It says "over 2 s" if clients had timed out by then.
pub(super) fn latency_cell(survey: &Survey, estimate: Option<Estimate>) -> Cell {
    let timeout_us = survey.premises.patience_us.unwrap_or_default();
    estimate.map_or_else(Cell::default, |estimate| {
        if survey.is_given_up(estimate.value as u64) {
            Cell::plain(tr!(context: "longer than", "over {time}", time = duration(timeout_us)))
        } else {
            Cell {
                value: duration(estimate.value as u64),
                range: time_range(estimate),
                seed: None,
            }
        }
    })
}

/// Formats the interval of a time: "61 to 89 ms", or "61 ms or more" if there are too few values to know an upper end.
fn time_range(Estimate { low, high, .. }: Estimate) -> String {
    let from = duration(low as u64);
    match high.is_finite().then(|| duration(high as u64)) {
        Some(to) if from == to => String::new(),
        Some(to) => range(&from, &to),
        None if low > 0.0 => tr!("{from} or more"),
        None => tr!("too few runs for a range").to_owned(),
    }
}

/// Formats a share and its interval: "3.1 %" and "2.9 to 3.3 %".
pub(super) fn percent(estimate: Option<Estimate>) -> (String, String) {
    let Some(Estimate { value, low, high }) = estimate else {
        return Default::default();
    };
    // The narrower the interval, the more decimal places: 1 gives none, 10 gives one, and so on.
    let width = (high - low).max(1e-5);
    let denominator: u64 = match width {
        0.1.. => 1,
        0.01.. => 10,
        0.001.. => 100,
        _ => 1000,
    };
    let [value, low, high] = [value, low, high].map(|share| format_percent(share, denominator));
    (value, range(&low, &high))
}

/// Formats a percentage that is shown without its interval: "22 %". It gets further decimal places until the interval is at least
/// as wide as one unit of the last digit, and the value is not rounded to 0 % or 100 %.
pub(super) fn rounded_percent(Estimate { value, low, high }: Estimate) -> String {
    let is_exact = value <= 0.0 || value >= 1.0;
    let has_enough_digits = |&denominator: &u64| {
        let interval_spans_last_digit = (high - low) * 100.0 * denominator as f64 >= 1.0;
        let is_0_or_100 = !(1..100 * denominator).contains(&percent_units(value, denominator));
        is_exact || (interval_spans_last_digit && !is_0_or_100)
    };
    let denominator = [1, 10, 100, 1000].into_iter().find(has_enough_digits);
    format_percent(value, denominator.unwrap_or(10_000))
}

/// Rounds a share to units of 1/`denominator` percent.
fn percent_units(share: f64, denominator: u64) -> u64 {
    (share * 100.0 * denominator as f64).round() as u64
}

fn format_percent(share: f64, denominator: u64) -> String {
    let units = percent_units(share, denominator);
    match denominator {
        1 => format!("{units} %"),
        _ => format!("{} %", decimal(units, denominator)),
    }
}

/// Formats "2.9 to 3.3 %". The unit is written only once if both have the same.
fn range(low: &str, high: &str) -> String {
    match (low.rsplit_once(' '), high.rsplit_once(' ')) {
        (Some((low, unit)), Some((_, high_unit))) if unit == high_unit => {
            tr!(context: "range of numbers", "{low} to {high}")
        }
        _ => tr!(context: "range of numbers", "{low} to {high}"),
    }
}

/// Joins the parts of one cell.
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
