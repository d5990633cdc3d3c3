//! Whether clients got their answers. A promise is easy to keep if they get none, so verdicts have to know.

use serde::{Deserialize, Serialize};

use super::trial::Price;
use crate::primitives::ids::OpId;
use crate::primitives::ordered::Ordered;
use crate::promise::PromiseId;
use crate::run::{End, Run};
use crate::scenario::{Does, limits};
use crate::trace::{Action, Kind, Outcome, Record};
use crate::view::Role;

/// Whether a change keeps a promise that nothing tests any more. A conflict tests this one, and it is the system that
/// lets two writes conflict.
pub(super) fn avoids_conflicts(before: &Price, after: &Price, promise: PromiseId) -> bool {
    promise == PromiseId::NoSilentOverwrite && after.writes.ok >= before.writes.ok.max(2)
}

/// What still works at the end of a run in which the clients go on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Service {
    /// The last write of some client was acknowledged.
    pub writes: bool,
    /// The last read of some client was answered.
    reads: bool,
    /// Some replica leads.
    leader: bool,
}

impl Service {
    pub fn at_end(run: &dyn Run) -> Service {
        // By client: whether its open operation is a read, and whether its last write and its last read succeeded.
        let mut clients = [(false, [false; 2]); *limits::CLIENTS.end()];
        for record in run.records() {
            match record.kind {
                Kind::Invoked { op, action } => {
                    clients[usize::from(op.client.0)].0 = matches!(action, Action::Read { .. })
                }
                Kind::Ended { op, outcome } if op.number >= OpId::SCRIPTED => {
                    let (is_read, succeeded) = &mut clients[usize::from(op.client.0)];
                    succeeded[usize::from(*is_read)] =
                        matches!(outcome, Outcome::Written { .. } | Outcome::Answered);
                }
                _ => {}
            }
        }
        let [writes, reads] = [0, 1].map(|kind| clients.iter().any(|it| it.1[kind]));
        let leader = run
            .nodes()
            .iter()
            .any(|node| node.up && node.logs.iter().any(|log| log.role == Role::Leader));
        Service {
            writes,
            reads,
            leader,
        }
    }

    /// What works in at least one of two runs.
    pub fn or(self, other: Service) -> Service {
        Service {
            writes: self.writes || other.writes,
            reads: self.reads || other.reads,
            leader: self.leader || other.leader,
        }
    }

    /// Whether a change has left the system without a leader, or without the reads that it should cure. Writes may wait for a replica that is down:
    /// that is the price of synchronous replication.
    pub fn has_stopped(self, before: Service, needs_reads: bool) -> bool {
        needs_reads && before.reads && !self.reads || before.leader && !self.leader
    }
}

/// Whether the time of a run was up before a client had taken all its steps.
pub(super) fn is_cut_short(run: &dyn Run) -> bool {
    let has_steps = |client: u8| {
        matches!(
            run.scenario().clients[usize::from(client)].does,
            Does::Steps(_)
        )
    };
    matches!(run.ended(), Some((End::Time, _)))
        && (run.unfinished_clients().iter()).any(|client| has_steps(client.0))
}

/// For writes and for reads: whether one of those that began after the first fault succeeded. If none began then, the
/// earlier ones count. If there are none at all, nobody has asked in vain.
pub(super) fn serves(records: &[Record]) -> [bool; 2] {
    let mut open: Ordered<OpId, (usize, usize)> = Ordered::default();
    // By kind, before the first fault and after it: `None` if no such operation began.
    let (mut succeeded, mut period) = ([[None; 2]; 2], 0);
    for record in records {
        match record.kind {
            Kind::Crashed { .. } | Kind::Cut { .. } | Kind::Paused { .. } => period = 1,
            Kind::Invoked { op, action } => {
                let kind = usize::from(matches!(action, Action::Read { .. }));
                succeeded[kind][period].get_or_insert(false);
                open.insert(op, (kind, period));
            }
            Kind::Ended { op, outcome } => {
                if let (Some((kind, period)), Outcome::Written { .. } | Outcome::Answered) =
                    (open.remove(op), outcome)
                {
                    succeeded[kind][period] = Some(true);
                }
            }
            _ => {}
        }
    }
    succeeded.map(|[before, after]| after.or(before).unwrap_or(true))
}
