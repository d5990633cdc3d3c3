//! Tests that the caption answers the visitor, and that it is true of its frame.

use scene::Caption;
use serde_json::Value as Json;

use super::*;
use crate::playback::stops::Stopped;
use crate::playback::violations::{lit_here, most_telling};
use crate::playback::watched::Watched;

const FRAME_MS: f64 = 100.0;
const WITH_ONE_LEADER: [Mode; 4] = [Mode::Async, Mode::SemiSync, Mode::Sync, Mode::Majority];

pub(super) fn watch(round: &Scenario, at: SimTime) -> Watched {
    let watched = Watched::of(run::open(Arc::new(round.clone()), round.seed));
    watched.look_ahead(&|| 0.0);
    watched.seek(at);
    watched
}

/// The caption, with the violation at the cursor lit.
pub(super) fn said(watched: &Watched) -> Caption {
    watched.with(|run, _| {
        let lit = lit_here(run).map(|number| &run.all_violations()[number]);
        caption(watched, lit)
    })
}

/// A round in which the visitor does things to copies, which are given by their numbers.
fn acted(mode: Mode, acts: &[(u64, &str, &[usize])]) -> Scenario {
    let round = round(usual().in_mode(mode));
    let entry = |(at_ms, verb, copies): &(u64, &str, &[usize])| {
        let mut entry = json!({ "at_ms": at_ms, *verb: round.names.nodes[copies[0]] });
        if let Some(other) = copies.get(1) {
            entry["from"] = json!(round.names.nodes[*other]);
        }
        entry
    };
    let script: Json = acts.iter().map(entry).collect();
    round.with("/script", script).expect("a valid script")
}

/// Plays to the end of the round as the page does. Calls `each` with each frame, its caption and how long it stays.
fn play(round: &Scenario, from_ms: u64, mut each: impl FnMut(&dyn Run, Caption, f64)) {
    let watched = watch(round, SimTime(from_ms * 1000));
    let mut stopped = None;
    loop {
        let is_over = watched.over().is_some();
        let waits = is_over || stopped == Some(Stopped::Told);
        let stays_ms = FRAME_MS
            + if waits {
                rest_ms(&watched, stopped, None)
            } else {
                0.0
            };
        watched.with(|run, _| each(run, caption(&watched, None), stays_ms));
        if is_over {
            return;
        }
        let now = watched.now();
        let to = watched.with_pacing(|it| it.moment(it.screen_ms(now) + FRAME_MS));
        stopped = watched.advance(to.max(now.after_us(1)));
    }
}

/// Asserts that the headline at a moment begins with the first of these words, and later ones with the others. Each stays
/// until it could be read, unless somebody is harmed meanwhile.
#[track_caller]
fn check(round: &Scenario, from_ms: u64, beginnings: &[&str]) {
    let mut frames = Vec::new();
    play(round, from_ms, |run, said, ms| {
        frames.push((said.headline, ms, lit_here(run).is_some()))
    });
    assert!(frames[0].0.starts_with(beginnings[0]), "{}", frames[0].0);
    let mut rest = &frames[..];
    for beginning in beginnings {
        let is_it = |(headline, ..): &(String, f64, bool)| headline.starts_with(beginning);
        rest = &rest[rest.iter().position(is_it).expect(beginning)..];
        let (own, later) = rest.split_at(rest.iter().take_while(|frame| is_it(frame)).count());
        let (last, ..) = &own[own.len() - 1];
        let stays_ms: f64 = own.iter().map(|(_, ms, _)| ms).sum();
        let is_harmed = later.first().is_some_and(|(.., is_harmed)| *is_harmed);
        assert!(
            is_harmed || stays_ms + FRAME_MS >= scene::reading_ms(last),
            "{last}: {stays_ms}"
        );
        rest = later;
    }
}

/// What the stage calls a copy at first.
fn called(round: &Scenario, copy: usize) -> String {
    watch(round, SimTime::ZERO)
        .with(|run, index| scene::stage_names(run, index).nodes[copy].clone())
}

#[test]
fn the_crash_and_the_restart_of_a_follower_are_told_in_every_mode() {
    for mode in Mode::ALL {
        let round = acted(mode, &[(5_500, "crash", &[1]), (9_000, "restart", &[1])]);
        let name = called(&round, 1);
        let (down, up) = (format!("{name} is down."), format!("{name} starts again"));
        check(&round, 5_500, &[&down, &up]);
    }
}

