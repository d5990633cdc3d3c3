//! Tests of the playground as a visitor uses it: modes, sliders, lamps and rounds.

use std::sync::Arc;

use replication::primitives::ids::{NodeId, Value};
use replication::promise::PromiseId;
use replication::run::{self, Role, Run};
use replication::trace::{Kind, MessageKind, fingerprint};
use scene::first_of;
use scene::timeline::Pacing;
use serde_json::json;

mod captions;
mod promises;

use self::captions::{said, watch};
use super::*;
use crate::editing::best_fix::best_fix;
use crate::links::address::{self, Address};
use crate::playback::anchor::Anchor;
use crate::playback::lamps::{ALWAYS, EarlierBreaks};
use crate::playback::violations::moment_of;

fn whole(round: &Scenario) -> Box<dyn Run> {
    let mut run = run::open(Arc::new(round.clone()), round.seed);
    run.seek(SimTime(u64::MAX));
    run
}

fn usual() -> Setup {
    Setup::of(&opening())
}

fn round(setup: Setup) -> Scenario {
    setup.applied_to(&opening()).expect("every setup is valid")
}

/// Each mode with each number of copies.
fn setups() -> impl Iterator<Item = Setup> {
    let with_copies = |mode| {
        (2..=7)
            .chain([12])
            .map(move |n| usual().turned(Parameter::Copies, n).in_mode(mode))
    };
    Mode::ALL.into_iter().flat_map(with_copies)
}

/// What Alice sees with this setup at the event at which she first misses her payment.
fn alice_sees(setup: Setup) -> Value {
    let mut first = whole(&opening());
    first.seek(moment_of(first.as_ref(), 0));
    let mut run = whole(&round(setup));
    let at = Anchor::of(first.as_ref()).find(run.as_ref());
    run.seek(at.expect("the run is known"));
    run.clients()[0].seen[0].value
}

#[test]
fn the_first_round_opens_with_the_missing_payment() {
    let run = whole(&opening());
    let lit =
        &run.all_violations()[first_of(run.as_ref(), PromiseId::ReadYourWrites).expect("broken")];
    assert_eq!(lit.at, run.all_violations()[0].at);
    let words = said(&watch(&opening(), moment_of(run.as_ref(), 0)));
    assert_eq!(words.headline, "Alice’s payment is missing.");
}

#[test]
fn with_less_lag_the_same_read_finds_the_payment() {
    assert_eq!(alice_sees(usual()), Value::Number(100));
    assert_eq!(
        alice_sees(usual().turned(Parameter::Lag, 0)),
        Value::Number(40)
    );
}

#[test]
fn the_same_read_finds_the_payment_once_the_quorums_overlap() {
    let five = usual()
        .in_mode(Mode::Leaderless)
        .turned(Parameter::Copies, 5);
    assert_eq!((five.w, five.r), (2, 2));
    assert_eq!(alice_sees(five), Value::Number(100));
    assert_eq!(
        alice_sees(five.turned(Parameter::Read, 4)),
        Value::Number(40)
    );
}

#[test]
fn each_mode_is_one_step_from_each_other_and_keeps_people_copies_and_lag() {
    for setup in setups() {
        let before = round(setup.turned(Parameter::Lag, 4));
        for mode in Mode::ALL {
            let wanted = Setup::of(&before).in_mode(mode);
            let after = wanted.applied_to(&before).expect("every setup is valid");
            assert_eq!(Setup::of(&after), wanted);
            assert_eq!((wanted.n, wanted.lag_ms), (setup.n, 60));
            assert_eq!(after.names.clients, before.names.clients);
            assert!(is_round(&after) && without_extras(&after).is_none());
        }
    }
}

