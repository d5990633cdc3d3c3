//! The trail of a configuration of the [frontier sweep](super): the writes and swaps that it has linearized.
//!
//! The trail leaves out reads. When a configuration survives, [`Sweep::order`] rebuilds the whole linearization from its trail.
//! A *configuration* is a state that the register may be in. A *swap* is a compare-and-swap. An operation of *unknown outcome*
//! never returned (its span ends at `OPEN`), and equal ones form a *class*. A *position* is a place in the timeline of
//! invocations and returns.

use std::rc::Rc;

use super::{Effect, Sweep};
use crate::check::linearizable::timeline::{OPEN, Span};

/// The writes and swaps that were linearized, the last one first. Configurations share their common past.
#[derive(Clone, Default)]
pub(super) struct Trail(Option<Rc<Link>>);

struct Link {
    linearized: Linearized,
    /// The position of the timeline before which it took effect.
    position: u32,
    previous: Trail,
}

/// What was linearized.
#[derive(Clone, Copy)]
pub(super) enum Linearized {
    /// The operation with this index.
    Operation(usize),
    /// One of this class of unknown outcome.
    Unknown(usize),
    /// The write with this index, which nobody saw. It goes directly before the last linearized write, which overwrites it.
    Overwritten(usize),
}

impl Trail {
    pub(super) fn push(&mut self, linearized: Linearized, position: u32) {
        let previous = std::mem::take(self);
        self.0 = Some(Rc::new(Link {
            linearized,
            position,
            previous,
        }));
    }
}

/// A long trail would overflow the stack if each link dropped the next one.
impl Drop for Trail {
    fn drop(&mut self) {
        let mut next = self.0.take();
        while let Some(mut link) = next.and_then(Rc::into_inner) {
            next = link.previous.0.take();
        }
    }
}

/// A change of the register, with the writes that it overwrote unseen, and the reads that saw its value.
struct Change {
    /// `None` for the initial value.
    linearized: Option<Linearized>,
    position: u32,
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
        // Attaches each read to the first change that explains it, from the change that was current at the read's invocation on.
        for (operation, (effect, Span { begins, ends })) in
            self.effect.iter().zip(spans).enumerate()
        {
            // Only writes and swaps have a `kind`. A failed swap counts as a read.
            let is_read = effect.kind().is_none();
            if is_read && *ends != OPEN {
                let current = changes.partition_point(|change| change.position < *begins) - 1;
                let mut since = changes[current..].iter_mut();
                let seen = since.find(|change| effect.changes_nothing_at(change.value));
                let seen = seen.expect("each read has seen its value");
                seen.reads.push(operation);
            }
        }
        // The sweep may have used more operations of a class than there are, but only where it did not need them. So those are
        // dropped, from the end. A change is needed if a read saw it, or if the next change that is kept is a swap.
        let mut is_needed = false;
        for change in changes.iter_mut().rev() {
            is_needed |= !change.reads.is_empty();
            match change.linearized {
                Some(Linearized::Unknown(_)) if !is_needed => change.linearized = None,
                _ => is_needed = !change.is_write,
            }
        }
        // For each class, its operations in reverse order, so that `pop` gives the one that was invoked first.
        let mut unused = vec![Vec::new(); self.classes.len()];
        for (operation, _) in self.timeline.events.iter().rev() {
            if let Some(class) = self.class_of[*operation] {
                unused[class].push(*operation);
            }
        }
        let mut order = Vec::new();
        for change in changes {
            order.extend(change.overwritten);
            order.extend(change.linearized.and_then(|linearized| match linearized {
                Linearized::Operation(operation) | Linearized::Overwritten(operation) => {
                    Some(operation)
                }
                Linearized::Unknown(class) => unused[class].pop(),
            }));
            order.extend(change.reads);
        }
        order
    }

    /// The changes from the initial value on, without their reads.
    fn changes(&self) -> Vec<Change> {
        let last = self.state.frontier[0].trail.0.as_deref();
        let links = std::iter::successors(last, |link| link.previous.0.as_deref());
        let change = |linearized, position, effect| Change {
            linearized,
            position,
            is_write: matches!(effect, Effect::Write(_)),
            value: Effect::kind(effect).map_or(self.initial, |(_, to)| to),
            overwritten: Vec::new(),
            reads: Vec::new(),
        };
        // The initial value counts as a write at position 0.
        let mut changes = vec![change(None, 0, Effect::Write(self.initial))];
        let mut last_write = 0;
        for link in Vec::from_iter(links).into_iter().rev() {
            let effect = match link.linearized {
                Linearized::Operation(operation) => self.effect[operation],
                Linearized::Unknown(class) => self.classes[class].effect(),
                Linearized::Overwritten(operation) => {
                    changes[last_write].overwritten.push(operation);
                    continue;
                }
            };
            if matches!(effect, Effect::Write(_)) {
                last_write = changes.len();
            }
            changes.push(change(Some(link.linearized), link.position, effect));
        }
        changes
    }
}
