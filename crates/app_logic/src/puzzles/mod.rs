//! A player's session with a puzzle: the game, hints, the grade, and the texts on the page.
//!
//! In a puzzle, the player chooses the order of events, to break a promise (a consistency guarantee). Some puzzles are impossible.
//! The player solves those by *claiming* so, perhaps with a reason. A search in the background knows the best result.

pub mod levels;
pub mod rules;
mod saved;
#[cfg(test)]
mod tests;

use replication::explore::game::{Game, Move, Outlook};
use replication::promise::Promise;
use replication::scenario::{PuzzleReason, Scenario};
use scene::puzzle_board::{PuzzleBoard, board, solver_summary};
use serde_json::json;
use text::address::Fragment;
use text::language::{sentences, story_text, tr_title};
use text::{tr, trn};

use crate::links::address::{Address, LinkedMoment, StorySource};
use levels::Grade;

/// What the player has asked for or claimed since their last move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PlayerRequest {
    Hint,
    /// The claim that the puzzle is impossible, with the index of the chosen reason, if any.
    Claim(Option<usize>),
}

/// What a hint points at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HintTarget {
    /// The next move of a shortest solution.
    Move(Move),
    /// The button that takes a move back.
    Undo,
    /// The button for claiming that the puzzle is impossible.
    Claim,
}