#[test]
fn no_place_of_any_slider_is_dead() {
    for (setup, dial) in setups().flat_map(|setup| Parameter::ALL.map(|dial| (setup, dial))) {
        let before = round(setup);
        let [first, now, last] = setup.places(dial);
        assert!(first < last, "{setup:?} {dial:?}");
        for place in (first..=last).filter(|place| *place != now) {
            let after = setup.turned(dial, place).applied_to(&before);
            let after = after.expect("every setup is valid");
            assert_eq!(Setup::of(&after).places(dial)[1], place, "{setup:?}");
            assert!(replication::fixes::differs(&before, &after));
        }
    }
}

#[test]
fn with_a_leader_the_mode_follows_w_and_r_leads_away_from_it() {
    let five = usual()
        .turned(Parameter::Copies, 5)
        .in_mode(Mode::MultiLeader);
    let modes = [2, 3, 4, 5].map(|w| five.turned(Parameter::Write, w).mode);
    let (some, most) = (Mode::SemiSync, Mode::Majority);
    assert_eq!(modes, [some, most, some, Mode::Sync]);
    let sync = five.in_mode(Mode::Sync);
    assert_eq!(sync.turned(Parameter::Write, 1).mode, Mode::Async);
    let left = sync.turned(Parameter::Read, 2);
    assert_eq!((left.mode, left.w, left.r), (Mode::Leaderless, 5, 2));
}

#[test]
fn the_lag_is_the_median_way_of_a_write_to_another_copy_in_every_mode() {
    for mode in Mode::ALL {
        let mut round = round(usual().in_mode(mode));
        let mut ways_us = Vec::new();
        for seed in 0..200 {
            round.seed = seed;
            let way = |record: &replication::trace::Record| match record.kind {
                Kind::Sent {
                    message: MessageKind::Append | MessageKind::Store | MessageKind::Replicate,
                    flight_us,
                    carries,
                    ..
                } => carries.write.map(|_| flight_us),
                _ => None,
            };
            ways_us.extend(whole(&round).records().iter().filter_map(way));
        }
        ways_us.sort_unstable();
        let median_ms = ways_us[ways_us.len() / 2] / 1000;
        assert!((290..=350).contains(&median_ms), "{mode:?}: {median_ms}");
    }
}

#[test]
fn a_round_ends_with_the_value_and_the_colour_with_which_the_next_begins() {
    for setup in setups().map(|setup| setup.turned(Parameter::Lag, 11)) {
        let this = round(setup);
        let ended = whole(&this);
        let mut next = whole(&next_round(&this, ended.as_ref()).expect("a next round"));
        next.seek(START);
        let shown = |run: &dyn Run| {
            let copies = run.nodes().into_iter().take(setup.n as usize);
            let held =
                copies.map(|copy| (copy.held[0].value, copy.held[0].write.map(scene::Hue::of)));
            held.collect::<Vec<_>>()
        };
        assert_eq!(shown(ended.as_ref()), shown(next.as_ref()), "{setup:?}");
        assert_ne!(next.seed(), ended.seed());
    }
}

#[test]
fn what_is_down_or_cut_stays_so_in_the_next_round_and_the_new_leader_stays() {
    let script = json!([
        { "at_ms": 6000, "crash": "L" }, { "at_ms": 12000, "restart": "L" },
        { "at_ms": 20000, "crash": "L" }, { "at_ms": 20000, "cut": "Bob", "from": "F2" },
    ]);
    let this = opening().with("/script", script).expect("a valid script");
    let ended = whole(&this);
    let mut next = whole(&next_round(&this, ended.as_ref()).expect("a next round"));
    next.seek(START);
    let state = |run: &dyn Run| {
        let nodes = run.nodes().into_iter();
        let nodes = nodes.map(|node| (node.up, node.up && node.role == Role::Leader));
        (nodes.collect::<Vec<_>>(), run.links())
    };
    assert_eq!(state(next.as_ref()), state(ended.as_ref()));
    assert!(!next.nodes()[0].up && next.links().len() == 2);
}

