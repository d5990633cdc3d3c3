//! The cause that an error gives for a false line is true in the trace.

mod examples;
mod mutations;
mod oracle;

use std::collections::BTreeMap;

use test_support::Random;
use text_form::read_playable;

use crate::figures::shipped;
use crate::one;

/// How many texts were tried, how many of them have a false line, and how often each cause is given.
#[derive(Debug, Default)]
struct Counts {
    mutants: usize,
    false_lines: usize,
    causes: BTreeMap<String, usize>,
}

impl Counts {
    /// Checks the causes in the error and the warnings of a text.
    fn check(&mut self, text: &str) {
        self.mutants += 1;
        let Ok(figure) = read_playable(text) else {
            return;
        };
        for warning in figure.warnings(&[]) {
            oracle::check(text, &figure, &warning);
        }
        if let Some(error) = &figure.unmet {
            self.false_lines += 1;
            if let Some(kind) = oracle::check(text, &figure, error) {
                *self.causes.entry(kind).or_default() += 1;
            }
        }
    }

    fn with_a_cause(&self) -> usize {
        println!("{self:#?}");
        self.causes.values().sum()
    }
}

#[test]
fn after_one_mutation_of_a_shipped_figure_no_stated_cause_is_false() {
    let mut counts = Counts::default();
    for text in test_support::sweep(shipped().iter().flat_map(|text| mutations::of_lines(text))) {
        counts.check(&text);
    }
    assert!(
        test_support::exceeds(counts.with_a_cause(), 500),
        "{counts:?}"
    );
}

#[test]
#[ignore = "slow"]
fn with_other_settings_and_more_faults_no_stated_cause_is_false() {
    let (texts, mut counts) = (shipped(), Counts::default());
    for seed in test_support::sweep(0..3_000_u64) {
        let random = &mut Random::of(seed << 16);
        let mut text = mutations::with_another_setting(one(&texts, random).as_str(), random);
        for _ in 0..random.between(0, 3) {
            text = mutations::with_another_line(&text, random);
        }
        if random.percent(40) {
            text = one(&mutations::of_lines(&text), random).clone();
        }
        counts.check(&text);
    }
    assert!(
        test_support::exceeds(counts.with_a_cause(), 1_000),
        "{counts:?}"
    );
}
