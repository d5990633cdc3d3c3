//! The tenth click in the playground is as right as the first.

use std::fmt::Write;

use playback::episode::user_action_times;
use playground::{Mode, OPENING, Parameter, Setup, Situation};
use replication::fixes::{Fix, candidates};
use replication::primitives::ids::{ClientId, NodeId};
use replication::primitives::time::SimTime;
use replication::scenario::presets::{Preset, presets};
use run_index::READ_PROMISES;
use scene::stage::ButtonAction;
use test_support::Random;

use super::visitor::Visitor;
use crate::edit::playground::Click;
use crate::edit::story;
use crate::links::address::{self, Address};

/// Does one step of a line of `sequences.txt`.
fn follow(visitor: &mut Visitor, step: &str) {
    let (value, words) = (visitor.value(), Vec::from_iter(step.split(' ')));
    let number = |place: usize| words[place].parse::<u8>().unwrap();
    let node = |place| NodeId(number(place));
    match words[0] {
        "crash" => visitor.press(ButtonAction::Crash(node(1))),
        "restart" => visitor.press(ButtonAction::Restart(node(1))),
        "cut" => visitor.press(ButtonAction::Cut(node(1), Some(node(2)))),
        "heal" => visitor.press(ButtonAction::Heal(node(1), Some(node(2)))),
        "write" => visitor.press(ButtonAction::Write(ClientId(number(1)))),
        "read" => visitor.press(ButtonAction::Read(ClientId(number(1)))),
        "fix" => visitor.click(Click::Try(
            value.with_fix(&Fix::named(words[1]).unwrap()).unwrap(),
        )),
        "preset" => visitor.click(Click::Adjust(
            value
                .with_preset(&Preset::named(words[1]).unwrap())
                .unwrap(),
            None,
        )),
        "lamp" => visitor.click(Click::ShowViolation(
            READ_PROMISES[usize::from(number(1))],
            value.setup.mode,
        )),
        "whatif" => visitor.click(Click::Activity(
            Situation::ALL.map(Situation::scene)[usize::from(number(1))],
            value.setup.mode,
        )),
        "again" => visitor.click(Click::Resume),
        name => visitor.click(
            match ["N", "W", "R", "lag"]
                .iter()
                .position(|parameter| *parameter == name)
            {
                Some(parameter) => Click::Slide(Parameter::ALL[parameter], number(1).into()),
                None => Click::Mode(
                    Mode::ALL
                        .into_iter()
                        .find(|mode| mode.name() == name)
                        .unwrap(),
                ),
            },
        ),
    }
    .finish();
}

/// The copies that are down, and how many links are cut.
fn faults(visitor: &Visitor) -> (Vec<u8>, usize) {
    visitor.store.run.with_run(|run, _| {
        (
            run.nodes()
                .iter()
                .filter(|node| !node.up)
                .map(|node| node.id.0)
                .collect(),
            run.links().iter().filter(|link| link.cut).count() / 2,
        )
    })
}

/// Each sequence begins at the missing payment. Copies, people, lamps, situations and the lag's positions are counted from 0.
#[test]
fn known_sequences_give_their_screens() {
    let (mut screens, mut rates) = (String::new(), std::rc::Rc::default());
    for line in include_str!("sequences.txt")
        .lines()
        .filter(|line| !line.starts_with(' '))
    {
        let mut visitor = Visitor::new();
        visitor.store.rates = rates;
        line.split(", ").for_each(|step| follow(&mut visitor, step));
        rates = visitor.measure().store.rates.clone();
        let (value, said, (down, cuts)) = (visitor.value(), visitor.caption(), faults(&visitor));
        let w = Setup::from_scenario(&visitor.store.scenario).w;
        writeln!(
            screens,
            "{line}\n  {}\n  W {w}, down {down:?}, {cuts} cut",
            format!("{} {}", said.headline, said.text).trim_end()
        )
        .unwrap();
        let labels = value
            .labels(crate::knobs::setting_name)
            .into_iter()
            .map(|label| format!("{} {}", label.name, label.remark));
        for more in labels.chain(visitor.store.notice.text()) {
            writeln!(screens, "  {}", more.trim()).unwrap();
        }
    }
    expect_test::expect_file!["sequences.txt"].assert_eq(&screens);
}

pub(super) fn pick<T: Clone>(random: &mut Random, all: &[T]) -> T {
    all[random.below(all.len() as u32) as usize].clone()
}

