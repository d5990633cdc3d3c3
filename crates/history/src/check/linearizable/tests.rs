use stateright::semantics::{ConsistencyTester, LinearizabilityTester, SequentialSpec};
use test_support::{exceeds, try_all};
use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{Action as Event, History as Events};
use todc_utils::specifications::Specification;

use crate::check::linearizable;
use crate::check::linearizable::timeline::{Timeline, Turns};
use crate::check::linearizable::{KeyVerdict, descent, frontier};
use crate::tests::definitions::{
    Agreement, Sort, Store, by_coarse_clock, by_pairs, is_linearizable, only, random_history,
    stored,
};
use crate::tests::orders::replay;
use crate::{Action, Consistency, History, Operation, Steps, ValueId, Verdict, read};

fn judged(history: &History) -> Verdict {
    linearizable::judge(history, &mut Steps::new(10_000_000)).verdict
}

/// The verdict on some lines.
fn verdict_on(lines: &[&str]) -> Verdict {
    judged(&read(lines.join("\n").as_bytes()).unwrap())
}

#[test]
fn it_agrees_with_all_orders_tried_out() {
    let mut agreement = Agreement::default();
    try_all(100_000, |case, random| {
        let history = random_history(random, Sort::of(case, (1, 8)));
        agreement.check(&history, &is_linearizable, &judged);
    });
    assert!(
        exceeds(agreement.yes, 20_000) && exceeds(agreement.no, 20_000),
        "{agreement:?}"
    );
    assert_eq!(agreement.unknown, 0);
}

#[test]
fn with_coarse_clocks_it_agrees_with_all_orders_tried_out() {
    for is_paired in [false, true] {
        let mut agreement = Agreement::default();
        try_all(60_000, |case, random| {
            let history = random_history(random, Sort::of(case, (2, 8)));
            let history = by_coarse_clock(history, 2 + (case / 5 % 9) as u32);
            let history = if is_paired {
                by_pairs(history)
            } else {
                history
            };
            agreement.check(&history, &is_linearizable, &judged);
        });
        assert!(
            exceeds(agreement.yes, 10_000) && exceeds(agreement.no, 10_000),
            "{agreement:?}"
        );
        assert_eq!(agreement.unknown, 0);
    }
}

#[test]
fn a_sessions_own_operations_are_in_order_even_if_their_times_touch() {
    let write_1 = r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}"#;
    let write_2 = r#"{"session":"A","op":"write","key":"x","value":2,"invoke":1,"return":2}"#;
    let read_1 = r#"{"session":"A","op":"read","key":"x","value":1,"invoke":3,"return":4}"#;
    let no = Verdict::No(vec![1, 2, 3]);
    assert_eq!(verdict_on(&[write_1, write_2, read_1]), no);
    // Operations of two sessions overlap if their times touch.
    let by_another = write_2.replace("\"A\"", "\"B\"");
    assert_eq!(verdict_on(&[write_1, &by_another, read_1]), Verdict::Yes);
    // No time passes at all, so the order of the lines counts.
    let instant = |line: &str| {
        let times = line.find("\"invoke\"").unwrap();
        format!("{}\"invoke\":5,\"return\":5}}", &line[..times])
    };
    let [write_1, write_2, read_1] = [write_1, write_2, read_1].map(instant);
    assert_eq!(verdict_on(&[&write_1, &write_2, &read_1]), no);
    assert_eq!(verdict_on(&[&write_2, &write_1, &read_1]), Verdict::Yes);
}

#[test]
fn an_unknown_outcome_at_the_same_moment_may_be_seen_by_what_follows_it_only() {
    let write = r#"{"session":"A","op":"write","key":"x","value":1,"invoke":5,"return":null}"#;
    let read = r#"{"session":"A","op":"read","key":"x","value":1,"invoke":5,"return":5}"#;
    assert_eq!(verdict_on(&[write, read]), Verdict::Yes);
    assert_eq!(verdict_on(&[read, write]), Verdict::No(vec![1, 2]));
}

/// Each key is linearizable alone. But one session must have gone on first, and then the other one
/// would have seen its write.
#[test]
fn keys_are_judged_together_where_two_sessions_go_on_at_one_moment() {
    let lines = [
        r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}"#,
        r#"{"session":"A","op":"read","key":"y","value":null,"invoke":1,"return":2}"#,
        r#"{"session":"B","op":"write","key":"y","value":1,"invoke":0,"return":1}"#,
        r#"{"session":"B","op":"read","key":"x","value":null,"invoke":1,"return":2}"#,
    ];
    assert_eq!(verdict_on(&lines), Verdict::No(vec![1, 2, 3, 4]));
    assert_eq!(verdict_on(&lines[..3]), Verdict::Yes);
}

