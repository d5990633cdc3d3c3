//! Runs a scenario once to its end: how each promise stands, what the run cost, and the final values.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::measure::{Latency, Operations, measure};
use crate::primitives::ids::{Held, KeyId, PartitionId};
use crate::primitives::time::SimTime;
use crate::promise::{Promise, State};
use crate::run::{self, Run};
use crate::scenario::Scenario;
use crate::view::{NodeView, Role};

use super::cost::CostMeter;

/// The results of one run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trial {
    /// How each promise stands at the end, in the order of [`Promise::ALL`], up to the last one that is watched.
    pub promises: Vec<Standing>,
    /// What the run cost.
    pub price: Price,
    /// The final value of each key.
    pub truth: Vec<Truth>,
}

/// How a promise stands at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Standing {
    /// How it stands.
    pub state: State,
    /// How often it was tested.
    pub checked: u32,
    /// How often it was broken.
    pub violations: u32,
    /// What happened when it was first broken, in a sentence or two.
    pub first: Option<String>,
}

/// What a run cost its clients and its busiest replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Price {
    /// The time from the beginning of a write until its client heard "done"; `None` if no write was
    /// acknowledged.
    pub write_latency_us: Option<Latency>,
    /// The time from the beginning of a read to its answer; `None` if no read was answered.
    pub read_latency_us: Option<Latency>,
    /// How writes ended.
    pub writes: Operations,
    /// How reads ended.
    pub reads: Operations,
    /// The replica with the most work; `None` if there was no work.
    pub busiest: Option<Load>,
}

/// The replica with the most work. In systems with leaders, the work is clients' requests. In leaderless
/// systems, it is looking up and storing values.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Load {
    /// Its name.
    pub node: String,
    /// How much of the work it did.
    pub handled: u32,
    /// All work together.
    pub of: u32,
}

impl Load {
    /// Its share, in percent.
    pub fn percent(&self) -> u32 {
        (u64::from(self.handled) * 100 / u64::from(self.of.max(1))) as u32
    }
}

/// The final value of a key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Truth {
    /// The key's name.
    pub key: String,
    /// Its value in words. With one leader, this is the leader's value. Otherwise it is the newest version on
    /// any replica. Several values are siblings, or those of copies that stay different.
    pub values: Vec<String>,
}

impl Trial {
    /// How a promise stands. It is unknown if the scenario does not watch it.
    pub fn of(&self, promise: Promise) -> &Standing {
        const UNKNOWN: &Standing = &Standing {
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
            promises: promises.map(|promise| standing(run, promise)).collect(),
            price: price(run),
            truth: truth(run),
        }
    }
}

/// Runs a scenario to its end and measures it.
pub fn trial(scenario: &Arc<Scenario>, seed: u64) -> Trial {
    let mut run = run::open(Arc::clone(scenario), seed);
    run.seek(SimTime(u64::MAX));
    Trial::of_run(run.as_ref())
}

fn standing(run: &dyn Run, promise: Promise) -> Standing {
    let verdict = run.verdict(promise);
    let mut violations = run.violations().iter();
    let first = violations.find(|violation| violation.promise == promise);
    Standing {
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

fn truth(run: &dyn Run) -> Vec<Truth> {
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
            let covers = |one: &Held, other: &Held| match (one.version, other.version) {
                (Some(one), Some(other)) if one.wins_by_arrival() => one == other,
                (Some(one), Some(other)) => one.covers(&other),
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
