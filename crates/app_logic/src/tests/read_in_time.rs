//! Tests that each sentence of a shipped story is shown long enough to be read at the story's speed, and that none is
//! skipped.

use std::sync::Arc;

use playback::simulation::Simulation;
use playback::speed::Speed;
use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::{NarrationEvent, Scenario};
use test_support::shipped;

use crate::store::StopReason;

const FRAME_MS: f64 = 16.0;

/// What the page says, and for how long, in milliseconds, if the story continues by itself after each sentence.
fn said(scenario: &Arc<Scenario>) -> Vec<(String, f64)> {
    let simulation = Simulation::new(run::open(scenario.clone(), scenario.seed));
    simulation.simulate_ahead(&|| 0.0);
    let caption = || {
        let caption = simulation.with_run(|run, index| narration::caption(run, index, None));
        format!("{} {}", caption.headline, caption.text)
    };
    let mut said = vec![(caption(), 0.0)];
    let mut stopped = Some(StopReason::Narration);
    loop {
        let now = caption();
        if said.last().is_none_or(|(last, _)| *last != now) {
            said.push((now.clone(), 0.0));
        }
        // The last sentence stays.
        let waits_ms = match stopped {
            Some(StopReason::Narration | StopReason::Violation) => narration::reading_ms(&now),
            _ if simulation.end_reason().is_some() => f64::INFINITY,
            _ => FRAME_MS,
        };
        said.iter_mut().last().unwrap().1 += waits_ms;
        if simulation.end_reason().is_some() {
            return said;
        }
        let now = simulation.now();
        let to = simulation.with_pacing(|pacing| pacing.time_at(pacing.screen_ms(now) + FRAME_MS));
        stopped = simulation.advance(to.max(now.after_us(1)));
    }
}

#[test]
#[ignore = "slow"]
fn none_is_skipped_and_each_stays_as_long_as_it_takes_to_read() {
    let mut sentences = 0;
    let mut wrong = Vec::new();
    for (file, scenario) in shipped::all() {
        let said = said(&scenario);
        let whole = Simulation::new(run::open(scenario.clone(), scenario.seed));
        whole.seek(SimTime(u64::MAX));
        // Lines for events that do not happen here belong to other settings.
        let told = whole.with_run(|run, index| {
            let lines = narration::timed_lines(run, index).into_iter();
            lines.map(|(_, say)| say.to_owned()).collect::<Vec<_>>()
        });
        let last = scenario
            .narration
            .iter()
            .filter(|line| line.on == NarrationEvent::End);
        for say in told.into_iter().chain(last.map(|line| line.say.clone())) {
            sentences += 1;
            let shown = said.iter().filter(|(text, _)| text.starts_with(&say));
            let shown_ms: f64 = shown.map(|(_, ms)| ms).sum();
            let needed_ms = narration::reading_ms(&say);
            if shown_ms < needed_ms {
                wrong.push(format!("{file}: {shown_ms} ms of {needed_ms}: {say}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(sentences > 250, "{sentences}");
}

#[test]
fn the_opening_story_plays_by_itself_and_its_first_sentence_can_be_read_meanwhile() {
    let scenario = shipped::one("double-transfer");
    let simulation = Simulation::new(run::open(scenario.clone(), scenario.seed));
    simulation.simulate_ahead(&|| 0.0);
    let (at, _) = simulation
        .next_stop(SimTime::ZERO)
        .expect("something to tell");
    let shown_ms = simulation.with_pacing(|pacing| pacing.screen_ms(at));
    assert!(
        shown_ms >= narration::reading_ms(&scenario.narration[0].say),
        "{shown_ms}"
    );
}

#[test]
fn nobody_waits_long_for_the_next_sentence() {
    for (file, scenario) in shipped::all() {
        if scenario.narration.is_empty() {
            continue;
        }
        let simulation = Simulation::new(run::open(scenario.clone(), scenario.seed));
        simulation.simulate_ahead(&|| 0.0);
        while simulation.end_reason().is_none() {
            let rest_ms = simulation
                .screen_ms_to_next_stop()
                .unwrap_or_else(|| panic!("{file}"));
            let real_ms = rest_ms / Speed::NORMAL.raised_to_fit(rest_ms).factor();
            assert!(real_ms <= 20_000.0, "{file}: {real_ms} ms");
            let next = simulation.next_stop(simulation.now());
            simulation.seek(next.map_or(SimTime(u64::MAX), |(at, _)| at));
        }
    }
}
