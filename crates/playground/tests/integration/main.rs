//! Tests of the playground's value: modes, sliders, settings, lamps and links.

// This tells Clippy that the helpers are test code too.
#![cfg(test)]

use std::sync::Arc;

use replication::promise::Promise;
use replication::run::{self, Run};
use replication::trace::{Kind, MessageKind, fingerprint};
use serde_json::json;

mod captions;
mod chart;
mod facts;
mod failover;
mod faults;
mod leaderless;
mod live;
mod mode_rows;
mod offers;
mod preset_sliders;
mod promises;
mod real_systems;
mod screens;
mod situations;
mod status;
mod traffic_picture;

use app_logic::links::address::{self, Address};
use playback::episode::ROUND_START;
use playback::lamps::{DEFAULT_PROMISES, lamps};
use playback::violations::violation_time;
use playground::payment::*;
use playground::*;
use replication::primitives::ids::Place;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;

/// The values of the URL parameter `mode`.
const MODES: [&str; 6] = [
    "async",
    "semi-sync",
    "sync",
    "majority",
    "leaderless",
    "multi-leader",
];

fn value(setup: Setup) -> Playground {
    Playground::default().with_setup(setup)
}

fn round(setup: Setup) -> Scenario {
    value(setup).scenario()
}

fn linked(parts: &str) -> Result<Playground, String> {
    Ok(
        address::open(&Address::read(&format!("playground?{parts}"))?, OPENING)?
            .playground
            .expect("a value"),
    )
}

fn whole(round: &Scenario) -> Box<dyn Run> {
    let mut run = run::open(Arc::new(round.clone()), round.seed);
    run.seek(SimTime(u64::MAX));
    run
}

/// Each mode with each number of copies.
fn setups() -> impl Iterator<Item = Setup> {
    let with_copies = |mode| {
        (2..=7).chain([12]).map(move |n| {
            Setup::DEFAULT
                .with_slider(Parameter::Copies, n)
                .in_mode(mode)
        })
    };
    Mode::ALL.into_iter().flat_map(with_copies)
}

#[test]
fn with_a_leader_the_mode_follows_w_and_r_leads_away_from_it() {
    let five = Setup::DEFAULT
        .with_slider(Parameter::Copies, 5)
        .in_mode(Mode::MultiLeader);
    let modes = [2, 3, 4, 5].map(|w| five.with_slider(Parameter::Write, w).mode);
    let (some, most) = (Mode::SemiSync, Mode::Majority);
    assert_eq!(modes, [some, most, some, Mode::Sync]);
    let sync = five.in_mode(Mode::Sync);
    assert_eq!(sync.with_slider(Parameter::Write, 1).mode, Mode::Async);
    let left = sync.with_slider(Parameter::Read, 2);
    assert_eq!((left.mode, left.w, left.r), (Mode::Leaderless, 5, 2));
}

