//! A quick depth-first search for an order. Most histories have one, and it is seldom far from the likeliest guess.
//!
//! The search makes the same moves as the [`frontier`](super::frontier), but follows only one configuration at a time. It can only
//! say `yes`, so it may skip whatever is unlikely to help.
//!
//! A state from which it went back is not tried again, unless operations of unknown outcome were lacking there, and more of
//! those are left now.

use std::cmp::Reverse;
use std::ops::Range;

use crate::check::linearizable::timeline::{OPEN, Timeline};
use crate::check::mixed;
use crate::proof::minimize::found;
use crate::{Action, Operation, Steps, ValueId};

/// How many states the search may enter for each event that it has reached.
const STATES_PER_EVENT: usize = 48;
/// How many failed states it remembers, at most.
const FAILURES_MAX: usize = 1 << 16;
/// How many pending operations and moves all states of the path may have together.
const ENTRIES_MAX: usize = 1 << 23;
/// How many values it follows back through swaps of unknown outcome.
const WANTED_MAX: usize = 16;

/// The places of the operations in an order that explains them; `None` says nothing.
pub(super) fn order(
    operations: &[Operation],
    timeline: &Timeline,
    initial: ValueId,
    steps: &mut Steps,
) -> Option<Vec<usize>> {
    let mut descent = Descent::of(operations, timeline);
    let mut next = descent.advanced(State::first(initial));
    let (mut farthest, mut entered) = (0, 0);
    while next.place < timeline.events.len() {
        (farthest, entered) = (next.place.max(farthest), entered + 1);
        let work = descent.pending.len() - next.pending + std::mem::take(&mut descent.compared) / 8;
        let is_full = descent.pending.len() + descent.moves.len() > ENTRIES_MAX;
        if !steps.take(4 + work as u64) || is_full || entered / STATES_PER_EVENT > farthest {
            return None;
        }
        descent.enter(next);
        next = descent.next()?;
    }
    descent.order.sort_by_key(|(rank, _)| *rank);
    Some(descent.order.iter().map(|(_, place)| *place).collect())
}

/// A moment at which an operation returns that is not in order yet. That operation is *due*.
#[derive(Clone, Copy)]
struct State {
    /// How many events of the timeline are over.
    place: usize,
    value: ValueId,
    /// The place at which the last write was put in order, and its rank there.
    covered: (usize, usize),
    /// Where its pending operations begin in the list of all.
    pending: usize,
}

impl State {
    fn first(value: ValueId) -> Self {
        State {
            place: 0,
            value,
            covered: (0, 0),
            pending: 0,
        }
    }
}

/// A state on the current path.
struct Branch {
    state: State,
    hash: u64,
    /// The lengths of the lists of pending and of ordered operations in this state.
    lengths: (usize, usize),
    /// Where its moves begin in the list of all.
    moves: usize,
    /// The class that the current move has used.
    used: Option<usize>,
    /// The classes that were lacking from here on, as bits.
    lacking: u64,
}

#[derive(Clone, Copy)]
enum Move {
    /// Puts this pending operation in order.
    Pending(usize),
    /// Puts the due write directly before the last write.
    Overwritten,
    /// Puts the next operation of this class in order.
    Unknown(usize),
    /// Looks for moves that need operations of unknown outcome.
    More,
}

/// Equal writes, or equal swaps, of unknown outcome.
struct Class {
    to: ValueId,
    from: Option<ValueId>,
    /// The places in [`Descent::unknown`] of those that are not used.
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
    /// By the bit of a class, how many operations were used.
    used: [u32; 64],
    path: Vec<Branch>,
    /// For each state of the path, the operations that were invoked and are not in order.
    pending: Vec<usize>,
    /// For each state of the path, what is left to try, the likeliest last.
    moves: Vec<Move>,
    /// The operations that are in order, each with its rank.
    order: Vec<(usize, usize)>,
    /// A hash table that forgets an entry if another one needs its place.
    failures: Vec<Failure>,
    /// Room for the values that may help.
    wanted: Vec<ValueId>,
    /// Room for the pending operations that may come next.
    likely: Vec<usize>,
    /// How many pairs of pending operations it has compared since that work was last counted.
    compared: usize,
}

