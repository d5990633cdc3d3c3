//! An episode is the stretch of a round that makes one point: from the start of a write to its result. It names
//! operations and not times, so it is found again under other settings.

use replication::primitives::ids::{ClientId, OpId, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::{AnyViolation, PromiseId};
use replication::run::Run;
use replication::trace::{Action, Kind, Outcome, Seq};

use super::round::START;
use crate::playback::anchor::Anchor;

/// Of a longer episode, only the end is played. In microseconds.
const LENGTH_MAX_US: u64 = 10_000_000;

/// A write and its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Episode {
    /// The write with which it begins.
    pub write: OpId,
    /// The promise that it tests.
    pub promise: PromiseId,
    end: EpisodeEnd,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum EpisodeEnd {
    /// The end of a read.
    Read(OpId),
    /// Another moment, such as that of a conflict.
    At(Anchor),
}

/// An operation that has ended.
#[derive(Clone, Copy)]
pub(crate) struct Finished {
    pub start: SimTime,
    pub end: SimTime,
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

impl Episode {
    /// The first person's first write that the visitor sees, and the next read of `reader`.
    pub(crate) fn first(run: &dyn Run, reader: ClientId, promise: PromiseId) -> Option<Episode> {
        let mut steps = run.records().iter().filter_map(|record| match record.kind {
            Kind::Invoked { op, action } if record.at >= START && op.number < OpId::SCRIPTED => {
                Some((op, matches!(action, Action::Write { .. })))
            }
            _ => None,
        });
        let (write, _) = steps.find(|(op, writes)| *writes && op.client == ClientId(0))?;
        let (read, _) = steps.find(|(op, writes)| !writes && op.client == reader)?;
        Some(Episode {
            write,
            promise,
            end: EpisodeEnd::Read(read),
        })
    }

    /// From the write that a violation has missed or lost, up to that violation. `None` if it is about no write.
    pub fn of_violation(run: &dyn Run, violation: &AnyViolation) -> Option<Episode> {
        let records = run.records();
        let served = scene::stale_answers(run, violation).next();
        let missed = served.and_then(|(served, _)| missed_write(run, violation, served));
        let first = missed.or_else(|| {
            violation
                .evidence
                .iter()
                .find_map(|seq| match records[seq.index()].kind {
                    Kind::Invoked {
                        action: Action::Write { write, .. },
                        ..
                    }
                    | Kind::Acknowledged { write, .. } => Some(write),
                    _ => None,
                })
        })?;
        let write = records.iter().find_map(|record| match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { write, .. },
            } if write == first => Some(op),
            _ => None,
        })?;
        let last = &records[violation.at.index()];
        let end = match last.kind {
            Kind::Saw { op, .. } => EpisodeEnd::Read(op),
            _ => EpisodeEnd::At(Anchor::at(run, last.at)),
        };
        Some(Episode {
            write,
            promise: violation.promise,
            end,
        })
    }

    /// The read with which it ends, if it does.
    pub fn read(self) -> Option<OpId> {
        match self.end {
            EpisodeEnd::Read(read) => Some(read),
            EpisodeEnd::At(_) => None,
        }
    }

    /// When it begins and ends in a run. `None` if the known part of that run does not have it.
    pub fn span(self, run: &dyn Run) -> Option<(SimTime, SimTime)> {
        let write = Finished::of(run, self.write)?;
        // Under other settings, the read may come before the write.
        let (start, end) = match self.end {
            EpisodeEnd::Read(read) => {
                Finished::of(run, read).map(|read| (read.start.min(write.start), read.end))?
            }
            EpisodeEnd::At(anchor) => (write.start, anchor.find(run)?),
        };
        let start = start
            .max(START)
            .max(SimTime(end.0.saturating_sub(LENGTH_MAX_US)));
        (start < end).then_some((start, end))
    }
}

/// An episode that is played slowly. Time stops at its result.
#[derive(Clone, Copy)]
pub struct Replay {
    /// The episode.
    pub episode: Episode,
    /// When its write sets off.
    pub start: SimTime,
    /// When it has its result.
    pub end: SimTime,
    /// If it is compared with the run before a change: the names of this run and of that one.
    pub names: Option<[&'static str; 2]>,
}

impl Replay {
    /// Whether a moment belongs to it.
    pub fn holds(&self, at: SimTime) -> bool {
        (self.start..=self.end).contains(&at)
    }
}

/// The run that a replay is compared with.
pub struct RunBefore {
    /// The run before the change.
    pub run: Box<dyn Run>,
    /// The names of the new run and of this one.
    pub names: [&'static str; 2],
}

/// The newest write in the evidence that the answer with this record should have had.
pub(crate) fn missed_write(
    run: &dyn Run,
    violation: &AnyViolation,
    served: Seq,
) -> Option<WriteId> {
    let kind = |seq: &Seq| run.records()[seq.index()].kind;
    let Kind::Served {
        key: read, held, ..
    } = kind(&served)
    else {
        return None;
    };
    let writes = violation.evidence.iter().filter_map(|seq| match kind(seq) {
        Kind::Invoked {
            action: Action::Write { write, key, .. },
            ..
        } if key == read => Some(write),
        Kind::Saw { key, held, .. } if key == read => held.write,
        _ => None,
    });
    writes.filter(|write| Some(*write) != held.write).max()
}
