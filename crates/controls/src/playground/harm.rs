//! The playground's words for a violation: who is harmed, and why.

use replication::primitives::ids::{Change, NodeId, OpId, Value};
use replication::promise::{AnyViolation, PromiseId};
use replication::run::Run;
use replication::trace::{Action, Kind};
use scene::SceneIndex;
use scene::narration::news::conflict_words;
use scene::narration::stale_read::why_old;
use text::tr;

use super::readers::overtaken_copies;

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
fn overtaken_copy(run: &dyn Run, violation: &AnyViolation) -> Option<NodeId> {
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
        PromiseId::ReadYourWrites if is_payment && !scene::is_live(run.scenario()) => {
            tr!("{who}’s payment is missing.")
        }
        PromiseId::MonotonicReads => tr!("For {who}, time runs backwards."),
        PromiseId::ConsistentPrefix if scene::is_live(run.scenario()) => {
            tr!("{who} sees an answer before its question.")
        }
        PromiseId::ConsistentPrefix => tr!("{who} sees only the answer."),
        PromiseId::Linearizable => tr!("{who} sees an old value."),
        _ => scene::harm_headline(run, index, violation),
    }
}