impl<'a> Descent<'a> {
    fn of(operations: &'a [Operation], timeline: &'a Timeline) -> Self {
        let open = (0..operations.len()).filter(|place| timeline.spans[*place].1 == OPEN);
        let open = open.filter_map(|place| {
            let kind = (operations[place].wrote()?, found(&operations[place]));
            (Some(kind.0) != kind.1).then_some((kind, timeline.spans[place].0, place))
        });
        let mut open: Vec<_> = open.collect();
        open.sort_unstable();
        let mut end = 0;
        let classes = open.chunk_by(|one, next| one.0 == next.0).map(|equal| {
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
            unknown: open.iter().map(|(.., place)| *place).collect(),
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

    /// Goes on in time until an operation is due. Whatever fits the value and changes nothing is put in order.
    fn advanced(&mut self, mut state: State) -> State {
        while let Some(&(place, is_return)) = self.timeline.events.get(state.place) {
            self.compared += (self.pending.len() - state.pending) / 8;
            if is_return && self.pending[state.pending..].contains(&place) {
                break;
            }
            if !is_return && self.timeline.spans[place].1 != OPEN {
                self.offer(place, state.value);
            }
            state.place += 1;
        }
        state
    }

    fn offer(&mut self, place: usize, value: ValueId) {
        let changes_nothing = match self.operations[place].action {
            Action::Read(seen) => seen == value,
            Action::Swap(from, to) => from == value && to == value,
            Action::NoSwap(not) => not != value,
            Action::Write(_) => false,
        };
        if changes_nothing {
            self.put(place)
        } else {
            self.pending.push(place)
        }
    }

    /// Ranks leave a gap before each operation, for overwritten writes.
    fn put(&mut self, place: usize) {
        self.order.push((2 * self.order.len() + 1, place));
    }

    /// Adds a state to the path, unless it is known to fail.
    fn enter(&mut self, state: State) {
        let pending = self.pending[state.pending..].iter();
        let pending =
            pending.map(|place| 2 * *place as u64 + u64::from(self.is_covered(*place, &state)));
        let now = (state.place as u64) << 32 | u64::from(state.value.0);
        let hash = pending.fold(mixed(now), |hash, next| mixed(hash ^ next));
        let failure = self.failures[hash as usize & (self.failures.len() - 1)];
        if failure.hash == hash
            && self.used_of(failure.lacking) >= failure.used
            && let Some(branch) = self.path.last_mut()
        {
            branch.lacking |= failure.lacking;
            return;
        }
        self.path.push(Branch {
            state,
            hash,
            lengths: (self.pending.len(), self.order.len()),
            moves: self.moves.len(),
            used: None,
            lacking: 0,
        });
        self.add_moves(&state);
    }

    /// Whether it is a write that may count as overwritten.
    fn is_covered(&self, place: usize, state: &State) -> bool {
        matches!(self.operations[place].action, Action::Write(_))
            && self.timeline.spans[place].0 as usize <= state.covered.0
    }

    fn used_of(&self, mut classes: u64) -> u32 {
        let mut used = 0;
        while classes != 0 {
            used += self.used[classes.trailing_zeros() as usize];
            classes &= classes - 1;
        }
        used
    }

    /// Adds the moves of the pending operations.
    fn add_moves(&mut self, state: &State) {
        let (due, _) = self.timeline.events[state.place];
        let operations = self.operations;
        let pending = &self.pending[state.pending..];
        self.wanted.clear();
        let mut wants_any = false;
        for operation in pending.iter().map(|place| &operations[*place]) {
            wants_any |= matches!(operation.action, Action::NoSwap(_));
            let new = found(operation).filter(|value| !self.wanted.contains(value));
            self.wanted.extend(new);
        }
        let ends = |place: usize| self.timeline.spans[place].1;
        self.likely.clear();
        for &place in pending {
            let action = operations[place].action;
            let is_move = match action {
                Action::Write(to) => place == due || wants_any || self.wanted.contains(&to),
                Action::Swap(from, _) => from == state.value,
                Action::Read(_) | Action::NoSwap(_) => false,
            };
            if is_move {
                // Of equal operations, the one that returns first is enough.
                match self
                    .likely
                    .iter_mut()
                    .find(|it| operations[**it].action == action)
                {
                    Some(equal) if ends(place) < ends(*equal) => *equal = place,
                    Some(_) => {}
                    None => self.likely.push(place),
                }
            }
        }
        self.compared += pending.len() * (self.wanted.len() + self.likely.len());
        self.likely.sort_unstable_by_key(|place| {
            let operation = &operations[*place];
            // A swap may not get another chance.
            let is_swap = found(operation).is_some();
            let helps = |value| fits(operations[due].action, value);
            let is_direct = *place == due || operation.wrote().is_some_and(helps);
            (is_swap, is_direct, Reverse(ends(*place)))
        });
        self.moves.push(Move::More);
        self.moves
            .extend(self.likely.iter().copied().map(Move::Pending));
        let last = self.moves.len() - 1;
        if self.is_covered(due, state) {
            let is_first = self.needed_next(state) == Some(state.value);
            self.moves
                .insert(last + usize::from(is_first), Move::Overwritten);
        }
    }

    /// The value that the next operation needs, among those that are invoked soon.
    fn needed_next(&self, state: &State) -> Option<ValueId> {
        let soon = self.timeline.events[state.place..].iter().take(16);
        let mut known =
            soon.filter(|(place, is_return)| !is_return && self.timeline.spans[*place].1 != OPEN);
        known.find_map(|(place, _)| found(&self.operations[*place]))
    }

    /// Adds the moves that lead to a wanted value with operations of unknown outcome. Returns the classes that are lacking.
    fn add_more(&mut self, state: &State) -> u64 {
        let (due, _) = self.timeline.events[state.place];
        let action = |place: &usize| self.operations[*place].action;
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
                self.timeline.spans[self.unknown[next]].0 as usize <= state.place
            })
        };
        wanted.clear();
        for place in [&due].into_iter().chain(pending) {
            match action(place) {
                Action::Read(value) | Action::Swap(value, _) => add(wanted, value),
                Action::NoSwap(_) => (self.classes.iter().take(4 * WANTED_MAX))
                    .filter(|class| class.from.is_none_or(|from| from == state.value))
                    .for_each(|class| add(wanted, class.to)),
                Action::Write(_) => {}
            }
        }
        let (direct, mut at, mut lacking) = (wanted.len(), 0, 0);
        while let Some(&value) = wanted.get(at) {
            let writes = pending
                .iter()
                .filter(|it| action(it) == Action::Write(value));
            let writes = writes.filter(|_| at >= direct);
            self.moves.extend(writes.map(|place| Move::Pending(*place)));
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
            at += 1;
        }
        self.moves[first..].reverse();
        lacking
    }

