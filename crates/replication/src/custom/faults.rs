//! Draws a random schedule of crashes, pauses and network partitions from a seed, and appends it to a scenario's script.

use serde_json::{Value as Json, json};

use crate::primitives::rng::{DrawAddress, Rng};
use crate::scenario::{Scenario, limits};

/// Crashes, pauses and partitions that differ from seed to seed. Each one ends, and no disk is lost.
///
/// Node faults follow one another, and so do partitions, but the two can overlap. The last tenth of a run has neither.
/// They are added to the scenario's own script, so a random restart or heal can also end a scripted fault.
///
/// ```
/// let mut faults = replication::custom::RandomFaults::default();
/// faults.nodes_max = 1;
/// faults.partitions = false;
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RandomFaults {
    /// Whether nodes crash and restart. Default: `true`.
    pub crashes: bool,
    /// Whether nodes pause and resume. Default: `true`.
    pub pauses: bool,
    /// Whether links between nodes are cut, in one direction or both. Default: `true`.
    pub partitions: bool,
    /// The most nodes that one fault hits. Default: no limit, so all nodes can crash together.
    pub nodes_max: usize,
    /// The mean time between two node faults. Partitions are four times as far apart. Default: 150.
    pub gap_ms: u32,
    /// The longest fault. Most are much shorter. Set it above your protocol's timeouts. Default: 1000.
    pub duration_ms_max: u32,
}

impl Default for RandomFaults {
    fn default() -> Self {
        RandomFaults {
            crashes: true,
            pauses: true,
            partitions: true,
            nodes_max: usize::MAX,
            gap_ms: 150,
            duration_ms_max: 1000,
        }
    }
}

impl RandomFaults {
    /// The scenario with the faults of this seed in its script. With the same seed, [`check`](super::check) repeats the run.
    ///
    /// # Errors
    /// If the script gets too long.
    pub fn apply(&self, scenario: &Scenario, seed: u64) -> Result<Scenario, String> {
        let script = scenario.document["script"].as_array();
        let mut schedule = FaultSchedule {
            faults: self,
            scenario,
            rng: Rng::new(seed),
            draws: 0,
            script: script.cloned().unwrap_or_default(),
        };
        if self.nodes_max > 0 && (self.crashes || self.pauses) {
            schedule.add_node_faults();
        }
        if self.nodes_max > 0 && self.partitions && scenario.structure.nodes > 1 {
            schedule.add_partitions();
        }
        if schedule.script.len() > limits::SCRIPT {
            return Err(format!(
                "The random faults need more than {} script entries. Raise `gap_ms`, or lower /limits/time_ms.",
                limits::SCRIPT
            ));
        }
        let changed = scenario.with("/script", schedule.script.into());
        changed.map_err(|error| error.to_string())
    }
}

struct FaultSchedule<'a> {
    faults: &'a RandomFaults,
    scenario: &'a Scenario,
    rng: Rng,
    draws: u32,
    script: Vec<Json>,
}

impl<'a> FaultSchedule<'a> {
    fn add_node_faults(&mut self) {
        // Most faults are short, so that messages from before a crash can still reach the restarted node.
        let halvings = 10;
        for [start_ms, end_ms] in self.intervals_ms(self.faults.gap_ms.into(), halvings) {
            // If both kinds are on, one fault in five is a pause.
            let is_pause = !self.faults.crashes || self.faults.pauses && self.random_below(5) == 0;
            let [stop, start] = if is_pause {
                ["pause", "resume"]
            } else {
                ["crash", "restart"]
            };
            let spared_min = 0;
            let [victims, _spared] = self.split_nodes(spared_min);
            for node in victims {
                self.script.push(json!({ "at_ms": start_ms, stop: node }));
                self.script.push(json!({ "at_ms": end_ms, start: node }));
            }
        }
    }

    fn add_partitions(&mut self) {
        let (gap_ms, halvings, spared_min) = (4 * u64::from(self.faults.gap_ms), 4, 1);
        for [start_ms, end_ms] in self.intervals_ms(gap_ms, halvings) {
            let mut sides = self.split_nodes(spared_min);
            // Half of the time the sides are swapped, which decides the direction of a one-way cut.
            sides.rotate_left(self.random_below(2) as usize);
            // One cut in three goes only one way.
            let ([side, other_side], one_way) = (sides, self.random_below(3) == 0);
            self.script.extend([
                json!({ "at_ms": start_ms, "cut": side, "from": other_side, "one_way": one_way }),
                json!({ "at_ms": end_ms, "heal": side, "from": other_side }),
            ]);
        }
    }

    /// Disjoint intervals, `gap_ms` apart on average. For each, the maximum duration is first halved between 0 and `halvings - 1` times.
    fn intervals_ms(&mut self, gap_ms: u64, halvings: u64) -> Vec<[u64; 2]> {
        let calm_from_ms = self.scenario.limits.time.0 / 1_000 * 9 / 10;
        let (mut intervals, mut end_ms) = (Vec::new(), 0);
        while intervals.len() <= limits::SCRIPT {
            let start_ms = end_ms + 1 + self.random_below(2 * gap_ms);
            if start_ms >= calm_from_ms {
                break;
            }
            let duration_ms_max =
                u64::from(self.faults.duration_ms_max) >> self.random_below(halvings);
            end_ms = calm_from_ms.min(start_ms + 1 + self.random_below(duration_ms_max));
            intervals.push([start_ms, end_ms]);
        }
        intervals
    }

    /// Splits the nodes' names into those that a fault hits (usually one), and the others, of which there are at least `spared_min`.
    fn split_nodes(&mut self, spared_min: usize) -> [Vec<&'a str>; 2] {
        let Scenario {
            structure, names, ..
        } = self.scenario;
        let mut others = Vec::from_iter(structure.replicas().map(|node| names.node(node)));
        let victims_max = self.faults.nodes_max.min(others.len() - spared_min);
        // Half of the faults hit one node, and the others up to `victims_max`.
        let count = 1 + self.random_below(2) * self.random_below(victims_max as u64);
        let victims =
            (0..count).map(|_| others.remove(self.random_below(others.len() as u64) as usize));
        [victims.collect(), others]
    }

    fn random_below(&mut self, bound: u64) -> u64 {
        self.draws += 1;
        let random = self
            .rng
            .draw_once(DrawAddress::random_fault(self.draws))
            .size;
        random % bound.max(1)
    }
}
