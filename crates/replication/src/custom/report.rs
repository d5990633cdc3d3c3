//! Runs a protocol with many seeds, and adds up the verdicts.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use super::adapter::Hosted;
use super::{Protocol, audit};
use crate::engine::world::World;
use crate::history::history;
use crate::primitives::time::SimTime;
use crate::promise::counters::Counters;
use crate::promise::{PromiseId, State, together};
use crate::protocol::Replica;
use crate::run::notes::ABOUT_CLIENTS;
use crate::scenario::{Coordinator, ProtocolKind, Scenario, Versions};
use crate::trace::{Kind, Outcome, Record};
use crate::view::End;

/// The promises that need every change of every disk.
const ABOUT_DISKS: &[PromiseId] = &[
    PromiseId::MonotonicWrites,
    PromiseId::WritesFollowReads,
    PromiseId::NoAckedWriteLost,
    PromiseId::Convergence,
];

/// Runs a protocol once for each seed, and judges the promises about clients and disks.
///
/// # Errors
/// If the scenario's nodes are not equals that each hold all keys. The error says what to write.
pub fn check<P: Protocol>(
    scenario: &Scenario,
    seeds: impl IntoIterator<Item = u64>,
) -> Result<CheckReport, String> {
    let structure = &scenario.structure;
    if structure.kind != ProtocolKind::Leaderless
        || structure.coordinator != Coordinator::Node
        || structure.copies != structure.nodes
        || structure.versions != Versions::Timestamps
    {
        return Err("Set /protocol/kind to `leaderless` and /protocol/coordinator to `node`, even if your protocol has a leader. \
            Leave out `copies` and `versions`.".to_owned());
    }
    let judged = [ABOUT_CLIENTS, ABOUT_DISKS].concat();
    Ok(run_seeds::<Hosted<P>>(scenario, seeds, &judged))
}

/// As [`check`], for a replica with a disk of its own, such as a log. It judges only the promises about clients, and only if
/// the writes set values.
pub fn check_replica<R: Replica>(
    scenario: &Scenario,
    seeds: impl IntoIterator<Item = u64>,
) -> CheckReport {
    run_seeds::<R>(scenario, seeds, ABOUT_CLIENTS)
}

/// The verdicts of many runs. It prints as a table.
#[derive(Clone, Debug, Default)]
pub struct CheckReport {
    runs: u64,
    operations: u64,
    answered: u64,
    judged: BTreeMap<PromiseId, RunTally>,
    not_judged: Vec<PromiseId>,
    /// Each with the first seed that had it.
    problems: BTreeMap<&'static str, u64>,
}

/// A run that broke a promise.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct FailedRun {
    /// Its seed.
    pub seed: u64,
    /// When it first broke the promise.
    pub at: SimTime,
    /// What its clients did and saw, as a file for the page and for `replicascope history`.
    pub history: String,
    /// All that happened in it.
    pub records: Vec<Record>,
}

/// How many runs tested and broke one promise.
#[derive(Clone, Debug, Default)]
struct RunTally {
    tested: u64,
    broken: u64,
    /// Whether a problem may have hidden a violation.
    is_in_doubt: bool,
    first_failure: Option<FailedRun>,
}

impl CheckReport {
    /// Broken if any run broke the promise. Kept if some run tested it, and no [problem](Self::problems) may have hidden a
    /// violation. Otherwise unknown.
    pub fn state(&self, promise: impl Into<PromiseId>) -> State {
        match self.judged.get(&promise.into()) {
            Some(tally) if tally.broken > 0 => State::Broken,
            Some(tally) if tally.tested > 0 && !tally.is_in_doubt => State::Kept,
            _ => State::Unknown,
        }
    }

    /// The first run that broke a promise.
    pub fn first_failure(&self, promise: impl Into<PromiseId>) -> Option<&FailedRun> {
        self.judged.get(&promise.into())?.first_failure.as_ref()
    }

    /// Why some runs could not be judged in full, in sentences.
    pub fn problems(&self) -> Vec<String> {
        self.problems
            .iter()
            .map(|(problem, seed)| format!("Seed {seed}: {problem}"))
            .collect()
    }

    fn add_problem(&mut self, seed: u64, problem: &'static str, in_doubt: &[PromiseId]) {
        self.problems.entry(problem).or_insert(seed);
        for (promise, tally) in &mut self.judged {
            tally.is_in_doubt |= in_doubt.contains(promise);
        }
    }

