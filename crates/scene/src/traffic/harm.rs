//! The violations in the picture's span of time, and their words. The picture and the cards both ask here.

use narration::Wording;
use replication::primitives::ids::{ClientId, KeyId, OpId, Value, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Action, Kind};
use run_index::Moment;
use text::tr;

use super::cast::{QUESTION, is_drawn_read};
use super::layout::SPAN_US;
use crate::index::SceneIndex;
use crate::stage::people::wrong_read::WrongRead;

/// A wrong read, or a write that was acknowledged and is lost.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Harm {
    /// The index of its violation.
    pub violation: usize,
    /// The promise that it breaks.
    pub promise: Promise,
    /// When it happened.
    pub at: SimTime,
    /// When it leaves the picture.
    pub until: SimTime,
    /// Who is harmed.
    pub victim: ClientId,
    pub(super) kind: HarmKind,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum HarmKind {
    Read {
        op: OpId,
        /// The key whose value was too old.
        key: KeyId,
        /// The value that contradicts it, by its read and its key: one of an earlier read, or another one of this read.
        witness: Option<(OpId, KeyId)>,
    },
    Loss(WriteId),
}

/// How a question or an answer is named.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Naming {
    /// "Question 13".
    Long,
    /// "Q13".
    Short,
}

impl Naming {
    pub fn of_write(self, moment: &Moment<'_>, write: WriteId) -> String {
        match self {
            Naming::Long => moment.write_in_sentence(write),
            Naming::Short => moment.result_label(write),
        }
    }

    pub fn of_value(self, moment: &Moment<'_>, key: KeyId, value: Value) -> String {
        match self {
            _ if value == Value::Absent => tr!(context: "what a read has seen", "nothing").into(),
            Naming::Long => moment.value_in_sentence(key, value),
            Naming::Short => moment.value_label(key, value),
        }
    }
}

impl Harm {
    /// The violation with this index, if some picture of live traffic draws it.
    fn of(moment: &Moment<'_>, index: usize) -> Option<Harm> {
        let violation = &moment.run.violations()[index];
        let at = moment.run.records()[violation.at.index()].at;
        let (victim, from, kind) = if is_loss(violation.promise) {
            let write = *violation.writes.first()?;
            (
                moment.index.writes.get(write)?.op.client,
                at,
                HarmKind::Loss(write),
            )
        } else if is_drawn_read(moment.run, violation) {
            let op = moment.wrong_read(violation)?;
            // A read leaves as a whole, when its start does. A long one stays for most of the span all the same.
            let start = moment.record(moment.index.requests.get(op)?.invoked)?.at;
            let from = start.max(SimTime(at.0.saturating_sub(SPAN_US / 2)));
            (op.client, from, wrong_read(moment, violation, op)?)
        } else {
            return None;
        };
        Some(Harm {
            violation: index,
            promise: violation.promise,
            at,
            until: from.after_us(SPAN_US),
            victim,
            kind,
        })
    }

    /// Whether it has happened to this read.
    pub(super) fn is_of(&self, read: OpId) -> bool {
        matches!(self.kind, HarmKind::Read { op, .. } if op == read)
    }

    /// What has happened, as its label says it: "Alice wrote Question 13, but saw Question 12".
    pub fn words(&self, run: &dyn Run, index: &SceneIndex) -> String {
        self.named(&Moment::new(run, index), Naming::Long)
    }

    /// The newest write of a key that the read should have seen.
    pub(super) fn missed(&self, moment: &Moment<'_>, key: KeyId) -> Option<WriteId> {
        let violation = &moment.run.violations()[self.violation];
        let writes = evidence(moment, violation).filter_map(|kind| match kind {
            Kind::Invoked {
                action: Action::Write { write, key: of, .. },
                ..
            } if of == key => Some(write),
            _ => None,
        });
        writes.max()
    }

