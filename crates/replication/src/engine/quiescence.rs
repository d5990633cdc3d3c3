//! Detects quiescence: nothing has changed for so long that nothing will change by itself.
//!
//! Convergence is only promised "eventually", so its monitor needs a moment at which to compare the replicas. An empty
//! event queue is not enough, because heartbeats never stop. The engine records that moment as [`Kind::Rested`].
//!
//! The cluster is quiescent, or at rest, if all of this holds:
//!
//! - no client waits for an answer,
//! - no message that carries data is on the wire, and no write is on its way to a disk,
//! - no replica has set a timer to continue unfinished work,
//! - nothing has changed for a settling time.
//!
//! The settling time covers what replicas do by themselves at intervals: a heartbeat timeout and an election, a
//! follower that compares its log with the leader's, a round of anti-entropy with every other replica. It is never
//! shorter than a second. Each step of a longer repair starts it again. If messages are often lost, it is so long
//! that a repair is hardly ever missed by chance.
//!
//! The timeouts of real systems last up to a minute. With the option `long_timeouts`, the settling time leaves them out. They are
//! waited for only after a fault, since nothing else makes one expire.
//!
//! If the event queue is empty, the cluster rests at once. Later entries of the scenario's script of faults don't count, since
//! they disturb the cluster whenever they come.

use crate::primitives::time::SimTime;
use crate::scenario::{Promotion, ProtocolKind, Settings, Structure, Visible};
use crate::trace::{Kind, MessageKind};

/// Whether the cluster is at rest, or since when nothing has changed.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct QuiescenceDetector {
    /// When something last changed, or will change for certain.
    last_activity: SimTime,
    settle_us: u64,
    last_fault: Option<SimTime>,
    settle_after_fault_us: u64,
    /// How many operations clients wait for.
    open_operations: u32,
    /// Whether quiescence was already recorded, or nothing has happened yet.
    is_reported: bool,
}

impl QuiescenceDetector {
    /// A cluster to which nothing has happened.
    pub fn new(settle_us: u64) -> Self {
        QuiescenceDetector {
            last_activity: SimTime::ZERO,
            settle_us,
            last_fault: None,
            settle_after_fault_us: settle_us,
            open_operations: 0,
            is_reported: true,
        }
    }

    /// Sets the settling times that follow from the settings. `slow_us` is the delay that the slowest link adds.
    pub(crate) fn configure(&mut self, settings: &Settings, structure: &Structure, slow_us: u64) {
        self.settle_us = settle_us(settings, structure, slow_us);
        self.settle_after_fault_us = self.settle_us;
        if settings.options.long_timeouts && settings.network.loss_ppm == 0 {
            // If followers show only committed writes, they may need one more heartbeat to learn of a commit.
            let carries_commit = settings.visible == Visible::OnCommit;
            let heartbeat_us = if carries_commit {
                settings.heartbeat_us
            } else {
                0
            };
            let timeout_us = 0;
            self.settle_us =
                settle_us_for_timers(heartbeat_us, timeout_us, settings, structure, slow_us);
        }
    }

    /// Counts open operations, and starts the settling time again if the record changes anything.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub(crate) fn on_record(&mut self, at: SimTime, kind: &Kind) {
        match kind {
            Kind::Invoked { .. } => self.open_operations += 1,
            Kind::Ended { .. } => self.open_operations = self.open_operations.saturating_sub(1),
            Kind::Sent {
                message, flight_us, ..
            } => {
                self.mark_in_flight(*message, at.after_us(*flight_us));
                return;
            }
            // A leader at the start of a run, or a new epoch of a cluster at rest, is not a change by itself.
            Kind::Promoted { .. } if self.is_reported => return,
            kind if !is_change(kind) => return,
            _ => {}
        }
        self.is_reported = false;
        if is_fault(kind) {
            self.last_fault = Some(at);
        }
        self.mark_activity(at);
    }

    /// Notes that a message is on the wire until the given time.
    pub(crate) fn mark_in_flight(&mut self, message: MessageKind, until: SimTime) {
        if carries_data(message) {
            self.mark_activity(until);
        }
    }

    /// Starts the settling time again. `at` may be in the future, such as the end of a disk write.
    pub(crate) fn mark_activity(&mut self, at: SimTime) {
        self.last_activity = self.last_activity.max(at);
    }

    /// When the cluster becomes quiescent, unless something changes before. `None` if an operation is open, or if nothing has
    /// changed since the last report.
    pub fn due(&self, now: SimTime, is_queue_empty: bool) -> Option<SimTime> {
        if self.is_reported || self.open_operations > 0 {
            return None;
        }
        if is_queue_empty {
            return Some(now);
        }
        let settled = self.last_activity.after_us(self.settle_us).max(now);
        // A failure detector may still time out after a fault, however quiet the cluster is.
        let timed_out = self
            .last_fault
            .map(|at| at.after_us(self.settle_after_fault_us));
        // The later of the two, since `None` is less than any time.
        Some(settled).max(timed_out)
    }

    /// Notes that quiescence was recorded. Returns since when nothing has changed.
    pub(crate) fn mark_reported(&mut self, now: SimTime) -> SimTime {
        self.is_reported = true;
        self.last_activity.min(now)
    }
}

/// Whether the event changes anything in the cluster.
fn is_change(kind: &Kind) -> bool {
    matches!(
        kind,
        Kind::Invoked { .. }
            | Kind::Ended { .. }
            | Kind::Appended { .. }
            | Kind::Persisted { .. }
            | Kind::Applied { .. }
            | Kind::Committed { .. }
            | Kind::Discarded { .. }
            | Kind::Installed { .. }
            | Kind::Evaluated { .. }
            | Kind::Stopped { .. }
            | Kind::Stored { .. }
            | Kind::HintKept { .. }
            | Kind::HintGone { .. }
            | Kind::Promoted { .. }
            | Kind::Serving { .. }
    ) || is_fault(kind)
}

