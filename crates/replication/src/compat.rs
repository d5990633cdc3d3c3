//! Paths and names of released versions, for the programs that use them.
//!
//! Each module here is glob-imported at the path that it is named after. Our own code uses the new names.

pub(crate) mod root {
    pub use crate::primitives as ground;
    pub use crate::primitives::{ids, ordered};
}

pub(crate) mod primitives {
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
    pub use crate::primitives::rng::{
        ClientChoice as Choice, DrawAddress as Address, Rng as Chance,
    };
}

pub(crate) mod engine {
    pub use crate::engine::quiescence as rest;
    pub use crate::faults;
    pub use crate::primitives::{delay, rng as chance, time};
    pub use crate::run::session;
}

pub(crate) mod engine_backups {
    pub use crate::engine::backups::BackupStore as Backups;
}

pub(crate) mod engine_quiescence {
    pub use crate::engine::quiescence::QuiescenceDetector as Rest;
}

pub(crate) mod explore {
    pub use crate::explore::FaultBounds as Faults;

    /// Calls the work with each number below the first one. A search no longer uses it.
    pub type Threads = fn(usize, &(dyn Fn(usize) + Sync));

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
    pub use crate::fixes::{AttemptOutcome as Outcome, FixEffect as Effect, FixSearch as Search};
}

pub(crate) mod measure {
    pub use crate::facts::stranded;
}

pub(crate) mod promise {
    pub use crate::promise::RecordFilter as Heard;
    pub use crate::promise::explain::words;
    pub use crate::promise::monitors::linearizable;
}

pub(crate) mod protocol_multi_leader_disk {
    pub use crate::protocol::multi_leader::disk::{DiskChange as Change, PendingAnswer as Then};
}

pub(crate) mod protocol_multi_leader_state {
    pub use crate::protocol::multi_leader::state::UpdateEffect as Taken;
}

pub(crate) mod protocol_multi_leader_wire {
    pub use crate::protocol::multi_leader::wire::Incarnation as Stream;
}

pub(crate) mod protocol_single_leader {
    pub use crate::protocol::single_leader::total_order as one_order;
}

pub(crate) mod scenario {
    pub use crate::scenario::{ClientOperation as Deed, QuorumScope as Among};

    /// The message of [`warning::of_text`](crate::warning::of_text).
    pub fn thousands(text: &str) -> Option<String> {
        crate::warning::of_text(text).map(|warning| warning.message)
    }
}

pub(crate) mod survey {
    pub use crate::survey::{
        PromiseStats as Fared, Proportion as Share, StaleReads as Seen, StalenessPoint as Point,
        WarmUp as Settling,
    };
}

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

impl crate::primitives::delay::Delay {
    /// The earlier name of [`at_slowness`](Self::at_slowness).
    pub fn in_weather(&self, slowness: f64) -> u64 {
        self.at_slowness(slowness)
    }
}

impl crate::survey::Staleness {
    /// The earlier name of [`comparable_point`](Self::comparable_point).
    pub fn told(
        &self,
        beside: &[&crate::survey::Staleness],
    ) -> Option<crate::survey::StalenessPoint> {
        self.comparable_point(beside)
    }
}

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
