//! Explains broken promises (consistency guarantees) to a newcomer, and says how often each was broken.
//!
//! The exact account of a violation is elsewhere: in `Violation::sentence`.
//! `trn!(n, singular, plural)` translates a text, in the form for the number `n`. Where both are the same in English, they differ
//! in other languages.

use replication::primitives::ids::{ClientId, Held, KeyId, NodeId, Value};
use replication::promise::{Promise, Verdict, Violation};
use replication::run::Run;
use replication::trace::{Action, Kind};
use replication::warning::{beyond_the_model, is_unsure};
use run_index::Moment;
use text::language::{sentences, tr_with};
use text::{tr, trn};

use crate::index::NarrationIndex;
use crate::quantity::listed;
use crate::wording::Wording;

/// Says in everyday words who is affected by a violation, and how.
pub fn explain_violation(run: &dyn Run, index: &NarrationIndex, violation: &Violation) -> String {
    let moment = Moment::new(run, index);
    let kind = moment.record(violation.at).map(|record| record.kind);
    // A violation by the result of a read (a `Saw` record) is told with the promise's template. Any other gets a general sentence.
    let (
        Some(template),
        Some(Kind::Saw {
            op,
            key,
            from,
            held,
        }),
    ) = (violation.promise.harm_to_reader(), kind)
    else {
        return describe_lost_write(&moment, violation)
            .unwrap_or_else(|| tr(violation.promise.harm()).to_owned());
    };
    let newer = match value_seen_before(&moment, violation, op.client, held) {
        Some(value) => moment.quoted_value(value),
        None => tr!("a newer value").to_owned(),
    };
    let harm = tr_with(
        template,
        &[
            ("who", &moment.names.client(op.client)),
            ("key", &moment.names.key(key)),
            ("copy", &moment.names.node(from)),
            ("value", &moment.quoted_value(held.value)),
            ("newer", &newer),
        ],
    );
    sentences(&[harm, describe_current_value(&moment, from, key, held)])
}

/// Says how often a promise was broken: "2 of 9 reads broke it". `n` is the number of violations, and `all` that of the checks.
/// The text is translated in two parts, because the form of the noun depends on `all`, and that of the verb on `n`.
pub(crate) fn describe_violation_count(promise: Promise, verdict: Verdict) -> String {
    let (n, all) = (verdict.violations, verdict.checked.max(verdict.violations));
    let writes = || trn!(context: "after “2 of”", all, "{all} write", "{all} writes");
    match promise {
        Promise::MonotonicWrites | Promise::WritesFollowReads => {
            let arrivals = trn!(context: "after “2 of”", all, "{all} arrival", "{all} arrivals");
            trn!(
                n,
                "{n} of {arrivals} out of order",
                "{n} of {arrivals} out of order"
            )
        }
        Promise::NoAckedWriteLost => {
            let some_writes = writes();
            trn!(n, "{n} of {some_writes} lost", "{n} of {some_writes} lost")
        }
        Promise::WritesResume => {
            let some_writes = writes();
            trn!(
                n,
                "{n} of {some_writes} still refused",
                "{n} of {some_writes} still refused"
            )
        }
        Promise::NoSilentOverwrite => {
            trn!(
                n,
                "{n} write dropped, and nobody was told",
                "{n} writes dropped, and nobody was told"
            )
        }
        Promise::OneLeaderAtATime => {
            let dones = trn!(context: "after “2 of”", all, "{all} “done”", "{all} “done”s");
            trn!(
                n,
                "{n} of {dones} by a replaced leader",
                "{n} of {dones} by a replaced leader"
            )
        }
        Promise::Convergence => {
            let times = trn!(context: "after “2 of”", all, "{all} time", "{all} times");
            trn!(context: "the copies were different", n, "still different {n} of {times} when all was quiet", "still different {n} of {times} when all was quiet")
        }
        Promise::AtMostOnce => {
            let retries = trn!(context: "after “2 of”", all, "{all} retry", "{all} retries");
            trn!(
                n,
                "{n} of {retries} done twice",
                "{n} of {retries} done twice"
            )
        }
        Promise::NoStaleRefill => {
            let refills = trn!(context: "after “2 of”", all, "{all} refill", "{all} refills");
            trn!(
                n,
                "{n} of {refills} stored an old value",
                "{n} of {refills} stored an old value"
            )
        }
        _ => {
            let reads = match promise {
                Promise::Linearizable | Promise::Sequential => {
                    trn!(context: "after “2 of”", all, "{all} answer", "{all} answers")
                }
                _ => trn!(context: "after “2 of”", all, "{all} read", "{all} reads"),
            };
            trn!(context: "“it” is a promise", n, "{n} of {reads} broke it", "{n} of {reads} broke it")
        }
    }
}

