//! Clicks in live traffic.

use std::rc::Rc;

use playback::violations::violation_time;
use playground::live::{JudgedRequests, WARM_UP};
use playground::{INJECTIONS_MAX, Mode, Parameter, Playground, PlaygroundScene, Remedy, Situation};
use replication::primitives::ids::NodeId;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::trace::{Kind, Outcome};
use run_index::READ_PROMISES;
use scene::stage::ButtonAction;
use scene::traffic::{is_drawn_read, violations_in_span};

use super::visitor::{Visitor, play_transition};
use crate::edit::common::apply_remedy;
use crate::edit::playground::Click;
use crate::links::address::{self, Address};
use crate::links::following::is_followed;
use crate::store::{Intent, StopReason};
use crate::texts::announcements::ViolationAnnouncer;

fn visitor() -> Visitor {
    let mut visitor = Visitor::new();
    visitor.click(Click::Activity(PlaygroundScene::Live, Mode::Async));
    visitor
}

#[test]
fn untouched_all_three_violations_happen_within_twenty_seconds_of_the_payment() {
    let visitor = visitor();
    let (run, now) = (&visitor.store.run, visitor.store.run.now());
    let until = run.with_pacing(|pacing| pacing.time_at(pacing.screen_ms(now) + 20_000.0));
    for promise in READ_PROMISES {
        let breaks = run.with_run(|run, _| {
            let mut all = run.violations().iter().enumerate();
            all.any(|(index, violation)| {
                violation.promise == promise
                    && is_drawn_read(run, violation)
                    && (now..until).contains(&violation_time(run, index))
            })
        });
        assert!(breaks, "{promise:?}");
    }
    assert!(visitor.store.playback.is_playing() && run.next_stop(now).is_none());
}

#[test]
fn no_mode_or_slider_stops_the_traffic_or_moves_the_clock() {
    let (mut visitor, now) = (visitor(), SimTime(12_345_678));
    visitor.store.run.seek(now);
    for (mode, parameter) in [Mode::Async, Mode::SemiSync, Mode::Sync, Mode::Leaderless]
        .into_iter()
        .flat_map(|mode| Parameter::ALL.map(|parameter| (mode, parameter)))
    {
        let [_, position, _] = visitor
            .click(Click::Mode(mode))
            .value()
            .setup
            .slider_range(parameter);
        for position in [position + 1, position] {
            let store = &visitor.click(Click::Slide(parameter, position)).store;
            assert!(
                store.playback.is_playing()
                    && store.run.now() == now
                    && store.run.next_stop(now).is_none()
            );
            assert!(store.run.next_event(now).unwrap() < now.after_us(500_000));
        }
    }
}

#[test]
fn a_fault_lasts_from_round_to_round_until_it_is_repaired() {
    let mut visitor = visitor();
    let is_up = |visitor: &Visitor| visitor.store.run.with_run(|run, _| run.nodes()[2].up);
    for (press, expected) in [
        (ButtonAction::Crash(NodeId(2)), false),
        (ButtonAction::Restart(NodeId(2)), true),
    ] {
        visitor.store.run.seek(SimTime(11_500_000));
        visitor.press(press).click(Click::Mode(Mode::Sync));
        let branches = visitor.store.branches.count();
        for _ in 0..2 {
            visitor.store.run.seek(SimTime(12_000_000));
            assert_eq!(is_up(&visitor), expected);
            assert_eq!(
                Address::read(&address::address_of_whole_run(&visitor.store, None).to_string())
                    .unwrap()
                    .to_playground()
                    .unwrap(),
                visitor.value()
            );
            visitor.store.run.seek(SimTime(u64::MAX));
            let seed = visitor.store.seed;
            assert!(visitor.follow_round());
            assert!(visitor.store.playback.is_playing() && visitor.store.seed == seed + 1);
        }
        assert_eq!(visitor.store.branches.count(), branches);
    }
    assert_eq!(visitor.value().actions, []);
}

