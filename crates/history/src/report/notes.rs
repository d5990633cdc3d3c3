//! Why a promise is unknown, and what may explain a verdict.

use super::said::{self, ProofText};
use super::{Consistency, Judge, Verdict};
use crate::check::linearizable::PROOF_MAX;
use crate::check::touching::overlapping;
use crate::{History, KeyId, Operation, ValueId};

/// The reason if the budget was too small.
pub(super) const GIVEN_UP: &str =
    "This took too much work: the search was given up before it had an answer.";

impl Judge<'_> {
    /// Why a promise is unknown.
    pub(super) fn reason(&self, promise: Consistency, is_untested: bool) -> &'static str {
        let history = self.history();
        if !is_untested {
            return match promise {
                Consistency::Linearizable | Consistency::Sequential => GIVEN_UP,
                _ if history.has_appends() => {
                    "With append, this is judged only if one order of all operations explains the history."
                }
                _ if !promise.is_session_guarantee() => GIVEN_UP,
                _ if self.has_one_primary() => {
                    "Even the times of the writes do not settle this. Often a read does not show which write it saw: give each write a value of its own."
                }
                _ if history.is_of_a_course() => {
                    "The history does not settle this. Often it does not say which of two writes is newer."
                }
                _ => {
                    "The history does not settle this. Often it does not say which of two writes is newer: add a version_order in its first line. That needs JSON Lines. If one primary takes all writes, the command’s --one-primary can help too."
                }
            };
        }
        match promise {
            _ if history.operations.is_empty() => match history.unanswered_reads {
                0 if history.unused.failed > 0 => "All operations failed and were left out.",
                0 => "The history has no operations.",
                _ => "The history has only reads of unknown outcome, and they say nothing.",
            },
            Consistency::Linearizable if !history.has_times() => {
                "This can’t be judged without times. To give them, draw each operation as a bar: |--W(x)a--|."
            }
            _ if !promise.is_session_guarantee() => {
                "Nothing tested this: no read and no cas returned."
            }
            Consistency::ReadYourWrites => {
                "Nothing tested this: no session read a key after its own write to it had returned."
            }
            Consistency::MonotonicReads => "Nothing tested this: no session read a key twice.",
            Consistency::MonotonicWrites => {
                "Nothing tested this: no session wrote a key twice where a read or a version_order shows the order, and nobody looked for its earlier write after seeing a later one."
            }
            _ => {
                "Nothing tested this: no session wrote a key after it had read it, and nobody looked for what a writer had read after seeing its write."
            }
        }
    }

    /// What may explain a verdict. `said` is about its proof.
    pub(super) fn note(
        &self,
        promise: Consistency,
        verdict: &Verdict,
        said: Option<ProofText>,
    ) -> Option<String> {
        let history = self.history();
        let Verdict::No(lines) = verdict else {
            let is_by_an_order = *verdict == Verdict::Yes && !promise.is_session_guarantee();
            return is_by_an_order.then(|| self.other_order()).flatten();
        };
        let unwritten = self.unwritten.get_or_init(|| unwritten(history).copied());
        let unwritten = unwritten.as_ref().filter(|one| lines.contains(&one.line));
        let explanation = (unwritten.map(|one| said::unwritten(history, one)))
            .or(said.map(|said| said.sentences))
            .or_else(|| match promise {
                Consistency::Linearizable => None,
                _ if promise.is_session_guarantee() => self.own_orders(),
                _ => overlap(history, lines),
            });
        let shown = &lines[lines.len().saturating_sub(PROOF_MAX)..];
        let is_in_time = promise == Consistency::Linearizable;
        let returned =
            (history.unused.has_answer_lines).then(|| said::returned(history, shown, is_in_time));
        let all: Vec<String> = explanation.into_iter().chain(returned.flatten()).collect();
        (!all.is_empty()).then(|| history.worded(&all.join(" ")))
    }

    /// For a kept promise, if the store's own order breaks `causal_convergent`.
    fn other_order(&self) -> Option<String> {
        let is_other = self.knows_an_order()
            && !self.overlaps
            && self.asked().contains(&Consistency::CausalConvergent)
            && self.searches().ordered().verdict == Verdict::Yes
            && self.convergent().lines().is_some();
        let own = match self.has_one_primary() {
            true => "that of the primary",
            false => "the version_order of the first line",
        };
        is_other.then(|| format!("The order that explains what was returned is not {own}. By that one, a session read something older than what it knew."))
    }

    /// For a broken session guarantee, if `causal` is kept.
    fn own_orders(&self) -> Option<String> {
        let is_causal = self.asked().contains(&Consistency::Causal)
            && self.history().operations.iter().any(Operation::is_answer)
            && *self.searches().causal() == Verdict::Yes;
        is_causal.then(|| "This promise takes one order of the writes for all sessions. Causal lets each session have an order of its own.".to_owned())
    }
}

/// For a proof in which a session overlaps with itself.
fn overlap(history: &History, lines: &[u32]) -> Option<String> {
    let is_in = |operation: &&Operation| lines.binary_search(&operation.line).is_ok();
    let proof: Vec<Operation> = history.operations.iter().filter(is_in).copied().collect();
    let (first, second) = overlapping(&proof)?;
    Some(format!(
        "Line {} was invoked before line {} of the same session had returned. This verdict still takes a session's operations in the order of invoke. Linearizable lets those that overlap take effect in either order. If the session is a pool of connections, give each connection a session of its own.",
        second.line, first.line
    ))
}

/// The first operation that returned a value which nobody wrote and which is not the initial one.
fn unwritten(history: &History) -> Option<&Operation> {
    let initial = history.initial.iter().enumerate();
    let initial = initial.map(|(key, value)| (KeyId(key as u32), *value));
    let written = history.operations.iter();
    let written = written.filter_map(|operation| Some((operation.key, operation.wrote()?)));
    let mut known: Vec<(KeyId, ValueId)> = initial.chain(written).collect();
    known.sort_unstable();
    let unknown = history.operations.iter().filter(|operation| {
        let seen = operation.saw().map(|value| (operation.key, value));
        seen.is_some_and(|seen| known.binary_search(&seen).is_err())
            && !history.unused.form.grows(operation.key)
    });
    unknown.min_by_key(|operation| operation.line)
}
