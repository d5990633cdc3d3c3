//! One scenario under many seeds: how often each promise was kept.
//!
//! Each thread takes the next seed when it is free. The sums don't depend on which thread ran what.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

use replication::measure::{Operations, measure_run};
use replication::promise::{Promise, State};
use replication::run::{End, Run};
use replication::scenario::Scenario;
use serde::Serialize;

use crate::report::{ByPromise, limit, state_name};
use crate::run_to_the_end;

/// How many threads run.
const THREADS: usize = 2;

/// The results of many runs, each with another seed.
#[derive(Debug, PartialEq, Serialize)]
pub struct ManySeeds {
    /// The scenario's title.
    pub scenario: String,
    /// Which seeds.
    pub seeds: Seeds,
    /// How the runs ended.
    pub ended: Ends,
    /// How each promise fared.
    pub promises: ByPromise<Tally>,
    /// What was measured, added up.
    pub metrics: Sums,
}

/// Which seeds. The first is included, `to` is not.
#[derive(Debug, PartialEq, Serialize)]
pub struct Seeds {
    /// The first.
    pub from: u64,
    /// The one after the last.
    pub to: u64,
    /// How many.
    pub count: u64,
}

/// How many runs ended in each way. The last three are limits: these runs stopped early, so their numbers
/// cover less time.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Ends {
    /// Runs that used all of their time.
    pub time: u64,
    /// Runs in which nothing was left to happen.
    pub quiet: u64,
    /// Runs that stopped at the limit of records.
    pub records: u64,
    /// Runs that stopped at the limit of operations.
    pub operations: u64,
    /// Runs that stopped at the limit of messages in flight.
    pub in_flight: u64,
    /// The smallest seed whose run stopped early.
    pub first_stopped_seed: Option<u64>,
}

impl Ends {
    fn of(end: End, seed: u64) -> Self {
        let mut ends = Ends {
            first_stopped_seed: limit(end).map(|_| seed),
            ..Ends::default()
        };
        *ends.count(end) = 1;
        ends
    }

    fn count(&mut self, end: End) -> &mut u64 {
        match end {
            End::Time => &mut self.time,
            End::Quiet => &mut self.quiet,
            End::Records => &mut self.records,
            End::Operations => &mut self.operations,
            End::InFlight => &mut self.in_flight,
        }
    }

    fn add(&mut self, other: &Ends) {
        self.time += other.time;
        self.quiet += other.quiet;
        self.records += other.records;
        self.operations += other.operations;
        self.in_flight += other.in_flight;
        let firsts = [self.first_stopped_seed, other.first_stopped_seed];
        self.first_stopped_seed = firsts.into_iter().flatten().min();
    }
}

/// The verdicts on a promise, counted.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Tally {
    /// In how many runs it was kept.
    pub kept: u64,
    /// In how many runs it was kept but at risk at the end.
    pub at_risk: u64,
    /// In how many runs it was broken.
    pub broken: u64,
    /// In how many runs nothing tested it.
    pub unknown: u64,
    /// How often it was broken in all runs.
    pub violations: u64,
    /// How often it was tested in all runs.
    pub checked: u64,
    /// How often it was tested in the run that tested it least.
    pub checked_min: u32,
    /// The smallest seed that breaks it.
    pub first_broken_seed: Option<u64>,
}

/// The measurements of all runs, added up.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Sums {
    /// How operations ended.
    pub operations: OperationSums,
    /// Acknowledged writes that were lost.
    pub acked_writes_lost: u64,
    /// Values that reads returned.
    pub reads: u64,
    /// How many of these values were stale.
    pub stale_reads: u64,
    /// In how many runs a read was stale.
    pub seeds_with_stale_reads: u64,
    /// How many reads began during a write, in the run with the fewest of them.
    pub reads_during_writes_min: u32,
    /// The longest outage of all seeds (recovery time), in milliseconds.
    pub rto_ms_max: u64,
    /// How far back losses go in the worst seed (recovery point), in milliseconds.
    pub rpo_ms_max: u64,
}

/// How operations ended.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct OperationSums {
    /// Acknowledged writes and answered reads.
    pub ok: u64,
    /// Operations that certainly did not happen.
    pub refused: u64,
    /// Operations that got no answer in time.
    pub unknown: u64,
    /// Operations that had not ended when the run did.
    pub pending: u64,
}

