//! What a search looks for.

use super::Sought;
use crate::promise::PromiseId;

/// What a search looks for: a run that breaks a promise, or two leaders. Make one from a [`PromiseId`], a
/// [`Promise`](crate::promise::Promise) or a [`Sought`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchTarget(pub(super) TargetKind);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TargetKind {
    Broken(PromiseId),
    TwoLeaders,
    /// No state ends such a search: see [`OutcomeSearch`](super::OutcomeSearch).
    Results,
}

impl SearchTarget {
    /// The promise that a run has to break, if it is about one.
    pub fn promise(self) -> Option<PromiseId> {
        match self.0 {
            TargetKind::Broken(promise) => Some(promise),
            TargetKind::TwoLeaders | TargetKind::Results => None,
        }
    }
}

impl From<PromiseId> for SearchTarget {
    fn from(promise: PromiseId) -> Self {
        SearchTarget(TargetKind::Broken(promise))
    }
}

impl<T: Into<Sought>> From<T> for SearchTarget {
    fn from(target: T) -> Self {
        SearchTarget(match target.into() {
            Sought::Broken(promise) => TargetKind::Broken(promise.into()),
            Sought::TwoLeaders => TargetKind::TwoLeaders,
        })
    }
}
