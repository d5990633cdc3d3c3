use replication::primitives::ids::{Change, NodeId, Value};
use replication::trace::{Action, Kind, Outcome};
use scene::PICTURED;
use scene::stage::Press;
use trials::sweep;

use super::*;
use crate::clicks::{self, Click};
use crate::links::address::{self, Address};
use crate::playground::{OPENING, Parameter};
use crate::playground::{RateCache, Summary};
use crate::store::{Intent, Stopped};
use crate::tests::visitor::Visitor;

fn open(link: &str) -> Playground {
    address::open(&Address::read(link).unwrap(), OPENING)
        .expect(link)
        .playground
        .unwrap()
}

fn live(parameters: &str) -> Playground {
    open(&format!("playground?whatif=live&{parameters}"))
}

fn rates(parameters: &str) -> Rates {
    Rates::measure(&live(parameters).with_seed(0), 4)
}

fn visitor() -> Visitor {
    let mut visitor = Visitor::new();
    visitor.click(Click::GoOn);
    visitor
}

/// For each answered read: whether it breaks each promise, by the numbers that the people wrote and saw, and no monitor.
fn by_the_numbers(run: &dyn Run) -> Vec<[Option<bool>; 3]> {
    let number = |value| {
        if let Value::Number(number) = value {
            number
        } else {
            0
        }
    };
    let (mut asked, mut saved, mut view, mut newest, mut reads) =
        ([0; 3], [None; 3], [[0; 2]; 3], [[0; 2]; 3], Vec::new());
    // For each question, the newest answer that Alice had seen before she asked it.
    let mut asked_after = std::collections::BTreeMap::new();
    for record in run.records() {
        match record.kind {
            Kind::Invoked {
                op,
                action:
                    Action::Write {
                        change: Change::Set(value),
                        ..
                    },
            } => {
                asked[usize::from(op.client.0)] = number(value);
                asked_after.entry(number(value)).or_insert(newest[0][1]);
            }
            Kind::Saw { op, key, held, .. } => {
                view[usize::from(op.client.0)][usize::from(key.0)] = number(held.value)
            }
            Kind::Ended {
                op,
                outcome: Outcome::Written { .. },
            } => saved[usize::from(op.client.0)] = Some(asked[usize::from(op.client.0)]),
            Kind::Ended {
                op,
                outcome: Outcome::Answered,
            } => {
                let who = usize::from(op.client.0);
                let ([question, answer], before) = (view[who], newest[who]);
                reads.push([
                    saved[who].map(|own| question < own),
                    Some(question < before[0] || answer < before[1]),
                    Some(answer > question || asked_after.get(&question) > Some(&answer)),
                ]);
                newest[who] = [question.max(before[0]), answer.max(before[1])];
            }
            _ => {}
        }
    }
    reads
}

#[test]
fn each_mark_agrees_with_the_numbers_that_the_people_saw() {
    let mut red = [0; 3];
    for (seed, mode) in sweep(0..40).flat_map(|seed| Mode::ALL.map(|mode| (seed, mode))) {
        let quorums = if seed % 2 == 0 { "w=1&r=1" } else { "" };
        let playground = live(&format!(
            "mode=leaderless&{quorums}&seed={seed}&n={}&lag={}",
            2 + seed % 11,
            300 + 20 * seed
        ))
        .in_mode(mode);
        let run = playground.run();
        let lanes = Lanes::of(run.as_ref());
        let reads = lanes.requests.iter().filter(|request| !request.is_write);
        let marks = reads.map(|read| {
            [0, 1, 2].map(|lane| {
                read.result(lane)
                    .map(|result| result != RequestResult::Right)
            })
        });
        assert_eq!(
            Vec::from_iter(marks),
            by_the_numbers(run.as_ref()),
            "{playground:?}"
        );
        red = [0, 1, 2].map(|lane| red[lane] + lanes.red_marks(lane).len());
    }
    assert!(red.iter().all(|count| *count > 0));
}

#[test]
fn the_rates_agree_with_theory() {
    for n in sweep(2..=12) {
        let of = |parameters: &str| {
            let rates = rates(&format!("n={n}&{parameters}"));
            assert!(
                (0..3).all(|lane| !rates.guaranteed[lane] || rates.lanes[lane].part == 0),
                "{n} {parameters}"
            );
            rates
        };
        let by_lag = [5, 320, 1500].map(|lag| of(&format!("lag={lag}")));
        for (lane, (_, fix)) in TEXTBOOK_FIXES.into_iter().enumerate() {
            assert!(
                by_lag.is_sorted_by(|less, more| less.lanes[lane].part < more.lanes[lane].part),
                "{n} {lane}"
            );
            assert_eq!(
                of(&format!("fix={fix}")).lanes[lane].percent().unwrap(),
                "0 %",
                "{n} {fix}"
            );
        }
        assert!(of("mode=sync").guaranteed[0] && of("fix=session_token").guaranteed[0]);
        assert!(of("mode=leaderless&w=1&r=1").lanes[0].part > 0);
        for (w, r) in [(1, n), (n, 1), (n - 1, 2), (n - 1, n - 1)] {
            let quorums = format!("mode=leaderless&w={w}&r={r}");
            let (healthy, down) = (of(&quorums), of(&format!("{quorums}&do=(crash:F1)")));
            assert_eq!(
                (healthy.guaranteed[0], healthy.failed().part),
                (w + r > n, 0),
                "{n} {quorums}"
            );
            assert_eq!(
                [
                    down.write_wait_us().is_none(),
                    down.read_wait_us().is_none()
                ],
                [w == n, r == n],
                "{n} {quorums}"
            );
        }
    }
}

#[test]
fn the_screen_says_what_the_rates_show() {
    let mut screens = String::new();
    for line in include_str!("screens.txt")
        .lines()
        .filter(|line| !line.starts_with(' '))
    {
        let (playground, mut cache) = (live(line), RateCache::default());
        while let Some(batch) = cache
            .next_batch(&playground)
            .filter(|batch| batch.setup == playground.setup)
        {
            let rates = Rates::of_batch(&batch);
            // A reply that comes twice counts once.
            cache.add(&batch, rates.clone());
            cache.add(&batch, rates);
        }
        let rates = cache.get(&playground.next_round()).unwrap();
        let (
            caption,
            Summary {
                words: result,
                wait,
                ..
            },
        ) = (
            caption(&playground.scenario(), Some(rates)),
            mode_summary(rates),
        );
        let lanes = rates
            .lanes
            .map(|share| share.percent().unwrap_or("none".to_owned()))
            .join(", ");
        screens += &format!(
            "{line}\n  {} {}\n  {result}, {}; {lanes}\n",
            caption.headline,
            caption.text,
            wait.unwrap_or_default()
        );
    }
    expect_test::expect_file!["screens.txt"].assert_eq(&screens);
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
                open(&address::of_whole_run(&visitor.store, None).to_string()),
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
    for (promise, (_, fix)) in PICTURED.into_iter().zip(TEXTBOOK_FIXES) {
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
            assert_eq!(fix_for(&visitor.value(), run, promise).unwrap().id, fix);
        });
        assert!(visitor.store.is_going());
        let store = &visitor.click(Click::GoOn).store;
        assert_eq!(
            (store.run.now(), store.focus, store.playback.is_playing()),
            (WARM_UP, None, true)
        );
    }
}
