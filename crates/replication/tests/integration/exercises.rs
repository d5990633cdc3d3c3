//! The verdict on an exercise does not depend on the luck of its own runs, and nothing gets around its locks.

use std::assert_matches;
use std::sync::Arc;

use replication::fixes::{Attempt, AttemptOutcome, Refutation, sample, solve, trial};
use replication::primitives::time::SimTime;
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
    assert_matches!(lucky.refutation(), Some(Refutation::MoreRuns { .. }));
    let run = trial(&scenario, lucky.example().expect("a run"));
    assert!(run.of(Promise::ReadYourWrites).violations > 0);
}

#[test]
fn more_jitter_finds_a_rare_failure_but_counts_only_if_the_answer_survives_it() {
    let lowest = reading_after(1_200, json!({ "/reads/policy": "leader" }))
        .with("/goal/least", json!(["/clients/0/does/2/wait_ms"]));
    let lucky = attempt(&Arc::new(lowest.expect("valid")));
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

/// W is 2 of 5, and R is asked for. The file has no answer.
fn locked(locks: Json) -> Arc<Scenario> {
    let goal = json!({ "stale_reads": 0, "seeds": 3, "least": ["/protocol/r"], "locked": locks });
    changed(LOWEST_R, &[("/goal", goal)])
}

/// The locked places that these changes give another value.
fn locks_broken(exercise: &Scenario, changes: Json) -> Vec<String> {
    let changes = Vec::from_iter(changes.as_object().expect("an object").clone());
    let tried = exercise.with_throughout(&changes).expect("valid");
    Attempt::for_exercise(exercise, &Arc::new(tried), None)
        .locked()
        .to_vec()
}

#[test]
fn a_try_that_changes_a_locked_setting_has_no_outcome_and_says_what_it_was() {
    let exercise = locked(json!(["/protocol/w"]));
    let late = json!({ "set": { "/protocol/w": 5 } });
    let cheat = Arc::new(exercise.with_intervention(SimTime(9), late).expect("valid"));
    assert_eq!(attempt(&cheat).outcome(), Some(AttemptOutcome::Reached));
    let mut refused = Attempt::for_exercise(&exercise, &cheat, None);
    refused.run_all();
    assert_eq!((refused.outcome(), refused.sample().len()), (None, 3));
    assert_eq!(refused.locked(), ["/protocol/w"]);
    let tried = [("/protocol/r", 1), ("/protocol/w", 5)];
    assert_eq!(
        refused.settings(),
        tried.map(|(at, it)| (at.to_owned(), json!(it)))
    );
    let right = Arc::new(exercise.with("/protocol/r", json!(4)).expect("valid"));
    assert_eq!(
        Attempt::for_exercise(&exercise, &right, None).finish(),
        Some(AttemptOutcome::Reached)
    );
}

#[test]
fn nothing_gets_around_a_lock() {
    for exercise in [json!(true), json!(["/protocol/w"])].map(locked) {
        for changes in [
            json!({ "/protocol/w": 5, "/knobs": ["/protocol/w"] }),
            json!({ "/protocol": { "kind": "leaderless", "nodes": 5 } }),
            json!({ "/protocol": { "kind": "single_leader" } }),
            json!({ "/preset": "cassandra" }),
            json!({ "/goal/locked": false }),
            json!({ "/goal/least": [] }),
            json!({ "/script": [{ "at_ms": 0, "set": { "/protocol/w": 5 } }] }),
            json!({ "/script": [{ "at_ms": 0, "crash": "A" }] }),
            json!({ "/clients/0/random/writes_per_s": 0.1 }),
            json!({ "/limits/time_ms": 10 }),
        ] {
            assert_ne!(
                locks_broken(&exercise, changes.clone()),
                [""; 0],
                "{changes}"
            );
        }
    }
}

#[test]
fn a_lock_holds_what_would_overrule_it() {
    for (lock, other, value) in [
        ("/protocol/nodes", "/protocol/copies", json!(2)),
        ("/protocol/copies", "/protocol/nodes", json!(2)),
        (
            "/protocol/w",
            "/protocol/write_quorum",
            json!("each_region"),
        ),
    ] {
        let (exercise, change) = (locked(json!([lock])), json!({ other: value }));
        assert_eq!(locks_broken(&exercise, change.clone()), [other]);
        let as_knob = exercise.with("/knobs", json!([other])).expect("valid");
        assert_eq!(locks_broken(&as_knob, change), [""; 0]);
    }
}

#[test]
fn the_nearest_pointer_decides_what_is_locked() {
    let jitter = json!({ "/network/jitter": 1, "/protocol/r": 2 });
    for (locks, broken) in [
        (json!(true), &["/network/jitter"][..]),
        (json!(["/network", "/protocol"]), &["/network/jitter"]),
        (json!(["/protocol/r"]), &["/protocol/r"]),
        (json!(["/protocol/w"]), &[]),
        (json!(false), &[]),
    ] {
        assert_eq!(
            locks_broken(&locked(locks.clone()), jitter.clone()),
            broken,
            "{locks}"
        );
    }
}

#[test]
fn what_changes_no_run_breaks_no_lock() {
    let same = json!({
        "/title": "Mine", "/story": "", "/seed": 9, "/script": [], "/network/jitter": 4.0,
        "/protocol/copies": 5, "/protocol/quorum": "strict", "/reads": {},
    });
    assert_eq!(locks_broken(&locked(json!(true)), same), [""; 0]);
    let script = json!([{ "at_ms": 500, "set": { "/protocol/r": 2 } }]);
    let exercise = locked(json!(true)).with("/script", script).expect("valid");
    assert_eq!(
        locks_broken(&exercise, json!({ "/protocol/r": 4 })),
        [""; 0]
    );
}

#[test]
fn a_solution_is_found_among_the_open_settings_or_there_is_none() {
    let exercise = locked(json!(true));
    assert_eq!(
        solve(&exercise),
        Ok(vec![("/protocol/r".to_owned(), json!(4))])
    );
    let changes = [
        ("/goal/least", json!([])),
        ("/knobs", json!(["/protocol/repair"])),
    ];
    let unsolved = solve(&exercise.with_all(changes).expect("valid")).expect_err("R stays 1");
    assert_eq!(unsolved.open, ["/protocol/repair"]);
    assert!(unsolved.is_complete && unsolved.tried > 0, "{unsolved:?}");
}

#[test]
#[ignore = "slow"]
fn a_solution_between_the_steps_of_a_scale_is_as_low_as_it_can_be() {
    let wait = "/clients/0/does/2/wait_ms";
    let goal = json!({ "keep": ["read_your_writes"], "seeds": 1, "least": [wait], "locked": true });
    let changes = [
        ("/goal", goal),
        ("/knobs", json!([])),
        ("/network/jitter", json!(1)),
    ];
    let exercise = reading_after(0, json!({}))
        .with_all(changes)
        .expect("valid");
    let solution = solve(&exercise).expect("Alice can wait");
    let solved = Arc::new(exercise.with_throughout(&solution).expect("valid"));
    assert_eq!(
        attempt(&solved).outcome(),
        Some(AttemptOutcome::Reached),
        "{solution:?}"
    );
}

#[test]
fn without_an_answer_a_rare_failure_counts_if_other_settings_survive_it() {
    let lucky = reading_after(1_200, json!({}));
    let why = attempt(&lucky).refutation();
    assert!(
        matches!(why, Some(Refutation::OtherTiming { .. })),
        "{why:?}"
    );
    let no_better = lucky.with("/knobs", json!(["/protocol/ack/unclean"]));
    let no_better = Arc::new(no_better.expect("valid"));
    let best = attempt(&no_better);
    assert_eq!(
        (best.outcome(), best.flaw()),
        (Some(AttemptOutcome::Reached), why)
    );
}

#[test]
#[ignore = "slow"]
fn a_read_that_passes_by_an_isolated_primary_solves_nothing() {
    let exercise = changed(include_str!("../exercises/isolated-primary.json"), &[]);
    let solution = solve(&exercise).expect("writes can wait for a follower");
    // Waiting for every follower is safe too, but then writes never resume.
    let majority = ("/protocol/ack/mode".to_owned(), json!("quorum"));
    assert!(solution.contains(&majority), "{solution:?}");
}
