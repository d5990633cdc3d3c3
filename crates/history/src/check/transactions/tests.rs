use test_support::{Random, exceeds, try_all};

use super::*;
use crate::tests::definitions::{
    Sort, Store, is_causal_memory, random_history, stored, with_transactions,
};
use crate::{Budget, Report};

/// Whether some order of the steps explains them, by definition.
fn has_order(left: &mut Vec<&[Operation]>, held: &mut [ValueId], is_timed: bool) -> bool {
    let precedes = |one: &Operation, other: &Operation| {
        let is_own = one.session == other.session && one.sort_key() < other.sort_key();
        one.ends
            .is_some_and(|ends| is_own || is_timed && ends < other.begins)
    };
    left.iter().all(|step| step[0].ends.is_none())
        || (0..left.len()).any(|place| {
            let step = left.remove(place);
            let (key, is_first) = (
                step[0].key.0 as usize,
                !left.iter().any(|it| precedes(&it[0], &step[0])),
            );
            let fits = step.iter().all(|one| match one.action {
                Action::Read(value) | Action::Swap(value, _) => held[one.key.0 as usize] == value,
                Action::NoSwap(value) => held[key] != value,
                Action::Write(_) => true,
            });
            let before = held[key];
            held[key] = step[0].wrote().unwrap_or(before);
            let is_found = is_first && fits && has_order(left, held, is_timed);
            held[key] = before;
            left.insert(place, step);
            is_found
        })
}

fn is_kept(history: &History, is_timed: bool) -> bool {
    let mut steps = history
        .operations
        .chunk_by(Operation::is_same_transaction)
        .collect();
    has_order(&mut steps, &mut history.initial.clone(), is_timed)
}

#[test]
fn the_verdicts_agree_with_their_definitions() {
    let mut only_as_one_step = 0;
    try_all(20_000, |case, random| {
        let sort = Sort {
            keys: 2,
            wild_percent: 5,
            ..Sort::of(case, (3, 6))
        };
        let history = random_history(random, sort);
        let history = with_transactions(random, history);
        if !has_any(&history.operations) {
            return;
        }
        let report = crate::judge(&history, Budget { steps: 10_000_000 });
        for (verdict, is_kept) in [
            (&report.linearizable, is_kept(&history, true)),
            (&report.sequential, is_kept(&history, false)),
            (&report.causal, is_causal_memory(&history)),
        ] {
            let word = if is_kept { "yes" } else { "no" };
            assert_eq!(verdict.word(), word, "{report}{:#?}", history.operations);
        }
        let singly =
            crate::check::linearizable::judge(&history, &mut Steps::new(1_000_000)).verdict;
        only_as_one_step += u32::from(singly == Verdict::Yes && report.linearizable != singly);
    });
    assert!(exceeds(only_as_one_step, 20), "{only_as_one_step}");
}

/// A long history of one copy of the data, in which each read also reads a second key at the same moment.
fn of_snapshots(values: u32) -> Report {
    let store = Store {
        operations: 5_000,
        sessions: 8,
        keys: 3,
        values,
        unknown_percent: 0,
        swap_percent: 0,
        stale: 0,
    };
    let mut history = stored(3, store);
    let mut random = Random::of(3);
    let moments = history
        .operations
        .iter()
        .map(|one| (random.between(one.begins, one.ends.unwrap()), *one));
    let mut moments: Vec<(u32, Operation)> = moments.collect();
    moments.sort_by_key(|(moment, _)| *moment);
    let mut held = history.initial.clone();
    history.operations.clear();
    for (_, one) in moments {
        if let Some(value) = one.wrote() {
            held[one.key.0 as usize] = value;
            let ends = one.ends.filter(|_| !random.percent(1));
            history.operations.push(Operation { ends, ..one });
            continue;
        }
        history
            .operations
            .extend([one.key.0, (one.key.0 + 1) % 3].map(|key| Operation {
                key: KeyId(key),
                action: Action::Read(held[key as usize]),
                ..one
            }));
    }
    history.operations.sort_by_key(Operation::sort_key);
    crate::judge(&history, Budget::default())
}

#[test]
fn a_long_history_of_transactions_is_decided() {
    for values in [0, 5] {
        assert_eq!(of_snapshots(values).linearizable, Verdict::Yes, "{values}");
    }
}
