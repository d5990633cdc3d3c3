//! The one promise that each of two runs shows above its stage.

use replication::primitives::ordered::sort_by_key;
use replication::promise::{Promise, State};
use replication::run::Run;
use run_index::{featured_promises, first_relevant_violations};

/// For each run, the promise that tells it best from the other one, and how that stands at the run's cursor.
///
/// A run that has broken a promise names it. Until then it names the one that the other run breaks, so that both answer
/// the same question.
pub fn verdicts(first: &dyn Run, second: &dyn Run) -> [(Promise, State); 2] {
    let breaks = [broken(first, second), broken(second, first)];
    let so_far = |run: &dyn Run, promises: &[Promise]| {
        let mut promises = promises.iter().copied();
        promises.find(|promise| run.verdict(*promise).state == State::Broken)
    };
    let so_far = [so_far(first, &breaks[0]), so_far(second, &breaks[1])];
    let is_tested = |promise: &Promise| first.foreseen(*promise).state != State::Unknown;
    let common = (so_far.iter().flatten())
        .chain(breaks.iter().flatten())
        .copied()
        .chain(featured_promises(first.scenario()))
        .chain(Promise::all().filter(is_tested))
        .next()
        .unwrap_or(Promise::ReadYourWrites);
    [(first, so_far[0]), (second, so_far[1])].map(|(run, own)| {
        let promise = own.unwrap_or(common);
        (promise, run.verdict(promise).state)
    })
}

/// The promises that a run ever breaks. Those that the other run keeps come first, then those that the story is told
/// for, and then the weakest, whose violation says most.
fn broken(run: &dyn Run, other: &dyn Run) -> Vec<Promise> {
    let mut promises: Vec<Promise> = first_relevant_violations(run)
        .map(|it| it.promise)
        .collect();
    sort_by_key(&mut promises, |promise| {
        let in_both = other.foreseen(*promise).state == State::Broken;
        let mut own = featured_promises(run.scenario()).chain(featured_promises(other.scenario()));
        let rank = 2 * u64::from(in_both) + u64::from(!own.any(|it| it == *promise));
        (rank, promise.number() as u64)
    });
    promises
}