#[test]
fn the_crash_of_the_leader_is_told_and_then_the_election_also_in_the_silence_at_the_end() {
    for (mode, at_ms) in WITH_ONE_LEADER
        .into_iter()
        .flat_map(|it| [(it, 5_500), (it, 29_000)])
    {
        let round = acted(mode, &[(at_ms, "crash", &[0])]);
        let nodes = whole(&round).nodes();
        let leader = nodes.iter().find(|it| it.up && it.role == Role::Leader);
        let leader = round.names.node(leader.expect("a new leader").id);
        let elected = format!("{leader} becomes leader");
        check(&round, at_ms, &["Nobody leads: L has ", &elected]);
    }
    let crashed = acted(Mode::Async, &[(5_500, "crash", &[0])]);
    let headline = said(&watch(&crashed, SimTime(5_936_000))).headline;
    assert_eq!(headline, "Nobody leads: L has been down for 436 ms.");
}

#[test]
fn a_cut_and_its_end_are_told_in_every_mode() {
    for mode in Mode::ALL {
        let round = acted(mode, &[(5_500, "cut", &[1, 2]), (9_000, "heal", &[1, 2])]);
        let names = format!("{} and {}", called(&round, 1), called(&round, 2));
        let cut = format!("{names} are cut off from each other.");
        let healed = format!("The links between {names} work again.");
        check(&round, 5_500, &[&cut, &healed]);
    }
}

#[test]
fn an_election_after_a_cut_is_told() {
    for mode in WITH_ONE_LEADER {
        let round = acted(mode, &[(5_500, "cut", &[0, 1]), (5_500, "cut", &[0, 2])]);
        let mut told = false;
        play(&round, 5_500, |run, said, _| {
            let nodes = run.nodes();
            if let Some(new) = nodes[1..].iter().find(|it| it.role == Role::Leader) {
                let leads = format!("{} leads, in epoch ", round.names.node(new.id));
                assert!(
                    told || said.headline.starts_with(&leads),
                    "{mode:?}: {said:?}"
                );
                told = true;
            }
        });
        assert!(told, "{mode:?}");
    }
}

#[test]
fn no_rule_is_given_while_it_does_not_hold() {
    let both: &[(u64, &str, &[usize])] = &[(5_500, "crash", &[1]), (5_600, "crash", &[2])];
    let back: &[(u64, &str, &[usize])] = &[(5_500, "crash", &[0]), (5_900, "restart", &[0])];
    let most: &[(u64, &str, &[usize])] = &[(5_500, "crash", &[0]), (5_600, "crash", &[1])];
    let mut suspended = 0;
    for (mode, acts) in WITH_ONE_LEADER
        .into_iter()
        .flat_map(|it| [both, back, most].map(|of| (it, of)))
    {
        play(&acted(mode, acts), 5_500, |run, said, _| {
            let leads = run
                .nodes()
                .iter()
                .any(|it| it.up && it.role == Role::Leader);
            let mut past = run.records()[..run.happened()].iter();
            let is_alone = past.any(|it| matches!(it.kind, Kind::FellBack { .. }));
            let said = format!("{} {}", said.headline, said.text);
            assert_eq!(said.contains("Nobody leads"), !leads, "{mode:?}: {said}");
            assert!(
                leads && !is_alone || !said.contains("“Done” waits"),
                "{said}"
            );
            suspended += usize::from(is_alone);
        });
    }
    assert!(suspended > 0);
}

/// Runs a round with other settings in place of the watched one, at the same event.
fn change(watched: &Watched, round: Scenario) {
    let anchor = watched.with(|run, _| Anchor::of(run));
    let seed = round.seed;
    watched.replace(run::open(Arc::new(round), seed));
    watched.look_ahead(&|| 0.0);
    watched.seek(
        watched
            .with(|run, _| anchor.find(run))
            .expect("it is known"),
    );
}

/// The caption after the visitor has taken the offered fix at the first violation of a promise.
fn fixed(round: &Scenario, promise: PromiseId) -> Caption {
    let run = whole(round);
    let first = first_of(run.as_ref(), promise).expect("it is broken");
    let watched = watch(round, moment_of(run.as_ref(), first));
    let fix = best_fix(round, run.as_ref(), promise).expect("a fix");
    change(&watched, fix.applied_to(round).expect("it fits"));
    assert!(rest_ms(&watched, None, None) > 2_000.0);
    said(&watched)
}

