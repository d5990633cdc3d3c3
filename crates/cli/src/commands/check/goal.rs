//! Checks an exercise: visitors must have something to do, and a way to reach the goal.

use std::sync::Arc;

use narration::quantity::listed;
use replication::fixes::{Attempt, AttemptOutcome, Locks, Refutation, Unsolved, solve_with_flaw};
use replication::scenario::Scenario;
use serde_json::Value as Json;

/// How many open settings a message names.
const NAMED_MAX: usize = 6;

/// The solution, in words, if the scenario is an exercise that has no answer of its own, or one with a flaw.
///
/// # Errors
/// What is wrong with its goal.
pub fn check(exercise: &Arc<Scenario>) -> Result<Option<String>, String> {
    let Some(goal) = &exercise.goal else {
        return Ok(None);
    };
    let locks = Locks::of(exercise);
    if let Some(place) = locks.as_ref().and_then(|locks| locks.unknown(exercise)) {
        return Err(format!("/goal/locked: the scenario has no field {place}"));
    }
    if Attempt::new(exercise, None).finish() == Some(AttemptOutcome::Reached) {
        return Err("the goal is reached before anything is changed".to_owned());
    }
    if goal.answer.is_empty() {
        let (changes, flaw) = solve_with_flaw(exercise).map_err(|unsolved| in_words(&unsolved))?;
        return Ok(Some(solution(&changes, flaw)));
    }
    let answered = exercise.with_throughout(&goal.answer);
    let answered = answered.map_err(|error| format!("/goal/answer does not fit: {error}"))?;
    let mut attempt = Attempt::at(exercise, &Arc::new(answered), None);
    attempt.run_all();
    match missed(&attempt) {
        Some(why) => Err(format!("/goal/answer does not reach the goal: {why}")),
        None => Ok(attempt
            .flaw()
            .map(|flaw| solution(&goal.answer, Some(flaw)))),
    }
}

fn solution(changes: &[(String, Json)], flaw: Option<Refutation>) -> String {
    let changes =
        Vec::from_iter(changes.iter().map(|(at, value)| format!("{at}={value}"))).join(" ");
    match flaw {
        Some(why) => format!("{changes}, but {why}"),
        None => changes,
    }
}

fn missed(attempt: &Attempt) -> Option<String> {
    if let Some(place) = attempt.locked().first() {
        return Some(format!("{place} is locked"));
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

fn in_words(unsolved: &Unsolved) -> String {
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
