//! A thread pool that runs many seeds on all cores. Each thread takes the next batch of seeds when it is free.

use std::num::NonZeroUsize;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};
use std::{iter, process, thread};

use replication::fixes::{self, Sample};
use replication::promise::Promise;
use replication::scenario::Scenario;

use crate::{EXIT_INTERRUPTED, Outcome};

/// A thread takes as many seeds at once as it can run in about this time. It can be stopped between two such batches.
const BATCH_TIME: Duration = Duration::from_millis(20);

/// The seeds that one thread runs, in rising order.
pub type Batches<'a> = &'a mut dyn Iterator<Item = Range<u64>>;

/// Distributes seeds among threads.
#[derive(Debug)]
pub struct Runner {
    /// How many threads there are, at most.
    pub threads: usize,
    /// Once this is set, no further batch begins.
    pub is_stopped: Arc<AtomicBool>,
}

impl Default for Runner {
    fn default() -> Self {
        Runner {
            threads: thread::available_parallelism().map_or(1, NonZeroUsize::get),
            is_stopped: Arc::default(),
        }
    }
}

/// Returns a flag that is set when the user presses Ctrl-C. A second Ctrl-C exits at once.
pub fn stop_with_ctrl_c() -> Arc<AtomicBool> {
    let is_stopped = Arc::new(AtomicBool::new(false));
    let flag = Arc::clone(&is_stopped);
    // If the handler can't be set, Ctrl-C ends the command as usual.
    let _ = ctrlc::set_handler(move || {
        if flag.swap(true, Ordering::Relaxed) {
            process::exit(EXIT_INTERRUPTED.into());
        }
    });
    is_stopped
}

impl Runner {
    /// A runner that stops after Ctrl-C.
    pub fn interruptible() -> Self {
        Runner {
            is_stopped: stop_with_ctrl_c(),
            ..Runner::default()
        }
    }

    /// Marks an outcome as partial if the runner was stopped.
    pub fn finish(&self, mut outcome: Outcome) -> Outcome {
        if self.is_stopped.load(Ordering::Relaxed) {
            outcome.exit_code = EXIT_INTERRUPTED;
            outcome.warnings = vec!["interrupted: these are the runs that were over".to_owned()];
        }
        outcome
    }

    /// Calls `work` once on each thread, and returns the results: at least one. Which thread gets which seeds differs from
    /// call to call. `progress` is called with the number of runs that have finished since its last call.
    pub fn run<T: Send>(
        &self,
        seeds: Range<u64>,
        progress: impl FnMut(u64),
        work: impl Fn(Batches<'_>) -> T + Sync,
    ) -> Vec<T> {
        let threads = seeds.end.saturating_sub(seeds.start);
        let threads = threads.clamp(1, self.threads as u64);
        let next_seed = AtomicU64::new(seeds.start);
        let worker_main = |sender: mpsc::Sender<u64>| {
            // The size of this thread's last batch, and when that began.
            let (mut size, mut began) = (0, Instant::now());
            work(&mut iter::from_fn(|| {
                // Report the batch that has just finished. If nobody receives that any more, the work still goes on.
                let _ = sender.send(size);
                if self.is_stopped.load(Ordering::Relaxed) {
                    return None;
                }
                // Adapt the size, so that a batch takes about `BATCH_TIME`.
                let ideal = match began.elapsed() {
                    took if took < BATCH_TIME / 2 => size * 2,
                    took if took > BATCH_TIME => size / 2,
                    _ => size,
                };
                // The last batches are small, so that all threads end together.
                let remaining = seeds.end.saturating_sub(next_seed.load(Ordering::Relaxed));
                let wanted = ideal.min(remaining / (2 * threads)).max(1);
                let from = next_seed.fetch_add(wanted, Ordering::Relaxed);
                (size, began) = (wanted.min(seeds.end.saturating_sub(from)), Instant::now());
                (size > 0).then(|| from..from + size)
            }))
        };
        let (sender, counts) = mpsc::channel();
        thread::scope(|scope| {
            let senders = iter::repeat_n(sender, threads as usize);
            let workers = Vec::from_iter(senders.map(|sender| scope.spawn(|| worker_main(sender))));
            // This ends when the last thread has finished.
            counts.iter().for_each(progress);
            let results = workers.into_iter().map(|worker| worker.join());
            Vec::from_iter(results.map(|result| result.expect("a run never panics")))
        })
    }

    /// Calls `work` with each index below `count`, and returns the results in that order. `progress` is as for [`Runner::run`].
    pub fn map<T: Send>(
        &self,
        count: usize,
        progress: impl FnMut(u64),
        work: impl Fn(usize) -> T + Sync,
    ) -> Vec<T> {
        let parts = self.run(0..count as u64, progress, |batches| {
            Vec::from_iter(batches.flatten().map(|index| (index, work(index as usize))))
        });
        let mut results = Vec::from_iter(parts.into_iter().flatten());
        results.sort_by_key(|(index, _)| *index);
        Vec::from_iter(results.into_iter().map(|(_, result)| result))
    }

    /// A parallel version of [`fixes::sample_for`], with the same result.
    pub fn sample(
        &self,
        promises: &[Promise],
        scenario: &Arc<Scenario>,
        seeds: Range<u64>,
    ) -> Sample {
        let part = |seeds: Range<u64>| (seeds.start, fixes::sample_for(promises, scenario, seeds));
        // `drop` ignores the progress reports.
        let parts = self.run(seeds, drop, |batches| Vec::from_iter(batches.map(part)));
        let mut parts = Vec::from_iter(parts.into_iter().flatten());
        parts.sort_by_key(|(first_seed, _)| *first_seed);
        let mut all = Sample::default();
        parts.into_iter().for_each(|(_, part)| all.append(part));
        all
    }
}

#[cfg(test)]
pub mod tests {
    use super::*;

    pub fn on(threads: usize) -> Runner {
        Runner {
            threads,
            ..Runner::default()
        }
    }

    pub fn story() -> Arc<Scenario> {
        let bytes = include_bytes!("../../../scenarios/double-transfer.json");
        Arc::new(Scenario::from_bytes(bytes).unwrap())
    }

    #[test]
    fn each_seed_is_run_and_counted_once() {
        for (threads, seeds, result_count) in
            [(1, 3..900, 1), (5, 3..900, 5), (5, 3..5, 2), (5, 3..3, 1)]
        {
            let mut counted = 0;
            let count = |runs| counted += runs;
            let given = on(threads).run(seeds.clone(), count, |batches| {
                Vec::from_iter(batches.flatten())
            });
            assert_eq!(given.len(), result_count);
            let mut all = given.concat();
            all.sort_unstable();
            assert_eq!(counted, all.len() as u64);
            assert_eq!(all, Vec::from_iter(seeds));
        }
    }

    #[test]
    fn mapped_results_are_in_order() {
        assert_eq!(on(5).map(900, drop, |index| index), Vec::from_iter(0..900));
    }

    #[test]
    fn no_batch_begins_after_a_stop() {
        let runner = on(1);
        let stop = |_: &Range<u64>| runner.is_stopped.store(true, Ordering::Relaxed);
        let counts = runner.run(0..300, drop, |batches| batches.inspect(stop).count());
        assert_eq!(counts, [1]);
    }

    #[test]
    fn a_sample_is_the_same_as_that_of_one_thread() {
        assert_eq!(
            on(3).sample(&Promise::ALL, &story(), 5..65),
            fixes::sample(&story(), 5..65)
        );
    }
}
