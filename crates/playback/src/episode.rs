//! Finds the episode of a round (a scenario that the playground generates): the part of the run that is played, from the start
//! of a write to its result.
//!
//! The episode is derived from the run alone, so a shared URL shows the same episode as the clicks that led to it.

use replication::primitives::ids::{ClientId, OpId};
use replication::primitives::time::SimTime;
use replication::promise::{AnyViolation, PromiseId};
use replication::run::Run;
use replication::scenario::{PlaygroundScene, Scenario, Trigger};
use replication::trace::{Action, Kind, Outcome};
use scene::BEAT_US;

/// When the visible part of a round starts. Before that, a setup write gives all replicas their initial value.
pub const START: SimTime = SimTime(5_000_000);
/// The client who makes the round's main write.
pub const ALICE: ClientId = ClientId(0);
/// The second client.
pub const BOB: ClientId = ClientId(1);
/// The third client, who only reads.
pub const CAROL: ClientId = ClientId(2);
/// Bob's payment in [`PlaygroundScene::TwoPay`]: the only operation in a round's script that the user did not add.
pub const SECOND_PAYMENT: OpId = OpId {
    client: BOB,
    number: OpId::SCRIPTED,
};

/// A write, the reads that follow it, and the time span in which they are played.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Episode {
    /// The round's activity and situation (what the clients do, and what fails).
    pub scene: PlaygroundScene,
    /// The last write that the user added, or else the scene's built-in write.
    pub write: OpId,
    /// The last read to finish after `write`: the scene's built-in read, or one that the user added.
    pub read: Option<OpId>,
    /// The last read that can violate a promise (a consistency guarantee): the built-in read, or one by the writing client.
    pub deciding_read: Option<OpId>,
    /// When `write` is invoked.
    pub start: SimTime,
    /// When the result is shown.
    pub end: SimTime,
}

/// The write and the read that a scene has before the user adds any operation.
struct BuiltInOperations {
    write: OpId,
    read: Option<OpId>,
}

struct Invocation {
    op: OpId,
    is_write: bool,
}

struct FinishedRead {
    op: OpId,
    end: SimTime,
}

impl Episode {
    /// The episode of `run`. `None` for a story, for live traffic, and until the run is fully simulated.
    pub fn of(run: &dyn Run) -> Option<Episode> {
        let scene = Episode::scene_of(run.scenario())?;
        let (_, run_end) = run.ended()?;
        let built_in = built_in_operations(run, scene)?;
        let last_user_action = action_times(run).max();
        let is_by_user = |op: OpId| {
            let is_second_payment = scene == PlaygroundScene::TwoPay && op == SECOND_PAYMENT;
            last_user_action.is_some() && op.number >= OpId::SCRIPTED && !is_second_payment
        };

        // A write by the user starts a new episode, to which earlier reads don't belong.
        let mut write = built_in.write;
        let mut built_in_read = built_in.read;
        let mut user_read = None;
        for invocation in invocations(run).filter(|invocation| is_by_user(invocation.op)) {
            if invocation.is_write {
                write = invocation.op;
                built_in_read = None;
                user_read = None;
            } else {
                user_read = Some(invocation.op);
            }
        }
        let finished_write = Finished::of(run, write)?;
        if !finished_write.is_written() {
            // The failed write is the result, so the built-in read does not matter.
            built_in_read = None;
        }

        let reads = built_in_read.into_iter().chain(user_read).filter_map(|op| {
            let end = Finished::of(run, op)?.end;
            Some(FinishedRead { op, end })
        });
        let last_read = reads.clone().max_by_key(|read| read.end);
        let deciding_read = reads
            .filter(|read| !is_by_user(read.op) || read.op.client == write.client)
            .max_by_key(|read| read.end);

        // Unless the user's last action is a read, play on until its effects on the replicas have been seen.
        let mut end = last_read
            .as_ref()
            .map_or(finished_write.end, |read| read.end);
        if let Some(action_at) = last_user_action
            && (user_read.is_none() || action_at > end)
        {
            let settled_at = last_replica_change(run, action_at).after_us(BEAT_US);
            end = end.max(settled_at).min(run_end);
        }
        Some(Episode {
            scene,
            write,
            read: last_read.map(|read| read.op),
            deciding_read: deciding_read.map(|read| read.op),
            start: finished_write.start,
            end,
        })
    }

