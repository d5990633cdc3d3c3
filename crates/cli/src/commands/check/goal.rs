//! Checks an exercise (a scenario with a goal to reach by changing settings): the goal must not be reached yet, but be reachable.
//!
//! The goal may include its author's *answer*, a list of changes. Otherwise a solution is searched for among the *open* settings,
//! which are those that are not locked. An `Attempt` checks settings under many seeds. A *flaw* is a weakness of a solution that
//! is accepted because the exercise allows nothing better.

use std::sync::Arc;

use narration::quantity::listed;
use replication::fixes::{Attempt, AttemptOutcome, Locks, Refutation, Unsolved, solve_with_flaw};
use replication::scenario::Scenario;
use serde_json::Value as Json;

/// How many open settings a message names.
const NAMED_MAX: usize = 6;

/// Returns the solution to print, if the scenario is an exercise that has no answer of its own, or one with a flaw.
///
/// # Errors
/// What is wrong with the goal.
pub fn check(exercise: &Arc<Scenario>) -> Result<Option<String>, String> {
    let Some(goal) = &exercise.goal else {
        return Ok(None);
    };
    let locks = Locks::of(exercise);
    if let Some(pointer) = locks.as_ref().and_then(|locks| locks.unknown(exercise)) {
        return Err(format!("/goal/locked: the scenario has no field {pointer}"));
    }
    // `None` leaves the number of seeds to the goal.
    if Attempt::new(exercise, None).finish() == Some(AttemptOutcome::Reached) {
        return Err("the goal is reached before anything is changed".to_owned());
    }
    if goal.answer.is_empty() {
        let (changes, flaw) =
            solve_with_flaw(exercise).map_err(|unsolved| describe_unsolved(&unsolved))?;
        return Ok(Some(describe_solution(&changes, flaw)));
    }
    let answered = exercise.with_throughout(&goal.answer);
    let answered = answered.map_err(|error| format!("/goal/answer does not fit: {error}"))?;
    let mut attempt = Attempt::for_exercise(exercise, &Arc::new(answered), None);
    attempt.run_all();
    match why_missed(&attempt) {
        Some(why) => Err(format!("/goal/answer does not reach the goal: {why}")),
        None => Ok((attempt.flaw()).map(|flaw| describe_solution(&goal.answer, Some(flaw)))),
    }
}

fn describe_solution(changes: &[(String, Json)], flaw: Option<Refutation>) -> String {
    let changes = Vec::from_iter(
        changes
            .iter()
            .map(|(path, value)| format!("{path}={value}")),
    );
    let changes = changes.join(" ");
    match flaw {
        Some(why) => format!("{changes}, but {why}"),
        None => changes,
    }
}

/// Why an attempt does not reach the goal, if it does not.
fn why_missed(attempt: &Attempt) -> Option<String> {
    if let Some(pointer) = attempt.locked().first() {
        return Some(format!("{pointer} is locked"));
    }
    if let Some(why) = attempt.refutation() {
        return Some(why.to_string());
    }
    let seeds = attempt.sample().len();
    Some(match attempt.outcome()? {
        AttemptOutcome::Reached => return None,
        AttemptOutcome::Broken { promise, runs, .. } => {
            format!("{} is broken in {runs} of {seeds} runs", promise.name())
        }
        AttemptOutcome::Untested(promise) => format!("no run tests {}", promise.name()),
        AttemptOutcome::Stale { reads, .. } => format!("{reads} reads are stale in {seeds} runs"),
        AttemptOutcome::CouldBeLower(pointer) => format!("{pointer} could be lower"),
    })
}

fn describe_unsolved(unsolved: &Unsolved) -> String {
    let (open, tried) = (&unsolved.open, unsolved.tried);
    let open = match open.len() {
        0 => return "the goal has no solution: no setting is open. Name some in /knobs".to_owned(),
        1..=NAMED_MAX => listed(open),
        many => format!("the {many} open settings"),
    };
    if unsolved.is_complete {
        format!("the goal has no solution: no change of {open} reaches it ({tried} tried)")
    } else {
        format!(
            "no solution was found in the first {tried} changes of {open}. Lock more settings, or give /goal/answer"
        )
    }
}