#[test]
fn a_crash_stays_with_its_copy_in_another_mode() {
    let script = json!([{ "at_ms": 6000, "crash": "F2" }]);
    let this = opening().with("/script", script).expect("a valid script");
    for mode in Mode::ALL {
        let other = usual().in_mode(mode).applied_to(&this);
        let nodes = whole(&other.expect("every setup is valid")).nodes();
        let down: Vec<NodeId> = nodes.iter().filter(|it| !it.up).map(|it| it.id).collect();
        assert_eq!(down, [NodeId(2)], "{mode:?}");
    }
}

#[test]
fn each_lamp_has_a_case_from_every_setup_and_a_fix_for_it() {
    let weakest = Setup {
        mode: Mode::Leaderless,
        ..usual()
    };
    let all = setups().flat_map(|setup| [setup, setup.turned(Parameter::Lag, 0)]);
    for setup in trials::sweep(all).chain([usual(), weakest]) {
        for promise in ALWAYS {
            let own = case(&round(setup), promise);
            let mode = own.as_ref().map_or(WEAKEST, |_| setup.mode);
            let case = own.or_else(|| case_in_weakest_mode(&round(setup), promise));
            let case = case.unwrap_or_else(|| panic!("{setup:?}"));
            assert_eq!(Setup::of(&case.round).mode, mode);
            let run = whole(&case.round);
            assert!(first_of(run.as_ref(), promise).is_some());
            assert_eq!(case.notice.is_some(), Setup::of(&case.round) != setup);
            if (setup.w, setup.r, setup.n, setup.lag_ms) == (1, 1, 3, 320)
                && setup.mode != Mode::MultiLeader
            {
                assert_eq!(case.notice, None, "{setup:?} {promise:?}");
                assert!(best_fix(&case.round, run.as_ref(), promise).is_some());
            }
        }
    }
}

#[test]
fn after_the_chat_alice_and_bob_come_back_with_the_same_sliders() {
    let five = round(usual().turned(Parameter::Copies, 5));
    let chat = case(&five, PromiseId::ConsistentPrefix)
        .expect("a case")
        .round;
    let next = next_round(&chat, whole(&chat).as_ref()).expect("a next round");
    assert_eq!(
        (&next.clients, &next.structure),
        (&five.clients, &five.structure)
    );
}

#[test]
fn a_fix_stays_through_slider_moves_until_it_is_taken_back() {
    let fixed = opening().with("/reads/policy", json!("leader"));
    let moved = usual().turned(Parameter::Write, 2);
    let moved = moved.applied_to(&fixed.expect("a valid policy"));
    let moved = moved.expect("every setup is valid");
    assert_eq!(moved.document["reads"]["policy"], "leader");
    let plain = without_extras(&moved).expect("a setting that no slider shows");
    assert_eq!(plain.settings, round(Setup::of(&moved)).settings);
}

#[test]
fn lamps_count_across_rounds_and_lead_back_to_the_last_one_that_broke() {
    let first = Arc::new(opening());
    let ended = whole(&first);
    let broken = ended.verdict_of(PromiseId::ReadYourWrites).violations;
    let tally = EarlierBreaks::default().with(&first, ended.as_ref());
    let mut next = whole(&next_round(&first, ended.as_ref()).expect("a next round"));
    next.seek(START);
    assert!(broken > 0 && tally.lamps(next.as_ref(), &opening())[0].count == broken);
    let (earlier, seed, before) = tally.back_to(PromiseId::ReadYourWrites).expect("a round");
    assert_eq!((earlier, seed), (first.clone(), first.seed));
    assert_eq!(before.lamps(ended.as_ref(), &opening())[0].count, broken);
    assert!(tally.back_to(PromiseId::ConsistentPrefix).is_none());
}

#[test]
fn one_old_answer_lights_one_lamp() {
    let mut run = whole(&opening());
    run.seek(moment_of(run.as_ref(), 0));
    let lamps = EarlierBreaks::default().lamps(run.as_ref(), &opening());
    let counts: Vec<u32> = lamps.iter().map(|lamp| lamp.count).collect();
    assert_eq!(counts, [1, 0, 0]);
}

