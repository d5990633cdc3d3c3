//! An episode is the stretch of a round that makes its point: from the start of a write to the result. It is derived from
//! the run alone, so a link shows the same one as the clicks that led to it.

use replication::primitives::ids::{ClientId, OpId};
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::run::Run;
use replication::scenario::{PlaygroundScene, Scenario, Trigger};
use replication::trace::{Action, Kind, Outcome};
use scene::BEAT_US;

/// Where the visitor joins a round. Before that, a first write has given all copies their value.
pub const START: SimTime = SimTime(5_000_000);
/// The client who writes.
pub const ALICE: ClientId = ClientId(0);
/// The second client.
pub const BOB: ClientId = ClientId(1);
/// The third client, who only reads.
pub const CAROL: ClientId = ClientId(2);
/// Bob's payment, when two pay at once. It is the only scripted operation that is not the visitor's.
pub const SECOND_PAYMENT: OpId = OpId {
    client: BOB,
    number: OpId::SCRIPTED,
};

/// A write and its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Episode {
    /// The scene of the round.
    pub scene: PlaygroundScene,
    /// The visitor's last write, or else that of the scene.
    pub write: OpId,
    /// The last read after it.
    pub read: Option<OpId>,
    /// The last of them that tests a promise: the scene's, or one of the writer.
    pub deciding_read: Option<OpId>,
    /// When the write sets off.
    pub start: SimTime,
    /// When the result is there.
    pub end: SimTime,
}

impl Episode {
    /// `None` for a story and for live traffic, and until the end of the run is known.
    pub fn of(run: &dyn Run) -> Option<Episode> {
        let (scene, (_, last)) = (Episode::scene_of(run.scenario())?, run.ended()?);
        let (mut write, mut read) = scene_operations(run, scene)?;
        let acted = action_times(run).max();
        let is_own = |op: OpId| {
            acted.is_some()
                && op.number >= OpId::SCRIPTED
                && (scene, op) != (PlaygroundScene::TwoPay, SECOND_PAYMENT)
        };
        let mut own_read = None;
        for (op, writes) in operations(run).filter(|(op, _)| is_own(*op)) {
            if writes {
                (write, read, own_read) = (op, None, None);
            } else {
                own_read = Some(op);
            }
        }
        let written = Finished::of(run, write)?;
        // If the write fails, that is the result.
        let reads = read
            .filter(|_| written.is_written())
            .into_iter()
            .chain(own_read);
        let reads = reads.filter_map(|op| Some((op, Finished::of(run, op)?.end)));
        let test = reads
            .clone()
            .filter(|(op, _)| !is_own(*op) || op.client == write.client)
            .max_by_key(|(_, end)| *end);
        let read = reads.max_by_key(|(_, end)| *end);
        let mut end = read.map_or(written.end, |(_, end)| end);
        if let Some(acted) = acted
            && (own_read.is_none() || acted > end)
        {
            end = end.max(settled(run, acted).after_us(BEAT_US)).min(last);
        }
        Some(Episode {
            scene,
            write,
            read: read.map(|(op, _)| op),
            deciding_read: test.map(|(op, _)| op),
            start: written.start,
            end,
        })
    }

    /// The scene of a scenario whose runs have an episode.
    pub(crate) fn scene_of(scenario: &Scenario) -> Option<PlaygroundScene> {
        PlaygroundScene::of(scenario).filter(|scene| *scene != PlaygroundScene::Live)
    }

    /// Whether a moment belongs to it.
    pub fn holds(self, at: SimTime) -> bool {
        (self.start..=self.end).contains(&at)
    }

    /// Whether its read follows the write at once, so that both fit on one axis of time.
    pub fn is_brief(self) -> bool {
        matches!(
            self.scene,
            PlaygroundScene::NothingFails | PlaygroundScene::TwoReads | PlaygroundScene::Chat
        )
    }

    /// Whether its write is one that the visitor has asked for.
    pub fn is_visitors_write(self) -> bool {
        self.write.number >= OpId::SCRIPTED
    }

