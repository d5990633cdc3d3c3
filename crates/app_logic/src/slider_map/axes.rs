//! The two sliders of a map, and the scenario at each of their positions.

use playground::{Mode, Parameter, Playground, Setup};
use replication::fixes::Locks;
use replication::primitives::delay::Delay;
use replication::scenario::fields::{self, Field};
use replication::scenario::{ProtocolKind, Scenario};
use serde_json::json;
use text::tr;

use crate::edit::story::without_narration;
use crate::survey::has_same_runs;

/// The lags of the columns, in milliseconds. The lag that the visitor has takes the place of the nearest one.
const LAGS_MS: [u32; 5] = [5, 20, 80, 320, 1000];

/// W from the top down, and R or the lag from left to right. If a slider is locked or has no meaning, it has one value.
#[derive(Debug)]
pub struct MapAxes {
    /// The scenario from which the sliders move.
    base: Scenario,
    /// W of each row.
    pub rows: Vec<u32>,
    /// The slider of the columns.
    pub across: Parameter,
    /// Its value in each column.
    pub columns: Vec<u32>,
}

impl MapAxes {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let locks = Locks::of(scenario);
        let is_open = |field: &Field| {
            let place = [field.pointer.to_owned()];
            locks.as_ref().is_none_or(|locks| !locks.forbid(&place))
        };
        let (w, value) = position(scenario);
        let value = value.round() as u32;
        let copies = 1..=u32::from(scenario.structure.copies);
        let (across, moves_w, columns) = if is_leaderless(scenario) {
            let all = is_open(&fields::R).then(|| copies.clone().collect());
            (Parameter::Read, is_open(&fields::W), all)
        } else {
            let mut lags_ms = LAGS_MS.to_vec();
            lags_ms[nearest(&LAGS_MS, value.into())] = value;
            let all = is_open(&fields::REPLICATION_LAG_MS).then_some(lags_ms);
            let moves_w = has_w(scenario) && is_open(&fields::ACK_MODE);
            (Parameter::Lag, moves_w, all)
        };
        MapAxes {
            base: without_story(scenario),
            rows: if moves_w {
                copies.rev().collect()
            } else {
                vec![w]
            },
            across,
            columns: columns.unwrap_or_else(|| vec![value]),
        }
    }

    /// Whether W means anything. In a chain and with many leaders, it does not.
    pub fn has_w(&self) -> bool {
        has_w(&self.base)
    }

    /// With one leader, the mode in which a write waits for `w` copies.
    pub fn mode(&self, w: u32) -> Option<Mode> {
        let has_modes = self.has_w() && !is_leaderless(&self.base);
        has_modes.then(|| mode_at(&self.base, w))
    }

    /// W and the value of the column, for a field. Fields are counted row by row.
    fn values(&self, field: usize) -> (u32, u32) {
        let width = self.columns.len();
        (self.rows[field / width], self.columns[field % width])
    }

    /// The position of a field: "W 2, R 1".
    pub fn name(&self, field: usize) -> String {
        let (w, value) = self.values(field);
        match (self.across, self.mode(w)) {
            (Parameter::Read, _) => format!("W {w}, R {value}"),
            (_, Some(mode)) => tr!("W {w} ({mode}), lag {value} ms", mode = mode.name()),
            (_, None) => tr!("Lag {value} ms"),
        }
    }

    /// The scenario of a field. `None` if its settings are refused or locked.
    pub fn scenario(&self, field: usize) -> Option<Scenario> {
        let moved = self.moved(&self.base, field)?;
        let locked = Locks::of(&self.base).map(|locks| locks.changed(&self.base, &moved));
        locked
            .is_none_or(|places| places.is_empty())
            .then_some(moved)
    }

    /// The field that is nearest to a scenario, and whether the scenario is exactly there.
    pub(super) fn field_of(&self, scenario: &Scenario) -> (usize, bool) {
        let (w, value) = position(scenario);
        let row = self.rows.iter().position(|row| *row == w).unwrap_or(0);
        let column = nearest(&self.columns, value);
        let is_exact = self.columns.len() == 1 || f64::from(self.columns[column]) == value;
        (row * self.columns.len() + column, is_exact)
    }

    /// Whether a scenario differs from the fields only by the two sliders.
    pub(super) fn holds(&self, scenario: &Scenario) -> bool {
        // In the playground, a move of R would make any round leaderless.
        if scenario.structure.kind != self.base.structure.kind {
            return false;
        }
        let (field, _) = self.field_of(scenario);
        let scenario = without_story(scenario);
        let both = self.moved(&scenario, field).zip(self.scenario(field));
        has_same_runs(&scenario, &self.base)
            || self.values(field).0 == position(&scenario).0
                && both.is_some_and(|(moved, own)| has_same_runs(&moved, &own))
    }

    fn moved(&self, from: &Scenario, field: usize) -> Option<Scenario> {
        let (w, value) = self.values(field);
        if let Some(playground) = Playground::of_document(from, from.seed) {
            let setup = if has_w(from) {
                playground.setup.with_slider(Parameter::Write, w)
            } else {
                playground.setup
            };
            let setup = match self.across {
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
            let pointer = match self.across {
                Parameter::Lag => fields::REPLICATION_LAG_MS.pointer,
                _ => fields::R.pointer,
            };
            changes.push((pointer, json!(value)));
        }
        if self.rows.len() > 1 && is_leaderless(from) {
            changes.push((fields::W.pointer, json!(w)));
        } else if w != position(from).0 {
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

/// W, and R or else the lag.
fn position(scenario: &Scenario) -> (u32, f64) {
    let setup = Setup::of(scenario);
    let written = scenario
        .document
        .pointer(fields::REPLICATION_LAG_MS.pointer);
    let value = match (
        written.and_then(|it| it.as_f64()),
        &scenario.settings.network.replication,
    ) {
        _ if is_leaderless(scenario) => setup.r.into(),
        (Some(lag_ms), _)
        | (
            None,
            &Delay::LogNormal {
                median_ms: lag_ms, ..
            },
        ) => lag_ms,
        _ => 0.0,
    };
    // Quorums by region leave W unused, but the map is about the slider.
    (
        if is_leaderless(scenario) {
            scenario.settings.w.into()
        } else {
            setup.w
        },
        value,
    )
}

/// The place of the value that differs by the smallest factor.
fn nearest(values: &[u32], to: f64) -> usize {
    let factor = |place: &usize| {
        let ratio = (f64::from(values[*place]) + 1.0) / (to + 1.0);
        // The bits of positive floats sort like their values.
        ratio.max(1.0 / ratio).to_bits()
    };
    (0..values.len()).min_by_key(factor).unwrap_or(0)
}

fn mode_at(scenario: &Scenario, w: u32) -> Mode {
    Setup::of(scenario).with_slider(Parameter::Write, w).mode
}

fn without_story(scenario: &Scenario) -> Scenario {
    without_narration(scenario).unwrap_or_else(|_| scenario.clone())
}

fn is_leaderless(scenario: &Scenario) -> bool {
    scenario.structure.kind == ProtocolKind::Leaderless
}

fn has_w(scenario: &Scenario) -> bool {
    scenario.structure.kind != ProtocolKind::MultiLeader && !scenario.is_chain()
}