/// Says what the replica has at the playback position, if that is no longer what it answered. Without this, the explanation would
/// seem to contradict the picture beside it.
fn describe_current_value(
    moment: &Moment<'_>,
    replica: NodeId,
    key: KeyId,
    answered: Held,
) -> String {
    let node = moment.nodes().get(usize::from(replica.0));
    match node.and_then(|node| node.held.get(usize::from(key.0))) {
        Some(held) if held.write != answered.write => {
            let copy = moment.names.node(replica);
            tr!(
                "Now {copy} has {value}.",
                value = moment.quoted_value(held.value)
            )
        }
        _ => String::new(),
    }
}

/// The value that a reader had seen before it saw an `older` one.
fn value_seen_before(
    moment: &Moment<'_>,
    violation: &Violation,
    reader: ClientId,
    older: Held,
) -> Option<Value> {
    let mut records = violation
        .evidence
        .iter()
        .filter_map(|seq| moment.record(*seq));
    records.find_map(|record| match record.kind {
        Kind::Saw { op, held, .. } if op.client == reader && held.write != older.write => {
            Some(held.value)
        }
        _ => None,
    })
}

/// Says whose acknowledged write is lost. `None` for other violations.
fn describe_lost_write(moment: &Moment<'_>, violation: &Violation) -> Option<String> {
    if violation.promise != Promise::NoAckedWriteLost {
        return None;
    }
    let mut records = violation
        .evidence
        .iter()
        .filter_map(|seq| moment.record(*seq));
    let (op, key) = records.find_map(|record| match record.kind {
        Kind::Invoked {
            op,
            action: Action::Write { key, .. },
        } => Some((op, key)),
        _ => None,
    })?;
    let (who, key) = (moment.names.client(op.client), moment.names.key(key));
    Some(tr!(
        "{who} changed “{key}”, and heard “done”. But the change is lost, and nobody said so."
    ))
}

/// Returns the promises that a run has kept up to its cursor, but that the real system can break.
pub fn unsure_promises(run: &dyn Run) -> Vec<Promise> {
    let mut all = beyond_the_model(run.scenario());
    all.retain(|promise| is_unsure(run.scenario(), *promise, run.verdict(*promise).state));
    all
}

/// A promise's translated title in quotation marks.
pub(crate) fn quoted_title(promise: Promise) -> String {
    tr!("“{title}”", title = tr(promise.title()))
}

/// Returns a sentence about [`unsure_promises`], if there are any.
pub fn describe_unsure(promises: &[Promise]) -> Option<String> {
    let titles = Vec::from_iter(promises.iter().copied().map(quoted_title));
    (!titles.is_empty()).then(|| {
        tr!(
            "Unsure: the real system can break {promises} in a way that the model leaves out.",
            promises = listed(&titles)
        )
    })
}

#[cfg(test)]
mod tests {
    use replication::promise::State;
    use text::number::count;

    use super::*;

    #[test]
    fn a_name_with_braces_is_not_filled_again() {
        let filled = tr_with("{who} reads {key}.", &[("who", &"{key}"), ("key", &"x")]);
        assert_eq!(filled, "{key} reads x.");
    }

    #[test]
    fn a_tally_has_the_words_that_its_promise_declares() {
        for promise in Promise::all() {
            for (violations, checked) in [(1, 1), (1, 9), (2, 9)] {
                let [one, many] = promise.counted();
                let share = format!("{violations} of {}", count(checked.into(), one, many));
                let broken = count(violations.into(), one, many);
                let declared = tr_with(promise.tally(), &[("share", &share), ("count", &broken)]);
                let verdict = Verdict {
                    state: State::Broken,
                    checked,
                    violations,
                };
                assert_eq!(describe_violation_count(promise, verdict), declared);
            }
        }
    }
}