    fn add_run(&mut self, scenario: &Scenario, seed: u64, records: &[Record]) {
        self.runs += 1;
        for record in records {
            match record.kind {
                Kind::Invoked { .. } => self.operations += 1,
                Kind::Ended {
                    outcome: Outcome::Answered | Outcome::Written { .. },
                    ..
                } => self.answered += 1,
                _ => {}
            }
        }
        if let Err(problem) = audit::replies(scenario, records) {
            return self.add_problem(seed, problem, PromiseId::ALL);
        }
        let judges_disks = ABOUT_DISKS
            .iter()
            .any(|promise| self.judged.contains_key(promise));
        if judges_disks && audit::bypasses_disks(records) {
            let problem =
                "A reply had a value that no node stored. Call `host.store` before `host.reply`.";
            self.add_problem(seed, problem, ABOUT_DISKS);
        }
        if judges_disks && audit::numbers_a_write_too_low(records) {
            let problem = "A write was “done” with an older version than one that a client already knew. \
                So an earlier write may have replaced it. Give a new write a higher number.";
            self.add_problem(seed, problem, &[PromiseId::NoAckedWriteLost]);
        }
        self.judge(scenario, seed, records);
    }

    /// The monitors only count here. Their explanations would blame the mechanisms of our own protocols.
    fn judge(&mut self, scenario: &Scenario, seed: u64, records: &[Record]) {
        let mut monitors = Counters::new(scenario, self.judged.keys().copied().collect());
        for mut moment in records.chunk_by(|one, next| one.at == next.at) {
            let at = moment[0].at;
            while !moment.is_empty() {
                let (group, rest) = moment.split_at(together(moment));
                monitors.observe(group);
                moment = rest;
            }
            monitors.settle();
            for (promise, tally) in &mut self.judged {
                if monitors.count(*promise).broken > 0 {
                    tally.first_failure.get_or_insert_with(|| FailedRun {
                        seed,
                        at,
                        history: history(scenario, records).text,
                        records: records.to_vec(),
                    });
                }
            }
        }
        for (promise, tally) in &mut self.judged {
            let count = monitors.count(*promise);
            tally.tested += u64::from(count.tested > 0);
            tally.broken += u64::from(count.broken > 0);
        }
    }
}

impl fmt::Display for CheckReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let runs = self.runs;
        writeln!(
            f,
            "{} of {} operations succeeded.",
            self.answered, self.operations
        )?;
        for (promise, tally) in &self.judged {
            write!(f, "  {:21}", promise.name())?;
            if let Some(FailedRun { seed, at, .. }) = &tally.first_failure {
                let (broken, at_ms) = (tally.broken, at.0 / 1_000);
                writeln!(
                    f,
                    "BROKEN in {broken} of {runs} runs, first with seed {seed} at {at_ms} ms"
                )?;
            } else if self.state(*promise) == State::Kept {
                writeln!(f, "kept, tested in {} of {runs} runs", tally.tested)?;
            } else if tally.is_in_doubt {
                writeln!(f, "unknown: see below")?;
            } else {
                writeln!(
                    f,
                    "unknown: no run tested it. What would: {}",
                    promise.tested_by()
                )?;
            }
        }
        let names = Vec::from_iter(self.not_judged.iter().map(|promise| promise.name()));
        writeln!(
            f,
            "Not judged for a protocol of your own: {}.",
            names.join(", ")
        )?;
        self.problems()
            .iter()
            .try_for_each(|problem| writeln!(f, "{problem}"))
    }
}

fn run_seeds<R: Replica>(
    scenario: &Scenario,
    seeds: impl IntoIterator<Item = u64>,
    judged: &[PromiseId],
) -> CheckReport {
    let mut report = CheckReport::default();
    for promise in scenario.promises() {
        if judged.contains(&promise) {
            report.judged.insert(promise, RunTally::default());
        } else {
            report.not_judged.push(promise);
        }
    }
    let scenario = Arc::new(scenario.clone());
    for seed in seeds {
        let mut world = World::<R>::new(Arc::clone(&scenario), seed);
        let mut records = Vec::new();
        world.start(&mut records);
        while world.ended().is_none() {
            world.step(&mut records);
        }
        if matches!(world.ended(), Some(End::Records | End::InFlight)) {
            let problem = "The run ended early, with too many records or messages. Send less, or raise /limits.";
            report.add_problem(seed, problem, PromiseId::ALL);
        }
        report.add_run(&scenario, seed, &records);
    }
    report
}
