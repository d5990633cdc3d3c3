//! Checks a puzzle by solving it, with the same search as the web app.

use replication::explore::game::{Game, Outlook};
use replication::scenario::Scenario;
use scene::puzzle_board::solver_summary;

/// Returns the best score, or why the puzzle has no solution. A second sentence follows if its `reasons` contradict that.
///
/// # Errors
/// If the search refuses the puzzle, or does not end within the limits of the page.
pub fn check(scenario: &Scenario) -> Result<String, String> {
    let mut game = Game::new(scenario).map_err(|why| format!("the puzzle: {why}"))?;
    while game.look_ahead(1_000) {}
    let (found, reasons) = (solver_summary(&game), &game.puzzle().reasons);
    // A reason without an objection ("but") is a right one.
    let has_right_one = reasons.iter().any(|reason| reason.but.is_none());
    match game.best() {
        Outlook::Wins { .. } if has_right_one => Ok(format!(
            "{found} So no reason is right: give each one in /puzzle/reasons a “but”."
        )),
        Outlook::Never { .. } if !has_right_one && !reasons.is_empty() => Ok(format!(
            "{found} So one reason has to be right: leave out its “but” in /puzzle/reasons."
        )),
        Outlook::Wins { .. } | Outlook::Never { .. } => Ok(found),
        _ => Err(format!("the puzzle is too large. {found}")),
    }
}
