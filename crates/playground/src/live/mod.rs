//! Live traffic: Alice asks numbered questions and reloads, Bob answers them, and Carol keeps reloading.
//!
//! Nothing is staged: no message is delayed and no read is routed. The traffic is a sequence of rounds with consecutive
//! seeds. Each begins with a warm-up that is not played, so the stage and the lanes are never empty.
//!
//! A *lane* is a strip of time below the stage, with a mark for each request. There is one for each promise of
//! [`scene::PICTURED`] (read-your-writes, monotonic reads, consistent prefix), and a last one for the writes.

mod lanes;
mod rates;
mod summary;

use replication::primitives::time::SimTime;

use crate::Playground;
pub use lanes::{Lanes, Request, RequestResult};
pub(crate) use rates::next_seeds;
pub use rates::{LiveRates, SEEDS};
pub use summary::{caption, lane_name, mode_summary};

/// Where playback of a round begins. The lanes show as much of the past.
pub const WARM_UP: SimTime = SimTime(10_000_000);

impl Playground {
    /// The round of live traffic after this one: it has the next seed, and the faults that are not repaired.
    #[must_use]
    pub fn next_round(&self) -> Self {
        Playground {
            seed: (self.seed + 1) % replication::scenario::limits::INTEGER_MAX,
            ..self.with_lasting_faults()
        }
    }
}
