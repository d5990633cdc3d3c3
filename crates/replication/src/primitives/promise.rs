//! The list of all promises (the consistency guarantees that a run checks), and the enum [`Promise`] that is generated from it.

use serde::{Deserialize, Serialize};

/// Passes the list of all promises, in display order, to the macro `$callback`. A new promise goes at the end.
///
/// Each line is `name: Type`. `name` is the promise's name in scenario files, and also its module in `promise/monitors`. `Type` names
/// both its variant of `Promise` and its monitor, which checks it.
macro_rules! with_promises {
    ($callback:ident) => {
        $callback! {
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

macro_rules! promise_enum {
    ($($name:ident: $Monitor:ident,)*) => {
        /// A consistency guarantee. [`meaning`](Self::meaning) says what each one promises.
        ///
        /// Every run judges the [standard](Self::STANDARD) ones. It judges another only if its scenario names it in `watch`.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(rename_all = "snake_case")]
        #[non_exhaustive]
        pub enum Promise {
            $(#[doc = concat!("`", stringify!($name), "`")] $Monitor,)*
        }

        const NAMES: &[&str] = &[$(stringify!($name),)*];

        impl Promise {
            /// All promises, in display order.
            pub const ALL: [Promise; Promise::COUNT] = [$(Promise::$Monitor,)*];
        }
    };
}
with_promises!(promise_enum);

impl Promise {
    /// How many promises there are. Each has a [`number`](Self::number) below this.
    pub const COUNT: usize = NAMES.len();

    /// The promises that every run judges: the first twelve of the list. Surveys (statistics over many seeds) take only these.
    pub const STANDARD: [Promise; 12] = *Promise::ALL.first_chunk().expect("they come first");

    /// [`Promise::ALL`] as an iterator.
    pub fn all() -> impl Iterator<Item = Promise> + Clone {
        Promise::ALL.into_iter()
    }

    /// Returns the index in [`Promise::ALL`].
    pub const fn number(self) -> usize {
        self as usize
    }

    /// Returns the name used in scenario files.
    pub fn name(self) -> &'static str {
        NAMES[self.number()]
    }

    /// The promise of this name.
    pub fn named(name: &str) -> Option<Promise> {
        Promise::all().find(|promise| promise.name() == name)
    }

    /// Whether it is one of [`Promise::STANDARD`].
    pub const fn is_standard(self) -> bool {
        self.number() < Promise::STANDARD.len()
    }
}
