//! The violations that live traffic draws, and their descriptions, for the picture and for the cards beside it.
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! Its clients write questions and answers to two keys. A *promise* is a consistency guarantee, and a violation breaks one.

use narration::Wording;
use replication::primitives::ids::{ClientId, KeyId, OpId, Value, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Action, Kind};
use run_index::Moment;
use text::tr;

use super::layout::SPAN_US;
use super::scope::{QUESTION, is_drawn_read};
use crate::index::SceneIndex;
use crate::stage::people::wrong_read::WrongRead;

/// A violation that live traffic draws: a wrong read, or an acknowledged write that is lost.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DrawnViolation {
    /// The index of the violation in the run.
    pub violation: usize,
    /// The promise that is broken.
    pub promise: Promise,
    /// When the violation happened.
    pub at: SimTime,
    /// When it leaves the picture.
    pub until: SimTime,
    /// The client that made the read or the write.
    pub victim: ClientId,
    pub(super) kind: DrawnViolationKind,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum DrawnViolationKind {
    WrongRead {
        op: OpId,
        /// The key whose value was too old.
        key: KeyId,
        /// The read and the key of the value that contradicts the old one: an earlier read, or another key of this read.
        witness: Option<(OpId, KeyId)>,
    },
    LostWrite(WriteId),
}

/// Whether a question or an answer is named in full.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum NameLength {
    /// "Question 13".
    Long,
    /// "Q13".
    Short,
}

impl NameLength {
    pub fn write_name(self, moment: &Moment<'_>, write: WriteId) -> String {
        match self {
            NameLength::Long => moment.write_in_sentence(write),
            NameLength::Short => moment.result_label(write),
        }
    }

    pub fn value_name(self, moment: &Moment<'_>, key: KeyId, value: Value) -> String {
        if value == Value::Absent {
            return tr!(context: "what a read has seen", "nothing").into();
        }
        match self {
            NameLength::Long => moment.value_in_sentence(key, value),
            NameLength::Short => moment.value_label(key, value),
        }
    }
}

impl DrawnViolation {
    /// Returns the violation with this index, if the picture of some promise draws it.
    fn from_violation(moment: &Moment<'_>, index: usize) -> Option<DrawnViolation> {
        let violation = &moment.run.violations()[index];
        let at = moment.run.records()[violation.at.index()].at;
        // The violation leaves the picture when the time `anchor` scrolls out of it.
        let (victim, anchor, kind) = if forbids_lost_writes(violation.promise) {
            let write = *violation.writes.first()?;
            let writer = moment.index.writes.get(write)?.op.client;
            (writer, at, DrawnViolationKind::LostWrite(write))
        } else if is_drawn_read(moment.run, violation) {
            let op = moment.wrong_read(violation)?;
            // A read disappears when its start scrolls out, but no sooner than half of `SPAN_US` after the violation.
            let start = moment.record(moment.index.requests.get(op)?.invoked)?.at;
            let anchor = start.max(SimTime(at.0.saturating_sub(SPAN_US / 2)));
            (op.client, anchor, wrong_read_kind(moment, violation, op)?)
        } else {
            return None;
        };
        Some(DrawnViolation {
            violation: index,
            promise: violation.promise,
            at,
            until: anchor.after_us(SPAN_US),
            victim,
            kind,
        })
    }

    pub(super) fn is_of_read(&self, read: OpId) -> bool {
        matches!(self.kind, DrawnViolationKind::WrongRead { op, .. } if op == read)
    }

    /// Returns what has happened, as the callout says it: "Alice wrote Question 13, but saw Question 12".
    pub fn callout_text(&self, run: &dyn Run, index: &SceneIndex) -> String {
        self.describe(&Moment::new(run, index), NameLength::Long)
    }

    /// Returns the newest write of a key that the wrong read should have seen.
    pub(super) fn missed_write(&self, moment: &Moment<'_>, key: KeyId) -> Option<WriteId> {
        let violation = &moment.run.violations()[self.violation];
        let writes = evidence(moment, violation).filter_map(|event| match event {
            Kind::Invoked {
                action:
                    Action::Write {
                        write,
                        key: written,
                        ..
                    },
                ..
            } if written == key => Some(write),
            _ => None,
        });
        writes.max()
    }

