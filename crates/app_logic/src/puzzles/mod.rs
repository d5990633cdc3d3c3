//! A visitor at a puzzle: their game, what they have asked for, and what the page says to them.

pub mod levels;
pub mod rules;
mod saved;
#[cfg(test)]
mod tests;

use replication::explore::game::{Game, Move, Outlook};
use replication::promise::Promise;
use replication::scenario::{PuzzleReason, Scenario};
use scene::puzzle_board::{PuzzleBoard, board, finding};
use serde_json::json;
use text::address::Fragment;
use text::language::{sentences, story_text, title};
use text::{tr, trn};

use crate::links::address::{Address, LinkedMoment, StorySource};
use levels::Grade;

/// What the visitor has asked the search, and not yet moved on from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Asked {
    Hint,
    /// They say that it can't be done, and may have chosen one of the puzzle's reasons.
    Claim(Option<usize>),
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
    /// Whether they have tried a move.
    has_moved: bool,
    /// Whether the game is still as an address has brought it.
    is_restored: bool,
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
            is_restored: false,
            boards: Vec::new(),
            solution: None,
        })
    }

    /// Makes the moves that an address has.
    ///
    /// # Errors
    /// If one of them is not possible. The game is then at its start.
    pub fn restore(&mut self, address: &Fragment) -> Result<(), &'static str> {
        let words = address.part(saved::PART).unwrap_or_default().split(',');
        for word in words.filter(|word| !word.is_empty()) {
            let mut moves = self.game.position().moves.iter().copied();
            let mut reasons = (0..self.game.puzzle().reasons.len())
                .map(Some)
                .chain([None]);
            if let Some(chosen) = moves.find(|possible| saved::word(*possible) == word) {
                self.play(chosen);
            } else if let Some(reason) = reasons.find(|reason| saved::claim_word(*reason) == word) {
                self.has_moved = true;
                self.asked = Some(Asked::Claim(reason));
            } else if word == saved::HELP {
                self.is_helped = true;
            } else {
                self.go_back_to(0);
                self.has_moved = false;
                return Err(tr!(
                    "The moves in this link don’t fit the puzzle, so it starts again."
                ));
            }
        }
        self.is_restored = true;
        Ok(())
    }

    /// The puzzle's address with the moves so far, for [`PuzzleSession::restore`].
    pub fn saved_in(&self, address: &Fragment) -> Fragment {
        let mut words = Vec::from_iter(self.game.played().map(saved::word));
        if let Some(Asked::Claim(reason)) = self.asked {
            words.push(saved::claim_word(reason));
        }
        words.extend(self.is_helped.then(|| saved::HELP.to_owned()));
        address.with(saved::PART, &words.join(","))
    }

    /// The game.
    pub fn game(&self) -> &Game {
        &self.game
    }

    /// Makes a move, if it is possible.
    pub fn play(&mut self, chosen: Move) {
        if self.mark().is_none() && self.game.play(chosen) {
            self.has_moved = true;
            self.is_restored = false;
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

    /// Says that it can't be done. If the puzzle has reasons, nothing is decided until the visitor chooses one.
    pub fn claim(&mut self) {
        if self.can_claim() {
            self.has_moved = true;
            self.is_restored = false;
            self.asked = Some(Asked::Claim(None));
            self.is_helped |= self.is_refuted();
        }
    }

    /// The reasons to choose from now. There are none unless the visitor is asked for one.
    pub fn reasons(&self) -> &[PuzzleReason] {
        let is_asked = matches!(self.asked, Some(Asked::Claim(_)));
        if is_asked && self.mark().is_none() && !self.is_refuted() {
            &self.game.puzzle().reasons
        } else {
            &[]
        }
    }

    /// Gives the reason at this place among them.
    pub fn choose(&mut self, place: usize) {
        if let Some(is_wrong) = self.reasons().get(place).map(|it| it.but.is_some()) {
            self.is_restored = false;
            self.asked = Some(Asked::Claim(Some(place)));
            self.is_helped |= is_wrong || self.is_refuted();
        }
    }

    /// The reason that the visitor has just chosen.
    pub fn chosen(&self) -> Option<&PuzzleReason> {
        let Some(Asked::Claim(Some(place))) = self.asked else {
            return None;
        };
        self.game.puzzle().reasons.get(place)
    }

    /// Goes back from the reasons to the board.
    pub fn withdraw(&mut self) {
        self.asked = None;
    }

    /// Whether the visitor has said for good that it can't be done, although it can.
    fn is_refuted(&self) -> bool {
        let is_final = match self.asked {
            Some(Asked::Claim(place)) => place.is_some() || self.game.puzzle().reasons.is_empty(),
            _ => false,
        };
        is_final && matches!(self.game.best(), Outlook::Wins { .. })
    }

    /// Whether the visitor has said that it can't be done, with the right reason if the puzzle has one.
    fn is_claimed(&self) -> bool {
        let is_right = |it: &PuzzleReason| it.but.is_none();
        matches!(self.asked, Some(Asked::Claim(_)))
            && (self.chosen().is_some_and(is_right)
                || !self.game.puzzle().reasons.iter().any(is_right))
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
            Outlook::Never { .. } if self.is_claimed() => true,
            _ => return None,
        };
        Some(if is_best && !self.is_helped {
            Grade::Star
        } else {
            Grade::Solved
        })
    }

    /// The mark, unless an address has brought the whole solution. Then it was counted before, or is somebody else's.
    pub fn earned(&self) -> Option<Grade> {
        self.mark().filter(|_| !self.is_restored)
    }

    /// Whether the promise has held to the end. This is said only when the player can see that nothing is left to try, so
    /// it does not tell which puzzles can be done.
    pub fn is_kept(&self) -> bool {
        let position = self.game.position();
        let is_step = |it: &Move| matches!(it, Move::Step { .. });
        let is_busy = position.run.clients().iter().any(|it| it.busy.is_some());
        // A write can be lost after everybody is done.
        let needs_people = self.game.puzzle().promise != Promise::NoAckedWriteLost;
        let is_over = needs_people && !is_busy && !position.moves.iter().any(is_step)
            || (position.moves.iter()).all(|it| matches!(it, Move::Restart(_)));
        is_over && matches!(self.game.outlook(), Outlook::Never { .. })
    }

    /// The headline, and the sentence below it.
    pub fn caption(&self) -> (String, String) {
        let (game, why) = (&self.game, story_text(&self.game.puzzle().why));
        if game.position().is_won {
            let played = game.played().len() as u32;
            let score = match game.best() {
                Outlook::Wins { moves } if moves == played => tr!("Nothing is shorter.").to_owned(),
                Outlook::Wins { moves } => tr!(context: "the fewest moves", "The best is {moves}."),
                _ => String::new(),
            };
            let solved = trn!(
                played,
                "Solved in {played} move.",
                "Solved in {played} moves."
            );
            return (sentences(&[solved, score]), why.to_owned());
        }
        if self.mark().is_some() {
            let why = sentences(&[
                why,
                tr!("The computer tried every order of moves, and none works."),
            ]);
            return (
                tr!("Right: it can’t be done.").to_owned(),
                why.trim().to_owned(),
            );
        }
        (
            title(&self.task).to_owned(),
            story_text(&self.story).to_owned(),
        )
    }

    /// The answer to what the visitor has just asked or said.
    pub fn answer(&self) -> Option<String> {
        let but = self
            .chosen()
            .and_then(|it| it.but.as_deref())
            .map(story_text);
        if self.mark().is_some() || but.is_none() && self.is_choosing() {
            return None;
        }
        Some(match (self.asked?, self.game.best(), self.pointed()) {
            (Asked::Claim(_), Outlook::Wins { moves: best }, _) => {
                let can = trn!(
                    best,
                    "It can be done, in {best} move. Keep trying.",
                    "It can be done, in {best} moves. Keep trying."
                );
                sentences(&[but.unwrap_or_default(), &can])
            }
            _ if but.is_some() => sentences(&[tr!("That is not the reason."), but?]),
            (_, _, Some(Pointed::Move(_))) => tr!("Next, tap what is marked in yellow.").to_owned(),
            (_, _, Some(Pointed::Undo)) => {
                tr!("There is no way from here. Undo a move.").to_owned()
            }
            (_, _, Some(Pointed::Claim)) => tr!("Perhaps it can’t be done.").to_owned(),
            (_, Outlook::Stopped { .. }, _) => finding(&self.game),
            _ => tr!("The computer is still thinking…").to_owned(),
        })
    }

    /// Whether the reasons are open, and none is chosen.
    fn is_choosing(&self) -> bool {
        self.chosen().is_none() && !self.reasons().is_empty()
    }

    /// The position, drawn at a size.
    pub fn board(&mut self, size: (f64, f64)) -> &PuzzleBoard {
        self.boards
            .retain(|it| (it.stage.width, it.stage.height) == size);
        let played = self.game.played().len();
        for after in self.boards.len()..=played {
            let drawn = board(&self.game, after, size, self.boards.last());
            self.boards.push(drawn);
        }
        &self.boards[played]
    }

    /// The address of the moves so far as an ordinary run, if they break the promise.
    pub fn solution(&self) -> Option<&str> {
        self.solution.as_deref()
    }

    fn address_of(&self, run: Scenario) -> String {
        let explained = run.with("/story", json!(self.game.puzzle().why));
        let address = Address {
            story: StorySource::Text(explained.unwrap_or(run).document.to_string()),
            at: Some(LinkedMoment::Broken),
            ..Address::default()
        };
        address.to_string()
    }
}