    /// The playground scene of `scenario`; `None` if its runs have no episode.
    pub(crate) fn scene_of(scenario: &Scenario) -> Option<PlaygroundScene> {
        PlaygroundScene::of(scenario).filter(|scene| *scene != PlaygroundScene::Live)
    }

    /// Whether `at` is between the episode's start and end, inclusive.
    pub fn holds(self, at: SimTime) -> bool {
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
    pub fn is_visitors_write(self) -> bool {
        self.write.number >= OpId::SCRIPTED
    }

    /// The index of the episode's last violation in which a write is lost or silently overwritten.
    pub fn loss(self, run: &dyn Run) -> Option<usize> {
        run.all_violations().iter().rposition(|violation| {
            self.holds(run.records()[violation.at.index()].at) && loses_write(run, violation)
        })
    }
}

/// Whether `violation` loses a write for good.
fn loses_write(run: &dyn Run, violation: &AnyViolation) -> bool {
    if violation.promise != PromiseId::NoAckedWriteLost {
        return violation.promise == PromiseId::NoSilentOverwrite;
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
    PlaygroundScene::of_released(scenario).is_some()
}

fn built_in_operations(run: &dyn Run, scene: PlaygroundScene) -> Option<BuiltInOperations> {
    let (reader, reads_to_skip) = match scene {
        PlaygroundScene::Chat => (CAROL, 0),
        PlaygroundScene::TwoReads => (BOB, 1),
        _ => (ALICE, 0),
    };
    let mut steps = invocations(run).filter(|step| step.op.number < OpId::SCRIPTED);
    let write = steps.find(|step| step.is_write && step.op.client == ALICE)?;
    let read = steps
        .filter(|step| !step.is_write && step.op.client == reader)
        .nth(reads_to_skip);
    Some(BuiltInOperations {
        write: write.op,
        read: read.map(|read| read.op),
    })
}

/// The operations that are invoked in the visible part of the round, in order.
fn invocations(run: &dyn Run) -> impl Iterator<Item = Invocation> {
    run.records().iter().filter_map(|record| match record.kind {
        Kind::Invoked { op, action } if record.at >= START => Some(Invocation {
            op,
            is_write: matches!(action, Action::Write { .. }),
        }),
        _ => None,
    })
}

/// When each action that the user added to the script takes effect. Faults that are in force from the start are left out.
pub fn action_times(run: &dyn Run) -> impl Iterator<Item = SimTime> {
    let scenario = run.scenario();
    let script = scenario.script.iter();
    script
        .filter(|scripted| scenario.entry_has(scripted.entry, "by_hand"))
        .filter_map(|scripted| time_of(run, scenario.trigger(scripted.entry)?))
}

/// When `trigger` fires in `run`; `None` if the operation that it refers to has not finished.
pub fn time_of(run: &dyn Run, trigger: Trigger) -> Option<SimTime> {
    let op = Finished::of(run, trigger.op)?;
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
pub struct Finished {
    /// When the client invoked the operation.
    pub start: SimTime,
    /// When the client got an answer or gave up.
    pub end: SimTime,
    /// How the operation ended.
    pub outcome: Outcome,
}

impl Finished {
    /// Looks up the operation `id`; `None` if it does not end in the simulated part of `run`.
    pub fn of(run: &dyn Run, id: OpId) -> Option<Finished> {
        let mut records = run.records().iter();
        let invoked =
            records.find(|record| matches!(record.kind, Kind::Invoked { op, .. } if op == id))?;
        records.find_map(|record| match record.kind {
            Kind::Ended { op, outcome } if op == id => Some(Finished {
                start: invoked.at,
                end: record.at,
                outcome,
            }),
            _ => None,
        })
    }

    /// How long the client waited, in simulated microseconds.
    pub fn took_us(self) -> u64 {
        self.end.0 - self.start.0
    }

    /// Whether the operation is a write that was acknowledged.
    pub fn is_written(self) -> bool {
        matches!(self.outcome, Outcome::Written { .. })
    }
}
