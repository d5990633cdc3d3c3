//! The one change that a broken promise offers at once.
//!
//! The whole search takes seconds, and is one click further ([`crate::fixes`]). This takes the first change that theory
//! suggests, that keeps the promise in this run and in a few others, and that breaks no other promise here.

use std::sync::Arc;

use replication::engine::time::SimTime;
use replication::fixes::{self, Fix};
use replication::promise::{Promise, State};
use replication::run::{self, Run};
use replication::scenario::Scenario;

/// Under how many other seeds a change is tried.
const SEEDS: u64 = 24;
/// How many events all runs may have together. The page stands still meanwhile.
const EVENTS: usize = 300_000;

/// The change to offer for a promise that `broken` breaks. `None` if none helps, or if the runs are too long to tell.
pub fn best_fix(scenario: &Scenario, broken: &dyn Run, promise: Promise) -> Option<Fix> {
    broken.ended()?;
    let each = broken.records().len();
    let mut left = EVENTS;
    let mut whole = |changed: &Arc<Scenario>, seed| {
        left = left.checked_sub(each)?;
        let mut run = run::open(Arc::clone(changed), seed);
        run.seek(SimTime(u64::MAX));
        Some(run)
    };
    let is_broken = |run: &dyn Run, promise| run.foreseen(promise).state == State::Broken;
    'fixes: for fix in fixes::candidates(scenario, promise) {
        let changed = Arc::new(fix.applied_to(scenario).ok()?);
        let own = whole(&changed, broken.seed())?;
        let is_new = |other| is_broken(own.as_ref(), other) && !is_broken(broken, other);
        let is_kept = matches!(own.foreseen(promise).state, State::Kept | State::AtRisk);
        if !is_kept || Promise::ALL.into_iter().any(is_new) {
            continue;
        }
        for seed in 0..SEEDS {
            if is_broken(whole(&changed, seed)?.as_ref(), promise) {
                continue 'fixes;
            }
        }
        return Some(fix);
    }
    None
}

#[cfg(test)]
mod tests {
    use replication::fixes::{Finding, Search};

    use super::*;
    use crate::shipped;

    fn offered(story: &str, promise: Promise) -> Option<Fix> {
        let scenario = shipped::one(story);
        let mut run = run::open(Arc::clone(&scenario), scenario.seed);
        run.seek(SimTime(u64::MAX));
        best_fix(&scenario, run.as_ref(), promise)
    }

    #[test]
    fn the_whole_search_finds_nothing_better_than_the_offered_fix() {
        let stories = [
            ("double-transfer", Promise::ReadYourWrites),
            ("vanishing-comment", Promise::MonotonicReads),
            ("answer-before-question", Promise::ConsistentPrefix),
            ("leader-crash-async", Promise::NoAckedWriteLost),
            ("quorum-no-overlap", Promise::ReadYourWrites),
        ];
        for (story, promise) in stories {
            let fix = offered(story, promise).expect(story);
            let scenario = shipped::one(story);
            let mut search = Search::new(&scenario, scenario.seed, promise);
            while let Some(task) = search.next_task() {
                search.take(task.run());
            }
            let tried = search.tried();
            let same = tried.iter().find(|tried| tried.fix.id == fix.id);
            let finding = same.map(|tried| tried.finding);
            let best = tried.iter().map(|tried| tried.finding).min();
            assert_eq!(finding, best, "{story}: {}", fix.name);
            assert!(best <= Some(Finding::Unproven));
        }
    }

    #[test]
    fn a_run_that_is_not_known_to_its_end_gets_no_offer() {
        let scenario = shipped::one("double-transfer");
        let run = run::open(Arc::clone(&scenario), scenario.seed);
        let fix = best_fix(&scenario, run.as_ref(), Promise::ReadYourWrites);
        assert_eq!(fix, None);
    }
}
