//! A puzzle as a game: the player orders messages and faults so that a promise (a consistency guarantee) breaks.
//!
//! Each move is an action of the model checker, and each position is a moment of an ordinary run.
//! A `Ply` is a position with its `Outlook`: whether it can still be won, which a *lookahead* search finds out.

mod outlook;
mod rules;
#[cfg(test)]
mod tests;
mod wording;

use std::fmt::{self, Debug};

use super::draws::depends_on_seed;
use super::{Bounds, Refused};
use crate::primitives::ids::{ClientId, KeyId, NodeId, PartitionId, Value};
use crate::run::Run;
use crate::scenario::{NodeList, Puzzle, Scenario};
use crate::trace::Seq;
pub use outlook::Outlook;
use rules::{AnyRules, Ply};

/// What the player can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Move {
    /// A client begins a step.
    Step {
        /// The client.
        client: ClientId,
        /// The index of the step in the client's list.
        step: usize,
        /// If the client has a choice: the replica that it asks for each partition.
        asks: NodeList,
    },
    /// A message arrives. It is named by the number of its `Sent` record in the trace.
    Deliver(Seq),
    /// A message is lost. It is named in the same way.
    Cut(Seq),
    /// A replica crashes.
    Crash(NodeId),
    /// A replica restarts.
    Restart(NodeId),
    /// A replica stands for election.
    Stand(NodeId),
    /// A replica makes visible the oldest writes of a partition that it has received but not applied.
    Apply(NodeId, PartitionId),
}

/// Formats a value of a key.
pub(crate) type ValueFormat<'a> = &'a dyn Fn(KeyId, Value) -> String;

/// The position of a game.
#[non_exhaustive]
pub struct GamePosition {
    /// A run in which the moves so far happen, with its cursor after the last one.
    pub run: Box<dyn Run>,
    /// The messages in flight, the oldest first. Those that can no longer have an effect are left out.
    pub waiting: Vec<Seq>,
    /// What the player can do now.
    pub moves: Vec<Move>,
    /// Whether the promise is broken.
    pub is_won: bool,
    /// Pairs each `Move::Step` in `moves` with each replica that its request would go to.
    receivers: Vec<(Move, NodeId)>,
}

impl GamePosition {
    /// The replicas that a step would send its request to. For a proxy, these are the replicas that the proxy asks.
    pub fn receivers(&self, step: Move) -> impl Iterator<Item = NodeId> {
        let receivers = self.receivers.iter();
        receivers.filter_map(move |&(other, node)| (other == step).then_some(node))
    }
}

/// A game.
///
/// ```
/// use replication::explore::game::{Game, Outlook};
/// use replication::scenario::Scenario;
///
/// let level = Scenario::from_bytes(br#"{
///     "version": 1, "title": "Make Alice miss her own write",
///     "protocol": { "kind": "single_leader", "ack": { "mode": "async" } }, "reads": { "policy": "any" },
///     "clients": [ { "name": "Alice", "does": [ { "write": { "x": 1 } }, { "read": ["x"] } ] } ],
///     "puzzle": { "break": "read_your_writes" }
/// }"#)?;
/// let mut game = Game::new(&level)?;
/// while !game.position().is_won {
///     while game.look_ahead(1_000) {}
///     game.play(game.hint().ok_or("it can't be done")?);
/// }
/// assert_eq!(game.best(), Outlook::Wins { moves: 2 });
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Game {
    puzzle: Puzzle,
    rules: Box<dyn AnyRules>,
    /// The position before the first move.
    start: Ply,
    /// Each move so far, with the position after it.
    history: Vec<(Move, Ply)>,
    /// The position from which the current lookahead searches, as the number of moves played up to it.
    lookahead_root: Option<usize>,
}

impl Debug for Game {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.played()).finish()
    }
}

