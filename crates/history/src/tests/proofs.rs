//! How many lines the proofs have, for wrong histories of many kinds.

use test_support::Random;

use crate::json::{self, Json, Scalar};
use crate::tests::definitions::{Sort, Store, only, random_history, stored};
use crate::{Action, Budget, History, KeyId, Operation, SessionId, ValueId, Verdict, judge};

/// A fault that is put into a correct history.
#[derive(Clone, Copy, Debug)]
enum Fault {
    Stale,
    Lost,
    TwoOrders,
    Nowhere,
    Session,
}

const FAULTS: [Fault; 5] = [
    Fault::Stale,
    Fault::Lost,
    Fault::TwoOrders,
    Fault::Nowhere,
    Fault::Session,
];

/// Puts a fault into a history; false if there is no place for it.
fn inject(history: &mut History, fault: Fault, random: &mut Random) -> bool {
    let operations = &mut history.operations;
    let reads: Vec<usize> = (0..operations.len())
        .filter(|at| {
            operations[*at].ends.is_some() && matches!(operations[*at].action, Action::Read(_))
        })
        .collect();
    if reads.len() < 4 {
        return false;
    }
    let at = reads[reads.len() / 2 + random.below(reads.len() as u32 / 4) as usize];
    let one = operations[at];
    let written: Vec<(usize, ValueId)> = (0..at)
        .filter(|w| operations[*w].key == one.key)
        .filter_map(|w| Some((w, operations[w].wrote()?)))
        .collect();
    if written.len() < 6 {
        return false;
    }
    match fault {
        Fault::Stale => operations[at].action = Action::Read(written[written.len() / 3].1),
        Fault::Nowhere => {
            operations[at].action = Action::Read(ValueId(history.values.len() as u32));
            history.values.push(Scalar::Null);
        }
        Fault::Lost => {
            // All reads of that value return the one before it.
            let (_, lost) = written[written.len() - 3];
            let (_, before) = written[written.len() - 4];
            for other in operations.iter_mut() {
                if other.key == one.key && other.action == Action::Read(lost) {
                    other.action = Action::Read(before);
                }
            }
        }
        Fault::TwoOrders => {
            // Two sessions read the same two values in different orders.
            let (a, b) = (written[written.len() - 2].1, written[written.len() - 4].1);
            let mut by_session: Vec<Vec<usize>> = vec![Vec::new(); history.sessions.len()];
            for read in &reads {
                if *read >= at && operations[*read].key == one.key {
                    by_session[operations[*read].session.0 as usize].push(*read);
                }
            }
            let mut two = by_session.iter().filter(|of| of.len() >= 2);
            let (Some(first), Some(second)) = (two.next(), two.next()) else {
                return false;
            };
            operations[first[0]].action = Action::Read(a);
            operations[first[1]].action = Action::Read(b);
            operations[second[0]].action = Action::Read(b);
            operations[second[1]].action = Action::Read(a);
        }
        Fault::Session => {
            // A session does not see its own write.
            let own = (0..at).rev().find(|w| {
                operations[*w].session == one.session
                    && operations[*w].key == one.key
                    && matches!(operations[*w].action, Action::Write(_))
            });
            let Some(own) = own else { return false };
            let before = written.iter().rev().filter(|(w, _)| *w < own).nth(3);
            let Some((_, value)) = before else {
                return false;
            };
            operations[at].action = Action::Read(*value);
        }
    }
    true
}

/// The history with only these lines, and with these first values as a report gives them.
fn alone(history: &History, lines: &[u32], initial: Option<&str>) -> History {
    let mut alone = only(history, lines);
    let Some(initial) = initial else { return alone };
    let Ok(Json::Object(initial)) = json::parse(initial) else {
        panic!("{initial}");
    };
    for (key, value) in initial {
        let key = history.keys.iter().position(|other| **other == *key);
        let Json::Scalar(value) = value else { panic!() };
        let value = history.values.iter().position(|other| *other == value);
        alone.initial[key.unwrap()] = ValueId(value.unwrap() as u32);
    }
    alone
}