/// Does something that the page offers. Returns whether that asks for earlier things to be undone.
pub(super) fn do_anything(visitor: &mut Visitor, random: &mut Random, presets: &[Preset]) -> bool {
    let (value, promise) = (visitor.value(), pick(random, &READ_PROMISES));
    let click = match random.below(14) {
        0 | 1 => Click::Mode(pick(random, &Mode::ALL)),
        2 => Click::Activity(
            pick(random, &Situation::ALL.map(Situation::scene)),
            value.setup.mode,
        ),
        3 | 4 => {
            let parameter = pick(random, &Parameter::ALL);
            let [first, _, last] = value.setup.slider_range(parameter);
            Click::Slide(parameter, random.between(first, last))
        }
        5 => match &candidates(&visitor.store.scenario, promise)[..] {
            [] => Click::Resume,
            fixes => Click::Try(value.with_fix(&pick(random, fixes)).unwrap()),
        },
        6 => Click::Adjust(value.with_preset(&pick(random, presets)).unwrap(), None),
        7 => Click::ShowViolation(promise, value.setup.mode),
        8 => Click::Resume,
        9 if let Some(parent) = visitor.store.branches.parent() => {
            visitor.enter(story::go_to_branch(&visitor.store, parent.id).unwrap());
            return true;
        }
        _ => {
            let press = pick(random, &visitor.stage().buttons()).action;
            visitor.press(press);
            assert_eq!(visitor.store.error, None);
            if let ButtonAction::Crash(node) | ButtonAction::Restart(node) = press {
                assert_eq!(
                    faults(visitor).0.contains(&node.0),
                    press == ButtonAction::Crash(node),
                    "{}",
                    Address::from_playground(&visitor.value())
                );
            }
            return false;
        }
    };
    visitor.click(click);
    false
}

#[test]
#[ignore = "slow"]
fn after_any_clicks_buttons_equal_their_runs_nothing_goes_silently_and_the_address_opens_the_same()
{
    let presets = presets();
    for seed in test_support::sweep(0..240) {
        let (mut visitor, mut random) = (Visitor::new(), Random::of(seed));
        for _ in 0..12 {
            let before = visitor.value();
            let is_back = do_anything(&mut visitor, &mut random, &presets);
            let value = visitor.value();
            let link = address::address_of_whole_run(&visitor.store, None).to_string();
            let opened = address::open(&Address::read(&link).unwrap(), OPENING).expect(&link);
            assert_eq!(
                (opened.playground.as_ref(), &opened.scenario),
                (Some(&value), &visitor.store.scenario),
                "{seed}: {link}"
            );

            let notice = visitor.store.notice.text().unwrap_or_default();
            for extra in before.extras.iter().filter(|_| !is_back) {
                assert!(
                    value.extras.iter().any(|kept| kept.source == extra.source)
                        || notice.contains(&extra.name),
                    "{seed}: {link}"
                );
            }
            for action in before
                .with_replayable_actions()
                .actions
                .iter()
                .filter(|_| !is_back)
            {
                assert!(
                    value
                        .actions
                        .iter()
                        .any(|kept| kept.action == action.action)
                        || notice.contains("actions are undone"),
                    "{seed}: {link}"
                );
            }
            // Each action that the round has accepted also happens in it.
            let (scenario, episode) = (
                &visitor.store.scenario,
                visitor.store.run.episode().expect(&link),
            );
            let waiting = scenario.script.iter().filter(|entry| {
                scenario.entry_has(entry.entry, "by_hand")
                    && scenario.trigger(entry.entry).is_some()
            });
            let happened = visitor.store.run.with_run(|run, _| {
                user_action_times(run)
                    .filter(|at| *at <= episode.end)
                    .count()
            });
            assert_eq!(waiting.count(), happened, "{seed}: {link}");

            for mode in Mode::ALL {
                let mut clicking = Visitor {
                    store: visitor.store.clone(),
                };
                let played = clicking
                    .click(Click::Mode(mode))
                    .finish()
                    .result()
                    .expect(&link);
                // A click changes the seed only for a worse result.
                let own = value.in_mode(mode).result().expect(&link);
                assert!(
                    played == own
                        || clicking.value().actions.is_empty() && played.ending > own.ending,
                    "{seed}: {link}"
                );
                assert_ne!(clicking.headline(), "", "{seed}: {link} in {mode:?}");
            }
            if random.percent(70) {
                visitor.finish();
            } else {
                visitor.store.run.seek(SimTime(
                    episode.start.0
                        + (episode.end.0 - episode.start.0) * u64::from(random.below(100)) / 100,
                ));
            }
        }
    }
}
