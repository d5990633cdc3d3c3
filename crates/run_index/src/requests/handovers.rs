//! The times of hand-overs. In a *hand-over*, one client notifies another when its request succeeds, as with a job or a
//! redirect. The receiver waits for that before its next step.
//! The *cursor* is the playback position. A client's *steps* are its requests, as the scenario lists them.

use replication::primitives::ids::OpId;
use replication::scenario::{ClientWorkload, Handover};
use replication::trace::Seq;

use crate::moment::Moment;

/// A hand-over that is sent in the simulated part of the run, before or after the cursor.
#[derive(Clone, Copy)]
pub struct SentHandover {
    /// The hand-over as the scenario declares it.
    pub plan: Handover,
    /// The record that ended the sender's request.
    pub sent: Seq,
    /// The time of that record.
    pub sent_us: u64,
    /// When the hand-over reaches the receiver.
    pub arrives_us: u64,
}

impl Moment<'_> {
    /// The hand-over that the request `op` waits for, if it is sent.
    pub fn handover_for(&self, op: OpId) -> Option<SentHandover> {
        self.sent_handover(self.run.scenario().handover(op)?)
    }

    /// When a hand-over of the scenario is sent and arrives. `None` if the sender's request fails or has not ended.
    pub fn sent_handover(&self, plan: Handover) -> Option<SentHandover> {
        let sender_request = self.index.requests.get(plan.from)?;
        let end = sender_request.end.filter(|end| !end.has_failed())?;
        let receiver = &self.run.scenario().clients[usize::from(plan.to.client.0)];
        let ClientWorkload::Steps(steps) = &receiver.workload else {
            return None;
        };
        Some(SentHandover {
            plan,
            sent: end.seq,
            sent_us: end.at_us,
            // For a step that waits for a hand-over, `wait_us` is the travel time of that hand-over.
            arrives_us: end.at_us + steps[plan.to.number as usize].wait_us,
        })
    }
}
