//! In an exercise with locks, the knobs that can be turned are those that may be turned.

use replication::fixes::Locks;
use replication::primitives::time::SimTime;
use replication::scenario::presets::presets;
use serde_json::{Value as Json, json};

use super::*;
use crate::scenario_changes::presets::apply_with_protocol;
use crate::store::PageState;
use crate::tests::visitor::changed;

fn locked(story: &Scenario, locks: Json) -> Arc<Scenario> {
    let goal = json!({ "stale_reads": 0, "locked": locks });
    Arc::new(story.with("/goal", goal).unwrap())
}

/// The knobs of the whole panel that can be turned, and the names and values of the locked ones.
fn panel(exercise: &Arc<Scenario>) -> (Vec<Knob>, Vec<String>) {
    let run = run::open(exercise.clone(), 1);
    let board = KnobContext::at_cursor(exercise, run.as_ref());
    let mut rest = with_locks(&board, all(&board));
    let (mut open, mut locked) = (Vec::new(), Vec::new());
    while let Some(knob) = rest.pop() {
        if offered(&knob).is_some_and(|(_, changes, _)| !changes.is_empty()) {
            open.push(knob.clone());
        }
        match knob {
            Knob::Choice(choice) => rest.extend(choice.children),
            Knob::Locked(it) => {
                locked.push(format!("{}: {}", it.name, it.value));
                rest.extend(it.children);
            }
            Knob::Group(_, knobs) => rest.extend(knobs),
            _ => {}
        }
    }
    (open, locked)
}

#[test]
fn a_locked_knob_shows_its_value() {
    let exercise = locked(&shipped::one("exercise-quorums"), json!(["/protocol/w"]));
    let mut locked = panel(&exercise).1;
    locked.sort();
    let expected = [
        "Copies for a write (W): 1",
        "Where do writes enter?: Leaderless",
    ];
    assert!(
        expected
            .iter()
            .all(|it| locked.iter().any(|other| other == it)),
        "{locked:?}"
    );
    assert!(
        !locked
            .iter()
            .any(|it| it.contains("(R)") || it.contains("Jitter")),
        "{locked:?}"
    );
}

#[test]
fn an_exercise_offers_only_presets_that_break_no_lock() {
    let (story, presets) = (shipped::one("exercise-quorums"), presets());
    let offered = |locks: Json| {
        let exercise = locked(&story, locks);
        let run = run::open(exercise.clone(), 1);
        let open = unlocked_presets(&KnobContext::at_cursor(&exercise, run.as_ref()), &presets);
        if let Some(locks) = Locks::of(&exercise) {
            for preset in &open {
                let tried = apply_with_protocol(preset, &exercise).unwrap();
                assert_eq!(locks.changed(&exercise, &tried), [""; 0], "{}", preset.id);
            }
        }
        open.len()
    };
    assert_eq!(offered(json!(false)), presets.len());
    assert_eq!(offered(json!(true)), 0);
    let of_its_kind = presets.iter().filter(|it| it.kind == "leaderless").count();
    assert_eq!(offered(json!(["/network/jitter"])), of_its_kind);
    assert!(offered(json!(["/protocol/w"])) < of_its_kind);
}

#[test]
fn if_all_else_is_locked_the_knobs_of_an_exercise_are_open_and_break_no_lock() {
    for (name, story) in shipped::all()
        .into_iter()
        .filter(|(_, it)| it.goal.is_some())
    {
        let exercise = locked(&story, json!(true));
        let locks = Locks::of(&exercise).unwrap();
        let store = PageState::open(exercise.clone(), 1, "".into());
        let open = panel(&exercise).0;
        let open: Vec<_> = open
            .iter()
            .filter_map(offered)
            .filter(|(_, all, _)| all.iter().any(|it| *it != all[0]) || all.len() == 1)
            .collect();
        let ids: Vec<&str> = open.iter().map(|(id, ..)| *id).collect();
        assert_eq!(ids.len(), exercise.knobs.len(), "{name}: {ids:?}");
        for change in open.iter().flat_map(|(_, changes, _)| changes) {
            for now in [SimTime::ZERO, SimTime(400_000)] {
                let tried = changed(&store, now, change).unwrap().scenario.clone();
                assert_eq!(
                    locks.changed(&exercise, &tried),
                    [""; 0],
                    "{name}: {change:?}"
                );
            }
        }
    }
}
