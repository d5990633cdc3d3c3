//! The time line: its markers, its strip, its pacing, and stepping from event to event.

mod alignment;
mod before_after;
mod holds;
mod operations;
mod pacing;
mod scale;
mod strip;

use std::mem::discriminant;

use narration::phrases::events::words;
use narration::quantity::timestamp;
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::{Kept, Kind, Outcome, Seq};
use run_index::Moment;
use text::tr;

use crate::index::SceneIndex;
use crate::shapes::tone::Tone;

pub use alignment::Alignment;
pub use operations::label_width;
pub use pacing::{Pacing, hop_us};
pub use scale::Scale;
pub use strip::{BarKind, Strip, StripBar, StripLane, StripSource};

/// A marker on the scrubber.
#[derive(Clone, Debug, PartialEq)]
pub struct Marker {
    /// Its record, which is its key.
    pub seq: Seq,
    /// When it happened, in microseconds.
    pub at_us: u64,
    /// What it marks.
    pub kind: MarkerKind,
    /// Its colour.
    pub tone: Tone,
    /// Its title, in words.
    pub words: String,
}

/// What a marker marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkerKind {
    /// A broken promise.
    Violation(Promise),
    /// A replica stopped.
    Crash,
    /// A replica started again.
    Restart,
    /// A new leader.
    Promotion,
    /// A setting was changed.
    Change,
    /// A replica was paused, its clock was set, links were slowed, or a message was dropped or held up.
    Fault,
    /// A fault is over.
    Mended,
    /// Links were cut.
    Cut,
    /// Links work again.
    Healed,
    /// A lease is over.
    LeaseLost,
    /// A follower stopped, because it can't apply what it was sent.
    Stopped,
    /// Two writes met, and neither writer had seen the other write.
    Conflict,
    /// A substitute keeps a write for a replica that is away, or has handed it over.
    Hint,
    /// A client no longer reads from a replica that lags.
    Eviction,
    /// A snapshot was installed.
    Snapshot,
    /// A backup was made, or should have been.
    Backup,
    /// A disk was replaced by a backup.
    Restore,
    /// A session was told that what it had seen is lost.
    PositionLost,
}

/// When the run ended or, if that is not known, when it ends at the latest, in microseconds.
pub fn length_us(run: &dyn Run) -> u64 {
    run.ended()
        .map_or(run.scenario().limits.time.0, |(_, at)| at.0)
}

/// The scrubber's markers, in order of time, as far as the run is known. They do not depend on the cursor.
pub fn markers(run: &dyn Run, index: &SceneIndex) -> Vec<Marker> {
    let records = run.records();
    let at_us = |seq: Seq| records.get(seq.index()).map(|record| record.at.0);
    let broken = run
        .violations()
        .iter()
        .enumerate()
        .filter_map(|(i, violation)| {
            let kind = MarkerKind::Violation(violation.promise);
            Some(Found {
                at_us: at_us(violation.at)?,
                seq: violation.at,
                kind,
                tone: Tone::Bad,
                violation: Some(i),
                more: 0,
            })
        });
    let turned = index.events.state_changes().iter().filter_map(|seq| {
        let record = records.get(seq.index())?;
        let (kind, tone) = turn(&record.kind)?;
        Some(Found {
            at_us: record.at.0,
            seq: *seq,
            kind,
            tone,
            violation: None,
            more: 0,
        })
    });
    let mut found: Vec<Found> = broken.chain(turned).collect();
    sort_by_key(&mut found, |found| (found.at_us, found.seq.0.into()));
    // This comes before markers get their words, because there may be thousands.
    let found = thinned_out(found, length_us(run) / MARKERS_SIDE_BY_SIDE);
    let moment = Moment::new(run, index);
    let marker = |found: Found| {
        let violation = found.violation.and_then(|i| run.violations().get(i));
        let words = match violation {
            Some(violation) => violation.title.clone(),
            None => words(&moment, found.seq).unwrap_or_default(),
        };
        let words = match found.more {
            0 => words,
            more => tr!("{words} {more}", more = tr!("(and {more} more)")),
        };
        Marker {
            seq: found.seq,
            at_us: found.at_us,
            kind: found.kind,
            tone: found.tone,
            words: tr!("{at}: {words}", at = timestamp(found.at_us)),
        }
    };
    found.into_iter().map(marker).collect()
}

/// A marker that has no words yet.
struct Found {
    at_us: u64,
    seq: Seq,
    kind: MarkerKind,
    tone: Tone,
    /// The number of the violation, if it is one.
    violation: Option<usize>,
    /// How many others at the same place have no marker of their own.
    more: usize,
}

