//! The hand-overs of a scenario, for whoever follows its records.

use crate::primitives::ids::OpId;
use crate::primitives::ordered::Ordered;
use crate::scenario::Scenario;
use crate::trace::Outcome;

/// Which operations hand over to which.
#[derive(Clone, Debug, Default)]
pub(crate) struct Handovers {
    giver_of: Ordered<OpId, OpId>,
    givers: Ordered<OpId, ()>,
}

impl Handovers {
    pub fn of(scenario: &Scenario) -> Self {
        let mut all = Handovers::default();
        for handover in scenario.handovers() {
            all.giver_of.insert(handover.to, handover.from);
            all.givers.insert(handover.from, ());
        }
        all
    }

    /// The operation that this one has waited for.
    pub fn giver_of(&self, op: OpId) -> Option<OpId> {
        self.giver_of.get(op).copied()
    }

    /// Whether a hand-over leaves when an operation ends like this.
    pub fn leaves(&self, op: OpId, outcome: Outcome) -> bool {
        self.givers.get(op).is_some()
            && matches!(outcome, Outcome::Written { .. } | Outcome::Answered)
    }
}
