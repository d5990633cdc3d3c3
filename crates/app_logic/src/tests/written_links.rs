//! Every link that the page writes opens the same run again, without a notice.

use playground::{Mode, OPENING, Parameter, Playground, PlaygroundScene, Question};
use replication::fixes::candidates;
use replication::primitives::ids::{ClientId, NodeId, Place, RegionId};
use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::presets::{Preset, presets};
use replication::trace::fingerprint;
use run_index::READ_PROMISES;
use scene::stage::ButtonAction;
use test_support::Random;
use text::address::PLAYGROUND;

use super::corpus::{fingerprint_of, of_element, of_frame, of_link};
use super::sequences::pick;
use super::visitor::Visitor;
use crate::edit::playground::Click;
use crate::edit::story::with_change;
use crate::knobs::{self, KnobChange, KnobContext};
use crate::links::address::{self, Address, LinkedMoment, OpenedLink, StorySource};
use crate::links::visit::open_playground;
use crate::scenario_changes::reshape::Reshape;
use crate::scenario_changes::{commands, one_click};

/// A change by one of the panel's knobs. Those that give the scenario another shape are more likely.
fn any_change(visitor: &Visitor, random: &mut Random) -> KnobChange {
    let groups = knobs::groups(knobs::all(&KnobContext::at_start(&visitor.store.scenario)));
    let lines = groups.iter().flat_map(|group| &group.lines);
    let mut offers = Vec::from_iter(lines.map(|line| line.knob.changes()));
    let must_reshape = random.percent(30);
    offers.retain(|changes| match changes.first() {
        Some(KnobChange::Reshape(_)) => true,
        other => other.is_some() && !must_reshape,
    });
    let changes = pick(random, &offers);
    pick(random, &changes).clone()
}

/// A request, or a command from one of the stage's menus.
fn any_action(visitor: &Visitor, random: &mut Random) -> Option<Click> {
    let round = &visitor.store.scenario;
    let names = &round.names;
    // The last nodes are those that only some settings have.
    let last = names.nodes.len() as u32 - 1;
    let node = NodeId(random.below(2 * last).min(last) as u8);
    let client = ClientId(random.below(names.clients.len() as u32) as u8);
    let region = RegionId(random.below(round.structure.regions.into()) as u8);
    let entries = visitor.store.run.with_run(|run, index| {
        let groups = match random.below(6) {
            0 => {
                let press = pick(
                    random,
                    &[ButtonAction::Read(client), ButtonAction::Write(client)],
                );
                return Some(vec![one_click::entry(run, press)]);
            }
            1 => {
                let link = (Place::Client(client), Place::Node(node));
                vec![commands::for_link(run, link)]
            }
            2 => vec![commands::for_message(
                run,
                index,
                any(random, run.in_flight())?,
            )?],
            3 if !names.regions.is_empty() => vec![commands::for_region(run, region)],
            _ => commands::for_node(run, node),
        };
        let all = groups.into_iter().flat_map(|group| group.commands);
        any(random, Vec::from_iter(all.map(|command| command.entries)))
    })?;
    Some(Click::of_entries(round, &entries))
}

fn any<T: Clone>(random: &mut Random, all: Vec<T>) -> Option<T> {
    (!all.is_empty()).then(|| pick(random, &all))
}

/// Something that the page offers. `None` if the page would refuse it.
fn any_click(visitor: &Visitor, random: &mut Random, presets: &[Preset]) -> Option<Click> {
    let (value, promise) = (visitor.value(), pick(random, &READ_PROMISES));
    let mode = value.setup.mode;
    Some(match random.below(16) {
        0 => Click::Mode(pick(random, &Mode::ALL)),
        1 => Click::Activity(pick(random, &PlaygroundScene::NAMED).1, mode),
        2 => Click::Situation(pick(random, value.activity().situations()), mode),
        3 | 4 => {
            let parameter = pick(random, &Parameter::ALL);
            let [first, _, last] = value.setup.slider_range(parameter);
            Click::Slide(parameter, random.between(first, last))
        }
        5 => Click::Adjust(value.with_preset(&pick(random, presets)).ok()?, None),
        6 => {
            let fixes = candidates(&visitor.store.scenario, promise);
            Click::Try(value.with_fix(&any(random, fixes)?).ok()?)
        }
        7 => {
            let mut without = value;
            let index = any(random, Vec::from_iter(0..without.extras.len()))?;
            without.extras.remove(index);
            Click::Try(without)
        }
        8 => pick(
            random,
            &[
                Click::ShowViolation(promise, mode),
                Click::Cell(mode, Question::BigSide),
                Click::Resume,
            ],
        ),
        9..=11 => any_action(visitor, random)?,
        _ => Click::Adjust(edited(&value, &any_change(visitor, random))?, None),
    })
}