#[test]
fn a_lamp_replays_its_violation_offers_the_textbook_fix_and_the_traffic_goes_on() {
    for (promise, fix) in READ_PROMISES
        .into_iter()
        .zip(["leader_reads", "sticky", "one_partition"])
    {
        let mut visitor = visitor();
        let until = visitor
            .click(Click::ShowViolation(promise, Mode::Async))
            .store
            .playback
            .until()
            .unwrap();
        assert!(visitor.store.run.now() < until);
        visitor.store.run.seek(until);
        visitor.store = visitor.store.after(Intent::Stop(StopReason::Target));
        visitor.store.run.with_run(|run, _| {
            assert_eq!(
                run.violations()[visitor.store.highlighted.unwrap()].promise,
                promise
            );
            assert_eq!(visitor.offered_fix(promise).id, fix);
        });
        assert!(visitor.store.can_pause());
        let store = &visitor.click(Click::Resume).store;
        assert_eq!(
            (
                store.run.now(),
                store.highlighted,
                store.playback.is_playing()
            ),
            (WARM_UP, None, true)
        );
    }
}

#[test]
fn a_replay_from_a_pause_stays_paused_and_so_does_its_fix() {
    let mut visitor = visitor();
    visitor.store = visitor.store.after(Intent::Pause);
    // The second replay begins while the first one plays.
    for promise in [READ_PROMISES[1], READ_PROMISES[0]] {
        visitor.click(Click::ShowViolation(promise, Mode::Async));
        assert!(visitor.store.playback.is_playing());
    }
    visitor.store = visitor.store.after(Intent::Stop(StopReason::Target));
    assert!(visitor.store.highlighted.is_some() && !visitor.store.can_pause());
    visitor.click(Click::Mode(Mode::Sync));
    assert!(!visitor.store.can_pause() && visitor.store.run.now() == WARM_UP);
}

#[test]
fn a_screen_reader_hears_each_wrong_read_once_even_if_the_cursor_goes_back() {
    let (visitor, mut announcer) = (visitor(), ViolationAnnouncer::default());
    let (store, mut spoken) = (&visitor.store, Vec::<(usize, String)>::new());
    let mut last = Vec::new();
    for at_ms in (10_000..16_000).chain(12_000..20_000).step_by(100) {
        store.run.seek(SimTime(1000 * at_ms));
        let news = store.run.with_run(|run, index| {
            announcer
                .announce(store, (run, index), &violations_in_span(run, index))
                .clone()
        });
        if news != last {
            spoken.extend(news.iter().cloned());
        }
        last = news;
    }
    let happened = store.run.with_run(|run, _| {
        let is_due = |index: &usize| {
            is_drawn_read(run, &run.violations()[*index])
                && violation_time(run, *index) > WARM_UP
                && violation_time(run, *index) <= run.now()
        };
        Vec::from_iter((0..run.violations().len()).filter(is_due))
    });
    assert_eq!(
        Vec::from_iter(spoken.iter().map(|(index, _)| *index)),
        happened
    );
    let own_write = "Read your writes: Alice wrote Question 12, but saw Question 11";
    assert!(
        spoken.iter().any(|(_, words)| words == own_write),
        "{spoken:?}"
    );
}

fn down(visitor: &Visitor) -> Vec<NodeId> {
    let nodes = visitor.store.run.with_run(|run, _| run.nodes());
    Vec::from_iter(nodes.iter().filter(|node| !node.up).map(|node| node.id))
}

/// Lets two seconds pass, and checks that the page's link opens the same value.
fn wait(visitor: &mut Visitor) -> &mut Visitor {
    visitor
        .store
        .run
        .seek(visitor.store.run.now().after_us(2_000_000));
    let link = address::address_of_whole_run(&visitor.store, None).to_string();
    assert_eq!(
        Address::read(&link).unwrap().to_playground(),
        Ok(visitor.value()),
        "{link}"
    );
    visitor
}

