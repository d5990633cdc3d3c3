//! The two axes of the heat map, and the scenario for each of its cells.
//!
//! The rows are values of W, the number of copies that a write waits for. The columns are values of R, the number that a read asks,
//! or of the replication lag if there is a leader.
//! The map shows how often a guarantee is broken in each cell. An exercise may *lock* settings, which then can't vary. The
//! *playground* generates scenarios, called *rounds*, from a mode and sliders. Other scenarios are edited as JSON.

use playground::{Mode, Parameter, Playground, Setup};
use replication::fixes::Locks;
use replication::primitives::delay::Delay;
use replication::scenario::fields::{self, Field};
use replication::scenario::{ProtocolKind, Scenario};
use serde_json::{Value as Json, json};
use text::tr;

use crate::edit::story::without_narration;
use crate::survey::is_same_design;

/// The lags of the columns, in milliseconds. The lag that the user has takes the place of the nearest one.
const LAGS_MS: [u32; 5] = [5, 20, 80, 320, 1000];

/// The rows have W, with the highest at the top. The columns have R or the lag. An axis has only one value if its setting is
/// locked or does not apply.
#[derive(Debug)]
pub struct MapAxes {
    /// The scenario from which the sliders move.
    base: Scenario,
    /// W of each row.
    pub rows: Vec<u32>,
    /// The slider of the columns.
    pub column_slider: Parameter,
    /// The value of each column.
    pub columns: Vec<u32>,
}

impl MapAxes {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let locks = Locks::of(scenario);
        let is_unlocked = |setting: &Field| {
            let pointers = [setting.pointer.to_owned()];
            locks.as_ref().is_none_or(|locks| !locks.forbid(&pointers))
        };
        let (w, column_value) = slider_values(scenario);
        let column_value = column_value.round() as u32;
        let copies = 1..=u32::from(scenario.structure.copies);
        let (column_slider, varies_w, columns) = if is_leaderless(scenario) {
            let column_values = is_unlocked(&fields::R).then(|| copies.clone().collect());
            (Parameter::Read, is_unlocked(&fields::W), column_values)
        } else {
            let mut lags_ms = LAGS_MS.to_vec();
            lags_ms[nearest_index(&LAGS_MS, column_value.into())] = column_value;
            let column_values = is_unlocked(&fields::REPLICATION_LAG_MS).then_some(lags_ms);
            let varies_w = has_w(scenario) && is_unlocked(&fields::ACK_MODE);
            (Parameter::Lag, varies_w, column_values)
        };
        MapAxes {
            base: drop_narration(scenario),
            rows: if varies_w {
                copies.rev().collect()
            } else {
                vec![w]
            },
            column_slider,
            columns: columns.unwrap_or_else(|| vec![column_value]),
        }
    }

    /// Whether W means anything. In a chain and with several leaders, it does not.
    pub fn has_w(&self) -> bool {
        has_w(&self.base)
    }

    /// With one leader, the mode in which a write waits for `w` copies.
    pub fn mode(&self, w: u32) -> Option<Mode> {
        let has_modes = self.has_w() && !is_leaderless(&self.base);
        has_modes.then(|| mode_at(&self.base, w))
    }

    /// W and the value of the column, for a cell. Cells are counted row by row.
    fn values(&self, cell: usize) -> (u32, u32) {
        let width = self.columns.len();
        (self.rows[cell / width], self.columns[cell % width])
    }

    /// The position of a cell: "W 2, R 1".
    pub fn name(&self, cell: usize) -> String {
        let (w, value) = self.values(cell);
        match (self.column_slider, self.mode(w)) {
            (Parameter::Read, _) => format!("W {w}, R {value}"),
            (_, Some(mode)) => tr!("W {w} ({mode}), lag {value} ms", mode = mode.name()),
            (_, None) => tr!("Lag {value} ms"),
        }
    }

    /// The scenario of a cell. `None` if its settings are refused or locked.
    pub fn scenario(&self, cell: usize) -> Option<Scenario> {
        let moved = self.with_cell_values(&self.base, cell)?;
        let locked = Locks::of(&self.base).map(|locks| locks.changed(&self.base, &moved));
        locked
            .is_none_or(|changed| changed.is_empty())
            .then_some(moved)
    }

    /// The cell that is nearest to a scenario, and whether the scenario is exactly there.
    pub(super) fn nearest_cell(&self, scenario: &Scenario) -> (usize, bool) {
        let (w, value) = slider_values(scenario);
        let row = self.rows.iter().position(|row| *row == w).unwrap_or(0);
        let column = nearest_index(&self.columns, value);
        let is_exact = self.columns.len() == 1 || f64::from(self.columns[column]) == value;
        (row * self.columns.len() + column, is_exact)
    }

    /// Whether a scenario differs from the cells only by the two sliders.
    pub(super) fn covers(&self, scenario: &Scenario) -> bool {
        // In the playground, a move of R would make any round leaderless.
        if scenario.structure.kind != self.base.structure.kind {
            return false;
        }
        let (cell, _) = self.nearest_cell(scenario);
        let scenario = drop_narration(scenario);
        let moved_and_cell = self
            .with_cell_values(&scenario, cell)
            .zip(self.scenario(cell));
        if is_same_design(&scenario, &self.base) {
            return true;
        }
        let (cell_w, _) = self.values(cell);
        let (w, _) = slider_values(&scenario);
        // With its sliders moved onto the nearest cell, the scenario must run like that cell's.
        w == cell_w
            && moved_and_cell
                .is_some_and(|(moved, cell_scenario)| is_same_design(&moved, &cell_scenario))
    }

    /// `from` with the two sliders at the values of a cell. `None` if that is invalid.
    fn with_cell_values(&self, from: &Scenario, cell: usize) -> Option<Scenario> {
        let (w, value) = self.values(cell);
        if let Some(playground) = Playground::from_document(from, from.seed) {
            let setup = if has_w(from) {
                playground.setup.with_slider(Parameter::Write, w)
            } else {
                playground.setup
            };
            let setup = match self.column_slider {
                Parameter::Lag => Setup {
                    lag_ms: value,
                    ..setup
                },
                across => setup.with_slider(across, value),
            };
            return Some(playground.with_setup(setup).scenario());
        }
        let mut changes = Vec::new();
        if self.columns.len() > 1 {
            let pointer = match self.column_slider {
                Parameter::Lag => fields::REPLICATION_LAG_MS.pointer,
                _ => fields::R.pointer,
            };
            changes.push((pointer, json!(value)));
        }
        if self.rows.len() > 1 && is_leaderless(from) {
            changes.push((fields::W.pointer, json!(w)));
        } else if w != slider_values(from).0 {
            let mode = match mode_at(from, w) {
                Mode::Async => "async",
                Mode::Sync => "sync",
                Mode::Majority => "quorum",
                _ => "semi_sync",
            };
            changes.push((fields::ACK_MODE.pointer, json!(mode)));
            changes.extend((mode == "semi_sync").then(|| ("/protocol/ack/k", json!(w - 1))));
        }
        from.with_all(changes).ok()
    }
}

