use std::cell::Cell;

use replication::scenario::NarrationEvent;
use serde_json::{Value as Json, json};
use test_support::shipped;

use super::*;
use app_logic::edit::story::without_narration;

fn cached(name: &str) -> CachedRun {
    let scenario = shipped::one(name);
    CachedRun::new(run::open(scenario.clone(), scenario.seed))
}

/// A wall clock that advances by a millisecond on each call.
fn clock() -> impl Fn() -> f64 {
    let now_ms = Cell::new(0.0);
    move || {
        now_ms.set(now_ms.get() + 1.0);
        now_ms.get()
    }
}

#[test]
fn simulating_ahead_makes_progress_without_moving_the_cursor() {
    let mut cached = cached("double-transfer");
    cached.seek(SimTime(1000));
    let now_ms = clock();
    let mut calls = 0;
    while cached.run.ended().is_none() {
        let before = cached.simulated_until;
        cached.simulate_ahead(1.0, &now_ms);
        assert!(
            cached.simulated_until > before && cached.is_simulated_until(cached.simulated_until)
        );
        assert!(cached.run.ended().is_some() || !cached.is_simulated_until(SimTime(u64::MAX)));
        assert_eq!(cached.run.now(), SimTime(1000));
        calls += 1;
    }
    assert!(calls > 1, "{calls}");
    assert!(cached.end_reason().is_none());
}

#[test]
fn simulating_ahead_finds_future_violations() {
    let mut cached = cached("double-transfer");
    assert_eq!(cached.next_violation_stop(SimTime::ZERO), None);
    assert!(cached.summary().is_none());
    cached.simulate_ahead(f64::INFINITY, &clock());
    let at = cached
        .next_violation_stop(SimTime::ZERO)
        .expect("a promise is broken in this story");
    assert!(cached.next_violation_stop(at).is_none_or(|next| next > at));
    let violated = run_index::first_violations(cached.run.as_ref())
        .next()
        .unwrap()
        .promise;
    assert!(cached.tests_promise(violated));
    assert!(cached.summary().is_some());
    assert_eq!(cached.run.now(), SimTime::ZERO);
}

#[test]
fn markers_are_cached_until_the_run_is_simulated_further() {
    let mut cached = cached("double-transfer");
    let first = cached.markers();
    assert!(Rc::ptr_eq(&first, &cached.markers()));
    cached.simulate_ahead(f64::INFINITY, &clock());
    let all = cached.markers();
    assert!(all.len() > first.len());
    cached.seek(SimTime(5000));
    assert!(Rc::ptr_eq(&all, &cached.markers()));
}

/// The narration of the story `name` after one setting is edited.
fn narration_after_edit(name: &str, pointer: &str, value: impl Into<Json>) -> Vec<String> {
    narration_after_edits(name, &[(pointer, value.into())])
}

fn narration_after_edits(name: &str, changes: &[(&str, Json)]) -> Vec<String> {
    let mut cached = cached(name);
    cached.seek(SimTime(u64::MAX));
    let scenario = cached.run.scenario().clone();
    let changed = without_narration(&scenario)
        .and_then(|without_narration| without_narration.with_all(changes.iter().cloned()));
    let changed = Arc::new(changed.expect("the setting is allowed"));
    let mut cached = CachedRun::replacing(
        &Rc::new(cached.into()),
        run::open(changed.clone(), scenario.seed),
    );
    cached.seek(SimTime(u64::MAX));
    if cached.needs_luck_check() {
        let lines = narration::all_lines(cached.run.as_ref(), &cached.index);
        let end = lines.last().expect("a story has an end");
        assert!(
            end.starts_with("This run keeps ") && !end.contains("We ran"),
            "{end}"
        );
        let mut attempt = cached.luck_check_job(&changed);
        while let Some(task) = attempt.next_task() {
            attempt.add_result(task.run());
        }
        cached.set_luck_check_results(attempt.sample().clone());
        assert!(!cached.needs_luck_check());
    }
    let lines = narration::all_lines(cached.run.as_ref(), &cached.index);
    lines.into_iter().map(str::to_owned).collect()
}

