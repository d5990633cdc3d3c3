//! Tracks the states that a key can be in over time, to find a short proof of a violation that begins in the middle of the
//! history.
//!
//! If each operation depends on the value that the one before it wrote, as with a lock, a proof would have to go back to
//! the start. Instead, this module follows all states that the operations can have left so far,
//! up to the first operation that fits none (the *misfit*). Then it goes back to a moment at which only one value is possible.
//! From there on, a few operations are enough.
//!
//! A state includes the operations that had to take effect by then, and no others. So every order of the whole
//! history goes through one of the states. A write or swap of unknown outcome may take effect any number of times:
//! that only adds states.
//! A *proof* is a set of operations that no order explains. A *swap* is a compare-and-swap. An operation is *pending* between its
//! invocation and its return, and meanwhile occupies a numbered *slot*. One of *unknown outcome* never returns (it ends at `OPEN`).

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use crate::check::linearizable::timeline::{OPEN, Span, Timeline};
use crate::{Action, Operation, ValueId};

/// How many operations may be pending at once.
const PENDING_MAX: usize = 64;
/// How many states there may be.
const STATES_MAX: usize = 1_000;
/// How many moments back a proof may begin.
const MOMENTS_MAX: usize = 96;

/// The value, and a bit for each slot whose pending operation took effect.
type State = (ValueId, u64);

/// A moment, and what is possible then.
#[derive(Clone)]
struct Moment {
    /// How many events of the timeline are over.
    position: u32,
    /// Each state, with the index of the operation that wrote its value; `None` for the initial value.
    states: BTreeMap<State, Option<usize>>,
    /// The values that the key can have held since the event before.
    held: BTreeSet<ValueId>,
    /// For each slot, the pending operation.
    slots: Vec<Option<usize>>,
}

/// The starting point of a proof that begins at some moment.
pub(super) struct ProofStart {
    /// What the key holds then.
    pub(super) value: ValueId,
    /// The operation that wrote that value; `None` for the initial value.
    pub(super) left_by: Option<usize>,
    /// The operations to explain from then on. If one may have taken effect before, its outcome counts as unknown
    /// here.
    pub(super) operations: Vec<Operation>,
}

/// The first operation that fits none of the states before it.
pub(super) struct Misfit {
    /// The operation's index.
    pub(super) operation: usize,
    /// What the key can have held when it took effect.
    pub(super) possible: Vec<ValueId>,
    /// The last moments before it returned, the latest first.
    moments: VecDeque<Moment>,
    /// The position of its return in the timeline.
    position: u32,
}

/// Follows the states up to the first operation that fits none. `None` if too much is possible, or if all fit.
pub(super) fn misfit(
    operations: &[Operation],
    timeline: &Timeline,
    initial: ValueId,
) -> Option<Misfit> {
    let mut current = Moment {
        position: 0,
        // One state: the initial value, with no slot done and no writer.
        states: BTreeMap::from([((initial, 0), None)]),
        held: BTreeSet::new(),
        slots: Vec::new(),
    };
    // The operations of unknown outcome that can change the value, one of each kind.
    let mut unknown: Vec<usize> = Vec::new();
    let mut moments = VecDeque::new();
    for (operation, is_return) in &timeline.events {
        current.held = current.states.keys().map(|(value, _)| *value).collect();
        moments.push_front(current.clone());
        moments.truncate(MOMENTS_MAX);
        current.position += 1;
        if *is_return {
            current.returned(operations, *operation, &unknown)?;
            if current.states.is_empty() {
                // This is the misfit. Collects the values that the key can have held while it was pending.
                let begins = timeline.spans[*operation].begins;
                let during = moments
                    .iter()
                    .take_while(|moment| moment.position >= begins);
                let held = during
                    .chain([&current])
                    .flat_map(|moment| moment.held.iter().copied());
                let possible: BTreeSet<ValueId> = held.collect();
                return Some(Misfit {
                    operation: *operation,
                    possible: possible.into_iter().collect(),
                    moments,
                    position: current.position,
                });
            }
        } else if timeline.spans[*operation].ends == OPEN {
            let action = operations[*operation].action;
            if unknown
                .iter()
                .all(|other| operations[*other].action != action)
            {
                unknown.push(*operation);
            }
        } else {
            current.invoked(operations, *operation)?;
        }
    }
    None
}

impl Misfit {
    /// The moments at which a proof may begin, the latest first.
    pub(super) fn beginnings(
        &self,
        operations: &[Operation],
        timeline: &Timeline,
    ) -> impl Iterator<Item = ProofStart> {
        let since = |moment: &Moment| moment.since(operations, timeline, self.position);
        self.moments.iter().filter_map(since)
    }
}

