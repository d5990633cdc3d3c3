//! The sentences of a report that say why a promise is unknown, and what may explain a verdict.
//!
//! A *promise* is a consistency model, such as linearizability. It is *untested* if nothing in the history could break it.
//! A *proof* is a set of lines of the history's file whose operations no order explains.

use super::proof_text::{self, ProofText};
use super::{Consistency, Judge, Verdict};
use crate::check::linearizable::PROOF_MAX;
use crate::check::sessions::rereads;
use crate::check::touching::overlapping;
use crate::{History, Operation};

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
                    "The history does not settle this. Often it does not say which of two writes is newer: add a version_order in its first line. That needs JSON Lines. If one primary takes all writes, say so: tick “The store has one primary” on the page, or give the command --one-primary."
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
            Consistency::MonotonicReads if rereads(history.operations.iter()) => {
                "Nothing tested this: the sessions that read a key twice got nothing each time."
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

    /// The note that may explain a verdict. `about_proof` has sentences about the verdict's proof, if there are any.
    pub(super) fn note(
        &self,
        promise: Consistency,
        verdict: &Verdict,
        about_proof: Option<ProofText>,
    ) -> Option<String> {
        let history = self.history();
        let Verdict::No(lines) = verdict else {
            let is_by_an_order = *verdict == Verdict::Yes && !promise.is_session_guarantee();
            return if is_by_an_order {
                self.other_order()
            } else {
                None
            };
        };
        // The reads of the proof whose value nobody had written: it was written either only later, or never.
        let unwritten = self.unwritten.get_or_init(|| unwritten(history));
        let is_in_proof = |read: &&Unwritten| lines.binary_search(&read.operation.line).is_ok();
        let (too_early, never): (Vec<&Unwritten>, _) =
            (unwritten.iter().filter(is_in_proof)).partition(|read| read.is_written_later);
        let hint = if never.is_empty() {
            too_early.first()
        } else {
            None
        };
        let hint = hint.map(|read| proof_text::written_later(&read.operation));
        // The first explanation that applies.
        let explanation = never
            .first()
            .map(|read| proof_text::unwritten(history, &read.operation))
            .or(about_proof.map(|about_proof| about_proof.sentences))
            .or_else(|| match promise {
                Consistency::Linearizable => None,
                _ if promise.is_session_guarantee() => self.own_orders(),
                _ => overlap(history, lines),
            });
        // In Jepsen's files, the lines of a proof don't show what its reads returned. So the note says that, for the shown lines.
        let shown = &lines[lines.len().saturating_sub(PROOF_MAX)..];
        let is_in_time = promise == Consistency::Linearizable;
        let returned = (history.unused.has_answer_lines)
            .then(|| proof_text::returned(history, shown, is_in_time));
        let all: Vec<String> = [explanation, hint, returned.flatten()]
            .into_iter()
            .flatten()
            .collect();
        // In the notation `P1: W(x)a`, "line 3" is replaced with the text of that operation.
        (!all.is_empty()).then(|| history.reword_for_courses(&all.join(" ")))
    }

    /// A note for a promise that is kept by some order of the writes, although the order in which the store really installed them
    /// breaks `causal_convergent`.
    fn other_order(&self) -> Option<String> {
        let is_other = self.knows_an_order()
            && !self.overlaps
            && self.asked().contains(&Consistency::CausalConvergent)
            && self.searches().sequential_search().verdict == Verdict::Yes
            && matches!(self.convergent(), Verdict::No(_));
        let own = if self.has_one_primary() {
            "that of the primary"
        } else {
            "the version_order of the first line"
        };
        is_other.then(|| format!("The order that explains what was returned is not {own}. By that one, a session read something older than what it knew."))
    }

    /// A note for a broken session guarantee, if `causal` is kept.
    fn own_orders(&self) -> Option<String> {
        let is_causal = self.asked().contains(&Consistency::Causal)
            && self
                .history()
                .operations
                .iter()
                .any(Operation::is_observation)
            && *self.searches().causal() == Verdict::Yes;
        is_causal.then(|| "This promise takes one order of the writes for all sessions. Causal lets each session have an order of its own.".to_owned())
    }
}

/// A note for a proof in which a session overlaps with itself.
fn overlap(history: &History, lines: &[u32]) -> Option<String> {
    let is_included = |operation: &&Operation| lines.binary_search(&operation.line).is_ok();
    let proof: Vec<Operation> = history
        .operations
        .iter()
        .filter(is_included)
        .copied()
        .collect();
    let (first, second) = overlapping(&proof)?;
    Some(format!(
        "Line {} was invoked before line {} of the same session had returned. This verdict still takes a session's operations in the order of invoke. Linearizable lets those that overlap take effect in either order. If the session is a pool of connections, give each connection a session of its own.",
        second.line, first.line
    ))
}

/// An operation that returned a value which is not the initial one, before any write of that value had begun. Another
/// initial value may explain it.
#[derive(Debug)]
pub(super) struct Unwritten {
    operation: Operation,
    is_written_later: bool,
}

/// Finds all such operations, sorted by line.
fn unwritten(history: &History) -> Vec<Unwritten> {
    // A swap that writes what it found brings no new value.
    let is_new = |op: &&Operation| op.wrote().is_some() && op.wrote() != op.saw();
    let mut writes: Vec<&Operation> = history.operations.iter().filter(is_new).collect();
    writes.sort_unstable_by_key(|write| (write.key, write.wrote(), write.begins));
    let unwritten = |operation: &Operation| {
        let (key, seen, ends) = (operation.key, operation.saw()?, operation.ends?);
        if history.initial[key.0 as usize] == seen || history.unused.form.grows(key) {
            return None;
        }
        let first = writes.partition_point(|write| (write.key, write.wrote()) < (key, Some(seen)));
        let count = writes[first..]
            .partition_point(|write| (write.key, write.wrote()) == (key, Some(seen)));
        let of_value = &writes[first..first + count];
        // Without times, only the order within a session is known.
        let is_elsewhere = |write: &&Operation| write.session != operation.session;
        let has_begun = of_value.first().is_some_and(|write| write.begins <= ends)
            || (!history.has_times() && of_value.iter().any(is_elsewhere));
        (!has_begun).then_some(Unwritten {
            operation: *operation,
            is_written_later: !of_value.is_empty(),
        })
    };
    let mut all: Vec<Unwritten> = history.operations.iter().filter_map(unwritten).collect();
    all.sort_unstable_by_key(|read| read.operation.line);
    all
}
