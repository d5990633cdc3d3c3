//! Runs the script entries that have a trigger: they wait until a client's operation begins or ends.
//!
//! The *script* is a scenario's list of interventions, such as crashes. `index` is a position in `Scenario::script`.

use std::sync::Arc;

use super::{EventKind, Step};
use crate::protocol::Replica;
use crate::trace::{Kind, Sink};

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Schedules the entries that wait for this record, in the order of the script.
    #[cold]
    pub(super) fn schedule_triggered(&mut self, kind: &Kind) {
        let (op, has_begun) = match *kind {
            Kind::Invoked { op, .. } => (op, true),
            Kind::Ended { op, .. } => (op, false),
            _ => return,
        };
        for (index, trigger) in self.world.awaiting_trigger.clone() {
            let waits_for_begin = trigger.begun;
            if trigger.op == op && waits_for_begin == has_begun {
                self.schedule_after(trigger.wait_us, EventKind::Triggered { index }, None);
            }
        }
    }

    #[cold]
    pub(super) fn run_triggered(&mut self, index: usize) {
        self.world
            .awaiting_trigger
            .retain(|(other, _)| *other != index);
        let scenario = Arc::clone(&self.world.scenario);
        let triggered = &scenario.script[index];
        let index_in_document = triggered.entry;
        self.intervene(index_in_document, &triggered.intervention);
    }
}
