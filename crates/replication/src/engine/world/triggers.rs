//! Runs the script entries that have a trigger: they wait until a client's operation begins or ends.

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
            if trigger.op == op && trigger.begun == has_begun {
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
        let entry = &scenario.script[index];
        self.intervene(entry.entry, &entry.intervention);
    }
}