/// How many proofs there were, and how many of them needed more than ten lines.
#[derive(Default, Debug)]
struct Counts {
    all: usize,
    long: usize,
}

impl Counts {
    /// Checks all proofs. If only some lines are `wrong`, each proof names one of them, or says what they had
    /// left before.
    fn check(&mut self, mut history: History, wrong: &[u32], name: &str) {
        let numbers = 0..history.values.len();
        let numbers = numbers.map(|number| json::parse(&number.to_string()));
        history.values = numbers
            .map(|number| match number {
                Ok(Json::Scalar(number)) => number,
                other => panic!("{other:?}"),
            })
            .collect();
        let budget = Budget { steps: 4_000_000 };
        let report = judge(&history, budget);
        for (promise, verdict) in report.verdicts() {
            let Verdict::No(lines) = verdict else {
                continue;
            };
            self.all += 1;
            let note = report.note(promise).unwrap_or_default();
            let is_wrong = |line| wrong.contains(line);
            let blames_others = !wrong.is_empty() && !lines.iter().any(is_wrong);
            assert!(
                !blames_others || note.contains("Before these lines"),
                "{name}: {promise} by {lines:?}, not {wrong:?}"
            );
            let alone = alone(&history, lines, report.initial(promise));
            let again = judge(&alone, Budget::default());
            let mut again = again.verdicts();
            let is_violated =
                again.any(|(of, again)| of == promise && matches!(again, Verdict::No(_)));
            assert!(is_violated, "{name}: {promise} by {lines:?}");
            let shown = report.shown(promise);
            assert!(!shown.is_empty() && shown.len() <= 10, "{name}: {shown:?}");
            assert!(shown.iter().all(|line| lines.contains(line)));
            if lines.len() > 10 {
                self.long += 1;
                let count = format!("{} lines", lines.len());
                assert!(note.contains(&count), "{name}: {promise}: {note}");
            }
        }
    }
}

/// How many seeds are tried. More are worth it after a change of the search for proofs.
const SEEDS: u64 = 4;

#[test]
#[ignore = "slow"]
fn a_proof_of_any_fault_has_few_lines_and_they_prove_it_alone() {
    let mut counts = Counts::default();
    let sizes = [30, 100, 300];
    for case in test_support::sweep(0..SEEDS * 12) {
        let seed = case / 12;
        let pick = |place: u64, of: u64| (case / place % of) as usize;
        let operations = sizes[pick(4, 3)];
        let store = Store {
            operations,
            sessions: 3 + seed as u32 % 5,
            keys: 1 + seed as u32 % 3,
            values: [0, 10, 3, 10][pick(1, 4)],
            unknown_percent: seed as u32 % 2 * 5,
            swap_percent: [0, 40][pick(2, 2)],
            stale: 0,
        };
        for fault in FAULTS {
            let right = stored(case, store);
            let mut history = right.clone();
            if inject(&mut history, fault, &mut Random::of(case)) {
                let both = right.operations.iter().zip(&history.operations);
                let wrong = both.filter(|(right, wrong)| right.action != wrong.action);
                let wrong: Vec<u32> = wrong.map(|(_, wrong)| wrong.line).collect();
                counts.check(history, &wrong, &format!("{fault:?} in case {case}"));
            }
        }
    }
    assert!(
        test_support::exceeds(counts.all, 40) && test_support::is_rare(counts.long, counts.all, 50),
        "{counts:?}"
    );
}

#[test]
#[ignore = "slow"]
fn a_proof_of_a_random_history_has_few_lines_and_they_prove_it_alone() {
    let mut counts = Counts::default();
    for case in 0..SEEDS * 9 {
        let sort = Sort {
            operations: (20, 90),
            sessions: 3 + case as u32 % 3,
            keys: 1 + case as u32 / 3 % 3,
            values: [0, 3, 10][case as usize % 3],
            unknown_percent: 5,
            swap_percent: [0, 25, 60][case as usize / 3 % 3],
            wild_percent: [2, 5, 20][case as usize / 9 % 3],
        };
        let history = random_history(&mut Random::of(case), sort);
        counts.check(history, &[], &format!("random case {case}"));
    }
    assert!(
        counts.all > 40 && counts.long * 20 <= counts.all,
        "{counts:?}"
    );
}

