//! The sliders above the table of the page Compare. They change the lag and the write rate of all designs (rows) at once.
//!
//! A *design* is a scenario with one choice of replication settings. A *stop* is a value that a slider can take. A *random
//! client* sends requests at a given rate, instead of following a list of steps.

use std::sync::Arc;

use narration::quantity::{decimal, duration};
use replication::primitives::delay::Delay;
use replication::scenario::{ClientWorkload, Scenario};
use serde_json::{Value as Json, json};
use text::tr;

use super::{DesignRow, DesignTable, has_lag};

/// The stops of the slider for the lag, in milliseconds.
const LAGS_MS: &[u32] = &[
    0, 1, 2, 5, 10, 20, 30, 40, 50, 60, 80, 100, 120, 160, 200, 250, 300, 400, 500, 800, 1000,
    2000, 5000, 10_000, 30_000, 60_000,
];
/// The stops of the slider for the traffic, in writes a second.
const WRITES_PER_S: &[u32] = &[1, 2, 4, 8, 12, 20, 40, 80, 120, 200, 400];

/// A slider that changes all designs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EnvironmentSlider {
    /// The replication lag of the designs that have leaders.
    Lag,
    /// How much all random clients write together.
    Writes,
}

impl EnvironmentSlider {
    /// All sliders, in the order of the page.
    pub const ALL: [EnvironmentSlider; 2] = [EnvironmentSlider::Lag, EnvironmentSlider::Writes];

    /// The slider's label.
    pub fn name(self) -> &'static str {
        match self {
            EnvironmentSlider::Lag => tr!("Lag"),
            EnvironmentSlider::Writes => tr!("Writes a second"),
        }
    }

    /// The explanation to show if the slider applies to no design.
    pub fn unavailable_reason(self) -> &'static str {
        match self {
            EnvironmentSlider::Lag => tr!("Lag applies only to designs with a leader"),
            EnvironmentSlider::Writes => tr!("The story decides who writes when"),
        }
    }

    /// The index of the last stop.
    pub fn last_stop(self) -> usize {
        self.stops().len() - 1
    }

    fn stops(self) -> &'static [u32] {
        match self {
            EnvironmentSlider::Lag => LAGS_MS,
            EnvironmentSlider::Writes => WRITES_PER_S,
        }
    }

    /// The slider's value in a design, if the design has one.
    fn value_in(self, design: &Scenario) -> Option<f64> {
        match self {
            EnvironmentSlider::Lag => match design.settings.network.replication {
                Delay::LogNormal { median_ms: ms, .. } | Delay::Constant { ms } => {
                    has_lag(design).then_some(ms)
                }
                _ => None,
            },
            EnvironmentSlider::Writes => {
                let rates = random_writes(design).map(|(_, per_s)| per_s);
                rates.reduce(|sum, per_s| sum + per_s)
            }
        }
    }

    /// The design with this value. `None` if the design has no such value, or has this one already.
    fn with_value(self, design: &Scenario, value: f64) -> Option<Arc<Scenario>> {
        let old = self.value_in(design).filter(|old| *old != value)?;
        let changes = match self {
            EnvironmentSlider::Lag => vec![("/network/replication_lag_ms".to_owned(), value)],
            // Each client keeps its share of the writes.
            EnvironmentSlider::Writes => {
                let even_share = 1.0 / random_writes(design).count() as f64;
                let rates = random_writes(design).map(|(client, per_s)| {
                    let share = if old > 0.0 { per_s / old } else { even_share };
                    let pointer = format!("/clients/{client}/random/writes_per_s");
                    (pointer, share * value)
                });
                rates.collect()
            }
        };
        let changes = changes
            .iter()
            .map(|(pointer, value)| (pointer.as_str(), json_number(*value)));
        design.with_all(changes).ok().map(Arc::new)
    }
}

impl DesignTable {
    /// The index of a slider's current stop, and its value as text. `None` if no design has such a value.
    pub fn slider_position(&self, slider: EnvironmentSlider) -> Option<(usize, String)> {
        let value = self
            .rows_from_current()
            .find_map(|row| slider.value_in(&row.settings))?;
        let label = match slider {
            EnvironmentSlider::Lag => duration((value * 1000.0).round() as u64),
            // With one decimal place.
            EnvironmentSlider::Writes => decimal((value * 10.0).round() as u64, 10),
        };
        // The rates of the clients are rounded, so their sum may be a little above its stop.
        let below = |stop: &u32| f64::from(*stop) < value - 0.05;
        let stop = slider
            .stops()
            .partition_point(below)
            .min(slider.last_stop());
        Some((stop, label))
    }

    /// Moves a slider to one of its stops. The rows that this changes start again.
    pub fn move_slider(&mut self, slider: EnvironmentSlider, stop: usize) {
        let value = slider.stops()[stop.min(slider.last_stop())].into();
        let changed = self
            .rows_from_current()
            .find_map(|row| slider.with_value(&row.settings, value));
        if let Some(changed) = changed {
            self.is_edited = true;
            self.adopt_environment_of(&changed);
        }
    }

    /// All rows, beginning with the current one.
    fn rows_from_current(&self) -> impl Iterator<Item = &DesignRow> {
        self.rows.get(self.current).into_iter().chain(&self.rows)
    }
}

/// The index of each random client, and its writes per second.
fn random_writes(design: &Scenario) -> impl Iterator<Item = (usize, f64)> {
    let clients = design.clients.iter().zip(&design.settings.rates);
    let random = clients.enumerate();
    let random =
        random.filter(|(_, (plan, _))| matches!(plan.workload, ClientWorkload::Random { .. }));
    random.map(|(client, (_, rates))| (client, rates.writes_per_s))
}

/// A number as people write it in a file: with at most three decimals, and with none if it is whole.
fn json_number(value: f64) -> Json {
    match (value * 1000.0).round() as u64 {
        thousandths if thousandths.is_multiple_of(1000) => json!(thousandths / 1000),
        thousandths => json!(thousandths as f64 / 1000.0),
    }
}
