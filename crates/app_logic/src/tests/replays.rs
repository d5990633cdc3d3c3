//! Tests that a click in the playground plays its own consequence.

use narration::{Caption, reading_ms};
use playback::violations::violation_at_cursor;
use playground::{Harm, Mode, Parameter, PlaygroundScene, Remedy, Situation};
use replication::primitives::ids::NodeId;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::Scenario;
use run_index::READ_PROMISES;
use scene::stage::ButtonAction;
use scene::timeline::{Strip, StripSource};
use serde_json::json;
use test_support::shipped;

use super::visitor::{FRAME_MS, Visitor};
use crate::edit::playground::Click;
use crate::edit::rebuild::rebuild;
use crate::links::address::{self, Address};

fn distinct<T: PartialEq>(mut frames: Vec<T>) -> Vec<T> {
    frames.dedup();
    frames
}

#[test]
fn each_cell_sets_off_at_once_and_has_one_sentence_and_twelve_seconds_besides_its_failover() {
    let mut visitor = Visitor::new();
    for (scene, mode) in Situation::ALL
        .map(Situation::scene)
        .into_iter()
        .flat_map(|scene| Mode::ALL.map(|mode| (scene, mode)))
    {
        visitor.click(Click::Activity(scene, mode));
        assert_eq!(visitor.texts(&["waited"])[0], "0 ms", "{scene:?} {mode:?}");
        let frames = visitor.play(Visitor::headline);
        let (length_ms, said) = (frames.len() as f64 * FRAME_MS, distinct(frames));
        println!(
            "{scene:?} {mode:?}: {length_ms} ms, {:?}",
            visitor.caption()
        );
        let steps = visitor
            .store
            .run
            .with_run(|run, _| run_index::FailoverStep::all(run).len());
        // After a failover, one more sentence says what Alice does then.
        let sentences_max = if steps == 0 { 1 } else { steps + 2 };
        let length_ms_max = 12_000.0 + 2_600.0 * steps as f64;
        assert!(
            said.len() <= sentences_max
                && (reading_ms(&said[0])..length_ms_max).contains(&length_ms),
            "{scene:?} {mode:?}: {said:?} in {length_ms} ms"
        );
        assert!(visitor.headline() != said[0] && !visitor.store.can_pause());
    }
}

#[test]
fn the_slots_of_sync_fill_while_the_leader_holds_the_write() {
    let mut visitor = Visitor::new();
    visitor.click(Click::Mode(Mode::Sync));
    assert_eq!(visitor.texts(&["waited-before"]), ["Async: 53 ms"]);
    let frames = visitor.play(|visitor| {
        [["slot-name", "filled"], ["value", "withheld"]]
            .map(|classes| visitor.texts(&classes).join(" "))
    });
    assert_eq!(
        distinct(frames),
        [
            ["", ""],
            ["", "$40"],
            ["L", "$40"],
            ["L F1", "$40"],
            ["L F1 F2", ""]
        ]
    );
    assert_eq!(visitor.headline(), "Now Alice sees $40.");
}

#[test]
fn what_a_crashed_leader_has_not_delivered_dies_visibly_and_semi_sync_is_the_cure() {
    for click in [
        Click::Activity(PlaygroundScene::LeaderCrashes, Mode::Async),
        Click::of_entries(&playground::opening(), &[json!({ "crash": "L" })]),
    ] {
        let mut visitor = Visitor::new();
        visitor.click(click).finish();
        assert_eq!(visitor.headline(), "Alice’s payment is lost for good.");
        assert_eq!(visitor.texts(&["undelivered"]), ["$40"; 2]);
        let names = visitor.texts(&["name"]);
        assert!(
            names[0] == "Old leader" && names.iter().any(|name| name == "New leader"),
            "{names:?}"
        );
        assert_eq!(
            visitor.offer(Harm::LostWrite),
            Some(Remedy::Mode(Mode::SemiSync))
        );
        assert_eq!(
            visitor
                .click(Click::Mode(Mode::SemiSync))
                .finish()
                .headline(),
            "Alice’s payment is safe."
        );
    }
    assert_eq!(
        Visitor::new()
            .press(ButtonAction::Cut(NodeId(0), Some(NodeId(2))))
            .texts(&["undelivered"]),
        ["$40"]
    );
}

#[test]
fn a_slider_holds_the_result_and_the_caption_says_what_has_changed() {
    let mut visitor = Visitor::new();
    for place in [1, 0] {
        let Caption { headline, text } = visitor
            .click(Click::Slide(Parameter::Lag, place))
            .measure()
            .caption();
        assert_eq!(
            [headline, text],
            [
                "Now Alice sees $40.",
                "Before your change, it was $100. None of 100 runs went wrong."
            ]
        );
    }
    assert_eq!(
        visitor.click(Click::Slide(Parameter::Lag, 9)).headline(),
        "Alice’s payment is missing."
    );
    assert_eq!(visitor.store.branches.count(), 2);
}

