//! Decides when the cluster has come to rest: nothing has changed for so long that nothing will change by itself.
//!
//! That is so if all of this holds:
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
//! Real systems wait for up to a minute. With `long_timeouts`, their timeouts count only from the last fault, since
//! nothing else lets one run out.
//!
//! If nothing at all is left to happen, the cluster rests at once. Later entries of the script don't count, since
//! they disturb the cluster whenever they come.

use crate::primitives::time::SimTime;
use crate::scenario::{Options, ProtocolKind, Settings, Structure, Visible};
use crate::trace::{Kind, MessageKind};

/// Whether the cluster is at rest, or since when nothing has changed.
#[derive(Clone, Debug, PartialEq)]
pub struct Rest {
    /// When something last changed, or will change for certain.
    stirred: SimTime,
    settle_us: u64,
    /// When the last fault happened, and the settling time after one.
    troubled: Option<SimTime>,
    after_fault_us: u64,
    /// How many operations clients wait for.
    open: u32,
    /// Whether the rest was already recorded, or nothing has happened yet.
    is_told: bool,
}

impl Rest {
    /// A cluster to which nothing has happened.
    pub fn new(settle_us: u64) -> Self {
        Rest {
            stirred: SimTime::ZERO,
            settle_us,
            troubled: None,
            after_fault_us: settle_us,
            open: 0,
            is_told: true,
        }
    }

    /// Sets the settling time.
    pub fn takes(&mut self, settle_us: u64) {
        (self.settle_us, self.after_fault_us) = (settle_us, settle_us);
    }

    /// Sets the settling times that follow from the settings. `slow_us` is the delay that the slowest link adds.
    pub(crate) fn adapt(
        &mut self,
        settings: &Settings,
        options: &Options,
        structure: &Structure,
        slow_us: u64,
    ) {
        self.takes(settle_us(settings, structure, slow_us));
        if options.long_timeouts && settings.network.loss_ppm == 0 {
            // A heartbeat may still bring the news of a commit.
            let brings_news = settings.visible == Visible::OnCommit;
            let heartbeat_us = if brings_news {
                settings.heartbeat_us
            } else {
                0
            };
            self.settle_us = settle_with_us((heartbeat_us, 0), settings, structure, slow_us);
        }
    }

    /// Takes note of an event.
    #[cfg_attr(not(any(feature = "parts", debug_assertions)), inline(always))]
    pub fn hear(&mut self, at: SimTime, kind: &Kind) {
        match kind {
            Kind::Invoked { .. } => self.open += 1,
            Kind::Ended { .. } => self.open = self.open.saturating_sub(1),
            Kind::Sent {
                message, flight_us, ..
            } => {
                self.is_under_way(*message, at.after_us(*flight_us));
                return;
            }
            // A leader at the start of a run, or a new epoch of a cluster at rest, is not a change by itself.
            Kind::Promoted { .. } if self.is_told => return,
            kind if !is_change(kind) => return,
            _ => {}
        }
        self.is_told = false;
        if is_fault(kind) {
            self.troubled = Some(at);
        }
        self.stir(at);
    }

    /// A message is on the wire until the given time.
    pub fn is_under_way(&mut self, message: MessageKind, until: SimTime) {
        if carries_data(message) {
            self.stir(until);
        }
    }

    /// Something changes at this time.
    pub fn stir(&mut self, at: SimTime) {
        self.stirred = self.stirred.max(at);
    }

    /// When the cluster will have come to rest, unless something changes before. `is_over` says that nothing is left
    /// to happen.
    pub fn due(&self, now: SimTime, is_over: bool) -> Option<SimTime> {
        match self.is_told || self.open > 0 {
            true => None,
            false if is_over => Some(now),
            false => {
                let settled = self.stirred.after_us(self.settle_us).max(now);
                Some(settled).max(self.troubled.map(|at| at.after_us(self.after_fault_us)))
            }
        }
    }

    /// Notes that the rest was recorded. Returns since when nothing has changed.
    pub fn tell(&mut self, now: SimTime) -> SimTime {
        self.is_told = true;
        self.stirred.min(now)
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
pub fn settle_us(settings: &Settings, structure: &Structure, slow_us: u64) -> u64 {
    let timers_us = (settings.heartbeat_us, settings.failure_timeout_us);
    settle_with_us(timers_us, settings, structure, slow_us)
}

fn settle_with_us(
    (heartbeat_us, timeout_us): (u64, u64),
    settings: &Settings,
    structure: &Structure,
    slow_us: u64,
) -> u64 {
    let (s, network) = (settings, &settings.network);
    let far_us = slow_us
        + network.distances_us.iter().max().unwrap_or(&0)
        + if network.reorder_ppm > 0 {
            network.reorder_us
        } else {
            0
        };
    let there_and_back_us = 2 * (network.peer.seldom_more_us() + far_us);
    // `again_us` is for work that is repeated until it succeeds, `once_us` for work that takes a fixed time.
    let (again_us, once_us) = match structure.kind {
        // A follower waits up to one and a half times the timeout before it stands for election.
        _ if structure.has_one_log() => (heartbeat_us + s.resend_us, timeout_us + timeout_us / 2),
        ProtocolKind::SingleLeader | ProtocolKind::MultiLeader => (0, 0),
        // In each interval, every replica compares itself with one other.
        ProtocolKind::Leaderless => {
            let others = u64::from(structure.nodes) - 1;
            let compared = |every_us| others * every_us + network.w.seldom_more_us() + far_us;
            (s.anti_entropy_us.map_or(0, compared), 0)
        }
    };
    let again_us = tries(network.loss_ppm) * (again_us + there_and_back_us);
    again_us.max(once_us).max(BREATH_US)
}

/// The shortest settling time.
const BREATH_US: u64 = 1_000_000;

/// The most tries that are waited for. If every message is lost, no number would be enough.
const TRIES_MAX: u64 = 100;

/// How many tries a request needs so that all of them fail only once in a million times. A try fails if the message
/// or its answer is lost.
fn tries(loss_ppm: u32) -> u64 {
    const ALL: u64 = 1_000_000;
    let lost = u64::from(loss_ppm).min(ALL);
    let fails = 2 * lost - lost * lost / ALL;
    let (mut tries, mut fail) = (1, fails);
    while fail > 1 && tries < TRIES_MAX {
        fail = fail * fails / ALL;
        tries += 1;
    }
    tries
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_more_is_lost_the_more_often_it_is_tried() {
        assert_eq!(tries(0), 1);
        assert_eq!(tries(20_000), 5);
        assert_eq!(tries(500_000), 45);
        assert_eq!(tries(1_000_000), 100);
    }

    #[test]
    fn it_rests_once_nothing_is_open_and_nothing_is_on_the_wire() {
        let mut rest = Rest::new(1_000);
        assert_eq!(rest.due(SimTime(5), true), None, "nothing has happened");
        rest.hear(SimTime(10), &Kind::Changed { script: 0 });
        assert_eq!(rest.due(SimTime(10), false), Some(SimTime(1_010)));
        assert_eq!(rest.due(SimTime(10), true), Some(SimTime(10)));
        rest.stir(SimTime(500));
        assert_eq!(rest.due(SimTime(10), false), Some(SimTime(1_500)));
        assert_eq!(rest.tell(SimTime(1_500)), SimTime(500));
        assert_eq!(rest.due(SimTime(1_500), false), None, "said once");
        rest.hear(SimTime(2_000), &Kind::Delivered);
        assert_eq!(rest.due(SimTime(2_000), false), None, "no change");
    }
}
