//! Clicks in live traffic.

use playground::live::{Lanes, WARM_UP};
use playground::{Mode, Parameter};
use replication::primitives::ids::NodeId;
use replication::primitives::time::SimTime;
use scene::PICTURED;
use scene::stage::Press;

use super::visitor::Visitor;
use crate::clicks::{self, Click};
use crate::links::address::{self, Address};
use crate::store::{Intent, Stopped};

fn visitor() -> Visitor {
    let mut visitor = Visitor::new();
    visitor.click(Click::GoOn);
    visitor
}

#[test]
fn untouched_all_three_violations_happen_within_twenty_seconds_of_the_payment() {
    let visitor = visitor();
    let (run, now) = (&visitor.store.run, visitor.store.run.now());
    let until = run.with_pacing(|pacing| pacing.moment(pacing.screen_ms(now) + 20_000.0));
    let lanes = run.with(|run, _| Lanes::of(run));
    for lane in 0..3 {
        assert!(
            lanes
                .red_marks(lane)
                .iter()
                .any(|(at, _)| (now..until).contains(at)),
            "{:?}",
            lanes.red_marks(lane)
        );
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
    let is_up = |visitor: &Visitor| visitor.store.run.with(|run, _| run.nodes()[2].up);
    for (press, expected) in [
        (Press::Crash(NodeId(2)), false),
        (Press::Restart(NodeId(2)), true),
    ] {
        visitor.press(press).click(Click::Mode(Mode::Sync));
        let branches = visitor.store.branches.count();
        for _ in 0..2 {
            assert_eq!(is_up(&visitor), expected);
            assert_eq!(
                Address::read(&address::of_whole_run(&visitor.store, None).to_string())
                    .unwrap()
                    .to_playground()
                    .unwrap(),
                visitor.value()
            );
            visitor.store.run.seek(SimTime(u64::MAX));
            let next = clicks::next_round(&visitor.store).unwrap();
            next.state.run.seek(next.cursor);
            assert!(next.state.playback.is_playing() && next.state.seed == visitor.store.seed + 1);
            visitor.store = next.state;
        }
        assert_eq!(visitor.store.branches.count(), branches);
    }
    assert_eq!(visitor.value().actions, []);
}

#[test]
fn a_lamp_replays_its_violation_offers_the_textbook_fix_and_the_traffic_goes_on() {
    for (promise, fix) in PICTURED
        .into_iter()
        .zip(["leader_reads", "sticky", "one_partition"])
    {
        let mut visitor = visitor();
        let until = visitor
            .click(Click::Lamp(promise, Mode::Async))
            .store
            .playback
            .until()
            .unwrap();
        assert!(visitor.store.run.now() < until);
        visitor.store.run.seek(until);
        visitor.store = visitor.store.after(Intent::Stop(Stopped::There));
        visitor.store.run.with(|run, _| {
            assert_eq!(
                run.all_violations()[visitor.store.focus.unwrap()].promise,
                promise
            );
            assert_eq!(visitor.offered_fix(promise).id, fix);
        });
        assert!(visitor.store.is_going());
        let store = &visitor.click(Click::GoOn).store;
        assert_eq!(
            (store.run.now(), store.focus, store.playback.is_playing()),
            (WARM_UP, None, true)
        );
    }
}