/// The order of versions is derived from many swaps, and a part of the history may not show it.
#[test]
fn a_proof_of_a_session_guarantee_has_few_lines_even_in_a_long_history() {
    let mut counts = Counts::default();
    for seed in 0..2 {
        let store = Store {
            operations: 1_500,
            sessions: 8,
            keys: 3,
            values: 200,
            unknown_percent: 0,
            swap_percent: 30,
            stale: 100,
        };
        counts.check(stored(seed, store), &[], &format!("seed {seed}"));
    }
    assert!(counts.all > 2 && counts.long == 0, "{counts:?}");
}

/// A history of writes and reads, each by a session, on a key and with a value. Each begins after the one before.
fn of(steps: &[(usize, bool, usize, u32)]) -> History {
    let count = steps.len();
    let operations = (0..).zip(steps);
    let operations = operations.map(|(place, (session, is_write, key, value))| Operation {
        line: place + 1,
        session: SessionId(*session as u32),
        key: KeyId(*key as u32),
        action: if *is_write {
            Action::Write(ValueId(*value))
        } else {
            Action::Read(ValueId(*value))
        },
        begins: place * 2,
        ends: Some(place * 2 + 1),
    });
    let names = |count: usize| (0..count).map(|name| name.to_string()).collect();
    History {
        sessions: names(count),
        keys: names(count),
        values: vec![Scalar::Null; count + 1],
        initial: vec![ValueId(0); count],
        version_order: vec![None; count],
        operations: operations.collect(),
        unanswered_reads: 0,
        doubts: Vec::new(),
        unused: crate::Unused::default(),
    }
}

/// Each session writes its key and then does not see what the next one wrote. So each must have read before the next
/// one wrote, all around the circle.
#[test]
fn a_proof_that_a_history_is_not_sequential_may_need_any_number_of_lines() {
    for sessions in 2..20 {
        let writes = (0..sessions).map(|session| (session, true, session, 1));
        let reads = (0..sessions).map(|session| (session, false, (session + 1) % sessions, 0));
        let steps: Vec<_> = writes.chain(reads).collect();
        needs_all_lines(&of(&steps), "sequential");
    }
}

/// Each session sees what the one before wrote, and the last one still sees what the first one had replaced.
#[test]
#[ignore = "slow"]
fn a_proof_that_a_history_is_not_causal_may_need_any_number_of_lines() {
    for sessions in 2..20 {
        let mut steps = vec![(0, true, 0, 1), (0, true, 0, 2), (0, true, 1, 1)];
        for session in 1..sessions {
            steps.extend([
                (session, false, session, 1),
                (session, true, session + 1, 1),
            ]);
        }
        steps.extend([(sessions, false, sessions, 1), (sessions, false, 0, 1)]);
        needs_all_lines(&of(&steps), "causal");
        needs_all_lines(&of(&steps), "causal_convergent");
    }
}

/// Checks that a promise is broken, and that no order is missing if any line is left out. Without a write, nothing
/// explains the reads that saw it, so they are left out with it.
fn needs_all_lines(history: &History, promise: &str) {
    let verdict = |history: &History| {
        let report = judge(history, Budget::default());
        report.verdict(promise).unwrap().clone()
    };
    let all: Vec<u32> = history.operations.iter().map(|one| one.line).collect();
    assert_eq!(verdict(history), Verdict::No(all));
    for left_out in &history.operations {
        let others = history.operations.iter().filter(|other| {
            let saw_it = other.key == left_out.key && other.saw() == left_out.wrote();
            other.line != left_out.line && (left_out.wrote().is_none() || !saw_it)
        });
        let others: Vec<u32> = others.map(|other| other.line).collect();
        let verdict = verdict(&only(history, &others));
        assert!(
            !matches!(verdict, Verdict::No(_)),
            "{promise} by {others:?}"
        );
    }
}
