//! Hand-overs between clients, as they went in a run.

use replication::primitives::ids::OpId;
use replication::scenario::{Does, Handover};
use replication::trace::Seq;

use crate::moment::Moment;

/// A hand-over that has left its sender, before or after the cursor.
#[derive(Clone, Copy)]
pub struct SentHandover {
    pub plan: Handover,
    /// The end of the sender's operation.
    pub left: Seq,
    pub left_us: u64,
    pub arrives_us: u64,
}

impl Moment<'_> {
    /// The hand-over that a step waits for, if it leaves in the known part of the run.
    pub fn handed_to(&self, op: OpId) -> Option<SentHandover> {
        self.handed(self.run.scenario().handover(op)?)
    }

    /// The same for a hand-over of the scenario.
    pub fn handed(&self, plan: Handover) -> Option<SentHandover> {
        let end = self
            .index
            .requests
            .get(plan.from)?
            .end
            .filter(|end| !end.has_failed())?;
        let Does::Steps(steps) = &self.run.scenario().clients[usize::from(plan.to.client.0)].does
        else {
            return None;
        };
        let (left, left_us) = (end.seq, end.at_us);
        Some(SentHandover {
            plan,
            left,
            left_us,
            arrives_us: left_us + steps[plan.to.number as usize].wait_us,
        })
    }
}