    /// Makes the next move that is left on the path; `None` if there is none.
    fn next(&mut self) -> Option<State> {
        loop {
            let depth = self.path.len().checked_sub(1)?;
            let branch = &mut self.path[depth];
            let (state, lengths) = (branch.state, branch.lengths);
            self.pending.truncate(lengths.0);
            self.order.truncate(lengths.1);
            if let Some(class) = branch.used.take() {
                self.classes[class].left.start -= 1;
                self.used[class % 64] -= 1;
            }
            let is_left = self.moves.len() > branch.moves;
            let place = match self.moves.pop_if(|_| is_left) {
                Some(Move::Pending(place)) => place,
                Some(Move::Unknown(class)) => {
                    branch.used = Some(class);
                    self.used[class % 64] += 1;
                    self.unknown[self.classes[class].left.next()?]
                }
                Some(Move::Overwritten) => {
                    let (due, _) = self.timeline.events[state.place];
                    self.order.push((state.covered.1, due));
                    return Some(self.without(due, state));
                }
                Some(Move::More) => {
                    let lacking = self.add_more(&state);
                    self.path[depth].lacking |= lacking;
                    continue;
                }
                None => {
                    self.go_back();
                    continue;
                }
            };
            let operation = &self.operations[place];
            let covered = match operation.action {
                Action::Write(_) => (state.place, 2 * self.order.len()),
                _ => state.covered,
            };
            let state = State {
                value: operation.wrote()?,
                covered,
                ..state
            };
            self.put(place);
            return Some(self.without(place, state));
        }
    }

    /// The next state, after an operation was put in order.
    fn without(&mut self, done: usize, state: State) -> State {
        let pending = self.pending.len();
        for at in state.pending..pending {
            if self.pending[at] != done {
                self.offer(self.pending[at], state.value);
            }
        }
        self.advanced(State { pending, ..state })
    }

    fn go_back(&mut self) {
        if let Some(Branch { hash, lacking, .. }) = self.path.pop() {
            let (used, at) = (
                self.used_of(lacking),
                hash as usize & (self.failures.len() - 1),
            );
            self.failures[at] = Failure {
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

/// Whether an operation can see this value.
fn fits(action: Action, value: ValueId) -> bool {
    match action {
        Action::Read(seen) | Action::Swap(seen, _) => seen == value,
        Action::NoSwap(not) => not != value,
        Action::Write(_) => false,
    }
}
