//! The network and the clients that designs are compared under.
//!
//! The sliders change all lines. But the panel changes only the current one, and a link may have lines of several stories.
//! Then the lines are in different worlds, until the visitor puts them in one.

use std::sync::Arc;

use replication::primitives::delay::Delay;
use replication::scenario::presets::Preset;
use replication::scenario::{Does, ProtocolKind, Scenario};
use scene::quantity::{decimal, duration};
use serde_json::{Value as Json, json};
use text::tr;

use super::{Lab, Line, has_lag, has_same_runs, without_words};
use crate::editing::presets::kind_named;
use crate::editing::reshape::{LAG, Reshape, of_kind};

/// The stops of the slider for the lag, in milliseconds.
const LAGS_MS: &[u32] = &[
    0, 1, 2, 5, 10, 20, 30, 40, 50, 60, 80, 100, 120, 160, 200, 250, 300, 400, 500, 800, 1000,
    2000, 5000, 10_000, 30_000, 60_000,
];
/// The stops of the slider for the traffic, in writes a second.
const WRITES_PER_S: &[u32] = &[1, 2, 4, 8, 12, 20, 40, 80, 120, 200, 400];

/// A slider that changes all designs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorldDial {
    /// The replication lag of the designs that have leaders.
    Lag,
    /// How much all random clients write together.
    Writes,
}

impl WorldDial {
    /// All of them, in the order of the page.
    pub const ALL: [WorldDial; 2] = [WorldDial::Lag, WorldDial::Writes];

    /// What the page calls it.
    pub fn name(self) -> &'static str {
        match self {
            WorldDial::Lag => tr!("Lag"),
            WorldDial::Writes => tr!("Writes a second"),
        }
    }

    /// Why no design has it, if none has.
    pub fn why_not(self) -> &'static str {
        match self {
            WorldDial::Lag => tr!("Lag applies only to designs with a leader"),
            WorldDial::Writes => tr!("The story decides who writes when"),
        }
    }

    /// The number of its last stop.
    pub fn last_stop(self) -> usize {
        self.stops().len() - 1
    }

    fn stops(self) -> &'static [u32] {
        match self {
            WorldDial::Lag => LAGS_MS,
            WorldDial::Writes => WRITES_PER_S,
        }
    }

    /// Its value in a design, if the design has one.
    fn of(self, design: &Scenario) -> Option<f64> {
        match self {
            WorldDial::Lag => match design.settings.network.replication {
                Delay::LogNormal { median_ms: ms, .. } | Delay::Constant { ms } => {
                    has_lag(design).then_some(ms)
                }
                _ => None,
            },
            WorldDial::Writes => {
                let rates = random_writes(design).map(|(_, per_s)| per_s);
                rates.reduce(|sum, per_s| sum + per_s)
            }
        }
    }

    /// The design with this value. `None` if the design has no such value, or has this one already.
    fn set(self, design: &Scenario, value: f64) -> Option<Arc<Scenario>> {
        let old = self.of(design).filter(|old| *old != value)?;
        let changes = match self {
            WorldDial::Lag => vec![("/network/replication_lag_ms".to_owned(), value)],
            // Each client keeps its share of the writes.
            WorldDial::Writes => {
                let even = 1.0 / random_writes(design).count() as f64;
                let rates = random_writes(design).map(|(client, per_s)| {
                    let share = if old > 0.0 { per_s / old } else { even };
                    let pointer = format!("/clients/{client}/random/writes_per_s");
                    (pointer, share * value)
                });
                rates.collect()
            }
        };
        let changes = changes.iter().map(|(at, to)| (at.as_str(), number(*to)));
        design.with_all(changes).ok().map(Arc::new)
    }
}

impl Lab {
    /// The stop at which a slider stands, and its value in words. `None` if no design has such a value.
    pub fn dial(&self, dial: WorldDial) -> Option<(usize, String)> {
        let value = self.in_turn().find_map(|line| dial.of(&line.settings))?;
        let written = match dial {
            WorldDial::Lag => duration((value * 1000.0).round() as u64),
            WorldDial::Writes => decimal((value * 10.0).round() as u64, 10),
        };
        // The rates of the clients are rounded, so their sum may be a little above its stop.
        let below = |stop: &u32| f64::from(*stop) < value - 0.05;
        let stop = dial.stops().partition_point(below).min(dial.last_stop());
        Some((stop, written))
    }

    /// Moves a slider to one of its stops. The lines that this changes start again.
    pub fn turn(&mut self, dial: WorldDial, stop: usize) {
        let value = dial.stops()[stop.min(dial.last_stop())].into();
        self.change_all(&|design| dial.set(design, value));
    }

    /// Whether the lines differ in more than their designs.
    pub fn has_other_worlds(&self) -> bool {
        let mut lines = self.lines.iter();
        lines.any(|line| line.warning(&self.lines[0]).is_some()) || self.can_share_world()
    }

    /// Whether [`Lab::share_world`] would change a line.
    pub fn can_share_world(&self) -> bool {
        let mut lines = self.lines.iter();
        (self.world())
            .is_some_and(|world| lines.any(|line| under(&line.settings, &world).is_some()))
    }

