//! A quick depth-first search for a linearization of one key. Most histories have one, and it is seldom far from the likeliest
//! guess.
//!
//! The search walks along the *timeline* of invocations and returns. It makes the same moves as the exhaustive search of
//! [`frontier`](super::frontier), but follows only one state at a time. It can only prove that a linearization exists, so it may
//! skip whatever is unlikely to help. `Steps` is the remaining budget of work.
//!
//! - An operation is *pending* from its invocation until it is linearized, and *due* when it returns while pending.
//! - An operation of *unknown outcome* never returned: it may take effect at any later time, or never. Equal ones form a *class*.
//! - A class is *lacking* if the search needed one of its operations, and none was available. A state from which the search
//!   backtracked is tried again only if more operations of its lacking classes are left this time.
//! - A *rank* is a place in the resulting order. Linearized operations get odd ranks, so that a write which nobody saw can later
//!   be put into the gap before the write that overwrote it.

use std::cmp::Reverse;
use std::ops::Range;

use crate::check::linearizable::timeline::{OPEN, Timeline};
use crate::check::splitmix64;
use crate::{Action, Operation, Steps, ValueId};

/// How many states the search may enter for each event that it has reached.
const STATES_PER_EVENT: usize = 48;
/// How many failed states the search remembers, at most.
const FAILURES_MAX: usize = 1 << 16;
/// How many pending operations and moves all states of the path may have together.
const ENTRIES_MAX: usize = 1 << 23;
/// A needed value may come from a compare-and-swap of unknown outcome, which needs another value, and so on. This limits how
/// many such values are considered.
const WANTED_MAX: usize = 16;

/// Returns the indices of the operations in an order that explains them. `None` is inconclusive.
pub(super) fn order(
    operations: &[Operation],
    timeline: &Timeline,
    initial: ValueId,
    steps: &mut Steps,
) -> Option<Vec<usize>> {
    let mut descent = Descent::new(operations, timeline);
    let mut state = descent.advance(State::first(initial));
    // The farthest position in the timeline so far, and how many states were entered.
    let (mut farthest, mut entered) = (0, 0);
    while state.position < timeline.events.len() {
        (farthest, entered) = (state.position.max(farthest), entered + 1);
        let pending_count = descent.pending.len() - state.pending;
        let work = pending_count + std::mem::take(&mut descent.compared) / 8;
        let is_full = descent.pending.len() + descent.moves.len() > ENTRIES_MAX;
        let is_too_slow = entered / STATES_PER_EVENT > farthest;
        if !steps.spend(4 + work as u64) || is_full || is_too_slow {
            return None;
        }
        descent.enter(state);
        state = descent.make_next_move()?;
    }
    descent.order.sort_by_key(|(rank, _)| *rank);
    Some(descent.order.iter().map(|(_, index)| *index).collect())
}

/// The search's state at an event at which an operation is due.
#[derive(Clone, Copy)]
struct State {
    /// How many events of the timeline are over.
    position: usize,
    value: ValueId,
    last_write: LastWrite,
    /// Where its pending operations begin in the list that all states of [`Descent`] share.
    pending: usize,
}

/// When the last write was linearized.
#[derive(Clone, Copy, Default)]
struct LastWrite {
    /// The position in the timeline.
    position: usize,
    /// The rank just before the write, for the writes that it overwrote.
    rank: usize,
}

impl State {
    fn first(value: ValueId) -> Self {
        State {
            position: 0,
            value,
            last_write: LastWrite::default(),
            pending: 0,
        }
    }
}

/// A state on the current path.
struct Branch {
    state: State,
    hash: u64,
    /// The length of [`Descent::pending`] in this state.
    pending_len: usize,
    /// The length of [`Descent::order`] in this state.
    order_len: usize,
    /// Where its moves begin in the list that all states of [`Descent`] share.
    moves: usize,
    /// The class that the current move has used.
    used: Option<usize>,
    /// The classes that were lacking from here on. Each sets the bit `class % 64`.
    lacking: u64,
}

#[derive(Clone, Copy)]
enum Move {
    /// Linearizes this pending operation.
    Pending(usize),
    /// Puts the due write directly before the last write.
    Overwritten,
    /// Linearizes the next operation of this class.
    Unknown(usize),
    /// Looks for moves that need operations of unknown outcome.
    ExpandUnknown,
}

