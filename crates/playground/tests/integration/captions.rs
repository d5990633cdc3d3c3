//! Tests that the caption is true of its frame.

use playback::simulation::Simulation;
use playback::violations::violation_at_cursor;
use scene::Caption;

use super::*;

pub(super) fn watch(round: &Scenario, at: SimTime) -> Simulation {
    let simulation = Simulation::of(run::open(Arc::new(round.clone()), round.seed));
    simulation.simulate_ahead(&|| 0.0);
    simulation.seek(at);
    simulation
}

/// The caption, with the violation at the cursor lit.
pub(super) fn said(simulation: &Simulation) -> Caption {
    simulation.with(|run, _| {
        let lit = violation_at_cursor(run).map(|number| &run.violations()[number]);
        caption(simulation, lit, None)
    })
}

/// What the stage calls a copy at first.
fn called(round: &Scenario, copy: usize) -> String {
    watch(round, SimTime::ZERO)
        .with(|run, index| scene::stage_names(run, index).nodes[copy].clone())
}

#[test]
fn no_copy_is_said_to_lack_a_write_that_it_has() {
    let mut reasons = std::collections::BTreeSet::new();
    let weak = Setup {
        mode: Mode::Leaderless,
        ..Setup::USUAL
    };
    let setups = Mode::ALL.map(|mode| Setup::USUAL.in_mode(mode));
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
            Setup::of(&round),
            round.with("/seed", json!(seed)).expect("a seed"),
        );
        let (run, simulation) = (whole(&round), watch(&round, ROUND_START));
        for (number, violation) in run.violations().iter().enumerate() {
            if violation.promise != Promise::ReadYourWrites {
                continue;
            }
            simulation.seek(violation_time(run.as_ref(), number));
            let text = said(&simulation).text;
            let (_, copy) = scene::stale_answers(run.as_ref(), violation)
                .next()
                .expect("a copy");
            let (has_it, shows_old) = simulation.with(|run, _| {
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
