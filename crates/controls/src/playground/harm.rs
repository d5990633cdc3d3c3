//! The playground's words for a violation: who is harmed, and why.

use replication::primitives::ids::{Change, NodeId, OpId, Value, WriteId};
use replication::promise::{AnyViolation, PromiseId};
use replication::run::Run;
use replication::scenario::Names;
use replication::trace::{Action, Kind, Record, Seq};
use scene::SceneIndex;
use scene::narration::news::conflict_words;
use text::tr;

use super::chat::overtaken_copies;
use crate::playback::episode::missed_write;

/// Why it has happened, in words that fit what the copies show at the cursor.
pub(super) fn cause(run: &dyn Run, index: &SceneIndex, violation: &AnyViolation) -> Option<String> {
    if violation.promise == PromiseId::NoSilentOverwrite {
        return conflict_words(run, index);
    }
    let names = scene::stage_names(run, index);
    let overtaken = overtaken_copy(run, violation).map(|copy| names.node(copy));
    let overtaken = overtaken.map(|name| tr!("It overtook the question on the way to {name}."));
    overtaken.or_else(|| why_old(run, &names, violation))
}

/// In the chat: the blamed copy that holds the answer without the question at the cursor.
pub(super) fn overtaken_copy(run: &dyn Run, violation: &AnyViolation) -> Option<NodeId> {
    let copies = overtaken_copies(run);
    let blamed = scene::stale_answers(run, violation).map(|(_, copy)| copy);
    blamed
        .filter(|copy| violation.promise == PromiseId::ConsistentPrefix && copies.contains(copy))
        .min()
}

/// Who is harmed.
pub(super) fn headline(run: &dyn Run, index: &SceneIndex, violation: &AnyViolation) -> String {
    let (records, names) = (run.records(), &run.scenario().names);
    let Kind::Saw { op, held, .. } = records[violation.at.index()].kind else {
        return scene::harm_headline(run, index, violation);
    };
    let who = names.client(op.client);
    let mut evidence = violation.evidence.iter();
    let is_payment = evidence.any(|seq| match (records[seq.index()].kind, held.value) {
        (Kind::Invoked { op, action }, Value::Number(seen)) if op.number < OpId::SCRIPTED => {
            matches!(
                action,
                Action::Write { change: Change::Set(Value::Number(written)), .. } if written < seen
            )
        }
        _ => false,
    });
    match violation.promise {
        PromiseId::ReadYourWrites if is_payment => tr!("{who}’s payment is missing."),
        PromiseId::MonotonicReads => tr!("For {who}, time runs backwards."),
        PromiseId::ConsistentPrefix => tr!("{who} sees only the answer."),
        PromiseId::Linearizable => tr!("{who} sees an old value."),
        _ => scene::harm_headline(run, index, violation),
    }
}

/// Why a read got an old value, in words that fit what the copies show at the cursor. `None` if no read did.
fn why_old(run: &dyn Run, names: &Names, violation: &AnyViolation) -> Option<String> {
    let answers: Vec<(Seq, NodeId)> = scene::stale_answers(run, violation).collect();
    let &(served, copy) = answers.first()?;
    let missed = missed_write(run, violation, served)?;
    let so_far = &run.records()[..run.happened()];
    let stored = |copy: NodeId| {
        let is_it = |record: &&Record| match record.kind {
            Kind::Appended { node, write, .. } => (node, write) == (copy, Some(missed)),
            Kind::Stored { node, write, .. } => (node, write) == (copy, missed),
            _ => false,
        };
        so_far.iter().find(is_it).map(|record| record.seq)
    };
    if is_lost(run, missed) {
        return Some(tr!("The write was “done”, but then it was lost.").to_owned());
    }
    if answers.iter().any(|(_, other)| *other != copy) {
        let say = match answers.iter().any(|(_, copy)| stored(*copy).is_some()) {
            true => tr!("The copies answered before they got the write."),
            false => tr!("No copy that answered had the write."),
        };
        return Some(say.to_owned());
    }
    let name = names.node(copy);
    Some(match stored(copy) {
        None => tr!("{name} did not have the write yet."),
        Some(stored) if stored > served => tr!("{name} answered before it got the write."),
        Some(_) => tr!("{name} had the write, but did not show it yet."),
    })
}

/// Whether a write was acknowledged, and was lost before the cursor.
fn is_lost(run: &dyn Run, write: WriteId) -> bool {
    let losses = run.all_violations().iter();
    let losses = losses
        .filter(|it| it.promise == PromiseId::NoAckedWriteLost && it.at.index() < run.happened());
    losses.flat_map(|it| &it.evidence).any(|seq| {
        matches!(run.records()[seq.index()].kind, Kind::Acknowledged { write: it, .. } if it == write)
    })
}