/// Equal writes, or equal swaps, of unknown outcome.
struct Class {
    /// The value that the operations write.
    to: ValueId,
    /// The value that a swap must find; `None` for a write.
    from: Option<ValueId>,
    /// The indices in [`Descent::unknown`] of those that are not used.
    left: Range<usize>,
}

/// A state from which no order was found.
#[derive(Clone, Copy, Default)]
struct Failure {
    hash: u64,
    lacking: u64,
    /// How many operations of the lacking classes were used.
    used: u32,
}

struct Descent<'a> {
    operations: &'a [Operation],
    timeline: &'a Timeline,
    /// The operations of unknown outcome, by class and then by time.
    unknown: Vec<usize>,
    /// Sorted by the value that they write.
    classes: Vec<Class>,
    /// By `class % 64`, how many operations of unknown outcome were used.
    used: [u32; 64],
    path: Vec<Branch>,
    /// For each state of the path, the operations that were invoked and are not linearized.
    pending: Vec<usize>,
    /// For each state of the path, what is left to try, the likeliest last.
    moves: Vec<Move>,
    /// The operations that are linearized, each with its rank.
    order: Vec<(usize, usize)>,
    /// A hash table that forgets an entry if another one needs its slot.
    failures: Vec<Failure>,
    /// A reusable buffer for the values that may help.
    wanted: Vec<ValueId>,
    /// A reusable buffer for the pending operations that may come next.
    likely: Vec<usize>,
    /// How many pairs of pending operations were compared since that work was last counted.
    compared: usize,
}

impl<'a> Descent<'a> {
    fn new(operations: &'a [Operation], timeline: &'a Timeline) -> Self {
        // The operations of unknown outcome that can change the value, as `((to, from), invocation, index)`.
        let open = (0..operations.len()).filter(|index| timeline.spans[*index].ends == OPEN);
        let open = open.filter_map(|index| {
            let (to, from) = (operations[index].wrote()?, operations[index].expected());
            (Some(to) != from).then_some(((to, from), timeline.spans[index].begins, index))
        });
        let mut open: Vec<_> = open.collect();
        open.sort_unstable();
        let mut end = 0;
        let classes = open.chunk_by(|a, b| a.0 == b.0).map(|equal| {
            let (to, from) = equal[0].0;
            end += equal.len();
            let left = end - equal.len()..end;
            Class { to, from, left }
        });
        let size = (2 * operations.len()).next_power_of_two().min(FAILURES_MAX);
        Descent {
            operations,
            timeline,
            classes: classes.collect(),
            unknown: open.iter().map(|(.., index)| *index).collect(),
            used: [0; 64],
            path: Vec::new(),
            pending: Vec::new(),
            moves: Vec::new(),
            order: Vec::with_capacity(operations.len()),
            failures: vec![Failure::default(); size],
            wanted: Vec::new(),
            likely: Vec::new(),
            compared: 0,
        }
    }

    /// Advances until an operation is due. Whatever fits the value and changes nothing is linearized.
    fn advance(&mut self, mut state: State) -> State {
        while let Some(&(index, is_return)) = self.timeline.events.get(state.position) {
            self.compared += (self.pending.len() - state.pending) / 8;
            if is_return && self.pending[state.pending..].contains(&index) {
                break;
            }
            if !is_return && self.timeline.spans[index].ends != OPEN {
                self.offer(index, state.value);
            }
            state.position += 1;
        }
        state
    }

    /// Linearizes an operation if it fits `value` and changes nothing. Otherwise the operation stays pending.
    fn offer(&mut self, index: usize, value: ValueId) {
        let changes_nothing = match self.operations[index].action {
            Action::Read(seen) => seen == value,
            Action::Swap(from, to) => from == value && to == value,
            Action::NoSwap(not) => not != value,
            Action::Write(_) => false,
        };
        if changes_nothing {
            self.linearize(index)
        } else {
            self.pending.push(index)
        }
    }

    /// Appends an operation to the order. Ranks leave a gap before each operation, for overwritten writes.
    fn linearize(&mut self, index: usize) {
        self.order.push((2 * self.order.len() + 1, index));
    }

