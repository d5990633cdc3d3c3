//! Fixed times within a round of live traffic. Each round is one scenario, and begins with a warm-up that is not played.
//!
//! *Live traffic* is the playground's continuous workload. *Rates* are statistics over many runs with the same settings.

use replication::primitives::time::SimTime;
use scene::traffic::SPAN_US;

/// Where playback of a round begins.
pub const WARM_UP: SimTime = SimTime(10_000_000);
/// A round is made longer while the system recovers from an injected fault, but only up to this.
pub const ROUND_MS_MAX: u64 = 120_000;
/// The earliest time that the scrolling picture shows: its left edge when playback begins.
pub const FIRST_VISIBLE: SimTime = SimTime(WARM_UP.0 - SPAN_US);
/// When faults strike in the rounds that measure rates. That is early enough for a usual failover to finish within the warm-up.
pub(crate) const WARM_UP_FAULTS_MS: u64 = 3_000;
/// When the faults that the previous round has left unrepaired strike again. Until then, the caption says that the round is new.
pub(crate) const FAULTS_REPEAT_AT: SimTime = SimTime(WARM_UP.0 + 1_200_000);
