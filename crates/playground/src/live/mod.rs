//! Live traffic: Alice asks numbered questions and reloads, Bob answers them, and Carol keeps reloading.
//!
//! No message is delayed and no read is routed on purpose. The traffic is a sequence of *rounds*, scenarios with consecutive
//! seeds. Each begins with a warm-up that is not played, so the picture is never empty.
//!
//! There is a *card* for each *promise* (consistency guarantee) of [`READ_PROMISES`]: read-your-writes, monotonic reads and
//! consistent prefix. One of them is *chosen*: the picture, the headline and the table of modes are about that. A *lane* is an
//! index into that list, named after the URL parameter `lanes`. A read is *stale* if it misses anybody's write that was
//! acknowledged before the read began.
//!
//! Faults are *injections* of a ready-made situation, or the user's own *actions*. A fault is *lasting* if it is not repaired.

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

use replication::promise::Promise;
use run_index::READ_PROMISES;

use crate::Playground;
use crate::live_times::FAULTS_REPEAT_AT;
pub use crate::live_times::{FIRST_VISIBLE, ROUND_MS_MAX, WARM_UP};

pub use caption::caption;
pub use cards::cards;
pub use chart::{ChartDrawing, Measure, RateChart};
pub use headline::Headline;
pub use outlook::Outlook;
pub(crate) use rates::next_seeds;
pub use rates::{LiveRates, SEEDS};
pub use requests::{JudgedRequest, JudgedRequests, ReadVerdict};
pub use summary::Finding;
pub use tolerance::Tolerance;

/// The index of a promise in [`READ_PROMISES`].
///
/// # Panics
/// If it has no card.
pub fn lane_of(promise: Promise) -> usize {
    let lane = READ_PROMISES.iter().position(|other| *other == promise);
    lane.expect("the promise has a card")
}

impl Playground {
    /// The next round of live traffic: it has the next seed, and the faults that are not repaired strike again after the warm-up.
    #[must_use]
    pub fn next_round(&self) -> Self {
        let mut next = self.with_lasting_faults();
        next.seed = (self.seed + 1) % replication::scenario::limits::INTEGER_MAX;
        for injection in &mut next.injections {
            injection.from_ms = FAULTS_REPEAT_AT.0 / 1000;
        }
        for fault in &mut next.actions {
            // The main write begins at time 0, so this trigger is a plain time.
            fault.when = Some(self.during_main_write(FAULTS_REPEAT_AT.0));
        }
        next
    }

    /// Whether a situation or a fault of the user's own is still in force.
    pub fn has_lasting_fault(&self) -> bool {
        self.with_lasting_faults() != self.fault_free_traffic()
    }

    /// Whether the same faults are still in force in both.
    pub fn has_same_lasting_faults(&self, other: &Self) -> bool {
        let [this, other] = [self, other].map(Self::with_lasting_faults);
        (this.injections, this.actions) == (other.injections, other.actions)
    }

    /// Removes all injections and actions.
    pub(crate) fn fault_free_traffic(&self) -> Self {
        Playground {
            injections: Vec::new(),
            ..self.without_actions()
        }
    }
}
