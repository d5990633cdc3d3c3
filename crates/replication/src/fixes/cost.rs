//! Adds up what runs cost their clients and replicas.

use serde::{Deserialize, Serialize};

use crate::measure::{Latency, Operations};
use crate::primitives::ids::{NodeId, OpId, Place};
use crate::primitives::ordered::Ordered;
use crate::primitives::time::SimTime;
use crate::scenario::{ProtocolKind, Scenario};
use crate::trace::{Action, Kind, MessageKind, Outcome, Record};

use super::trial::{Load, Price};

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

/// Times, and how often each occurred, the shortest first. Times are cut to three digits, so that the list
/// stays short for any number of runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Times(Vec<(u64, u32)>);

impl Times {
    fn add(&mut self, us: u64, times: u32) {
        let unit = 10u64.pow(us.max(1).ilog10().saturating_sub(2));
        let us = us / unit * unit;
        match self.0.binary_search_by(|(other, _)| other.cmp(&us)) {
            Ok(place) => self.0[place].1 += times,
            Err(place) => self.0.insert(place, (us, times)),
        }
    }

    fn latency(&self) -> Option<Latency> {
        let all: u64 = self.0.iter().map(|(_, times)| u64::from(*times)).sum();
        let nearest_rank = |percent: u64| {
            let mut left = (all * percent).div_ceil(100);
            let mut times = self.0.iter();
            let found = times.find(|(_, times)| {
                left = left.saturating_sub(u64::from(*times));
                left == 0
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
        let mut open: Ordered<OpId, (usize, SimTime)> = Ordered::default();
        for record in records {
            let node = match record.kind {
                Kind::Invoked { op, action } => {
                    let which = usize::from(matches!(action, Action::Read { .. }));
                    open.insert(op, (which, record.at));
                    self.ended[which].pending += 1;
                    continue;
                }
                Kind::Ended { op, outcome } => {
                    if let Some((which, since)) = open.remove(op) {
                        self.end(which, outcome, record.at.since_us(since));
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

    fn end(&mut self, which: usize, outcome: Outcome, took_us: u64) {
        let counts = &mut self.ended[which];
        counts.pending -= 1;
        match outcome {
            Outcome::Written { .. } | Outcome::Answered => {
                counts.ok += 1;
                self.took[which].add(took_us, 1);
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
            for (us, times) in other.0 {
                took.add(us, times);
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
        let [write_latency_us, read_latency_us] = [0, 1].map(|which| self.took[which].latency());
        Price {
            write_latency_us,
            read_latency_us,
            writes,
            reads,
            busiest: self.busiest(scenario),
        }
    }

    fn busiest(&self, scenario: &Scenario) -> Option<Load> {
        let of = self.by_node.iter().sum();
        // If several have the same number, the first one counts.
        let handled = self.by_node.iter().copied().max()?;
        let node = self.by_node.iter().position(|count| *count == handled)?;
        (of > 0).then(|| Load {
            node: scenario.names.node(NodeId(node as u8)).to_owned(),
            handled,
            of,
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
