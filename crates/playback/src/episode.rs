//! Finds the episode of a round (a scenario that the playground generates): the part of the run that is played, from the start
//! of a write to its result. A round has built-in operations, and the user can add more, or add faults.
//!
//! The episode is derived from the run alone, so a shared URL shows the same episode as the clicks that led to it.

use replication::primitives::ids::{ClientId, OpId};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::{PlaygroundScene, Scenario, Trigger};
use replication::trace::{Action, Kind, Outcome};
use run_index::FailoverStep;

pub use run_index::ROUND_START;

/// How long an episode continues after the last change on a replica. This stretch is played slowly.
const SETTLE_US: u64 = run_index::SLOW_MOTION_US;
/// The client who makes the round's main write.
pub const ALICE: ClientId = ClientId(0);
/// The second client.
pub const BOB: ClientId = ClientId(1);
/// The third client, who only reads.
pub const CAROL: ClientId = ClientId(2);
/// Bob's write in [`PlaygroundScene::TwoPay`]. It is built in, although it has the number `OpId::SCRIPTED`, from which the operations
/// that the user adds are counted.
pub const SECOND_PAYMENT: OpId = OpId {
    client: BOB,
    number: OpId::SCRIPTED,
};

/// A write, the reads that follow it, and the time span in which they are played.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Episode {
    /// The round's activity and situation (what the clients do, and what fails).
    pub scene: PlaygroundScene,
    /// The last write that the user added, or else the round's built-in write.
    pub write: OpId,
    /// The last read to finish after `write`: the round's built-in read, or one that the user added.
    pub last_read: Option<OpId>,
    /// The last read that can violate a promise (a consistency guarantee): the built-in read, or one by the writing client.
    pub deciding_read: Option<OpId>,
    /// When `write` is invoked.
    pub start: SimTime,
    /// When the result is shown.
    pub end: SimTime,
}

/// The write of an episode, and the reads after it.
struct EpisodeOperations {
    write: OpId,
    /// The round's own read after the write.
    built_in_read: Option<OpId>,
    /// The last read that the user has added.
    user_read: Option<OpId>,
}

struct Invocation {
    op: OpId,
    is_write: bool,
}

#[derive(Clone, Copy)]
struct FinishedRead {
    op: OpId,
    end: SimTime,
}

impl Episode {
    /// The episode of `run`. `None` for a story (a hand-written scenario), for live traffic, and until the run is fully simulated.
    pub fn from_run(run: &dyn Run) -> Option<Episode> {
        let scene = Episode::scene_of(run.scenario())?;
        let (_, run_end) = run.ended()?;
        let mut operations = episode_operations(run, scene)?;
        let write = operations.write;
        let finished_write = FinishedOperation::find(run, write)?;
        if !finished_write.is_acknowledged_write() {
            // The failed write is the result, so the built-in read does not matter.
            operations.built_in_read = None;
        }
        let finished_read = |op: OpId| {
            let end = FinishedOperation::find(run, op)?.end;
            Some(FinishedRead { op, end })
        };
        let built_in_read = operations.built_in_read.and_then(finished_read);
        let user_read = operations.user_read.and_then(finished_read);
        let last_read = later_read(built_in_read, user_read);
        // Another client's read, added by the user, can't violate the promise that the round tests.
        let writers_read = user_read.filter(|read| read.op.client == write.client);

        let last_answer_at = last_read.map_or(finished_write.end, |read| read.end);
        let has_user_read = operations.user_read.is_some();
        let end = match user_action_times(run).max() {
            None => last_answer_at,
            // The user's last action is a read, so its answer is the result.
            Some(action_at) if has_user_read && action_at <= last_answer_at => last_answer_at,
            // After another action, such as a crash, play on until its effects on the replicas have been seen.
            Some(action_at) => {
                let settled_at = last_replica_change(run, action_at).after_us(SETTLE_US);
                // An election that fails changes no replica, so the failover's end is considered separately.
                let failover_end = FailoverStep::all(run)
                    .last()
                    .map_or(0, FailoverStep::settled_us);
                last_answer_at
                    .max(settled_at)
                    .max(SimTime(failover_end))
                    .min(run_end)
            }
        };
        Some(Episode {
            scene,
            write,
            last_read: last_read.map(|read| read.op),
            deciding_read: later_read(built_in_read, writers_read).map(|read| read.op),
            start: finished_write.start,
            end,
        })
    }

    /// The activity and situation of `scenario`; `None` if its runs have no episode.
    pub(crate) fn scene_of(scenario: &Scenario) -> Option<PlaygroundScene> {
        PlaygroundScene::from_scenario(scenario).filter(|scene| *scene != PlaygroundScene::Live)
    }

    /// Whether `at` is between the episode's start and end, inclusive.
    pub fn contains(self, at: SimTime) -> bool {
        (self.start..=self.end).contains(&at)
    }

    /// Whether the read follows the write so soon that both fit on one time axis.
    pub fn is_brief(self) -> bool {
        matches!(
            self.scene,
            PlaygroundScene::NothingFails | PlaygroundScene::TwoReads | PlaygroundScene::Chat
        )
    }

    /// Whether the user added the episode's write.
    pub fn is_user_write(self) -> bool {
        is_added_action(self.write)
    }

    /// The index of the episode's last violation in which a write is lost or silently overwritten.
    pub fn lost_write_violation(self, run: &dyn Run) -> Option<usize> {
        run.violations().iter().rposition(|violation| {
            self.contains(run.records()[violation.at.index()].at) && loses_write(run, violation)
        })
    }
}

