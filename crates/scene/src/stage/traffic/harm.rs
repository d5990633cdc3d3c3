//! The violations that live traffic shows, each with its evidence in a few words. The picture and the cards both ask here.

use replication::primitives::ids::{ClientId, KeyId, OpId, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Action, Kind};
use text::tr;

use super::cast::Cast;
use crate::query::indexes::index::SceneIndex;
use crate::query::moment::Moment;
use crate::query::story::harm::PICTURED;
use crate::stage::people::wrong_read::WrongRead;

/// For how long a violation lights its card and its victim, in microseconds. At the usual speed, that is 1.5 s.
pub const LIT_US: u64 = 500_000;

/// A wrong read, or a write that was acknowledged and is lost.
#[derive(Clone, Debug, PartialEq)]
pub struct Harm {
    /// The index of its violation.
    pub violation: usize,
    /// The promise that it breaks.
    pub promise: Promise,
    /// When it happened.
    pub at: SimTime,
    /// Who is harmed.
    pub victim: ClientId,
    /// What proves it, without the victim's name: "wrote Q13, saw Q12".
    pub(super) evidence: String,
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

impl Harm {
    /// Whether it is the loss of this write.
    pub(super) fn loses(&self, write: WriteId) -> bool {
        self.kind == HarmKind::Loss(write)
    }

    /// Whether it has happened to this read.
    pub(super) fn is_of(&self, read: OpId) -> bool {
        matches!(self.kind, HarmKind::Read { op, .. } if op == read)
    }

    /// Its evidence as a sentence about the victim of a wrong read: "Alice wrote Q13, saw Q12."
    pub fn sentence(&self, run: &dyn Run) -> String {
        let who = run.scenario().names.client(self.victim);
        tr!(context: "a reader, and what they wrote and saw", "{who} {evidence}.", evidence = self.evidence)
    }

    /// The name of its promise, or that of a loss.
    pub fn title(&self) -> &'static str {
        match self.kind {
            HarmKind::Read { .. } => tr(self.promise.title()),
            HarmKind::Loss(_) => tr!("Lost write"),
        }
    }
}

/// The violations that are lit at the cursor, the oldest first: the selected one, or else those that have just happened.
pub fn lit_harms(run: &dyn Run, index: &SceneIndex, selected: Option<usize>) -> Vec<Harm> {
    let now = &Moment::of(run, index);
    match selected {
        Some(selected) => Vec::from_iter(harm(now, selected)),
        None => since(now, (now.now_us + 1).saturating_sub(LIT_US)),
    }
}

/// The next moment after the cursor at which the cards or the headline may change, as far as the run is known: a violation
/// begins or stops being lit, or something happens to a copy or a link.
pub fn next_news(run: &dyn Run, index: &SceneIndex) -> Option<SimTime> {
    next_news_us(&Moment::of(run, index)).map(SimTime)
}

pub(super) fn next_news_us(now: &Moment<'_>) -> Option<u64> {
    let (records, all) = (now.run.records(), now.run.violations());
    let at_us = |violation: &Violation| records[violation.at.index()].at.0;
    let first_after = |delay_us: u64| {
        let past = all.partition_point(|violation| at_us(violation) + delay_us <= now.now_us);
        let next = all[past..]
            .iter()
            .find(|violation| is_shown(violation.promise))?;
        Some(at_us(next) + delay_us)
    };
    let turns = now.index.turns();
    let turn = turns.get(turns.partition_point(|seq| seq.index() < now.happened));
    let turn_us = turn.map(|seq| records[seq.index()].at.0);
    [first_after(0), first_after(LIT_US), turn_us]
        .into_iter()
        .flatten()
        .min()
}

/// The violations from a moment on and up to the cursor, the oldest first.
pub(super) fn since(now: &Moment<'_>, from_us: u64) -> Vec<Harm> {
    let (records, all) = (now.run.records(), now.run.violations());
    let first = all.partition_point(|violation| records[violation.at.index()].at.0 < from_us);
    let end = all.partition_point(|violation| violation.at.index() < now.happened);
    (first..end).filter_map(|index| harm(now, index)).collect()
}

fn is_shown(promise: Promise) -> bool {
    PICTURED.contains(&promise) || is_loss(promise)
}

fn is_loss(promise: Promise) -> bool {
    matches!(
        promise,
        Promise::NoAckedWriteLost | Promise::NoSilentOverwrite
    )
}

fn harm(now: &Moment<'_>, index: usize) -> Option<Harm> {
    let violation = now.run.violations().get(index).filter(|violation| {
        now.shows.verdicts
            && violation.at.index() < now.happened
            && is_shown(violation.promise)
            && Cast::of(now).has_violation(now, violation)
    })?;
    let (victim, evidence, kind) = if is_loss(violation.promise) {
        let write = *violation.writes.first()?;
        let evidence = tr!("{value} was “done”", value = now.written(write));
        (
            now.index.write(write)?.op.client,
            evidence,
            HarmKind::Loss(write),
        )
    } else {
        wrong_read(now, violation)?
    };
    Some(Harm {
        violation: index,
        promise: violation.promise,
        at: now.record(violation.at)?.at,
        victim,
        evidence,
        kind,
    })
}

fn wrong_read(now: &Moment<'_>, violation: &Violation) -> Option<(ClientId, String, HarmKind)> {
    let op = now.wrong_read(violation)?;
    let wrong = WrongRead::of(now, violation, op)?;
    let key = wrong.key();
    let evidence = || {
        violation
            .evidence
            .iter()
            .filter_map(|seq| Some(now.record(*seq)?.kind))
    };
    let saw = |key: KeyId| {
        evidence().find_map(|kind| match kind {
            Kind::Saw {
                op: by,
                key: of,
                held,
                ..
            } if (by, of) == (op, key) => Some(now.shown(key, held.value)),
            _ => None,
        })
    };
    let old = saw(key)?;
    let (words, witness) = match wrong {
        WrongRead::OwnWrite(_, (new, _)) => (tr!("wrote {new}, saw {old}"), None),
        WrongRead::WentBack(_, (new, _)) => {
            let earlier = evidence().find_map(|kind| match kind {
                Kind::Saw {
                    op: earlier, key, ..
                } if earlier != op => Some((earlier, key)),
                _ => None,
            });
            (tr!("saw {new}, then {old}"), earlier)
        }
        WrongRead::Gap { shown, .. } => {
            let missed = evidence().filter_map(|kind| match kind {
                Kind::Invoked {
                    action: Action::Write { write, key: of, .. },
                    ..
                } if of == key => Some(write),
                _ => None,
            });
            let new = saw(shown)?;
            let words = match missed.max().map(|write| now.written(write)) {
                Some(missed) => tr!("saw {new} without {missed}"),
                None => tr!("saw {new}, but only {old}"),
            };
            (words, Some((op, shown)))
        }
        WrongRead::Old(_) => (tr!("saw only {old}"), None),
    };
    Some((op.client, words, HarmKind::Read { op, key, witness }))
}