    /// The violation in it that has cost a write, by its index.
    pub fn loss(self, run: &dyn Run) -> Option<usize> {
        let records = run.records();
        run.all_violations().iter().rposition(|violation| {
            // Without a leader, a write that no disk has may still be on its way from the writer.
            let arrives = || records[violation.at.index()..].iter().any(|later| matches!(later.kind, Kind::Stored { write, .. } if violation.writes.contains(&write)));
            self.holds(records[violation.at.index()].at) && match violation.promise {
                PromiseId::NoAckedWriteLost => !arrives(),
                promise => promise == PromiseId::NoSilentOverwrite,
            }
        })
    }
}

/// Whether a scenario is a round of release 1.0 or 1.1. There, the clients go on after the episode.
pub fn is_legacy_round(scenario: &Scenario) -> bool {
    PlaygroundScene::of_released(scenario).is_some()
}

/// The write and the read that a scene is about.
fn scene_operations(run: &dyn Run, scene: PlaygroundScene) -> Option<(OpId, Option<OpId>)> {
    let (reader, skipped) = match scene {
        PlaygroundScene::Chat => (CAROL, 0),
        PlaygroundScene::TwoReads => (BOB, 1),
        _ => (ALICE, 0),
    };
    let mut steps = operations(run).filter(|(op, _)| op.number < OpId::SCRIPTED);
    let (write, _) = steps.find(|(op, writes)| *writes && op.client == ALICE)?;
    let read = steps
        .filter(|(op, writes)| !writes && op.client == reader)
        .nth(skipped);
    Some((write, read.map(|(op, _)| op)))
}

/// The operations that the visitor can see, and whether each is a write.
fn operations(run: &dyn Run) -> impl Iterator<Item = (OpId, bool)> {
    run.records().iter().filter_map(|record| match record.kind {
        Kind::Invoked { op, action } if record.at >= START => {
            Some((op, matches!(action, Action::Write { .. })))
        }
        _ => None,
    })
}

/// When the visitor's actions take effect, without the faults that are there from the start.
pub fn action_times(run: &dyn Run) -> impl Iterator<Item = SimTime> {
    let scenario = run.scenario();
    let own = scenario
        .script
        .iter()
        .filter(|entry| scenario.entry_has(entry.entry, "by_hand"));
    own.filter_map(|entry| time_of(run, scenario.trigger(entry.entry)?))
}

/// The moment that a trigger means in a run.
pub fn time_of(run: &dyn Run, trigger: Trigger) -> Option<SimTime> {
    let op = Finished::of(run, trigger.op)?;
    Some(if trigger.begun { op.start } else { op.end }.after_us(trigger.wait_us))
}

/// When the copies have stopped changing after a moment.
fn settled(run: &dyn Run, after: SimTime) -> SimTime {
    let changes = |kind: Kind| {
        matches!(
            kind,
            Kind::Promoted { .. }
                | Kind::Discarded { .. }
                | Kind::Stored { .. }
                | Kind::Conflict { .. }
                | Kind::Persisted { write: Some(_), .. }
        )
    };
    let last = run.records().iter().rfind(|record| changes(record.kind));
    last.map_or(after, |record| record.at.max(after))
}

/// An operation that has ended.
#[derive(Clone, Copy)]
pub struct Finished {
    /// When it began.
    pub start: SimTime,
    /// When it ended.
    pub end: SimTime,
    /// How it ended.
    pub outcome: Outcome,
}

impl Finished {
    /// `None` if the known part of the run does not have its end.
    pub fn of(run: &dyn Run, wanted: OpId) -> Option<Finished> {
        let mut records = run.records().iter();
        let start = records
            .find(|record| matches!(record.kind, Kind::Invoked { op, .. } if op == wanted))?
            .at;
        records.find_map(|record| match record.kind {
            Kind::Ended { op, outcome } if op == wanted => Some(Finished {
                start,
                end: record.at,
                outcome,
            }),
            _ => None,
        })
    }

    /// How long its client has waited, in microseconds.
    pub fn took_us(self) -> u64 {
        self.end.0 - self.start.0
    }

    /// Whether it is a write that was "done".
    pub fn is_written(self) -> bool {
        matches!(self.outcome, Outcome::Written { .. })
    }
}
