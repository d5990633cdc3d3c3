//! Many cases for a test. A run tries all of them, or a sample: see [`sweep`]. Random cases are the same every time. If
//! one fails, a test reports it as simple as it can be made.
//!
//! A test builds its case from the decisions of a [`Random`], which come from a list of numbers that proptest draws.
//! If a case fails, proptest removes numbers or makes them smaller as long as the case still fails. So smaller
//! numbers have to give a simpler case. If the list is empty, all numbers are 0, which has to give the simplest case.

mod corpus;
mod files;
mod found;
pub mod shipped;
mod sweep;

use std::cell::{Cell, RefCell};
use std::iter;
use std::panic;
use std::sync::Once;

use proptest::prelude::any;
use proptest::strategy::Strategy;
use proptest::test_runner::{Config, RngAlgorithm, TestError, TestRng, TestRunner};

pub use corpus::{Published, assert_released};
pub use files::files;
pub use sweep::{exceeds, is_rare, sweep};

/// The most numbers that are drawn for one case. If it needs more, it gets some that are always the same.
const NUMBERS_MAX: usize = 1_000;

/// How many simpler cases are tried after a case has failed.
const SIMPLER_MAX: u32 = 20_000;

/// A source of random decisions.
pub struct Random(Box<dyn Iterator<Item = u32>>);

impl Random {
    /// A source for a case that is too large to be made simpler.
    pub fn of(seed: u64) -> Self {
        Random(Box::new(endless(seed)))
    }

    /// A number below the limit.
    pub fn below(&mut self, limit: u32) -> u32 {
        self.0.next().unwrap_or_default() % limit
    }

    /// A number in this range, both ends included.
    pub fn between(&mut self, least: u32, most: u32) -> u32 {
        least + self.below(most - least + 1)
    }

    /// `true` in this percentage of cases.
    pub fn percent(&mut self, percent: u32) -> bool {
        self.below(100) + percent >= 100
    }
}

/// Random numbers without an end: SplitMix64.
fn endless(seed: u64) -> impl Iterator<Item = u32> {
    let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    iter::repeat_with(move || {
        state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = state;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) as u32
    })
}

/// A [`sweep`] of this many random cases. The test gets the number of each case and its random decisions.
///
/// # Panics
/// If a case fails, with the message of the simplest case that still fails.
#[track_caller]
pub fn try_all(cases: u64, test: impl FnMut(u64, &mut Random)) {
    try_each(sweep(0..cases), test);
}

fn try_each(cases: impl Iterator<Item = u64>, test: impl FnMut(u64, &mut Random)) {
    let config = Config {
        max_shrink_iters: SIMPLER_MAX,
        failure_persistence: None,
        ..Config::default()
    };
    let numbers = proptest::collection::vec(any::<u32>(), 0..=NUMBERS_MAX);
    let test = RefCell::new(test);
    for case in cases {
        // A case follows from its number alone, so it is the same in each sample.
        let random = TestRng::from_seed(RngAlgorithm::ChaCha, &case.to_le_bytes().repeat(4));
        let mut runner = TestRunner::new_with_rng(config.clone(), random);
        let drawn = numbers.new_tree(&mut runner);
        let drawn = drawn.unwrap_or_else(|why| panic!("nothing could be drawn: {why}"));
        let is_drawn = Cell::new(true);
        let tried = silently(|| {
            runner.run_one(drawn, |numbers| {
                let more = is_drawn.replace(false).then(|| endless(0));
                let numbers = numbers.into_iter().chain(more.into_iter().flatten());
                let mut random = Random(Box::new(numbers));
                (test.borrow_mut())(case, &mut random);
                Ok(())
            })
        });
        if let Err(TestError::Fail(why, _) | TestError::Abort(why)) = tried {
            panic!("case {case} fails. Made as simple as possible, it says: {why}");
        }
    }
}

thread_local! {
    static IS_SILENT: Cell<bool> = const { Cell::new(false) };
}

/// Runs something whose panics are caught, without printing thousands of messages about them.
fn silently<T>(act: impl FnOnce() -> T) -> T {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let told = panic::take_hook();
        panic::set_hook(Box::new(move |panic| {
            if !IS_SILENT.get() {
                told(panic);
            }
        }));
    });
    IS_SILENT.set(true);
    let done = act();
    IS_SILENT.set(false);
    done
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_case_that_fails_is_made_as_simple_as_possible() {
        let tried = panic::catch_unwind(|| {
            try_each(0..1_000, |_, random| {
                let drawn: Vec<u32> = (0..random.below(50)).map(|_| random.below(100)).collect();
                let sum: u32 = drawn.iter().sum();
                assert!(sum < 150, "the sum of {drawn:?} is too large");
            });
        });
        let said = *tried.unwrap_err().downcast::<String>().unwrap();
        let list = &said[said.find('[').unwrap() + 1..said.find(']').unwrap()];
        let drawn: Vec<u32> = list.split(", ").map(|one| one.parse().unwrap()).collect();
        assert_eq!((drawn.len(), drawn.iter().sum()), (2, 150), "{said}");
    }

    #[test]
    fn a_case_is_the_same_whichever_others_are_tried() {
        let tried = |cases: std::ops::Range<u64>| {
            let mut all = Vec::new();
            try_each(cases, |case, random| {
                all.push((case, random.below(1_000), random.percent(30)));
            });
            all
        };
        let all = tried(0..100);
        assert_eq!(all[60..], tried(60..100));
        assert_eq!(all.len(), 100);
        let percent = all.iter().filter(|(_, _, is_one)| *is_one).count();
        assert!((15..45).contains(&percent), "{percent}");
    }
}
