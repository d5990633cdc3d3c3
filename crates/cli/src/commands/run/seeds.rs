//! `replicascope run --seeds`: runs one scenario with many seeds, and counts how often each promise was kept.
//! The structs here are the JSON output, and `Display` gives the text.
//! A *promise* is a consistency guarantee, and a *preset* is the settings of a real system.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use replication::facts::stranded::Stranded;
use replication::fixes::RealSystem;
use replication::measure::measure_run;
use replication::promise::{Promise, State};
use replication::run::{End, Run};
use replication::scenario::Scenario;
use replication::survey::{Asked, Surveyor};
use replication::warning::beyond_the_model;
use serde::Serialize;

use crate::output::progress::Progress;
use crate::output::report::{ByPromise, NOT_MODELLED, limit_name, state_name};
use crate::run_to_end;
use crate::runner::Runner;

/// The results of many runs, each with another seed.
#[derive(Debug, PartialEq, Serialize)]
pub struct ManySeeds {
    /// The scenario's title.
    pub scenario: String,
    /// The promises that the real system can break in a way that the model leaves out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub beyond_the_model: Vec<Promise>,
    /// A warning if the preset's times were not checked against a real server, and what the preset leaves out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caveat: Option<String>,
    pub seeds: SeedRange,
    /// How the runs ended.
    pub ended: EndCounts,
    /// The verdicts on each promise.
    pub promises: ByPromise<Tally>,
    /// What was measured, added up.
    pub metrics: MetricTotals,
}

/// The seeds `from..to`, of which `count` were run.
#[derive(Debug, PartialEq, Serialize)]
pub struct SeedRange {
    pub from: u64,
    pub to: u64,
    pub count: u64,
}

/// How many runs ended in each way. The last three are limits: these runs stopped early, so their numbers
/// cover less time.
#[derive(Debug, PartialEq, Serialize)]
pub struct EndCounts {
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

/// The verdicts on a promise, counted.
#[derive(Debug, PartialEq, Serialize)]
pub struct Tally {
    /// In how many runs it was kept.
    pub kept: u64,
    /// Whether `kept` and `at_risk` hold only in the model: the real system can break the promise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unsure: bool,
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
    /// How often it was tested in the run with the fewest tests.
    pub checked_min: u32,
    /// The smallest seed that breaks it.
    pub first_broken_seed: Option<u64>,
}

/// The measurements of all runs, added up.
#[derive(Debug, PartialEq, Serialize)]
pub struct MetricTotals {
    /// How operations ended.
    pub operations: OperationTotals,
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
    /// With multi-leader replication: how many of `acked_writes_lost` never left a region that failed.
    pub acked_writes_stranded: u64,
}

/// How operations ended.
#[derive(Debug, PartialEq, Serialize)]
pub struct OperationTotals {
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
    /// Runs every seed to its end. `None` if the runner is stopped before the first.
    pub fn of(runner: &Runner, scenario: &Arc<Scenario>, seeds: Range<u64>) -> Option<Self> {
        let mut progress = Progress::new(seeds.end - seeds.start, "runs");
        let parts = runner.run(
            seeds,
            |runs| progress.add(runs),
            |batches| {
                let runs = batches.flatten().map(|seed| run_to_end(scenario, seed));
                runs.map(|run| Self::of_run(run.as_ref()))
                    .reduce(Self::merge)
            },
        );
        let mut all = parts.into_iter().flatten().reduce(Self::merge)?;
        all.caveat = RealSystem::caveat(scenario);
        all.beyond_the_model = beyond_the_model(scenario);
        for (promise, tally) in &mut all.promises.0 {
            tally.unsure =
                tally.kept + tally.at_risk > 0 && all.beyond_the_model.contains(&(*promise));
        }
        Some(all)
    }

    fn of_run(run: &dyn Run) -> Self {
        let (end, _) = run.ended().expect("the run has been to its end");
        let seed = run.seed();
        let metrics = measure_run(run);
        let (lost, lost_ms) = lost_as_surveyed(run).unwrap_or_default();
        let tally = |promise| {
            let verdict = run.verdict(promise);
            let count_if = |state| u64::from(verdict.state == state);
            let tally = Tally {
                kept: count_if(State::Kept),
                unsure: false,
                at_risk: count_if(State::AtRisk),
                broken: count_if(State::Broken),
                unknown: count_if(State::Unknown),
                violations: verdict.violations.into(),
                checked: verdict.checked.into(),
                checked_min: verdict.checked,
                first_broken_seed: (verdict.state == State::Broken).then_some(seed),
            };
            (promise, tally)
        };
        ManySeeds {
            scenario: run.scenario().title.clone(),
            beyond_the_model: Vec::new(),
            caveat: None,
            seeds: SeedRange {
                from: seed,
                to: seed + 1,
                count: 1,
            },
            ended: EndCounts {
                time: (end == End::Time).into(),
                quiet: (end == End::Quiet).into(),
                records: (end == End::Records).into(),
                operations: (end == End::Operations).into(),
                in_flight: (end == End::InFlight).into(),
                first_stopped_seed: limit_name(end).map(|_| seed),
            },
            promises: ByPromise(Promise::STANDARD.map(tally).into()),
            metrics: MetricTotals {
                operations: OperationTotals {
                    ok: metrics.operations.ok.into(),
                    refused: metrics.operations.refused.into(),
                    unknown: metrics.operations.unknown.into(),
                    pending: metrics.operations.pending.into(),
                },
                acked_writes_lost: lost.max(metrics.acked_writes_lost.into()),
                reads: metrics.reads.into(),
                stale_reads: metrics.stale_reads.into(),
                seeds_with_stale_reads: (metrics.stale_reads > 0).into(),
                reads_during_writes_min: metrics.reads_during_writes,
                rto_ms_max: metrics.rto_ms,
                rpo_ms_max: lost_ms.max(metrics.rpo_ms),
                acked_writes_stranded: lost.saturating_sub(metrics.acked_writes_lost.into()),
            },
        }
    }

