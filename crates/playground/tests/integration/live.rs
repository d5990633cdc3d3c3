//! Tests the verdicts and the rates of live traffic against an independent count, and against theory.

use playground::live::{JudgedRequests, LiveRates, ReadVerdict, WARM_UP};
use replication::guarantees::is_guaranteed;
use replication::primitives::ids::{Change, Value};
use replication::trace::{Action, Kind, Outcome};
use test_support::sweep;

use super::*;

pub(super) fn live(parameters: &str) -> Playground {
    linked(&format!("whatif=live&{parameters}")).expect(parameters)
}

pub(super) fn rates(parameters: &str) -> LiveRates {
    LiveRates::measure(&live(parameters).with_seed(0), 4)
}

/// What an answered read has shown.
struct Verdict {
    end: SimTime,
    is_stale: bool,
    /// For each promise whose picture has it, whether it breaks that.
    lanes: [Option<bool>; 3],
}

/// Judges each answered read by the numbers that the people wrote and saw, without a monitor or the meter.
fn by_the_numbers(run: &dyn Run) -> Vec<Verdict> {
    let number = |value| {
        if let Value::Number(number) = value {
            number
        } else {
            0
        }
    };
    let (mut asked, mut saved, mut view, mut newest, mut reads) =
        ([0; 3], [None; 3], [[0; 2]; 3], [[0; 2]; 3], Vec::new());
    // For each reader, the last question and the last answer that were "done" when its read began.
    let mut due = [[0; 2]; 3];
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
            Kind::Invoked { op, .. } => {
                due[usize::from(op.client.0)] = [saved[0], saved[1]].map(Option::unwrap_or_default)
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
                reads.push(Verdict {
                    end: record.at,
                    is_stale: question < due[who][0] || answer < due[who][1],
                    lanes: [
                        saved[who].map(|own| question < own),
                        (who == 2).then_some(question < before[0] || answer < before[1]),
                        (who == 2).then_some(
                            answer > question || asked_after.get(&question) > Some(&answer),
                        ),
                    ],
                });
                newest[who] = [question.max(before[0]), answer.max(before[1])];
            }
            _ => {}
        }
    }
    reads
}

#[test]
fn each_verdict_and_the_stale_reads_agree_with_the_numbers_that_the_people_saw() {
    let (mut red, mut stale) = ([0; 3], 0);
    for (seed, mode) in sweep(0..40).flat_map(|seed| Mode::ALL.map(|mode| (seed, mode))) {
        let quorums = if seed % 2 == 0 { "w=1&r=1" } else { "" };
        let playground = live(&format!(
            "v=4&mode=leaderless&{quorums}&seed={seed}&n={}&lag={}",
            2 + seed % 11,
            300 + 20 * seed
        ))
        .in_mode(mode);
        let run = playground.run();
        let requests = JudgedRequests::from_run(run.as_ref());
        let reads = requests.ended.iter().filter(|request| !request.is_write);
        let marks = reads.map(|read| {
            [0, 1, 2].map(|lane| {
                read.verdict(lane)
                    .map(|result| result != ReadVerdict::Right)
            })
        });
        let mut verdicts = by_the_numbers(run.as_ref());
        assert_eq!(
            Vec::from_iter(marks),
            Vec::from_iter(verdicts.iter().map(|read| read.lanes)),
            "{playground:?}"
        );
        verdicts.retain(|read| read.end >= WARM_UP);
        let counted = Share {
            part: verdicts.iter().filter(|read| read.is_stale).count() as u32,
            whole: verdicts.len() as u32,
        };
        assert_eq!(
            LiveRates::measure(&playground, 1).stale,
            counted,
            "{playground:?}"
        );
        stale += counted.part;
        let wrong = |lane: usize| {
            verdicts
                .iter()
                .filter(|read| read.lanes[lane] == Some(true))
                .count()
        };
        red = [0, 1, 2].map(|lane| red[lane] + wrong(lane));
    }
    assert!(stale > 0 && red.iter().all(|count| *count > 0));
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
fn only_sync_and_overlapping_quorums_are_never_stale() {
    for n in sweep(2..=12) {
        let copies = Setup::DEFAULT.with_slider(Parameter::Copies, n);
        let quorums = (1..=n).flat_map(|w| [(w, n + 1 - w), (w, (n - w).max(1))]);
        let leaderless = quorums.map(|(w, r)| Setup {
            mode: Mode::Leaderless,
            w,
            r,
            ..copies
        });
        for setup in leaderless.chain(Mode::ALL.map(|mode| copies.in_mode(mode))) {
            let playground = value(setup).traffic_in(Situation::NothingFails);
            let rates = LiveRates::measure(&playground, 2);
            // A follower of Majority shows a write only after its commit, even if it is the only one.
            let is_never_stale = setup.w + setup.r > n && setup.mode != Mode::Majority;
            assert_eq!(rates.is_never_stale, is_never_stale, "{setup:?}");
            assert_eq!(
                rates.summary(&playground).sign == "✓",
                is_never_stale,
                "{setup:?}"
            );
            assert!(!is_never_stale || rates.stale.part == 0, "{setup:?}");
            assert!(setup.w + setup.r > 2 || rates.stale.part > 0, "{setup:?}");
            assert_eq!(rates.fewest_copies, Some(setup.w), "{setup:?}");
        }
    }
}

#[test]
fn a_write_waits_longer_for_each_further_copy_and_so_does_a_read() {
    for n in sweep(2..=12) {
        let waits_us = |parameters: &str, wait_us: fn(&LiveRates) -> Option<u64>| {
            let of = |count| wait_us(&rates(&format!("n={n}&{parameters}={count}"))).unwrap();
            let all = Vec::from_iter((1..=n).map(of));
            assert!(
                all.is_sorted_by(|less, more| less < more),
                "{n} {parameters}: {all:?}"
            );
            all[0]
        };
        let of_async = waits_us("w", LiveRates::write_wait_us);
        let of_one_copy = [
            waits_us("mode=leaderless&r=1&w", LiveRates::write_wait_us),
            waits_us("mode=leaderless&w=1&r", LiveRates::read_wait_us),
        ];
        assert!(
            of_one_copy.iter().all(|us| us.abs_diff(of_async) < 5_000),
            "{n}"
        );
    }
}

#[test]
fn majority_is_never_staler_than_async() {
    for lag in [20, 80, 320] {
        let [majority, of_async] =
            ["majority", "async"].map(|mode| rates(&format!("mode={mode}&lag={lag}")).stale);
        assert!(majority.part <= of_async.part, "{lag}");
    }
}

#[test]
fn the_core_guarantees_nothing_that_a_handover_could_break() {
    use Promise::{ConsistentPrefix, ReadYourWrites};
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