impl ManySeeds {
    /// Runs every seed to its end.
    pub fn of(scenario: &Arc<Scenario>, seeds: Range<u64>) -> Self {
        Self::on_threads(THREADS, scenario, seeds)
    }

    fn on_threads(threads: usize, scenario: &Arc<Scenario>, seeds: Range<u64>) -> Self {
        let next = AtomicU64::new(seeds.start);
        let work = || {
            let mut part = Part::default();
            loop {
                let seed = next.fetch_add(1, Ordering::Relaxed);
                if seed >= seeds.end {
                    return part;
                }
                part.add(run_to_the_end(scenario, seed).as_ref());
            }
        };
        let parts = thread::scope(|scope| {
            let workers: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
            let joined = workers
                .into_iter()
                .map(|worker| worker.join().expect("a run never panics"));
            joined.reduce(Part::merge)
        });
        let Part {
            ends,
            tallies,
            sums,
            ..
        } = parts.expect("there is at least one thread");
        Self {
            scenario: scenario.title.clone(),
            ended: ends,
            promises: ByPromise(Promise::ALL.into_iter().zip(tallies).collect()),
            metrics: sums,
            seeds: Seeds {
                from: seeds.start,
                to: seeds.end,
                count: seeds.end - seeds.start,
            },
        }
    }
}

/// The results of some of the seeds.
#[derive(Default)]
struct Part {
    runs: u64,
    ends: Ends,
    tallies: [Tally; Promise::ALL.len()],
    sums: Sums,
}

impl Part {
    fn add(&mut self, run: &dyn Run) {
        let (end, _) = run.ended().expect("the run has been to its end");
        let metrics = measure_run(run);
        let Operations {
            ok,
            refused,
            unknown,
            pending,
        } = metrics.operations;
        let mut one = Part {
            runs: 1,
            ends: Ends::of(end, run.seed()),
            tallies: Default::default(),
            sums: Sums {
                operations: OperationSums {
                    ok: ok.into(),
                    refused: refused.into(),
                    unknown: unknown.into(),
                    pending: pending.into(),
                },
                acked_writes_lost: metrics.acked_writes_lost.into(),
                reads: metrics.reads.into(),
                stale_reads: metrics.stale_reads.into(),
                seeds_with_stale_reads: (metrics.stale_reads > 0).into(),
                reads_during_writes_min: metrics.reads_during_writes,
                rto_ms_max: metrics.rto_ms,
                rpo_ms_max: metrics.rpo_ms,
            },
        };
        for (promise, tally) in Promise::ALL.into_iter().zip(&mut one.tallies) {
            let verdict = run.verdict(promise);
            *match verdict.state {
                State::Kept => &mut tally.kept,
                State::AtRisk => &mut tally.at_risk,
                State::Broken => &mut tally.broken,
                State::Unknown => &mut tally.unknown,
            } += 1;
            tally.violations = verdict.violations.into();
            tally.checked = verdict.checked.into();
            tally.checked_min = verdict.checked;
            tally.first_broken_seed = (verdict.state == State::Broken).then(|| run.seed());
        }
        *self = std::mem::take(self).merge(one);
    }

    /// Adds up two parts. Their order does not matter.
    fn merge(mut self, other: Part) -> Part {
        if self.runs == 0 || other.runs == 0 {
            return if self.runs == 0 { other } else { self };
        }
        self.runs += other.runs;
        self.ends.add(&other.ends);
        for (tally, other) in self.tallies.iter_mut().zip(other.tallies) {
            tally.kept += other.kept;
            tally.at_risk += other.at_risk;
            tally.broken += other.broken;
            tally.unknown += other.unknown;
            tally.violations += other.violations;
            tally.checked += other.checked;
            tally.checked_min = tally.checked_min.min(other.checked_min);
            let firsts = [tally.first_broken_seed, other.first_broken_seed];
            tally.first_broken_seed = firsts.into_iter().flatten().min();
        }
        let (sums, other) = (&mut self.sums, other.sums);
        sums.operations.ok += other.operations.ok;
        sums.operations.refused += other.operations.refused;
        sums.operations.unknown += other.operations.unknown;
        sums.operations.pending += other.operations.pending;
        sums.acked_writes_lost += other.acked_writes_lost;
        sums.reads += other.reads;
        sums.stale_reads += other.stale_reads;
        sums.seeds_with_stale_reads += other.seeds_with_stale_reads;
        sums.reads_during_writes_min = sums
            .reads_during_writes_min
            .min(other.reads_during_writes_min);
        sums.rto_ms_max = sums.rto_ms_max.max(other.rto_ms_max);
        sums.rpo_ms_max = sums.rpo_ms_max.max(other.rpo_ms_max);
        self
    }
}