#[test]
fn the_leader_crashes_just_after_its_next_done_and_the_past_stays() {
    for mode in Mode::ALL {
        let (mut visitor, now) = (visitor(), SimTime(12_345_000));
        visitor.click(Click::Mode(mode)).store.run.seek(now);
        let past = |visitor: &Visitor| {
            visitor
                .store
                .run
                .with_run(|run, _| run.records()[..run.happened()].to_vec())
        };
        let before = past(&visitor);
        visitor.click(Click::Situation(Situation::LeaderCrashes, mode));
        assert!(
            past(&visitor) == before && visitor.store.playback.is_playing(),
            "{mode:?}"
        );
        visitor.store.run.with_run(|run, _| {
            let next = |is_it: fn(&Kind) -> bool| {
                run.records()[run.happened()..]
                    .iter()
                    .find(|record| is_it(&record.kind))
                    .unwrap()
                    .at
            };
            let done = next(|kind| {
                matches!(
                    kind,
                    Kind::Ended {
                        outcome: Outcome::Written { .. },
                        ..
                    }
                )
            });
            let crash = next(|kind| {
                matches!(
                    kind,
                    Kind::Crashed {
                        disk_lost: true,
                        ..
                    }
                )
            });
            assert_eq!(crash, done.after_us(1_000), "{mode:?}");
            let may_lose = matches!(mode, Mode::Async | Mode::MultiLeader);
            assert_eq!(
                JudgedRequests::from_run(run).losses.is_empty(),
                !may_lose,
                "{mode:?}"
            );
        });
    }
}

#[test]
fn a_situation_stays_until_its_repair_or_the_next_one() {
    let mut visitor = visitor();
    let meet = |situation| Click::Situation(situation, Mode::Async);
    let is_cut = |visitor: &Visitor| {
        visitor
            .store
            .run
            .with_run(|run, _| run.links().iter().any(|link| link.cut))
    };
    wait(wait(visitor.click(meet(Situation::LeaderCrashes))));
    assert_eq!(down(&visitor), [NodeId(0)]);
    // The new leader is not taken for a follower.
    wait(visitor.click(meet(Situation::FollowerDown)));
    assert_eq!(down(&visitor).len(), 1);
    assert!(
        !visitor
            .store
            .run
            .with_run(|run, index| narration::fault_captions::lacks_leader(run, index))
    );
    wait(visitor.click(meet(Situation::NetworkSplits)));
    assert!(down(&visitor).is_empty() && is_cut(&visitor));
    visitor.store.run.seek(SimTime(u64::MAX));
    assert!(visitor.follow_round());
    assert!(is_cut(wait(visitor.click(Click::Mode(Mode::Leaderless)))));
    // A repair on the stage ends the situation too.
    wait(visitor.press(ButtonAction::Heal(NodeId(0), Some(NodeId(1)))));
    assert!(!is_cut(&visitor));
    assert_eq!(visitor.store.status().unwrap().selected_situation, None);
    let status = visitor
        .press(ButtonAction::Crash(NodeId(1)))
        .store
        .status()
        .unwrap();
    assert!(status.selected_situation.is_none() && status.settings.has_lasting_fault());
}

#[test]
fn both_activities_meet_the_same_situation_and_a_pause_stays() {
    let mut visitor = visitor();
    visitor.store = visitor.store.after(Intent::Pause);
    visitor.click(Click::Situation(Situation::FollowerDown, Mode::Async));
    assert!(!visitor.store.can_pause() && down(&visitor) == [NodeId(2)]);
    visitor.click(Click::Activity(
        visitor.value().situation().scene(),
        Mode::Async,
    ));
    visitor.click(Click::Activity(PlaygroundScene::Live, Mode::Async));
    let link = address::address_of_whole_run(&visitor.store, None).to_string();
    assert!(link.contains("whatif=live&fault=follower-down"), "{link}");
}

