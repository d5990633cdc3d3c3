//! Tests that W and the plain ✓ are true of the runs, with any preset and any settings.

use playback::episode::{ALICE, Episode};
use replication::guarantees::{is_guaranteed, min_copies};
use replication::primitives::ids::Value;
use replication::protocol::write_wait::write_quorum;
use replication::scenario::presets::presets;
use replication::scenario::{AckWhen, MemberWait};
use test_support::Random;

use super::*;

fn seeded(value: &Playground, seeds: u64) -> impl Iterator<Item = Playground> {
    (0..seeds).map(|seed| value.with_seed(seed))
}

/// W is the fewest copies that have the payment when it is "done". A plain ✓ under one seed means that none breaks that promise.
#[track_caller]
fn check(value: &Playground) {
    let (link, round) = (Address::from_playground(value), value.scenario());
    let copies = |value: Playground| {
        let mut run = value.run();
        let episode = Episode::from_run(run.as_ref()).unwrap();
        let done = run.records().iter().find(
            |record| matches!(record.kind, Kind::Acknowledged { op, .. } if op == episode.write),
        );
        if let Some(at) = done.map(|record| record.at)
            && round.settings.ack_when == AckWhen::Applied
        {
            // Then a follower counts only once it shows the payment.
            run.seek(at);
            return 1 + run.nodes()[1..]
                .iter()
                .filter(|node| {
                    node.held
                        .first()
                        .is_some_and(|held| held.value == Value::Number(40))
                })
                .count() as u32;
        }
        Holders::from_run(run.as_ref(), episode).at_ack.count_ones()
    };
    let (awaited, least) = (write_quorum(&round).into(), min_copies(&round).into());
    // A group that waits only briefly for its other members shows what it promises.
    let is_brief = round.settings.options.waits_for_members == MemberWait::Briefly;
    let w = Setup::from_scenario(&round).w;
    assert_eq!(w, if is_brief { least } else { awaited }, "{link}");
    let fewest = seeded(value, 20)
        .map(copies)
        .filter(|copies| *copies > 0)
        .min()
        .unwrap();
    // A leader that may tire of waiting has a range.
    assert!(
        (least..=awaited).contains(&fewest),
        "{link}: {fewest} copies, but W = {w}"
    );
    for (_, scene) in PlaygroundScene::NAMED
        .into_iter()
        .filter(|(_, scene)| *scene != PlaygroundScene::Live)
    {
        let results =
            Vec::from_iter(seeded(&value.in_scene(scene), 5).map(|value| value.result().unwrap()));
        for (kept, broken) in [
            (Ending::Fresh, Ending::Stale),
            (Ending::Safe, Ending::Lost),
            (Ending::Both, Ending::Conflict),
        ] {
            let has = |ending| {
                results.iter().any(|result| {
                    result.ending == ending && (result.is_guaranteed || ending == broken)
                })
            };
            assert!(!(has(kept) && has(broken)), "{link} {scene:?}: {results:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn each_preset_is_in_force_and_has_its_w() {
    for preset in presets() {
        let value = Playground::default().with_preset(&preset).unwrap();
        assert_eq!(
            value.round().extra_statuses,
            [ExtraStatus::Whole],
            "{}",
            preset.id
        );
        assert!(
            app_logic::scenario_changes::presets::unchanged_preset(&value.scenario().document)
                .as_ref()
                == Some(&preset),
            "{}",
            preset.id
        );
        check(&value);
    }
}

#[test]
#[ignore = "slow"]
fn so_have_random_settings() {
    let choices = json!({
        "/reads/policy": ["leader", "sticky", "nearest", "session_token", "leader_after_write"],
        "/protocol/ack/timeout_ms": [200, 1000],
        "/protocol/ack/when": ["received", "applied"],
        "/protocol/visible": ["on_append", "on_commit"],
        "/protocol/apply_ms": [0, 200],
        "/protocol/promotion": ["reachable"],
        "/protocol/repair": ["off", "contacted", "write_back"],
        "/protocol/quorum": ["sloppy"],
        "/protocol/conflicts": ["siblings", "refuse", "merge"],
        "/network/jitter": [2, 6],
    });
    for seed in test_support::sweep(0..600) {
        let mut random = Random::of(seed);
        let setup = Setup::DEFAULT
            .with_slider(Parameter::Copies, random.between(2, 5))
            .with_slider(Parameter::Lag, random.between(6, 12));
        let mut value = value(setup.in_mode(Mode::ALL[random.below(6) as usize]));
        for (pointer, values) in choices.as_object().unwrap() {
            if let Some(chosen) = values.get(random.below(8) as usize) {
                value = value
                    .with_panel_edit(&|fault_free| fault_free.with(pointer, chosen.clone()))
                    .unwrap_or(value);
            }
        }
        check(&value);
    }
}

#[test]
fn a_short_timeout_or_a_window_guarantees_nothing() {
    let holds = |parts| {
        is_guaranteed(
            &linked(parts).unwrap().scenario(),
            Promise::ReadYourWrites,
            ALICE,
        )
    };
    assert!(holds("mode=semi-sync&n=2"));
    assert!(!holds(
        "mode=semi-sync&n=2&set=/protocol/ack/timeout_ms:200"
    ));
    assert!(!holds(
        "lag=60&set=/reads/policy:leader_after_write&set=/reads/window_ms:50"
    ));
}

#[test]
fn in_the_chat_bob_answers_at_every_position_of_every_slider() {
    for (mode, parameter) in Mode::ALL
        .into_iter()
        .flat_map(|mode| Parameter::ALL.map(|parameter| (mode, parameter)))
    {
        let setup = Setup::DEFAULT.in_mode(mode);
        let [first, _, last] = setup.slider_range(parameter);
        for setup in (first..=last).map(|place| setup.with_slider(parameter, place)) {
            let run = value(setup).in_scene(PlaygroundScene::Chat).run();
            assert_ne!(run.clients()[2].seen[1].value, Value::Absent, "{setup:?}");
        }
    }
}