    /// Adds a state to the path, unless it is known to fail.
    fn enter(&mut self, state: State) {
        let pending = self.pending[state.pending..].iter();
        let pending = pending
            .map(|index| 2 * *index as u64 + u64::from(self.may_be_overwritten(*index, &state)));
        let now = (state.position as u64) << 32 | u64::from(state.value.0);
        let hash = pending.fold(splitmix64(now), |hash, next| splitmix64(hash ^ next));
        let failure = self.failures[hash as usize & (self.failures.len() - 1)];
        if failure.hash == hash
            && self.count_used(failure.lacking) >= failure.used
            && let Some(branch) = self.path.last_mut()
        {
            branch.lacking |= failure.lacking;
            return;
        }
        self.path.push(Branch {
            state,
            hash,
            pending_len: self.pending.len(),
            order_len: self.order.len(),
            moves: self.moves.len(),
            used: None,
            lacking: 0,
        });
        self.add_moves(&state);
    }

    /// Whether the operation is a write that may count as overwritten.
    fn may_be_overwritten(&self, index: usize, state: &State) -> bool {
        matches!(self.operations[index].action, Action::Write(_))
            && self.timeline.spans[index].begins as usize <= state.last_write.position
    }

    fn count_used(&self, mut classes: u64) -> u32 {
        let mut used = 0;
        while classes != 0 {
            used += self.used[classes.trailing_zeros() as usize];
            classes &= classes - 1;
        }
        used
    }

    /// Adds the moves of the pending operations.
    fn add_moves(&mut self, state: &State) {
        let (due, _) = self.timeline.events[state.position];
        let operations = self.operations;
        let pending = &self.pending[state.pending..];
        self.wanted.clear();
        let mut wants_any = false;
        for operation in pending.iter().map(|index| &operations[*index]) {
            wants_any |= matches!(operation.action, Action::NoSwap(_));
            let new = operation
                .expected()
                .filter(|value| !self.wanted.contains(value));
            self.wanted.extend(new);
        }
        let ends = |index: usize| self.timeline.spans[index].ends;
        self.likely.clear();
        for &index in pending {
            let action = operations[index].action;
            let is_move = match action {
                Action::Write(to) => index == due || wants_any || self.wanted.contains(&to),
                Action::Swap(from, _) => from == state.value,
                Action::Read(_) | Action::NoSwap(_) => false,
            };
            if is_move {
                // Of equal operations, the one that returns first is enough.
                match self
                    .likely
                    .iter_mut()
                    .find(|other| operations[**other].action == action)
                {
                    Some(equal) if ends(index) < ends(*equal) => *equal = index,
                    Some(_) => {}
                    None => self.likely.push(index),
                }
            }
        }
        self.compared += pending.len() * (self.wanted.len() + self.likely.len());
        self.likely.sort_unstable_by_key(|index| {
            let operation = &operations[*index];
            // A swap may not get another chance.
            let is_swap = operation.expected().is_some();
            let helps = |value| operations[due].action.can_observe(value);
            let is_direct = *index == due || operation.wrote().is_some_and(helps);
            (is_swap, is_direct, Reverse(ends(*index)))
        });
        self.moves.push(Move::ExpandUnknown);
        self.moves
            .extend(self.likely.iter().copied().map(Move::Pending));
        let last = self.moves.len() - 1;
        if self.may_be_overwritten(due, state) {
            let is_first = self.needed_next(state) == Some(state.value);
            self.moves
                .insert(last + usize::from(is_first), Move::Overwritten);
        }
    }

    /// The value that the next operation needs, among those that are invoked soon.
    fn needed_next(&self, state: &State) -> Option<ValueId> {
        let soon = self.timeline.events[state.position..].iter().take(16);
        let mut known = soon
            .filter(|(index, is_return)| !is_return && self.timeline.spans[*index].ends != OPEN);
        known.find_map(|(index, _)| self.operations[*index].expected())
    }

