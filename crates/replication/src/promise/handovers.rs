//! A lookup table of a scenario's hand-overs. In a hand-over, an operation waits for one of another client to succeed, and
//! so comes causally after it.

use crate::primitives::ids::OpId;
use crate::primitives::ordered::SortedMap;
use crate::scenario::Scenario;
use crate::trace::Outcome;

/// Which operations hand over to which.
#[derive(Clone, Debug, Default)]
pub(crate) struct Handovers {
    /// For each waiting operation, its *sender*: the operation that it waits for.
    senders: SortedMap<OpId, OpId>,
    /// The set of operations that another one waits for.
    awaited: SortedMap<OpId, ()>,
}

impl Handovers {
    pub fn new(scenario: &Scenario) -> Self {
        let mut handovers = Handovers::default();
        for handover in scenario.handovers() {
            handovers.senders.insert(handover.to, handover.from);
            handovers.awaited.insert(handover.from, ());
        }
        handovers
    }

    /// The operation that `op` waits for.
    pub fn sender_of(&self, op: OpId) -> Option<OpId> {
        self.senders.get(op).copied()
    }

    /// Whether `op` triggers a hand-over when it ends with this outcome.
    pub fn is_triggered_by(&self, op: OpId, outcome: Outcome) -> bool {
        self.awaited.get(op).is_some()
            && matches!(outcome, Outcome::Written { .. } | Outcome::Answered)
    }
}
