//! Figures of the playground whose author has chosen the controls, the lanes or the captions.

use std::assert_matches;

use playground::live::WARM_UP;
use playground::picture::{animation_span, key_moment};
use playground::{
    Activity, Control, Mode, ModeRows, Parameter, PlaygroundScene, RateCache, RequestOutcome,
    Selection, Situation,
};
use replication::primitives::ids::{ClientId, KeyId, Place};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use scene::traffic::{Depicts, Traffic, View};
use test_support::{Random, try_all};

use super::sequences::pick;
use super::visitor::Visitor;
use crate::edit::playground::{Click, is_at_result};
use crate::links::address;
use crate::links::visit::open_playground;
use crate::store::Intent;

impl Visitor {
    fn next_round(&mut self) {
        self.store.run.seek(SimTime(u64::MAX));
        assert!(self.follow_round(), "it is live traffic");
    }

    pub(super) fn link(&self) -> String {
        let at = |run: &dyn replication::run::Run| {
            address::address_of_run(
                &self.store,
                None,
                run.now(),
                &run.records()[..run.happened()],
            )
        };
        format!("#{}", self.store.run.with_run(|run, _| at(run)))
    }

    fn authors_caption(&self) -> Option<String> {
        Some(
            self.store
                .run
                .with_run(|run, index| narration::figure_caption(run, index))?
                .headline,
        )
    }

    fn traffic_headline(&self) -> String {
        let (status, store) = (self.store.status().unwrap(), &self.store);
        let mut rates = RateCache::default();
        rates.complete(&status.settings);
        let said = |run: &dyn replication::run::Run, index: &scene::SceneIndex| {
            playground::live::caption(&status, &store.selection, (run, index), &rates)
        };
        store.run.with_run(said).headline
    }
}

#[test]
fn knobs_have_names_or_pointers_in_any_spelling_and_lanes_imply_live_traffic() {
    let visitor =
        Visitor::at("#knobs=Lag, What if,/protocol/w,/reads/policy&lanes=Read_your_writes&at=12s");
    let controls = vec![
        Control::Slider(Parameter::Lag),
        Control::WhatIf,
        Control::Slider(Parameter::Write),
        Control::Setting("/reads/policy".to_owned()),
    ];
    let chosen = Selection {
        controls: Some(controls),
        lanes: Some(vec![Promise::ReadYourWrites]),
        ..Selection::default()
    };
    assert_eq!(*visitor.store.selection, chosen);
    assert_eq!(visitor.value(), Visitor::at("#whatif=live").value());
}

