//! A lookup table of a scenario's hand-overs. In a hand-over, an operation waits for one of another client to succeed, and
//! so comes causally after it.

use crate::primitives::ids::OpId;
use crate::primitives::ordered::Ordered;
use crate::scenario::Scenario;
use crate::trace::Outcome;

/// Which operations hand over to which.
#[derive(Clone, Debug, Default)]
pub(crate) struct Handovers {
    /// For each waiting operation, the one that it waits for.
    predecessors: Ordered<OpId, OpId>,
    /// The set of operations that another one waits for.
    awaited: Ordered<OpId, ()>,
}

impl Handovers {
    pub fn of(scenario: &Scenario) -> Self {
        let mut handovers = Handovers::default();
        for handover in scenario.handovers() {
            handovers.predecessors.insert(handover.to, handover.from);
            handovers.awaited.insert(handover.from, ());
        }
        handovers
    }

    /// The operation that `op` waits for.
    pub fn giver_of(&self, op: OpId) -> Option<OpId> {
        self.predecessors.get(op).copied()
    }

    /// Whether `op` triggers a hand-over when it ends with this outcome.
    pub fn leaves(&self, op: OpId, outcome: Outcome) -> bool {
        self.awaited.get(op).is_some()
            && matches!(outcome, Outcome::Written { .. } | Outcome::Answered)
    }
}
