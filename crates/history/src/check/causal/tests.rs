use std::assert_matches;

use test_support::{Random, exceeds, try_all};

use crate::check::causal;
use crate::check::causal::Model;
use crate::tests::definitions::{
    Agreement, Sort, Store, is_causal, is_causal_memory, random_history, stored,
};
use crate::{Action, History, KeyId, Operation, SessionId, Steps, ValueId, Verdict};

fn judged(history: &History) -> Verdict {
    causal::judge(history, Model::Convergence, &mut Steps::new(10_000_000))
}

fn judged_as_memory(history: &History) -> Verdict {
    causal::judge(history, Model::Memory, &mut Steps::new(10_000_000))
}

#[test]
fn it_agrees_with_its_definition() {
    let mut agreement = Agreement::default();
    try_all(100_000, |case, random| {
        let history = random_history(random, Sort::of(case, (1, 6)));
        agreement.check(&history, &is_causal, &judged);
    });
    assert!(
        exceeds(agreement.yes, 20_000) && exceeds(agreement.no, 20_000),
        "{agreement:?}"
    );
    assert_eq!(agreement.unknown, 0);
}

#[test]
fn causal_memory_agrees_with_its_definition() {
    let mut agreement = Agreement::default();
    try_all(30_000, |case, random| {
        let history = random_history(random, Sort::of(case, (1, 6)));
        agreement.check(&history, &is_causal_memory, &judged_as_memory);
    });
    assert!(
        exceeds(agreement.yes, 5_000) && exceeds(agreement.no, 5_000),
        "{agreement:?}"
    );
    assert_eq!(agreement.unknown, 0);
}

/// A history of replicas that apply writes in a causal order. With `converges`, the later write wins, else the one that
/// arrives last.
fn replicated(random: &mut Random, sort: Sort, converges: bool) -> History {
    let mut history = random_history(random, sort);
    // By session: the writes that it has applied, in order.
    let mut applied: Vec<Vec<usize>> = vec![Vec::new(); sort.sessions as usize];
    let mut pasts: Vec<Vec<usize>> = Vec::new();
    for place in 0..history.operations.len() {
        let operations = &mut history.operations;
        let session = random.below(sort.sessions);
        let own = &mut applied[session as usize];
        let writes = (0..place).filter(|write| operations[*write].wrote().is_some());
        for write in writes.filter(|_| random.percent(12)) {
            for write in pasts[write].iter().chain([&write]) {
                if !own.contains(write) {
                    own.push(*write);
                }
            }
        }
        pasts.push(own.clone());
        let key = operations[place].key;
        let of_key = own.iter().filter(|write| operations[**write].key == key);
        let winner = if converges {
            of_key.max()
        } else {
            of_key.clone().next_back()
        };
        let action = if random.percent(45) {
            Action::Write(ValueId(place as u32 + 1))
        } else {
            Action::Read(ValueId(winner.map_or(0, |write| *write as u32 + 1)))
        };
        own.extend(matches!(action, Action::Write(_)).then_some(place));
        let begins = 2 * place as u32;
        let (session, ends) = (SessionId(session), Some(begins + 1));
        operations[place] = Operation {
            line: begins + 1,
            session,
            key,
            action,
            begins,
            ends,
        };
    }
    history
}

#[test]
fn neither_model_implies_the_other() {
    let sort = Sort {
        sessions: 2,
        keys: 2,
        ..Sort::of(0, (14, 16))
    };
    let (mut only_memory, mut only_convergent) = (0, 0);
    try_all(30_000, |case, random| {
        let converges = case % 4 > 0;
        let history = replicated(random, sort, converges);
        let (memory, convergent) = (judged_as_memory(&history), judged(&history));
        assert_eq!(*if converges { &convergent } else { &memory }, Verdict::Yes);
        only_memory += u32::from(convergent != Verdict::Yes);
        only_convergent += u32::from(memory != Verdict::Yes);
        if memory != Verdict::Yes || case % 250 == 1 {
            Agreement::default().check(&history, &is_causal_memory, &judged_as_memory);
        }
    });
    assert!(
        exceeds(only_memory, 20) && exceeds(only_convergent, 5),
        "{only_memory} {only_convergent}"
    );
}

#[test]
fn a_long_history_of_a_causal_memory_is_decided() {
    let sort = Sort {
        sessions: 5,
        keys: 3,
        ..Sort::of(0, (600, 600))
    };
    let history = replicated(&mut Random::of(1), sort, false);
    assert_eq!(judged_as_memory(&history), Verdict::Yes);
    assert_matches!(judged(&history), Verdict::No(_));
}

/// Five sessions that had one copy of a key, with few values. Their clocks are far apart, so the times are no help.
fn with_wrong_clocks(seed: u64, operations: u32) -> History {
    let store = Store {
        operations,
        sessions: 5,
        keys: 1,
        values: 4,
        unknown_percent: 10,
        swap_percent: 33,
        stale: 0,
    };
    let mut history = stored(seed, store);
    for one in &mut history.operations {
        one.begins += 10_000 * one.session.0;
        one.ends = one.ends.map(|ends| ends + 10_000 * one.session.0);
    }
    history.operations.sort_by_key(Operation::sort_key);
    history
}

#[test]
fn to_begin_anew_loses_no_explanation() {
    try_all(300, |case, _| {
        let history = with_wrong_clocks(case, 30);
        assert_eq!(
            [judged(&history), judged_as_memory(&history)],
            [Verdict::Yes, Verdict::Yes]
        );
    });
}

#[test]
fn a_contradiction_after_many_choices_is_found() {
    let mut history = with_wrong_clocks(1, 60);
    // Two sessions write the value 7. After that one, a third session reads the initial value of their key.
    let actions = [
        (5, Action::Write(ValueId(7))),
        (6, Action::Write(ValueId(7))),
        (7, Action::Read(ValueId(7))),
        (7, Action::Read(ValueId(0))),
    ];
    history.initial.push(ValueId(0));
    for ((session, action), line) in actions.into_iter().zip(100_000..) {
        history.operations.push(Operation {
            line,
            session: SessionId(session),
            key: KeyId(1),
            action,
            begins: line,
            ends: Some(line),
        });
    }
    for is_violated in [causal::is_violated, causal::violates_memory] {
        assert!(is_violated(
            &history.operations,
            &history.initial,
            &mut Steps::new(1_000_000)
        ));
    }
}