#[test]
fn a_fix_is_answered_in_every_mode() {
    for mode in Mode::ALL {
        let own = round(usual().in_mode(mode));
        let (promise, case) = (ALWAYS.into_iter())
            .find_map(|promise| Some((promise, case(&own, promise)?)))
            .expect("some promise breaks");
        let Caption { headline, text } = fixed(&case.round, promise);
        let is_other = match mode {
            Mode::Leaderless => {
                headline == "Every read meets the write."
                    && text.starts_with("Now ")
                    && text.contains("Before your change, it was $")
            }
            _ => headline.starts_with("Now ") && text.starts_with("Before your change, it was $"),
        };
        assert!(
            is_other || headline.starts_with("This time, "),
            "{mode:?}: {headline} {text}"
        );
    }
    let Caption { headline, text } = fixed(&opening(), PromiseId::ReadYourWrites);
    assert_eq!(headline, "Now Alice sees $40.");
    assert_eq!(text, "Before your change, it was $100.");
}

#[test]
fn a_conflict_is_told_with_its_values_and_so_is_its_fix() {
    let (round, promise) = (
        round(usual().in_mode(Mode::MultiLeader)),
        PromiseId::NoSilentOverwrite,
    );
    let run = whole(&round);
    let first = first_of(run.as_ref(), promise).expect("a write is dropped");
    let Caption { headline, text } = said(&watch(&round, moment_of(run.as_ref(), first)));
    assert_eq!(headline, "Alice’s change was dropped, and nobody was told.");
    assert_eq!(text, "A conflict: $50 wins over $40.");
    let text = fixed(&round, promise).text;
    assert!(
        text.starts_with("This run keeps “Conflicting writes survive”."),
        "{text}"
    );
}

#[test]
fn the_answer_outlasts_further_moves_of_a_slider_but_not_its_moment() {
    let watched = watch(&opening(), moment_of(whole(&opening()).as_ref(), 0));
    for place in [1, 0] {
        change(&watched, round(usual().turned(Parameter::Lag, place)));
        assert_eq!(said(&watched).headline, "Now Alice sees $40.");
    }
    change(&watched, opening());
    assert_eq!(said(&watched).headline, "Alice’s payment is missing.");
    change(&watched, round(usual().turned(Parameter::Lag, 0)));
    watched.seek(SimTime(7_000_000));
    assert_eq!(said(&watched).text, "“Done” waits for nobody.");
}

#[test]
fn no_copy_is_said_to_lack_a_write_that_it_has() {
    let mut reasons = std::collections::BTreeSet::new();
    let weak = Setup {
        mode: Mode::Leaderless,
        ..usual()
    };
    let setups = Mode::ALL.map(|mode| usual().in_mode(mode));
    for (setup, seed) in setups
        .into_iter()
        .chain([weak])
        .flat_map(|it| (0..8).map(move |seed| (it, seed)))
    {
        let round = round(setup).with("/seed", json!(seed)).expect("a seed");
        let (run, watched) = (whole(&round), watch(&round, START));
        for (number, violation) in run.all_violations().iter().enumerate() {
            if violation.promise != PromiseId::ReadYourWrites {
                continue;
            }
            watched.seek(moment_of(run.as_ref(), number));
            let text = said(&watched).text;
            let (_, copy) = scene::stale_answers(run.as_ref(), violation)
                .next()
                .expect("a copy");
            let (has_it, shows_old) = watched.with(|run, _| {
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
fn the_harm_is_on_the_screen_until_its_victim_does_something_else() {
    let run = whole(&opening());
    let (first, at) = (
        most_telling(run.as_ref(), moment_of(run.as_ref(), 0)),
        moment_of(run.as_ref(), 0),
    );
    let mut later = run.records().iter().filter(|it| it.at > at);
    let next = later.find(|it| matches!(it.kind, Kind::Invoked { op, .. } if op.client.0 == 0));
    let next = next.expect("Alice goes on").at;
    let harm = |at| watch(&opening(), at).with(scene::harm_on_screen);
    let moments = [SimTime(at.0 - 1), at, SimTime(next.0 - 1), next];
    assert_eq!(moments.map(harm), [None, first, first, None]);
}

#[test]
fn a_right_answer_without_a_leader_has_another_headline_if_the_quorums_can_miss() {
    let headline = |w| {
        let round = round(Setup {
            n: 5,
            w,
            r: 3,
            lag_ms: 5,
            ..usual().in_mode(Mode::Leaderless)
        });
        let run = whole(&round);
        let saw = run
            .records()
            .iter()
            .find(|record| matches!(record.kind, Kind::Saw { .. }));
        said(&watch(&round, saw.expect("a read").at)).headline
    };
    assert_eq!(
        [2, 3].map(headline),
        ["A read can miss the write.", "Every read meets the write."]
    );
}
