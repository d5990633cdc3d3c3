//! The consistency models (*promises*) that a history is judged by.

/// A consistency model. [`Report`](crate::Report) has a field for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Consistency {
    /// See [`Report::linearizable`](crate::Report::linearizable).
    Linearizable,
    /// See [`Report::sequential`](crate::Report::sequential).
    Sequential,
    /// See [`Report::causal`](crate::Report::causal).
    Causal,
    /// See [`Report::causal_convergent`](crate::Report::causal_convergent).
    CausalConvergent,
    /// See [`Report::read_your_writes`](crate::Report::read_your_writes).
    ReadYourWrites,
    /// See [`Report::monotonic_reads`](crate::Report::monotonic_reads).
    MonotonicReads,
    /// See [`Report::monotonic_writes`](crate::Report::monotonic_writes).
    MonotonicWrites,
    /// See [`Report::writes_follow_reads`](crate::Report::writes_follow_reads).
    WritesFollowReads,
}

impl Consistency {
    /// All models, in the order of a report.
    pub const ALL: &[Consistency] = &[
        Consistency::Linearizable,
        Consistency::Sequential,
        Consistency::Causal,
        Consistency::CausalConvergent,
        Consistency::ReadYourWrites,
        Consistency::MonotonicReads,
        Consistency::MonotonicWrites,
        Consistency::WritesFollowReads,
    ];

    /// The model's name in reports, such as `read_your_writes`.
    pub fn name(self) -> &'static str {
        super::PROMISES[self as usize]
    }

    /// The model with this name.
    pub fn named(name: &str) -> Option<Consistency> {
        Self::ALL.iter().copied().find(|model| model.name() == name)
    }

    /// Whether this is one of the four session guarantees of Terry et al. The others ask for an order of all operations.
    pub(super) fn is_session_guarantee(self) -> bool {
        // They are the last four variants.
        self as usize >= Consistency::ReadYourWrites as usize
    }
}