#[test]
fn narration_of_an_edited_story_says_what_changed() {
    let narration = narration_after_edit("double-transfer", "/reads/policy", "leader");
    assert_eq!(
        narration,
        [
            "What is different now: reads go to the leader.",
            "Now Alice sees $40. Before your change, it was $100.",
            "This run keeps “Read your writes” and 2 other promises. We ran this story 1000 more times with other delays, and the result was the same.",
        ]
    );
}

#[test]
fn edit_that_fails_under_other_seeds_is_reported_as_luck() {
    for (pointer, value) in [
        ("/protocol/ack/mode", json!("quorum")),
        ("/network/replication_lag_ms", json!(80)),
    ] {
        let end = narration_after_edit("double-transfer", pointer, value)
            .pop()
            .unwrap();
        let luck = "This run went well, but that was luck. We ran this story 1000 more times with other delays, and “Read your writes” was broken in ";
        assert!(end.starts_with(luck), "{end}");
    }
}

#[test]
#[ignore = "slow"]
fn edit_that_a_story_recommends_passes_the_luck_check() {
    let mut ends = Vec::new();
    for (name, changes) in [
        ("vanishing-comment", json!({ "/reads/policy": "sticky" })),
        (
            "leader-crash-async",
            json!({ "/protocol/ack/mode": "quorum" }),
        ),
        ("two-titles", json!({ "/protocol/conflicts": "siblings" })),
        (
            "quorum-no-overlap",
            json!({ "/protocol/w": 2, "/protocol/r": 2 }),
        ),
        (
            "quorum-overlap",
            json!({ "/protocol/repair": "write_back" }),
        ),
        ("in-sync-set-of-one", json!({ "/protocol/ack/min": 2 })),
        ("power-cut", json!({ "/protocol/flush_ms": null })),
        (
            "persisted-is-not-visible",
            json!({ "/protocol/ack/when": "applied" }),
        ),
        ("seen-then-gone", json!({ "/protocol/visible": "on_ack" })),
        (
            "failover-manager-loses-a-quorum-write",
            json!({ "/protocol/promotion": "majority" }),
        ),
        ("thirty-seconds", json!({ "/protocol/ack/mode": "quorum" })),
        ("trap-two-writes", json!({ "/protocol/versions": "dotted" })),
    ] {
        let changes = changes.as_object().unwrap().iter();
        let changes: Vec<_> = changes
            .map(|(pointer, value)| (&**pointer, value.clone()))
            .collect();
        ends.push((name, narration_after_edits(name, &changes).pop().unwrap()));
    }
    ends.retain(|(_, end)| !end.contains("the result was the same"));
    assert!(ends.is_empty(), "{ends:#?}");
}

#[test]
fn narration_mentions_a_write_that_is_now_unacknowledged_instead_of_lost() {
    let end = narration_after_edit("leader-crash-async", "/protocol/ack/mode", "quorum").pop();
    let end = end.unwrap();
    assert!(
        end.ends_with("But 1 write is not “done”, so the client must try again."),
        "{end}"
    );
}

#[test]
fn edit_that_affects_no_promise_is_described_by_client_outcomes() {
    let last = |name, pointer, value| narration_after_edit(name, pointer, value).pop();
    assert_eq!(
        last("sync-one-dead-follower", "/protocol/ack/mode", "quorum").as_deref(),
        Some("Now every write is “done”. Before your change, 2 were not.")
    );
    let faster = last("slow-replica", "/protocol/ack/mode", "semi_sync").unwrap_or_default();
    assert!(
        faster.starts_with("Now the longest wait for an answer is "),
        "{faster}"
    );
    // The opening line is never also the last line.
    let same = last("statement-diverges", "/reads/policy", "leader").unwrap_or_default();
    assert!(!same.starts_with("What is different"), "{same}");
}

