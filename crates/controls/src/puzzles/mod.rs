//! A visitor at a puzzle: their game, what they have asked for, and what the page says to them.

pub mod levels;
#[cfg(test)]
mod tests;

use replication::explore::game::{Game, Move, Outlook};
use replication::scenario::Scenario;
use scene::board::{PuzzleBoard, board, finding};
use serde_json::json;

use crate::links::address::{Address, LinkedMoment, StorySource};
use levels::Grade;

/// What the visitor has asked the search, and not yet moved on from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Asked {
    Hint,
    /// They say that it can't be done.
    Claim,
}

/// What a hint points at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pointed {
    /// The next move of a shortest solution.
    Move(Move),
    /// The button that takes a move back.
    Undo,
    /// The button that says that it can't be done.
    Claim,
}

/// A game on the page.
#[derive(Debug)]
pub struct PuzzleSession {
    game: Game,
    task: String,
    story: String,
    asked: Option<Asked>,
    /// Whether they have had a hint, or have been wrong.
    is_helped: bool,
    has_moved: bool,
    /// The board after each move, as far as it was drawn.
    boards: Vec<PuzzleBoard>,
    /// The address of the game that is won, once it is known.
    solution: Option<String>,
}

impl PuzzleSession {
    /// A game at its start.
    ///
    /// # Errors
    /// If the search can't answer the puzzle.
    pub fn new(level: &Scenario) -> Result<Self, String> {
        Ok(PuzzleSession {
            game: Game::new(level).map_err(|why| format!("/puzzle: {why}."))?,
            task: level.title.clone(),
            story: level.story.clone(),
            asked: None,
            is_helped: false,
            has_moved: false,
            boards: Vec::new(),
            solution: None,
        })
    }

    /// The game.
    pub fn game(&self) -> &Game {
        &self.game
    }

    /// Makes a move, if it is possible.
    pub fn play(&mut self, chosen: Move) {
        if self.mark().is_none() && self.game.play(chosen) {
            self.has_moved = true;
            self.asked = None;
        }
    }

    /// Takes the last move back.
    pub fn undo(&mut self) {
        let played = self.game.played().len();
        self.go_back_to(played.saturating_sub(1));
    }

    /// Takes all moves back. After a solution, the next one counts as the visitor's own.
    pub fn restart(&mut self) {
        self.is_helped &= !self.game.position().is_won;
        self.go_back_to(0);
    }

    fn go_back_to(&mut self, kept: usize) {
        self.game.go_back_to(kept);
        self.boards.truncate(kept + 1);
        self.solution = None;
        self.asked = None;
        // Nothing is sent again.
        if let Some(board) = self.boards.get_mut(kept) {
            board.passing.clear();
            board.pieces.iter_mut().for_each(|it| it.comes_from = None);
        }
    }

    /// Asks for a hint.
    pub fn hint(&mut self) {
        self.asked = Some(Asked::Hint);
        self.is_helped = true;
    }

    /// Whether the visitor may say that it can't be done. First they have to try.
    pub fn can_claim(&self) -> bool {
        self.has_moved || self.pointed() == Some(Pointed::Claim)
    }

    /// Says that it can't be done.
    pub fn claim(&mut self) {
        if self.can_claim() {
            self.has_moved = true;
            self.asked = Some(Asked::Claim);
            self.is_helped |= matches!(self.game.best(), Outlook::Wins { .. });
        }
    }

    /// Whether [`PuzzleSession::think`] has work.
    pub fn is_thinking(&self) -> bool {
        let lacks_address = self.game.position().is_won && self.solution.is_none();
        lacks_address || [self.game.best(), self.game.outlook()].contains(&Outlook::Open)
    }

    /// Does what no move has to wait for: the search explores up to `states` more states, and a solution gets its address.
    pub fn think(&mut self, states: u32) {
        self.game.look_ahead(states);
        if self.solution.is_none() {
            self.solution = self.game.solution().map(|run| self.address_of(run));
        }
    }

    /// What the hint points at, if one was asked for and is known.
    pub fn pointed(&self) -> Option<Pointed> {
        self.asked.filter(|asked| *asked == Asked::Hint)?;
        match (self.game.best(), self.game.outlook()) {
            (Outlook::Never { .. }, _) => Some(Pointed::Claim),
            (_, Outlook::Never { .. }) => Some(Pointed::Undo),
            _ => self.game.hint().map(Pointed::Move),
        }
    }