#[test]
fn under_another_title_a_round_is_a_story() {
    let own = opening().with("/title", json!("My bank"));
    assert_eq!(start_of(&own.expect("a valid title")), SimTime::ZERO);
}

#[test]
fn without_a_leader_n_counts_the_copies_and_other_nodes_stay() {
    let round = usual().in_mode(Mode::Leaderless).applied_to(&opening());
    let spare = [
        ("/protocol/nodes", json!(5)),
        ("/protocol/copies", json!(3)),
    ];
    let round = round.unwrap().with_all(spare).unwrap();
    assert_eq!(Setup::of(&round).n, 3);
    let more = Setup::of(&round).turned(Parameter::Copies, 4);
    let structure = more.applied_to(&round).unwrap().structure;
    assert_eq!((structure.copies, structure.nodes), (4, 6));
}

#[test]
fn an_option_is_an_extra_too() {
    let round = opening().with("/protocol/announce_commits", json!(true));
    let plain = without_extras(&round.unwrap()).expect("it has an extra");
    assert_eq!(plain.first_options(), opening().first_options());
}

#[test]
fn a_lamp_keeps_the_mode_if_sliders_can_break_its_promise_and_says_which_have_moved() {
    let notice = |setup, promise| case(&round(setup), promise).map(|case| case.notice);
    let (own_write, back) = (PromiseId::ReadYourWrites, PromiseId::MonotonicReads);
    let two = usual().turned(Parameter::Copies, 2);
    let overlap = usual().in_mode(Mode::Leaderless);
    for (setup, promise, changes) in [
        (usual().in_mode(Mode::MultiLeader), back, "N is now 4"),
        (overlap, own_write, "W is now 1 and R is now 1"),
        (two.in_mode(Mode::SemiSync), own_write, "N is now 3"),
    ] {
        let words = format!("To break it, {changes}.");
        assert_eq!(notice(setup, promise), Some(Some(words)));
    }
    let sync = usual().in_mode(Mode::Sync);
    assert_eq!(notice(sync, own_write), None);
    let switched = case_in_weakest_mode(&round(sync), own_write).expect("a case");
    let words = "To break it, the mode is now Async.";
    assert_eq!(switched.notice.as_deref(), Some(words));
}

#[test]
fn with_many_leaders_no_moment_of_a_round_is_far_from_a_conflict() {
    let mut round = round(usual().in_mode(Mode::MultiLeader));
    let mut longest_ms = Vec::new();
    for seed in opening().seed..opening().seed + 20 {
        round.seed = seed;
        let run = whole(&round);
        let pacing = Pacing::of(run.as_ref());
        let records = run.records().iter();
        let conflicts = records.filter(|it| matches!(it.kind, Kind::Conflict { .. }));
        let all = [START].into_iter().chain(conflicts.map(|it| it.at));
        let all: Vec<f64> = all
            .chain([run.now()])
            .map(|at| pacing.screen_ms(at))
            .collect();
        longest_ms.push(all.windows(2).map(|it| it[1] - it[0]).fold(0.0, f64::max));
    }
    let this_round = longest_ms[0];
    longest_ms.sort_by(f64::total_cmp);
    assert!(this_round.max(longest_ms[10]) < 8_000.0, "{longest_ms:?}");
    let back = usual().applied_to(&round).expect("every setup is valid");
    assert_eq!(back.clients, opening().clients);
}

/// Each line has the fingerprint of a whole run, and its address from a time when Bob wrote in no mode.
#[test]
fn saved_links_open_the_same_runs() {
    for line in include_str!("saved-links.txt").lines() {
        let (saved, link) = line.split_once(' ').expect("a fingerprint and an address");
        let address = Address::read(link).expect("an address");
        let opened = address::open(&address, OPENING).expect("it opens");
        assert_eq!(fingerprint(whole(&opened.scenario).records()), saved);
    }
}