/// A puzzle that is being played.
#[derive(Debug)]
pub struct PuzzleSession {
    game: Game,
    level_title: String,
    level_story: String,
    request: Option<PlayerRequest>,
    /// Whether the player has had a hint, or has made a wrong claim.
    has_had_help: bool,
    /// Whether the player has tried a move.
    has_moved: bool,
    /// Whether the game was restored from a URL, and the player has not acted since.
    is_restored: bool,
    /// The board after each move, as far as it was drawn.
    boards: Vec<PuzzleBoard>,
    /// The URL fragment of the winning run, once it is known.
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
            level_title: level.title.clone(),
            level_story: level.story.clone(),
            request: None,
            has_had_help: false,
            has_moved: false,
            is_restored: false,
            boards: Vec::new(),
            solution: None,
        })
    }

    /// Replays the moves that a URL fragment has.
    ///
    /// # Errors
    /// If one of them is not possible. The game is then at its start.
    pub fn restore(&mut self, address: &Fragment) -> Result<(), &'static str> {
        let words = address
            .param(saved::PARAMETER)
            .unwrap_or_default()
            .split(',');
        // Each word is a move, a claim, or the mark that the player has had help.
        for word in words.filter(|word| !word.is_empty()) {
            let mut moves = self.game.position().moves.iter().copied();
            let mut reasons = (0..self.game.puzzle().reasons.len())
                .map(Some)
                .chain([None]);
            if let Some(chosen) = moves.find(|possible| saved::move_word(*possible) == word) {
                self.play(chosen);
            } else if let Some(reason) = reasons.find(|reason| saved::claim_word(*reason) == word) {
                self.has_moved = true;
                self.request = Some(PlayerRequest::Claim(reason));
            } else if word == saved::HELP {
                self.has_had_help = true;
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

    /// Adds the moves so far to the puzzle's URL fragment, for [`PuzzleSession::restore`].
    pub fn save_to(&self, address: &Fragment) -> Fragment {
        let mut words = Vec::from_iter(self.game.played().map(saved::move_word));
        if let Some(PlayerRequest::Claim(reason)) = self.request {
            words.push(saved::claim_word(reason));
        }
        words.extend(self.has_had_help.then(|| saved::HELP.to_owned()));
        address.with_param(saved::PARAMETER, &words.join(","))
    }

    /// The game.
    pub fn game(&self) -> &Game {
        &self.game
    }

    /// Makes a move, if it is possible.
    pub fn play(&mut self, chosen: Move) {
        if self.grade().is_none() && self.game.play(chosen) {
            self.has_moved = true;
            self.is_restored = false;
            self.request = None;
        }
    }

    /// Takes the last move back.
    pub fn undo(&mut self) {
        let played = self.game.played().len();
        self.go_back_to(played.saturating_sub(1));
    }

    /// Takes all moves back. After a solution, earlier help no longer counts.
    pub fn restart(&mut self) {
        if self.game.position().is_won {
            self.has_had_help = false;
        }
        self.go_back_to(0);
    }

    fn go_back_to(&mut self, move_count: usize) {
        self.game.go_back_to(move_count);
        self.boards.truncate(move_count + 1);
        self.solution = None;
        self.request = None;
        // Going back does not animate that move's messages again.
        if let Some(board) = self.boards.get_mut(move_count) {
            board.delivered.clear();
            board
                .pieces
                .iter_mut()
                .for_each(|piece| piece.enters_from = None);
        }
    }

    /// Asks for a hint.
    pub fn request_hint(&mut self) {
        self.request = Some(PlayerRequest::Hint);
        self.has_had_help = true;
    }

    /// Whether the player may claim that the puzzle is impossible. First they have to try a move, or get that hint.
    pub fn can_claim(&self) -> bool {
        self.has_moved || self.hint_target() == Some(HintTarget::Claim)
    }

    /// Claims that the puzzle is impossible. If the puzzle has reasons, nothing is decided until the player chooses one.
    pub fn claim(&mut self) {
        if self.can_claim() {
            self.has_moved = true;
            self.is_restored = false;
            self.request = Some(PlayerRequest::Claim(None));
            self.has_had_help |= self.is_refuted();
        }
    }

    /// The reasons to choose from. Empty unless a claim is waiting for its reason.
    pub fn reasons(&self) -> &[PuzzleReason] {
        let has_claim = matches!(self.request, Some(PlayerRequest::Claim(_)));
        if has_claim && self.grade().is_none() && !self.is_refuted() {
            &self.game.puzzle().reasons
        } else {
            &[]
        }
    }

    /// Gives the reason with this index in [`PuzzleSession::reasons`].
    pub fn choose_reason(&mut self, index: usize) {
        if let Some(reason) = self.reasons().get(index) {
            let is_wrong = !is_right_reason(reason);
            self.is_restored = false;
            self.request = Some(PlayerRequest::Claim(Some(index)));
            self.has_had_help |= is_wrong || self.is_refuted();
        }
    }

    /// The reason that the player has chosen for their claim.
    pub fn chosen_reason(&self) -> Option<&PuzzleReason> {
        let Some(PlayerRequest::Claim(Some(index))) = self.request else {
            return None;
        };
        self.game.puzzle().reasons.get(index)
    }

    /// Withdraws the claim, and returns to the board.
    pub fn withdraw_claim(&mut self) {
        self.request = None;
    }

    /// Whether the player has completed a claim that the puzzle is impossible, although it can be solved.
    fn is_refuted(&self) -> bool {
        let is_final = match self.request {
            Some(PlayerRequest::Claim(index)) => {
                index.is_some() || self.game.puzzle().reasons.is_empty()
            }
            _ => false,
        };
        is_final && matches!(self.game.best(), Outlook::Wins { .. })
    }

    /// Whether the player has claimed that the puzzle is impossible, with the right reason if the puzzle has one.
    fn has_claim_with_right_reason(&self) -> bool {
        matches!(self.request, Some(PlayerRequest::Claim(_)))
            && (self.chosen_reason().is_some_and(is_right_reason)
                || !self.game.puzzle().reasons.iter().any(is_right_reason))
    }

    /// Whether [`PuzzleSession::advance_search`] has work.
    pub fn has_pending_work(&self) -> bool {
        let lacks_address = self.game.position().is_won && self.solution.is_none();
        lacks_address || [self.game.best(), self.game.outlook()].contains(&Outlook::Open)
    }

    /// Does the background work: explores up to `states` more states, and builds the URL of a solution.
    pub fn advance_search(&mut self, states: u32) {
        self.game.look_ahead(states);
        if self.solution.is_none() {
            self.solution = self.game.solution().map(|run| self.address_of(run));
        }
    }

    /// What the hint points at, if the player has asked for one and the search has an answer.
    pub fn hint_target(&self) -> Option<HintTarget> {
        if self.request != Some(PlayerRequest::Hint) {
            return None;
        }
        match (self.game.best(), self.game.outlook()) {
            (Outlook::Never { .. }, _) => Some(HintTarget::Claim),
            (_, Outlook::Never { .. }) => Some(HintTarget::Undo),
            _ => self.game.hint().map(HintTarget::Move),
        }
    }

    /// The grade, if the puzzle is solved.
    pub fn grade(&self) -> Option<Grade> {
        let played = self.game.played().len() as u32;
        let is_best = match self.game.best() {
            best if self.game.position().is_won => best == Outlook::Wins { moves: played },
            Outlook::Never { .. } if self.has_claim_with_right_reason() => true,
            _ => return None,
        };
        Some(if is_best && !self.has_had_help {
            Grade::Star
        } else {
            Grade::Solved
        })
    }

    /// The grade to record. `None` if the solution came from a URL: then it was counted before, or is somebody else's.
    pub fn earned_grade(&self) -> Option<Grade> {
        if self.is_restored { None } else { self.grade() }
    }

    /// Whether the promise has held to the end. This is said only when the player can see that nothing is left to try, so
    /// it does not tell which puzzles can be done.
    pub fn has_promise_held(&self) -> bool {
        let position = self.game.position();
        let is_step = |possible: &Move| matches!(possible, Move::Step { .. });
        let is_restart = |possible: &Move| matches!(possible, Move::Restart(_));
        let is_any_client_busy = position
            .run
            .clients()
            .iter()
            .any(|client| client.pending_op.is_some());
        let are_clients_done = !is_any_client_busy && !position.moves.iter().any(is_step);
        // A write can be lost after all clients are done.
        let needs_clients = self.game.puzzle().promise != Promise::NoAckedWriteLost;
        let is_over = needs_clients && are_clients_done || position.moves.iter().all(is_restart);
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
        if self.grade().is_some() {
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
            tr_title(&self.level_title).to_owned(),
            story_text(&self.level_story).to_owned(),
        )
    }

    /// The reply to the player's request for a hint, or to their claim.
    pub fn answer(&self) -> Option<String> {
        let rebuttal = self
            .chosen_reason()
            .and_then(|reason| reason.but.as_deref())
            .map(story_text);
        if self.grade().is_some() || rebuttal.is_none() && self.is_choosing_reason() {
            return None;
        }
        Some(
            match (self.request?, self.game.best(), self.hint_target()) {
                (PlayerRequest::Claim(_), Outlook::Wins { moves: best }, _) => {
                    let is_possible_text = trn!(
                        best,
                        "It can be done, in {best} move. Keep trying.",
                        "It can be done, in {best} moves. Keep trying."
                    );
                    sentences(&[rebuttal.unwrap_or_default(), &is_possible_text])
                }
                _ if rebuttal.is_some() => sentences(&[tr!("That is not the reason."), rebuttal?]),
                (_, _, Some(HintTarget::Move(_))) => {
                    tr!("Next, tap what is marked in yellow.").to_owned()
                }
                (_, _, Some(HintTarget::Undo)) => {
                    tr!("There is no way from here. Undo a move.").to_owned()
                }
                (_, _, Some(HintTarget::Claim)) => tr!("Perhaps it can’t be done.").to_owned(),
                (_, Outlook::Stopped { .. }, _) => solver_summary(&self.game),
                _ => tr!("The computer is still thinking…").to_owned(),
            },
        )
    }

    /// Whether the reasons are open, and none is chosen.
    fn is_choosing_reason(&self) -> bool {
        self.chosen_reason().is_none() && !self.reasons().is_empty()
    }

    /// The position, drawn at a size.
    pub fn board(&mut self, size: (f64, f64)) -> &PuzzleBoard {
        self.boards
            .retain(|board| (board.stage.width, board.stage.height) == size);
        let played = self.game.played().len();
        for move_count in self.boards.len()..=played {
            let drawn = board(&self.game, move_count, size, self.boards.last());
            self.boards.push(drawn);
        }
        &self.boards[played]
    }

    /// The URL fragment that shows the moves so far as an ordinary run, if they break the promise.
    pub fn solution(&self) -> Option<&str> {
        self.solution.as_deref()
    }

    fn address_of(&self, run: Scenario) -> String {
        let explained = run.with("/story", json!(self.game.puzzle().why));
        let address = Address {
            story: StorySource::Text(explained.unwrap_or(run).document.to_string()),
            at: Some(LinkedMoment::FirstViolation),
            ..Address::default()
        };
        address.to_string()
    }
}

/// A wrong reason has a rebuttal, in its field `but`.
fn is_right_reason(reason: &PuzzleReason) -> bool {
    reason.but.is_none()
}
