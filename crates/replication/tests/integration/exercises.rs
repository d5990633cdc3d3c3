//! The verdict on an exercise does not depend on the luck of its own runs.

use std::sync::Arc;

use replication::fixes::{Attempt, AttemptOutcome, Refutation, sample, trial};
use replication::promise::Promise;
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

fn changed(text: &str, changes: &[(&str, Json)]) -> Arc<Scenario> {
    let scenario = Scenario::from_bytes(text.as_bytes()).expect("valid");
    Arc::new(scenario.with_all(changes.to_vec()).expect("valid"))
}

fn attempt(scenario: &Arc<Scenario>) -> Attempt {
    let mut attempt = Attempt::new(scenario, None);
    attempt.run_all();
    attempt
}

const LOWEST_R: &str = include_str!("../exercises/lowest-r.json");

#[test]
fn quorums_that_only_touch_are_refused_with_a_run_that_shows_it() {
    let scenario = changed(LOWEST_R, &[("/protocol/r", json!(3))]);
    let touching = attempt(&scenario);
    assert_eq!(touching.sample().stale_reads(), (0, None));
    let why = touching.refutation();
    assert!(
        matches!(
            why,
            Some(Refutation::NoOverlap {
                w: 2,
                r: 3,
                n: 5,
                ..
            })
        ),
        "{why:?}"
    );
    let seed = touching.example().expect("a run");
    assert!(sample(&scenario, seed..seed + 1).stale_reads().0 > 0);
    let right = attempt(&changed(LOWEST_R, &[("/protocol/r", json!(4))]));
    assert_eq!(right.outcome(), Some(AttemptOutcome::Reached));
}

/// Without jitter no run can show that a quorum is too small.
#[test]
fn only_the_lowest_r_that_overlaps_solves_it() {
    let clients = json!([{ "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["x"] }] }]);
    let goals = [
        json!({ "stale_reads": 0 }),
        json!({ "keep": ["read_your_writes"] }),
    ];
    for (mut goal, n, w, jitter) in [(0, 3, 1, 1), (0, 5, 2, 4), (0, 9, 5, 2), (1, 4, 2, 1)]
        .map(|(goal, n, w, jitter)| (goals[goal].clone(), n, w, jitter))
    {
        goal["seeds"] = json!(1);
        goal["least"] = json!(["/protocol/r"]);
        goal["answer"] = json!({});
        for r in n - w..=(n - w + 2).min(n) {
            let changes = [
                (
                    "/protocol",
                    json!({ "kind": "leaderless", "nodes": n, "w": w, "r": r }),
                ),
                ("/network/jitter", json!(jitter)),
                ("/clients", clients.clone()),
                ("/goal", goal.clone()),
            ];
            let outcome = attempt(&changed(LOWEST_R, &changes)).outcome();
            let is_right = match outcome {
                Some(AttemptOutcome::Stale { .. } | AttemptOutcome::Broken { .. }) => w + r <= n,
                Some(AttemptOutcome::Reached) => w + r == n + 1,
                Some(AttemptOutcome::CouldBeLower(_)) => w + r > n + 1,
                _ => false,
            };
            assert!(is_right, "N = {n}, W = {w}, R = {r}: {outcome:?}");
        }
    }
}

/// Alice reads from any replica, this long after her write.
fn reading_after(wait_ms: u64, answer: Json) -> Arc<Scenario> {
    let changes = [
        ("/clients/0/does/2/wait_ms", json!(wait_ms)),
        ("/network/replication_lag_ms", json!(100)),
        ("/limits/time_ms", json!(2_500)),
        ("/goal/seeds", json!(3)),
        ("/goal/answer", answer),
    ];
    changed(
        include_str!("../../../../scenarios/exercise-balance.json"),
        &changes,
    )
}

#[test]
fn further_runs_find_what_the_first_ones_miss() {
    let scenario = reading_after(300, json!({ "/reads/policy": "leader" }));
    let lucky = attempt(&scenario);
    assert_eq!(lucky.sample().broken(Promise::ReadYourWrites), 0);
    assert!(matches!(
        lucky.refutation(),
        Some(Refutation::MoreRuns { .. })
    ));
    let run = trial(&scenario, lucky.example().expect("a run"));
    assert!(run.of(Promise::ReadYourWrites).violations > 0);
}

#[test]
fn more_jitter_finds_a_rare_failure_but_counts_only_if_the_answer_survives_it() {
    let lucky = attempt(&reading_after(1_200, json!({ "/reads/policy": "leader" })));
    let why = lucky.refutation();
    assert!(
        matches!(why, Some(Refutation::MoreJitter { .. })),
        "{why:?}"
    );
    assert_eq!(lucky.example(), None);
    let waiting = reading_after(1_200, json!({ "/clients/0/does/2/wait_ms": 1_200 }));
    assert_eq!(attempt(&waiting).outcome(), Some(AttemptOutcome::Reached));
}

#[test]
fn reads_that_get_no_answer_are_not_fresh() {
    let changes = [
        ("/protocol/r", json!(5)),
        ("/script", json!([{ "at_ms": 0, "crash": "A" }])),
    ];
    let outcome = attempt(&changed(LOWEST_R, &changes)).outcome();
    assert!(
        matches!(outcome, Some(AttemptOutcome::Untested(_))),
        "{outcome:?}"
    );
}

#[test]
fn if_some_stale_reads_are_allowed_their_average_counts() {
    let with = |most: u32| {
        let goal = json!({ "stale_reads": most, "seeds": 10, "answer": {} });
        let scenario = reading_after(0, json!({})).with("/goal", goal);
        Arc::new(scenario.expect("valid"))
    };
    let (stale, _) = sample(&with(0), 0..2_000).stale_reads();
    let in_ten = stale.div_ceil(200);
    assert!(in_ten > 1, "{stale}");
    assert_eq!(
        attempt(&with(in_ten)).outcome(),
        Some(AttemptOutcome::Reached)
    );
    let outcome = attempt(&with(in_ten - 1)).outcome();
    assert!(
        matches!(outcome, Some(AttemptOutcome::Stale { .. })),
        "{outcome:?}"
    );
}
