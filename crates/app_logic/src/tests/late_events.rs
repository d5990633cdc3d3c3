//! Event handlers, timers and workers act late and out of order, while the visitor goes on clicking.

use std::assert_matches;

use playback::violations::violation_time;
use playground::payment::PaymentResult;
use playground::{Mode, Parameter};
use replication::promise::Violation;
use replication::scenario::presets::presets;
use replication::trace::fingerprint;
use scene::stage::ButtonAction;
use test_support::{exceeds, try_all};

use super::sequences::{do_anything, pick};
use super::visitor::Visitor;
use crate::edit::playground::Click;
use crate::store::{Intent, OpenRun, StopReason};

/// What a view has made for one run.
enum Pending {
    /// The handler of “Why?”: the index of a violation, and the violation that the visitor saw.
    Why(usize, Violation),
    /// The handler of a button on the stage.
    Button(ButtonAction),
    /// A timer that will use the scenario that it has captured.
    Timer(serde_json::Value),
    /// A worker's result for the run.
    Reply(Option<PaymentResult>),
}

/// All that a click must leave as it is.
fn snapshot(run: &OpenRun) -> (u64, String) {
    (
        run.now().0,
        run.with_run(|run, _| fingerprint(run.records())),
    )
}

#[test]
fn nothing_of_an_older_run_reaches_the_open_one() {
    let (presets, mut delivered, mut dropped) = (presets(), 0, 0);
    try_all(100, |_, random| {
        let (mut visitor, mut queue) = (Visitor::new(), Vec::new());
        for _ in 0..10 {
            let run = visitor.store.run.clone();
            let why =
                run.with_run(|run, _| run.violations().iter().cloned().enumerate().next_back());
            queue.extend(why.map(|(index, violation)| run.tag(Pending::Why(index, violation))));
            let press = pick(random, &visitor.stage().buttons()).action;
            queue.extend(
                [
                    Pending::Button(press),
                    Pending::Timer(run.scenario.document.clone()),
                    Pending::Reply(PaymentResult::from_run(visitor.value().run().as_ref())),
                ]
                .map(|pending| run.tag(pending)),
            );
            if random.percent(60) {
                let before = snapshot(&run);
                do_anything(&mut visitor, random, &presets);
                assert!(visitor.store.generation == run.generation || snapshot(&run) == before);
            }
            for _ in 0..3 {
                let (tagged, run) = (
                    queue.swap_remove(random.below(queue.len() as u32) as usize),
                    visitor.store.run.clone(),
                );
                let Some(pending) = run.accept(&tagged) else {
                    dropped += 1;
                    continue;
                };
                delivered += 1;
                match pending {
                    Pending::Why(index, seen) => {
                        run.seek(run.with_run(|run, _| violation_time(run, *index)));
                        visitor.store = visitor.store.after(Intent::Highlight(Some(*index)));
                        run.with_run(|run, _| assert_eq!(run.violations()[*index], *seen));
                    }
                    Pending::Button(press) => _ = visitor.press(*press),
                    Pending::Timer(document) => {
                        run.with_run(|run, _| assert_eq!(run.scenario().document, *document))
                    }
                    Pending::Reply(result) => assert_eq!(visitor.result(), *result),
                }
                assert_eq!(visitor.value().scenario(), *visitor.store.scenario);
                assert_ne!(visitor.headline(), "");
            }
        }
    });
    assert!(
        exceeds(delivered, 200) && exceeds(dropped, 200),
        "{delivered}, {dropped}"
    );
}

#[test]
fn under_a_slider_a_film_plays_on_to_its_result_and_a_picture_stays_at_rest() {
    for parameter in Parameter::ALL {
        let mut visitor = Visitor::new();
        let branches = visitor
            .click(Click::Mode(Mode::Leaderless))
            .store
            .branches
            .count();
        for position in [3, 2, 1] {
            let cursor = visitor.store.run.now().after_us(2_000);
            visitor.store.run.seek(cursor);
            visitor.click(Click::Slide(parameter, position));
            assert!(visitor.store.playback.is_playing());
            assert!(parameter != Parameter::Read || visitor.store.run.now() == cursor);
        }
        assert_eq!(visitor.store.branches.count(), branches + 1);
        assert_matches!(
            visitor.finish().store.playback.stop_reason(),
            Some(StopReason::Result | StopReason::Violation)
        );
        assert!(!visitor.click(Click::Slide(parameter, 3)).store.can_pause());
    }
}
