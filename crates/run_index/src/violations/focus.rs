//! The replicas, clients and messages that are part of the selected violation.

use replication::primitives::ids::{ClientId, NodeId, OpId, Place, WriteId};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::ProtocolKind;
use replication::trace::{Action, Kind, Seq};

/// The selected violation, with everybody and everything that is part of it.
#[derive(Clone, Debug, Default)]
pub struct Participants {
    pub nodes: Vec<NodeId>,
    pub clients: Vec<ClientId>,
    /// The read that was wrong.
    pub op: Option<OpId>,
    /// The write that was lost.
    pub lost: Option<WriteId>,
    pub evidence: Vec<Seq>,
}

impl Participants {
    pub fn on(run: &dyn Run, violation: Option<&Violation>) -> Participants {
        let Some(violation) = violation else {
            return Participants::default();
        };
        let records = run.records();
        let kind = |seq: Seq| records.get(seq.index()).map(|record| &record.kind);
        let mut focus = Participants {
            evidence: violation.evidence.clone(),
            ..Participants::default()
        };
        match kind(violation.at) {
            Some(Kind::Saw { op, from, .. }) => {
                focus.nodes = stale_answers(run, violation)
                    .map(|(_, node)| node)
                    .collect();
                if focus.nodes.is_empty() {
                    focus.nodes.push(*from);
                }
                focus.clients.push(op.client);
                focus.op = Some(*op);
            }
            Some(
                Kind::Acknowledged { node, .. }
                | Kind::Discarded { node, .. }
                | Kind::Promoted { node, .. }
                | Kind::Stored { node, .. }
                | Kind::Persisted { node, .. }
                | Kind::Conflict { node, .. }
                | Kind::Restored { node, .. }
                | Kind::Crashed { node, .. },
            ) => focus.nodes.push(*node),
            Some(Kind::Rested { .. }) => focus.nodes = left_behind(run, violation),
            _ => {}
        }
        let kinds = || violation.evidence.iter().filter_map(|seq| kind(*seq));
        let is_loss = matches!(
            violation.promise,
            Promise::NoSilentOverwrite | Promise::NoAckedWriteLost
        );
        focus.lost = violation.writes.first().copied().filter(|_| is_loss);
        // If a new leader lacks the write, other replicas may still have it.
        let is_of_leader = matches!(
            kind(violation.at),
            Some(Kind::Promoted { .. } | Kind::Acknowledged { .. })
        );
        if violation.promise == Promise::NoAckedWriteLost && !is_of_leader {
            focus.nodes.extend(losers(run, violation, focus.lost));
        }
        // Of two writers in a conflict, only the one whose write was dropped is harmed.
        let writer = kinds().find_map(|kind| match *kind {
            Kind::Invoked {
                op,
                action: Action::Write { write, .. },
            }
            | Kind::Acknowledged { op, write, .. }
                if Some(write) == focus.lost =>
            {
                Some(op.client)
            }
            _ => None,
        });
        if focus.clients.is_empty() {
            focus.clients.extend(writer);
        }
        for seq in &violation.evidence {
            // The client that was told something in the evidence is the one that was harmed.
            if focus.clients.is_empty()
                && let Some(Kind::Ended { op, .. }) = kind(*seq)
            {
                focus.clients.push(op.client);
            }
        }
        focus
    }

    /// Whether a message is to blame: it is evidence, or the wrong read goes to or comes from its cause.
    pub fn blames(&self, seq: Seq, op: Option<OpId>, ends: [Place; 2]) -> bool {
        let is_cause = |node: &NodeId| ends.contains(&Place::Node(*node));
        self.evidence.contains(&seq)
            || (op.is_some() && op == self.op && self.nodes.iter().any(is_cause))
    }
}

/// The replicas that gave a wrong read its old value, each with the record of its answer. If several answered, those that
/// had enough are not included.
pub fn stale_answers(run: &dyn Run, violation: &Violation) -> impl Iterator<Item = (Seq, NodeId)> {
    let kind = |seq: Seq| run.records().get(seq.index()).map(|record| &record.kind);
    let wrong = kind(violation.at);
    violation
        .evidence
        .iter()
        .filter_map(move |seq| match (kind(*seq)?, wrong?) {
            (Kind::Served { node, op, .. }, Kind::Saw { op: read, .. }) if op == read => {
                Some((*seq, *node))
            }
            _ => None,
        })
}

/// The copies that lack what the others have, when everything is at rest.
fn left_behind(run: &dyn Run, violation: &Violation) -> Vec<NodeId> {
    let structure = &run.scenario().structure;
    let mut nodes: Vec<NodeId> = structure.replicas().collect();
    for seq in &violation.evidence {
        match run.records().get(seq.index()).map(|record| record.kind) {
            Some(Kind::Stored { node, .. } | Kind::Persisted { node, .. }) => {
                nodes.retain(|it| *it != node)
            }
            Some(Kind::Invoked {
                action: Action::Write { key, .. },
                ..
            }) if structure.kind == ProtocolKind::Leaderless => {
                nodes.retain(|it| structure.copies_of(key).any(|copy| copy == *it));
            }
            _ => {}
        }
    }
    nodes
}

/// The replicas that once had a write which no disk has any more.
fn losers(run: &dyn Run, violation: &Violation, lost: Option<WriteId>) -> Vec<NodeId> {
    let mut nodes = Vec::new();
    for record in run.records().iter().take(violation.at.index()) {
        let (node, write) = match record.kind {
            Kind::Persisted { node, write, .. } => (node, write),
            Kind::Stored { node, write, .. } => (node, Some(write)),
            _ => continue,
        };
        if write.is_some() && write == lost && !nodes.contains(&node) {
            nodes.push(node);
        }
    }
    nodes
}