impl Game {
    /// A game at its start.
    ///
    /// # Errors
    /// If the scenario is no puzzle, or if the search can't answer it.
    pub fn new(scenario: &Scenario) -> Result<Self, Refused> {
        let puzzle = scenario.puzzle().ok_or_else(Refused::no_puzzle)?;
        let mut rules = rules::for_puzzle(scenario, &puzzle)?;
        let no_actions = Vec::new();
        let mut game = Game {
            start: rules.ply(no_actions),
            history: Vec::new(),
            lookahead_root: None,
            puzzle,
            rules,
        };
        // If the search covers the random draws of only one seed, it can't prove a puzzle unsolvable. So such a puzzle must have a
        // solution.
        if depends_on_seed(scenario, &Bounds::default()) {
            while game.look_ahead(u32::MAX) {}
            if let Outlook::Never { .. } = game.best() {
                return Err(Refused::one_seed());
            }
        }
        Ok(game)
    }

    /// The puzzle that is being played.
    pub fn puzzle(&self) -> &Puzzle {
        &self.puzzle
    }

    /// Whether the requests of clients and the replies to them arrive by themselves, without a move.
    pub fn requests_arrive_at_once(&self) -> bool {
        self.rules.has_instant_requests()
    }

    /// Whether a follower shows a write only after a [`Move::Apply`].
    pub fn applying_is_a_move(&self) -> bool {
        self.rules.applying_is_a_move()
    }

    /// The current position.
    pub fn position(&self) -> &GamePosition {
        &self.ply().position
    }

    /// The position after the first `played` moves.
    ///
    /// # Panics
    /// If there were fewer.
    pub fn position_after(&self, played: usize) -> &GamePosition {
        &self.ply_after(played).position
    }

    /// The moves so far.
    pub fn played(&self) -> impl ExactSizeIterator<Item = Move> {
        self.history.iter().map(|(played, _)| *played)
    }

    /// Makes a move. Returns whether it was possible.
    pub fn play(&mut self, chosen: Move) -> bool {
        let Some(actions) = self.ply().actions_with(chosen) else {
            return false;
        };
        let mut ply = self.rules.ply(actions);
        // If a position can't be won, none of its successors can.
        if let never @ Outlook::Never { .. } = self.outlook() {
            ply.outlook = never;
        }
        self.history.push((chosen, ply));
        true
    }

    /// Takes back all moves but the first `kept`.
    pub fn go_back_to(&mut self, kept: usize) {
        self.history.truncate(kept);
        self.lookahead_root = self.lookahead_root.filter(|played| *played <= kept);
    }

    /// Explores up to `states` more states: first from the start, then from the position. Returns whether there is more
    /// to explore.
    pub fn look_ahead(&mut self, states: u32) -> bool {
        let played = match (self.best(), self.outlook()) {
            (Outlook::Open, _) => 0,
            (_, Outlook::Open) => self.history.len(),
            _ => return false,
        };
        let ply = match played.checked_sub(1) {
            None => &mut self.start,
            Some(last) => &mut self.history[last].1,
        };
        if self.lookahead_root.replace(played) != Some(played) {
            self.rules.begin_lookahead(ply);
        }
        self.rules.advance(ply, states);
        self.best() == Outlook::Open || self.outlook() == Outlook::Open
    }

    /// The outlook from the start, which includes the best possible score.
    pub fn best(&self) -> Outlook {
        self.start.outlook
    }

    /// The outlook from the current position.
    pub fn outlook(&self) -> Outlook {
        self.ply().outlook
    }

    /// The first move of a shortest way to win from the position, once the search has found one.
    pub fn hint(&self) -> Option<Move> {
        self.ply().hint
    }

    /// The moves so far as an ordinary scenario, if they break the promise.
    pub fn solution(&mut self) -> Option<Scenario> {
        let actions = self.position().is_won.then(|| self.ply().actions.clone())?;
        Some(self.rules.solution(&actions))
    }

    /// Describes the outlook from the start.
    pub fn sentence(&self, format_value: ValueFormat<'_>) -> String {
        self.rules.sentence(&self.start, format_value)
    }

    fn ply(&self) -> &Ply {
        self.ply_after(self.history.len())
    }

    fn ply_after(&self, played: usize) -> &Ply {
        let last = played.checked_sub(1);
        last.map_or(&self.start, |last| &self.history[last].1)
    }
}
