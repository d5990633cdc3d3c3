//! Where a write is, and how it got there, for explanations of what did *not* go wrong.
//!
//! The facts come from the index and the [`holdings`] that explain a violation.

use super::cause::Missing;
use super::holdings;
use crate::primitives::ids::{NodeId, Place, WriteId};
use crate::promise::{Case, Index};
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
    /// Whether it has crashed. Its disk still counts.
    pub is_down: bool,
    /// If it keeps the write as a hint: the replica that the hint is for.
    pub hint_for: Option<NodeId>,
}

/// A way to a replica other than the write's own messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detour {
    /// This substitute kept a hint, and handed it over.
    Hint(NodeId),
    /// A read found the replica out of date.
    ReadRepair,
    /// The replica compared its data with this one.
    AntiEntropy(NodeId),
}

impl<'a> Custody<'a> {
    /// Indexes a trace from its first record on.
    pub fn of(scenario: &'a Scenario, trace: &'a [Record]) -> Self {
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
        let (Some(missing), Some(last)) = (self.acknowledged(write), self.trace.last()) else {
            return Vec::new();
        };
        let case = self.case();
        (self.scenario.structure.replicas())
            .flat_map(|node| holdings::of_node(&case, node, missing, (None, last.seq)))
            .filter(|holding| holding.is_itself && holding.until.is_none())
            .map(|holding| Holder {
                node: holding.node,
                is_down: case.down_since(holding.node, Seq(last.seq.0 + 1)).is_some(),
                hint_for: holding.home,
            })
            .collect()
    }

    /// The detour by which a replica first stored a write. `None` if it came directly, or never.
    pub fn detour(&self, write: WriteId, replica: NodeId) -> Option<Detour> {
        let case = self.case();
        let stored = self.trace.iter().find(|record| {
            matches!(record.kind, Kind::Stored { node, write: stored, .. } if (node, stored) == (replica, write))
        });
        let mut causes = std::iter::successors(stored, |record| case.record(record.cause?));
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

    fn case(&self) -> Case<'_> {
        Case {
            trace: self.trace,
            index: &self.index,
            scenario: self.scenario,
        }
    }

    fn acknowledged(&self, write: WriteId) -> Option<Missing> {
        let case = self.case();
        let (_, key, _) = case.write(self.index.invoked(write)?)?;
        match case.record(self.index.acknowledged(write)?)?.kind {
            Kind::Acknowledged { version, .. } => Some(Missing {
                write,
                key,
                version,
            }),
            _ => None,
        }
    }
}
