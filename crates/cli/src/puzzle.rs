//! Checks a puzzle as the page would solve it.

use replication::explore::game::{Game, Outlook};
use replication::scenario::Scenario;
use scene::board::finding;

/// Its best score, or why it can't be done, as a sentence.
///
/// # Errors
/// If the search refuses the puzzle, or does not end within the limits of the page.
pub fn check(scenario: &Scenario) -> Result<String, String> {
    let mut game = Game::new(scenario).map_err(|why| format!("the puzzle: {why}"))?;
    while game.look_ahead(1_000) {}
    match game.best() {
        Outlook::Wins { .. } | Outlook::Never { .. } => Ok(finding(&game)),
        _ => Err(format!("the puzzle is too large. {}", finding(&game))),
    }
}
