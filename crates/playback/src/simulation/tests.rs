use std::sync::Arc;

use narration::compare;
use replication::promise::{Promise, State};
use replication::run;
use replication::trace::Kind;
use scene::timeline::hop_us;
use serde_json::json;
use test_support::shipped;

use super::*;
use crate::state::StopReason;
use crate::violations::Adjacent;

fn open(time_ms: u64) -> Simulation {
    let scenario = shipped::one("double-transfer");
    let shorter = scenario.with("/limits/time_ms", json!(time_ms));
    let scenario = Arc::new(shorter.expect("a run may be short"));
    Simulation::new(run::open(scenario.clone(), scenario.seed))
}

/// A wall clock that stands still, so that simulating ahead never runs out of budget.
const FROZEN_CLOCK: &dyn Fn() -> f64 = &|| 0.0;

#[test]
fn two_runs_share_a_cursor_and_end_with_the_longer_one() {
    let first = open(20);
    let second = open(40);
    first.set_second_run(Some(&second));
    assert!(!first.is_simulated_until(SimTime(u64::MAX)));
    first.simulate_ahead(FROZEN_CLOCK);
    assert!(first.is_simulated_until(SimTime(u64::MAX)));
    first.seek(SimTime(30_000));
    assert!(first.cached().end_reason().is_some() && first.end_reason().is_none());
    assert_eq!(first.now(), SimTime(30_000));
    assert_eq!(second.now(), first.now());
    first.seek(SimTime(u64::MAX));
    assert!(first.end_reason().is_some());
    assert!(first.length_us() >= 40_000);
}

/// A simulation of `story`, and one of the story with a setting changed. The latter is the former's aligned second run.
fn aligned_pair(
    story: &str,
    pointer: &str,
    value: serde_json::Value,
) -> Option<(Simulation, Simulation)> {
    let scenario = shipped::one(story);
    let changed = Arc::new(scenario.with(pointer, value).ok()?);
    let first = Simulation::new(run::open(scenario.clone(), scenario.seed));
    let second = Simulation::new(run::open(changed.clone(), changed.seed));
    first.set_second_run(Some(&second));
    assert!(!first.align(), "nothing is simulated yet");
    first.simulate_ahead(FROZEN_CLOCK);
    assert!(first.align() && !first.align());
    Some((first, second))
}

fn paired_with_sync_mode(story: &str) -> Option<(Simulation, Simulation)> {
    aligned_pair(story, "/protocol/ack", json!({ "mode": "sync" }))
}

fn verdicts(simulation: &Simulation) -> [(Promise, State); 2] {
    let both = simulation.with_run(|first, _| {
        simulation.with_second_run(|second, _| compare::verdicts(first, second))
    });
    both.expect("there are two runs")
}

#[test]
fn at_a_violation_the_aligned_second_run_shows_the_same_read() {
    let (first, second) = paired_with_sync_mode("double-transfer").expect("it has a leader");
    let promise = Promise::ReadYourWrites;
    assert_eq!(verdicts(&first), [(promise, State::Unknown); 2]);
    assert_eq!(
        first.advance(SimTime(u64::MAX)),
        Some(StopReason::Violation)
    );
    let read = |run: &dyn Run, _: &SceneIndex| {
        let mut now = run.records().iter().filter(|record| record.at == run.now());
        now.find_map(|record| match record.kind {
            Kind::Saw { op, .. } => Some(op),
            _ => None,
        })
    };
    assert!(first.with_run(read).is_some());
    assert_eq!(first.with_run(read), second.with_run(read));
    assert_eq!(first.now(), first.with_run(|run, _| run.now()));
    assert!(second.now() > first.now());
    assert_eq!(
        verdicts(&first),
        [(promise, State::Broken), (promise, State::Kept)]
    );
}

