//! Puts the invocations and returns of operations in one total order, although their times may be equal.
//!
//! Two operations touch if one returns at the very moment when the other is invoked. They overlap, unless they
//! belong to one session. A session takes a *turn* if it returns from one operation and begins the next at the
//! same moment. If only one session does so at a moment, there is an exact order: first the invocations of the
//! others, then the session's returns and invocations in turn, and last the returns of the others. If several
//! sessions do so, no order is exact, and [`Turns`] chooses one.
//! A *moment* is a time of the history. A *position* is a place in the timeline. A *rank* orders the events within one moment.

use crate::Operation;
use crate::check::touching::touching;

/// The return position of an operation that never returned.
pub(crate) const OPEN: u32 = u32::MAX;

/// Whose turns count if several sessions take one at the same moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Turns {
    /// The turns of all sessions, one after another in the order of the list. This may be too strict, so
    /// only a `yes` is certain.
    All,
    /// At each moment, only the turns of the nth session. This may be too loose, so only a `no` is
    /// certain.
    Only(usize),
}

/// Where an operation is in a timeline.
#[derive(Clone, Copy)]
pub(crate) struct Span {
    pub(crate) begins: u32,
    /// [`OPEN`] if the operation never returned.
    pub(crate) ends: u32,
}

/// Invocations and returns in one order.
pub(crate) struct Timeline {
    /// For each operation, the positions of its invocation and its return.
    pub(crate) spans: Vec<Span>,
    /// The events in order: an operation's index, and whether the event is its return. Positions count from 1.
    pub(crate) events: Vec<(usize, bool)>,
    /// The largest number of sessions that take a turn at one moment. If it is 0 or 1, the timeline is
    /// exact.
    pub(crate) turns: usize,
}

/// The rank of the first events of a moment: invocations that follow no return of their session at that moment.
const FIRST: u32 = 0;
/// The rank of the last events of a moment: returns that no invocation of their session follows at that moment.
const LAST: u32 = u32::MAX;

/// The ranks of a turn, between [`FIRST`] and [`LAST`]: for the return of a session's previous operation, and for the
/// invocation of its next one, which has this index.
fn turn_ranks(index: usize) -> (u32, u32) {
    let index = u32::try_from(index).unwrap_or(u32::MAX / 4);
    (2 * index + 1, 2 * index + 2)
}

impl Timeline {
    /// The timeline of operations that are sorted by invocation, as in a `History`.
    pub(crate) fn new(operations: &[Operation], turns: Turns) -> Self {
        // Each event is packed into one number, which sorts faster. Bits 63 to 32 have its moment, bit 31 says whether it is a
        // return, and bits 30 to 0 have the operation's index.
        const RETURNS: u64 = 1 << 31;
        let mut events = Vec::with_capacity(2 * operations.len());
        for (operation, index) in operations.iter().zip(0..) {
            events.push(u64::from(operation.begins) << 32 | index);
            events.extend((operation.ends).map(|ends| u64::from(ends) << 32 | RETURNS | index));
        }
        events.sort_unstable();
        // A tie is an invocation and a return at the same moment: apart from the index, they differ only in bit 31.
        let has_ties = events.array_windows().any(|[a, b]| (a ^ b) >> 31 == 1);
        if has_ties {
            return Self::with_ties(operations, turns);
        }
        let unpack = |event: u64| ((event % RETURNS) as usize, event & RETURNS != 0);
        let max_turns = 0;
        Self::of_events(
            operations.len(),
            events.into_iter().map(unpack).collect(),
            max_turns,
        )
    }

    /// Builds the timeline if some operations touch.
    fn with_ties(operations: &[Operation], turns: Turns) -> Self {
        let sessions = operations.iter().map(|op| op.session.0 as usize + 1);
        // For each operation, the ranks of its invocation and its return within their moments.
        let mut ranks = vec![(FIRST, LAST); operations.len()];
        let mut max_turns = 0;
        // For each session, when it last took a turn, and its number among the sessions that did so at
        // that moment.
        let mut last_turns: Vec<Option<(u32, usize)>> = vec![None; sessions.max().unwrap_or(0)];
        let (mut latest_moment, mut sessions_in_turn) = (0, 0);
        // `before` has the operations of the same session that return at the moment when this one is invoked.
        for (index, before) in touching(operations).into_iter().enumerate() {
            if before.is_empty() {
                continue;
            }
            let moment = operations[index].begins;
            if latest_moment != moment {
                (latest_moment, sessions_in_turn) = (moment, 0);
            }
            let last_turn = &mut last_turns[operations[index].session.0 as usize];
            let number = match *last_turn {
                Some((last, number)) if last == moment => number,
                _ => {
                    *last_turn = Some((latest_moment, sessions_in_turn));
                    sessions_in_turn += 1;
                    sessions_in_turn - 1
                }
            };
            max_turns = max_turns.max(sessions_in_turn);
            if matches!(turns, Turns::Only(only) if only != number) {
                continue;
            }
            let (returns, invokes) = turn_ranks(index);
            let (invocation_rank, _) = &mut ranks[index];
            *invocation_rank = invokes;
            for before in before {
                // The return must come before the first operation that follows it.
                let (_, return_rank) = &mut ranks[before];
                *return_rank = returns.min(*return_rank);
            }
        }
        // Each event as `(moment, rank, operation, is_return)`.
        let mut order: Vec<(u32, u32, usize, bool)> = Vec::new();
        for (index, operation) in operations.iter().enumerate() {
            let (invoke, returns) = ranks[index];
            order.push((operation.begins, invoke, index, false));
            order.extend(operation.ends.map(|ends| (ends, returns, index, true)));
        }
        order.sort_unstable();
        let events = order
            .into_iter()
            .map(|(.., index, is_return)| (index, is_return));
        Self::of_events(operations.len(), events.collect(), max_turns)
    }

    fn of_events(operations: usize, events: Vec<(usize, bool)>, turns: usize) -> Self {
        let mut spans = vec![
            Span {
                begins: 0,
                ends: OPEN
            };
            operations
        ];
        for (position, (operation, is_return)) in (1..).zip(&events) {
            let span = &mut spans[*operation];
            if *is_return {
                span.ends = position;
            } else {
                span.begins = position;
            }
        }
        Timeline {
            spans,
            events,
            turns,
        }
    }
}