/// The approximations keep only one configuration, or eight. So they have to drop and merge some.
#[test]
fn what_too_few_configurations_decide_is_right() {
    let mut decided = [0; 2];
    try_all(40_000, |case, random| {
        let sort = Sort {
            keys: 1,
            values: 3,
            ..Sort::of(case, (4, 9))
        };
        let history = random_history(random, sort);
        let operations = &history.operations;
        let timeline = Timeline::new(operations, Turns::All);
        // Otherwise the timeline would be too strict.
        if timeline.turns > 1 {
            return;
        }
        let mut steps = Steps::new(1_000_000);
        let initial = history.initial[0];
        let is_kept = match frontier::judge_from(1, operations, &timeline, initial, &mut steps) {
            KeyVerdict::Yes(order) => {
                replay_places(&history, &order);
                true
            }
            KeyVerdict::No(_) => false,
            KeyVerdict::Unknown => return,
        };
        decided[usize::from(is_kept)] += 1;
        assert_eq!(is_kept, is_linearizable(&history), "{operations:#?}");
    });
    assert!(
        decided.iter().all(|decided| exceeds(*decided, 5_000)),
        "{decided:?}"
    );
}

fn replay_places(history: &History, order: &[usize]) {
    let lines = order.iter().map(|place| history.operations[*place].line);
    replay(history, Consistency::Linearizable, &Vec::from_iter(lines));
}

/// Like the histories of Jepsen: five values, and a fifth of the outcomes unknown.
fn like_jepsen(operations: u32, stale: u32) -> Store {
    Store {
        operations,
        sessions: 5,
        keys: 1,
        values: 5,
        unknown_percent: 20,
        swap_percent: 33,
        stale,
    }
}

/// These histories are too long to try all orders. But an order that can be replayed shows a wrong `no`.
#[test]
fn the_descent_finds_nearly_every_order_and_the_frontier_denies_none() {
    let (mut found, mut missed, mut denied) = (0, 0, 0);
    try_all(1_500, |case, _| {
        let store = Store {
            sessions: 2 + case as u32 % 5,
            values: [3, 5, 12, 0][case as usize / 5 % 4],
            ..like_jepsen(50, 1_000)
        };
        let history = stored(case, store);
        let (operations, initial) = (&history.operations, history.initial[0]);
        let timeline = Timeline::new(operations, Turns::All);
        let steps = &mut Steps::new(10_000_000);
        let order = descent::order(operations, &timeline, initial, steps);
        order
            .iter()
            .for_each(|order| replay_places(&history, order));
        match frontier::judge(operations, &timeline, initial, steps) {
            KeyVerdict::Yes(other) => {
                replay_places(&history, &other);
                *(if order.is_some() {
                    &mut found
                } else {
                    &mut missed
                }) += 1;
            }
            KeyVerdict::No(_) if order.is_none() => denied += 1,
            other => panic!("{other:?} of {operations:#?}"),
        }
    });
    assert!(
        exceeds(found, 300) && exceeds(denied, 300) && test_support::is_rare(missed, found - 1, 20),
        "{found} {missed} {denied}"
    );
}

#[test]
#[ignore = "slow"]
fn a_history_like_those_of_jepsen_takes_few_steps_for_each_operation() {
    let mut history = stored(1, like_jepsen(2_000, 0));
    let verdict = |history: &History, each: u64| {
        linearizable::judge(history, &mut Steps::new(2_000 * each))
            .verdict
            .word()
    };
    assert_eq!(verdict(&history, 300), "yes");
    // Nobody writes this value, so it can't come back.
    history.initial[0] = ValueId(9);
    history.operations[0].action = Action::Write(ValueId(0));
    history.operations[0].begins = 0;
    assert_eq!(verdict(&history, 300), "yes");
    let last = history
        .operations
        .iter_mut()
        .rfind(|one| one.ends.is_some());
    last.unwrap().action = Action::Read(ValueId(9));
    assert_eq!(verdict(&history, 10_000), "no");
}

/// A register for the other judges, which need a return for each operation. So an operation of unknown outcome
/// returns at the end of the history, where nobody can see whether it took effect.
struct Register;

fn applied(operation: &Operation, value: ValueId) -> (bool, ValueId) {
    let is_known = operation.ends.is_some();
    match operation.action {
        Action::Write(written) => (true, written),
        Action::Read(seen) => (seen == value, value),
        Action::Swap(from, to) if from == value => (true, to),
        Action::Swap(..) => (!is_known, value),
        Action::NoSwap(not) => (not != value, value),
    }
}

impl Specification for Register {
    type State = u32;
    type Operation = Operation;

    fn init() -> u32 {
        0
    }

    fn apply(operation: &Operation, value: &u32) -> (bool, u32) {
        let (is_possible, value) = applied(operation, ValueId(*value));
        (is_possible, value.0)
    }
}

