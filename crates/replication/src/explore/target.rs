//! What a search looks for.

use super::Sought;
use crate::promise::PromiseId;

/// What a search looks for: a run that breaks a promise, or two leaders. Make one from a [`PromiseId`], a
/// [`Promise`](crate::promise::Promise) or a [`Sought`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Target(pub(super) Aim);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Aim {
    Broken(PromiseId),
    TwoLeaders,
    /// No state ends such a search: see [`Outcomes`](super::Outcomes).
    Results,
}

impl Target {
    /// The promise that a run has to break, if it is about one.
    pub fn promise(self) -> Option<PromiseId> {
        match self.0 {
            Aim::Broken(promise) => Some(promise),
            Aim::TwoLeaders | Aim::Results => None,
        }
    }
}

impl From<PromiseId> for Target {
    fn from(promise: PromiseId) -> Self {
        Target(Aim::Broken(promise))
    }
}

impl<T: Into<Sought>> From<T> for Target {
    fn from(sought: T) -> Self {
        Target(match sought.into() {
            Sought::Broken(promise) => Aim::Broken(promise.into()),
            Sought::TwoLeaders => Aim::TwoLeaders,
        })
    }
}
