//! What a search of the model checker looks for. A *promise* is a consistency guarantee.

use crate::promise::Promise;

/// What a search looks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchTarget {
    /// A run that breaks a promise.
    Broken(Promise),
    /// A state in which two replicas lead, and the leases of both allow them to acknowledge writes. Leases should prevent this.
    /// No promise is broken until both do acknowledge.
    TwoLeaders,
    /// All possible results. No state is a goal, so the search visits them all: see [`OutcomeSearch`](super::OutcomeSearch).
    #[doc(hidden)]
    Results,
}

impl SearchTarget {
    /// The promise that a run has to break, if it is about one.
    pub fn promise(self) -> Option<Promise> {
        match self {
            SearchTarget::Broken(promise) => Some(promise),
            SearchTarget::TwoLeaders | SearchTarget::Results => None,
        }
    }
}

impl From<Promise> for SearchTarget {
    fn from(promise: Promise) -> Self {
        SearchTarget::Broken(promise)
    }
}
