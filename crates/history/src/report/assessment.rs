//! What a report says about one promise.
//!
//! A *promise* is a consistency model, such as linearizability. If it is broken, the verdict has a *proof*: the numbers
//! of a few lines of the history's file whose operations no order explains.

use super::{Consistency, Entry, Report, Verdict};
use crate::check::linearizable::PROOF_MAX;

/// The verdict on one promise, and what explains it. [`Report::on`] gives it.
#[derive(Clone, Copy, Debug)]
pub struct Assessment<'a> {
    pub(super) report: &'a Report,
    pub(super) promise: Consistency,
}

impl<'a> Assessment<'a> {
    /// The promise that is assessed.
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
        self.entry().is_some_and(|entry| entry.is_untested)
    }

    /// The lines to show of a proof: the last ten. The contradiction shows at the end.
    pub fn shown(&self) -> &'a [u32] {
        let lines = self.verdict().lines();
        lines.map_or(&[], |lines| &lines[lines.len().saturating_sub(PROOF_MAX)..])
    }

    /// For a `yes` to `linearizable` or `sequential`: the lines in an order that proves it. An operation of unknown outcome is
    /// missing if it never took effect in that order.
    pub fn order(&self) -> Option<&'a [u32]> {
        self.entry()?.order.as_deref()
    }

    /// Why the promise is unknown, in a sentence or two; `None` if it is kept or broken.
    pub fn reason(&self) -> Option<&'static str> {
        self.entry()
            .map_or(Some("Nobody asked for this verdict."), |entry| entry.reason)
    }

    /// Whether the promise is unknown because its search was given up. A larger [`Budget`](crate::Budget) may settle it.
    pub fn is_given_up(&self) -> bool {
        self.reason() == Some(super::notes::GIVEN_UP)
    }

    /// The initial values of the keys, as JSON, with which the proof's lines alone are a violation. `None` if the initial values
    /// of the whole file are right for that, too.
    pub fn initial(&self) -> Option<&'a str> {
        self.entry()?.initial.as_deref()
    }

    /// What may explain the verdict: a value that nobody wrote, a session that overlaps with itself, or what was true
    /// before the lines that prove it.
    pub fn note(&self) -> Option<String> {
        self.entry()?.note.clone()
    }

    /// The report's details on this promise; `None` if it was not asked for.
    pub(super) fn entry(&self) -> Option<&'a Entry> {
        self.report
            .entries
            .iter()
            .find(|entry| entry.promise == self.promise)
    }
}
