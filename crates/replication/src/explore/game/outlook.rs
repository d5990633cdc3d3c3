//! Whether a position can still be won, and by which move.
//!
//! This search begins in the middle of a game, where no two replicas are interchangeable any more. So it does without
//! twins.

use crate::explore::interner::Rows;
use crate::explore::system::{Event, System};
use crate::explore::{Bounds, Got, Limit, ReadResult};
use crate::protocol::Replica;

/// What the search knows of a position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Outlook {
    /// The search is not over.
    Open,
    /// The promise can be broken.
    Wins {
        /// With so many more moves, and not with fewer.
        moves: u32,
    },
    /// No order of moves breaks the promise.
    Never {
        /// How many positions the search has tried.
        states: u32,
    },
    /// The search has reached a limit.
    Stopped {
        /// Which one.
        limit: Limit,
        /// So many more moves are not enough.
        moves: u32,
    },
}

/// The most results that are worth listing as the reason why a puzzle can't be done.
const RESULTS_MAX: usize = 4;

/// A search from one position, breadth first.
#[derive(Debug)]
pub(super) struct Lookahead {
    rows: Rows,
    /// By row: the first event on the way to it, and the length of that way.
    ways: Vec<(u32, u32)>,
    /// The next row to explore.
    next: u32,
}

impl Lookahead {
    pub fn new(state: &[u32]) -> Self {
        let mut rows = Rows::new(state.len());
        rows.of(state);
        Lookahead {
            rows,
            ways: vec![(0, 0)],
            next: 0,
        }
    }

    /// All that the reads return together in the positions so far, if they get values. Empty if that is too much to list.
    pub fn results<R: Replica>(&self, system: &System<R>) -> Vec<Vec<ReadResult>> {
        let has_values = |read: &ReadResult| matches!(read.got, Got::Values(_));
        let mut results = Vec::new();
        let all = (0..self.rows.len() as u32).filter_map(|row| system.reads(self.rows.get(row)));
        for reads in all.filter(|it| !it.is_empty() && it.iter().all(has_values)) {
            if !results.contains(&reads) {
                results.push(reads);
            }
            if results.len() > RESULTS_MAX {
                return Vec::new();
            }
        }
        results
    }

    /// Explores up to `states` rows. If it finds a way to win, it also returns the first event of that.
    pub fn advance<R: Replica>(
        &mut self,
        system: &mut System<R>,
        bounds: &Bounds,
        states: u32,
    ) -> (Outlook, Option<Event>) {
        let (mut events, mut state) = (Vec::new(), self.rows.get(0).to_vec());
        let bytes = system.bytes() + self.rows.bytes() + size_of_val(&self.ways[..]);
        for _ in 0..states {
            let found = self.rows.len() as u32;
            let Some(&(first, moves)) = self.ways.get(self.next as usize) else {
                return (Outlook::Never { states: found }, None);
            };
            let limits = [
                (found >= bounds.states, Limit::States),
                (bytes > bounds.bytes, Limit::Memory),
                (moves >= bounds.steps, Limit::Steps),
            ];
            if let Some((_, limit)) = limits.into_iter().find(|(is_met, _)| *is_met) {
                return (Outlook::Stopped { limit, moves }, None);
            }
            events.clear();
            system.events(self.rows.get(self.next), &mut events);
            for &event in &events {
                state.copy_from_slice(self.rows.get(self.next));
                system.happen(&mut state, Event::of(event));
                let (first, moves) = (if moves == 0 { event } else { first }, moves + 1);
                if system.is_broken(&state) {
                    return (Outlook::Wins { moves }, Some(Event::of(first)));
                }
                if self.rows.of(&state).1 {
                    self.ways.push((first, moves));
                }
            }
            self.next += 1;
        }
        (Outlook::Open, None)
    }
}
