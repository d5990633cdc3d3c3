//! The lookahead of a game: a breadth-first search that tells whether a position can still be won, and by which move.
//!
//! This search begins in the middle of a game, where the moves so far have broken the symmetry between replicas. So it
//! uses no symmetry reduction.
//! The player wins by breaking a promise (a consistency guarantee). A *move* is an action of the model, and a *position* is a state.

use crate::explore::interner::StateSet;
use crate::explore::model::{Action, Model};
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
        /// The least number of further moves that is needed.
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
        /// This many more moves are not enough.
        moves: u32,
    },
}

/// The most results that are worth listing as the reason why a puzzle can't be done.
const RESULTS_MAX: usize = 4;

/// A search from one position, breadth first.
#[derive(Debug)]
pub(super) struct Lookahead {
    visited: StateSet,
    /// How each visited state was reached.
    routes: Vec<Route>,
    /// The head of the frontier: the next state to expand.
    next: u32,
}

/// A shortest path to a state, as far as a hint needs it.
#[derive(Clone, Copy, Debug, Default)]
struct Route {
    /// The [code](Action::encode) of the first action.
    first_action: u32,
    /// The length of the path.
    moves: u32,
}

impl Lookahead {
    pub fn new(state: &[u32]) -> Self {
        let mut visited = StateSet::new(state.len());
        visited.insert(state);
        Lookahead {
            visited,
            routes: vec![Route::default()],
            next: 0,
        }
    }

    /// The distinct results of the reads in the visited states, if all reads got values. It is empty if there are too
    /// many to list.
    pub fn results<R: Replica>(&self, model: &Model<R>) -> Vec<Vec<ReadResult>> {
        let has_values = |read: &ReadResult| matches!(read.got, Got::Values(_));
        let mut results = Vec::new();
        let all = (0..self.visited.len() as u32).filter_map(|id| model.reads(self.visited.get(id)));
        for reads in all.filter(|reads| !reads.is_empty() && reads.iter().all(has_values)) {
            if !results.contains(&reads) {
                results.push(reads);
            }
            if results.len() > RESULTS_MAX {
                return Vec::new();
            }
        }
        results
    }

    /// Expands up to `budget` states. If it finds a winning path, it also returns the first action of that path.
    pub fn advance<R: Replica>(
        &mut self,
        model: &mut Model<R>,
        bounds: &Bounds,
        budget: u32,
    ) -> (Outlook, Option<Action>) {
        let (mut actions, mut state) = (Vec::new(), self.visited.get(0).to_vec());
        let bytes = model.bytes() + self.visited.bytes() + size_of_val(&self.routes[..]);
        for _ in 0..budget {
            let states = self.visited.len() as u32;
            let Some(&route) = self.routes.get(self.next as usize) else {
                return (Outlook::Never { states }, None);
            };
            let (first_action, moves) = (route.first_action, route.moves);
            let limits = [
                (states >= bounds.states, Limit::States),
                (bytes > bounds.bytes, Limit::Memory),
                (moves >= bounds.steps, Limit::Steps),
            ];
            if let Some((_, limit)) = limits.into_iter().find(|(is_met, _)| *is_met) {
                return (Outlook::Stopped { limit, moves }, None);
            }
            actions.clear();
            model.actions(self.visited.get(self.next), &mut actions);
            for &action in &actions {
                state.copy_from_slice(self.visited.get(self.next));
                model.apply(&mut state, Action::decode(action));
                let first_action = if moves == 0 { action } else { first_action };
                let moves = moves + 1;
                if model.is_broken(&state) {
                    return (Outlook::Wins { moves }, Some(Action::decode(first_action)));
                }
                let (_, is_new) = self.visited.insert(&state);
                if is_new {
                    self.routes.push(Route {
                        first_action,
                        moves,
                    });
                }
            }
            self.next += 1;
        }
        (Outlook::Open, None)
    }
}
