//! A search for fixes, an exercise and the offered fix give the same verdict on a change.

use std::sync::Arc;

use replication::fixes::{Attempt, AttemptOutcome, Finding, FixSearch, first_advice, sample};
use replication::promise::Promise;
use replication::scenario::Scenario;
use serde_json::json;
use test_support::Random;

use super::cures::{PROMISES, incident};
use super::{assert_none, shipped};

fn decided(story: &Arc<Scenario>, promise: Promise) -> FixSearch {
    let mut search = FixSearch::new(story, story.seed, promise);
    while let Some(task) = search.next_task()
        && !(search.is_decided() && search.settled_count() == search.single_count())
    {
        search.add_result(task.run());
    }
    search
}

fn contradictions(name: &str, story: &Arc<Scenario>, promise: Promise) -> Vec<String> {
    let search = decided(story, promise);
    let offered =
        first_advice(story, story.seed, promise, sample(story, 0..1).events()).map(|it| it.id);
    let changes = [
        ("/goal", json!({ "keep": [promise], "seeds": 1 })),
        ("/knobs", json!([])),
    ];
    let exercise = story.with_all(changes).expect("a goal fits any story");
    let mut wrong = Vec::new();
    let all = search.tried();
    // Grading takes seconds, so two fixes stand for each finding.
    let first = all
        .chunk_by(|one, next| one.finding == next.finding)
        .flat_map(|same| same.iter().take(2));
    let chosen = first.chain(
        all.iter()
            .skip(2)
            .filter(|it| offered.as_ref() == Some(&it.fix.id)),
    );
    for tried in chosen.filter(|it| it.finding != Finding::Unproven) {
        let fixed = Arc::new(tried.fix.applied_to(&exercise).expect("it fits"));
        let mut attempt = Attempt::for_exercise(&exercise, &fixed, None);
        attempt.run_all();
        let holds = tried.finding <= Finding::HoldsBut;
        let is_complete =
            holds && search.remark(tried.number).is_none() && search.outage(tried.number).is_none();
        let is_flawless =
            attempt.outcome() == Some(AttemptOutcome::Reached) && attempt.flaw().is_none();
        let is_offered = offered.as_ref() == Some(&tried.fix.id);
        if is_complete && !is_flawless || !holds && (is_flawless || is_offered) {
            wrong.push(format!(
                "{name}, {}, {}: {}; offered: {is_offered}; exercise: {:?}, {:?}",
                promise.name(),
                tried.fix.id,
                search.verdict(tried),
                attempt.outcome(),
                attempt.flaw().map(|it| it.to_string())
            ));
        }
    }
    wrong
}

#[test]
#[ignore = "it grades fixes of every story"]
fn weekly_they_agree_on_the_shipped_stories() {
    let mut wrong = Vec::new();
    for (name, story) in test_support::sweep(shipped()) {
        let asked = story
            .goal
            .iter()
            .flat_map(|goal| &goal.keep)
            .chain(&story.expect.broken);
        if let Some(promise) = asked
            .copied()
            .filter(|it| it.is_standard())
            .find(|it| sample(&story, story.seed..story.seed + 1).broken(*it) > 0)
        {
            wrong.extend(contradictions(&name, &story, promise));
        }
    }
    assert_none(&wrong);
}

#[test]
#[ignore = "slow"]
fn they_agree_on_random_stories() {
    let wrong = test_support::sweep(0..30_u64).flat_map(|number| {
        let promise = PROMISES[number as usize % PROMISES.len()];
        contradictions(
            &number.to_string(),
            &incident(promise, &mut Random::of(number)),
            promise,
        )
    });
    assert_none(&Vec::from_iter(wrong));
}
