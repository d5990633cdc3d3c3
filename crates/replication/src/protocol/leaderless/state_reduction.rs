//! What a replica can forget, or ignore for good, without behaving differently. This gives a search through all
//! orders of events fewer states. All of it only holds if no timer ever goes off.

use super::reads::tidy_read;
use super::wire::Leg;
use super::{Leaderless, OpId};
use crate::primitives::ordered::Ordered;
use crate::protocol::Horizon;

impl Leaderless {
    /// Drops state that can't matter any more.
    pub(super) fn tidy_up(&mut self, horizon: &Horizon<'_>) {
        if horizon.time_us > 0 {
            return;
        }
        // A write that is done only counts late answers, and only timers use that count.
        let writes = std::mem::take(&mut self.writes);
        let mut rest = Ordered::default();
        for (op, write) in writes.iter().filter(|(_, write)| !write.is_done()) {
            rest.insert(op, write.clone());
        }
        self.writes = rest;
        self.reads.values_mut().for_each(tidy_read);
    }

    /// Whether it gets an answer about an operation that is over.
    pub(super) fn ignores_for_good(&self, leg: &Leg, horizon: &Horizon<'_>) -> bool {
        let op = match leg {
            Leg::Stored(about) | Leg::Repaired(about) => about.op,
            Leg::Fetched(sent, _) => sent.about.op,
            _ => return false,
        };
        horizon.time_us == 0 && self.is_over(op)
    }

    /// Whether it asked for an operation that is over.
    pub(super) fn asks_for_nothing(&self, leg: &Leg, horizon: &Horizon<'_>) -> bool {
        matches!(leg, Leg::Fetch(about) if horizon.time_us == 0 && self.is_over(about.op))
    }

    fn is_over(&self, op: OpId) -> bool {
        !self.writes.contains(op) && !self.reads.contains(op)
    }
}
