//! How a configuration came about, and the order of all operations that follows from that.

use std::rc::Rc;

use super::{Does, Sweep};
use crate::check::linearizable::timeline::OPEN;

/// The writes and swaps that were put in order, the last one first. Configurations share their common past.
#[derive(Clone, Default)]
pub(super) struct Trail(Option<Rc<Link>>);

struct Link {
    taken: Taken,
    /// The place of the timeline before which it took effect.
    now: u32,
    before: Trail,
}

/// What was put in order.
#[derive(Clone, Copy)]
pub(super) enum Taken {
    /// This operation.
    Operation(usize),
    /// One of this class of unknown outcome.
    Unknown(usize),
    /// This write, directly before the last one.
    Overwritten(usize),
}

impl Trail {
    pub(super) fn push(&mut self, taken: Taken, now: u32) {
        let before = std::mem::take(self);
        self.0 = Some(Rc::new(Link { taken, now, before }));
    }
}

/// A long trail would overflow the stack if each link dropped the next one.
impl Drop for Trail {
    fn drop(&mut self) {
        let mut next = self.0.take();
        while let Some(mut link) = next.and_then(Rc::into_inner) {
            next = link.before.0.take();
        }
    }
}

/// A change of the register, with the operations around it that leave no trace.
struct Change {
    /// `None` for the initial value.
    taken: Option<Taken>,
    now: u32,
    is_write: bool,
    value: u32,
    overwritten: Vec<usize>,
    reads: Vec<usize>,
}

impl Sweep<'_> {
    /// The operations in the order of a configuration that has survived. Those that never took effect are left out.
    pub(super) fn order(&self) -> Vec<usize> {
        let mut changes = self.changes();
        let spans = &self.timeline.spans;
        for (operation, (does, (begins, ends))) in self.does.iter().zip(spans).enumerate() {
            if does.kind().is_none() && *ends != OPEN {
                let current = changes.partition_point(|change| change.now < *begins) - 1;
                let mut since = changes[current..].iter_mut();
                let seen = since.find(|change| does.changes_nothing_at(change.value));
                let seen = seen.expect("each read has seen its value");
                seen.reads.push(operation);
            }
        }
        // The sweep may use more operations of a class than there are, but only if it does not need them.
        let mut is_needed = false;
        for change in changes.iter_mut().rev() {
            is_needed |= !change.reads.is_empty();
            match change.taken {
                Some(Taken::Unknown(_)) if !is_needed => change.taken = None,
                _ => is_needed = !change.is_write,
            }
        }
        // By class, its operations. The last one was invoked first.
        let mut unused = vec![Vec::new(); self.classes.len()];
        for (operation, _) in self.timeline.events.iter().rev() {
            if let Some(class) = self.class_of[*operation] {
                unused[class].push(*operation);
            }
        }
        let mut order = Vec::new();
        for change in changes {
            order.extend(change.overwritten);
            order.extend(change.taken.and_then(|taken| match taken {
                Taken::Operation(operation) | Taken::Overwritten(operation) => Some(operation),
                Taken::Unknown(class) => unused[class].pop(),
            }));
            order.extend(change.reads);
        }
        order
    }

    /// The changes from the initial value on, without their reads.
    fn changes(&self) -> Vec<Change> {
        let last = self.at.front[0].trail.0.as_deref();
        let links = std::iter::successors(last, |link| link.before.0.as_deref());
        let change = |taken, now, does| Change {
            taken,
            now,
            is_write: matches!(does, Does::Write(_)),
            value: Does::kind(does).map_or(self.initial, |(_, to)| to),
            overwritten: Vec::new(),
            reads: Vec::new(),
        };
        let mut changes = vec![change(None, 0, Does::Write(self.initial))];
        let mut last_write = 0;
        for link in Vec::from_iter(links).into_iter().rev() {
            let does = match link.taken {
                Taken::Operation(operation) => self.does[operation],
                Taken::Unknown(class) => self.classes[class].does(),
                Taken::Overwritten(operation) => {
                    changes[last_write].overwritten.push(operation);
                    continue;
                }
            };
            if matches!(does, Does::Write(_)) {
                last_write = changes.len();
            }
            changes.push(change(Some(link.taken), link.now, does));
        }
        changes
    }
}