    pub(super) fn named(&self, moment: &Moment<'_>, naming: Naming) -> String {
        let (op, key, witness) = match self.kind {
            HarmKind::Read { op, key, witness } => (op, key, witness),
            HarmKind::Loss(write) => {
                let value = naming.of_write(moment, write);
                return tr!("{value} was “done”, but is lost");
            }
        };
        let violation = &moment.run.violations()[self.violation];
        let seen = |(read, key): (OpId, KeyId)| {
            evidence(moment, violation).find_map(|kind| match kind {
                Kind::Saw {
                    op, key: of, held, ..
                } if (op, of) == (read, key) => Some(naming.of_value(moment, key, held.value)),
                _ => None,
            })
        };
        let missed = (self.missed(moment, key)).map(|write| naming.of_write(moment, write));
        let who = moment.names.client(self.victim);
        let old = seen((op, key)).unwrap_or_default();
        match (self.promise, witness.and_then(seen), missed) {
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

/// The violations of all promises in the picture's span of time, the oldest first.
pub fn harms_in_span(run: &dyn Run, index: &SceneIndex) -> Vec<Harm> {
    in_span(&Moment::new(run, index))
}

pub(super) fn in_span(moment: &Moment<'_>) -> Vec<Harm> {
    let mut harms = since(moment, moment.now_us.saturating_sub(SPAN_US));
    harms.retain(|harm| harm.until.0 > moment.now_us);
    harms
}

/// The violations from a moment on and up to the cursor, the oldest first.
pub(super) fn since(moment: &Moment<'_>, from_us: u64) -> Vec<Harm> {
    if !moment.display.verdicts {
        return Vec::new();
    }
    let (records, all) = (moment.run.records(), moment.run.violations());
    let first = all.partition_point(|violation| records[violation.at.index()].at.0 < from_us);
    let end = all.partition_point(|violation| violation.at.index() < moment.happened);
    Vec::from_iter((first..end).filter_map(|index| Harm::of(moment, index)))
}

/// Whether the picture of some promise draws a violation.
pub fn is_drawn(run: &dyn Run, violation: &Violation) -> bool {
    is_loss(violation.promise) || is_drawn_read(run, violation)
}

/// The next moment after the cursor at which the cards or the headline may change, as far as the run is known: a violation
/// enters or leaves the picture, or something happens to a copy or a link.
pub fn next_news(run: &dyn Run, index: &SceneIndex) -> Option<SimTime> {
    next_news_at(&Moment::new(run, index))
}

pub(super) fn next_news_at(moment: &Moment<'_>) -> Option<SimTime> {
    let (records, all) = (moment.run.records(), moment.run.violations());
    let future = &all[all.partition_point(|violation| violation.at.index() < moment.happened)..];
    let next = future
        .iter()
        .find(|violation| is_drawn(moment.run, violation));
    let turns = moment.index.events.state_changes();
    let turn = turns.get(turns.partition_point(|seq| seq.index() < moment.happened));
    let coming = [next.map(|violation| violation.at), turn.copied()];
    let coming = (coming.into_iter().flatten()).map(|seq| records[seq.index()].at);
    coming
        .chain(in_span(moment).iter().map(|harm| harm.until))
        .min()
}

fn is_loss(promise: Promise) -> bool {
    matches!(
        promise,
        Promise::NoAckedWriteLost | Promise::NoSilentOverwrite
    )
}

fn evidence<'a>(moment: &'a Moment<'_>, violation: &'a Violation) -> impl Iterator<Item = Kind> {
    (violation.evidence.iter()).filter_map(|seq| Some(moment.record(*seq)?.kind))
}

fn wrong_read(moment: &Moment<'_>, violation: &Violation, op: OpId) -> Option<HarmKind> {
    let wrong = WrongRead::of(moment, violation, op)?;
    let witness = match wrong {
        WrongRead::WentBack(..) => evidence(moment, violation).find_map(|kind| match kind {
            Kind::Saw {
                op: earlier, key, ..
            } if earlier != op => Some((earlier, key)),
            _ => None,
        }),
        WrongRead::Gap { shown, .. } => Some((op, shown)),
        WrongRead::OwnWrite(..) | WrongRead::Old(_) => None,
    };
    let key = wrong.key();
    Some(HarmKind::Read { op, key, witness })
}