#[test]
fn narration_describes_an_edit_of_write_visibility() {
    let first = |name, pointer, value| narration_after_edit(name, pointer, value).swap_remove(0);
    assert_eq!(
        first("seen-then-gone", "/protocol/visible", "on_ack"),
        "What is different now: the leader shows a write only when it can say “done”."
    );
    assert_eq!(
        first("persisted-is-not-visible", "/protocol/ack/when", "applied"),
        "What is different now: followers answer the leader only when readers can see the write."
    );
}

#[test]
fn edited_story_keeps_only_the_lines_that_are_still_true() {
    // The leader crashes as before, but the next line is about a loss that no longer happens.
    let narration = narration_after_edit("leader-crash-async", "/reads/policy", "any");
    let original_lines = &shipped::one("leader-crash-async").narration;
    let keeps_line = |on| {
        let line = original_lines.iter().find(|line| line.on == on);
        narration.contains(&line.expect("the story has this line").say)
    };
    assert!(keeps_line(NarrationEvent::Crashed), "{narration:?}");
    assert!(
        !keeps_line(NarrationEvent::End) && !keeps_line(NarrationEvent::Start),
        "{narration:?}"
    );
    // This line is about the session token, which the changed story no longer has.
    let narration = narration_after_edit("session-token", "/reads/policy", "any");
    assert!(
        !narration.iter().any(|say| say.contains("token")),
        "{narration:?}"
    );
}

#[test]
fn edit_from_a_url_is_not_attributed_to_the_user() {
    let story = shipped::one("double-transfer");
    let changed = without_narration(&story)
        .and_then(|without_narration| without_narration.with("/reads/policy", json!("leader")));
    let mut cached = CachedRun::new(run::open(Arc::new(changed.unwrap()), story.seed));
    cached.narrate_changes_from(run::open(story.clone(), story.seed));
    cached.simulate_ahead(f64::INFINITY, &clock());
    assert_eq!(
        narration::all_lines(cached.run.as_ref(), &cached.index),
        [
            "What is different here: reads go to the leader.",
            "Alice sees $40.",
            "This run keeps “Read your writes” and 2 other promises.",
        ]
    );
}

#[test]
fn edited_story_pauses_only_for_promises_that_it_is_about() {
    let edited = |name: &str, changes: &[(&str, Json)]| {
        let story = shipped::one(name);
        let changed = without_narration(&story)
            .and_then(|without_narration| without_narration.with_all(changes.iter().cloned()));
        let mut cached = CachedRun::new(run::open(Arc::new(changed.unwrap()), story.seed));
        cached.simulate_ahead(f64::INFINITY, &clock());
        cached
    };
    let sticky = edited("vanishing-comment", &[("/reads/policy", json!("sticky"))]);
    let mut violations = run_index::first_violations(sticky.run.as_ref());
    assert!(violations.any(|violation| violation.promise == Promise::Linearizable));
    assert!(sticky.next_violation_stop(SimTime::ZERO).is_none());
    // But playback does pause for a violation that the edit causes.
    let async_ack = [("/protocol/ack", json!({ "mode": "async" }))];
    let unsafe_run = edited("leader-crash-quorum", &async_ack);
    assert!(unsafe_run.next_violation_stop(SimTime::ZERO).is_some());
}

#[test]
fn unrelated_story_is_not_treated_as_an_edit() {
    let mut cached = cached("double-transfer");
    cached.seek(SimTime(u64::MAX));
    let other = without_narration(&shipped::one("vanishing-comment")).unwrap();
    let mut cached = CachedRun::replacing(&Rc::new(cached.into()), run::open(Arc::new(other), 1));
    cached.seek(SimTime(u64::MAX));
    assert!(!narration::is_narrated(cached.run.as_ref(), &cached.index));
}