fn edited(value: &Playground, change: &KnobChange) -> Option<Playground> {
    value
        .with_panel_edit(&|round| with_change(round, change))
        .ok()
}

/// Opens an address, and checks that the page has nothing to say about it.
fn opened_quietly(address: &Address) -> OpenedLink {
    let opened = address::open(address, OPENING).unwrap_or_else(|why| panic!("{why}\n{address}"));
    assert_eq!(opened.warnings, [""; 0], "{address}");
    opened
}

fn assert_links_reopen(visitor: &Visitor) {
    let store = &visitor.store;
    let base = || Some(StorySource::Named(PLAYGROUND.to_owned()));
    let here = store.run.with_run(|run, _| {
        address::address_of_run(store, base(), run.now(), &run.records()[..run.happened()])
    });
    let bar = of_link(&format!("#{here}"));
    let opened = opened_quietly(&bar);
    let mut run = run::open(opened.scenario.clone(), opened.scenario.seed);
    if let (Some(made), Some(LinkedMoment::Time(at))) = (bar.fingerprint, bar.at) {
        run.seek(at);
        assert_eq!(
            made.differs(&run.records()[..run.happened()]),
            None,
            "{here}"
        );
    }
    run.seek(SimTime(u64::MAX));
    assert_eq!(
        fingerprint(run.records()),
        fingerprint_of(&store.scenario),
        "{here}"
    );

    let texts = address::share_texts(&address::address_of_whole_run(store, base()), "", "", false);
    for address in [
        of_link(&texts.link),
        of_frame(&texts.frame),
        of_element(&texts.element),
    ] {
        assert!(
            opened_quietly(&address).scenario == store.scenario,
            "{address}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn after_any_settings_and_actions_each_link_opens_the_same_run_without_a_notice() {
    let presets = presets();
    for seed in test_support::sweep(0..200) {
        // Seeds that are close give the same numbers with an offset, so their clicks would soon be the same.
        let mut random = Random::of(seed << 16);
        let version = random.between(1, 4);
        let scene = pick(&mut random, &["live", "nothing-fails", "leader-crashes"]);
        let mut visitor = if random.percent(10) {
            Visitor::at("#playground?at=9000&made=4.e42eee91")
        } else {
            Visitor::at(&format!("#v={version}&whatif={scene}"))
        };
        for _ in 0..12 {
            if let Some(click) = any_click(&visitor, &mut random, &presets) {
                visitor.click(click);
            }
            let run = &visitor.store.run;
            run.seek(run.now().after_us(1000 * u64::from(random.below(8000))));
            visitor.follow_round();
            assert_links_reopen(&visitor);
        }
    }
}

#[test]
fn a_cursor_that_has_passed_the_end_of_idle_traffic_is_written_as_that_end() {
    let store = Visitor::at("#whatif=live").store;
    let end = store.scenario.limits.time;
    let address = address::address_of_run(&store, None, end.after_us(500_000), &[]);
    assert_eq!(opened_quietly(&address).at, Some(LinkedMoment::Time(end)));
}

#[test]
fn the_slider_of_regions_leaves_one_setting_in_force_and_then_none() {
    let mut value = Playground::default().in_scene(PlaygroundScene::Live);
    for (regions, extras) in [(2, 1), (3, 1), (2, 1), (1, 0)] {
        let change = KnobChange::Reshape(Reshape::Regions(regions, 3));
        let expected = with_change(&value.scenario(), &change).unwrap();
        value = edited(&value, &change).unwrap();
        assert_eq!(value.scenario().structure, expected.structure);
        assert_eq!(value.extras.len(), extras, "{regions}");
    }
}

#[test]
fn a_released_link_with_a_part_that_no_mode_can_use_opens_without_a_notice() {
    let regions =
        "(/regions:!((name:us-east,nodes:1),(name:eu-west,nodes:1),(name:ap-northeast,nodes:1)))";
    for (used, unused) in [
        ("v=3&mode=sync&whatif=live", "with=(/protocol/chain:true)"),
        ("v=3&mode=sync&whatif=live", "do=(crash:manager%203)"),
        ("v=3&mode=sync&whatif=live", "do=(cut:eu-west)"),
        (
            "v=3&mode=leaderless",
            "with=(/protocol/legs/w/lognormal/median_ms:80)",
        ),
        (
            &format!("v=2&mode=async&with={regions}"),
            "with=(/clients/0/region:us-east,/clients/1/region:eu-west)",
        ),
    ] {
        let (_, opened) = open_playground(&format!("#{unused}&{used}")).unwrap();
        assert_eq!(opened.warnings, [""; 0]);
        assert!(opened.scenario == Visitor::at(&format!("#{used}")).store.scenario);
    }
}
