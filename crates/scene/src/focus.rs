//! The replicas, clients and messages that are part of the selected violation.

use replication::ids::{ClientId, NodeId, OpId, Place, WriteId};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Action, Carries, Kind, Seq};

/// The selected violation, with everybody and everything that is part of it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Focus {
    pub nodes: Vec<NodeId>,
    pub clients: Vec<ClientId>,
    /// The read that was wrong.
    pub op: Option<OpId>,
    /// The write that was lost.
    pub lost: Option<WriteId>,
    pub evidence: Vec<Seq>,
}

impl Focus {
    pub fn on(run: &dyn Run, violation: Option<&Violation>) -> Focus {
        let Some(violation) = violation else {
            return Focus::default();
        };
        let records = run.records();
        let kind = |seq: Seq| records.get(seq.index()).map(|record| &record.kind);
        let mut focus = Focus {
            evidence: violation.evidence.clone(),
            ..Focus::default()
        };
        match kind(violation.at) {
            Some(Kind::Saw { op, from, .. }) => {
                // The replica that answered with a missing write. If several replicas answered, those that had enough
                // are not included.
                let served = |seq: &Seq| match kind(*seq) {
                    Some(Kind::Served { node, op: read, .. }) if read == op => Some(*node),
                    _ => None,
                };
                focus.nodes = violation.evidence.iter().filter_map(served).collect();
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
            // At rest: the replicas that should have been told more. If there are none, the replicas that have what
            // others lack.
            Some(Kind::Rested { .. }) => {
                let told = |seq: &Seq| match kind(*seq) {
                    Some(Kind::Sent {
                        to: Place::Node(node),
                        ..
                    }) => Some(*node),
                    _ => None,
                };
                let holds = |seq: &Seq| match kind(*seq) {
                    Some(Kind::Stored { node, .. } | Kind::Persisted { node, .. }) => Some(*node),
                    _ => None,
                };
                focus.nodes = violation.evidence.iter().filter_map(told).collect();
                if focus.nodes.is_empty() {
                    focus.nodes = violation.evidence.iter().filter_map(holds).collect();
                }
            }
            _ => {}
        }
        let kinds = || violation.evidence.iter().filter_map(|seq| kind(*seq));
        let is_named = |op: OpId| {
            let rest = violation
                .title
                .strip_prefix(run.scenario().names.client(op.client));
            rest.is_some_and(|rest| rest.starts_with('’'))
        };
        focus.lost = kinds().find_map(|kind| match (violation.promise, *kind) {
            // The evidence has both writes of a conflict. Only the title says whose was dropped.
            (
                Promise::NoSilentOverwrite,
                Kind::Invoked {
                    op,
                    action: Action::Write { write, .. },
                },
            ) if is_named(op) => Some(write),
            (Promise::NoAckedWriteLost, Kind::Acknowledged { write, .. }) => Some(write),
            _ => None,
        });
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

    /// Whether a message is part of the violation.
    pub fn has(&self, seq: Seq, carries: Carries) -> bool {
        self.evidence.contains(&seq) || (self.op.is_some() && carries.op == self.op)
    }

    /// Whether a message is to blame: it is evidence, or the wrong read goes to or comes from its cause.
    pub fn blames(&self, seq: Seq, op: Option<OpId>, ends: [Place; 2]) -> bool {
        let is_cause = |node: &NodeId| ends.contains(&Place::Node(*node));
        self.evidence.contains(&seq)
            || (op.is_some() && op == self.op && self.nodes.iter().any(is_cause))
    }
}
