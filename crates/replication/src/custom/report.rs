//! The entry points for checking a user's protocol: they run it with many seeds, and add up the verdicts in a [`CheckReport`].
//!
//! A *promise* is a consistency guarantee. A run *tests* a promise if something in it could have broken that promise.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use super::adapter::Hosted;
use super::transcript::{self, HostedEvent, LoggedEvent};
use super::verdicts::{self, UserTrait};
use super::{Protocol, RandomFaults, audit};
use crate::engine::world::World;
use crate::history::history;
use crate::primitives::time::SimTime;
use crate::promise::{Promise, State};
use crate::protocol::Replica;
use crate::run::notes::CLIENT_PROMISES;
use crate::scenario::{Coordinator, ProtocolKind, Scenario, Versions};
use crate::trace::{Kind, Outcome, Record};
use crate::view::End;

/// The promises that need every change of every disk.
const DISK_PROMISES: &[Promise] = &[Promise::NoAckedWriteLost, Promise::Convergence];

/// The promises that [`super::write_order`] checks.
const WRITE_ORDER_PROMISES: &[Promise] = &[Promise::MonotonicWrites, Promise::WritesFollowReads];

/// Runs a protocol once for each seed, with only the faults of the scenario, and checks its promises.
///
/// # Errors
/// Unless the scenario is leaderless, with nodes that coordinate and each hold all keys. The error says what to write.
pub fn check<P: Protocol>(
    scenario: &Scenario,
    seeds: impl IntoIterator<Item = u64>,
) -> Result<CheckReport, String> {
    check_protocol::<P>(scenario, None, seeds)
}

/// As [`check`], and adds random crashes, pauses and partitions, which differ from seed to seed.
///
/// # Errors
/// As [`check`] and [`RandomFaults::apply`].
pub fn check_with_faults<P: Protocol>(
    scenario: &Scenario,
    faults: RandomFaults,
    seeds: impl IntoIterator<Item = u64>,
) -> Result<CheckReport, String> {
    check_protocol::<P>(scenario, Some(faults), seeds)
}

fn check_protocol<P: Protocol>(
    scenario: &Scenario,
    faults: Option<RandomFaults>,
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
    run_seeds(
        scenario,
        faults,
        seeds,
        UserTrait::Protocol,
        Hosted::<P>::take_events,
    )
}

/// As [`check`], for a replica with a disk of its own, such as a log. It judges only the promises about what clients see, and
/// only if each write sets a value.
pub fn check_replica<R: Replica>(
    scenario: &Scenario,
    seeds: impl IntoIterator<Item = u64>,
) -> CheckReport {
    // Only the host of a `Protocol` logs events for the transcript, so the last argument returns none.
    run_seeds::<R, ()>(scenario, None, seeds, UserTrait::Replica, |_| Vec::new())
        .expect("only random faults can be rejected")
}

/// As [`check_replica`], and adds random crashes, pauses and partitions, which differ from seed to seed.
///
/// # Errors
/// As [`RandomFaults::apply`].
pub fn check_replica_with_faults<R: Replica>(
    scenario: &Scenario,
    faults: RandomFaults,
    seeds: impl IntoIterator<Item = u64>,
) -> Result<CheckReport, String> {
    run_seeds::<R, ()>(scenario, Some(faults), seeds, UserTrait::Replica, |_| {
        Vec::new()
    })
}

/// The verdicts of many runs. It prints as a table.
#[derive(Clone, Debug, Default)]
pub struct CheckReport {
    runs: u64,
    operations: u64,
    succeeded: u64,
    judged: BTreeMap<Promise, RunTally>,
    not_judged: Vec<Promise>,
    /// Maps each reason why a run could not be judged in full to the first seed that had it.
    problems: BTreeMap<&'static str, u64>,
}

