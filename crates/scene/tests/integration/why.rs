//! The steps and the small diagram of each violation.

use std::collections::BTreeSet;
use std::fs;

use expect_test::expect;
use replication::primitives::time::SimTime;
use replication::promise::{Promise, Violation};
use replication::root_cause::Reruns;
use replication::scenario::Scenario;
use replication::trace::Kind;
use scene::shapes::geometry::Rect;
use scene::{Walkthrough, walkthrough};

use crate::common::reading::texts;
use crate::common::{self, Watched, interactions, shipped};

/// How many violations of one promise are looked at in each run.
const CASES_MAX: usize = 12;

/// The known figures, with their files' names.
pub fn figures() -> Vec<(String, Scenario)> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../figures");
    let read = |path: std::path::PathBuf| {
        let text = fs::read_to_string(&path).expect("a text");
        let scenario = if text_form::is_text_form(&text) {
            text_form::read(&text).expect("a figure").scenario
        } else {
            Scenario::from_bytes(text.as_bytes()).expect("a scenario")
        };
        (
            path.file_name().expect("a name").display().to_string(),
            scenario,
        )
    };
    test_support::files(folder).into_iter().map(read).collect()
}

/// A run that is known to its end.
pub fn whole(scenario: Scenario) -> Watched {
    let mut watched = Watched::of(scenario);
    watched.run.seek(SimTime(u64::MAX));
    watched.index.update(watched.run.as_ref());
    watched
}

/// Calls `check` for the violations of all stories, figures and scripts, and of some busy systems.
fn for_each(mut check: impl FnMut(&str, &Watched, &Violation, &Walkthrough)) {
    let busy = [false, true].map(|leaderless| common::busy(leaderless, 7, 4));
    let written = [common::MANAGED, common::QUORUM, &busy[0], &busy[1]].map(|json| {
        let scenario = Scenario::from_bytes(json.as_bytes()).expect("a scenario");
        (scenario.title.clone(), scenario)
    });
    // Some promises are only watched on request.
    let mut watching = shipped();
    watching.retain_mut(|(name, story)| {
        let own: Vec<Promise> = Promise::all().filter(|it| it.story() == name).collect();
        *story = story.with("/watch", serde_json::json!(own)).expect("valid");
        own.iter().any(|promise| !promise.is_standard())
    });
    let all = [
        shipped(),
        watching,
        figures(),
        interactions(),
        written.to_vec(),
    ];
    for (name, scenario) in all.into_iter().flatten() {
        let (watched, mut reruns) = (whole(scenario), Reruns::default());
        for promise in Promise::all() {
            let cases = watched.run().violations().iter();
            for violation in cases.filter(|it| it.promise == promise).take(CASES_MAX) {
                let cause = reruns.root_cause(watched.run(), violation);
                let told = walkthrough(watched.run(), &watched.index, violation, &cause);
                let name = format!("{name}, {promise:?} at {}", violation.at.0);
                check(&name, &watched, violation, &told);
            }
        }
    }
}

#[test]
fn each_violation_has_steps_and_each_step_has_its_mark() {
    let mut promises = BTreeSet::new();
    for_each(|name, _, violation, told| {
        promises.insert(violation.promise);
        let harms = told.steps.iter().filter(|step| step.is_violation);
        assert_eq!(harms.count(), 1, "{name}");
        let words = told.sketch.labels_at(u64::MAX);
        let mut numbers = texts(&words, "ordinal");
        numbers.dedup();
        let wanted = (1..=told.steps.len()).map(|number| number.to_string());
        assert!(wanted.eq(numbers), "{name}");
        let marks = told
            .sketch
            .texts
            .iter()
            .filter(|it| it.shape.class.contains("ordinal"));
        assert!(marks.is_sorted_by_key(|mark| mark.at_us), "{name}");
    });
    assert_eq!(promises.len(), Promise::COUNT);
}

#[test]
fn each_arrow_is_a_message_between_its_lanes() {
    for_each(|name, watched, _, told| {
        let (sketch, records) = (&told.sketch, watched.run().records());
        let y = |place| sketch.lanes.iter().find(|it| it.place == place).unwrap().y;
        for arrow in &sketch.arrows {
            let (from, to) = match records[arrow.seq.index()].kind {
                Kind::Sent { from, to, .. } => (from, to),
                Kind::Invoked { op, .. } if watched.run().scenario().handover(op).is_some() => {
                    continue;
                }
                _ => panic!("{name}: {arrow:?}"),
            };
            // It begins and ends at the edge of a lane or of a bar.
            let is_at = |end: f64, place| (end - y(place)).abs() <= 11.0;
            let window = sketch.axis.window();
            assert!(
                is_at(arrow.from.y, from) || !window.contains(arrow.during.from_us),
                "{name}"
            );
            assert!(arrow.from.x <= arrow.to.x, "{name}");
            assert!(
                arrow.lost || is_at(arrow.to.y, to) || !window.contains(arrow.during.to_us),
                "{name}"
            );
            let mut fates = records.iter().filter(|it| it.cause == Some(arrow.seq));
            let is_end = |kind| {
                matches!(
                    kind,
                    Kind::Delivered | Kind::Undelivered | Kind::Lost { .. } | Kind::Dropped
                )
            };
            if let Some(fate) = fates.find(|it| is_end(it.kind)) {
                assert_eq!(!arrow.lost, fate.kind == Kind::Delivered, "{name}");
            }
        }
    });
}

