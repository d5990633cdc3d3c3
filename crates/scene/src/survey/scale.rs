//! The linear and logarithmic scales of the survey's charts.
//!
//! A position on a scale is in percent of its length, so a chart fits any width.

use narration::quantity::{decimal, duration};

/// A labelled position on a scale.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick {
    /// The position, in percent.
    pub position: f64,
    /// The label, such as "200 ms".
    pub label: String,
}

/// What a linear scale measures.
#[derive(Clone, Copy)]
pub(super) enum Unit {
    /// From 0 to 1.
    Share,
    Microseconds,
}

/// A scale from zero to a round number.
pub(super) struct Linear {
    unit: Unit,
    max: f64,
}

impl Linear {
    /// Returns the shortest scale that has room for these values.
    pub fn covering(unit: Unit, values: impl Iterator<Item = f64>) -> Self {
        // The limits of the scale's end: 1 % to 100 %, or 1 ms to 10,000 s.
        let (smallest, largest) = match unit {
            Unit::Share => (0.01, 1.0),
            Unit::Microseconds => (1e3, 1e10),
        };
        let highest = values.fold(0.0, f64::max);
        let decades = std::iter::successors(Some(smallest), |decade| Some(decade * 10.0));
        let round_numbers =
            decades.flat_map(|decade| [1.0, 2.0, 3.0, 4.0, 6.0].map(|digit| digit * decade));
        let mut round_numbers = round_numbers.take_while(|number| *number < largest);
        let max = round_numbers
            .find(|number| *number >= highest)
            .unwrap_or(largest);
        Linear { unit, max }
    }

    /// Returns the position of a value. Values beyond the scale are at its end.
    pub fn position(&self, value: f64) -> f64 {
        (value / self.max).min(1.0) * 100.0
    }

    /// Formats the value at a position.
    pub fn label(&self, position: f64) -> String {
        match self.unit {
            _ if position == 0.0 => "0".to_owned(),
            // `max * position` is the value in percent. It is rounded to tenths.
            Unit::Share => format!(
                "{} %",
                decimal((self.max * position * 10.0).round() as u64, 10)
            ),
            Unit::Microseconds => duration((self.max * position / 100.0) as u64),
        }
    }

    pub fn ticks(&self) -> Vec<Tick> {
        let tick = |position| Tick {
            position,
            label: self.label(position),
        };
        [0.0, 50.0, 100.0].map(tick).into()
    }
}

/// A logarithmic scale of time, of at least one decade.
pub(super) struct Logarithmic {
    /// The decimal logarithms of both ends, in microseconds.
    log_min: f64,
    log_max: f64,
}

impl Logarithmic {
    pub fn between(from_us: u64, to_us: u64) -> Self {
        let log_min = (from_us.max(1) as f64).log10();
        let log_max = (to_us.max(1) as f64).log10().max(log_min + 1.0);
        Logarithmic { log_min, log_max }
    }

    pub fn position(&self, us: u64) -> f64 {
        ((us.max(1) as f64).log10() - self.log_min) / (self.log_max - self.log_min) * 100.0
    }

    /// Returns a tick for each decade, or for every second one if their labels would touch.
    pub fn ticks(&self) -> Vec<Tick> {
        let decades = (0..10).map(|power| 10_u64.pow(power));
        let ticks = decades.map(|us| Tick {
            position: self.position(us),
            label: duration(us),
        });
        let ticks = ticks.filter(|tick| (0.0..=100.0).contains(&tick.position));
        let decade_count = self.log_max - self.log_min;
        let step = if decade_count > 4.0 { 2 } else { 1 };
        ticks.step_by(step).collect()
    }
}
