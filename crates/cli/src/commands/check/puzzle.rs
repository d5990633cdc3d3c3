//! Checks a puzzle by solving it, with the same search as the web app.
//!
//! In a puzzle, the player orders events to break a consistency guarantee. Some puzzles are impossible, and the player then picks
//! one of the puzzle's `reasons` why. A wrong reason has an objection, its field `but`.

use replication::explore::game::{Game, Outlook};
use replication::scenario::Scenario;
use scene::puzzle_board::solver_summary;

/// Returns a sentence with the best score, or with why there is no solution. A second sentence follows if the `reasons` don't fit
/// that: a solvable puzzle must have no right reason, and an impossible one that lists reasons needs one.
///
/// # Errors
/// If the search refuses the puzzle, or does not end within the limits of the page.
pub fn check(scenario: &Scenario) -> Result<String, String> {
    let mut game = Game::new(scenario).map_err(|why| format!("the puzzle: {why}"))?;
    let states_per_call = 1_000;
    while game.look_ahead(states_per_call) {}
    let (found, reasons) = (solver_summary(&game), &game.puzzle().reasons);
    let has_right_reason = reasons.iter().any(|reason| reason.but.is_none());
    match game.best() {
        Outlook::Wins { .. } if has_right_reason => Ok(format!(
            "{found} So no reason is right: give each one in /puzzle/reasons a “but”."
        )),
        Outlook::Never { .. } if !has_right_reason && !reasons.is_empty() => Ok(format!(
            "{found} So one reason has to be right: leave out its “but” in /puzzle/reasons."
        )),
        Outlook::Wins { .. } | Outlook::Never { .. } => Ok(found),
        _ => Err(format!("the puzzle is too large. {found}")),
    }
}
