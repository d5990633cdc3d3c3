//! Finds the replicas, clients and messages that are involved in a violation of a promise (a consistency guarantee).
//!
//! A violation names the record at which it occurred (`at`), and the records that prove it (`evidence`).
//! `Kind::Served` records that a replica looks up a value for a read, and `Kind::Saw` that the value reaches the client.

use replication::primitives::ids::{ClientId, NodeId, OpId, Place, WriteId};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::ProtocolKind;
use replication::trace::{Action, Kind, Seq};

/// Who and what is involved in a violation.
#[derive(Clone, Debug, Default)]
pub struct Participants {
    /// The replicas at fault, such as those that served a stale value or lost a write.
    pub nodes: Vec<NodeId>,
    /// The affected client, if there is one.
    pub clients: Vec<ClientId>,
    /// The read that returned a wrong value.
    pub wrong_read: Option<OpId>,
    /// The write that was lost.
    pub lost_write: Option<WriteId>,
    /// The records that prove the violation.
    pub evidence: Vec<Seq>,
}

impl Participants {
    /// The participants of a violation. Without one, there are none.
    pub fn new(run: &dyn Run, violation: Option<&Violation>) -> Participants {
        let Some(violation) = violation else {
            return Participants::default();
        };
        let wrong_read = match kind_of(run, violation.at) {
            Some(Kind::Saw { op, .. }) => Some(*op),
            _ => None,
        };
        let lost_write = match violation.promise {
            Promise::NoSilentOverwrite | Promise::NoAckedWriteLost => {
                violation.writes.first().copied()
            }
            _ => None,
        };
        let client = match wrong_read {
            Some(read) => Some(read.client),
            None => affected_client(run, violation, lost_write),
        };
        Participants {
            nodes: replicas_at_fault(run, violation, lost_write),
            clients: Vec::from_iter(client),
            wrong_read,
            lost_write,
            evidence: violation.evidence.clone(),
        }
    }

    /// Whether a message is involved: it is evidence, or it takes the wrong read to or from a replica at fault.
    ///
    /// The message is given by the record that `sent` it, the request that it serves, and its sender and receiver.
    pub fn involves_message(&self, sent: Seq, op: Option<OpId>, endpoints: [Place; 2]) -> bool {
        let is_endpoint = |node: &NodeId| endpoints.contains(&Place::Node(*node));
        self.evidence.contains(&sent)
            || (op.is_some() && op == self.wrong_read && self.nodes.iter().any(is_endpoint))
    }
}

/// The replicas that served a stale value to a violation's read, each with the record of that. Replicas that served a value
/// which was new enough are not included.
pub fn stale_answers(run: &dyn Run, violation: &Violation) -> impl Iterator<Item = (Seq, NodeId)> {
    let violating = kind_of(run, violation.at);
    (violation.evidence.iter()).filter_map(move |seq| match (kind_of(run, *seq)?, violating?) {
        (Kind::Served { node, op, .. }, Kind::Saw { op: read, .. }) if op == read => {
            Some((*seq, *node))
        }
        _ => None,
    })
}

fn kind_of(run: &dyn Run, seq: Seq) -> Option<&Kind> {
    run.records().get(seq.index()).map(|record| &record.kind)
}

fn replicas_at_fault(
    run: &dyn Run,
    violation: &Violation,
    lost_write: Option<WriteId>,
) -> Vec<NodeId> {
    let violating = kind_of(run, violation.at);
    let mut nodes = Vec::new();
    match violating {
        Some(Kind::Saw { from, .. }) => {
            nodes.extend(stale_answers(run, violation).map(|(_, node)| node));
            if nodes.is_empty() {
                nodes.push(*from);
            }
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
        ) => nodes.push(*node),
        // The cluster has come to rest, and its replicas still differ.
        Some(Kind::Rested { .. }) => nodes = unconverged_replicas(run, violation),
        _ => {}
    }
    // A lost write also involves the replicas that once had it. But if only a new leader lacks it, those may still have it.
    let occurs_at_leader = matches!(
        violating,
        Some(Kind::Promoted { .. } | Kind::Acknowledged { .. })
    );
    if violation.promise == Promise::NoAckedWriteLost && !occurs_at_leader {
        nodes.extend(former_holders(run, violation, lost_write));
    }
    nodes
}

/// The client whose write was lost, or else the first one whose request ends in the evidence.
fn affected_client(
    run: &dyn Run,
    violation: &Violation,
    lost_write: Option<WriteId>,
) -> Option<ClientId> {
    let evidence = || {
        violation
            .evidence
            .iter()
            .filter_map(|seq| kind_of(run, *seq))
    };
    // Of two writers in a conflict, only the one whose write was dropped is affected.
    let writer = evidence().find_map(|kind| match *kind {
        Kind::Invoked {
            op,
            action: Action::Write { write, .. },
        }
        | Kind::Acknowledged { op, write, .. }
            if Some(write) == lost_write =>
        {
            Some(op.client)
        }
        _ => None,
    });
    writer.or_else(|| {
        evidence().find_map(|kind| match kind {
            Kind::Ended { op, .. } => Some(op.client),
            _ => None,
        })
    })
}

/// The replicas that still lack what the others have stored, after the cluster has come to rest.
fn unconverged_replicas(run: &dyn Run, violation: &Violation) -> Vec<NodeId> {
    let structure = &run.scenario().structure;
    let mut replicas: Vec<NodeId> = structure.replicas().collect();
    for seq in &violation.evidence {
        match kind_of(run, *seq) {
            Some(Kind::Stored { node, .. } | Kind::Persisted { node, .. }) => {
                replicas.retain(|replica| replica != node);
            }
            Some(Kind::Invoked {
                action: Action::Write { key, .. },
                ..
            }) if structure.kind == ProtocolKind::Leaderless => {
                replicas.retain(|replica| structure.copies_of(*key).any(|owner| owner == *replica));
            }
            _ => {}
        }
    }
    replicas
}

/// The replicas that had a lost write on their disks before the violation.
fn former_holders(
    run: &dyn Run,
    violation: &Violation,
    lost_write: Option<WriteId>,
) -> Vec<NodeId> {
    let mut nodes = Vec::new();
    for record in run.records().iter().take(violation.at.index()) {
        if let Kind::Persisted {
            node,
            write: Some(write),
            ..
        }
        | Kind::Stored { node, write, .. } = record.kind
            && Some(write) == lost_write
            && !nodes.contains(&node)
        {
            nodes.push(node);
        }
    }
    nodes
}
