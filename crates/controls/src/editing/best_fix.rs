//! The one change that a broken promise offers at once.
//!
//! The whole search takes seconds, and is one click further ([`crate::searches::fixes`]). This asks the same judge,
//! with a small budget.

use std::sync::Arc;

use replication::fixes::{self, Fix, RealSystem};
use replication::guarantees::is_guaranteed;
use replication::primitives::ids::ClientId;
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::Kind;

/// The change to offer for a promise that `broken` breaks. `None` if none helps, or if the runs are too long to tell.
pub fn best_fix(scenario: &Scenario, broken: &dyn Run, promise: PromiseId) -> Option<Fix> {
    broken.ended()?;
    guaranteed_fix(scenario, broken, promise).or_else(|| {
        fixes::first_advice(
            broken.scenario(),
            broken.seed(),
            promise,
            broken.records().len() as u64,
        )
    })
}

/// The playground calls a fix luck unless theory guarantees it. Such a fix needs no trials, if somebody still gets an answer.
fn guaranteed_fix(scenario: &Scenario, broken: &dyn Run, promise: PromiseId) -> Option<Fix> {
    let reader = last_reader(broken).filter(|_| scene::is_round(scenario))?;
    let system = RealSystem::of(scenario).keeping(promise);
    let answers = |changed| {
        let mut run = run::open(Arc::new(changed), broken.seed());
        run.seek(SimTime(u64::MAX));
        last_reader(run.as_ref()).is_some()
    };
    fixes::candidates_in(broken, promise)
        .into_iter()
        .find(|fix| {
            system.lacking(fix).is_none()
                && fix
                    .applied_to(scenario)
                    .is_ok_and(|it| is_guaranteed(&it, promise, reader) && answers(it))
        })
}

fn last_reader(run: &dyn Run) -> Option<ClientId> {
    run.records()
        .iter()
        .rev()
        .find_map(|record| match record.kind {
            Kind::Saw { op, .. } => Some(op.client),
            _ => None,
        })
}

#[cfg(test)]
mod tests {
    use replication::fixes::{Finding, FixSearch};
    use replication::promise::Promise;

    use super::*;
    use crate::tests::shipped;

    fn offered(story: &str, promise: Promise) -> Option<Fix> {
        let scenario = shipped::one(story);
        let mut run = run::open(Arc::clone(&scenario), scenario.seed);
        run.seek(SimTime(u64::MAX));
        best_fix(&scenario, run.as_ref(), promise.into())
    }

    #[test]
    fn a_promise_that_only_some_stories_watch_has_an_offer_too() {
        let offers = [
            (PromiseId::AtMostOnce, "idempotency_key"),
            (PromiseId::NoStaleRefill, "refill_from_leader"),
            (PromiseId::WritesResume, "reconnect"),
        ];
        for (promise, id) in offers {
            let watched =
                shipped::one(promise.story()).with("/watch", serde_json::json!([promise]));
            let scenario = Arc::new(watched.unwrap());
            let mut run = run::open(scenario.clone(), scenario.seed);
            run.seek(SimTime(u64::MAX));
            let fix = best_fix(&scenario, run.as_ref(), promise);
            assert_eq!(fix.map(|fix| fix.id).as_deref(), Some(id));
        }
    }

    #[test]
    fn large_runs_have_an_offer_and_a_rare_race_with_a_fault_is_none() {
        let id = |story| offered(story, Promise::ReadYourWrites).map(|fix| fix.id);
        assert!(id("quorum-no-overlap").is_some());
        assert_ne!(id("exercise-shop").as_deref(), Some("session_token"));
    }

    #[test]
    #[ignore = "slow"]
    fn the_whole_search_finds_nothing_better_than_the_offered_fix() {
        let stories = [
            ("double-transfer", Promise::ReadYourWrites),
            ("vanishing-comment", Promise::MonotonicReads),
            ("answer-before-question", Promise::ConsistentPrefix),
            ("leader-crash-async", Promise::NoAckedWriteLost),
            ("quorum-no-overlap", Promise::ReadYourWrites),
        ];
        for (story, promise) in trials::sweep(stories) {
            let fix = offered(story, promise).expect(story);
            let scenario = shipped::one(story);
            let mut search = FixSearch::new(&scenario, scenario.seed, promise);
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
    #[ignore = "it takes minutes"]
    fn weekly_no_story_offers_a_fix_that_the_whole_search_calls_luck() {
        let mut lucky = Vec::new();
        for (story, scenario) in shipped::all() {
            let mut search = FixSearch::new(&scenario, scenario.seed, Promise::ReadYourWrites);
            for promise in scenario.expect.broken.iter().copied() {
                let Some(fix) = offered(&story, promise) else {
                    println!("{story}, {}: no offer", promise.name());
                    continue;
                };
                search.turn_to(promise);
                let finding = loop {
                    let tried = search.tried();
                    let same = tried.iter().find(|tried| tried.fix.id == fix.id);
                    let finding = same.map(|tried| tried.finding);
                    // These two can change as more runs come in.
                    let is_open = |it| matches!(it, Finding::Unproven | Finding::Untested);
                    match search.next_task() {
                        Some(task) if finding.is_none_or(is_open) => {
                            search.take(task.run());
                        }
                        _ => break finding,
                    }
                };
                if finding.is_none_or(|finding| finding > Finding::Unproven) {
                    lucky.push(format!("{story}, {}: {}", promise.name(), fix.name));
                }
            }
        }
        assert_eq!(lucky, [""; 0]);
    }

    #[test]
    fn a_run_that_is_not_known_to_its_end_gets_no_offer() {
        let scenario = shipped::one("double-transfer");
        let run = run::open(Arc::clone(&scenario), scenario.seed);
        let fix = best_fix(&scenario, run.as_ref(), PromiseId::ReadYourWrites);
        assert_eq!(fix, None);
    }
}