    /// Adds the moves that lead to a wanted value with operations of unknown outcome. Returns the classes that are lacking.
    fn add_unknown_moves(&mut self, state: &State) -> u64 {
        let (due, _) = self.timeline.events[state.position];
        let action = |index: &usize| self.operations[*index].action;
        let pending = &self.pending[state.pending..];
        let (wanted, first) = (&mut self.wanted, self.moves.len());
        let add = |wanted: &mut Vec<ValueId>, value| {
            if value != state.value && wanted.len() < WANTED_MAX && !wanted.contains(&value) {
                wanted.push(value);
            }
        };
        let is_invoked = |class: &Class| {
            let next = class.left.clone().next();
            next.is_some_and(|next| {
                self.timeline.spans[self.unknown[next]].begins as usize <= state.position
            })
        };
        wanted.clear();
        for index in [&due].into_iter().chain(pending) {
            match action(index) {
                Action::Read(value) | Action::Swap(value, _) => add(wanted, value),
                Action::NoSwap(_) => (self.classes.iter().take(4 * WANTED_MAX))
                    .filter(|class| class.from.is_none_or(|from| from == state.value))
                    .for_each(|class| add(wanted, class.to)),
                Action::Write(_) => {}
            }
        }
        let (direct, mut cursor, mut lacking) = (wanted.len(), 0, 0);
        while let Some(&value) = wanted.get(cursor) {
            let writes = pending
                .iter()
                .filter(|index| action(index) == Action::Write(value));
            if cursor >= direct {
                self.moves.extend(writes.map(|index| Move::Pending(*index)));
            }
            let from = self.classes.partition_point(|class| class.to < value);
            let count = self.classes[from..].partition_point(|class| class.to == value);
            // Swaps come first, because a write is of more use later.
            for number in (from..from + count.min(4 * WANTED_MAX)).rev() {
                let class = &self.classes[number];
                match class.from {
                    _ if !is_invoked(class) => lacking |= 1 << (number % 64),
                    Some(from) if from != state.value => add(wanted, from),
                    _ => self.moves.push(Move::Unknown(number)),
                }
            }
            cursor += 1;
        }
        self.moves[first..].reverse();
        lacking
    }

    /// Makes the next move that is left on the path, and backtracks if necessary; `None` if there is none.
    fn make_next_move(&mut self) -> Option<State> {
        loop {
            let depth = self.path.len().checked_sub(1)?;
            let branch = &mut self.path[depth];
            let state = branch.state;
            self.pending.truncate(branch.pending_len);
            self.order.truncate(branch.order_len);
            if let Some(class) = branch.used.take() {
                self.classes[class].left.start -= 1;
                self.used[class % 64] -= 1;
            }
            let has_moves = self.moves.len() > branch.moves;
            let index = match self.moves.pop_if(|_| has_moves) {
                Some(Move::Pending(index)) => index,
                Some(Move::Unknown(class)) => {
                    branch.used = Some(class);
                    self.used[class % 64] += 1;
                    self.unknown[self.classes[class].left.next()?]
                }
                Some(Move::Overwritten) => {
                    let (due, _) = self.timeline.events[state.position];
                    self.order.push((state.last_write.rank, due));
                    return Some(self.state_after(due, state));
                }
                Some(Move::ExpandUnknown) => {
                    let lacking = self.add_unknown_moves(&state);
                    self.path[depth].lacking |= lacking;
                    continue;
                }
                None => {
                    self.backtrack();
                    continue;
                }
            };
            let operation = &self.operations[index];
            let last_write = match operation.action {
                Action::Write(_) => LastWrite {
                    position: state.position,
                    rank: 2 * self.order.len(),
                },
                _ => state.last_write,
            };
            let state = State {
                value: operation.wrote()?,
                last_write,
                ..state
            };
            self.linearize(index);
            return Some(self.state_after(index, state));
        }
    }

    /// The next state, after an operation was linearized.
    fn state_after(&mut self, done: usize, state: State) -> State {
        let pending = self.pending.len();
        for cursor in state.pending..pending {
            if self.pending[cursor] != done {
                self.offer(self.pending[cursor], state.value);
            }
        }
        self.advance(State { pending, ..state })
    }

    fn backtrack(&mut self) {
        if let Some(Branch { hash, lacking, .. }) = self.path.pop() {
            let (used, slot) = (
                self.count_used(lacking),
                hash as usize & (self.failures.len() - 1),
            );
            self.failures[slot] = Failure {
                hash,
                lacking,
                used,
            };
            if let Some(branch) = self.path.last_mut() {
                branch.lacking |= lacking;
            }
        }
    }
}
