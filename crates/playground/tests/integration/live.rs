//! Tests the lanes and the rates of live traffic against an independent count, and against theory.

use playground::live::{Lanes, LiveRates, RequestResult, caption, mode_summary};
use replication::guarantees::is_guaranteed;
use replication::primitives::ids::{Change, Value};
use replication::trace::{Action, Kind, Outcome};
use trials::sweep;

use super::*;

fn live(parameters: &str) -> Playground {
    linked(&format!("whatif=live&{parameters}")).expect(parameters)
}

fn rates(parameters: &str) -> LiveRates {
    LiveRates::measure(&live(parameters).with_seed(0), 4)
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
        for (lane, fix) in ["leader_reads", "sticky", "one_partition"]
            .into_iter()
            .enumerate()
        {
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
                (healthy.guaranteed[0], healthy.failed.part),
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
fn the_core_guarantees_nothing_that_a_handover_could_break() {
    use PromiseId::{ConsistentPrefix, ReadYourWrites};
    use playback::episode::{ALICE, BOB, CAROL};
    for (parameters, promise, client, expected) in [
        ("mode=sync", ReadYourWrites, ALICE, true),
        ("mode=sync", ReadYourWrites, BOB, false),
        ("fix=one_partition", ConsistentPrefix, CAROL, true),
        // Bob answers at his own leader, which may not have the question yet.
        (
            "mode=multi-leader&fix=leader_reads",
            ConsistentPrefix,
            CAROL,
            false,
        ),
    ] {
        let round = live(parameters).scenario();
        assert_eq!(
            is_guaranteed(&round, promise, client),
            expected,
            "{parameters}"
        );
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
            .filter(|batch| batch.settings.setup == playground.setup)
        {
            let rates = batch.measure();
            // A reply that comes twice counts once.
            cache.add(&batch, rates.clone());
            cache.add(&batch, rates);
        }
        let rates = cache.live(&playground.next_round()).unwrap();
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
