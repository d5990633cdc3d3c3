//! State-space reduction for the model checker: the state that a replica can erase, and the messages that it can ignore for good,
//! without behaving differently.
//!
//! All of this holds only if no timer ever fires. The search fires timers until `horizon.time_us`, so that is the case if it is 0.

use super::reads::erase_response_order;
use super::wire::Body;
use super::{Leaderless, OpId};
use crate::primitives::ordered::SortedMap;
use crate::protocol::Horizon;

impl Leaderless {
    /// Drops state that can't matter any more.
    pub(super) fn erase_irrelevant_state(&mut self, horizon: &Horizon<'_>) {
        if horizon.time_us > 0 {
            return;
        }
        // An acknowledged write only counts late answers, and only timers use that count.
        let writes = std::mem::take(&mut self.writes);
        let mut unacked = SortedMap::default();
        for (op, write) in writes.iter().filter(|(_, write)| !write.is_done()) {
            unacked.insert(op, write.clone());
        }
        self.writes = unacked;
        self.reads.values_mut().for_each(erase_response_order);
    }

    /// Whether this node will ignore an incoming message: it is an answer for an operation that is over.
    pub(super) fn ignores_for_good(&self, body: &Body, horizon: &Horizon<'_>) -> bool {
        let op = match body {
            Body::Stored(subject) | Body::Repaired(subject) => subject.op,
            Body::Fetched(payload, _) => payload.subject.op,
            _ => return false,
        };
        horizon.time_us == 0 && self.is_over(op)
    }

    /// Whether a message that this node has sent is useless: it fetches versions for a read that is over.
    pub(super) fn is_obsolete_request(&self, body: &Body, horizon: &Horizon<'_>) -> bool {
        matches!(body, Body::Fetch(subject) if horizon.time_us == 0 && self.is_over(subject.op))
    }

    fn is_over(&self, op: OpId) -> bool {
        !self.writes.contains(op) && !self.reads.contains(op)
    }
}
