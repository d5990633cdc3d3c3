use test_support::{exceeds, try_all};

use crate::tests::definitions::{Sort, by_coarse_clock, only, random_history};
use crate::{Budget, History, Operation, Report, ValueId, Verdict, judge, judge_one_primary};

const GUARANTEES: [&str; 4] = [
    "read_your_writes",
    "monotonic_reads",
    "monotonic_writes",
    "writes_follow_reads",
];

/// Whether a guarantee is kept if the writes are in this order, by definition. All values differ.
fn is_kept(history: &History, guarantee: usize, order: &[&Operation]) -> bool {
    let (starts_from_write, ends_with_write) = (guarantee.is_multiple_of(2), guarantee > 1);
    let all = || history.operations.iter();
    let rank = |value| order.iter().position(|write| write.wrote() == Some(value));
    let is_before = |one: &Operation, other: &Operation| {
        one.session == other.session && one.ends.is_some() && one.sort_key() < other.sort_key()
    };
    // Whether a value of a key is as new as all that the session of an operation knew of that key.
    let covers = |value: ValueId, of: &Operation, asker: &Operation| {
        let known = all().filter(|one| one.key == of.key && is_before(one, asker));
        let mut known = known.filter_map(|one| {
            if starts_from_write {
                one.wrote()
            } else {
                one.saw()
            }
        });
        known.all(|known| rank(known) <= rank(value))
    };
    let within = all().all(|one| {
        let asked = if ends_with_write {
            one.wrote()
        } else {
            one.saw()
        };
        asked.is_none_or(|value| covers(value, one, one))
    });
    let across = all().all(|read| {
        let earlier = all().filter(|one| one.key != read.key && is_before(one, read));
        let mut seen = earlier.filter_map(|one| rank(one.saw()?));
        seen.all(|write| {
            read.saw()
                .is_none_or(|value| covers(value, read, order[write]))
        })
    });
    let reads_overwritten = all().any(|read| {
        let is_other = |write: &Operation| write.wrote().is_some_and(|it| Some(it) != read.saw());
        let own = all().filter(|one| one.key == read.key && is_before(one, read) && is_other(one));
        all().any(|old| {
            old.key == read.key
                && old.wrote().or(old.saw()) == read.saw()
                && own.clone().any(|new| is_before(old, new))
        })
    });
    within && !(guarantee == 0 && reads_overwritten) && (across || !ends_with_write)
}

/// Gives `test` each order of the writes in which none comes before one that precedes it.
fn orders<'a>(
    order: &mut Vec<&'a Operation>,
    left: &[&'a Operation],
    precedes: &dyn Fn(&Operation, &Operation) -> bool,
    test: &mut dyn FnMut(&[&Operation]),
) {
    if left.is_empty() {
        test(order);
    }
    for place in 0..left.len() {
        let rest = [&left[..place], &left[place + 1..]].concat();
        if !rest.iter().any(|other| precedes(other, left[place])) {
            order.push(left[place]);
            orders(order, &rest, precedes, test);
            order.pop();
        }
    }
}

/// Compares the verdicts on random histories with the definitions. Returns how often each guarantee is kept and broken.
fn compare(has_one_primary: bool) -> [[u32; 2]; 4] {
    let judged = |history: &History| -> Report {
        let judge = if has_one_primary {
            judge_one_primary
        } else {
            judge
        };
        judge(history, Budget { steps: 10_000_000 })
    };
    let mut counts = [[0; 2]; 4];
    try_all(20_000, |case, random| {
        let sort = Sort {
            sessions: 2 + (case % 2) as u32,
            keys: 2,
            values: 0,
            unknown_percent: 0,
            swap_percent: 0,
            wild_percent: 0,
            operations: (6, 10),
        };
        let history = by_coarse_clock(random_history(random, sort), 1 + (case / 2 % 3) as u32);
        let all = || history.operations.iter();
        let writes: Vec<&Operation> = all().filter(|one| one.wrote().is_some()).collect();
        if writes.len() > 5 {
            return;
        }
        let precedes = |one: &Operation, other: &Operation| {
            let mut shown = all().filter(|it| it.line == one.line || it.saw() == one.wrote());
            let is_own =
                |it: &Operation| it.session == other.session && it.sort_key() < other.sort_key();
            has_one_primary
                && one.key == other.key
                && shown.any(|it| it.ends < Some(other.begins) || is_own(it))
        };
        let report = judged(&history);
        for (guarantee, name) in GUARANTEES.into_iter().enumerate() {
            let (mut possible, mut kept) = (0, 0);
            orders(&mut Vec::new(), &writes, &precedes, &mut |order| {
                possible += 1;
                kept += u32::from(is_kept(&history, guarantee, order));
            });
            let said = || format!("{name}: {report}{:#?}", history.operations);
            match report.verdict(name).unwrap() {
                _ if possible == 0 => {}
                Verdict::No(lines) => {
                    counts[guarantee][1] += 1;
                    assert_eq!(kept, 0, "{}", said());
                    let again = judged(&only(&history, lines));
                    assert_eq!(again.verdict(name).unwrap().word(), "no", "{}", said());
                }
                Verdict::Yes => {
                    counts[guarantee][0] += 1;
                    assert!(kept > 0, "{}", said());
                }
                Verdict::Unknown => {
                    assert!(!has_one_primary || report.is_untested(name), "{}", said())
                }
            }
        }
    });
    counts
}

#[test]
#[ignore = "slow"]
fn the_guarantees_agree_with_their_definitions_across_keys() {
    let counts = compare(false);
    assert!(
        counts
            .as_flattened()
            .iter()
            .all(|count| exceeds(*count, 20)),
        "{counts:?}"
    );
}

#[test]
fn with_one_primary_each_guarantee_that_is_tested_is_settled() {
    let counts = compare(true);
    assert!(
        counts
            .as_flattened()
            .iter()
            .all(|count| exceeds(*count, 20)),
        "{counts:?}"
    );
}
