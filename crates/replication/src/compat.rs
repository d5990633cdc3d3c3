//! Paths and names of released versions, for the programs that use them.
//!
//! Each module here is glob-imported at the path that it is named after. Our own code uses the new names,
//! and the documentation shows only those.

use std::sync::Arc;

use crate::protocol::multi_leader::wire::{Counts, Update};

pub(crate) mod root {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::primitives as ground;
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::primitives::{ids, ordered};
}

pub(crate) mod primitives {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::primitives::{jitter as weather, rng as chance};

    /// No code of the core loads late any more.
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub mod late {
        use std::sync::OnceLock;

        /// A value that is set once.
        #[derive(Debug, Default)]
        pub struct Late<T>(OnceLock<T>);

        impl<T> Late<T> {
            /// It has no value yet.
            pub const fn new() -> Self {
                Late(OnceLock::new())
            }

            /// Stores the value. Later calls change nothing.
            pub fn set(&self, value: T) {
                self.0.get_or_init(|| value);
            }

            /// Calls `arrive`, which may set the value, and returns the value.
            pub fn get(&self, arrive: impl FnOnce()) -> Option<&T> {
                arrive();
                self.0.get()
            }
        }
    }
}

pub(crate) mod run {
    /// No code of the core loads late any more.
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub mod later {
        /// Does nothing.
        pub fn arrive() {}
    }
}

pub(crate) mod primitives_rng {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::primitives::rng::{
        ClientChoice as Choice, DrawAddress as Address, Rng as Chance,
    };
}

pub(crate) mod engine {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::engine::quiescence as rest;
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::faults;
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::primitives::{delay, rng as chance, time};
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::run::session;
}

pub(crate) mod engine_backups {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::engine::backups::BackupStore as Backups;
}

pub(crate) mod engine_quiescence {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::engine::quiescence::QuiescenceDetector as Rest;
}

pub(crate) mod explore {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::explore::FaultBounds as Faults;

    /// Calls the work with each number below the first one. A search no longer uses it.
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub type Threads = fn(usize, &(dyn Fn(usize) + Sync));

    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    impl crate::explore::Search {
        /// The same as [`advance`](Self::advance). A search uses one thread, because more were hardly faster.
        pub fn advance_on(
            &mut self,
            _cores: usize,
            _threads: Threads,
            states: u32,
        ) -> crate::explore::Progress {
            self.advance(states)
        }
    }
}

pub(crate) mod fixes {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::fixes::{
        AttemptOutcome as Outcome, FixEffect as Effect, FixSearch as Search, TaskResult as Given,
    };

    use std::sync::Arc;

    use crate::fixes::schedule::{Budget, Trials};
    use crate::fixes::{Sample, Task, Timing};
    use crate::promise::{Causes, PromiseId};
    use crate::scenario::Scenario;

    /// The trials of a changed story with other timings.
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub struct Retimed(Trials);

    impl Retimed {
        /// `changed` is `story` with a fix, and `sample` has its runs with the story's own times.
        pub fn new(story: &Scenario, changed: &Arc<Scenario>, sample: &Sample) -> Self {
            let mut trials = Trials::new(story, changed, Budget::SEARCH);
            trials.take(sample.clone());
            Retimed(trials)
        }

        /// What to run next; `None` if all timings were tried, or if one has broken the promise.
        pub fn next_task(&mut self, promise: PromiseId) -> Option<Task> {
            let mut budget = Budget::SEARCH;
            budget.seeds = 0;
            self.0
                .next_task(budget, usize::MAX)
                .filter(|_| self.broken(promise).is_none())
        }

        /// Takes the results of the last task.
        pub fn take(&mut self, sample: Sample) {
            self.0.take(sample);
        }

        /// A timing with which the incident happens again, and a seed that shows it.
        pub fn broken(&self, promise: PromiseId) -> Option<(Timing, u64)> {
            let (timing, _, seed) = self.0.recurrence(Some(promise), Some(Causes::NONE))?;
            Some((timing, seed))
        }
    }
}

pub(crate) mod measure {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::facts::stranded;
}

pub(crate) mod promise {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::promise::RecordFilter as Heard;
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::promise::explain::words;
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::promise::monitors::linearizable;
}

pub(crate) mod protocol_multi_leader_disk {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::protocol::multi_leader::disk::{DiskChange as Change, PendingAnswer as Then};
}

