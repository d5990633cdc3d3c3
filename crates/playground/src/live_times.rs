//! Fixed times within a round of live traffic. Each round is one scenario, and begins with a warm-up that is not played.

use replication::primitives::time::SimTime;
use scene::traffic::SPAN_US;

/// Where playback of a round begins.
pub const WARM_UP: SimTime = SimTime(10_000_000);
/// A round is made longer while the system recovers from an injected fault, but only up to this.
pub const ROUND_MS_MAX: u64 = 120_000;
/// The earliest time that the scrolling picture shows: its left edge when playback begins.
pub const FIRST_VISIBLE: SimTime = SimTime(WARM_UP.0 - SPAN_US);
/// When faults strike in the rounds that measure rates. A usual failover is over before the warm-up is.
pub(crate) const WARM_UP_FAULTS_MS: u64 = 3_000;
/// When the faults of the previous round strike again. Until then, the caption says that the round is new.
pub(crate) const FAULTS_REPEAT_AT: SimTime = SimTime(WARM_UP.0 + 1_200_000);