    /// Gives all lines the network, the clients and the length that the sliders are about.
    pub fn share_world(&mut self) {
        if let Some(world) = self.world() {
            self.change_all(&|design| under(design, &world));
        }
    }

    /// The scenario to apply a preset to: the one that the lab began with, in the world as it is now.
    pub(super) fn base_for(&self, preset: &Preset) -> Arc<Scenario> {
        let base = self.base.clone().expect("a lab with lines has a base");
        let Some(world) = self.world() else {
            return base;
        };
        // Many leaders bring regions of their own. Other regions are the visitor's choice.
        let current = &self.lines[self.current].settings.structure;
        let is_chosen = current.kind != ProtocolKind::MultiLeader;
        let spread = (is_chosen && current.regions > base.structure.regions).then(|| {
            let nodes = base.structure.nodes.max(current.regions);
            Reshape::Regions(current.regions.into(), nodes.into()).of(&base)
        });
        let spread = spread.and_then(|it| Scenario::from_document(it).ok());
        let base = spread.map_or(base, Arc::new);
        // A base without a leader could not take on the lag.
        let with_leaders = (!has_lag(&base)).then(|| of_kind(&base, kind_named(&preset.kind)));
        let with_leaders = with_leaders.and_then(|it| Scenario::from_document(it).ok());
        let base = with_leaders.filter(has_lag).map_or(base, Arc::new);
        under(&base, &world).unwrap_or(base)
    }

    /// All lines, beginning with the current one.
    fn in_turn(&self) -> impl Iterator<Item = &Line> {
        self.lines.get(self.current).into_iter().chain(&self.lines)
    }

    /// The settings of the current line, with the lag of another one if it has none itself.
    fn world(&self) -> Option<Arc<Scenario>> {
        let current = &self.lines.get(self.current)?.settings;
        let lagging = self.in_turn().find(|line| line.has_lag());
        let lagging = lagging.map_or(current, |line| &line.settings);
        Some(under(lagging, current).unwrap_or_else(|| Arc::clone(lagging)))
    }

    /// Changes the world of each line for which `change` returns new settings. That is no part of a line's name.
    fn change_all(&mut self, change: &dyn Fn(&Scenario) -> Option<Arc<Scenario>>) {
        let change = |design: &Scenario| change(design).map(without_words);
        for place in 0..self.lines.len() {
            let line = &mut self.lines[place];
            if let Some(origin) = change(&line.origin.1) {
                line.origin.1 = origin;
            }
            if let Some(settings) = change(&line.settings) {
                self.start_again(place, &settings);
            }
        }
    }
}

/// The random clients, each with its writes a second.
fn random_writes(design: &Scenario) -> impl Iterator<Item = (usize, f64)> {
    let clients = design.clients.iter().zip(&design.settings.rates);
    let random = clients.enumerate();
    let random = random.filter(|(_, (plan, _))| matches!(plan.does, Does::Random { .. }));
    random.map(|(client, (_, rates))| (client, rates.writes_per_s))
}

/// A number as people write it in a file: with at most three decimals, and with none if it is whole.
fn number(value: f64) -> Json {
    match (value * 1000.0).round() as u64 {
        thousandths if thousandths.is_multiple_of(1000) => json!(thousandths / 1000),
        thousandths => json!(thousandths as f64 / 1000.0),
    }
}

/// A design in the world of another one. `None` if it is there already, or does not fit.
fn under(design: &Scenario, other: &Scenario) -> Option<Arc<Scenario>> {
    // Without a leader, the fields of the lag mean something else.
    let is_shared = |name: &str| {
        has_lag(design) == has_lag(other) || !LAG.contains(&format!("/network/{name}").as_str())
    };
    let mut document = design.document.clone();
    if let Some(network) = document.get_mut("network").and_then(Json::as_object_mut) {
        network.retain(|name, _| !is_shared(name));
    }
    let network = other.document["network"].as_object().into_iter().flatten();
    for (name, value) in network.filter(|(name, _)| is_shared(name)) {
        document["network"][name] = value.clone();
    }
    if design.names.clients != other.names.clients {
        // It is another story. What it tells is about people who are no longer there.
        let told = [
            "script",
            "shown_as",
            "story",
            "narration",
            "expect",
            "knobs",
            "goal",
        ];
        let fields = document.as_object_mut()?;
        fields.retain(|name, _| !told.contains(&name.as_str()));
        for name in ["clients", "script", "shown_as"] {
            fields.extend((other.document.get(name)).map(|part| (name.to_owned(), part.clone())));
        }
    }
    for client in 0..design.clients.len() {
        let place = format!("/clients/{client}/random");
        if let (Some(own), Some(others)) =
            (document.pointer_mut(&place), other.document.pointer(&place))
        {
            own.clone_from(others);
        }
    }
    if design.limits.time != other.limits.time {
        document["limits"]["time_ms"] = (other.limits.time.0 / 1000).into();
    }
    let new = (document != design.document).then(|| Scenario::from_document(document))?;
    new.ok()
        .filter(|new| !has_same_runs(new, design))
        .map(Arc::new)
}
