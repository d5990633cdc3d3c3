//! Finds which disks have a write, and by which route it reached a replica, to explain runs in which nothing went wrong.
//!
//! It reuses the tools that explain violations: the trace's `Index`, and `holdings`, which finds the intervals in which a disk held
//! a write. Those call the write in question a `MissingWrite`, although nothing is missing here. A *hint* is a write that a node
//! keeps for another replica. A `Seq` is the number of a trace record.

use super::holdings;
use super::index::Index;
use super::missing::MissingWrite;
use crate::primitives::ids::{NodeId, Place, WriteId};
use crate::promise::Context;
use crate::scenario::Scenario;
use crate::trace::{Kind, MessageKind, Record, Seq};

/// Follows writes through a trace.
#[derive(Debug)]
pub struct Custody<'a> {
    scenario: &'a Scenario,
    trace: &'a [Record],
    index: Index,
}

/// A node whose disk has a write at the end of the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Holder {
    /// The node.
    pub node: NodeId,
    /// Whether the node has crashed. Its disk still counts.
    pub is_down: bool,
    /// If the node keeps the write as a hint: the replica that the hint is for.
    pub hint_for: Option<NodeId>,
}

/// A route by which a write reaches a replica, other than the write's own messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detour {
    /// Hinted handoff from this node.
    Hint(NodeId),
    /// A read found the replica out of date.
    ReadRepair,
    /// Anti-entropy with this peer.
    AntiEntropy(NodeId),
}

impl<'a> Custody<'a> {
    /// Indexes a trace from its first record on.
    pub fn new(scenario: &'a Scenario, trace: &'a [Record]) -> Self {
        let mut index = Index::new(scenario);
        for record in trace {
            index.observe(record, trace);
        }
        Custody {
            scenario,
            trace,
            index,
        }
    }

    /// The nodes that still have an acknowledged write itself, and not only one that has replaced it.
    pub fn holders(&self, write: WriteId) -> Vec<Holder> {
        let (Some(acked), Some(last)) = (self.acked_write(write), self.trace.last()) else {
            return Vec::new();
        };
        let ctx = self.context();
        let (from_invocation, after_last) = (None, Seq(last.seq.0 + 1));
        (self.scenario.structure.replicas())
            .flat_map(|node| holdings::holdings_on(&ctx, node, acked, (from_invocation, last.seq)))
            .filter(|holding| holding.is_exact_write && holding.until.is_none())
            .map(|holding| Holder {
                node: holding.node,
                is_down: ctx.down_since(holding.node, after_last).is_some(),
                hint_for: holding.hint_for,
            })
            .collect()
    }

    /// The detour by which a replica first stored a write. `None` if it came directly, or never.
    pub fn detour(&self, write: WriteId, replica: NodeId) -> Option<Detour> {
        let ctx = self.context();
        let stored = self.trace.iter().find(|record| {
            matches!(record.kind, Kind::Stored { node, write: stored, .. } if (node, stored) == (replica, write))
        });
        // Follows the chain of causes back to the message that brought the write.
        let mut causes = std::iter::successors(stored, |record| ctx.record(record.cause?));
        let (message, from) = causes.find_map(|record| match record.kind {
            Kind::Sent { message, from, .. } => Some((message, from)),
            _ => None,
        })?;
        match (message, from) {
            (MessageKind::Handoff, Place::Node(keeper)) => Some(Detour::Hint(keeper)),
            (MessageKind::Repair, _) => Some(Detour::ReadRepair),
            (MessageKind::Compare | MessageKind::Differ, Place::Node(peer)) => {
                Some(Detour::AntiEntropy(peer))
            }
            _ => None,
        }
    }

    fn context(&self) -> Context<'_> {
        Context {
            trace: self.trace,
            index: &self.index,
            scenario: self.scenario,
        }
    }

    fn acked_write(&self, write: WriteId) -> Option<MissingWrite> {
        let ctx = self.context();
        let (_, key, _) = ctx.invoked_write(self.index.invoked(write)?)?;
        match ctx.kind(self.index.acknowledged(write)?)? {
            Kind::Acknowledged { version, .. } => Some(MissingWrite {
                write,
                key,
                version,
            }),
            _ => None,
        }
    }
}