#[test]
fn what_a_figure_can_not_use_is_reported() {
    let problem = |url| open_playground(url).err().expect(url);
    let all = [
        "#whatif=live&knobs=lag,speed",
        "#whatif=live&knobs=/reads/speed",
        "#lanes=linearizable",
        "#whatif=leader-crashes&lanes=monotonic-reads",
        "#whatif=two-pay&promise=monotonic-reads",
        "#lanes=read-your-writes&promise=monotonic-reads",
        "#whatif=live&at=45s",
        "#whatif=live&height=tall",
    ];
    expect_test::expect![[r#"
        knobs=speed: allowed are mode, n, w, r, lag, whatif, or the JSON pointer of a setting, as /reads/policy
        knobs=/reads/speed: allowed are mode, n, w, r, lag, whatif, or the JSON pointer of a setting, as /reads/policy
        lanes=linearizable: allowed are read-your-writes, monotonic-reads, consistent-prefix
        lanes=monotonic-reads: only the playground with whatif=live has lanes
        promise=monotonic-reads: only the playground with whatif=live has a chosen promise
        promise=monotonic-reads: only a promise that lanes lists is allowed: read-your-writes
        at=45000: a time up to 30000 is allowed, where this round of live traffic ends
        height=tall: only the element has a size, and there a number of pixels or a CSS size is allowed, as 560, 80vh or auto
    "#]].assert_eq(&(all.map(problem).join("\n") + "\n"));
}

#[test]
fn a_valid_parameter_without_effect_gets_one_warning() {
    let warnings = |url: &str| open_playground(url).expect(url).1.warnings;
    let all = [
        "#playground?knobs=mode&choices=async,synk",
        "#playground?knobs=lag&choices=async,sync",
        "#whatif=live&captions=45s | Hello",
        "#mode=sync&moves=1",
    ];
    expect_test::expect![[r#"
        choices=synk: allowed are async, semi-sync, sync, majority, leaderless, multi-leader, or the values of a setting that knobs names, as knobs=/reads/policy&choices=any,leader
        choices=async,sync: this figure offers no modes; add mode to knobs
        captions=45000 | Hello: a time up to 30000 is allowed, where this run ends
        moves=1: only a puzzle has moves
    "#]].assert_eq(&(all.map(warnings).concat().join("\n") + "\n"));
    for url in [
        "#mode=async&knobs=/reads/policy&choices=any,leader",
        "#mode=async&knobs=&show=modes&choices=async,sync",
        "#fault=leader-crashes@40s&captions=45s | Hello",
    ] {
        assert_eq!(warnings(url), [""; 0], "{url}");
    }
    for implying in ["fault=network-splits", "lanes=monotonic-reads"] {
        let [first, second] =
            [1, 2].map(|v| Visitor::at(&format!("#{implying}&preset=riak&v={v}")).value());
        assert_eq!(first, second);
    }
}

#[test]
fn choices_restrict_the_modes_and_the_menus_and_stay_in_the_link() {
    let modes = |visitor: &Visitor| {
        visitor
            .store
            .selection
            .shown_modes(visitor.value().setup.mode)
    };
    let mut visitor =
        Visitor::at("#whatif=live&knobs=mode,w,/reads/policy&choices=Quorum,any,sync,leader");
    assert_eq!(visitor.value(), Visitor::at("#whatif=live").value());
    assert_eq!(visitor.store.selection.menu_choices, ["any", "leader"]);
    visitor.click(Click::Mode(Mode::Sync));
    assert_eq!(modes(&visitor), [Mode::Async, Mode::Sync, Mode::Majority]);
    let again = Visitor::at(&visitor.link());
    assert_eq!(modes(&again), modes(&visitor));
    assert_eq!(again.store.selection.menu_choices, ["any", "leader"]);
    visitor.click(Click::Slide(Parameter::Write, 2));
    assert!(modes(&visitor).contains(&visitor.value().setup.mode));
    assert_eq!(modes(&visitor).len(), 4);
}

#[test]
fn the_buttons_of_two_modes_have_the_measure_of_the_headline_and_the_wait() {
    let visitor = Visitor::at("#knobs=mode&choices=async,sync&lanes=read-your-writes&v=4");
    let (value, selection) = (visitor.value(), &visitor.store.selection);
    let mut rates = RateCache::default();
    while let Some(batch) = ModeRows::next_batch(&value, selection, &rates) {
        rates.add(&batch, batch.measure());
    }
    let ModeRows { questions, rows } = ModeRows::from_cache(&value, selection, &rates);
    let rows = String::from_iter(
        rows.iter()
            .map(|row| format!("{}: {}\n", row.mode.name(), row.description(questions))),
    );
    expect_test::expect![[r#"
        Async: A write waits: 53 ms · Own write missed: 42 % · Leader crashes: data lost · A copy is down: goes on · Two writers: in order
        Sync: A write waits: 441 ms · Own write missed: never · Leader crashes: safe · A copy is down: blocks · Two writers: in order
    "#]].assert_eq(&rows);
    assert_eq!(rates.live(&value.in_mode(Mode::SemiSync)), None);
}

#[test]
fn the_modes_of_a_figure_are_about_its_crash_from_the_start_and_admit_a_loss_by_two_faults() {
    let faults = "fault=leader-crashes";
    let second = format!("{faults}&fault=follower-down@11500");
    for (faults, at_ms, gain) in [
        (faults, 10_000, "safe"),
        (&second, 14_000, "data lost, here"),
    ] {
        let visitor = Visitor::at(&url_of(&format!(
            "mode=majority&knobs=mode&choices=majority&lanes=&v=4&{faults}"
        )));
        let (value, store) = (visitor.value(), &visitor.store);
        store.run.simulate_to_end();
        store.run.seek(SimTime(1000 * at_ms));
        let (status, mut rates) = (store.status().unwrap(), RateCache::default());
        rates.complete(&value);
        for situation in [Situation::LeaderCrashes, Situation::NetworkSplits] {
            rates.complete(&value.payment_in(situation));
        }
        let table = ModeRows::at_cursor(&status, &store.selection, &rates);
        assert_eq!(table.rows[0].cells[2].as_ref().unwrap().text(), gain);
        let caption = store.run.with_run(|run, index| {
            playground::live::caption(&status, &store.selection, (run, index), &rates)
        });
        assert_eq!(
            caption.text.contains("a second fault"),
            faults == second,
            "{caption:?}"
        );
    }
}

#[test]
fn each_mode_of_a_figure_meets_its_crash_again_even_in_a_later_round() {
    for (knobs, is_repeated) in [("&knobs=mode", true), ("", false)] {
        let mut visitor = Visitor::at(&url_of(&format!("fault=leader-crashes&lanes=&v=4{knobs}")));
        visitor.next_round();
        visitor.store.run.seek(SimTime(20_000_000));
        let status = visitor
            .click(Click::Mode(Mode::Majority))
            .store
            .status()
            .unwrap();
        assert_eq!(
            (status.coming.is_some(), status.settings.setup.mode),
            (is_repeated, Mode::Majority)
        );
    }
}

#[test]
fn paper_shows_what_a_fault_has_done() {
    let printed = |parameters: &str| {
        let visitor = Visitor::at(&url_of(&format!("lanes=&v=4&{parameters}")));
        let store = &visitor.store;
        store.run.simulate_to_end();
        store.run.seek(
            store
                .run
                .with_run(|run, _| key_moment(run, &store.selection)),
        );
        let status = store.status().unwrap();
        (
            status.settings.situation(),
            status.losses.len(),
            status.availability.last_write,
        )
    };
    let (crash, losses, _) = printed("fault=leader-crashes");
    assert_eq!((crash, losses), (Situation::LeaderCrashes, 1));
    assert_eq!(
        printed("fault=leader-crashes&mode=majority"),
        (Situation::LeaderCrashes, 0, Some(RequestOutcome::Succeeded))
    );
    assert_matches!(
        printed("fault=follower-down@25s&mode=sync"),
        (Situation::FollowerDown, 0, Some(RequestOutcome::Failed))
    );
}

#[test]
fn a_moving_picture_begins_just_before_a_late_fault() {
    let store = Visitor::at(&url_of("fault=network-splits@25s")).store;
    store.run.simulate_to_end();
    let span = store.run.with_run(|run, _| animation_span(run, None, None));
    assert_eq!(span.from_us, 24_300_000);
    assert!(span.to_us > 27_000_000, "{span:?}");
}

#[test]
fn the_link_to_a_shorter_round_leaves_out_the_captions_after_its_end() {
    let mut visitor = Visitor::at("#fault=leader-crashes@40s&captions=12s | A%0A45s | B");
    visitor.next_round();
    let (_, opened) = open_playground(&visitor.link()).unwrap();
    assert_eq!((opened.captions.len(), opened.warnings.len()), (1, 0));
}

#[test]
fn the_headline_the_people_and_the_violations_are_about_the_chosen_promise() {
    let headlines = [
        "lanes=read-your-writes",
        "lanes=consistent-prefix,monotonic-reads",
        "lanes=read-your-writes&mode=sync",
        "promise=Consistent prefix",
    ];
    let headlines = headlines.map(|url| Visitor::at(url_of(url).as_str()).traffic_headline());
    expect_test::expect![[r#"
        42 % of Alice’s reads miss her own write.
        5 % of Carol’s reads go back in time.
        Alice always sees her own write.
        6 % of Carol’s reads are out of order.
    "#]]
    .assert_eq(&(headlines.join("\n") + "\n"));

    for (parameters, people, has_answers) in [
        ("whatif=live", &[0][..], false),
        ("whatif=live&lanes=", &[0], false),
        ("lanes=monotonic-reads", &[0, 1, 2], true),
        ("lanes=&promise=consistent-prefix", &[0, 1, 2], true),
    ] {
        let store = Visitor::at(&url_of(parameters)).store;
        let view = View::new(store.selection.chosen_promise(), (700.0, 300.0));
        let picture =
            (store.run).with_run(|run, index| Traffic::default().picture(run, index, view));
        let drawn = (0..3).filter(|id| picture.icon(Place::Client(ClientId(*id))).is_some());
        let mut marks = picture.scrolling.iter().chain(&picture.fixed);
        let draws_answers = marks.any(|mark| matches!(mark.depicts, Depicts::Key(_, KeyId(1))));
        assert_eq!(
            (&*Vec::from_iter(drawn), draws_answers),
            (people, has_answers),
            "{parameters}"
        );
    }
}

#[test]
fn a_link_to_the_moment_of_a_violation_opens_its_card_unless_it_names_another() {
    for (named, expected) in [
        ("", Promise::ConsistentPrefix),
        ("&promise=read-your-writes", Promise::ReadYourWrites),
    ] {
        let store = Visitor::at(&url_of(&format!("whatif=live{named}"))).store;
        store.run.seek(SimTime(13_335_347));
        let opened = store.after(Intent::Highlight(store.linked_violation()));
        assert_eq!(opened.selection.chosen_promise(), expected);
    }
}

fn url_of(parameters: &str) -> String {
    format!("#playground?{parameters}")
}

#[test]
fn the_round_button_plays_a_payment_again_at_its_result() {
    let mut visitor = Visitor::at("#playground");
    visitor.click(Click::Resume).finish().click(Click::Resume);
    assert_ne!(visitor.value().activity(), Activity::Live);
    assert!(visitor.store.playback.is_playing() && !is_at_result(&visitor.store.run));
}

#[test]
fn a_caption_lasts_from_round_to_round_but_not_under_other_settings_or_faults() {
    let mut visitor = Visitor::at("#whatif=live&captions=10000 | Watch the first card");
    let caption = Some("Watch the first card.".to_owned());
    visitor.next_round();
    assert_eq!(visitor.authors_caption(), caption);
    assert_eq!(Visitor::at(&visitor.link()).authors_caption(), caption);
    assert!(visitor.link().len() < 150, "{}", visitor.link());
    visitor.store.run.seek(WARM_UP.after_us(1_000_000));
    let meet = |situation| Click::Situation(situation, Mode::Async);
    for (away, back) in [
        (Click::Mode(Mode::Sync), Click::Mode(Mode::Async)),
        (meet(Situation::FollowerDown), meet(Situation::NothingFails)),
    ] {
        assert_eq!(visitor.click(away).authors_caption(), None);
        assert_eq!(visitor.click(back).authors_caption(), caption);
    }
}

#[test]
fn each_link_that_a_captioned_figure_writes_opens_again() {
    try_all(20, |_, random: &mut Random| {
        let start = pick(random, &["lanes=read-your-writes", "whatif=two-pay"]);
        let mut visitor = Visitor::at(&url_of(&format!("{start}&knobs=lag&captions=5100 | Mine")));
        for _ in 0..6 {
            let (mode, is_live) = (
                pick(random, &Mode::ALL),
                visitor.store.live_traffic().is_some(),
            );
            let scene = pick(
                random,
                &[PlaygroundScene::Live, PlaygroundScene::NothingFails],
            );
            let situation = pick(random, Activity::Live.situations());
            let slide = Click::Slide(pick(random, &Parameter::ALL), random.between(1, 5));
            match random.below(5) {
                0 if is_live => visitor.next_round(),
                1 => _ = visitor.click(Click::Activity(scene, mode)),
                2 => _ = visitor.click(Click::Situation(situation, mode)),
                3 => _ = visitor.click(slide),
                _ => _ = visitor.click(Click::Mode(mode)),
            }
            let (link, again) = (visitor.link(), Visitor::at(&visitor.link()));
            assert_eq!(again.value(), visitor.value(), "{link}");
            assert_eq!(
                again.store.selection.controls,
                visitor.store.selection.controls
            );
            let captions = |of: &Visitor| of.store.run.with_run(|_, index| index.captions.clone());
            assert_eq!(captions(&again), captions(&visitor), "{link}");
        }
    });
}
