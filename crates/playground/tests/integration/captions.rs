//! Tests that the caption is true of its frame.

use narration::Caption;
use playback::episode::FinishedOperation;
use playback::simulation::Simulation;
use playback::violations::violation_at_cursor;
use scene::timeline::{Strip, StripSource};

use super::*;

pub(super) fn watch(round: &Scenario, at: SimTime) -> Simulation {
    let simulation = Simulation::new(run::open(Arc::new(round.clone()), round.seed));
    simulation.simulate_ahead(&|| 0.0);
    simulation.seek(at);
    simulation
}

/// The caption, with the violation at the cursor lit.
pub(super) fn said(simulation: &Simulation) -> Caption {
    simulation.with_run(|run, _| {
        let lit = violation_at_cursor(run).map(|number| &run.violations()[number]);
        caption(simulation, lit, None)
    })
}

/// What the stage calls a copy at first.
fn called(round: &Scenario, copy: usize) -> String {
    watch(round, SimTime::ZERO)
        .with_run(|run, index| narration::stage_names(run, index).nodes[copy].clone())
}

#[test]
fn no_copy_is_said_to_lack_a_write_that_it_has() {
    let mut reasons = std::collections::BTreeSet::new();
    let weak = Setup {
        mode: Mode::Leaderless,
        ..Setup::DEFAULT
    };
    let setups = Mode::ALL.map(|mode| Setup::DEFAULT.in_mode(mode));
    // Without this option, a follower of Majority often has a write that it does not show.
    let late_commits = linked("mode=majority&with=(/protocol/repeats_commits:false)")
        .unwrap()
        .scenario();
    let rounds = setups
        .into_iter()
        .chain([weak])
        .map(round)
        .chain([late_commits]);
    for (round, seed) in rounds.flat_map(|it| (0..24).map(move |seed| (it.clone(), seed))) {
        let (setup, round) = (
            Setup::from_scenario(&round),
            round.with("/seed", json!(seed)).expect("a seed"),
        );
        let (run, simulation) = (whole(&round), watch(&round, ROUND_START));
        for (number, violation) in run.violations().iter().enumerate() {
            if violation.promise != Promise::ReadYourWrites {
                continue;
            }
            simulation.seek(violation_time(run.as_ref(), number));
            let text = said(&simulation).text;
            let (_, copy) = run_index::stale_answers(run.as_ref(), violation)
                .next()
                .expect("a copy");
            let (has_it, shows_old) = simulation.with_run(|run, _| {
                let (node, seen) = (
                    &run.nodes()[usize::from(copy.0)],
                    run.records()[violation.at.index()].kind,
                );
                let Kind::Saw { held, .. } = seen else {
                    panic!("a read")
                };
                let mut entries = node.logs.iter().flat_map(|log| &log.tail);
                (
                    entries.any(|it| it.write > held.write),
                    node.held[0] == held,
                )
            });
            let reason = text
                .trim_start_matches(&called(&round, copy.0.into()))
                .to_owned();
            let lacks = reason.contains("did not have") || reason.starts_with("No copy");
            assert_eq!(lacks, shows_old && !has_it, "{setup:?} {seed}: {text}");
            reasons.insert(reason);
        }
    }
    assert!(reasons.len() >= 3, "{reasons:?}");
}

#[test]
fn a_copy_is_amber_from_the_moment_that_the_writer_hears_done() {
    let simulation = watch(&opening(), ROUND_START);
    let episode = simulation.episode().unwrap();
    let done =
        simulation.with_run(|run, _| FinishedOperation::find(run, episode.write).unwrap().end);
    let amber = |at, has_verdicts| {
        simulation.seek(at);
        let stage = simulation.with_run(|run, index| {
            if has_verdicts {
                scene::stage(run, index, 930.0, 370.0, None)
            } else {
                scene::stage::stage_without_verdicts(run, index, (930.0, 370.0), None)
            }
        });
        let is_amber = |shape: &scene::Shape| shape.class.contains("v-stale");
        let actors = stage
            .actors()
            .filter(|actor| actor.shapes.iter().any(is_amber));
        Vec::from_iter(actors.map(|actor| (actor.name.clone(), actor.aria.contains("stale"))))
    };
    let (first, second) = (("F1".to_owned(), true), ("F2".to_owned(), true));
    assert_eq!(amber(SimTime(done.0 - 1), true), []);
    assert_eq!(amber(done, true), [first.clone(), second.clone()]);
    assert_eq!(
        amber(episode.end, true),
        [first, second, ("Alice".to_owned(), false)]
    );
    assert_eq!(amber(episode.end, false), []);
}

#[test]
fn a_film_has_bob_only_if_he_has_a_part_and_its_time_line_begins_at_the_payment() {
    for (parameters, has_bob) in [
        ("mode=async", false),
        ("mode=multi-leader&whatif=network-splits", false),
        ("whatif=two-pay", true),
        ("whatif=two-reads", true),
        ("do=(client:Bob,write:(balance:25),during:write)", true),
    ] {
        let round = linked(&format!("v=4&{parameters}")).unwrap().scenario();
        let simulation = watch(&round, SimTime(6_000_000));
        let end = SimTime(simulation.length_us());
        simulation.with_pacing(|pacing| {
            simulation.with_run(|run, index| {
                let source = StripSource {
                    runs: &[(run, index)],
                    pacing,
                    end,
                    is_shown: &|_, _| true,
                };
                let strip = Strip::around(&source, ROUND_START, (850.0, 50.0));
                let shown = [
                    scene::stage(run, index, 930.0, 370.0, None).clients.len() == 2,
                    strip.lanes.len() == 2,
                    scene::text_alternative(run, index).concat().contains("Bob"),
                ];
                assert_eq!(shown, [has_bob; 3], "{parameters}");
                let first = &strip.lanes[0].bars[0];
                assert_ne!(first.label, "writes $100", "{parameters}");
                assert_eq!(
                    strip.scale.time_at(pacing, 0.0),
                    strip.scale.time_at(pacing, first.left),
                    "{parameters}"
                );
            });
        });
    }
}