#[test]
fn a_lamp_plays_its_violation_and_the_offered_fix_cures_it() {
    for (promise, said) in READ_PROMISES.into_iter().zip([
        [
            "Alice’s payment is missing.",
            "Follower 2 did not have the write yet.",
        ],
        [
            "For Bob, time runs backwards.",
            "Follower 2 did not have the write yet.",
        ],
        [
            "Carol sees only the answer.",
            "It overtook the question on the way to Follower 2. This case is arranged: the write is held up on purpose.",
        ],
    ]) {
        let mut visitor = Visitor::new();
        let Caption { headline, text } = visitor
            .click(Click::ShowViolation(promise, Mode::Async))
            .finish()
            .caption();
        assert_eq!([headline, text], said);
        if promise == Promise::MonotonicReads {
            assert_eq!(visitor.texts(&["tag"]), ["first: newer", "then: older"]);
        }
        let fix = visitor.offered_fix(promise);
        visitor
            .click(Click::Try(visitor.value().with_fix(&fix).unwrap()))
            .finish();
        assert!(
            visitor.result().unwrap().is_guaranteed,
            "{}: {:?}",
            fix.name,
            visitor.result()
        );
    }
}

#[test]
fn the_strip_has_the_same_write_and_read_before_and_after() {
    let mut visitor = Visitor::new();
    visitor.click(Click::Mode(Mode::Sync));
    let cached = visitor.store.run.cached();
    let baseline = visitor.store.run.baseline().expect("a run before");
    let (replay, earlier) = (cached.episode.expect("a replay"), baseline.cached.borrow());
    let strip = |at| {
        visitor
            .store
            .run
            .with_pacing(|pacing| {
                let runs = &[
                    (cached.run.as_ref(), &cached.index),
                    (earlier.run.as_ref(), &earlier.index),
                ];
                let source = StripSource {
                    runs,
                    pacing,
                    end: SimTime(36_000_000),
                    is_shown: &|_, _| true,
                };
                Strip::before_and_after(
                    &source,
                    [replay.write, replay.last_read?],
                    baseline
                        .labels
                        .map(|labels| [labels.current, labels.baseline])?,
                    at,
                    (900.0, 100.0),
                )
            })
            .expect("a strip")
    };
    assert_eq!(strip(replay.start).lanes[0].bars[1].label, "reads …");
    let lanes = strip(replay.end).lanes;
    let labels = lanes
        .iter()
        .map(|lane| [&*lane.name, &lane.bars[0].label, &lane.bars[1].label]);
    assert_eq!(
        Vec::from_iter(labels),
        [
            ["Sync", "writes $40 · 588 ms", "reads $40"],
            ["Async", "53 ms", "reads $100 ✗"]
        ]
    );
    let [sync, not_sync] = [0, 1].map(|lane| lanes[lane].bars[0].right - lanes[lane].bars[0].left);
    assert!((sync / not_sync - 588.0 / 53.0).abs() < 0.2);
}

#[test]
fn a_figure_that_is_cured_lights_no_stronger_promise() {
    let mut visitor = Visitor::of(Scenario::clone(&shipped::one("vanishing-comment")));
    let sticky = |story: &Scenario| story.with("/reads/policy", json!("sticky"));
    visitor.enter(rebuild(&visitor.store, &sticky).expect("a valid policy"));
    let mut headlines = Vec::new();
    while let Some(at) = visitor.store.run.next_violation_time() {
        visitor.store.run.seek(at);
        visitor.store.run.with_run(|run, index| {
            assert!(
                violation_at_cursor(run).is_none()
                    && narration::headline_violation(run, index).is_none()
            );
            headlines.push(narration::caption(run, index, None).headline);
        });
    }
    let cured = "This time, Alice’s read keeps “Monotonic reads”.";
    assert!(headlines.iter().any(|said| said == cured), "{headlines:?}");
}

#[test]
fn a_split_shows_the_fallback_and_ends_on_the_cut_and_the_discarded_write() {
    let mut visitor = Visitor::new();
    visitor.click(Click::Activity(
        PlaygroundScene::NetworkSplits,
        Mode::SemiSync,
    ));
    let frames = visitor.play(|visitor| visitor.caption().text);
    let shown = frames
        .iter()
        .filter(|text| text.contains("stops waiting"))
        .count();
    assert!(shown as f64 * FRAME_MS >= 1000.0, "{shown} frames");
    assert_eq!(visitor.texts(&["undelivered"]), ["$40"]);
    assert_eq!(visitor.texts(&["tag"]), ["was cut: $40 discarded"]);
}

#[test]
fn if_the_first_votes_decide_the_follower_that_discards_the_payment_is_shown() {
    let link = "playground?mode=semi-sync&n=5&whatif=leader-crashes&with=(/protocol/waits_for_votes:false)";
    let value = crate::links::address::Address::read(link)
        .unwrap()
        .to_playground()
        .unwrap();
    let mut visitor = Visitor::new();
    visitor
        .click(Click::Try(value.with_worst_seed(&Default::default())))
        .finish();
    assert_eq!(visitor.headline(), "Alice’s payment is lost for good.");
    let tags = visitor.texts(&["tag"]);
    assert!(
        tags.iter().any(|tag| tag.ends_with("4 discards $40")),
        "{tags:?}"
    );
}

#[test]
fn after_the_visitors_own_fault_no_situation_is_lit_and_an_unanswered_read_is_not_called_safe() {
    let link = "playground?v=2&mode=leaderless&n=2&w=1\
        &do=!((cut:F2,during:write,wait_us:328485),(crash:F1,during:read,wait_us:23052))";
    let opened = address::open(&Address::read(link).unwrap(), playground::OPENING).unwrap();
    let mut visitor = Visitor::new();
    visitor.click(Click::Try(opened.playground.unwrap()));
    assert_eq!(visitor.finish().headline(), "Alice can’t read.");
    assert_eq!(visitor.store.status().unwrap().selected_situation, None);
}
