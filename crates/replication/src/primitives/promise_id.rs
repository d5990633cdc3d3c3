//! The list of all promises, and the type that names one of them.

use serde::{Serialize, Serializer};

use crate::primitives::names::Promise;

/// Calls a macro with all promises, in the order of the screen. A new promise goes at the end.
///
/// Each line has the promise's name in files, which is also its module in `promise/monitors`, and its monitor.
macro_rules! with_promises {
    ($then:ident) => {
        $then! {
            read_your_writes: ReadYourWrites,
            monotonic_reads: MonotonicReads,
            monotonic_writes: MonotonicWrites,
            writes_follow_reads: WritesFollowReads,
            consistent_prefix: ConsistentPrefix,
            causal: Causal,
            linearizable: Linearizable,
            bounded_staleness: BoundedStaleness,
            no_acked_write_lost: NoAckedWriteLost,
            no_silent_overwrite: NoSilentOverwrite,
            one_leader_at_a_time: OneLeaderAtATime,
            convergence: Convergence,
            at_most_once: AtMostOnce,
            no_stale_refill: NoStaleRefill,
            writes_resume: WritesResume,
            sequential: Sequential,
        }
    };
}
pub(crate) use with_promises;

macro_rules! promise_id {
    ($($name:ident: $Monitor:ident,)*) => {
        /// Any promise. Unlike [`Promise`], this type can grow.
        ///
        /// Every run judges the twelve of [`Promise`]. It judges another one only if its scenario names it in `watch`.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[non_exhaustive]
        pub enum PromiseId {
            $(#[doc = concat!("`", stringify!($name), "`")] $Monitor,)*
        }

        const NAMES: &[&str] = &[$(stringify!($name),)*];
        const IDS: &[PromiseId] = &[$(PromiseId::$Monitor,)*];
    };
}
with_promises!(promise_id);

impl PromiseId {
    /// How many promises there are. Each has a [`number`](Self::number) below this.
    pub const COUNT: usize = IDS.len();

    /// All promises, in the order of the screen.
    pub const ALL: &[PromiseId] = IDS;

    /// The same as an iterator.
    pub fn all() -> impl Iterator<Item = PromiseId> + Clone {
        IDS.iter().copied()
    }

    /// Its place in [`PromiseId::ALL`].
    pub const fn number(self) -> usize {
        self as usize
    }

    /// Its name in files.
    pub fn name(self) -> &'static str {
        NAMES[self.number()]
    }

    /// The promise of this name.
    pub fn named(name: &str) -> Option<PromiseId> {
        PromiseId::all().find(|promise| promise.name() == name)
    }

    /// The same promise, if it is one of the twelve that every run judges. Surveys take only these.
    pub fn standard(self) -> Option<Promise> {
        Promise::ALL.get(self.number()).copied()
    }
}

impl From<Promise> for PromiseId {
    fn from(promise: Promise) -> Self {
        IDS[promise as usize]
    }
}

impl PartialEq<Promise> for PromiseId {
    fn eq(&self, other: &Promise) -> bool {
        self.number() == *other as usize
    }
}

impl Serialize for PromiseId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_list_begins_with_the_standard_promises() {
        for promise in Promise::ALL {
            let id = PromiseId::from(promise);
            assert_eq!(json!(id), json!(promise));
            assert_eq!(id.standard(), Some(promise));
        }
    }
}