pub(crate) mod protocol_multi_leader_state {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::protocol::multi_leader::state::UpdateEffect as Taken;
}

pub(crate) mod protocol_multi_leader_wire {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::protocol::multi_leader::wire::Incarnation as Stream;
}

pub(crate) mod protocol_single_leader {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::protocol::single_leader::total_order as one_order;
}

pub(crate) mod scenario {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::scenario::{ClientOperation as Deed, QuorumScope as Among};

    /// The message of [`warning::of_text`](crate::warning::of_text).
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub fn thousands(text: &str) -> Option<String> {
        crate::warning::of_text(text).map(|warning| warning.message)
    }
}

pub(crate) mod survey {
    #[cfg_attr(not(feature = "internals"), doc(hidden))]
    pub use crate::survey::{
        PromiseStats as Fared, Proportion as Share, StaleReads as Seen, StalenessPoint as Point,
        WarmUp as Settling,
    };
}

#[cfg_attr(not(feature = "internals"), doc(hidden))]
impl crate::primitives::rng::Rng {
    /// The earlier name of [`slowness`](Self::slowness).
    pub fn weather(
        &mut self,
        place: crate::primitives::rng::DrawAddress,
        at: crate::primitives::time::SimTime,
        changes_us: u64,
    ) -> f64 {
        self.slowness(place, at, changes_us)
    }
}

#[cfg_attr(not(feature = "internals"), doc(hidden))]
impl crate::primitives::delay::Delay {
    /// The earlier name of [`at_slowness`](Self::at_slowness).
    pub fn in_weather(&self, slowness: f64) -> u64 {
        self.at_slowness(slowness)
    }
}

#[cfg_attr(not(feature = "internals"), doc(hidden))]
impl crate::survey::Staleness {
    /// The earlier name of [`comparable_point`](Self::comparable_point).
    pub fn told(
        &self,
        beside: &[&crate::survey::Staleness],
    ) -> Option<crate::survey::StalenessPoint> {
        self.comparable_point(beside)
    }
}

#[cfg_attr(not(feature = "internals"), doc(hidden))]
impl crate::engine::quiescence::QuiescenceDetector {
    /// The earlier name of [`set_settle_time`](Self::set_settle_time).
    pub fn takes(&mut self, settle_us: u64) {
        self.set_settle_time(settle_us);
    }

    /// The earlier name of [`on_record`](Self::on_record).
    pub fn hear(&mut self, at: crate::primitives::time::SimTime, kind: &crate::trace::Kind) {
        self.on_record(at, kind);
    }

    /// The earlier name of [`mark_in_flight`](Self::mark_in_flight).
    pub fn is_under_way(
        &mut self,
        message: crate::trace::MessageKind,
        until: crate::primitives::time::SimTime,
    ) {
        self.mark_in_flight(message, until);
    }

    /// The earlier name of [`mark_activity`](Self::mark_activity).
    pub fn stir(&mut self, at: crate::primitives::time::SimTime) {
        self.mark_activity(at);
    }

    /// The earlier name of [`mark_reported`](Self::mark_reported).
    pub fn tell(
        &mut self,
        now: crate::primitives::time::SimTime,
    ) -> crate::primitives::time::SimTime {
        self.mark_reported(now)
    }
}

#[cfg_attr(not(feature = "internals"), doc(hidden))]
impl crate::protocol::multi_leader::peers::Peer {
    /// The earlier name of [`pending_nonce`](Self::pending_nonce).
    pub fn question(&self) -> Option<i64> {
        self.pending_nonce()
    }

    /// The earlier name of [`begin_resync`](Self::begin_resync).
    pub fn ask(&mut self, nonce: i64) {
        self.begin_resync(nonce);
    }

    /// The earlier name of [`observe_incarnation`](Self::observe_incarnation).
    pub fn is_new(&mut self, incarnation: i64) -> bool {
        self.observe_incarnation(incarnation)
    }

    /// The earlier name of [`record_sent`](Self::record_sent).
    pub fn has_sent(&mut self, updates: &[Arc<Update>]) {
        self.record_sent(updates);
    }

    /// The earlier name of [`record_ack`](Self::record_ack).
    pub fn has_said(&mut self, counts: &Counts) {
        self.record_ack(counts);
    }

    /// The earlier name of [`finish_resync`](Self::finish_resync).
    pub fn has_answered(&mut self, nonce: i64, counts: &Counts) -> bool {
        self.finish_resync(nonce, counts)
    }
}
