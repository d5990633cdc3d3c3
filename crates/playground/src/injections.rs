//! Fault injection into live traffic, the playground's continuous workload. A [`Situation`] strikes, and lasts until the next one.
//!
//! An *injection* says when a situation (a ready-made fault) begins. A *round* is one generated scenario, which starts with a
//! *warm-up* that is not played. The *user's own* faults are those added by hand, as actions.

use replication::primitives::time::SimTime;

use crate::live_times::{WARM_UP, WARM_UP_FAULTS_MS};
use crate::{Activity, Playground, PlaygroundScene, Situation};

/// The most injections that a round remembers. Each needs a trial run to find the replica that it hits.
pub const INJECTIONS_MAX: usize = 12;

/// A change of the situation during a round of live traffic. [`Situation::NothingFails`] is a repair.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Injection {
    /// What fails.
    pub situation: Situation,
    /// When the previous situation is repaired, and this one begins. The leader's crash then waits for the next acknowledgement.
    pub from_ms: u64,
}

impl Injection {
    /// When a situation begins, unless the user chooses the moment: as soon as playback does.
    pub const DEFAULT_MS: u64 = WARM_UP.0 / 1000;
}

impl Playground {
    /// What fails: in live traffic, the round's last situation. For the one at the cursor, see [`Status`](crate::Status).
    pub fn situation(&self) -> Situation {
        self.injections
            .last()
            .map_or(self.situation, |last| last.situation)
    }

    /// The last situation of live traffic in which something fails. Without one, such as if the user has only added faults by hand,
    /// this is `LeaderCrashes`.
    pub(crate) fn last_fault(&self) -> Situation {
        let mut situations = self.injections.iter().map(|injection| injection.situation);
        let last = situations.rfind(|situation| *situation != Situation::NothingFails);
        last.unwrap_or(Situation::LeaderCrashes)
    }

    /// Injects a situation at `at`, rounded up to a whole millisecond. Nothing changes before that.
    /// A new fault repairs the user's own, so that the two can't hit the same replica or link.
    #[must_use]
    pub fn with_injection(&self, situation: Situation, at: SimTime) -> Self {
        let from_ms = at.0.div_ceil(1000);
        let mut next = match situation {
            Situation::NothingFails => self.clone(),
            _ => self.with_user_faults_repaired(1000 * from_ms),
        };
        next.injections.retain(|earlier| earlier.from_ms < from_ms);
        if next.situation() != situation {
            next.injections.push(Injection { situation, from_ms });
        }
        next
    }

    /// Switches to live traffic in a situation. If that situation does not exist for live traffic, nothing fails.
    #[must_use]
    pub fn traffic_in(&self, situation: Situation) -> Self {
        let traffic = self.in_scene(PlaygroundScene::Live);
        if Activity::Live.situations().contains(&situation) {
            traffic.with_injection(situation, WARM_UP)
        } else {
            traffic
        }
    }

    /// The fault that is still in force at the end of the round, with its start moved into the warm-up. Rounds that measure
    /// statistics need it there.
    pub(crate) fn lasting_injection(&self) -> Option<Injection> {
        let last = self.injections.last()?;
        (last.situation != Situation::NothingFails).then_some(Injection {
            from_ms: WARM_UP_FAULTS_MS,
            ..*last
        })
    }
}
