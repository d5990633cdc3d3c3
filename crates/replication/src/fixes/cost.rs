//! The cost of runs (latencies, failed operations, load on replicas), and what a fix adds to it.

use serde::{Deserialize, Serialize};

use super::availability::{READS, WRITES};
use crate::measure::{Latency, Operations};
use crate::primitives::ids::{NodeId, OpId, Place};
use crate::primitives::ordered::SortedMap;
use crate::primitives::time::SimTime;
use crate::protocol::write_wait::write_quorum;
use crate::scenario::{Ack, ProtocolKind, Scenario};
use crate::trace::{Action, Kind, MessageKind, Outcome, Record};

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
    /// The replica's name.
    pub node: String,
    /// How much of the work it did.
    pub handled: u32,
    /// All work together.
    pub of: u32,
}

impl Load {
    /// The replica's share of the work, in percent.
    pub fn percent(&self) -> u32 {
        (u64::from(self.handled) * 100 / u64::from(self.of.max(1))) as u32
    }
}

/// What a fix makes clearly worse. Each array of two is `[writes, reads]`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExtraCost {
    /// Whether operations now need every replica, so that one failure stops them.
    pub needs_all: [bool; 2],
    /// Whether a leaderless quorum is larger than a majority, so that it survives fewer failures.
    exceeds_majority: bool,
    /// How many more operations fail, in tenths of all.
    pub failures: [u64; 2],
    /// Whether the scenario has faults, so that `failures` was measured around them.
    pub has_faults: bool,
    /// How much longer operations take.
    pub latency_us: [Option<Latency>; 2],
    /// If the fix flushes writes before they are acknowledged: the disk's median time. `latency_us` can't show that cost, because
    /// the simulator also makes an unflushed write take that long.
    pub flush_us: Option<u64>,
    /// The replica that has more work.
    pub busier: Option<String>,
}

impl ExtraCost {
    /// Compares two scenarios and their prices. In each pair, the first is without the fix, and the second with it.
    pub fn of(scenarios: [&Scenario; 2], [before, after]: &[Price; 2]) -> Self {
        let [original, fixed] = scenarios;
        let (needed_all_before, needs_all_after) =
            (needs_all_replicas(original), needs_all_replicas(fixed));
        // An increase counts only if it exceeds 10 % plus a millisecond.
        let increase_us = |old: u64, new: u64| {
            if new > old + old / 10 + 1_000 {
                new - old
            } else {
                0
            }
        };
        let slower = |(old, new): (Latency, Latency)| Latency {
            p50: increase_us(old.p50, new.p50),
            p99: increase_us(old.p99, new.p99),
        };
        let median_draw = u64::MAX / 2;
        let loads = before.busiest.as_ref().zip(after.busiest.as_ref());
        ExtraCost {
            has_faults: super::workload::has_faults(original),
            exceeds_majority: fixed.structure.kind == ProtocolKind::Leaderless
                && write_quorum(fixed).max(fixed.settings.r) > fixed.structure.copies / 2 + 1,
            needs_all: [WRITES, READS]
                .map(|kind| needs_all_after[kind] && !needed_all_before[kind]),
            failures: [
                [&before.writes, &after.writes],
                [&before.reads, &after.reads],
            ]
            .map(failure_increase),
            latency_us: [
                before.write_latency_us.zip(after.write_latency_us),
                before.read_latency_us.zip(after.read_latency_us),
            ]
            .map(|both| both.map(slower)),
            flush_us: (original.settings.flush_us.is_some() && fixed.settings.flush_us.is_none())
                .then(|| fixed.settings.disk.sample_us(median_draw)),
            busier: loads
                .filter(|(old, new)| new.percent() > old.percent() + 5)
                .map(|(_, new)| new.node.clone()),
        }
    }

    /// A sort key, the most important cost first. Lower is cheaper. The extra time counts only by its logarithm, so that chance
    /// seldom decides an order.
    pub(super) fn rank(&self) -> [u8; 4] {
        let longer_us: u64 = self
            .latency_us
            .iter()
            .flatten()
            .map(|latency| latency.p50.max(latency.p99))
            .chain(self.flush_us)
            .sum();
        [
            u8::from(self.needs_all.contains(&true)) + u8::from(self.exceeds_majority),
            self.failures.iter().sum::<u64>() as u8,
            (longer_us / 1000 + 1).ilog2() as u8,
            self.busier.is_some().into(),
        ]
    }
}

/// Whether writes, and whether reads, need every replica.
fn needs_all_replicas(scenario: &Scenario) -> [bool; 2] {
    let structure = &scenario.structure;
    if structure.kind == ProtocolKind::Leaderless {
        return [write_quorum(scenario), scenario.settings.r]
            .map(|count| count == structure.copies);
    }
    let writes_need_all = match scenario.settings.ack {
        Ack::SemiSync { .. } => false,
        // A group may wait for all its members, but it expels one that is down. So only a majority matters.
        Ack::Quorum if !scenario.is_chain() => structure.nodes <= 2,
        Ack::InSync { min, .. } => min == structure.nodes,
        _ => write_quorum(scenario) == structure.nodes,
    };
    [writes_need_all, false]
}

/// How much a change raises the share of operations that fail, in whole steps of ten percentage points.
pub(super) fn failure_increase(operations: [&Operations; 2]) -> u64 {
    let [before, after] = operations.map(|counts| {
        let all = operation_count(counts);
        u64::from(all - counts.ok) * 100 / u64::from(all.max(1))
    });
    after.saturating_sub(before) / 10
}

