//! What a broken promise means, for somebody who sees one for the first time. The promise's own sentence says exactly
//! what happened.

use replication::primitives::ids::{ClientId, Held, KeyId, NodeId, Value};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Action, Kind};

use crate::query::index::SceneIndex;
use crate::query::moment::Moment;

/// Who was harmed, and how.
pub fn plain_words(run: &dyn Run, index: &SceneIndex, violation: &Violation) -> String {
    let now = Moment::of(run, index);
    let Some(Kind::Saw {
        op,
        key,
        from,
        held,
    }) = now.record(violation.at).map(|record| record.kind)
    else {
        return lost(&now, violation)
            .unwrap_or_else(|| without_a_reader(violation.promise).to_owned());
    };
    let since = since(&now, from, key, held);
    let (who, copy, key) = (
        now.names.client(op.client),
        now.names.node(from),
        now.names.key(key),
    );
    let answer = format!(
        "{copy} answered with the old value: {}",
        now.quoted(held.value)
    );
    let what = match violation.promise {
        Promise::ReadYourWrites => {
            format!("{who} had changed “{key}”, and had heard “done”. Then {answer}.")
        }
        Promise::MonotonicReads => {
            let newer = match seen_before(&now, violation, op.client, held) {
                Some(value) => now.quoted(value),
                None => "a newer value".to_owned(),
            };
            format!("{who} had already seen {newer} in “{key}”. Then {answer}.")
        }
        Promise::BoundedStaleness => {
            format!("{answer}. That is older than this read may be.")
        }
        Promise::Linearizable => {
            let value = now.quoted(held.value);
            format!(
                "{who} sees {value}. But there is a newer value, and this read should have found it."
            )
        }
        Promise::MonotonicWrites
        | Promise::WritesFollowReads
        | Promise::ConsistentPrefix
        | Promise::Causal
        | Promise::NoAckedWriteLost
        | Promise::NoSilentOverwrite
        | Promise::OneLeaderAtATime
        | Promise::Convergence => {
            format!("{who} sees something new, but not what came before it.")
        }
    };
    what + &since
}

/// What the replica has at the cursor, if that is no longer what it answered. The stage beside the sentence shows the
/// new value.
fn since(now: &Moment<'_>, copy: NodeId, key: KeyId, answered: Held) -> String {
    let node = now.nodes().get(usize::from(copy.0));
    match node.and_then(|node| node.held.get(usize::from(key.0))) {
        Some(held) if held.write != answered.write => {
            let copy = now.names.node(copy);
            format!(" Now {copy} has {}.", now.quoted(held.value))
        }
        _ => String::new(),
    }
}

/// What a reader had seen before they saw an older value.
fn seen_before(
    now: &Moment<'_>,
    violation: &Violation,
    reader: ClientId,
    older: Held,
) -> Option<Value> {
    let mut records = violation.evidence.iter().filter_map(|seq| now.record(*seq));
    records.find_map(|record| match record.kind {
        Kind::Saw { op, held, .. } if op.client == reader && held.write != older.write => {
            Some(held.value)
        }
        _ => None,
    })
}

/// Whose acknowledged write is lost.
fn lost(now: &Moment<'_>, violation: &Violation) -> Option<String> {
    if violation.promise != Promise::NoAckedWriteLost {
        return None;
    }
    let mut records = violation.evidence.iter().filter_map(|seq| now.record(*seq));
    let (op, key) = records.find_map(|record| match record.kind {
        Kind::Invoked {
            op,
            action: Action::Write { key, .. },
        } => Some((op, key)),
        _ => None,
    })?;
    let (who, key) = (now.names.client(op.client), now.names.key(key));
    Some(format!(
        "{who} changed “{key}”, and heard “done”. But the change is lost, and nobody said so."
    ))
}

/// The words for violations that no read has shown.
fn without_a_reader(promise: Promise) -> &'static str {
    match promise {
        Promise::MonotonicWrites => "A copy has somebody’s later change, but not the earlier one.",
        Promise::WritesFollowReads => {
            "A copy has a change, but not what its writer had seen before."
        }
        Promise::NoAckedWriteLost => {
            "Somebody made a change, and heard “done”. But the change is lost, and nobody said so."
        }
        Promise::NoSilentOverwrite => {
            "Two people changed the same thing. One change was dropped, and nobody was told."
        }
        Promise::OneLeaderAtATime => {
            "An old leader still said “done”, although a new one had taken its place."
        }
        Promise::Convergence => "Nothing happens any more, but the copies are still different.",
        Promise::ReadYourWrites
        | Promise::MonotonicReads
        | Promise::ConsistentPrefix
        | Promise::Causal
        | Promise::Linearizable
        | Promise::BoundedStaleness => "Somebody got an answer that can’t be right.",
    }
}