#[test]
fn the_lag_is_the_median_way_of_a_write_to_another_copy_in_every_mode() {
    for mode in Mode::ALL {
        let mut round = round(Setup::DEFAULT.in_mode(mode));
        let mut ways_us = Vec::new();
        for seed in 0..200 {
            round.seed = seed;
            let way = |record: &replication::trace::Record| match record.kind {
                Kind::Sent {
                    message: MessageKind::Append | MessageKind::Store | MessageKind::Replicate,
                    from,
                    flight_us,
                    carries,
                    ..
                } => match from {
                    // Without a leader, the way begins at the client, and one copy is as near as a leader is.
                    Place::Client(_) => flight_us.checked_sub(25_000).filter(|us| *us > 50_000),
                    Place::Node(_) => carries.write.map(|_| flight_us),
                },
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
fn one_old_answer_lights_one_lamp() {
    let mut run = whole(&opening());
    run.seek(violation_time(run.as_ref(), 0));
    let lamps = lamps(run.as_ref(), &opening());
    let counts: Vec<u32> = lamps.iter().map(|lamp| lamp.violation_count).collect();
    assert_eq!(counts, [1, 0, 0]);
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

#[test]
fn each_position_of_each_slider_reaches_the_run() {
    for (setup, parameter) in
        setups().flat_map(|setup| Parameter::ALL.map(|parameter| (setup, parameter)))
    {
        let [first, _, last] = setup.slider_range(parameter);
        for place in first..=last {
            let turned = setup.with_slider(parameter, place);
            assert_eq!(
                (
                    Setup::from_scenario(&round(turned)),
                    turned.slider_range(parameter)[1]
                ),
                (turned, place)
            );
        }
    }
}

#[test]
fn each_lamp_has_a_case_in_the_same_mode_unless_there_is_a_reason() {
    let all = setups().flat_map(|setup| [setup, setup.with_slider(Parameter::Lag, 0)]);
    for setup in test_support::sweep(all).chain(Mode::ALL.map(|mode| Setup::DEFAULT.in_mode(mode)))
    {
        for promise in DEFAULT_PROMISES {
            let mode = value(setup)
                .find_counterexample(promise)
                .map(|case| case.setup.mode);
            assert_eq!(
                mode,
                value(setup)
                    .why_kept(promise)
                    .is_none()
                    .then_some(setup.mode),
                "{setup:?} {promise:?}"
            );
        }
    }
}

#[test]
fn a_setting_that_is_turned_back_leaves_nothing() {
    let set = |value: &Playground, jitter: u8| {
        value
            .with_panel_edit(&|fault_free| fault_free.with("/network/jitter", json!(jitter)))
            .unwrap()
    };
    let changed = set(&set(&Playground::default(), 5), 9);
    assert_eq!(
        (
            changed.extras.len(),
            &changed.in_mode(Mode::Leaderless).scenario().document["network"]["jitter"]
        ),
        (1, &json!(9))
    );
    assert_eq!(set(&changed, 3), Playground::default());
}

#[test]
fn a_round_that_was_saved_as_a_file_gives_its_value() {
    let value = linked("mode=sync&n=4&whatif=network-splits&do=!((crash:F3),(crash:leader,after:write))&with=(/network/jitter:5)").unwrap();
    assert_eq!(
        Playground::from_document(&value.scenario(), value.seed),
        Some(value)
    );
}

/// Each line has the parameters of a link, and the fingerprint of its run. No tool writes that file: only a correction changes it.
#[test]
fn links_keep_their_runs() {
    for line in include_str!("links.txt").lines() {
        let (parameters, released) = line.split_once(' ').unwrap();
        let run = linked(parameters).unwrap().run();
        assert_eq!(fingerprint(run.records()), released, "{parameters}");
    }
}

#[test]
fn a_bad_parameter_is_refused_with_what_is_allowed() {
    let refusals = include_str!("refused-links.txt").lines().map(|line| {
        let parameters = line.split(' ').next().unwrap();
        format!("{parameters} {}\n", linked(parameters).unwrap_err())
    });
    expect_test::expect_file!["refused-links.txt"].assert_eq(&String::from_iter(refusals));
}

#[test]
fn what_is_possible_can_be_arranged_without_moving_a_slider() {
    let all = (2..=12).flat_map(|n| (1..=n).map(move |w| (n, w)));
    for (n, w) in test_support::sweep(all).chain([(10, 5)]) {
        let led = Setup::DEFAULT
            .with_slider(Parameter::Copies, n)
            .with_slider(Parameter::Write, w);
        let leaderless = Setup {
            mode: Mode::Leaderless,
            r: (n - w).max(1),
            ..led
        };
        for setup in [led, leaderless, leaderless.with_slider(Parameter::Lag, 0)] {
            for promise in DEFAULT_PROMISES {
                let case = value(setup).arranged_case(promise).map(|case| case.setup);
                let is_possible = promise != Promise::ReadYourWrites || w < n;
                assert_eq!(case, is_possible.then_some(setup), "{setup:?} {promise:?}");
            }
        }
    }
}
