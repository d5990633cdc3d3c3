//! The *environment* that all designs on the page Compare share: one network, one workload and one script of events.
//!
//! A design is a choice of replication settings. Each row has its design with the environment [applied](Environment::apply_to).
//! Whatever changes the environment in one row changes it in all.

use std::sync::Arc;

use narration::quantity::{decimal, duration, listed};
use replication::primitives::delay::Delay;
use replication::scenario::{ClientPlan, ClientWorkload, Scenario};
use serde_json::{Map, Value as Json};
use text::{tr, trn};

use super::{AddedFault, DesignTable, drop_narration, has_lag, is_same_design};
use crate::scenario_changes::reshape::{LAG_POINTERS, has_distances, transplanted};

/// Everything in a scenario except its replication settings.
#[derive(Clone)]
pub(super) struct Environment {
    /// A scenario with this environment. Its own replication settings don't matter.
    template: Arc<Scenario>,
    /// The network's fields for the replication lag, for designs with leaders. `None` until there was such a design.
    lag: Option<Map<String, Json>>,
    /// The values of those fields for leaderless designs, where they mean the delay of a write to a copy.
    write_delay: Option<Map<String, Json>>,
}

impl Environment {
    /// The environment of a scenario.
    pub fn new(scenario: &Arc<Scenario>) -> Self {
        let mut environment = Environment {
            template: Arc::clone(scenario),
            lag: None,
            write_delay: None,
        };
        environment.store_lag_of(scenario);
        environment
    }

    /// Changes this environment to that of a design.
    pub fn adopt(&mut self, design: &Arc<Scenario>) {
        // The same script is written differently under another protocol, so the template is replaced only if the environment
        // differs.
        if !self.contains(design) {
            self.template = Arc::clone(design);
        }
        self.store_lag_of(design);
    }

    /// Whether a design has this environment already.
    pub fn contains(&self, design: &Arc<Scenario>) -> bool {
        self.apply_to(design)
            .is_ok_and(|placed| Arc::ptr_eq(&placed, design))
    }

    /// Returns the design in this environment. If it has the environment already, this is the same `Arc`.
    ///
    /// # Errors
    /// If the design does not fit the clients or the script.
    pub fn apply_to(&self, design: &Arc<Scenario>) -> Result<Arc<Scenario>, String> {
        // The design's replication settings in the template's network, clients and script.
        let mut placed = transplanted(design, &self.template)?;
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
        // A design that has this environment already is returned as it is, even if its run ends before a failover.
        if is_same_design(&placed, design) {
            return Ok(Arc::clone(design));
        }
        // Otherwise the run is extended, if a slow failover needs that. The design may have that length already.
        let placed = placed.with_time_for_failover();
        Ok(if is_same_design(&placed, design) {
            Arc::clone(design)
        } else {
            drop_narration(Arc::new(placed))
        })
    }

    /// Whether the script has faults or requests.
    pub fn has_events(&self) -> bool {
        !self.template.script.is_empty()
    }

    fn store_lag_of(&mut self, design: &Scenario) {
        let stored = if has_lag(design) {
            &mut self.lag
        } else {
            &mut self.write_delay
        };
        *stored = Some(lag_of(design));
    }

    fn describe_network(&self) -> String {
        let (scenario, network) = (&self.template, &self.template.settings.network);
        let place = if has_distances(scenario) {
            let regions = scenario
                .names
                .regions
                .iter()
                .map(|name| text::language::tr_name(name));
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

    fn describe_workload(&self) -> String {
        let (clients, rates) = (&self.template.clients, &self.template.settings.rates);
        let is_random =
            |client: &ClientPlan| matches!(client.workload, ClientWorkload::Random { .. });
        if !clients.iter().all(is_random) {
            return tr!(
                "as in “{title}”",
                title = text::language::tr_title(&self.template.title)
            );
        }
        // The total rates, as text with one decimal place.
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

    /// Describes the first events of the script one by one, and then all others together.
    fn describe_events(&self) -> Vec<String> {
        const NAMED_MAX: usize = 3;
        let script = self.template.document["script"]
            .as_array()
            .map_or(&[][..], Vec::as_slice);
        // Each description is the difference between two scenarios: with a prefix of the script, and with the next longer prefix.
        let ends = (0..script.len().min(NAMED_MAX)).chain([script.len()]);
        let prefixes =
            ends.filter_map(|end| self.template.with("/script", script[..end].into()).ok());
        let prefixes = Vec::from_iter(prefixes);
        let steps = prefixes.array_windows();
        let same_seeds = (0, 0);
        steps
            .map(|[before, after]| narration::describe_change(before, after, same_seeds))
            .collect()
    }
}

/// Whether a field of the network means something else without a leader. The jitter applies to all delays.
fn is_lag(name: &str) -> bool {
    name != "jitter" && LAG_POINTERS.contains(&format!("/network/{name}").as_str())
}

fn lag_of(design: &Scenario) -> Map<String, Json> {
    let network = design.document["network"].as_object().into_iter().flatten();
    network
        .filter(|(name, _)| is_lag(name))
        .map(|(name, value)| (name.clone(), value.clone()))
        .collect()
}

impl DesignTable {
    /// The network, the workload and the fault of all designs: a heading and a description for each.
    pub fn conditions(&self) -> [(&'static str, String); 3] {
        let environment = self.environment();
        let mut faults = environment.describe_events();
        if self.fault != AddedFault::Nothing || faults.is_empty() {
            faults.push(self.fault.short_description(&environment.template));
        }
        [
            (
                tr!(context: "what all designs meet", "Network"),
                environment.describe_network(),
            ),
            (
                tr!(context: "what all designs meet", "Workload"),
                environment.describe_workload(),
            ),
            (tr!("Fault"), listed(&faults)),
        ]
    }

    /// Whether a row has another environment: an old link has brought it, or its design does not fit.
    pub fn has_mixed_environments(&self) -> bool {
        self.rows.iter().any(|row| !row.is_in_environment)
    }

    /// Applies the environment to each row. The rows that this changes start their runs again.
    ///
    /// # Errors
    /// If a row does not fit. It stays as it is.
    pub fn unify_environment(&mut self) -> Result<(), String> {
        let mut result = Ok(());
        for index in 0..self.rows.len() {
            let row = &self.rows[index];
            match self.environment().apply_to(&row.settings) {
                Ok(placed) if Arc::ptr_eq(&placed, &row.settings) => {}
                Ok(placed) => self.restart_row(index, &placed),
                Err(why) => result = Err(tr!("{name}: {change}", name = row.label, change = why)),
            }
            self.rows[index].is_in_environment =
                self.environment().contains(&self.rows[index].settings);
        }
        result
    }

    /// Gives all rows the environment of this design.
    pub(super) fn adopt_environment_of(&mut self, design: &Arc<Scenario>) {
        self.environment
            .get_or_insert_with(|| Environment::new(design))
            .adopt(design);
        // The page marks a row that does not fit.
        _ = self.unify_environment();
    }

    pub(super) fn environment(&self) -> &Environment {
        self.environment
            .as_ref()
            .expect("a lab with lines has a world")
    }
}
