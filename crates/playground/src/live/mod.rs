//! Live traffic: Alice asks numbered questions and reloads, Bob answers them, and Carol keeps reloading.
//!
//! Nothing is staged: no message is delayed and no read is routed. The traffic is a sequence of rounds with consecutive
//! seeds. Each begins with a warm-up that is not played, so the picture is never empty.
//!
//! There is a *card* for each promise of [`run_index::PICTURED`]: read-your-writes, monotonic reads and consistent prefix. One of them is
//! *chosen*: the picture, the headline and the table of modes are about that. A *lane* is the index of one of these, after the URL
//! parameter `lanes` that lists the cards. A read is *stale* if it misses a write that was acknowledged before it began, whoever
//! wrote that.

mod caption;
mod cards;
mod chart;
mod headline;
mod outlook;
mod promise_caption;
mod rates;
mod requests;
mod summary;
mod tolerance;

use replication::primitives::time::SimTime;
use replication::promise::Promise;
use run_index::READ_PROMISES;
use scene::traffic::SPAN_US;

use crate::Playground;

pub use caption::caption;
pub use cards::cards;
pub use chart::{ChartDrawing, Measure, RateChart};
pub use headline::Headline;
pub use outlook::{Breaks, Outlook};
pub(crate) use promise_caption::quorums_overlap;
pub(crate) use rates::next_seeds;
pub use rates::{LiveRates, SEEDS};
pub use requests::{Request, RequestResult, Requests};
pub use summary::Finding;
pub use tolerance::Tolerance;

/// Where playback of a round begins.
pub const WARM_UP: SimTime = SimTime(10_000_000);
/// A round is made longer while the system recovers from an injection, but only up to this.
pub const ROUND_MS_MAX: u64 = 120_000;
/// The left edge of a round's first picture.
pub const FIRST_IN_SIGHT: SimTime = SimTime(WARM_UP.0 - SPAN_US);
/// When faults strike in the rounds that are measured. A usual failover is over before the warm-up is.
pub(crate) const EARLIER_FAULTS_MS: u64 = 3_000;
/// When the faults of the last round strike again. Until then, the caption says that the round is new.
pub(crate) const REPEATED_FAULTS: SimTime = SimTime(WARM_UP.0 + 1_200_000);

/// The index of a promise in [`PICTURED`].
///
/// # Panics
/// If it has no card.
pub fn lane_of(promise: Promise) -> usize {
    let lane = READ_PROMISES.iter().position(|other| *other == promise);
    lane.expect("the promise has a card")
}

impl Playground {
    /// The round of live traffic after this one: it has the next seed, and the faults that are not repaired strike again in sight.
    #[must_use]
    pub fn next_round(&self) -> Self {
        let mut next = self.with_lasting_faults();
        next.seed = (self.seed + 1) % replication::scenario::limits::INTEGER_MAX;
        for injection in &mut next.injections {
            injection.from_ms = REPEATED_FAULTS.0 / 1000;
        }
        for fault in &mut next.actions {
            fault.when = Some(self.during_main_write(REPEATED_FAULTS.0));
        }
        next
    }

    /// Whether a situation or a fault of the visitor's own is still in force.
    pub fn has_lasting_fault(&self) -> bool {
        self.with_lasting_faults() != self.fault_free_traffic()
    }

    /// Whether the same faults are still in force in both.
    pub fn has_lasting_faults_of(&self, other: &Self) -> bool {
        let [own, other] = [self, other].map(Self::with_lasting_faults);
        (own.injections, own.actions) == (other.injections, other.actions)
    }

    /// The same traffic without any fault.
    pub(crate) fn fault_free_traffic(&self) -> Self {
        Playground {
            injections: Vec::new(),
            ..self.without_actions()
        }
    }
}