/// A run that broke a promise.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct FailedRun {
    /// The run's seed.
    pub seed: u64,
    /// When the run first broke the promise.
    pub at: SimTime,
    /// What the clients did and saw, as a file for the web app and for `replicascope history`.
    pub history: String,
    /// The run's whole trace.
    pub records: Vec<Record>,
    /// One line for each event up to the violation. A [`Protocol`]'s messages are in their `Debug` form, and a
    /// [`Replica`]'s show their kind.
    pub transcript: String,
}

/// How many runs tested and broke one promise.
#[derive(Clone, Debug, Default)]
struct RunTally {
    tested: u64,
    broken: u64,
    /// Whether a problem may have hidden a violation.
    is_in_doubt: bool,
    /// Whether a read of several keys was no snapshot, through no fault of the protocol.
    has_torn_read: bool,
    first_failure: Option<FailedRun>,
}

impl CheckReport {
    /// Broken if any run broke the promise. Kept if some run tested it, and no [problem](Self::problems) may have hidden a
    /// violation. Otherwise unknown.
    pub fn state(&self, promise: Promise) -> State {
        match self.judged.get(&promise) {
            Some(tally) if tally.broken > 0 => State::Broken,
            Some(tally) if tally.tested > 0 && !tally.is_in_doubt && !tally.has_torn_read => {
                State::Kept
            }
            _ => State::Unknown,
        }
    }

    /// The first run that broke a promise.
    pub fn first_failure(&self, promise: Promise) -> Option<&FailedRun> {
        self.judged.get(&promise)?.first_failure.as_ref()
    }

    /// Why some runs could not be judged in full, in sentences.
    pub fn problems(&self) -> Vec<String> {
        self.problems
            .iter()
            .map(|(problem, seed)| format!("Seed {seed}: {problem}"))
            .collect()
    }

    fn add_problem(&mut self, seed: u64, problem: &'static str, in_doubt: &[Promise]) {
        self.problems.entry(problem).or_insert(seed);
        for (promise, tally) in &mut self.judged {
            tally.is_in_doubt |= in_doubt.contains(promise);
        }
    }

    fn add_run(
        &mut self,
        scenario: &Scenario,
        seed: u64,
        records: &[Record],
        user_trait: UserTrait,
        transcript: &dyn Fn(SimTime) -> String,
    ) {
        self.runs += 1;
        for record in records {
            match record.kind {
                Kind::Invoked { .. } => self.operations += 1,
                Kind::Ended {
                    outcome: Outcome::Answered | Outcome::Written { .. },
                    ..
                } => self.succeeded += 1,
                _ => {}
            }
        }
        if let Err(problem) = audit::check_replies(scenario, records) {
            return self.add_problem(seed, problem, &Promise::ALL);
        }
        let judges_disks = user_trait == UserTrait::Protocol;
        if judges_disks && audit::bypasses_disks(records) {
            let problem = "A reply had a value that no node stored, so the disks don't show all that the nodes hold.";
            self.add_problem(seed, problem, DISK_PROMISES);
        }
        if judges_disks && audit::has_write_with_outdated_version(records) {
            let problem = "A write was acknowledged with an older version than one that a client already knew. \
                no_acked_write_lost goes by versions, so it can't tell whether that write survived.";
            self.add_problem(seed, problem, &[Promise::NoAckedWriteLost]);
        }
        let verdicts =
            verdicts::judge_run(scenario, records, self.judged.keys().copied(), user_trait);
        for (promise, tally) in &mut self.judged {
            let verdict = verdicts[promise];
            tally.tested += u64::from(verdict.is_tested);
            tally.has_torn_read |= verdict.has_torn_read;
            if let Some(at) = verdict.broken_at {
                tally.broken += 1;
                tally.first_failure.get_or_insert_with(|| FailedRun {
                    seed,
                    at,
                    history: history(scenario, records).text,
                    records: records.to_vec(),
                    transcript: transcript(at),
                });
            }
        }
    }

