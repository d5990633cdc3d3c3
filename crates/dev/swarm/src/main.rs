//! The swarm: scenarios with every option drawn from one seed. Faults come first, then a quiet time.
//!
//! Each scenario runs twice. The swarm checks the guarantees that theory gives for its configuration, and
//! counts what occurred. `cargo xtask swarm` runs it.
//!
//!     swarm FIRST..LAST     runs these seeds and reports
//!     swarm --document N    prints the scenario of a seed

mod draw;
mod guarantees;
mod judge;
mod judges;
mod locks;
mod raft;
#[cfg(test)]
mod regressions;
mod report;
#[cfg(test)]
mod root_causes;
mod surveys;
mod variants;

use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use replication::scenario::Scenario;

use judge::SeedResults;
use report::SwarmReport;

/// With fewer seeds than this, some things may not occur at all.
const ENOUGH_TO_ASK: u64 = 2000;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    match &arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["--document", seed] => {
            let Ok(seed) = seed.parse() else {
                return usage();
            };
            println!("{:#}", draw::document(seed));
            ExitCode::SUCCESS
        }
        [range] => match seeds(range) {
            Some((first, end)) => swarm(first, end),
            None => usage(),
        },
        _ => usage(),
    }
}

fn usage() -> ExitCode {
    eprintln!("swarm FIRST..END | --document SEED");
    ExitCode::FAILURE
}

fn seeds(range: &str) -> Option<(u64, u64)> {
    let (first, end) = range.split_once("..")?;
    let (first, end) = (first.parse().ok()?, end.parse().ok()?);
    (first < end).then_some((first, end))
}

fn swarm(first: u64, end: u64) -> ExitCode {
    let next = AtomicU64::new(first);
    let threads = std::thread::available_parallelism().map_or(1, |threads| threads.get());
    let work = || {
        let mut report = SwarmReport::default();
        loop {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed >= end {
                return report;
            }
            let judged = std::panic::catch_unwind(|| {
                let scenario = Scenario::from_document(draw::document(seed))
                    .unwrap_or_else(|error| panic!("no good document: {error}"));
                judge::judge(&Arc::new(scenario), seed)
            });
            report.add(seed, judged.unwrap_or_else(|_| SeedResults::panicked()));
        }
    };
    let report = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        let mut all = SwarmReport::default();
        for worker in workers {
            all.merge(worker.join().expect("its panics are caught"));
        }
        all
    });
    report.print();
    let all_occurred = end - first < ENOUGH_TO_ASK || report.missing().is_empty();
    if report.wrong().is_empty() && all_occurred {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