/// Whether `violation` loses a write for good.
fn loses_write(run: &dyn Run, violation: &Violation) -> bool {
    if violation.promise != Promise::NoAckedWriteLost {
        return violation.promise == Promise::NoSilentOverwrite;
    }
    // Without a leader, a write that no disk has may still be in flight from its client, and be stored later.
    let later_records = &run.records()[violation.at.index()..];
    !later_records.iter().any(|record| match record.kind {
        Kind::Stored { write, .. } => violation.writes.contains(&write),
        _ => false,
    })
}

/// Whether `scenario` is a round saved by release 1.0 or 1.1, whose clients keep going after the episode.
pub fn is_legacy_round(scenario: &Scenario) -> bool {
    PlaygroundScene::from_released(scenario).is_some()
}

fn episode_operations(run: &dyn Run, scene: PlaygroundScene) -> Option<EpisodeOperations> {
    let (reader, reads_to_skip) = match scene {
        PlaygroundScene::Chat => (CAROL, 0),
        PlaygroundScene::TwoReads => (BOB, 1),
        _ => (ALICE, 0),
    };
    let mut built_in = invocations(run).filter(|invocation| !is_added_action(invocation.op));
    let write = built_in.find(|invocation| invocation.is_write && invocation.op.client == ALICE)?;
    let read = built_in
        .filter(|invocation| !invocation.is_write && invocation.op.client == reader)
        .nth(reads_to_skip);
    let mut operations = EpisodeOperations {
        write: write.op,
        built_in_read: read.map(|read| read.op),
        user_read: None,
    };
    if user_action_times(run).next().is_none() {
        return Some(operations);
    }
    let is_second_payment = |op| scene == PlaygroundScene::TwoPay && op == SECOND_PAYMENT;
    let is_by_user = |op| is_added_action(op) && !is_second_payment(op);
    for invocation in invocations(run).filter(|invocation| is_by_user(invocation.op)) {
        if invocation.is_write {
            // A write by the user starts a new episode, to which earlier reads don't belong.
            operations = EpisodeOperations {
                write: invocation.op,
                built_in_read: None,
                user_read: None,
            };
        } else {
            operations.user_read = Some(invocation.op);
        }
    }
    Some(operations)
}

/// Whether an operation is an action that was added to the round, and not a step of a client's built-in program.
/// The core numbers such operations from `OpId::SCRIPTED`.
fn is_added_action(op: OpId) -> bool {
    op.number >= OpId::SCRIPTED
}

fn later_read(a: Option<FinishedRead>, b: Option<FinishedRead>) -> Option<FinishedRead> {
    a.into_iter().chain(b).max_by_key(|read| read.end)
}

/// The operations that are invoked in the visible part of the round, in order.
fn invocations(run: &dyn Run) -> impl Iterator<Item = Invocation> {
    run.records().iter().filter_map(|record| match record.kind {
        Kind::Invoked { op, action } if record.at >= ROUND_START => Some(Invocation {
            op,
            is_write: matches!(action, Action::Write { .. }),
        }),
        _ => None,
    })
}

/// When each action that the user added to the script takes effect. Faults that are in force from the start are left out.
pub fn user_action_times(run: &dyn Run) -> impl Iterator<Item = SimTime> {
    let scenario = run.scenario();
    let script = scenario.script.iter();
    script
        .filter(|scripted| scenario.entry_has(scripted.entry, "by_hand"))
        .filter_map(|scripted| trigger_time(run, scenario.trigger(scripted.entry)?))
}

/// When `trigger` fires in `run`; `None` if the operation that it refers to has not finished.
pub fn trigger_time(run: &dyn Run, trigger: Trigger) -> Option<SimTime> {
    let op = FinishedOperation::find(run, trigger.op)?;
    let origin = if trigger.begun { op.start } else { op.end };
    Some(origin.after_us(trigger.wait_us))
}

/// When a replica's data or the leader changes for the last time, or `earliest` if that is later.
fn last_replica_change(run: &dyn Run, earliest: SimTime) -> SimTime {
    let last = run.records().iter().rfind(|record| {
        matches!(
            record.kind,
            Kind::Promoted { .. }
                | Kind::Discarded { .. }
                | Kind::Stored { .. }
                | Kind::Conflict { .. }
                | Kind::Persisted { write: Some(_), .. }
        )
    });
    last.map_or(earliest, |record| record.at.max(earliest))
}

/// A client operation that has ended, successfully or not.
#[derive(Clone, Copy)]
pub struct FinishedOperation {
    /// When the client invoked the operation.
    pub start: SimTime,
    /// When the client got an answer or gave up.
    pub end: SimTime,
    /// How the operation ended.
    pub outcome: Outcome,
}

impl FinishedOperation {
    /// Looks up the operation `id`; `None` if it does not end in the simulated part of `run`.
    pub fn find(run: &dyn Run, id: OpId) -> Option<FinishedOperation> {
        let mut records = run.records().iter();
        let invoked =
            records.find(|record| matches!(record.kind, Kind::Invoked { op, .. } if op == id))?;
        records.find_map(|record| match record.kind {
            Kind::Ended { op, outcome } if op == id => Some(FinishedOperation {
                start: invoked.at,
                end: record.at,
                outcome,
            }),
            _ => None,
        })
    }

    /// How long the client waited, in simulated microseconds.
    pub fn latency_us(self) -> u64 {
        self.end.0 - self.start.0
    }

    /// Whether the operation is a write that was acknowledged.
    pub fn is_acknowledged_write(self) -> bool {
        matches!(self.outcome, Outcome::Written { .. })
    }
}
