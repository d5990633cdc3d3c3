//! Hand-overs between clients, as they went in a run.

use replication::primitives::ids::OpId;
use replication::scenario::{Does, Handover};
use replication::trace::{Outcome, Seq};

use crate::query::moment::Moment;

/// A hand-over that has left its sender, before or after the cursor.
#[derive(Clone, Copy)]
pub(crate) struct Handed {
    pub plan: Handover,
    /// The end of the sender's operation.
    pub left: Seq,
    pub left_us: u64,
    pub arrives_us: u64,
}

impl Moment<'_> {
    /// The hand-over that a step waits for, if it leaves in the known part of the run.
    pub fn handed_to(&self, op: OpId) -> Option<Handed> {
        self.handed(self.run.scenario().handover(op)?)
    }

    /// The same for a hand-over of the scenario.
    pub fn handed(&self, plan: Handover) -> Option<Handed> {
        let (left, Outcome::Written { .. } | Outcome::Answered) = self.index.op(plan.from)?.ended?
        else {
            return None;
        };
        let Does::Steps(steps) = &self.run.scenario().clients[usize::from(plan.to.client.0)].does
        else {
            return None;
        };
        let left_us = self.record(left)?.at.0;
        Some(Handed {
            plan,
            left,
            left_us,
            arrives_us: left_us + steps[plan.to.number as usize].wait_us,
        })
    }
}
