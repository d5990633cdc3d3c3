use test_support::{exceeds, try_all};

use crate::check::sequential;
use crate::tests::definitions::{Agreement, Sort, Store, is_sequential, random_history, stored};
use crate::tests::orders::replay;
use crate::{Consistency, History, Steps, Verdict};

fn judged(history: &History) -> Verdict {
    sequential::judge(history, &mut Steps::new(10_000_000)).verdict
}

#[test]
fn it_agrees_with_all_orders_tried_out() {
    let mut agreement = Agreement::default();
    try_all(100_000, |case, random| {
        let history = random_history(random, Sort::of(case, (1, 8)));
        agreement.check(&history, &is_sequential, &judged);
    });
    assert!(
        exceeds(agreement.yes, 20_000) && exceeds(agreement.no, 20_000),
        "{agreement:?}"
    );
    assert_eq!(agreement.unknown, 0);
}

#[test]
fn a_walk_finds_nearly_every_order_and_no_wrong_one() {
    let (mut found, mut missed) = (0, 0);
    try_all(10_000, |case, random| {
        let history = random_history(random, Sort::of(case, (1, 8)));
        match sequential::walked_order(&history, 100_000) {
            Some(order) => {
                replay(&history, Consistency::Sequential, &order);
                found += 1;
            }
            None => missed += u32::from(is_sequential(&history)),
        }
    });
    assert!(
        exceeds(found, 2_000) && test_support::is_rare(missed, found - 1, 50),
        "{found} {missed}"
    );
}

#[test]
fn the_steps_of_a_walk_do_not_grow_with_the_sessions() {
    for (sessions, keys) in [(5, 1), (50, 3), (1_000, 1)] {
        let store = Store {
            operations: 3_000,
            sessions,
            keys,
            values: 5,
            unknown_percent: 20,
            swap_percent: 33,
            stale: 1_000,
        };
        let history = stored(1, store);
        let order = sequential::walked_order(&history, 3_000 * 100);
        replay(&history, Consistency::Sequential, &order.unwrap());
    }
}