/// Whether a timeout may run out after the event.
fn is_fault(kind: &Kind) -> bool {
    matches!(
        kind,
        Kind::Suspected { .. }
            | Kind::SteppedDown { .. }
            | Kind::Crashed { .. }
            | Kind::Restored { .. }
            | Kind::Restarted { .. }
            | Kind::Paused { .. }
            | Kind::Resumed { .. }
            | Kind::Skewed { .. }
            | Kind::Cut { .. }
            | Kind::Healed { .. }
            | Kind::Slowed { .. }
            | Kind::Changed { .. }
            | Kind::Dropped
            | Kind::Delayed { .. }
            | Kind::Ordered { .. }
    )
}

/// Whether the data in such a message may change a disk, or make its receiver send data that does. Messages that are
/// sent at intervals in any case are left out.
fn carries_data(message: MessageKind) -> bool {
    use MessageKind as M;
    matches!(
        message,
        M::Write
            | M::Append
            | M::Snapshot
            | M::Replicate
            | M::Certify
            | M::Certified
            | M::Store
            | M::Hint
            | M::Handoff
            | M::Repair
            | M::Differ
            | M::Fetch
            | M::Fetched
    )
}

/// The settling time, in microseconds. `slow_us` is the delay that the slowest link adds.
pub(crate) fn settle_us(settings: &Settings, structure: &Structure, slow_us: u64) -> u64 {
    let (heartbeat_us, timeout_us) = (settings.heartbeat_us, settings.failure_timeout_us);
    settle_us_for_timers(heartbeat_us, timeout_us, settings, structure, slow_us)
}

/// The longer of two waits: for a repair with all its retries, and for an election.
fn settle_us_for_timers(
    heartbeat_us: u64,
    timeout_us: u64,
    settings: &Settings,
    structure: &Structure,
    slow_us: u64,
) -> u64 {
    let network = &settings.network;
    let extra_delay_us = slow_us
        + network.distances_us.iter().max().unwrap_or(&0)
        + if network.reorder_ppm > 0 {
            network.reorder_us
        } else {
            0
        };
    let round_trip_us = 2 * (network.peer.p999_us() + extra_delay_us);
    // Only `retried_us` grows with the loss rate: it is for work that is repeated until it succeeds.
    let (retried_us, election_us) = match structure.kind {
        _ if structure.has_one_log() => (
            heartbeat_us + settings.resend_us,
            match structure.promotion {
                Promotion::Majority => settings.options.longest_election_wait_us(timeout_us),
                Promotion::Reachable => timeout_us + timeout_us / 2,
            },
        ),
        ProtocolKind::SingleLeader | ProtocolKind::MultiLeader => (0, 0),
        // In each interval, every replica compares itself with one other.
        ProtocolKind::Leaderless => {
            let others = u64::from(structure.nodes) - 1;
            let full_round_us = |every_us| others * every_us + network.w.p999_us() + extra_delay_us;
            (settings.anti_entropy_us.map_or(0, full_round_us), 0)
        }
    };
    let retried_us = tries_needed(network.loss_ppm) * (retried_us + round_trip_us);
    retried_us.max(election_us).max(SETTLE_US_MIN)
}

/// The shortest settling time.
const SETTLE_US_MIN: u64 = 1_000_000;

/// The most tries that are waited for. If every message is lost, no number would be enough.
const TRIES_MAX: u64 = 100;

/// How many tries a request needs so that all of them fail only once in a million times. A try fails if the message
/// or its answer is lost.
fn tries_needed(loss_ppm: u32) -> u64 {
    const MILLION: u64 = 1_000_000;
    let loss = u64::from(loss_ppm).min(MILLION);
    let try_fails_ppm = 2 * loss - loss * loss / MILLION;
    let (mut tries, mut all_fail_ppm) = (1, try_fails_ppm);
    while all_fail_ppm > 1 && tries < TRIES_MAX {
        all_fail_ppm = all_fail_ppm * try_fails_ppm / MILLION;
        tries += 1;
    }
    tries
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_more_is_lost_the_more_often_it_is_tried() {
        assert_eq!(tries_needed(0), 1);
        assert_eq!(tries_needed(20_000), 5);
        assert_eq!(tries_needed(500_000), 45);
        assert_eq!(tries_needed(1_000_000), 100);
    }

    #[test]
    fn it_rests_once_nothing_is_open_and_nothing_is_on_the_wire() {
        let mut quiescence = QuiescenceDetector::new(1_000);
        assert_eq!(
            quiescence.due(SimTime(5), true),
            None,
            "nothing has happened"
        );
        quiescence.on_record(SimTime(10), &Kind::Changed { script: 0 });
        assert_eq!(quiescence.due(SimTime(10), false), Some(SimTime(1_010)));
        assert_eq!(quiescence.due(SimTime(10), true), Some(SimTime(10)));
        quiescence.mark_activity(SimTime(500));
        assert_eq!(quiescence.due(SimTime(10), false), Some(SimTime(1_500)));
        assert_eq!(quiescence.mark_reported(SimTime(1_500)), SimTime(500));
        assert_eq!(quiescence.due(SimTime(1_500), false), None, "said once");
        quiescence.on_record(SimTime(2_000), &Kind::Delivered);
        assert_eq!(quiescence.due(SimTime(2_000), false), None, "no change");
    }
}
