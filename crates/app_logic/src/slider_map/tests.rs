//! The map's numbers, when it stays, and what it offers in each story.

use std::sync::Arc;

use playground::{Mode, Parameter, Playground, Setup, opening};
use replication::fixes::Locks;
use replication::survey::{Asked, Surveyor};
use test_support::shipped;

use super::*;
use crate::survey::is_same_design;

const PROMISE: Promise = Promise::ReadYourWrites;

fn round(mode: Mode) -> Scenario {
    Playground::default().in_mode(mode).scenario()
}

fn turned(round: &Scenario, parameter: Parameter, place: u32) -> Scenario {
    Playground::default()
        .with_setup(Setup::from_scenario(round).with_slider(parameter, place))
        .scenario()
}

/// Makes up to this many batches, as a worker does.
fn work(map: &mut SliderMap, batches: usize) {
    for _ in 0..batches {
        let Some(batch) = map.next_batch() else { break };
        let given = crate::survey::run_batch(&batch.document, batch.seeds.clone()).unwrap();
        map.record_batch(&batch, &given, 1.0);
    }
}

#[test]
fn a_field_has_the_numbers_of_a_survey_of_the_round_that_the_sliders_make() {
    let round = round(Mode::Leaderless);
    let mut map = SliderMap::new(&round);
    work(&mut map, 19);
    let field = 6;
    assert_eq!(map.axes.name(field), "W 1, R 1");
    let there = turned(&turned(&round, Parameter::Write, 1), Parameter::Read, 1);
    let mut surveyor = Surveyor::new(&Arc::new(there), Asked::all());
    surveyor.add(0..40);
    let share = &surveyor.survey().promises[0].runs;
    let (hits, runs, seed) = (share.hits, share.tests, share.seeds.seeds()[0]);
    assert_eq!(
        map.findings(PROMISE)[field],
        CellFinding::Broken { hits, runs, seed }
    );
    assert_eq!(map.findings(PROMISE)[0], CellFinding::Kept { runs: 40 });
    // With a single key, nothing can be out of order.
    assert_eq!(
        map.findings(Promise::ConsistentPrefix)[0],
        CellFinding::Untested
    );
}

#[test]
fn all_fields_get_a_few_runs_before_any_gets_many() {
    let mut map = SliderMap::new(&opening());
    work(&mut map, 15);
    assert!(!map.findings(PROMISE).contains(&CellFinding::Waiting));
    assert_eq!(map.progress(), (1 + 14 * FIRST_RUNS, 15 * RUNS_PER_CELL));
}

#[test]
fn another_round_and_the_maps_own_sliders_keep_its_runs_and_other_settings_do_not() {
    for mode in Mode::ALL {
        let first = round(mode);
        let mut map = SliderMap::new(&first);
        work(&mut map, 2);
        let made = map.progress();
        let mut now = turned(
            &first.with("/seed", 7.into()).unwrap(),
            map.axes.column_slider,
            3,
        );
        map.follow(&now);
        if map.axes.has_w() {
            now = turned(&now, Parameter::Write, 3);
            map.follow(&now);
            assert!(map.axes.name(map.current_cell).starts_with("W 3"));
        }
        assert_eq!(map.progress(), made, "{mode:?}");
        assert_eq!(map.is_exact, mode == Mode::Leaderless);
        let jittery = now.with("/network/jitter", 5.into()).unwrap();
        for other in [jittery, turned(&now, Parameter::Copies, 4)] {
            work(&mut map, 1);
            map.follow(&other);
            assert_eq!(map.progress().0, 0, "{mode:?}");
        }
    }
}

#[test]
fn after_any_change_of_the_mode_the_marked_field_is_the_visitors_round() {
    for (from, to) in Mode::ALL
        .iter()
        .flat_map(|from| Mode::ALL.map(|to| (*from, to)))
    {
        let mut map = SliderMap::new(&round(from));
        map.follow(&round(to));
        let marked = map.axes.scenario(map.current_cell).unwrap();
        assert!(is_same_design(&marked, &round(to)), "{from:?} to {to:?}");
    }
}

#[test]
fn a_batch_of_an_earlier_map_is_dropped_and_one_that_is_given_back_comes_again() {
    let mut map = SliderMap::new(&opening());
    let old = map.next_batch().unwrap();
    map.follow(&round(Mode::Leaderless));
    map.record_batch(
        &old,
        &crate::survey::run_batch(&old.document, old.seeds.clone()).unwrap(),
        1.0,
    );
    assert_eq!(map.progress().0, 0);
    let batch = map.next_batch().unwrap();
    map.cancel_batch(&batch);
    assert_eq!(map.next_batch(), Some(batch));
}

#[test]
fn everywhere_the_visitor_starts_on_a_field_and_arrives_at_the_one_that_they_tap() {
    let stories = shipped::all().into_iter();
    let rounds = Mode::ALL.map(|mode| (mode.name().to_owned(), Arc::new(round(mode))));
    for (name, scenario) in stories.chain(rounds) {
        let mut map = SliderMap::new(&scenario);
        assert!(
            map.is_exact && map.axes.scenario(map.current_cell).is_some(),
            "{name}"
        );
        for field in 0..map.cells.len() {
            let Some(there) = map.axes.scenario(field) else {
                continue;
            };
            map.follow(&there);
            assert_eq!(
                (map.first_cell_id, map.current_cell, map.is_exact),
                (0, field, true),
                "{name}"
            );
        }
    }
}

#[test]
fn an_exercise_shows_only_what_the_visitor_has_tried() {
    let mut map = SliderMap::new(&shipped::one("exercise-quorums"));
    let hidden = |map: &SliderMap| {
        let findings = map.findings(PROMISE).into_iter();
        findings.filter(|it| *it == CellFinding::Hidden).count()
    };
    work(&mut map, 3);
    assert_eq!(hidden(&map), 8);
    map.follow(&map.axes.scenario(0).unwrap());
    assert_eq!((hidden(&map), map.progress().1), (7, 2 * RUNS_PER_CELL));
}

#[test]
fn no_field_changes_what_an_exercise_has_locked() {
    for (name, fields) in [("quorums", 9), ("crash", 3), ("balance", 1)] {
        let open = shipped::one(&format!("exercise-{name}"));
        let exercise = open.with("/goal/locked", true.into()).unwrap();
        let (map, locks) = (SliderMap::new(&exercise), Locks::of(&exercise).unwrap());
        assert_eq!(map.cells.len(), fields, "{name}");
        for field in 0..fields {
            let changed = locks.changed(&exercise, &map.axes.scenario(field).unwrap());
            assert!(changed.is_empty(), "{name}: {changed:?}");
        }
    }
}

#[test]
fn a_share_is_never_rounded_to_none_or_to_all() {
    let sign = |hits| {
        CellFinding::Broken {
            hits,
            runs: 1000,
            seed: 0,
        }
        .symbol()
    };
    assert_eq!(
        [4, 5, 994, 995, 1000].map(sign),
        ["<1", "1", "99", ">99", "100"]
    );
}

#[test]
fn a_tick_claims_the_runs_of_the_field_that_has_the_fewest() {
    let kept = |runs| CellFinding::Kept { runs };
    let legend = CellFinding::legend(&[kept(40), CellFinding::Untested, kept(10)]);
    assert_eq!(legend, "✓ means none of 10 runs · – Not tested");
}