pub(super) fn operation_count(operations: &Operations) -> u32 {
    operations.ok + operations.refused + operations.unknown + operations.pending
}

/// The costs of any number of runs of one scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct CostMeter {
    /// How writes and reads ended.
    ended: [Operations; 2],
    /// How long acknowledged writes and answered reads took.
    took: [Times; 2],
    /// How much work each replica had.
    by_node: Vec<u32>,
}

/// Latencies, and how often each occurred, the shortest first. They are cut to three digits, so that the list
/// stays short for any number of runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Times(Vec<(u64, u32)>);

impl Times {
    fn add(&mut self, us: u64, count: u32) {
        let unit = 10u64.pow(us.max(1).ilog10().saturating_sub(2));
        let us = us / unit * unit;
        match self.0.binary_search_by(|(other, _)| other.cmp(&us)) {
            Ok(index) => self.0[index].1 += count,
            Err(index) => self.0.insert(index, (us, count)),
        }
    }

    fn latency(&self) -> Option<Latency> {
        let total: u64 = self.0.iter().map(|(_, count)| u64::from(*count)).sum();
        let nearest_rank = |percent: u64| {
            let mut remaining = (total * percent).div_ceil(100);
            let found = self.0.iter().find(|(_, count)| {
                remaining = remaining.saturating_sub(u64::from(*count));
                remaining == 0
            });
            found.map(|(us, _)| *us)
        };
        Some(Latency {
            p50: nearest_rank(50)?,
            p99: nearest_rank(99)?,
        })
    }
}

impl CostMeter {
    /// Adds a run from all its records.
    pub fn add(&mut self, records: &[Record], scenario: &Scenario) {
        let leaderless = scenario.structure.kind == ProtocolKind::Leaderless;
        self.by_node.resize(scenario.names.nodes.len(), 0);
        let mut open: SortedMap<OpId, (usize, SimTime)> = SortedMap::default();
        for record in records {
            let node = match record.kind {
                Kind::Invoked { op, action } => {
                    let op_kind = usize::from(matches!(action, Action::Read { .. }));
                    open.insert(op, (op_kind, record.at));
                    self.ended[op_kind].pending += 1;
                    continue;
                }
                Kind::Ended { op, outcome } => {
                    if let Some((op_kind, since)) = open.remove(op) {
                        self.end(op_kind, outcome, record.at.since_us(since));
                    }
                    continue;
                }
                Kind::Served { node, .. } | Kind::Stored { node, .. } if leaderless => node,
                // A replica that is down gets no deliveries.
                Kind::Delivered if !leaderless => {
                    let sent = record.cause.map(|sent| records[sent.index()].kind);
                    match sent {
                        Some(Kind::Sent {
                            from: Place::Client(_),
                            to: Place::Node(node),
                            message: MessageKind::Write | MessageKind::Read,
                            ..
                        }) => node,
                        _ => continue,
                    }
                }
                _ => continue,
            };
            self.by_node[usize::from(node.0)] += 1;
        }
    }

    fn end(&mut self, op_kind: usize, outcome: Outcome, took_us: u64) {
        let counts = &mut self.ended[op_kind];
        counts.pending -= 1;
        match outcome {
            Outcome::Written { .. } | Outcome::Answered => {
                counts.ok += 1;
                self.took[op_kind].add(took_us, 1);
            }
            Outcome::Refused | Outcome::PositionLost => counts.refused += 1,
            Outcome::Unknown => counts.unknown += 1,
        }
    }

    /// Adds the costs of other runs of the same scenario.
    pub fn append(&mut self, other: CostMeter) {
        for (counts, other) in self.ended.iter_mut().zip(other.ended) {
            counts.ok += other.ok;
            counts.refused += other.refused;
            counts.unknown += other.unknown;
            counts.pending += other.pending;
        }
        for (took, other) in self.took.iter_mut().zip(other.took) {
            for (us, count) in other.0 {
                took.add(us, count);
            }
        }
        let nodes = self.by_node.len().max(other.by_node.len());
        self.by_node.resize(nodes, 0);
        for (handled, other) in self.by_node.iter_mut().zip(other.by_node) {
            *handled += other;
        }
    }

    /// The price of all runs together, as if they were one run.
    pub fn price(&self, scenario: &Scenario) -> Price {
        let [writes, reads] = self.ended;
        let [write_latency_us, read_latency_us] =
            [0, 1].map(|op_kind| self.took[op_kind].latency());
        Price {
            write_latency_us,
            read_latency_us,
            writes,
            reads,
            busiest: self.busiest(scenario),
        }
    }

    fn busiest(&self, scenario: &Scenario) -> Option<Load> {
        let total = self.by_node.iter().sum();
        // If several have the same number, the first one counts.
        let handled = self.by_node.iter().copied().max()?;
        let node = self.by_node.iter().position(|count| *count == handled)?;
        (total > 0).then(|| Load {
            node: scenario.names.node(NodeId(node as u8)).to_owned(),
            handled,
            of: total,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_ranked_and_keep_three_digits() {
        let mut times = Times::default();
        assert_eq!(times.latency(), None);
        for us in [0, 7, 25_678, 25_699, 1_234_567] {
            times.add(us, 1);
        }
        assert_eq!(times.0, [(0, 1), (7, 1), (25_600, 2), (1_230_000, 1)]);
        let (p50, p99) = (25_600, 1_230_000);
        assert_eq!(times.latency(), Some(Latency { p50, p99 }));
        times.add(7, 1_000);
        let (p50, p99) = (7, 7);
        assert_eq!(times.latency(), Some(Latency { p50, p99 }));
    }
}
