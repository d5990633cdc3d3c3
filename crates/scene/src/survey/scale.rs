//! The scales of charts. A place on a scale is in percent of its length, so a chart fits any width.

use narration::quantity::{decimal, duration};

/// A labelled place on a scale.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick {
    /// Where it is, in percent.
    pub at: f64,
    /// "200 ms".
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
    top: f64,
}

impl Linear {
    /// The shortest scale that has room for these values.
    pub fn around(unit: Unit, values: impl Iterator<Item = f64>) -> Self {
        let (least, most) = match unit {
            Unit::Share => (0.01, 1.0),
            Unit::Microseconds => (1e3, 1e10),
        };
        let highest = values.fold(0.0, f64::max);
        let decades = std::iter::successors(Some(least), |decade| Some(decade * 10.0));
        let rounds = decades.flat_map(|decade| [1.0, 2.0, 3.0, 4.0, 6.0].map(|it| it * decade));
        let mut rounds = rounds.take_while(|round| *round < most);
        let top = rounds.find(|round| *round >= highest).unwrap_or(most);
        Linear { unit, top }
    }

    /// The place of a value. Larger ones than the scale has are at its end.
    pub fn at(&self, value: f64) -> f64 {
        (value / self.top).min(1.0) * 100.0
    }

    /// The value at this place, in words.
    pub fn label(&self, at: f64) -> String {
        match self.unit {
            _ if at == 0.0 => "0".to_owned(),
            Unit::Share => format!("{} %", decimal((self.top * at * 10.0).round() as u64, 10)),
            Unit::Microseconds => duration((self.top * at / 100.0) as u64),
        }
    }

    pub fn ticks(&self) -> Vec<Tick> {
        let tick = |at| Tick {
            at,
            label: self.label(at),
        };
        [0.0, 50.0, 100.0].map(tick).into()
    }
}

/// A logarithmic scale of time, of at least one decade.
pub(super) struct Logarithmic {
    from: f64,
    to: f64,
}

impl Logarithmic {
    pub fn between(from_us: u64, to_us: u64) -> Self {
        let from = (from_us.max(1) as f64).log10();
        let to = (to_us.max(1) as f64).log10().max(from + 1.0);
        Logarithmic { from, to }
    }

    pub fn at(&self, us: u64) -> f64 {
        ((us.max(1) as f64).log10() - self.from) / (self.to - self.from) * 100.0
    }

    /// A tick for each decade, or for every second one if their labels would touch.
    pub fn ticks(&self) -> Vec<Tick> {
        let decades = (0..10).map(|power| 10_u64.pow(power));
        let ticks = decades.map(|us| Tick {
            at: self.at(us),
            label: duration(us),
        });
        let ticks = ticks.filter(|tick| (0.0..=100.0).contains(&tick.at));
        let step = if self.to - self.from > 4.0 { 2 } else { 1 };
        ticks.step_by(step).collect()
    }
}
