//! Runs a scenario once to its end: the state of each promise, what the run cost, and the final values.
//!
//! A *promise* is a consistency guarantee. *Siblings* are concurrent values of one key. A `Held` is a value with its version.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::measure::measure;
use crate::primitives::ids::{Held, KeyId, PartitionId};
use crate::promise::{Promise, State};
use crate::run::Run;
use crate::scenario::Scenario;
use crate::view::{NodeView, Role};

use super::cost::{CostMeter, Price};
use super::run_to_end;

/// The results of one run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trial {
    /// The state of each promise at the end, in the order of [`Promise::ALL`], up to the last one that is watched.
    pub promises: Vec<PromiseStatus>,
    /// What the run cost.
    pub price: Price,
    /// The final value of each key.
    pub truth: Vec<Truth>,
}

/// The state of a promise at the end of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PromiseStatus {
    /// Whether the promise was kept or broken.
    pub state: State,
    /// How often it was tested.
    pub checked: u32,
    /// How often it was broken.
    pub violations: u32,
    /// What happened when it was first broken, in a sentence or two.
    pub first: Option<String>,
}

/// The final value of a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Truth {
    /// The key's name.
    pub key: String,
    /// The value as text. With one leader, this is the leader's value. Otherwise it is the newest version on
    /// any replica. Several values are siblings, or those of copies that stay different.
    pub values: Vec<String>,
}

impl Trial {
    /// The state of a promise. It is unknown if the scenario does not watch it.
    pub fn of(&self, promise: Promise) -> &PromiseStatus {
        const UNKNOWN: &PromiseStatus = &PromiseStatus {
            state: State::Unknown,
            checked: 0,
            violations: 0,
            first: None,
        };
        self.promises.get(promise.number()).unwrap_or(UNKNOWN)
    }

    /// The results of a run that has reached its end.
    pub fn of_run(run: &dyn Run) -> Self {
        let last = run.scenario().promises().last();
        let promises = Promise::all().take_while(|promise| Some(*promise) <= last);
        Trial {
            promises: promises
                .map(|promise| promise_status(run, promise))
                .collect(),
            price: price(run),
            truth: final_values(run),
        }
    }
}

/// Runs a scenario to its end and measures it.
pub fn trial(scenario: &Arc<Scenario>, seed: u64) -> Trial {
    Trial::of_run(run_to_end(scenario, seed).as_ref())
}

fn promise_status(run: &dyn Run, promise: Promise) -> PromiseStatus {
    let verdict = run.verdict(promise);
    let mut violations = run.violations().iter();
    let first = violations.find(|violation| violation.promise == promise);
    PromiseStatus {
        state: verdict.state,
        checked: verdict.checked,
        violations: verdict.violations,
        first: first.map(|violation| violation.sentence.clone()),
    }
}

fn price(run: &dyn Run) -> Price {
    let records = &run.records()[..run.happened()];
    let metrics = measure(records, run.violations(), run.now());
    let mut cost = CostMeter::default();
    cost.add(records, run.scenario());
    Price {
        write_latency_us: metrics.write_latency_us,
        read_latency_us: metrics.read_latency_us,
        ..cost.price(run.scenario())
    }
}

fn final_values(run: &dyn Run) -> Vec<Truth> {
    let (nodes, scenario) = (run.nodes(), run.scenario());
    let names = &scenario.names;
    let keys = (0..scenario.structure.keys).map(KeyId);
    keys.map(|key| {
        let leader = leader_of(&nodes, scenario.partition_of(key));
        let held = match leader {
            Some(leader) => vec![leader.held[usize::from(key.0)]],
            None => newest(&nodes, key),
        };
        Truth {
            key: names.key(key).to_owned(),
            values: held.iter().map(|held| names.value(held.value)).collect(),
        }
    })
    .collect()
}

/// In systems with one leader: the running leader with the highest epoch.
fn leader_of(nodes: &[NodeView], partition: PartitionId) -> Option<&NodeView> {
    let epoch = |node: &NodeView| {
        let log = node.logs.iter().find(|log| log.partition == partition)?;
        (node.up && log.role == Role::Leader).then_some(log.epoch)
    };
    let leading = nodes.iter().filter(|node| epoch(node).is_some());
    leading.max_by_key(|node| epoch(node))
}

/// The versions that no replica's version supersedes, whether or not the replica runs.
fn newest(nodes: &[NodeView], key: KeyId) -> Vec<Held> {
    let mut newest: Vec<Held> = Vec::new();
    for node in nodes {
        let held = node.held.get(usize::from(key.0)).copied();
        let siblings = node.siblings.iter().filter(|(other, _)| *other == key);
        for held in held.into_iter().chain(siblings.map(|(_, held)| *held)) {
            let covers = |a: &Held, b: &Held| match (a.version, b.version) {
                // If the last write to arrive wins, versions have no order.
                (Some(a), Some(b)) if a.wins_by_arrival() => a == b,
                (Some(a), Some(b)) => a.covers(&b),
                (_, None) => true,
                (None, Some(_)) => false,
            };
            if !newest.iter().any(|other| covers(other, &held)) {
                newest.retain(|other| !covers(&held, other));
                newest.push(held);
            }
        }
    }
    newest
}
