//! Chooses the one promise (guarantee) whose state is shown above each of two compared runs.
//!
//! A run's *cursor* is its playback position. `verdict` gives a promise's state there, and `foreseen` its state at the end of all
//! that is simulated. A scenario *features* the promises that it was written to demonstrate.

use replication::primitives::ordered::sort_by_key;
use replication::promise::{Promise, State};
use replication::run::Run;
use run_index::{featured_promises, first_relevant_violations};

/// Returns, for each run, the promise that best distinguishes it from the other run, and its state at the run's cursor.
///
/// A run that has broken a promise shows that one. Until then it shows the one that the other run breaks, so that both
/// answer the same question.
pub fn verdicts(first: &dyn Run, second: &dyn Run) -> [(Promise, State); 2] {
    let first_breaks = ranked_broken_promises(first, second);
    let second_breaks = ranked_broken_promises(second, first);
    let broken_at_cursor = |run: &dyn Run, promises: &[Promise]| {
        let mut promises = promises.iter().copied();
        promises.find(|promise| run.verdict(*promise).state == State::Broken)
    };
    let first_broken = broken_at_cursor(first, &first_breaks);
    let second_broken = broken_at_cursor(second, &second_breaks);
    let is_tested = |promise: &Promise| first.foreseen(*promise).state != State::Unknown;
    // For a run that has broken nothing yet: a promise that is broken now, or later, or else any that is of interest.
    let fallback = first_broken
        .or(second_broken)
        .or(first_breaks.first().or(second_breaks.first()).copied())
        .or_else(|| featured_promises(first.scenario()).next())
        .or_else(|| Promise::all().find(is_tested))
        .unwrap_or(Promise::ReadYourWrites);
    [(first, first_broken), (second, second_broken)].map(|(run, broken)| {
        let promise = broken.unwrap_or(fallback);
        (promise, run.verdict(promise).state)
    })
}

/// The promises that `run` breaks at any time, the most telling first. They are sorted by three criteria: those that `other`
/// keeps come first, then those that a scenario features, and then weaker before stronger ones.
fn ranked_broken_promises(run: &dyn Run, other: &dyn Run) -> Vec<Promise> {
    let mut promises =
        Vec::from_iter(first_relevant_violations(run).map(|violation| violation.promise));
    sort_by_key(&mut promises, |promise| {
        let is_broken_in_both = other.foreseen(*promise).state == State::Broken;
        let is_featured = featured_promises(run.scenario())
            .chain(featured_promises(other.scenario()))
            .any(|featured| featured == *promise);
        let rank: u64 = match (is_broken_in_both, is_featured) {
            (false, true) => 0,
            (false, false) => 1,
            (true, true) => 2,
            (true, false) => 3,
        };
        (rank, promise.number() as u64)
    });
    promises
}