impl fmt::Display for ManySeeds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Seeds { from, to, count } = self.seeds;
        writeln!(f, "{}\n{count} seeds, {from} to {}", self.scenario, to - 1)?;
        let mut ends = self.ended.clone();
        for end in [End::Records, End::Operations, End::InFlight] {
            if let (stopped @ 1.., Some(limit)) = (*ends.count(end), limit(end)) {
                writeln!(
                    f,
                    "{stopped} of them stopped early, at {limit}: their numbers cover less time"
                )?;
            }
        }
        if let Some(seed) = ends.first_stopped_seed {
            writeln!(f, "the first that stopped early is seed {seed}")?;
        }
        writeln!(f)?;
        for (promise, tally) in &self.promises.0 {
            let states = [
                (tally.kept, State::Kept),
                (tally.at_risk, State::AtRisk),
                (tally.broken, State::Broken),
                (tally.unknown, State::Unknown),
            ];
            let states = states.into_iter().filter(|(seeds, _)| *seeds > 0);
            let states: Vec<String> = states
                .map(|(seeds, state)| format!("{} in {seeds}", state_name(state)))
                .collect();
            write!(f, "{:27}  {}; ", promise.title(), states.join(", "))?;
            write!(
                f,
                "tested {} times, at least {} a seed",
                tally.checked, tally.checked_min
            )?;
            match tally.first_broken_seed {
                Some(seed) => {
                    let several = match tally.violations > tally.checked {
                        true => " (a test can find several violations)",
                        false => "",
                    };
                    writeln!(
                        f,
                        "; broken {} times{several}, first in seed {seed}",
                        tally.violations
                    )?;
                }
                None => writeln!(f)?,
            }
        }
        let Sums { operations, .. } = &self.metrics;
        let OperationSums {
            ok,
            refused,
            unknown,
            pending,
        } = operations;
        writeln!(
            f,
            "\noperations           {ok} ok, {refused} refused, {unknown} unknown, {pending} pending"
        )?;
        writeln!(f, "acked writes lost    {}", self.metrics.acked_writes_lost)?;
        writeln!(
            f,
            "recovery point       {} ms in the worst seed",
            self.metrics.rpo_ms_max
        )?;
        writeln!(
            f,
            "recovery time        {} ms in the worst seed",
            self.metrics.rto_ms_max
        )?;
        let Sums {
            reads,
            stale_reads,
            seeds_with_stale_reads,
            ..
        } = self.metrics;
        writeln!(
            f,
            "stale reads          {stale_reads} of {reads}, in {seeds_with_stale_reads} seeds"
        )?;
        writeln!(
            f,
            "reads during writes  at least {} a seed",
            self.metrics.reads_during_writes_min
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_threads_changes_nothing() {
        let bytes = include_bytes!("../../../scenarios/double-transfer.json");
        let scenario = Arc::new(Scenario::from_bytes(bytes).unwrap());
        let on = |threads| ManySeeds::on_threads(threads, &scenario, 10..50);
        let alone = on(1);
        assert_eq!(alone.seeds.count, 40);
        assert!(alone.promises.0[0].1.broken > 0);
        assert_eq!(on(2), alone);
        assert_eq!(on(5), alone);
    }

    #[test]
    fn runs_that_stopped_at_a_limit_are_told_of() {
        let bytes = include_bytes!("../../../scenarios/double-transfer.json");
        let scenario = Scenario::from_bytes(bytes).unwrap();
        let whole = ManySeeds::of(&Arc::new(scenario.clone()), 3..7);
        assert_eq!(whole.ended.time + whole.ended.quiet, 4);
        assert!(!whole.to_string().contains("stopped early"));
        let short = scenario.with("/limits/records", 50.into()).unwrap();
        let stopped = ManySeeds::of(&Arc::new(short), 3..7);
        assert_eq!(stopped.ended.records, 4);
        assert_eq!(stopped.ended.first_stopped_seed, Some(3));
        let said = "4 of them stopped early, at the limit of events";
        assert!(stopped.to_string().contains(said), "{stopped}");
    }
}
