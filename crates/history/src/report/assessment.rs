//! What a report says about one promise.

use super::{Consistency, Content, Report, Verdict};
use crate::check::linearizable::PROOF_MAX;

/// The verdict on one promise, and what explains it. [`Report::on`] gives it.
#[derive(Clone, Copy, Debug)]
pub struct Assessment<'a> {
    pub(super) report: &'a Report,
    pub(super) promise: Consistency,
}

impl<'a> Assessment<'a> {
    /// The promise that it is about.
    pub fn promise(&self) -> Consistency {
        self.promise
    }

    /// Whether the promise is kept.
    pub fn verdict(&self) -> &'a Verdict {
        match self.promise {
            Consistency::Linearizable => &self.report.linearizable,
            Consistency::Sequential => &self.report.sequential,
            Consistency::Causal => &self.report.causal,
            Consistency::CausalConvergent => &self.report.causal_convergent,
            Consistency::ReadYourWrites => &self.report.read_your_writes,
            Consistency::MonotonicReads => &self.report.monotonic_reads,
            Consistency::MonotonicWrites => &self.report.monotonic_writes,
            Consistency::WritesFollowReads => &self.report.writes_follow_reads,
        }
    }

    /// Whether nothing in the history tests the promise, so that it is unknown.
    pub fn is_untested(&self) -> bool {
        self.report.untested.contains(&self.promise)
    }

    /// The lines to show of a proof: the last ten. There it shows that nothing fits.
    pub fn shown(&self) -> &'a [u32] {
        let lines = self.verdict().lines();
        lines.map_or(&[], |lines| &lines[lines.len().saturating_sub(PROOF_MAX)..])
    }

    /// Why the promise is unknown, in a sentence or two; `None` if it is kept or broken.
    pub fn reason(&self) -> Option<&'static str> {
        match self.verdict() {
            Verdict::Yes | Verdict::No(_) => None,
            Verdict::Unknown if !self.is_untested() => Some(match self.promise {
                promise if !promise.is_session_guarantee() => {
                    "This took too much work: the search was given up before it had an answer."
                }
                _ if self.report.has_one_primary => {
                    "Even the times of the writes do not settle this. Often a read does not show which write it saw: give each write a value of its own."
                }
                _ => {
                    "The history does not settle this. Often it does not say which of two writes is newer: add a version_order in its first line. That needs JSON Lines. If one primary takes all writes, the command’s --one-primary can help too."
                }
            }),
            Verdict::Unknown => Some(match (self.report.content, self.promise) {
                (Content::Nothing, _) => "The history has no operations.",
                (Content::OnlyFailures, _) => "All operations failed and were left out.",
                (Content::OnlyUnansweredReads, _) => {
                    "The history has only reads of unknown outcome, and they say nothing."
                }
                _ if !self.promise.is_session_guarantee() => {
                    "Nothing tested this: no read and no cas returned."
                }
                (_, Consistency::ReadYourWrites) => {
                    "Nothing tested this: no session read a key after its own write to it had returned."
                }
                (_, Consistency::MonotonicReads) => {
                    "Nothing tested this: no session read a key twice."
                }
                (_, Consistency::MonotonicWrites) => {
                    "Nothing tested this: no session wrote a key twice where a read or a version_order shows the order, and nobody looked for its earlier write after seeing a later one."
                }
                _ => {
                    "Nothing tested this: no session wrote a key after it had read it, and nobody looked for what a writer had read after seeing its write."
                }
            }),
        }
    }

    /// The `initial` that a file needs if it has only the lines that prove the verdict, as JSON. `None` if the first
    /// line of the whole file is right for them, too.
    pub fn initial(&self) -> Option<&'a str> {
        let (_, said) = self
            .report
            .proved
            .iter()
            .find(|(of, _)| *of == self.promise)?;
        said.initial.as_deref()
    }

    /// What may explain the verdict: a value that nobody wrote, a session that overlaps with itself, or what was true
    /// before the lines that prove it.
    pub fn note(&self) -> Option<String> {
        let returned = self
            .report
            .returned
            .iter()
            .find(|(of, _)| *of == self.promise);
        let returned = returned.map(|(_, sentences)| sentences.clone());
        let all: Vec<String> = self.explanation().into_iter().chain(returned).collect();
        (!all.is_empty()).then(|| all.join(" "))
    }

    fn explanation(&self) -> Option<String> {
        let verdict = self.verdict();
        if let (Some((line, sentences)), Verdict::No(lines)) = (&self.report.unwritten, verdict)
            && lines.contains(line)
        {
            return Some(sentences.clone());
        }
        if let Some((_, said)) = self
            .report
            .proved
            .iter()
            .find(|(of, _)| *of == self.promise)
        {
            return Some(said.sentences.clone());
        }
        if self.report.is_by_another_order
            && self.report.sequential == Verdict::Yes
            && *verdict == Verdict::Yes
            && !self.promise.is_session_guarantee()
        {
            if self.report.has_one_primary {
                return Some("The order that explains what was returned is not that of the primary. By that one, a session read something older than what it knew.".to_owned());
            }
            return Some(
                "The order that explains what was returned is not the version_order of the first line. By that one, a session read something older than what it knew.".to_owned(),
            );
        }
        if self.report.causal == Verdict::Yes
            && verdict.lines().is_some()
            && self.promise.is_session_guarantee()
        {
            return Some("This promise takes one order of the writes for all sessions. Causal lets each session have an order of its own.".to_owned());
        }
        let (_, (first, second)) = self
            .report
            .overlaps
            .iter()
            .find(|(of, _)| *of == self.promise)?;
        Some(format!(
            "Line {second} was invoked before line {first} of the same session had returned. This verdict still takes a session's operations in the order of invoke. Linearizable lets those that overlap take effect in either order. If the session is a pool of connections, give each connection a session of its own."
        ))
    }
}
