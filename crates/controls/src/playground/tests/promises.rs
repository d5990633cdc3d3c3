//! Tests of what each mode promises, and of the chat that breaks consistent prefix.

use replication::primitives::ids::ClientId;

use super::*;
use crate::playback::violations::lit_here;

const PREFIX: PromiseId = PromiseId::ConsistentPrefix;

fn chat_in(setup: Setup) -> Scenario {
    let chat = case(&opening(), PREFIX).expect("a case").round;
    setup.applied_to(&chat).expect("every setup is valid")
}

/// The promises that are broken under any of so many seeds, each with its victim.
fn broken_in(round: &Scenario, seeds: u64) -> Vec<(PromiseId, ClientId)> {
    let (round, mut broken) = (Arc::new(round.clone()), Vec::new());
    for seed in 0..seeds {
        let mut run = run::open(Arc::clone(&round), seed);
        run.seek(SimTime(u64::MAX));
        let own = run
            .all_violations()
            .iter()
            .filter(|violation| ALWAYS.contains(&violation.promise));
        broken.extend(own.filter_map(|violation| {
            Some((
                violation.promise,
                run.records()[violation.at.index()].kind.client()?,
            ))
        }));
    }
    broken
}

#[test]
fn with_a_lag_of_5_ms_every_mode_keeps_its_reads_right_over_500_seeds() {
    for mode in Mode::ALL {
        let quick = Setup {
            lag_ms: 5,
            ..usual().in_mode(mode)
        };
        assert_eq!(broken_in(&round(quick), 500), [], "{mode:?}");
    }
}

#[test]
fn what_is_called_guaranteed_is_never_broken() {
    let mut violations = 0;
    for (mode, n) in Mode::ALL
        .into_iter()
        .flat_map(|mode| [2, 3, 4].map(|n| (mode, n)))
    {
        let setup = usual().turned(Parameter::Copies, n).in_mode(mode);
        let policies = ["any", "nearest", "leader", "sticky", "session_token"];
        for round in [round(setup), chat_in(setup)] {
            for round in policies
                .iter()
                .filter_map(|policy| round.with("/reads/policy", json!(policy)).ok())
            {
                for (promise, victim) in broken_in(&round, 20) {
                    assert!(
                        !is_guaranteed(&round, promise, victim),
                        "{setup:?} {promise:?} {:?}",
                        round.settings.reads
                    );
                    violations += 1;
                }
            }
        }
    }
    assert!(violations > 100, "{violations}");
}

#[test]
fn the_answer_overtakes_the_question_in_each_mode_that_allows_it() {
    for setup in setups() {
        let Some(chat) = case(&round(setup), PREFIX) else {
            assert!(why_kept(setup.mode, PREFIX).is_some(), "{setup:?}");
            continue;
        };
        let run = whole(&chat.round);
        let watched = watch(
            &chat.round,
            moment_of(
                run.as_ref(),
                first_of(run.as_ref(), PREFIX).expect("it is broken"),
            ),
        );
        let said = said(&watched);
        assert_eq!(said.headline, "Carol sees only the answer.");
        watched.with(|run, index| {
            let lit = lit_here(run).map(|number| &run.all_violations()[number]);
            let stage = scene::stage(run, index, 1200.0, 600.0, lit);
            let names = scene::stage_names(run, index);
            let blamed = stage
                .nodes
                .iter()
                .zip(&names.nodes)
                .find(|(_, name)| said.text.ends_with(&format!(" {name}.")));
            let (blamed, _) = blamed.expect("the caption names a copy");
            assert!(blamed.class.contains("bad"), "{setup:?}");
            assert!(
                blamed.aria.contains("shows no question") && blamed.aria.contains("At 5."),
                "{}",
                blamed.aria
            );
        });
    }
}

#[test]
fn in_the_chat_bob_answers_at_every_place_of_every_slider() {
    for (mode, dial) in Mode::ALL
        .into_iter()
        .flat_map(|mode| Parameter::ALL.map(|dial| (mode, dial)))
    {
        let (setup, chat) = (usual().in_mode(mode), chat_in(usual().in_mode(mode)));
        let [first, _, last] = setup.places(dial);
        for setup in (first..=last).map(|place| setup.turned(dial, place)) {
            let moved = setup.applied_to(&chat).expect("every setup is valid");
            assert_eq!(Setup::of(&moved), setup);
            assert_ne!(
                whole(&moved).clients()[2].seen[1].value,
                Value::Absent,
                "{setup:?}"
            );
        }
    }
    let breaks = |lag_ms| {
        first_of(
            whole(&chat_in(Setup { lag_ms, ..usual() })).as_ref(),
            PREFIX,
        )
        .is_some()
    };
    assert_eq!([5, 320, 2_000].map(breaks), [false, true, true]);
}

#[test]
fn a_conflict_and_a_lost_write_are_told_without_a_fourth_lamp() {
    let fourth = |round: &Scenario| {
        let run = whole(round);
        assert_eq!(
            EarlierBreaks::default().lamps(run.as_ref(), round).len(),
            ALWAYS.len()
        );
        let told = scene::told_breaks(run.as_ref()).map(|violation| violation.promise);
        Vec::from_iter(told.filter(|promise| !ALWAYS.contains(promise)))
    };
    for mode in Mode::ALL {
        let conflict = (mode == Mode::MultiLeader).then_some(PromiseId::NoSilentOverwrite);
        assert_eq!(fourth(&round(usual().in_mode(mode))), conflict.as_slice());
        assert!(fourth(&chat_in(usual().in_mode(mode))).is_empty());
    }
    let script = json!([{ "at_ms": 5_000, "cut": "L", "from": ["F1", "F2"] }, { "at_ms": 5_200, "crash": "L" }]);
    assert_eq!(
        fourth(&opening().with("/script", script).expect("a valid script")),
        [PromiseId::NoAckedWriteLost]
    );
}
