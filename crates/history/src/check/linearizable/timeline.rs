//! Invocations and returns in one order, without ties.
//!
//! Two operations touch if one returns at the very moment when the other is invoked. They overlap, unless they
//! belong to one session. A session takes a *turn* if it returns from one operation and begins the next at the
//! same moment. If only one session does so at a moment, there is an exact order: first the invocations of the
//! others, then the session's returns and invocations in turn, and last the returns of the others. If several
//! sessions do so, no order is exact, and [`Turns`] chooses one.

use crate::Operation;
use crate::check::touching::touching;

/// The return of an operation that never returned.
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

/// Invocations and returns in one order.
pub(crate) struct Timeline {
    /// By operation, the places of its invocation and its return; `OPEN` if it has none.
    pub(crate) spans: Vec<(u32, u32)>,
    /// By place, from 1, the operation and whether it returns.
    pub(crate) events: Vec<(usize, bool)>,
    /// The largest number of sessions that take a turn at one moment. If it is 0 or 1, the timeline is
    /// exact.
    pub(crate) turns: usize,
}

/// The first events of a moment: invocations that follow no return of their session at that moment.
const FIRST: u32 = 0;
/// The last events of a moment: returns that no invocation of their session follows at that moment.
const LAST: u32 = u32::MAX;

/// Between them come the turns: the return of the previous operation of a session, and then the
/// invocation of the next one. Both get their places from the next one's place in the list.
fn turn(place: usize) -> (u32, u32) {
    let place = u32::try_from(place).unwrap_or(u32::MAX / 4);
    (2 * place + 1, 2 * place + 2)
}

impl Timeline {
    /// The timeline of operations that are in the order of a history.
    pub(crate) fn of(operations: &[Operation], turns: Turns) -> Self {
        // Each event is one number, which sorts faster: its moment, whether it is a return, and its operation.
        const RETURNS: u64 = 1 << 31;
        let mut events = Vec::with_capacity(2 * operations.len());
        for (operation, place) in operations.iter().zip(0..) {
            events.push(u64::from(operation.begins) << 32 | place);
            events.extend((operation.ends).map(|ends| u64::from(ends) << 32 | RETURNS | place));
        }
        events.sort_unstable();
        // Whether an invocation and a return have the same moment: from `RETURNS` up, they differ only in that bit.
        if events.windows(2).any(|two| (two[0] ^ two[1]) >> 31 == 1) {
            return Self::with_ties(operations, turns);
        }
        let event = |event: u64| ((event % RETURNS) as usize, event & RETURNS != 0);
        Self::of_events(operations.len(), events.into_iter().map(event).collect(), 0)
    }

    /// The same if some operations touch.
    fn with_ties(operations: &[Operation], turns: Turns) -> Self {
        let sessions = operations.iter().map(|one| one.session.0 as usize + 1);
        let mut stands = vec![(FIRST, LAST); operations.len()];
        let mut most = 0;
        // By session, when it last took a turn, and its number among the sessions that did so at
        // that moment.
        let mut went_on: Vec<Option<(u32, usize)>> = vec![None; sessions.max().unwrap_or(0)];
        let mut latest = (0, 0);
        for (place, before) in touching(operations).into_iter().enumerate() {
            if before.is_empty() {
                continue;
            }
            let moment = operations[place].begins;
            if latest.0 != moment {
                latest = (moment, 0);
            }
            let own = &mut went_on[operations[place].session.0 as usize];
            let number = match *own {
                Some((last, number)) if last == moment => number,
                _ => {
                    *own = Some(latest);
                    latest.1 += 1;
                    latest.1 - 1
                }
            };
            most = most.max(latest.1);
            if matches!(turns, Turns::Only(only) if only != number) {
                continue;
            }
            let (returns, invokes) = turn(place);
            stands[place].0 = invokes;
            for before in before {
                // The return must come before the first operation that follows it.
                stands[before].1 = stands[before].1.min(returns);
            }
        }
        let mut order: Vec<(u32, u32, usize, bool)> = Vec::new();
        for (place, operation) in operations.iter().enumerate() {
            let (invoke, returns) = stands[place];
            order.push((operation.begins, invoke, place, false));
            order.extend(operation.ends.map(|ends| (ends, returns, place, true)));
        }
        order.sort_unstable();
        let events = order
            .into_iter()
            .map(|(.., place, is_return)| (place, is_return));
        Self::of_events(operations.len(), events.collect(), most)
    }

    fn of_events(operations: usize, events: Vec<(usize, bool)>, turns: usize) -> Self {
        let mut spans = vec![(0, OPEN); operations];
        for (place, (operation, is_return)) in (1..).zip(&events) {
            let span = &mut spans[*operation];
            *(if *is_return { &mut span.1 } else { &mut span.0 }) = place;
        }
        Timeline {
            spans,
            events,
            turns,
        }
    }
}
