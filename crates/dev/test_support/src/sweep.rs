//! How much of a sweep a run tries. A sweep is a test of many cases: seeds, stories or sizes.
//!
//! `cargo test` always tries the same sample. The variable `SAMPLE` chooses another one by its number, or `all` for every case.

use std::panic::Location;
use std::path::Path;
use std::sync::LazyLock;
use std::{env, thread};

use crate::{endless, found};

/// A sample has one case in this many.
const ONE_IN: usize = 20;

/// The sample of `cargo test`.
const USUAL: Option<u64> = Some(0);

/// The number of this run's sample, or `None` if it tries every case.
static SAMPLE: LazyLock<Option<u64>> = LazyLock::new(|| match env::var("SAMPLE").as_deref() {
    Ok("all") => None,
    Ok(text) => match text.parse() {
        Ok(number) => Some(number),
        Err(_) => panic!("SAMPLE is '{text}': give a whole number from 0 on, or 'all'"),
    },
    Err(_) => USUAL,
});

/// The cases that this run tries, in their order: all of them, or one in twenty and at least one.
///
/// Each sample also has the cases of `crates/dev/test_support/found.txt`. If a case fails in another run than the usual one, it is added
/// there, so that `cargo test` has it too.
#[track_caller]
pub fn sweep<T>(cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    let list = Path::new(env!("CARGO_MANIFEST_DIR")).join("found.txt");
    // On Windows, the compiler names a file with backslashes.
    let file = Location::caller().file().replace('\\', "/");
    // That package builds tests which lie in the folders of other crates.
    let file = file.replace("crates/dev/unoptimised_tests/../../", "crates/");
    Sweep::new(cases, *SAMPLE, found::Cases { list, file })
}

/// Whether a count is above a limit that was chosen for the whole sweep. A test uses it to make sure that enough of
/// its cases are of some kind.
///
/// A sample must reach its share of the limit, less six standard deviations, so that chance does not fail it. The usual
/// sample must have at least one such case. If it has none, add one to `found.txt`.
pub fn exceeds(count: impl TryInto<u64>, limit: u64) -> bool {
    count.try_into().is_ok_and(|count| match *SAMPLE {
        USUAL => count >= least_in_a_sample(limit).max(1),
        Some(_) => count >= least_in_a_sample(limit),
        None => count > limit,
    })
}

/// Whether `count` of `all` cases are at most one in `one_in`. A sample may have six standard deviations more.
pub fn is_rare<N: TryInto<u64>>(count: N, all: N, one_in: u64) -> bool {
    let (Ok(count), Ok(all)) = (count.try_into(), all.try_into()) else {
        return false;
    };
    let expected = all as f64 / one_in as f64;
    let by_chance = SAMPLE.map_or(0.0, |_| 6.0 * (expected + 1.0).sqrt());
    count as f64 <= expected + by_chance
}

fn least_in_a_sample(in_all: u64) -> u64 {
    let expected = in_all as f64 / ONE_IN as f64;
    (expected - 6.0 * expected.sqrt()).max(0.0) as u64
}

struct Sweep<T> {
    /// Each case with its place in the whole sweep.
    waiting: std::vec::IntoIter<(usize, T)>,
    /// The place of the case that the test has now.
    current: Option<usize>,
    found: found::Cases,
    is_usual: bool,
}

impl<T> Sweep<T> {
    fn new(cases: impl IntoIterator<Item = T>, sample: Option<u64>, found: found::Cases) -> Self {
        let mut cases: Vec<(usize, T)> = cases.into_iter().enumerate().collect();
        if let Some(sample) = sample {
            // One place from each block, so that no part of the sweep is left out. It is a random one, because a test
            // may take its kinds of cases in turns.
            let mut places = found.read();
            let blocks = cases.chunks(ONE_IN).zip(endless(sample));
            places.extend(blocks.map(|(block, random)| block[random as usize % block.len()].0));
            cases.retain(|(place, _)| places.contains(place));
        }
        Sweep {
            waiting: cases.into_iter(),
            current: None,
            found,
            is_usual: sample == USUAL,
        }
    }
}

impl<T> Iterator for Sweep<T> {
    type Item = T;

    fn next(&mut self) -> Option<T> {
        let (place, case) = self.waiting.next().unzip();
        self.current = place;
        case
    }
}

impl<T> Drop for Sweep<T> {
    fn drop(&mut self) {
        if let Some(place) = self
            .current
            .filter(|_| thread::panicking() && !self.is_usual)
        {
            self.found.add(place);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::{fs, panic, process};

    use super::*;

    /// A sweep in the file `file`, with a list of found cases that only this test has.
    fn sweep_of(cases: u32, sample: Option<u64>, test: &str, file: &str) -> Sweep<u32> {
        let list = env::temp_dir().join(format!("replicascope-{test}-{}", process::id()));
        let file = file.to_owned();
        Sweep::new(0..cases, sample, found::Cases { list, file })
    }

    #[test]
    fn a_sample_has_one_case_of_each_twenty_and_follows_from_its_number() {
        let tried = |cases, sample| Vec::from_iter(sweep_of(cases, sample, "sample", "a.rs"));
        assert_eq!(tried(1_000, None), Vec::from_iter(0..1_000));
        let sample = tried(1_000, Some(7));
        assert!(sample.iter().map(|case| case / 20).eq(0..50), "{sample:?}");
        assert_eq!(tried(1_000, Some(7)), sample);
        assert_ne!(tried(1_000, Some(8)), sample);
        assert!((0..4).all(|kind| sample.iter().any(|case| case % 4 == kind)));
        assert_eq!(tried(3, Some(7)).len(), 1);
    }

    #[test]
    fn a_case_that_has_failed_is_in_every_later_sample_of_its_file() {
        let sweep = |sample, file| sweep_of(1_000, sample, "found", file);
        for _ in 0..2 {
            let fails = || sweep(None, "a.rs").for_each(|case| assert_ne!(case, 123));
            assert!(panic::catch_unwind(fails).is_err());
        }
        let has_it = |file| (0..10).all(|sample| sweep(Some(sample), file).any(|case| case == 123));
        assert!(has_it("a.rs") && !has_it("b.rs"));
        let list = sweep(None, "a.rs").found.list.clone();
        assert_eq!(fs::read_to_string(&list).unwrap(), "a.rs 123\n");
        fs::remove_file(list).unwrap();
    }

    #[test]
    fn a_limit_leaves_room_for_chance() {
        assert_eq!([100, 2_000, 50_000].map(least_in_a_sample), [0, 40, 2_200]);
    }
}