    fn verdict_text(&self, promise: Promise) -> String {
        let (tally, runs) = (&self.judged[&promise], self.runs);
        if let Some(FailedRun { seed, at, .. }) = &tally.first_failure {
            let (broken, at_ms) = (tally.broken, at.0 / 1_000);
            // A quorum protocol is correct without equal disks.
            let verdict = if promise == Promise::Convergence {
                "disks differ"
            } else {
                "BROKEN"
            };
            format!("{verdict} in {broken} of {runs} runs, first with seed {seed} at {at_ms} ms")
        } else if self.state(promise) == State::Kept {
            format!("kept, tested in {} of {runs} runs", tally.tested)
        } else if tally.is_in_doubt {
            "unknown: see below".to_owned()
        } else if tally.has_torn_read {
            "unknown: each key of a read is a separate request, so no snapshot is expected"
                .to_owned()
        } else {
            let test = match promise {
                Promise::MonotonicWrites => "A client writes a key twice.",
                Promise::WritesFollowReads => "A client reads a written key, and then writes it.",
                Promise::ConsistentPrefix => {
                    "A node answers a read of several written keys at once."
                }
                _ => promise.tested_by(),
            };
            format!("unknown: no run tested it. What would: {test}")
        }
    }
}

impl fmt::Display for CheckReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "{} of {} operations succeeded.",
            self.succeeded, self.operations
        )?;
        let (disks, clients): (Vec<Promise>, Vec<Promise>) = self
            .judged
            .keys()
            .partition(|promise| DISK_PROMISES.contains(promise));
        for (heading, promises) in [
            ("What clients saw:", clients),
            ("What disks held, whether or not a client saw it:", disks),
        ] {
            if !promises.is_empty() {
                writeln!(f, "{heading}")?;
            }
            for promise in promises {
                writeln!(f, "  {:21}{}", promise.name(), self.verdict_text(promise))?;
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

fn run_seeds<R: Replica, M: fmt::Debug>(
    scenario: &Scenario,
    faults: Option<RandomFaults>,
    seeds: impl IntoIterator<Item = u64>,
    user_trait: UserTrait,
    take_events: fn(&mut R) -> Vec<HostedEvent<M>>,
) -> Result<CheckReport, String> {
    let judged = match user_trait {
        UserTrait::Protocol => [CLIENT_PROMISES, WRITE_ORDER_PROMISES, DISK_PROMISES].concat(),
        UserTrait::Replica => CLIENT_PROMISES.to_vec(),
    };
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
        let scenario = match faults {
            Some(faults) => Arc::new(faults.apply(&scenario, seed)?),
            None => Arc::clone(&scenario),
        };
        let mut world = World::<R>::new(Arc::clone(&scenario), seed);
        let (mut records, mut log, mut step_start) = (Vec::<Record>::new(), Vec::new(), 0);
        world.start(&mut records);
        loop {
            // A host's events come after what caused the step, and before what it sent.
            let is_sent_record = |index: &usize| matches!(records[*index].kind, Kind::Sent { .. });
            let before_record = (step_start..records.len())
                .find(is_sent_record)
                .unwrap_or(records.len());
            let at = world.now();
            for node in scenario.structure.replicas() {
                for event in world.replica_mut(node).map(take_events).unwrap_or_default() {
                    log.push(LoggedEvent {
                        before_record,
                        at,
                        node,
                        event,
                    });
                }
            }
            step_start = records.len();
            if !world.step(&mut records) {
                break;
            }
        }
        if matches!(world.ended(), Some(End::Records | End::InFlight)) {
            let problem = "The run ended early, with too many records or messages. Send less, or raise /limits.";
            report.add_problem(seed, problem, &Promise::ALL);
        }
        let transcript = |until| transcript::text(&scenario, &records, &log, until);
        report.add_run(&scenario, seed, &records, user_trait, &transcript);
    }
    Ok(report)
}
