//! The world that all designs meet: one network, one workload and one script.
//!
//! A line's scenario is its design, [placed](World::place) in the world. Whatever changes the world in one line changes it in all.

use std::sync::Arc;

use narration::quantity::{decimal, duration, listed};
use replication::primitives::delay::Delay;
use replication::scenario::{ClientPlan, Does, Scenario};
use serde_json::{Map, Value as Json};
use text::{tr, trn};

use super::{Lab, WorldFault, has_lag, has_same_runs, without_words};
use crate::scenario_changes::reshape::{LAG, has_distances, transplanted};

/// The surroundings of the designs.
#[derive(Clone)]
pub(super) struct World {
    /// Any design in this world.
    example: Arc<Scenario>,
    /// The lag's fields of the designs that have leaders, once there was such a design.
    lag: Option<Map<String, Json>>,
    /// The same fields of the designs without a leader. There, they are the delay of a write to a copy.
    write_delay: Option<Map<String, Json>>,
}

impl World {
    /// The world of a scenario.
    pub fn of(scenario: &Arc<Scenario>) -> Self {
        let mut world = World {
            example: Arc::clone(scenario),
            lag: None,
            write_delay: None,
        };
        world.take_lag_of(scenario);
        world
    }

    /// Becomes the world of this design.
    pub fn follow(&mut self, design: &Arc<Scenario>) {
        // Another kind of system has the script in other words, so the example stays as long as it can.
        if !self.holds(design) {
            self.example = Arc::clone(design);
        }
        self.take_lag_of(design);
    }

    /// Whether a design is in this world.
    pub fn holds(&self, design: &Arc<Scenario>) -> bool {
        self.place(design)
            .is_ok_and(|placed| Arc::ptr_eq(&placed, design))
    }

    /// A design in this world. If it is there already, this is the same `Arc`.
    ///
    /// # Errors
    /// If it does not fit the clients or the script.
    pub fn place(&self, design: &Arc<Scenario>) -> Result<Arc<Scenario>, String> {
        let mut placed = transplanted(design, &self.example)?;
        let lag = if has_lag(design) {
            &self.lag
        } else {
            &self.write_delay
        };
        if let Some(lag) = lag.as_ref().filter(|lag| **lag != lag_of(&placed)) {
            let mut document = placed.document;
            if let Some(network) = document["network"].as_object_mut() {
                network.retain(|name, _| !is_lag(name));
            }
            for (name, value) in lag {
                document["network"][name] = value.clone();
            }
            placed = Scenario::from_document(document).map_err(|error| error.to_string())?;
        }
        // A slow failover needs a longer run. A story that ends before it stays as its author wrote it.
        if has_same_runs(&placed, design) {
            return Ok(Arc::clone(design));
        }
        let placed = placed.with_time_for_failover();
        Ok(if has_same_runs(&placed, design) {
            Arc::clone(design)
        } else {
            without_words(Arc::new(placed))
        })
    }

    /// Whether its own script has faults or requests.
    pub fn has_events(&self) -> bool {
        !self.example.script.is_empty()
    }

    fn take_lag_of(&mut self, design: &Scenario) {
        let own = if has_lag(design) {
            &mut self.lag
        } else {
            &mut self.write_delay
        };
        *own = Some(lag_of(design));
    }

    fn network_words(&self) -> String {
        let (scenario, network) = (&self.example, &self.example.settings.network);
        let place = if has_distances(scenario) {
            let regions = scenario
                .names
                .regions
                .iter()
                .map(|name| text::language::name(name));
            let farthest_us = network.distances_us.iter().copied().max().unwrap_or(0);
            tr!(
                "{regions}, up to {time} apart",
                regions = listed(&Vec::from_iter(regions)),
                time = duration(farthest_us)
            )
        } else {
            tr!("all replicas in one place").to_owned()
        };
        match network.client {
            Delay::LogNormal { median_ms: ms, .. } | Delay::Constant { ms } => tr!(
                "{place}, and {time} from a client",
                time = duration((ms * 1000.0).round() as u64)
            ),
            _ => place,
        }
    }