#[test]
fn aligned_runs_show_the_same_crash_at_once() {
    let semi_sync = json!({ "mode": "semi_sync", "k": 1, "timeout_ms": 1000 });
    let (first, second) =
        aligned_pair("leader-crash-async", "/protocol/ack", semi_sync).expect("a pair");
    let crash = |run: &dyn Run, _: &SceneIndex| {
        let mut records = run.records().iter();
        records.find_map(|record| matches!(record.kind, Kind::Crashed { .. }).then_some(record.at))
    };
    first.seek(first.with_run(crash).expect("the leader crashes"));
    assert_eq!(Some(second.now()), second.with_run(crash));
}

#[test]
fn cursor_reaches_each_violation_of_an_aligned_second_run_and_the_end() {
    let mut pairs = 0;
    let mut stops = 0;
    for (story, _) in shipped::all() {
        let Some((story_run, simulation)) = paired_with_sync_mode(&story) else {
            continue;
        };
        // Swap the runs, so that the second run is the one with violations.
        story_run.set_second_run(None);
        simulation.set_second_run(Some(&story_run));
        assert!(simulation.align());
        pairs += 1;
        let mut after = SimTime::ZERO;
        while let Some(at) = story_run.next_violation_stop(after) {
            simulation.seek(simulation.to_cursor_time(at));
            assert_eq!(story_run.now(), at, "{story}");
            after = at;
            stops += 1;
        }
        let first_hop = story_run.with_run(|run, _| {
            let mut records = run.records().iter();
            records.find_map(|record| {
                Some(record.at..record.at.after_us(hop_us(record, run.scenario())?))
            })
        });
        let screen_ms =
            |at| simulation.with_pacing(|pacing| pacing.screen_ms(simulation.to_cursor_time(at)));
        if let Some(hop) = first_hop {
            assert!(screen_ms(hop.end) - screen_ms(hop.start) > 400.0, "{story}");
        }
        simulation.seek(SimTime(simulation.length_us()));
        assert!(simulation.end_reason().is_some(), "{story}");
    }
    assert!(pairs > 10 && stops > 10, "{pairs} pairs, {stops} stops");
}

#[test]
fn stepping_back_through_aligned_runs_undoes_stepping_forward() {
    let (first, _second) = paired_with_sync_mode("double-transfer").expect("it has a leader");
    let mut before = first.now();
    while let Some(to) = first.next_event(before) {
        first.seek(to);
        assert_eq!((first.now(), first.previous_event()), (to, before));
        before = to;
    }
    assert!(before > SimTime::ZERO);
}

#[test]
fn advance_stops_at_the_first_violation() {
    let simulation = open(60_000);
    simulation.simulate_ahead(FROZEN_CLOCK);
    let violation = simulation.next_violation_stop(SimTime::ZERO);
    let violation = violation.expect("a promise is broken in this story");
    assert_eq!(simulation.advance(SimTime(violation.0 - 1)), None);
    let stopped = simulation.advance(SimTime(violation.0 + 5000));
    assert_eq!(stopped, Some(StopReason::Violation));
    assert_eq!(simulation.now(), violation);
    assert_eq!(
        simulation
            .next_violation_time()
            .filter(|at| *at <= violation),
        None
    );
}

#[test]
fn stepping_goes_from_event_to_event_until_the_end() {
    let simulation = open(60_000);
    let mut stops = vec![simulation.now()];
    while let Some(to) = simulation.next_step_time() {
        assert!(to > stops[stops.len() - 1]);
        simulation.seek(to);
        stops.push(to);
    }
    assert!(stops.len() > 5 && simulation.end_reason().is_some());
    simulation.seek(stops[3]);
    assert_eq!(simulation.previous_event(), stops[2]);
}

#[test]
fn lecture_stops_lead_from_the_start_and_back() {
    let simulation = open(60_000);
    simulation.simulate_ahead(FROZEN_CLOCK);
    let Adjacent { previous, next } = simulation.adjacent_lecture_stops();
    assert_eq!(previous, None);
    simulation.seek(next.expect("something happens"));
    let previous = simulation.adjacent_lecture_stops().previous;
    assert_eq!(previous, Some(SimTime::ZERO));
}
