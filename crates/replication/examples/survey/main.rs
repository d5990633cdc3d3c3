//! Prints how many trials a second a plain Monte Carlo routine makes. `cargo xtask bench` compares the command's surveys
//! with that. The scenarios in this folder are its workloads.

#![expect(clippy::disallowed_types, reason = "a bench has a clock")]

mod monte_carlo;

use std::hint::black_box;
use std::time::Instant;

use monte_carlo::{Quorum, Random};

/// These take about as long as the survey that they are compared with.
const TRIALS: u32 = 600_000;

fn main() {
    let mut random = Random(1);
    // The same quorum as in `smallest.json`.
    let quorum = Quorum::<3> {
        w: 1,
        r: 1,
        means_ms: [10.0; 4],
        after_ms: 10.0,
    };
    let began = Instant::now();
    let stale = (0..TRIALS).filter(|_| black_box(&quorum).is_stale(&mut random));
    black_box(stale.count());
    println!("{}", f64::from(TRIALS) / began.elapsed().as_secs_f64());
}