#[test]
fn it_agrees_with_the_checker_of_wing_gong_and_lowe() {
    let mut counts = [0; 2];
    try_all(20_000, |case, random| {
        let sort = Sort {
            keys: 1,
            sessions: 5,
            ..Sort::of(case, (3, 14))
        };
        let history = random_history(random, sort);
        if history.operations.is_empty() {
            return;
        }
        let timeline = Timeline::new(&history.operations, Turns::All);
        if timeline.turns > 1 {
            return;
        }
        let mut events = Vec::new();
        for (place, is_return) in &timeline.events {
            let operation = history.operations[*place];
            events.push((
                *place,
                if *is_return {
                    Event::Response(operation)
                } else {
                    Event::Call(operation)
                },
            ));
        }
        let open = history
            .operations
            .iter()
            .enumerate()
            .filter(|(_, o)| o.ends.is_none());
        events.extend(open.map(|(place, operation)| (place, Event::Response(*operation))));
        let theirs = WGLChecker::<Register>::is_linearizable(Events::from_actions(events));
        match judged(&history) {
            Verdict::Yes => assert!(theirs, "{:#?}", history.operations),
            Verdict::No(_) => assert!(!theirs, "{:#?}", history.operations),
            Verdict::Unknown => panic!("it is not decided"),
        }
        counts[usize::from(theirs)] += 1;
    });
    assert!(
        counts.iter().all(|count| exceeds(*count, 4_000)),
        "{counts:?}"
    );
}

/// The same register, for a tester that asks what an operation would have returned.
#[derive(Clone)]
struct Reference(ValueId);

impl SequentialSpec for Reference {
    type Op = Operation;
    type Ret = bool;

    fn invoke(&mut self, operation: &Operation) -> bool {
        let (is_possible, value) = applied(operation, self.0);
        self.0 = value;
        is_possible
    }

    fn is_valid_step(&mut self, operation: &Operation, _: &bool) -> bool {
        self.invoke(operation)
    }
}

#[test]
fn it_agrees_with_the_tester_of_a_model_checker() {
    let mut counts = [0; 2];
    try_all(5_000, |case, random| {
        let sort = Sort {
            keys: 1,
            ..Sort::of(case, (2, 5))
        };
        let history = random_history(random, sort);
        let timeline = Timeline::new(&history.operations, Turns::All);
        if timeline.turns > 1 {
            return;
        }
        let mut tester = LinearizabilityTester::new(Reference(ValueId(0)));
        for (place, is_return) in &timeline.events {
            if *is_return {
                tester.on_return(*place, true).unwrap()
            } else {
                tester
                    .on_invoke(*place, history.operations[*place])
                    .unwrap()
            };
        }
        let theirs = tester.is_consistent();
        let ours = judged(&history);
        assert_eq!(ours == Verdict::Yes, theirs, "{:#?}", history.operations);
        assert_ne!(ours, Verdict::Unknown);
        counts[usize::from(theirs)] += 1;
    });
    assert!(
        counts.iter().all(|count| exceeds(*count, 1_000)),
        "{counts:?}"
    );
}

#[test]
fn a_swap_register_under_faults_is_decided() {
    let store = Store {
        operations: 3_000,
        sessions: 20,
        keys: 1,
        values: 5,
        unknown_percent: 10,
        swap_percent: 33,
        stale: 0,
    };
    for seed in 0..3 {
        let history = stored(seed, store);
        let verdict = linearizable::judge(&history, &mut Steps::new(100_000_000)).verdict;
        assert_eq!(verdict, Verdict::Yes, "seed {seed}");
    }
}

/// The proof may begin with another value, which the operations before it had left.
#[test]
fn a_proof_has_at_most_ten_lines_and_proves_it_alone() {
    let mut counts = [0; 2];
    for seed in 0..60 {
        let store = Store {
            operations: 400,
            sessions: 5,
            keys: 1,
            values: [2, 5, 0][seed as usize % 3],
            unknown_percent: [0, 3][seed as usize % 2],
            swap_percent: [95, 40][seed as usize / 2 % 2],
            stale: 200,
        };
        let history = stored(seed, store);
        let judged = linearizable::judge(&history, &mut Steps::new(100_000_000));
        let Verdict::No(lines) = judged.verdict else {
            continue;
        };
        assert!(lines.len() <= 10, "seed {seed}: {lines:?}");
        let mut alone = only(&history, &lines);
        let before = judged.proof.and_then(|proof| proof.before);
        counts[usize::from(before.is_some())] += 1;
        if let Some(before) = before {
            alone.initial[0] = before.value;
        }
        assert!(
            matches!(self::judged(&alone), Verdict::No(_)),
            "seed {seed}: {lines:?}"
        );
    }
    assert!(counts.iter().all(|count| *count > 5), "{counts:?}");
}