    /// What the visitor has earned, if the puzzle is solved.
    pub fn mark(&self) -> Option<Grade> {
        let played = self.game.played().len() as u32;
        let is_best = match self.game.best() {
            best if self.game.position().is_won => best == Outlook::Wins { moves: played },
            Outlook::Never { .. } if self.asked == Some(Asked::Claim) => true,
            _ => return None,
        };
        Some(match is_best && !self.is_helped {
            true => Grade::Star,
            false => Grade::Solved,
        })
    }

    /// Whether the promise has held to the end: nobody has anything left to do, and no move can break it.
    pub fn is_kept(&self) -> bool {
        let position = self.game.position();
        let is_step = |it: &Move| matches!(it, Move::Step { .. });
        let is_busy = position.run.clients().iter().any(|it| it.busy.is_some());
        let is_quiet = position.moves.is_empty() || !is_busy && !position.moves.iter().any(is_step);
        is_quiet && matches!(self.game.outlook(), Outlook::Never { .. })
    }

    /// The headline, and the sentence below it.
    pub fn caption(&self) -> (String, String) {
        let (game, why) = (&self.game, &self.game.puzzle().why);
        if game.position().is_won {
            let played = game.played().len() as u32;
            let score = match game.best() {
                Outlook::Wins { moves } if moves == played => ". Nothing is shorter.".to_owned(),
                Outlook::Wins { moves } => format!(". The best is {moves}."),
                _ => ".".to_owned(),
            };
            return (format!("Solved in {}{score}", moves(played)), why.clone());
        }
        if self.mark().is_some() {
            let why = format!("{why} {}", finding(game));
            return ("Right: it can’t be done.".to_owned(), why.trim().to_owned());
        }
        let line = match (self.asked, game.best(), self.pointed()) {
            (Some(Asked::Claim), Outlook::Wins { moves: best }, _) => {
                format!("It can be done, in {}. Keep trying.", moves(best))
            }
            (_, _, Some(Pointed::Move(_))) => "Next, tap what is marked in yellow.".to_owned(),
            (_, _, Some(Pointed::Undo)) => "There is no way from here. Undo a move.".to_owned(),
            (_, _, Some(Pointed::Claim)) => "Perhaps it can’t be done.".to_owned(),
            (Some(_), Outlook::Stopped { .. }, _) => finding(game),
            (Some(_), ..) => "The search is still looking…".to_owned(),
            _ if self.is_kept() => {
                let line = "Undo, or start again. Some puzzles can’t be done.";
                return ("That did not work.".to_owned(), line.to_owned());
            }
            _ => self.story.clone(),
        };
        (self.task.clone(), line)
    }

    /// The position, drawn at a size.
    pub fn board(&mut self, size: (f64, f64)) -> &PuzzleBoard {
        self.boards
            .retain(|it| (it.stage.width, it.stage.height) == size);
        let played = self.game.played().len();
        for after in self.boards.len()..=played {
            let seen = self
                .game
                .position_after(after.saturating_sub(1))
                .run
                .happened();
            let before = self.boards.last().map(|board| (board, seen));
            let (position, puzzle) = (self.game.position_after(after), self.game.puzzle());
            self.boards
                .push(board(position, puzzle.promise, size, before));
        }
        &self.boards[played]
    }

    /// For screen readers: who has changed with the last move that was drawn, and what a hint points at.
    pub fn news(&self) -> Vec<&str> {
        let Some((board, earlier)) = self.boards.split_last() else {
            return Vec::new();
        };
        if let Some(Pointed::Move(hint)) = self.pointed() {
            let pieces = board.pieces.iter().filter(|piece| piece.does == hint);
            return pieces.map(|piece| &*piece.aria).collect();
        }
        let before = earlier.last().into_iter().flat_map(|it| it.stage.actors());
        let both = board.stage.actors().zip(before);
        let changed = both.filter(|(now, before)| now.aria != before.aria);
        changed.map(|(now, _)| &*now.aria).collect()
    }

    /// The address of the moves so far as an ordinary run, if they break the promise.
    pub fn solution(&self) -> Option<&str> {
        self.solution.as_deref()
    }

    fn address_of(&self, run: Scenario) -> String {
        let told = run.with("/story", json!(self.game.puzzle().why));
        let address = Address {
            story: StorySource::Text(told.unwrap_or(run).document.to_string()),
            at: Some(LinkedMoment::Broken),
            ..Address::default()
        };
        address.to_string()
    }
}

fn moves(count: u32) -> String {
    match count {
        1 => "1 move".to_owned(),
        _ => format!("{count} moves"),
    }
}