    pub(super) fn describe(&self, moment: &Moment<'_>, length: NameLength) -> String {
        let (op, key, witness) = match self.kind {
            DrawnViolationKind::WrongRead { op, key, witness } => (op, key, witness),
            DrawnViolationKind::LostWrite(write) => {
                let value = length.write_name(moment, write);
                return tr!("{value} was “done”, but is lost");
            }
        };
        let violation = &moment.run.violations()[self.violation];
        let value_read = |read_and_key: (OpId, KeyId)| {
            evidence(moment, violation).find_map(|event| match event {
                Kind::Saw { op, key, held, .. } if (op, key) == read_and_key => {
                    Some(length.value_name(moment, key, held.value))
                }
                _ => None,
            })
        };
        let missed = (self.missed_write(moment, key)).map(|write| length.write_name(moment, write));
        let who = moment.names.client(self.victim);
        let old = value_read((op, key)).unwrap_or_default();
        // `new` is the newer value that the client knew of, and `old` is what it has read.
        match (self.promise, witness.and_then(value_read), missed) {
            (Promise::ReadYourWrites, _, Some(new)) => tr!("{who} wrote {new}, but saw {old}"),
            (Promise::MonotonicReads, Some(new), _) => tr!("{who} saw {new}, and later only {old}"),
            (_, Some(new), Some(missed)) if key == QUESTION => {
                tr!("{who} saw {new} without {missed}")
            }
            (_, Some(new), Some(missed)) => tr!("{who} saw {new} without the earlier {missed}"),
            _ => tr!("{who} saw only {old}"),
        }
    }
}

/// Returns the violations of all promises in the picture's span of time, the oldest first.
pub fn violations_in_span(run: &dyn Run, index: &SceneIndex) -> Vec<DrawnViolation> {
    in_span(&Moment::new(run, index))
}

pub(super) fn in_span(moment: &Moment<'_>) -> Vec<DrawnViolation> {
    let mut visible = since(moment, moment.now_us.saturating_sub(SPAN_US));
    visible.retain(|drawn| drawn.until.0 > moment.now_us);
    visible
}

/// Returns the violations from a time up to the cursor, the oldest first.
pub(super) fn since(moment: &Moment<'_>, from_us: u64) -> Vec<DrawnViolation> {
    if !moment.display.verdicts {
        return Vec::new();
    }
    let (records, violations) = (moment.run.records(), moment.run.violations());
    let first =
        violations.partition_point(|violation| records[violation.at.index()].at.0 < from_us);
    let end = violations.partition_point(|violation| violation.at.index() < moment.happened);
    Vec::from_iter((first..end).filter_map(|index| DrawnViolation::from_violation(moment, index)))
}

/// Whether the picture of some promise draws a violation.
pub fn is_drawn(run: &dyn Run, violation: &Violation) -> bool {
    forbids_lost_writes(violation.promise) || is_drawn_read(run, violation)
}

/// Returns the next time after the cursor at which the cards or the headline may change, as far as the run is known: a violation
/// enters or leaves the picture, or something happens to a replica or a link.
pub fn next_change(run: &dyn Run, index: &SceneIndex) -> Option<SimTime> {
    next_change_after(&Moment::new(run, index))
}

pub(super) fn next_change_after(moment: &Moment<'_>) -> Option<SimTime> {
    let (records, violations) = (moment.run.records(), moment.run.violations());
    let past = violations.partition_point(|violation| violation.at.index() < moment.happened);
    let violation = (violations[past..].iter()).find(|violation| is_drawn(moment.run, violation));
    let changes = moment.index.events.state_changes();
    let change = changes.get(changes.partition_point(|seq| seq.index() < moment.happened));
    let upcoming = [violation.map(|violation| violation.at), change.copied()];
    let times = (upcoming.into_iter().flatten()).map(|seq| records[seq.index()].at);
    (times.chain(in_span(moment).iter().map(|drawn| drawn.until))).min()
}

/// The promises whose violations the picture of `chosen` draws.
pub fn drawn_promises(chosen: Promise) -> [Promise; 3] {
    [chosen, LOSS_PROMISES[0], LOSS_PROMISES[1]]
}

/// The promises that forbid a lost write.
const LOSS_PROMISES: [Promise; 2] = [Promise::NoAckedWriteLost, Promise::NoSilentOverwrite];

fn forbids_lost_writes(promise: Promise) -> bool {
    LOSS_PROMISES.contains(&promise)
}

/// Returns the events that prove a violation.
fn evidence<'a>(moment: &'a Moment<'_>, violation: &'a Violation) -> impl Iterator<Item = Kind> {
    (violation.evidence.iter()).filter_map(|seq| Some(moment.record(*seq)?.kind))
}

fn wrong_read_kind(
    moment: &Moment<'_>,
    violation: &Violation,
    op: OpId,
) -> Option<DrawnViolationKind> {
    let wrong = WrongRead::classify(moment, violation, op)?;
    let witness = match wrong {
        WrongRead::WentBack(..) => evidence(moment, violation).find_map(|event| match event {
            Kind::Saw {
                op: earlier, key, ..
            } if earlier != op => Some((earlier, key)),
            _ => None,
        }),
        WrongRead::Gap { shown, .. } => Some((op, shown)),
        WrongRead::OwnWrite(..) | WrongRead::Stale(_) => None,
    };
    let key = wrong.key();
    Some(DrawnViolationKind::WrongRead { op, key, witness })
}