/// How many changes were made to replicas, links and settings up to the cursor, by anyone.
pub fn turns_so_far(run: &dyn Run, index: &SceneIndex) -> usize {
    let happened = run.happened();
    index
        .events
        .state_changes()
        .partition_point(|seq| seq.index() < happened)
}

/// The next moment after `at` with an event that stepping does not skip, among the known records.
pub fn next_event(run: &dyn Run, index: &SceneIndex, at: SimTime) -> Option<SimTime> {
    let records = run.records();
    let time = |seq: &Seq| records.get(seq.index()).map(|record| record.at);
    let loud = index.events.stops();
    let next = loud.partition_point(|seq| time(seq).is_some_and(|time| time <= at));
    time(loud.get(next)?)
}

/// The last such moment before `at`.
pub fn previous_event(run: &dyn Run, index: &SceneIndex, at: SimTime) -> Option<SimTime> {
    let records = run.records();
    let time = |seq: &Seq| records.get(seq.index()).map(|record| record.at);
    let loud = index.events.stops();
    let next = loud.partition_point(|seq| time(seq).is_some_and(|time| time < at));
    time(loud.get(next.checked_sub(1)?)?)
}

/// How many markers of one kind a scrubber shows at most.
const MARKERS_SIDE_BY_SIDE: u64 = 200;

/// The marker for a record, if it has one.
fn turn(kind: &Kind) -> Option<(MarkerKind, Tone)> {
    let (kind, tone) = match kind {
        Kind::Crashed { .. } => (MarkerKind::Crash, Tone::Muted),
        Kind::Restarted { .. } => (MarkerKind::Restart, Tone::Ok),
        Kind::Promoted { epoch, .. } if *epoch > 1 => (MarkerKind::Promotion, Tone::Leader),
        Kind::Changed { .. } => (MarkerKind::Change, Tone::Client),
        Kind::Skewed { by_us: 0, .. } | Kind::Slowed { by_us: 0, .. } | Kind::Resumed { .. } => {
            (MarkerKind::Mended, Tone::Ok)
        }
        Kind::Paused { .. }
        | Kind::Skewed { .. }
        | Kind::Slowed { .. }
        | Kind::Dropped
        | Kind::Delayed { .. } => (MarkerKind::Fault, Tone::Warn),
        Kind::Cut { .. } => (MarkerKind::Cut, Tone::Bad),
        Kind::Healed { .. } => (MarkerKind::Healed, Tone::Ok),
        Kind::LeaseLost { .. } => (MarkerKind::LeaseLost, Tone::Warn),
        Kind::Stopped { .. } => (MarkerKind::Stopped, Tone::Bad),
        Kind::Conflict { kept, .. } => match kept {
            Kept::There | Kept::Came => (MarkerKind::Conflict, Tone::Bad),
            Kept::Both | Kept::Merged | Kept::Refused => (MarkerKind::Conflict, Tone::Warn),
        },
        Kind::HintKept { .. } => (MarkerKind::Hint, Tone::Warn),
        Kind::HintGone { expired, .. } => (
            MarkerKind::Hint,
            if *expired { Tone::Bad } else { Tone::Ok },
        ),
        Kind::Evicted { .. } => (MarkerKind::Eviction, Tone::Warn),
        Kind::LetBack { .. } => (MarkerKind::Eviction, Tone::Ok),
        Kind::Installed { .. } => (MarkerKind::Snapshot, Tone::Follower),
        Kind::BackedUp { worked, .. } => (
            MarkerKind::Backup,
            if *worked { Tone::Muted } else { Tone::Bad },
        ),
        Kind::Restored { .. } => (MarkerKind::Restore, Tone::Client),
        Kind::NothingToRestore { .. } => (MarkerKind::Restore, Tone::Bad),
        Kind::Ended {
            outcome: Outcome::PositionLost,
            ..
        } => (MarkerKind::PositionLost, Tone::Bad),
        _ => return None,
    };
    Some((kind, tone))
}

/// Removes each marker that would cover another one of the same kind. That one counts how many there were. Broken
/// promises count as one kind, because they all look the same.
fn thinned_out(all: Vec<Found>, apart_us: u64) -> Vec<Found> {
    let mut left: Vec<Found> = Vec::new();
    for found in all {
        let alike = |other: &&mut Found| discriminant(&other.kind) == discriminant(&found.kind);
        match left.iter_mut().rev().find(alike) {
            Some(last) if found.at_us < last.at_us + apart_us => last.more += 1,
            _ => left.push(found),
        }
    }
    left
}
