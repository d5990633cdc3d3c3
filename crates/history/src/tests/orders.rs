//! Each order that proves a `yes` is replayed here, by the definitions alone.

use test_support::{exceeds, try_all};

use super::definitions::{Sort, by_coarse_clock, by_pairs, random_history};
use crate::{Action, Budget, Consistency, History, Judge, Operation, Verdict, judge, read};

const BUDGET: Budget = Budget { steps: 2_000_000 };

/// Whether the first has to come before the second.
pub(crate) fn precedes(promise: Consistency, first: &Operation, second: &Operation) -> bool {
    let is_own = first.session == second.session && first.sort_key() < second.sort_key();
    first.ends.is_some_and(|ends| match promise {
        Consistency::Linearizable => ends < second.begins || is_own && ends == second.begins,
        _ => is_own,
    })
}

/// Checks that these lines, in this order, prove a promise.
pub(crate) fn replay(history: &History, promise: Consistency, order: &[u32]) {
    let (mut held, mut left) = (history.initial.clone(), history.operations.clone());
    for line in order {
        let step: Vec<Operation> = left.extract_if(.., |it| it.line == *line).collect();
        assert!(!step.is_empty(), "{line} twice in {order:?}");
        for next in step {
            let is_early = left.iter().any(|other| precedes(promise, other, &next));
            let held = &mut held[next.key.0 as usize];
            let fits = match next.action {
                Action::Write(_) => true,
                Action::Read(value) | Action::Swap(value, _) => *held == value,
                Action::NoSwap(value) => *held != value,
            };
            assert!(
                fits && !is_early,
                "{promise:?}: {line} in {order:?} of {:#?}",
                history.operations
            );
            *held = next.wrote().unwrap_or(*held);
        }
    }
    assert!(
        left.iter().all(|it| it.ends.is_none()),
        "{order:?} lacks {left:?}"
    );
}

/// Replays the orders of a history. Returns how many there are.
fn replayed(history: &History) -> usize {
    let promises = [Consistency::Linearizable, Consistency::Sequential];
    let report = Judge::new(history, BUDGET).only(&promises).report();
    for one in report.assessments() {
        assert_eq!(one.order().is_some(), *one.verdict() == Verdict::Yes);
        let Some(order) = one.order() else { continue };
        replay(history, one.promise(), order);
    }
    report.assessments().filter_map(|one| one.order()).count()
}

#[test]
fn each_order_explains_its_history() {
    let mut count = 0;
    try_all(12_000, |case, random| {
        let history = random_history(random, Sort::of(case, (1, 14)));
        count += replayed(&match case / 19 % 3 {
            0 => history,
            1 => by_coarse_clock(history, 4),
            _ => by_pairs(by_coarse_clock(history, 2)),
        });
    });
    assert!(exceeds(count, 4_000), "{count}");
}

#[test]
fn the_reads_of_a_transaction_are_one_step_of_the_order() {
    let events = [
        (0, "[[:w 1 1]]"),
        (0, "[[:w 2 1]]"),
        (1, "[[:r 1 1] [:r 2 nil]]"),
        (1, "[[:r 1 1] [:r 2 1]]"),
    ];
    let event = |(process, value)| {
        [":invoke", ":ok"]
            .map(|kind| format!("{{:type {kind}, :f :txn, :value {value}, :process {process}}}\n"))
            .concat()
    };
    for (order, count) in [([0, 1, 2, 3], 1), ([0, 2, 1, 3], 2)] {
        let text = order.map(|place| event(events[place])).concat();
        assert_eq!(replayed(&read(text.as_bytes()).unwrap()), count);
    }
}

#[test]
fn a_verdict_is_the_same_alone_and_with_work_done_ahead() {
    try_all(1_500, |case, random| {
        let history = random_history(random, Sort::of(case, (1, 10)));
        let all = judge(&history, BUDGET);
        for one in all.assessments() {
            let alone = Judge::new(&history, BUDGET).only(&[one.promise()]).report();
            assert_eq!(
                Vec::from_iter(alone.verdicts()),
                [(one.promise().name(), one.verdict())]
            );
        }
        let ahead = Judge::new(&history, BUDGET);
        ahead.work_ahead();
        assert_eq!(ahead.report(), all);
    });
}

/// A search would need more steps than this budget has.
#[test]
fn one_stale_read_among_a_thousand_sessions_needs_no_search() {
    let line = |place: usize| {
        let (op, value) = match place {
            901 => ("read", 800),
            _ if place % 2 == 1 => ("read", place - 1),
            _ => ("write", place),
        };
        let (session, invoke, returns) = (place * 7 % 1_000, 2 * place, 2 * place + 1);
        format!(
            r#"{{"session":{session},"op":"{op}","key":"x","value":{value},"invoke":{invoke},"return":{returns}}}"#
        ) + "\n"
    };
    let history = read(String::from_iter((0..10_000).map(line)).as_bytes()).unwrap();
    let report = judge(&history, Budget { steps: 100_000 });
    assert_eq!(
        [
            report.linearizable.word(),
            report.sequential.word(),
            report.causal.word()
        ],
        ["no", "yes", "yes"]
    );
}

/// The clients of a run of Jepsen against etcd: `etcd_043.log` in the tests of `todc-utils`.
#[test]
fn a_short_search_finds_an_order_among_few_values() {
    let sessions = "rN rN w2 w3 r3 r0 w2 w1 w3 w4 c13?|rN rN w3 r3 c30?|rN r2 r3 w3 r2 w3 r4 c40 w4 r2 r3 w3 w2 r2|w3 r3 w1 c30?|\
        w2 r3 w0 r3 r3 r3 w4?|w4?|w3?|r3 r3 r0 w3 w0 w1 r2|c04?|w0 r2 w0 c04 r2|r0 c42 r0 c00?|r0 r2 c33 c24?|w1?|c00?|c40?";
    let call = |short: &str| match short.split_at(1) {
        ("c", rest) => format!(" cas(x,{},{}){}", &rest[..1], &rest[1..2], &rest[2..]),
        (verb, rest) => format!(" {verb}(x,{}){}", rest[..1].replace('N', "NIL"), &rest[1..]),
    };
    let rows = sessions.split('|').zip(0..).map(|(row, number)| {
        format!(
            "P{number}:{}\n",
            String::from_iter(row.split(' ').map(call))
        )
    });
    let history = read(String::from_iter(rows).as_bytes()).unwrap();
    assert!(crate::check::sequential::short_order(&history, 7_000_000).is_some());
}
