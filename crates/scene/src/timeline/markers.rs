//! The markers on the timeline's scrubber: one for each violation, fault, recovery and other notable event of a run.

use std::mem::discriminant;

use narration::phrases::events::describe;
use narration::quantity::timestamp;
use replication::primitives::ordered::sort_by_key;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Kept, Kind, Outcome, Record, Seq};
use run_index::Moment;
use text::tr;

use super::length_us;
use crate::index::SceneIndex;
use crate::shapes::tone::Tone;

/// How many markers of one kind the scrubber shows at most.
const MARKERS_PER_KIND_MAX: u64 = 200;

/// A marker on the scrubber.
#[derive(Clone, Debug, PartialEq)]
pub struct Marker {
    /// The record of the event, which identifies the marker.
    pub seq: Seq,
    /// When the event happened, in microseconds.
    pub at_us: u64,
    /// The kind of event.
    pub kind: MarkerKind,
    /// The colour.
    pub tone: Tone,
    /// The time and a description of the event.
    pub description: String,
}

/// What a marker marks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkerKind {
    /// A consistency guarantee was violated.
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
    FaultEnded,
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

/// A marker that has no description yet.
struct Candidate<'a> {
    record: &'a Record,
    kind: MarkerKind,
    tone: Tone,
    violation: Option<&'a Violation>,
    /// How many later candidates were merged into this one, because their markers would overlap.
    merged: usize,
}

/// Returns the markers in order of time, as far as the run is simulated. They do not depend on the cursor.
pub fn markers(run: &dyn Run, index: &SceneIndex) -> Vec<Marker> {
    let records = run.records();
    let violations = run.violations().iter().filter_map(|violation| {
        Some(Candidate {
            record: records.get(violation.at.index())?,
            kind: MarkerKind::Violation(violation.promise),
            tone: Tone::Bad,
            violation: Some(violation),
            merged: 0,
        })
    });
    let state_changes = index.events.state_changes().iter().filter_map(|seq| {
        let record = records.get(seq.index())?;
        let (kind, tone) = classify(&record.kind)?;
        Some(Candidate {
            record,
            kind,
            tone,
            violation: None,
            merged: 0,
        })
    });
    let mut candidates: Vec<Candidate<'_>> = violations.chain(state_changes).collect();
    sort_by_key(&mut candidates, |Candidate { record, .. }| {
        (record.at.0, record.seq.0.into())
    });
    // There may be thousands, so they are merged before they get their descriptions.
    let candidates = merge_close(candidates, length_us(run) / MARKERS_PER_KIND_MAX);

    let moment = Moment::new(run, index);
    let marker = |candidate: Candidate<'_>| {
        let (seq, at_us) = (candidate.record.seq, candidate.record.at.0);
        let words = match candidate.violation {
            Some(violation) => violation.title.clone(),
            None => describe(&moment, seq).unwrap_or_default(),
        };
        let words = match candidate.merged {
            0 => words,
            more => tr!("{words} {more}", more = tr!("(and {more} more)")),
        };
        Marker {
            seq,
            at_us,
            kind: candidate.kind,
            tone: candidate.tone,
            description: tr!("{at}: {words}", at = timestamp(at_us)),
        }
    };
    candidates.into_iter().map(marker).collect()
}

/// Merges each candidate into the previous one of its kind, if that is less than `gap_us` earlier. All violations count as one kind,
/// because they look the same.
fn merge_close(candidates: Vec<Candidate<'_>>, gap_us: u64) -> Vec<Candidate<'_>> {
    let mut kept: Vec<Candidate<'_>> = Vec::new();
    for next in candidates {
        let kind = discriminant(&next.kind);
        match kept
            .iter_mut()
            .rfind(|other| discriminant(&other.kind) == kind)
        {
            Some(previous) if next.record.at.0 < previous.record.at.0 + gap_us => {
                previous.merged += 1
            }
            _ => kept.push(next),
        }
    }
    kept
}

/// Returns the kind and the colour of the marker for a record, if it has one.
fn classify(kind: &Kind) -> Option<(MarkerKind, Tone)> {
    let (kind, tone) = match kind {
        Kind::Crashed { .. } => (MarkerKind::Crash, Tone::Muted),
        Kind::Restarted { .. } => (MarkerKind::Restart, Tone::Ok),
        Kind::Promoted { epoch, .. } if *epoch > 1 => (MarkerKind::Promotion, Tone::Leader),
        Kind::Changed { .. } => (MarkerKind::Change, Tone::Client),
        Kind::Skewed { by_us: 0, .. } | Kind::Slowed { by_us: 0, .. } | Kind::Resumed { .. } => {
            (MarkerKind::FaultEnded, Tone::Ok)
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