#[test]
fn a_card_that_is_lit_shows_its_violation_and_another_one_only_chooses_its_promise() {
    for (at_ms, is_playing, is_replayed) in [
        (13_700, true, false),
        (15_000, true, true),
        (15_000, false, false),
        (15_800, true, false),
    ] {
        let (mut visitor, now) = (visitor(), SimTime(1000 * at_ms));
        visitor.store.run.seek(now);
        if !is_playing {
            visitor.store = visitor.store.after(Intent::Pause);
        }
        let store = &visitor.click(Click::Card(Promise::ConsistentPrefix)).store;
        assert_eq!(store.selection.chosen_promise(), Promise::ConsistentPrefix);
        assert_eq!(store.playback.is_playing(), is_playing);
        let replayed = (store.replay).map(|replay| {
            store
                .run
                .with_run(|run, _| violation_time(run, replay.violation))
        });
        assert_eq!(replayed, is_replayed.then_some(SimTime(13_335_347)));
        assert_eq!(store.traffic_time(), now);
    }
}

#[test]
fn an_example_from_another_run_leads_back_to_the_visitors_own() {
    let mut visitor = Visitor::at("#mode=leaderless&n=5&w=2&r=3&promise=consistent-prefix");
    let (own, now) = (visitor.value(), SimTime(15_000_000));
    Rc::make_mut(&mut visitor.store.rates).complete(&own);
    visitor.store.run.seek(now);
    let in_sync = own.in_mode(Mode::Sync);
    for (look, leave, expected) in [
        (Click::Card(Promise::ConsistentPrefix), Click::Resume, &own),
        (Click::Why(None), Click::Mode(Mode::Sync), &in_sync),
    ] {
        let store = &visitor.click(look).store;
        assert!(store.seed != own.seed && store.replay.is_some() && !is_followed(store));
        assert_eq!(visitor.value(), own);
        let store = &visitor.click(leave).store;
        assert_eq!((store.seed, store.run.now()), (own.seed, now));
        assert_eq!(visitor.value(), *expected);
    }
}

#[test]
fn a_promise_that_is_kept_has_no_example_and_why_explains_no_other() {
    let mut visitor = Visitor::at("#mode=leaderless&whatif=live&seed=14");
    visitor.store.run.seek(SimTime(18_909_816));
    let store = &visitor.click(Click::Card(Promise::ReadYourWrites)).store;
    assert!(store.replay.is_none() && store.panel.is_none());
    assert_eq!(store.explained_violation(None), None);
}

#[test]
fn a_repair_keeps_the_visitors_own_crash_and_another_fault_ends_it() {
    let url =
        "#mode=majority&fault=follower-down@11000&do=(crash:leader,during:write,wait_us:14000001)";
    for (situation, count) in [(Situation::NothingFails, 1), (Situation::NetworkSplits, 0)] {
        let mut visitor = Visitor::at(url);
        visitor.store.run.seek(SimTime(18_248_000));
        visitor.click(Click::Situation(situation, Mode::Majority));
        assert_eq!(down(wait(&mut visitor)).len(), count);
    }
}

#[test]
fn a_round_that_can_remember_no_more_faults_gives_way_to_the_next() {
    let (mut visitor, seed) = (visitor(), Playground::default().seed);
    let situations = [Situation::FollowerDown, Situation::NothingFails];
    for situation in situations.into_iter().cycle().take(INJECTIONS_MAX + 1) {
        assert_eq!(visitor.store.seed, seed);
        let run = &visitor.store.run;
        run.seek(run.now().after_us(10_000));
        visitor.click(Click::Situation(situation, Mode::Async));
    }
    let status = visitor.store.status().unwrap();
    assert_eq!(
        (visitor.store.seed, status.selected_situation),
        (seed + 1, Some(Situation::FollowerDown))
    );
}

#[test]
fn a_fix_that_only_moves_sliders_has_a_price_and_can_be_taken_back() {
    let mut visitor = Visitor::at("#whatif=live&mode=leaderless&w=1&r=1");
    let before = visitor.value();
    let remedy = Remedy::Fix(visitor.offered_fix(Promise::ReadYourWrites));
    visitor.store = play_transition(apply_remedy(&visitor.store, &remedy).unwrap());
    let tried = visitor.store.tried_setup.clone().unwrap();
    let label = visitor.value().setup_change_label(tried.name, tried.before);
    assert_eq!(label.remark, "price: writes and reads wait longer");
    assert_eq!(visitor.click(Click::Try(label.without)).value(), before);
    assert!(visitor.store.tried_setup.is_none());
}
