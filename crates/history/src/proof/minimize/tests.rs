use test_support::{exceeds, try_all};

use crate::check::{causal, sequential};
use crate::proof::minimize;
use crate::tests::definitions::{Sort, is_causal, is_sequential, only, random_history};
use crate::{History, KeyId, Operation, Steps, ValueId};

/// Whether a promise is kept by definition, and whether the judge says that it is broken.
type Promise = (
    fn(&History) -> bool,
    fn(&[Operation], &[ValueId], &mut Steps) -> bool,
);

#[test]
fn what_a_shorter_proof_says_is_true_of_the_whole_and_of_its_lines() {
    let promises: [Promise; 2] = [
        (is_causal, causal::is_violated),
        (is_sequential, sequential::is_violated),
    ];
    let mut counts = [0; 2];
    try_all(20_000, |case, random| {
        let sort = Sort {
            swap_percent: 60,
            ..Sort::of(case, (2, 6))
        };
        let history = random_history(random, sort);
        let (is_kept, is_violated) = promises[case as usize % 2];
        let lines: Vec<u32> = crate::proof::evidence::lines(&history.operations);
        let mut steps = Steps::new(10_000_000);
        let mut is_violated = |some: &[Operation], first: &[(KeyId, ValueId)]| {
            let mut initial = history.initial.clone();
            for (key, value) in first {
                initial[key.0 as usize] = *value;
            }
            is_violated(some, &initial, &mut steps)
        };
        let (operations, initial) = (&history.operations, &history.initial);
        let Some(shorter) = minimize::shorter(operations, initial, &lines, &mut is_violated) else {
            return;
        };
        assert!(!is_kept(&history), "{:#?}", history.operations);
        let mut alone = only(&history, &shorter.lines);
        for (key, value) in &shorter.initial {
            alone.initial[key.0 as usize] = *value;
        }
        let said = &shorter.lines;
        assert!(!is_kept(&alone), "{said:?} of {:#?}", history.operations);
        counts[usize::from(shorter.found.is_empty())] += 1;
    });
    assert!(
        counts.iter().all(|count| exceeds(*count, 200)),
        "{counts:?}"
    );
}