    /// Adds the runs of other seeds. The order does not matter.
    fn merge(mut self, other: Self) -> Self {
        let first = |a: Option<u64>, b| a.into_iter().chain(b).min();
        self.seeds.from = self.seeds.from.min(other.seeds.from);
        self.seeds.to = self.seeds.to.max(other.seeds.to);
        self.seeds.count += other.seeds.count;
        let (ends, more) = (&mut self.ended, other.ended);
        ends.time += more.time;
        ends.quiet += more.quiet;
        ends.records += more.records;
        ends.operations += more.operations;
        ends.in_flight += more.in_flight;
        ends.first_stopped_seed = first(ends.first_stopped_seed, more.first_stopped_seed);
        for ((_, tally), (_, more)) in self.promises.0.iter_mut().zip(other.promises.0) {
            tally.kept += more.kept;
            tally.at_risk += more.at_risk;
            tally.broken += more.broken;
            tally.unknown += more.unknown;
            tally.violations += more.violations;
            tally.checked += more.checked;
            tally.checked_min = tally.checked_min.min(more.checked_min);
            tally.first_broken_seed = first(tally.first_broken_seed, more.first_broken_seed);
        }
        let (totals, more) = (&mut self.metrics, other.metrics);
        totals.operations.ok += more.operations.ok;
        totals.operations.refused += more.operations.refused;
        totals.operations.unknown += more.operations.unknown;
        totals.operations.pending += more.operations.pending;
        totals.acked_writes_lost += more.acked_writes_lost;
        totals.acked_writes_stranded += more.acked_writes_stranded;
        totals.reads += more.reads;
        totals.stale_reads += more.stale_reads;
        totals.seeds_with_stale_reads += more.seeds_with_stale_reads;
        totals.reads_during_writes_min = totals
            .reads_during_writes_min
            .min(more.reads_during_writes_min);
        totals.rto_ms_max = totals.rto_ms_max.max(more.rto_ms_max);
        totals.rpo_ms_max = totals.rpo_ms_max.max(more.rpo_ms_max);
        self
    }
}

/// If writes are stranded in a failed region: how many writes a survey counts as lost, and how many milliseconds that goes back.
fn lost_as_surveyed(run: &dyn Run) -> Option<(u64, u64)> {
    let mut stranded = Stranded::new(run.scenario())?;
    run.records()
        .iter()
        .for_each(|record| stranded.observe(record));
    stranded.writes().first()?;
    let only_losses = Asked {
        losses: true,
        staleness: false,
        ..Asked::staleness()
    };
    let mut surveyor = Surveyor::new(run.scenario(), only_losses);
    surveyor.add(run.seed()..run.seed() + 1);
    let survey = surveyor.survey();
    let lost_us = survey.lost_us.worst.map_or(0, |worst| worst.value);
    Some((survey.lost_writes.worst?.value, lost_us.div_ceil(1000)))
}

impl fmt::Display for ManySeeds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let SeedRange { from, to, count } = self.seeds;
        writeln!(f, "{}\n{count} seeds, {from} to {}", self.scenario, to - 1)?;
        let ends = &self.ended;
        for (stopped, end) in [
            (ends.records, End::Records),
            (ends.operations, End::Operations),
            (ends.in_flight, End::InFlight),
        ] {
            if let (1.., Some(limit)) = (stopped, limit_name(end)) {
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
        if let Some(caveat) = &self.caveat {
            writeln!(f, "{caveat}\n")?;
        }
        for (promise, tally) in &self.promises.0 {
            let states = [
                (tally.kept, State::Kept),
                (tally.at_risk, State::AtRisk),
                (tally.broken, State::Broken),
                (tally.unknown, State::Unknown),
            ];
            let states = states.into_iter().filter(|(seeds, _)| *seeds > 0);
            let name = |state| match state {
                State::Kept if tally.unsure => NOT_MODELLED,
                state => state_name(state),
            };
            let states: Vec<String> = states
                .map(|(seeds, state)| format!("{} in {seeds}", name(state)))
                .collect();
            write!(f, "{:27}  {}; ", promise.title(), states.join(", "))?;
            write!(
                f,
                "tested {} times, at least {} a seed",
                tally.checked, tally.checked_min
            )?;
            match tally.first_broken_seed {
                Some(seed) => {
                    let note = if tally.violations > tally.checked {
                        " (a test can find several violations)"
                    } else {
                        ""
                    };
                    writeln!(
                        f,
                        "; broken {} times{note}, first in seed {seed}",
                        tally.violations
                    )?;
                }
                None => writeln!(f)?,
            }
        }
        let totals = &self.metrics;
        let OperationTotals {
            ok,
            refused,
            unknown,
            pending,
        } = totals.operations;
        let lost = totals.acked_writes_lost;
        let stranded = match totals.acked_writes_stranded {
            0 => String::new(),
            stranded => format!(", of which {stranded} never left a region that failed"),
        };
        let (rpo_ms, rto_ms) = (totals.rpo_ms_max, totals.rto_ms_max);
        let (stale, reads, seeds) = (
            totals.stale_reads,
            totals.reads,
            totals.seeds_with_stale_reads,
        );
        let during = totals.reads_during_writes_min;
        writeln!(
            f,
            "\noperations           {ok} ok, {refused} refused, {unknown} unknown, {pending} pending\n\
             acked writes lost    {lost}{stranded}\n\
             recovery point       {rpo_ms} ms in the worst seed\n\
             recovery time        {rto_ms} ms in the worst seed\n\
             stale reads          {stale} of {reads}, in {seeds} seeds\n\
             reads during writes  at least {during} a seed"
        )
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::runner::tests::{on, story};

    #[test]
    fn losses_are_those_of_a_survey() {
        for (kind, disk_lost) in [
            ("single_leader", false),
            ("multi_leader", false),
            ("multi_leader", true),
        ] {
            let leader = if kind == "multi_leader" {
                "us"
            } else {
                "leader"
            };
            let scenario = Scenario::from_document(json!({
                "version": 1, "title": "T", "protocol": { "kind": kind },
                "regions": [{ "name": "us", "nodes": 1 }, { "name": "eu", "nodes": 2 }],
                "network": { "replication_lag_ms": 1000 },
                "clients": [{ "name": "Ann", "region": "us", "random": { "writes_per_s": 10, "keys": ["x"] } }],
                "script": [{ "at_ms": 2000, "crash": leader, "lose_disk": disk_lost }], "limits": { "time_ms": 6000 }
            }));
            let scenario = Arc::new(scenario.unwrap());
            let mut surveyor = Surveyor::new(&scenario, Asked::all());
            let surveys = [0, 1, 2].map(|seed| {
                surveyor.add(seed..seed + 1);
                surveyor.take()
            });
            let lost = surveys
                .iter()
                .map(|survey| survey.lost_writes.worst.unwrap().value);
            let lost_us = surveys
                .iter()
                .map(|survey| survey.lost_us.worst.unwrap().value);
            let totals = ManySeeds::of(&on(2), &scenario, 0..3).unwrap().metrics;
            assert_eq!(totals.acked_writes_lost, lost.sum::<u64>());
            assert_eq!(totals.rpo_ms_max, lost_us.max().unwrap().div_ceil(1000));
            assert_eq!(totals.acked_writes_stranded > 0, kind == "multi_leader");
        }
    }

    #[test]
    fn the_number_of_threads_changes_nothing() {
        let on = |threads| ManySeeds::of(&on(threads), &story(), 10..50).unwrap();
        let alone = on(1);
        assert_eq!(alone.seeds.count, 40);
        assert!(alone.promises.0[0].1.broken > 0);
        assert_eq!(on(2), alone);
        assert_eq!(on(5), alone);
    }

    #[test]
    fn runs_that_stopped_at_a_limit_are_told_of() {
        let bytes = include_bytes!("../../../../../scenarios/double-transfer.json");
        let scenario = Scenario::from_bytes(bytes).unwrap();
        let whole = ManySeeds::of(&on(2), &Arc::new(scenario.clone()), 3..7).unwrap();
        assert_eq!(whole.ended.time + whole.ended.quiet, 4);
        assert!(!whole.to_string().contains("stopped early"));
        let short = scenario.with("/limits/records", 50.into()).unwrap();
        let stopped = ManySeeds::of(&on(2), &Arc::new(short), 3..7).unwrap();
        assert_eq!(stopped.ended.records, 4);
        assert_eq!(stopped.ended.first_stopped_seed, Some(3));
        let said = "4 of them stopped early, at the limit of events";
        assert!(stopped.to_string().contains(said), "{stopped}");
    }
}
