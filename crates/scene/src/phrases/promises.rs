//! What a broken promise means, for somebody who sees one for the first time. The promise's own sentence says exactly
//! what happened.

use replication::primitives::ids::{ClientId, Held, KeyId, NodeId, Value};
use replication::promise::{AnyViolation, PromiseId, Verdict};
use replication::run::Run;
use replication::trace::{Action, Kind};

use crate::quantity::count;
use crate::query::index::SceneIndex;
use crate::query::moment::Moment;

/// Who was harmed, and how.
pub fn plain_words(run: &dyn Run, index: &SceneIndex, violation: &AnyViolation) -> String {
    let now = Moment::of(run, index);
    let seen = now.record(violation.at).map(|record| record.kind);
    let (
        Some(sentence),
        Some(Kind::Saw {
            op,
            key,
            from,
            held,
        }),
    ) = (violation.promise.harm_to_reader(), seen)
    else {
        return lost(&now, violation).unwrap_or_else(|| violation.promise.harm().to_owned());
    };
    let newer = match seen_before(&now, violation, op.client, held) {
        Some(value) => now.quoted(value),
        None => "a newer value".to_owned(),
    };
    let words = [
        ("who", now.names.client(op.client)),
        ("key", now.names.key(key)),
        ("copy", now.names.node(from)),
        ("value", &now.quoted(held.value)),
        ("newer", &newer),
    ];
    filled(sentence, &words) + &since(&now, from, key, held)
}

/// How often a promise was broken: "2 of 9 reads broke it".
pub(crate) fn tally(promise: PromiseId, verdict: Verdict) -> String {
    let [one, many] = promise.counted();
    let (broken, all) = (verdict.violations, verdict.checked.max(verdict.violations));
    let share = format!("{broken} of {}", count(all.into(), one, many));
    let words = [
        ("share", share.as_str()),
        ("count", &count(broken.into(), one, many)),
    ];
    filled(promise.tally(), &words)
}

/// A declared sentence, with words in the place of each `{name}`. Braces in these words stay as they are.
fn filled(mut sentence: &str, words: &[(&str, &str)]) -> String {
    let mut text = String::new();
    while let Some((before, rest)) = sentence.split_once('{')
        && let Some((name, after)) = rest.split_once('}')
        && let Some((_, word)) = words.iter().find(|(known, _)| *known == name)
    {
        text += before;
        text += word;
        sentence = after;
    }
    text + sentence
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
    violation: &AnyViolation,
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
fn lost(now: &Moment<'_>, violation: &AnyViolation) -> Option<String> {
    if violation.promise != PromiseId::NoAckedWriteLost {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_with_braces_is_not_filled_again() {
        let words = [("who", "{key}"), ("key", "x")];
        assert_eq!(filled("{who} reads {key}.", &words), "{key} reads x.");
    }
}
