//! A report for callers that have a promise's name as a text, such as a user's input.
//!
//! A *promise* is a consistency model, such as linearizability.

use super::{Assessment, Consistency, Report, Verdict};

/// The names of the promises, in the order of [`Consistency::ALL`].
pub const PROMISES: &[&str] = &[
    "linearizable",
    "sequential",
    "causal",
    "causal_convergent",
    "read_your_writes",
    "monotonic_reads",
    "monotonic_writes",
    "writes_follow_reads",
];

/// These methods take one of the [`PROMISES`], and give nothing for any other name. In code, prefer [`Report::on`].
impl Report {
    /// The verdicts that were asked for and their names, in the order of the report.
    pub fn verdicts(&self) -> impl Iterator<Item = (&'static str, &Verdict)> {
        self.assessments()
            .map(|assessment| (assessment.promise.name(), assessment.verdict()))
    }

    /// See [`Assessment::verdict`].
    pub fn verdict(&self, name: &str) -> Option<&Verdict> {
        Some(self.named(name)?.verdict())
    }

    /// See [`Assessment::is_untested`].
    pub fn is_untested(&self, name: &str) -> bool {
        self.named(name)
            .is_some_and(|assessment| assessment.is_untested())
    }

    /// See [`Assessment::shown`].
    pub fn shown(&self, name: &str) -> &[u32] {
        self.named(name)
            .map_or(&[], |assessment| assessment.shown())
    }

    /// See [`Assessment::reason`].
    pub fn reason(&self, name: &str) -> Option<&'static str> {
        self.named(name)?.reason()
    }

    /// See [`Assessment::initial`].
    pub fn initial(&self, name: &str) -> Option<&str> {
        self.named(name)?.initial()
    }

    /// See [`Assessment::note`].
    pub fn note(&self, name: &str) -> Option<String> {
        self.named(name)?.note()
    }

    fn named(&self, name: &str) -> Option<Assessment<'_>> {
        Some(self.on(Consistency::named(name)?))
    }
}
