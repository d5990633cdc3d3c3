//! Checks a puzzle as the page would solve it.

use replication::explore::game::{Game, Outlook};
use replication::scenario::Scenario;

/// What follows the name of a file that has passed: for a puzzle, its best score, or why it can't be done.
///
/// # Errors
/// If the search refuses the puzzle, or does not end within the limits of the page.
pub fn solved(scenario: &Scenario) -> Result<String, String> {
    if !scenario.is_puzzle() {
        return Ok(String::new());
    }
    let mut game = Game::new(scenario).map_err(|why| format!("/puzzle: {why}"))?;
    while game.look_ahead(1_000) {}
    match game.best() {
        Outlook::Wins { .. } | Outlook::Never { .. } => Ok(format!(": {}", game.sentence())),
        _ => Err(format!("/puzzle is too large. {}", game.sentence())),
    }
}
