use trials::try_all;

use crate::check::sequential;
use crate::tests::definitions::{Agreement, Sort, is_sequential, random_history};
use crate::{History, Steps, Verdict};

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
        agreement.yes > 20_000 && agreement.no > 20_000,
        "{agreement:?}"
    );
    assert_eq!(agreement.unknown, 0);
}