/// A scenario's values on the two axes: W, and R or else the lag in milliseconds.
fn slider_values(scenario: &Scenario) -> (u32, f64) {
    let setup = Setup::from_scenario(scenario);
    if is_leaderless(scenario) {
        // Quorums by region leave W unused, but the map is about the slider.
        return (scenario.settings.w.into(), setup.r.into());
    }
    let configured_lag = scenario
        .document
        .pointer(fields::REPLICATION_LAG_MS.pointer);
    let default_lag_ms = match scenario.settings.network.replication {
        Delay::LogNormal { median_ms, .. } => median_ms,
        _ => 0.0,
    };
    (
        setup.w,
        configured_lag
            .and_then(Json::as_f64)
            .unwrap_or(default_lag_ms),
    )
}

/// The index of the value that differs from `target` by the smallest factor.
fn nearest_index(values: &[u32], target: f64) -> usize {
    let factor = |index: &usize| {
        let ratio = (f64::from(values[*index]) + 1.0) / (target + 1.0);
        // The bits of positive floats sort like their values.
        ratio.max(1.0 / ratio).to_bits()
    };
    (0..values.len()).min_by_key(factor).unwrap_or(0)
}

fn mode_at(scenario: &Scenario, w: u32) -> Mode {
    Setup::from_scenario(scenario)
        .with_slider(Parameter::Write, w)
        .mode
}

fn drop_narration(scenario: &Scenario) -> Scenario {
    without_narration(scenario).unwrap_or_else(|_| scenario.clone())
}

fn is_leaderless(scenario: &Scenario) -> bool {
    scenario.structure.kind == ProtocolKind::Leaderless
}

fn has_w(scenario: &Scenario) -> bool {
    scenario.structure.kind != ProtocolKind::MultiLeader && !scenario.is_chain()
}