#[test]
fn nothing_leaves_the_box_and_no_text_covers_another() {
    for_each(|name, _, _, told| {
        let sketch = &told.sketch;
        let room = Rect::new(0.0, 0.0, sketch.width, sketch.height);
        let mut ends = sketch.arrows.iter().flat_map(|it| [it.from, it.to]);
        assert!(ends.all(|end| room.grown(-4.0).contains(end)), "{name}");
        let texts = sketch.labels_at(u64::MAX);
        let texts: Vec<Rect> = texts.iter().filter_map(|it| it.bounds()).collect();
        for (place, text) in texts.iter().enumerate() {
            assert!(room.contains_rect(*text), "{name}: {text:?}");
            let covers = |other: &Rect| other.grown(-1.0).overlaps(text.grown(-1.0));
            assert!(!texts[..place].iter().any(covers), "{name}: {text:?}");
        }
    });
}

/// The monitors know from the trace up to the violation how late a message will be. The steps know it from its arrival.
#[test]
fn a_message_is_as_late_as_the_monitor_says() {
    let mut compared = 0;
    for_each(|name, _, violation, told| {
        for due in violation.sentence.split("would arrive ").skip(1) {
            let late: Vec<&str> = due.split(' ').take(2).collect();
            let late = format!("{} too late.", late.join(" "));
            let says = told.steps.iter().any(|step| step.text.ends_with(&late));
            assert!(says, "{name}: {}\n{:?}", violation.sentence, told.steps);
            compared += 1;
        }
    });
    assert!(compared > 100, "{compared}");
}

#[test]
fn the_steps_of_some_stories() {
    let mut said = String::new();
    for (name, scenario) in shipped() {
        let chosen = [
            "answer-before-question",
            "double-transfer",
            "exercise-cart",
            "exercise-crash",
            "hint-expires",
            "quorum-overlap",
            "split-brain",
        ];
        if chosen.contains(&name.as_str()) {
            let watched = whole(scenario);
            let number = run_index::featured_violation(watched.run()).expect("it breaks a promise");
            let violation = &watched.run().violations()[number];
            said += &format!("{name}: {}\n", violation.promise.title());
            let cause = Reruns::default().root_cause(watched.run(), violation);
            for step in walkthrough(watched.run(), &watched.index, violation, &cause).steps {
                said += &format!(
                    "{} {}\n",
                    if step.is_violation { '!' } else { '-' },
                    step.text
                );
            }
        }
    }
    expect![[r#"
        answer-before-question: Consistent prefix
        - Bob sees “When do we leave?”, from L.
        - Bob writes “At five.”.
        - F2 answers Carol with question = nothing.
        ! Carol sees “At five.”, from L.
        - F2 gets “When do we leave?”, 111 ms too late.
        double-transfer: Read your writes
        - Alice hears “done” for $40.
        ! F2 answers Alice with $100.
        - F2 gets $40, 67 ms too late.
        exercise-cart: Conflicting writes survive
        - Mia hears “done” for cart + milk.
        - Ben hears “done” for cart + bread.
        ! London keeps cart + bread, and drops cart + milk.
        - Tokyo gets cart + milk, 525 ms too late.
        exercise-crash: Acknowledged writes survive
        - L stores “paid”.
        - Alice hears “done” for “paid”.
        - L crashes.
        ! F2 becomes leader without “paid”.
        hint-expires: Monotonic reads
        - C crashes.
        - Postman sees “Oak Avenue”, from A.
        - D drops “Oak Avenue”, which it kept for C.
        - A crashes.
        ! C answers Postman with “Elm Street”.
        quorum-overlap: Monotonic reads
        - Bob sees $21, from A.
        ! B and C answer Bob with $20.
        - C gets $21, 8.7 ms too late.
        - B gets $21, 230 ms too late.
        split-brain: One leader at a time
        - L is cut off from F1, F2 and Bob.
        - F2 becomes leader.
        - F2 says “done” for “Bob”.
        ! L, the old leader, says “done” for “Alice”.
    "#]]
    .assert_eq(&said);
}

#[test]
fn a_write_that_was_not_flushed_was_only_in_memory() {
    for (wait, expected) in [
        ("", "A had “x: 1” (#1) only in memory."),
        ("wait 2 seconds\n", "A had stored “x: 1” (#1)."),
    ] {
        let text = format!(
            "leader A followers B\nset /protocol/flush_ms = 1000\nAnn writes x = 1 reaching nobody\n{wait}A crashes\nwait"
        );
        let scenario = text_form::read(&text).expect("a story").scenario;
        let watched = Watched::of(scenario).at_ms(60_000);
        let (run, violation) = (watched.run(), &watched.run().violations()[0]);
        let cause = Reruns::default().root_cause(run, violation);
        let words = narration::explain_root_cause(run, &watched.index, violation, &cause);
        assert!(
            words.culprits.iter().any(|fault| fault.contains(expected)),
            "{words:?}"
        );
    }
}