    fn workload_words(&self) -> String {
        let (clients, rates) = (&self.example.clients, &self.example.settings.rates);
        let is_random = |client: &ClientPlan| matches!(client.does, Does::Random { .. });
        if !clients.iter().all(is_random) {
            return tr!(
                "as in “{title}”",
                title = text::language::title(&self.example.title)
            );
        }
        let [writes, reads] = [
            rates.iter().map(|rate| rate.writes_per_s).sum::<f64>(),
            rates.iter().map(|rate| rate.reads_per_s).sum::<f64>(),
        ]
        .map(|per_s| decimal((per_s * 10.0).round() as u64, 10));
        trn!(
            clients.len(),
            "{count} client, with {writes} writes and {reads} reads a second",
            "{count} clients, with {writes} writes and {reads} reads a second",
            count = clients.len()
        )
    }

    /// The first events of its script, one by one, and then all others together.
    fn event_words(&self) -> Vec<String> {
        const NAMED_MAX: usize = 3;
        let script = self.example.document["script"]
            .as_array()
            .map_or(&[][..], Vec::as_slice);
        let ends = (0..script.len().min(NAMED_MAX)).chain([script.len()]);
        let stages = ends.filter_map(|end| self.example.with("/script", script[..end].into()).ok());
        let stages = Vec::from_iter(stages);
        let steps = stages.array_windows();
        steps
            .map(|[before, after]| narration::describe_change(before, after, (0, 0)))
            .collect()
    }
}

/// Whether a field of the network means something else without a leader. The jitter applies to all delays.
fn is_lag(name: &str) -> bool {
    name != "jitter" && LAG.contains(&format!("/network/{name}").as_str())
}

fn lag_of(design: &Scenario) -> Map<String, Json> {
    let network = design.document["network"].as_object().into_iter().flatten();
    network
        .filter(|(name, _)| is_lag(name))
        .map(|(name, value)| (name.clone(), value.clone()))
        .collect()
}

impl Lab {
    /// The network, the workload and the fault of all designs: the name of each, and what it is.
    pub fn conditions(&self) -> [(&'static str, String); 3] {
        let world = self.world();
        let mut faults = world.event_words();
        if self.fault != WorldFault::Nothing || faults.is_empty() {
            faults.push(self.fault.short_meaning(&world.example));
        }
        [
            (
                tr!(context: "what all designs meet", "Network"),
                world.network_words(),
            ),
            (
                tr!(context: "what all designs meet", "Workload"),
                world.workload_words(),
            ),
            (tr!("Fault"), listed(&faults)),
        ]
    }

    /// Whether a line is not in the world: an old link has brought it, or it does not fit.
    pub fn has_other_worlds(&self) -> bool {
        self.lines.iter().any(|line| !line.is_in_world)
    }

    /// Puts each line into the world. Those that this changes start again.
    ///
    /// # Errors
    /// If a line does not fit. It stays as it is.
    pub fn share_world(&mut self) -> Result<(), String> {
        let mut result = Ok(());
        for index in 0..self.lines.len() {
            let line = &self.lines[index];
            match self.world().place(&line.settings) {
                Ok(placed) if Arc::ptr_eq(&placed, &line.settings) => {}
                Ok(placed) => self.start_again(index, &placed),
                Err(why) => result = Err(tr!("{name}: {change}", name = line.label, change = why)),
            }
            self.lines[index].is_in_world = self.world().holds(&self.lines[index].settings);
        }
        result
    }

    /// Gives all lines the world of this design.
    pub(super) fn adopt_world_of(&mut self, design: &Arc<Scenario>) {
        self.world
            .get_or_insert_with(|| World::of(design))
            .follow(design);
        // The page marks a line that does not fit.
        _ = self.share_world();
    }

    pub(super) fn world(&self) -> &World {
        self.world.as_ref().expect("a lab with lines has a world")
    }
}