impl Moment {
    /// Adds a pending operation; `None` if too many are pending.
    fn invoked(&mut self, operations: &[Operation], operation: usize) -> Option<()> {
        let free = self.slots.iter().position(Option::is_none);
        let slot = free.unwrap_or(self.slots.len());
        if slot == PENDING_MAX {
            return None;
        }
        self.slots.resize(self.slots.len().max(slot + 1), None);
        self.slots[slot] = Some(operation);
        let states = std::mem::take(&mut self.states);
        // `settled` lets each pending operation take effect at once if it fits the value and changes nothing.
        self.states = states
            .into_iter()
            .map(|(state, writer)| (self.settled(operations, state), writer))
            .collect();
        Some(())
    }

    /// Keeps the states in which an operation has taken effect by its return; `None` if there are too many.
    fn returned(
        &mut self,
        operations: &[Operation],
        operation: usize,
        unknown: &[usize],
    ) -> Option<()> {
        let slot = self
            .slots
            .iter()
            .position(|slot| *slot == Some(operation))?;
        let mut queue: Vec<(State, Option<usize>)> =
            std::mem::take(&mut self.states).into_iter().collect();
        let mut seen: BTreeSet<State> = queue.iter().map(|(state, _)| *state).collect();
        while let Some(((value, done), writer)) = queue.pop() {
            if done >> slot & 1 == 1 {
                let state = (value, done & !(1 << slot));
                self.states.entry(state).or_insert(writer);
                continue;
            }
            let pending = self.slots.iter().zip(0..);
            let pending = pending.filter_map(|(operation, slot)| Some(((*operation)?, 1 << slot)));
            let pending = pending.filter(|(_, bit)| done & bit == 0);
            for (next, bit) in pending.chain(unknown.iter().map(|operation| (*operation, 0))) {
                let Some(next_value) = value_after(operations[next].action, value) else {
                    continue;
                };
                let state = self.settled(operations, (next_value, done | bit));
                if seen.insert(state) {
                    queue.push((state, Some(next)));
                }
            }
            if seen.len() > STATES_MAX {
                return None;
            }
        }
        self.slots[slot] = None;
        self.held = seen.into_iter().map(|(value, _)| value).collect();
        Some(())
    }

    /// Returns the state after the pending operations that fit it and change nothing.
    fn settled(&self, operations: &[Operation], (value, mut done): State) -> State {
        for (slot, operation) in self.slots.iter().enumerate() {
            if operation.is_some_and(|operation| {
                let action = operations[operation].action;
                !matches!(action, Action::Write(_)) && value_after(action, value) == Some(value)
            }) {
                done |= 1 << slot;
            }
        }
        (value, done)
    }

    /// What a proof has to explain from here to a later position. `None` unless exactly one value is possible here.
    fn since(
        &self,
        operations: &[Operation],
        timeline: &Timeline,
        until: u32,
    ) -> Option<ProofStart> {
        let ((value, _), left_by) = self.states.first_key_value()?;
        if self.states.keys().any(|(other, _)| other != value) {
            return None;
        }
        let in_all = self
            .states
            .keys()
            .fold(u64::MAX, |all, (_, done)| all & done);
        let in_some = self.states.keys().fold(0, |union, (_, done)| union | done);
        let mut since = ProofStart {
            value: *value,
            left_by: *left_by,
            operations: Vec::new(),
        };
        for (index, Span { begins, ends }) in timeline.spans.iter().enumerate() {
            let slot = self.slots.iter().position(|slot| *slot == Some(index));
            let has = |done: u64| slot.is_some_and(|slot| done >> slot & 1 == 1);
            let mut operation = operations[index];
            if *begins > until || *ends <= self.position || has(in_all) {
                continue;
            }
            if *ends > until || has(in_some) {
                operation.ends = None;
            }
            if operation.ends.is_some() || operation.wrote().is_some() {
                since.operations.push(operation);
            }
        }
        Some(since)
    }
}

/// What a key holds after an operation that finds `value`; `None` if it can't have found that.
fn value_after(action: Action, value: ValueId) -> Option<ValueId> {
    match action {
        Action::Write(value) => Some(value),
        Action::Read(seen) => (seen == value).then_some(value),
        Action::Swap(from, to) => (from == value).then_some(to),
        Action::NoSwap(not) => (not != value).then_some(value),
    }
}
